//! The code that is the same in every exercise with nodes.

/// Defines the functions through which the course uses an exercise with nodes: `exercise`, `sim`, `remote` and `serve`.
///
/// ```text
/// harness::node_exercise! {
///     workload: Electing,  // the type that implements `Protocol` and `Workload`
///     node: N,             // the code of a node; `Pair<A, B>` if there are two kinds of nodes
///     view: N::leader,     // what a rule may see of a node; `|_| ()` if it sees only outputs
///     exercise: assemble,  // a `fn(Nodes<Electing>) -> Exercise`
///     for<N> where N: LeaderElection // the types that the learner writes
/// }
/// ```
///
/// If liars send messages, add `wire: (A, B),` after `view`, with the two arguments of [`sim::Local::with_wire`].
#[macro_export]
#[expect(clippy::crate_in_macro_def, reason = "the titles are those of the chapter that calls the macro")]
macro_rules! node_exercise {
    (
        workload: $workload:ty,
        node: $node:ty,
        view: $view:expr,
        $(wire: ($($wire:expr),+),)?
        exercise: $assemble:expr,
        for<$first:ident $(, $other:ident)*> where $($bounds:tt)+
    ) => {
        /// The exercise, with these types as the code under test.
        pub fn exercise<$first $(, $other)*>() -> $crate::exercise::Exercise where $($bounds)+ {
            $assemble(|configs| Box::new(local_nodes::<$first $(, $other)*>(configs)))
        }

        /// This many nodes in a simulated world, for a [test with faults](harness::simulation).
        pub fn sim<$first $(, $other)*>(nodes: usize) -> $crate::simulation::Sim<$workload, $first> where $($bounds)+ {
            $crate::simulation::Sim::new(exercise::<$first $(, $other)*>().with_titles(crate::TITLES), nodes)
        }

        /// The exercise, with every node in its own process.
        pub fn remote() -> $crate::exercise::Exercise {
            $assemble($crate::processes::remote)
        }

        /// The service that runs one node in a process of its own.
        pub fn serve<$first $(, $other)*>() -> Box<dyn $crate::serve::Service> where $($bounds)+ {
            $crate::processes::serve(local_nodes::<$first $(, $other)*>)
        }

        fn local_nodes<$first $(, $other)*>(
            configs: Vec<<$workload as ::sim::Protocol>::Config>,
        ) -> ::sim::Local<$workload, $node> where $($bounds)+ {
            ::sim::Local::new(configs, $view)$(.with_wire($($wire),+))?
        }
    };
}
