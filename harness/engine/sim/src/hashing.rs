//! The randomness behind the hash tables and hashers of the code under test.
//!
//! Rust's own `HashMap` takes a random key from the operating system, so its order differs from run to run. A learner's
//! crate has the tables of `seeded_std` instead, which ask this module. Whoever calls the learner's code first
//! [enters](Hashing::enter) the hashing of the simulated process that the code belongs to.

use std::cell::Cell;

use crate::choice::{Seed, mix};

/// How one simulated process hashes. The default is in force while no process is entered.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Hashing {
    /// Decides the order of all its hash tables.
    salt: u64,
    /// The position in its sequence of random keys.
    position: u64,
    /// Stands for the Rust release that has built it. With 0, `DefaultHasher` is that of the standard library.
    build: u64,
}

thread_local! {
    static CURRENT: Cell<Hashing> = const { Cell::new(Hashing { salt: 0, position: 0, build: 0 }) };
}

impl Hashing {
    /// The hashing of a process with this seed. All such processes have the same `DefaultHasher`, as copies of one
    /// program do.
    pub fn new(seed: Seed) -> Self {
        let salt = mix(seed.seed() ^ 0x6861_7368_696e_6721);
        Hashing { salt, position: mix(salt), build: 0 }
    }

    /// The hashing of a further process, which another Rust release has built. So even its `DefaultHasher` is its own.
    pub fn of_another_build() -> Self {
        Hashing { build: draw_key().max(1), ..Hashing::new(Seed::new(draw_key())) }
    }

    /// The hashing of the running code.
    pub fn current() -> Self {
        CURRENT.get()
    }

    /// The hashing of the running code, to be continued in another operating system process. The keys that are drawn
    /// here from now on are not drawn there.
    pub fn hand_over() -> Self {
        let current = CURRENT.get();
        CURRENT.set(Hashing { position: mix(!current.position), ..current });
        current
    }

    /// Applies to the code that runs on this thread until the result is dropped.
    pub fn enter(&mut self) -> Entered<'_> {
        Entered { outer: CURRENT.replace(*self), own: self }
    }

    /// Encodes it for a pipe.
    pub fn to_bytes(self) -> [[u8; 8]; 3] {
        [self.salt, self.position, self.build].map(u64::to_le_bytes)
    }

    /// Decodes [its bytes](Hashing::to_bytes).
    pub fn from_bytes(bytes: [[u8; 8]; 3]) -> Self {
        let [salt, position, build] = bytes.map(u64::from_le_bytes);
        Hashing { salt, position, build }
    }
}

/// A [`Hashing`] that is in force.
#[must_use = "it applies only until this is dropped"]
pub struct Entered<'a> {
    own: &'a mut Hashing,
    outer: Hashing,
}

impl Drop for Entered<'_> {
    fn drop(&mut self) {
        *self.own = CURRENT.replace(self.outer);
    }
}

/// The number that decides the order of hash tables in the running code.
pub fn salt() -> u64 {
    CURRENT.get().salt
}

/// What `DefaultHasher` hashes before anything else, if the running code is [another build](Hashing::of_another_build).
pub fn build() -> Option<u64> {
    let build = CURRENT.get().build;
    (build != 0).then_some(build)
}

/// The key of a new `RandomState`.
pub fn draw_key() -> u64 {
    let mut current = CURRENT.get();
    current.position = current.position.wrapping_add(1);
    CURRENT.set(current);
    mix(current.position)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_process_goes_on_where_it_was_whatever_others_have_drawn() {
        let mut alone = Hashing::new(Seed::new(1));
        let mut interrupted = alone;
        let draw = |hashing: &mut Hashing| {
            let _entered = hashing.enter();
            (salt(), draw_key())
        };
        let expected = [draw(&mut alone), draw(&mut alone)];
        let first = draw(&mut interrupted);
        let other = draw(&mut Hashing::new(Seed::new(2)));
        assert_eq!([first, draw(&mut interrupted)], expected);
        assert!(other.0 != first.0 && expected[0].1 != expected[1].1);
        assert_eq!(Hashing::current(), Hashing::default());
    }

    #[test]
    fn two_workers_share_the_order_of_their_tables_but_not_their_keys() {
        let mut run = Hashing::new(Seed::new(1));
        let expected = run;
        let _entered = run.enter();
        let first = Hashing::from_bytes(Hashing::hand_over().to_bytes());
        let second = Hashing::hand_over();
        assert_eq!(first, expected);
        assert!(first.salt == second.salt && first.position != second.position);
    }
}
