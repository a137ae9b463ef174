//! What an update says when it is done: a summary that fits a screen, and a report with everything.

use std::collections::BTreeSet;

use course::version::Version;
use system::wrap;

use super::deleted;
use super::news::{CHANGELOG, News};
use super::plan::Plan;

/// With the three lines that an update prints when it begins, that is a screen of 24.
const MAX_LINES: usize = 21;

/// How many of them the notes about single files may take, so that some are left for the news.
const MAX_NOTE_LINES: usize = 6;

/// The first line of a summary, its last two, its two empty ones, and the heading of the notes.
const FRAME_LINES: usize = 6;

/// A list of exercises is cut so that it takes two lines at most.
const MAX_LIST_COLUMNS: usize = 100;

/// With more lists than this, each is cut to one line, except for those of deleted files.
const MAX_LONG_LISTS: usize = 4;

const RESTORED: &str = "Restored (needed or changed)";
const LEFT_OUT: &str = "Stays deleted";

const COLUMNS: usize = 80;

/// The message about a plan that has been carried out.
pub(super) struct Message<'a> {
    pub plan: &'a Plan,
    pub new: &'a Version,
    /// The folder with everything that was replaced.
    pub kept: &'a str,
    /// Whether the new version is the older one.
    pub goes_back: bool,
}

impl Message<'_> {
    /// What is printed. The news get the lines that the rest leaves.
    pub(super) fn summary(&self) -> String {
        if self.is_empty() {
            return "You have this version of the course already.\n".to_owned();
        }
        let parts = [self.about_the_course(), self.short_lists(), self.about_contracts(), self.to_look_at()];
        let mut rest = format!("\n{}\n", parts.concat());
        rest += &format!("All details: {}\n", self.report_path());
        rest += &format!("Everything that was replaced is kept in {}\n", self.kept);
        let room = MAX_LINES.saturating_sub(rest.lines().count() + 1);
        let pointer = if self.plan.effects.has_new_changelog {
            format!(" {CHANGELOG} lists all the changes.")
        } else {
            String::new()
        };
        format!("The course is updated.{pointer}\n{}{rest}", headlines(&self.plan.effects.news, room))
    }

    /// The path and the text of the report, unless nothing has happened.
    pub(super) fn report(&self) -> Option<(String, String)> {
        let [contracts, files] = [true, false].map(|of_contracts| self.notes(of_contracts).join("\n"));
        let parts = [self.about_the_course(), self.whole_lists(), files, self.about_contracts(), contracts];
        let parts: Vec<String> = parts.into_iter().filter(|part| !part.is_empty()).collect();
        (!self.is_empty()).then(|| (self.report_path(), format!("The course is updated.\n\n{}", parts.join("\n"))))
    }

    fn is_empty(&self) -> bool {
        !self.plan.effects.has_steps && self.plan.notes.is_empty()
    }

    fn report_path(&self) -> String {
        format!("{}/report.txt", self.kept)
    }

    /// The notes about contracts and stubs, which are filed under an edited exercise, or all others.
    fn notes(&self, of_contracts: bool) -> Vec<&str> {
        let notes = self.plan.notes.iter().filter(|(about, _)| self.plan.stayed.contains(about) == of_contracts);
        notes.map(|(_, note)| note.as_str()).collect()
    }

    /// Where the class is, and whether changes to the course's own files could be kept.
    fn about_the_course(&self) -> String {
        let blind = "Your copy's version was unknown, so your edits to the course's own files may have been replaced.";
        let parts = self.plan.class.as_deref().into_iter().chain(self.plan.is_blind.then_some(blind));
        parts.map(|text| wrap::paragraphs(text, "", COLUMNS)).collect()
    }

    /// What has become of the exercises and the files. `names` says how files of the course are named.
    fn lists(&self, names: impl Fn(&BTreeSet<String>) -> Vec<String>) -> Vec<(&'static str, Vec<String>)> {
        let Plan { effects, stayed, merged, notes, left_out, .. } = self.plan;
        let lists = [
            ("New", effects.added.iter().cloned().collect()),
            ("Not started, updated", effects.renewed.iter().cloned().collect()),
            ("Your work stays", stayed.clone()),
            ("Merged with your changes", merged.keys().filter(|path| !notes.contains_key(*path)).cloned().collect()),
            ("Reverted, updated again", names(&effects.taken_back)),
            (RESTORED, names(&effects.restored)),
            (LEFT_OUT, names(left_out)),
        ];
        lists.into_iter().filter(|(_, names)| !names.is_empty()).collect()
    }

    fn whole_lists(&self) -> String {
        let lists = self.lists(|paths| paths.iter().cloned().collect());
        lists.iter().map(|(what, names)| list(what, names, usize::MAX)).collect()
    }

    fn short_lists(&self) -> String {
        let lists = self.lists(|paths| deleted::by_folder(paths, self.new));
        let max_columns = |what: &str| match lists.len() <= MAX_LONG_LISTS || [RESTORED, LEFT_OUT].contains(&what) {
            true => MAX_LIST_COLUMNS,
            false => COLUMNS - format!("{what}:  and 1000 more").len(),
        };
        lists.iter().map(|(what, names)| list(what, names, max_columns(what))).collect()
    }

    fn about_contracts(&self) -> String {
        let count = self.notes(true).len();
        if count == 0 {
            return String::new();
        }
        let action = match self.goes_back {
            true => "An older contract may ask for more, so run `cargo xtask check`.",
            false => "What has passed stays passed until you check it again.",
        };
        wrap::paragraphs(&format!("The contract or the stub of {count} of them has changed. {action}"), "", COLUMNS)
    }

    /// The notes about files of the learner that were moved or replaced.
    fn to_look_at(&self) -> String {
        let notes = self.notes(false);
        if notes.is_empty() {
            return String::new();
        }
        let above = self.about_the_course() + &self.short_lists() + &self.about_contracts();
        let room = MAX_NOTE_LINES.min(MAX_LINES.saturating_sub(above.lines().count() + FRAME_LINES));
        let fits = |count: &usize| notes[..*count].concat().lines().count() <= room;
        let shown = (1..=notes.len()).take_while(fits).count();
        let heading = match notes.len() {
            all if all == shown => "Look at these files of yours:".to_owned(),
            all if shown == 0 => format!("Look at your {all} files that are listed in the details."),
            all => format!("Look at these {shown} files of yours, and at {} more in the details:", all - shown),
        };
        format!("{heading}\n{}", notes[..shown].concat())
    }
}

