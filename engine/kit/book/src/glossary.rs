//! Links terms to the glossary: where they first occur on a page, and wherever an author writes them in bold. Terms
//! that are also everyday words, such as "request", are linked only in bold.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;
use std::sync::LazyLock;

use pulldown_cmark::{Event, Options, Parser, Tag, TagEnd};
use regex::Regex;

/// Matches the heading of an entry: `### 요청량 (request) {#request .everyday}`.
static HEADING: LazyLock<Regex> = LazyLock::new(|| {
    Regex::new(r"^### (.+?)\)? \{#([^\s}]+)( \.everyday)?\}").expect("the pattern is valid")
});

/// Prefixes of the particles and endings that can follow a Korean noun.
const PARTICLES: [&str; 22] = [
    "은", "는", "이", "가", "을", "를", "의", "와", "과", "도", "만", "에", "로", "으로", "입니", "부터",
    "까지", "마다", "보다", "처럼", "나", "들",
];

/// The terms of the glossary.
#[derive(Debug, Clone, Default)]
pub struct Glossary {
    /// Entries by term, in lower case.
    entries: BTreeMap<String, Entry>,
    /// Matches any term, and prefers longer ones.
    terms: Option<Regex>,
}

#[derive(Debug, Clone)]
struct Entry {
    anchor: String,
    is_everyday_word: bool,
}

impl Glossary {
    /// Reads the page. Each term is a heading with an id. A Korean heading also has the English term in parentheses.
    pub fn parse(page: &str) -> Glossary {
        let mut entries = BTreeMap::new();
        for found in page.lines().filter_map(|line| HEADING.captures(line)) {
            let entry = Entry { anchor: found[2].to_owned(), is_everyday_word: found.get(3).is_some() };
            entries.extend(found[1].split(" (").map(|term| (term.to_ascii_lowercase(), entry.clone())));
        }
        // The regex takes the first alternative that matches, so the terms are in reverse alphabetical order:
        // `controller manager` is tried before `controller`.
        let patterns: Vec<String> =
            entries.keys().rev().map(|term| regex::escape(term).replace(' ', r"\s+")).collect();
        // The terms are escaped, so only a glossary beyond the size limit of a regex fails. It then gets no links.
        let terms =
            if entries.is_empty() { None } else { Regex::new(&format!("({})s?", patterns.join("|"))).ok() };
        Glossary { entries, terms }
    }

    /// Links the terms in a page to the glossary. `up` is the relative path from the page's folder to the book's root.
    pub fn link(&self, page: &str, up: &str) -> String {
        let Some(terms) = &self.terms else { return page.to_owned() };
        let prose = prose(page);
        let lower_case = page.to_ascii_lowercase();
        let mut linked = String::new();
        // The length of the page that is already in `linked`.
        let mut copied = 0;
        let mut anchors = BTreeSet::new();
        for found in terms.captures_iter(&lower_case) {
            let Range { start, end } = found.get_match().range();
            let before = &page[..start];
            let after = &page[end..];
            let term = found[1].split_whitespace().collect::<Vec<_>>().join(" ");
            let Some(entry) = self.entries.get(&term) else { continue };
            if !covers(&prose, start) || !covers(&prose, end - 1) || !is_whole_word(before, after) {
                continue;
            }
            let is_bold = before.ends_with("**") && after.starts_with("**");
            // Markdown does not close an emphasis between a link and a letter, such as a Korean particle.
            let ends_emphasis =
                after.starts_with('*') && after.trim_start_matches('*').starts_with(char::is_alphanumeric);
            // The link includes the asterisks of an emphasis where it can.
            let link_range = if is_bold && start - 2 >= copied {
                start - 2..end + 2
            } else if is_bold || entry.is_everyday_word || anchors.contains(&entry.anchor) {
                continue;
            } else if !ends_emphasis {
                start..end
            } else if page[copied..start].ends_with('*') && !after.starts_with("**") {
                start - 1..end + 1
            } else {
                continue;
            };
            anchors.insert(&entry.anchor);
            linked.push_str(&page[copied..link_range.start]);
            copied = link_range.end;
            linked.push_str(&format!("[{}]({up}glossary.md#{})", &page[link_range], entry.anchor));
        }
        linked + &page[copied..]
    }
}

