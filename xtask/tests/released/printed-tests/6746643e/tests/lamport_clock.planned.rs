use ch02::lamport_clock::schedule::Ask;
use harness::processes::{Schedule, Workload};
use harness::simulation::{At, Keep, Sim, Source, Span, Target, Timeline, When, Who, message, n};

/// A node that keeps sending and writing, and sums up all that it notices. It is no clock.
#[derive(Clone, Debug, Hash)]
struct Probe {
    sum: u64,
    ticks: u64,
}

impl Probe {
    fn notice(&mut self, value: u64, context: &mut Context<'_, Self>) {
        for part in [value, context.elapsed_ms(), context.clock_ms()] {
            self.sum = (self.sum * 31 + part) % 1_000_003;
        }
    }
}

impl Process for Probe {
    type Message = u64;
    type Timer = ();
    type Config = ();
    type Input = Request;
    type Output = Answer;

    fn boot(context: &mut Context<'_, Self>) -> Self {
        context.set_timer((), 20);
        let sum = context.disk().read("sum").unwrap_or(0);
        Probe { sum, ticks: context.disk().read("ticks").unwrap_or(0) }
    }

    fn on_input(&mut self, _: Request, context: &mut Context<'_, Self>) {
        self.notice(1, context);
    }

    fn on_message(&mut self, _: NodeId, ticks: u64, context: &mut Context<'_, Self>) {
        self.notice(ticks, context);
    }

    fn on_timer(&mut self, (): (), context: &mut Context<'_, Self>) {
        self.ticks += 1;
        self.notice(2, context);
        context.disk().write("sum", &self.sum);
        context.disk().write("ticks", &self.ticks);
        if self.ticks % 4 == 3 {
            context.disk().sync();
        }
        let me = context.me();
        [n(1), n(2), n(3)].into_iter().filter(|to| *to != me).for_each(|to| context.send(to, self.ticks));
        context.output(Answer::Sorted(Vec::new()));
        context.set_timer((), 20);
    }
}

impl LamportClock for Probe {}

/// What each node has noticed after half a second; 0 if it is down.
fn sums<X: Workload>(mut sim: Sim<X, Probe>) -> [u64; 3] {
    sim.run_until_us(500_000);
    [n(1), n(2), n(3)].map(|node| if sim.is_up(node) { sim.node(node).sum } else { 0 })
}

/// A test that does something to three probes, and knows their sums.
macro_rules! probed {
    ($name:ident, |$sim:ident| $steps:expr, $sums:expr) => {
        #[test]
        fn $name() {
            #[allow(unused_mut)]
            let mut $sim = ch02::lamport_clock::sim::<Probe>(3);
            $steps;
            assert_eq!(sums($sim), $sums);
        }
    };
}

