//! What the class server keeps of a gradebook. It has the grades, but not the reports, so it stays small for a whole term.

use std::collections::BTreeMap;
use std::io;
use std::path::Path;

use labkit_files::{Access, replace};
use labkit_reports::groups::{CheckGroups, DifferenceGroup};
use labkit_reports::report::{ClassReport, GradedSubmission};
use labkit_text::{Language, Text, text};
use serde::{Deserialize, Serialize};

use super::{
    AnswerSheet, Concern, Feedback, Grade, Gradebook, GradedLab, Marking, Remedy, Row, Status, WrittenMark,
};
use crate::result_paths::report_in_course;
use crate::stored::read_json;

pub const OVERVIEW: &str = ".overview.json";

/// The grades of a class and what needs the instructor's attention, as the class server shows them.
#[derive(Debug, Default, Serialize, Deserialize)]
pub struct Overview {
    pub labs: Vec<OverviewLab>,
    /// Each has one grade for each lab.
    pub rows: Vec<Row>,
    /// Includes those that are settled.
    pub concerns: Vec<Concern>,
    pub answers: Vec<Answer>,
    pub warnings: Vec<Text>,
}

/// A lab, with the mistakes that several students have in common.
#[derive(Debug, Serialize, Deserialize)]
pub struct OverviewLab {
    pub name: String,
    pub title: Text,
    points_of_checks: u32,
    instructor_points: Option<u32>,
    /// Whether the lab counts toward the totals.
    pub is_counted: bool,
    #[serde(default)]
    pub findings: Vec<CheckGroups>,
    /// Whether the desk groups the mistakes, so that there are no `findings`.
    #[serde(default)]
    pub has_deviations: bool,
    #[serde(default)]
    pub differences: Vec<DifferenceGroup>,
}

/// A written answer. Students who have written the same text share it.
#[derive(Debug, Serialize, Deserialize)]
pub struct Answer {
    pub lab: String,
    /// The id of the question, and its text.
    pub question: String,
    pub title: Text,
    /// Identifies the answer in an [`AnswerSheet`].
    pub key: String,
    pub text: String,
    pub points_max: u32,
    pub students: Vec<String>,
    /// The latest mark for an answer that this one has replaced, with the points that it has earned.
    #[serde(default)]
    pub earlier: Option<Marking>,
}

impl Answer {
    /// Returns its mark, as a sheet has it now.
    pub fn mark(&self, sheet: &AnswerSheet) -> WrittenMark {
        let unmarked = WrittenMark {
            question: self.question.clone(),
            key: self.key.clone(),
            points_max: self.points_max,
            ..WrittenMark::default()
        };
        sheet.updated(&self.lab, &unmarked)
    }
}

impl OverviewLab {
    fn of(lab: &GradedLab) -> OverviewLab {
        OverviewLab {
            name: lab.class.lab.clone(),
            title: lab.class.title.clone(),
            points_of_checks: lab.class.points_max,
            instructor_points: lab.class.instructor_points,
            is_counted: lab.is_due && lab.weight > 0.0,
            findings: lab.class.findings_beside_desk(),
            has_deviations: lab.class.has_deviations(),
            differences: lab.class.differences(),
        }
    }

    pub fn points_max(&self) -> u32 {
        self.points_of_checks + self.instructor_points.unwrap_or(0)
    }
}

impl Gradebook {
    /// Writes the overview into the folder of the gradebook. `warnings` are those of the run, which the gradebook
    /// does not have itself.
    pub fn write_overview(&self, out: &Path, warnings: &[Text]) -> io::Result<()> {
        let overview = Overview {
            labs: self.labs.iter().map(OverviewLab::of).collect(),
            rows: self.rows.clone(),
            concerns: self.overview_concerns(),
            answers: self.labs.iter().enumerate().flat_map(|(index, lab)| self.answers(index, lab)).collect(),
            warnings: [warnings, &self.warnings].concat(),
        };
        replace(&out.join(OVERVIEW), serde_json::to_vec(&overview)?, Access::Private)
    }

