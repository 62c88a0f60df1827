//! Sessions on the nodes of a running cluster, over the control socket of a lab or of `labkit up`. After the request,
//! both sides send one JSON document per line.

pub mod notes;
pub mod server;

use serde::{Deserialize, Serialize};

use crate::failure::Exit;

/// Environment variable with the folder of a cluster that `labkit up` runs.
pub const UP_FOLDER: &str = "LABKIT_UP";

/// Starts a session. Without a command, it is a shell.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct NodeRequest {
    pub node: String,
    pub command: Vec<String>,
    /// Whether the client is a terminal.
    pub tty: bool,
}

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
    Failed {
        exit: Exit,
        message: String,
        next: Option<String>,
    },
}
