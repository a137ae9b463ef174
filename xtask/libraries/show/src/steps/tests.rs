use super::*;

fn step(number: usize, title: &str) -> RecordedStep {
    let mut step = RecordedStep::default();
    step.number = number;
    step.label = Some(number as u64);
    step.at_ms = Some(10 * number as u64);
    step.title = title.to_owned();
    step
}

/// n1 sends a vote in step 2, which n2 counts in step 30 of 40.
fn run() -> Recording {
    let mut run = Recording::default();
    run.steps = (1..=40).map(|number| step(number, "n1: timer")).collect();
    run.steps[1].outcomes = vec![Outcome::Effect("sends Vote to n2".to_owned())];
    run.steps[29] = step(30, "n2 gets Vote from n1");
    run.steps[29].sender = Some(2);
    run.steps[29].outcomes =
        vec![Outcome::Change("votes: 1 → 2".to_owned()), Outcome::Print("\u{1b}[2Jwon".to_owned())];
    run.opening = 30;
    run.focus = Some(30);
    run
}

fn with_code(lines: usize) -> Result<Debugged, String> {
    let code = (1..=lines).map(|line| format!("{line:>4} │ self.votes += 1;\n")).collect();
    Ok(Debugged { recording: run(), code: BTreeMap::from([(30, code)]), note: None })
}

fn drawn(stepper: &mut Stepper) -> String {
    stepper.draw(Paint::plain(), 80, 12)
}

#[test]
fn the_steps_are_there_before_the_code_and_the_selection_outlasts_its_arrival() {
    let mut stepper = Stepper::new(run());
    let before = drawn(&mut stepper);
    for text in ["> 30  n2 gets Vote from n1 ◀  votes: 1 → 2", "\n  votes: 1 → 2\n", "Your code follows"] {
        assert!(before.contains(text) && !before.contains('\u{1b}'), "{before}");
    }
    stepper.make(Move::Back);
    stepper.add_code(with_code(1));
    assert_eq!(stepper.place(), "step 29 of 40, at 290 ms");
    assert!(drawn(&mut stepper).ends_with("None of your code ran in this step."));
    stepper.make(Move::Forward);
    assert!(drawn(&mut stepper).ends_with("   1 │ self.votes += 1;"));
}

#[test]
fn a_step_has_the_number_or_the_time_that_the_report_has_for_it() {
    let labelled = |label: fn(&RecordedStep) -> Option<u64>| {
        let mut run = run();
        run.steps.iter_mut().for_each(|step| step.label = label(step));
        Stepper::new(run)
    };
    // A short run leaves out the boots.
    assert_eq!(labelled(|step| (step.number as u64).checked_sub(4)).place(), "step 26 of 36, at 300 ms");
    assert!(drawn(&mut labelled(|step| step.at_ms)).contains("> 300 ms  n2 gets Vote"));
}

#[test]
fn a_message_leads_to_its_sender_and_no_move_leaves_the_run() {
    let mut stepper = Stepper::new(run());
    let moves = [Move::ToSender, Move::ToSender, Move::Back, Move::Back, Move::Last, Move::Forward, Move::First];
    let numbers = moves.map(|it| {
        stepper.make(it);
        stepper.step().unwrap().number
    });
    assert_eq!(numbers, [2, 2, 1, 1, 40, 40, 1]);
}

#[test]
fn every_line_of_a_long_step_is_reached_with_the_space_bar() {
    let mut stepper = Stepper::new(run());
    stepper.add_code(with_code(30));
    let first = drawn(&mut stepper);
    let mut seen = first.clone();
    while stepper.has_rows_below {
        stepper.make(Move::PageDown);
        seen += &drawn(&mut stepper);
    }
    assert!((1..=30).all(|line| seen.contains(&format!("{line:>4} │"))), "{seen}");
    stepper.make(Move::PageDown);
    assert_eq!(drawn(&mut stepper), first);
}

#[test]
fn calls_arrive_with_their_code_and_a_debugger_that_fails_says_why() {
    let mut stepper = Stepper::new(Recording::default());
    stepper.make(Move::Forward);
    assert!(drawn(&mut stepper).contains("Your code follows"));
    let mut failed = stepper.clone();
    failed.add_code(Err("The disk is full.".to_owned()));
    assert!(drawn(&mut failed).ends_with("The disk is full."));
    stepper.add_code(with_code(1));
    assert_eq!(stepper.step().unwrap().number, 30);
}

#[test]
fn it_fits_any_terminal_and_a_wide_one_has_the_list_beside_the_step() {
    let mut stepper = Stepper::new(run());
    stepper.add_code(with_code(100));
    for (width, height) in [(24, 6), (80, 21), (149, 50), (150, 21), (240, 60)] {
        let text = stepper.draw(Paint::plain(), width, height);
        assert!(text.lines().count() == height && text.lines().all(|line| columns(line) <= width), "{text}");
        assert_eq!(text.lines().next().unwrap().contains("│ n2 gets Vote"), width >= 150, "{text}");
    }
}
