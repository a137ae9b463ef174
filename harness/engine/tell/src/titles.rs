//! What `exercise.toml` says about checks, as far as a story needs it.

use report::text::sentence;

/// The keys `title` and `about_crashes` of the checks of a chapter. `cargo xtask stubs` writes it into the chapter's `lib.rs`.
#[derive(Clone, Copy, Debug, Default)]
pub struct ChapterTitles {
    /// Exercise, check and title.
    pub titles: &'static [(&'static str, &'static str, &'static str)],
    /// Exercise and check, for each promise that says something only about runs with a crash.
    pub about_crashes: &'static [(&'static str, &'static str)],
}

/// The titles of one exercise's checks.
#[derive(Clone, Copy, Debug, Default)]
pub struct Titles {
    /// The id of the exercise.
    pub exercise: &'static str,
    /// The titles of its whole chapter, in which those of the exercise are looked up.
    pub chapter: ChapterTitles,
}

impl Titles {
    /// The title of a check, or of a sentence that a violation names.
    pub fn of(self, name: &str) -> String {
        let given =
            self.chapter.titles.iter().find(|(exercise, check, _)| *exercise == self.exercise && *check == name);
        given.map_or_else(|| sentence(name), |(_, _, title)| (*title).to_owned())
    }

    pub(crate) fn is_about_crashes(self, name: &str) -> bool {
        self.chapter.about_crashes.contains(&(self.exercise, name))
    }
}
