//! Turns the addresses in a text into links, as GitHub and most generators of sites do.

use std::sync::LazyLock;

use labkit_course::page::MARKDOWN_OPTIONS;
use pulldown_cmark::{Event, Parser, Tag};
use regex::Regex;

use super::{pattern, replaced};

/// An address with `http:` is mostly one in the lesson's cluster. Punctuation at the end belongs to the sentence.
static ADDRESS: LazyLock<Regex> = LazyLock::new(|| pattern(r"(?-u)https://[\w./?#%&=+:@~-]*[[:alnum:]/]"));

pub(crate) fn linked(source: &str) -> String {
    let parser = Parser::new_ext(source, MARKDOWN_OPTIONS);
    let mut kept: Vec<_> = parser.reference_definitions().iter().map(|(_, link)| link.span.clone()).collect();
    for (event, range) in parser.into_offset_iter() {
        if let Event::Code(_)
        | Event::Start(Tag::CodeBlock(_) | Tag::HtmlBlock | Tag::Link { .. } | Tag::Image { .. }) = event
        {
            kept.push(range);
        }
    }
    let bare =
        ADDRESS.find_iter(source).filter(|found| !kept.iter().any(|range| range.contains(&found.start())));
    replaced(source, bare.map(|found| (found.range(), format!("<{}>", found.as_str()))).collect())
}
