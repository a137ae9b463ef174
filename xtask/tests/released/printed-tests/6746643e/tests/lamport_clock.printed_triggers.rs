
#[test]
fn a_crash_does_not_turn_time_back() {
    use harness::simulation::assert_replay;

    // This kind of run can't be written with verbs, so the test replays its token.
    let exercise = ch02::lamport_clock::exercise::<Node>();
    assert_replay(&exercise, "lamport_clock/a_crash_does_not_turn_time_back@1.46000004.all.af7c5078");
}
