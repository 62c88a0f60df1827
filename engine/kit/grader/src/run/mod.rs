//! One run of `labkit grade`, from its options to its gradebook.
//!
//! - [`options`]: what to grade, and how. [`host`]: what the run needs from the program around it. [`error`]: why it ends early.
//! - [`inputs`]: reads the labs, the downloads, the roster and the policy. [`of_class`]: the policy and the marks of a class.
//! - [`edited`]: the inputs that are saved during a run. [`folder`]: refuses an output folder with files in the way.
//! - [`accept`] and [`decide`]: store the instructor's decisions. [`teams`]: keeps the teams of each lab.
//! - [`lab`]: grades each lab. [`workers`]: its pool and its sandboxes. [`summary`]: its results in a sentence.
//! - [`clusters`]: the real clusters of a lab, and the share of each shard.
//! - [`course`]: combines the labs with those of earlier runs.
//! - [`kubernetes`]: a Job that does the same in several pods.
//! - [`replayer`]: lends the workers and the sandbox to other commands.

mod accept;
mod clusters;
mod course;
mod decide;
mod edited;
mod error;
mod folder;
mod host;
mod inputs;
mod kubernetes;
mod lab;
mod of_class;
mod options;
mod replayer;
mod summary;
mod teams;
mod workers;

pub use course::CourseRun;
pub use error::{RunError, SHARD_VARIABLE, why_nothing_is_graded};
pub use host::{Host, LabSource, WorkerCommand};
pub use inputs::{Inputs, read_policy, read_rosters};
pub use kubernetes::{GradingJob, JobError, JobOptions};
pub use lab::{LabRun, LabRuns, Run};
pub use of_class::lock_gradebook;
pub use options::{MEMORY_MIB, RunOptions, TIME_LIMIT_SECONDS};
pub use replayer::{Replayer, ReplayerOptions};
pub use summary::summarize;
