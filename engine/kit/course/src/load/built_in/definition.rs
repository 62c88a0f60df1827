//! Applies an entry of `course.yaml` to the `lab.yaml` of a built-in lab, and to its own submissions.

use std::io;

use labkit_api::json::list;
use labkit_notation::document::{suggestion, to_yaml};
use labkit_text::{Language, Text, text};
use regex::Regex;
use serde_json::{Value, json};

use super::{BuiltInCourse, definition_in, text_of};
use crate::course::LabEntry;
use crate::load::edits::{items, remove};
use crate::load::scalars::parse_lab;
use crate::load::version::version_of;
use crate::load::{Examples, load_lab_with};
use crate::source::{Files, MemoryFiles};

/// Why an entry cannot be applied.
pub(super) struct InvalidEntry {
    /// A JSON pointer within the entry, without the leading slash.
    pub field: String,
    pub message: Text,
    pub help: Text,
}

/// Checks that the `tasks` and `points` of an entry can be applied to the files of its lab.
pub(super) fn check(original: &MemoryFiles, entry: &LabEntry) -> Result<(), InvalidEntry> {
    let mut lab = definition_in(original, "");
    check_tasks(&lab, entry)?;
    let Some(points) = entry.points else { return Ok(()) };
    cut_tasks(&mut lab, entry);
    let name = entry.name();
    let count = scoring_checks(&mut lab).len();
    let stated_points = Regex::new(r"[0-9] points\b").expect("the pattern is valid");
    let message = if stated_points.is_match(&text_of(original, "README.md")) {
        text!("the instructions of {name} state its points, so they cannot be changed")
    } else if (points as usize) < count {
        text!("{name} needs at least {count} points, one for each check that earns points")
    } else {
        return Ok(());
    };
    let help = text!("to change how much the lab counts, set its `weight` in the grading policy");
    Err(InvalidEntry { field: "points".to_owned(), message, help })
}

/// Checks that the tasks of an entry are the first tasks of its lab, in their order.
fn check_tasks(lab: &Value, entry: &LabEntry) -> Result<(), InvalidEntry> {
    let name = entry.name();
    let ids: Vec<_> = list(lab, "tasks").iter().filter_map(|task| task["id"].as_str()).collect();
    if let Some(index) = entry.tasks.iter().position(|id| !ids.contains(&id.as_str())) {
        let task = &entry.tasks[index];
        let help = suggestion(task, ids.iter().copied());
        let message = text!("{name} has no task `{task}`");
        return Err(InvalidEntry { field: format!("tasks/{index}"), message, help });
    }
    if let Some(last) = ids.iter().rposition(|id| entry.tasks.iter().any(|kept| kept == id))
        && entry.tasks != ids[..=last]
    {
        let tasks = ids[..=last].join(", ");
        let message =
            text!("each task continues where the one before it ends, so only the last tasks can be left out");
        let help =
            text!("write `tasks: [{tasks}]`, or change a copy: labkit new lab NAME --from builtin:{name}");
        return Err(InvalidEntry { field: "tasks".to_owned(), message, help });
    }
    Ok(())
}

/// Whether a file or a folder belongs to the changed lab. The other right and wrong solutions need all tasks.
pub(super) fn keeps(entry: &LabEntry, path: &str) -> bool {
    entry.tasks.is_empty() || !matches!(path.split('/').next(), Some("right" | "wrong"))
}

/// Returns a file of the changed lab, other than a page.
pub(super) fn file(
    built_in: &BuiltInCourse,
    original: &MemoryFiles,
    entry: &LabEntry,
    path: &str,
) -> io::Result<Vec<u8>> {
    let changed = match path {
        _ if !keeps(entry, path) => return Err(io::ErrorKind::NotFound.into()),
        "lab.yaml" => adapted_lab(built_in, original, entry),
        "start/submission.yaml" | "solution/submission.yaml" if !entry.tasks.is_empty() => {
            let submission = parse_lab(&String::from_utf8_lossy(&original.read(path)?)).unwrap_or_default();
            cut_submission(submission, definition_in(original, ""), entry)
        }
        _ => return original.read(path),
    };
    Ok(to_yaml(&changed).into_bytes())
}

/// Returns the content of `lab.yaml` with the entry's tasks, points, title and minutes.
fn adapted_lab(built_in: &BuiltInCourse, original: &MemoryFiles, entry: &LabEntry) -> Value {
    let mut lab = definition_in(original, "");
    lab["metadata"] = json!({"name": entry.name()});
    let is_cut = cut_tasks(&mut lab, entry);
    let before = version_of(lab.clone());
    replace_numbers(&mut lab, built_in);
    if let Some(points) = entry.points {
        scale(scoring_checks(&mut lab), points);
    }
    // Penalties and some texts are part of the version, although they do not change what a student has to do.
    if version_of(lab.clone()) != before
        && !is_cut
        && let Ok(unchanged) = load_lab_with(original, "", Examples::Skip)
    {
        lab["metadata"]["version"] = json!(unchanged.version());
    }
    if let Some(title) = &entry.title {
        lab["title"] = json!(title);
    }
    if let Some(minutes) = entry.minutes {
        lab["minutes"] = json!(minutes);
    }
    lab
}

