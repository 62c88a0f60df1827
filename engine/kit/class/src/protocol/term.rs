//! The messages of the wall's pages for a term. A request that replaces a value also has the value that its sender has seen,
//! so that the second of two people who edit at once is told about the first.

use jiff::Timestamp;
use labkit_course::policy::LatePenalty;
use labkit_gradebook::{Marking, Remedy, RubricItem};
use labkit_text::Text;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::Cell;

/// The reply to `POST staff/people`.
#[derive(Serialize, JsonSchema)]
pub(crate) struct People {
    /// The paths of the rosters.
    pub rosters: Vec<String>,
    pub students: Vec<Person>,
    pub assistants: Vec<String>,
}

#[derive(Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub(crate) struct Person {
    pub key: String,
    pub id: String,
    pub name: String,
    pub email: String,
    pub section: String,
    pub former_ids: Vec<String>,
    pub extra_minutes: u32,
    pub has_left: bool,
    /// Whether the roster describes the student differently, or does not list the student.
    pub differs_from_roster: bool,
    /// The key of a student who may be the same person.
    pub namesake: Option<String>,
}

/// `POST staff/student`. Without a key, it adds a student. A missing field stays as it is.
#[derive(Deserialize, JsonSchema)]
pub(crate) struct CorrectRequest {
    pub key: Option<String>,
    pub id: Option<String>,
    pub name: Option<String>,
    pub email: Option<String>,
    pub section: Option<String>,
}

/// `POST staff/drop`
#[derive(Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub(crate) struct DropRequest {
    pub key: String,
    pub is_dropped: bool,
}

/// `POST staff/merge`
#[derive(Deserialize, JsonSchema)]
pub(crate) struct MergeRequest {
    pub key: String,
    pub into: String,
}

/// The reply to `POST staff/roster.csv?index=N`, whose body is the file. With `&preview=true`, nothing changes.
#[derive(Debug, Default, Serialize, JsonSchema)]
pub(crate) struct RosterEffect {
    pub added: Vec<String>,
    pub changed: Vec<String>,
    pub left: Vec<String>,
    /// Names the files whose encoding was guessed.
    pub guesses: Vec<Text>,
}

/// `POST staff/assistant` and `staff/withdraw`
#[derive(Deserialize, JsonSchema)]
pub(crate) struct AssistantRequest {
    pub name: String,
}

/// The reply to `POST staff/grades`.
#[derive(Serialize, JsonSchema)]
pub(crate) struct Grades {
    pub labs: Vec<GradesColumn>,
    pub rows: Vec<GradesRow>,
    /// The names for `GET staff/file?name=NAME`.
    pub files: Vec<String>,
    pub warnings: Vec<Text>,
}

#[derive(Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub(crate) struct GradesColumn {
    pub name: String,
    pub title: Text,
    pub points_max: u32,
    pub is_counted: bool,
    pub is_released: bool,
}

#[derive(Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub(crate) struct GradesRow {
    pub student: Named,
    pub section: String,
    pub has_left: bool,
    pub cells: Vec<Cell>,
    pub total_percent: Option<f64>,
}

/// A student in a list. One who is no member has no key.
#[derive(Clone, Serialize, JsonSchema)]
pub(crate) struct Named {
    pub key: Option<String>,
    pub id: String,
    pub name: String,
}

/// `POST staff/feedback`
#[derive(Deserialize, JsonSchema)]
pub(crate) struct GradeRequest {
    pub key: String,
    pub lab: String,
}

/// `POST staff/release`
#[derive(Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub(crate) struct ReleaseRequest {
    pub lab: String,
    pub is_released: bool,
}

/// An item in the reply to `POST staff/reviews`.
#[derive(Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub(crate) struct ToReview {
    pub id: String,
    pub lab: String,
    pub students: Vec<Named>,
    pub reason: Text,
    pub affects_grade: bool,
    pub remedy: Option<Remedy>,
    pub is_settled: bool,
}

/// `POST staff/findings`
#[derive(Deserialize, JsonSchema)]
pub(crate) struct FindingsRequest {
    pub lab: String,
}

/// The reply to `POST staff/findings`. In each list, the largest entry comes first.
#[derive(Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub(crate) struct Findings {
    pub checks: Vec<CheckFindings>,
    /// Whether the desk groups the mistakes instead.
    pub is_at_desk: bool,
    /// How work with full marks differs from the solution.
    pub differences: Vec<StudentGroup>,
}

#[derive(Serialize, JsonSchema)]
pub(crate) struct CheckFindings {
    pub check: String,
    pub title: Text,
    pub groups: Vec<StudentGroup>,
}

#[derive(Serialize, JsonSchema)]
pub(crate) struct StudentGroup {
    pub summary: Text,
    pub students: Vec<Named>,
}

/// `POST staff/desk`: a form of the desk. Without fields, it asks for the first page.
#[derive(Deserialize, JsonSchema)]
pub(crate) struct DeskRequest {
    pub lab: String,
    /// Pairs of a name and a value.
    #[schemars(with = "Vec<Vec<String>>")]
    pub fields: Vec<(String, String)>,
}

