//! The replies of a running lab. With `--json` the commands print them unchanged.

mod history;
mod tasks;

use std::collections::BTreeMap;

use jiff::Timestamp;
use labkit_reports::report::ClusterReport;
use labkit_text::Text;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::Value;

pub use history::{
    AttemptView, EntryKind, EntryView, HistoryView, MoveKind, Moved, MovedPoints, NamedState, damaged_records,
};
pub use tasks::{
    CheckResults, CheckUpdate, CheckView, HintView, Hints, Lesson, Question, QuestionOutline, QuizOptionView,
    QuizView, RealClusterView, SetbackView, TaskState, TaskText, TaskView, TrialView, Trials,
};

#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Status {
    pub lab: String,
    pub title: Text,
    #[serde(flatten)]
    pub host: HostStatus,
    /// Current date in the lab.
    pub now: String,
    /// Lab time since the lab began.
    pub elapsed_ms: u64,
    /// Whether the lab's time is paused.
    pub paused: bool,
    pub components: Vec<ComponentView>,
    pub faults: Vec<FaultView>,
    /// `None` without tasks, and while the lab cannot be checked, for example because its time has been paused since the start.
    pub points: Option<u32>,
    pub points_max: u32,
    /// Panics of components. Each is a bug in labkit.
    pub bugs: Vec<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub exam: Option<ExamView>,
    /// Absent in the simulation.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub cluster: Option<ClusterReport>,
}

/// The time limit of an exam. A reply that includes it has no points and no checks.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct ExamView {
    pub attempt: u32,
    pub minutes: u32,
    /// 0 if the time is up.
    pub seconds_left: u64,
    /// The lab is a drill of `labkit drill --exam`.
    pub is_practice: bool,
    /// The tasks can be done in any order.
    pub any_order: bool,
    pub allows_undo: bool,
}

/// The part of [`Status`] that only the lab's host knows.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct HostStatus {
    /// The course's English title.
    pub course: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub course_id: Option<String>,
    /// Process that runs the lab.
    pub pid: u32,
    pub api_server_url: Option<String>,
    /// Member names and client URLs.
    pub etcd_endpoints: Vec<(String, String)>,
    pub node_ports: Vec<labkit_cluster::LocalNodePort>,
    /// Environment variables for kubectl and etcdctl.
    pub env: Vec<(String, String)>,
}

#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct ComponentView {
    /// `etcd/etcd1`
    pub target: String,
    pub state: ComponentState,
    /// `leader` for the active instance of a component with leader election.
    pub role: Option<String>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum ComponentState {
    Running,
    Paused,
    Down,
    /// The lab hides the state, so that students have to diagnose the fault.
    Hidden,
}

#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct FaultView {
    pub id: String,
    /// `kill`
    pub verb: String,
    /// The component or link that the fault affects.
    pub target: String,
    /// Lab date of the injection.
    pub at: String,
    pub healed_at: Option<String>,
    /// Why the fault could not be injected.
    pub error: Option<String>,
    /// `error` in every language, if it is labkit's own.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub localized_error: Option<Text>,
}

#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Faults {
    pub faults: Vec<FaultView>,
    pub components: Vec<ComponentView>,
}

#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct Clock {
    /// Current date in the lab.
    pub now: String,
    /// Lab time since the lab began.
    pub elapsed_ms: u64,
    /// Whether the lab's time is paused.
    pub paused: bool,
}

#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct AffectedTargets {
    /// The fault's id, which `labkit fault heal` takes.
    pub id: Option<String>,
    pub targets: Vec<String>,
}

#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct ExportedSubmission {
    pub lab: String,
    /// The student's ID, if one was entered.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub student: Option<String>,
    pub files: Vec<(String, String)>,
    pub steps: usize,
    pub answers: usize,
    /// Points that the submission gets when it is graded. The lab grades it before it replies.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub points: Option<u32>,
    pub points_max: u32,
    /// Whether all checks pass in grading. Wrong answers may still have cost points.
    pub is_solved: bool,
    /// Says that the submission has earlier work instead of the current state, or why it does not.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub earlier_work: Option<Text>,
    /// Why grading may give other points.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub points_caveat: Option<Text>,
    /// Checks that get fewer points in grading than in the running lab.
    pub lost: Vec<LostPoints>,
    /// The first step that had another result in grading, whether or not that costs points.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub divergence: Option<labkit_reports::report::Divergence>,
    /// Advice, if the work has no ID, or is an exam without the variants of the student's ID.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub student_advice: Option<Text>,
    /// Verbs that the lab does not allow, and actions that could not be recorded, with the number of each.
    pub left_out: BTreeMap<String, usize>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub exam: Option<ExamView>,
    /// Number of tasks that the student has not started.
    pub tasks_left: usize,
    /// The questions of an exam that have no answer.
    pub unanswered: Vec<String>,
}

