//! The command line.

use std::path::PathBuf;

use clap::{Args, Parser};

/// The command line, from the name of the command on.
#[derive(Debug, Parser)]
#[command(name = "cargo xtask", bin_name = "cargo xtask")]
pub enum Cli {
    /// Update the course, keeping your work
    Update(UpdateArgs),
}

/// `update`.
#[derive(Clone, Debug, Default, Args)]
pub struct UpdateArgs {
    /// Where to get the new version: an archive, a folder, or a git branch, tag or commit (default: what `git pull`
    /// would fetch)
    #[arg(value_name = "ARCHIVE|GIT-REF")]
    pub from: Option<PathBuf>,
    /// Update even if that version is older than yours
    #[arg(long)]
    pub downgrade: bool,
    /// Resolve conflicts in favour of the new version, keeping backups of your files
    #[arg(long)]
    pub replace: bool,
    /// Use the launcher's version even if it may be older than yours
    #[arg(long, hide = true)]
    pub same_version: bool,
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_stored_help_is_what_the_program_prints() {
        testkit::help::assert_pages_are_stored("update", env!("CARGO_PKG_NAME"), &|args| {
            Cli::try_parse_from([&["xtask", "update"], args].concat()).unwrap_err().to_string()
        });
    }
}
