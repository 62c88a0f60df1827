//! The messages between a student's computer and the server. All times are those of the server.

use std::collections::BTreeMap;

use jiff::Timestamp;
use labkit_gradebook::{Grade, Status};
use labkit_text::Text;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// The reply to any request that fails.
#[derive(Debug, Clone, Serialize, Deserialize, JsonSchema)]
pub struct Refused {
    pub error: String,
}

/// `POST join`
#[derive(Debug, Default, Serialize, Deserialize, JsonSchema)]
pub struct JoinRequest {
    /// The name of a workshop's participant.
    pub name: Option<String>,
}

/// The reply to `POST join`.
#[derive(Debug, Clone, Serialize, Deserialize, JsonSchema)]
#[serde(untagged, rename_all_fields = "camelCase")]
pub enum Welcome {
    Joined {
        token: String,
        /// The ID under which the computer keeps the work. It stays the same if the student's number is corrected.
        id: String,
        name: String,
        course: Text,
        class: String,
    },
    NeedsName {
        needs_name: bool,
        course: Text,
        class: String,
    },
}

/// The reply to `GET identity`, which needs no token.
#[derive(Debug, Clone, Serialize, Deserialize, JsonSchema)]
pub struct Identity {
    /// It is the same at any address.
    pub class: String,
}

/// `POST pulse`
#[derive(Debug, Default, Serialize, Deserialize, JsonSchema)]
pub struct PulseRequest {
    /// The lab that is open.
    pub lab: Option<String>,
    /// Raises or lowers the hand.
    pub hand: Option<bool>,
    pub vote: Option<Vote>,
}

#[derive(Debug, Clone, Serialize, Deserialize, JsonSchema)]
pub struct Vote {
    pub quiz: String,
    pub question: String,
    pub choice: String,
}

/// The reply to `POST pulse`.
#[derive(Debug, Clone, Serialize, Deserialize, JsonSchema)]
pub struct Pulse {
    #[schemars(with = "String")]
    pub now: Timestamp,
    pub hand: bool,
    pub announcements: Vec<Announcement>,
    /// The revision of each lab's records.
    pub records: BTreeMap<String, String>,
    /// Always empty. Release 0.1.0 cannot parse the reply without it, and would never show the request to upgrade.
    #[schemars(skip)]
    pub work: BTreeMap<String, String>,
    pub exams: Vec<Exam>,
    pub class: String,
    pub student: WhoAmI,
    /// It changes whenever a lab is released or changed.
    pub edition: String,
    /// The labs whose grades the student can see.
    pub released: Vec<String>,
}

/// The student as the class knows them now.
#[derive(Debug, Clone, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct WhoAmI {
    pub id: String,
    pub name: String,
    /// A student who has left the class can still send work, but gets no exams.
    pub has_left: bool,
}

/// The reply to `GET grades`. `GET feedback/LAB` explains each grade.
#[derive(Debug, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct OwnGrades {
    /// The labs with a deadline or a released grade.
    pub labs: Vec<OwnGrade>,
    /// `None` unless all labs that count are released.
    pub total_percent: Option<f64>,
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct OwnGrade {
    pub lab: String,
    pub title: Text,
    /// Includes the student's extension.
    #[schemars(with = "Option<String>")]
    pub due: Option<Timestamp>,
    pub points_max: u32,
    /// `None` until the grade is released.
    pub grade: Option<Cell>,
}

/// A student's grade in one lab.
#[derive(Debug, Clone, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct Cell {
    pub status: Status,
    pub score: Option<f64>,
    pub days_late: u32,
}

impl From<&Grade> for Cell {
    fn from(grade: &Grade) -> Cell {
        Cell { status: grade.status, score: grade.score, days_late: grade.days_late }
    }
}

#[derive(Debug, Clone, Serialize, Deserialize, JsonSchema)]
pub struct Announcement {
    pub id: u64,
    #[schemars(with = "String")]
    pub at: Timestamp,
    pub text: String,
}

#[derive(Debug, Clone, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct Exam {
    pub lab: String,
    pub title: Text,
    pub state: ExamState,
    #[schemars(with = "String")]
    pub opens: Timestamp,
    /// Includes the student's extra time.
    #[schemars(with = "String")]
    pub closes: Timestamp,
    pub minutes: u32,
    pub seconds_left: u32,
    pub seconds_until_open: u32,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub enum ExamState {
    Scheduled,
    Open,
    Closed,
}

/// The reply to `POST records/LAB?base=REVISION`, whose body has the records that are new since that revision. Without
/// `base`, it has all the sender's records.
#[derive(Debug, Clone, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct Acknowledgement {
    /// The `base` of the next request, unless the server has no work.
    pub revision: Option<String>,
    /// Whether the server may lack records that were sent earlier. The sender must then send all its records.
    pub needs_all: bool,
    /// The key of the latest entry. If the sender lacks it, the student has continued on another computer.
    pub latest: Option<String>,
    /// Whether the lab is an exam, and its latest entry arrived after the end.
    pub is_late: bool,
}
