//! How many words a reader has before them: those of a page as the terminal shows it, with what it includes.

use std::fs;
use std::ops::Range;

use course::{Chapter, Context, LESSONS, Staged};
use show::typeset::{expand, include, render, stages};
use system::Failure;

/// Wide enough that hardly a word is broken. It is fixed, so that no count depends on the author's terminal.
const COLUMNS: usize = 200;

/// The heading of a section that no syllabus asks for begins with this.
const OPTIONAL: &str = "Optional:";

/// The ids of the sections at the end of a chapter that a syllabus does not assign either.
const UNASSIGNED: [&str; 4] = ["practice", "written-problems", "what-to-read-next", "sources"];

/// A page of the lessons.
pub(super) struct Page(render::Page);

impl Page {
    /// The page at this path, seen from [`LESSONS`].
    pub fn read(context: &Context, name: &str) -> Result<Page, Failure> {
        let path = context.root.join(LESSONS).join(name);
        let source = fs::read_to_string(&path).map_err(|error| {
            Failure::new(format!("{LESSONS}/{name} can't be read: {error}.\n\nA syllabus counts its words."))
        })?;
        let expanded = expand::Lessons::for_terminal(&context.root, &context.course).expand(name, &source);
        let markdown = include::resolved(&expanded, path.parent().unwrap_or(&context.root));
        Ok(Page(render::render(&markdown, COLUMNS)))
    }

    /// The page of a chapter.
    pub fn of_chapter(context: &Context, chapter: &Chapter) -> Result<Page, Failure> {
        Page::read(context, &course::page(chapter, None))
    }

    /// Whether it has a section of this name.
    pub fn has(&self, section: &str) -> bool {
        self.0.range(section).is_some()
    }

    /// The words of the whole page, without the fine print and the sections that are not assigned.
    pub fn words(&self) -> usize {
        self.words_in(0..self.end())
    }

    /// The words for the stages from `first` to `last`. The opening of the page belongs to the first stage of the
    /// exercise, and what follows the stages to its last.
    pub fn words_of_stages(&self, first: Staged<'_>, last: Staged<'_>) -> usize {
        let start = |stage: Staged<'_>| self.0.range(&stage.stage.name).map(|lines| lines.start);
        let from = start(first).filter(|_| first.number > 1).unwrap_or(0);
        self.words_in(from..last.next().and_then(start).unwrap_or(self.end()))
    }

    /// Where the fine print begins. The terminal has it last.
    fn end(&self) -> usize {
        self.0.range(stages::FINE_PRINT).map_or(self.0.lines.len(), |lines| lines.start)
    }

    /// The lines of each section that is optional or [`UNASSIGNED`], with its subsections.
    fn unassigned_sections(&self) -> Vec<Range<usize>> {
        let sections = self.0.sections.iter().enumerate();
        let unassigned = sections.filter(|(_, section)| {
            self.text_of(section.line).starts_with(OPTIONAL) || UNASSIGNED.contains(&section.id.as_str())
        });
        unassigned.map(|(index, _)| self.0.range_at(index)).collect()
    }

    fn text_of(&self, line: usize) -> String {
        render::ansi(self.0.lines.get(line..=line).unwrap_or_default(), false)
    }

    fn words_in(&self, lines: Range<usize>) -> usize {
        let unassigned = self.unassigned_sections();
        let required = lines.filter(|line| !unassigned.iter().any(|section| section.contains(line)));
        let text = required.map(|line| self.text_of(line)).collect::<Vec<_>>().join("\n");
        text.split_whitespace().filter(|word| word.chars().any(char::is_alphanumeric)).count()
    }
}

#[cfg(test)]
mod tests {
    use course::samples::staged;

    use super::*;

    #[test]
    fn each_word_belongs_to_one_stage_and_neither_fine_print_nor_a_rule_counts() {
        let markdown = "# Title\n\nan opening\n\n## A {#once}\n\none\n\n## B {#again}\n\none two\n\n## C {#stop}\n\n\
                        - one\n\n## Afterwards\n\none two three\n\n## Fine print {#fine_print}\n\nnot these\n";
        let page = Page(render::render(markdown, COLUMNS));
        let exercise = staged();
        let words: Vec<usize> = exercise.staged().map(|stage| page.words_of_stages(stage, stage)).collect();
        assert_eq!((words, page.words()), (vec![5, 3, 6], 14));
    }

    #[test]
    fn an_optional_section_does_not_count_up_to_the_next_heading_of_its_level() {
        let markdown = "# Title\n\n## Optional: old\n\nnot these\n\n### Part\n\nnor these\n\n## Optional fields\n\n\
                        Optional: counted\n\n### Optional: sources\n\nnor these\n";
        assert_eq!(Page(render::render(markdown, COLUMNS)).words(), 5);
    }

    #[test]
    fn the_self_test_counts_but_not_the_problems_and_lists_that_follow_it() {
        let markdown = "# Title\n\n## Self-test {#self-test}\n\none two\n\n## Practice {#practice}\n\nnot these\n\n\
                        ## Written problems {#written-problems}\n\nnor these\n\n## What to read next\n\nnor these\n\n\
                        ## Sources\n\nnor these\n";
        assert_eq!(Page(render::render(markdown, COLUMNS)).words(), 4);
    }
}
