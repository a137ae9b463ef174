//! A submission's source, compiled by a rustc in a jail.
//!
//! Cargo is not used. It would obey the files around a source (configuration, a build script, a requested toolchain),
//! and would share what it has built for somebody else. rustc gets everything as arguments, has an empty environment,
//! and finds one source and the course's libraries. The source becomes a library of its own, so it shares no crate with
//! our code. The program around it is one line.

use std::fmt;
use std::fs;
use std::io;
use std::path::{Path, PathBuf};
use std::process::ExitStatus;

use course::submission::{self, ROOT, refusal};
use jail::{Cell, Conduct, Ended, Jailer, Limits, Run};
use supervise::own_time::OwnTime;

use crate::toolchain::{Extern, Toolchain};
use crate::work::Code;

/// What rustc may use up for one source, unless `--time-factor` gives it more time. The course's own solutions take less than a second and 200 MB.
pub(crate) const CPU_S: u64 = 10;
pub(crate) const MEMORY_BYTES: u64 = 4 << 30;
const FILE_BYTES: u64 = 256 << 20;

/// How many times its own time the compiler may take on the wall clock. Reaching this limit is the machine's fault.
const WALL_FACTOR: u64 = 60;

/// How much of rustc's messages is kept. A student with more errors than that should fix the first ones first.
pub(crate) const MESSAGE_BYTES: usize = 64 << 10;

/// The name of the crate that a submission is compiled as.
const CRATE: &str = "submission";

/// The folders of a job: what rustc reads, and what it writes.
const SOURCES: &str = "source";
const OUTPUT: &str = "made";

/// Shown before the errors of the program around a submission.
const PROGRAM_ERROR_ADVICE: &str = "This file compiles by itself, but no program can be made of it. Does it have the type that the \
    exercise asks for? Is that type public, and does it implement the trait?";

/// The result of compiling.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Compiled {
    /// The program.
    Program(PathBuf),
    /// The source does not compile.
    Refused(CompileError),
}

/// Why a source does not compile. It is displayed as the text for its author.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum CompileError {
    /// The source itself has errors. This holds rustc's messages, or why there are none.
    InSource(String),
    /// The source compiles, but the program around it does not. This holds rustc's messages.
    InProgram(String),
}

impl CompileError {
    /// The messages, without any advice for the author.
    pub fn messages(&self) -> &str {
        let (CompileError::InSource(messages) | CompileError::InProgram(messages)) = self;
        messages
    }
}

impl fmt::Display for CompileError {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            CompileError::InSource(messages) => out.write_str(messages),
            CompileError::InProgram(messages) => write!(out, "{PROGRAM_ERROR_ADVICE}\n\n{messages}"),
        }
    }
}

/// Compiles the source of an exercise in the folder `job`, which exists and is empty. Each run of rustc may take
/// `cpu_s` seconds.
///
/// # Errors
///
/// When it is not known whether the source compiles: rustc can't be started, the disk is full. If its time is over, the
/// error has the kind [`io::ErrorKind::TimedOut`].
pub fn compile(
    toolchain: &Toolchain,
    jailer: &Jailer,
    job: &Path,
    (chapter, exercise): (&str, &str),
    code: &Code,
    cpu_s: u64,
) -> io::Result<Compiled> {
    if let Some(refusal) = code.files(exercise).iter().find_map(|(path, text)| refusal::unsafe_code(path, text)) {
        return Ok(Compiled::Refused(CompileError::InSource(refusal.to_string())));
    }
    let sources = job.join(SOURCES);
    let output = job.join(OUTPUT);
    fs::create_dir_all(&output)?;
    write_library(&sources, exercise, code)?;
    let rustc = Rustc { toolchain, jailer, sources: &sources, output: &output, cpu_s };
    // `check` compiles an exercise with the feature of its name.
    let more = ["-Funsafe_code", &format!("--cfg=feature=\"{exercise}\"")];
    let ended = rustc.run("lib", CRATE, toolchain.externs_of_exercise(chapter, exercise), &more)?;
    if !succeeded(&ended)? {
        return Ok(Compiled::Refused(CompileError::InSource(compiler_messages(&ended))));
    }
    link(&rustc, chapter, "program", &format!("::worker::main({chapter}::serve!({exercise}, {CRATE}::{exercise}))"))
}

/// Makes a second program of the source that [`compile`] has accepted in `job`: one that plays without a judge.
///
/// # Errors
///
/// As for [`compile`].
pub(crate) fn link_without_judge(
    toolchain: &Toolchain,
    jailer: &Jailer,
    job: &Path,
    (chapter, exercise): (&str, &str),
    cpu_s: u64,
) -> io::Result<Compiled> {
    let rustc = Rustc { toolchain, jailer, sources: &job.join(SOURCES), output: &job.join(OUTPUT), cpu_s };
    link(&rustc, chapter, "alone", &format!("::worker::play(|| {chapter}::exercise!({exercise}, {CRATE}::{exercise}))"))
}

