//! A Windows machine made of Wine, on which cargo and git are those of Linux.
//!
//! Windows' own compiler would need half an hour under Wine. So `cargo.exe` is a stand-in (`forward.c`) that runs Linux's
//! cargo, which cross-compiles. `git.exe` is the same stand-in. Every program of the course is a real Windows program.

use std::env;
use std::ffi::OsStr;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

use testkit::Ran;

use crate::checkout::temporary;

const TARGET: &str = "x86_64-pc-windows-gnu";
const C_COMPILER: &str = "x86_64-w64-mingw32-gcc";

/// Optimising these packages takes longer than all checks that run on the machine.
const UNOPTIMISED: [&str; 10] =
    ["tokio", "proptest", "check", "explore", "render", "runtime", "worlds", "exercise", "steering", "ch02"];

/// The machine. Its processes end with this value.
pub struct Machine {
    /// The learner's folder. It is outside the checkout, because a course can't be made inside another.
    pub home: PathBuf,
    /// What is kept for the next run: Wine's prefix and the compiled dependencies.
    kept: PathBuf,
}

impl Machine {
    /// Starts the machine. The test is skipped if a tool is missing.
    pub fn start() -> Machine {
        if let Some(missing) = missing_tool() {
            testkit::skip(missing, "run `.ci/wine`");
        }
        let machine = Machine {
            home: env::temp_dir().join(format!("faultlines-wine-{}", std::process::id())),
            kept: temporary("wine"),
        };
        for folder in [&machine.home.join("streams"), &machine.kept.join("tools"), &machine.kept.join("prefix")] {
            fs::create_dir_all(folder).expect("the folders for tests are writable");
        }
        let settings: String = UNOPTIMISED.map(|name| format!("profile.dev.package.{name}.opt-level = 0\n")).concat();
        system::files::write_text(&machine.home.join(".cargo/config.toml"), &settings).expect("the home is ours");
        // Otherwise the server and Wine's services start again for every command, and hold its pipes.
        let server = machine.command("wineserver");
        for (mut command, args) in [(server, &["--persistent=600"][..]), (machine.wine(), &["cmd", "/c", "exit"])] {
            command.args(args).stdout(Stdio::null()).stderr(Stdio::null()).status().expect("Wine is installed");
        }
        let library = machine.kept.join("prefix/drive_c/windows/system32/bcryptprimitives.dll");
        if !library.exists() {
            compile_c("prng.c", &["-shared", "-ladvapi32"], &library);
        }
        for program in ["cargo", "git"] {
            let stand_in = machine.kept.join(format!("tools/{program}.exe"));
            compile_c("forward.c", &["-municode", &format!("-DPROGRAM=\"{program}\"")], &stand_in);
        }
        machine
    }

    /// Builds a program of the workspace in `folder` for Windows, and returns its path.
    pub fn build(&self, folder: &Path, name: &str, profile: &str) -> PathBuf {
        let mut cargo = self.command("cargo");
        cargo.args(["build", "--package", name, "--profile", profile]).current_dir(folder);
        Ran::from(cargo.output().expect("cargo is there")).exits(0);
        self.kept.join(format!("target/{TARGET}/{profile}/{name}.exe"))
    }

    /// A Windows program in a folder, not started yet.
    pub fn program(&self, program: &Path, folder: &Path, args: &[&str]) -> Command {
        let mut wine = self.wine();
        wine.arg(program).args(args).current_dir(folder);
        wine
    }

    /// Wine, with address randomisation turned off if the system allows that. Debian's Wine has no preloader, so a
    /// random heap may cover an address that Windows needs. The program then fails to start, with an "Internal error".
    fn wine(&self) -> Command {
        let with_fixed_addresses = |program| {
            let mut command = self.command("setarch");
            command.args(["--addr-no-randomize", program]);
            command
        };
        let is_allowed = with_fixed_addresses("true").output().is_ok_and(|ran| ran.status.success());
        if is_allowed { with_fixed_addresses("wine") } else { self.command("wine") }
    }

    /// A Linux program, with the environment of the machine.
    fn command(&self, program: impl AsRef<OsStr>) -> Command {
        let mut command = Command::new(program);
        command.stdin(Stdio::null());
        for name in ["CARGO", "CARGO_BUILD_BUILD_DIR", "CLICOLOR_FORCE", "RUSTFLAGS", "CARGO_ENCODED_RUSTFLAGS"] {
            command.env_remove(name);
        }
        command.env("CARGO_BUILD_TARGET", TARGET).env("CARGO_TARGET_DIR", self.kept.join("target"));
        command.env("WINEPREFIX", self.kept.join("prefix")).env("WINEPATH", on_windows(&self.kept.join("tools")));
        // No offers to download .NET or a browser, and no entries in the user's menus.
        command.env("WINEDLLOVERRIDES", "mscoree,mshtml,winemenubuilder.exe=");
        command.env("WINEDEBUG", "-all").env("LC_ALL", "C.UTF-8").env_remove("DISPLAY");
        command.env("FORWARD_SCRIPT", on_windows(&support("forward.sh")));
        command.env("FORWARD_STREAMS", on_windows(&self.home.join("streams")));
        command.env("FORWARD_PATH", env::var_os("PATH").unwrap_or_default());
        command.env("FORWARD_HOME", env::var_os("HOME").unwrap_or_default());
        command
    }
}

impl Drop for Machine {
    fn drop(&mut self) {
        // Each prefix has a server of its own.
        self.command("wineserver").arg("--kill").status().ok();
        fs::remove_dir_all(&self.home).ok();
    }
}

/// An absolute path as a Windows program knows it.
pub fn on_windows(path: &Path) -> String {
    format!("Z:{}", path.display()).replace('/', "\\")
}

fn missing_tool() -> Option<&'static str> {
    let answers =
        |program: &&str| Command::new(program).arg("--version").output().is_ok_and(|ran| ran.status.success());
    let libraries = Command::new("rustc").args(["--print", "target-libdir", "--target", TARGET]).output();
    let has_target = libraries.is_ok_and(|ran| Path::new(String::from_utf8_lossy(&ran.stdout).trim()).is_dir());
    ["wine", "wineserver", C_COMPILER].into_iter().find(|program| !answers(program)).or((!has_target).then_some(TARGET))
}

fn support(name: &str) -> PathBuf {
    testkit::root().join("xtask/tests/command/wine").join(name)
}

fn compile_c(source: &str, options: &[&str], output: &Path) {
    let mut compiler = Command::new(C_COMPILER);
    compiler.arg(support(source)).args(options).arg("-o").arg(output);
    Ran::from(compiler.output().expect("the compiler is installed")).exits(0);
}
