//! The output of a command, or the reason why it failed.

use crate::error::EtcdError;

/// Output and exit code of a command.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct CtlOutput {
    /// Keys and values are not always text.
    pub stdout: Vec<u8>,
    pub stderr: String,
    /// 0 for success, 1 for an error, 2 if a lease could not be renewed, 3 for invalid input, 4 for an unsupported
    /// feature, 5 if a snapshot could not be saved, 128 for invalid arguments.
    pub code: i32,
}

impl CtlOutput {
    pub fn printed(stdout: impl Into<Vec<u8>>) -> CtlOutput {
        CtlOutput { stdout: stdout.into(), ..CtlOutput::default() }
    }

    /// Returns the standard output, with invalid UTF-8 replaced.
    pub fn text(&self) -> String {
        String::from_utf8_lossy(&self.stdout).into_owned()
    }
}

/// Reason why a command failed.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Failure {
    /// Text after `Error: `. If it is empty, that line is omitted.
    pub message: String,
    pub code: i32,
    /// Output from before the failure.
    pub stdout: String,
    pub stderr: String,
}

impl Failure {
    pub fn new(message: impl Into<String>) -> Failure {
        Failure { message: message.into(), code: 1, stdout: String::new(), stderr: String::new() }
    }

    /// Exit code `ExitInvalidInput`.
    pub fn invalid_input(message: impl Into<String>) -> Failure {
        Failure { code: 3, ..Failure::new(message) }
    }

    /// Exit code `ExitBadFeature`.
    pub fn bad_feature(message: impl Into<String>) -> Failure {
        Failure { code: 4, ..Failure::new(message) }
    }

    /// Refuses a command, a flag or a value that only the real etcdctl has.
    pub fn unsupported(what: &str) -> Failure {
        Failure::bad_feature(format!("labkit's etcdctl does not support {what}"))
    }

    /// Exit code `ExitBadArgs`.
    pub fn bad_args(message: impl Into<String>) -> Failure {
        Failure { code: 128, ..Failure::new(message) }
    }
}

impl From<EtcdError> for Failure {
    fn from(error: EtcdError) -> Failure {
        Failure::new(error.to_string())
    }
}

impl From<labkit_flags::ErrorKind> for Failure {
    fn from(error: labkit_flags::ErrorKind) -> Failure {
        Failure::new(error.to_string())
    }
}

impl From<Failure> for CtlOutput {
    fn from(Failure { message, code, stdout, mut stderr }: Failure) -> CtlOutput {
        if !message.is_empty() {
            stderr.push_str(&format!("Error: {message}\n"));
        }
        CtlOutput { stdout: stdout.into(), stderr, code }
    }
}
