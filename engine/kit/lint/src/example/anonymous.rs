//! Removes a student's name from the values of a submission, such as the image `kim/web`.

use labkit_course::Submission;
use labkit_notation::submitted_files::SubmittedFile;
use regex::Regex;
use serde_json::Value;

/// A shorter name is too often another word.
const NAME_LENGTH_MIN: usize = 3;

const REPLACEMENT: &str = "student";

/// Returns a copy of the submission in which the names are replaced. Returns `None` if the submission contains none
/// of the names.
pub(crate) fn without_names(submission: &Submission, names: &[String]) -> Option<Submission> {
    let names = names.iter().filter(|name| name.chars().count() >= NAME_LENGTH_MIN);
    let names: Vec<String> = names.map(|name| regex::escape(name)).collect();
    if names.is_empty() {
        return None;
    }
    let pattern = Regex::new(&format!(r"(?i)\b(?:{})\b", names.join("|"))).ok()?;
    let mut anonymous = submission.clone();
    anonymous.answers.values_mut().for_each(|answer| replace(answer, &pattern));
    for file in anonymous.files.values_mut() {
        if let SubmittedFile::Text(text) | SubmittedFile::Elsewhere(text) = file {
            *text = pattern.replace_all(text, REPLACEMENT).into_owned();
        }
    }
    for step in &mut anonymous.steps {
        let written = serde_json::to_value(&*step).expect("a step is plain data");
        let mut replaced = written.clone();
        replace(&mut replaced, &pattern);
        if replaced != written {
            *step = serde_json::from_value(replaced).ok()?;
        }
    }
    (anonymous != *submission).then_some(anonymous)
}

/// Replaces the matches in all strings of a value. Keys stay as they are.
fn replace(value: &mut Value, pattern: &Regex) {
    match value {
        Value::String(text) => *text = pattern.replace_all(text, REPLACEMENT).into_owned(),
        Value::Array(items) => items.iter_mut().for_each(|item| replace(item, pattern)),
        Value::Object(fields) => fields.values_mut().for_each(|field| replace(field, pattern)),
        _ => {}
    }
}
