//! Why a request has no response.

use std::fmt;

/// Each has the text that a Go program would print.
#[derive(Debug)]
pub enum ConnectionError {
    /// The server's certificate is not accepted.
    Untrusted(String),
    Other(String),
}

impl fmt::Display for ConnectionError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (ConnectionError::Untrusted(message) | ConnectionError::Other(message)) = self;
        f.write_str(message)
    }
}

impl From<String> for ConnectionError {
    fn from(message: String) -> ConnectionError {
        ConnectionError::Other(message)
    }
}

impl From<&str> for ConnectionError {
    fn from(message: &str) -> ConnectionError {
        ConnectionError::Other(message.to_owned())
    }
}
