//! The editions of the problems.

use std::fmt;
use std::str::FromStr;

/// A way to draw problems from a seed. A seed gives the same problems for as long as the edition is the same.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Edition {
    /// Each problem defeats the most tempting wrong rule of its kind.
    First,
    /// Each problem needs every rule of its kind, and the students of one sheet get the same case.
    Second,
}

impl Edition {
    /// The edition for new sheets.
    pub const LATEST: Edition = Edition::Second;
}

impl fmt::Display for Edition {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Edition::First => "1",
            Edition::Second => "2",
        })
    }
}

impl FromStr for Edition {
    type Err = UnknownEdition;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        match text {
            "1" => Ok(Edition::First),
            "2" => Ok(Edition::Second),
            _ => Err(UnknownEdition(text.to_owned())),
        }
    }
}

/// A text that is not the number of an edition.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct UnknownEdition(String);

impl fmt::Display for UnknownEdition {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "there is no edition `{}` of the problems. Choose 1 or 2", self.0)
    }
}

impl std::error::Error for UnknownEdition {}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_edition_is_read_from_its_number_and_from_nothing_else() {
        for (edition, number) in [(Edition::First, "1"), (Edition::Second, "2")] {
            assert_eq!(edition.to_string(), number);
            assert_eq!(number.parse(), Ok(edition));
        }
        let error = "3".parse::<Edition>().unwrap_err();
        assert_eq!(error.to_string(), "there is no edition `3` of the problems. Choose 1 or 2");
    }
}
