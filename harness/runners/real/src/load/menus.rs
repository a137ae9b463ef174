//! The load test of an exercise that is not a key-value store: sends random requests to real processes, kills some of
//! them, and checks the history against the exercise's promises.
//!
//! A node's *menu* is the list of requests that can be sent to it.
//!
//! Real nodes have no global order of events. Each node reports its facts with a time that is later than the times of
//! all their causes. Sorted by this time, the facts are a run that the simulator could have made, except for the times.
//! So promises that are [timed](harness::processes::real::RealRunSpec::timed) are left out.

use std::time::Duration;

use harness::exercise::Titles;
use harness::processes::real::{Client, RealFact, RealRunSpec, TimedRealFact};
use rand::RngExt;
use rand::seq::IndexedRandom;
use render::explain::plural;
use report::run::{Load, Options};
use report::{Style, Text};
use runtime::panics;
use sim::NodeId;
use tokio::time::Instant;

use super::charts::{self, LoadTime};
use super::kills::Kills;
use super::{Progress, Verdict};
use crate::cluster::Cluster;
use crate::error::RunError;
use crate::screen;
use crate::session::Session;

/// The number of menu items that a load chooses, however long it is. Menus and checks are designed for the short runs
/// that a person steers.
const REQUESTS: u32 = 100;

/// How long nodes are listened to after the last request and the last kill.
const SETTLE_TIME: Duration = Duration::from_secs(1);

/// Runs the load and shows the result. Returns whether it has passed.
pub async fn run_menu_load(
    cluster: &mut Cluster,
    client: Box<dyn Client>,
    spec: &RealRunSpec,
    load: Load,
    options: &Options,
) -> Result<bool, RunError> {
    if cluster.nodes().all(|node| client.menu(node).is_empty()) {
        let words =
            "these nodes take no requests, so there is no load. Leave out --load, kill one, and watch the others.";
        return Ok(Verdict::Undecided(words.to_owned()).show());
    }
    let mut session = Session::unrecorded(client);
    let mut kills = Kills::new(cluster, load);
    let nodes = cluster.nodes().count();
    let limits = session.client.limits();
    screen::paragraph(&format!("{nodes} nodes get requests from their menus for {} s.", load.seconds));
    if !kills.are_allowed() {
        screen::paragraph(&format!("No node is killed. {limits}"));
    }
    let mut history = send_requests(cluster, &mut session, &mut kills, load).await?;
    history.sort_by_key(|fact| fact.at_us);
    let times =
        |wanted: fn(&RealFact) -> bool| history.iter().filter(move |one| wanted(&one.sight)).map(|one| one.at_us);
    let request_times_us = times(|sight| matches!(sight, RealFact::Request(_)));
    let output_times_us = times(|sight| matches!(sight, RealFact::Output(_)));
    let totals = format!(
        "{}, {}, {}",
        plural(request_times_us.clone().count() as u64, "request"),
        plural(output_times_us.clone().count() as u64, "output"),
        kills.describe()
    );
    let time = LoadTime::new(0, cluster.now_us());
    let chart_of = |time: LoadTime| {
        charts::throughput(vec![
            time.rate("asked", request_times_us.clone()),
            time.rate("told", output_times_us.clone()),
        ])
    };
    charts::show(chart_of, time, &kills.times_us(time.until_us), &options.folder)?;
    Ok(check_history(&*session.client, &spec.timed, spec.titles, &history, &totals).show())
}

