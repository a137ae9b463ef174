//! The secret from which all problems of a sheet are derived.

use std::fmt;
use std::str::FromStr;

use problems::Edition;
use sha2::{Digest, Sha256};
use system::Failure;
use unicode_normalization::UnicodeNormalization;

/// A seed with fewer characters is called short.
const MIN_SECRET_CHARS: usize = 16;

/// Letters, digits and a few signs, so that it can be typed again from paper, in any shell.
///
/// From edition 2 on, it is written with its edition: `2:week-3`. No seed of edition 1 has a colon.
#[derive(Clone, Debug)]
pub struct Seed {
    secret: String,
    edition: Option<Edition>,
}

impl Seed {
    /// The seed for the values of `--seed` and `--edition`.
    pub fn choose(given: Option<Seed>, edition: Option<Edition>) -> Result<Seed, Failure> {
        let Some(seed) = given else { return Seed::draw(edition.unwrap_or(Edition::LATEST)) };
        match (seed.edition, edition) {
            (Some(own), Some(other)) if own != other => Err(Failure::new(format!(
                "The seed begins with `{own}:`, so it belongs to edition {own}, not {other}.\n\nLeave out --edition."
            ))),
            (own, _) => Ok(Seed { edition: own.or(edition), ..seed }),
        }
    }

    /// Draws 80 bits from the operating system.
    fn draw(edition: Edition) -> Result<Seed, Failure> {
        let mut bytes = [0; 10];
        getrandom::fill(&mut bytes).map_err(|error| {
            Failure::new(format!("The system gives no random numbers: {error}.\n\nChoose a long secret for --seed."))
        })?;
        let groups: Vec<String> = bytes.chunks(2).map(|pair| format!("{:02x}{:02x}", pair[0], pair[1])).collect();
        Ok(Seed { secret: groups.join("-"), edition: Some(edition) })
    }

    pub fn edition(&self) -> Edition {
        self.edition.unwrap_or(Edition::First)
    }

    /// The last lines for the terminal. Whoever has asked for edition 1 is not told about it.
    pub fn warnings(&self) -> String {
        let mut text = self.secrecy().to_owned();
        if self.edition.is_none() {
            let latest = Seed { edition: Some(Edition::LATEST), ..self.clone() };
            text += &format!(
                "\nThis seed names no edition, so it draws edition 1, which has weaker problems and fewer kinds.\n\
                 Keep it for problems that are already handed out. For new ones, use edition {}: --seed {latest}\n",
                Edition::LATEST
            );
        }
        text
    }

    /// Lines about who can compute the answers. Length alone does not make a seed hard to guess.
    fn secrecy(&self) -> &'static str {
        let groups: Vec<&str> = self.secret.split('-').collect();
        let is_group = |group: &&str| group.len() == 4 && group.chars().all(|c| c.is_ascii_hexdigit());
        if self.secret.chars().count() < MIN_SECRET_CHARS {
            "This seed is short, and whoever guesses it can compute the answers.\nFor marked work, leave out --seed.\n"
        } else if groups.len() == 5 && groups.iter().all(is_group) {
            "Whoever knows the seed can compute the answers, so hand out only the problems.\n"
        } else {
            "A seed of your own may be guessed, and whoever guesses it can compute the answers.\n\
             For marked work, leave out --seed.\n"
        }
    }

    /// A number that depends on the seed and the labels. The hash is cryptographic, so a student who recovers the
    /// number behind one problem learns nothing about the seed, or about any other problem.
    pub fn derive(&self, labels: &[&str]) -> u64 {
        let mut hash = Sha256::new();
        for part in [self.to_string().as_str()].iter().chain(labels) {
            hash.update((part.len() as u64).to_be_bytes());
            hash.update(part);
        }
        u64::from_be_bytes(hash.finalize()[..8].try_into().expect("eight bytes were taken"))
    }
}

impl FromStr for Seed {
    type Err = String;

    fn from_str(text: &str) -> Result<Seed, Self::Err> {
        let text: String = text.trim().nfc().collect();
        let (edition, text) = match text.split_once(':').filter(|(number, _)| number.parse::<u8>().is_ok()) {
            Some((number, rest)) => (Some(number.parse::<Edition>().map_err(|why| why.to_string())?), rest),
            None => (None, text.as_str()),
        };
        let is_allowed = |c: char| c.is_alphanumeric() || "-_.".contains(c);
        if text.starts_with(char::is_alphanumeric) && text.chars().all(is_allowed) {
            Ok(Seed { secret: text.to_owned(), edition })
        } else {
            Err(
                "a seed begins with a letter or a digit, and has only letters, digits, `-`, `_` and `.`, such as week-2".to_owned(),
            )
        }
    }
}

impl fmt::Display for Seed {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.edition() {
            Edition::First => out.write_str(&self.secret),
            edition => write!(out, "{edition}:{}", self.secret),
        }
    }
}
