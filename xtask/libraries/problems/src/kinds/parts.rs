//! Small parts from which the kinds build their problems.

use rand::RngExt;
use sim::Random;

use crate::problem::{Answer, Block, Question};

/// A question whose working has a paragraph for each step.
pub(super) fn question(text: impl Into<String>, answer: Answer, steps: impl IntoIterator<Item = String>) -> Question {
    Question { text: text.into(), answer, working: steps.into_iter().map(Block::Text).collect() }
}

pub(super) fn table<const N: usize>(headings: [&str; N], rows: impl IntoIterator<Item = [String; N]>) -> Block {
    Block::Table { headings: headings.map(String::from).into(), rows: rows.into_iter().map(Vec::from).collect() }
}

pub(super) fn some_of<T: Copy>(
    options: impl IntoIterator<Item = T>,
    name: impl Fn(T) -> String,
    applies: impl Fn(T) -> bool,
) -> Answer {
    Answer::SomeOf(options.into_iter().map(|option| (name(option), applies(option))).collect())
}

pub(super) fn whole(value: usize) -> Answer {
    Answer::integer(value as i64, "")
}

pub(super) fn numbers(values: impl IntoIterator<Item = usize>) -> Answer {
    Answer::Numbers(values.into_iter().map(|value| value as i64).collect())
}

/// The name of a node. Indices start at 0, and names at n1.
pub(super) fn node(index: usize) -> String {
    format!("n{}", index + 1)
}

pub(super) fn nodes(indices: &[usize]) -> String {
    list(indices.iter().copied().map(node))
}

pub(super) fn transaction(index: usize) -> String {
    format!("T{}", index + 1)
}

pub(super) fn capital(index: usize) -> String {
    char::from(b'A' + index as u8).to_string()
}

/// The items with commas between them, or "none".
pub(super) fn list(items: impl IntoIterator<Item = impl ToString>) -> String {
    let items: Vec<_> = items.into_iter().map(|item| item.to_string()).collect();
    if items.is_empty() { "none".to_owned() } else { items.join(", ") }
}

pub(super) fn pick<T: Copy>(random: &mut Random, items: &[T]) -> T {
    items[random.random_range(0..items.len())]
}

pub(super) fn shuffled<T>(random: &mut Random, items: impl IntoIterator<Item = T>) -> Vec<T> {
    let mut items: Vec<T> = items.into_iter().collect();
    for last in 1..items.len() {
        items.swap(last, random.random_range(0..=last));
    }
    items
}

/// `size` different numbers below `count`, in ascending order.
pub(super) fn subset(random: &mut Random, count: usize, size: usize) -> Vec<usize> {
    let mut members = shuffled(random, 0..count);
    members.truncate(size);
    members.sort_unstable();
    members
}

/// All sets of numbers below `count`.
pub(super) fn subsets(count: usize) -> impl Iterator<Item = Vec<usize>> {
    (0..1_u32 << count).map(move |bits| (0..count).filter(|member| bits >> member & 1 == 1).collect())
}

/// All orders of the numbers below `count`, in lexicographic order.
pub(super) fn permutations(count: usize) -> Vec<Vec<usize>> {
    (0..count).fold(vec![Vec::new()], |prefixes, _| {
        let extended = prefixes.iter().flat_map(|prefix| {
            (0..count).filter(|next| !prefix.contains(next)).map(|next| [&prefix[..], &[next]].concat())
        });
        extended.collect()
    })
}

/// The positions of the options that apply.
#[cfg(test)]
pub(super) fn marked(answer: &Answer) -> Vec<usize> {
    let Answer::SomeOf(options) = answer else { panic!("{answer:?} has no boxes") };
    which(options.len(), |index| options[index].1)
}

/// The numbers below `count` that pass the test.
pub(super) fn which(count: usize, test: impl Fn(usize) -> bool) -> Vec<usize> {
    (0..count).filter(|index| test(*index)).collect()
}
