//! The system calls that a jailed program may make, and with which arguments.
//!
//! There is one allowlist for each [`Conduct`].
//!
//! A call that isn't listed here doesn't exist for the program. These are left out on purpose, because landlock does
//! not control them: calls that change the mode, owner, times or attributes of a path; truncation by a path; `inotify`
//! and `fanotify`; leases and `SIGIO` owners (`fcntl`); System V and POSIX queues, semaphores and shared memory, which
//! outlive a process; anonymous files (`memfd_create`), which could be run. Calls that affect other processes or the
//! whole machine are left out too: sockets, signals, tracing, sessions, namespaces, mounts, keys, `io_uring`, BPF,
//! performance counters, affinity, priorities, limits, `sync`.

use std::ffi::CStr;

use libc::c_long;

use crate::Conduct;

/// A condition on an argument of a system call. The first field is the argument's index.
#[derive(Clone, Copy, Debug)]
pub(super) enum Must {
    /// The lower 32 bits have this value. For arguments that the kernel takes as an `int`.
    Be(u8, u32),
    /// The lower 32 bits don't have this value.
    NotBe(u8, u32),
    /// All bits have this value. For pointers.
    Point(u8, u64),
    /// The lower 32 bits, under the mask, have this value.
    Have(u8, u32, u32),
}

/// A call, and the ways in which it may be made: all conditions of one of these lists must hold. With no lists, any way
/// is allowed.
pub(super) type Allowed = (c_long, Vec<Vec<Must>>);

/// Flags of `clone` that create a namespace, a child of another process, or a child that is traced or can't be traced.
const CLONE_FORBIDDEN: i32 = libc::CLONE_NEWNS
    | libc::CLONE_NEWCGROUP
    | libc::CLONE_NEWUTS
    | libc::CLONE_NEWIPC
    | libc::CLONE_NEWUSER
    | libc::CLONE_NEWPID
    | libc::CLONE_NEWNET
    | libc::CLONE_PARENT
    | libc::CLONE_PTRACE
    | libc::CLONE_UNTRACED;

/// The bits of a socket's type that aren't flags: `SOCK_TYPE_MASK` of Linux.
const SOCKET_TYPE: u32 = 0xf;

/// Calls that every program may make, with any arguments.
const COMMON: &[c_long] = &[
    // Memory.
    libc::SYS_brk,
    libc::SYS_mmap,
    libc::SYS_munmap,
    libc::SYS_mremap,
    libc::SYS_mprotect,
    libc::SYS_madvise,
    libc::SYS_mincore,
    libc::SYS_msync,
    libc::SYS_membarrier,
    // Files, which landlock watches when they are opened.
    libc::SYS_read,
    libc::SYS_readv,
    libc::SYS_pread64,
    libc::SYS_preadv,
    libc::SYS_preadv2,
    libc::SYS_write,
    libc::SYS_writev,
    libc::SYS_pwrite64,
    libc::SYS_pwritev,
    libc::SYS_pwritev2,
    libc::SYS_lseek,
    libc::SYS_close,
    libc::SYS_close_range,
    libc::SYS_dup,
    libc::SYS_dup3,
    libc::SYS_fstat,
    libc::SYS_newfstatat,
    libc::SYS_statx,
    libc::SYS_statfs,
    libc::SYS_fstatfs,
    libc::SYS_faccessat,
    libc::SYS_faccessat2,
    libc::SYS_readlinkat,
    libc::SYS_getdents64,
    libc::SYS_getcwd,
    // Pipes and waiting.
    libc::SYS_pipe2,
    libc::SYS_ppoll,
    libc::SYS_pselect6,
    libc::SYS_epoll_create1,
    libc::SYS_epoll_ctl,
    libc::SYS_epoll_pwait,
    libc::SYS_epoll_pwait2,
    libc::SYS_eventfd2,
    libc::SYS_timerfd_create,
    libc::SYS_timerfd_settime,
    libc::SYS_timerfd_gettime,
    // Time, randomness, and the process's own ids.
    libc::SYS_clock_gettime,
    libc::SYS_clock_getres,
    libc::SYS_clock_nanosleep,
    libc::SYS_nanosleep,
    libc::SYS_gettimeofday,
    libc::SYS_times,
    libc::SYS_getrusage,
    libc::SYS_getrandom,
    libc::SYS_sysinfo,
    libc::SYS_uname,
    libc::SYS_getpid,
    libc::SYS_getppid,
    libc::SYS_gettid,
    libc::SYS_getpgid,
    libc::SYS_getsid,
    libc::SYS_getuid,
    libc::SYS_geteuid,
    libc::SYS_getresuid,
    libc::SYS_getgid,
    libc::SYS_getegid,
    libc::SYS_getresgid,
    libc::SYS_getgroups,
    // Threads, and the end of processes.
    libc::SYS_futex,
    libc::SYS_futex_waitv,
    libc::SYS_set_robust_list,
    libc::SYS_set_tid_address,
    libc::SYS_rseq,
    libc::SYS_sched_yield,
    libc::SYS_sched_getaffinity,
    libc::SYS_getcpu,
    libc::SYS_wait4,
    libc::SYS_waitid,
    libc::SYS_exit,
    libc::SYS_exit_group,
    libc::SYS_restart_syscall,
    // Signals that arrive.
    libc::SYS_rt_sigaction,
    libc::SYS_rt_sigprocmask,
    libc::SYS_rt_sigreturn,
    libc::SYS_rt_sigpending,
    libc::SYS_rt_sigsuspend,
    libc::SYS_rt_sigtimedwait,
    libc::SYS_sigaltstack,
];

