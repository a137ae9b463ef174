//! The scenarios of clock synchronisation. Each public function draws the schedule of one run.
//!
//! n1 is the time server. The other nodes are its clients, which are asked for the time or to commit a transaction.
//! A list of durations to pick from is a spread from short to long.

use std::ops::Range;

use harness::exercise::Draw;
use harness::processes::{self, variety};
use harness::simulation::{ClusterBuilder, RandomFault};
use rand::RngExt;
use sim::Pick;

use super::contract::{BOOTED_MS, MAX_DRIFT_PERCENT, MAX_NODES, MAX_RUN_MS, SYNC_MS, server};
use super::world::{Ask, Timekeeping};

type Schedule = processes::Schedule<Timekeeping>;

/// When the faults of most runs begin: the clients have synchronised, and have said so. The 500 ms are for the requests
/// whose narrow answers limit the width of later ones.
const SYNCED_MS: u64 = SYNC_MS + 500;

/// How the monotonic clocks of the clients run.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Clocks {
    Exact,
    Drifting,
}

// The smallest number of clients in a run. It takes two to compare the timestamps of different clients.
const ONE_OR_MORE_CLIENTS: usize = 1;
const SEVERAL_CLIENTS: usize = 2;

/// A schedule that is being written. Its `nodes` are the clients, without the server.
type Cluster<'a> = ClusterBuilder<'a, Timekeeping>;

/// A server and at least this many clients, whose wall clocks are wrong and jump once.
fn new_cluster(draw: &mut Draw, min_clients: usize, clocks: Clocks) -> Cluster<'_> {
    const MAX_DRIFT_PPM: i32 = MAX_DRIFT_PERCENT as i32 * 10_000;
    let size = draw.random.random_range(min_clients + 1..=MAX_NODES);
    let clients_boot_late = draw.random.random_bool(0.5);
    let mut cluster = Cluster::new(&mut draw.random, size, clients_boot_late);
    cluster.nodes.retain(|node| *node != server());
    for &client in &cluster.nodes {
        // Even 700 ms is far more than a narrow interval could hide.
        let offset_ms = cluster.random.pick(&[-60_000, -700, 700, variety::FORWARD_MS]);
        cluster.timeline.at_ms(0).offset_clock(client, offset_ms);
        let jump_at_ms = cluster.random.random_range(BOOTED_MS..2 * SYNCED_MS);
        cluster.timeline.at_ms(jump_at_ms).jump_clock(client, cluster.random.pick(&[-700, 700]));
        if clocks == Clocks::Drifting {
            cluster.timeline.at_ms(0).drift_clock(client, cluster.random.pick(&[-MAX_DRIFT_PPM, MAX_DRIFT_PPM]));
        }
    }
    cluster
}

/// A number of requests that are spread evenly over a period.
struct Spread {
    times: u64,
    period_ms: Range<u64>,
}

/// Each client gets this request several times.
fn ask_each(cluster: &mut Cluster, request: Ask, Spread { times, period_ms }: Spread) {
    let every_ms = ((period_ms.end - period_ms.start) / times).max(1);
    for &client in &cluster.nodes {
        let first_ms = period_ms.start + cluster.random.random_range(0..every_ms);
        cluster.timeline.at_ms(first_ms).ask_repeatedly(client, request, times, every_ms);
    }
}

/// Adds one fault of the network. Returns the time by which its last message has arrived.
fn network_fault(cluster: &mut Cluster, from_ms: u64) -> u64 {
    let for_ms = cluster.random.pick(&[300, 1_200, 4_000]);
    let delay_ms = cluster.random.pick(&[40, 300, 1_100, 2_500]);
    let client = cluster.any_node();
    let weighted_faults = [
        (1, RandomFault::Isolation(client.into())),
        (1, RandomFault::Loss { percents: &[50, 90] }),
        (1, RandomFault::Duplication { percents: &[100] }),
        (1, RandomFault::SlowLink { from: client, to: server(), by_ms: delay_ms }),
        (1, RandomFault::SlowLink { from: server(), to: client, by_ms: delay_ms }),
        (1, RandomFault::Reordering { max_delays_ms: &[delay_ms] }),
    ];
    cluster.random_fault(from_ms, for_ms, &weighted_faults);
    // The time that `random_fault` returns allows for one delay. Here a request may be late, and then its reply too.
    from_ms + for_ms + 2 * delay_ms
}

