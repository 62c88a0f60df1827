//! Removes the inline markup of Markdown, for readers without a browser.

use pulldown_cmark::{Event, LinkType, Parser, Tag, TagEnd};

/// Keeps the parser from reading the beginning of a line, such as `1.` or `#`, as the start of a block.
const LEAD: &str = ". ";

/// Returns a line without emphasis, escapes and comments. Code keeps its backticks. `cite` gets the target of each link
/// or image, and returns what follows its text.
pub fn without_markup(line: &str, mut cite: impl FnMut(&str) -> String) -> String {
    let line = format!("{LEAD}{line}");
    let mut plain = String::new();
    let mut targets = Vec::new();
    for (event, span) in Parser::new(&line).into_offset_iter() {
        match event {
            Event::Text(text) => plain += &text,
            Event::Code(_) => plain += &line[span],
            Event::SoftBreak | Event::HardBreak => plain.push(' '),
            Event::InlineHtml(tag) if tag.starts_with("<br") => plain.push(' '),
            Event::InlineHtml(tag) if is_of_details(&tag) => {}
            Event::InlineHtml(tag) if !tag.starts_with("<!--") => plain += &tag,
            Event::Start(Tag::Link { link_type, dest_url, .. } | Tag::Image { link_type, dest_url, .. }) => {
                targets.push((link_type == LinkType::Inline).then_some(dest_url));
            }
            Event::End(TagEnd::Link | TagEnd::Image) => {
                plain.extend(targets.pop().flatten().map(|target| cite(&target)));
            }
            _ => {}
        }
    }
    plain.strip_prefix(LEAD).unwrap_or_default().trim().to_owned()
}

fn is_of_details(tag: &str) -> bool {
    let name = tag.trim_start_matches(['<', '/']).split([' ', '>']).next();
    matches!(name, Some("details" | "summary"))
}

#[cfg(test)]
mod tests {
    #[track_caller]
    fn check(line: &str, expected: &str) {
        assert_eq!(super::without_markup(line, |target| format!("<{target}>")), expected);
    }

    #[test]
    fn only_markup_is_removed() {
        check("1. **a** *b* `**c**` 2 * 3 d_e_f \\*", "1. a b `**c**` 2 * 3 d_e_f *");
        check("[a `b`](c.md)를 ![d](e.png) <https://f.example>", "a `b`<c.md>를 d<e.png> https://f.example");
        check("# a<br>b <none> <!-- secret -->", "# a b <none>");
        check("", "");
    }
}
