//! The files that editors and systems keep beside a source. They come and go while no source changes.

use std::ffi::OsStr;

/// Whole names, in lower case: of Windows' Explorer and of the Finder.
const NAMES: [&str; 4] = ["thumbs.db", "ehthumbs.db", "desktop.ini", "icon\r"];

/// How the names of backups, swap files and drafts end, in lower case.
const ENDINGS: [&str; 14] = [
    "~",
    ".swp",
    ".swo",
    ".swx",
    ".crswap",
    ".bak",
    ".bck",
    ".orig",
    ".save",
    ".tmp",
    "___jb_tmp___",
    "___jb_old___",
    // WSL shows Windows' mark of a download as a file.
    ":zone.identifier",
    "#",
];

/// Whether a file or a folder of this name is an editor's or a system's, and so no part of anybody's work.
pub fn is_their_file(name: &OsStr) -> bool {
    let name = name.to_string_lossy().to_lowercase();
    if name.ends_with(".rs") {
        // The lock of Emacs, the attributes of macOS on a foreign drive, and a draft of JupyterLab.
        return [".#", "._", ".~"].iter().any(|start| name.starts_with(start));
    }
    // Vim tests whether it may write by creating a file named 4913, or a higher number if that is taken.
    let is_probe = name.parse::<u32>().is_ok_and(|number| number >= 4913 && (number - 4913) % 123 == 0);
    is_probe
        || name.starts_with(['.', '#'])
        || NAMES.contains(&name.as_str())
        || ENDINGS.iter().any(|ending| name.ends_with(ending))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn swap_files_backups_and_the_files_of_systems_are_theirs_and_sources_and_data_are_not() {
        let theirs =
            ".a.rs.swp a.rs~ .DS_Store ._a.rs #a.rs# .#a.rs 4913 5036 Thumbs.db a.rs.bak a.rs___jb_tmp___ .idea";
        for name in theirs.split(' ') {
            assert!(is_their_file(name.as_ref()), "{name}");
        }
        for name in ["a.rs", ".a.rs", "swp.rs", "backup", "table.txt", "2024"] {
            assert!(!is_their_file(name.as_ref()), "{name}");
        }
    }
}