/// A list with its first name, and as many more as fit into `max_columns`.
fn list(what: &str, names: &[String], max_columns: usize) -> String {
    let shown = 1 + (2..=names.len()).take_while(|count| names[..*count].join(", ").len() <= max_columns).count();
    let more = if shown < names.len() { format!(" and {} more", names.len() - shown) } else { String::new() };
    wrap::hanging(&format!("{what}: {}{more}", names[..shown].join(", ")), "", "  ", Some(COLUMNS))
}

/// The first items of each version, as many as fit into `max_lines`.
fn headlines(news: &[News], max_lines: usize) -> String {
    let line =
        |item: &News| wrap::hanging(&format!("{}: {}", item.version, item.headline), "  ", "    ", Some(COLUMNS));
    let mut by_rank: Vec<usize> = (0..news.len()).collect();
    by_rank.sort_by_key(|index| news[*index].rank);
    let mut used = 0;
    let fits = |index: &usize| {
        used += line(&news[*index]).lines().count();
        used <= max_lines
    };
    let mut chosen: Vec<usize> = by_rank.into_iter().take_while(fits).collect();
    chosen.sort_unstable();
    chosen.into_iter().map(|index| line(&news[index])).collect()
}

#[cfg(test)]
mod tests {
    use course::lineage::Number;

    use super::*;

    /// An update of a learner who has solved forty exercises, and has changed `files` files of the course.
    fn large(files: usize) -> Plan {
        let ids = |name: &str| (0..40).map(|number| format!("{name}_exercise_{number}")).collect::<Vec<_>>();
        let mut plan = Plan { stayed: ids("solved"), ..Plan::default() };
        plan.effects.renewed.extend(ids("later"));
        plan.effects.added.extend(ids("new"));
        plan.notes.extend(ids("solved").into_iter().map(|id| (id.clone(), format!("{id}\n  Its contract.\n"))));
        plan.notes.extend((0..files).map(|it| (format!("file{it}"), format!("file{it}\n  was replaced\n  kept\n"))));
        for version in ["0.5.0", "0.4.0"].map(|number| Number::parse(number).unwrap()) {
            plan.effects.news.extend((0..30).map(|rank| News { version, rank, headline: format!("Item {rank}.") }));
        }
        plan
    }

    #[test]
    fn a_large_update_fits_a_screen_and_its_report_has_the_rest() {
        for files in [0, 1, 20] {
            let plan = large(files);
            let message = Message { plan: &plan, new: &Version::new(), kept: "kept", goes_back: false };
            let told = message.summary();
            assert!(told.lines().count() <= MAX_LINES && told.lines().all(|line| line.len() <= COLUMNS), "{told}");
            assert!(told.contains("40 of them has changed. What has passed stays"), "{told}");
            assert_eq!(told.contains("Look at"), files > 0, "{told}");
            assert!(told.contains("0.5.0: Item 0.\n"), "{told}");
            assert!(files > 1 || told.contains("0.5.0: Item 1.\n") && told.contains("0.4.0: Item 1.\n"), "{told}");
            let (path, report) = message.report().unwrap();
            assert!(told.contains(&path) && report.contains("new_exercise_39"), "{told}");
            assert!(plan.notes.values().all(|note| report.contains(note)), "{report}");
        }
    }

    #[test]
    fn an_update_with_every_list_fits_a_screen() {
        let mut plan = large(20);
        let paths = |folder: &'static str| (0..600).map(move |number| format!("{folder}/src/file_{number}.rs"));
        plan.merged.extend(paths("merged").map(|path| (path, String::new())));
        plan.effects.taken_back.extend(paths("old"));
        plan.effects.restored.extend(paths("needed"));
        plan.left_out.extend(paths("deleted"));
        let told = Message { plan: &plan, new: &Version::new(), kept: "kept", goes_back: false }.summary();
        assert!(told.lines().count() <= MAX_LINES && told.contains("Stays deleted: deleted/src/"), "{told}");
    }

    #[test]
    fn a_step_back_is_not_said_to_need_no_action() {
        let told = Message { plan: &large(0), new: &Version::new(), kept: "kept", goes_back: true }.summary();
        assert!(told.contains("An older contract") && !told.contains("needn't"), "{told}");
    }
}
