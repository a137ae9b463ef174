//! A build that has run out of memory.

/// What cargo, rustc, linkers and C compilers print if the system kills a program or refuses it memory, in lower case.
/// None of them reports that in a typed way.
const SIGNS: [&str; 14] = [
    "signal: 9,",
    "signal: 9 ",
    "signal 9",
    "exit status: 137",
    "killed signal terminated",
    "command: killed",
    "memory allocation of ",
    "out of memory",
    "cannot allocate memory",
    "memory exhausted",
    "bad_alloc",
    "status_no_memory",
    "paging file is too small",
    "not enough memory",
];

/// The likely cause, and the remedy.
pub const ADVICE: &str = "\
The compiler or the linker was killed, or was refused memory. Most likely this
machine has run out of memory. Your files are unharmed.

Close other programs, such as an editor with rust-analyzer, and run the command
again. What is compiled already is kept. If it happens again, set the environment
variable CARGO_BUILD_JOBS to 1, or give your container or virtual machine more
memory. \"What you need\" in docs/troubleshooting.md says how much.";

/// The first line of a failed build's output which says that memory has run out.
pub fn sign_in(output: &str) -> Option<&str> {
    // Rustc quotes source code after a bar, and that may say anything.
    output.lines().filter(|line| !line.contains('|')).find(|line| {
        let line = line.to_lowercase();
        SIGNS.iter().any(|sign| line.contains(sign))
    })
}

/// Whether a program was ended by SIGKILL, which is how a system frees memory.
#[cfg(unix)]
pub fn was_killed(status: std::process::ExitStatus) -> bool {
    std::os::unix::process::ExitStatusExt::signal(&status) == Some(9)
}

/// Windows kills no program for its memory.
#[cfg(not(unix))]
pub fn was_killed(_status: std::process::ExitStatus) -> bool {
    false
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_kill_and_a_refused_allocation_are_signs_in_the_words_of_each_tool() {
        for line in [
            "  process didn't exit successfully: `rustc --crate-name ch07` (signal: 9, SIGKILL: kill)",
            "  process didn't exit successfully: `wrapper rustc` (exit status: 137)",
            "error: linking with `cc` failed: signal: 9 (SIGKILL)",
            "  = note: collect2: fatal error: ld terminated with signal 9 [Killed]",
            "clang: error: unable to execute command: Killed: 9",
            "cc: fatal error: Killed signal terminated program cc1",
            "memory allocation of 2097152 bytes failed",
            "rustc-LLVM ERROR: out of memory",
            "  Cannot allocate memory (os error 12)",
        ] {
            assert_eq!(sign_in(&format!("   Compiling ch07\n{line}\n")), Some(line));
        }
    }

    #[test]
    fn other_failures_and_quoted_code_are_no_signs() {
        for line in ["error: linker `cc` not found", "(signal: 11, SIGSEGV)", "12 |     panic!(\"out of memory\")"] {
            assert_eq!(sign_in(line), None, "{line}");
        }
    }
}
