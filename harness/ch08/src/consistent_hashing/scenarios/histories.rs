//! Series of joins and leaves for one instance of a placement, with queries between them.
//!
//! A placement may depend only on the current fleet. These scenarios find caches, counters and leftover points on a
//! ring through which the past affects an answer.
//!
//! The term *fleet* is defined in `consistent_hashing/mod.rs`.

use proptest::collection::vec;
use proptest::prelude::{BoxedStrategy, Just, Strategy, any};
use rand::RngExt;
use rand::seq::IteratorRandom;
use sim::{Pick, Random, Seed};

use super::building_blocks::{self, Naming};
use crate::consistent_hashing::contract::{MAX_CHANGES, MAX_MEMBERS, MAX_TOTAL_WEIGHT, MAX_WEIGHT, Member};
use crate::consistent_hashing::world::{Fleet, History, Keys, Names, Step};

/// The number of steps from one round of queries to the next.
struct QueryEvery(usize);

/// These steps, with queries at a fixed interval that is counted from the end.
fn history(steps: Vec<Step>, QueryEvery(every): QueryEvery, seed: u64) -> History {
    let bursts = steps.rchunks(every).rev().map(Vec::from).collect();
    History { bursts, keys: Keys::users(60), seed, floods: false }
}

/// Histories with coincidences that are rare in a random history. The short ones come first, because they are easy to
/// read.
pub fn coincidence(index: u64) -> Just<History> {
    let join = |member| Step::Join(Member(member), 1);
    let heavy = |member| Step::Join(Member(member), 2);
    let leave = |member| Step::Leave(Member(member));
    let case = |steps, every| history(steps, every, index);
    // With the first two joins, these 299 replacements make the 600 changes that the contract allows.
    let churn = (3..=301).flat_map(|member| [leave(member - 1), join(member)]);
    let weigh = |(member, weight)| if weight == LEAVES { leave(member) } else { Step::Join(Member(member), weight) };
    // The total weight reaches the contract's limit of 320 three times.
    let heaviest = [(1, 20), (2, 100), (3, 100), (4, 100), (2, 65), (1, 55), (3, LEAVES), (5, 100), (4, 2)];
    let cases = [
        case(vec![join(2), join(1)], QueryEvery(2)),
        case(vec![leave(1), join(1), leave(1), leave(1), join(2), join(1)], QueryEvery(1)),
        History { floods: true, ..case(vec![join(1), join(2), heavy(1), join(3), leave(2)], QueryEvery(1)) },
        // The fleet changes, but the sum and the XOR of its names and weights do not.
        case(vec![join(1), heavy(2), heavy(1), join(2)], QueryEvery(2)),
        case(vec![join(1), join(2), join(0), join(3), leave(1), leave(2)], QueryEvery(4)),
        // A counter of changes is the same at each query, if it restarts with an empty fleet or has 8 bits.
        case(vec![join(1), join(2), leave(1), leave(2), join(3), join(4)], QueryEvery(4)),
        case((1..=2).map(join).chain(churn).collect(), QueryEvery(256)),
        // A counter of one member's changes outgrows 8 bits.
        case([vec![join(1)], [join(2), leave(2)].repeat(270), vec![join(2)]].concat(), QueryEvery(25)),
        case([vec![join(1)], [heavy(2), join(2)].repeat(135)].concat(), QueryEvery(15)),
        // Steps at the greatest total weight are slow. So there are few, and each shows in the last fleet.
        case(heaviest.map(weigh).to_vec(), QueryEvery(1)),
    ];
    Just(cases[index as usize].clone())
}

/// A few random steps of a few members.
pub fn short(index: u64) -> BoxedStrategy<History> {
    let step = ((1u32..=4).no_shrink(), 1u32..=3, 0u32..5).prop_map(|(member, weight, kind)| {
        // One step in five is a leave. It has the highest number, so that it shrinks to a join.
        if kind == 4 { Step::Leave(Member(member)) } else { Step::Join(Member(member), weight) }
    });
    let drawn = (vec(step, 6..=12), building_blocks::keys(Naming::Any, 40));
    drawn.prop_map(move |(steps, keys)| History { keys, ..history(steps, QueryEvery(1), index) }).boxed()
}

