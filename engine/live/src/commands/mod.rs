//! The commands for a running lab, one file each. With `--json` they print the lab's reply.

pub mod answer;
pub mod check;
pub mod clock;
mod dispatch;
pub mod exam;
pub mod explain;
pub mod fault;
pub mod hint;
pub mod next;
pub mod node;
pub mod raft;
pub mod snapshot;
pub mod status;
pub mod submit;
pub mod task;
pub mod timeline;

pub use dispatch::run;
