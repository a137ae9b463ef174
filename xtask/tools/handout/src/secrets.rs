//! Finds the files that give away marks or answers. They are known by their contents, wherever they lie and whatever they
//! are called.

use course::version::{File, Version};

/// The first file of a copy that students must not get, and what it has.
pub(super) fn find(copy: &Version) -> Option<(&str, &'static str)> {
    copy.iter().find_map(|(path, file)| Some((path.as_str(), secret_in(path, file)?)))
}

fn secret_in(path: &str, file: &File) -> Option<&'static str> {
    // The course's own code and manual show what such files look like.
    if [".rs", ".md"].iter().any(|extension| path.ends_with(extension)) {
        return None;
    }
    // All signs are ASCII. Without the zeros of UTF-16, they look the same in every encoding.
    let text: String =
        file.bytes.iter().filter(|byte| byte.is_ascii() && **byte != 0).map(|byte| char::from(*byte)).collect();
    let dense = text.replace([' ', '\t'], "").replace('\r', "\n");
    let has_line = |start: &str| dense.lines().any(|line| line.starts_with(start));
    let is_json_with =
        |keys: &[&str]| dense.trim_start().starts_with('{') && keys.iter().all(|key| dense.contains(key));
    let is_page_with = |sign: &str| dense.starts_with("<!DOCTYPEhtml>") && text.contains(sign);
    let headings = dense.lines().next().unwrap_or_default().replace([';', '"'], ",");
    let has_seeds = path.ends_with(".toml")
        && file.table().is_some_and(|it| it.get("hidden").is_some_and(|it| it.get("seeds").is_some()));
    let signs = [
        (has_seeds || has_line("[hidden]") && has_line("seeds="), "hidden seeds"),
        (["[[override]]", "[[extension]]", "[[late]]", "[[decision]]"].into_iter().any(has_line), "overrides of marks"),
        (
            is_json_with(&[r#""schema":"faultlines/grade"#])
                || headings.starts_with("name,score,max_score,")
                || is_page_with("<!-- faultlines"),
            "results of `grade`",
        ),
        (is_json_with(&[r#""seed":"#, r#""digest":"#, r#""kinds":"#]), "the seed of a sheet"),
        (
            ["answers", "key"].iter().any(|class| is_page_with(&format!("<body class=\"{class}\"")))
                || is_page_with("Answers, for the teacher only")
                || headings.contains("Sheet,") && headings.ends_with(",File"),
            "an answer key",
        ),
    ];
    signs.into_iter().find_map(|(is_there, what)| is_there.then_some(what))
}