/// The server or a client crashes and restarts. Returns the time of the restart.
fn restart_any_node(cluster: &mut Cluster, at_ms: u64) -> u64 {
    let node = if cluster.random.random_bool(0.25) { server() } else { cluster.any_node() };
    let down_ms = cluster.random.pick(&[1, 30, 900]);
    cluster.timeline.at_ms(at_ms).crash_for(node, down_ms);
    at_ms + down_ms
}

/// The faults are over at this time. The run goes on until the clients must have synchronised, and asks them then.
fn end_faults_at_ms(mut cluster: Cluster, over_ms: u64) -> Schedule {
    // The last 1,500 ms are only there for the requests. Their exact length does not matter.
    let end_ms = over_ms + SYNC_MS + 1_500;
    ask_each(&mut cluster, Ask::Now, Spread { times: 10, period_ms: over_ms + SYNC_MS..end_ms });
    cluster.timeline.at_ms(over_ms).end_faults();
    cluster.end_on_any_network(end_ms)
}

/// The clients are asked for the time before and after they must have synchronised. Finds clients that do not answer at
/// first, misjudge the round trip, or add too wide a margin.
pub fn no_faults(draw: &mut Draw, clocks: Clocks) -> Schedule {
    const END_MS: u64 = 8_000;
    let mut cluster = new_cluster(draw, ONE_OR_MORE_CLIENTS, clocks);
    ask_each(&mut cluster, Ask::Now, Spread { times: 12, period_ms: 0..SYNC_MS });
    ask_each(&mut cluster, Ask::Now, Spread { times: 12, period_ms: SYNC_MS..END_MS });
    let mut schedule = end_faults_at_ms(cluster, 0);
    schedule.setup.end_ms = END_MS;
    schedule
}

/// The clients are on their own for this long, and their clocks drift.
fn without_the_server(draw: &mut Draw, min_clients: usize, for_ms: u64) -> Cluster<'_> {
    let mut cluster = new_cluster(draw, min_clients, Clocks::Drifting);
    ask_each(&mut cluster, Ask::Now, Spread { times: 2, period_ms: SYNC_MS..SYNCED_MS });
    cluster.timeline.at_ms(SYNCED_MS).isolate_for(server(), for_ms);
    ask_each(&mut cluster, Ask::Now, Spread { times: 8, period_ms: SYNCED_MS..SYNCED_MS + for_ms });
    cluster
}

/// The server is unreachable for up to 20 seconds. Finds intervals that do not allow for drift, or widen too fast.
pub fn long_partition(draw: &mut Draw) -> Schedule {
    let for_ms = draw.random.pick(&[2_000, 8_000, 20_000]);
    let cluster = without_the_server(draw, ONE_OR_MORE_CLIENTS, for_ms);
    end_faults_at_ms(cluster, SYNCED_MS + for_ms)
}

/// The server is unreachable for nearly the longest run, and the clients commit around its return. Finds an elapsed
/// time that overflows.
pub fn longest_partition(draw: &mut Draw) -> Schedule {
    // This leaves room for the 3,500 ms that `end_faults_at_ms` adds.
    let over_ms = MAX_RUN_MS - 2 * SYNCED_MS;
    let mut cluster = without_the_server(draw, SEVERAL_CLIENTS, over_ms - SYNCED_MS);
    ask_each(&mut cluster, Ask::Commit, Spread { times: 20, period_ms: over_ms - 10_000..over_ms + SYNCED_MS });
    end_faults_at_ms(cluster, over_ms)
}

