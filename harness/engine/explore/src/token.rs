//! A failing schedule as a short text.
//!
//! A schedule is a function of the seed, the check and the schedule's number. So a token does not spell out the faults.
//! It names these three, and the entries that were kept (for a generated value, the simplifications). What depends on
//! the code under test is spelled out: the crashes of a follow-up, and each number that was made smaller. A token also
//! has a digest of the schedule's [data](crate::data). The digest detects a token from another version of the course,
//! in which the same numbers may mean other faults.

use std::fmt;
use std::str::FromStr;

use intake::excerpt;
use report::token::{self as grammar, Crash, Lowered, Parts};
use sim::NodeId;
use sim::crash_point::CrashPoint;

/// `exercise/check@schedule`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Token {
    /// The exercise's id.
    pub exercise: String,
    /// The check's name.
    pub check: String,
    /// The schedule to run.
    pub schedule: RunId,
}

/// Names a schedule.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum RunId {
    /// A generated schedule: `seed.index.kept.digest`. `kept` is `all`, `none` or indices joined by `-`, where `3_7`
    /// stands for all from 3 to 7. The [numbers](crash_numbers) of added crashes follow `index`, each after a `-`.
    /// Numbers that were made smaller are a fifth part.
    Drawn {
        /// The seed of the run.
        seed: u64,
        /// The number of the schedule.
        index: u64,
        /// The crashes that are added as its last entries.
        crashes: Vec<CrashPoint>,
        /// The indices of the entries that were kept; `None` for all.
        kept: Option<Vec<usize>>,
        /// Identifies the schedule as it was generated.
        digest: u32,
        /// The numbers that were made smaller, in that order. An index counts among all entries, kept or not.
        lowered: Vec<Lowered>,
    },
    /// A schedule that is spelled out step by step: letters, digits and `-` after a `=`.
    Spelled(String),
}

impl Token {
    /// The token of the run that has the same numbers in this version, given the digest for a seed and an index. A
    /// token that spells out its run stays as it is.
    pub fn with_current_digest(&self, digest_of: impl FnOnce(u64, u64) -> u32) -> Token {
        let mut token = self.clone();
        if let RunId::Drawn { seed, index, digest, .. } = &mut token.schedule {
            *digest = digest_of(*seed, *index);
        }
        token
    }
}

/// Why a token can't be replayed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum TokenError {
    /// The text is not a token.
    Malformed(String),
    /// The token was made by another version of the course.
    OtherVersion,
    /// The token was given for a play, but its check has no nodes.
    NoNodes,
}

impl fmt::Display for TokenError {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            TokenError::Malformed(text) => {
                let text = excerpt(text);
                write!(
                    out,
                    "`{text}` is not a replay token. Copy it whole from the failure: exercise/check@1.2.3-4.5f6a7b8c"
                )
            }
            TokenError::NoNodes => out.write_str("this token does not belong to a promise about nodes"),
            TokenError::OtherVersion => out.write_str(
                "this token was made by another version of the course, whose schedules differ. Run the check again and \
                 use the token that it prints",
            ),
        }
    }
}

impl std::error::Error for TokenError {}

impl fmt::Display for Token {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "{}/{}@", self.exercise, self.check)?;
        let (seed, index, crashes, kept, digest, lowered) = match &self.schedule {
            RunId::Spelled(steps) => return write!(out, "={steps}"),
            RunId::Drawn { seed, index, crashes, kept, digest, lowered } => {
                (seed, index, crashes, kept, digest, lowered)
            }
        };
        let kept = match kept.as_deref() {
            None => "all".to_owned(),
            Some([]) => "none".to_owned(),
            Some(kept) => format_indices(kept),
        };
        let crashes: String = crash_numbers(crashes).iter().map(|number| format!("-{number}")).collect();
        write!(out, "{seed}.{index}{crashes}.{kept}.{digest:08x}")?;
        let mut lowered = lowered.iter().enumerate();
        lowered.try_for_each(|(nth, number)| write!(out, "{}{number}", if nth == 0 { '.' } else { '-' }))
    }
}

impl FromStr for Token {
    type Err = TokenError;