/// Returns the parts of a page that can contain links, in order: text outside of code, headings, links and HTML.
pub(crate) fn prose(page: &str) -> Vec<Range<usize>> {
    let mut texts = Vec::new();
    let mut depth = 0_usize;
    for (event, range) in Parser::new_ext(page, Options::ENABLE_TABLES).into_offset_iter() {
        match event {
            Event::Start(
                Tag::Heading { .. }
                | Tag::CodeBlock(_)
                | Tag::Link { .. }
                | Tag::Image { .. }
                | Tag::TableHead,
            ) => depth += 1,
            Event::End(
                TagEnd::Heading(_) | TagEnd::CodeBlock | TagEnd::Link | TagEnd::Image | TagEnd::TableHead,
            ) => {
                depth = depth.saturating_sub(1);
            }
            Event::InlineHtml(tag) if tag.starts_with("<code") || tag.starts_with("<a ") => depth += 1,
            Event::InlineHtml(tag) if matches!(&*tag, "</code>" | "</a>") => depth = depth.saturating_sub(1),
            Event::Text(_) if depth == 0 => texts.push(range),
            _ => {}
        }
    }
    texts
}

/// Whether one of the sorted ranges contains an offset.
pub(crate) fn covers(ranges: &[Range<usize>], at: usize) -> bool {
    ranges.get(ranges.partition_point(|range| range.end <= at)).is_some_and(|range| range.contains(&at))
}

/// Whether the text between `before` and `after` is not part of a longer word, a name or a path.
fn is_whole_word(before: &str, after: &str) -> bool {
    let continues = |letter: char| letter.is_alphanumeric() || "-_/".contains(letter);
    // These characters would change the meaning of a link that follows them.
    let is_markup = |letter: char| "![]\\".contains(letter);
    !before.ends_with(|letter| continues(letter) || is_markup(letter) || letter == '.')
        && (!after.starts_with(continues) || PARTICLES.iter().any(|particle| after.starts_with(particle)))
}

#[cfg(test)]
mod tests {
    use super::*;

    const GLOSSARY: &str = r#"
### Controller {#controller}
### Controller manager {#manager}
### 리스 (lease) {#lease}
### Request {#request .everyday}
"#;

    /// In `expected`, `(#lease)` is short for the address of a term.
    #[track_caller]
    fn check(page: &str, expected: &str) {
        assert_eq!(Glossary::parse(GLOSSARY).link(page, "../"), expected.replace("(#", "(../glossary.md#"));
    }

    #[test]
    fn the_first_occurrence_of_a_term_becomes_a_link() {
        check("Leases end. A lease has a TTL.", "[Leases](#lease) end. A lease has a TTL.");
        check(
            "The controller\nmanager, a controller",
            "The [controller\nmanager](#manager), a [controller](#controller)",
        );
        check("controller manager, controller manager", "[controller manager](#manager), controller manager");
        check("리스트가 아니라 리스를 봅니다", "리스트가 아니라 [리스](#lease)를 봅니다");
    }

    #[test]
    fn bold_terms_are_always_linked() {
        check("a lease, the **lease**", "a [lease](#lease), the [**lease**](#lease)");
        check("**리스**입니다. 리스는", "[**리스**](#lease)입니다. 리스는");
        check("a request, a **request**, **not all**", "a request, a [**request**](#request), **not all**");
    }

    #[test]
    fn emphasis_before_a_particle_is_kept() {
        check("*리스*는", "[*리스*](#lease)는");
        check("*노드 리스*는 **긴 리스**와 리스", "*노드 리스*는 **긴 리스**와 [리스](#lease)");
    }

    #[test]
    fn names_code_headings_and_links_stay_as_they_are() {
        for page in [
            "release job-controller lease/a",
            "# Lease\n\n`lease`\n\n```\n**lease**\n```\n",
            "[a lease](a.md) ![lease](a.png) <code>a lease</code>",
            "<div>a lease</div>\n",
        ] {
            check(page, page);
        }
    }
}