/// Makes the requests, and returns everything that is observed during the load.
async fn send_requests(
    cluster: &mut Cluster,
    session: &mut Session,
    kills: &mut Kills,
    load: Load,
) -> Result<Vec<TimedRealFact>, RunError> {
    let mut history = Vec::new();
    let mut random = crate::machine::random();
    let mut progress = Progress::new();
    let mut chosen = 0;
    let begun = Instant::now();
    let mut last = Instant::now();
    while last.elapsed() < SETTLE_TIME {
        if kills.kill_if_due(cluster)? {
            last = Instant::now();
        }
        let has_menu = |node: &NodeId| cluster.is_up(*node) && !session.client.menu(*node).is_empty();
        if chosen < REQUESTS
            && begun.elapsed() > Duration::from_secs(load.seconds) * chosen / REQUESTS
            && let Some(node) = cluster.nodes().filter(has_menu).collect::<Vec<_>>().choose(&mut random)
        {
            let item = random.random_range(0..session.client.menu(*node).len());
            session.choose(*node, item, cluster.now_us() / 1_000);
            chosen += 1;
        }
        session.send_due_requests(cluster, false)?;
        let facts = super::tick(cluster).await?;
        facts.iter().for_each(|fact| session.observe(fact));
        history.extend(facts);
        progress.print_if_due(|| kills.describe());
    }
    // A fact may arrive before its causes. Once the nodes are dead, all their facts have arrived.
    cluster.nodes().for_each(|node| cluster.kill(node, None));
    while !cluster.nodes().all(|node| cluster.stays_down(node)) {
        history.extend(super::tick(cluster).await?);
    }
    Ok(history)
}

fn check_history(
    client: &dyn Client,
    timing_promises: &[&str],
    titles: Titles,
    history: &[TimedRealFact],
    totals: &str,
) -> Verdict {
    let (Some(verdicts), _) = panics::watch(|| client.judge(history, timing_promises)) else {
        return Verdict::Undecided(format!("this run is too large for the checkers ({totals}). Try fewer --kills."));
    };
    let mut story = Text::default();
    for (name, verdict) in &verdicts {
        let Err(violation) = verdict else { continue };
        story.line().push(Style::Bad, titles.of(name));
        story.line().push(Style::Plain, format!("  {}", violation.happened));
        story.line().push(Style::Dim, "  expected  ").push(Style::Plain, &violation.expected);
        story.line().push(Style::Dim, "  actual    ").push(Style::Plain, truncate_middle(&violation.actual));
    }
    let broken = verdicts.iter().filter(|(_, verdict)| verdict.is_err()).count();
    if broken > 0 {
        return Verdict::Violated(
            format!("{broken} of {} ({totals}).", plural(verdicts.len() as u64, "promise")),
            story,
        );
    }
    let judged = Vec::from_iter(verdicts.iter().map(|(name, _)| *name));
    let untested = Vec::from_iter(client.required_promises().into_iter().filter(|name| !judged.contains(name)));
    if !untested.is_empty() {
        show_promises(titles, "Judged, and not broken", &judged);
        show_promises(titles, "Not tested", &untested);
        return Verdict::Undecided(format!(
            "this run has not tested {} ({totals}). Real processes show only their requests and outputs, and have no \
             deadlines. `cargo test` tests every promise.",
            plural(untested.len() as u64, "promise")
        ));
    }
    if verdicts.is_empty() {
        return Verdict::Undecided(format!("no promise can be judged by this run ({totals}). Try fewer --kills."));
    }
    if !history.iter().any(|fact| matches!(fact.sight, RealFact::Output(_))) {
        return Verdict::Undecided(format!(
            "no node has produced any output, so there is nothing to judge ({totals})."
        ));
    }
    show_promises(titles, "Judged", &judged);
    show_promises(titles, "Not judged, because only the simulator knows exact times", timing_promises);
    Verdict::Holds(format!("nothing that was seen breaks one of these promises ({totals})."))
}

fn show_promises(titles: Titles, heading: &str, names: &[&str]) {
    if !names.is_empty() {
        let lines: String = names.iter().map(|name| format!("\n  {}", titles.of(name))).collect();
        screen::paragraph(&format!("{heading}:{lines}"));
    }
}

/// The beginning and the end of a long text. Checks list everything that they have seen, which is far more in a load
/// than in a schedule. The difference usually comes first or last.
fn truncate_middle(text: &str) -> String {
    const KEPT: usize = 160;
    let letters: Vec<char> = text.chars().collect();
    if letters.len() <= 3 * KEPT {
        return text.to_owned();
    }
    format!("{} … {}", String::from_iter(&letters[..KEPT]), String::from_iter(&letters[letters.len() - KEPT..]))
}
