//! Tests of terminal diagrams with crashes, pauses and partitions, and with more events than fit on a screen.
//!
//! `View::because` lists earlier events that explain it. `trace.life` records that a node is up, down or paused, and
//! `trace.world` records an event of the whole network. A trace takes times in microseconds, and `arrives` in
//! milliseconds.

use sim::{Lane, Life, Tone, Trace};

use super::tests::{arrives, assert_drawn};
use super::{View, diagram};
use crate::specimens::cluster;

const N1: Lane = Lane(0);
const N2: Lane = Lane(1);
const N3: Lane = Lane(2);

fn three() -> Trace {
    Trace::new(["n1", "n2", "n3"])
}

#[test]
fn a_lane_that_is_down_has_no_lifeline_until_it_boots() {
    let mut trace = three();
    arrives(&mut trace, 1, N1, N2, "write 1", 4);
    trace.life(5_000, N2, Life::Down, "crashes");
    arrives(&mut trace, 6, N1, N3, "write 1", 9);
    let lost = trace.send(10_000, N3, N2, "write 1");
    trace.lost(12_000, N3, lost, "n2 is down");
    trace.note(200_000, N1, Tone::Plain, "waits");
    trace.life(300_000, N2, Life::Up, "boots from its disk");
    assert_drawn(
        &trace,
        &View::default(),
        r"
   ms  n1 n2 n3
  1→4  ├─▶│  │  write 1
    5  │  ╳  │  n2: crashes
  6→9  ├────▶│  write 1
10→12  │   ╳─┤  lost (n2 is down): write 1 to n2
    ⋮  ⋮     ⋮  188 ms
  200  ●     │  n1: waits
    ⋮  ⋮     ⋮  100 ms
  300  │  ▲  │  n2: boots from its disk
",
    );
}

#[test]
fn what_boots_first_was_down_before() {
    let mut trace = three();
    trace.life(0, N1, Life::Up, "boots");
    trace.life(0, N2, Life::Up, "boots");
    trace.life(0, N3, Life::Down, "not there yet");
    arrives(&mut trace, 1, N1, N2, "hello", 4);
    trace.life(20_000, N3, Life::Up, "joins");
    arrives(&mut trace, 21, N1, N3, "hello", 24);
    assert_drawn(
        &trace,
        &View::default(),
        r"
   ms  n1 n2 n3
    0  ▲  ▲     n1, n2: boots
    0  │  │  ○  n3: not there yet
  1→4  ├─▶│     hello
   20  │  │  ▲  n3: joins
21→24  ├──┼─▶│  hello
",
    );
}

#[test]
fn a_paused_lane_has_a_double_line() {
    let mut trace = three();
    trace.note(0, N1, Tone::Plain, "takes the lock");
    trace.life(5_000, N2, Life::Paused, "pauses");
    arrives(&mut trace, 6, N1, N3, "write 1", 9);
    trace.note(100_000, N3, Tone::Plain, "waits");
    trace.life(110_000, N2, Life::Up, "goes on");
    assert_drawn(
        &trace,
        &View::default(),
        r"
 ms  n1 n2 n3
  0  ●  │  │  n1: takes the lock
  5  │  ╥  │  n2: pauses
6→9  ├──╫─▶│  write 1
  ⋮  ⋮  ║  ⋮  91 ms
100  │  ║  ●  n3: waits
110  │  ╨  │  n2: goes on
",
    );
}

#[test]
fn what_happens_to_the_network_is_a_rule_across_all_lanes() {
    let mut trace = three();
    trace.world(0, Tone::Fault, "network partition: n1 n2 │ n3");
    let cut_off = trace.send(5_000, N1, N3, "write 1");
    trace.lost(5_000, N1, cut_off, "cut off");
    trace.world(9_000, Tone::Good, "network heals");
    assert_drawn(
        &trace,
        &View::default(),
        r"
ms  n1 n2 n3
 0  ╌╌ network partition: n1 n2 │ n3 ╌╌
 5  ├─╳│  │  lost (cut off): write 1 to n3
 9  ╌╌ network heals ╌╌
",
    );
    assert_drawn(
        &trace,
        &View { width: 20, ..View::default() },
        r"
ms
 0  network
    partition: n1 n2
    │ n3
 5  lost (cut off):
    n1 → n3: write 1
 9  network heals
",
    );
}

