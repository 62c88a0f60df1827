//! Finds a lab's assignment in the files of a learning platform, and the grades there that labkit did not give.

use std::collections::{BTreeMap, BTreeSet};

use labkit_reports::report::Platform;
use labkit_submissions::roster::table::parse_number;
use labkit_submissions::roster::{Assignment, Receipt, Roster, Student, Worksheet, id_key};
use labkit_text::{Language, Text, text};

use super::{Grade, GradedLab, Status};
use crate::rules::Rules;

/// By how many points a platform may have rounded a grade that it shows with decimals.
const DECIMAL_TOLERANCE: f64 = 0.06;
/// By how many points it may have rounded one that it shows as a whole number.
const INTEGER_TOLERANCE: f64 = 0.51;

/// One lab's worksheets and assignments in the files that the instructor has exported from learning platforms.
pub(super) struct PlatformColumn<'a> {
    pub worksheets: Vec<&'a Worksheet>,
    assignments: Vec<&'a Assignment>,
    /// Whether an export has assignments, but none for this lab.
    is_missing: bool,
    /// The students' rows in the worksheets, by their ids.
    worksheet_rows: BTreeMap<&'a str, WorksheetRow<'a>>,
}

/// A student's row in a Moodle worksheet.
#[derive(Clone, Copy)]
struct WorksheetRow<'a> {
    receipt: &'a Receipt,
    /// `None` if the assignment is graded with a scale.
    points_max: Option<f64>,
}

/// A student's grade in a platform's export.
struct Cell<'a> {
    text: &'a str,
    /// The maximum of the assignment.
    points_max: f64,
    /// Whether the platform imports `EX`.
    can_excuse: bool,
}

impl Cell<'_> {
    /// Whether the cell has this percentage of the maximum. The platform may show fewer decimals.
    fn shows(&self, percent: f64) -> bool {
        let tolerance = if self.text.contains(['.', ',']) { DECIMAL_TOLERANCE } else { INTEGER_TOLERANCE };
        parse_number(self.text)
            .is_some_and(|points| (percent * self.points_max / 100.0 - points).abs() <= tolerance)
    }
}

