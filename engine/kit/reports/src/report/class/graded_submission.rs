//! The result of one student: the points, the reasons why there are none, and the instructor's decisions.

use labkit_text::{Language, Text, text};
use labkit_work::Release;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use super::Outcome;
use crate::report::Divergence;
use crate::report::choice::WorkChoice;
use crate::report::doubt::{Gains, Guess, Question, Reading, with_gains};
use crate::report::source::Source;
use crate::report::types::{CheckReport, ClusterReport, GapReport, Report, TaskReport};
use crate::report::work::Work;

/// Result of a student's submission.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct GradedSubmission {
    pub student: String,
    /// `None` if the download has nothing but a folder or file named after `student`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub source: Option<Source>,
    pub outcome: Outcome,
    /// The release that graded the submission.
    #[serde(default = "Release::unstamped")]
    pub made_with: Release,
    /// The real cluster on which the submission was graded. There is none in the simulation.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub cluster: Option<ClusterReport>,
    /// The student's points with another release, if they were higher.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub lowered_from: Option<EarlierPoints>,
    /// A later replay, or that of another version, which has failed. This grade stays.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub failed_replay: Option<FailedReplay>,
    /// The digest of the lab that the submission was graded with, once the grade is in the results of a lab.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub lab_digest: Option<String>,
    /// Whether the lab has changed since, and the submission could not be graded again.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_outdated: bool,
    /// Identifies the work that counts, so that a decision about it lapses if it changes.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub work_digest: String,
    /// Whether the work has changed since the time in `source` was reported.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_time_outdated: bool,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub questions: Vec<Question>,
    /// Stored for later runs, because the copy of the submission has names and programs only as they were read.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub guesses: Vec<Guess>,
    /// The points of the replay, if a decision has changed `points`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub points_of_replay: Option<u32>,
    /// Not a grade while it [is pending](GradedSubmission::is_pending).
    pub points: u32,
    pub points_max: u32,
    /// The points with the variants that the student worked on, if the grade is for others and they earn more.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub points_as_played: Option<u32>,
    /// Seed of the variants, and of the random events that the submission does not record.
    pub seed: u64,
    /// Points for answers that were compared with values reported by the student's own run.
    pub self_reported: u32,
    /// The reasons why there is no grade, or the errors during grading.
    pub problems: Vec<String>,
    /// Warnings from the report, and the gaps that may have earned points. They do not affect the points.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub warnings: Vec<Text>,
    /// The first step whose result in the replay differs from that in the live run.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub divergence: Option<Divergence>,
    /// `None` if the submission has no history.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub choice: Option<WorkChoice>,
    pub tasks: Vec<TaskReport>,
    /// `None` if the submission was not replayed, or was graded by an older version.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub work: Option<Work>,
}

/// The points that another release has awarded.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct EarlierPoints {
    pub points: u32,
    pub points_max: u32,
    pub made_with: Release,
    /// Whether the student's files have changed since, which may explain the difference.
    pub has_submission_changed: bool,
    pub has_lab_changed: bool,
}

/// A replay that has not produced a grade.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub struct FailedReplay {
    pub outcome: Outcome,
    /// The first line of the reason.
    pub problem: String,
}

impl GradedSubmission {
    /// Summarizes a report.
    pub fn of(report: &Report, outcome: Outcome, problems: Vec<String>) -> GradedSubmission {
        let outcome = if report.bugs.is_empty() { outcome } else { Outcome::EngineBug };
        let without_evidence = |check: &CheckReport| CheckReport { evidence: Value::Null, ..check.clone() };
        let task = |task: &TaskReport| TaskReport {
            id: task.id.clone(),
            title: task.title.clone(),
            checks: task.checks.iter().map(without_evidence).collect(),
        };
        let self_reported = report.checks().filter(|(_, check)| check.is_self_reported());
        GradedSubmission {
            student: report.submission.clone(),
            source: None,
            outcome,
            made_with: Release::current(),
            cluster: report.cluster.clone(),
            lowered_from: None,
            failed_replay: None,
            lab_digest: None,
            is_outdated: false,
            work_digest: String::new(),
            is_time_outdated: false,
            questions: Vec::new(),
            guesses: Vec::new(),
            points_of_replay: None,
            points: report.points,
            points_max: report.points_max,
            points_as_played: None,
            seed: report.seed,
            self_reported: self_reported.map(|(_, check)| check.points).sum(),
            problems: problems.into_iter().chain(report.bugs.iter().cloned()).collect(),
            warnings: report.warnings.iter().cloned().chain(gap_warnings(&report.gaps)).collect(),
            divergence: report.divergence.clone(),
            choice: None,
            tasks: report.tasks.iter().map(task).collect(),
            work: None,
        }
    }

    /// The row of a student who has submitted nothing.
    pub fn absent(student: &str, points_max: u32, problems: Vec<String>) -> GradedSubmission {
        let report = Report { submission: student.to_owned(), points_max, ..Report::default() };
        GradedSubmission::of(&report, Outcome::Absent, problems)
    }

    /// Identifies the student or the group in the download. One student may have several files in it.
    pub fn author(&self) -> (&str, Option<&str>) {
        match &self.source {
            Some(Source { group: Some(group), .. }) => (group, None),
            Some(source) => (&source.name, source.number.as_deref()),
            None => (&self.student, None),
        }
    }

