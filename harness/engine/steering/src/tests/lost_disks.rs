//! Tests of lost disks, from the verbs of a test to the words of its story. The counter keeps its count through any
//! crash, but not through the loss of its disk.

use super::*;

fn sim_with(rule: Rule<History<Counting>>) -> Sim<Counting, Counter<true>> {
    let playground = Playground { allows: |_, _| &[Allow::Crash, Allow::DiskLoss], ..playground() };
    Sim::new(exercise_in::<true>(playground, vec![promise_with(rule).invariant()]), 3)
}

/// The words of a story on one line, without the lines of its lanes.
fn words(story: &str) -> String {
    story.replace('│', " ").split_whitespace().collect::<Vec<_>>().join(" ")
}

#[test]
fn a_story_says_that_the_disk_is_lost_and_that_the_node_finds_nothing() {
    let story = failure(|| {
        let mut sim = sim_with(counts_grow);
        sim.at_ms(20).lose_disk_for(n(2), 5);
        sim.request(n(1), 1);
        sim.run_for_ms(30);
        sim.request(n(2), 1);
        sim.assert_promises();
    });
    for said in [
        "n2 crashes at 20 ms, loses its disk, and restarts 5 ms later",
        "writes count = 1; syncs",
        "crashes and loses its disk",
        "finds on its replaced disk: nothing",
    ] {
        assert!(words(&story).contains(said), "`{said}` is not in\n{story}");
    }
}

#[test]
fn a_move_loses_a_disk_only_where_the_contract_allows_it() {
    let refusal = failure(|| sim::<true>().lose_disk(n(2)));
    assert!(refusal.contains("the contract does not allow that at n2"), "{refusal}");
    let mut sim = sim_with(counts_grow);
    sim.request(n(1), 1);
    sim.run_for_ms(20);
    sim.lose_disk(n(2));
    sim.restart(n(2));
    assert_eq!(counts(&mut sim), [1, 0, 1]);
}

#[test]
fn a_rule_can_tell_a_lost_disk_from_a_crash() {
    let mut sim = sim_with(|history, _| {
        let losses: Vec<_> = history.disk_losses().map(|loss| (loss.node.to_string(), loss.at_ms())).collect();
        if losses.len() < 2 { Ok(()) } else { Err(Violation::new(format!("{losses:?}"), "", "")) }
    });
    sim.at_ms(5).crash_for(n(1), 1);
    sim.at_ms(10).lose_disk_for(n(2), 1);
    sim.at_ms(15).crash_for(n(2), 1);
    sim.run_for_ms(20);
    sim.lose_disk(n(3));
    let story = failure(|| sim.assert_promises());
    assert!(story.contains(r#"[("n2", 10), ("n3", 20)]"#), "{story}");
}
