//! Keeps the text of a scenario from being taken for active HTML, for a directive of labkit, or for one of mdBook.

use std::sync::LazyLock;

use pulldown_cmark::{CodeBlockKind, Event, Options, Parser, Tag};
use regex::{Captures, Regex};

use super::replaced;
use super::scan::pattern;

/// The elements that stay, without their attributes.
const KEPT: [&str; 22] = [
    "b", "br", "code", "em", "hr", "i", "kbd", "li", "mark", "ol", "s", "strong", "sub", "sup", "table",
    "tbody", "td", "th", "thead", "tr", "u", "ul",
];

/// The elements of which only the content stays. Any other tag is text, such as the placeholder `<name>`.
const UNWRAPPED: [&str; 12] =
    ["a", "center", "div", "font", "h1", "h2", "h3", "h4", "h5", "p", "small", "span"];

/// Matches a tag, or else a single `<`.
static TAG: LazyLock<Regex> = LazyLock::new(|| pattern(r"<(/?)([A-Za-z][A-Za-z0-9]*)(\s[^<>]*|/)?>|<"));
static ADDRESS: LazyLock<Regex> = LazyLock::new(|| pattern(r#"\s(?:src|href)\s*=\s*["']([^"'<>\n]+)["']"#));

/// Matches the directives of mdBook, which also apply in code. Some read files.
static OF_MDBOOK: LazyLock<Regex> =
    LazyLock::new(|| pattern(r"\{\{\s*#(include|rustdoc_include|playground|playpen|title)\s+([^}]+)\}\}"));

const BRACE: &str = "&#123;";

/// Escapes the active HTML and the directives in Markdown.
pub(super) fn markdown(source: &str) -> String {
    let escaped = without_directives(&without_active_html(source));
    let as_text = |directive: &Captures<'_>| {
        format!("\\{{{{#{} {}}}}}", &directive[1], directive[2].replace('\n', " "))
    };
    OF_MDBOOK.replace_all(&escaped, as_text).into_owned()
}

/// Returns Markdown that shows a plain text, such as a title.
pub(crate) fn literal(text: &str) -> String {
    let mut markdown = String::new();
    for character in text.trim().chars() {
        match character {
            '{' => markdown += BRACE,
            '\\' | '*' | '_' | '[' | '<' | '#' | '~' | '`' => markdown.extend(['\\', character]),
            '\n' => markdown.push(' '),
            _ => markdown.push(character),
        }
    }
    markdown
}

/// Returns the content of a `<summary>` as one line of HTML without tags.
pub(super) fn summary(html: &str) -> String {
    let line = html.split_whitespace().collect::<Vec<_>>().join(" ");
    let without_tags = TAG.replace_all(&line, |tag: &Captures<'_>| {
        let name = name_of(tag);
        if KEPT.contains(&name.as_str()) || UNWRAPPED.contains(&name.as_str()) {
            String::new()
        } else {
            as_text(tag)
        }
    });
    without_tags.replace('{', BRACE).replace("**", "")
}

fn parser(source: &str) -> Parser<'_> {
    Parser::new_ext(source, Options::ENABLE_TABLES)
}

fn without_active_html(source: &str) -> String {
    let mut replacements = Vec::new();
    for (event, range) in parser(source).into_offset_iter() {
        if !matches!(event, Event::Start(Tag::HtmlBlock) | Event::InlineHtml(_)) {
            continue;
        }
        let html = &source[range.clone()];
        // killercoda's pages use this for spacing.
        let is_spacer = event == Event::Start(Tag::HtmlBlock) && html.trim() == "<br>";
        let harmless =
            if is_spacer { String::new() } else { TAG.replace_all(html, harmless_tag).into_owned() };
        replacements.push((range, harmless));
    }
    replaced(source, replacements)
}

fn harmless_tag(tag: &Captures<'_>) -> String {
    let name = name_of(tag);
    match (name.as_str(), ADDRESS.captures(&tag[0])) {
        ("img", Some(address)) => format!("![]({})", address[1].replace(' ', "%20")),
        ("a", Some(address)) => format!("[↗]({}) ", address[1].replace(' ', "%20")),
        (name, _) if KEPT.contains(&name) => format!("<{}{name}>", &tag[1]),
        (name, _) if UNWRAPPED.contains(&name) => String::new(),
        _ => as_text(tag),
    }
}

fn name_of(tag: &Captures<'_>) -> String {
    tag.get(2).map(|name| name.as_str().to_lowercase()).unwrap_or_default()
}

fn as_text(tag: &Captures<'_>) -> String {
    tag[0].replace('<', "&lt;")
}

/// Escapes `{{` wherever labkit would take it for a directive: outside of code, and on a line of its own in a block
/// that is only indented.
fn without_directives(source: &str) -> String {
    let mut code = Vec::new();
    for (event, range) in parser(source).into_offset_iter() {
        let is_code = match event {
            Event::Code(_) | Event::Start(Tag::CodeBlock(CodeBlockKind::Fenced(_))) => true,
            Event::Start(Tag::CodeBlock(CodeBlockKind::Indented)) => {
                !source[range.clone()].lines().any(|line| line.trim_start().starts_with("{{"))
            }
            _ => false,
        };
        if is_code {
            code.push(range);
        }
    }
    let second_braces =
        source.match_indices('{').map(|(index, _)| index).filter(|index| source[..*index].ends_with('{'));
    let in_prose = second_braces.filter(|index| !code.iter().any(|range| range.contains(index)));
    replaced(source, in_prose.map(|index| (index..index + 1, BRACE.to_owned())).collect())
}
