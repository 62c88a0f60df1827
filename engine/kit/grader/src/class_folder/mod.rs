//! The folder of a class, as the class server and `labkit grade` both read it. They share this code, so they cannot
//! disagree about who is in the class, when an exam ends, or which policy applies.
//!
//! ```text
//! class.json                the class's identity, its tokens, the times of exams and the instructor's decisions
//! roster.csv                the roster, or a link to it; further ones are roster-2.csv and so on
//! grading.yaml              the policy, or a link to it
//! marks.json                the marks by hand, and their rubrics
//! decisions.json            the answers to the grader's questions
//! teams/LAB.json            the teams of a lab
//! changes.jsonl             who has changed what
//! links.csv                 each student's link
//! gradebook/                the results that the server keeps current
//! work/KEY/student.json     a student
//! work/KEY/LAB.work.jsonl   the work in one lab, which `class_work` reads
//! ```
//!
//! - `member`: a student's identity. `enrollment`: how the members follow the roster.
//! - `exams`: who takes an exam when. `downloads`: the work, for grading. `settings`: reads `class.json`.

mod downloads;
mod enrollment;
mod exams;
mod member;
mod settings;

use std::fs;
use std::path::{Path, PathBuf};

use labkit_gradebook::MarksFile;
use labkit_notation::diagnostic::Diagnostic;
use labkit_submissions::roster::Roster;
use labkit_text::{Language, Text};

pub use downloads::enrolled;
pub use enrollment::{Enrolled, Field, follow_roster};
pub use exams::{ExamSchedule, Sitting, Window};
pub use member::{ExtraTimeChange, KEY_LENGTH, Member, Members};
pub use settings::{check_settings, read_settings};

/// The file that marks the folder of a class.
pub const SETTINGS: &str = "class.json";
pub const SETTINGS_COPY: &str = ".class.json";
pub const POLICY: &str = "grading.yaml";
/// A copy of the last policy that had no mistake.
pub const GOOD_POLICY: &str = ".grading.yaml";
pub const LINKS: &str = "links.csv";
pub const TEAMS: &str = "teams";
pub const GRADEBOOK: &str = "gradebook";
/// The folder with a folder for each student, and the file in it that names the student.
pub const WORK: &str = "work";
pub const STUDENT: &str = "student.json";
pub const STUDENT_COPY: &str = ".student.json";

pub fn is_class_folder(path: &Path) -> bool {
    path.join(SETTINGS).is_file() && path.join(WORK).is_dir()
}

/// Returns the folder of the class whose own gradebook is in `out`.
pub(crate) fn class_of_gradebook(out: &Path) -> Option<PathBuf> {
    let out = std::path::absolute(out).ok()?;
    let class = out.parent()?;
    (out.ends_with(GRADEBOOK) && is_class_folder(class)).then(|| class.to_owned())
}

/// Returns the file in which the desk stores its marks for the results in `out`.
pub(crate) fn marks_of_results(out: &Path) -> MarksFile {
    class_of_gradebook(out).map_or_else(|| MarksFile::in_results(out), |class| MarksFile::of_class(&class))
}

/// Returns the path of one of the class's rosters. `index` counts from 0.
pub fn roster_file(class: &Path, index: usize) -> PathBuf {
    class.join(if index == 0 { "roster.csv".to_owned() } else { format!("roster-{}.csv", index + 1) })
}

/// Lists the rosters, including links whose target is missing.
pub fn roster_files(class: &Path) -> Vec<PathBuf> {
    (0..).map(|index| roster_file(class, index)).take_while(|path| path.symlink_metadata().is_ok()).collect()
}

/// Reads the rosters. The result is empty if the class has none.
pub fn read_roster(class: &Path) -> Result<Roster, Vec<Diagnostic>> {
    let mut roster = Roster::default();
    for path in roster_files(class) {
        let name = shown_path(&path);
        let bytes = fs::read(&path).map_err(|error| vec![Diagnostic::unreadable(&name, &error)])?;
        roster.add(&name, &bytes)?;
    }
    Ok(roster)
}

/// Returns the file that a person would edit: the target, if the path is a link.
pub fn shown_path(path: &Path) -> String {
    let Ok(link) = fs::read_link(path) else { return path.display().to_string() };
    let target = path.with_file_name("").join(link);
    target.canonicalize().unwrap_or(target).display().to_string()
}

/// Describes the first mistakes in a file, with their lines.
pub fn describe_problems(problems: &[Diagnostic]) -> Text {
    const SHOWN_MAX: usize = 3;
    let describe = |language| {
        problems.iter().take(SHOWN_MAX).map(|problem| problem.render_plain(language)).collect::<String>()
    };
    Text::from_fn(Language::built_in(), |language| describe(language).trim_end().to_owned())
}