/// Up to three faults of the network, from the start or later. Finds clients that stop asking after a loss, or match a
/// reply with the wrong request.
pub fn bad_network(draw: &mut Draw) -> Schedule {
    let mut cluster = new_cluster(draw, ONE_OR_MORE_CLIENTS, Clocks::Drifting);
    let mut over_ms = 0;
    for _ in 0..cluster.random.random_range(1..=3) {
        let from_ms = cluster.random.pick(&[0, SYNCED_MS, SYNCED_MS + 1_000]);
        over_ms = over_ms.max(network_fault(&mut cluster, from_ms));
    }
    ask_each(&mut cluster, Ask::Now, Spread { times: 40, period_ms: 0..over_ms });
    end_faults_at_ms(cluster, over_ms)
}

/// The clients are asked every millisecond, so that even a small step back is seen. Finds clients whose earliest time
/// goes back when a reply arrives.
pub fn frequent_requests(draw: &mut Draw) -> Schedule {
    let mut cluster = new_cluster(draw, ONE_OR_MORE_CLIENTS, Clocks::Drifting);
    cluster.nodes.truncate(1);
    ask_each(&mut cluster, Ask::Now, Spread { times: 2_500, period_ms: BOOTED_MS..BOOTED_MS + 2_500 });
    end_faults_at_ms(cluster, 0)
}

/// Nodes restart, perhaps in a partition. The clients are asked right before and after. Finds clients that go back in
/// time after a restart, or do not synchronise again.
pub fn restarts(draw: &mut Draw) -> Schedule {
    let mut cluster = new_cluster(draw, ONE_OR_MORE_CLIENTS, Clocks::Drifting);
    let mut now_ms = SYNCED_MS;
    for _ in 0..cluster.random.random_range(1..=3) {
        if cluster.random.random_bool(0.3) {
            cluster.timeline.at_ms(now_ms).isolate_for(server(), 1_000);
        }
        ask_each(&mut cluster, Ask::Now, Spread { times: 1, period_ms: now_ms - 2..now_ms });
        let back_ms = restart_any_node(&mut cluster, now_ms);
        ask_each(&mut cluster, Ask::Now, Spread { times: 10, period_ms: back_ms..back_ms + 50 });
        ask_each(&mut cluster, Ask::Now, Spread { times: 5, period_ms: back_ms + 50..back_ms + 1_000 });
        now_ms = back_ms + cluster.random.random_range(1_000..2_000);
    }
    end_faults_at_ms(cluster, now_ms)
}

/// A client restarts at once, and its first replies are slow. Finds a new, wide interval that begins before the last
/// one of the previous boot.
pub fn slow_replies_after_a_restart(draw: &mut Draw) -> Schedule {
    let mut cluster = new_cluster(draw, ONE_OR_MORE_CLIENTS, Clocks::Drifting);
    let client = cluster.nodes[0];
    let delay_ms = cluster.random.pick(&[300, 1_100]);
    ask_each(&mut cluster, Ask::Now, Spread { times: 1, period_ms: SYNCED_MS - 2..SYNCED_MS });
    cluster.timeline.at_ms(SYNCED_MS).crash_for(client, 1);
    cluster.timeline.at_ms(SYNCED_MS).delay_link_for(server(), client, delay_ms, 2 * delay_ms);
    ask_each(&mut cluster, Ask::Now, Spread { times: 30, period_ms: SYNCED_MS + delay_ms..SYNCED_MS + 2 * delay_ms });
    // The link is slow for two delays, and its last message takes a third.
    end_faults_at_ms(cluster, SYNCED_MS + 3 * delay_ms)
}

/// Replies are so slow that a client has restarted when they arrive. Finds clients that take them for replies to their
/// new requests.
pub fn reply_to_an_earlier_boot(draw: &mut Draw) -> Schedule {
    let cluster = new_cluster(draw, ONE_OR_MORE_CLIENTS, Clocks::Drifting);
    let crash_ms = cluster.random.random_range(EARLY_CRASH_MS);
    restart_before_the_replies(cluster, crash_ms)
}

/// As [`reply_to_an_earlier_boot`], and the client's wall clock shows the same time at both boots, as it does on a
/// machine without a battery. Finds clients that name a boot after the wall clock.
pub fn clock_reset(draw: &mut Draw) -> Schedule {
    let clients_boot_late = false;
    let mut cluster = Cluster::new(&mut draw.random, 2, clients_boot_late);
    cluster.nodes.retain(|node| *node != server());
    let crash_ms = cluster.random.random_range(EARLY_CRASH_MS);
    cluster.timeline.at_ms(crash_ms).jump_clock(cluster.nodes[0], -((crash_ms + BRIEF_DOWNTIME_MS) as i64));
    restart_before_the_replies(cluster, crash_ms)
}

