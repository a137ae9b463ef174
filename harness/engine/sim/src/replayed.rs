//! Lets a process use a state that can be neither cloned nor hashed.
//!
//! A [`Process`] is `Clone` and `Hash`, and types of other crates are often neither. But everything that a handler does
//! follows from the state and from its inputs. So the inputs since the boot can stand for the state. The state's hash
//! is the hash of these inputs. A copy is made by booting again and replaying them.

use std::fmt::{self, Debug, Write as _};
use std::hash::{Hash, Hasher};
use std::ops::Deref;
use std::rc::Rc;

use crate::choice::{Fnv, Random};
use crate::digest::fingerprint;
use crate::disk::Image;
use crate::hashing::Hashing;
use crate::host::ClockReading;
use crate::node_id::NodeId;
use crate::process::{Context, Process};
use crate::slab::{Slab, Timers};

/// The state `S` of a process `P`, for an `S` that is not `Clone` or not `Hash`.
///
/// ```
/// # use sim::{Context, NodeId, Process, Replayed};
/// /// Somebody else's: neither `Clone` nor `Hash`.
/// struct Tally(Box<dyn FnMut(u64) -> u64>);
///
/// #[derive(Clone, Hash)]
/// struct Node(Replayed<Tally, Node>);
///
/// impl Process for Node {
/// #   type Message = ();
/// #   type Timer = ();
/// #   type Config = ();
/// #   type Input = u64;
/// #   type Output = u64;
///     fn boot(context: &mut Context<'_, Self>) -> Self {
///         Node(Replayed::boot(context, |_| {
///             let mut sum = 0;
///             Tally(Box::new(move |by| { sum += by; sum }))
///         }))
///     }
///
///     fn on_input(&mut self, by: u64, context: &mut Context<'_, Self>) {
///         self.0.step(by, context, |tally, by, context| context.output((tally.0)(by)));
///     }
/// #   fn on_message(&mut self, _: NodeId, (): (), _: &mut Context<'_, Self>) {}
/// #   fn on_timer(&mut self, (): (), _: &mut Context<'_, Self>) {}
/// }
/// ```
///
/// The closures are plain functions: they can reach only the state, the input and the context. What they do must follow
/// from these. Use only the context's clocks and randomness, don't depend on the order of another crate's hash
/// tables, and use no `static` that changes. Then a copy behaves like the original. Everything that a handler does with its context
/// belongs inside the step.
///
/// This costs a copy of every input, kept until the crash. Copying the process runs all its steps again.
pub struct Replayed<S, P: Process> {
    state: S,
    start: Rc<Start<S, P>>,
    steps: Vec<(ClockReading, Step<S, P>)>,
    inputs: Inputs,
}

type Step<S, P> = Rc<dyn Fn(&mut S, &mut Context<'_, P>)>;

/// The inputs of a boot.
struct Start<S, P: Process> {
    boot: fn(&mut Context<'_, P>) -> S,
    node: NodeId,
    nodes: usize,
    config: P::Config,
    moment: ClockReading,
    random: Random,
    hashing: Hashing,
    image: Image,
}

impl<S: 'static, P: Process> Replayed<S, P> {
    /// Boots the state. For [`Process::boot`].
    pub fn boot(context: &mut Context<'_, P>, boot: fn(&mut Context<'_, P>) -> S) -> Self {
        let start = Start {
            boot,
            node: context.node,
            nodes: context.nodes,
            config: context.config.clone(),
            moment: context.moment,
            random: context.random.clone(),
            hashing: Hashing::current(),
            image: context.image.clone(),
        };
        let mut inputs = Inputs(Fnv::new());
        // The generator is not `Hash`, so the next number of a copy stands for its state.
        let drawn = rand::Rng::next_u64(&mut start.random.clone());
        inputs.add(start.moment, &(start.node, start.nodes, &start.config, drawn, fingerprint(&start.image)));
        Replayed { state: boot(context), start: Rc::new(start), steps: Vec::new(), inputs }
    }

    /// Runs a step on the state. For the other handlers of [`Process`]. `input` is what the handler was given, and its
    /// `Debug` must show all of it.
    pub fn step<I: Clone + Debug + 'static>(
        &mut self,
        input: I,
        context: &mut Context<'_, P>,
        handler: fn(&mut S, I, &mut Context<'_, P>),
    ) {
        self.inputs.add(context.moment, &input);
        let kept = input.clone();
        let step = move |state: &mut S, context: &mut Context<'_, P>| handler(state, kept.clone(), context);
        self.steps.push((context.moment, Rc::new(step)));
        handler(&mut self.state, input, context);
    }
}

/// Read access to the state. Only a step may change it.
impl<S, P: Process> Deref for Replayed<S, P> {
    type Target = S;

    fn deref(&self) -> &S {
        &self.state
    }
}

impl<S, P: Process> Clone for Replayed<S, P> {
    fn clone(&self) -> Self {
        let Start { boot, node, nodes, config, moment, random, hashing, image } = &*self.start;
        let mut hashing = *hashing;
        let _entered = hashing.enter();
        let mut random = random.clone();
        let mut image = image.clone();
        let mut timers = Timers::new();
        let mut replay = |moment: ClockReading, handler: &mut dyn FnMut(&mut Context<'_, P>)| {
            // The original has already had these effects, so the copy's effects are discarded.
            handler(&mut Context {
                node: *node,
                nodes: *nodes,
                config,
                moment,
                random: &mut random,
                image: &mut image,
                messages: &mut Slab::new(),
                outputs: &mut Slab::new(),
                timers: &mut timers,
                effects: &mut Vec::new(),
            });
        };
        let mut state = None;
        replay(*moment, &mut |context| state = Some(boot(context)));
        let mut state = state.expect("it has just been booted");
        for (moment, step) in &self.steps {
            replay(*moment, &mut |context| step(&mut state, context));
        }
        Replayed { state, start: Rc::clone(&self.start), steps: self.steps.clone(), inputs: self.inputs }
    }
}

