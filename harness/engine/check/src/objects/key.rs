//! How a key is written in a request or a history.

use std::fmt;

/// Displays a key: as it is if it is one plain word, and otherwise in quotes.
///
/// Without quotes, a key with spaces reads like several commands, and an empty one is not seen at all.
pub fn quoted_key(key: impl fmt::Display) -> String {
    let key = key.to_string();
    let is_plain = !key.is_empty() && key.chars().all(|letter| letter.is_alphanumeric() || "_-./".contains(letter));
    if is_plain { key } else { format!("{key:?}") }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Model;
    use crate::objects::{Map, MapInput};

    #[test]
    fn only_a_plain_word_has_no_quotes() {
        let keys = ["x", "a/1", "01", "", "a ", "row=3;", "\"x\""];
        assert_eq!(keys.map(quoted_key).join(" "), r#"x a/1 01 "" "a " "row=3;" "\"x\"""#);
    }

    #[test]
    fn a_history_quotes_its_keys() {
        assert_eq!(Map.label(&MapInput::Get { key: "row 3".to_owned() }, None), r#"get "row 3""#);
    }
}
