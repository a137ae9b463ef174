//! The built binary on a pseudo terminal, in a small course with stand-ins for cargo and the grading program.

use std::fs::{self, File};
use std::io::{Read, Write};
use std::os::unix::fs::PermissionsExt;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, ExitStatus};
use std::sync::mpsc::{Receiver, channel};
use std::thread;
use std::time::{Duration, Instant};

use rustix::process::{Pid, test_kill_process};
use rustix::pty::{OpenptFlags, grantpt, openpt, ptsname, unlockpt};
use rustix::termios::{LocalModes, Winsize, tcgetattr, tcsetwinsize};

/// Nothing here takes a second; a machine under load may.
const PATIENCE: Duration = Duration::from_secs(30);

pub const COURSE: &str = include_str!("../small_course.toml");

pub const STUB: &str = "fn f() {\n    todo!()\n}\n";

/// Stands in for cargo.
const CARGO: &str = r#"echo "$@" >> asked-of-cargo
grep -q locked exercises/ch01-one/src/first.rs && echo "Blocking waiting for file lock on build directory" >&2 && sleep 3
grep -q passes exercises/ch01-one/src/first.rs || exit 1
echo '{"reason":"compiler-artifact","package_id":"p","target":{"name":"grade"},"filenames":[],"executable":"grade"}'
"#;

/// A grading program in which every usual check holds. What a deep check, the seed 7 and a found run do is in the
/// source of `first`. All but a replay wait while there is a file `hold`. It does not end with its standard input, so only a kill ends it.
const GRADER: &str = r#"#!/bin/sh
frame() { printf '\n\036%s %s\n' "$FAULTLINES_FRAMES" "$1"; }
check=$4 status=holds
frame "{\"started\":{\"exercise\":\"$2\",\"check\":\"$check\"}}"
case "$* $(cat exercises/ch01-one/src/$2.rs)" in
    *killed*) kill -KILL $$ ;;
    *--replay*wrong*) status=violated ;;
    *--replay*) ;;
    *wrong*) status=violated page=',"page":".faultlines/stories/first/it_works.html"' ;;
    *"first --check it_lasts"*half*) status=violated ;;
    *--deep*rare* | *"--seed 7"*rare* | *--found*rare*) status=violated ;;
    *--deep*endless*)
        echo $$ > deep-process
        for _ in $(seq 1200); do frame '{"progress":{"schedules":77,"situations":0}}'; sleep 0.05; done ;;
esac
case "$*" in *--replay*) ;; *) while [ -e hold ]; do sleep 0.05; done ;; esac
told='"schedules":5,"millis":0,"message":"a write is lost","replay":"first/it_works@1.9"'
frame "{\"finished\":{\"name\":\"$check\",\"status\":\"$status\",$told$page}}"
frame '"done"'
"#;

/// `watch` on a terminal, in a checkout of its own.
pub struct Session {
    pub root: PathBuf,
    pub child: Child,
    /// The learner's side of the terminal.
    screen: File,
    /// The program's side, kept open so that the terminal outlives the program.
    terminal: File,
    chunks: Receiver<Vec<u8>>,
    /// Everything drawn since the last key.
    pub drawn: String,
}

impl Session {
    pub fn start(name: &str) -> Self {
        Session::of(name, &["watch"], "// mine\n")
    }

    /// The command, with `text` in every exercise. Its cargo is a script that notes its arguments.
    pub fn of(name: &str, args: &[&str], text: &str) -> Self {
        Session::with_files(name, args, text, &[])
    }

    pub fn with_files(name: &str, args: &[&str], text: &str, files: &[(&str, &str)]) -> Self {
        let root = std::env::temp_dir().join(format!("faultlines-watch-{}-{name}", std::process::id()));
        let put = |path: &str, text: &str| {
            let path = root.join(path);
            fs::create_dir_all(path.parent().expect("it is below the root")).expect("the folder can be made");
            fs::write(path, text).expect("the folder can be written");
        };
        put("course.toml", COURSE);
        for id in ["first", "second"] {
            put(&format!("harness/ch01/src/{id}/stub.rs"), STUB);
            put(&format!("exercises/ch01-one/src/{id}.rs"), text);
        }
        put("lessons/src/ch01.md", "# One\n");
        files.iter().for_each(|(path, text)| put(path, text));
        // Read by `sh`, which stands in for cargo and for the pager: a new executable may be busy while other tests fork.
        put("test", CARGO);
        // The command runs a copy of it.
        put("grade", GRADER);
        fs::set_permissions(root.join("grade"), fs::Permissions::from_mode(0o755)).expect("the file is ours");
        put("pager", "cat; for i in $(seq 300); do [ -s asked-of-cargo ] && break; sleep 0.1; done");
        let (screen, terminal) = pseudo_terminal();
        let side = || terminal.try_clone().expect("a file can be cloned");
        let mut command = Command::new(env!("CARGO_BIN_EXE_xtask"));
        command.args(args).current_dir(&root).env("TERM", "xterm").env_remove("NO_COLOR");
        command.env("CARGO", "sh").env("PAGER", "sh pager").env("CARGO_TARGET_DIR", root.join("target"));
        // `cargo xtask test` sets it, and these tests look at what a learner's build asks for.
        command.env_remove(build::guest::WHOLE_CHAPTERS_ENV);
        let child = command.stdin(side()).stdout(side()).stderr(side()).spawn().expect("the binary was built");
        let (sender, chunks) = channel();
        let mut reader = screen.try_clone().expect("a file can be cloned");
        thread::spawn(move || {
            let mut buffer = [0; 4096];
            while let Ok(read @ 1..) = reader.read(&mut buffer) {
                if sender.send(buffer[..read].to_vec()).is_err() {
                    return;
                }
            }
        });
        Session { root, child, screen, terminal, chunks, drawn: String::new() }
    }