/// A long random history, of each kind in turn.
pub fn long(nth: u64) -> BoxedStrategy<History> {
    let profile = PROFILES[nth as usize % PROFILES.len()];
    any::<u64>().prop_map(move |seed| profile.draw(seed)).no_shrink().boxed()
}

/// In a pair of a member and its new weight, this weight means that the member leaves.
const LEAVES: u32 = 0;

/// A part of a random history.
#[derive(Clone, Copy)]
struct Phase {
    /// First members join or leave until the fleet has this size.
    size: usize,
    /// Then this many members are replaced by new ones.
    replacements: usize,
    /// Then come this many [random moves](HistoryBuilder::random_move).
    moves: usize,
}

/// A kind of random history.
#[derive(Clone, Copy)]
struct Profile {
    /// How many names there are, apart from those of the prologue. With few, the same fleet is reached again by many
    /// different steps.
    names: u32,
    /// The weight of a member is drawn from this list.
    weights: &'static [u32],
    /// The first steps. Their members are then left alone through every cleanup, and join again in the end.
    prologue: &'static [Step],
    phases: &'static [Phase],
    /// The phases come this often, or until the contract's limit of steps.
    repetitions: usize,
    /// The mean number of moves from one query to the next. With 0, every step is followed by queries.
    moves_per_query: u32,
    /// How many members of the greatest weight come and go after each phase of size 2 or less, where that is cheapest.
    /// Code that cleans up by the number of dead points needs them to clean up at all, and more than once.
    guests: usize,
    /// How many members change their weight after the last phase. One point too many or too few moves hardly any key,
    /// so it shows only if many members have that fault when many keys are asked for.
    reweighed: usize,
}

/// The member that the prologue leaves in the fleet. Its name and the next are any that `newcomer` never gives out.
const STAYER: Member = Member(777);
/// The member that joins and leaves in the prologue.
const LEAVER: Member = Member(778);
const ONE_LEAVES: &[Step] = &[Step::Join(LEAVER, 1), Step::Join(STAYER, 3), Step::Join(STAYER, 1), Step::Leave(LEAVER)];
const ONE_JOINS: &[Step] =
    &[Step::Join(LEAVER, 2), Step::Join(Member(0), 1), Step::Leave(LEAVER), Step::Join(STAYER, 1)];

