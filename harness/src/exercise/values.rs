//! Promises about plain functions, and their scenarios of generated values.
//!
//! ```text
//! property("a_join_moves_few_keys", make, few_move, &[MOVED])
//!     .scripted("third_member", runs(1), |_| Just(third_member()))
//!     .random("small_fleets", runs(20), |_| small_fleets())
//!     .random("largest_fleets", runs(4), |_| largest_fleets()).under("every_promise_holds_at_the_limits")
//!     .check()
//! ```

use std::fmt;
use std::sync::Arc;

use explore::property::{self, Property, PropertyRun};
use explore::{Evidence, Finding, RunId, RunProgress, Token, TokenError, Verdict};
use proptest::strategy::{BoxedStrategy, Strategy};

use super::check::Check;
use super::numbering::{Depth, Generated, Numbering, Row, Runs};
use super::runs::{Generator, Probed};
use crate::panics;

/// Tests the code `S` with one value, and may count evidence.
type Rule<S, V> = fn(&S, &V, &mut Evidence) -> Verdict;

type Draw<V> = Box<dyn Fn(u64) -> BoxedStrategy<V> + Send + Sync>;

/// One promise about plain functions in the table of an exercise. It begins with [`property`].
pub struct ValueSpec<S, V> {
    name: &'static str,
    subject: S,
    rule: Rule<S, V>,
    needs: &'static [&'static str],
    numbered: u64,
    rows: Vec<Row>,
    /// The generator of each row.
    draws: Vec<Draw<V>>,
}

/// A promise without any values yet. `rule` tests `subject` with each of them: that is the learner's code, mostly as a
/// function that makes it. Each of `needs` must have happened with a value that counts for this promise, or there is no
/// verdict.
///
/// A learner reads the `Display` of a value that breaks the promise, so that shows the whole value.
pub fn property<S, V>(
    name: &'static str,
    subject: S,
    rule: Rule<S, V>,
    needs: &'static [&'static str],
) -> ValueSpec<S, V> {
    ValueSpec { name, subject, rule, needs, numbered: 0, rows: Vec::new(), draws: Vec::new() }
}

impl<S: Send + Sync + 'static, V: fmt::Debug + fmt::Display + 'static> ValueSpec<S, V> {
    /// As [`Spec::numbered`](super::Spec::numbered).
    pub fn numbered(self, count: u64) -> Self {
        ValueSpec { numbered: count, ..self }
    }

    /// Adds a scenario whose values differ much. A deep check shares its further runs among these. `draw` is given the
    /// number of the run.
    pub fn random<T: Strategy<Value = V> + 'static>(
        self,
        name: &'static str,
        runs: impl Into<Runs>,
        draw: impl Fn(u64) -> T + Send + Sync + 'static,
    ) -> Self {
        self.row(name, Depth::Random, runs.into(), Box::new(move |index| draw(index).boxed()))
    }

    /// Adds a scenario whose values are written out, or have little that is random.
    pub fn scripted<T: Strategy<Value = V> + 'static>(
        self,
        name: &'static str,
        runs: impl Into<Runs>,
        draw: impl Fn(u64) -> T + Send + Sync + 'static,
    ) -> Self {
        self.row(name, Depth::Scripted, runs.into(), Box::new(move |index| draw(index).boxed()))
    }

    fn row(mut self, name: &'static str, depth: Depth, runs: Runs, draw: Draw<V>) -> Self {
        self.rows.push(Row { name, depth, under: self.name, runs });
        self.draws.push(draw);
        self
    }

    /// As [`Spec::under`](super::Spec::under). See also [`Check::gathered`].
    ///
    /// # Panics
    ///
    /// If no scenario was added yet.
    pub fn under(mut self, check: &'static str) -> Self {
        self.rows.last_mut().unwrap_or_else(|| panic!("`under` follows a scenario of `{}`", self.name)).under = check;
        self
    }

    /// Ends the promise.
    ///
    /// # Panics
    ///
    /// If two scenarios have the same indices, or the numbered runs have no scenario.
    pub fn check(self) -> Check {
        let numbering = Numbering::new(self.name, self.numbered, self.rows, &[]);
        let ValueSpec { name, subject, rule, needs, draws, .. } = self;
        Values::check(name, numbering, |numbering| Scenarios { subject, rule, needs, numbering, draws })
    }
}

/// A promise about plain functions: it must hold for every value. It has one generator for all of them; with
/// [`property`], each kind of value has a name.
///
/// `S` is the code under test, as a value that makes or calls it (mostly a function pointer). `V` is the test input. A
/// learner reads its `Display` when the law is broken, so that shows the whole value.
pub struct PropertyTest<S, V: fmt::Debug> {
    /// A sentence as an identifier, the same in tests, reports, lessons and mutants.
    pub name: &'static str,
    /// How many values are needed for a verdict.
    pub cases: u64,
    /// What must have happened at least once, or there is no verdict.
    pub needs: &'static [&'static str],
    /// The strategy that generates the value of the case with this number. See [`explore::property::chosen_first`].
    pub draw: fn(u64) -> BoxedStrategy<V>,
    /// Tests the code with one value. May count evidence.
    pub judge: fn(&S, &V, &mut Evidence) -> Verdict,
}

