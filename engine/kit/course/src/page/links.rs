//! The links and images of a page.

use std::ops::Range;
use std::sync::LazyLock;

use percent_encoding::percent_decode_str;
use pulldown_cmark::{Event, LinkType, RefDefs, Tag};
use regex::{Captures, Regex};

use super::parse::{Spanned, inner};

/// Matches the target after the text of a link or the name of a definition. The parser does not report its position.
static TARGET: LazyLock<Regex> =
    LazyLock::new(|| Regex::new(r"\][(:]\s*(?:<([^>]*)>|(\S*))").expect("the pattern is valid"));

/// Matches `<img src="target">` and `<a href="target">`.
static HTML_TARGET: LazyLock<Regex> = LazyLock::new(|| {
    Regex::new(r#"<(?:img|a)\s[^>]*?(?:src|href)\s*=\s*["']([^"']*)["']"#).expect("the pattern is valid")
});

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Link {
    /// Byte range of the target in the text.
    pub span: Range<usize>,
    /// The target: `../kill-the-leader/README.md#survive`.
    pub target: String,
    /// For `[text](target)`, the byte ranges before and after the text.
    pub markup: Option<[Range<usize>; 2]>,
}

impl Link {
    /// Path of the linked file, relative to the folder of the text. `None` for a URL, an absolute path or a place on
    /// the same page.
    pub fn file(&self) -> Option<String> {
        let file = self.target.split(['#', '?']).next().unwrap_or_default();
        let is_elsewhere = file.is_empty() || file.contains(':') || file.starts_with('/');
        // Editors write `그림 1.png` as `%EA%B7%B8%EB%A6%BC%201.png`.
        (!is_elsewhere).then(|| percent_decode_str(file).decode_utf8().unwrap_or(file.into()).into_owned())
    }

    /// The part after the path: `#survive`.
    pub fn fragment(&self) -> &str {
        self.target.find(['#', '?']).map_or("", |at| &self.target[at..])
    }
}

pub(super) fn find(text: &str, events: &[Spanned<Event<'_>>], definitions: &RefDefs<'_>) -> Vec<Link> {
    let span_of = |found: Captures<'_>, offset: usize| {
        let target = found.get(1).or(found.get(2)).expect("each alternative has a group");
        offset + target.start()..offset + target.end()
    };
    let link = |target: &str, rest: Range<usize>, markup| {
        let span = span_of(TARGET.captures(text.get(rest.clone())?)?, rest.start);
        Some(Link { span, target: target.to_owned(), markup })
    };
    let mut links: Vec<Link> =
        definitions.iter().filter_map(|(_, found)| link(&found.dest, found.span.clone(), None)).collect();
    for (index, (event, span)) in events.iter().enumerate() {
        match event {
            Event::Start(
                Tag::Link { link_type: LinkType::Inline, dest_url, .. }
                | Tag::Image { link_type: LinkType::Inline, dest_url, .. },
            ) => {
                let opening = if matches!(event, Event::Start(Tag::Link { .. })) { "[" } else { "![" };
                let text_start = span.start + opening.len();
                let text_end = inner(events, index).last().map_or(text_start, |(_, last)| last.end);
                let markup = [span.start..text_start, text_end..span.end];
                links.extend(link(dest_url, text_end..span.end - ")".len(), Some(markup)));
            }
            Event::Start(Tag::HtmlBlock) | Event::InlineHtml(_) => {
                for found in HTML_TARGET.captures_iter(&text[span.clone()]) {
                    let span = span_of(found, span.start);
                    links.push(Link { target: text[span.clone()].to_owned(), span, markup: None });
                }
            }
            _ => {}
        }
    }
    links.sort_by_key(|link| link.span.start);
    links
}

/// Resolves a relative path against a folder. Returns `None` if the result is outside the root.
pub fn within(folder: &str, path: &str) -> Option<String> {
    let mut parts: Vec<&str> = folder.split('/').filter(|part| !part.is_empty()).collect();
    for part in path.split('/') {
        match part {
            "" | "." => {}
            ".." => {
                parts.pop()?;
            }
            part => parts.push(part),
        }
    }
    Some(parts.join("/"))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::page::Page;

    #[track_caller]
    fn check(text: &str, files: &[&str]) {
        let found: Vec<String> = Page::parse(text).links.iter().filter_map(Link::file).collect();
        assert_eq!(found, files, "{text}");
    }

    #[test]
    fn all_link_formats_are_found() {
        check("see [this](a.yaml) and ![that](pics/b.png \"B\")", &["a.yaml", "pics/b.png"]);
        check("![](<my picture.png>) [![a](b.png)\nc](d(1).md 'D')", &["my picture.png", "b.png", "d(1).md"]);
        check("[data]: data.csv\n[^1]: a.note", &["data.csv"]);
        check("<img alt=\"x\" src='c.svg' width=20> <a href=\"d.json\">d</a>", &["c.svg", "d.json"]);
        check("![](%EA%B7%B8%EB%A6%BC%201.png) [](100%.txt)", &["그림 1.png", "100%.txt"]);
    }

    #[test]
    fn urls_and_links_in_code_are_ignored() {
        check("[a](https://a.example/x) [b](#b) [c](/c) [d]()", &[]);
        check(
            "`[a](a.yaml)`\n```\n[b](b.yaml)\n```\n~~~\n[c](c)\n~~~\n    [d](d)\n\n``[e](e)`` \\[f](f)",
            &[],
        );
    }

    #[test]
    fn fragments_are_separated_from_the_file() {
        let text = "[x](../other/README.md#two)";
        let link = Page::parse(text).links.remove(0);
        assert_eq!((&text[link.span.clone()], link.fragment()), ("../other/README.md#two", "#two"));
        assert_eq!(within("session-1/mine", &link.file().unwrap()).unwrap(), "session-1/other/README.md");
        assert_eq!(within("mine", "../../x"), None);
    }
}
