//! The safety rules for a shared text. They are fed the requests (`Fact::Request`), answers (`Fact::Output`), texts
//! (`Fact::Shows`) and crashes of a run. Every inserted character is unique within its run, so it serves as its own id.
//!
//! Each promise builds on those before it: the order of characters means nothing if one is shown twice. So there is one
//! rule with four levels, and each level includes the lower ones.

use std::collections::{BTreeMap, BTreeSet};

use check::sequence::{Conflict, Sequence, changed};
use explore::{Verdict, Violation};
use harness::NodeId;
use harness::processes::{Fact, Monitor, Seen};

use super::super::contract::{AGREED_MS, Done, Edit, Request};
use super::super::world::{Editing, first_difference, quote};
use super::{AT_ONCE, IN_ORDER, NONE_LOST, NOT_MIXED, TOGETHER};
use crate::replicas::promises::{ANSWERS_FIT, ONE_RESPONSE};

/// The title of a sentence of the contract that has no check of its own.
const ONLY_INSERTED: &str = "A text has only characters that were inserted, each at most once";

/// The level at which an edit shows at once.
pub const EDITS: u8 = 0;
/// The level at which no character is lost or comes back.
pub const CHARACTERS: u8 = 1;
/// The level at which characters keep their order.
pub const ORDER: u8 = 2;
/// The level at which words are not mixed.
pub const WORDS: u8 = 3;

/// A vector clock: for each node, how many of its insertions somebody has heard of.
type VectorClock = BTreeMap<NodeId, u32>;

/// A character that was inserted before the first deletion.
#[derive(Clone, PartialEq, Eq, Hash)]
struct Typed {
    node: NodeId,
    /// The insertions that its node had heard of, the character itself included.
    heard: VectorClock,
    /// The node's previous character, if this one was put directly after it.
    continues: Option<char>,
}

/// The state of one node, as far as the history shows it.
#[derive(Clone, Default, PartialEq, Eq, Hash)]
struct Editor {
    text: Vec<char>,
    /// All characters that it has ever shown.
    ever_shown: BTreeSet<char>,
    /// Its requests without an answer, in order.
    unanswered: Vec<Request>,
    /// The edit that it has answered in the current handler. `text` has it already.
    answered: Option<Edit>,
    heard: VectorClock,
    last_typed: Option<char>,
}

/// A violation, and where to look for the earlier text that it contradicts.
enum TextViolation {
    /// The violation needs no earlier text.
    Plain(Box<Violation>),
    /// The violation contradicts the last text in which the same node showed this character.
    Showed(Box<Violation>, char),
    /// Earlier texts had these characters in this order, and the new text has the last before the first.
    Reversed(Box<Violation>, Vec<char>),
    /// The first character was put into a word, right before the second.
    Mixed(Box<Violation>, [char; 2]),
}

fn violation(title: &'static str, happened: String, expected: impl Into<String>, actual: String) -> Box<Violation> {
    Box::new(Violation::of(title, happened, expected.into(), actual))
}

/// A text in quotes, or its part around this character.
fn quote_around(text: &[char], character: char) -> String {
    quote(text, text.iter().position(|it| *it == character).unwrap_or(0))
}

/// The texts of a run so far.
#[derive(Clone, Default, PartialEq, Eq, Hash)]
struct Texts {
    level: u8,
    editors: BTreeMap<NodeId, Editor>,
    inserted: BTreeSet<char>,
    /// The characters that a node was asked to delete.
    deleted: BTreeSet<char>,
    /// The constraints on the order of characters, from all texts so far.
    order: Sequence<char>,
    typed: BTreeMap<char, Typed>,
    /// Whether a deletion has been requested.
    has_deletion: bool,
}

impl Texts {
    fn editor(&mut self, node: NodeId) -> &mut Editor {
        self.editors.entry(node).or_default()
    }