/// Older forms of the common calls, which only this architecture has.
#[cfg(target_arch = "x86_64")]
const COMMON_OLDER: &[c_long] = &[
    libc::SYS_arch_prctl,
    libc::SYS_access,
    libc::SYS_stat,
    libc::SYS_lstat,
    libc::SYS_readlink,
    libc::SYS_dup2,
    libc::SYS_pipe,
    libc::SYS_poll,
    libc::SYS_select,
    libc::SYS_epoll_create,
    libc::SYS_epoll_wait,
    libc::SYS_eventfd,
    libc::SYS_time,
    libc::SYS_getpgrp,
    libc::SYS_getrlimit,
    libc::SYS_fork,
    libc::SYS_vfork,
    libc::SYS_pause,
];
/// `riscv_hwprobe` and `riscv_flush_icache`, which `libc` has no names for. Linux gives them the numbers 14 and 15 after
/// `__NR_arch_specific_syscall`, which is 244.
#[cfg(target_arch = "riscv64")]
const COMMON_OLDER: &[c_long] = &[258, 259];
#[cfg(target_arch = "aarch64")]
const COMMON_OLDER: &[c_long] = &[];

/// The extra calls that a compiler needs: to start programs, and to write files where landlock allows it.
const COMPILER: &[c_long] = &[
    libc::SYS_execve,
    libc::SYS_chdir,
    libc::SYS_fchdir,
    libc::SYS_mkdirat,
    libc::SYS_unlinkat,
    libc::SYS_renameat2,
    libc::SYS_linkat,
    // This works only on files that could be opened. rustc sets the mode of copied files with it, and a linker makes
    // files executable.
    libc::SYS_fchmod,
    libc::SYS_ftruncate,
    libc::SYS_fallocate,
    libc::SYS_fadvise64,
    libc::SYS_fsync,
    libc::SYS_fdatasync,
    libc::SYS_copy_file_range,
    libc::SYS_sendfile,
    libc::SYS_umask,
    // Rust's library uses a pair of sockets (below) to learn whether a forked child could start its program.
    libc::SYS_recvfrom,
    libc::SYS_recvmsg,
    libc::SYS_sendto,
    libc::SYS_sendmsg,
];
#[cfg(target_arch = "x86_64")]
const COMPILER_OLDER: &[c_long] = &[
    libc::SYS_creat,
    libc::SYS_mkdir,
    libc::SYS_rmdir,
    libc::SYS_unlink,
    libc::SYS_rename,
    libc::SYS_renameat,
    libc::SYS_link,
];
#[cfg(target_arch = "aarch64")]
const COMPILER_OLDER: &[c_long] = &[libc::SYS_renameat];
#[cfg(target_arch = "riscv64")]
const COMPILER_OLDER: &[c_long] = &[];

