//! Runs an untrusted program so that it can neither learn nor change anything it was not given.
//!
//! A *cell* is a sandbox policy: the paths that a jailed program may use, its resource limits, and its *conduct*, which
//! selects the system calls of a compiler or of a worker that runs a learner's code. The *first stage* is the seccomp
//! filter that a jailed program starts with. The *second stage* is the stricter one that a forked process adds with
//! `no_more_processes`.
//!
//! [`Cell`] says what a program may touch and use up. [`Jailer::command`] turns a cell into an ordinary
//! [`Command`](std::process::Command), and [`run`] runs that to its end within a time limit. The command starts the
//! *launcher*: the small program `jail`, which applies these restrictions to itself and then becomes the program:
//!
//! - **landlock** for files: what the cell doesn't list can't be opened, listed, made, moved or run, `/proc` included;
//! - **seccomp** for all other system calls ([what is allowed](Conduct));
//! - **limits** of the kernel for time, memory, files and descriptors; no core dumps;
//! - no new privileges and no capabilities, also for root; a session of its own; an empty environment; no descriptors
//!   above 2; killed when the thread that started it ends.
//!
//! None of this needs root, a namespace or a container, so it also works inside those.
//!
//! # Decision: a list of what is allowed, and the rest doesn't exist
//!
//! A filter may forbid the calls that are known to be harmful, or allow the calls that are known to be needed. The
//! first kind never breaks an honest program. But it is only as good as its author's memory, and every new kernel adds
//! calls that the author has not heard of. A jailed program needs few calls here: a compiler reads and writes files,
//! starts programs and waits for them; a worker computes. So the filter is an allowlist, and it stays short.
//!
//! A call that is not on the list fails with `ENOSYS`, as on a kernel that does not have it. This keeps the list from
//! breaking with the next C library. A library that tries a new call first (`clone3`, `openat2`, `faccessat2`) assumes
//! an old kernel and falls back, while it would treat "not permitted" as final. The list also covers the other calling
//! conventions of x86: the numbers of x32 are not on it, and the 32-bit entry ends the process.
//!
//! # Requirements
//!
//! Linux 5.19 or later on x86-64, 64-bit Arm or RISC-V, with landlock switched on (its ABI 2). Later versions of
//! landlock can do more (truncation, TCP, abstract sockets, signals, ioctls on devices), and the jail uses what the
//! kernel offers. But the guarantee doesn't depend on that, because the filter forbids the same things. ABI 1 would be
//! enough for the guarantee. But it lets no file be moved from one folder to another, which rustc does with each
//! library it writes.
//!
//! # What it cannot promise
//!
//! - Landlock controls opening files, not looking them up. So `stat` still tells a program in its first stage whether a
//!   path exists and how long the file is. A worker that called [`no_more_processes`] can't do that either.
//! - Linux counts the threads of a user, not those of a program (and doesn't count root's at all). So a cell can't have
//!   a thread limit of its own. A program has either [no threads](no_threads), or as many as have room for their stacks
//!   in [`Limits::memory_bytes`].
//! - [`Limits`] are per process. Only [`Run::wall_ms`] bounds how many processes a [`Conduct::Compiler`] starts.
//! - The program can use whatever it gets as standard input, output or error. Pass it pipes or a stream socket. A
//!   regular file has an offset that is shared by all processes that inherited it, and a datagram socket can send to
//!   anyone.
//!
//! # What rustc needs
//!
//! To compile and link in a job's folder on a typical Linux with glibc, the tests of this crate use this cell:
//!
//! - `reads`: `/lib`, `/lib64`, `/usr/lib`, `/usr/lib64`, `/etc/ld.so.cache`;
//! - `executes`: `bin` and `lib` of the toolchain (`rustc --print sysroot`), `/usr/bin` for `cc` and `ld`,
//!   `/usr/lib/gcc` and `/usr/libexec/gcc` for what these start, and the loader (`/lib64/ld-linux-x86-64.so.2`);
//! - `writes`: the job's folder, which is also the working folder and the value of `TMPDIR`. `PATH` has to be
//!   `/usr/bin`.
//!
//! Not every system has all of these paths, so pass them through [`present`]. Start the `rustc` in the toolchain and
//! not rustup's proxy, which wants to read rustup's settings. GNU's linker makes a program executable with `chmod`,
//! which doesn't exist here, so set the program's mode afterwards. (lld, rustc's default on x86-64, creates the file as
//! executable.) A program of one line compiles in 512 MiB of address space.
//!
//! The glossary in `ARCHITECTURE.md` defines the terms that the crates share.