/// Replaces the numbers of labs in all texts by their titles.
pub(super) fn replace_numbers(value: &mut Value, built_in: &BuiltInCourse) {
    match value {
        Value::Array(values) => values.iter_mut().for_each(|value| replace_numbers(value, built_in)),
        Value::Object(fields) => {
            for (name, field) in fields {
                match (Language::built_in().find(|language| language.code() == name), field) {
                    (Some(language), Value::String(text)) => *text = built_in.with_titles(text, language),
                    (_, field) => replace_numbers(field, built_in),
                }
            }
        }
        _ => {}
    }
}

/// Returns the tasks that an entry leaves out.
pub(super) fn left_out<'a>(lab: &'a Value, entry: &LabEntry) -> &'a [Value] {
    if entry.tasks.is_empty() {
        return &[];
    }
    list(lab, "tasks").get(entry.tasks.len()..).unwrap_or_default()
}

/// Removes the tasks that an entry leaves out. Returns whether there were any.
fn cut_tasks(lab: &mut Value, entry: &LabEntry) -> bool {
    let is_cut = !left_out(lab, entry).is_empty();
    if is_cut {
        lab["tasks"] = json!(list(lab, "tasks")[..entry.tasks.len()]);
        remove(lab.get_mut("submission"), &["continues"]);
    }
    is_cut
}

/// Removes the steps and answers of the tasks that an entry leaves out.
fn cut_submission(mut submission: Value, mut lab: Value, entry: &LabEntry) -> Value {
    cut_tasks(&mut lab, entry);
    let is_kept =
        |step: &&Value| step["task"].as_str().is_none_or(|id| entry.tasks.iter().any(|kept| kept == id));
    submission["steps"] = list(&submission, "steps").iter().take_while(is_kept).cloned().collect();
    let checks = list(&lab, "tasks").iter().flat_map(|task| list(task, "checks"));
    let question_ids: Vec<&Value> = checks.filter_map(question_id).collect();
    if let Some(Value::Object(answers)) = submission.get_mut("answers") {
        answers.retain(|id, _| question_ids.iter().any(|question| *question == id));
    }
    remove(Some(&mut submission), &["equivalent"]);
    submission
}

/// Returns the id of a check's question. A question without an id has that of its check.
fn question_id(check: &Value) -> Option<&Value> {
    let question = check["answer"].as_object()?;
    Some(question.get("id").unwrap_or(&check["id"]))
}

/// Returns the checks that earn points.
fn scoring_checks(lab: &mut Value) -> Vec<&mut Value> {
    let checks = items(lab, "tasks").flat_map(|task| items(task, "checks"));
    checks.filter(|check| check["points"].as_u64() > Some(0)).collect()
}

/// Distributes a new total over the checks. The penalty for a wrong answer keeps its share of its check's points.
fn scale(checks: Vec<&mut Value>, total: u32) {
    let old: Vec<_> = checks.iter().map(|check| check["points"].as_u64().unwrap_or(1)).collect();
    for ((check, new), old) in checks.into_iter().zip(apportion(&old, total)).zip(&old) {
        check["points"] = json!(new);
        if let Some(penalty) = check["answer"]["penalty"].as_u64() {
            check["answer"]["penalty"] = json!((penalty * new).div_ceil(*old).min(new));
        }
    }
}

/// Divides a total in proportion to the weights, by the method of Sainte-Laguë. Each gets at least 1, and the earlier
/// one wins a tie.
fn apportion(weights: &[u64], total: u32) -> Vec<u64> {
    let mut shares = vec![1; weights.len()];
    for _ in weights.len()..total as usize {
        // Compares the quotients `weight / (2 * share + 1)` without dividing.
        let claim = |one: usize, other: usize| weights[one] * (2 * shares[other] + 1);
        if let Some(next) = (0..weights.len()).rev().max_by(|a, b| claim(*a, *b).cmp(&claim(*b, *a))) {
            shares[next] += 1;
        }
    }
    shares
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn points_keep_their_proportions_and_no_check_becomes_worthless() {
        assert_eq!(apportion(&[1, 6, 2, 3], 12), [1, 6, 2, 3]);
        assert_eq!(apportion(&[1, 6, 2, 3], 120), [10, 60, 20, 30]);
        assert_eq!(apportion(&[1, 6, 2, 3], 5), [1, 2, 1, 1]);
        assert_eq!(apportion(&[2, 2, 2], 10), [4, 3, 3]);
    }
}
