//! The content of a report. It is plain data, which `labkit grade` writes as JSON.

use std::collections::BTreeSet;

use labkit_cluster::TimelineEntry;
use labkit_text::{Language, Text, text};
use labkit_work::Release;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use super::divergence::Divergence;
use crate::finding::Finding;
use crate::withheld_checks::WithheldChecks;

/// The result of grading a submission, or the current state of a live lab.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Report {
    pub lab: String,
    pub title: Text,
    pub seed: u64,
    /// Name of the submission: `solution`, `start`, `wrong/...` or a student's name.
    pub submission: String,
    pub points: u32,
    pub points_max: u32,
    /// The checks that the students' copy of the lab lacks. They are not a part of `points_max`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub withheld_checks: Option<WithheldChecks>,
    pub tasks: Vec<TaskReport>,
    pub steps: Vec<StepReport>,
    pub faults: Vec<FaultReport>,
    /// The real cluster on which the run took place. There is none in the simulation.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub cluster: Option<ClusterReport>,
    /// Duration of the run: in virtual time, or in real time on a real cluster.
    pub virtual_ms: u64,
    /// Errors of the engine or the lab. A report with errors never counts as passed.
    pub bugs: Vec<String>,
    /// Information about the points, for the instructor and the student. Warnings do not affect the points.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub warnings: Vec<Text>,
    /// What the run has met that labkit does not simulate. A result may differ from that of a real cluster.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub gaps: Vec<GapReport>,
    /// The first step whose result differs from that in the live lab.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub divergence: Option<Divergence>,
    /// Variants, answers, loads and components.
    pub tables: Tables,
    /// The relevant messages of the run.
    pub timeline: Vec<TimelineEntry>,
    /// Gaps in the timeline of a long run.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub left_out: Vec<TimelineGap>,
}

/// A real cluster.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct ClusterReport {
    /// Its context in the kubeconfig.
    pub context: String,
    /// The version of its API server, such as `v1.34.3`.
    pub version: String,
    /// What its nodes have said about the images that they could not pull.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub failed_pulls: BTreeSet<String>,
}

impl ClusterReport {
    pub fn new(context: &str, version: String) -> ClusterReport {
        ClusterReport { context: context.to_owned(), version, failed_pulls: BTreeSet::new() }
    }
}

impl std::fmt::Display for ClusterReport {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "{} (Kubernetes {})", self.context, self.version)
    }
}

/// Something that labkit does not simulate.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct GapReport {
    pub text: Text,
    /// Whether something has worked that may fail on a real system.
    pub hides_failure: bool,
    /// Whether the only difference is that labkit has not asked a server on the internet.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_offline: bool,
    /// Whether a stand-in has replaced a program.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_stand_in: bool,
}

/// A gap in the timeline: messages that the report does not include.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct TimelineGap {
    /// Id of the message before the gap; 0 if the gap is at the start.
    pub after: u64,
    pub count: usize,
    /// Time of the first omitted message; `to_ms` is the time of the last one.
    pub from_ms: u64,
    pub to_ms: u64,
}

impl TimelineGap {
    /// Counts an omitted message in the gap after the message `after`, and begins that gap if it is new.
    pub(crate) fn add_message(gaps: &mut Vec<TimelineGap>, after: u64, at_ms: u64) {
        match gaps.last_mut() {
            Some(gap) if gap.after == after => {
                gap.count += 1;
                gap.to_ms = at_ms;
            }
            _ => gaps.push(TimelineGap { after, count: 1, from_ms: at_ms, to_ms: at_ms }),
        }
    }
}

/// The results of the checks of one task.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct TaskReport {
    pub id: String,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub title: Option<Text>,
    pub checks: Vec<CheckReport>,
}

