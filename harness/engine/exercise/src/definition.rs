//! An exercise as a whole: its checks, and what else can be done with its code.

use explore::{Failure, Outcome, SearchEngine, Token, TokenError};
use report::ungraded::{Request, Response};
use runtime::serve::Service;
use tell::titles::{ChapterTitles, Titles};
use worlds::processes::playable::Playable;
use worlds::processes::real::{RealRunSpec, Store};

use super::bound_promise::{BoundPromise, Search};

/// The name of an exercise, and the function that makes it. A program may know thousands of exercises, and is asked for
/// one.
pub type Named = (&'static str, fn() -> Exercise);

/// One exercise, ready to be graded.
pub struct Exercise {
    /// The id of the exercise's chapter.
    pub chapter: &'static str,
    /// The exercise's id.
    pub id: &'static str,
    /// The checks, one for each promise.
    pub checks: Vec<BoundPromise>,
    /// A figure of what the exercise measures, drawn from a separate run, if it has one.
    pub figure: Option<Figure>,
    /// The interface for runs that a person steers, if the exercise has nodes.
    pub playable: Option<Box<dyn Playable>>,
    /// The interface for running as real processes, if the exercise has nodes.
    pub real: RealRunSpec,
    /// The titles of the checks.
    pub titles: Titles,
    pub(super) ungraded: Option<Ungraded>,
}

/// Serves a request that earns no points; `None` if it is of another kind, or the code has not done its work.
pub(super) type Ungraded = Box<dyn Fn(&Request) -> Option<Response> + Send + Sync>;

/// Plays the world and draws what was measured; an error says why there is nothing to draw.
pub type Figure = Box<dyn Fn() -> Result<render::chart::Chart, String> + Send + Sync>;

impl Exercise {
    /// An exercise that consists of these checks.
    ///
    /// # Panics
    ///
    /// If a scenario counts for a check that the exercise does not have, or nothing counts for a check.
    pub fn new(chapter: &'static str, id: &'static str, checks: Vec<BoundPromise>) -> Self {
        assert_all_count(&checks);
        let real = RealRunSpec::default();
        Exercise { chapter, id, checks, figure: None, playable: None, real, titles: Titles::default(), ungraded: None }
    }

    /// Gives the checks their titles. The macros of a chapter call this.
    pub fn with_titles(self, chapter: ChapterTitles) -> Self {
        let titles = Titles { exercise: self.id, chapter };
        Exercise { titles, real: RealRunSpec { titles, ..self.real }, ..self }
    }

    /// What a story about this exercise needs to know.
    pub fn story_context<'a>(&self, medium: tell::Medium<'a>) -> tell::Context<'a> {
        tell::Context { chapter: self.chapter, exercise: self.id, titles: self.titles, whole: false, medium }
    }

    /// Puts checks of plain functions before those of the world. A check that tests promises of both kinds stands in
    /// both tables. It keeps its position and its evidence from the table of the world.
    ///
    /// # Panics
    ///
    /// As [`new`](Exercise::new) does.
    pub fn beginning_with(mut self, mut checks: Vec<BoundPromise>) -> Self {
        checks.retain(|check| self.check(check.name).is_none() || !check.counts_for().is_empty());
        self.checks.splice(0..0, checks);
        assert_all_count(&self.checks);
        self
    }

    /// The check of this name.
    pub fn check(&self, name: &str) -> Option<&BoundPromise> {
        self.checks.iter().find(|check| check.name == name)
    }

    /// Whether it stands for a user's own simulation, whose messages speak of no contract and no course.
    pub fn is_project(&self) -> bool {
        self.playable.as_ref().is_some_and(|playable| playable.is_project())
    }

    /// Why a token does not fit, as the beginning of a sentence.
    pub(crate) fn old_token_words(&self) -> &'static str {
        if self.is_project() {
            "This token was made with other nodes, requests, faults or settings"
        } else {
            "This token was made by another version of the course"
        }
    }

    /// Plays a run that a search has found, whether it still fails or not.
    pub(crate) fn replay_search(&self, token: &Token) -> Result<(Outcome, Failure), TokenError> {
        self.check(&token.check).ok_or(TokenError::OtherVersion)?.replay_search(token)
    }

    /// Adds another kind of search to a check. It runs after the schedules have found nothing.
    ///
    /// # Panics
    ///
    /// If there is no such check.
    pub fn also(mut self, check: &str, engine: impl SearchEngine) -> Self {
        let check = self.checks.iter_mut().find(|one| one.name == check).expect("a check is named as its promise is");
        check.searches.push(Search { name: "search", check: check.name, engine: Box::new(engine) });
        self
    }

    /// Says how the exercise's nodes answer the Redis protocol in a real cluster.
    pub fn with_store(self, store: Store) -> Self {
        Exercise { real: RealRunSpec { store: Some(store), ..self.real }, ..self }
    }

    /// Says that these promises of the playground depend on exact times, as a lease does. A real run is judged only by
    /// the other promises.
    ///
    /// # Panics
    ///
    /// If the exercise has no such promise.
    pub fn timed(self, timed: &'static [&'static str]) -> Self {
        for name in timed {
            assert!(self.check(name).is_some(), "`{}` has no promise `{name}`", self.id);
        }
        Exercise { real: RealRunSpec { timed: timed.to_vec(), ..self.real }, ..self }
    }

    /// Says that the contract does not allow five nodes, although the playground has three.
    pub fn never_five(self) -> Self {
        Exercise { real: RealRunSpec { is_never_five: true, ..self.real }, ..self }
    }

    /// Changes nothing, because every violation has its nodes and events as values. The template of 0.9.0 calls it.
    #[doc(hidden)]
    pub fn with_typed_violations(self) -> Self {
        self
    }

    /// Adds the node that runs in a real cluster.
    pub fn with_node(self, node: fn() -> Box<dyn Service>) -> Self {
        Exercise { real: RealRunSpec { node: Some(node), ..self.real }, ..self }
    }

    /// Adds what is done with code that passes, such as measuring its [costs](worlds::processes::costs). It earns no points.
    pub fn with_ungraded(self, serve: impl Fn(&Request) -> Option<Response> + Send + Sync + 'static) -> Self {
        let serve = move |request: &Request| {
            explore::not_in_a_browser!();
            serve(request)
        };
        Exercise { ungraded: Some(Box::new(serve)), ..self }
    }

    /// The response to a request that earns no points, if the exercise has one.
    pub fn ungraded(&self, request: &Request) -> Option<Response> {
        self.ungraded.as_ref()?(request)
    }

    /// Adds a figure.
    pub fn with_figure(
        self,
        figure: impl Fn() -> Result<render::chart::Chart, String> + Send + Sync + 'static,
    ) -> Self {
        Exercise { figure: Some(Box::new(figure)), ..self }
    }
}

/// No check is empty.
fn assert_all_count(checks: &[BoundPromise]) {
    let counted: Vec<&str> = checks.iter().flat_map(BoundPromise::counts_for).collect();
    for BoundPromise { name, .. } in checks {
        assert!(counted.contains(name), "no scenario counts for `{name}`");
    }
}
