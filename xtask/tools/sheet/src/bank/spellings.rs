//! The ways to type an answer, for a field that compares text and ignores only case and the spaces at its ends.
//!
//! The first of each list is the usual one.

use problems::Notation;
use problems::reading::other_spellings;

const MINUS_SIGNS: [&str; 3] = ["-", "−", "–"];

/// What may stand between thousands. The last three are spaces that don't break, or are thin.
const GROUP_MARKS: [&str; 9] = ["", ",", ".", " ", "'", "’", "\u{a0}", "\u{202f}", "\u{2009}"];

const NONE: [&str; 12] = ["none", "none of them", "none of these", "n/a", "-", "–", "—", "−", "∅", "ø", "{}", "[]"];

/// With a decimal point or comma, with or without groups of digits and zeros at the end, with any minus sign or an
/// accountant's, with or without the unit, or by its name.
pub fn number(scaled: i64, places: u8, unit: &str, notation: &Notation) -> Vec<String> {
    let sizes = sizes(scaled.unsigned_abs(), places.into());
    let signs: &[&str] = if scaled < 0 { &MINUS_SIGNS } else { &["", "+"] };
    let mut numbers = Vec::from_iter(signs.iter().flat_map(|sign| sizes.iter().map(move |it| format!("{sign}{it}"))));
    if scaled < 0 {
        numbers.extend(sizes.iter().flat_map(|size| [format!("({size})"), format!("{size}-")]));
        numbers.extend(MINUS_SIGNS.map(|sign| format!("{sign} {}", sizes[0])));
    }
    let with_unit =
        |number: &str, unit: &str| [number.to_owned(), format!("{number} {unit}"), format!("{number}{unit}")];
    let in_words = other_spellings(unit).iter().flat_map(|unit| with_unit(&numbers[0], unit));
    let name = name(scaled, notation).filter(|_| places == 0);
    distinct(numbers.iter().flat_map(|number| with_unit(number, unit)).chain(in_words).chain(name))
}

/// The numbers with one more decimal place that are rounded to this one. A whole number has to be exact.
pub fn more_exact(scaled: i64, places: u8) -> Vec<String> {
    if places == 0 {
        return Vec::new();
    }
    let sign = if scaled < 0 { "-" } else { "" };
    let places = usize::from(places) + 1;
    let size = u128::from(scaled.unsigned_abs()) * 10;
    let spelled = |size: u128| {
        let digits = format!("{size:00$}", places + 1);
        let (whole, decimals) = digits.split_at(digits.len() - places);
        [".", ","].map(|point| format!("{sign}{whole}{point}{decimals}"))
    };
    (size.saturating_sub(5)..size + 5).flat_map(spelled).collect()
}

/// The ways to write a number without its sign.
fn sizes(scaled: u64, places: usize) -> Vec<String> {
    let digits = format!("{scaled:00$}", places + 1);
    let (whole, decimals) = digits.split_at(digits.len() - places);
    let shortest = decimals.trim_end_matches('0').len();
    let mut sizes = Vec::new();
    for kept in [places].into_iter().chain(shortest..=max_places(places)) {
        let decimals = format!("{:0<kept$}", &decimals[..shortest]);
        let wholes = if kept <= places { groupings(whole) } else { vec![whole.to_owned()] };
        for whole in wholes.iter().map(String::as_str).chain((whole == "0" && shortest > 0).then_some("")) {
            let points = [".", ","].into_iter().filter(|point| !whole.contains(point));
            sizes.extend(points.map(|point| format!("{whole}{point}{decimals}")).filter(|_| kept > 0));
            sizes.extend((kept == 0).then(|| whole.to_owned()));
        }
    }
    distinct(sizes.into_iter())
}

/// A third zero would make `12.000` of 12, which is also twelve thousand.
fn max_places(places: usize) -> usize {
    places.max(2)
}

/// The digits in thousands, and in the groups of India: `12,34,567`.
fn groupings(digits: &str) -> Vec<String> {
    let in_thousands = GROUP_MARKS.iter().map(|mark| in_groups(digits, mark, 3, 3));
    distinct(in_thousands.chain([in_groups(digits, ",", 3, 2)]))
}

fn in_groups(digits: &str, mark: &str, last_size: usize, other_size: usize) -> String {
    match digits.split_at(digits.len().saturating_sub(last_size)) {
        ("", low) => low.to_owned(),
        (high, low) => format!("{}{mark}{low}", in_groups(high, mark, other_size, other_size)),
    }
}

/// A name such as `n17` for 17.
pub fn name(value: i64, notation: &Notation) -> Option<String> {
    let is_for_it = |name: &&String| name.trim_start_matches(char::is_alphabetic) == value.to_string();
    notation.names.iter().filter(|(_, named)| *named == value).map(|(name, _)| name).find(is_for_it).cloned()
}

/// No spelling of a number below 100,000 has more characters.
pub fn usual_width(places: u8, unit: &str) -> usize {
    let units = other_spellings(unit).iter().chain([&unit]).filter(|unit| !unit.is_empty());
    "(99999.)".len() + max_places(places.into()) + units.map(|unit| 2 + unit.chars().count()).max().unwrap_or(0)
}

/// Says how many decimal places to type.
pub fn number_prompt(places: u8) -> String {
    match places {
        0 => "Type a whole number:".to_owned(),
        1 => "Type a number with 1 decimal place:".to_owned(),
        _ => format!("Type a number with {places} decimal places:"),
    }
}

/// Numbers in their order, also in the brackets of a vector, with groups of digits, or by their names.
pub fn numbers(numbers: &[i64], notation: &Notation) -> Vec<String> {
    let written = |mark: &str, negative: fn(String) -> String| {
        let size = |number: &i64| in_groups(&number.unsigned_abs().to_string(), mark, 3, 3);
        Vec::from_iter(numbers.iter().map(|number| if *number < 0 { negative(size(number)) } else { size(number) }))
    };
    let mut forms = Vec::from_iter(GROUP_MARKS.map(|mark| written(mark, |size| format!("-{size}"))));
    forms.push(written("", |size| format!("({size})")));
    forms.extend(numbers.iter().map(|number| name(*number, notation)).collect::<Option<Vec<_>>>());
    let lists = forms.iter().flat_map(|items| separated(items).chain(bracketed(items)));
    distinct(lists.flat_map(|list| MINUS_SIGNS.map(|sign| list.replace('-', sign))))
}

/// The labels of options, as they are listed or sorted. `may_touch` allows `ACD` for `A, C, D`.
pub fn set(labels: &[String], may_touch: bool) -> Vec<String> {
    if labels.is_empty() {
        return NONE.map(str::to_owned).to_vec();
    }
    let mut sorted = labels.to_vec();
    sorted.sort_by_key(|label| (label.len(), label.clone()));
    let spellings = |order| separated(order).chain(bracketed(order)).chain(may_touch.then(|| order.concat()));
    distinct([labels, &sorted].into_iter().flat_map(spellings))
}

fn bracketed(items: &[String]) -> impl Iterator<Item = String> {
    separated(items).take(2).flat_map(|list| [format!("[{list}]"), format!("({list})"), format!("{{{list}}}")])
}

fn separated(items: &[String]) -> impl Iterator<Item = String> {
    [", ", ",", " ", "; ", ";"].into_iter().map(|separator| items.join(separator))
}

pub fn distinct(texts: impl Iterator<Item = String>) -> Vec<String> {
    let mut seen = std::collections::BTreeSet::new();
    texts.map(|text| text.trim().to_owned()).filter(|text| seen.insert(text.clone())).collect()
}
