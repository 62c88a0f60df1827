//! labkit's kubectl. It sends the requests and prints the text of the release that labkit follows. Counterpart: `k8s.io/kubectl`.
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
//! - `json`: the kind and the owner of an object. `patches`: the patch between two versions of an object.
//! - `generate`: builds objects from flags. `changes`: operands of the form `KEY=VALUE`. `change_cause`: `--record`.
//! - [`client`], [`formats`]: the parts that Helm shares with kubectl.
//! - `verbs`: one file or folder for each verb.
//!
//! Invariants: only `computer` performs I/O; all other code uses the [`Host`], so it also runs in a simulated node. A
//! verb, flag or value that only the real kubectl supports is refused by name, never ignored.

mod change_cause;
mod changes;
pub mod client;
mod command;
#[cfg(feature = "edge")]
pub mod computer;
mod containers;
mod context;
mod error;
pub mod formats;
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

use std::sync::Arc;

use futures::future::BoxFuture;

pub use command::Candidate;
pub use host::{Connection, Endpoint, FileInfo, Host, Listener};

/// Runs kubectl and returns its exit code. `arguments` does not include the name of the program.
pub fn run(host: Arc<dyn Host>, arguments: &[String]) -> BoxFuture<'_, i32> {
    Box::pin(context::run(&verbs::ROOT, host, arguments))
}

/// Completes the last word of a command line, which can be empty. `words` does not include the name of the program.
/// The result is empty where a file name fits, and after any error.
pub fn complete(host: Arc<dyn Host>, words: &[String]) -> BoxFuture<'_, Vec<Candidate>> {
    Box::pin(async move { command::candidates(&verbs::ROOT, host, words).await.unwrap_or_default() })
}
