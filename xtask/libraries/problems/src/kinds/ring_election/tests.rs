use std::collections::VecDeque;

use sim::{Random, Seed};

use super::*;
use crate::kind::{answers, samples_of_all_cases};
use crate::kinds::parts::{pick, which};

#[derive(Clone, Copy)]
enum Message {
    Election(usize),
    Elected(usize),
}

/// Runs the rules of chapter 4 with random delays. Returns the id in each Election, and the number of all messages.
fn simulate(ids: &[usize], starters: &[usize], random: &mut Random) -> (Vec<usize>, usize) {
    let mut links = vec![VecDeque::new(); ids.len()];
    starters.iter().for_each(|at| links[*at].push_back(Message::Election(ids[*at])));
    let mut is_participant: Vec<_> = links.iter().map(|link| !link.is_empty()).collect();
    let mut carried = Vec::new();
    let mut total = 0;
    while links.iter().any(|link| !link.is_empty()) {
        let from = pick(random, &which(ids.len(), |at| !links[at].is_empty()));
        let to = (from + 1) % ids.len();
        let message = links[from].pop_front().unwrap();
        links[to].extend(match message {
            Message::Election(id) if id > ids[to] => Some(message),
            Message::Election(id) if id == ids[to] => Some(Message::Elected(id)),
            Message::Election(_) => (!is_participant[to]).then_some(Message::Election(ids[to])),
            Message::Elected(id) => (id != ids[to]).then_some(message),
        });
        is_participant[to] = matches!(message, Message::Election(_));
        if let Message::Election(id) = message {
            carried.push(id);
        }
        total += 1;
    }
    (carried, total)
}

#[test]
fn the_answers_agree_with_a_simulation_whatever_the_delays() {
    let random = &mut Seed::new(0).stream("delays");
    for ring in samples_of_all_cases::<Ring>() {
        let (carried, total) = simulate(&ring.ids, &[ring.starter], random);
        for _ in 0..5 {
            let (contested, _) = simulate(&ring.ids, &ring.rivals, random);
            assert_eq!(answers(&ring), [numbers(carried[..TRACED].to_vec()), whole(total), whole(contested.len())]);
        }
    }
}

#[test]
fn the_example_of_chapter_4_takes_thirteen_messages() {
    let ring = Ring { ids: vec![3, 7, 2, 9, 5], starter: 0, rivals: vec![0] };
    assert_eq!(answers(&ring), [numbers([3, 7, 7, 9, 9]), whole(13), whole(8)]);
}

#[test]
fn if_all_begin_rising_ids_take_the_fewest_messages_and_falling_ids_the_most() {
    for (ids, messages) in [([1, 2, 3, 4, 5], 2 * 5 - 1), ([5, 4, 3, 2, 1], 5 * 6 / 2)] {
        assert_eq!(answers(&Ring { ids: ids.into(), starter: 0, rivals: (0..5).collect() })[2], whole(messages));
    }
}
