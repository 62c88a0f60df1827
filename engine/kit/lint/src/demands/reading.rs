//! Finds words in the text of a task.

use std::collections::BTreeSet;

use labkit_course::LabFolder;
use labkit_course::page::{Block, Kind, Page, Reader, by_task, up_to_next_section};

use super::glossary::with_english_terms;

/// Maximum distance between two words that belong together.
const NEAR_WORDS: usize = 4;

/// Words that begin an example. It ends with its sentence or its parentheses.
const EXAMPLES: [&str; 6] = ["e.g.", "for example", "for instance", "such as", "예:", "예를 들어"];

/// The marks around a value that a text spells out.
const QUOTES: [&str; 3] = ["`", "\"", "**"];

#[derive(Debug, Clone, Default)]
pub struct Demands {
    /// In lower case. Without a text, the task asks for everything that its solution does on purpose.
    pub(super) text: Option<String>,
    /// The code blocks, which count only for the command of a container and for lines such as `KEY=VALUE`.
    pub(super) code: String,
    /// The sentences as they are written, without examples.
    sentences: Vec<String>,
}

impl Demands {
    /// `markdown` is the text of one task.
    pub fn of_text(markdown: &str) -> Demands {
        Demands::of_blocks(&Page::parse(markdown).blocks)
    }