    /// Records and checks one event of the history.
    fn record(&mut self, node: NodeId, fact: &Fact<Editing>) -> Result<(), TextViolation> {
        match fact {
            Fact::Request(request) => {
                self.has_deletion |= matches!(request.edit, Edit::Delete { .. });
                self.editor(node).unanswered.push(*request);
            }
            Fact::Output(done) => return self.answer(node, *done),
            Fact::Shows(text) => {
                let text = text.characters();
                let editor = self.editor(node);
                match editor.answered.take() {
                    None => return self.show(node, text),
                    Some(_) if text == editor.text => {}
                    Some(edit) => {
                        let position = first_difference(&text, &editor.text);
                        let shown = quote(&text, position);
                        let right = quote(&editor.text, position);
                        let happened =
                            format!("{node} acknowledged `{edit}`, but then showed {shown} instead of {right}");
                        return Err(TextViolation::Plain(Box::new(Violation::of(AT_ONCE, happened, right, shown))));
                    }
                }
            }
            Fact::Crashed => {
                self.editor(node).answered = None;
                // Requests are handled in order, so only the first can have been interrupted. The contract lets that
                // edit take effect or not, so it is recorded as possible, and the node's text stays as it is.
                if let Some(request) = std::mem::take(&mut self.editor(node).unanswered).first() {
                    self.edit(node, request.edit);
                }
            }
            Fact::Interrupted | Fact::Heard { .. } => {}
        }
        Ok(())
    }

    /// An answered edit counts as shown at once.
    fn answer(&mut self, node: NodeId, done: Done) -> Result<(), TextViolation> {
        let unanswered = &mut self.editor(node).unanswered;
        let Some(index) = unanswered.iter().position(|request| request.number == done.0) else {
            let happened = format!("{node}'s response matches no request that it had open");
            return Err(TextViolation::Plain(violation(ANSWERS_FIT, happened, ONE_RESPONSE, format!("`{done}`"))));
        };
        let edit = unanswered.remove(index).edit;
        let text = self.edit(node, edit);
        // The history has a node's text only when it changes. So after an edit without effect, the next text has
        // another cause, and must not be compared with this one.
        self.editor(node).answered = (text != self.editor(node).text).then_some(edit);
        self.show(node, text)
    }

    /// Takes note of an edit that may take effect, and returns the text that it makes.
    fn edit(&mut self, node: NodeId, edit: Edit) -> Vec<char> {
        let editor = self.editors.entry(node).or_default();
        let mut text = editor.text.clone();
        let Some((position, character)) = edit.apply(&mut text) else { return text };
        if let Edit::Delete { .. } = edit {
            self.deleted.insert(character);
            return text;
        }
        self.inserted.insert(character);
        if self.level >= ORDER {
            // Records the new character between its two neighbours. It has no earlier constraints, so this can't
            // conflict.
            let _ = self.order.see(&text[position.saturating_sub(1)..text.len().min(position + 2)]);
        }
        // The promise about words covers only characters that are inserted before the first deletion is requested.
        if self.level >= WORDS && !self.has_deletion {
            *editor.heard.entry(node).or_default() += 1;
            let continues = editor.last_typed.replace(character).filter(|last| text[..position].last() == Some(last));
            self.typed.insert(character, Typed { node, heard: editor.heard.clone(), continues });
        }
        text
    }

    /// Checks a node's new text against its previous one, and records it.
    fn show(&mut self, node: NodeId, text: Vec<char>) -> Result<(), TextViolation> {
        let before = std::mem::take(&mut self.editor(node).text);
        if self.level >= CHARACTERS && text != before {
            let (old, new) = changed(&before, &text);
            self.none_is_lost(node, (&before, &text), (old, new))?;
            for character in new.iter().filter(|character| !old.contains(character)) {
                self.check_new_character(node, *character, &text)?;
            }
            self.keeps_order(node, &text, new)?;
            if self.level >= WORDS {
                self.keeps_words(node, &text)?;
            }
        }
        self.editor(node).text = text;
        Ok(())
    }

    /// Checks a step from one text to the next, given their changed parts.
    fn none_is_lost(
        &self,
        node: NodeId,
        (before, text): (&[char], &[char]),
        (old, new): (&[char], &[char]),
    ) -> Result<(), TextViolation> {
        let mut distinct = BTreeSet::new();
        if let Some(character) = new.iter().find(|character| !distinct.insert(**character)) {
            return Err(shown_twice(node, *character, text));
        }
        let Some(lost) = old.iter().find(|it| !distinct.contains(it) && !self.deleted.contains(it)) else {
            return Ok(());
        };
        let position = before.iter().position(|it| it == lost).unwrap_or(0);
        let before = quote(before, position);
        let text = quote(text, position);
        let happened =
            format!("{node}'s text went from {before} to {text}, although no node was asked to delete {lost:?}");
        Err(TextViolation::Showed(violation(NONE_LOST, happened, format!("a text with {lost:?}"), text), *lost))
    }

