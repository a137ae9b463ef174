//! Which promise a story is about. Its title and the stage of its lesson follow from that.

use explore::Violation;
use report::verdict::WITHOUT_A_CRASH;
use sim::{Kind, Life, Trace};

use crate::titles::Titles;

/// The promise that is broken, if the rule of the `judged` one has found the violation.
///
/// The rule of a promise about crashes often judges the whole run, and shrinking may then remove every crash. Such a
/// story must not send the learner to the stage that teaches recovery.
pub(super) fn of<'a>(violation: &Violation, trace: &Trace, judged: &'a str, titles: Titles) -> &'a str {
    let promise = violation.promise.unwrap_or(judged);
    let has_crash = || trace.events.iter().any(|event| matches!(event.kind, Kind::Life { state: Life::Down, .. }));
    if titles.is_about_crashes(promise) && !trace.events.is_empty() && !has_crash() { WITHOUT_A_CRASH } else { promise }
}

#[cfg(test)]
mod tests {
    use sim::{Lane, Tone};

    use super::*;
    use crate::titles::ChapterTitles;

    #[test]
    fn a_promise_about_crashes_is_the_title_only_of_a_story_with_a_crash() {
        let mut trace = Trace::new(["n1"]);
        trace.note(0, Lane(0), Tone::Bad, "forgets");
        let chapter = ChapterTitles { titles: &[], about_crashes: &[("toy", "nothing_is_forgotten")] };
        let titles = Titles { exercise: "toy", chapter };
        let unnamed = Violation::default();
        let named = Violation::default().of_promise("nothing_is_forgotten");
        assert_eq!(of(&unnamed, &trace, "nothing_is_forgotten", titles), WITHOUT_A_CRASH);
        assert_eq!(of(&named, &trace, "tokens_only_grow", titles), WITHOUT_A_CRASH);
        assert_eq!(of(&unnamed, &trace, "a_crash_is_in_its_name", titles), "a_crash_is_in_its_name");

        trace.life(1, Lane(0), Life::Down, "crashes");
        assert_eq!(of(&named, &trace, "tokens_only_grow", titles), "nothing_is_forgotten");
    }
}
