//! The grammar of a token, `exercise/check@schedule`. What a token means is up to `explore::token`.
//!
//! A token gives the seed and the index from which the schedule is generated, and how shrinking then simplified it:
//! which entries were kept, and which numbers were lowered.
//!
//! The command refuses a text before it compiles anything, and the grading program reads what the command lets through.
//! Both ask here, so they can't disagree.

use std::fmt;

/// The length of the longest token, in bytes. That of a play with all its moves is a few thousand.
pub const MAX_BYTES: usize = 1 << 20;

/// The upper bound for an index, and for how many are kept. No schedule is that long, and no value is simplified that
/// often.
pub const MAX_INDICES: usize = 100_000;

/// The parts of a token.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Parts<'a> {
    /// The exercise's id.
    pub exercise: &'a str,
    /// The check's name.
    pub check: &'a str,
    /// The part after the `@`.
    pub schedule: Schedule<'a>,
}

/// How a token names its schedule.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Schedule<'a> {
    /// `seed.index.kept.digest`, and `.lowered` if numbers were made smaller.
    Drawn {
        /// The seed of the run.
        seed: u64,
        /// The number of the schedule.
        index: u64,
        /// The crashes that follow the index.
        crashes: Vec<Crash>,
        /// The indices of the entries that were kept; `None` for all.
        kept: Option<Vec<usize>>,
        /// Identifies the schedule as it was generated.
        digest: u32,
        /// The numbers that were made smaller, in that order.
        lowered: Vec<Lowered>,
    },
    /// Letters, digits and `-` after a `=`.
    Spelled(&'a str),
}

/// The three numbers of a crash.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Crash {
    /// The node, counted from zero.
    pub node: u8,
    /// The sync at which it crashes.
    pub sync: u32,
    /// How many writes survive, in halves. A torn record is a half.
    pub halves: usize,
}

/// A number of a schedule that shrinking has made smaller. In a token it is `c4_10`: a letter, the index, the value.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Lowered {
    /// Which number it is.
    pub what: Quantity,
    /// The index of its entry; zero for a number of the whole schedule.
    pub place: usize,
    /// The new value.
    pub to: u64,
}

/// The kinds of numbers that shrinking makes smaller.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Quantity {
    /// How often an entry does something.
    Count,
    /// How many nodes the whole schedule has.
    Nodes,
    /// When an entry begins, in milliseconds.
    Start,
    /// How long an entry lasts or delays something, in milliseconds.
    Length,
    /// The least id or value in the whole schedule. The others follow it, in their order and without gaps.
    Values,
}

impl Quantity {
    /// All kinds, in the order in which they are tried: values take one run, and counts make each later run cheaper.
    pub const ALL: [Quantity; 5] =
        [Quantity::Values, Quantity::Count, Quantity::Nodes, Quantity::Start, Quantity::Length];

    /// Whether each entry has a number of this kind, and not the whole schedule.
    pub fn is_of_an_entry(self) -> bool {
        !matches!(self, Quantity::Nodes | Quantity::Values)
    }

    /// Its letter in a token.
    pub fn letter(self) -> char {
        match self {
            Quantity::Count => 'c',
            Quantity::Nodes => 'n',
            Quantity::Start => 't',
            Quantity::Length => 'd',
            Quantity::Values => 'v',
        }
    }

    /// The kind that has this letter.
    pub fn of(letter: char) -> Option<Quantity> {
        Quantity::ALL.into_iter().find(|what| what.letter() == letter)
    }
}

impl Lowered {
    /// Gives a number the new value; `None` unless that is smaller, and at least `min`.
    pub fn set<N: TryFrom<u64> + PartialOrd>(self, number: &mut N, min: N) -> Option<()> {
        *number = N::try_from(self.to).ok().filter(|to| min <= *to && to < number)?;
        Some(())
    }

    fn parse(text: &str) -> Option<Lowered> {
        let mut letters = text.chars();
        let what = Quantity::of(letters.next()?)?;
        let (place, to) = letters.as_str().split_once('_')?;
        Some(Lowered { what, place: place.parse().ok()?, to: to.parse().ok()? })
    }
}

impl fmt::Display for Lowered {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "{}{}_{}", self.what.letter(), self.place, self.to)
    }
}

/// The parts of a text; `None` if it is not a token.
pub fn parse(text: &str) -> Option<Parts<'_>> {
    let (name, schedule) = text.split_once('@').filter(|_| text.len() <= MAX_BYTES)?;
    let (exercise, check) = name.split_once('/').filter(|(one, other)| !one.is_empty() && !other.is_empty())?;
    let fits = |letter: u8| letter.is_ascii_alphanumeric() || letter == b'-';
    let schedule = match schedule.strip_prefix('=') {
        None => parse_generated(schedule)?,
        Some(steps) => (!steps.is_empty() && steps.bytes().all(fits)).then_some(Schedule::Spelled(steps))?,
    };
    Some(Parts { exercise, check, schedule })
}

fn parse_generated(text: &str) -> Option<Schedule<'_>> {
    let [seed, index, kept, digest, ref lowered @ ..] = text.splitn(5, '.').collect::<Vec<_>>()[..] else {
        return None;
    };
    let lowered = lowered.iter().flat_map(|all| all.split('-')).map(Lowered::parse).collect::<Option<_>>()?;
    let kept = match kept {
        "all" => None,
        "none" => Some(Vec::new()),
        kept => Some(parse_indices(kept)?),
    };
    let digest = u32::from_str_radix(digest, 16).ok()?;
    let numbers: Vec<u64> = index.split('-').map(|number| number.parse().ok()).collect::<Option<_>>()?;
    let (index, added) = numbers.split_first()?;
    Some(Schedule::Drawn { seed: seed.parse().ok()?, index: *index, crashes: crashes(added)?, kept, digest, lowered })
}

/// The crashes that have these numbers; `None` if there are none such.
pub fn crashes(numbers: &[u64]) -> Option<Vec<Crash>> {
    let crash = |numbers: &[u64]| {
        let [node, sync, halves] = *numbers else { return None };
        Some(Crash { node: node.try_into().ok()?, sync: sync.try_into().ok()?, halves: halves.try_into().ok()? })
    };
    numbers.chunks(3).map(crash).collect()
}

/// Indices joined by `-`, where `3_7` stands for all from 3 to 7.
fn parse_indices(text: &str) -> Option<Vec<usize>> {
    let mut indices = Vec::new();
    for part in text.split('-') {
        let (first, last) = part.split_once('_').unwrap_or((part, part));
        let first: usize = first.parse().ok()?;
        let last: usize = last.parse().ok()?;
        if first > last || last >= MAX_INDICES || indices.len() + (last - first) >= MAX_INDICES {
            return None;
        }
        indices.extend(first..=last);
    }
    Some(indices)
}
