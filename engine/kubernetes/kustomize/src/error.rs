//! The reasons why a build fails.

use std::fmt;

pub(crate) type Result<T = (), E = Error> = std::result::Result<T, E>;

/// Formats an error with [`Cause::Invalid`].
macro_rules! invalid {
    ($($format:tt)*) => { $crate::Error::from($crate::Cause::Invalid(format!($($format)*))) };
}
pub(crate) use invalid;

/// A failed build. For a mistake in the files, `Display` gives Kustomize's message.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Error {
    pub cause: Cause,
    /// The file with the mistake, or the kustomization that failed. Empty if there is none.
    pub file: String,
    /// The steps that led to the cause, as Kustomize lists them: `accumulating resources: `.
    steps: String,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Cause {
    /// A mistake that the real Kustomize also rejects.
    Invalid(String),
    /// The path of a file or directory that does not exist.
    Missing(String),
    /// Something that only the real Kustomize supports, such as `the Kustomize field "vars"`.
    Unsupported(String),
    /// A path, as the kustomization has it, that leaves [`crate::Files::root`].
    OutsideRoot(String),
    /// The limit that the build exceeds, such as `2000 objects`.
    Limit(String),
}

impl Error {
    pub(crate) fn unsupported(feature: impl Into<String>) -> Error {
        Cause::Unsupported(feature.into()).into()
    }

    /// Adds the step that failed.
    pub(crate) fn during(mut self, step: &str) -> Error {
        self.steps.insert_str(0, &format!("{step}: "));
        self
    }

    /// Names the file, unless a nearer one is known.
    pub(crate) fn in_file(mut self, file: &str) -> Error {
        if self.file.is_empty() {
            file.clone_into(&mut self.file);
        }
        self
    }
}

impl From<Cause> for Error {
    fn from(cause: Cause) -> Error {
        Error { cause, file: String::new(), steps: String::new() }
    }
}

impl fmt::Display for Error {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Error { cause, file, steps } = self;
        match cause {
            Cause::Invalid(message) => write!(f, "{steps}{message}"),
            Cause::Missing(path) => {
                write!(f, "{steps}evalsymlink failure on '{path}' : lstat {path}: no such file or directory")
            }
            Cause::Unsupported(feature) => write!(f, "{file}: labkit does not support {feature}"),
            Cause::OutsideRoot(path) => write!(f, "{file}: '{path}' is outside the root folder"),
            Cause::Limit(limit) => write!(f, "{file}: the build exceeds labkit's limit of {limit}"),
        }
    }
}

impl std::error::Error for Error {}
