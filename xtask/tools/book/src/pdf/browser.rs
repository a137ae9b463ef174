//! Finds Chromium, Chrome or Edge, and has it print a page.

use std::ffi::OsString;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::time::Duration;
use std::{env, fs};

use system::interrupt::Guarded;
use system::{Failure, files};

/// The environment variable that names the browser's program.
pub const BROWSER_ENV: &str = "FAULTLINES_CHROMIUM";

const TIMEOUT_MINUTES: u64 = 20;
const MAX_QUOTED_LINES: usize = 5;

const ON_THE_PATH: [&str; 7] =
    ["chromium", "chromium-browser", "google-chrome", "google-chrome-stable", "chrome", "microsoft-edge", "msedge"];
const ON_MACOS: [&str; 3] = ["Chromium", "Google Chrome", "Microsoft Edge"];
const ON_WINDOWS: [&str; 3] = [
    "Chromium/Application/chrome.exe",
    "Google/Chrome/Application/chrome.exe",
    "Microsoft/Edge/Application/msedge.exe",
];

/// The browser shows no window, and talks to nothing but the loopback address.
const FLAGS: [&str; 12] = [
    "--headless",
    "--disable-gpu",
    "--disable-dev-shm-usage",
    "--disable-background-networking",
    "--disable-component-update",
    "--disable-extensions",
    "--disable-sync",
    "--no-first-run",
    "--no-proxy-server",
    "--use-mock-keychain",
    "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1",
    "--no-pdf-header-footer",
];

/// What a PDF is printed for.
#[derive(Clone, Copy)]
pub(super) enum Pass {
    /// Only its page numbers are needed.
    Draft,
    /// It is read, so it has an outline, and tags for screen readers.
    Final,
}

/// A browser that can print without a window.
#[derive(Debug)]
pub struct Browser(PathBuf);

impl Browser {
    /// The browser that [`BROWSER_ENV`] names, or else the first that is installed.
    ///
    /// # Errors
    /// If there is none.
    pub fn find() -> Result<Browser, Failure> {
        let named = env::var_os(BROWSER_ENV).filter(|name| !name.is_empty()).map(PathBuf::from);
        let installed = || usual_places(|name| env::var_os(name)).into_iter().find(|program| program.is_file());
        named.or_else(installed).map(Browser).ok_or_else(|| {
            Failure::new(format!(
                "The PDF is printed by Chromium, Chrome or Edge, and none of them was found.\n\n\
                 Install one, or set {BROWSER_ENV} to the path of its program. You can also run `cargo xtask book`, and \
                 print from any browser with the printer icon at the top of a page."
            ))
        })
    }

    /// The page at this address as a PDF.
    pub(super) fn print(&self, address: &str, pass: Pass, scratch: &Path) -> Result<Vec<u8>, Failure> {
        // A browser that is installed as a snap does not see the system's temporary folder.
        let folder = fs::create_dir_all(scratch).and_then(|()| tempfile::TempDir::with_prefix_in("pdf-", scratch));
        let folder = folder.map_err(|error| files::cannot_write(scratch, &error))?;
        let pdf = folder.path().join("book.pdf");
        let log = folder.path().join("log");
        let mut command = Command::new(&self.0);
        command.args(FLAGS).args(is_root().then_some("--no-sandbox")).arg(match pass {
            Pass::Draft => "--disable-pdf-tagging",
            Pass::Final => "--generate-pdf-document-outline",
        });
        command.arg(format!("--user-data-dir={}", folder.path().join("profile").display()));
        command.arg(format!("--print-to-pdf={}", pdf.display())).arg(address);
        command.stdin(Stdio::null()).stdout(Stdio::null());
        command.stderr(fs::File::create(&log).map_err(|error| files::cannot_write(&log, &error))?);
        let status = Guarded::spawn(&mut command)
            .and_then(|browser| browser.wait(Duration::from_secs(60 * TIMEOUT_MINUTES)))
            .map_err(|error| self.failure(&format!("can't be started: {error}")))?
            .ok_or_else(|| self.failure(&format!("has not printed the book within {TIMEOUT_MINUTES} minutes")))?;
        fs::read(&pdf).ok().filter(|bytes| bytes.trim_ascii_end().ends_with(b"%%EOF")).ok_or_else(|| {
            let failure = self.failure(&format!("ended without writing a PDF ({status})"));
            Failure::new(format!("{failure}{}", last_output(&log)))
        })
    }

    pub(super) fn failure(&self, what_it_did: &str) -> Failure {
        Failure::new(format!(
            "The browser {} {what_it_did}.\n\nSet {BROWSER_ENV} to the program of a recent Chromium, Chrome or Edge.",
            self.0.display()
        ))
    }
}

/// Where a browser may be, given the variables of the environment.
fn usual_places(variable: impl Fn(&str) -> Option<OsString>) -> Vec<PathBuf> {
    let mut places = Vec::new();
    for folder in env::split_paths(&variable("PATH").unwrap_or_default()).filter(|folder| folder.is_absolute()) {
        places.extend(ON_THE_PATH.map(|name| folder.join(name).with_extension(env::consts::EXE_EXTENSION)));
    }
    for folder in ["/".into()].into_iter().chain(variable("HOME")).map(PathBuf::from) {
        places.extend(ON_MACOS.map(|name| folder.join(format!("Applications/{name}.app/Contents/MacOS/{name}"))));
    }
    for folder in ["ProgramFiles", "ProgramFiles(x86)", "LOCALAPPDATA"].into_iter().filter_map(variable) {
        places.extend(ON_WINDOWS.map(|program| Path::new(&folder).join(program)));
    }
    places
}

/// Chromium refuses to run as root with its sandbox.
fn is_root() -> bool {
    cfg!(unix) && Command::new("id").arg("-u").output().is_ok_and(|id| id.stdout == b"0\n")
}

fn last_output(log: &Path) -> String {
    let text = fs::read_to_string(log).unwrap_or_default();
    let lines: Vec<&str> = text.lines().collect();
    let last = lines.rchunks(MAX_QUOTED_LINES).next();
    last.map(|lines| format!("\n\nThe browser's last output was:\n{}", lines.join("\n"))).unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_browser_is_looked_for_where_macos_and_windows_install_it_and_not_in_the_current_folder() {
        let places = usual_places(|name| (name == "ProgramFiles(x86)").then(|| "/programs".into()));
        assert!(places.contains(&"/Applications/Google Chrome.app/Contents/MacOS/Google Chrome".into()));
        assert!(places.contains(&"/programs/Microsoft/Edge/Application/msedge.exe".into()));
        assert!(places.iter().all(|place| place.has_root()), "{places:?}");
    }
}
