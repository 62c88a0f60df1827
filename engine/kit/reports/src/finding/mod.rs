//! What a check has found, as data: the objects, their values beside the wanted ones, the cause, and where to look.
//!
//! - `datum`: one value, and how it is shortened and marked.
//! - `terminal`, `markdown`, `summary`: the renderers. That of a page is `book/theme/lab/finding.js`.
//!
//! Invariant: a [finished](Finding::finished) finding is short, and has no control characters other than the line breaks
//! of its sentences.

mod datum;
mod markdown;
mod summary;
mod terminal;
#[cfg(test)]
mod tests;

use labkit_notation::objects::ObjectRef;
use labkit_text::Text;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

pub use datum::{Datum, Literal};
pub use terminal::{Line, Role, label_columns};

const SUBJECTS_MAX: usize = 3;
const FACTS_MAX: usize = 6;

/// The most characters in a name or a label, and in a sentence.
const NAME_MAX: usize = 160;
const SENTENCE_MAX: usize = 2000;

#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct Finding {
    /// The sentence of the lab's author.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub says: Option<Text>,
    /// When and where the facts were found, if not in the student's cluster at this moment.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub context: Vec<Text>,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub subjects: Vec<Subject>,
    /// The number of further facts.
    #[serde(default, skip_serializing_if = "is_zero")]
    pub omitted: usize,
    /// Sentences that follow the facts.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub notes: Vec<Text>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub cause: Option<Text>,
    /// Lines in the student's files, such as `web.yaml:12`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub places: Vec<String>,
    /// A command that shows the facts or their cause. It changes nothing.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub command: Option<String>,
    /// The object for which `labkit why` may know the cause.
    #[serde(skip)]
    pub stuck: Option<ObjectRef>,
}

/// An object, or anything else that a check has looked at.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "FindingSubject")]
pub struct Subject {
    /// Such as `configmap/settings -n shop`. It is empty for the answer to a question.
    pub name: Text,
    pub facts: Vec<Fact>,
}

#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct Fact {
    /// A path such as `.data.TIMEOUT`, or a few words. It is empty for the subject as a whole.
    pub label: Text,
    pub found: Datum,
    /// Absent if the fact only helps to understand the others.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub wanted: Option<Datum>,
}

fn is_zero(count: &usize) -> bool {
    *count == 0
}

impl Fact {
    pub fn new(label: impl Into<Text>, found: impl Into<Datum>) -> Fact {
        Fact { label: label.into(), found: found.into(), wanted: None }
    }

    pub fn wanting(self, wanted: impl Into<Datum>) -> Fact {
        Fact { wanted: Some(wanted.into()), ..self }
    }

    fn finished(self) -> Fact {
        let (found, wanted) = datum::finished(self.found, self.wanted);
        Fact { label: one_line(&self.label), found, wanted }
    }
}

impl Finding {
    pub fn about(name: impl Into<Text>, facts: Vec<Fact>) -> Finding {
        Finding { subjects: vec![Subject { name: name.into(), facts }], ..Finding::default() }
    }

    /// A finding that consists of one sentence.
    pub fn of_note(note: impl Into<Text>) -> Finding {
        Finding { notes: vec![note.into()], ..Finding::default() }
    }

    pub fn with_command(self, command: String) -> Finding {
        Finding { command: Some(command), ..self }
    }

    /// Puts a sentence before the context.
    pub fn in_context(mut self, context: Text) -> Finding {
        self.context.insert(0, context);
        self
    }

    /// Appends another finding. Of what a finding has only once, the first is kept.
    pub fn and(mut self, other: Finding) -> Finding {
        for subject in other.subjects {
            let Some(known) = self.subjects.iter_mut().find(|known| known.name == subject.name) else {
                self.subjects.push(subject);
                continue;
            };
            for fact in subject.facts {
                if !known.facts.contains(&fact) {
                    known.facts.push(fact);
                }
            }
        }
        self.context.extend(other.context);
        self.notes.extend(other.notes);
        Finding {
            says: self.says.or(other.says),
            omitted: self.omitted + other.omitted,
            cause: self.cause.or(other.cause),
            command: self.command.or(other.command),
            stuck: self.stuck.or(other.stuck),
            ..self
        }
    }

    pub fn is_empty(&self) -> bool {
        *self == Finding::default()
    }

    pub fn facts_mut(&mut self) -> impl Iterator<Item = &mut Fact> {
        self.subjects.iter_mut().flat_map(|subject| &mut subject.facts)
    }

    pub fn sentences_mut(&mut self) -> impl Iterator<Item = &mut Text> {
        self.says.iter_mut().chain(&mut self.context).chain(&mut self.notes).chain(&mut self.cause)
    }

    /// Returns the finding as a report has it. Doing so again changes nothing.
    pub fn finished(mut self) -> Finding {
        self.subjects.retain(|subject| !subject.facts.is_empty());
        let count = |finding: &mut Finding| finding.facts_mut().count();
        let all = count(&mut self);
        self.subjects.truncate(SUBJECTS_MAX);
        for subject in &mut self.subjects {
            subject.name = one_line(&subject.name);
            subject.facts = subject.facts.drain(..).take(FACTS_MAX).map(Fact::finished).collect();
        }
        self.omitted += all - count(&mut self);
        for sentence in self.sentences_mut() {
            *sentence = with_lines(sentence);
        }
        self.places = self.places.iter().map(|place| printable(place, NAME_MAX, &[])).collect();
        // A command that had to be changed would not work.
        self.command.take_if(|command| printable(command, NAME_MAX, &[]) != *command);
        Finding { stuck: None, ..self }
    }
}

fn one_line(text: &Text) -> Text {
    text.map(|text| printable(text, NAME_MAX, &[]))
}

fn with_lines(text: &Text) -> Text {
    text.map(|text| printable(text, SENTENCE_MAX, &['\n']))
}

/// Escapes the control characters that are not `kept`, and cuts the result to a number of characters.
fn printable(text: &str, length_max: usize, kept: &[char]) -> String {
    let mut shown = String::new();
    for letter in text.chars().take(length_max + 1) {
        let changes_direction = matches!(letter, '\u{202a}'..='\u{202e}' | '\u{2066}'..='\u{2069}');
        if (letter.is_control() || changes_direction) && !kept.contains(&letter) {
            shown.extend(letter.escape_default());
        } else {
            shown.push(letter);
        }
    }
    if shown.chars().count() <= length_max {
        return shown;
    }
    shown.chars().take(length_max - 1).chain(['…']).collect()
}
