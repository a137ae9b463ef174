use super::*;
use crate::kind::{answers, samples_of_all_cases};

#[derive(Clone, Copy)]
enum Message {
    Election,
    Answer,
    Coordinator,
}

/// Runs the rules of chapter 4 message by message. Returns the winner's id, and how many of each message were sent.
fn simulate(ids: &[usize], down: &[usize], starter: usize) -> (usize, [usize; 3]) {
    let ask = |from: usize| (from + 1..ids.len()).map(move |to| (Message::Election, from, to));
    let mut network: Vec<_> = ask(starter).collect();
    let mut begun = vec![starter];
    let mut asking = vec![starter];
    let mut leader = None;
    let mut counts = [0; 3];
    loop {
        while let Some((message, from, to)) = network.pop() {
            counts[message as usize] += 1;
            match message {
                _ if down.contains(&to) => {}
                Message::Election => {
                    network.push((Message::Answer, to, from));
                    if !begun.contains(&to) {
                        begun.push(to);
                        asking.push(to);
                        network.extend(ask(to));
                    }
                }
                Message::Answer => asking.retain(|node| *node != to),
                Message::Coordinator => leader = Some(ids[from]),
            }
        }
        let Some(unanswered) = asking.pop() else { return (leader.unwrap(), counts) };
        network.extend((0..unanswered).map(|to| (Message::Coordinator, unanswered, to)));
    }
}

#[test]
fn the_answers_agree_with_a_simulation_of_every_message() {
    for group in samples_of_all_cases::<Group>() {
        let mut down = group.crashed.clone();
        let (winner, counts) = simulate(&group.ids, &down, group.starter);
        let leaders = group.restarts.map(|node| {
            down.retain(|other| *other != node);
            simulate(&group.ids, &down, node).0
        });
        assert_eq!(answers(&group), [whole(winner), numbers(counts), numbers(leaders)]);
    }
}

#[test]
fn the_example_of_chapter_4_takes_twelve_messages() {
    let group = Group { ids: vec![1, 2, 3, 4, 5], crashed: vec![4], starter: 1, restarts: [4, 4] };
    assert_eq!(answers(&group)[..2], [whole(4), numbers([6, 3, 3])]);
}
