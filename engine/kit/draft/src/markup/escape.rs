//! Keeps the text of a page from being taken for active HTML, for a directive of labkit, or for one of mdBook.

use std::sync::LazyLock;

use labkit_course::page::MARKDOWN_OPTIONS;
use pulldown_cmark::{CodeBlockKind, Event, Parser, Tag};
use regex::{Captures, Regex};

use super::code::fenced;
use super::{pattern, replaced};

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

/// Only a page that was made for it needs more. It is shown as code.
const ROUNDS_MAX: usize = 10;

/// The beginnings of the addresses that a page can link to.
pub(crate) const SCHEMES: [&str; 3] = ["http://", "https://", "mailto:"];

const BRACE: &str = "&#123;";

/// Escapes the active HTML and the directives in Markdown.
pub(crate) fn markdown(source: &str) -> String {
    // An escape can change how the text around it is read.
    let mut escaped = source.to_owned();
    for round in 0.. {
        let next = without_directives(&without_active_html(&escaped));
        if next == escaped {
            break;
        }
        escaped = if round < ROUNDS_MAX {
            next
        } else {
            return fenced("", "text", &OF_MDBOOK.replace_all(source, ""));
        };
    }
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
pub(crate) fn summary(html: &str) -> String {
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
    Parser::new_ext(source, MARKDOWN_OPTIONS)
}

fn without_active_html(source: &str) -> String {
    let mut replacements = Vec::new();
    for (event, range) in parser(source).into_offset_iter() {
        match &event {
            Event::Start(Tag::HtmlBlock) | Event::InlineHtml(_) => {}
            Event::Start(Tag::Link { dest_url, .. }) if has_other_scheme(dest_url) => {
                replacements.push((range.start..range.start, "\\".to_owned()));
                continue;
            }
            // mdBook would give the element these attributes.
            Event::Start(Tag::Heading { attrs, classes, .. }) if !attrs.is_empty() || !classes.is_empty() => {
                replacements.push((range.clone(), source[range].replace('{', BRACE)));
                continue;
            }
            _ => continue,
        }
        let html = &source[range.clone()];
        // killercoda's pages use `<br>` for spacing.
        let is_layout =
            event == Event::Start(Tag::HtmlBlock) && (html.trim() == "<br>" || html.starts_with("<style"));
        let harmless =
            if is_layout { String::new() } else { TAG.replace_all(html, harmless_tag).into_owned() };
        replacements.push((range, harmless));
    }
    replaced(source, replacements)
}

/// Whether a link can run a script, as one to `javascript:` does.
fn has_other_scheme(target: &str) -> bool {
    let target = target.to_lowercase();
    let start = target.split(['/', '#', '?']).next().unwrap_or_default();
    start.contains(':') && !SCHEMES.iter().any(|scheme| target.starts_with(scheme))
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
