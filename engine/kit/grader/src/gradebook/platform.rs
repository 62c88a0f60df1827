//! Finds a lab's assignment in the files of a learning platform, and the grades there that labkit did not give.

use std::collections::{BTreeMap, BTreeSet};

use labkit_reports::report::Platform;
use labkit_text::{Language, Text, text};

use super::{Grade, GradedLab, Status};
use crate::roster::table::parse_number;
use crate::roster::{Assignment, Receipt, Roster, Student, Worksheet, id_key};
use crate::rules::Rules;

/// What the platforms have for one lab.
pub(super) struct PlatformColumn<'a> {
    pub worksheets: Vec<&'a Worksheet>,
    assignments: Vec<&'a Assignment>,
    /// Whether an export has assignments, but none for this lab.
    is_missing: bool,
    /// The students' rows in the worksheets, by their ids.
    receipts: BTreeMap<&'a str, (&'a Receipt, Option<f64>)>,
}

impl<'a> PlatformColumn<'a> {
    pub fn of(lab: &'a GradedLab, roster: &'a Roster, rules: &Rules) -> PlatformColumn<'a> {
        let of_moodle = lab.class.submissions.iter().filter_map(|graded| {
            let source = graded.source.as_ref().filter(|source| source.platform == Some(Platform::Moodle))?;
            Some((roster.receipt_of(source).and(source.number.as_deref())?, &graded.student))
        });
        // Participant numbers are unique across the assignments of a Moodle site.
        let owners: BTreeMap<&str, &String> = of_moodle.collect();
        let is_own =
            |worksheet: &&Worksheet| worksheet.participants().any(|number| owners.contains_key(number));
        let mut worksheets: Vec<&Worksheet> = Vec::new();
        for worksheet in roster.worksheets.iter().filter(is_own) {
            // An older download would bring its comments back. The worksheets of different groups have no participant in common.
            let own: BTreeSet<&str> = worksheet.participants().collect();
            worksheets.retain(|older| !older.participants().all(|number| own.contains(number)));
            worksheets.push(worksheet);
        }
        let receipts = worksheets.iter().flat_map(|worksheet| {
            worksheet.participants().filter_map(|number| {
                let receipt = roster.receipt(number)?;
                // With hidden names, only the submission tells whose number it is.
                let listed = receipt.student.map(|index| &roster.students()[index].id);
                Some((listed.or(owners.get(number).copied())?.as_str(), (receipt, worksheet.points_max)))
            })
        });
        let title = &lab.class.title;
        let named = rules.of(&lab.class.lab).assignment.as_deref();
        let titles = title.languages().chain([Language::En]).map(|language| title.for_language(language));
        let names: Vec<&str> =
            titles.filter(|_| named.is_none()).chain(named).chain([lab.class.lab.as_str()]).collect();
        let assignments =
            roster.assignments.iter().filter(|own| names.iter().any(|name| own.is_called(name)));
        let assignments: Vec<&Assignment> = assignments.collect();
        let is_missing = assignments.is_empty() && !roster.assignments.is_empty();
        PlatformColumn { receipts: receipts.collect(), worksheets, assignments, is_missing }
    }

    pub fn assignment(&self, platform: Platform) -> Option<&'a Assignment> {
        self.assignments.iter().copied().find(|assignment| assignment.platform == platform)
    }

    pub fn receipt(&self, student: &Student) -> Option<&'a Receipt> {
        self.receipts.get(student.id.as_str()).map(|(receipt, _)| *receipt)
    }

    /// Returns a student's cell in the platform's export, with the assignment's maximum and whether the platform imports `EX`.
    fn cell(&self, student: &Student, lab: &GradedLab) -> Option<(&'a String, f64, bool)> {
        let in_worksheet = self
            .receipts
            .get(student.id.as_str())
            .and_then(|(receipt, most)| Some((receipt.grade.as_ref()?, (*most)?, false)));
        in_worksheet.or_else(|| {
            self.assignments.iter().rev().find_map(|own| {
                let most = own.points_max.unwrap_or(f64::from(lab.points_max()));
                let mut ids = [&student.id].into_iter().chain(&student.former_ids);
                Some((
                    ids.find_map(|id| own.grades.get(&id_key(id)))?,
                    most,
                    own.platform == Platform::Canvas,
                ))
            })
        })
    }

    /// Compares a grade with the platform's. An import replaces only labkit's last score and a lower earlier one. `last` is
    /// the previous run's score in percent.
    ///
    /// An export does not show whether a person or a policy for missing work has entered a zero, so the instructor decides.
    pub fn compare(
        &self,
        student: &Student,
        lab: &GradedLab,
        grade: &mut Grade,
        earlier: Option<&Grade>,
        last: Option<f64>,
        may_replace_zero: bool,
    ) {
        let Some((cell, most, can_excuse)) = self.cell(student, lab) else {
            // The downloads may have only this week's worksheet.
            if self.worksheets.is_empty() && self.assignments.is_empty() && grade.status != Status::Overridden
            {
                let kept = earlier.and_then(|earlier| earlier.kept_in_platform.clone());
                grade.kept_in_platform =
                    kept.filter(|cell| !may_replace_zero || parse_number(cell) != Some(0.0));
            }
            return;
        };
        // Canvas exports `N/A` for a student who does not have the assignment. Other words and letters are grades.
        let is_grade = !matches!(cell.as_str(), "N/A" | "-");
        let now = grade.score.map(|score| lab.percent(score));
        let lower =
            grade.earlier_percents.iter().copied().filter(|earlier| *earlier > 0.0 && Some(*earlier) < now);
        let is_zero = parse_number(cell) == Some(0.0);
        let zero = self.receipt(student).and_then(|receipt| receipt.graded.clone()).filter(|_| is_zero);
        let is_known_zero = zero.is_some() && earlier.is_some_and(|earlier| earlier.replaceable_zero == zero);
        let is_own = is_known_zero || lower.chain(now).chain(last).any(|percent| shows(cell, most, percent));
        let is_kept = match grade.status {
            Status::Overridden | Status::Pending => false,
            Status::Excused => !can_excuse && is_grade,
            _ if is_zero => !is_own && now.is_some() && !may_replace_zero,
            _ => is_grade && !is_own,
        };
        grade.kept_in_platform = is_kept.then(|| cell.clone());
        grade.replaces_zero = grade.status == Status::Graded && is_zero && !is_own && !is_kept;
        grade.replaceable_zero = zero.filter(|_| is_own || grade.replaces_zero);
    }

    /// Whether an export is from before the import of a student's `last` score: it has no grade, or an earlier score.
    pub fn lacks(&self, student: &Student, lab: &GradedLab, grade: &Grade, last: f64) -> bool {
        let has_points = self.worksheets.iter().any(|worksheet| worksheet.points_max.is_some());
        let Some((cell, most, _)) = self.cell(student, lab) else {
            return has_points || !self.assignments.is_empty();
        };
        let is_earlier = grade.earlier_percents.iter().any(|percent| shows(cell, most, *percent));
        is_earlier && grade.kept_in_platform.is_none() && !shows(cell, most, last)
    }

    pub fn warnings(&self, lab: &str) -> impl Iterator<Item = Text> {
        let scale = self.worksheets.iter().find(|worksheet| worksheet.points_max.is_none()).map(|Worksheet { file_name: file, .. }| {
            text!("{lab}: the assignment of {file} is graded with a scale, so the worksheet to import has only comments; for grades, set its grade type to points in Moodle")
        });
        let missing = self.is_missing.then(|| {
            text!("{lab}: the roster has no assignment with this lab's name or title, so the import creates one; to use an existing one, set `assignment` in the policy")
        });
        scale.into_iter().chain(missing)
    }
}

/// Whether a cell has a percentage of the maximum. The platform may show fewer decimals.
fn shows(cell: &str, points_max: f64, percent: f64) -> bool {
    let tolerance = if cell.contains(['.', ',']) { 0.06 } else { 0.51 };
    parse_number(cell).is_some_and(|points| (percent * points_max / 100.0 - points).abs() <= tolerance)
}
