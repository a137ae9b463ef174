mod subject;

use ch02::mutual_exclusion::{Answer, Request};
use harness::testing::Cluster;

use crate::end_step;

/// Three nodes want to enter at once, and each leaves as soon as it has entered.
pub fn drive() {
    let (mut cluster, nodes) = Cluster::<subject::Node>::boot([(); 3]);
    end_step();
    cluster.request(nodes[0], Request::Greet(1, nodes[2]));
    end_step();
    for node in nodes {
        cluster.request(node, Request::Enter);
        end_step();
    }
    for _ in 0..20 {
        let Some(next) = cluster.in_flight().into_iter().next() else { break };
        let has_entered = cluster.deliver(next.from, next.to).outputs.contains(&Answer::Entered);
        end_step();
        if has_entered {
            cluster.request(next.to, Request::Leave);
            end_step();
        }
    }
}
