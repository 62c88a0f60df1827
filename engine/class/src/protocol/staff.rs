//! The messages between the wall and the server.

use jiff::Timestamp;
use labkit_lab::Text;
use serde::{Deserialize, Serialize};

use super::Announcement;

/// `POST staff/announce`
#[derive(Deserialize)]
pub(crate) struct AnnounceRequest {
    pub text: String,
}

/// `POST staff/hand`, `staff/link` and `staff/revoke`
#[derive(Deserialize)]
pub(crate) struct StudentRequest {
    pub key: String,
}

/// `POST staff/exam`
#[derive(Deserialize)]
pub(crate) struct ExamRequest {
    pub lab: String,
    pub opens: Option<Timestamp>,
    pub closes: Option<Timestamp>,
}

/// `POST staff/extra`
#[derive(Deserialize)]
pub(crate) struct ExtraTimeRequest {
    pub key: String,
    pub minutes: u32,
}

/// The reply to a request that has no result.
#[derive(Serialize)]
pub(crate) struct Done {}

/// The reply to `POST staff/link` and `staff/revoke`.
#[derive(Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub(crate) struct Link {
    pub link: String,
}

/// The reply to `GET staff/wall?lab=LAB`.
#[derive(Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub(crate) struct Wall {
    #[cfg_attr(test, schemars(with = "String"))]
    pub now: Timestamp,
    pub course: Text,
    pub join_link: Option<String>,
    pub lab: String,
    pub labs: Vec<WallLab>,
    pub students: Vec<WallStudent>,
    pub wrong_answers: Vec<WrongAnswer>,
    pub votes: Vec<Poll>,
    pub announcements: Vec<Announcement>,
}

#[derive(Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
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

#[derive(Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub(crate) struct WallTask {
    pub id: String,
    pub title: Text,
}

#[derive(Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub(crate) struct WallExam {
    #[cfg_attr(test, schemars(with = "Option<String>"))]
    pub opens: Option<Timestamp>,
    #[cfg_attr(test, schemars(with = "Option<String>"))]
    pub closes: Option<Timestamp>,
    pub minutes: u32,
}

#[derive(Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub(crate) struct WallStudent {
    pub key: String,
    pub id: String,
    pub name: String,
    pub seconds_since_seen: Option<i64>,
    pub seconds_with_hand: Option<i64>,
    pub open_lab: Option<String>,
    pub extra_minutes: u32,
    pub work: Option<WallWork>,
}

#[derive(Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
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
    #[cfg_attr(test, schemars(with = "String"))]
    pub received: Timestamp,
    pub is_late: bool,
}

#[derive(Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub(crate) struct WrongAnswer {
    pub question: Text,
    pub answer: String,
    pub count: usize,
}

#[derive(Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub(crate) struct Poll {
    pub quiz: String,
    pub question: String,
    pub choices: Vec<ChoiceCount>,
}

#[derive(Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub(crate) struct ChoiceCount {
    pub choice: String,
    pub count: usize,
}
