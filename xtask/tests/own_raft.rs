//! A store on a Raft, as `cargo xtask run replicated_kv --log raft` starts it, but in the simulator and under faults.
//!
//! The rules of `own_kv` judge the log between the two: its order, its standing, its leases and its recovery.

use author::prove::specimen::{self, Kind, Specimen};
use build::guest::{self, Guest, LogKind, OwnLog};
use build::programs::{BuildLock, Programs};
use course::Context;
use report::{CheckResult, CheckStatus};
use supervise::{Job, grade};
use system::meter::Meter;

/// The other checks of `own_kv` ask for snapshots, which a store of stage 3 does not take.
const CHECKS: [&str; 3] =
    ["the_layers_work_without_faults", "the_layers_survive_the_loss_of_a_leader", "the_layers_survive_any_faults"];

fn specimens(context: &Context, id: &str) -> Vec<Specimen> {
    let (chapter, exercise) = context.course.exercise(id).unwrap();
    specimen::collect(context, chapter, exercise).unwrap().specimens
}

fn named<'s>(specimens: &'s [Specimen], name: &str) -> &'s Specimen {
    specimens.iter().find(|specimen| specimen.name() == name).unwrap()
}

fn is_correct(specimen: &&Specimen) -> bool {
    matches!(specimen.kind, Kind::Solution | Kind::Variant(_))
}

/// The name of each pair of a Raft and a store, with the results of its checks.
fn check(context: &Context, pairs: &[(&Specimen, &Specimen)]) -> Vec<(String, Vec<CheckResult>)> {
    let guest = |(raft, store): &(&Specimen, &Specimen)| {
        let file = raft.guest.file.clone();
        Guest {
            name: format!("{}_on_{}", store.name(), raft.name()),
            exercise: "own_kv".to_owned(),
            log: Some(OwnLog { file, node: "Node".to_owned(), replica: "Node".to_owned(), kind: LogKind::Raft }),
            ..store.guest.clone()
        }
    };
    let guests = Vec::from_iter(pairs.iter().map(guest));
    let meter = Meter::silent();
    let programs = Programs::new(context);
    let build_lock = BuildLock::take(context, &meter);
    let built = guest::build(context, &meter, &build_lock, "own_raft", guests.clone(), &[]).unwrap();
    let built = programs.keep(&build_lock, built).unwrap();
    drop(build_lock);
    assert!(built.refused.is_empty(), "{:?}", built.refused);
    let job = |guest: &Guest| Job {
        program: built.program.clone().unwrap(),
        exercise: guest.name.clone(),
        checks: CHECKS.map(str::to_owned).into(),
        unlisted: false,
        options: Vec::new(),
        budget: context.course.budget,
        time: None,
        apart: false,
    };
    let outcomes = grade::run_all(&Vec::from_iter(guests.iter().map(job).map(Some)), &meter).unwrap();
    guests.into_iter().zip(outcomes).map(|(guest, outcome)| (guest.name, outcome.unwrap().checks)).collect()
}

#[test]
#[ignore = "push tier: compiles every variant of raft and replicated_kv"]
fn every_correct_store_works_on_every_correct_raft_and_a_wrong_raft_is_not_hidden() {
    let context = Context::load().unwrap();
    let [rafts, stores] = ["raft", "replicated_kv"].map(|id| specimens(&context, id));
    let [first_raft, first_store] = [named(&rafts, "stage_crashes"), named(&stores, "stage_leaders")];
    let mut pairs = vec![(named(&rafts, "mutant_log_taken_for_applied"), first_store), (first_raft, first_store)];
    pairs.extend(rafts.iter().filter(is_correct).map(|raft| (raft, named(&stores, "solution"))));
    pairs.extend(stores.iter().filter(is_correct).map(|store| (first_raft, store)));
    let results = check(&context, &pairs);
    let (wrong, correct) = results.split_first().unwrap();
    assert!(wrong.1.iter().any(|check| check.status == CheckStatus::Violated), "{wrong:?}");
    let failures = correct.iter().flat_map(|(name, checks)| {
        checks.iter().filter(|check| !check.holds()).map(move |it| format!("{name}, {}: {}", it.name, it.message))
    });
    assert_eq!(Vec::from_iter(failures), [""; 0]);
    assert!(correct.len() >= 13 && correct.iter().all(|(_, checks)| checks.len() == CHECKS.len()));
}
