//! Connects the learner's nodes, which edit a shared text, to the simulator.
//!
//! A schedule is drawn before the run, so it can't know the texts. It names a [`Place`], such as the end of the text, and
//! [`Editing`] turns that into a position when the request is made. Every inserted character is unique within its run, so
//! the rules can follow it. The playground is the cluster that a person steers by hand.

use std::fmt;

use harness::NodeId;
use harness::processes::{
    Allow, Fact, History, NO_PAUSES, Playground, Run, Schedule, Shrinking, Stages, Step, Workload,
};
use serde::{Deserialize, Serialize};
use sim::picture::Part;
use sim::{Protocol, Tone};
use tell::short_run;

use super::contract::{Done, Edit, MAX_DELAY_MS, MAX_REQUESTS, Request};

/// The text that a node shows.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Text(pub String);

/// The marker type that stands for this exercise in the simulator.
pub struct Editing;

impl Protocol for Editing {
    type Config = ();
    type Input = Request;
    type Output = Done;
    type View = Text;
    type Wire = ();

    /// Describes a change of a node's text, for the report of a failure.
    fn news(before: Option<&Text>, now: &Text) -> Vec<(Tone, String)> {
        let old = before.map(Text::characters).unwrap_or_default();
        let new = now.characters();
        if old == new {
            Vec::new()
        } else {
            vec![(Tone::Plain, format!("shows {}", quote(&new, first_difference(&old, &new))))]
        }
    }

    /// An empty text is shown too, because the node may have lost all its characters.
    fn news_after_restart(now: &Text) -> Vec<(Tone, String)> {
        vec![(Tone::Plain, format!("shows {}", quote(&now.characters(), 0)))]
    }

    fn picture(Text(text): &Text) -> Vec<Part> {
        vec![Part::value("text", format!("{text:?}"))]
    }
}

sim::codec!(Request, Done, Text);

impl Text {
    /// The characters of the text.
    pub(super) fn characters(&self) -> Vec<char> {
        self.0.chars().collect()
    }
}

impl Edit {
    /// Makes this edit in a text. Returns the position and the character that it has inserted or deleted.
    pub(super) fn apply(self, text: &mut Vec<char>) -> Option<(usize, char)> {
        match self {
            Edit::Insert { position, character } => {
                let position = position.min(text.len());
                text.insert(position, character);
                Some((position, character))
            }
            Edit::Delete { position } => (position < text.len()).then(|| (position, text.remove(position))),
        }
    }
}

/// The first position at which two texts differ.
pub(super) fn first_difference(one: &[char], other: &[char]) -> usize {
    one.iter().zip(other).take_while(|(one, other)| one == other).count()
}

/// A short text, or the part of a long one that is shown. It is displayed in quotes.
#[derive(PartialEq, Eq)]
pub(super) struct Excerpt {
    characters: Vec<char>,
    has_more_before: bool,
    has_more_after: bool,
}

impl Excerpt {
    /// The part of a text around this position.
    pub(super) fn around(text: &[char], position: usize) -> Self {
        const MAX_SHOWN: usize = 20;
        let from = position.saturating_sub(MAX_SHOWN / 2).min(text.len().saturating_sub(MAX_SHOWN));
        let until = text.len().min(from + MAX_SHOWN);
        Excerpt {
            characters: text[from..until].to_vec(),
            has_more_before: from > 0,
            has_more_after: until < text.len(),
        }
    }
}

impl fmt::Display for Excerpt {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        let dots = |is_cut: bool| is_cut.then_some(&'…');
        let shown = dots(self.has_more_before).into_iter().chain(&self.characters).chain(dots(self.has_more_after));
        out.pad(&format!("{:?}", shown.collect::<String>()))
    }
}

/// A text in quotes. Of a long text, only the part around this position is shown.
pub(super) fn quote(text: &[char], position: usize) -> String {
    Excerpt::around(text, position).to_string()
}

/// The characters for the first requests of a run, one for each. It also decides how requests are numbered.
pub type Alphabet = &'static str;

/// The alphabet of most runs.
pub const LETTERS: Alphabet = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789";

/// An alphabet in which later characters are smaller.
pub const REVERSED: Alphabet = "zyxwvutsrqponmlkjihgfedcba";

/// A place in the text of a node.
#[derive(Clone, Copy, Debug, Serialize)]
pub enum Place {
    /// The start of the text.
    Start,
    /// The end of the text.
    End,
    /// At the cursor, which is where the node's last edit ended. A deletion takes the character before the cursor.
    Cursor,
    /// Before the character that the node inserted last. A deletion takes the character after the cursor.
    Backwards,
    /// This many percent into the text.
    Percent(usize),
    /// This many positions beyond the last valid one.
    Beyond(usize),
    /// Far beyond the end, at a position that becomes 0 in a smaller integer type, and negative in a signed one.
    Far,
}

/// A step of the workload.
#[derive(Clone, Copy, Debug, Serialize)]
pub enum Ask {
    /// A client inserts a new character.
    Type(Place),
    /// A client deletes a character.
    Delete(Place),
}