    /// Checks a character that is new in a node's text: it must have been inserted, and must not have been in that text
    /// before. Records that the node has shown it, and has heard of all that its writer had (fine print 1).
    fn check_new_character(&mut self, node: NodeId, character: char, text: &[char]) -> Result<(), TextViolation> {
        let editor = self.editors.entry(node).or_default();
        let wrong = |title: &'static str, why: &str| {
            let shown = quote_around(text, character);
            let happened = format!("{node} showed {shown}, although {character:?} {why}");
            violation(title, happened, format!("a text without {character:?}"), shown)
        };
        if !self.inserted.contains(&character) {
            return Err(TextViolation::Plain(wrong(
                ONLY_INSERTED,
                "comes from no insertion that was acknowledged or interrupted by a crash",
            )));
        }
        if !editor.ever_shown.insert(character) {
            let is_twice = text.iter().filter(|it| **it == character).count() > 1;
            let returned =
                || TextViolation::Showed(wrong(NONE_LOST, "had already been deleted from its text"), character);
            return Err(if is_twice { shown_twice(node, character, text) } else { returned() });
        }
        for (writer, count) in self.typed.get(&character).iter().flat_map(|typed| &typed.heard) {
            let heard = editor.heard.entry(*writer).or_default();
            *heard = (*heard).max(*count);
        }
        Ok(())
    }

    /// Checks that the `new` part of a text agrees with the order of characters in all earlier texts, and adds it to
    /// that order.
    fn keeps_order(&mut self, node: NodeId, text: &[char], new: &[char]) -> Result<(), TextViolation> {
        if self.level < ORDER {
            return Ok(());
        }
        let Err(Conflict::Reversed(chain)) = self.order.see(new) else { return Ok(()) };
        let first = chain[0];
        let last = chain[chain.len() - 1];
        let shown = quote_around(text, first);
        let happened = format!("{node} showed {shown}, with {last:?} before {first:?}");
        Err(TextViolation::Reversed(violation(IN_ORDER, happened, format!("{first:?} before {last:?}"), shown), chain))
    }

    /// Checks that words are not interleaved. If a node has typed two characters in a row, another may stand between
    /// them only if its writer had heard of the first.
    fn keeps_words(&self, node: NodeId, text: &[char]) -> Result<(), TextViolation> {
        for (end, second) in text.iter().enumerate() {
            let Some(first) = self.typed.get(second).and_then(|typed| typed.continues) else { continue };
            let Some(start) = text[..end].iter().rposition(|it| *it == first) else { continue };
            for between in &text[start + 1..end] {
                let word = &self.typed[&first];
                let Some(other) = self.typed.get(between) else { continue };
                if other.heard.get(&word.node) < word.heard.get(&word.node) {
                    let shown = quote(text, end);
                    let writer = word.node;
                    let intruder = other.node;
                    let happened = format!(
                        "{node} showed {shown}, although {writer} typed {second:?} directly after {first:?}, and \
                         {intruder} had not heard of {first:?} when it typed {between:?}"
                    );
                    let expected = format!("{between:?} before {first:?} or after {second:?}");
                    let mixed = Violation::of(NOT_MIXED, happened, expected, shown).by_fine_print("Heard of");
                    return Err(TextViolation::Mixed(
                        Box::new(mixed.about([node, writer, intruder])),
                        [*between, *second],
                    ));
                }
            }
        }
        Ok(())
    }
}

fn shown_twice(node: NodeId, character: char, text: &[char]) -> TextViolation {
    let shown = quote_around(text, character);
    TextViolation::Plain(violation(
        ONLY_INSERTED,
        format!("{node} showed {shown}, with {character:?} twice"),
        "each character once",
        shown,
    ))
}

/// Checks that these nodes, which have had time to agree, show the same text.
pub fn are_equal(texts: &[(NodeId, Vec<char>)]) -> Verdict {
    let all: Vec<_> = texts.iter().map(|(_, text)| text).collect();
    let Err(violation) = check::replicas::converged(&all) else { return Ok(()) };
    let (one, first) = &texts[0];
    let (other, second) = &texts[violation.at];
    let position = first_difference(first, second);
    let first = quote(first, position);
    let second = quote(second, position);
    let agreed_s = AGREED_MS / 1_000;
    let happened =
        format!("after {agreed_s} s without a request or a fault, {one} and {other} still showed different texts");
    let actual = format!("{first} at {one}, but {second} at {other}");
    Err(Violation::of(TOGETHER, happened, "the same text at all nodes", actual).about([*one, *other]))
}