/// Makes the program `name` around the compiled source. `main` is the body of its main function.
fn link(rustc: &Rustc<'_>, chapter: &str, name: &str, main: &str) -> io::Result<Compiled> {
    fs::write(rustc.sources.join("main.rs"), format!("fn main() -> ::std::process::ExitCode {{\n    {main}\n}}\n"))?;
    let library = Extern { name: CRATE.to_owned(), files: vec![rustc.output.join(format!("lib{CRATE}.rlib"))] };
    let externs: Vec<Extern> = rustc.toolchain.program_externs(chapter).into_iter().chain([library]).collect();
    let more: Vec<&str> = ["-Awarnings"].into_iter().chain(FAST_LINK_FLAGS).collect();
    let ended = rustc.run("main", name, &externs, &more)?;
    if !succeeded(&ended)? {
        return Ok(Compiled::Refused(CompileError::InProgram(compiler_messages(&ended))));
    }
    let program = rustc.output.join(format!("{name}{}", std::env::consts::EXE_SUFFIX));
    // GNU's linker does this with `chmod`. The jail refuses that call, because landlock can't confine it to a folder.
    #[cfg(unix)]
    fs::set_permissions(&program, std::os::unix::fs::PermissionsExt::from_mode(0o700))?;
    Ok(Compiled::Program(program))
}

/// Writes the files of an exercise as they are laid out in a learner's package, with a `lib.rs` that names them.
fn write_library(sources: &Path, exercise: &str, code: &Code) -> io::Result<()> {
    let is_allowed = |path: &String| path == ROOT || submission::is_allowed_path(path);
    assert!(code.modules.keys().all(is_allowed), "no module is written outside of its job");
    for (path, text) in code.files(exercise) {
        let path = sources.join(path);
        fs::create_dir_all(path.parent().unwrap_or(sources))?;
        fs::write(path, text)?;
    }
    fs::write(sources.join(ROOT), submission::crate_root(exercise, &code.text, &code.modules))
}

/// Nobody debugs the program. Without symbols and without merging strings, linking takes a third of the time. Linkers
/// on other systems have other flags for this.
#[cfg(target_os = "linux")]
const FAST_LINK_FLAGS: [&str; 2] = ["-Cstrip=symbols", "-Clink-arg=-Wl,-O0"];
#[cfg(not(target_os = "linux"))]
const FAST_LINK_FLAGS: [&str; 0] = [];

struct Rustc<'a> {
    toolchain: &'a Toolchain,
    jailer: &'a Jailer,
    sources: &'a Path,
    output: &'a Path,
    cpu_s: u64,
}

impl Rustc<'_> {
    fn run(&self, root: &str, name: &str, externs: &[Extern], more: &[&str]) -> io::Result<Ended> {
        let mut command = self.jailer.command(&self.cell(), &self.toolchain.rustc);
        command.current_dir(self.sources);
        // For the linker, and for the temporary files of rustc and the linker.
        command.env("PATH", "/usr/local/bin:/usr/bin:/bin").env("TMPDIR", self.output).env("LC_ALL", "C");
        command.args(["--edition=2024", "--crate-name", name, "--crate-type"]);
        command.arg(if root == "lib" { "rlib" } else { "bin" });
        // The same settings as cargo uses for `check`; and one codegen unit, because the job has one core.
        command.args(["-Cdebuginfo=0", "-Ccodegen-units=1", "-Coverflow-checks=on", "-Cdebug-assertions=on"]);
        command.args(["--cfg", "tokio_unstable", "--color=never", "--diagnostic-width=120"]);
        // Messages and panics name the file as its author would.
        command.arg(format!("--remap-path-prefix={}/=", self.sources.display()));
        command.args(externs.iter().flat_map(Extern::args));
        command.arg("-L").arg(format!("dependency={}", self.toolchain.libraries.display()));
        command.arg("--out-dir").arg(self.output).args(more).arg(format!("{root}.rs"));
        // A source can also make the compiler sleep, by including one of its own pipes.
        let mut own_time = None;
        let mut is_spent = false;
        let mut may_go_on = |pid| {
            is_spent = own_time.get_or_insert_with(|| OwnTime::in_all(pid)).sample_if_due().as_secs() >= self.cpu_s;
            !is_spent
        };
        let run = Run { wall_ms: self.cpu_s * 1000 * WALL_FACTOR, output_bytes: MESSAGE_BYTES };
        let ended = jail::run_while(command, &run, &mut may_go_on)?;
        if is_spent || ended.status.and_then(signal) == Some(SIGXCPU) {
            let why = format!("the code is so slow to compile that rustc took more than {} s", self.cpu_s);
            return Err(io::Error::new(io::ErrorKind::TimedOut, why));
        }
        Ok(ended)
    }

    fn cell(&self) -> Cell {
        Cell {
            reads: vec![self.toolchain.libraries.clone(), self.sources.to_owned()],
            executes: jail::present(SYSTEM_PATHS).into_iter().chain([self.toolchain.sysroot.clone()]).collect(),
            writes: vec![self.output.to_owned()],
            limits: Limits { cpu_s: self.cpu_s, memory_bytes: MEMORY_BYTES, file_bytes: FILE_BYTES, open_files: 1024 },
            conduct: Conduct::Compiler,
        }
    }
}