/// The result of one check.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(remote = "Self", rename_all = "camelCase")]
pub struct CheckReport {
    pub id: String,
    pub title: Text,
    pub points: u32,
    pub points_max: u32,
    /// For a written answer, the points that the instructor can award in the gradebook.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub instructor_points: Option<u32>,
    /// Whether students must not see the check before their grades are released.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub withheld: bool,
    pub verdict: Verdict,
    /// Why the check has not passed. It is empty if it has.
    #[serde(default, skip_serializing_if = "Finding::is_empty")]
    pub finding: Finding,
    /// What a check that has passed has found. Known only in the process that has evaluated it.
    #[serde(skip)]
    pub observed: Text,
    /// The last error during the evaluation.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub error: Option<String>,
    /// `error` in every language, if it is labkit's own.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub localized_error: Option<Text>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub hint: Option<Text>,
    /// Time when the result was final.
    pub at_ms: u64,
    #[serde(default, skip_serializing_if = "Value::is_null")]
    pub evidence: Value,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub unconfirmed: Option<Unconfirmed>,
}

/// Why a run is not sure of a check's verdict.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Unconfirmed {
    /// The answer has passed only by a value that the submission says its own run has had.
    ReportedValue,
    /// The check has failed, and the search for the objects of its aliases has not tried all choices.
    Choice,
}

impl CheckReport {
    /// Returns the id that is unique in the lab: `task/check`.
    pub fn qualified_id(&self, task: &str) -> String {
        format!("{task}/{}", self.id)
    }

    /// Says what the check has found, or why it was not evaluated.
    pub fn summary(&self) -> Text {
        if self.verdict.is_good() { self.observed.clone() } else { self.finding.summary() }
    }

    pub fn error_text(&self) -> Option<Text> {
        error_text(self.error.as_deref(), self.localized_error.as_ref())
    }

    /// Whether the check was evaluated and has failed, unlike one in a task that the student has not reached.
    pub fn has_failed(&self) -> bool {
        let has_facts = !self.finding.subjects.is_empty() || !self.finding.notes.is_empty();
        self.verdict == Verdict::Failed && (self.at_ms > 0 || has_facts)
    }

    /// Formats the points, such as `2/5`. A check without points is shown as a rule.
    pub fn score(&self, language: Language) -> String {
        score(self.points, self.points_max, self.instructor_points).in_language(language)
    }

    /// Returns the error and the hint, which follow the finding, each with its label.
    pub(super) fn remarks(&self) -> impl Iterator<Item = (Text, Text)> {
        let error = self.error_text().map(|error| (text!("error"), error));
        let hint = self.hint.clone().map(|hint| (text!("hint"), hint));
        error.into_iter().chain(hint)
    }

    /// Whether the check has compared an answer with a value that the student's own run has reported.
    pub(super) fn is_self_reported(&self) -> bool {
        self.evidence["selfReported"] == true
    }

    /// Returns the ids of the messages that a `trace` check has matched, or `None` for any other check.
    pub(crate) fn matched_messages(&self) -> Option<Vec<u64>> {
        let messages = self.evidence["met"].as_array()?;
        Some(messages.iter().filter_map(|message| message["id"].as_u64()).collect())
    }
}

/// Whether a report needs a field for the translations of an error. The errors of Kubernetes and etcd have none.
pub fn is_translated(error: &Text) -> bool {
    error.languages().next().is_some()
}

/// Returns an error from its English field and the field with its translations.
fn error_text(english: Option<&str>, localized: Option<&Text>) -> Option<Text> {
    localized.cloned().or_else(|| english.map(Text::plain))
}

/// Formats the points of a check.
pub fn score(points: u32, points_max: u32, instructor_points: Option<u32>) -> Text {
    match (points_max, instructor_points) {
        (0, Some(most)) => text!("up to {most} from the instructor"),
        (0, None) => text!("rule", context = "check without points"),
        (max, _) => Text::plain(format!("{points}/{max}")),
    }
}

/// Result of a check.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub enum Verdict {
    Passed,
    Failed,
    /// A check listed in its `after` did not pass.
    Skipped,
    /// Only in live labs: an `eventually` check that does not hold yet.
    NotYet,
    /// Only in live labs: an `always`, `never` or `throughout` check that has held so far.
    SoFar,
}

