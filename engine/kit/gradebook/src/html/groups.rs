//! Prepares the lists with which an instructor corrects a lab: the findings, the differences from the solution, and the
//! grades that have changed.

use std::collections::BTreeMap;

use labkit_reports::report::Outcome;
use labkit_text::Text;
use serde::Serialize;

use super::students::{StudentLink, shortened_to};
use super::{Page, percent};
use crate::gradebook::Change;

/// Number of groups that are visible for a check. The others are folded.
const GROUPS_SHOWN: usize = 3;
/// Number of failed checks that are visible.
const CHECKS_SHOWN: usize = 6;
/// Number of differences from the solution that are visible.
const DIFFERENCES_SHOWN: usize = 8;
/// Maximum number of folded groups. `summary.json` has all.
const GROUPS_FOLDED_MAX: usize = 30;
/// Maximum number of the students of a group that are named.
const STUDENTS_MAX: usize = 40;
/// Maximum length of a summary, in characters.
const SUMMARY_MAX: usize = 400;

/// A list whose end is hidden until the reader unfolds it.
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
pub(super) struct Folded<T> {
    shown: Vec<T>,
    more: Vec<T>,
    /// The number of items that are not shown, including those that are cut from `more`.
    more_count: usize,
    is_cut: bool,
}

impl<T> Folded<T> {
    fn new(mut items: Vec<T>, shown_max: usize) -> Folded<T> {
        let more = items.split_off(items.len().min(shown_max));
        Folded { shown: items, more_count: more.len(), more, is_cut: false }
    }

    /// Limits the number of folded items.
    fn cut_to(mut self, folded_max: usize) -> Folded<T> {
        self.is_cut = self.more.len() > folded_max;
        self.more.truncate(folded_max);
        self
    }
}

/// A check that students have failed, grouped by what it found.
#[derive(Serialize)]
pub(super) struct FailedCheck<'a> {
    id: String,
    title: String,
    groups: Folded<Group<'a>>,
}

/// How the submissions with full marks differ from the solution.
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
pub(super) struct Differences<'a> {
    full_marks: usize,
    groups: Folded<Group<'a>>,
}

/// The students who share a finding or a difference: the data of `group.hbs`.
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct Group<'a> {
    count: usize,
    percent: u32,
    summary: String,
    students: Vec<StudentLink<'a>>,
    has_more_students: bool,
    /// The cause of the finding for the first student.
    cause: Option<String>,
}

/// A grade that differs from that of the previous run.
#[derive(Serialize)]
pub(super) struct ChangeView<'a> {
    lab: &'a str,
    student: &'a str,
    points: String,
    checks: String,
}

impl Page<'_> {
    /// Returns the failed checks of a lab, those with the most failures first.
    pub(super) fn findings(&self, lab: usize) -> Folded<FailedCheck<'_>> {
        let links = self.student_links(lab);
        let class = &self.gradebook.labs[lab].class;
        let replayed = class.submissions.iter().filter(|graded| graded.outcome == Outcome::Graded).count();
        let mut checks = Vec::new();
        for check in class.findings_beside_desk() {
            let groups = check.groups.iter().map(|group| Group {
                cause: group.first_cause.as_ref().map(|cause| self.localize(cause).to_owned()),
                ..self.group(&group.summary, &group.students, replayed, &links)
            });
            let groups = Folded::new(groups.collect(), GROUPS_SHOWN).cut_to(GROUPS_FOLDED_MAX);
            let title = self.localize(&check.title).to_owned();
            checks.push(FailedCheck { id: check.check, title, groups });
        }
        Folded::new(checks, CHECKS_SHOWN)
    }

    pub(super) fn differences(&self, lab: usize) -> Differences<'_> {
        let links = self.student_links(lab);
        let class = &self.gradebook.labs[lab].class;
        let replayed = class.submissions.iter().filter(|graded| graded.outcome == Outcome::Graded);
        let full_marks = replayed.filter(|graded| graded.points == graded.points_max).count();
        let mut groups = Vec::new();
        for difference in class.differences() {
            groups.push(self.group(&difference.summary, &difference.students, full_marks, &links));
        }
        Differences { full_marks, groups: Folded::new(groups, DIFFERENCES_SHOWN).cut_to(GROUPS_FOLDED_MAX) }
    }

    pub(super) fn change<'a>(&self, change: &'a Change) -> ChangeView<'a> {
        ChangeView {
            lab: &change.lab,
            student: &change.student,
            points: change.describe(self.language),
            checks: change.describe_checks(self.language),
        }
    }

    /// Returns the link to each student's row, by the ID in the lab's results.
    pub(super) fn student_links(&self, lab: usize) -> BTreeMap<&str, StudentLink<'_>> {
        let mut links = BTreeMap::new();
        for (number, row) in self.gradebook.rows.iter().enumerate() {
            if let Some(graded) = self.gradebook.labs[lab].submission(&row.grades[lab]) {
                links.insert(graded.student.as_str(), StudentLink::new(number, &row.student));
            }
        }
        links
    }

    /// Describes a group of `students`, out of `total`.
    fn group<'a>(
        &self,
        summary: &Text,
        students: &[String],
        total: usize,
        links: &BTreeMap<&str, StudentLink<'a>>,
    ) -> Group<'a> {
        let shown = students.iter().take(STUDENTS_MAX).filter_map(|student| links.get(student.as_str()));
        Group {
            count: students.len(),
            percent: percent(students.len() as f64, total as f64),
            summary: shortened_to(self.localize(summary), SUMMARY_MAX),
            students: shown.copied().collect(),
            has_more_students: students.len() > STUDENTS_MAX,
            cause: None,
        }
    }
}
