//! Lists the submissions that the grader has failed on, with the remedy.

use std::collections::BTreeMap;

use labkit_reports::report::Outcome;
use labkit_text::{Text, text};

use super::Gradebook;

/// Submissions for one lab that have the same pending outcome. Some of them may keep an earlier grade.
#[derive(Debug)]
pub struct Ungraded<'a> {
    pub lab: &'a str,
    pub outcome: Outcome,
    pub students: Vec<&'a str>,
    pub remedy: Text,
}

impl Gradebook {
    /// Groups the submissions that the grader has failed on by lab and outcome. A grade that an override has settled
    /// is not included.
    pub fn ungraded(&self) -> Vec<Ungraded<'_>> {
        let mut groups = BTreeMap::new();
        for (lab, row, graded) in self.unsettled() {
            let Some(outcome) = graded.failure().map(|failure| failure.outcome) else { continue };
            let Some(remedy) = remedy(outcome) else { continue };
            let lab = lab.class.lab.as_str();
            let group = groups.entry((lab, outcome)).or_insert(Ungraded {
                lab,
                outcome,
                students: Vec::new(),
                remedy,
            });
            group.students.push(&row.student.id);
        }
        groups.into_values().collect()
    }
}

/// Tells the instructor how to get a grade. Returns `None` unless the outcome is pending.
pub(super) fn remedy(outcome: Outcome) -> Option<Text> {
    Some(match outcome {
        Outcome::OverLimit => {
            text!("Grade again with a higher --time-limit or --memory, or set the points with an override.")
        }
        Outcome::NoSandbox => text!("Install or repair bubblewrap, and grade again."),
        Outcome::Unreadable => {
            text!("Correct the file's permissions or restore it from a backup, and grade again.")
        }
        Outcome::NewerRelease => text!("Upgrade labkit, and grade again."),
        Outcome::NoCluster => text!("Repair the cluster or name another one, and grade again with --resume."),
        Outcome::NoBuild => text!("Correct the command of --build, and grade again with --resume."),
        Outcome::NotPortable => {
            text!("Ask for the manifests and grade again, or set the points with an override.")
        }
        Outcome::EngineBug => {
            text!("Grade again. If the error persists, report it, and set the points with an override.")
        }
        Outcome::Graded | Outcome::Refused | Outcome::Absent => return None,
    })
}