/// A step of a small fleet is cheap, so those have the most steps and queries. Sizes such as 9, 18, 36 and 65 lie just
/// above a power of two, where code may grow a table or change its method. 65 is also the contract's limit.
const PROFILES: [Profile; 10] = {
    let few = Profile {
        names: 3,
        weights: &[1, 2],
        prologue: &[],
        phases: &[Phase { size: 3, replacements: 0, moves: 12 }, Phase { size: 0, replacements: 0, moves: 3 }],
        repetitions: 5,
        moves_per_query: 0,
        guests: 0,
        reweighed: 0,
    };
    let many = Profile { names: 600, weights: &[1, 1, 1, 1, 1, 2, 3], prologue: ONE_LEAVES, repetitions: 1, ..few };
    [
        few,
        Profile { repetitions: 8, moves_per_query: 1, ..few },
        Profile { weights: &[1, 2, 3], repetitions: 8, moves_per_query: 3, ..few },
        Profile {
            names: 2,
            prologue: ONE_JOINS,
            phases: &[Phase { size: 2, replacements: 20, moves: 4 }],
            repetitions: 14,
            ..few
        },
        Profile {
            phases: &[
                Phase { size: 3, replacements: 4, moves: 8 },
                Phase { size: 6, replacements: 0, moves: 4 },
                Phase { size: 2, replacements: 12, moves: 3 },
            ],
            repetitions: 8,
            ..many
        },
        Profile {
            phases: &[Phase { size: 4, replacements: 10, moves: 6 }],
            repetitions: 10,
            moves_per_query: 40,
            ..many
        },
        Profile {
            phases: &[
                Phase { size: 10, replacements: 0, moves: 10 },
                Phase { size: 2, replacements: 0, moves: 3 },
                Phase { size: 20, replacements: 6, moves: 12 },
                Phase { size: 1, replacements: 0, moves: 3 },
                Phase { size: 8, replacements: 4, moves: 8 },
            ],
            repetitions: 2,
            moves_per_query: 2,
            ..many
        },
        Profile {
            prologue: &[],
            phases: &[
                Phase { size: 18, replacements: 2, moves: 4 },
                Phase { size: 0, replacements: 0, moves: 2 },
                Phase { size: 4, replacements: 34, moves: 3 },
                Phase { size: 0, replacements: 0, moves: 2 },
                Phase { size: 5, replacements: 0, moves: 2 },
            ],
            moves_per_query: 3,
            ..many
        },
        Profile {
            names: 2,
            weights: &[1, 5, 9, 17],
            phases: &[Phase { size: 2, replacements: 0, moves: 14 }],
            repetitions: 1,
            ..few
        },
        // After the guests come more newcomers than ever before, so every place that was freed is used again.
        Profile {
            phases: &[
                Phase { size: 36, replacements: 0, moves: 4 },
                Phase { size: 9, replacements: 0, moves: 6 },
                Phase { size: 65, replacements: 0, moves: 2 },
                Phase { size: 1, replacements: 0, moves: 2 },
                Phase { size: 65, replacements: 66, moves: 6 },
                Phase { size: 64, replacements: 0, moves: 0 },
            ],
            moves_per_query: 8,
            guests: 8,
            reweighed: 12,
            ..many
        },
    ]
};

impl Profile {
    fn draw(self, seed: u64) -> History {
        let mut random = Seed::new(seed).stream("life");
        let names = random.weighted(&[(2, Names::Mixed), (1, Names::Number { base: 0, zeros: 0 })]);
        let zeros = random.pick(&[0, 8, 16]);
        let mut builder = HistoryBuilder {
            profile: self,
            random,
            zeros,
            named: 0,
            fleet: Fleet::default(),
            steps: vec![],
            query_points: vec![0],
        };
        self.prologue.iter().for_each(|step| builder.set_weights(&[(step.member(), step.weight())]));
        self.phases.repeat(self.repetitions).into_iter().for_each(|phase| builder.phase(phase));
        builder.reweigh();
        let HistoryBuilder { mut steps, mut query_points, .. } = builder;
        if !self.prologue.is_empty() {
            steps.extend([Step::Join(LEAVER, 2), Step::Join(STAYER, 3)]);
        }
        query_points.push(steps.len());
        query_points.dedup();
        let bursts = match self.moves_per_query {
            0 => steps.chunks(1).map(Vec::from).collect(),
            _ => query_points.windows(2).map(|ends| steps[ends[0]..ends[1]].to_vec()).collect(),
        };
        History { bursts, keys: Keys { names, ..Keys::users(60) }, seed, floods: false }
    }
}

/// A random history while it is drawn.
struct HistoryBuilder {
    profile: Profile,
    random: Random,
    /// How many low bits of the names are alike.
    zeros: u32,
    /// How many names were given out.
    named: u32,
    fleet: Fleet,
    steps: Vec<Step>,
    /// The numbers of steps after which queries come.
    query_points: Vec<usize>,
}

impl HistoryBuilder {
    fn phase(&mut self, Phase { size, replacements, moves }: Phase) {
        for _ in size..self.fleet.size() {
            let member = self.present();
            self.set_weights(&[(member, LEAVES)]);
        }
        for _ in self.fleet.size()..size {
            let join = (self.absent(), self.weight());
            self.set_weights(&[join]);
        }
        for _ in 0..replacements {
            let steps = [(self.present(), LEAVES), (self.newcomer(), self.profile.weights[0])];
            self.set_weights(&steps);
        }
        (0..moves).for_each(|_| self.random_move());
        if size <= 2 {
            for _ in 0..self.profile.guests {
                let guest = self.newcomer();
                self.set_weights(&[(guest, MAX_WEIGHT), (guest, LEAVES)]);
            }
        }
    }

