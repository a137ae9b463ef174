//! The *phases* that random runs of the Dynamo-style store are made of: periods with their own faults and requests.
//! One kind is fully random, and each of the others sets up a situation that chance would rarely produce.
//!
//! The term *writer* is defined in `scenarios/mod.rs`.

use harness::simulation::{at, message};
use rand::RngExt;
use rand::seq::SliceRandom;
use sim::disk::Keep;
use sim::{Fault, Pick, Span, When};

use super::builder::{ANSWER_MS, DynamoRun, MIN_PHASE_MS, PAIR, TRIO, WRITER_ALONE};
use crate::dynamo_quorum::contract::{DELAY_MS, PROMPT_MS, PUTS, REPAIR_MS, REQUESTS};
use crate::dynamo_quorum::world::RESTART_MS;

/// A get that comes this long after a put is likely to find its value.
const READ_AFTER_MS: u64 = 15;

/// A limit on the number of phases.
pub struct AtMost(pub usize);

/// The crashes at the beginning of a run.
#[derive(Clone, Copy)]
enum EarlyCrashes {
    TornWrites,
    WithinHandlers,
    None,
}

#[derive(Clone, Copy)]
enum Phase {
    Rounds,
    LateAnswers,
    Chain,
    Random,
}

impl DynamoRun<'_> {
    /// Any faults and requests, in at most this many phases.
    pub fn random_phases(&mut self, AtMost(max_phases): AtMost) {
        const WEIGHTS: [(u32, Phase); 4] =
            [(1, Phase::Rounds), (2, Phase::LateAnswers), (1, Phase::Chain), (8, Phase::Random)];
        self.opening();
        // A long phase can take all the time. So a long run gets one if five phases are allowed, and none if fewer are:
        // those scenarios need the time for a phase of their own.
        let count = if self.is_long { max_phases / 5 } else { self.random.random_range(max_phases / 3..=max_phases) };
        for _ in 0..count {
            match self.random.weighted(&WEIGHTS) {
                _ if self.left_ms() < MIN_PHASE_MS => return,
                Phase::Rounds => self.rounds(),
                // This phase takes up to 2,800 ms. `REPAIR_MS` only serves as a bound above that.
                Phase::LateAnswers if self.left_ms() > REPAIR_MS => {
                    let group_size = self.random.weighted(&[(1, WRITER_ALONE), (2, PAIR)]);
                    self.late_answers(group_size);
                }
                Phase::Chain => self.chain(),
                Phase::Random | Phase::LateAnswers => self.phase(),
            }
            let writer_changes = self.random.random_bool(0.2);
            if writer_changes {
                self.choose_writer();
            }
        }
    }

    /// Perhaps adds faults that hit the first syncs and messages of the run, and a value that later puts can replace.
    fn opening(&mut self) {
        let weights = [(1, EarlyCrashes::TornWrites), (3, EarlyCrashes::WithinHandlers), (6, EarlyCrashes::None)];
        match self.random.weighted(&weights) {
            // `REPAIR_MS` only serves as a bound that is well above the 900 ms of this phase.
            EarlyCrashes::TornWrites if self.left_ms() > REPAIR_MS => self.torn_writes(),
            EarlyCrashes::WithinHandlers => self.crashes_within_handlers(),
            EarlyCrashes::TornWrites | EarlyCrashes::None => {}
        }
        let has_duplicates = self.random.random_bool(0.2);
        if has_duplicates {
            self.late_duplicates();
        }
        let has_first_value = self.random.random_bool(0.6);
        if has_first_value {
            // Time for three round trips, or for the slowest answer that the contract allows.
            let wait_ms = self.random.pick(&[65, PROMPT_MS + 1]);
            let any = self.random_node();
            let at_ms = self.advance(2 * wait_ms).from_ms;
            let candidates = [(2, self.writer()), (1, any)];
            let first = self.random.weighted(&candidates);
            self.put(first, self.main_key, None, at_ms);
            self.get(self.writer(), self.main_key, at_ms + wait_ms);
        }
    }

    /// One phase with any faults and any requests.
    fn phase(&mut self) {
        let span = self.any_span();
        self.random_partition(span);
        self.maybe_message_faults(span);
        self.traffic(span);
        self.maybe_restart();
    }

    /// Each of a few puts replaces the put before it, while the partition changes. So nodes miss links of the chain.
    pub fn chain(&mut self) {
        let key = self.main_key;
        let for_ms = self.random.weighted(&[(2, 160), (1, 330)]);
        let mut after = None;
        for _ in 0..self.random.pick(&[3, 4, 7]).min(self.left_ms() / for_ms) {
            let span = self.advance(for_ms);
            let group_size = self.random.pick(&[PAIR, TRIO]);
            let is_partitioned = self.random.random_bool(0.5);
            if is_partitioned {
                self.fault(Fault::Partition { side: self.nodes[..group_size].to_vec(), span });
            }
            self.put(self.writer(), key, after, span.from_ms + 1);
            after = self.get(self.writer(), key, span.from_ms + READ_AFTER_MS);
            for reader in [self.random_node(), self.random_node()] {
                self.get(reader, key, span.from_ms + READ_AFTER_MS);
            }
            let writer_changes = self.random.random_bool(0.4);
            if writer_changes {
                self.choose_writer();
            }
        }
    }

    /// The writer takes one put in each of many rounds, so that whatever a put, a handoff or a restart leaves behind
    /// adds up. Each round may have a partition, time for a handoff, and a restart.
    pub fn rounds(&mut self) {
        let count = self.random.weighted(&[(1, 4), (1, 8), (2, PUTS)]);
        let read_every = self.random.weighted(&[(2, 1), (1, 4), (1, PUTS)]);
        // The length of a round's partition, and of the time after it: too short for most handoffs, about a round trip,
        // or ample.
        let (for_ms, rest_ms) = self.random.weighted(&[(1, (50, 6)), (2, (130, 30)), (1, (320, 600))]);
        let is_partitioned = self.random.random_bool(0.6);
        let restarts = self.random.random_bool(0.5);
        let writer_changes = self.random.random_bool(0.3);
        let mixes_keys = self.random.random_bool(0.2);
        for round in 0..count {
            if self.left_ms() < for_ms + rest_ms {
                return;
            }
            if writer_changes {
                self.choose_writer();
            }
            let span = self.advance(for_ms);
            let pair = self.nodes[..PAIR].to_vec();
            let key = if mixes_keys { self.random_key() } else { self.main_key };
            if is_partitioned {
                self.fault(Fault::Partition { side: pair.clone(), span });
            }
            // The put takes the context of a get that has had half a round for its answer.
            let after = self.earlier_get(key, span.from_ms - for_ms.min(span.from_ms) / 2);
            self.put(pair[0], key, after, span.from_ms + 1);
            if round % read_every == read_every - 1 {
                let reader = self.random.pick(&pair);
                self.get(reader, key, span.from_ms + READ_AFTER_MS);
            }
            self.advance(rest_ms);
            if restarts {
                self.restart_at_end_of_phase(&[self.writer()]);
            }
        }
    }

    /// The first `group_size` nodes pass a put on, but the answers are slow. Then nothing that these nodes send gets
    /// out, and they take another put. The answers about the first put arrive before and after that. It takes up to
    /// 2,800 ms.
    pub fn late_answers(&mut self, group_size: usize) {
        let side = self.nodes[..group_size].to_vec();
        let others = self.nodes[group_size..].to_vec();
        let key = self.main_key;
        self.put(side[0], key, None, self.now_ms + 1);
        let begins_partitioned = self.random.random_bool(0.5);
        if begins_partitioned {
            let span = self.advance(ANSWER_MS);
            self.fault(Fault::Partition { side: side.clone(), span });
        }
        let for_ms = self.random.weighted(&[(1, 60), (1, 500), (2, 970)]);
        let span = self.advance(for_ms);
        for (from, to) in others.iter().flat_map(|from| side.iter().map(|to| (*from, *to))) {
            self.fault(Fault::SlowLink { from, to, by_ms: self.max_delay_ms, span });
        }
        let for_ms = self.random.random_range(MIN_PHASE_MS..500);
        let from_ms = self.advance(for_ms).from_ms;
        let restarts = self.random.random_bool(0.3);
        if restarts {
            self.restart_at_end_of_phase(&side);
        }
        let writer = self.random.weighted(&[(2, side[0]), (1, side[group_size - 1])]);
        let key = self.random.pick(&[key, (key + 1) % self.homes.len()]);
        self.put(writer, key, None, self.now_ms);
        let span = Span::new(from_ms, self.advance(DELAY_MS).until_ms);
        self.fault(Fault::OneWay { from: side, to: others, span });
    }

    /// The writer is alone, and gets as many requests at once as the limits allow. Timers tend to have round periods,
    /// so the phase ends just after a round time: then the next retry is as far away as it can be.
    pub fn backlog(&mut self) {
        let round_time_ms = self.random.weighted(&[(2, 100), (1, 200), (1, 300)]);
        let for_ms = round_time_ms + self.random.random_range(2..12);
        let span = self.advance(for_ms);
        let puts = self.random.weighted(&[(1, 0), (3, PUTS)]);
        self.random_isolation(WRITER_ALONE, span);
        for index in 0..REQUESTS {
            let node = self.writer();
            let key = self.random_key();
            let at_ms = span.from_ms + 1;
            if index < puts {
                self.put(node, key, None, at_ms);
            } else {
                self.get(node, key, at_ms);
            }
        }
    }

    /// The first two nodes have only each other, and one of them takes many puts. Their messages arrive again as late
    /// as they may, when a handoff can already be over.
    pub fn replayed_puts(&mut self) {
        const PHASE_MS: u64 = 150;
        let span = self.advance(PHASE_MS);
        let mut pair = [self.writer(), self.nodes[1]];
        pair.shuffle(self.random);
        self.random_isolation(PAIR, span);
        for nth in 1..=self.random.pick(&[16, 30]) {
            self.put(pair[0], self.main_key, None, span.from_ms + 1);
            for (from, to) in [(pair[0], pair[1]), (pair[1], pair[0])] {
                self.fault(at(0).duplicate(message(from, to, nth), self.max_delay_ms));
            }
        }
    }

    /// Two nodes have only each other. Each crashes in the middle of a write. They take more puts, and both restart.
    fn torn_writes(&mut self) {
        const PHASE_MS: u64 = 900;
        const PUTS_AFTER_MS: [u64; 5] = [1, 20, 150, 300, 590];
        let pair = self.nodes[..PAIR].to_vec();
        let span = self.advance(PHASE_MS);
        self.fault(Fault::Partition { side: pair.clone(), span });
        // This many of a node's unsynced writes survive, and the next one is torn.
        let intact_writes = [self.random.weighted(&[(1, 0), (2, 1)]), 0];
        for (&node, intact) in pair.iter().zip(intact_writes) {
            for nth in self.random.weighted(&[(1, 1..=2), (2, 2..=2), (1, 2..=3)]) {
                self.crash_within_limit(node, When::BeforeSync(nth), Some(RESTART_MS), Keep::FirstThenTorn(intact));
            }
        }
        for after_ms in PUTS_AFTER_MS {
            self.put(pair[0], self.main_key, None, span.from_ms + after_ms);
        }
        self.restart_at_end_of_phase(&pair);
    }
}
