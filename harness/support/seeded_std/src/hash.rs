//! [`std::hash`], with hashers that follow from the seed.

pub use std::hash::*;

use sim::hashing;

/// Like [`std::hash::DefaultHasher`]: its values are the same within one build of a program, but not in another.
#[derive(Clone, Debug)]
pub struct DefaultHasher(std::hash::DefaultHasher);

impl DefaultHasher {
    /// A hasher that is the same as all others from this function, in this build.
    pub fn new() -> Self {
        hashing::build().map_or_else(|| DefaultHasher(std::hash::DefaultHasher::new()), DefaultHasher::with_key)
    }

    fn with_key(key: u64) -> Self {
        let mut hasher = std::hash::DefaultHasher::new();
        hasher.write_u64(key);
        DefaultHasher(hasher)
    }
}

impl Default for DefaultHasher {
    fn default() -> Self {
        DefaultHasher::new()
    }
}

impl Hasher for DefaultHasher {
    fn write(&mut self, bytes: &[u8]) {
        self.0.write(bytes);
    }

    fn finish(&self) -> u64 {
        self.0.finish()
    }
}

/// Like [`std::hash::RandomState`]: each one makes hashers with a key of its own.
#[derive(Clone, Debug)]
pub struct RandomState {
    key: u64,
}

impl RandomState {
    /// Draws a new key.
    pub fn new() -> Self {
        RandomState { key: hashing::draw_key() }
    }
}

impl Default for RandomState {
    fn default() -> Self {
        RandomState::new()
    }
}

impl BuildHasher for RandomState {
    type Hasher = DefaultHasher;

    fn build_hasher(&self) -> DefaultHasher {
        DefaultHasher::with_key(self.key)
    }
}