    /// Some members grow. After queries, every second one shrinks again.
    fn reweigh(&mut self) {
        let members = self.fleet.members().filter(|member| *member != STAYER).take(self.profile.reweighed);
        let old_weight: Vec<_> = members.map(|member| (member, self.fleet.weight(member))).collect();
        old_weight.iter().for_each(|&(member, weight)| self.set_weights(&[(member, weight + 1)]));
        if !old_weight.is_empty() {
            self.query_points.push(self.steps.len());
        }
        old_weight.iter().step_by(2).for_each(|&join| self.set_weights(&[join]));
    }

    /// One step, or a few that code may merge or take for no change.
    fn random_move(&mut self) {
        let one = self.present();
        let other = self.present();
        let absent = self.absent();
        let new_weight = self.weight();
        let old_weight = self.fleet.weight(one);
        let other_weight = self.fleet.weight(other);
        let steps = self.random.weighted(&[
            // Single steps, of which the last changes nothing.
            (2, vec![(one, new_weight)]),
            (1, vec![(one, LEAVES)]),
            (2, vec![(absent, new_weight)]),
            (1, vec![(absent, LEAVES)]),
            // Several steps of one member.
            (1, vec![(one, new_weight), (one, old_weight)]),
            (1, vec![(one, new_weight), (one, LEAVES)]),
            (1, vec![(one, LEAVES), (one, new_weight)]),
            (1, vec![(one, LEAVES), (one, LEAVES), (one, old_weight)]),
            // Steps that keep the total weight: a replacement, a swap, and a short visit.
            (1, vec![(one, LEAVES), (absent, old_weight)]),
            (1, vec![(one, other_weight), (other, old_weight)]),
            (1, vec![(absent, new_weight), (absent, LEAVES)]),
        ]);
        self.set_weights(&steps);
    }

    /// Gives these members these weights, as far as the contract's limits allow. Two steps are left for the members
    /// of the prologue.
    fn set_weights(&mut self, weights: &[(Member, u32)]) {
        for &(member, weight) in weights {
            let old_weight = self.fleet.weight(member);
            let weight = weight.min(MAX_TOTAL_WEIGHT + old_weight - self.fleet.total_weight());
            let step = if weight == LEAVES { Step::Leave(member) } else { Step::Join(member, weight) };
            if self.steps.len() < MAX_CHANGES - 2
                && (self.fleet.size() < MAX_MEMBERS || old_weight > 0 || weight == LEAVES)
            {
                step.apply_to_fleet(&mut self.fleet);
                self.steps.push(step);
            }
        }
        if self.random.random_ratio(1, self.profile.moves_per_query.max(1)) {
            self.query_points.push(self.steps.len());
        }
    }

    fn weight(&mut self) -> u32 {
        self.random.pick(self.profile.weights)
    }

    /// Draws a member of the fleet, if there is one beside the [`STAYER`].
    fn present(&mut self) -> Member {
        self.fleet.members().filter(|member| *member != STAYER).choose(&mut self.random).unwrap_or(Member(0))
    }

    /// Draws a newcomer, or a member that left just now or long ago.
    fn absent(&mut self) -> Member {
        let steps_back = self.random.weighted(&[(2, 0), (1, 4), (1, MAX_CHANGES)]);
        let recent = self.steps.iter().rev().take(steps_back).map(|step| step.member());
        let gone = recent.filter(|member| *member != LEAVER && self.fleet.weight(*member) == 0);
        gone.choose(&mut self.random).unwrap_or_else(|| self.newcomer())
    }

    /// Gives out the next name, from the least and the greatest in turn. If there are few names, it may be a member
    /// already.
    fn newcomer(&mut self) -> Member {
        let nth = self.named % self.profile.names;
        self.named += 1;
        let name = (nth / 2) << self.zeros;
        Member(if nth.is_multiple_of(2) { name } else { !name })
    }
}