    fn of_blocks(blocks: &[Block<'_>]) -> Demands {
        let is_given = |line: &&str| !line.contains("kubectl ");
        let code = blocks
            .iter()
            .filter(|block| matches!(block.kind, Kind::Code { .. }))
            .flat_map(|block| block.source.lines());
        let lines = prose(blocks);
        Demands {
            text: Some(plain(&Vec::from_iter(lines.iter().map(|line| line.text.as_str())).join(" "))),
            code: Vec::from_iter(code.filter(is_given)).join("\n"),
            sentences: sentences(&lines),
        }
    }

    /// Each sentence as a text of its own.
    pub fn sentences(&self) -> impl Iterator<Item = Demands> {
        self.sentences.iter().map(|sentence| Demands {
            text: Some(plain(sentence)),
            code: String::new(),
            sentences: vec![sentence.clone()],
        })
    }

    /// The values that the text sets off as code, in quotes or in bold. `KEY=VALUE` also gives its two sides.
    pub fn literals(&self) -> Vec<&str> {
        let mut literals = Vec::new();
        let mut seen = BTreeSet::new();
        for sentence in &self.sentences {
            let spans = QUOTES.iter().flat_map(|quote| sentence.split(quote).skip(1).step_by(2));
            for span in spans.map(|span| span.trim_matches(['`', '"', '\'', ' '])) {
                let sides = span.split_once('=').or_else(|| span.split_once(": "));
                for literal in sides.map_or(vec![span], |sides| vec![span, sides.0, sides.1]) {
                    if literal.len() > 1 && !literal.starts_with('-') && seen.insert(literal) {
                        literals.push(literal);
                    }
                }
            }
        }
        literals
    }

    pub(crate) fn of_task(lab: &LabFolder, id: &str) -> Demands {
        let mut own = Vec::new();
        for readme in lab.readme.values() {
            let blocks = Page::parse(readme).blocks_for(Reader::Terminal { commands: false });
            for (_, part) in by_task(&blocks).filter(|(task, _)| *task == Some(id)) {
                own.extend_from_slice(up_to_next_section(&part[1..]));
            }
        }
        Demands::of_blocks(&own)
    }

    pub fn has_text(&self) -> bool {
        self.text.is_some()
    }

    /// Whether the text has this word. A Korean word may have a particle.
    pub fn mention(&self, word: &str) -> bool {
        !self.has_text() || self.places_of(word).next().is_some()
    }

    pub fn mention_any(&self, words: &[&str]) -> bool {
        self.has_text() && words.iter().any(|word| self.mention(word))
    }

    fn places_of(&self, word: &str) -> impl Iterator<Item = usize> {
        places_of_word(self.text.as_deref().unwrap_or_default(), &with_english_terms(word.to_lowercase()))
            .into_iter()
    }

    /// Whether a word has one of the others, or a word that contains one, a few words away in its sentence.
    pub fn mention_near(&self, word: &str, others: &[impl AsRef<str>]) -> bool {
        let Some(text) = &self.text else { return true };
        self.places_of(word).any(|place| {
            let before =
                text[..place].rsplit(". ").next().unwrap_or_default().split(' ').rev().take(NEAR_WORDS + 1);
            let after = text[place..].split(". ").next().unwrap_or_default().split(' ').take(NEAR_WORDS + 1);
            before.chain(after).any(|near| others.iter().any(|other| near.contains(other.as_ref())))
        })
    }

    /// Whether a line of code is `KEY=VALUE` or `KEY: VALUE`.
    pub fn assign(&self, key: &str, value: &str) -> bool {
        self.code.lines().any(|line| {
            let rest = line.trim_start_matches([' ', '-']).strip_prefix(key);
            let assigned = rest.and_then(|rest| rest.strip_prefix(['=', ':']));
            assigned.is_some_and(|assigned| assigned.trim().trim_matches(['"', '\'']) == value)
        })
    }
}

/// Where a word stands in a text, other than as a part of a longer word or name.
pub fn places_of_word(text: &str, word: &str) -> Vec<usize> {
    let continues = |rest: &mut dyn Iterator<Item = char>| match rest.next() {
        Some('-' | '_' | '.') => rest.next().is_some_and(|letter| letter.is_ascii_alphanumeric()),
        letter => letter.is_some_and(|letter| letter.is_ascii_alphanumeric()),
    };
    let is_whole = |start: usize| {
        !continues(&mut text[..start].chars().rev()) && !continues(&mut text[start + word.len()..].chars())
    };
    let places = text.match_indices(word).map(|(start, _)| start);
    places.filter(|start| !word.is_empty() && (!word.is_ascii() || is_whole(*start))).collect()
}

struct Line {
    text: String,
    /// Whether the line begins a paragraph, an item of a list or a row of a table.
    is_first: bool,
}

/// The lines outside code blocks, without examples and the numbers of lists.
fn prose(blocks: &[Block<'_>]) -> Vec<Line> {
    let prose_of = |block: &'_ Block<'_>| match block.kind {
        Kind::Prose | Kind::Quote | Kind::Table(_) | Kind::Heading { .. } => block.source.to_string(),
        _ => "\n".to_owned(),
    };
    let text = String::from_iter(blocks.iter().map(prose_of));
    let mut lines = Vec::new();
    for (line, previous) in text.lines().map(str::trim).zip([""].into_iter().chain(text.lines())) {
        if line.is_empty() {
            continue;
        }
        let item = line.split_once(". ").filter(|(number, _)| number.parse::<u8>().is_ok());
        let has_marker = ["- ", "* ", "|", "#"].iter().any(|marker| line.starts_with(marker));
        lines.push(Line {
            text: without_examples(item.map_or(line, |(_, item)| item)),
            is_first: previous.trim().is_empty() || item.is_some() || has_marker,
        });
    }
    lines
}

fn sentences(lines: &[Line]) -> Vec<String> {
    let mut sentences = Vec::new();
    for paragraph in lines.chunk_by(|_, next| !next.is_first) {
        let paragraph = Vec::from_iter(paragraph.iter().map(|line| line.text.as_str())).join(" ");
        let mut sentence = String::new();
        let mut is_in_code = false;
        for piece in paragraph.split_inclusive(". ") {
            sentence += piece;
            is_in_code ^= piece.matches('`').count() % 2 == 1;
            if !is_in_code {
                sentences.push(std::mem::take(&mut sentence));
            }
        }
        sentences.extend((!sentence.is_empty()).then_some(sentence));
    }
    sentences
}

/// In lower case, with English terms, and without emphasis and quotes.
fn plain(text: &str) -> String {
    QUOTES.iter().fold(with_english_terms(text.to_lowercase()), |text, quote| text.replace(quote, "")) + " "
}

fn without_examples(line: &str) -> String {
    let lower = line.to_ascii_lowercase();
    let first = EXAMPLES.iter().filter_map(|words| Some((lower.find(words)?, words.len()))).min();
    let Some((start, length)) = first else { return line.to_owned() };
    let example = &line[start + length..];
    let end = [")", ". "].iter().filter_map(|end| example.find(end)).min().unwrap_or(example.len());
    line[..start].to_owned() + &without_examples(&example[end..])
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_example_is_not_demanded() {
        let demands = Demands::of_text(
            "Keep it alive (e.g., `sleep 1d`) as `web`. Use a port such as 8080. Add `tier`.",
        );
        let words = ["sleep", "web", "8080", "tier"];
        assert_eq!(words.map(|word| demands.mention(word)), [false, true, false, true]);
        assert_eq!(demands.literals(), ["web", "tier"]);
    }

    #[test]
    fn korean_terms_count_as_english_ones() {
        let demands =
            Demands::of_text("메모리 제한을 정하고 `서비스 점검`을 출력한다. Pod는 건드리지 마세요.");
        let words = ["memory", "limit", "서비스 점검", "cpu"];
        assert_eq!(words.map(|word| demands.mention(word)), [true, true, true, false]);
        assert!(demands.limit_changes());
    }

    #[test]
    fn a_sentence_ends_with_its_item_but_not_within_code() {
        let demands =
            Demands::of_text("Run `cp . /tmp` in\n**web**. Then:\n\n- set `MODE=fast`\n- print \"Hi there\"");
        let literals = Vec::from_iter(demands.sentences().map(|sentence| sentence.literals().join(" | ")));
        assert_eq!(literals, ["cp . /tmp | web", "", "MODE=fast | MODE | fast", "Hi there"]);
    }
}
