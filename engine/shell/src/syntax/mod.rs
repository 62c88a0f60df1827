//! The grammar of the shell: POSIX commands, as busybox ash accepts them. Pure.
//!
//! `commands` parses lists, pipelines and compound commands. `words` parses words, expansions and here-documents.
//! `bash` parses the extensions of bash that charts use.

mod bash;
mod commands;
mod words;

use std::sync::Arc;

pub(crate) use bash::{MATCHES, MATCHES_NOT};

/// Statements that run one after the other. They are in an `Arc`, because background jobs and functions keep them.
pub(super) type List = Vec<Arc<Statement>>;
/// A word before expansion.
pub(super) type Word = Vec<Part>;

/// Pipelines joined by `&&` and `||`.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct Statement {
    pub first: Pipeline,
    pub rest: Vec<(Condition, Pipeline)>,
    /// Whether the statement ends with `&`.
    pub in_background: bool,
}

impl Statement {
    /// Whether the statement is a single command that may be a program.
    pub fn is_simple_command(&self) -> bool {
        let is_simple = |command: &Arc<Command>| matches!(command.kind, Kind::Simple { .. });
        let is_alone = self.rest.is_empty() && self.first.commands.len() == 1 && !self.first.negated;
        is_alone && self.first.commands.iter().all(is_simple)
    }
}

/// When a pipeline runs, given the exit code of the previous one.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Condition {
    /// After `&&`.
    Succeeded,
    /// After `||`.
    Failed,
}

#[derive(Debug, PartialEq, Eq)]
pub(super) struct Pipeline {
    pub negated: bool,
    pub commands: Vec<Arc<Command>>,
}

#[derive(Debug, PartialEq, Eq)]
pub(super) struct Command {
    pub kind: Kind,
    pub redirects: Vec<Redirect>,
}

#[derive(Debug, PartialEq, Eq)]
pub(super) enum Kind {
    Simple { assignments: Vec<(String, Word)>, words: Vec<Word> },
    Group { body: List, subshell: bool },
    If { branches: Vec<(List, List)>, otherwise: List },
    Loop { until: bool, condition: List, body: List },
    For { name: String, words: Option<Vec<Word>>, body: List },
    Case { word: Word, arms: Vec<(Vec<Word>, List)> },
    Function { name: String, body: Arc<Command> },
}

#[derive(Debug, PartialEq, Eq)]
pub(super) struct Redirect {
    /// File descriptor: 0, 1 or 2.
    pub stream: u8,
    pub to: Target,
}

#[derive(Debug, PartialEq, Eq)]
pub(super) enum Target {
    Read(Word),
    Write(Word),
    Append(Word),
    Stream(u8),
    /// `&>FILE`: both stdout and stderr.
    Both(Word),
    /// The text of a here-document.
    Text(Word),
}

#[derive(Debug, PartialEq, Eq)]
pub(super) enum Part {
    Text {
        text: String,
        quoted: bool,
    },
    /// `$name`, `${name}`, `${name:-word}`.
    Variable {
        name: String,
        operation: Option<(Operation, Word)>,
        quoted: bool,
    },
    /// `$(...)`
    CommandSubstitution {
        body: List,
        quoted: bool,
    },
    /// An arithmetic expansion, `$((...))`.
    Arithmetic(Word),
    /// `(a b)`, the value in the assignment of an array.
    Array(Vec<Word>),
}

/// What `${name...}` does with the value of a variable.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Operation {
    /// `${name:-word}`. Without the colon, an empty value counts as set.
    Default { empty_is_unset: bool },
    /// `${name:=word}`
    Assign { empty_is_unset: bool },
    /// `${name:?word}`
    Require { empty_is_unset: bool },
    /// `${name:+word}`
    Replace { empty_is_unset: bool },
    /// `${name#pattern}`, and `${name##pattern}` for the longest match.
    RemovePrefix { longest: bool },
    /// `${name%pattern}`, and `${name%%pattern}` for the longest match.
    RemoveSuffix { longest: bool },
    /// `${#name}`
    Length,
    /// `${name[index]}`, and `${name[@]}` for all elements.
    Element,
    /// `${#name[@]}`
    Count,
    /// The old value in `name+=word`, with all elements of an array.
    Whole,
    /// `${!name}`
    Indirect,
    /// `${name^^}` and `${name,,}`
    Case { is_upper: bool },
}

/// The reason why a text cannot be parsed.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub(super) enum SyntaxError {
    #[error("syntax error: unterminated quoted string")]
    UnterminatedQuote,
    #[error("syntax error: unexpected end of file")]
    EndOfFile,
    #[error("syntax error: unexpected {0}")]
    Unexpected(String),
    #[error("labkit: {0} is not simulated")]
    NotSimulated(&'static str),
}

impl SyntaxError {
    /// Whether more lines can complete the text.
    pub fn is_unfinished(&self) -> bool {
        !matches!(self, SyntaxError::Unexpected(_) | SyntaxError::NotSimulated(_))
    }
}

pub(super) fn parse(text: &str) -> Result<List, SyntaxError> {
    Parser::new(text).whole()
}

struct Parser {
    chars: Vec<char>,
    at: usize,
    depth: usize,
    /// The end of the current line, and where the text continues after the line's here-documents.
    here_documents: Option<(usize, usize)>,
}
