//! The lab engine: reads a lab from YAML, boots its control plane, replays a submission, injects the faults,
//! evaluates the checks and writes the report.
//!
//! - `files`: the types of a course's files, their schemas, and the loader.
//! - `run`: steps, faults and checks, in a graded replay and in a live session.
//!
//! A verb keeps its fields and its behaviour in one file, so both folders are in one crate. The notations of lab files are
//! in `labkit_notation`, and the reports in `labkit_reports`.
//!
//! Invariants: this crate opens no files but reads them through [`Files`]. The same lab, submission and seed give the
//! same bytes. A student's mistake fails a check; an engine bug is listed separately in the report.

pub mod files;
pub mod run;

pub use files::course::{BUILT_IN_FOLDER, BUILT_IN_PREFIX, Course, CourseSession, LabEntry};
pub use files::lab::{Lab, PictureView, Task};
pub use files::load::{BuiltInCourse, Lock, renamed_copy, with_built_in};
pub use files::load::{
    Homework, LabFolder, LabOutline, LoadedCourse, Page, PolicyFile, SessionPages, load_course, load_lab,
    load_lab_by_name, load_lab_names, load_outline, load_pages,
};
pub use files::load::{
    add_lab_to_course, decode_source, drill_files, load_course_file, load_drills, load_images, parse_answer,
    parse_lab,
};
pub use files::mode::Mode;
pub use files::schema::{schema_text, schemas};
pub use files::source::{FILE_BYTES_MAX, Files, MemoryFiles, files_below};
pub use files::submission::{Equivalent, Expect, Played, PlayedTask, Submission};
pub use files::translations;
pub use files::variants::{starting_seed, student_seed};
pub use files::{drills, kubeadm, page, policy, schema};
pub use labkit_cluster::programs;
pub use labkit_notation::diagnostic::{Diagnostic, render_plain};
pub use labkit_notation::document::{decode, decode_leniently, did_you_mean, to_compact_yaml, to_yaml};
pub use labkit_notation::keyboard::in_latin_layout;
pub use labkit_notation::shell_words::quoted as shell_quoted;
pub use labkit_notation::{cel, duration, manifests};
pub use labkit_reports::exam_attempt::ExamAttempt;
pub use labkit_reports::query::{ObjectOrKey, Query};
pub use labkit_reports::report::{
    CheckReport, CheckStatistics, ClassReport, Divergence, FaultReport, GradedSubmission, Outcome, Pasted,
    Report, StepOutcome, StepReport, TaskReport, TimelineGap, Verdict,
};
pub use labkit_reports::request_stages::{RequestStages, request_stages};
pub use labkit_reports::store_history::{KeyAtRevision, StoreAtRevision, StoreHistory};
pub use labkit_reports::{application, copies, picture, report};
pub use labkit_text::{self as text, Language, Text, text};
pub use labkit_why as why;
pub use labkit_work::{NewerRelease, Release};
pub use run::export::{Omission, is_read_only};
pub use run::grade::{
    self, GradeOptions, grade, grade_with_excerpt, grade_with_history, grade_with_progress,
};
pub use run::hidden_setup::notice as hidden_setup_notice;
pub use run::session::snapshot::Snapshot;
pub use run::session::{Session, boot_cluster, load_submission, load_submission_in_lab};
pub use run::webhooks::WebhookAnswer;
pub use run::work_summary::{summarize_work, written_answers};
pub use run::{checks, faults, real_time, session, steps};