#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct StudentView {
    pub id: Option<String>,
    /// Advice, if the work does not have the variants of this ID.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub advice: Option<Text>,
}

/// A check that gets fewer points in grading than in the running lab.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct LostPoints {
    /// `task/check`
    pub check: String,
    pub title: Text,
    pub live: u32,
    pub graded: u32,
    /// What the graded run found, in English.
    pub actual: String,
    /// `actual` in every language.
    pub localized_actual: Text,
    /// Steps that succeeded in the running lab but failed in grading, with the error.
    pub failed_steps: Vec<String>,
    /// The first step that had another result in grading.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub divergence: Option<labkit_reports::report::Divergence>,
    /// Verbs and actions that the submission leaves out.
    pub left_out: Vec<String>,
}

#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(untagged, rename_all_fields = "camelCase")]
pub enum Objects {
    /// The API server's table of a resource. It is incomplete if the resource has too many objects.
    Table {
        columns: Vec<String>,
        rows: Vec<ObjectRow>,
        is_complete: bool,
    },
    Object {
        yaml: String,
    },
}

#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct ObjectRow {
    pub namespace: Option<String>,
    pub name: String,
    pub cells: Vec<Value>,
}

/// A file in the workstation's home folder.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct FileView {
    pub path: String,
    pub size: usize,
}

#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Programs {
    pub has_tasks: bool,
    /// The programs that the lab declares. Without tasks, those that are loaded.
    pub names: Vec<String>,
    /// The sources to start from, by program.
    pub skeletons: BTreeMap<String, String>,
    /// The skeletons in other languages, by the names of their files.
    pub command_files: BTreeMap<String, String>,
    /// The sources that are running, by program.
    pub sources: BTreeMap<String, String>,
}

/// The result of loading a program. Its texts can have several lines that quote the source.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct ProgramLoad {
    pub name: String,
    /// Why the source was not loaded. An earlier version keeps running.
    pub error: Option<Text>,
    pub warnings: Vec<Text>,
}

#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct ProgramLog {
    pub name: String,
    pub is_loaded: bool,
    /// Whether the current version was stopped, or has thrown an error from which it has not recovered.
    pub is_failing: bool,
    /// Oldest first.
    pub lines: Vec<LogLineView>,
}

#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct LogLineView {
    /// Counts the entries of a program, from 1.
    pub number: u64,
    /// Date in the lab.
    #[schemars(with = "String")]
    pub date: Timestamp,
    /// Set if the program has several replicas.
    pub replica: Option<String>,
    pub is_error: bool,
    pub text: Text,
}

/// A lab that is ready to be used.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Ready {
    pub lab: String,
    pub title: Text,
    pub pid: u32,
    /// Time from the start of the first component until all ports are open.
    pub boot_ms: u64,
    /// `etcd × 3`
    pub components: Vec<String>,
    /// Environment variables for kubectl and etcdctl.
    pub env: Vec<(String, String)>,
    /// Path of a shell script that exports them.
    pub env_file: String,
    /// Steps of a restored snapshot that had another result this time.
    pub trouble: Vec<String>,
    /// Set if the lab continues an earlier one.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub resumed: Option<Resumed>,
    /// Set after a move in the history.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub moved: Option<Moved>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub exam: Option<ExamView>,
    /// Number of the current task, from 1.
    pub task: usize,
    /// Number of later tasks whose work is repeated when they begin, after the reset of a task.
    pub later_tasks: usize,
    /// Seed of the variants. It is a string, because JavaScript and jq round large numbers.
    pub seed_text: String,
    /// The student's ID, if one was entered.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub student: Option<String>,
    /// Absent in the simulation.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub cluster: Option<ClusterReport>,
}

/// The point at which an earlier lab continues.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Resumed {
    /// Date of the last journal.
    pub at: String,
    /// Number of the current task, from 1.
    pub task: usize,
    pub steps: usize,
    pub answers: usize,
}
