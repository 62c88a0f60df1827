//! Grades a class. Submissions are not trusted, so each is read and replayed in a process with limited rights and
//! resources.
//!
//! - [`run`]: one run of `labkit grade`, which puts the other modules together.
//! - `Download`: lists the submissions of a class. `CourseDownloads`: sorts many downloads by lab. `gradescope_export`:
//!   the owners of the folders in an export.
//!   [`class_folder`] and [`class_work`]: the students of a class server, and the work that it has received.
//! - `Class`: finds the student of each submission on the roster.
//! - [`Assignment`]: chooses the variants that a submission is graded with.
//! - `terms`: a student's deadline and penalty, and the instructor's decision.
//! - `history`: chooses the version that counts, if work has several. [`Acceptance`]: the instructor's decision about one.
//! - `doubts`: the questions that keep a grade pending.
//! - [`Grading`]: grades them and collects the results. `Results`: stores the reports, and finds those of an earlier run.
//!   `content`: whether a submission has changed.
//!   `commit_time`: when a repository was submitted. `out_folder`: tells labkit's files from the instructor's.
//! - [`printing`]: shows a gradebook in a terminal.
//! - `solution`: how a student's objects differ from those of the lab's solution. `deviations`: the same for a drafted
//!   assignment, by its facts. [`desk`]: the instructor's decisions about those.
//! - [`Pool`]: runs the worker processes. `Sandbox`: runs the scripts and programs of submissions. `clusters`: grades what
//!   a worker has read on real clusters. `commands`: grades a controller in another language.
//! - [`worker`]: the code in a worker process; `protocol`: its messages; `grade_result`: its result; [`Limits`]: its resource limits.
//!
//! Invariants: a submission that crashes its process affects no other submission. The grade is what a fresh process
//! returns: if a process crashes that has graded other submissions before, the submission is graded again in a new
//! process. A process that runs a student's program grades no other submission. A failure of the grader is never a zero, and
//! never replaces a grade. Only [`printing`] writes to a screen.

mod acceptance;
mod class;
pub mod class_folder;
pub mod class_work;
mod clusters;
mod commands;
mod commit_time;
mod content;
mod course_downloads;
pub mod desk;
mod deviations;
mod doubts;
mod download;
mod grade_result;
mod gradescope_export;
mod grading;
mod history;
mod limits;
mod out_folder;
mod pool;
pub mod printing;
mod protocol;
mod results;
pub mod run;
mod sandbox;
mod solution;
mod terms;
mod variants;
pub mod worker;

#[cfg(test)]
use labkit_test_translations as _;

pub use acceptance::Acceptance;
pub use commands::serve_command;
pub use deviations::AS_DRAFTED;
pub use download::ClassError;
pub use grading::{Event, Grading};
pub use history::counted_version;
pub use limits::Limits;
pub use out_folder::remove_results;
pub use pool::{Pool, StartError};
pub use results::LocatedSubmission;
pub use sandbox::SandboxError;
pub use variants::Assignment;
