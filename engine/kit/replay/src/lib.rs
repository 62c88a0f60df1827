//! Plays work and judges it. A live lab, its resume and its grading all use the one player and the one judge.
//!
//! - `player`: when each step runs. `judge`: the final verdicts of a task. `setup`: how a lab and a task begin.
//! - `replay`: plays work in a new cluster. `sources`: the tasks that need only a program's source.
//! - `grade`: a whole graded run, with its `options`, its `report`, and what `graded_run` keeps of it.
//!   `playthrough`: its tasks, one at a time. `earlier_runs`: the points of an exam in which the student has gone back.
//! - `start`: plays the common start of many runs once. `forks`: the copies of this process that finish them.
//! - `in_place`: a graded run on a real cluster. `rehearsal`: the requests of a lab's own steps.
//! - `webhooks`, `undated`: give a replay what the live lab took from outside.
//! - [`hidden_setup`]: keeps the puzzles of open tasks out of what a student sees.
//! - `places`: adds the student's file and line to a failure. `observation`: keeps the objects of a run for an author's tools.
//! - `homework`: the warnings about plain manifests.
//! - `work_summary`: describes a submission for the instructor.
//!
//! Invariants: in the simulation, the same lab, submission and seed give the same bytes. A bug in the engine is listed apart from the verdicts.

mod earlier_runs;
mod forks;
mod grade;
mod graded_run;
pub mod hidden_setup;
mod homework;
mod in_place;
mod judge;
mod observation;
mod options;
mod places;
mod player;
mod playthrough;
mod rehearsal;
mod replay;
pub mod report;
mod setup;
mod sources;
mod start;
mod undated;
mod webhooks;
mod work_summary;

pub use forks::Forks;
pub use grade::{Grading, grade};
pub use graded_run::{GradedRun, Keep, RunHistory};
pub use homework::refused_manifests;
pub use judge::{EndOfTask, JudgedTask, look_ahead, needs_look_ahead};
pub use observation::Observation;
pub use options::{GradeOptions, for_verdicts, trusted};
pub use player::{Cue, Player, TaskWork};
pub use rehearsal::{Rehearsal, RehearsedStep, StepPlace, rehearse};
pub use replay::{Script, steps_by_task};
pub use setup::{begin_task, boot_at, run_setup, run_task_setup};
pub use start::SharedStart;
pub use undated::ScheduledJob;
pub use webhooks::{RecordedAnswer, WebhookLog};
pub use work_summary::{answer_text, summarize_work, written_answers};
