//! Fits the headings of a page into a task, which a heading of level 1 or 2 would end.

use pulldown_cmark::{Event, Options, Parser, Tag};

use crate::markup::replaced;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Placement {
    Open,
    /// A heading would appear in the page's contents, and start a slide.
    Folded,
}

/// A heading at the start that repeats `title` is left out.
pub(super) fn fit(markdown: &str, title: &str, placement: Placement) -> String {
    let mut replacements = Vec::new();
    for (event, range) in Parser::new_ext(markdown, Options::ENABLE_TABLES).into_offset_iter() {
        let Event::Start(Tag::Heading { level, .. }) = event else { continue };
        let source = &markdown[range.clone()];
        let words = match source.trim().rsplit_once('\n') {
            Some((underlined, _)) => underlined.replace('\n', " "),
            None => source.trim().trim_start_matches('#').trim().to_owned(),
        };
        let is_title = words == title && markdown[..range.start].trim().is_empty();
        let heading = if is_title || words.is_empty() {
            "\n".to_owned()
        } else if placement == Placement::Folded {
            format!("\n**{}**\n\n", words.replace("**", "").trim())
        } else {
            format!("{} {words}\n", "#".repeat((level as usize + 1).clamp(3, 6)))
        };
        replacements.push((range, heading));
    }
    replaced(markdown, replacements)
}
