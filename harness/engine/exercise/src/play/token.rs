//! A play as a short text: `raft/a_term_has_one_leader@=P1x9k2cU2bcC8kn4-0R255s-0`.
//!
//! Each part is a capital letter and numbers in base 36, joined by `-`:
//!
//! - `P`: a digest of the data of the exercise's fault-free schedule and menus. With other ones, the same
//!   moves would mean another run.
//! - `S`, if the play begins with a generated schedule: the index of its check, its seed, number and digest, and the
//!   numbers of added crashes. Then `K`, if not all entries count: the entries that do. Then `N` for each number
//!   that was made smaller: its letter, its index and its value.
//! - `U`: the end of the run, in milliseconds.
//! - Any other letter: a move. It has the microseconds since the previous move, and then its arguments.

use explore::token::{crash_numbers, crashes_of};
use explore::{Lowered, Quantity, RunId, Token, TokenError};
use report::play::{Act, Move};

use super::prepared::Play;
use super::released;
use crate::Exercise;

/// Whether this is the token of a play.
pub fn is_play(token: &Token) -> bool {
    matches!(&token.schedule, RunId::Spelled(steps) if steps.starts_with('P'))
}

/// The number after `P`: the top 20 bits of the digest.
fn digest(exercise: &Exercise) -> u64 {
    let start = exercise.playable.as_ref().and_then(|playable| playable.start(None).ok());
    start.map_or(0, |start| u64::from(start.digest() >> 12))
}

/// The token of a play, to be judged by that check.
pub(super) fn write(exercise: &Exercise, play: &Play, check: &str) -> Token {
    let mut parts = vec![('P', vec![digest(exercise)])];
    if let Some(Token { check, schedule: RunId::Drawn { seed, index, crashes, kept, digest, lowered }, .. }) =
        &play.start
    {
        let position = exercise.checks.iter().position(|one| one.name == check).expect("a check has drawn it");
        parts.push(('S', [vec![position as u64, *seed, *index, (*digest).into()], crash_numbers(crashes)].concat()));
        parts.extend(kept.iter().map(|kept| ('K', kept.iter().map(|position| *position as u64).collect())));
        parts.extend(lowered.iter().map(|it| ('N', vec![letter_in_base_36(it.what), it.place as u64, it.to])));
    }
    parts.push(('U', vec![play.until_ms]));
    let mut last_us = 0;
    for Move { at_us, act } in &play.moves {
        let (letter, arguments) = encode_act(act);
        let after_us = at_us - std::mem::replace(&mut last_us, *at_us);
        parts.push((letter, [after_us].into_iter().chain(arguments.into_iter().map(u64::from)).collect()));
    }
    let part = |(letter, numbers): (char, Vec<u64>)| {
        format!("{letter}{}", numbers.into_iter().map(base_36).collect::<Vec<_>>().join("-"))
    };
    let schedule = RunId::Spelled(parts.into_iter().map(part).collect());
    Token { exercise: exercise.id.to_owned(), check: check.to_owned(), schedule }
}

fn base_36(number: u64) -> String {
    let digit = char::from_digit((number % 36) as u32, 36).expect("it is less than 36");
    if number < 36 { digit.to_string() } else { format!("{}{digit}", base_36(number / 36)) }
}

fn letter_in_base_36(what: Quantity) -> u64 {
    what.letter().to_digit(36).expect("it is a letter").into()
}

fn encode_act(act: &Act) -> (char, Vec<u32>) {
    match *act {
        Act::Crash { node } => ('C', vec![node.into()]),
        Act::Restart { node } => ('R', vec![node.into()]),
        Act::Pause { node } => ('Z', vec![node.into()]),
        Act::Resume { node } => ('G', vec![node.into()]),
        Act::Cut { a, b } => ('X', vec![a.into(), b.into()]),
        Act::Mend { a, b } => ('M', vec![a.into(), b.into()]),
        Act::Partition { ref side } => ('D', side.iter().copied().map(u32::from).collect()),
        Act::Heal => ('E', Vec::new()),
        Act::Hold { from, to, nth } => ('H', vec![from.into(), to.into(), nth]),
        Act::Release { from, to, nth } => ('F', vec![from.into(), to.into(), nth]),
        Act::Duplicate { from, to, nth } => ('W', vec![from.into(), to.into(), nth]),
        Act::Lose { from, to, nth } => ('L', vec![from.into(), to.into(), nth]),
        Act::Timer { node, id } => ('T', vec![node.into(), id]),
        Act::Ask { node, item } => ('A', vec![node.into(), item]),
        Act::LoseDisk { node } => ('B', vec![node.into()]),
    }
}

