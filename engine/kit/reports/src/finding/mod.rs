//! The explanation of a failed check, as data: the values that were found and wanted, the cause, the student's own
//! work, and a command that shows the failure.
//!
//! - `datum`: one value, and how it is shortened and marked.
//! - `terminal`, `markdown`, `summary`: the renderers. That of a page is `book/theme/lab/finding.js`.
//!
//! Invariant: a [finished](Finding::finished) finding is short, and has no control characters other than the line breaks
//! of its sentences and of the student's commands.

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

const SUBJECTS_MAX: usize = 5;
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
    /// The student's own nearest work: objects with the fields that the student has written, and steps.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub work: Vec<Subject>,
    /// Lines in the student's files, such as `web.yaml:12`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub places: Vec<String>,
    /// A command that shows the facts or their cause. It changes nothing.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub command: Option<String>,
    /// The object for which `labkit why` may know the cause.
    #[serde(skip)]
    pub stuck: Option<ObjectRef>,
    /// The secret words that the student has written, which need no mask where they are found.
    #[serde(skip)]
    pub known_words: Vec<String>,
}

/// An object, or anything else that a check has looked at.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "FindingSubject")]
pub struct Subject {
    /// Such as `configmap/settings -n shop`. It is empty for the answer to a question.
    pub name: Text,
    pub facts: Vec<Fact>,
    /// The object whose fields, or whose absence, the facts state.
    #[serde(skip)]
    pub object: Option<ObjectRef>,
}

#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct Fact {
    /// A path such as `.data.TIMEOUT`, or a few words. It is empty for the subject as a whole.
    pub label: Text,
    pub found: Datum,
    /// Absent if the fact only helps to understand the others.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub wanted: Option<Datum>,
    #[serde(skip)]
    pub label_kind: LabelKind,
    /// Whether the wanted value goes without saying, as `Ready` does for a pod. It is then never hidden.
    #[serde(skip)]
    pub is_wanted_evident: bool,
}

/// What a label tells about the goal of a check.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum LabelKind {
    /// Nothing, as `ready pods`.
    #[default]
    Words,
    /// It names a field or a variable. If that does not exist, the student does not know its name yet.
    Field,
    /// It is the goal, as a permission is.
    Goal,
}

impl Subject {
    pub fn new(name: impl Into<Text>, facts: Vec<Fact>) -> Subject {
        Subject { name: name.into(), facts, object: None }
    }

    /// Whether the first fact says that the subject does not exist.
    pub fn is_missing(&self) -> bool {
        self.facts.first().is_some_and(|whole| whole.label.en.is_empty() && whole.found == Datum::Nothing)
    }
}

fn is_zero(count: &usize) -> bool {
    *count == 0
}

impl Fact {
    pub fn new(label: impl Into<Text>, found: impl Into<Datum>) -> Fact {
        Fact {
            label: label.into(),
            found: found.into(),
            wanted: None,
            label_kind: LabelKind::Words,
            is_wanted_evident: false,
        }
    }

    /// Creates a fact whose label names a field or a variable.
    pub fn of_field(label: impl Into<Text>, found: impl Into<Datum>) -> Fact {
        Fact { label_kind: LabelKind::Field, ..Fact::new(label, found) }
    }

    /// Adds a wanted value that is never hidden from the student.
    pub fn evidently_wanting(self, wanted: impl Into<Datum>) -> Fact {
        Fact { is_wanted_evident: true, ..self.wanting(wanted) }
    }

    /// Adds the wanted value.
    pub fn wanting(self, wanted: impl Into<Datum>) -> Fact {
        Fact { wanted: Some(wanted.into()), ..self }
    }

    fn finished(self) -> Fact {
        let (found, wanted) = datum::finished(self.found, self.wanted);
        Fact { wanted, ..Fact::new(one_line(&self.label), found) }
    }
}

impl Finding {
    /// Creates a finding with one subject.
    pub fn about(name: impl Into<Text>, facts: Vec<Fact>) -> Finding {
        Finding { subjects: vec![Subject::new(name, facts)], ..Finding::default() }
    }

    pub fn about_object(object: &ObjectRef, facts: Vec<Fact>) -> Finding {
        let subject = Subject { object: Some(object.clone()), ..Subject::new(object.to_string(), facts) };
        Finding { subjects: vec![subject], ..Finding::default() }
    }

    /// A finding that consists of one sentence.
    pub fn of_note(note: impl Into<Text>) -> Finding {
        Finding { notes: vec![note.into()], ..Finding::default() }
    }

    /// The finding of a check that was not evaluated. It has only the reason.
    pub fn not_evaluated(reason: Text) -> Finding {
        Finding::default().in_context(reason)
    }

    pub fn with_command(self, command: String) -> Finding {
        Finding { command: Some(command), ..self }
    }

    /// Puts a sentence before the context.
    pub fn in_context(mut self, context: Text) -> Finding {
        self.context.insert(0, context);
        self
    }

    /// Appends another finding. If both have a cause, a command or another single value, the first is kept.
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
        for note in other.notes {
            if !self.notes.contains(&note) {
                self.notes.push(note);
            }
        }
        Finding {
            says: self.says.or(other.says),
            omitted: self.omitted + other.omitted,
            cause: self.cause.or(other.cause),
            command: self.command.or(other.command),
            stuck: self.stuck.or(other.stuck),
            ..self
        }
    }

    /// Keeps what the cluster has, and removes the wanted values and the fields that it lacks.
    pub fn without_goals(mut self) -> Finding {
        for subject in &mut self.subjects {
            subject.facts.retain(|fact| fact.label.en.is_empty() || fact.found != Datum::Nothing);
        }
        self.facts_mut().for_each(|fact| fact.wanted = None);
        Finding { omitted: 0, ..self }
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

    /// Shortens and escapes the finding for a report. Doing so again changes nothing.
    pub fn finished(mut self) -> Finding {
        self.subjects.retain(|subject| !subject.facts.is_empty());
        let fact_count = self.facts_mut().count();
        self.subjects.truncate(SUBJECTS_MAX);
        for subject in &mut self.subjects {
            subject.name = one_line(&subject.name);
            subject.object = None;
            subject.facts = subject.facts.drain(..).take(FACTS_MAX).map(Fact::finished).collect();
        }
        self.omitted += fact_count - self.facts_mut().count();
        for subject in &mut self.work {
            *subject = Subject::new(
                with_lines(&subject.name),
                subject.facts.drain(..).map(Fact::finished).collect(),
            );
        }
        for sentence in self.sentences_mut() {
            *sentence = with_lines(sentence);
        }
        self.places = self.places.iter().map(|place| printable(place, NAME_MAX, &[])).collect();
        // A command that had to be changed would not work.
        self.command.take_if(|command| printable(command, NAME_MAX, &[]) != *command);
        Finding { stuck: None, known_words: Vec::new(), ..self }
    }
}

/// Escapes and shortens a name or a label.
fn one_line(text: &Text) -> Text {
    text.map(|text| printable(text, NAME_MAX, &[]))
}

/// Escapes and shortens a sentence, and keeps its line breaks.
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