probed!(no_fault, |sim| (), [888350, 296504, 843854]);
probed!(with_seed, |sim| sim = sim.with_seed(9), [475422, 206811, 156934]);
probed!(with_latency_us, |sim| sim = sim.with_latency_us(3_000, 4_000), [982651, 982651, 982651]);
probed!(with_extra_latency_us, |sim| sim = sim.with_extra_latency_us(n(1), n(2), 7_000), [888350, 983826, 843854]);
probed!(with_equal_links, |sim| sim = sim.with_extra_latency_us(n(1), n(2), 7_000).with_equal_links(), [888350, 296504, 843854]);
probed!(with_empty_schedule, |sim| { sim.at_ms(110).crash(n(1)); sim = sim.with_empty_schedule() }, [888350, 296504, 843854]);
probed!(fire_timer, |sim| sim.fire_timer(n(1)), [242343, 815380, 131179]);
probed!(end_faults, |sim| { sim.at_ms(110).isolate_for(n(1), 300); sim.at_ms(200).end_faults() }, [311443, 601771, 596558]);
probed!(ask_a_role, |sim| sim.at_ms(110).ask(Who::Everybody, Ask::Happen), [384007, 945337, 307543]);
probed!(ask_anybody, |sim| sim.at_ms(110).ask(Target::Role(Who::Anybody(5)), Ask::Happen), [888350, 945337, 843854]);
probed!(ask_repeatedly, |sim| sim.at_ms(110).ask_repeatedly(Target::Node(n(2)), Ask::Happen, 3, 40), [888350, 575403, 843854]);
probed!(lose, |sim| sim.at_ms(0).lose(message(n(1), n(2), 3)), [888350, 258197, 843854]);
probed!(duplicate, |sim| sim.at_ms(0).duplicate(message(n(1), n(2), 3), 25), [888350, 116351, 843854]);
probed!(delay, |sim| sim.at_ms(0).delay(message(n(1), n(2), 3), 25), [888350, 915940, 843854]);
probed!(offset_clock, |sim| sim.at_ms(0).offset_clock(n(1), -700), [969982, 296504, 843854]);
probed!(drift_clock, |sim| sim.at_ms(0).drift_clock(n(1), 50_000), [945479, 630701, 67094]);
probed!(lose_messages_for, |sim| sim.at_ms(110).lose_messages_for(40, 150), [471020, 787826, 533642]);
probed!(duplicate_messages_for, |sim| sim.at_ms(110).duplicate_messages_for(40, 150), [824485, 203521, 700503]);
probed!(reorder_messages_for, |sim| sim.at_ms(110).reorder_messages_for(40, 150), [281314, 249204, 713384]);
probed!(delay_link_for, |sim| sim.at_ms(110).delay_link_for(n(1), n(2), 40, 150), [888350, 289950, 843854]);
probed!(delay_incoming_for, |sim| sim.at_ms(110).delay_incoming_for(n(2), 40, 150), [888350, 397780, 843854]);
probed!(partition_for, |sim| sim.at_ms(110).partition_for(&[n(1), n(2)], 150), [623119, 719220, 814559]);
probed!(isolate_for, |sim| sim.at_ms(110).isolate_for(n(1), 150), [565382, 914067, 433397]);
probed!(isolate_with_others_for, |sim| sim.at_ms(110).isolate_with_others_for(Who::Node(n(1)), 1, 150), [623119, 719220, 814559]);
probed!(block_for, |sim| sim.at_ms(110).block_for(&[n(1)], &[n(2)], 150), [888350, 914067, 843854]);
probed!(block_outgoing_for, |sim| sim.at_ms(110).block_outgoing_for(n(1), 150), [888350, 914067, 433397]);
probed!(flap_link_for, |sim| sim.at_ms(110).flap_link_for(n(1), n(2), 40, 150), [359837, 776460, 843854]);
probed!(limit_bandwidth_for, |sim| sim.at_ms(110).limit_bandwidth_for(n(1), 30, 150), [888350, 552076, 266012]);
probed!(crash, |sim| sim.at_ms(110).crash(n(1)), [0, 274000, 865567]);
probed!(crash_for, |sim| sim.at_ms(110).crash_for(n(1), 150), [714307, 694960, 79497]);
probed!(pause_for, |sim| sim.at_ms(110).pause_for(n(1), 150), [904521, 249097, 995769]);
probed!(stutter_for, |sim| sim.at_ms(110).stutter_for(n(1), 40, 25, 150), [82301, 205698, 723519]);
probed!(slow_down_for, |sim| sim.at_ms(110).slow_down_for(n(1), 4, 150), [176856, 296504, 843854]);
probed!(jump_clock, |sim| sim.at_ms(110).jump_clock(n(1), -700), [822316, 296504, 843854]);
probed!(freeze_clock_for, |sim| sim.at_ms(110).freeze_clock_for(n(1), 150), [54986, 296504, 843854]);
probed!(keeping_nothing, |sim| sim.at_ms(110).keeping(Keep::Nothing).crash_for(n(2), 5), [695722, 376677, 932534]);
probed!(keeping_everything, |sim| sim.at_ms(110).keeping(Keep::Everything).crash_for(n(2), 5), [551991, 332625, 957836]);
probed!(keeping_first, |sim| sim.at_ms(110).keeping(Keep::First(1)).crash_for(n(2), 5), [695722, 4068, 932534]);
probed!(keeping_torn, |sim| sim.at_ms(110).keeping(Keep::FirstThenTorn(2)).crash_for(n(2), 5), [123855, 4068, 945185]);
probed!(crash_at, |sim| sim.at_ms(0).crash_when(n(1), When::At(90), Some(5)), [549657, 251023, 225094]);
probed!(crash_every, |sim| sim.at_ms(0).crash_when(n(1), When::Every(100, Span::new(50, 300)), Some(5)), [765118, 711705, 295298]);
probed!(crash_before_send, |sim| sim.at_ms(0).crash_when(n(1), When::BeforeSend(4), Some(5)), [186974, 141153, 876163]);
probed!(crash_before_sync, |sim| sim.at_ms(0).crash_when(n(1), When::BeforeSync(2), Some(5)), [402793, 499595, 848808]);
probed!(crash_halfway, |sim| sim.at_ms(0).crash_when(n(1), When::Halfway(130), Some(5)), [402793, 499595, 848808]);
probed!(crash_after_sync, |sim| sim.at_ms(0).crash_when(n(1), When::AfterSync(2), Some(5)), [291163, 183780, 128729]);
probed!(crash_before_output, |sim| sim.at_ms(0).crash_when(n(1), When::BeforeOutput(5), Some(5)), [769242, 405111, 186667]);
probed!(crash_unsynced, |sim| sim.at_ms(0).crash_when(n(1), When::Unsynced(4), Some(5)), [186974, 141153, 506514]);

/// An author's scenario, for any workload.
fn scenario<X: Workload>(_: &Sim<X, Node>, settings: X::Extra, ask: X::Ask) -> Schedule<X> {
    let mut timeline = Timeline::<X>::new(5, settings);
    timeline.at_ms(700).ask(Who::Leader, ask);
    let at: At<'_, X> = timeline.at_ms(800);
    at.isolate_for(Who::Follower, 1_000);
    timeline.at_ms(900).keeping(Keep::Everything).crash_for(n(2), 100);
    timeline.at_ms(2_000).end_faults();
    timeline.end_at_ms(5_000)
}

#[test]
fn a_timeline_makes_a_schedule() {
    let schedule = scenario(&ch02::lamport_clock::sim::<Node>(2), (), Ask::Happen);
    let setup = schedule.setup;
    assert_eq!((setup.nodes, setup.latency_us, setup.heal_ms, setup.end_ms), (5, (1_000, 10_000), 2_000, 5_000));
    assert_eq!(schedule.entries.len(), 3);
}

#[test]
fn an_author_says_how_requests_and_settings_are_printed() {
    assert!(Source::<u8, bool>::BY_SERDE.is_some());
    assert!(Source::<std::convert::Infallible, bool>::WITHOUT_REQUESTS.is_some());
    assert!(Source::<harness::Either<std::convert::Infallible, u8>, bool>::BY_SERDE_OF_SECOND.is_some());
}