#[test]
fn the_world_can_be_what_is_in_focus() {
    let mut trace = three();
    let focus = trace.world(0, Tone::Bad, "nothing is decided any more");
    assert_drawn(
        &trace,
        &View::of(focus),
        r"
ms  n1 n2 n3
 0  ╌╌ nothing is decided any more ╌╌ ◀
",
    );
}

#[test]
fn crashes_and_splits_belong_to_what_led_to_the_focus() {
    let mut trace = Trace::new(["n1", "n2", "n3", "n4"]);
    let lost = trace.send(1_000, N1, N3, "write 1");
    trace.life(2_000, N3, Life::Down, "crashes");
    trace.lost(3_000, N1, lost, "n3 is down");
    trace.life(4_000, Lane(3), Life::Down, "crashes");
    trace.world(5_000, Tone::Fault, "network partition");
    arrives(&mut trace, 6, N1, N2, "done", 8);
    let focus = trace.note(9_000, N2, Tone::Bad, "says it is done");
    trace.life(10_000, N3, Life::Up, "boots");
    trace.world(11_000, Tone::Good, "network heals");
    assert_drawn(
        &trace,
        &View::of(focus),
        r"
… 1 event not shown; the replay shows them all
 ms  n1 n2 n3
1→3  ├─╳│  │  lost (n3 is down): write 1 to n3
  2  │  │  ╳  n3: crashes
  5  ╌╌ network partition ╌╌
6→8  ├─▶│     done
  9  │  ●     n2: says it is done ◀
",
    );
}

#[test]
fn what_is_wrong_elsewhere_at_the_same_instant_belongs_to_the_story() {
    let mut trace = three();
    arrives(&mut trace, 1, N3, N1, "late lease", 6);
    trace.note(2_000, N3, Tone::Plain, "says nothing of this");
    arrives(&mut trace, 7, N3, N2, "lease", 9);
    trace.note(8_000, N1, Tone::Bad, "an earlier remark");
    let focus = trace.note(9_000, N2, Tone::Bad, "holds the lock");
    trace.note(9_000, N1, Tone::Bad, "holds it, too");
    trace.note(9_000, N1, Tone::Plain, "goes on");
    assert_drawn(
        &trace,
        &View::of(focus),
        r"
 ms  n1 n2 n3
1→6  │◀─┼──┤  late lease
  2  │  │  ●  n3: says nothing of this
7→9  │  │◀─┤  lease
  8  ●  │  │  n1: an earlier remark
  9  ●  │  │  n1: holds it, too
  9  │  ●  │  n2: holds the lock ◀
",
    );
}

#[test]
fn what_repeats_is_summarised_where_there_is_too_much() {
    let mut trace = three();
    trace.note(0, N1, Tone::Good, "leads");
    for beat in 1..30 {
        arrives(&mut trace, beat * 20, N1, N2, &format!("heartbeat({beat})"), beat * 20 + 3);
    }
    trace.note(601_000, N2, Tone::Plain, "asks");
    for tick in 0..20 {
        trace.timer_fired(610_000 + tick * 10_000, N2, "fires");
    }
    let focus = trace.note(900_000, N2, Tone::Bad, "follows nobody");
    assert_drawn(
        &trace,
        &View { max_rows: 10, ..View::of(focus) },
        r"
… 73 events summarised; the replay shows them all
     ms  n1 n2
      0  ●  │  n1: leads
 20→563  ├─▶│  heartbeat ×28
580→583  ├─▶│  heartbeat(29)
    601  │  ●  n2: asks
610→770  │  ●  n2: timer fires ×17
    780  │  ●  n2: timer fires
    790  │  ●  n2: timer fires
    800  │  ●  n2: timer fires
    900  │  ●  n2: follows nobody ◀
",
    );
}

