//! A `Hash` that is written by hand.
//!
//! A search takes two states with the same hash for one. No check can tell that a field was left out, because a node need
//! not be `PartialEq`.

use super::{begins_with, tokens, without_tests};

/// How far the parameters of a function are looked for.
const MAX_HEADER_TOKENS: usize = 40;

/// Whether `source` implements the method of `Hash`, under whatever name it has imported the trait.
pub fn has_hand_written_hash(source: &str) -> bool {
    let code = without_tests(&tokens(source));
    let is_method = |at: usize| {
        let mut parameters =
            code[at..].iter().take(MAX_HEADER_TOKENS).map(|token| token.text).skip_while(|text| *text != "(").take(3);
        parameters.any(|text| text == "self")
    };
    (0..code.len()).any(|at| begins_with(&code[at..], &["fn", "hash", "<"]) && is_method(at))
}

#[cfg(test)]
mod tests {
    use super::*;

    const METHOD: &str = "{ fn hash<H: Hasher>(&self, state: &mut H) {} }";

    #[test]
    fn a_hash_that_is_written_by_hand_is_found() {
        for head in ["impl Hash for Node", "impl<T: Hash> std::hash::Hash for Log<T>", "impl Renamed for Node"] {
            assert!(has_hand_written_hash(&format!("{head} {METHOD}")), "{head}");
        }
    }

    #[test]
    fn a_derived_one_is_not_and_neither_is_one_in_a_test_or_a_function_of_that_name() {
        for source in [
            &format!("#[derive(Hash)] struct Node; // impl Hash for Node {METHOD}"),
            &format!("#[cfg(test)] impl Hash for Node {METHOD}"),
            "fn hash<T: Hash>(value: &T) -> u64 { 0 } impl Tree { fn hash(&self) -> u64 { 0 } }",
        ] {
            assert!(!has_hand_written_hash(source), "{source}");
        }
    }
}