impl<'a> PlatformColumn<'a> {
    pub fn of(lab: &'a GradedLab, roster: &'a Roster, rules: &Rules) -> PlatformColumn<'a> {
        let owners = participant_owners(lab, roster);
        let worksheets = worksheets_of(roster, &owners);
        let mut worksheet_rows = BTreeMap::new();
        for worksheet in &worksheets {
            for number in worksheet.participants() {
                let Some(receipt) = roster.receipt(number) else { continue };
                // With hidden names, only the submission tells whose number it is.
                let listed = receipt.student.map(|index| &roster.students()[index].id);
                if let Some(id) = listed.or(owners.get(number).copied()) {
                    worksheet_rows
                        .insert(id.as_str(), WorksheetRow { receipt, points_max: worksheet.points_max });
                }
            }
        }
        let names = assignment_names(lab, rules);
        let assignments = roster
            .assignments
            .iter()
            .filter(|assignment| names.iter().any(|name| assignment.is_called(name)));
        let assignments: Vec<&Assignment> = assignments.collect();
        let is_missing = assignments.is_empty() && !roster.assignments.is_empty();
        PlatformColumn { worksheet_rows, worksheets, assignments, is_missing }
    }

    pub fn assignment(&self, platform: Platform) -> Option<&'a Assignment> {
        self.assignments.iter().copied().find(|assignment| assignment.platform == platform)
    }

    pub fn receipt(&self, student: &Student) -> Option<&'a Receipt> {
        self.worksheet_rows.get(student.id.as_str()).map(|row| row.receipt)
    }

    /// Returns a student's cell in the platform's export. A worksheet takes precedence, and then the last export.
    fn cell(&self, student: &Student, lab: &GradedLab) -> Option<Cell<'a>> {
        if let Some(&WorksheetRow { receipt, points_max: Some(points_max) }) =
            self.worksheet_rows.get(student.id.as_str())
            && let Some(text) = &receipt.grade
        {
            return Some(Cell { text, points_max, can_excuse: false });
        }
        self.assignments.iter().rev().find_map(|assignment| {
            let mut ids = [&student.id].into_iter().chain(&student.former_ids);
            Some(Cell {
                text: ids.find_map(|id| assignment.grades.get(&id_key(id)))?,
                points_max: assignment.points_max.unwrap_or(f64::from(lab.points_max())),
                can_excuse: assignment.platform == Platform::Canvas,
            })
        })
    }

    /// Records in `grade` whether an import leaves the platform's grade as it is, or replaces a zero. An import replaces
    /// only labkit's last score and a lower earlier one. `previous_percent` is the score of the previous run.
    ///
    /// An export does not show whether a person or a policy for missing work has entered a zero, so the instructor decides.
    pub fn reconcile(
        &self,
        student: &Student,
        lab: &GradedLab,
        grade: &mut Grade,
        earlier: Option<&Grade>,
        previous_percent: Option<f64>,
        may_replace_zero: bool,
    ) {
        let Some(cell) = self.cell(student, lab) else {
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
        let is_grade = !matches!(cell.text, "N/A" | "-");
        let percent_now = grade.score.map(|score| lab.percent(score));
        let lower_percents = grade
            .earlier_percents
            .iter()
            .copied()
            .filter(|earlier| *earlier > 0.0 && Some(*earlier) < percent_now);
        let is_zero = parse_number(cell.text) == Some(0.0);
        // Moodle's time of grading tells whether this is the same zero as in the previous run.
        let zero_time = match self.receipt(student) {
            Some(receipt) if is_zero => receipt.graded.clone(),
            _ => None,
        };
        let is_known_zero =
            zero_time.is_some() && earlier.is_some_and(|earlier| earlier.replaceable_zero == zero_time);
        let is_from_labkit = is_known_zero
            || lower_percents.chain(percent_now).chain(previous_percent).any(|percent| cell.shows(percent));
        let is_kept = match grade.status {
            Status::Overridden | Status::Pending => false,
            Status::Excused => !cell.can_excuse && is_grade,
            _ if is_zero => !is_from_labkit && percent_now.is_some() && !may_replace_zero,
            _ => is_grade && !is_from_labkit,
        };
        grade.kept_in_platform = is_kept.then(|| cell.text.to_owned());
        grade.replaces_zero = grade.status == Status::Graded && is_zero && !is_from_labkit && !is_kept;
        grade.replaceable_zero = if is_from_labkit || grade.replaces_zero { zero_time } else { None };
    }

    /// Whether an export is from before the import of a student's previous score: it has no grade, or an earlier score.
    pub fn predates_import(
        &self,
        student: &Student,
        lab: &GradedLab,
        grade: &Grade,
        previous_percent: f64,
    ) -> bool {
        let has_points = self.worksheets.iter().any(|worksheet| worksheet.points_max.is_some());
        let Some(cell) = self.cell(student, lab) else {
            return has_points || !self.assignments.is_empty();
        };
        let is_earlier = grade.earlier_percents.iter().any(|percent| cell.shows(*percent));
        is_earlier && grade.kept_in_platform.is_none() && !cell.shows(previous_percent)
    }

    pub fn warnings(&self, lab: &str) -> Vec<Text> {
        let mut warnings = Vec::new();
        if let Some(worksheet) = self.worksheets.iter().find(|worksheet| worksheet.points_max.is_none()) {
            let file = &worksheet.file_name;
            warnings.push(text!("{lab}: the assignment of {file} is graded with a scale, so the worksheet to import has only comments; for grades, set its grade type to points in Moodle"));
        }
        if self.is_missing {
            warnings.push(text!("{lab}: the roster has no assignment with this lab's name or title, so the import creates one; to use an existing one, set `assignment` in the policy"));
        }
        warnings
    }
}

/// Returns the id of each student who has submitted a lab through Moodle, by participant number.
fn participant_owners<'a>(lab: &'a GradedLab, roster: &Roster) -> BTreeMap<&'a str, &'a String> {
    let mut owners = BTreeMap::new();
    for graded in &lab.class.submissions {
        if let Some(source) = &graded.source
            && source.platform == Some(Platform::Moodle)
            && roster.receipt_of(source).is_some()
            && let Some(number) = &source.number
        {
            owners.insert(number.as_str(), &graded.student);
        }
    }
    owners
}

/// Returns the newest worksheets that list any of these participants. Their numbers are unique across the
/// assignments of a Moodle site, so they identify the lab.
fn worksheets_of<'a>(roster: &'a Roster, owners: &BTreeMap<&str, &String>) -> Vec<&'a Worksheet> {
    let mut worksheets: Vec<&Worksheet> = Vec::new();
    for worksheet in &roster.worksheets {
        let numbers: BTreeSet<&str> = worksheet.participants().collect();
        if !numbers.iter().any(|number| owners.contains_key(number)) {
            continue;
        }
        // An older download would bring its comments back. The worksheets of different groups share no participant.
        worksheets.retain(|older| !older.participants().all(|number| numbers.contains(number)));
        worksheets.push(worksheet);
    }
    worksheets
}

/// Returns the names that a lab's assignment may have in a platform. One in the policy replaces the lab's titles.
fn assignment_names<'a>(lab: &'a GradedLab, rules: &'a Rules) -> Vec<&'a str> {
    let title = &lab.class.title;
    let mut names = match &rules.of(&lab.class.lab).assignment {
        Some(name) => vec![name.as_str()],
        None => {
            title.languages().chain([Language::En]).map(|language| title.for_language(language)).collect()
        }
    };
    names.push(&lab.class.lab);
    names
}