#[test]
fn what_the_focus_cannot_be_understood_without_is_shown_wherever_it_happened() {
    let mut trace = three();
    arrives(&mut trace, 5, N2, N3, "read", 8);
    let first = trace.note(9_000, N3, Tone::Plain, "answers 7");
    for beat in 1..30 {
        arrives(&mut trace, beat * 20, N1, N2, &format!("heartbeat({beat})"), beat * 20 + 3);
    }
    let focus = trace.note(900_000, N2, Tone::Bad, "answers 6");
    assert_drawn(
        &trace,
        &View { max_rows: 10, because: vec![first], ..View::of(focus) },
        r"
… 50 events summarised; the replay shows them all
     ms  n1 n2 n3
    5→8  │  ├─▶│  read
      9  │  │  ●  n3: answers 7
 20→103  ├─▶│  │  heartbeat ×5
120→123  ├─▶│  │  heartbeat(6)
140→143  ├─▶│  │  heartbeat(7)
160→543  ├─▶│  │  heartbeat ×20
560→563  ├─▶│  │  heartbeat(28)
580→583  ├─▶│  │  heartbeat(29)
      ⋮  ⋮  ⋮  ⋮  317 ms
    900  │  ●  │  n2: answers 6 ◀
",
    );
}

#[test]
fn five_nodes_and_a_leader_that_comes_back_fit_on_a_screen() {
    let (trace, focus) = cluster(5);
    assert_drawn(
        &trace,
        &View::of(focus),
        r#"
… 480 events summarised; the replay shows them all
             ms  n1 n2 n3 n4 n5
              0  ▲  ▲  ▲  ▲  ▲  n1–n5: boots
            150  ●  │  │  │  │  n1: election timeout, term 1
      150→156.2  ├─▶┼─▶┼─▶┼─▶│  vote? term 1
    153.8→160.2  │◀─┼──┼──┼──┤  yes term 1
            162  ●  │  │  │  │  n1: leader of term 1
  203.8→1,660.2  ⋮ append term 1 ×120 from n1; ok ×120
          1,670  ╌╌ network partition: n1 n2 │ n3 ╌╌
          1,675  ╳  │  │  │  │  n1: crashes, loses what was not synced
          1,676     │  ╥  │  │  n3: pauses
          1,820     ●  ║  │  │  n2: election timeout, term 2
          1,821     │  ╨  │  │  n3: goes on
        1,821.5  ╌╌ network heals ╌╌
    1,822→1,825   ╳─┤  │  │  │  lost (n1 is down): vote? term 2 to n1
  1,822→1,828.2     ├─▶┼─▶┼─▶│  vote? term 2
1,826.6→1,832.2     │◀─┼──┼──┤  yes term 2
          1,834     ●  │  │  │  n2: leader of term 2
    1,870→1,873   ╳─┤  │  │  │  lost (n1 is down): append term 2 to n1
  1,870→1,876.2     ├─▶┼─▶┼─▶│  append term 2
1,874.6→1,880.2     │◀─┼──┼──┤  ok
          1,890  ▲  │  │  │  │  n1: boots from its disk
  1,920→1,926.2  ├─▶┼─▶┼─▶┼─▶│  append term 1
1,923.8→1,930.2  │◀─┼──┼──┼──┤  no
          1,935  ●  │  │  │  │  n1: still leader of term 1 ◀
"#,
    );
}

