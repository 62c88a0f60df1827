//! Grades a submission: boots the lab's cluster in virtual time, replays the steps, evaluates the checks and writes the report.
//!
//! - [`grade`](mod@grade): a whole run. `setup` and `task_replay`: its parts. `sources`: the tasks that need only a program's source.
//! - `dates`, `webhooks`: give a replay what the live lab took from outside.
//! - [`hidden_setup`]: keeps the puzzles of open tasks out of what a student sees.
//! - `places`: adds the student's file and line to a failure. `observation`: keeps the objects of a run for an author's tools.
//! - `work_summary`: describes a submission for the instructor.
//!
//! Invariants: the same lab, submission and seed give the same bytes. A bug in the engine is listed apart from the verdicts.

mod dates;
pub mod grade;
pub mod hidden_setup;
mod observation;
mod places;
mod setup;
mod sources;
mod task_replay;
mod webhooks;
mod work_summary;

pub use dates::{ScheduledJob, boot_at};
pub use grade::{GradeOptions, grade, grade_with_excerpt, grade_with_history, grade_with_progress};
pub use observation::Observation;
pub use setup::{run_setup, run_task_setup};
pub use webhooks::{RecordedAnswer, WebhookLog};
pub use work_summary::{answer_text, summarize_work, written_answers};