/// Where the linker and its libraries are.
const SYSTEM_PATHS: [&str; 5] = ["/usr", "/bin", "/lib", "/lib64", "/etc/ld.so.cache"];

/// Whether a source could make the compiler read that path, because it is among the system's files.
pub(crate) fn is_exposed(path: &Path) -> bool {
    let real = |path: &Path| path.canonicalize().unwrap_or_else(|_| path.to_owned());
    let path = real(path);
    SYSTEM_PATHS.iter().any(|folder| path.starts_with(real(Path::new(folder))))
}

/// Whether the source compiled. An error means that the compiler could not do its work, which says nothing about the
/// source.
fn succeeded(ended: &Ended) -> io::Result<bool> {
    let fault = |why: String| Err(io::Error::other(format!("the compiler could not do its work: {why}")));
    if ended.timed_out {
        return fault("the machine gave it hardly any processor time".to_owned());
    }
    let Some(status) = ended.status else { return Ok(false) };
    if status.success() {
        return Ok(true);
    }
    let messages = String::from_utf8_lossy(&ended.stderr);
    if status.code() == Some(jail::NOT_STARTED) {
        return fault(messages.trim().to_owned());
    }
    if let Some(signal) = signal(status).filter(|signal| EXTERNAL_SIGNALS.contains(signal)) {
        return fault(format!("signal {signal} ended it, as the system does when it runs out of memory"));
    }
    match messages.lines().find(|line| is_machine_error(line)) {
        Some(line) => fault(line.trim().to_owned()),
        None => Ok(false),
    }
}

/// What a process gets when it has used up its processor time.
const SIGXCPU: i32 = 24;

/// Signals that a source can't cause the compiler to get: SIGHUP, SIGINT, SIGKILL, SIGTERM.
const EXTERNAL_SIGNALS: [i32; 4] = [1, 2, 9, 15];

#[cfg(unix)]
fn signal(status: ExitStatus) -> Option<i32> {
    std::os::unix::process::ExitStatusExt::signal(&status)
}

#[cfg(not(unix))]
fn signal(_status: ExitStatus) -> Option<i32> {
    None
}

/// Whether a compiler's or linker's message is about the machine. Running out of memory does not count, because a
/// source can cause that.
fn is_machine_error(line: &str) -> bool {
    const MACHINE_ERRORS: [&str; 5] = [
        "No space left on device",
        "Disk quota exceeded",
        "Input/output error",
        "Resource temporarily unavailable",
        "Too many open files",
    ];
    // A line of the source is quoted after its number and a bar.
    let is_source = line.split_once('|').is_some_and(|(number, _)| number.trim().parse::<u32>().is_ok());
    !is_source && MACHINE_ERRORS.iter().any(|trouble| line.contains(trouble))
}

fn compiler_messages(ended: &Ended) -> String {
    let mut messages = system::printed::sanitize(String::from_utf8_lossy(&ended.stderr).trim_end());
    let mut add = |sentence: &str| {
        if !messages.is_empty() {
            messages.push_str("\n\n");
        }
        messages.push_str(sentence);
    };
    if ended.cut {
        add("(There is more; these messages are cut here.)");
    }
    if ended.status.is_none_or(|status| status.code().is_none()) {
        add(&format!("The compiler did not survive this source. It may use {} GiB of memory.", MEMORY_BYTES >> 30));
    }
    messages
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_lies_among_the_files_of_the_system_is_exposed() {
        assert!(is_exposed(Path::new("/usr/src/course")) && is_exposed(Path::new("/lib")));
        assert!(!is_exposed(Path::new("/course")) && !is_exposed(Path::new("/usr2")));
    }

    #[cfg(unix)]
    #[test]
    fn what_keeps_a_compiler_from_its_work_is_no_error_in_the_source() {
        let ended = |status: i32, stderr: &str| {
            let status = Some(std::os::unix::process::ExitStatusExt::from_raw(status));
            succeeded(&Ended { status, stdout: Vec::new(), stderr: stderr.into(), cut: false, timed_out: false })
        };
        let exit = 1 << 8;
        let killed = 9;
        let aborted = 6;
        assert!(ended(0, "warning: Too many open files").is_ok_and(|succeeded| succeeded));
        assert!(ended(exit, "error[E0308]: mismatched types").is_ok_and(|succeeded| !succeeded));
        assert!(ended(exit, " 7 | let full = \"No space left on device\";").is_ok_and(|succeeded| !succeeded));
        assert!(ended(aborted, "").is_ok_and(|succeeded| !succeeded));
        assert!(ended(killed, "").is_err());
        assert!(ended(jail::NOT_STARTED << 8, "jail: there is no such folder").is_err());
        let full = ended(exit, "error: can't write lib.rmeta: No space left on device (os error 28)").unwrap_err();
        assert!(full.to_string().ends_with("No space left on device (os error 28)"), "{full}");
    }
}