#[test]
fn twenty_five_nodes_fit_on_a_terminal() {
    let (trace, focus) = cluster(25);
    assert_drawn(
        &trace,
        &View::of(focus),
        r"
… 2,880 events summarised; the replay shows them all
                 n1  n3  n5  n7  n9  n11 n13 n15 n17 n19 n21 n23 n25
             ms  │ n2│ n4│ n6│ n8│ n10 n12 n14 n16 n18 n20 n22 n24
              0  ▲ ▲ ▲ ▲ ▲ ▲ ▲ ▲ ▲ ▲ ▲ ▲ ▲ ▲ ▲ ▲ ▲ ▲ ▲ ▲ ▲ ▲ ▲ ▲ ▲  n1–n25: boots
            150  ● │ │ │ │ │ │ │ │ │ │ │ │ │ │ │ │ │ │ │ │ │ │ │ │  n1: election timeout, term 1
      150→156.8  ├▶┼▶┼▶┼▶┼▶┼▶┼▶┼▶┼▶┼▶┼▶┼▶┼▶┼▶┼▶┼▶┼▶┼▶┼▶┼▶┼▶┼▶┼▶┼▶│  vote? term 1
    153.1→160.8  │◀┼─┼─┼─┼─┼─┼─┼─┼─┼─┼─┼─┼─┼─┼─┼─┼─┼─┼─┼─┼─┼─┼─┼─┤  yes term 1
            162  ● │ │ │ │ │ │ │ │ │ │ │ │ │ │ │ │ │ │ │ │ │ │ │ │  n1: leader of term 1
  203.1→1,660.8  ⋮ append term 1 ×720 from n1; ok ×720
          1,670  ╌╌ network partition: n1 n2 │ n3 ╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌
          1,675  ╳ │ │ │ │ │ │ │ │ │ │ │ │ │ │ │ │ │ │ │ │ │ │ │ │  n1: crashes, loses what was not
                   │ │ │ │ │ │ │ │ │ │ │ │ │ │ │ │ │ │ │ │ │ │ │ │  synced
          1,676    │ ╥ │ │ │ │ │ │ │ │ │ │ │ │ │ │ │ │ │ │ │ │ │ │  n3: pauses
          1,820    ● ║ │ │ │ │ │ │ │ │ │ │ │ │ │ │ │ │ │ │ │ │ │ │  n2: election timeout, term 2
          1,821    │ ╨ │ │ │ │ │ │ │ │ │ │ │ │ │ │ │ │ │ │ │ │ │ │  n3: goes on
        1,821.5  ╌╌ network heals ╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌
    1,822→1,825   ╳┤ │ │ │ │ │ │ │ │ │ │ │ │ │ │ │ │ │ │ │ │ │ │ │  lost (n1 is down): vote? term 2
                   │ │ │ │ │ │ │ │ │ │ │ │ │ │ │ │ │ │ │ │ │ │ │ │  to n1
  1,822→1,828.8    ├▶┼▶┼▶┼▶┼▶┼▶┼▶┼▶┼▶┼▶┼▶┼▶┼▶┼▶┼▶┼▶┼▶┼▶┼▶┼▶┼▶┼▶┼▶│  vote? term 2
1,825.3→1,832.8    │◀┼─┼─┼─┼─┼─┼─┼─┼─┼─┼─┼─┼─┼─┼─┼─┼─┼─┼─┼─┼─┼─┼─┤  yes term 2
          1,834    ● │ │ │ │ │ │ │ │ │ │ │ │ │ │ │ │ │ │ │ │ │ │ │  n2: leader of term 2
    1,870→1,873   ╳┤ │ │ │ │ │ │ │ │ │ │ │ │ │ │ │ │ │ │ │ │ │ │ │  lost (n1 is down): append term 2
                   │ │ │ │ │ │ │ │ │ │ │ │ │ │ │ │ │ │ │ │ │ │ │ │  to n1
  1,870→1,876.8    ├▶┼▶┼▶┼▶┼▶┼▶┼▶┼▶┼▶┼▶┼▶┼▶┼▶┼▶┼▶┼▶┼▶┼▶┼▶┼▶┼▶┼▶┼▶│  append term 2
1,873.3→1,880.8    │◀┼─┼─┼─┼─┼─┼─┼─┼─┼─┼─┼─┼─┼─┼─┼─┼─┼─┼─┼─┼─┼─┼─┤  ok
          1,890  ▲ │ │ │ │ │ │ │ │ │ │ │ │ │ │ │ │ │ │ │ │ │ │ │ │  n1: boots from its disk
  1,920→1,926.8  ├▶┼▶┼▶┼▶┼▶┼▶┼▶┼▶┼▶┼▶┼▶┼▶┼▶┼▶┼▶┼▶┼▶┼▶┼▶┼▶┼▶┼▶┼▶┼▶│  append term 1
1,923.1→1,930.8  │◀┼─┼─┼─┼─┼─┼─┼─┼─┼─┼─┼─┼─┼─┼─┼─┼─┼─┼─┼─┼─┼─┼─┼─┤  no
          1,935  ● │ │ │ │ │ │ │ │ │ │ │ │ │ │ │ │ │ │ │ │ │ │ │ │  n1: still leader of term 1 ◀
",
    );
}

