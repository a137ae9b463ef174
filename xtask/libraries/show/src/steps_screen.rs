//! The screen with the steps of a failure. `debug` shows it too, where it can't open a browser.

use std::env;

use system::{Failure, Paint, interrupt};

use crate::Body;
use crate::keys::Key;
use crate::screen::{FRAME_ROWS, Screen, Size};
use crate::steps::Stepper;
use crate::terminal::{self, Input, RawMode};

/// Whether a page that is opened would appear in front of the learner. Over SSH and in a container it would not, unless
/// an editor forwards it through `BROWSER`.
pub fn has_a_browser() -> bool {
    let is_set = |name: &str| env::var_os(name).is_some_and(|value| !value.is_empty());
    let has_a_desktop = cfg!(any(windows, target_os = "macos")) && !is_set("SSH_CONNECTION");
    has_a_desktop || ["BROWSER", "DISPLAY", "WAYLAND_DISPLAY", "WSL_DISTRO_NAME"].into_iter().any(is_set)
}

/// The keys that move through the run.
pub fn keys(stepper: &Stepper) -> Vec<(&'static str, &'static str)> {
    [("↑↓", "steps")].into_iter().chain(stepper.sender().map(|_| ("m", "who sent this message"))).collect()
}

/// What stands between the title and the keys.
pub fn body(stepper: &mut Stepper, paint: Paint, size: Size) -> Body {
    Body::from(stepper.draw(paint, size.columns, size.rows - FRAME_ROWS))
}

/// Shows the steps of a failure of the exercise `id`, until the learner leaves.
///
/// # Errors
/// If the terminal can't be used.
pub fn browse(paint: Paint, id: &str, mut stepper: Stepper) -> Result<(), Failure> {
    let terminal = RawMode::take().map_err(|error| Failure::new(format!("The terminal can't be used: {error}.")))?;
    interrupt::before_exit(terminal::restore);
    loop {
        let size = Size::of_the_terminal();
        let body = &body(&mut stepper, paint, size);
        let keys = &[keys(&stepper), vec![("q", "quit")]].concat();
        let screen = Screen { title: id, points: &stepper.place(), bar: "", status: "", body, next: "", keys };
        terminal.show(&screen.draw(paint, size, None).text, size.columns)?;
        match terminal::next() {
            None | Some(Input::Key(Key::Quit | Key::Interrupt)) => return Ok(()),
            Some(Input::Key(key)) => key.among_steps().into_iter().for_each(|wanted| stepper.make(wanted)),
            Some(_) => {}
        }
    }
}
