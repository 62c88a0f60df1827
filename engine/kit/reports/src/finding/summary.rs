//! A finding as running text, for media without a layout, such as JUnit.

use labkit_text::{Text, text};

use super::terminal::more;
use super::{Datum, Fact, Finding, Subject};

impl Finding {
    /// Such as `configmap/settings: .data.TIMEOUT: "30" (wanted "30s")`. Notes and the cause have lines of their own.
    /// The student's work is left out.
    pub fn summary(&self) -> Text {
        let mut differences: Vec<Text> = self.subjects.iter().map(subject_summary).collect();
        if self.omitted > 0 {
            differences.push(more(self.omitted));
        }
        let mut sentences: Vec<Text> = self.says.iter().chain(&self.context).cloned().collect();
        sentences.push(joined(differences, "; "));
        let mut first_line = joined(sentences, " ");
        if !self.places.is_empty() {
            first_line =
                text!("{actual} (see {places})", actual = first_line, places = self.places.join(", "));
        }
        let mut lines = vec![first_line];
        lines.extend(self.notes.iter().chain(&self.cause).cloned());
        joined(lines, "\n")
    }

    /// Returns the value that a question wants, which the summary leaves out.
    pub fn wanted_answer(&self) -> Option<Text> {
        let answer = self.subjects.iter().find(|subject| subject.name.en.is_empty())?;
        answer.facts.first()?.wanted.as_ref().map(Datum::text)
    }

    /// Like the summary, with the value that a question wants.
    pub fn comparison(&self) -> Text {
        let actual = self.summary();
        let Some(expected) = self.wanted_answer() else { return actual };
        text!("expected {expected}; found {actual}")
    }
}

fn subject_summary(subject: &Subject) -> Text {
    let fact_summary = |fact: &Fact| joined([fact.label.clone(), found_and_wanted(subject, fact)], ": ");
    let facts = joined(subject.facts.iter().map(fact_summary), ", ");
    if facts.en.is_empty() { facts } else { joined([subject.name.clone(), facts], ": ") }
}

/// An answer to a question has no name, and only its found value is shown.
fn found_and_wanted(subject: &Subject, fact: &Fact) -> Text {
    let found = fact.found.text();
    match &fact.wanted {
        Some(wanted) if !subject.name.en.is_empty() => {
            text!("{found} (wanted {wanted})", wanted = wanted.text())
        }
        _ => found,
    }
}

fn joined(texts: impl IntoIterator<Item = Text>, separator: &str) -> Text {
    let texts: Vec<Text> = texts.into_iter().filter(|text| !text.en.is_empty()).collect();
    Text::joined(&texts, separator)
}