#[test]
fn nothing_is_summarised_where_everything_was_asked_for() {
    let (trace, _) = cluster(5);
    let drawn = diagram(&trace, &View::whole()).to_plain();
    assert!(!drawn.contains('…'), "{drawn}");
    assert_eq!(drawn.lines().filter(|line| line.contains("├─▶") && line.ends_with("append term 1")).count(), 31);
}

#[test]
fn rows_summarised_and_left_out_account_for_every_event() {
    let (trace, focus) = cluster(5);
    for max_rows in 1..60 {
        let drawn = diagram(&trace, &View { max_rows, ..View::of(focus) });
        let plain = drawn.to_plain();
        assert!(drawn.lines.len() <= max_rows + 2, "{max_rows} rows:\n{plain}");
        assert!(plain.contains('◀'), "{max_rows} rows:\n{plain}");
        assert!(
            plain.starts_with("… ") && plain.contains("; the replay shows them all\n"),
            "{max_rows} rows:\n{plain}"
        );
    }
}

#[test]
fn a_lost_message_is_not_summarised_before_all_that_arrived() {
    let mut trace = three();
    for beat in 0..100 {
        if beat == 20 {
            let lost = trace.send(beat * 1_000, N1, N2, "append 20");
            trace.lost(beat * 1_000, N1, lost, "lost");
        }
        arrives(&mut trace, beat, N1, N3, &format!("append {beat}"), beat);
    }
    let drawn = diagram(&trace, &View { max_rows: 20, ..View::default() }).to_plain();
    assert!(drawn.contains("├─╳│  │  lost: append 20 to n2"), "{drawn}");
    assert!(!drawn.contains("append 21 "), "{drawn}");
}

/// n1 asks all, itself too, and n3 is cut off.
fn round(trace: &mut Trace, at_ms: u64) {
    arrives(trace, at_ms, N1, N1, "Prepare(2)", at_ms);
    let lost = trace.send(at_ms * 1_000, N1, N3, "Prepare(2)");
    trace.lost(at_ms * 1_000, N1, lost, "cut off");
    arrives(trace, at_ms, N1, N2, "Prepare(2)", at_ms + 1);
    arrives(trace, at_ms + 1, N2, N1, "Ack(2)", at_ms + 2);
}

#[test]
fn both_ends_of_a_story_and_the_messages_that_led_to_them_are_always_whole() {
    let mut trace = three();
    (0..9).for_each(|nth| round(&mut trace, nth * 10));
    arrives(&mut trace, 100, N2, N1, "Accepted(stale)", 105);
    (0..4).for_each(|nth| arrives(&mut trace, 105, N1, N2, &format!("Chosen({nth})"), 105));
    let first = trace.note(105_000, N1, Tone::Plain, "decides 7");
    for nth in 11..40 {
        round(&mut trace, nth * 10);
        trace.note(nth * 10_000 + 5_000, N1, Tone::Bad, "is never told in short");
    }
    arrives(&mut trace, 500, N1, N2, "Accepted(new)", 505);
    let focus = trace.note(505_000, N2, Tone::Bad, "decides 8");
    for max_rows in 8..60 {
        let drawn = diagram(&trace, &View { max_rows, because: vec![first], ..View::of(focus) }).to_plain();
        for whole in ["Accepted(stale)", "decides 7", "Accepted(new)", "decides 8 ◀"] {
            assert!(drawn.contains(whole), "{whole} in {max_rows} rows:\n{drawn}");
        }
        assert!(drawn.lines().count() <= max_rows + 2, "{max_rows} rows:\n{drawn}");
    }
}

