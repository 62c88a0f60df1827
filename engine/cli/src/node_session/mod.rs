//! Sessions on the nodes of a running cluster, over the control socket of a lab or of `labkit up`. After the request,
//! both sides send one JSON document per line.

pub mod notes;
pub mod server;

use labkit_live::protocol::ErrorReply;
use serde::{Deserialize, Serialize};

/// What the client sends. Bytes are in base64.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum NodeInput {
    Stdin(String),
    StdinEnd,
}

/// What the node sends back.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum NodeOutput {
    Stdout(String),
    Stderr(String),
    /// The command's exit code. It is the last message.
    Exit(i32),
    Failed(ErrorReply),
}