#[cfg_attr(not(target_os = "linux"), allow(dead_code, reason = "elsewhere the launcher asks for nothing"))]
mod arguments;
mod jailer;
mod reaper;
mod run;

// The systems whose calls the filter knows.
#[cfg_attr(
    all(target_os = "linux", any(target_arch = "x86_64", target_arch = "aarch64", target_arch = "riscv64")),
    path = "linux/mod.rs"
)]
#[cfg_attr(
    not(all(target_os = "linux", any(target_arch = "x86_64", target_arch = "aarch64", target_arch = "riscv64"))),
    path = "elsewhere.rs"
)]
mod here;

use std::path::PathBuf;

#[doc(hidden)]
pub use here::main;
pub use here::{no_more_processes, no_threads, prepare};
pub use jailer::{Jailer, Lack};
pub use reaper::Reaper;
pub use run::{Ended, Run, run, run_while};

/// The exit status of the launcher if it could not start the program; the reason is on standard error. The program
/// itself may exit with the same status, so it means no more than "it did not work".
pub const NOT_STARTED: i32 = 125;

/// Where the loader is, and the libraries that every program is started with.
pub const LOADER: [&str; 5] = ["/lib", "/lib64", "/usr/lib", "/usr/lib64", "/etc/ld.so.cache"];

/// A sandbox policy: the files, resources and system calls that a jailed program may use.
///
/// Paths may be files or folders; a folder stands for everything in it. All must exist when the program starts
/// ([`present`] picks those that do). Symbolic links are followed once, at that time. `/dev/null` is always allowed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Cell {
    /// The paths that the program may read and list.
    pub reads: Vec<PathBuf>,
    /// The paths that the program may run and read. The program itself is always included; its loader is not.
    pub executes: Vec<PathBuf>,
    /// The paths where the program may read, write, create, move and remove files, but not run them.
    pub writes: Vec<PathBuf>,
    /// The resources that the program may use up.
    pub limits: Limits,
    /// The set of system calls that the program may make.
    pub conduct: Conduct,
}

/// The resource limits of each process of a jailed program.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Limits {
    /// Processor time in seconds. A process that uses it up gets SIGXCPU, and a second later SIGKILL.
    pub cpu_s: u64,
    /// Address space in bytes. Allocating more fails, which ends a Rust program with SIGABRT.
    pub memory_bytes: u64,
    /// The maximum length of a file that the process writes, in bytes. Writing more ends it with SIGXFSZ.
    pub file_bytes: u64,
    /// Descriptors open at a time, including the three that the process starts with.
    pub open_files: u64,
}

/// The kind of a jailed program, which decides the system calls that it may make.
///
/// A compiler and a worker may compute, allocate, start threads, read clocks and random numbers, use pipes, and send
/// signals to themselves. Neither may make sockets, signal or trace other processes, or leave its session or group.
/// Neither may change the mode, owner, times or attributes of a file by its path, watch folders, use System V or POSIX
/// queues and shared memory, mount, or raise a limit.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Conduct {
    /// May start programs and wait for them.
    Compiler,
    /// May fork itself, and use the sockets that it was given, including descriptors that arrive over them. May not
    /// start a program. To run untrusted code, it forks, and the new process calls [`no_more_processes`].
    Worker,
    /// A program that `cargo xtask` supervises, with untrusted code linked in, or rustc under cargo. It may start programs and
    /// end them. It stays in its process group, with which its supervisor ends it. Before Linux 6.12, nothing keeps its
    /// signals from other processes of the user.
    Supervised,
    /// The same, and it may use TCP, as the nodes of a real cluster do.
    Cluster,
}

impl Conduct {
    /// Whether the program's supervisor looks after its process group and its end.
    #[cfg_attr(not(target_os = "linux"), allow(dead_code, reason = "elsewhere nothing is jailed"))]
    fn is_supervised(self) -> bool {
        matches!(self, Conduct::Supervised | Conduct::Cluster)
    }
}

/// The `paths` that exist. This is for lists of folders that not every system has, such as `/lib64`.
pub fn present<P: Into<PathBuf>>(paths: impl IntoIterator<Item = P>) -> Vec<PathBuf> {
    paths.into_iter().map(Into::into).filter(|path: &PathBuf| path.exists()).collect()
}
