//! Which [short runs](tell::short_run) the contract allows.

use harness::processes::{Fact, History, Tally, TimedFact};

use super::super::contract::{Command, Request};
use super::feed::{Feed, Notices};
use super::protocol::Input;
use super::{Clients, Watching};

/// Whether this stage allows the run. Nothing fails in stage 1.
pub fn allows(history: &History<Watching>, stage: usize) -> bool {
    // The playground always judges progress notices, but before stage 3 a run has to fail without them.
    let fails_in_its_stage = || stage >= 3 || history.keeps(Feed::new(Notices::Ignored)).is_err();
    stage >= 2 && has_valid_requests(history) && fails_in_its_stage()
}

fn has_valid_requests(history: &History<Watching>) -> bool {
    let mut clients = Clients::default();
    history.facts.iter().all(|observed| {
        let is_valid = may_happen(&clients, observed);
        clients.see(observed);
        is_valid
    })
}

/// A compaction ends before its own entry. A watch begins when there is none, and not before the end of a reported gap.
fn may_happen(clients: &Clients, observed: &TimedFact<Watching>) -> bool {
    match observed.fact {
        Fact::Request(Input::Commit(Command::Compact { through })) => through <= clients.last,
        Fact::Request(Input::Request(Request::Watch { after, .. })) => {
            let application = clients.applications.get(&observed.node).copied().unwrap_or_default();
            !application.is_watching && after >= application.last_gap
        }
        _ => true,
    }
}