/// A step that was run.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct StepReport {
    /// Equivalent command line.
    pub command: String,
    /// Known only in the process that has run the step.
    #[serde(skip)]
    pub kind: StepKind,
    pub at_ms: u64,
    /// Id of the last message before the step.
    pub after: u64,
    pub output: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub error: Option<String>,
    /// `error` in every language, if it is labkit's own.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub localized_error: Option<Text>,
}

/// The kinds of steps that summaries and pictures treat differently.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum StepKind {
    /// An HTTP request to the API server.
    Request,
    /// Applies a manifest.
    Manifest,
    /// Stops or starts a component.
    Power,
    ClockJump,
    /// Waits for a condition.
    WaitUntil,
    #[default]
    Other,
}

impl StepReport {
    pub fn error_text(&self) -> Option<Text> {
        error_text(self.error.as_deref(), self.localized_error.as_ref())
    }

    /// Returns the command. If that does not name its objects, a comment with its output follows.
    pub fn with_objects(&self) -> String {
        if self.command.ends_with("-f -") && !self.output.is_empty() {
            let objects: Vec<&str> = self.output.lines().collect();
            format!("{} # {}", self.command, objects.join(", "))
        } else {
            self.command.clone()
        }
    }
}

/// A fault that was injected.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct FaultReport {
    pub id: String,
    pub verb: String,
    /// The resolved target, such as `etcd/etcd2`.
    pub target: String,
    pub at_ms: u64,
    /// Id of the last message before the fault. It decides the order of events at the same time.
    pub after: u64,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub healed_ms: Option<u64>,
    /// Id of the last message before the fault was healed.
    pub healed_after: u64,
    /// The reason why the fault could not be injected.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub error: Option<String>,
    /// `error` in every language, if it is labkit's own.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub localized_error: Option<Text>,
}

impl FaultReport {
    pub fn error_text(&self) -> Option<Text> {
        error_text(self.error.as_deref(), self.localized_error.as_ref())
    }
}

/// Details of a run.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Tables {
    /// Values of the variants.
    pub variants: Value,
    pub answers: Value,
    /// Results by load id: acknowledged, failed, unknown, outageMs.
    pub loads: Value,
    /// Components at the end of the run.
    pub components: Vec<ComponentRow>,
}

/// A component and its state at the end of a run.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct ComponentRow {
    pub target: String,
    pub state: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub role: Option<String>,
}

#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct StampedReport<'a> {
    made_with: Release,
    #[serde(flatten)]
    report: &'a Report,
}

impl Report {
    /// Adds the release for output. It is not a field, so that runs of different builds can be compared.
    pub fn stamped(&self) -> impl Serialize {
        StampedReport { made_with: Release::current(), report: self }
    }

    /// Formats the report as JSON. The same run gives the same bytes.
    pub fn to_json(&self) -> String {
        let mut text = serde_json::to_string_pretty(&self.stamped()).expect("a report is plain data");
        text.push('\n');
        text
    }

    /// Formats the report as JSON on one line.
    pub fn to_compact_json(&self) -> Vec<u8> {
        labkit_api::json_text::to_vec(self)
    }

    pub fn from_json(json: &[u8]) -> serde_json::Result<Report> {
        serde_json::from_slice(json)
    }

    /// Whether the submission got full marks and there were no errors of the engine.
    pub fn passed(&self) -> bool {
        self.points == self.points_max
            && self.bugs.is_empty()
            && self.checks().all(|(_, check)| check.verdict.is_good())
    }

    /// All checks, each with the id of its task.
    pub fn checks(&self) -> impl Iterator<Item = (&str, &CheckReport)> {
        self.tasks.iter().flat_map(|task| task.checks.iter().map(|check| (task.id.as_str(), check)))
    }

    /// Failed checks as `task/check`. Skipped checks are not included.
    pub fn failed(&self) -> Vec<String> {
        let failed = self.checks().filter(|(_, check)| check.verdict == Verdict::Failed);
        failed.map(|(task, check)| check.qualified_id(task)).collect()
    }
}

impl Verdict {
    /// Whether the check has passed, or has held so far.
    pub fn is_good(self) -> bool {
        matches!(self, Verdict::Passed | Verdict::SoFar)
    }
}
