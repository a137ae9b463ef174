//! Seeded properties of the tokens of plays: what is written is read back, and no token makes a play panic.

use rand::RngExt;
use sim::choice::{Pick, Random, Seed};

use super::*;

/// A play of two nodes, with random moves. It begins with the failed run of this token, or with the fault-free
/// schedule.
fn any_play(random: &mut Random, failure: &Token) -> Play {
    let mut at_us = 0;
    let any_move = |random: &mut Random| {
        let node = random.random_range(0..2);
        let nth = random.pick(&[0, 1, 2, u32::MAX]);
        let from = node;
        let to = 1 - node;
        at_us += random.pick(&[0, 1, 999, 250_000]);
        let act = random.pick(&[
            ASK,
            Act::Crash { node },
            Act::LoseDisk { node },
            Act::Restart { node },
            Act::Pause { node },
            Act::Resume { node },
            Act::Cut { a: from, b: to },
            Act::Mend { a: from, b: to },
            Act::Partition { side: vec![node] },
            Act::Heal,
            Act::Hold { from, to, nth },
            Act::Release { from, to, nth },
            Act::Duplicate { from, to, nth },
            Act::Lose { from, to, nth },
            Act::Timer { node, id: nth },
        ]);
        Move { at_us, act }
    };
    let count = random.random_range(0..8);
    let mut any_move = any_move;
    let moves = (0..count).map(|_| any_move(random)).collect();
    Play { start: random.pick(&[None, Some(failure.clone())]), moves, until_ms: random.pick(&[0, 4_000, u64::MAX]) }
}

#[test]
fn any_play_that_is_written_is_read_back() {
    let free = free();
    let random = &mut Seed::new(1).stream("plays");
    let failure = failure(&free).parse().unwrap();
    for _ in 0..500 {
        let play = any_play(random, &failure);
        let token = token::write(&free, &play, "told_once").to_string().parse().unwrap();
        assert_eq!(token::read(&free, &token), Ok(play), "{token}");
    }
}

#[test]
fn any_damaged_token_is_played_or_refused_briefly() {
    const CASES: usize = 2_000;
    let free = free();
    let random = &mut Seed::new(1).stream("damage");
    let failure = failure(&free).parse().unwrap();
    let long = "z".repeat(1_000);
    // Fragments to splice into a token. Capital letters begin its parts, and numbers are in base 36: `1ekf` and the two
    // after it are the largest of 16, 32 and 64 bits.
    let pieces =
        ["", "-", "0", "1", "z", "1ekf", "1z141z3", "3w5e11264sgsf", "P", "S", "K", "U", "D", "E", "-0-0-1", &long];
    let mut accepted = 0;
    for _ in 0..CASES {
        let mut text = token::write(&free, &any_play(random, &failure), "told_once").to_string();
        for _ in 0..random.random_range(1..3) {
            let index = random.random_range(0..text.len());
            text.replace_range(index..text.len().min(index + random.random_range(0..3)), random.pick(&pieces));
        }
        match played(&free, Some(&text), &[]) {
            Ok(answer) => {
                assert_eq!(
                    played(&free, Some(&answer.token), &[]).map(|again| again.moves),
                    Ok(answer.moves),
                    "{text}"
                );
                accepted += 1;
            }
            Err(why) => assert!(why.len() < 2 * intake::EXCERPT_CHARS, "{why}"),
        }
    }
    assert!((CASES / 10..CASES * 9 / 10).contains(&accepted), "{accepted} were played: one answer is hardly tested");
}
