//! The messages of the wall's live view.

use jiff::Timestamp;
use labkit_grader::class_folder::Sitting;
use labkit_text::Text;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::Announcement;

/// `POST staff/announce`
#[derive(Deserialize, JsonSchema)]
pub(crate) struct AnnounceRequest {
    pub text: String,
}

/// `POST staff/hand`, `staff/link` and `staff/revoke`
#[derive(Deserialize, JsonSchema)]
pub(crate) struct StudentRequest {
    pub key: String,
}

/// `POST staff/exam`
#[derive(Deserialize, JsonSchema)]
pub(crate) struct ExamRequest {
    pub lab: String,
    #[schemars(with = "Option<String>")]
    pub opens: Option<Timestamp>,
    #[schemars(with = "Option<String>")]
    pub closes: Option<Timestamp>,
}

/// `POST staff/sitting`. A sitting with the id 0 is new, and one without sections and students is removed.
#[derive(Deserialize, JsonSchema)]
pub(crate) struct SittingRequest {
    pub lab: String,
    pub sitting: Sitting,
}

/// `POST staff/extra`
#[derive(Deserialize, JsonSchema)]
pub(crate) struct ExtraTimeRequest {
    pub key: String,
    pub minutes: u32,
}

/// A request without arguments, or a reply without a result.
#[derive(Serialize, Deserialize, JsonSchema)]
pub(crate) struct Empty {}

/// The reply to `POST staff/link` and `staff/revoke`.
#[derive(Serialize, JsonSchema)]
pub(crate) struct Link {
    pub link: String,
}

/// The reply to `GET staff/wall?lab=LAB`.
#[derive(Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub(crate) struct Wall {
    #[schemars(with = "String")]
    pub now: Timestamp,
    pub course: Text,
    /// The name of the assistant whose link this is.
    pub assistant: Option<String>,
    pub join_link: Option<String>,
    pub short_link: Option<String>,
    /// Mistakes in files, and failures. Assistants get none.
    pub problems: Vec<Text>,
    /// Explains a new address, until the instructor dismisses it.
    pub moved: Option<Text>,
    pub grading: Grading,
    pub lab: String,
    pub labs: Vec<WallLab>,
    pub students: Vec<WallStudent>,
    pub wrong_answers: Vec<WrongAnswer>,
    pub votes: Vec<Poll>,
    pub announcements: Vec<Announcement>,
}

/// The state of the gradebook.
#[derive(Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub(crate) struct Grading {
    /// It changes with each run of the grader.
    pub revision: u64,
    pub is_current: bool,
    pub to_review: usize,
    pub to_mark: usize,
}

#[derive(Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub(crate) struct WallLab {
    pub name: String,
    pub number: String,
    pub title: Text,
    pub points_max: u32,
    /// The number of students who have the lab open.
    pub active: usize,
    pub tasks: Vec<WallTask>,
    pub exam: Option<WallExam>,
}

#[derive(Serialize, JsonSchema)]
pub(crate) struct WallTask {
    pub id: String,
    pub title: Text,
}

#[derive(Serialize, JsonSchema)]
pub(crate) struct WallExam {
    #[schemars(with = "Option<String>")]
    pub opens: Option<Timestamp>,
    #[schemars(with = "Option<String>")]
    pub closes: Option<Timestamp>,
    pub minutes: u32,
    pub sittings: Vec<Sitting>,
}

#[derive(Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub(crate) struct WallStudent {
    pub key: String,
    pub id: String,
    pub name: String,
    pub seconds_since_seen: Option<i64>,
    pub seconds_with_hand: Option<i64>,
    pub open_lab: Option<String>,
    pub extra_minutes: u32,
    pub sections: Vec<String>,
    /// The end of the student's time, while the student can work in this exam.
    #[schemars(with = "Option<String>")]
    pub has_time_until: Option<Timestamp>,
    pub work: Option<WallWork>,
}

#[derive(Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub(crate) struct WallWork {
    /// The index of the current task.
    pub task: usize,
    /// For each task that has ended, whether all its checks passed.
    pub done: Vec<bool>,
    /// The most points that the student has reached in any attempt.
    pub points: u32,
    /// The first check of the current task that does not pass.
    pub check: Option<Text>,
    pub seconds_since_progress: i64,
    pub hints: u32,
    /// The number of attempts besides the current one.
    pub other_versions: usize,
    #[schemars(with = "String")]
    pub received: Timestamp,
    pub is_late: bool,
}

#[derive(Serialize, JsonSchema)]
pub(crate) struct WrongAnswer {
    pub question: Text,
    pub answer: String,
    pub count: usize,
}

#[derive(Serialize, JsonSchema)]
pub(crate) struct Poll {
    pub quiz: String,
    pub question: String,
    pub choices: Vec<ChoiceCount>,
}

#[derive(Serialize, JsonSchema)]
pub(crate) struct ChoiceCount {
    pub choice: String,
    pub count: usize,
}
