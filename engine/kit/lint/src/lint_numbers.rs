//! Finds the labs of a course that do not get the number that they ask for.

use labkit_course::LoadedCourse;
use labkit_text::{Text, text};

/// Returns a warning for each such lab.
pub fn lint_numbers(loaded: &LoadedCourse) -> Vec<Text> {
    let numbers = loaded.numbers();
    let mut warnings = Vec::new();
    for entry in loaded.course.entries() {
        let Some(lab) = loaded.labs.get(&entry.lab) else { continue };
        let number = &numbers[&entry.lab];
        let stated = entry.number.as_ref().or(lab.lab.metadata.number.as_ref());
        if let Some(stated) = stated.filter(|stated| *stated != number) {
            let name = lab.name();
            warnings.push(text!("{name} is shown as {number}, because another lab has the number {stated}; remove or change its `number`"));
        }
    }
    warnings
}
