//! Errors in a command line, with the messages of pflag and Go's `flag`.

use std::fmt;

use crate::value::ValueError;

/// The first error in a command line.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct FlagError {
    /// The whole word that contains the flag, such as `--limit=x`.
    pub word: String,
    pub kind: ErrorKind,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum ErrorKind {
    BadSyntax(String),
    Unknown(Spelling),
    MissingValue(Spelling),
    /// The message is pflag's in every syntax.
    InvalidValue {
        name: &'static str,
        letter: Option<char>,
        value: String,
        cause: ValueError,
    },
    /// The flag with this name has [`Kind::Refused`](crate::Kind::Refused).
    Refused(&'static str),
}

/// A flag as a message names it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Spelling {
    /// pflag's `--name`.
    TwoDashes(String),
    /// Go's `-name`.
    OneDash(String),
    /// pflag's `'k' in -keys`. `rest` is the text after the letter.
    Letter { letter: char, rest: String },
}

impl fmt::Display for FlagError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.kind.fmt(f)
    }
}

impl std::error::Error for FlagError {}

impl fmt::Display for ErrorKind {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            ErrorKind::BadSyntax(word) => write!(f, "bad flag syntax: {word}"),
            ErrorKind::Unknown(flag @ Spelling::TwoDashes(_)) => write!(f, "unknown flag: {flag}"),
            ErrorKind::Unknown(flag @ Spelling::OneDash(_)) => {
                write!(f, "flag provided but not defined: {flag}")
            }
            ErrorKind::Unknown(flag @ Spelling::Letter { .. }) => write!(f, "unknown shorthand flag: {flag}"),
            ErrorKind::MissingValue(flag) => write!(f, "flag needs an argument: {flag}"),
            ErrorKind::InvalidValue { name, letter, value, cause } => {
                let shorthand = letter.map_or(String::new(), |letter| format!("-{letter}, "));
                write!(f, "invalid argument {value:?} for \"{shorthand}--{name}\" flag: {cause}")
            }
            ErrorKind::Refused(name) => write!(f, "labkit does not support the flag --{name}"),
        }
    }
}

impl fmt::Display for Spelling {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Spelling::TwoDashes(name) => write!(f, "--{name}"),
            Spelling::OneDash(name) => write!(f, "-{name}"),
            Spelling::Letter { letter, rest } => write!(f, "{letter:?} in -{letter}{rest}"),
        }
    }
}
