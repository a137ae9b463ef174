//! The plays that the book has started: each is a `cargo xtask play` with a server of its own, and ends with the book.

use std::io::{self, BufRead, BufReader, Read};
use std::process::{Child, Command, Stdio};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::thread;
use std::time::{Duration, Instant};

use build::compile;
use course::Context;
use system::meter::Meter;

/// How long plays have to stop their child processes before they are killed.
const SHUTDOWN_TIMEOUT: Duration = Duration::from_secs(2);

/// How many of the last lines of a play's standard error are kept.
const MAX_LINES: usize = 30;

/// The running plays. Global, like the Ctrl-C handler. `None` once they are ended, so that no other one starts.
static PLAYS: Mutex<Option<Vec<Play>>> = Mutex::new(Some(Vec::new()));

struct Play {
    target: String,
    child: Child,
    output: Arc<Mutex<PlayOutput>>,
}

/// What a play has printed so far.
#[derive(Default)]
struct PlayOutput {
    address: Option<String>,
    lines: Vec<String>,
    /// Whether `lines` is complete.
    is_complete: bool,
}

/// The state of a play's process.
pub(super) enum PlayState {
    /// Still starting; with the last line that it printed.
    Starting(String),
    /// Serving at this address.
    Serving(String),
    /// Ended; with its last output.
    Ended(String),
}

impl Play {
    fn is_running(&mut self) -> bool {
        matches!(self.child.try_wait(), Ok(None))
    }
}

/// Starts a play of an exercise or a token, unless one runs already; returns its number.
pub(super) fn start(context: &Context, target: &str) -> io::Result<usize> {
    let mut plays = lock(&PLAYS);
    let plays = plays.as_mut().ok_or_else(|| io::Error::other("the book is ending"))?;
    if let Some(number) = plays.iter_mut().position(|play| play.target == target && play.is_running()) {
        return Ok(number);
    }
    let mut command = compile::command(context, &Meter::silent());
    command.args(["xtask", "play", target, "--no-open"]).env("NO_COLOR", "1");
    let mut child = spawn(command.stdin(Stdio::null()).stdout(Stdio::piped()).stderr(Stdio::piped()))?;
    let output = Arc::new(Mutex::new(PlayOutput::default()));
    listen(child.stdout.take(), &output, |output, line| output.address = output.address.take().or(line));
    listen(child.stderr.take(), &output, |output, line| {
        output.is_complete = line.is_none();
        output.lines.extend(line);
        output.lines.drain(..output.lines.len().saturating_sub(MAX_LINES));
    });
    plays.push(Play { target: target.to_owned(), child, output });
    Ok(plays.len() - 1)
}

/// Passes each line of a pipe to `on_line`, and `None` at the end. A pipe that nobody reads would block the play when it
/// is full.
fn listen(
    pipe: Option<impl Read + Send + 'static>,
    output: &Arc<Mutex<PlayOutput>>,
    on_line: fn(&mut PlayOutput, Option<String>),
) {
    let output = Arc::clone(output);
    thread::spawn(move || {
        for line in pipe.into_iter().flat_map(|pipe| BufReader::new(pipe).split(b'\n')).map_while(Result::ok) {
            on_line(&mut lock(&output), Some(String::from_utf8_lossy(&line).trim_end().to_owned()));
        }
        on_line(&mut lock(&output), None);
    });
}

/// The target of the play with that number, and its state.
pub(super) fn state(number: usize) -> Option<(String, PlayState)> {
    let mut plays = lock(&PLAYS);
    let play = plays.as_mut()?.get_mut(number)?;
    let runs = play.is_running();
    let output = lock(&play.output);
    let state = match &output.address {
        Some(address) if runs => PlayState::Serving(address.clone()),
        _ if runs || !output.is_complete => PlayState::Starting(output.lines.last().cloned().unwrap_or_default()),
        _ => PlayState::Ended(output.lines.join("\n")),
    };
    Some((play.target.clone(), state))
}

/// Ends every play. They are asked first, because only they know the compilers and programs that they have started.
pub(super) fn end_all() {
    let mut plays = lock(&PLAYS).take().unwrap_or_default();
    plays.retain_mut(Play::is_running);
    plays.iter_mut().for_each(|play| ask_to_end(&mut play.child));
    let until = Instant::now() + SHUTDOWN_TIMEOUT;
    while plays.iter_mut().any(Play::is_running) && Instant::now() < until {
        thread::sleep(Duration::from_millis(10));
    }
    for mut play in plays {
        // The only error is that it has ended.
        let _ = play.child.kill();
    }
}

/// Spawns the play in its own process group, which also holds the compiler while the play is still cargo.
#[cfg(unix)]
fn spawn(command: &mut Command) -> io::Result<Child> {
    std::os::unix::process::CommandExt::process_group(command, 0).spawn()
}

#[cfg(unix)]
fn ask_to_end(child: &mut Child) {
    use nix::sys::signal::{Signal, killpg};
    if let Ok(group) = i32::try_from(child.id()) {
        let _ = killpg(nix::unistd::Pid::from_raw(group), Signal::SIGTERM);
    }
}

#[cfg(not(unix))]
fn spawn(command: &mut Command) -> io::Result<Child> {
    command.spawn()
}

/// The play shares the book's console, so the same Ctrl-C has reached it.
#[cfg(not(unix))]
fn ask_to_end(_child: &mut Child) {}

/// A panic elsewhere must not keep a play from being ended.
fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}
