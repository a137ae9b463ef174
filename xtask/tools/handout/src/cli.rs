//! The command line.

use std::path::PathBuf;

use clap::{Args, Parser};
use system::web_address::{SiteAddress, WebAddress};

/// The command line, from the name of the command on.
#[derive(Debug, Parser)]
#[command(name = "cargo xtask", bin_name = "cargo xtask")]
pub enum Cli {
    /// Create a copy of the course for students, without the solutions
    Handout(HandoutArgs),
}

/// `handout`.
#[derive(Clone, Debug, Args)]
pub struct HandoutArgs {
    /// Where to write the handout: a new or empty folder, or an earlier handout to replace
    #[arg(value_name = "DIR")]
    pub folder: PathBuf,
    /// URL where students can get the handout (default: `repository` in course.toml)
    #[arg(long, value_name = "URL")]
    pub repository: Option<WebAddress>,
    /// URL of your published book, which the examples and puzzles link to (default: `site` in course.toml)
    #[arg(long, value_name = "URL")]
    pub site: Option<SiteAddress>,
    /// Include the reference solutions as WebAssembly so that examples and puzzles run (this lets students study how
    /// the solutions behave)
    #[arg(long)]
    pub nodes: bool,
    /// The syllabus that students follow unless they choose another
    #[arg(long, value_name = "NAME")]
    pub syllabus: Option<String>,
    /// The week of the syllabus that students start at
    #[arg(long, value_name = "N", requires = "syllabus")]
    pub week: Option<u32>,
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_stored_help_is_what_the_program_prints() {
        testkit::help::assert_pages_are_stored("handout", env!("CARGO_PKG_NAME"), &|args| {
            Cli::try_parse_from([&["xtask", "handout"], args].concat()).unwrap_err().to_string()
        });
    }
}
