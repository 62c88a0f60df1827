//! The comments with which an author tells labkit what a lesson does not show, such as `<!-- labkit: skip -->`.

use labkit_notation::document::suggestion;
use labkit_text::{Text, text};
use serde_json::Value;

use crate::markup::code::Code;
use crate::workshop::report::Finding;

const PREFIX: &str = "labkit:";
const WORDS: [&str; 8] = ["apply", "cluster", "continues", "fails", "file", "replace", "run", "skip"];

/// What the annotations say about the whole lesson.
#[derive(Debug, Default)]
pub(in crate::workshop) struct Settings {
    /// A merge patch for the lab's `cluster`.
    pub cluster: Option<Value>,
    pub continues: Option<Continuation>,
}

#[derive(Debug)]
pub(in crate::workshop) struct Continuation {
    pub line: usize,
    /// A link to the earlier lesson. Without one, it is the lesson before this one.
    pub page: Option<String>,
}

/// What the annotations say about a code block.
#[derive(Debug, Default)]
pub(super) struct Marks {
    pub is_skipped: bool,
    pub may_fail: bool,
    pub is_applied: bool,
    pub file: Option<String>,
}

#[derive(Default)]
pub(super) struct Annotations {
    settings: Settings,
    mistakes: Vec<Finding>,
    of_next_block: Marks,
    replacements: Vec<(String, String)>,
    /// The level of the current section's heading.
    level: usize,
    /// Blocks are skipped until a heading of this level, or of a higher one.
    skips_until: Option<usize>,
}

impl Annotations {
    /// Reads a comment, which can have an annotation on each line. Returns the commands that it adds to the page.
    pub fn read(&mut self, line: usize, comment: &str) -> Vec<Code> {
        let Some(annotations) = comment.trim_start().strip_prefix(PREFIX) else { return Vec::new() };
        let mut added = Vec::new();
        for annotation in annotations.lines().map(str::trim).filter(|annotation| !annotation.is_empty()) {
            let (word, rest) =
                annotation.split_once(' ').map_or((annotation, ""), |(word, rest)| (word, rest.trim()));
            if word == "run" && !rest.is_empty() {
                added.push(Code { language: "sh".to_owned(), text: format!("{rest}\n"), ..Code::default() });
            } else if let Err(text) = self.note(line, word, rest) {
                self.mistakes.push(Finding { line, text });
            }
        }
        added
    }

    fn note(&mut self, line: usize, word: &str, rest: &str) -> Result<(), Text> {
        match (word, rest) {
            ("skip", "") => self.of_next_block.is_skipped = true,
            ("skip", "section") => self.skips_until = self.skips_until.or(Some(self.level.max(2))),
            ("skip", "page") => self.skips_until = Some(0),
            ("fails", "") => self.of_next_block.may_fail = true,
            ("apply", "") => self.of_next_block.is_applied = true,
            ("file", name) if !name.is_empty() => self.of_next_block.file = Some(name.to_owned()),
            ("continues", page) => {
                let page = (!page.is_empty()).then(|| page.to_owned());
                self.settings.continues = Some(Continuation { line, page });
            }
            ("replace", _) if let Some((old, new)) = rest.split_once(" with ") => {
                self.replacements.push((unquoted(old).to_owned(), unquoted(new).to_owned()));
            }
            ("cluster", yaml) if let Ok(cluster @ Value::Object(_)) = serde_yaml::from_str(yaml) => {
                self.settings.cluster = Some(cluster);
            }
            _ if WORDS.contains(&word) => {
                return Err(text!("the annotation `{word}` is written as: {form}", form = form_of(word)));
            }
            _ => {
                return Err(text!("there is no annotation `{word}`; {help}", help = suggestion(word, WORDS)));
            }
        }
        Ok(())
    }

    pub fn begin_section(&mut self, level: usize) {
        self.level = level;
        self.skips_until.take_if(|skipped| level <= *skipped);
    }

    /// Applies the replacements to a code block, and returns its marks.
    pub fn of_block(&mut self, code: &mut Code) -> Marks {
        for (index, (old, new)) in self.replacements.iter().enumerate() {
            let is_outdated = self.replacements[index + 1..].iter().any(|(later, _)| later == old);
            if !is_outdated && !old.is_empty() {
                code.text = code.text.replace(old, new);
            }
        }
        let marks = std::mem::take(&mut self.of_next_block);
        Marks { is_skipped: marks.is_skipped || self.skips_until.is_some(), ..marks }
    }

    /// Returns the settings, and the mistakes in the annotations.
    pub fn finish(self) -> (Settings, Vec<Finding>) {
        (self.settings, self.mistakes)
    }
}

fn unquoted(text: &str) -> &str {
    let text = text.trim();
    text.strip_prefix('`').and_then(|text| text.strip_suffix('`')).unwrap_or(text)
}

fn form_of(word: &str) -> &str {
    match word {
        "cluster" => "cluster {nodes: {count: 3}}",
        "file" => "file NAME",
        "replace" => "replace OLD with NEW",
        "run" => "run COMMAND",
        "skip" => "skip, skip section, skip page",
        word => word,
    }
}
