//! Writes the arguments of a command that somebody will paste into zsh, bash or PowerShell.

use std::ffi::OsStr;

/// `text` as one argument, in quotes if one of the shells needs them.
pub fn word(text: impl AsRef<OsStr>) -> String {
    let text = text.as_ref().to_string_lossy();
    let is_plain = |c: char| c.is_alphanumeric() || "-_./:+=@".contains(c);
    if !text.is_empty() && !text.starts_with(['=', '@']) && text.chars().all(is_plain) {
        return text.into_owned();
    }
    // Double quotes come first, because cmd.exe knows no others. PowerShell ends them at a curly quote too.
    let is_special = text.contains(['$', '`', '!', '"', '“', '”', '„']) || text.contains(r"\\") || text.ends_with('\\');
    if !is_special {
        return format!("\"{text}\"");
    }
    // The shells have no common way to write an apostrophe here, so the system's usual shell decides.
    format!("'{}'", text.replace('\'', if cfg!(windows) { "''" } else { r"'\''" }))
}

#[cfg(test)]
mod tests {
    use super::*;

    const CASES: [(&str, &str); 12] = [
        ("../Übung-3/a_b.rs", "../Übung-3/a_b.rs"),
        ("raft/it_holds@=1-a", "raft/it_holds@=1-a"),
        ("", r#""""#),
        ("Ann's course", r#""Ann's course""#),
        ("course(1).zip", r#""course(1).zip""#),
        ("a,b", r#""a,b""#),
        ("@{upstream}", r#""@{upstream}""#),
        ("=a", r#""=a""#),
        (r"C:\Users\ann", r#""C:\Users\ann""#),
        (r"\\server\class", r"'\\server\class'"),
        ("$5 `a`", "'$5 `a`'"),
        ("done!", "'done!'"),
    ];

    #[test]
    fn a_word_gets_quotes_only_if_a_shell_would_change_it() {
        for (text, written) in CASES {
            assert_eq!(word(text), written);
        }
    }

    #[cfg(unix)]
    #[test]
    fn a_shell_reads_each_word_as_the_text_that_it_was() {
        for text in CASES.map(|(text, _)| text).into_iter().chain(["Ann's $5", "a\"b", "a\\"]) {
            let script = format!("printf '[%s]' {}", word(text));
            let printed = std::process::Command::new("sh").args(["-c", &script]).output().unwrap().stdout;
            assert_eq!(String::from_utf8(printed).unwrap(), format!("[{text}]"));
        }
    }
}
