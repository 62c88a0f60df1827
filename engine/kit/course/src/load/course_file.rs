//! Adds a lab to `course.yaml`. The file is edited as text, so that its comments and its layout stay.

use std::ops::Range;

use labkit_notation::document::{Document, Part, to_flow_yaml};
use serde_json::{Value, json};

use super::earlier;
use crate::course::{Course, LabEntry};

/// A `course.yaml` to which a lab was added.
#[derive(Debug, PartialEq, Eq)]
pub struct EditedCourse {
    pub text: String,
    /// The id of the session that has the new lab.
    pub session: String,
}

/// Adds a lab to the text of `course.yaml`. It goes into the last session with a lab in the same parent
/// folder, else into the last one with labs. Returns `None` if the file is not a valid course, or has a lab of this
/// name.
pub fn add_lab_to_course(text: &str, new: &LabEntry) -> Option<EditedCourse> {
    let (mark, text) = text.strip_prefix('\u{feff}').map_or(("", text), |text| ("\u{feff}", text));
    let document = Document::parse("course.yaml", text).ok()?;
    let mut expected = document.value();
    let Course { sessions, .. } = earlier::deserialize(expected.clone()).ok()?;
    let (parent, name) = parent_and_name(&new.lab);
    if sessions.iter().flat_map(|session| &session.labs).any(|entry| entry.name() == name) {
        return None;
    }
    let is_beside = |entry: &LabEntry| entry.built_in().is_none() && parent_and_name(&entry.lab).0 == parent;
    let beside = sessions.iter().rposition(|session| session.labs.iter().any(is_beside));
    let index = beside.or(sessions.iter().rposition(|session| !session.labs.is_empty()))?;
    let last = sessions[index].labs.len().checked_sub(1)?;
    let last = document.locate(&format!("/sessions/{index}/labs/{last}"), Part::Value);
    expected["sessions"][index]["labs"].as_array_mut()?.push(json!(new));

    let edited = append_item(text, last, &to_flow_yaml(&json!(new)), &expected)?;
    Some(EditedCourse { text: format!("{mark}{edited}"), session: sessions[index].id.clone() })
}

/// Adds an item to the YAML list whose `last` item is at these bytes. That item may be a mapping, so each place at which it
/// could end is tried, until the text has the `expected` content.
fn append_item(text: &str, last: Range<usize>, item: &str, expected: &Value) -> Option<String> {
    let line_start = text[..last.start].rsplit('\n').next()?;
    let rest = &text[last.start..];
    let mut ends = Vec::new();
    let separator = if line_start.trim() == "-" {
        ends.extend(rest.match_indices(['\r', '\n']).map(|(end, _)| last.start + end));
        ends.push(text.len());
        let line_end = if text.contains('\r') { "\r\n" } else { "\n" };
        format!("{line_end}{line_start}")
    } else {
        ends.push(last.end);
        ends.extend(rest.match_indices('}').map(|(end, _)| last.start + end + 1));
        ", ".to_owned()
    };

    for end in ends {
        let (before, after) = text.split_at(end);
        let edited = format!("{before}{separator}{item}{after}");
        if Document::parse("", &edited).is_ok_and(|document| document.value() == *expected) {
            return Some(edited);
        }
    }
    None
}

fn parent_and_name(folder: &str) -> (&str, &str) {
    folder.rsplit_once('/').unwrap_or(("", folder))
}

#[cfg(test)]
mod tests {
    use super::*;

    /// `sessions` has `@` at the place of the new lab.
    #[track_caller]
    fn check(sessions: &str, folder: &str, expected: Option<(&str, &str)>) {
        let course =
            format!("\u{feff}apiVersion: labkit.dev/v1\nkind: Course\ntitle: 강의\nsessions:\n{sessions}");
        let expected = expected.map(|(added, session)| EditedCourse {
            text: course.replace('@', added),
            session: session.to_owned(),
        });
        assert_eq!(add_lab_to_course(&course.replace('@', ""), &LabEntry::new(folder)), expected);
    }

    #[test]
    fn a_lab_is_added_in_the_style_of_the_list() {
        check("- {id: a, title: A, labs: [one@ ]} # first\n", "two", Some((", {lab: two}", "a")));
        check("- {id: a, title: A, labs: ['one'@]}\n", "2", Some((", {lab: \"2\"}", "a")));
        check("- id: a\n  title: A\n  labs:\n    - one # first@\n", "two", Some(("\n    - {lab: two}", "a")));
        check("- id: a\r\n  title: A\r\n  labs:\r\n  - one@", "two", Some(("\r\n  - {lab: two}", "a")));
        check(
            "- {id: a, title: A, labs: [{lab: builtin:x, title: {en: X}}@]}",
            "two",
            Some((", {lab: two}", "a")),
        );
        check(
            "- id: a\n  labs:\n  - lab: x\n    exam: true@\n  title: A\n",
            "two",
            Some(("\n  - {lab: two}", "a")),
        );
    }

    #[test]
    fn a_lab_joins_the_session_of_its_neighbours() {
        check(
            "- {id: a, title: A, labs: [a/x@]}\n- {id: b, title: B, labs: [b/y]}",
            "a/z",
            Some((", {lab: a/z}", "a")),
        );
        check(
            "- {id: a, title: A, labs: [a/x]}\n- {id: b, title: B, labs: [b/y@]}",
            "c/z",
            Some((", {lab: c/z}", "b")),
        );
        check("- {id: a, title: A, labs: [a/x]}", "b/x", None);
        check("- {id: a, labs: [", "x", None);
    }
}
