//! Refuses the folders of a newer release, and tells the instructor how an upgrade has affected the grades.

use std::collections::BTreeMap;
use std::path::Path;

use labkit_grader::{Gradebook, class_folder, stamped_files};
use labkit_screen::{Failure, Screen};
use labkit_storage::files::check_release;
use labkit_text::text;
use labkit_work::Release;

use super::arguments::GradeArguments;

/// Fails if a newer release has served the class or written to the output folder.
pub fn check_folders(arguments: &GradeArguments) -> Result<(), Failure> {
    if class_folder::is_class_folder(arguments.submissions()) {
        check_release(&arguments.submissions().join(class_folder::SETTINGS))?;
    }
    let Some(out) = &arguments.out else { return Ok(()) };
    stamped_files(out).iter().try_for_each(|file| check_release(file))
}

/// Prints every lowered grade, and the file that has the same list.
pub fn print_lowered(screen: &Screen, gradebook: &Gradebook, file: Option<&Path>) {
    let lowered = gradebook.lowered();
    if lowered.is_empty() {
        return;
    }
    screen.print_error(text!("Lower than before the upgrade:"));
    for grade in lowered {
        let points = screen.localize(grade.describe(screen.language));
        screen.print_error(format!("  {}  {}  {points}", grade.lab, grade.new.student));
    }
    if let Some(file) = file.map(Path::display) {
        screen.print_error(text!("{file} has this list. The new points count. An override in the policy replaces the final score, including written answers and the late penalty."));
    }
}

/// Counts the grades that this release could not replay, by lab and release.
pub fn warn_about_kept_grades(screen: &Screen, gradebook: &Gradebook) {
    let mut counts: BTreeMap<(&str, &Release), usize> = BTreeMap::new();
    for lab in &gradebook.labs {
        for graded in lab.class.submissions.iter().filter(|graded| graded.is_from_other_release()) {
            *counts.entry((&lab.class.lab, &graded.made_with)).or_default() += 1;
        }
    }
    for ((lab, release), count) in counts {
        screen.warn(text!(
            "{lab}: some grades ({count}) are still from labkit {release}; to replay them, grade the original submissions again"
        ));
    }
}
