//! Hash tables, statics, helpers and a hand-written `Hash` get the verdict that they would deserve on real machines.

use course::Course;
use course::progress::Sources;
use report::{CheckStatus, ExerciseResult, ExerciseStatus, Summary};
use testkit::Ran;

use crate::checkout::Checkout;

const MOVING_TARGETS: &str = "ch01-what-is-a-distributed-system/src/moving_targets.rs";
const UNIQUE_IDS: &str = "ch03-messages/src/unique_ids.rs";
const GOSSIP: &str = "ch03-messages/src/gossip_broadcast.rs";
const TWO_PHASE_COMMIT: &str = "ch09-transactions/src/two_phase_commit.rs";

const COUNTER: &str = "use std::sync::atomic::{AtomicU64, Ordering::SeqCst};
    static NEXT: AtomicU64 = AtomicU64::new(0);
    const BLOCK";
const COUNTED_IN_A_STATIC: [(&str, &str); 2] = [
    ("const BLOCK", COUNTER),
    (
        "let counters = self.next..self.next + count;",
        "let first = NEXT.fetch_add(count, SeqCst);\nlet counters = first..first + count;",
    ),
];

/// Makes our solution with these replacements the learner's file.
fn write_solution(checkout: &Checkout, file: &str, edits: &[(&str, &str)]) {
    let mut source = checkout.read(&format!("solutions/{file}"));
    for (old, new) in edits {
        assert!(source.contains(old), "{file} no longer has `{old}`");
        source = source.replace(old, new);
    }
    checkout.write(&format!("exercises/{file}"), source);
}

fn check(checkout: &Checkout, args: &[&str]) -> ExerciseResult {
    let mut summary: Summary = checkout.run(&[&["check", "--json"], args].concat()).json();
    summary.chapters.remove(0).exercises.remove(0)
}

fn plain_cargo_test(checkout: &Checkout, filter: &[&str]) -> Ran {
    let args = ["test", "-p", "ch03-exercises", "--test", "grade", "--"];
    Ran::of(&mut checkout.program(env!("CARGO"), &[&args, filter].concat()))
}

#[test]
#[ignore = "push tier: compiles a copy of the course"]
fn hash_tables_pass_in_async_code_and_in_nodes_without_a_note() {
    let checkout = Checkout::fresh();
    write_solution(&checkout, MOVING_TARGETS, &[("BTreeMap", "HashMap")]);
    let hashed = [
        ("BTreeMap", "HashMap"),
        ("BTreeSet", "HashSet"),
        ("fn balances(&self) -> HashMap", "fn balances(&self) -> std::collections::BTreeMap"),
        ("self.state.balances.clone()", "self.state.balances.clone().into_iter().collect()"),
    ];
    write_solution(&checkout, TWO_PHASE_COMMIT, &hashed);
    for id in ["moving_targets", "two_phase_commit"] {
        let result = check(&checkout, &[id]);
        assert_eq!((result.status, &result.notes[..]), (ExerciseStatus::Passed, &[][..]), "{result:?}");
    }
}

#[test]
#[ignore = "push tier: compiles a copy of the course"]
fn code_that_relies_on_the_order_of_a_hash_table_fails_and_replays() {
    let checkout = Checkout::fresh();
    let position = "let nodes: std::collections::HashSet<NodeId> = context.nodes().collect();
        let me = nodes.iter().position(|node| *node == context.me()).unwrap() as u64;";
    write_solution(&checkout, UNIQUE_IDS, &[("let me = context.me().index() as u64;", position)]);
    let promise = "unique_ids/no_two_nodes_hand_out_the_same_id";
    let [own, as_a_folder] =
        [&[promise][..], &[promise, "--root", "exercises"]].map(|args| check(&checkout, args).checks.remove(0));
    assert_eq!((own.status, &own.replay), (CheckStatus::Violated, &as_a_folder.replay));
    checkout.run(&["replay", &own.replay.unwrap()]).exits(1).says("both handed out id");
}

