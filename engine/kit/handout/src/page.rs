//! The students' copy of a page.

use labkit_course::page::{Block, Directive, Kind, Page, Reader};

/// Copies the blocks that a reader gets, without the author's comments.
#[derive(Debug, Clone, Default)]
pub struct PageFilter {
    /// The names of the labs whose runs no figure may show.
    withheld: Vec<String>,
    /// Whether the lines keep their numbers, so that the book reports a mistake at its place in the author's file.
    pub(crate) is_for_book: bool,
}

impl PageFilter {
    pub(crate) fn for_book(withheld: Vec<String>) -> PageFilter {
        PageFilter { withheld, is_for_book: true }
    }

    /// Copies a page that belongs to no lab.
    pub fn chapter(&self, text: &str) -> String {
        self.copy(text, Reader::Student { solutions: false })
    }

    pub(crate) fn copy(&self, text: &str, reader: Reader) -> String {
        let page = Page::parse(text);
        let mut copy = String::new();
        let mut position = 0;
        let mut lines_read = 0;
        let mut lines_written = 0;
        let mut follows_blank = true;
        for block in page.blocks_for(reader) {
            lines_read += text[position..block.start].matches('\n').count();
            position = block.start;
            // Add the missing lines only after a blank one, where they change nothing.
            if self.is_for_book && follows_blank && lines_written < lines_read {
                copy.push_str(&"\n".repeat(lines_read - lines_written));
                lines_written = lines_read;
            }
            let source =
                if self.shows_withheld_lab(&block) { "\n".to_owned() } else { page.without_comments(&block) };
            lines_written += source.matches('\n').count();
            if !source.is_empty() {
                follows_blank = block.kind == Kind::Blank;
            }
            copy.push_str(&source);
        }
        copy
    }

    fn shows_withheld_lab(&self, block: &Block<'_>) -> bool {
        let Some(Directive::Figure { lab: Some(shown), .. }) = block.directive() else { return false };
        self.withheld.iter().any(|lab| lab == shown)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_lines_after_a_private_part_can_keep_their_numbers() {
        let text =
            "a\n\n{{notes}}\n> x\n\n<!--\nx\n-->\n\n{{picture exam}}\n\n## x\n\n{{solution}}\n\n## Last\n";
        let copy = PageFilter::for_book(vec!["exam".to_owned()]).chapter(text);
        let line_of_last = |text: &str| text.lines().position(|line| line == "## Last");
        assert_eq!(line_of_last(&copy), line_of_last(text));
        assert_eq!(copy.split_whitespace().collect::<Vec<_>>(), ["a", "<!--", "-->", "##", "Last"]);
    }
}