impl<S: Debug, P: Process> Debug for Replayed<S, P> {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.state.fmt(out)
    }
}

impl<S, P: Process> Hash for Replayed<S, P> {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        hasher.write_u64(self.inputs.0.finish());
    }
}

/// A hash of all inputs.
#[derive(Clone, Copy)]
struct Inputs(Fnv);

impl Inputs {
    fn add(&mut self, moment: ClockReading, input: &dyn Debug) {
        self.0.word(moment.clock_us);
        self.0.word(moment.elapsed_us);
        write!(self, "{input:?}").expect("a hash takes everything");
    }
}

impl fmt::Write for Inputs {
    fn write_str(&mut self, text: &str) -> fmt::Result {
        self.0.bytes(text.as_bytes());
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use rand::RngExt;

    use super::*;
    use crate::{Fault, Local, Protocol, Seed, Setup, What, World, disk::Keep, fault::When};

    /// A state that is neither `Clone` nor `Hash`, because it is inside a closure.
    struct Tally(Box<dyn FnMut(u64) -> u64>);

    /// A node whose outputs depend on its inputs, clocks, disk and random numbers. With `COPIED`, it replaces itself by
    /// its clone in every handler.
    #[derive(Clone, Hash)]
    struct Node<const COPIED: bool>(Replayed<Tally, Node<COPIED>>);

    struct Tallying;

    impl Protocol for Tallying {
        type Config = ();
        type Input = u64;
        type Output = u64;
        type View = ();
        type Wire = ();
    }

    impl<const COPIED: bool> Node<COPIED> {
        fn state(&mut self) -> &mut Replayed<Tally, Self> {
            if COPIED {
                *self = self.clone();
            }
            &mut self.0
        }
    }

    impl<const COPIED: bool> Process for Node<COPIED> {
        type Message = u64;
        type Timer = ();
        type Config = ();
        type Input = u64;
        type Output = u64;

        fn boot(context: &mut Context<'_, Self>) -> Self {
            Node(Replayed::boot(context, |context| {
                context.set_timer((), 7);
                let mut sum = context.disk().read("sum").unwrap_or(0) + context.random().random_range(0..1000_u64);
                Tally(Box::new(move |by| {
                    sum = (sum * 31 + by) % 1_000_003;
                    sum
                }))
            }))
        }

        fn on_message(&mut self, from: NodeId, number: u64, context: &mut Context<'_, Self>) {
            self.state().step((from, number), context, |tally, (from, number), _| {
                (tally.0)(number + from.index() as u64);
            });
        }

        fn on_timer(&mut self, (): (), context: &mut Context<'_, Self>) {
            self.state().step((), context, |tally, (), context| {
                let drawn = context.random().random_range(0..1000) + context.elapsed_ms() + context.clock_ms();
                context.output((tally.0)(drawn));
                context.set_timer((), 7);
            });
        }

        fn on_input(&mut self, by: u64, context: &mut Context<'_, Self>) {
            self.state().step(by, context, |tally, by, context| {
                // What is read back was written in an earlier step.
                let sum = (tally.0)(by + context.disk().read::<u64>("sum").unwrap_or(0));
                context.disk().write("sum", &sum);
                context.disk().sync();
                context.broadcast(sum);
            });
        }
    }

    /// The outputs of the nodes, and the fingerprint of the run, which has the hash of every state in it.
    fn run<const COPIED: bool>(input: u64) -> (Vec<u64>, u64) {
        let host = Local::<Tallying, Node<COPIED>>::new(vec![(); 3], |_| ());
        let mut world = World::<Tallying>::new(Setup::of(Seed::new(1), 3), Box::new(host));
        let node = NodeId::new(1);
        world.inject(Fault::Crash { node, when: When::At(50), back_after_ms: Some(20), keep: Keep::Nothing });
        (0..20).for_each(|i| world.input_at_ms(i * 5, NodeId::new(i as usize % 3), input + i, None));
        let mut answers = Vec::new();
        while let Some(happening) = world.next(150) {
            if let What::Output(answer) = happening.what {
                answers.push(answer);
            }
        }
        (answers, world.take_trace().fingerprint())
    }

    #[test]
    fn a_copy_goes_on_as_the_original_does_and_has_its_hash() {
        let original = run::<false>(1);
        assert!(original.0.len() > 50, "{original:?}");
        assert_eq!(run::<true>(1), original);
    }

    #[test]
    fn another_input_is_another_hash() {
        let digest = |input: &dyn Debug, clock_us| {
            let mut inputs = Inputs(Fnv::new());
            inputs.add(ClockReading { clock_us, elapsed_us: 0 }, input);
            inputs.0.finish()
        };
        assert_eq!(digest(&"a", 1), digest(&"a", 1));
        assert_ne!(digest(&"a", 1), digest(&"b", 1));
        assert_ne!(digest(&"a", 1), digest(&"a", 2));
    }
}