#[test]
#[ignore = "push tier: compiles a copy of the course"]
fn each_node_and_each_boot_has_a_static_of_its_own() {
    let checkout = Checkout::fresh();
    let restored =
        ("Node { next: reserved, reserved }", "NEXT.store(reserved, SeqCst);\nNode { next: reserved, reserved }");
    write_solution(&checkout, UNIQUE_IDS, &[&COUNTED_IN_A_STATIC[..], &[restored]].concat());
    for args in [&["unique_ids/count"][..], &["unique_ids/count", "--root", "exercises"]] {
        assert_eq!(check(&checkout, args).status, ExerciseStatus::Passed);
    }

    let cargo_test = || plain_cargo_test(&checkout, &["a_crash_", "--skip", "clock"]);
    write_solution(&checkout, GOSSIP, &[]);
    cargo_test().exits(0).says("2 passed");

    // In one process, this counter would survive a crash.
    write_solution(&checkout, UNIQUE_IDS, &COUNTED_IN_A_STATIC);
    let mut result = check(&checkout, &["unique_ids/a_crash_breaks_no_promise"]);
    assert!(result.notes[0].text.contains("a process of its own"), "{:?}", result.notes);
    let forgetful = result.checks.remove(0);
    assert_eq!(forgetful.status, CheckStatus::Violated);
    checkout.run(&["replay", &forgetful.replay.unwrap()]).exits(1).says("handed out id");

    // Each of two exercises with a static gets workers that serve it.
    let boots_once = "static BOOTED: std::sync::Mutex<bool> = std::sync::Mutex::new(false);
        assert!(!std::mem::replace(&mut *BOOTED.lock().unwrap(), true));
        let values = context.disk()";
    write_solution(&checkout, GOSSIP, &[("let values = context.disk()", boots_once)]);
    cargo_test().exits(101).says("handed out id").says("1 passed; 1 failed");
}

#[test]
#[ignore = "push tier: compiles a copy of the course"]
fn a_search_sees_past_a_hand_written_hash_and_does_not_claim_every_run() {
    let checkout = Checkout::fresh();
    let searches = |edits: &[(&str, &str)]| {
        write_solution(&checkout, GOSSIP, edits);
        let result = check(&checkout, &["gossip_broadcast/tell"]);
        assert_eq!(result.status, ExerciseStatus::Passed);
        result.checks.into_iter().map(|check| check.message).collect::<String>()
    };
    let derived = searches(&[]);
    let by_hand = searches(&[(
        "#[derive(Clone, Debug, Hash)]\npub struct Node {",
        "impl std::hash::Hash for Node { fn hash<H: std::hash::Hasher>(&self, _: &mut H) {} }
        #[derive(Clone, Debug)]\npub struct Node {",
    )]);
    let states =
        |text: &str| Vec::from_iter(text.split(" states").next().unwrap().rsplit('(').next().map(String::from));
    assert!(derived.contains("every run") && !by_hand.contains("every run"), "{derived}\n{by_hand}");
    assert_eq!(states(&by_hand), states(&derived));
}

#[test]
#[ignore = "push tier: compiles a copy of the course"]
fn plain_cargo_test_compares_the_texts_of_states_only_if_their_hash_is_hand_written() {
    let checkout = Checkout::fresh();
    let compares_texts = |hash: &str| {
        let node = format!(
            "impl std::fmt::Debug for Node {{
                fn fmt(&self, out: &mut std::fmt::Formatter) -> std::fmt::Result {{
                    println!(\"as text\");
                    (&self.values, &self.near, &self.far, self.comparisons).fmt(out)
                }}
            }}
            {hash} #[derive(Clone)] pub struct Node {{"
        );
        write_solution(&checkout, GOSSIP, &[("#[derive(Clone, Debug, Hash)]\npub struct Node {", &node)]);
        let ran = plain_cargo_test(&checkout, &["gossip_broadcast::a_value_is_delivered_once", "--nocapture"]);
        ran.exits(0).says("1 passed").stdout.contains("as text")
    };
    assert!(!compares_texts("#[derive(Hash)]"));
    assert!(compares_texts("impl std::hash::Hash for Node { fn hash<H: std::hash::Hasher>(&self, _: &mut H) {} }"));
}

#[test]
#[ignore = "push tier: compiles a copy of the course"]
fn helpers_in_lib_rs_and_beside_the_exercise_are_part_of_it_for_every_command() {
    const SRC: &str = "exercises/ch03-messages/src";
    let checkout = Checkout::fresh();
    write_solution(&checkout, UNIQUE_IDS, &[("(counter << NODE_BITS) | me", "crate::pack(counter, NODE_BITS, me)")]);
    let helpers = "mod bits;\nfn pack(high: u64, bits: u32, low: u64) -> u64 { bits::shift(high, bits) | low }\n";
    checkout.write(&format!("{SRC}/lib.rs"), checkout.read(&format!("{SRC}/lib.rs")) + helpers);
    let shift = |body: &str| {
        checkout.write(&format!("{SRC}/bits.rs"), format!("pub fn shift(high: u64, bits: u32) -> u64 {{ {body} }}"));
    };
    let statuses =
        || [&["unique_ids"][..], &["unique_ids", "--root", "exercises"]].map(|args| check(&checkout, args).status);
    shift("high << bits");
    assert_eq!(statuses(), [ExerciseStatus::Passed; 2]);
    let passed = Sources::one(&checkout.root, &Course::load(&checkout.root).unwrap(), "unique_ids");

    shift("high << nothing");
    assert_ne!(Sources::one(&checkout.root, &Course::load(&checkout.root).unwrap(), "unique_ids"), passed);
    assert_eq!(statuses(), [ExerciseStatus::DoesNotCompile; 2]);
}
