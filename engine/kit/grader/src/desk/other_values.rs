//! Tells at each difference which other values the class has there, because a decision covers those too.

use std::collections::BTreeMap;

use labkit_reports::report::Work;
use labkit_text::{Text, text};

/// The rarest values are named, because the usual ones are seldom mistakes.
const VALUES_MAX: usize = 5;

/// The students who have each value of one field.
type Students = BTreeMap<Option<String>, Vec<String>>;

/// Adds a note to the findings.
pub(super) fn add_to(class: &mut [(String, Work)]) {
    let mut by_fact: BTreeMap<String, Students> = BTreeMap::new();
    for (student, work) in &*class {
        for deviation in &work.deviations {
            if let Some(value) = &deviation.value {
                by_fact
                    .entry(deviation.id.clone())
                    .or_default()
                    .entry(value.shown.clone())
                    .or_default()
                    .push(student.clone());
            }
        }
    }
    for deviation in class.iter_mut().flat_map(|(_, work)| &mut work.deviations) {
        if let Some(value) = &deviation.value {
            deviation.finding.notes.extend(note(&by_fact[&deviation.id], value.shown.as_ref()));
        }
    }
}

fn note(values: &Students, own: Option<&String>) -> Option<Text> {
    let mut others = Vec::from_iter(values.iter().filter(|(shown, _)| shown.as_ref() != own));
    others.sort_by_key(|(_, students)| students.len());
    let entry = |(shown, students): &(&Option<String>, &Vec<String>)| {
        let value =
            shown.as_ref().map_or_else(|| text!("nothing"), |shown| Text::plain(format!("\"{shown}\"")));
        let more = if students.len() > 1 { format!(" +{}", students.len() - 1) } else { String::new() };
        Text::joined([&value, &Text::plain(format!("({}{more})", students[0]))], " ")
    };
    let mut entries = Vec::from_iter(others.iter().take(VALUES_MAX).map(entry));
    if others.len() > VALUES_MAX {
        entries.push(Text::plain(format!("… (+{})", others.len() - VALUES_MAX)));
    }
    (!entries.is_empty()).then(|| text!("Others have {values}", values = Text::joined(&entries, ", ")))
}
