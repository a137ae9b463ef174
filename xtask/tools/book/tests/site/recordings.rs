//! The recorded runs of the examples, which a copy for students shows in place of nodes.

use std::{env, fs};

use course::Context;
use course::lessons::{self, Lesson};
use course::recordings::{self, Played, Recordings};

use crate::players::{OverHttp, Player};
use crate::served::Served;

/// With `FAULTLINES_RECORD` it writes them instead: those of the lesson with that id, or else all.
#[test]
#[ignore = "full tier: compiles the nodes of all lessons"]
fn the_recordings_are_the_runs_of_the_nodes() {
    let context = Context::load().unwrap();
    let book = Served::start(&[], &[]);
    let to_record = env::var("FAULTLINES_RECORD").ok();
    let mut lessons = lessons::with_nodes(&context).unwrap();
    lessons.retain(|lesson| !lesson.plays.examples.is_empty());
    if let Some(id) = to_record.as_ref().filter(|id| context.course.exercise(id).is_some()) {
        lessons.retain(|lesson| lesson.id == *id);
    }
    for Lesson { id, plays, .. } in lessons {
        let mut server = OverHttp::load(&book.address, &id);
        let play = |played: &Played| server.play(played.mutant.as_deref(), &played.request).unwrap();
        let today = Recordings::make(&plays.examples, play);
        if to_record.is_some() {
            fs::write(context.root.join(recordings::path(&id)), today.to_text()).unwrap();
        }
        // Not `assert_eq!`: the runs are long.
        let is_current = Recordings::load(&context.root, &id).unwrap() == today;
        assert!(is_current, "the runs of {id} have changed; record them with FAULTLINES_RECORD={id}");
    }
}
