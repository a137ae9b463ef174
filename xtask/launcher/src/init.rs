//! `faultlines init`: a course of the learner's own.

use std::fs;
use std::io::{self, ErrorKind};
use std::path::{self, Path};

use crate::git::{self, Author};
use crate::{carried, course, listing};

const NO_NAME: &str = "Git does not know your name yet. Tell it before you commit your work:\n  \
                       git config --global user.name \"Your Name\"\n  \
                       git config --global user.email you@example.org\n\n";

/// What git and the file managers of macOS, Windows and KDE put into a folder that looks empty.
const IN_AN_EMPTY_FOLDER: [&str; 6] = [".git", ".DS_Store", ".localized", "Thumbs.db", "desktop.ini", ".directory"];

/// How many of the files that are in the way are named.
const MAX_NAMES: usize = 5;

/// Makes the course in `folder`. Returns the message for the learner.
pub fn run(folder: &Path) -> Result<String, String> {
    refuse_if_taken(folder)?;
    let course = carried::course()?;
    let mut tops: Vec<&str> = course.files.iter().filter_map(|file| file.path.split('/').next()).collect();
    tops.dedup();
    // Git ignores their folder, but a clone of the course needs them too.
    let own_files: &[&str] = if course.is_handout() { &[listing::MARKER] } else { &[listing::MARKER, listing::PATH] };
    tops.extend(own_files);
    listing::mark(folder).and_then(|()| course.write(folder)).map_err(|reason| {
        format!(
            "{reason}\n\nCheck that the folder is writable and the disk isn't full.\n\
             Then try again with a new folder: {} has only a part of the course.",
            folder.display()
        )
    })?;
    let about_git = match git::begin(folder, &tops) {
        Ok(Author::Learner) => String::new(),
        Ok(Author::StandIn) => NO_NAME.to_owned(),
        Err(reason) => format!(
            "It has no first commit: {reason}\n\
             The course works without one. When git works, run this in the course:\n  \
             git init\n  git add .\n  git add --force {}\n  git commit -m \"{}\"\n\n",
            own_files.join(" "),
            git::FIRST_COMMIT
        ),
    };
    let (name, go_there) = match folder == Path::new(".") {
        true => ("this folder.".to_owned(), String::new()),
        false => (folder.display().to_string(), format!("  cd {}\n", typed(folder))),
    };
    Ok(format!("Your course is in {name}\n\n{about_git}Next:\n{go_there}  faultlines check\n"))
}

fn refuse_if_taken(folder: &Path) -> Result<(), String> {
    let refused = |why: String, how: &str| Err(format!("No course was made: {} {why}.\n\n{how}", folder.display()));
    let another = "Name a new folder, or an empty one: `faultlines init my-course`.";
    match in_the_way(folder) {
        Ok(names) if names.is_empty() => {}
        Ok(names) => {
            let more = if names.len() > MAX_NAMES { " and more" } else { "" };
            let why = format!("is not empty: it has {}{more}", names[..names.len().min(MAX_NAMES)].join(", "));
            let in_a_clone = "To have the course in this repository, move those files elsewhere and run the command again.\n\
                              Afterwards, bring back those that you want to keep.";
            return refused(why, if folder.join(".git").exists() { in_a_clone } else { another });
        }
        Err(error) if error.kind() == ErrorKind::NotFound => {}
        Err(_) if folder.is_file() => return refused("is a file".to_owned(), another),
        Err(error) => return refused(format!("can't be used: {error}"), another),
    }
    // Cargo would read the settings of both courses. The path is resolved first: `../other` leads out of a course.
    let whole = path::absolute(folder).unwrap_or_default();
    let nearest = whole.ancestors().find_map(|above| above.canonicalize().ok());
    let new_folders = whole.ancestors().take_while(|above| !above.exists()).filter_map(Path::file_name);
    if nearest.iter().flatten().chain(new_folders).any(|name| name.to_string_lossy().contains('[')) {
        let how = "Cargo takes that for a pattern, and can't build there. Name a folder without one in its path.";
        return refused("has a square bracket in its path".to_owned(), how);
    }
    match nearest.as_deref().and_then(course::around) {
        Some(root) => refused(format!("is inside the course in {}", root.display()), "Name a folder outside of it."),
        None => Ok(()),
    }
}

/// The names in a folder that are somebody's files, sorted.
fn in_the_way(folder: &Path) -> io::Result<Vec<String>> {
    let names = fs::read_dir(folder)?.map(|entry| Ok(entry?.file_name().to_string_lossy().into_owned()));
    let mut names = names.collect::<io::Result<Vec<String>>>()?;
    names.retain(|name| !IN_AN_EMPTY_FOLDER.contains(&name.as_str()));
    names.sort();
    Ok(names)
}

/// `folder` as one word of a command. It follows `system::shell::word`, on which the launcher can't depend.
fn typed(folder: &Path) -> String {
    let word = folder.display().to_string();
    if word.chars().all(|c| c.is_alphanumeric() || "-_./:".contains(c)) {
        word
    } else if word.contains(['$', '`', '!', '"', '“', '”', '„']) || word.contains(r"\\") || word.ends_with('\\') {
        format!("'{}'", word.replace('\'', if cfg!(windows) { "''" } else { r"'\''" }))
    } else {
        format!("\"{word}\"")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_folder_is_quoted_if_a_shell_would_change_its_name() {
        let typed = ["../mine", "Ann's", "ds(2)", r"C:\ds", "$5"].map(|name| typed(Path::new(name)));
        assert_eq!(typed, ["../mine", r#""Ann's""#, r#""ds(2)""#, r#""C:\ds""#, "'$5'"]);
    }
}
