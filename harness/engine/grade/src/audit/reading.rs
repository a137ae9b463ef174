//! Reads the sentences of a story as a learner would, to find a node or an event that its rule has not passed on.

use sim::{EventId, Lane, NodeId, Trace};
use tell::mentions::{FEW_STEPS, events_at};

/// The nodes that a text names, in the order in which it does. Those in a value, such as `{n2: 3}`, don't count.
fn named_nodes(text: &str) -> impl Iterator<Item = NodeId> {
    let node = |word: &str| Some(NodeId::new(usize::from(word.strip_prefix('n')?.parse::<u8>().ok()?.checked_sub(1)?)));
    let prose = text.split('}').filter_map(|part| part.split('{').next());
    prose.flat_map(|part| part.split(|letter: char| !letter.is_alphanumeric())).filter_map(node)
}

/// The lanes of the nodes that a text names, in the order in which it does.
pub(super) fn nodes(text: &str, trace: &Trace) -> Vec<Lane> {
    let lane_of = |node: NodeId| trace.lanes.iter().position(|name| name.split(' ').next() == Some(&node.to_string()));
    let mut lanes: Vec<Lane> = Vec::new();
    for lane in named_nodes(text).filter_map(lane_of).map(|index| Lane(index as u16)) {
        if !lanes.contains(&lane) {
            lanes.push(lane);
        }
    }
    lanes
}

/// The times in a text's phrases of the form "at 1,200 ms".
fn times_ms(text: &str) -> Vec<u64> {
    let words: Vec<&str> = text.split(' ').collect();
    let time_ms = |phrase: &[&str]| {
        let is_a_time = phrase[0].trim_start_matches('(').eq_ignore_ascii_case("at") && phrase[2].starts_with("ms");
        phrase[1].replace(',', "").split('.').next()?.parse().ok().filter(|_| is_a_time)
    };
    words.windows(3).filter_map(time_ms).collect()
}

/// The [`events`] that a story mentions: in the sentence of its violation, and in its steps if they are few.
pub(super) fn events_of_a_story(
    sentence: &str,
    steps: &[String],
    trace: &Trace,
    last: EventId,
) -> Vec<(u64, Vec<EventId>)> {
    let steps = steps.iter().filter(|_| steps.len() <= FEW_STEPS).map(String::as_str);
    // A step may list the times of many faults. Those are shown in another way.
    let steps = steps.filter(|step| times_ms(step).len() == 1);
    [sentence].into_iter().chain(steps).flat_map(|text| events(text, trace, last)).collect()
}

/// For each time that a text mentions, the events up to `last` that it may mean. A time at which nothing has happened,
/// such as a deadline, is left out.
fn events(text: &str, trace: &Trace, last: EventId) -> Vec<(u64, Vec<EventId>)> {
    let named = nodes(text, trace);
    times_ms(text).into_iter().filter_map(|at_ms| Some((at_ms, events_at(at_ms, &named, trace, last)?))).collect()
}

#[cfg(test)]
mod tests {
    use sim::Tone;

    use super::*;

    #[test]
    fn nodes_are_found_by_their_whole_names_in_the_order_of_the_text() {
        let trace = Trace::new(["n1 server", "n2", "n12", "client"]);
        assert_eq!(
            nodes("n12 told the client that n1's value, not n12's or n3's, is {n2: 3}", &trace),
            [Lane(2), Lane(0)]
        );
    }

    #[test]
    fn a_time_means_what_the_named_node_did_then() {
        let mut trace = Trace::new(["n1", "n2"]).of_nodes(2);
        trace.timer_fired(1_200_100, Lane(1), "Tick");
        let answer = trace.note(1_200_100, Lane(1), Tone::Plain, "answers 7");
        trace.note(1_200_900, Lane(0), Tone::Plain, "answers 8");
        let last = trace.note(2_000_000, Lane(0), Tone::Bad, "answers 9");
        let text = "n2 answered 7 at 1,200 ms, within 50 ms, and nothing at 1500 ms";
        assert_eq!(events(text, &trace, last), [(1_200, vec![answer])]);
    }
}
