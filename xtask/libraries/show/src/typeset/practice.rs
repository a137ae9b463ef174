//! What `{{#practice chNN}}` stands for. The builder of the book puts the chapter's problems into its [`slot`].

use super::medium::Medium;

/// The start tag of the element that gets the problems of a chapter.
pub fn slot(chapter: &str) -> String {
    format!("<div class=\"practice\" data-chapter=\"{chapter}\">")
}

pub(super) fn markdown(medium: Medium, chapter: &str) -> String {
    let sheet = format!(
        "`cargo xtask sheet {chapter}` writes a sheet of problems for this chapter, and their worked answers.\n"
    );
    match medium {
        Medium::Book => format!("{}</div>\n\n{sheet}", slot(chapter)),
        Medium::Terminal => sheet,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_terminal_gets_the_command_and_no_html() {
        let text = markdown(Medium::Terminal, "ch07");
        assert!(text.contains("`cargo xtask sheet ch07`") && !text.contains('<'), "{text}");
    }
}
