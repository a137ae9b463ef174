//! A design that buys a good figure in a table of costs must show the price in another row, and be asked about it.

use author::prove::specimen;
use build::guest::{self, Guest};
use build::programs::{BuildLock, Programs};
use course::Context;
use course::ungraded::CostTable;
use report::ungraded::{Request, Response};
use supervise::grade::ungraded::ask;
use system::files;
use system::meter::Meter;

/// A few edits of one of our designs.
struct Shortcut {
    name: &'static str,
    exercise: &'static str,
    specimen: &'static str,
    edits: &'static [(&'static str, &'static str)],
    /// The rows in which its figure is at least twice that of the design `rival`.
    prices: &'static [&'static str],
    rival: &'static str,
    /// A part of the question that it is asked.
    question: &'static str,
}

const SHORTCUTS: [Shortcut; 5] = [
    Shortcut {
        name: "no_tree",
        exercise: "gossip_broadcast",
        specimen: "variant_version_vectors",
        edits: &[("{ 1 } else { 600 }", "{ 0 } else { 520 }")],
        prices: &["busiest_messages"],
        rival: "ours",
        question: "who could share that work?",
    },
    Shortcut {
        name: "remembers_who_answers_and_retries_late",
        exercise: "quorum_register",
        specimen: "variant_thrifty",
        edits: &[
            ("2 * context.config().round_trip_ms", "600"),
            ("    rounds: u64,", "    rounds: u64,\n    last_heard: Option<NodeId>,"),
            ("rounds: 0,", "rounds: 0, last_heard: None,"),
            ("Message::Done { round, copy } => self.count(from, round, copy, context),", REMEMBERS),
            ("for peer in context.peers().filter(", PREFERS),
        ],
        prices: &["first_degraded_write_ms"],
        rival: "ours",
        question: "After a crash",
    },
    Shortcut {
        name: "one_follower_waits",
        exercise: "raft",
        specimen: "solution",
        edits: &[
            ("self.log.push(entry);\n        for peer in context.peers() {", TELLS_HALF),
            ("context.config().heartbeat_ms", "140"),
            ("election_least_ms..=election_most_ms", "3 * election_least_ms..=3 * election_most_ms"),
        ],
        prices: &["single_last_ms", "burst_last_ms", "outage_ms"],
        rival: "ours",
        question: "A follower can take",
    },
    Shortcut {
        name: "groups_without_waiting",
        exercise: "two_phase_commit",
        specimen: "variant_in_batches",
        edits: &[("BATCH_MS: u64 = 4", "BATCH_MS: u64 = 0")],
        prices: &["burst_syncs"],
        rival: "group commit",
        question: "a millisecond apart",
    },
    Shortcut {
        name: "branches_have_to_ask",
        exercise: "two_phase_commit",
        specimen: "solution",
        edits: &[("Outcome::Committed });\n        self.announce(id, context);", ANNOUNCES_LATE)],
        prices: &["burst_applied_ms"],
        rival: "ours",
        question: "A branch can take",
    },
];

const REMEMBERS: &str =
    "Message::Done { round, copy } => { self.last_heard = Some(from); self.count(from, round, copy, context) }";
const PREFERS: &str = "let mut peers = Vec::from_iter(context.peers());
    peers.sort_by_key(|peer| Some(*peer) != self.last_heard);
    for peer in peers.into_iter().filter(";
const TELLS_HALF: &str = "self.log.push(entry); for peer in context.peers().take(context.node_count() / 2) {";
const ANNOUNCES_LATE: &str = "Outcome::Committed }); context.set_timer(Waiting::Acknowledgements(id), AGAIN_MS);";

impl Shortcut {
    fn guest(&self, context: &Context) -> Guest {
        let (chapter, exercise) = context.course.exercise(self.exercise).unwrap();
        let specimens = specimen::collect(context, chapter, exercise).unwrap().specimens;
        let original = specimens.iter().find(|it| it.name() == self.specimen).unwrap();
        let edit = |text: String, (replace, with): &(&str, &str)| specimen::edit(&text, replace, with).unwrap();
        let file = context.scratch().join("shortcuts").join(format!("{}.rs", self.name));
        files::write_if_changed(&file, &self.edits.iter().fold(original.text().unwrap(), edit)).unwrap();
        Guest { name: self.name.to_owned(), file, ..original.guest.clone() }
    }
}

#[test]
#[ignore = "push tier: compiles designs of four exercises"]
fn the_price_of_a_shortcut_is_in_the_table_and_in_the_question() {
    let context = Context::load().unwrap();
    let guests = Vec::from_iter(SHORTCUTS.iter().map(|shortcut| shortcut.guest(&context)));
    let meter = Meter::silent();
    let programs = Programs::new(&context);
    let build_lock = BuildLock::take(&context, &meter);
    let built = guest::build(&context, &meter, &build_lock, "shortcuts", guests.clone(), &[]).unwrap();
    let built = programs.keep(&build_lock, built).unwrap();
    drop(build_lock);
    assert!(built.refused.is_empty(), "{:?}", built.refused);
    for (Shortcut { name, exercise, prices, rival, question, .. }, guest) in SHORTCUTS.iter().zip(&guests) {
        let table = CostTable::load(&context.root, &guest.chapter, exercise).unwrap().unwrap();
        let response = ask(built.program.as_ref().unwrap(), name, context.course.budget, &Request::Costs);
        let Some(Response::Costs(own)) = response else { panic!("{name} has no costs") };
        let theirs = &table.designs.iter().find(|design| design.name == *rival).unwrap().figures;
        for row in *prices {
            assert!(f64::from(own[*row]) >= 2.0 * f64::from(theirs[*row]), "{name}, {row}: {own:?}");
        }
        assert!(table.question(&own).unwrap().contains(question), "{name}: {own:?}");
    }
}