const EARLY_CRASH_MS: Range<u64> = 200..1_500;
const BRIEF_DOWNTIME_MS: u64 = 1;

fn restart_before_the_replies(mut cluster: Cluster, crash_ms: u64) -> Schedule {
    let client = cluster.nodes[0];
    // Even a reply from the very start of the run arrives after the restart.
    let delay_ms = crash_ms + cluster.random.random_range(5..600);
    cluster.timeline.at_ms(0).delay_link_for(server(), client, delay_ms, crash_ms);
    cluster.timeline.at_ms(crash_ms).crash_for(client, BRIEF_DOWNTIME_MS);
    // The requests of the new boot are lost for a while, so that the old replies come first.
    if cluster.random.random_bool(0.5) {
        cluster.timeline.at_ms(crash_ms).block_for(&[client], &[server()], delay_ms);
    }
    ask_each(&mut cluster, Ask::Now, Spread { times: 30, period_ms: crash_ms..crash_ms + delay_ms + 100 });
    end_faults_at_ms(cluster, crash_ms + delay_ms + 100)
}

/// All clients commit, a few milliseconds apart. Finds clients that answer before their timestamp has certainly passed,
/// or long after.
pub fn commits(draw: &mut Draw) -> Schedule {
    let mut cluster = new_cluster(draw, SEVERAL_CLIENTS, Clocks::Drifting);
    ask_each(&mut cluster, Ask::Commit, Spread { times: 3, period_ms: 0..BOOTED_MS });
    let from_ms = cluster.random.random_range(SYNC_MS..SYNC_MS + 1_000);
    ask_each(&mut cluster, Ask::Commit, Spread { times: 100, period_ms: from_ms..from_ms + 200 });
    end_faults_at_ms(cluster, 0)
}

/// One client commits without the server. Its interval is wide, and those of the others are narrow. Finds a commit wait
/// that ignores the width, and clients that refuse to commit.
pub fn commits_in_a_partition(draw: &mut Draw) -> Schedule {
    let mut cluster = new_cluster(draw, SEVERAL_CLIENTS, Clocks::Drifting);
    let over_ms = SYNCED_MS + cluster.random.pick(&[3_000, 12_000]);
    ask_each(&mut cluster, Ask::Now, Spread { times: 2, period_ms: SYNC_MS..SYNCED_MS });
    let client = cluster.any_node();
    cluster.timeline.at_ms(SYNCED_MS).isolate_for(client, over_ms - SYNCED_MS);
    // The interval is wide by then, and each commit is due before the partition ends: the allowed width stays below
    // 400 ms, and a commit may take twice that.
    ask_each(&mut cluster, Ask::Commit, Spread { times: 100, period_ms: over_ms - 2_000..over_ms - 1_400 });
    end_faults_at_ms(cluster, over_ms)
}

/// Requests of both kinds, while the network is bad and nodes restart. Finds mistakes that need several faults at once.
pub fn everything(draw: &mut Draw) -> Schedule {
    let mut cluster = new_cluster(draw, SEVERAL_CLIENTS, Clocks::Drifting);
    let mut over_ms = SYNCED_MS;
    for _ in 0..cluster.random.random_range(2..=5) {
        let at_ms = cluster.random.random_range(BOOTED_MS..2 * SYNCED_MS);
        let until_ms = if cluster.random.random_bool(0.5) {
            network_fault(&mut cluster, at_ms)
        } else {
            restart_any_node(&mut cluster, at_ms)
        };
        over_ms = over_ms.max(until_ms);
    }
    ask_each(&mut cluster, Ask::Now, Spread { times: 20, period_ms: 0..over_ms });
    ask_each(&mut cluster, Ask::Commit, Spread { times: 20, period_ms: 0..over_ms + SYNC_MS + 1_000 });
    end_faults_at_ms(cluster, over_ms)
}