    fn from_str(text: &str) -> Result<Self, TokenError> {
        parse(text.trim()).ok_or_else(|| TokenError::Malformed(text.trim().to_owned()))
    }
}

fn parse(text: &str) -> Option<Token> {
    let Parts { exercise, check, schedule } = grammar::parse(text)?;
    let schedule = match schedule {
        grammar::Schedule::Spelled(steps) => RunId::Spelled(steps.to_owned()),
        grammar::Schedule::Drawn { seed, index, crashes, kept, digest, lowered } => RunId::Drawn {
            seed,
            index,
            crashes: crashes.into_iter().map(to_crash_point).collect(),
            kept,
            digest,
            lowered,
        },
    };
    Some(Token { exercise: exercise.to_owned(), check: check.to_owned(), schedule })
}

/// Three numbers for each crash: its node, its sync, and how many writes survive, in halves. A torn record is a half.
pub fn crash_numbers(crashes: &[CrashPoint]) -> Vec<u64> {
    let numbers = |it: &CrashPoint| [it.node.index() as u64, it.sync.into(), 2 * it.whole as u64 + u64::from(it.tears)];
    crashes.iter().flat_map(numbers).collect()
}

/// The crashes that have these [numbers](crash_numbers); `None` if there are none such.
pub fn crashes_of(numbers: &[u64]) -> Option<Vec<CrashPoint>> {
    Some(grammar::crashes(numbers)?.into_iter().map(to_crash_point).collect())
}

fn to_crash_point(Crash { node, sync, halves }: Crash) -> CrashPoint {
    CrashPoint { node: NodeId::new(node.into()), sync, whole: halves / 2, tears: halves % 2 == 1 }
}

fn format_indices(indices: &[usize]) -> String {
    let in_a_row = indices.chunk_by(|one, next| one + 1 == *next);
    let write = |row: &[usize]| match row {
        [first, _, .., last] => format!("{first}_{last}"),
        few => few.iter().map(usize::to_string).collect::<Vec<_>>().join("-"),
    };
    in_a_row.map(write).collect::<Vec<_>>().join("-")
}

#[cfg(test)]
mod tests {
    use proptest::collection::vec;
    use proptest::prelude::*;
    use proptest::sample::{Index, select};
    use proptest::test_runner::{RngAlgorithm, TestRng, TestRunner};

    use super::*;

    fn parse_indices(indices: &str) -> Option<Vec<usize>> {
        let RunId::Drawn { kept, .. } = parse(&format!("a/b@1.2.{indices}.00"))?.schedule else { return None };
        kept
    }

    fn for_all<S: Strategy>(values: S, test: impl Fn(S::Value)) {
        let random = TestRng::deterministic_rng(RngAlgorithm::ChaCha);
        let run = TestRunner::new_with_rng(ProptestConfig::with_cases(3_000), random).run(&values, |value| {
            test(value);
            Ok(())
        });
        run.unwrap_or_else(|failure| panic!("{failure}"));
    }

    fn any_token() -> impl Strategy<Value = Token> {
        let crash =
            any::<(u8, u32, usize)>().prop_map(|(node, sync, halves)| to_crash_point(Crash { node, sync, halves }));
        let kept = proptest::option::of(vec(prop_oneof![9 => 0..5_usize, 1 => 0..grammar::MAX_INDICES], 0..20));
        let lowered = (select(grammar::Quantity::ALL.to_vec()), any::<(usize, u64)>())
            .prop_map(|(what, (position, to))| Lowered { what, place: position, to });
        let drawn = (any::<(u64, u64, u32)>(), vec(crash, 0..3), kept, vec(lowered, 0..3)).prop_map(
            |((seed, index, digest), crashes, kept, lowered)| RunId::Drawn {
                seed,
                index,
                crashes,
                kept,
                digest,
                lowered,
            },
        );
        let spelled = vec(select(vec!["P", "q", "0", "z9", "-"]), 1..9).prop_map(|it| RunId::Spelled(it.concat()));
        prop_oneof![3 => drawn, 1 => spelled].prop_map(|schedule| Token {
            exercise: "raft".to_owned(),
            check: "it_holds".to_owned(),
            schedule,
        })
    }

