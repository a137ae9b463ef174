//! A model of the view service: its state, and the views that it may announce to a server.
//!
//! The state follows from the facts of a run: a view begins when the first server hears of it. So schedules, searches
//! and rules all share one definition of the legal views. `Fact::Request` is an input to a server, and `Fact::Shows` is
//! its observable state, which first appears when it boots.

use std::collections::BTreeMap;

use harness::NodeId;
use harness::processes::Fact;

use super::{Ready, Replicating};
use crate::primary_backup::contract::{Input, View};

/// The view service's record of a server that is up.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
struct Server {
    /// How many views had begun when the server booted. It never hears of those views.
    missed: usize,
    /// The greatest number of a view that the server has heard of since its boot; 0 if there is no such view.
    heard: u64,
}

/// The state of the view service.
#[derive(Clone, Default, PartialEq, Eq, Hash)]
pub struct ViewService {
    /// All views that have begun, in order.
    pub views: Vec<View>,
    /// Whether the primary has been ready in the latest view.
    pub is_ready: bool,
    /// The primary and the backup of the latest view, unless they have crashed.
    intact: Vec<NodeId>,
    up: BTreeMap<NodeId, Server>,
}

impl ViewService {
    /// Records a fact.
    pub fn see(&mut self, node: NodeId, fact: &Fact<Replicating>) {
        match fact {
            Fact::Request(Input::View(view)) => {
                if self.latest().is_none_or(|latest| latest.number < view.number) {
                    self.begin(*view);
                }
                self.up.entry(node).and_modify(|server| server.heard = server.heard.max(view.number));
            }
            Fact::Shows(Ready(number)) => {
                self.up.entry(node).or_insert(Server { missed: self.views.len(), heard: 0 });
                self.is_ready |= self.latest().is_some_and(|view| view.primary == node && Some(view.number) == *number);
            }
            Fact::Crashed => {
                self.up.remove(&node);
                self.intact.retain(|other| *other != node);
            }
            _ => {}
        }
    }

    fn begin(&mut self, view: View) {
        // A view that was sent to a paused server leaves the history if that server crashes. It then seems to begin
        // later, when its primary may have crashed.
        let primary = Some(view.primary).filter(|primary| self.views.is_empty() || self.is_intact(*primary));
        self.intact = primary.into_iter().chain(view.backup).filter(|node| self.is_up(*node)).collect();
        self.is_ready = false;
        self.views.push(view);
        if primary.is_none() {
            self.up.entry(view.primary).and_modify(|server| server.missed = self.views.len());
        }
    }

    /// The latest view that has begun.
    pub fn latest(&self) -> Option<View> {
        self.views.last().copied()
    }

    /// Whether this server is up.
    pub fn is_up(&self, node: NodeId) -> bool {
        self.up.contains_key(&node)
    }

    /// Whether this server has a role in the latest view, and has not crashed since the view began.
    pub fn is_intact(&self, node: NodeId) -> bool {
        self.intact.contains(&node)
    }

    /// The latest view that this server has heard of since its boot.
    pub fn heard(&self, node: NodeId) -> Option<View> {
        let number = self.up.get(&node)?.heard;
        self.views.iter().rfind(|view| view.number == number).copied()
    }

    /// The backup, if it may take over now.
    pub fn successor(&self) -> Option<NodeId> {
        self.latest()?.backup.filter(|backup| self.is_ready && self.is_intact(*backup))
    }

    /// The latest view, if its primary and its backup have heard of it and not crashed.
    pub fn stable(&self) -> Option<View> {
        let knows = |view: &View, node| self.is_intact(node) && self.up[&node].heard == view.number;
        self.latest().filter(|view| knows(view, view.primary) && view.backup.is_none_or(|backup| knows(view, backup)))
    }

    /// Whether the contract allows that this server hears of this view now. The view may be a new one.
    pub fn may_announce(&self, node: NodeId, view: View) -> bool {
        let Some(server) = self.up.get(&node) else { return false };
        if let Some(index) = self.views.iter().rposition(|begun| *begun == view) {
            return index >= server.missed;
        }
        let follows = self.latest().map_or(view.number == 1 && view.primary == node, |latest| {
            let stays = view.primary == latest.primary && self.is_intact(view.primary);
            view.number > latest.number && (stays || self.successor() == Some(view.primary))
        });
        follows && view.backup.is_none_or(|backup| backup != view.primary && self.is_up(backup))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The service in view 1, its two servers, that view, and the view in which the backup takes over.
    fn in_the_first_view() -> (ViewService, [NodeId; 2], View, View) {
        let [n1, n2] = [0, 1].map(NodeId::new);
        let first = View { number: 1, primary: n1, backup: Some(n2) };
        let mut service = ViewService::default();
        service.see(n1, &Fact::Shows(Ready(None)));
        service.see(n2, &Fact::Shows(Ready(None)));
        assert!(service.may_announce(n1, first) && !service.may_announce(n2, first));
        service.see(n1, &Fact::Request(Input::View(first)));
        (service, [n1, n2], first, View { number: 2, primary: n2, backup: None })
    }

    #[test]
    fn the_backup_takes_over_only_after_the_primary_was_ready_in_this_view() {
        let (mut service, [n1, n2], first, takeover) = in_the_first_view();
        service.see(n1, &Fact::Shows(Ready(Some(7))));
        service.see(n2, &Fact::Shows(Ready(Some(1))));
        assert!(!service.may_announce(n2, takeover));
        assert!(service.may_announce(n2, View { number: 2, ..first }));
        service.see(n1, &Fact::Shows(Ready(Some(1))));
        service.see(n1, &Fact::Crashed);
        assert!(service.may_announce(n2, takeover));
        assert!(!service.may_announce(n2, View { number: 2, ..first }));
    }

    #[test]
    fn a_restarted_server_has_no_role_and_hears_of_no_earlier_view() {
        let (mut service, [n1, n2], first, takeover) = in_the_first_view();
        service.see(n1, &Fact::Shows(Ready(Some(1))));
        service.see(n2, &Fact::Crashed);
        service.see(n2, &Fact::Shows(Ready(None)));
        assert!(!service.may_announce(n2, first) && !service.may_announce(n2, takeover));
        assert!(service.may_announce(n2, View { number: 2, ..first }));
    }
}
