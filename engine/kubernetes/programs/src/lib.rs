//! Students' programs in JavaScript: controllers, schedulers, scheduler plugins, webhooks and plain processes.
//! Counterpart: controller-runtime.
//!
//! - `spec`: [`ProgramSpec`], the declaration of a program. `source`: checks a source before it replaces another.
//! - `registry`: [`Programs`], the programs that a cluster has loaded.
//! - `process`: one run of a replica. It calls the program's functions, and carries out what they ask for.
//! - `queue`, `webhook`, `plugin`: decide when the functions of each role are called.
//! - `cache`: the informers, and the kinds. `requests`: the program's requests to the API server.
//! - `engine`: QuickJS, with `js/globals.js` and `js/api.js`. `js/labkit.d.ts` describes what they provide.
//! - `limits`: what a program may use. [`watchdog`]: ends a program that hangs within the engine.
//! - `diagnosis`: turns errors into messages with the student's line and advice. `log`: the log, and its trace records.
//!
//! Invariants: only JSON crosses between Rust and JavaScript, and no JavaScript value is held across an `await`, so a
//! crash is a plain drop. Time and chance come from the simulation. Nothing that a program sends is trusted.

mod cache;
mod diagnosis;
mod engine;
mod limits;
mod log;
mod plugin;
mod process;
mod queue;
mod registry;
mod requests;
mod source;
mod spec;
pub mod watchdog;
mod webhook;

pub use limits::{SOURCE_BYTES_MAX, too_large};
pub use log::{LogLine, Note};
pub use registry::{Program, Programs};
pub use spec::{CommandSpec, ProgramSpec, Role};

/// The content of `labkit.d.ts`.
pub const TYPES: &str = include_str!("../js/labkit.d.ts");
