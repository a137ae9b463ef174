//! Small clusters whose runs are all explored. Their wall clocks stand still unless a timer fires.

use search::{About, At, Bounds, SmallCluster};

use super::{Generate, Generating};

/// Any of five nodes get three requests, and one node may crash.
pub fn five_nodes() -> SmallCluster<Generating> {
    let requests = [2, 1, 1].map(|count| (At::Any, Generate { count }));
    SmallCluster::new(vec![(); 5], requests.into(), Bounds::of(About::Anything, 1, 5_000))
}

/// One of two nodes gets four requests. It crashes up to three times, between any two effects.
pub fn three_crashes() -> SmallCluster<Generating> {
    let requests = [1, 2, 1, 1].map(|count| (At::Node(1), Generate { count }));
    SmallCluster::new(
        vec![(); 2],
        requests.into(),
        Bounds { times: 3, mortal: 0b10, ..Bounds::of(About::Crashes, 3, 5_000) },
    )
}