    fn any_piece() -> impl Strategy<Value = String> {
        let pieces = vec!["", "/", "@", "=", ".", "-", "_", "+", " ", "0", "7", "all", "none", "18446744073709551615"];
        prop_oneof![
            12 => select(pieces).prop_map(str::to_owned),
            1 => any::<char>().prop_map(String::from),
            1 => Just("é".repeat(1_000)),
        ]
    }

    fn is_a_token_or_refused_briefly(text: &str) {
        match text.parse::<Token>() {
            Ok(token) => assert_eq!(token.to_string().parse(), Ok(token)),
            Err(error) => assert!(error.to_string().chars().count() < 2 * intake::EXCERPT_CHARS, "{error}"),
        }
    }

    #[test]
    fn any_token_that_is_printed_is_read_back() {
        for_all(any_token(), |token| assert_eq!(token.to_string().parse(), Ok(token)));
    }

    #[test]
    fn any_text_and_any_damaged_token_is_a_token_or_refused_briefly() {
        for_all(vec(any_piece(), 0..20), |pieces| is_a_token_or_refused_briefly(&pieces.concat()));
        for_all((any_token(), vec((any::<Index>(), 0..3_usize, any_piece()), 1..3)), |(token, edits)| {
            let mut chars: Vec<char> = token.to_string().chars().collect();
            for (index, removed, piece) in edits {
                let index = index.index(chars.len());
                chars.splice(index..chars.len().min(index + removed), piece.chars());
            }
            is_a_token_or_refused_briefly(&String::from_iter(chars));
        });
    }

    #[test]
    fn a_token_is_bounded_in_its_length_and_in_what_its_ranges_stand_for() {
        assert_eq!(parse_indices("0_99999").map(|indices| indices.len()), Some(grammar::MAX_INDICES));
        assert_eq!(parse_indices("0_99999-0"), None);
        assert_eq!(parse_indices("7_3"), None);
        assert_eq!(parse(&format!("a/b@={}", "0".repeat(grammar::MAX_BYTES))), None);
    }

    #[test]
    fn a_token_survives_being_written_and_read() {
        let crash = |nth| CrashPoint { node: NodeId::new(nth), sync: 257, whole: nth, tears: nth == 1 };
        let drawn = |kept: Option<Vec<usize>>| {
            let crashes = (0..kept.as_ref().map_or(0, Vec::len)).map(crash).collect();
            RunId::Drawn { seed: 7, index: 41, crashes, kept, digest: 0xab, lowered: Vec::new() }
        };
        let indices =
            [None, Some(vec![]), Some(vec![3]), Some(vec![0, 12, 7]), Some(vec![0, 1, 3, 4, 5, 6, 8])].map(drawn);
        for schedule in indices.into_iter().chain([RunId::Spelled("1q0g7r2-2x".to_owned())]) {
            let exercise = "flaky_rpc".to_owned();
            let check = "final_errors_are_not_retried".to_owned();
            let token = Token { exercise, check, schedule };
            assert_eq!(token.to_string().parse(), Ok(token));
        }
    }

    #[test]
    fn consecutive_indices_are_written_short_and_read_either_way() {
        assert_eq!(format_indices(&[0, 1, 3, 4, 5, 6, 8]), "0-1-3_6-8");
        assert_eq!(parse_indices("0_1-3-4-5_6-8"), Some(vec![0, 1, 3, 4, 5, 6, 8]));
        assert_eq!(parse_indices("0_99999999999"), None);
    }

    #[test]
    fn what_is_not_a_token_is_told_so() {
        for text in [
            "",
            "flaky_rpc",
            "a/b@1.2.3",
            "a/b@1.2.x.00",
            "a/b@1.2-0-5.3.00",
            "a/b@1.2.3.zz",
            "/b@1.2.3.00",
            "a/b@1.2.3.00.9",
            "a/b@1.2.3.00.",
            "a/b@1.2.3.00.x0_1",
            "a/b@1.2.3.00.c0_1.c1_1",
            "a/b@=",
            "a/b@=1 2",
        ] {
            let error = text.parse::<Token>().unwrap_err();
            assert!(error.to_string().contains("is not a replay token"), "{text}");
        }
    }
}