    /// Runs another command in the same checkout, to its end.
    pub fn run(&self, args: &[&str]) -> testkit::Ran {
        let mut command = Command::new(env!("CARGO_BIN_EXE_xtask"));
        command.args(args).current_dir(&self.root).env("CARGO", "sh").env("CARGO_TARGET_DIR", self.root.join("target"));
        command.output().expect("the binary was built").into()
    }

    pub fn file(&self) -> PathBuf {
        self.root.join("exercises/ch01-one/src/first.rs")
    }

    /// Waits until `text` is drawn.
    #[track_caller]
    pub fn sees(&mut self, text: &str) {
        let until = Instant::now() + PATIENCE;
        while !self.drawn.contains(text) {
            let left = until.saturating_duration_since(Instant::now());
            let Ok(chunk) = self.chunks.recv_timeout(left) else { panic!("`{text}` is not in: {}", self.drawn) };
            self.drawn.push_str(&String::from_utf8_lossy(&chunk));
        }
    }

    /// Waits until cargo has been asked for something, and returns its arguments.
    #[track_caller]
    pub fn asks_cargo(&self) -> String {
        self.line_in("asked-of-cargo")
    }

    /// Waits until a script has written a line to this file, and returns the file's text.
    #[track_caller]
    pub fn line_in(&self, file: &str) -> String {
        let until = Instant::now() + PATIENCE;
        while Instant::now() < until {
            match fs::read_to_string(self.root.join(file)) {
                Ok(text) if text.ends_with('\n') => return text,
                _ => thread::sleep(Duration::from_millis(20)),
            }
        }
        panic!("nothing was written to {file}");
    }

    /// Waits until a deep check says how far it has got, and returns its process.
    #[track_caller]
    pub fn goes_deep(&mut self) -> Pid {
        self.drawn.clear();
        self.sees("Looking for rarer bugs: check 1 of 1, 77 schedules");
        Pid::from_raw(self.line_in("deep-process").trim().parse().expect("it is a number")).expect("it is a process")
    }

    pub fn press(&mut self, key: char) {
        self.drawn.clear();
        self.screen.write_all(&[u8::try_from(key).expect("a key of one byte")]).expect("the terminal is open");
    }

    pub fn takes_keys_one_by_one(&self) -> bool {
        !tcgetattr(&self.terminal).expect("it is a terminal").local_modes.contains(LocalModes::ICANON)
    }

    #[track_caller]
    pub fn ends(&mut self) -> ExitStatus {
        let until = Instant::now() + PATIENCE;
        while Instant::now() < until {
            if let Some(status) = self.child.try_wait().expect("it is our child") {
                return status;
            }
            thread::sleep(Duration::from_millis(5));
        }
        panic!("watch goes on: {}", self.drawn);
    }
}

impl Drop for Session {
    fn drop(&mut self) {
        let _ = self.child.kill();
        let _ = self.child.wait();
        let _ = fs::remove_dir_all(&self.root);
    }
}

#[track_caller]
pub fn wait_for_the_end_of(process: Pid) {
    let until = Instant::now() + PATIENCE;
    while test_kill_process(process).is_ok() {
        assert!(Instant::now() < until, "the deep check goes on");
        thread::sleep(Duration::from_millis(5));
    }
}

pub fn pseudo_terminal() -> (File, File) {
    let screen = openpt(OpenptFlags::RDWR | OpenptFlags::NOCTTY).expect("the system has pseudo terminals");
    grantpt(&screen).expect("it was just opened");
    unlockpt(&screen).expect("it was just opened");
    let name =
        ptsname(&screen, Vec::new()).expect("it has a name").into_string().expect("names of terminals are ASCII");
    let terminal = File::options().read(true).write(true).open(Path::new(&name)).expect("it is unlocked");
    tcsetwinsize(&terminal, Winsize { ws_row: 40, ws_col: 100, ws_xpixel: 0, ws_ypixel: 0 }).expect("it is a terminal");
    (File::from(screen), terminal)
}
