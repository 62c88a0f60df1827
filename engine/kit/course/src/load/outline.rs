//! Loads a course for a list of its labs. It reads only the fields that a list shows, and leaves the mistakes in the
//! others to the commands that use the lab.

use labkit_notation::diagnostic::Diagnostic;
use labkit_text::Language;

use super::{drills, is_plain_name, load_lab, load_labs_with, read_first_sample, reader};
use crate::course::Course;
use crate::source::{Files, join};
use crate::summary::LabSummary;

/// A lab as a list shows it.
#[derive(Debug, Clone)]
pub struct LabOutline {
    /// Path of the lab's folder in course.yaml.
    pub path: String,
    pub lab: LabSummary,
}

impl LabOutline {
    pub fn name(&self) -> &str {
        &self.lab.metadata.name
    }
}

pub fn load_outline(files: &dyn Files) -> Result<(Course, Vec<LabOutline>), Vec<Diagnostic>> {
    let for_lists = files.for_lists();
    let files = for_lists.as_deref().unwrap_or(files);
    let mut problems = Vec::new();
    let loaded = load_labs_with(files, |folder| outline(files, folder), &mut problems)?;
    if problems.is_empty() { Ok(loaded) } else { Err(problems) }
}

fn outline(files: &dyn Files, folder: &str) -> Result<LabOutline, Vec<Diagnostic>> {
    let written = reader::read_fields::<LabSummary>(files, &join(folder, "lab.yaml"), LabSummary::FIELDS);
    let mut lab = match written {
        Some(lab) if needs_no_loader(&lab) => lab,
        _ if drills::is_drill(files, folder) => LabSummary::from(&load_lab(files, folder)?.lab),
        _ => LabSummary::from(&read_first_sample(files, folder, |_| {})?.typed),
    };
    // A course numbers the built-in labs itself.
    if files.is_built_in(folder) {
        lab.metadata.number = None;
    }
    Ok(LabOutline { path: folder.to_owned(), lab })
}

/// Whether a summary has no variant to fill in, and nothing that is unsafe in a path, in a command or in a sum.
fn needs_no_loader(lab: &LabSummary) -> bool {
    let has_variant = |language| lab.title.for_language(language).contains("${");
    is_plain_name(&lab.metadata.name)
        && lab.metadata.number.as_deref().is_none_or(crate::page::is_number)
        && !lab.title.languages().chain([Language::En]).any(has_variant)
        && !lab.tasks.is_empty()
        && lab.tasks.iter().all(|task| is_plain_name(&task.id))
        && lab.checks().all(|check| is_plain_name(&check.id) && u16::try_from(check.points).is_ok())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::mode::Mode;
    use crate::source::MemoryFiles;

    const LAB: &str = "apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: doors}
title: Doors
minutes: 6
cluster: {etcd: {members: 1}}
variants: {color: {choice: [red, blue]}}
tasks:
  - id: open
    checks:
      - {id: a, points: 2, etcd: {leader: true}}
      - {id: b, points: 3, etcd: {leader: true}}
";

    /// Returns the summary of the lab after a replacement in its file.
    fn summary(from: &str, to: &str) -> Result<LabSummary, Vec<Diagnostic>> {
        let course = "{apiVersion: labkit.dev/v1, kind: Course, title: T, sessions: [{id: a, title: A, labs: [doors]}]}";
        let mut files = MemoryFiles::default();
        files.0.insert("course.yaml".to_owned(), course.as_bytes().to_vec());
        files.0.insert("doors/lab.yaml".to_owned(), LAB.replace(from, to).into_bytes());
        load_outline(&files).map(|(_, mut labs)| labs.remove(0).lab)
    }

    #[test]
    fn a_mistake_that_no_list_shows_does_not_hide_the_course() {
        let lab = summary("etcd: {leader: true}", "cel: '1 +'").unwrap();
        assert_eq!((lab.points_max(), lab.minutes, lab.mode()), (5, 6, Mode::Practice));
    }

    #[test]
    fn a_mistake_that_a_list_would_show_is_reported() {
        for (from, to) in [
            ("name: doors", "name: ../doors"),
            ("name: doors", "name: doors, number: '1; ls'"),
            ("points: 2", "points: 4294967295"),
            ("points: 2", "pints: 2"),
            ("/v1", "/v9"),
        ] {
            assert_eq!(summary(from, to).unwrap_err()[0].file, "doors/lab.yaml", "{to}");
        }
    }

    #[test]
    fn variants_and_earlier_formats_are_listed_as_they_are_loaded() {
        assert_eq!(summary("title: Doors", "title: The ${color} door").unwrap().title.en, "The red door");
        assert_eq!(summary("/v1", "/v1alpha1").unwrap(), summary("/v1", "/v1").unwrap());
    }
}