fn decode_act(letter: char, arguments: &[u64]) -> Option<Act> {
    let node = |index: usize| u16::try_from(*arguments.get(index)?).ok();
    let number = |index: usize| u32::try_from(*arguments.get(index)?).ok();
    let act = match letter {
        'C' => Act::Crash { node: node(0)? },
        'R' => Act::Restart { node: node(0)? },
        'Z' => Act::Pause { node: node(0)? },
        'G' => Act::Resume { node: node(0)? },
        'X' => Act::Cut { a: node(0)?, b: node(1)? },
        'M' => Act::Mend { a: node(0)?, b: node(1)? },
        'D' => Act::Partition { side: (0..arguments.len()).map(node).collect::<Option<_>>()? },
        'E' => Act::Heal,
        'H' => Act::Hold { from: node(0)?, to: node(1)?, nth: number(2)? },
        'F' => Act::Release { from: node(0)?, to: node(1)?, nth: number(2)? },
        'W' => Act::Duplicate { from: node(0)?, to: node(1)?, nth: number(2)? },
        'L' => Act::Lose { from: node(0)?, to: node(1)?, nth: number(2)? },
        'T' => Act::Timer { node: node(0)?, id: number(1)? },
        'A' => Act::Ask { node: node(0)?, item: number(1)? },
        'B' => Act::LoseDisk { node: node(0)? },
        _ => return None,
    };
    (encode_act(&act).1.len() == arguments.len()).then_some(act)
}

/// The play that a token stands for. This does not check whether its moves are allowed.
pub(super) fn read(exercise: &Exercise, token: &Token) -> Result<Play, TokenError> {
    let malformed = || TokenError::Malformed(token.to_string());
    let RunId::Spelled(steps) = &token.schedule else { return Err(malformed()) };
    let letters = steps.chars().filter(char::is_ascii_uppercase);
    let mut play = Play { start: None, moves: Vec::new(), until_ms: 0 };
    let mut at_us = 0_u64;
    for (letter, text) in letters.zip(steps.split(|letter: char| letter.is_ascii_uppercase()).skip(1)) {
        let numbers = text.split_terminator('-').map(|number| u64::from_str_radix(number, 36).ok());
        let numbers: Vec<u64> = numbers.collect::<Option<_>>().ok_or_else(malformed)?;
        match (letter, &numbers[..], &mut play.start) {
            ('P', [known], _) if *known == digest(exercise) || released::fits(exercise, *known) => {}
            ('P', [_], _) => return Err(TokenError::OtherVersion),
            ('S', &[position, seed, index, digest, ref crashes @ ..], start) => {
                let check = exercise.checks.get(position as usize).ok_or_else(malformed)?.name.to_owned();
                let digest = u32::try_from(digest).map_err(|_| malformed())?;
                let crashes = crashes_of(crashes).ok_or_else(malformed)?;
                let schedule = RunId::Drawn { seed, index, crashes, kept: None, digest, lowered: Vec::new() };
                *start = Some(Token { exercise: token.exercise.clone(), check, schedule });
            }
            ('K', places, Some(Token { schedule: RunId::Drawn { kept, .. }, .. })) => {
                *kept = Some(places.iter().map(|position| *position as usize).collect());
            }
            ('N', &[letter, position, to], Some(Token { schedule: RunId::Drawn { lowered, .. }, .. })) => {
                let what = Quantity::ALL.into_iter().find(|what| letter_in_base_36(*what) == letter);
                lowered.push(Lowered { what: what.ok_or_else(malformed)?, place: position as usize, to });
            }
            ('U', [until_ms], _) => play.until_ms = *until_ms,
            (_, [after_us, arguments @ ..], _) => {
                at_us = at_us.saturating_add(*after_us);
                play.moves.push(Move { at_us, act: decode_act(letter, arguments).ok_or_else(malformed)? });
            }
            _ => return Err(malformed()),
        }
    }
    Ok(play)
}