/// The rule for texts, up to this level. It is settled when all texts are equal.
#[derive(Clone, PartialEq, Eq, Hash)]
pub struct TextRules<const LEVEL: u8>(Texts);

impl<const LEVEL: u8> TextRules<LEVEL> {
    /// The rule for this many nodes.
    pub fn among(nodes: usize) -> Self {
        let editors = (0..nodes).map(|node| (NodeId::new(node), Editor::default())).collect();
        TextRules(Texts { level: LEVEL, editors, ..Texts::default() })
    }
}

/// Adds the last text of the node that [`are_equal`] compares with the first one.
fn with_differing_text(violation: Violation, history: &[Seen<'_, Editing>]) -> Violation {
    let shown = history.iter().filter_map(|observed| match observed.fact {
        Fact::Shows(text) => Some((observed.node, (observed.event, text))),
        _ => None,
    });
    let last: BTreeMap<_, _> = shown.collect();
    let mut texts = last.values();
    let Some((_, first)) = texts.next() else { return violation };
    let other = texts.find(|(_, text)| text.characters() != first.characters());
    other.into_iter().fold(violation, |violation, (event, _)| violation.because(*event))
}

impl<const LEVEL: u8> Monitor<Editing> for TextRules<LEVEL> {
    fn see(&mut self, node: NodeId, fact: &Fact<Editing>) -> Verdict {
        self.0.record(node, fact).map_err(|flaw| match flaw {
            TextViolation::Plain(violation)
            | TextViolation::Showed(violation, _)
            | TextViolation::Mixed(violation, _)
            | TextViolation::Reversed(violation, _) => violation.about([node]),
        })
    }

    fn settled(&self) -> Verdict {
        are_equal(&self.0.editors.iter().map(|(node, editor)| (*node, editor.text.clone())).collect::<Vec<_>>())
    }

    fn explain(violation: Violation, history: &[Seen<'_, Editing>]) -> Violation {
        explain(Self::among(0).0, violation, history)
    }
}

/// Adds the earlier texts that a violation contradicts.
fn explain(mut texts: Texts, mut violation: Violation, history: &[Seen<'_, Editing>]) -> Violation {
    let flaw = |(index, observed): (usize, &Seen<'_, Editing>)| {
        Some((index, texts.record(observed.node, observed.fact).err()?))
    };
    let Some((index, flaw)) = history.iter().enumerate().find_map(flaw) else {
        return with_differing_text(violation, history);
    };
    let shown = |observed: &Seen<'_, Editing>| match observed.fact {
        Fact::Shows(text) => Some((observed.node, observed.event, text.characters())),
        _ => None,
    };
    let earlier: Vec<_> = history[..index].iter().filter_map(shown).collect();
    let mut chain = match &flaw {
        TextViolation::Plain(_) => return violation,
        TextViolation::Showed(_, character) => {
            let last = earlier.iter().rfind(|(node, _, text)| *node == history[index].node && text.contains(character));
            return last.into_iter().fold(violation, |violation, (_, event, _)| violation.because(*event));
        }
        TextViolation::Mixed(_, characters) => {
            let typed = characters.iter().filter_map(|it| earlier.iter().find(|(.., text)| text.contains(it)));
            return typed.fold(violation, |violation, (_, event, _)| violation.because(*event));
        }
        TextViolation::Reversed(_, chain) => &chain[..],
    };
    let mut reasons = Vec::new();
    while let [first, next, ..] = *chain {
        // One text often covers many links of the chain.
        let with = |end: usize| earlier.iter().find(|(.., text)| text.contains(&first) && text.contains(&chain[end]));
        let found = (1..chain.len()).rev().find_map(|end| Some((end, with(end)?)));
        let Some((end, (node, event, text))) = found else {
            reasons.push(format!("an edit had put {first:?} before {next:?}"));
            chain = &chain[1..];
            continue;
        };
        reasons.push(format!("{node} had shown {}", quote_around(text, first)));
        violation = violation.about([*node]).because(*event);
        chain = &chain[end..];
    }
    violation.happened += &format!(", although {}", reasons.join(" and "));
    violation
}