    /// Lists what the instructor should review, starting with what affects a grade.
    fn overview_concerns(&self) -> Vec<Concern> {
        let of_grades = self.grade_concerns().map(|(_, concern)| concern);
        let of_versions = self.version_concerns().map(|(_, concern)| concern);
        let mut concerns = self.question_concerns();
        concerns.extend(of_versions.chain(of_grades));
        // The class server has a page of its own for written answers.
        concerns.retain(|concern| concern.remedy != Some(Remedy::Mark));
        concerns.extend(self.labs.iter().flat_map(copies));
        concerns.sort_by_key(|concern| !concern.affects_grade);
        concerns
    }

    /// Lists the distinct written answers in a lab. `index` is the lab's position in the gradebook.
    fn answers(&self, index: usize, lab: &GradedLab) -> impl Iterator<Item = Answer> {
        let mut answers = BTreeMap::new();
        for row in &self.rows {
            let grade = &row.grades[index];
            let work = lab.submission(grade).and_then(|graded| graded.work.as_ref());
            let Some(work) = work else { continue };
            for (mark, answer) in grade.written.iter().zip(work.written.values()) {
                let shared = answers.entry((&mark.question, &mark.key)).or_insert_with(|| Answer {
                    lab: lab.class.lab.clone(),
                    question: mark.question.clone(),
                    title: answer.question.clone(),
                    key: mark.key.clone(),
                    text: answer.text.clone(),
                    points_max: mark.points_max,
                    students: Vec::new(),
                    earlier: None,
                });
                let earlier = grade.earlier_written.iter().find(|earlier| earlier.question == mark.question);
                let earlier =
                    earlier.map(|earlier| Marking { points: earlier.earned(), ..earlier.marking() });
                shared.earlier = shared.earlier.take().or(earlier);
                shared.students.push(row.student.id.clone());
            }
        }
        answers.into_values()
    }
}

/// Returns a concern for each group of submissions that may be copies.
fn copies(lab: &GradedLab) -> impl Iterator<Item = Concern> {
    lab.class.copies().into_iter().map(|finding| {
        let evidence: Vec<_> = finding.evidence.iter().map(|evidence| evidence.text()).collect();
        let reason = text!("possible copies: {evidence}", evidence = Text::joined(&evidence, "; "));
        Concern {
            lab: lab.class.lab.clone(),
            students: finding.students,
            reason,
            affects_grade: false,
            remedy: None,
        }
    })
}

impl Overview {
    /// Reads the overview in the folder of a gradebook. It is empty before the first run.
    pub fn read(out: &Path) -> io::Result<Overview> {
        Ok(read_json(&out.join(OVERVIEW))?.unwrap_or_default())
    }

    /// Explains the grade in the lab with this index. `out` is the folder of the gradebook.
    pub fn feedback(&self, out: &Path, row: &Row, index: usize, language: Language) -> io::Result<Feedback> {
        #[derive(Deserialize)]
        struct StoredReport {
            graded: GradedSubmission,
        }
        let lab = &self.labs[index];
        let grade = &row.grades[index];
        let report: Option<StoredReport> = read_json(&report_in_course(out, &lab.name, &row.student.id))?;
        let has_counted_work = !matches!(grade.status, Status::Absent | Status::NotDue);
        let mut submissions = Vec::from_iter(report.filter(|_| has_counted_work).map(|report| report.graded));
        for graded in &mut submissions {
            graded.questions.clone_from(&grade.questions);
            graded.decide(|question| question.decision.clone());
        }
        // The feedback is made from a gradebook with only this student and this lab.
        let submission = if submissions.is_empty() { None } else { Some(0) };
        let grade = Grade { submission, ..grade.clone() };
        let class = ClassReport {
            lab: lab.name.clone(),
            title: lab.title.clone(),
            points_max: lab.points_of_checks,
            instructor_points: lab.instructor_points,
            submissions,
            not_reached: Vec::new(),
        };
        let has_score = grade.score.is_some();
        let row = Row { student: row.student.clone(), grades: vec![grade], total_percent: None };
        let mut feedback = Feedback::of(&GradedLab::new(class, None), 0, &[&row], language);
        if !has_score {
            feedback.score = row.grades[0].status.word(language);
        }
        Ok(feedback)
    }
}
