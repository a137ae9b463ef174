//! A placement as the promises use it.
//!
//! The promises ask about hundreds of keys at a time and name them by their numbers. So a placement in another process
//! is not asked once for every key.

use std::cell::RefCell;

use sim::hashing::Hashing;
use sim::{heartbeat, narration};

use super::keys::Keys;
use crate::consistent_hashing::contract::{Member, Placement};

/// Makes a placement without members.
pub type Make = fn() -> Box<dyn Instance>;

/// A call with its result, by which a violation names it. A key is given by its position among the keys of the test case.
#[derive(Hash)]
pub enum Answered<'a> {
    /// A call of [`Placement::replicas`].
    Replicas { nth: usize, count: usize, members: &'a [Member] },
    /// A call of [`Placement::assign`].
    Assign { chosen: &'a [usize], slack_percent: u32, members: &'a [Member] },
}

/// A placement of some fleet.
pub trait Instance {
    /// See [`Placement::join`].
    fn join(&mut self, member: Member, weight: u32);

    /// See [`Placement::leave`].
    fn leave(&mut self, member: Member);

    /// The members that hold the replicas of the keys at the `chosen` positions. See [`Placement::replicas`].
    fn replicas_chosen(&self, keys: Keys, chosen: &[usize], count: usize) -> Vec<Vec<Member>>;

    /// The members that hold the replicas of each of these keys.
    fn replicas(&self, keys: Keys, count: usize) -> Vec<Vec<Member>> {
        self.replicas_chosen(keys, &Vec::from_iter(0..keys.count as usize), count)
    }

    /// Assigns only the keys at the `chosen` positions, in that order. See [`Placement::assign`].
    fn assign_chosen(&self, keys: Keys, chosen: &[usize], slack_percent: u32) -> Vec<Member>;

    /// See [`Placement::assign`].
    fn assign(&self, keys: Keys, slack_percent: u32) -> Vec<Member> {
        self.assign_chosen(keys, &Vec::from_iter(0..keys.count as usize), slack_percent)
    }
}

/// An instance on a machine of its own. Its hash tables have their own order, and its `DefaultHasher` is that of another
/// Rust release.
struct OnOwnMachine {
    instance: Box<dyn Instance>,
    hashing: RefCell<Hashing>,
}

/// Makes an instance that shares no hasher with any other.
pub fn on_own_machine(make: Make) -> Box<dyn Instance> {
    let mut hashing = Hashing::of_another_build();
    let entered = hashing.enter();
    let instance = make();
    drop(entered);
    Box::new(OnOwnMachine { instance, hashing: RefCell::new(hashing) })
}

impl Instance for OnOwnMachine {
    fn join(&mut self, member: Member, weight: u32) {
        let _entered = self.hashing.get_mut().enter();
        self.instance.join(member, weight);
    }

    fn leave(&mut self, member: Member) {
        let _entered = self.hashing.get_mut().enter();
        self.instance.leave(member);
    }

    fn replicas_chosen(&self, keys: Keys, chosen: &[usize], count: usize) -> Vec<Vec<Member>> {
        let mut hashing = self.hashing.borrow_mut();
        let _entered = hashing.enter();
        self.instance.replicas_chosen(keys, chosen, count)
    }

    fn assign_chosen(&self, keys: Keys, chosen: &[usize], slack_percent: u32) -> Vec<Member> {
        let mut hashing = self.hashing.borrow_mut();
        let _entered = hashing.enter();
        self.instance.assign_chosen(keys, chosen, slack_percent)
    }
}

// One case makes hundreds of calls. Without a heartbeat between them, slow code would seem to hang on a slow machine.
impl<P: Placement> Instance for P {
    fn join(&mut self, member: Member, weight: u32) {
        heartbeat::advance();
        narration::call(|| format!("join({member:?}, {weight})"), || Placement::join(self, member, weight));
    }

    fn leave(&mut self, member: Member) {
        heartbeat::advance();
        narration::call(|| format!("leave({member:?})"), || Placement::leave(self, member));
    }

    fn replicas_chosen(&self, keys: Keys, chosen: &[usize], count: usize) -> Vec<Vec<Member>> {
        let ask = |nth: &usize| {
            heartbeat::advance();
            let key = keys.name(keys.first + *nth as u32);
            let describe = || format!("replicas({key:?}, {count})");
            let members = narration::call(describe, || Placement::replicas(self, &key, count));
            narration::name_last_call(&Answered::Replicas { nth: *nth, count, members: &members });
            members
        };
        chosen.iter().map(ask).collect()
    }

    fn assign_chosen(&self, keys: Keys, chosen: &[usize], slack_percent: u32) -> Vec<Member> {
        heartbeat::advance();
        let names: Vec<_> = chosen.iter().map(|nth| keys.name(keys.first + *nth as u32)).collect();
        let describe = || format!("assign({} keys, {slack_percent})", names.len());
        let members = narration::call(describe, || Placement::assign(self, &names, slack_percent));
        narration::name_last_call(&Answered::Assign { chosen, slack_percent, members: &members });
        members
    }
}
