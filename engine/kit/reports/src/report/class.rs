//! Results of a class: one row per student, and statistics for each check.

use std::collections::{BTreeMap, BTreeSet};

use labkit_text::{Language, Text, text};
use labkit_work::Release;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use super::choice::WorkChoice;
use super::doubt::{Gains, Guess, Question, Reading, with_gains};
use super::source::Source;
use super::types::{CheckReport, ClusterReport, GapReport, Report, TaskReport, Verdict};
use super::work::Work;
use crate::copies::{self, Evidence, Finding};
use crate::markdown_text::{code, escaped};
use crate::report::Divergence;

/// Results of a class. The same lab and submissions give the same bytes.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct ClassReport {
    pub lab: String,
    pub title: Text,
    pub points_max: u32,
    /// The points for written answers, which the gradebook adds to `points_max`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub instructor_points: Option<u32>,
    /// Sorted by student id.
    pub submissions: Vec<GradedSubmission>,
    /// Students whose submission was not graded because grading was interrupted.
    pub not_reached: Vec<String>,
}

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

/// How the grading of a submission ended.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Outcome {
    /// The submission was replayed and graded.
    Graded,
    /// The submission is not valid and gets no points.
    Refused,
    /// The submission exceeded the grader's time or memory limit.
    OverLimit,
    /// The submission has a program or a script, and the sandbox is missing or broken.
    NoSandbox,
    /// The file is damaged or inaccessible on the instructor's computer.
    Unreadable,
    /// The grader itself failed. The instructor must review the error.
    EngineBug,
    /// The submission is from a newer release, so the instructor must upgrade to grade it.
    NewerRelease,
    /// The real clusters have failed.
    NoCluster,
    /// The instructor's command has not built the student's image, and nothing shows that the command works.
    NoBuild,
    /// The lab is graded on a real cluster, and only the simulation can replay the submission.
    NotPortable,
    /// The student has submitted nothing for this lab.
    Absent,
}

/// Results of one check for a class.
#[derive(Debug, Clone, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct CheckStatistics {
    /// The check as `task/check`.
    pub check: String,
    pub title: Text,
    pub passed: usize,
    pub failed: usize,
    pub skipped: usize,
}

