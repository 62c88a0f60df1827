//! Edits the list of a task's checks in the text of `lab.yaml`. The checks that stay keep their spelling and their comments.

use std::ops::Range;

use labkit_api::json::Json;
use labkit_course::check_to_yaml;
use labkit_notation::document::{Document, Part};
use labkit_text::{Text, text};
use serde_json::Value;

pub(super) struct CheckList<'a> {
    lines: Vec<&'a str>,
    lab: Value,
    /// The JSON pointer of the list.
    pointer: String,
    /// The lines of each check, from its dash to the line before the next check.
    items: Vec<Range<usize>>,
    indent: usize,
}

impl<'a> CheckList<'a> {
    pub fn parse(text: &'a str, task: &str) -> Result<CheckList<'a>, Text> {
        let document = Document::parse("", text).map_err(|_| not_editable())?;
        let lab = document.value();
        let index =
            lab["tasks"].items().iter().position(|other| other["id"] == task).ok_or_else(not_editable)?;
        let pointer = format!("/tasks/{index}/checks");
        let lines: Vec<&str> = text.lines().collect();
        let line_of = |item: usize| document.problem(&format!("{pointer}/{item}"), Part::Value, "").line - 1;
        let starts: Vec<usize> = (0..lab["tasks"][index]["checks"].items().len()).map(line_of).collect();
        if !starts.iter().all(|start| lines[*start].trim_start().starts_with("- "))
            || !starts.is_sorted_by(|one, next| one < next)
        {
            return Err(not_editable());
        }
        let indent = indent_of(lines[*starts.first().ok_or_else(not_editable)?]);
        let end_of = |start: usize| {
            let inside = (start + 1..lines.len())
                .take_while(|line| lines[*line].trim().is_empty() || indent_of(lines[*line]) > indent);
            inside.filter(|line| !lines[*line].trim().is_empty()).last().unwrap_or(start) + 1
        };
        let ends = starts.iter().skip(1).copied().chain(starts.last().map(|last| end_of(*last)));
        let items = starts.iter().zip(ends).map(|(start, end)| *start..end).collect();
        Ok(CheckList { lines, lab, pointer, items, indent })
    }

    pub fn checks(&self) -> &[Value] {
        self.lab.pointer(&self.pointer).map_or(&[], Json::items)
    }

    /// Returns the text with these checks.
    pub fn with(&self, checks: &[Value]) -> Result<String, Text> {
        let joined = |lines: &[&str]| lines.iter().map(|line| format!("{line}\n")).collect::<String>();
        let mut text = joined(&self.lines[..self.items[0].start]);
        for check in checks {
            match self.checks().iter().position(|present| present == check) {
                Some(index) => text += &joined(&self.lines[self.items[index].clone()]),
                None => text += &self.item(check),
            }
        }
        // A comment between two checks may be about the second, so it outlasts the first.
        for (check, item) in self.checks().iter().zip(&self.items) {
            let is_between =
                |line: &&str| line.trim_start().starts_with('#') && indent_of(line) <= self.indent;
            if !checks.contains(check) {
                text += &joined(&Vec::from_iter(self.lines[item.clone()].iter().copied().filter(is_between)));
            }
        }
        text += &joined(&self.lines[self.items[self.items.len() - 1].end..]);
        let mut expected = self.lab.clone();
        *expected.pointer_mut(&self.pointer).expect("the list was found there") = checks.into();
        let is_exact = Document::parse("", &text).is_ok_and(|document| document.value() == expected);
        is_exact.then_some(text).ok_or_else(not_editable)
    }

    fn item(&self, check: &Value) -> String {
        let indent = " ".repeat(self.indent);
        let yaml = check_to_yaml(check);
        let lead = |index: usize| if index == 0 { "- " } else { "  " };
        yaml.lines().enumerate().map(|(index, line)| format!("{indent}{}{line}\n", lead(index))).collect()
    }
}

fn indent_of(line: &str) -> usize {
    line.len() - line.trim_start().len()
}

fn not_editable() -> Text {
    text!("labkit can edit the checks in lab.yaml only if each begins on a line of its own, with `- `")
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn the_rest_of_the_file_stays_as_it_is() {
        let text = "# Mine\ntasks:\n- id: work\n  checks:\n  - id: a\n    has:   pod/a\n  # About b\n  - {id: b,   gone: pod/b}  # Why\n\n  hints: [x]\n";
        let list = CheckList::parse(text, "work").unwrap();
        assert_eq!(list.with(list.checks()).unwrap(), text);
        let edited = list.with(&[list.checks()[1].clone(), json!({"id": "c", "runs": "pod/c"})]).unwrap();
        let checks = "  - {id: b,   gone: pod/b}  # Why\n  - id: c\n    runs: pod/c\n  # About b\n";
        assert_eq!(edited, format!("# Mine\ntasks:\n- id: work\n  checks:\n{checks}\n  hints: [x]\n"));
    }

    #[test]
    fn a_list_on_one_line_is_refused() {
        assert!(CheckList::parse("tasks:\n- {id: work, checks: [{id: a}, {id: b}]}\n", "work").is_err());
    }
}
