//! The lab engine: reads a lab from YAML, boots its control plane, replays a submission, injects the faults,
//! evaluates the checks and writes the report.
//!
//! The parts, lowest first. A part imports only parts above it in this list:
//!
//! - [`text`], [`duration`], `files`, [`links`], `diagnostic`, `template`, `shell_words`, `clients`: small types.
//! - `document`: YAML with source positions, and its validation against a schema.
//! - `objects`, [`cel`], `identity`: references to cluster objects, expressions and users in lab files.
//! - `exam`: exam handouts and their time limit. [`copies`]: finds submissions that come from the same run.
//! - [`report`]: results as JSON, text, Markdown and JUnit, and results of a class as CSV and for Gradescope.
//! - `run`: the state of a running lab: its cluster, faults, loads and answers.
//! - `verbs`: the interfaces of steps, faults and checks. Its macro generates a struct with common fields and one
//!   optional field per verb.
//! - [`faults`], [`steps`], [`checks`]: the verbs, with a file for each.
//! - [`kubeadm`]: kubeadm's configuration files.
//! - `variants`, `lab`, `course`, `submission`, [`policy`], [`drills`]: the types of the files. [`schema`]: their JSON schemas.
//! - `query`: a filter for the timeline. `store_history`: the content of etcd at a revision. [`picture`]: a run as frames.
//!   `request_stages`: the decisions of the API server about a request, in words.
//! - `load`: the loader, which reports every problem in every file at once, with its position.
//! - `play`: runs steps and evaluates checks over time. `verdicts`: turns their results into points. `work`:
//!   summarizes a submission for the instructor.
//! - [`grade`]: replays a submission in virtual time. `export`: records a live lab as a submission. [`session`]: a live
//!   lab, in real time.
//! - `lint`: tests a lab with its own submissions, with `mutants` of its solution, and with `probes`. [`executor`]:
//!   where its runs take place. `record`: turns a live lab into one of the lab's own submissions.
//!
//! Invariants: this crate opens no files but reads them through [`Files`]. The same lab, submission and seed give the
//! same bytes. A student's mistake fails a check; an engine bug is listed separately in the report.

pub mod cel;
pub mod checks;
mod clients;
pub mod copies;
mod course;
mod diagnostic;
mod document;
pub mod drills;
pub mod duration;
mod exam;
pub mod executor;
mod export;
pub mod faults;
mod files;
pub mod fold;
pub mod grade;
mod identity;
pub mod kubeadm;
mod lab;
pub mod links;
mod lint;
mod lint_drills;
mod load;
mod mutants;
mod objects;
pub mod picture;
mod play;
pub mod policy;
mod probes;
mod query;
pub mod quoted;
mod record;
pub mod report;
mod request_stages;
mod run;
pub mod schema;
pub mod session;
mod shell_words;
pub mod solution;
pub mod steps;
mod store_history;
mod submission;
mod template;
pub mod text;
mod variants;
mod verbs;
mod verdicts;
mod work;

pub use course::{Course, CourseSession};
pub use diagnostic::{Diagnostic, render_plain};
pub use document::{decode, did_you_mean, to_yaml};
pub use exam::ExamAttempt;
pub use export::Omission;
pub use files::{FILE_BYTES_MAX, Files, MemoryFiles};
pub use grade::{GradeOptions, grade, grade_with_excerpt, grade_with_history};
pub use lab::{Lab, Task};
pub use lint::{LintOptions, LintResult, Pasted, Survivor, lint_lab, lint_with, lint_without_mutants};
pub use lint_drills::lint_drills;
pub use load::{
    LabFolder, LoadedCourse, Page, PolicyFile, SessionPages, load_course, load_lab, load_lab_by_name,
    load_lab_names, load_outline, load_pages, load_submission,
};
pub use load::{add_lab_to_course, drill_files, load_drills, load_images, parse_answer, parse_lab};
pub use probes::Finding;
pub use query::{ObjectOrKey, Query};
pub use record::{Recorded, record};
pub use report::{
    CheckReport, CheckStatistics, ClassReport, FaultReport, GradedSubmission, Outcome, Report, StepReport,
    TaskReport, TimelineGap, Verdict,
};
pub use request_stages::{RequestStages, request_stages};
pub use schema::{schema_text, schemas};
pub use session::Session;
pub use session::snapshot::Snapshot;
pub use shell_words::quoted as shell_quoted;
pub use store_history::{KeyAtRevision, StoreAtRevision, StoreHistory};
pub use submission::{Equivalent, Expect, Played, PlayedTask, Submission};
pub use text::{Language, Text};
pub use variants::student_seed;
pub use work::summarize_work;
