//! The failure that is shown, and the two keys that run `cargo xtask debug` on it: for its page, and for the code of its steps.

use std::process::{Command, Stdio};
use std::thread::{self, JoinHandle};
use std::{env, fs};

use course::Context;
use report::terminal::sanitize;
use report::{CheckResult, trail};
use show::screen::Size;
use show::steps::{Debugged, Stepper, code_columns};

const PREPARING: &str = "Preparing the debugger. The first time, it has to be compiled.";

/// The debugger of the last result.
#[derive(Default)]
pub struct Debugger {
    /// The token of the failure, and its page.
    failure: Option<(String, String)>,
    /// Its steps, once they have been opened.
    stepper: Option<Stepper>,
    code: Option<JoinHandle<Result<Debugged, String>>>,
    page: Option<JoinHandle<String>>,
    /// What the screen says about the page.
    line: String,
}

impl Debugger {
    /// Takes note of the failure of a new result, if it has one. A command that is still running ends by itself.
    pub fn follow(&mut self, failure: Option<&CheckResult>) {
        let failure = failure.and_then(|check| check.replay.clone().zip(check.page.clone()));
        *self = Debugger { failure, ..Debugger::default() };
    }

    pub fn has_a_failure(&self) -> bool {
        self.failure.is_some()
    }

    /// Opens the page in a browser, unless that is under way or there is no failure.
    pub fn open_page(&mut self) {
        if let (Some((token, _)), None) = (self.failure.clone(), &self.page) {
            PREPARING.clone_into(&mut self.line);
            let opened = move || {
                debug(&[&token], false).map_or_else(|why| why, |page| format!("page:   {}", sanitize(page.trim())))
            };
            self.page = Some(thread::spawn(opened));
        }
    }

    /// Reads the steps that the check has left beside the page, and asks the debugger for their code.
    pub fn open_steps(&mut self, context: &Context) {
        let (Some((token, page)), None) = (self.failure.clone(), &self.stepper) else { return };
        let file = fs::read(context.root.join(page).with_extension(trail::ENDING));
        // Without that file, the steps come with their code.
        let recording = file.ok().and_then(|json| serde_json::from_slice(&json).ok());
        self.stepper = Some(Stepper::new(recording.unwrap_or_default()));
        let columns = code_columns(Size::of_the_terminal().columns).to_string();
        let has_colours = context.paint.is_colour();
        self.code = Some(thread::spawn(move || {
            let json = debug(&[&token, "--steps-json", &columns], has_colours)?;
            serde_json::from_str(&json).map_err(|error| format!("The debugger's answer can't be read: {error}."))
        }));
    }

    pub fn stepper(&self) -> Option<&Stepper> {
        self.stepper.as_ref()
    }

    pub fn stepper_mut(&mut self) -> Option<&mut Stepper> {
        self.stepper.as_mut()
    }

    /// Whether a command has just ended.
    pub fn poll(&mut self) -> bool {
        if let Some((code, stepper)) = ended(&mut self.code).zip(self.stepper.as_mut()) {
            stepper.add_code(code);
            return true;
        }
        ended(&mut self.page).map(|line| self.line = line).is_some()
    }

    pub fn line(&self) -> &str {
        &self.line
    }
}

fn ended<T>(thread: &mut Option<JoinHandle<T>>) -> Option<T> {
    thread.take_if(|thread| thread.is_finished())?.join().ok()
}

/// What `debug` prints with these arguments, or else what has gone wrong.
fn debug(args: &[&str], has_colours: bool) -> Result<String, String> {
    let colours = ("CLICOLOR_FORCE", if has_colours { "1" } else { "0" });
    let run = |program| Command::new(program).arg("debug").args(args).envs([colours]).stdin(Stdio::null()).output();
    match env::current_exe().and_then(run) {
        Ok(output) if output.status.success() => Ok(String::from_utf8_lossy(&output.stdout).into_owned()),
        Ok(_) => Err("The debugger has stopped. Run `cargo xtask debug` to see why.".to_owned()),
        Err(error) => Err(format!("The debugger can't be started: {error}.")),
    }
}
