//! The recorded runs in `lessons/plays/recorded` show what the reference solutions do, and nothing else.
//!
//! After a change that alters a run:
//! `cargo --config "env.FAULTLINES_RECORD='1'" test -p ch01-solutions --test examples`.

#![cfg(all(feature = "fallacies", feature = "flaky_rpc", feature = "chatty_reads", feature = "moving_targets"))]

use std::fs;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex};

use async_trait::async_trait;
use ch01::flaky_rpc::{Attempt, CallError, Charge, IdempotencyKey, Policy, Receipt, Reply};
use ch01::flaky_rpc::{RpcClient, Transport, TransportError};
use ch01::{chatty_reads, fallacies, flaky_rpc, moving_targets};
use ch01_solutions::chatty_reads::CachingReader;
use ch01_solutions::flaky_rpc::Client;
use ch01_solutions::moving_targets::Balancer;
use harness::Random;
use rand::RngExt;

// An example of `fallacies` shows the program as it is at the end of its stage.
#[path = "../../../harness/ch01/src/fallacies/specimens/stages/latency.rs"]
mod latency;
#[path = "../../../harness/ch01/src/fallacies/specimens/stages/secure.rs"]
mod secure;
#[path = "../../../harness/ch01/src/fallacies/specimens/stages/topology.rs"]
mod topology;

/// Makes the run of the example with this name.
type Record = fn(&str) -> Option<String>;

/// Each example: its exercise, its name, and the code that runs in it.
const EXAMPLES: [(&str, &str, Record); 12] = [
    ("fallacies", "a_batch_and_a_cache", fallacies::example::<latency::Client>),
    ("fallacies", "an_impostor", fallacies::example::<secure::Client>),
    ("fallacies", "a_dead_server", fallacies::example::<topology::Client>),
    ("flaky_rpc", "a_lost_request", flaky_rpc::example::<Client>),
    ("flaky_rpc", "a_lost_reply_and_a_new_key", flaky_rpc::example::<NewKeyPerAttempt>),
    ("flaky_rpc", "a_lost_reply_and_the_same_key", flaky_rpc::example::<Client>),
    ("chatty_reads", "a_cached_answer", chatty_reads::example::<CachingReader>),
    ("chatty_reads", "shared_round_trips", chatty_reads::example::<CachingReader>),
    ("chatty_reads", "an_overtaken_read", chatty_reads::example::<CachingReader>),
    ("moving_targets", "a_release", moving_targets::example::<Balancer>),
    ("moving_targets", "a_slow_instance", moving_targets::example::<Balancer>),
    ("moving_targets", "an_ejection", moving_targets::example::<Balancer>),
];

/// The solution with the bug of the mutant `new_key_per_attempt`. Only `prove` can compile the mutant itself.
struct NewKeyPerAttempt(Client);

#[async_trait]
impl RpcClient for NewKeyPerAttempt {
    fn new(transport: Arc<dyn Transport>, policy: Policy, random: Random) -> Self {
        let transport = Arc::new(ReplacesKeys { transport, random: Mutex::new(random.clone()) });
        NewKeyPerAttempt(Client::new(transport, policy, random))
    }

    async fn call(&self, charge: Charge) -> Result<Receipt, CallError> {
        self.0.call(charge).await
    }
}

/// Sends each attempt with a new key.
struct ReplacesKeys {
    transport: Arc<dyn Transport>,
    random: Mutex<Random>,
}

#[async_trait]
impl Transport for ReplacesKeys {
    async fn send(&self, attempt: Attempt) -> Result<Reply, TransportError> {
        let bits: u128 = self.random.lock().unwrap().random();
        let key = IdempotencyKey(format!("{bits:032x}"));
        let reply = self.transport.send(Attempt { key, charge: attempt.charge }).await?;
        Ok(Reply { answers: attempt.key, ..reply })
    }
}

fn entries(folder: &Path) -> impl Iterator<Item = PathBuf> + use<> {
    fs::read_dir(folder).expect("it is a folder").map(|entry| entry.expect("it can be read").path())
}

#[test]
fn the_recorded_runs_are_the_ones_that_the_code_makes() {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../lessons/plays/recorded");
    let mut paths = Vec::new();
    for (id, name, record) in EXAMPLES {
        let path = folder.join(id).join(format!("{name}.json"));
        // Each event and message gets a line, so that a diff shows what has changed.
        let run = record(name).expect("the exercise has this example").replace("},{", "},\n{") + "\n";
        if std::env::var_os("FAULTLINES_RECORD").is_some() {
            fs::create_dir_all(folder.join(id)).expect("the lessons can be written");
            fs::write(&path, &run).expect("the lessons can be written");
        }
        assert!(
            fs::read_to_string(&path).is_ok_and(|recorded| recorded == run),
            "{} is not the run that the code makes. If the run was meant to change, record it with \
             `cargo --config \"env.FAULTLINES_RECORD='1'\" test -p ch01-solutions --test examples`, and \
             reread its steps in lessons/plays/{id}.toml.",
            path.display()
        );
        paths.push(path);
    }
    let files = entries(&folder).filter(|path| path.is_dir()).flat_map(|exercise| entries(&exercise));
    for path in files.filter(|path| path.extension().is_some_and(|extension| extension == "json")) {
        assert!(paths.contains(&path), "{} is not in `EXAMPLES`, so nothing keeps it true", path.display());
    }
}
