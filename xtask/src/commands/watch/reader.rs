//! The lessons in `watch`: which pages its key shows, and the line that leads a learner to a chapter's opening.

use course::syllabus::Reading;
use course::{Staged, chapter_page};
use show::guide;
use show::typeset::stages::FINE_PRINT;

use super::model::View;
use super::{Shown, Watch};
use crate::commands::lesson;
use crate::commands::list::Menu;

/// What there is to read about the current exercise. A page is named as `lesson` takes it.
#[derive(Debug, Default)]
pub(super) struct Reader {
    /// What was to be read first when the learner came to the exercise, until they have opened it or passed a stage.
    unread: Vec<Reading>,
    /// The pages that the key turns. A run that ends while they are open does not change them.
    pages: Vec<String>,
    /// The open page and the width of the terminal. Laying it out again for each step of scrolling would be slow.
    laid_out: Option<(usize, String)>,
}

impl Reader {
    pub(super) fn has_page_after(&self, index: usize) -> bool {
        index + 1 < self.pages.len()
    }
}

impl Watch<'_> {
    /// Notes what to read first, before a check makes the chapter one that is begun.
    pub(super) fn enter(&mut self) {
        self.reader = Reader { unread: self.before(), ..Reader::default() };
    }

    /// Drops what was to be read first once the first stage passes, so that the key opens the lesson of the stage at hand.
    pub(super) fn leave_first_stage(&mut self) {
        if self.pair().1.staged().next().is_some_and(|first| self.progress.passed_up_to(first)) {
            self.reader.unread.clear();
        }
    }

    fn before(&self) -> Vec<Reading> {
        let (chapter, exercise) = self.pair();
        self.guide().before(&self.context.root, chapter, exercise, &self.progress)
    }

    /// The line above the result that says what to read first, and an empty line; or else nothing.
    pub(super) fn invitation(&self) -> String {
        let press = guide::press(&self.context);
        match self.reader.unread.first().filter(|_| !self.model.passes()) {
            None => String::new(),
            Some(Reading::Opening(_)) => {
                let title = self.context.paint.strong(&self.pair().0.title);
                format!("A new chapter begins: {title}\nTo read its opening first, {press}.\n\n")
            }
            Some(Reading::Page(page)) => format!("To read the page `{page}` first, {press}.\n\n"),
        }
    }

    /// Opens the page that the model shows.
    pub(super) fn turn(&mut self) {
        self.scroll = None;
        self.reader.laid_out = None;
        match self.model.view() {
            View::Lesson(0) => {
                self.reader.pages = self.pages();
                self.reader.unread.clear();
                self.model.offer_pages(self.reader.pages.len());
            }
            View::Steps => self.debugger.open_steps(&self.context),
            View::List => {
                self.menu = Menu::new(&self.context, self.followed.as_ref(), &self.progress, self.model.exercise())
            }
            _ => {}
        }
    }

    pub(super) fn ends_a_chapter(&self) -> bool {
        guide::completes_chapter(self.guide(), self.pair(), &self.route())
    }

    /// After a chapter, its practice and its text. Otherwise what comes first, the lesson of the stage at hand, and that of
    /// an earlier stage whose promise is broken.
    fn pages(&self) -> Vec<String> {
        let root = &self.context.root;
        let (chapter, exercise) = self.pair();
        let route = self.route();
        if self.ends_a_chapter()
            && let Some(text) = chapter_page::text(root, chapter)
        {
            return chapter_page::practice(root, chapter).into_iter().chain([text]).collect();
        }
        let before = if self.reader.unread.is_empty() { self.before() } else { self.reader.unread.clone() };
        let stage = route.stage(exercise).or(self.last_stage());
        let own = stage.map_or_else(|| exercise.id.clone(), Staged::target);
        before.iter().map(|it| it.target().to_owned()).chain([own]).chain(self.result.earlier_lesson.clone()).collect()
    }

    /// The page that is open, if one is, for a terminal of this width.
    pub(super) fn open_page(&mut self, columns: usize) -> Option<Shown> {
        let (_, exercise) = self.pair();
        let (target, status) = match self.model.view() {
            View::Lesson(index) => {
                let all = self.reader.pages.len();
                let place = if all > 1 { format!(" (page {} of {all})", index + 1) } else { String::new() };
                (self.reader.pages[index].clone(), place)
            }
            // Without stages the lesson is one piece, which has the whole contract.
            View::FinePrint if exercise.stages.is_empty() => (exercise.id.clone(), String::new()),
            View::FinePrint => (format!("{}/{FINE_PRINT}", exercise.id), String::new()),
            _ => return None,
        };
        let kept = self.reader.laid_out.take().filter(|(width, _)| *width == columns).map(|(_, text)| text);
        let text = kept.unwrap_or_else(|| {
            lesson::text(&self.context, self.followed.as_ref(), &target).unwrap_or_else(|failure| failure.to_string())
        });
        self.reader.laid_out = Some((columns, text.clone()));
        Some(Shown::new(self.context.paint.dim(&format!("lesson {target}{status}")), text))
    }

    /// Opens a result that has changed, unless the learner is in the middle of a lesson.
    pub(super) fn scroll_to_result(&mut self) {
        if !matches!(self.model.view(), View::Lesson(_) | View::FinePrint) {
            self.scroll = None;
        }
    }
}
