//! The two spellings of a token.
//!
//! A run is drawn for a promise, and may count for another check. Its token then names that promise, in the JSON and in
//! what users have kept. On a screen it names the check, so that a failure has one name there.

use explore::{RunId, Token};
use sim::choice::Fnv;

use crate::Exercise;
use crate::bound_promise::BoundPromise;

impl Exercise {
    /// The token in the spelling that names the promise, from which its run can be made.
    pub fn resolve(&self, token: Token) -> Token {
        let Some(check) = self.check(&token.check) else { return token };
        let of_source = |source: &BoundPromise| {
            let schedule = match &token.schedule {
                RunId::Drawn { seed, index, digest, .. } => {
                    (source.digest(*seed, *index) == *digest).then(|| token.schedule.clone())?
                }
                RunId::Spelled(steps) => RunId::Spelled(steps.strip_prefix(&prefix(source.name))?.to_owned()),
            };
            Some(Token { exercise: token.exercise.clone(), check: source.name.to_owned(), schedule })
        };
        match &check.sources(self)[..] {
            [_] => token,
            sources => sources.iter().find_map(|source| of_source(source)).unwrap_or(token),
        }
    }

    /// The token in the spelling that names `check`, unless that would stand for another run.
    pub(crate) fn named_after(&self, check: &str, token: &Token) -> Option<Token> {
        if token.check == check || self.is_project() {
            return None;
        }
        let mut named = Token { check: check.to_owned(), ..token.clone() };
        if let RunId::Spelled(steps) = &mut named.schedule {
            steps.insert_str(0, &prefix(&token.check));
        }
        (self.resolve(named.clone()) == *token).then_some(named)
    }
}

/// The digest of a drawn run tells its promise. The steps of a search have none, so they begin with this.
fn prefix(promise: &str) -> String {
    let mut hash = Fnv::new();
    hash.bytes(promise.as_bytes());
    format!("Z{:03x}-", hash.finish() % 0x1000)
}
