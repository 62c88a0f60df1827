//! A run of a lab. `verbs` defines the interfaces that `steps`, `faults` and `checks` implement, and `state` is what
//! they act on. `play` drives them over time, and `verdicts` turns the results into points. `grade` replays a
//! submission in virtual time, with `task_replay`. `session` is a live lab, which `export` records as a submission. `hidden_setup`
//! keeps the puzzles of open tasks out of what a student sees of either. `trial` runs steps and checks in a second
//! cluster, and `program_cases` generates the faults for the trial of a program. `real_time` runs such
//! trials against a process on this computer. `sources` spares grading the drafts.
//! `dates` and `webhooks` give a replay what the live lab took from outside. `work_summary` describes a submission.
//! `places` adds the student's file and line to a failure. `observation` keeps the objects of a run for an author's tools.

pub mod checks;
pub(crate) mod dates;
pub(crate) mod export;
pub mod faults;
pub mod grade;
pub(crate) mod hidden_setup;
pub mod observation;
mod places;
pub(crate) mod play;
pub(crate) mod program_cases;
pub mod real_time;
pub mod session;
pub(crate) mod sources;
pub(crate) mod state;
pub mod steps;
mod task_replay;
pub(crate) mod trial;
pub(crate) mod verbs;
pub(crate) mod verdicts;
pub(crate) mod webhooks;
pub(crate) mod work_summary;
