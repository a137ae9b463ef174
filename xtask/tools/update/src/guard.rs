//! The reasons for which an update changes nothing.

use std::path::Path;

use course::lineage::{Identity, Order};
use system::Failure;
use system::git::Git;

use super::origin::Origin;
use crate::cli::UpdateArgs;

/// What git keeps in its folder while a command waits for conflicts to be resolved, with that command.
const UNFINISHED: [(&str, &str); 6] = [
    ("rebase-merge", "rebase"),
    ("rebase-apply/applying", "am"),
    ("rebase-apply", "rebase"),
    ("MERGE_HEAD", "merge"),
    ("CHERRY_PICK_HEAD", "cherry-pick"),
    ("REVERT_HEAD", "revert"),
];

/// Refuses while git has conflicts: an update would take their markers for the learner's work.
pub(super) fn no_conflicts(root: &Path) -> Result<(), Failure> {
    let Some(git) = Git::repository(root) else { return Ok(()) };
    let exists = |name| git.text(&["rev-parse", "--git-path", name]).is_ok_and(|path| root.join(path).exists());
    let unmerged = git.text(&["diff", "--name-only", "--diff-filter=U"]).unwrap_or_default();
    let files: String = unmerged.lines().map(|path| format!("\n  {path}")).collect();
    let conflicts = if files.is_empty() { files } else { format!(" These files have conflicts:{files}") };
    match UNFINISHED.into_iter().find(|(name, _)| exists(name)) {
        Some((_, command)) => Err(Failure::new(format!(
            "Nothing was changed: a `git {command}` is not finished.{conflicts}\n\n\
             Finish it first. In each file with conflicts, keep the lines that you want\n\
             between <<<<<<< and >>>>>>>, and `git add` it. Then run:\n  git {command} --continue\n\n\
             After that, run the update again."
        ))),
        // `git stash pop` leaves conflicts, and nothing to continue.
        None if !conflicts.is_empty() => Err(Failure::new(format!(
            "Nothing was changed: git has conflicts that are not resolved.{conflicts}\n\n\
             In each file, keep the lines that you want between <<<<<<< and >>>>>>>.\n\
             Then `git add` it, and run the update again."
        ))),
        None => Ok(()),
    }
}

/// Refuses a version that is older than the learner's, unless they ask for that.
///
/// If the order is unknown, a version that the learner has named is taken. That of a launcher is not: it may have been
/// installed long ago.
pub(super) fn goes_forward(origin: &Origin, new: &Identity, mine: &Identity, args: &UpdateArgs) -> Result<(), Failure> {
    let named = args.from.as_deref().filter(|_| !matches!(origin, Origin::Launcher(_)));
    let what = match (origin, named) {
        (Origin::Launcher(_), _) => "the course in this `faultlines`".to_owned(),
        (_, Some(name)) => format!("the course in {}", name.display()),
        (_, None) => "the course on your upstream branch".to_owned(),
    };
    let install = "Install the newest `faultlines` first. docs/install.md says how.";
    match (new.compared_to(mine), origin) {
        _ if args.downgrade => Ok(()),
        (Order::Older, _) => {
            let numbers = new.number.zip(mine.number).filter(|(new, mine)| new != mine);
            let numbers = numbers.map(|(new, mine)| format!("\nIt has version {new}, and yours has {mine}."));
            let advice = match origin {
                Origin::Launcher(_) => install,
                Origin::Commit(_) => "If that is your own repository, get your work from it with `git pull`.",
                Origin::Path(_) => "Get the newest version from where you got the course.",
            };
            Err(Failure::new(format!(
                "Nothing was changed: {what} is older than yours.{}\n\n{advice}\n\
                 To go back to the older version, and keep your work:\n  {} --downgrade",
                numbers.unwrap_or_default(),
                command(origin, &UpdateArgs { same_version: false, ..args.clone() })
            )))
        }
        (Order::Unknown, Origin::Launcher(_)) if !args.same_version => Err(Failure::new(format!(
            "Nothing was changed: {what} may be older than yours.\n\
             Both have the same version number, so it's unclear which is newer.\n\n{install}\n\
             If you have just done that, run:\n  faultlines update --same-version"
        ))),
        (Order::Newer | Order::Unknown, _) => Ok(()),
    }
}

/// The command that was run, for a message that adds a flag to it.
pub(super) fn command(origin: &Origin, args: &UpdateArgs) -> String {
    let start = match (origin, &args.from) {
        (Origin::Launcher(_), _) => "faultlines update".to_owned(),
        (_, Some(name)) => format!("cargo xtask update {}", course::checkout::quoted(name)),
        (_, None) => "cargo xtask update".to_owned(),
    };
    let flags =
        [(args.downgrade, " --downgrade"), (args.same_version, " --same-version"), (args.replace, " --replace")];
    flags.into_iter().filter(|(is_given, _)| *is_given).fold(start, |command, (_, flag)| command + flag)
}
