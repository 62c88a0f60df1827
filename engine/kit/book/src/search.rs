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

/// Splits a chapter at its headings of the first three levels.
fn sections(chapter: &Chapter) -> Vec<Section> {
    let Some(path) = &chapter.path else { return Vec::new() };
    let mut splitter = Splitter::new(path.display().to_string(), &chapter.name);
    let options = Options::ENABLE_TABLES | Options::ENABLE_HEADING_ATTRIBUTES | Options::ENABLE_FOOTNOTES;
    for (event, range) in Parser::new_ext(&chapter.content, options).into_offset_iter() {
        if event == Event::Start(Tag::HtmlBlock) {
            splitter.add_html(&chapter.content[range]);
        } else if splitter.concealed_depth == 0 {
            splitter.add_markdown(event);
        }
    }
    splitter.finish()
}

/// Collects the sections of one page while it is parsed.
#[derive(Default)]
struct Splitter {
    page_url: String,
    finished: Vec<Section>,
    current: Section,
    /// The id that the author gave to the current heading.
    heading_id: Option<String>,
    /// The length of the current section's text before that heading.
    heading_start: usize,
    /// The ids that mdBook has generated for the headings so far.
    generated_ids: BTreeSet<String>,
    /// The number of open elements whose content is left out.
    concealed_depth: usize,
}

impl Splitter {
    fn new(page_url: String, title: &str) -> Splitter {
        let current = Section {
            url: page_url.clone(),
            page: title.to_owned(),
            title: title.to_owned(),
            text: String::new(),
        };
        Splitter { page_url, current, ..Splitter::default() }
    }

    fn add_html(&mut self, html: &str) {
        if self.concealed_depth == 0 && !CONCEALING.is_match(html) && !CONTROLS.is_match(html) {
            self.current.text.push_str(&text_of(html));
        }
        for tag in CONCEALING.captures_iter(html) {
            let is_opening = tag[1].is_empty();
            if is_opening {
                self.concealed_depth += 1;
            } else {
                self.concealed_depth = self.concealed_depth.saturating_sub(1);
            }
        }
    }

    fn add_markdown(&mut self, event: Event<'_>) {
        match event {
            Event::Start(Tag::Heading { id, .. }) => {
                self.heading_id = id.map(String::from);
                self.heading_start = self.current.text.len();
            }
            Event::End(TagEnd::Heading(level)) => self.end_heading(level),
            Event::Text(text) | Event::Code(text) => self.current.text.push_str(&text),
            // These can end in the middle of a word.
            Event::End(TagEnd::Emphasis | TagEnd::Strong | TagEnd::Link) => {}
            Event::End(_) | Event::SoftBreak | Event::HardBreak => self.current.text.push(' '),
            _ => {}
        }
    }

    /// Begins a new section, unless the heading is a minor one. That stays in the text, but still uses up its id.
    fn end_heading(&mut self, level: HeadingLevel) {
        let title = self.current.text[self.heading_start..].trim().to_owned();
        let id = match self.heading_id.take() {
            Some(id) => id,
            None => new_id(&title, &mut self.generated_ids),
        };
        if level <= HeadingLevel::H3 {
            self.current.text.truncate(self.heading_start);
            let url = format!("{}#{id}", self.page_url);
            let next = Section { url, page: self.current.page.clone(), title, text: String::new() };
            self.finished.push(std::mem::replace(&mut self.current, next));
        }
        self.current.text.push(' ');
    }

    /// Returns all sections. The one before the first heading is left out if it is empty.
    fn finish(self) -> Vec<Section> {
        let mut sections = self.finished;
        sections.push(self.current);
        for section in &mut sections {
            section.text = section.text.split_whitespace().collect::<Vec<_>>().join(" ");
        }
        sections.retain(|section| section.url != self.page_url || !section.text.is_empty());
        sections
    }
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