/// The reply to `POST staff/desk`.
#[derive(Serialize, JsonSchema)]
pub(crate) struct DeskPage {
    /// For the frame at `class/desk/`.
    pub html: String,
    /// About the examples, which are saved when the instructor finishes.
    pub warnings: Vec<Text>,
}

/// `POST staff/settle`
#[derive(Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub(crate) struct SettleRequest {
    pub ids: Vec<String>,
    pub is_settled: bool,
}

/// `POST staff/decide`
#[derive(Deserialize, JsonSchema)]
pub(crate) struct DecideRequest {
    pub questions: Vec<String>,
    pub reading: String,
}

/// `POST staff/preview`: another request of the staff, which is only tried.
#[derive(Deserialize, JsonSchema)]
pub(crate) struct PreviewRequest {
    pub path: String,
    pub body: serde_json::Value,
}

/// An item in the reply to `POST staff/preview`.
#[derive(Serialize, JsonSchema)]
pub(crate) struct ChangedGrade {
    pub student: Named,
    pub lab: String,
    pub before: Cell,
    pub after: Cell,
}

/// `POST staff/accept`. Without a version, it withdraws the decision.
#[derive(Deserialize, JsonSchema)]
pub(crate) struct AcceptRequest {
    pub key: String,
    pub lab: String,
    pub version: Option<String>,
}

/// An item in the reply to `POST staff/questions`.
#[derive(Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub(crate) struct Question {
    pub lab: String,
    pub question: String,
    pub title: Text,
    pub points_max: u32,
    pub answers: usize,
    pub unmarked: usize,
    pub rubric: Vec<RubricItem>,
}

/// `POST staff/answers`
#[derive(Deserialize, JsonSchema)]
pub(crate) struct QuestionRequest {
    pub lab: String,
    pub question: String,
}

/// An item in the reply to `POST staff/answers`.
#[derive(Serialize, JsonSchema)]
pub(crate) struct WrittenAnswer {
    pub key: String,
    pub text: String,
    pub students: Vec<Named>,
    pub marking: Marking,
    /// The points with those of the items, once the answer is marked.
    pub earned: Option<f64>,
    /// The mark for an answer that the student has replaced with this one.
    pub earlier: Option<Marking>,
}

/// `POST staff/mark`
#[derive(Deserialize, JsonSchema)]
pub(crate) struct MarkRequest {
    pub key: String,
    pub seen: Marking,
    pub marking: Marking,
}

/// `POST staff/item`. Without `seen`, it adds an item under a new name, which is the reply. Without `item`, it deletes one.
#[derive(Deserialize, JsonSchema)]
pub(crate) struct ItemRequest {
    pub lab: String,
    pub question: String,
    pub seen: Option<RubricItem>,
    pub item: Option<RubricItem>,
}

/// The reply to `POST staff/policy`.
#[derive(Serialize, JsonSchema)]
pub(crate) struct PolicyView {
    pub file: String,
    pub penalty: Option<LatePenalty>,
    pub labs: Vec<PolicyLab>,
    pub overrides: Vec<PolicyOverride>,
}

#[derive(Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub(crate) struct PolicyLab {
    pub name: String,
    /// Includes the points for written answers.
    pub points_max: u32,
    pub terms: LabTerms,
}

#[derive(Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
pub(crate) struct LabTerms {
    #[schemars(with = "Option<String>")]
    pub due: Option<Timestamp>,
    pub weight: Option<f64>,
}

#[derive(Serialize, JsonSchema)]
pub(crate) struct PolicyOverride {
    pub student: Named,
    pub lab: String,
    pub exception: Exception,
}

/// An extension, points, or an excuse.
#[derive(Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
pub(crate) struct Exception {
    pub points: Option<f64>,
    pub excused: bool,
    #[schemars(with = "Option<String>")]
    pub due: Option<Timestamp>,
    pub reason: Option<String>,
}

/// `POST staff/penalty`
#[derive(Deserialize, JsonSchema)]
pub(crate) struct PenaltyRequest {
    pub seen: Option<LatePenalty>,
    pub penalty: Option<LatePenalty>,
}

/// `POST staff/deadline`
#[derive(Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub(crate) struct DeadlineRequest {
    pub lab: String,
    pub seen: LabTerms,
    pub terms: LabTerms,
    /// That of the browser, for a policy that has none.
    pub time_zone: String,
}

/// `POST staff/override`
#[derive(Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub(crate) struct OverrideRequest {
    pub key: String,
    pub lab: String,
    pub seen: Option<Exception>,
    pub exception: Option<Exception>,
    pub time_zone: String,
}

/// An item in the reply to `POST staff/changes`.
#[derive(Serialize, JsonSchema)]
pub(crate) struct RecordedChange {
    #[schemars(with = "String")]
    pub at: Timestamp,
    pub by: Text,
    pub what: Text,
    pub student: Option<Named>,
    pub lab: Option<String>,
}
