//! Collects the text of each section for the search dialog, which does the matching and ranking in the browser.
//! Pictures, controls and collapsed text are left out, so that an excerpt never reveals a hint or an answer.

use std::collections::BTreeSet;
use std::path::Path;
use std::sync::LazyLock;

use mdbook_preprocessor::book::{Book, Chapter};
use pulldown_cmark::{Event, HeadingLevel, Options, Parser, Tag, TagEnd};
use regex::Regex;
use serde::Serialize;
use serde_json::json;

use crate::Language;
use crate::disk::write_file;
use crate::error::BookError;

/// Matches the tags of elements whose content is left out, including any Markdown between them.
static CONCEALING: LazyLock<Regex> = LazyLock::new(|| {
    Regex::new(r"<(/?)(?:details|aside|figure|script|style)\b").expect("the pattern is valid")
});

/// Matches a block of HTML that consists of controls or repeats other pages.
static CONTROLS: LazyLock<Regex> = LazyLock::new(|| {
    Regex::new(r#"data-module=|class="(?:language-switch|lab-head|course|actions|absent)""#)
        .expect("the pattern is valid")
});

static TAG: LazyLock<Regex> = LazyLock::new(|| Regex::new("<[^>]*>").expect("the pattern is valid"));

/// A heading with the text up to the next one.
#[derive(Debug, Default, Serialize)]
struct Section {
    url: String,
    /// Title of the page.
    page: String,
    title: String,
    text: String,
}

/// Writes the script with the sections of a completed book.
pub(crate) fn write(book: &Book, language: Language, site: &Path) -> Result<(), BookError> {
    let sections: Vec<Section> = book.chapters().flat_map(sections).collect();
    let script = format!("window.labkitSections = {};\n", json!(sections));
    write_file(&site.join(format!("assets/search-{}.js", language.code())), script.as_bytes())
}

fn sections(chapter: &Chapter) -> Vec<Section> {
    let Some(path) = &chapter.path else { return Vec::new() };
    let url = path.display().to_string();
    let page = &chapter.name;
    let mut sections = Vec::new();
    let mut section =
        Section { url: url.clone(), page: page.clone(), title: page.clone(), text: String::new() };
    // The id that the author gave to the current heading.
    let mut heading_id = None;
    // The length of the section's text before that heading.
    let mut heading_start = 0;
    let mut ids = BTreeSet::new();
    let mut concealed_depth = 0_usize;
    let options = Options::ENABLE_TABLES | Options::ENABLE_HEADING_ATTRIBUTES | Options::ENABLE_FOOTNOTES;
    for (event, range) in Parser::new_ext(&chapter.content, options).into_offset_iter() {
        match event {
            Event::Start(Tag::HtmlBlock) => {
                let html = &chapter.content[range];
                if concealed_depth == 0 && !CONCEALING.is_match(html) && !CONTROLS.is_match(html) {
                    section.text.push_str(&text_of(html));
                }
                for tag in CONCEALING.captures_iter(html) {
                    let is_opening = tag[1].is_empty();
                    concealed_depth =
                        if is_opening { concealed_depth + 1 } else { concealed_depth.saturating_sub(1) };
                }
            }
            _ if concealed_depth > 0 => {}
            Event::Start(Tag::Heading { id, .. }) => {
                heading_id = id;
                heading_start = section.text.len();
            }
            Event::End(TagEnd::Heading(level)) => {
                let title = section.text[heading_start..].trim().to_owned();
                let id = heading_id.take().map_or_else(|| new_id(&title, &mut ids), String::from);
                if level <= HeadingLevel::H3 {
                    section.text.truncate(heading_start);
                    let next = Section {
                        url: format!("{url}#{id}"),
                        page: page.clone(),
                        title,
                        text: String::new(),
                    };
                    sections.push(std::mem::replace(&mut section, next));
                }
                section.text.push(' ');
            }
            Event::Text(text) | Event::Code(text) => section.text.push_str(&text),
            Event::End(TagEnd::Emphasis | TagEnd::Strong | TagEnd::Link) => {}
            Event::End(_) | Event::SoftBreak | Event::HardBreak => section.text.push(' '),
            _ => {}
        }
    }
    sections.push(section);
    for section in &mut sections {
        section.text = section.text.split_whitespace().collect::<Vec<_>>().join(" ");
    }
    sections.retain(|section| section.url != url || !section.text.is_empty());
    sections
}

/// Returns the id that mdBook gives to a heading.
fn new_id(title: &str, used: &mut BTreeSet<String>) -> String {
    let id = title.to_lowercase().replace(char::is_whitespace, "-");
    let id = id.replace(|letter: char| !letter.is_alphanumeric() && !"_-".contains(letter), "");
    let mut unused = id.clone();
    let mut count = 0;
    while !used.insert(unused.clone()) {
        count += 1;
        unused = format!("{id}-{count}");
    }
    unused
}

/// Removes the tags, and reverses the escaping of the templates.
fn text_of(html: &str) -> String {
    let entities = [
        ("&lt;", "<"),
        ("&gt;", ">"),
        ("&quot;", "\""),
        ("&#x27;", "'"),
        ("&#x60;", "`"),
        ("&#x3D;", "="),
        ("&amp;", "&"),
    ];
    let text = TAG.replace_all(&html.replace("<code>", "").replace("</code>", ""), " ").into_owned();
    entities.into_iter().fold(text, |text, (entity, character)| text.replace(entity, character))
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Each expected section is `URL|TITLE|TEXT`.
    #[track_caller]
    fn check(content: &str, expected: &[&str]) {
        let found = sections(&Chapter::new("Page", content.to_owned(), "a.html", Vec::new()));
        let found: Vec<String> =
            found.iter().map(|found| format!("{}|{}|{}", found.url, found.title, found.text)).collect();
        assert_eq!(found, expected);
    }

    #[test]
    fn each_heading_starts_a_section() {
        check(
            "a\n\n## `kubectl` 쓰기?\n\n**리더**를\nb\n\n#### c\n\nd\n\n### 쿼럼 {#quorum}\n\n## kubectl 쓰기\n",
            &[
                "a.html|Page|a",
                "a.html#kubectl-쓰기|kubectl 쓰기?|리더를 b c d",
                "a.html#quorum|쿼럼|",
                "a.html#kubectl-쓰기-1|kubectl 쓰기|",
            ],
        );
    }

    #[test]
    fn collapsed_text_pictures_and_controls_are_left_out() {
        let page = "# A\n\n<div class=\"lab-head\">5 min</div>\n\n<details><summary>Hint</summary>\n\n## B\n\nsecret\n\n</details>\n\n\
            <figure><svg>label</svg></figure>\n\n<ul><li><code>a&lt;b</code>s</li><li>c</li></ul>\n";
        check(page, &["a.html#a|A|a<bs c"]);
    }
}
