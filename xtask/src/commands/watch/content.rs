//! What each view has on the screen.

use build::compile;
use show::screen::{FRAME_ROWS, Screen, Size};
use show::{Body, steps_screen};
use system::Failure;

use super::model::{Scope, View};
use super::{Shown, Watch};
use crate::commands::solution;

impl Watch<'_> {
    pub(super) fn draw(&mut self) -> Result<(), Failure> {
        let size = Size::of_the_terminal();
        let Shown { points, status, body, next, .. } = match self.model.view() {
            View::Steps => self.steps(size),
            View::List => self.list(size),
            _ => self.open_page(size.columns).unwrap_or_else(|| self.content()),
        };
        let shows_result = matches!(self.model.view(), View::Result | View::Hint);
        let next = match self.debugger.line() {
            _ if !shows_result => String::new(),
            "" => next,
            line => format!("{line}\n{next}"),
        };
        let course = &self.context.course;
        let (chapter, exercise) = self.pair();
        let bar = show::bar::of_route(course, &self.route(), (chapter, exercise));
        let mut screen = Screen {
            title: &self.result.title.clone().unwrap_or_else(|| format!("{}: {}", exercise.id, exercise.title)),
            points: &points,
            bar: &bar,
            status: &status,
            body: &body,
            next: &next,
            keys: &[],
        };
        // The keys depend on whether the end of the body is in view, and the body does not depend on them.
        let has_text_below = screen.draw(self.context.paint, size, self.scroll).has_text_below;
        let keys = self.keys(has_text_below);
        screen.keys = &keys;
        let page = screen.draw(self.context.paint, size, self.scroll);
        self.model.show_text_below(has_text_below);
        self.model.offer_choices(self.choices());
        (self.top, self.window) = (page.scroll, page.window);
        self.terminal.show(&page.text, size.columns)
    }

    fn steps(&mut self, size: Size) -> Shown {
        let Some(stepper) = self.debugger.stepper_mut() else { return Shown::default() };
        Shown {
            body: steps_screen::body(stepper, self.context.paint, size),
            points: stepper.place(),
            ..Shown::default()
        }
    }

    /// The list, which scrolls so that the selected exercise is in its middle.
    fn list(&mut self, size: Size) -> Shown {
        let (text, selected_row) = self.menu.text(self.context.paint);
        self.scroll = Some(selected_row.saturating_sub((size.rows - FRAME_ROWS) / 2));
        Shown { body: Body::from(text), ..Shown::default() }
    }

    fn content(&self) -> Shown {
        let paint = self.context.paint;
        let (_, exercise) = self.pair();
        let Shown { points, mut status, body: result, next, .. } = match self.model.running() {
            Some(scope) => {
                let next = if scope == Scope::One { show::edit(&self.context, exercise, "") } else { String::new() };
                Shown { next, ..Shown::new(self.waiting(scope), self.first_look.news(paint) + &self.known) }
            }
            None => self.background.beside(&self.context, &exercise.id, &self.result),
        };
        let notes = self.notes_text();
        let body = match self.model.view() {
            View::Details => Body::from(self.result.details.clone()),
            View::Result | View::Lesson(_) | View::FinePrint | View::Steps | View::List => {
                result.below(&(notes + &self.invitation() + &self.question()))
            }
            View::Answer(index) => Body::from(self.answer(index)),
            View::Hint => result.below(&format!("{notes}{}\n", self.hint)),
            View::Solution => {
                let (chapter, exercise) = self.pair();
                let page = solution::page(&self.context, chapter, exercise, self.last_stage());
                Body::from(page.unwrap_or_else(|failure| failure.to_string()))
            }
            View::Question => {
                status = paint.fault(&format!("Put the stub of {} back? [y/N]", exercise.id));
                Body::from("What you have now is kept under a dated name.".to_owned())
            }
        };
        Shown { points, next, ..Shown::new(status, body) }
    }

    fn waiting(&self, scope: Scope) -> String {
        let what = match scope {
            Scope::One => "checking",
            Scope::All => "checking the whole course",
        };
        let seconds = self.started.elapsed().as_secs();
        let step = self.meter.message();
        let long = if step == compile::WAITING || seconds >= 5 { format!("  {step}") } else { String::new() };
        let elapsed = if seconds >= 1 { format!(" {seconds} s") } else { String::new() };
        self.context.paint.dim(&format!("{what}…{elapsed}{long}"))
    }
}
