//! The nodes of an exercise as processes of the operating system: the implementation of `cargo xtask run`.
//!
//! A *store* is an exercise that implements a key-value store, which clients reach with the Redis protocol. A *load* is
//! a run of real processes in which generated clients send requests while nodes are killed. The client chooses the
//! messages of a liar. A `Place` has the role and the configuration of one node.
//!
//! One program is started once as the cluster, which starts it again for each incarnation of each node. It knows an
//! exercise only by its [`RealRunSpec`](harness::processes::real::RealRunSpec).
//!
//! In a node:
//!
//! - `node`: calls the learner's handlers and carries out their effects; `node::disk`: its file; `node::backlog`: the
//!   inputs that wait for the handlers; `node::timers`: its monotonic clock and timers.
//! - `node::gateway`: the contract's clients, which a store's node acts as on behalf of `redis` connections;
//!   `call`: what passes between the two.
//! - `links`: frames between nodes, over TCP.
//!
//! On the disk:
//!
//! - `files`: the folders of the nodes; `journal`: the format of a node's file; `marks`: whose file it is, and which
//!   request ids it knows of; `reservation`: the request numbers that a node may have used; `transcript`: what the
//!   console's client has done; `durable`: how a file is synced and replaced.
//!
//! Around the nodes:
//!
//! - `cluster`: starts, kills and restarts them, through `control`; `proxy`: loss and delay.
//! - `console`: a person as the client; `load`: clients that record a history, and its verdict. Both use `session`, the
//!   client of all exercises that are not stores.
//! - `screen`: what is shown. `machine`: the clock, chance and input of a real process.
//!
//! Start at [`main`], and then at `node`.
//!
//! The glossary in `ARCHITECTURE.md` defines the terms that the crates share.

mod call;
mod cluster;
mod console;
mod control;
mod durable;
mod error;
mod files;
mod journal;
mod links;
mod load;
mod machine;
mod marks;
mod node;
mod proxy;
mod redis;
mod reservation;
mod screen;
mod session;
mod transcript;

use std::process::ExitCode;

use harness::exercise::Exercise;
use harness::processes::Allow;
use harness::processes::real::{Place, RealRunSpec};
use render::explain::alternatives_in_words;
use report::run::Options;
use sim::NodeId;

use crate::cluster::Cluster;
use crate::error::RunError;
use crate::files::Members;
use crate::machine::{input, slack_ms};
use crate::proxy::LinkOrder;

/// The whole program. `find` looks up an exercise by name. See [`report::run`] for how it is called.
pub fn main(find: impl Fn(&str) -> Option<Exercise>) -> ExitCode {
    let spec = |name: &str| find(name).expect("the program was built for this exercise").real;
    let args: Vec<String> = std::env::args().skip(1).collect();
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build();
    let runtime = runtime.expect("the system has sockets and timers");
    let tasks = tokio::task::LocalSet::new();
    match &args.iter().map(String::as_str).collect::<Vec<_>>()[..] {
        ["node", exercise, _name] => tasks.block_on(&runtime, node::run(spec(exercise))),
        ["cluster", options] => {
            let options: Options = serde_json::from_str(options).expect("the command writes the options");
            let (status, words) = match tasks.block_on(&runtime, run(&options, spec(&options.exercise))) {
                Ok(has_passed) => return ExitCode::from(u8::from(!has_passed)),
                Err(RunError::Code(words)) => (1, words),
                Err(RunError::Setup(words)) => (2, words),
            };
            screen::paragraph(&words);
            ExitCode::from(status)
        }
        _ => {
            eprintln!("This program is started by `cargo xtask run`.");
            ExitCode::from(2)
        }
    }
}

/// Runs the cluster. Returns whether all went well.
async fn run(options: &Options, spec: RealRunSpec) -> Result<bool, RunError> {
    let typed = input();
    let make = spec.client.as_ref().expect("the command runs only what has nodes");
    let usual = make(None);
    let sizes = spec.store.map_or_else(|| sizes(&spec, &usual.places()), |store| store.sizes.to_vec());
    let nodes = size(options, &sizes)?;
    let places = match spec.store {
        Some(store) => (store.places)(nodes, slack_ms(options)),
        None => make(Some(nodes)).places(),
    };
    if options.loss_percent > 0 && !places.iter().all(|place| place.is_liar || place.allows.contains(&Allow::Loss)) {
        let id = &options.exercise;
        let limits = usual.limits();
        let source = if usual.is_project() { "simulation" } else { "contract" };
        return Err(RunError::Setup(format!("The {source} of `{id}` allows no loss. {limits}\n\nLeave out --loss.")));
    }
    let client = make(Some(places.len()));
    let may_lose_disks = places.iter().any(|place| place.allows.contains(&Allow::DiskLoss));
    let members = Members {
        nodes,
        sizes,
        stopped: stopped(options, nodes)?,
        is_store: spec.store.is_some(),
        may_lose_disks,
        is_project: client.is_project(),
    };
    let order = if client.has_ordered_links() { LinkOrder::Fifo } else { LinkOrder::Any };
    let mut cluster = Cluster::start(options, places, &members, order).await?;
    match (options.load, spec.store) {
        (Some(load), Some(store)) => load::run_store_load(&mut cluster, store.values, load, options).await,
        (Some(load), None) => load::run_menu_load(&mut cluster, client, &spec, load, options).await,
        (None, store) => console::run(&mut cluster, client, store, typed).await.map(|()| true),
    }
}

/// The possible numbers of nodes for an exercise that is not a store. Where nodes have roles, the contract fixes which
/// node has which.
fn sizes(spec: &RealRunSpec, usual: &[Place]) -> Vec<usize> {
    let are_alike = usual.iter().all(|place| place.role.is_empty() && !place.is_liar);
    if are_alike && usual.len() == 3 && !spec.is_never_five { vec![3, 5] } else { vec![usual.len()] }
}

/// The nodes that `--without` names.
fn stopped(options: &Options, nodes: usize) -> Result<Vec<NodeId>, RunError> {
    let all = || (0..nodes).map(NodeId::new);
    let find = |name: &String| {
        let unknown = || RunError::Setup(format!("--without names `{name}`, but the nodes are n1 to n{nodes}."));
        all().find(|node| node.to_string() == *name).ok_or_else(unknown)
    };
    let stopped = options.without.iter().map(find).collect::<Result<Vec<_>, _>>()?;
    if all().all(|node| stopped.contains(&node)) {
        return Err(RunError::Setup("--without names all nodes. Leave at least one to run.".to_owned()));
    }
    Ok(stopped)
}

fn size(options: &Options, sizes: &[usize]) -> Result<usize, RunError> {
    match options.nodes {
        None => Ok(sizes[0]),
        Some(nodes) if sizes.contains(&nodes) => Ok(nodes),
        Some(nodes) => Err(RunError::Setup(format!(
            "`{}` does not run with --nodes {nodes}, only with {}.",
            options.exercise,
            alternatives_in_words(sizes)
        ))),
    }
}
