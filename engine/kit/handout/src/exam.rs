//! Chooses the exam of a course, and warns about labs that are not suitable for one.

use labkit_course::{Course, Files, LabEntry, LabFolder, load_lab_by_name};
use labkit_live::readme::{Folds, Part, Readme};
use labkit_text::{Text, text};

use crate::error::HandoutError;

/// Returns the reasons why a lab may not work as an exam.
pub fn exam_warnings(lab: &LabFolder, built_in_course: &dyn Files) -> Vec<Text> {
    let name = lab.name();
    let mut warnings = Vec::new();
    let built_in = load_lab_by_name(built_in_course, name).ok().flatten();
    if built_in.is_some() {
        warnings.push(text!(
            "{name} is a built-in lab: every copy of labkit contains its checks and its solution"
        ));
    }
    for task in &lab.lab.tasks {
        let id = &task.id;
        let mut pages =
            lab.readme.iter().map(|(language, page)| Readme::new(&lab.lab, page, *language, Folds::Open));
        if pages.any(|page| page.text(Part::Task(id)).is_empty()) {
            warnings.push(text!("{name}: the README has no instructions for the task {id}, and an exam does not show its checks"));
        }
        for check in task.checks.iter().filter(|check| check.live).map(|check| &check.id) {
            warnings.push(text!("{name}: {id}/{check} has `live: true`, but in an exam only the replay counts, so a correct measurement may be rejected"));
        }
    }
    warnings
}

/// Returns the name of the lab that the course marks as an exam, if any. Fails if there are several, because a midterm's
/// handout must not contain the final.
pub fn only_exam(course: &Course) -> Result<Option<String>, HandoutError> {
    let mut exams: Vec<_> = names(course).map(str::to_owned).collect();
    if exams.len() > 1 {
        return Err(HandoutError::SeveralExams(exams));
    }
    Ok(exams.pop())
}

fn names(course: &Course) -> impl Iterator<Item = &str> {
    course.entries().filter(|entry| entry.exam).map(LabEntry::name)
}

/// Fails for an exam handout, in which every submission would earn 0 points.
pub fn require_checks(lab: &LabFolder) -> Result<(), HandoutError> {
    if lab.lab.mode().shows_results() {
        return Ok(());
    }
    Err(HandoutError::NoChecks { lab: lab.name().to_owned() })
}

/// Like [`require_checks`], and also fails for a copy without the hidden checks, in which every grade would be incomplete.
pub fn require_all_checks(lab: &LabFolder) -> Result<(), HandoutError> {
    if lab.lab.withheld_checks().is_some() {
        return Err(HandoutError::WithheldChecks { lab: lab.name().to_owned() });
    }
    require_checks(lab)
}
