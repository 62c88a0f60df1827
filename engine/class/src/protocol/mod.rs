//! The bodies of the requests below `class/`, and of their replies. The page's types are generated from them.
//!
//! Invariant: released pages and terminals read these replies, so no field is removed or renamed.

mod staff;
mod students;
#[cfg(test)]
mod typescript;

pub(crate) use staff::{
    AnnounceRequest, ChoiceCount, Done, ExamRequest, ExtraTimeRequest, Link, Poll, StudentRequest, Wall,
    WallExam, WallLab, WallStudent, WallTask, WallWork, WrongAnswer,
};
pub use students::{
    Acknowledgement, Announcement, Exam, ExamState, JoinRequest, JournalStored, Pulse, PulseRequest, Refused,
    Vote, Welcome,
};
