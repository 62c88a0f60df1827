//! The author's comments in a page. Markdown has two kinds: `<!-- text -->`, and the definition of a link that is not used,
//! such as `[//]: # (text)`.

use std::ops::Range;

use pulldown_cmark::{Event, RefDefs, Tag};

use super::parse::Spanned;
use super::{Block, Page};

const OPENING: &str = "<!--";
const CLOSING: &str = "-->";

#[derive(Debug)]
pub(super) struct Comment {
    span: Range<usize>,
    /// An empty comment takes the place of one in HTML, because the blocks around it can depend on it.
    replacement: &'static str,
}

pub(super) fn find(markdown: &str, events: &[Spanned<Event<'_>>], definitions: &RefDefs<'_>) -> Vec<Comment> {
    let mut comments = in_html(markdown, events);
    comments.extend(unused_definitions(markdown, events, definitions));
    comments.sort_by_key(|comment| comment.span.start);
    comments
}

/// Follows each comment to its end as a browser does, also where Markdown has ended the HTML at a blank line.
fn in_html(markdown: &str, events: &[Spanned<Event<'_>>]) -> Vec<Comment> {
    let mut comments = Vec::new();
    let mut searched = 0;
    for (_, html) in events.iter().filter(|(event, _)| matches!(event, Event::Html(_) | Event::InlineHtml(_)))
    {
        searched = searched.max(html.start);
        while let Some(offset) = markdown.get(searched..html.end).and_then(|rest| rest.find(OPENING)) {
            let start = searched + offset;
            let length = markdown[start..].find(CLOSING).map(|end| end + CLOSING.len());
            searched = length.map_or(markdown.len(), |length| start + length);
            comments.push(Comment { span: start..searched, replacement: "<!-- -->" });
        }
    }
    comments
}

fn unused_definitions(
    markdown: &str,
    events: &[Spanned<Event<'_>>],
    definitions: &RefDefs<'_>,
) -> Vec<Comment> {
    let mut used = Vec::new();
    for (event, span) in events {
        if let Event::Start(Tag::Link { id, .. } | Tag::Image { id, .. }) = event {
            used.extend(definitions.get(id).map(|definition| definition.span.clone()));
        }
        used.push(span.clone());
    }
    let unused =
        definitions.iter().map(|(_, definition)| &definition.span).filter(|span| !used.contains(span));
    let mut comments: Vec<Comment> =
        unused.map(|span| Comment { span: span.clone(), replacement: "" }).collect();
    // The parser lists only the first definition of a name, so also take the text between the blocks.
    used.push(markdown.len()..markdown.len());
    used.sort_by_key(|span| span.start);
    let mut end = 0;
    for span in used {
        let between = markdown.get(end..span.start).unwrap_or_default();
        if !between.trim().is_empty() {
            let start = span.start - between.trim_start().len();
            comments.push(Comment { span: start..start + between.trim().len(), replacement: "" });
        }
        end = end.max(span.end);
    }
    comments
}

impl Page<'_> {
    /// Returns the source of a block without the comments in it.
    pub fn without_comments(&self, block: &Block<'_>) -> String {
        let end = block.start + block.source.len();
        let first = self.comments.partition_point(|comment| comment.span.start < end);
        let overlapping: Vec<&Comment> =
            self.comments[..first].iter().filter(|comment| comment.span.end > block.start).collect();
        // A task counts even in a comment, and the lab does not load without it.
        if overlapping.is_empty() || block.task().is_some() {
            return block.source.to_string();
        }
        // Search a block that was changed for its reader again, because its bytes are no longer those of the page.
        if self.text.get(block.start..end) != Some(&block.source) {
            let changed = Page::parse(&block.source);
            return changed.blocks.iter().map(|block| changed.without_comments(block)).collect();
        }
        let mut kept = String::new();
        let mut next = block.start;
        for Comment { span, replacement } in overlapping {
            if span.start >= next {
                kept.push_str(&self.text[next..span.start]);
                kept.push_str(replacement);
            }
            next = next.max(span.end.min(end));
        }
        kept.push_str(&self.text[next..end]);
        if block.source.ends_with('\n') && !kept.is_empty() && !kept.ends_with('\n') {
            kept.push('\n');
        }
        kept
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[track_caller]
    fn check(text: &str, expected: &str) {
        let page = Page::parse(text);
        let kept: String = page.blocks.iter().map(|block| page.without_comments(block)).collect();
        assert_eq!(kept, expected);
    }

    #[test]
    fn comments_in_html_are_emptied() {
        check("a <!-- 비밀 --> b <!-- x --> c\n", "a <!-- --> b <!-- --> c\n");
        check("a\n<!--\nx\n\n```\nx\n```\n-->\nb\n", "a\n<!-- -->\n\nb\n");
        check("<div>\n<!-- x\n\n# x\n--></div>\n", "<div>\n<!-- -->\n</div>\n");
        check(
            "> a <!-- x -->\n\n| a |\n|---|\n| <!-- x --> |\n",
            "> a <!-- -->\n\n| a |\n|---|\n| <!-- --> |\n",
        );
        check("<!-- x\n{{task a}}\n{{picture}}\nx", "<!-- -->\n{{task a}}\n");
    }

    #[test]
    fn only_the_definitions_that_links_use_stay() {
        check("[//]: # (x)\n[//]: # (y)\n\na\n", "\n\na\n");
        check("[//]: # (x)\n- a\n\n[//]: # (y)\n\n> [b]: # (x)\n", "\n- a\n\n\n\n> \n");
        check("[A][a]\n\n[b]: x\n[a]: a.png\n[c]: x\n", "[A][a]\n\n\n[a]: a.png\n\n");
    }

    #[test]
    fn code_keeps_its_comments() {
        let text =
            "`<!-- a -->`\n\n```html\n<!-- b -->\n```\n\n    <!-- c -->\n\n- [x] d\n\n{{fold}}\n\n~~~\n~~~\n";
        check(text, text);
    }
}
