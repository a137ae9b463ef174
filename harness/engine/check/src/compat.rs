//! The names that earlier releases had. Instructors' exercises may use them, so they keep compiling, without a warning.
//! Each is hidden from the documentation, and exported at the path that it had.

use crate::linearizability::Counterexample;

#[doc(hidden)]
impl Counterexample {
    pub fn in_words(&self) -> String {
        self.describe()
    }
}