impl fmt::Display for Ask {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (verb, place) = match self {
            Ask::Type(Place::Cursor) => return out.write_str("types at its cursor"),
            Ask::Type(Place::Backwards) => return out.write_str("types one position before its cursor"),
            Ask::Type(place) => ("types", place),
            Ask::Delete(place) => ("deletes", place),
        };
        match place {
            Place::Start => write!(out, "{verb} at the start"),
            Place::End => write!(out, "{verb} at the end"),
            Place::Cursor => write!(out, "{verb} before its cursor"),
            Place::Backwards => write!(out, "{verb} after its cursor"),
            Place::Percent(percent) => write!(out, "{verb} {percent} % into its text"),
            Place::Beyond(_) | Place::Far => write!(out, "{verb} beyond the end"),
        }
    }
}

/// The length of a node's text and the position of its cursor, once it has handled the requests that are waiting.
fn length_and_cursor(node: NodeId, history: &History<Editing>) -> (usize, usize) {
    let facts = || history.facts.iter().rev().filter(|observed| observed.node == node).map(|observed| &observed.fact);
    let edit = |fact: &Fact<Editing>| if let Fact::Request(request) = fact { Some(request.edit) } else { None };
    let mut text = history.view(node, history.facts.len()).map(|text| text.characters()).unwrap_or_default();
    let waiting: Vec<Edit> = facts().map_while(edit).collect();
    for edit in waiting.into_iter().rev() {
        edit.apply(&mut text);
    }
    let cursor = match facts().find_map(edit) {
        Some(Edit::Insert { position, character }) => {
            text.iter().position(|it| *it == character).map_or(position, |position| position + 1)
        }
        Some(Edit::Delete { position }) => position,
        None => 0,
    };
    (text.len(), cursor.min(text.len()))
}

/// The position of an edit in a text of this length.
fn position_of(ask: Ask, length: usize, cursor: usize) -> usize {
    let (Ask::Type(place) | Ask::Delete(place)) = ask;
    let is_typed = matches!(ask, Ask::Type(_));
    let positions = length + usize::from(is_typed);
    match place {
        Place::Start => 0,
        Place::End => positions.saturating_sub(1),
        Place::Cursor => cursor.saturating_sub(usize::from(!is_typed)),
        Place::Backwards => cursor.saturating_sub(usize::from(is_typed)),
        Place::Percent(percent) => positions * percent / 100,
        Place::Beyond(by) => positions.saturating_add(by - 1),
        Place::Far => 1 << (usize::BITS - 1),
    }
}

impl Workload for Editing {
    type Ask = Ask;
    type Extra = Alphabet;

    harness::workload_defaults!(ASK_DATA, SOURCE, configs);

    const SHRINKING: Shrinking = Shrinking::BASIC.fewer_repetitions().shorter_faults().fewer_nodes(&[2, 3, 4]);

    fn weighs_messages(_: &harness::processes::Run<Self::Extra>) -> bool {
        true
    }

    fn step(ask: &Ask, node: NodeId, history: &History<Self>) -> Step<Self> {
        // Numbers count up from 1, or go in steps of 65,536: up from 0, or down from the greatest number.
        // That finds nodes that expect request numbers to increase, or that keep only their low bits.
        let (first, step) = match history.run.extra {
            LETTERS => (1, 1),
            REVERSED => (0, 1 << 16),
            _ => (i64::from(u32::MAX), -(1 << 16)),
        };
        let number = history.last_request(|request| Some(i64::from(request.number) + step)).unwrap_or(first);
        // The position of this request in the run, from 1. It selects the character, which makes that unique.
        let nth = ((number - first) / step) as u32 + 1;
        if nth > MAX_REQUESTS {
            return Step::Skip;
        }
        let (length, cursor) = length_and_cursor(node, history);
        let position = position_of(*ask, length, cursor);
        // After the alphabet come characters of 2 bytes, or of 4.
        let first_code_point = if step > 0 { 0x100 } else { 0x1_F500 };
        let character = history.run.extra.chars().nth(nth as usize - 1).or(char::from_u32(first_code_point + nth));
        let character = character.expect("these numbers are characters");
        let edit = match ask {
            Ask::Type(_) => Edit::Insert { position, character },
            Ask::Delete(_) => Edit::Delete { position },
        };
        Step::Ask(Request { number: number as u32, edit })
    }

    const SHORT_RUNS: Option<Stages> = Some(crate::stages_of::sequence_crdt());

    /// In stages 2 and 3, nodes may rely on the time that a message takes, which a short run does not keep.
    fn allows_short_run(_: &History<Self>, stage: usize) -> bool {
        !matches!(stage, 2 | 3)
    }

    fn renumber(requests: &mut [Request]) {
        short_run::lower(requests.iter_mut().map(|request| &mut request.number));
    }
}

/// A playground with three nodes and an empty text.
pub fn playground() -> Playground<Editing> {
    let start = || Schedule::<Editing> { setup: Run::with(3, 0, 0, LETTERS), entries: Vec::new() };
    Playground {
        menu: |_| {
            vec![
                ("type at the cursor", Ask::Type(Place::Cursor)),
                ("type at the start", Ask::Type(Place::Start)),
                ("type at the end", Ask::Type(Place::End)),
                ("type in the middle", Ask::Type(Place::Percent(50))),
                ("delete the first", Ask::Delete(Place::Start)),
                ("delete in the middle", Ask::Delete(Place::Percent(50))),
            ]
        },
        allows: |_, _| {
            &[
                Allow::Loss,
                Allow::DelayUpTo { max_ms: MAX_DELAY_MS },
                Allow::Duplication,
                Allow::Crash,
                Allow::EarlyTimer,
            ]
        },
        limits: NO_PAUSES,
        ..Playground::new(start)
    }
}