/// What a supervised program needs beyond a compiler's calls: to end the processes of its nodes, and to lock files.
const SUPERVISED: &[c_long] = &[libc::SYS_kill, libc::SYS_flock];

/// The calls of TCP.
const CLUSTER: &[c_long] = &[
    libc::SYS_bind,
    libc::SYS_listen,
    libc::SYS_accept4,
    libc::SYS_connect,
    libc::SYS_shutdown,
    libc::SYS_getsockname,
    libc::SYS_getpeername,
    libc::SYS_getsockopt,
    libc::SYS_setsockopt,
];

/// The extra calls that a worker needs: to use the sockets it was given, and to lock its processes in permanently.
const WORKER: &[c_long] = &[
    libc::SYS_recvfrom,
    libc::SYS_recvmsg,
    libc::SYS_sendto,
    libc::SYS_sendmsg,
    libc::SYS_shutdown,
    libc::SYS_seccomp,
];

/// The calls that a process can't make at all after `no_more_processes`. Every call that takes a path is here, so that
/// the process can't even tell which paths exist. So are calls that would leave a trace on a file that others have open
/// too.
#[rustfmt::skip]
pub(super) const GIVEN_UP: &[c_long] = &[
    libc::SYS_execve, libc::SYS_execveat, libc::SYS_clone3, libc::SYS_wait4, libc::SYS_waitid,
    libc::SYS_recvmsg, libc::SYS_sendmsg, libc::SYS_recvmmsg, libc::SYS_sendmmsg, libc::SYS_seccomp,
    libc::SYS_kill, libc::SYS_tkill, libc::SYS_rt_sigqueueinfo, libc::SYS_rt_tgsigqueueinfo, libc::SYS_pidfd_send_signal,
    libc::SYS_openat, libc::SYS_openat2, libc::SYS_newfstatat, libc::SYS_statx, libc::SYS_statfs,
    libc::SYS_faccessat, libc::SYS_faccessat2, libc::SYS_readlinkat, libc::SYS_getcwd, libc::SYS_getdents64,
];
#[cfg(target_arch = "x86_64")]
#[rustfmt::skip]
pub(super) const GIVEN_UP_OLDER: &[c_long] = &[
    libc::SYS_fork, libc::SYS_vfork, libc::SYS_open, libc::SYS_creat, libc::SYS_stat, libc::SYS_lstat, libc::SYS_access,
    libc::SYS_readlink,
];
#[cfg(not(target_arch = "x86_64"))]
pub(super) const GIVEN_UP_OLDER: &[c_long] = &[];

/// The calls that a program of this conduct may make. `pid` is the launcher's process, which becomes the program's.
/// `program` is what the launcher itself will pass to `execve`.
pub(super) fn allowed(conduct: Conduct, pid: u32, program: &CStr) -> Vec<Allowed> {
    let of_conduct = match conduct {
        Conduct::Compiler => vec![COMPILER, COMPILER_OLDER],
        Conduct::Worker => vec![WORKER],
        Conduct::Supervised => vec![COMPILER, COMPILER_OLDER, SUPERVISED],
        Conduct::Cluster => vec![COMPILER, COMPILER_OLDER, SUPERVISED, CLUSTER],
    };
    let lists = [COMMON, COMMON_OLDER].into_iter().chain(of_conduct);
    let mut allowed: Vec<Allowed> = lists.flatten().map(|&call| (call, Vec::new())).collect();
    allowed.extend(opening());
    allowed.extend(with_arguments(conduct));
    if conduct != Conduct::Worker {
        // A pair that stays connected to itself. No datagram sockets, because they could send to any socket of the
        // system.
        let mut pairs = vec![socket(libc::AF_UNIX, libc::SOCK_SEQPACKET)];
        // tokio passes signals through such a pair.
        pairs.extend(conduct.is_supervised().then(|| socket(libc::AF_UNIX, libc::SOCK_STREAM)));
        allowed.push((libc::SYS_socketpair, pairs));
    }
    if conduct == Conduct::Cluster {
        allowed.push((libc::SYS_socket, vec![socket(libc::AF_INET, libc::SOCK_STREAM)]));
    }
    allowed.push(match conduct {
        // rustc ends its helper threads with signals. The programs that it starts may not, because their process ids
        // aren't known yet.
        Conduct::Compiler => (libc::SYS_tgkill, vec![vec![Must::Be(0, pid)]]),
        // Needed to abort. The processes that a worker forks restrict it to their own process id.
        Conduct::Worker => (libc::SYS_tgkill, vec![vec![Must::Be(2, libc::SIGABRT as u32)]]),
        Conduct::Supervised | Conduct::Cluster => (libc::SYS_tgkill, Vec::new()),
    });
    if conduct == Conduct::Worker {
        // The only necessary `execve` is the launcher's own, so it is recognised by the address of its path. Afterwards
        // that address is an arbitrary number which the program doesn't know, because memory is laid out again. A
        // program that guessed it, among some 2^28, could run only what landlock allows: the same program once more.
        allowed.push((libc::SYS_execve, vec![vec![Must::Point(0, program.as_ptr().addr() as u64)]]));
    }
    allowed
}

