//! A finding as running text, for the fields `actual` and `expected` and for media without a layout, such as JUnit.

use labkit_text::{Text, text};

use super::terminal::more;
use super::{Fact, Finding, Subject};

impl Finding {
    /// Such as `configmap/settings: .data.TIMEOUT: "30" (wanted "30s")`. Notes and the cause have lines of their own.
    /// The student's work is left out.
    pub fn summary(&self) -> Text {
        let fact = |subject: &Subject, fact: &Fact| match &fact.wanted {
            Some(wanted) if !subject.name.en.is_empty() => {
                Some(text!("{found} (wanted {wanted})", found = fact.found.text(), wanted = wanted.text()))
            }
            _ => Some(fact.found.text()),
        };
        let omitted = (self.omitted > 0).then(|| more(self.omitted));
        let facts = joined(self.listed(fact).into_iter().chain(omitted), "; ");
        let mut first = joined(self.says.iter().chain(&self.context).cloned().chain([facts]), " ");
        if !self.places.is_empty() {
            first = text!("{actual} (see {places})", actual = first, places = self.places.join(", "));
        }
        joined([first].into_iter().chain(self.notes.iter().chain(&self.cause).cloned()), "\n")
    }

    /// Such as `configmap/settings: .data.TIMEOUT: "30s"`.
    pub fn summary_of_wanted(&self) -> Text {
        joined(self.listed(|_, fact| fact.wanted.as_ref().map(super::Datum::text)), "; ")
    }

    /// One text for each subject that has a fact with a value.
    fn listed(&self, value: impl Fn(&Subject, &Fact) -> Option<Text>) -> Vec<Text> {
        let of_subject = |subject: &Subject| {
            let labelled = |fact: &Fact| Some(joined([fact.label.clone(), value(subject, fact)?], ": "));
            let facts = joined(subject.facts.iter().filter_map(labelled), ", ");
            (!facts.en.is_empty()).then(|| joined([subject.name.clone(), facts], ": "))
        };
        self.subjects.iter().filter_map(of_subject).collect()
    }
}

fn joined(texts: impl IntoIterator<Item = Text>, separator: &str) -> Text {
    let texts: Vec<Text> = texts.into_iter().filter(|text| !text.en.is_empty()).collect();
    Text::joined(&texts, separator)
}
