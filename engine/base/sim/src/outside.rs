//! Calls from the world to programs on the host, such as a student's webhook. A replay cannot reach these programs, so
//! whoever records the world also keeps their answers.

use std::fmt::Debug;

use bytes::Bytes;
use serde_json::Value;

/// The result of a call.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Answer {
    Response {
        code: u16,
        body: Bytes,
    },
    /// The connection failed with this message.
    Failed(String),
    TimedOut,
}

/// Keeps the answers of outside programs. `request` is the body of the call, or null.
pub trait Outside: Debug + Send + Sync {
    /// Returns the recorded answer in a replay. Without one, the caller makes the call.
    fn replay(&self, url: &str, request: &Value) -> Option<Answer>;

    fn record(&self, url: &str, request: &Value, answer: &Answer);
}
