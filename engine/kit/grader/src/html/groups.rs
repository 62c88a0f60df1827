//! Prepares the lists with which an instructor corrects a lab: the findings, the differences from the solution, and the
//! grades that have changed.

use std::collections::BTreeMap;

use labkit_reports::groups::FindingGroup;
use labkit_reports::report::Outcome;
use labkit_text::Text;
use serde_json::{Value, json};

use super::{Page, percent, students};
use crate::gradebook::Change;

/// The number of groups that are visible for a check, of checks, and of differences. The others are folded.
const GROUPS_SHOWN: usize = 3;
const CHECKS_SHOWN: usize = 6;
const DIFFERENCES_SHOWN: usize = 8;
/// Maximum number of folded groups. `summary.json` has all.
const GROUPS_FOLDED_MAX: usize = 30;
/// Maximum number of the students of a group that are named.
const STUDENTS_MAX: usize = 40;
/// Maximum length of a summary, in characters.
const SUMMARY_MAX: usize = 400;

impl Page<'_> {
    pub(super) fn findings(&self, lab: usize) -> Value {
        let labels = self.labels(lab);
        let class = &self.gradebook.labs[lab].class;
        let graded = class.submissions.iter().filter(|graded| graded.outcome == Outcome::Graded).count();
        let group = |group: &FindingGroup| {
            let mut row = self.group(&group.summary, &group.students, graded, &labels);
            row["cause"] = json!(group.first_cause.as_ref().map(|cause| self.localize(cause)));
            row
        };
        let mut checks = Vec::new();
        for check in class.findings() {
            checks.push(json!({
                "id": check.check,
                "title": self.localize(&check.title),
                "failed": check.failed,
                "groups": folded(check.groups.iter().map(group).collect(), GROUPS_SHOWN),
            }));
        }
        let more = checks.split_off(checks.len().min(CHECKS_SHOWN));
        json!({"shown": checks, "moreCount": more.len(), "more": more})
    }

    pub(super) fn differences(&self, lab: usize) -> Value {
        let labels = self.labels(lab);
        let class = &self.gradebook.labs[lab].class;
        let replayed = class.submissions.iter().filter(|graded| graded.outcome == Outcome::Graded);
        let full_marks = replayed.filter(|graded| graded.points == graded.points_max).count();
        let groups = class.differences();
        let groups =
            groups.iter().map(|group| self.group(&group.summary, &group.students, full_marks, &labels));
        json!({"fullMarks": full_marks, "groups": folded(groups.collect(), DIFFERENCES_SHOWN)})
    }

    pub(super) fn changes(&self, changes: &[Change]) -> Vec<Value> {
        let row = |change: &Change| {
            json!({
                "lab": change.lab,
                "student": change.student,
                "points": change.describe(self.language),
                "checks": change.describe_checks(self.language),
            })
        };
        changes.iter().map(row).collect()
    }

    /// Returns the link to each student's row, by the ID in the lab's results.
    pub(super) fn labels(&self, lab: usize) -> BTreeMap<&str, Value> {
        let mut labels = BTreeMap::new();
        for (number, row) in self.gradebook.rows.iter().enumerate() {
            if let Some(graded) = self.gradebook.labs[lab].submission(&row.grades[lab]) {
                labels.insert(graded.student.as_str(), students::label(number, row));
            }
        }
        labels
    }

    fn group(
        &self,
        summary: &Text,
        students: &[String],
        whole: usize,
        labels: &BTreeMap<&str, Value>,
    ) -> Value {
        let named = students.iter().take(STUDENTS_MAX).filter_map(|student| labels.get(student.as_str()));
        json!({
            "count": students.len(),
            "percent": percent(students.len() as f64, whole as f64),
            "summary": students::shortened_to(self.localize(summary), SUMMARY_MAX),
            "students": named.collect::<Vec<_>>(),
            "hasMoreStudents": students.len() > STUDENTS_MAX,
        })
    }
}

fn folded(mut groups: Vec<Value>, shown: usize) -> Value {
    let mut more = groups.split_off(groups.len().min(shown));
    let count = more.len();
    more.truncate(GROUPS_FOLDED_MAX);
    json!({"shown": groups, "more": more, "moreCount": count, "isCut": count > GROUPS_FOLDED_MAX})
}