impl CheckStatistics {
    /// Counts the verdicts of each check. Grades from another version of the lab may add checks.
    pub fn of<'a>(submissions: impl Iterator<Item = &'a GradedSubmission>) -> Vec<CheckStatistics> {
        let mut rows: Vec<CheckStatistics> = Vec::new();
        for graded in submissions {
            for (task, check) in graded.checks() {
                let id = check.qualified_id(task);
                let index = rows.iter().position(|row| row.check == id).unwrap_or(rows.len());
                if index == rows.len() {
                    let title = check.title.clone();
                    rows.push(CheckStatistics { check: id, title, passed: 0, failed: 0, skipped: 0 });
                }
                if !graded.is_pending() {
                    rows[index].count(check);
                }
            }
        }
        rows
    }

    fn count(&mut self, check: &CheckReport) {
        // A title with one student's variant would be wrong for the others.
        if self.title != check.title {
            self.title = Text::plain(&self.check);
        }
        match check.verdict {
            Verdict::Passed => self.passed += 1,
            Verdict::Failed => self.failed += 1,
            Verdict::Skipped => self.skipped += 1,
            Verdict::NotYet | Verdict::SoFar => {}
        }
    }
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

    /// The report for the student, followed by errors during grading or the reasons why there is no grade.
    pub fn to_markdown(&self, report: &Report, language: Language) -> String {
        let mut out = if self.is_pending() {
            format!("# {}\n", escaped(report.title.for_language(language)))
        } else {
            report.to_markdown(language)
        };
        for notice in self.notices() {
            out += &format!("\n{}\n", escaped(notice.for_language(language)));
        }
        if self.outcome == Outcome::Graded {
            for problem in &self.problems {
                out += &format!("\n> {}: {}\n", text!("warning").for_language(language), escaped(problem));
            }
        } else {
            out += &format!("\n## {}\n\n", self.outcome.word(language));
            for problem in &self.problems {
                out += &format!("```text\n{}\n```\n", problem.replace("```", "'''"));
            }
        }
        out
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

impl Outcome {
    /// Whether the grader could not finish. Such a submission has no points, not zero.
    pub fn is_pending(self) -> bool {
        match self {
            Outcome::OverLimit
            | Outcome::NoSandbox
            | Outcome::Unreadable
            | Outcome::EngineBug
            | Outcome::NewerRelease
            | Outcome::NoCluster
            | Outcome::NoBuild
            | Outcome::NotPortable => true,
            Outcome::Graded | Outcome::Refused | Outcome::Absent => false,
        }
    }

    /// Label for users.
    pub fn word(self, language: Language) -> String {
        let word = match self {
            Outcome::Graded => text!("graded"),
            Outcome::Refused => text!("refused"),
            Outcome::OverLimit => text!("over its limits"),
            Outcome::NoSandbox => text!("waiting for a sandbox"),
            Outcome::Unreadable => text!("unreadable file"),
            Outcome::EngineBug => text!("engine bug"),
            Outcome::NewerRelease => text!("waiting for a newer labkit"),
            Outcome::NoCluster => text!("waiting for a cluster"),
            Outcome::NoBuild => text!("waiting for a build"),
            Outcome::NotPortable => text!("needs the simulation"),
            Outcome::Absent => text!("not submitted"),
        };
        word.in_language(language)
    }
}

impl ClassReport {
    /// Statistics of each check, in the order of the lab.
    pub fn statistics(&self) -> Vec<CheckStatistics> {
        CheckStatistics::of(self.submissions.iter())
    }

    /// The real clusters that have graded the class, each with its version.
    pub fn clusters(&self) -> Vec<String> {
        let clusters = self.submissions.iter().filter_map(|graded| graded.cluster.as_ref());
        let names: BTreeSet<String> = clusters.map(ClusterReport::to_string).collect();
        names.into_iter().collect()
    }

    /// Finds the submissions that may be copies. Those of one student or one group may share a run.
    pub fn copies(&self) -> Vec<Finding> {
        let mut fingerprints = Vec::new();
        let mut authors = BTreeMap::new();
        for graded in &self.submissions {
            authors.insert(graded.student.as_str(), graded.author());
            if let Some(work) = &graded.work {
                fingerprints.push((graded.student.as_str(), &work.fingerprint));
            }
        }
        let mut findings = copies::find(&fingerprints);
        for Finding { students, evidence } in &mut findings {
            let first_author = authors[students[0].as_str()];
            if students.iter().all(|student| authors[student.as_str()] == first_author) {
                evidence.retain(|evidence| matches!(evidence, Evidence::Solution | Evidence::SeedRemoved));
            }
        }
        findings.retain(|finding| !finding.evidence.is_empty());
        findings
    }

    /// Mean of the points of the submissions that have a grade. `None` if there are none.
    pub fn mean(&self) -> Option<f64> {
        let submitted = self.submissions.iter().filter(|graded| graded.outcome != Outcome::Absent);
        let points: Vec<f64> = submitted.filter_map(GradedSubmission::earned_points).map(f64::from).collect();
        (!points.is_empty()).then(|| points.iter().sum::<f64>() / points.len() as f64)
    }

    /// Formats the results as Markdown, with a table of students and a table of checks.
    pub fn to_markdown(&self, language: Language) -> String {
        let title = escaped(self.title.for_language(language));
        let students = self.markdown_of_students(language);
        let checks = self.markdown_of_checks(language);
        let release = Release::current();
        let clusters: String = self.clusters().iter().map(|name| format!(" · {}", escaped(name))).collect();
        let copies = self.markdown_of_copies(language);
        format!("# {title}\n\n{students}\n{checks}\nlabkit {release}{clusters}\n{copies}")
    }

    fn markdown_of_students(&self, language: Language) -> String {
        let student = text!("Student").in_language(language);
        let points = text!("points", context = "column").in_language(language);
        let result = text!("Result").in_language(language);
        let mut table = format!("| {student} | {points} | {result} | |\n|---|---:|---|---|\n");
        for graded in &self.submissions {
            let name = escaped(&graded.student);
            let score = format!("{}/{}", graded.points_or_dash(), graded.points_max);
            let outcome = graded.state(language);
            table += &format!("| {name} | {score} | {outcome} | {} |\n", remarks(graded, language));
        }
        table
    }

    fn markdown_of_checks(&self, language: Language) -> String {
        let check = text!("Check").in_language(language);
        let verdicts =
            [Verdict::Passed, Verdict::Failed, Verdict::Skipped].map(|verdict| verdict.word(language));
        let mut table = format!("| {check} | {} |\n|---|---:|---:|---:|\n", verdicts.join(" | "));
        for row in self.statistics() {
            let title = escaped(row.title.for_language(language));
            table += &format!("| {title} | {} | {} | {} |\n", row.passed, row.failed, row.skipped);
        }
        table
    }

    /// Formats the section about possible copies. It is empty if there are none.
    fn markdown_of_copies(&self, language: Language) -> String {
        let findings = self.copies();
        if findings.is_empty() {
            return String::new();
        }
        let mut section = format!("\n## {}\n\n", text!("Possible copies").in_language(language));
        for Finding { students, evidence } in findings {
            let evidence: Vec<Text> = evidence.iter().map(Evidence::text).collect();
            let evidence = Text::joined(&evidence, "; ");
            section += &format!("- {}: {}\n", escaped(&students.join(", ")), evidence.for_language(language));
        }
        section
    }
}

/// Returns the last cell of a student's row in Markdown: the failed checks or the reason why there is no grade, and the
/// notes.
fn remarks(graded: &GradedSubmission, language: Language) -> String {
    let reason = if graded.outcome == Outcome::Graded {
        let failed = graded.checks().filter(|(_, check)| check.verdict == Verdict::Failed);
        let ids: Vec<String> = failed.map(|(task, check)| check.qualified_id(task)).collect();
        escaped(&ids.join(", "))
    } else {
        // A code span does not escape `|`, which would end the table cell.
        first_problem(graded).map_or_else(String::new, |line| code(line).replace('|', "\\|"))
    };
    let mut remarks = Vec::new();
    if !reason.is_empty() {
        remarks.push(reason);
    }
    remarks.extend(graded.notes(language).map(escaped));
    remarks.join("; ")
}

/// First line of the reason why there is no grade.
fn first_problem(graded: &GradedSubmission) -> Option<&str> {
    graded.problems.first()?.lines().next()
}

#[cfg(test)]
pub(super) mod tests {
    use super::*;
    use crate::finding::Fact;
    use crate::report::Visibility;

    fn in_both(en: &str, ko: &str) -> Text {
        serde_json::from_value(serde_json::json!({"en": en, "ko": ko})).unwrap()
    }

    /// Results of three students: one with full marks, one with a failed and a skipped check, and one whose submission
    /// was refused.
    pub(in crate::report) fn class() -> ClassReport {
        let check = |id: &str, points, verdict| CheckReport {
            id: id.to_owned(),
            title: serde_json::from_value(serde_json::json!({"en": format!("The {id}"), "ko": id})).unwrap(),
            points,
            points_max: 2,
            instructor_points: None,
            verdict,
            finding: crate::finding::Finding::about(
                "",
                vec![Fact::new("", Text::plain("b")).wanting(Text::plain("a"))],
            ),
            observed: Text::default(),
            localized_error: None,
            error: None,
            hint: None,
            at_ms: 0,
            evidence: Value::Null,
            unconfirmed: None,
        };
        let graded = |student: &str, outcome, verdicts: [Verdict; 2], problems: &[&str]| {
            let points = verdicts.map(|verdict| if verdict == Verdict::Passed { 2 } else { 0 });
            let checks = vec![check("key", points[0], verdicts[0]), check("name", points[1], verdicts[1])];
            let problems = problems.iter().map(|text| (*text).to_owned()).collect();
            GradedSubmission {
                outcome,
                points: points.iter().sum(),
                seed: 7,
                tasks: vec![TaskReport { id: "put".to_owned(), title: None, checks }],
                ..GradedSubmission::absent(student, 4, problems)
            }
        };
        use Verdict::{Failed, Passed, Skipped};
        ClassReport {
            lab: "tiny".to_owned(),
            title: in_both("Tiny", "작은 실습"),
            points_max: 4,
            instructor_points: None,
            submissions: vec![
                graded("=cmd|' /C calc'!A0", Outcome::Graded, [Passed, Passed], &[]),
                graded("김민수, \"민수\"", Outcome::Graded, [Failed, Skipped], &[]),
                graded("x", Outcome::Refused, [Failed, Failed], &["submission.yaml:1:1: no\n1 | x"]),
            ],
            not_reached: Vec::new(),
        }
    }

    #[test]
    fn every_format_includes_the_warnings() {
        let mut class = class();
        class.submissions[0].warnings = vec![in_both("played as <a|b>", "<a|b>로 실습함")];
        let markdown = class.to_markdown(Language::Ko);
        assert!(markdown.contains(r"| 4/4 | 채점됨 | &lt;a\|b&gt;로 실습함 |"), "{markdown}");
        assert!(class.to_csv().contains(",7,2,2,played as <a|b>\r\n"), "{}", class.to_csv());
        let junit = class.to_junit();
        assert!(junit.contains("  <system-out>played as &lt;a|b&gt;</system-out>\n</testsuite>"), "{junit}");
        class.submissions[0].problems = vec!["its script failed".to_owned()];
        assert_eq!(
            class.submissions[0].notes(Language::Ko).collect::<Vec<_>>(),
            ["its script failed", "<a|b>로 실습함"]
        );
        class.submissions[0].problems.clear();
        let gradescope = class.submissions[0].to_gradescope(Language::En, Visibility::Visible);
        assert_eq!(gradescope["output"], "warning: played as <a|b>");
        let json: Value = serde_json::from_str(&class.to_json()).unwrap();
        assert_eq!(json["submissions"][0]["warnings"][0]["ko"], "<a|b>로 실습함");
        assert!(json["submissions"][1].get("warnings").is_none(), "no warning, no field");
    }

    #[test]
    fn a_pending_grade_is_a_zero_in_no_format() {
        for outcome in [Outcome::OverLimit, Outcome::NoSandbox, Outcome::EngineBug, Outcome::NewerRelease] {
            let mut class = class();
            class.submissions[2].outcome = outcome;
            let word = outcome.word(Language::En);
            assert!(class.to_csv().contains(&format!("\nx,,4,,{word},,7,,,")), "{}", class.to_csv());
            assert!(class.to_markdown(Language::En).contains("| x | -/4 |"));
            assert!(class.to_junit().contains(r#""tiny/x" tests="1" failures="0" errors="1""#));
            assert!(class.to_json().contains(r#""isPending": true"#));
            assert_eq!(class.mean(), Some(2.0));
            assert_eq!(class.statistics()[0].failed, 1);
            let pending = &class.submissions[2];
            assert!(!pending.to_markdown(&Report::default(), Language::En).contains("points"));
            let results = pending.to_gradescope(Language::En, Visibility::Hidden);
            assert!(results.get("score").is_none() && results.get("tests").is_none(), "{results}");
        }
    }

    #[test]
    fn a_title_that_differs_between_students_is_replaced_with_the_id() {
        let mut class = class();
        class.submissions[1].tasks[0].checks[0].title = "Another key".into();
        let titles: Vec<_> = class.statistics().into_iter().map(|row| row.title.en).collect();
        assert_eq!(titles, ["put/key", "The name"]);
    }

    #[test]
    fn the_class_report_has_statistics_for_each_check() {
        let class = class();
        let counts: Vec<_> = class
            .statistics()
            .into_iter()
            .map(|row| (row.check, row.passed, row.failed, row.skipped))
            .collect();
        assert_eq!(counts, [("put/key".to_owned(), 1, 2, 0), ("put/name".to_owned(), 1, 1, 1)]);
        assert_eq!(class.mean(), Some(4.0 / 3.0));
        let json: Value = serde_json::from_str(&class.to_json()).unwrap();
        assert_eq!(json["submissions"][1]["tasks"][0]["checks"][1]["verdict"], "skipped");
        assert_eq!(json["statistics"][0]["passed"], 1);
        assert_eq!(json["submissions"][0]["seedText"], "7");
        let markdown = class.to_markdown(Language::En);
        assert!(markdown.contains("| x | 0/4 | refused | `submission.yaml:1:1: no` |"), "{markdown}");
        assert!(markdown.contains(r"| =cmd\|' /C calc'!A0 | 4/4 | graded |"), "{markdown}");
    }
}
