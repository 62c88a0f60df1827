//! labkit's kubectl. It sends the requests and prints the text of kubectl 1.36. Counterpart: `k8s.io/kubectl`.
//!
//! - [`host`]: [`Host`], the streams, files, clock and connections of the machine on which kubectl runs.
//! - [`computer`]: the host for a real computer.
//! - `command`: the table of commands, the parser of command lines, help and completion.
//! - `context`: `Kubectl`, the value that every verb receives. `error`: errors and how they are printed.
//! - `kubeconfig`: reads and merges kubeconfig files.
//! - `server`: requests, watches and discovery.
//! - `selection`: finds the objects that operands, selectors and files refer to. `manifest`: reads YAML and JSON.
//! - `output`: the formats of `--output`, and aligned columns.
//! - `containers`: finds the Pod and the container of a command, and runs sessions with them.
//! - `json`: reads fields of objects. `patches`: the patch between two versions of an object.
//! - `generate`: builds objects from flags. `changes`: operands of the form `KEY=VALUE`.
//! - `verbs`: one file or folder for each verb.
//!
//! Invariants: only `computer` performs I/O; all other code uses the [`Host`], so it also runs in a simulated node. A
//! verb, flag or value that only the real kubectl supports is refused by name, never ignored.

mod changes;
mod command;
#[cfg(feature = "edge")]
pub mod computer;
mod containers;
mod context;
mod error;
mod generate;
pub mod host;
mod json;
mod kubeconfig;
mod manifest;
mod output;
mod patches;
mod selection;
mod server;
#[cfg(test)]
mod tests;
mod verbs;

pub use command::{Candidate, complete};
pub use context::run;
pub use host::{Connection, Endpoint, FileInfo, Host, Listener};
