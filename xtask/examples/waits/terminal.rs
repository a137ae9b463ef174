//! A program that redraws its screen, on a pseudo terminal.

use std::fs::File;
use std::io::{Read, Write};
use std::process::{Child, Command};
use std::sync::mpsc::{Receiver, channel};
use std::thread;
use std::time::{Duration, Instant};

/// Enough for the first build of a chapter.
const PATIENCE: Duration = Duration::from_secs(900);

/// A running program, which ends with this value. Its key for that must be `q`.
pub struct Terminal {
    child: Child,
    keyboard: File,
    chunks: Receiver<Vec<u8>>,
    /// What was drawn after the last text that was waited for.
    drawn: String,
}

impl Terminal {
    pub fn start(mut command: Command) -> Self {
        let (keyboard, terminal) = pseudo_terminal();
        let side = || terminal.try_clone().expect("a file can be cloned");
        let child = command.env("TERM", "xterm").stdin(side()).stdout(side()).stderr(side()).spawn();
        let (sender, chunks) = channel();
        let mut screen = keyboard.try_clone().expect("a file can be cloned");
        thread::spawn(move || {
            let mut buffer = [0; 4096];
            while let Ok(read @ 1..) = screen.read(&mut buffer) {
                let _ = sender.send(buffer[..read].to_vec());
            }
        });
        Terminal { child: child.expect("the program is installed"), keyboard, chunks, drawn: String::new() }
    }

    /// Waits until this ASCII text is drawn.
    ///
    /// # Panics
    /// If it is not.
    pub fn wait_for(&mut self, text: &str) {
        let until = Instant::now() + PATIENCE;
        loop {
            if let Some(at) = self.drawn.find(text) {
                self.drawn.drain(..at + text.len());
                return;
            }
            let chunk = self.chunks.recv_timeout(until.saturating_duration_since(Instant::now()));
            let chunk = chunk.unwrap_or_else(|_| panic!("`{text}` is not in: {}", self.drawn));
            self.drawn.push_str(&String::from_utf8_lossy(&chunk));
        }
    }
}

impl Drop for Terminal {
    fn drop(&mut self) {
        if self.keyboard.write_all(b"q").is_err() {
            let _ = self.child.kill();
        }
        let _ = self.child.wait();
    }
}

/// The user's side, and the program's.
#[cfg(unix)]
fn pseudo_terminal() -> (File, File) {
    use rustix::pty::{OpenptFlags, grantpt, openpt, ptsname, unlockpt};
    use rustix::termios::{Winsize, tcsetwinsize};

    let user = openpt(OpenptFlags::RDWR | OpenptFlags::NOCTTY).expect("the system has pseudo terminals");
    grantpt(&user).and_then(|()| unlockpt(&user)).expect("it was just opened");
    let name = ptsname(&user, Vec::new()).expect("it has a name").into_string().expect("the name is ASCII");
    let program = File::options().read(true).write(true).open(name).expect("it is unlocked");
    tcsetwinsize(&program, Winsize { ws_row: 50, ws_col: 100, ws_xpixel: 0, ws_ypixel: 0 }).expect("it is a terminal");
    (File::from(user), program)
}

#[cfg(not(unix))]
fn pseudo_terminal() -> (File, File) {
    panic!("`watch` is measured on a pseudo terminal, which this system lacks; name the other parts")
}
