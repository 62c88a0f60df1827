//! A finding as running text, for the fields `actual` and `expected` and for media without a layout, such as JUnit.

use labkit_text::{Text, text};

use super::terminal::more;
use super::{Datum, Fact, Finding, Subject};

impl Finding {
    /// Such as `configmap/settings: .data.TIMEOUT: "30" (wanted "30s")`. Notes and the cause have lines of their own.
    /// The student's work is left out.
    pub fn summary(&self) -> Text {
        let mut differences = self.listed(found_and_wanted);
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

    /// Such as `configmap/settings: .data.TIMEOUT: "30s"`.
    pub fn summary_of_wanted(&self) -> Text {
        joined(self.listed(|_, fact| fact.wanted.as_ref().map(Datum::text)), "; ")
    }

    /// Returns one text for each subject that has a fact with a value.
    fn listed(&self, value_of: fn(&Subject, &Fact) -> Option<Text>) -> Vec<Text> {
        let mut texts = Vec::new();
        for subject in &self.subjects {
            let mut facts = Vec::new();
            for fact in &subject.facts {
                if let Some(value) = value_of(subject, fact) {
                    facts.push(joined([fact.label.clone(), value], ": "));
                }
            }
            let facts = joined(facts, ", ");
            if !facts.en.is_empty() {
                texts.push(joined([subject.name.clone(), facts], ": "));
            }
        }
        texts
    }
}

/// An answer to a question has no name, and only its found value is shown.
fn found_and_wanted(subject: &Subject, fact: &Fact) -> Option<Text> {
    let found = fact.found.text();
    match &fact.wanted {
        Some(wanted) if !subject.name.en.is_empty() => {
            Some(text!("{found} (wanted {wanted})", wanted = wanted.text()))
        }
        _ => Some(found),
    }
}

fn joined(texts: impl IntoIterator<Item = Text>, separator: &str) -> Text {
    let texts: Vec<Text> = texts.into_iter().filter(|text| !text.en.is_empty()).collect();
    Text::joined(&texts, separator)
}
