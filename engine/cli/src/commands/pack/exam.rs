//! Warns about labs that are not suitable for an exam.

use labkit_course::{LabFolder, load_lab_by_name};
use labkit_course_files::EmbeddedFiles;
use labkit_live::readme::{Part, Readme};
use labkit_text::{Text, text};

/// Returns the reasons why a lab may not work as an exam.
pub fn warnings(lab: &LabFolder) -> Vec<Text> {
    let (name, mut warnings) = (lab.name(), Vec::new());
    let built_in = load_lab_by_name(&EmbeddedFiles::course(), name).ok().flatten();
    if built_in.is_some() {
        warnings.push(text!(
            "{name} is a built-in lab: every copy of labkit contains its checks and its solution"
        ));
    }
    for task in &lab.lab.tasks {
        let id = &task.id;
        let mut pages =
            lab.readme.iter().map(|(language, page)| Readme::new(&lab.lab, page, *language, true));
        if pages.any(|page| page.text(Part::Task(id)).is_empty()) {
            warnings.push(text!("{name}: the README has no instructions for the task {id}, and an exam does not show its checks"));
        }
        for check in task.checks.iter().filter(|check| check.live).map(|check| &check.id) {
            warnings.push(text!("{name}: {id}/{check} has `live: true`, but in an exam only the replay counts, so a correct measurement may be rejected"));
        }
    }
    warnings
}
