//! What labkit keeps on a student's computer.
//!
//! - [`State`]: the folders of running labs. [`LabState`]: the files of one of them.
//! - [`running`] finds the lab that a command is for, unless it is [`suspended`].
//! - [`ClusterRecord`]: the real cluster that has the objects of a lab.
//! - [`SavedWork`]: the work of one [`Student`] in one lab. [`unfinished`]: labs that can continue.
//! - [`origin`]: the saved work from which a lab starts. [`BestWork`]: the version that is submitted.
//! - [`SavedExam`]: the practice exam. [`shell_link`]: the lab that a shell is connected to.
//! - [`progress`]: the student's best scores. [`record`]: their misses and reviews. [`last_run`]: the report of the last run.
//! - [`current_student`]: whose these are, if students share an account.
//! - [`CourseKey`] and [`Owner`]: recognize the course that all of these belong to.
//! - [`files`]: writes and locks files. [`replaced`]: copies of files that a command has replaced.
//! - [`environment`]: variables. [`real_time`]: the machine's clock.
//!
//! Invariants: the files of a newer release are never changed. Only their owner has access to these folders. This module
//! loads no course and contacts no class server.

mod best_work;
mod cluster_record;
mod course_key;
pub mod current_student;
pub mod environment;
pub mod files;
mod lab_state;
pub mod last_run;
pub mod origin;
mod owner;
mod practice_exam;
pub mod progress;
pub mod real_time;
pub mod record;
pub mod replaced;
pub mod running;
mod saved;
pub mod shell_link;
mod state;
pub mod suspended;
pub mod unfinished;

pub use best_work::BestWork;
pub use cluster_record::ClusterRecord;
pub use course_key::CourseKey;
pub use lab_state::{LabState, RunLock, with_socket_path};
pub use owner::Owner;
pub use practice_exam::SavedExam;
pub use saved::copies::{Copies, StoreError};
pub use saved::student::Student;
pub use saved::summary::Summary;
pub use saved::{Loaded, SavedWork, attempts_name};
pub use state::{LAB_VARIABLE, State, cache_folder};
