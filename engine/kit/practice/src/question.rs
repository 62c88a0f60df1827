//! One question of a practice exam: its handout and its result.

use labkit_course::page::{Page, Reader};
use labkit_course::{
    Files, LabFolder, LabLock, MemoryFiles, drill_files, files_below, is_of_solutions, load_lab,
};
use labkit_live::session::load_submission;
use labkit_live::{Snapshot, grading_digest};
use labkit_notation::diagnostic::Diagnostic;
use labkit_replay::{GradeOptions, grade};
use labkit_reports::exam_attempt::ExamAttempt;
use labkit_reports::finding::Finding;
use labkit_reports::report::Verdict;
use labkit_sim::Seed;
use labkit_text::{Text, text};
use labkit_work::Journal;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

/// The place of a question in a practice exam.
#[derive(Debug, Clone, Copy, PartialEq, Deserialize, JsonSchema)]
pub struct Place {
    pub attempt: ExamAttempt,
    /// Counts from 1.
    pub number: usize,
    pub total: usize,
}

#[derive(Debug, Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct QuestionResult {
    pub points: u32,
    pub points_max: u32,
    /// The lab's own title, which the handout conceals.
    pub title: Text,
    pub misses: Vec<Miss>,
    pub explanation: Option<Text>,
}

/// A check that has failed.
#[derive(Debug, Serialize, Deserialize, JsonSchema)]
#[serde(from = "StoredMiss")]
pub struct Miss {
    pub title: Text,
    pub finding: Finding,
}

/// Up to release 0.2.0, a miss had only the text `found`.
#[derive(Deserialize, JsonSchema)]
struct StoredMiss {
    title: Text,
    found: Option<Text>,
    finding: Option<Finding>,
}

impl From<StoredMiss> for Miss {
    fn from(StoredMiss { title, found, finding }: StoredMiss) -> Miss {
        Miss { title, finding: finding.unwrap_or(Finding { says: found, ..Finding::default() }) }
    }
}

/// Returns the files of the lab in `folder` without its checks, hints and solutions.
pub fn handout(course: &dyn Files, folder: &str, place: Place) -> Result<MemoryFiles, Vec<Diagnostic>> {
    let lab = load_lab(course, folder)?;
    let drill = drill_files(course, folder)?;
    let MemoryFiles(mut files) = files_below(drill.as_ref().map_or(course, |drill| drill), folder);
    let withheld = lab.scripts_of_checks();
    files.retain(|path, _| !is_of_solutions(path) && path != LabLock::FILE && !withheld.contains(path));
    for (language, page) in &lab.readme {
        files.insert(
            language.markdown_file("README"),
            Page::parse(page).markdown_for(Reader::Exam).into_bytes(),
        );
    }
    let Place { attempt, number, total } = place;
    let mut definition: Value =
        serde_json::from_str(&lab.exam_handout(attempt.minutes)).expect("an exam handout is written as JSON");
    definition["title"] = json!(text!("Practice exam, question {number} of {total}"));
    definition["exam"]["practice"] = json!(attempt);
    files.insert("lab.yaml".to_owned(), format!("{definition:#}\n").into_bytes());
    Ok(MemoryFiles(files.into_iter().map(|(path, bytes)| (format!("{folder}/{path}"), bytes)).collect()))
}

/// Converts the work on a handout, so that the original lab can continue it.
pub fn for_review(mut journal: Journal<Snapshot>, original: &LabFolder) -> String {
    journal.snapshot.exam = None;
    journal.header.grading_digest = grading_digest(&original.lab);
    journal.to_json()
}

impl QuestionResult {
    /// Grades the `submission.yaml` in `files` with the original lab.
    pub fn of(lab: &LabFolder, files: &MemoryFiles) -> Result<QuestionResult, Vec<Diagnostic>> {
        let submission = load_submission(files, "", &lab.lab)?;
        let seed = submission.played.as_ref().map_or(1, |played| played.seed(lab.name()));
        let options = GradeOptions { seed, reveal_answers: true, ..GradeOptions::default() };
        let report = grade(lab, &submission, &options);
        let checks = report.checks().map(|(_, check)| check);
        let failed = checks.filter(|check| !check.verdict.is_good() && check.verdict != Verdict::Skipped);
        let misses = failed.map(|check| Miss { title: check.title.clone(), finding: check.finding.clone() });
        let (drawn, _) = lab.draw_variants(Seed(seed));
        Ok(QuestionResult {
            points: report.points,
            points_max: report.points_max,
            misses: misses.collect(),
            explanation: drawn.tasks.iter().find_map(|task| task.explanation.clone()),
            title: drawn.title,
        })
    }
}