fn socket(family: i32, kind: i32) -> Vec<Must> {
    vec![Must::Be(0, family as u32), Must::Have(1, SOCKET_TYPE, kind as u32)]
}

/// Allows opening files, but not truncating a file that is opened read-only. Before ABI 3, landlock treats that as
/// reading.
fn opening() -> Vec<Allowed> {
    let ways = |flags: u8| {
        let access = |mode: i32| Must::Have(flags, libc::O_ACCMODE as u32, mode as u32);
        vec![vec![Must::Have(flags, libc::O_TRUNC as u32, 0)], vec![access(libc::O_WRONLY)], vec![access(libc::O_RDWR)]]
    };
    vec![
        (libc::SYS_openat, ways(2)),
        #[cfg(target_arch = "x86_64")]
        (libc::SYS_open, ways(1)),
    ]
}

fn with_arguments(conduct: Conduct) -> Vec<Allowed> {
    let one_of = |argument: u8, values: &[u32]| values.iter().map(|&value| vec![Must::Be(argument, value)]).collect();
    let ioctls = [libc::TCGETS, libc::TIOCGWINSZ, libc::FIONREAD, libc::FIONBIO, libc::FIOCLEX, libc::FIONCLEX];
    let ioctls = ioctls.map(|request| request as u32);
    let mut fcntls = vec![
        libc::F_DUPFD,
        libc::F_DUPFD_CLOEXEC,
        libc::F_GETFD,
        libc::F_SETFD,
        libc::F_GETFL,
        libc::F_SETFL,
        libc::F_GETPIPE_SZ,
    ];
    let mut prctls = vec![libc::PR_SET_NAME, libc::PR_GET_NAME, libc::PR_SET_VMA];
    match conduct {
        Conduct::Compiler | Conduct::Supervised | Conduct::Cluster => {
            fcntls.extend([libc::F_GETLK, libc::F_SETLK, libc::F_SETLKW]);
        }
        // The first calls that `no_more_processes` makes.
        Conduct::Worker => prctls.extend([libc::PR_SET_NO_NEW_PRIVS, libc::PR_SET_PDEATHSIG]),
    }
    vec![
        (libc::SYS_ioctl, one_of(1, &ioctls)),
        (libc::SYS_fcntl, one_of(1, &fcntls.iter().map(|&command| command as u32).collect::<Vec<_>>())),
        (libc::SYS_prctl, one_of(0, &prctls.iter().map(|&option| option as u32).collect::<Vec<_>>())),
        // `clone3` hides its flags in memory, where a filter can't see them. So it isn't allowed, and libraries fall
        // back.
        (libc::SYS_clone, vec![vec![Must::Have(0, CLONE_FORBIDDEN as u32, 0)]]),
        // To read one's own limits, not to set any.
        (libc::SYS_prlimit64, vec![vec![Must::Be(0, 0), Must::Point(2, 0)]]),
    ]
}
