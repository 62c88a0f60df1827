//! Errors, and the text and exit code with which kubectl reports them. Counterpart: `CheckErr` in `pkg/cmd/util`.

use std::{fmt, io};

use labkit_api::Status;

pub(crate) type Result<T = (), E = Error> = std::result::Result<T, E>;

pub(crate) const TIMED_OUT: &str = "timed out waiting for the condition";

/// Formats an [`Error::Message`].
macro_rules! error {
    ($($format:tt)*) => { $crate::error::Error::Message(format!($($format)*)) };
}
pub(crate) use error;

/// The reason why a command failed. `Display` gives the text of the Go error, for use within other messages.
#[derive(Debug, Clone, PartialEq)]
pub(crate) enum Error {
    /// Printed after `error: `.
    Message(String),
    /// A response of the server: `Error from server (NotFound): ...`, or `The Pod "web" is invalid: ...`.
    Status(Box<Status>),
    /// A request that got no response. `method` is spelled as in Go's messages: `Get`.
    Connection { method: String, url: String, cause: String },
    /// Printed one per line, without `error: `. See [`Error::all`].
    Many(Vec<Error>),
    /// Printed as it is, unless it is empty.
    Exit { text: String, code: i32 },
}

impl Error {
    /// Ends the command without a message.
    pub fn exit(code: i32) -> Error {
        Error::Exit { text: String::new(), code }
    }

    /// Refuses something that only the real kubectl supports, such as `the flag --kuberc`.
    pub fn unsupported(feature: impl fmt::Display) -> Error {
        error!("labkit's built-in kubectl does not support {feature}. Only the real kubectl does.")
    }

    /// Describes a failed file operation as Go does: `open pod.yaml: no such file or directory`.
    pub fn file(operation: &str, path: &str, cause: &io::Error) -> Error {
        error!("{operation} {path}: {}", os_message(cause))
    }

    /// Reports an unknown type as the commands do that look it up themselves: without `error: `.
    pub fn unknown_type(name: &str, group: &str) -> Error {
        let group = if group.is_empty() { String::new() } else { format!(" in group {group:?}") };
        Error::Exit { text: format!("the server doesn't have a resource type {name:?}{group}"), code: 1 }
    }

    /// Reports a manifest whose namespace is not that of the command.
    pub fn other_namespace(given: &str, expected: &str) -> Error {
        error!(
            "the namespace from the provided object {given:?} does not match the namespace {expected:?}. You must pass \
             '--namespace={given}' to perform this operation."
        )
    }

    /// Combines the errors of several objects. Returns `Ok` if there are none.
    pub fn all(errors: Vec<Error>) -> Result {
        let flatten = |error| if let Error::Many(errors) = error { errors } else { vec![error] };
        let mut errors: Vec<Error> = errors.into_iter().flat_map(flatten).collect();
        if errors.len() > 1 { Err(Error::Many(errors)) } else { errors.pop().map_or(Ok(()), Err) }
    }

    /// Adds the file that an object came from, unless `source` is empty: `error when creating "pod.yaml": ...`.
    pub fn when(self, action: &str, source: &str) -> Error {
        if source.is_empty() { self } else { self.prefixed(&format!("error when {action} {source:?}: ")) }
    }

    /// Puts text before the message. A [`Status`] keeps its reason.
    pub fn prefixed(self, prefix: &str) -> Error {
        match self {
            Error::Status(mut status) => {
                status.message.insert_str(0, prefix);
                Error::Status(status)
            }
            other => error!("{prefix}{other}"),
        }
    }

    pub fn status(&self) -> Option<&Status> {
        if let Error::Status(status) = self { Some(status) } else { None }
    }

    /// Whether the server responded with this reason, such as `Conflict`.
    pub fn is(&self, reason: &str) -> bool {
        self.status().is_some_and(|status| status.reason == reason)
    }

    pub fn is_not_found(&self) -> bool {
        self.is("NotFound")
    }

    pub fn exit_code(&self) -> i32 {
        if let Error::Exit { code, .. } = self { *code } else { 1 }
    }

    /// Returns the text that kubectl prints when it exits with this error. It is empty or ends with a newline.
    pub fn report(&self) -> String {
        let text = match self {
            Error::Status(status) if status.reason == "Invalid" => invalid(status),
            Error::Message(text) if !text.starts_with("error: ") => format!("error: {text}"),
            Error::Many(errors) => errors.iter().map(|error| error.line() + "\n").collect(),
            other => other.line(),
        };
        if text.is_empty() || text.ends_with('\n') { text } else { text + "\n" }
    }

    /// Returns the text of this error as one of several.
    pub fn line(&self) -> String {
        match self {
            Error::Status(status) => match status.reason.as_str() {
                "Unauthorized" => format!("error: You must be logged in to the server ({status})"),
                "" => format!("Error from server: {status}"),
                reason => format!("Error from server ({reason}): {status}"),
            },
            Error::Connection { url, cause, .. } if cause.contains("connection refused") => {
                let host = url.split('/').nth(2).unwrap_or(url);
                format!(
                    "The connection to the server {host} was refused - did you specify the right host or port?"
                )
            }
            Error::Connection { cause, .. } => format!("Unable to connect to the server: {cause}"),
            other => other.to_string(),
        }
    }
}

fn invalid(status: &Status) -> String {
    let details = status.details.clone().unwrap_or_default();
    let subject = if !details.kind.is_empty() || !details.name.is_empty() {
        format!("The {} {:?} is invalid", details.kind, details.name)
    } else if details.causes.is_empty() && !status.message.is_empty() {
        format!("The request is invalid: {status}")
    } else {
        "The request is invalid".to_owned()
    };
    let causes = distinct(details.causes.iter().map(|cause| format!("{}: {}", cause.field, cause.message)));
    if causes.is_empty() { subject } else { bulleted(&format!("{subject}: "), &causes) }
}

/// Puts one item after the heading, or several items on lines of their own.
pub(crate) fn bulleted(heading: &str, items: &[String]) -> String {
    match items {
        [item] => format!("{heading}{item}"),
        items => format!("{heading}\n* {}", items.join("\n* ")),
    }
}

/// Removes repeated items and keeps the order.
pub(crate) fn distinct<T: Ord + Clone>(items: impl IntoIterator<Item = T>) -> Vec<T> {
    let mut seen = std::collections::BTreeSet::new();
    items.into_iter().filter(|item| seen.insert(item.clone())).collect()
}

/// Returns Go's text for an error of the operating system.
pub fn os_message(error: &io::Error) -> String {
    if error.kind() == io::ErrorKind::NotFound {
        return "no such file or directory".to_owned();
    }
    let text = error.to_string();
    text.split(" (os error").next().unwrap_or_default().to_lowercase()
}

impl fmt::Display for Error {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Error::Message(text) | Error::Exit { text, .. } => f.write_str(text),
            Error::Status(status) => f.write_str(&status.message),
            Error::Connection { method, url, cause } => write!(f, "{method} {url:?}: {cause}"),
            Error::Many(errors) => match distinct(errors.iter().map(Error::to_string)).as_slice() {
                [text] => f.write_str(text),
                texts => write!(f, "[{}]", texts.join(", ")),
            },
        }
    }
}

impl From<String> for Error {
    fn from(text: String) -> Error {
        Error::Message(text)
    }
}

impl From<&str> for Error {
    fn from(text: &str) -> Error {
        Error::Message(text.to_owned())
    }
}

impl From<Status> for Error {
    fn from(status: Status) -> Error {
        Error::Status(Box::new(status))
    }
}