impl Check {
    /// A promise about plain functions: it must hold for every value that is generated.
    pub fn property<P: Property + Send + Sync + 'static>(name: &'static str, property: P) -> Self {
        Values::check(name, Numbering::whole(name, property.cases()), |_| property)
    }

    /// A law that `subject` must keep.
    pub fn law<S, V>(subject: S, law: PropertyTest<S, V>) -> Self
    where
        S: Send + Sync + 'static,
        V: fmt::Debug + fmt::Display + 'static,
    {
        let PropertyTest { name, cases, needs, draw, judge: rule } = law;
        let draws: Vec<Draw<V>> = vec![Box::new(draw)];
        Values::check(name, Numbering::whole(name, cases), |numbering| Scenarios {
            subject,
            rule,
            needs,
            numbering,
            draws,
        })
    }

    /// A check that consists of the values that other promises put [under](ValueSpec::under) it, each judged by the rule
    /// of its own promise.
    pub fn gathered(name: &'static str, needs: &'static [&'static str]) -> Self {
        property(name, (), |(), _: &u8, _| unreachable!("a gathered check has no values of its own"), needs).check()
    }
}

/// The scenarios of a promise, as one source of values.
struct Scenarios<S, V> {
    subject: S,
    rule: Rule<S, V>,
    needs: &'static [&'static str],
    numbering: Arc<Numbering>,
    draws: Vec<Draw<V>>,
}

impl<S, V: fmt::Debug + fmt::Display> Property for Scenarios<S, V> {
    type Strategy = BoxedStrategy<V>;

    fn strategy(&self, index: u64) -> BoxedStrategy<V> {
        let (place, index) = self.numbering.row_at(index).expect("only runs that the promise knows are asked for");
        self.draws[place](index)
    }

    fn judge(&self, value: &V, evidence: &mut Evidence) -> Verdict {
        (self.rule)(&self.subject, value, evidence)
    }

    fn describe(&self, value: &V) -> String {
        value.to_string()
    }

    fn cases(&self) -> u64 {
        self.numbering.numbered()
    }

    fn needs(&self) -> &[&'static str] {
        self.needs
    }
}

/// The runs of a promise about plain functions.
struct Values<P> {
    name: &'static str,
    numbering: Arc<Numbering>,
    property: P,
}

impl<P: Property + Send + Sync + 'static> Values<P> {
    fn check(name: &'static str, numbering: Numbering, property: impl FnOnce(Arc<Numbering>) -> P) -> Check {
        let numbering = Arc::new(numbering);
        Check::of(name, Arc::new(Values { name, property: property(numbering.clone()), numbering }), Vec::new())
    }

    fn watched(&self) -> PropertyRun<'_, P> {
        PropertyRun { property: &self.property, watch: &panics::trial }
    }
}

impl<P: Property + Send + Sync + 'static> Generator for Values<P> {
    fn numbering(&self) -> &Numbering {
        &self.numbering
    }

    fn examine(
        &self,
        seed: u64,
        indices: &[u64],
        evidence: &mut Evidence,
        at: &mut dyn FnMut(RunProgress),
    ) -> (Finding, u64) {
        property::examine_these(&self.watched(), self.name, seed, indices, evidence, at)
    }

    fn needs(&self) -> &[&'static str] {
        self.property.needs()
    }

    fn checks(&self) -> Vec<&'static str> {
        self.numbering.checks().collect()
    }

    fn probe(&self, check: &str, seed: u64, at: &mut dyn FnMut(RunProgress)) -> Vec<Probed> {
        let probed = |(scenario, indices): (_, Vec<u64>)| {
            let mut evidence = Evidence::default();
            let (finding, _) = property::examine_these(&self.watched(), self.name, seed, &indices, &mut evidence, at);
            Probed { scenario, runs: indices.len() as u64, fails: !matches!(finding, Finding::Holds), evidence }
        };
        self.numbering.scenarios_under(check).into_iter().map(probed).collect()
    }

    fn replay(&self, token: &Token, at: &mut dyn FnMut(RunProgress)) -> Result<Finding, TokenError> {
        match token.schedule {
            RunId::Drawn { index, .. } if self.numbering.row_at(index).is_none() => Err(TokenError::OtherVersion),
            _ => property::replay(&self.watched(), token, at),
        }
    }

    fn generated(&self) -> Vec<Generated> {
        self.numbering.generated()
    }

    fn digest(&self, seed: u64, index: u64) -> u32 {
        self.numbering.row_at(index).map_or(0, |_| property::digest_of(&self.property, self.name, seed, index))
    }
}
