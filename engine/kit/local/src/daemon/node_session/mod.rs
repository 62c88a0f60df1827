//! Sessions on the nodes of a running cluster, over the control socket of a lab or of `labkit up`. After the request,
//! both sides send one JSON document per line.

pub mod client;
mod remote_editor;
pub(crate) mod server;

use labkit_live::protocol::ErrorReply;
use serde::{Deserialize, Serialize};

/// What the client sends. Bytes are in base64.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum NodeInput {
    Stdin(String),
    StdinEnd,
    /// The size of the terminal in characters. A client with a terminal sends it first, and after each change.
    Resize {
        width: u16,
        height: u16,
    },
    /// The answer to [`NodeOutput::Edit`]: the new content, or the reason why the editor failed.
    Edited(Result<String, String>),
}

/// What the node sends back.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum NodeOutput {
    Stdout(String),
    Stderr(String),
    /// Asks the client to open a file in its editor.
    Edit {
        program: String,
        file: String,
        content: String,
    },
    /// The result of the last edit was not saved.
    KeepCopy,
    /// The command's exit code. It is the last message.
    Exit(i32),
    Failed(ErrorReply),
}