#[test]
fn what_is_summarised_names_each_kind_once_and_the_commonest_first() {
    let mut trace = three();
    trace.note(0, N1, Tone::Plain, "wakes");
    (0..9).for_each(|nth| round(&mut trace, nth * 10));
    for _ in 0..41 {
        trace.note(100_000, N1, Tone::Good, "goes on");
    }
    let drawn = diagram(&trace, &View { max_rows: 42, width: 200, ..View::default() }).to_plain();
    assert!(drawn.contains("⋮ Prepare(2) ×24 from n1 (8 lost); Ack(2) ×8 from n2"), "{drawn}");
}

#[test]
fn a_summary_counts_notes_that_differ_in_numbers() {
    let mut trace = three();
    arrives(&mut trace, 0, N3, N1, "i3 is up", 0);
    for nth in 1..=9 {
        trace.note(nth * 1_000, N1, Tone::Plain, format!("receipt {nth} ({} cents)", 1_000 + nth));
    }
    for _ in 0..41 {
        trace.note(100_000, N1, Tone::Good, "goes on");
    }
    let drawn = diagram(&trace, &View { max_rows: 42, width: 200, ..View::default() }).to_plain();
    assert!(drawn.contains("⋮ n1: receipt 1…8 (1001…1008 cents) ×8"), "{drawn}");
}

#[test]
fn a_summary_cuts_a_long_note_between_words() {
    let mut trace = three();
    arrives(&mut trace, 0, N3, N1, "i3 is up", 0);
    for nth in 1..=9 {
        trace.note(nth * 1_000, N1, Tone::Plain, format!("applies command {} at index {nth} of its log", 100 + nth));
    }
    for _ in 0..41 {
        trace.note(100_000, N1, Tone::Good, "goes on");
    }
    let drawn = diagram(&trace, &View { max_rows: 42, width: 200, ..View::default() }).to_plain();
    assert!(drawn.contains("⋮ n1: applies command 101…108 at index … ×8"), "{drawn}");
}

#[test]
fn a_summary_that_is_too_long_loses_whole_items() {
    let summary = "Append ×13; Appended ×3; applies command 7…8 ×2";
    assert_eq!(super::draw::items_that_fit(summary, 40, 1), "Append ×13; Appended ×3; …");
    assert_eq!(super::draw::items_that_fit(summary, 40, 2), summary);
}

#[test]
fn a_violation_of_the_whole_run_ends_a_story_of_all_lanes() {
    let mut trace = three();
    trace.note(1_000, N3, Tone::Plain, "wakes");
    trace.note(9_000, N1, Tone::Bad, "the deadline has passed");
    let focus = trace.insert_missed_deadline(5_000, Lane::WORLD, "your code panics");
    let drawn = diagram(&trace, &View::of(focus)).to_plain();
    assert!(drawn.contains("wakes") && !drawn.contains("deadline") && drawn.trim_end().ends_with('◀'), "{drawn}");
}

#[test]
fn a_story_fits_a_narrow_terminal_and_ends_with_its_mark() {
    for nodes in [3, 5, 9, 25] {
        let (trace, focus) = cluster(nodes);
        for width in [38, 58, 78, 100] {
            let [story, whole] =
                [View::of(focus), View::whole()].map(|view| diagram(&trace, &View { width, ..view }).to_plain());
            assert!(story.lines().chain(whole.lines()).all(|line| line.chars().count() <= width), "{width}:\n{story}");
            assert!(story.lines().last().is_some_and(|last| last.contains(" ◀")), "{width}:\n{story}");
        }
    }
}
