//! Links terms to the glossary. Authors write a term in bold where they explain it; if the glossary has it, the bold text
//! becomes a link.

use std::collections::BTreeMap;
use std::sync::LazyLock;

use regex::{Captures, Regex};

static BOLD: LazyLock<Regex> = LazyLock::new(|| Regex::new(r"\*\*([^*\n]+)\*\*").expect("a constant"));
static ANCHOR: LazyLock<Regex> =
    LazyLock::new(|| Regex::new(r#"^<a id="([^"]+)"></a>$"#).expect("a constant"));

/// Anchors on the glossary's page by term, in lower case.
#[derive(Debug, Clone, Default)]
pub struct Glossary(BTreeMap<String, String>);

impl Glossary {
    /// Reads the page. Each term is a heading after its anchor. A Korean heading also has the English term in parentheses.
    pub fn parse(page: &str) -> Glossary {
        let (mut terms, mut anchor) = (BTreeMap::new(), None);
        for line in page.lines() {
            if let Some(found) = ANCHOR.captures(line) {
                anchor = Some(found[1].to_owned());
            } else if let Some(heading) = line.strip_prefix("### ")
                && let Some(anchor) = anchor.take()
            {
                for term in heading.trim_end_matches(')').split(" (") {
                    terms.insert(term.to_lowercase(), anchor.clone());
                }
            }
        }
        Glossary(terms)
    }

    /// Links the bold terms in a text to the glossary. `up` is the relative path from the text's folder to the book's
    /// root.
    pub fn link(&self, text: &str, up: &str) -> String {
        let link = |bold: &Captures<'_>| match self.anchor(&bold[1]) {
            Some(anchor) => format!("[{}]({up}glossary.md#{anchor})", &bold[0]),
            None => bold[0].to_owned(),
        };
        let mut fenced = false;
        let lines = text.split_inclusive('\n').map(|line| {
            let is_fence = line.trim_start().starts_with("```");
            fenced ^= is_fence;
            if fenced || is_fence { line.into() } else { BOLD.replace_all(line, link) }
        });
        lines.collect()
    }

    /// Returns the anchor of a term, which may be a plural.
    fn anchor(&self, term: &str) -> Option<&str> {
        let term = term.to_lowercase();
        let anchor = self.0.get(&term).or_else(|| self.0.get(term.strip_suffix('s')?));
        anchor.map(String::as_str)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn bold_terms_become_links() {
        let english = Glossary::parse("<a id=\"quorum\"></a>\n\n### Quorum\n\nMore than half.\n");
        assert_eq!(
            english.link("A **quorum** is **not all**.\n```\n**quorum**\n```\n", "../../"),
            "A [**quorum**](../../glossary.md#quorum) is **not all**.\n```\n**quorum**\n```\n"
        );
        let korean = Glossary::parse("<a id=\"follower\"></a>\n\n### 팔로워 (follower)\n");
        assert_eq!(korean.link("**팔로워**입니다", ""), "[**팔로워**](glossary.md#follower)입니다");
        assert_eq!(korean.link("**Followers**", ""), "[**Followers**](glossary.md#follower)");
    }
}
