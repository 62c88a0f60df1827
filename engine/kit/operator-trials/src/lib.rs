//! Tests an operator that runs as a process of this computer, in any language.
//!
//! - [`try_lab`]: runs the trials of a lab's controller. [`compare`]: runs trials without a lab. Both return [`Findings`].
//! - [`Bench`]: gives each run a cluster and a thread, and repeats a run that the machine has spoiled. `slots`: how many run at once.
//! - `real_time`: one run of a trial against a process, and the comparison of its end state.
//! - [`LocalCommand`]: starts the process. `running`: reads and kills it. [`process_tree`]: measures it.
//! - [`relay`]: lets a process in a sandbox without a network reach its cluster.
//!
//! Invariants: no process outlives its run. A process gets no kubeconfig but that of its run. A failure on a machine that
//! is too slow is undecided. This crate prints nothing.

mod bench;
mod compared;
mod findings;
mod local;
mod of_lab;
pub mod process_tree;
mod real_time;
pub mod relay;
mod running;
mod slots;

pub use bench::{Bench, BenchOptions, JOBS, PATIENCE_SECONDS};
pub use compared::compare;
pub use findings::{Findings, TrialFinding};
pub use labkit_cluster::{Access, Launched, Launcher};
pub use local::LocalCommand;
pub use of_lab::{Selection, try_lab};
pub use real_time::Finding;
pub use real_time::compared::{Samples, Scenario};
pub use running::{Surroundings, start};