    /// Whether the grade was kept from another release or build, without a new replay.
    pub fn is_from_other_release(&self) -> bool {
        self.outcome != Outcome::Absent && !self.made_with.is_current()
    }

    /// Whether the student has sent any work, even if all of it arrived after an exam.
    pub fn has_work(&self) -> bool {
        self.outcome != Outcome::Absent || self.choice.is_some()
    }

    pub fn has_open_question(&self) -> bool {
        self.questions.iter().any(Question::is_open)
    }

    /// Whether the grader has failed, or the instructor has a question to decide.
    pub fn is_pending(&self) -> bool {
        self.outcome.is_pending() || self.has_open_question()
    }

    /// The points, or `None` while the grade is pending.
    pub fn earned_points(&self) -> Option<u32> {
        (!self.is_pending()).then_some(self.points)
    }

    /// Gives each question the decision that is stored under its id, and sets the points that follow from them.
    pub fn decide(&mut self, decision_of: impl Fn(&Question) -> Option<String>) {
        let mut gains = Gains::new();
        for question in &mut self.questions {
            question.decision = decision_of(question);
            // Two readings that are about one check must not both change its points.
            gains.extend(question.decided().into_iter().flat_map(|reading| reading.gains.clone()));
        }
        let replayed = self.points_of_replay.unwrap_or(self.points);
        self.points = with_gains(replayed, &gains).min(self.points_max);
        self.points_of_replay = Some(replayed).filter(|replayed| *replayed != self.points);
    }

    /// The label of the outcome, or of the wait for a decision.
    pub fn state(&self, language: Language) -> String {
        if self.has_open_question() {
            return text!("waiting for a decision").in_language(language);
        }
        self.outcome.word(language)
    }

    /// Tells a student why there is no grade yet, or what the instructor has decided.
    pub fn notices(&self) -> Vec<Text> {
        if self.outcome.is_pending() {
            return vec![text!("This submission has no score yet. Your instructor must grade it again.")];
        }
        self.notices_about(&self.questions)
    }

    /// Like [`GradedSubmission::notices`], for the questions of a gradebook, which also asks about times.
    pub fn notices_about(&self, questions: &[Question]) -> Vec<Text> {
        if questions.iter().any(Question::is_open) {
            return vec![text!(
                "This submission has no score yet. It waits for a decision by your instructor."
            )];
        }
        let decided = questions.iter().filter_map(Question::decided);
        let mut notices: Vec<Text> = decided.map(Reading::notice).collect();
        if self.points_of_replay.is_some() {
            notices.push(text!(
                "With that, the work earns {points}/{most}.",
                points = self.points,
                most = self.points_max
            ));
        }
        notices
    }

    /// Formats the points for a table, with a dash while the grade is pending.
    pub fn points_or_dash(&self) -> String {
        self.earned_points().map_or_else(|| "-".to_owned(), |points| points.to_string())
    }

    /// Why the latest replay has not produced a grade. `None` if it has.
    pub fn failure(&self) -> Option<FailedReplay> {
        if self.outcome == Outcome::Graded || self.outcome == Outcome::Absent {
            return self.failed_replay.clone();
        }
        let problem = first_problem(self).unwrap_or_default().to_owned();
        Some(FailedReplay { outcome: self.outcome, problem })
    }

    /// Whether the next run must replay the submission, even if an earlier grade stays.
    pub fn needs_retry(&self) -> bool {
        self.failure().is_some_and(|failure| failure.outcome.is_pending())
    }

    /// Whether the platform has marked the submission as late.
    pub fn is_marked_late(&self) -> bool {
        self.source.as_ref().is_some_and(|source| source.late)
    }

    /// All checks, each with the id of its task.
    pub fn checks(&self) -> impl Iterator<Item = (&str, &CheckReport)> {
        self.tasks.iter().flat_map(|task| task.checks.iter().map(|check| (task.id.as_str(), check)))
    }

    /// Notes on the score: errors during grading, and warnings.
    pub fn notes(&self, language: Language) -> impl Iterator<Item = &str> {
        let problems = if self.outcome == Outcome::Graded { self.problems.as_slice() } else { &[] };
        let warnings = self.warnings.iter().map(move |warning| warning.for_language(language));
        problems.iter().map(String::as_str).chain(warnings)
    }
}

/// The gaps that may have earned points. In homework, nearly every pod has a stand-in and an image from a registry. These
/// get one sentence that is the same for all students, and the report has the details.
fn gap_warnings(gaps: &[GapReport]) -> Vec<Text> {
    let (usual, others): (Vec<&GapReport>, Vec<&GapReport>) =
        gaps.iter().filter(|gap| gap.hides_failure).partition(|gap| gap.is_stand_in || gap.is_offline);
    let mut warnings: Vec<Text> = others.into_iter().map(|gap| gap.text.clone()).collect();
    if !usual.is_empty() {
        warnings.push(text!(
            "some images or servers are not simulated, and are assumed to work; the report lists them"
        ));
    }
    warnings
}

/// First line of the reason why there is no grade.
pub(super) fn first_problem(graded: &GradedSubmission) -> Option<&str> {
    graded.problems.first()?.lines().next()
}
