//! What `check_seeds` finds, and how far it shrinks a failure.

use super::*;

/// A node that outputs its count before that is synced, if `IS_HASTY`.
#[derive(Clone, Hash)]
struct Teller<const IS_HASTY: bool>(u64);

impl<const IS_HASTY: bool> Process for Teller<IS_HASTY> {
    type Message = ();
    type Timer = ();
    type Config = ();
    type Input = u8;
    type Output = u64;

    fn boot(context: &mut Context<'_, Self>) -> Self {
        Teller(context.disk().read("count").unwrap_or(0))
    }

    fn on_input(&mut self, amount: u8, context: &mut Context<'_, Self>) {
        self.0 += u64::from(amount);
        context.disk().write("count", &self.0);
        if !IS_HASTY {
            context.disk().sync();
        }
        context.output(self.0);
        context.disk().sync();
    }

    fn on_message(&mut self, _: NodeId, (): (), _: &mut Context<'_, Self>) {}

    fn on_timer(&mut self, (): (), _: &mut Context<'_, Self>) {}
}

fn steps(story: &str) -> Vec<&str> {
    story.lines().skip_while(|line| *line != "Given:").skip(1).take_while(|line| !line.is_empty()).collect()
}

#[test]
fn random_faults_find_an_output_that_comes_before_its_sync() {
    fn test<const IS_HASTY: bool>() {
        let start = || Timeline::<Counting>::new(3, ()).end_at_ms(0);
        let table =
            vec![promise("counts_grow", counts_grow, &[]).invariant().scripted("idle", runs(1), move |_| start())];
        let nodes = |configs| Box::new(Local::<Counting, Teller<IS_HASTY>>::new(configs, |_| ())) as _;
        let exercise = Exercise::from_node_table("ch00", "teller", nodes, table, Playground::new(start));
        Sim::<Counting, Teller<IS_HASTY>>::new(exercise, 3).check_seeds(3, |sim| {
            sim.at_ms(1).ask_repeatedly(Who::Everybody, Add(1), 10, 100);
            sim.run_with_random_faults_ms(1_000);
        });
    }
    test::<false>();
    let story = failure(test::<true>);
    assert!(matches!(steps(&story)[..], [_, crash] if crash.contains("sync")), "{story}");
}

#[test]
fn a_wait_in_vain_is_shrunk_to_its_fault_and_keeps_the_request_and_the_restart() {
    let story = failure(|| {
        sim::<false>().check_seeds(10, |sim| {
            sim.at_ms(1).ask(n(1), Add(1));
            sim.run_for_ms(100);
            sim.run_with_random_faults_ms(1_300);
            sim.recover();
            sim.run_until(|nodes| nodes.len() == 3 && nodes.values().all(|node| node.0 > 0));
        });
    });
    let [ask, crash, restart] = steps(&story)[..] else { panic!("{story}") };
    assert!(story.contains("waited in vain"), "{story}");
    assert!(ask.contains("adds 1") && crash.contains("crashes") && restart.contains("restarts"), "{story}");
}

#[test]
fn a_wait_that_no_run_ends_keeps_the_steps_of_the_test_in_the_order_of_time() {
    let story = failure(|| {
        sim::<true>().check_seeds(1, |sim| {
            sim.at_ms(500).ask(n(1), Add(1));
            sim.run_for_ms(10);
            sim.isolate(n(3));
            sim.heal();
            sim.run_with_random_faults_ms(3_000);
            sim.recover();
            sim.run_until(|_| false);
        });
    });
    assert!(matches!(steps(&story)[..], [cut, _, ask] if cut.contains("n3") && ask.contains("adds")), "{story}");
}

#[test]
fn a_promise_that_is_broken_before_a_wait_in_vain_is_shrunk() {
    let story = failure(|| {
        sim::<false>().check_seeds(1, |sim| {
            sim.at_ms(1).ask_repeatedly(Who::Everybody, Add(1), 60, 100);
            sim.run_with_random_faults_ms(5_000);
            sim.recover();
            sim.run_until(|_| false);
        });
    });
    assert!(story.contains("again") && steps(&story).len() == 3, "{story}");
}
