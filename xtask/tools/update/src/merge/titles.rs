//! New titles in the book's [`lists`] of exercises.
//!
//! A version may give many neighbouring entries new titles. To a merge by lines that is one large change, which
//! conflicts with any exercise that an instructor has put among them. So the titles are taken over first. An
//! entry that the instructor has changed stays as it is.

use std::collections::BTreeMap;

use course::lists;

use super::Texts;

/// `base` and `mine`, in which each entry that is as in `base` has the new version's text. `None` without a list.
pub(super) fn as_in_new(Texts { base, mine, new }: Texts<'_>) -> Option<[String; 2]> {
    let new_entries = entries(new)?;
    let renamed = |(page, old)| Some((old, *new_entries.get(page)?));
    let renamed: BTreeMap<&str, &str> = entries(base)?.into_iter().filter_map(renamed).collect();
    let retitled_line = |line: &str| {
        let (marker, entry) = split(line);
        format!("{marker}{}", renamed.get(entry).unwrap_or(&entry))
    };
    let retitled = |text: &str| {
        let range = lists::range_in(text)?;
        let list: String = text[range.clone()].split_inclusive('\n').map(retitled_line).collect();
        Some(format!("{}{list}{}", &text[..range.start], &text[range.end..]))
    };
    Some([retitled(base)?, retitled(mine)?])
}

/// The entries of a text's list, by the page that each links to.
fn entries(text: &str) -> Option<BTreeMap<&str, &str>> {
    let entries = text[lists::range_in(text)?].split_inclusive('\n').map(|line| split(line).1);
    Some(entries.filter_map(|entry| Some((entry.split_once("](")?.1.split_once(')')?.0, entry))).collect())
}

/// The bullet or number of a line, and the entry behind it.
fn split(line: &str) -> (&str, &str) {
    line.split_at(line.find('[').unwrap_or(line.len()))
}

#[cfg(test)]
mod tests {
    use super::super::cleanly;
    use super::*;

    fn page(list: &str) -> String {
        format!("[A](a.md)\n<!-- exercises: begin -->\n{list}<!-- exercises: end -->\n")
    }

    #[test]
    fn an_instructors_exercise_stays_among_entries_that_get_new_titles() {
        for [base, mine, new, merged] in [
            [
                "- [A](a.md)\n- [B](b.md)\n",
                "- [A](a.md)\n  - [Mine](m.md)\n- [B](b.md)\n",
                "- [X](a.md)\n- [Y](b.md)\n- [New](n.md)\n",
                "- [X](a.md)\n  - [Mine](m.md)\n- [Y](b.md)\n- [New](n.md)\n",
            ],
            [
                "1. [a](a.md): A\n2. [b](b.md): B\n3. [c](c.md): C\n",
                "1. [a](a.md): A\n2. [m](m.md): Mine\n3. [b](b.md): B\n4. [c](c.md): My title\n",
                "1. [a](a.md): X\n2. [b](b.md): Y\n3. [c](c.md): C\n",
                "1. [a](a.md): X\n2. [m](m.md): Mine\n3. [b](b.md): Y\n4. [c](c.md): My title\n",
            ],
            ["- [A](a.md)\n", "- [My title](a.md)\n", "- [X](a.md)\n", "- [My title](a.md)\n"],
        ] {
            let [base, mine, new] = [base, mine, new].map(page);
            assert_eq!(cleanly("ch01.md", Texts { base: &base, mine: &mine, new: &new }), Some(page(merged)));
        }
    }
}
