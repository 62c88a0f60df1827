//! The grammar of the shell: POSIX commands, with the extensions of busybox ash and bash. Pure.
//!
//! `commands` parses lists, pipelines and compound commands, and `simple` assignments and redirections. `words` parses
//! words and here-documents, and `parameter` parses `${...}`. `bash` parses the extensions of bash, and `braces` expands
//! its braces. `dialect` tells which shells have a construct. `pasted` explains typographic characters.

mod bash;
pub(crate) mod braces;
mod commands;
mod dialect;
mod parameter;
pub(crate) mod pasted;
mod simple;
mod words;

use std::collections::BTreeMap;
use std::ops::Range;
use std::sync::Arc;

use labkit_gaps::Gap;

pub(crate) use bash::{MATCHES, MATCHES_NOT};
pub use dialect::Dialect;
pub(crate) use dialect::extension;

/// Statements that run one after the other. They are in an `Arc`, because background jobs and functions keep them.
pub(super) type List = Vec<Arc<Statement>>;
/// A word before expansion.
pub(super) type Word = Vec<Part>;

/// Pipelines joined by `&&` and `||`.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct Statement {
    pub first: Pipeline,
    pub rest: Vec<(Condition, Pipeline)>,
    /// The text of a statement that ends with `&`, for `jobs`.
    pub background: Option<Arc<str>>,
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
    // `for ((START; CONDITION; STEP))`
    Count { expressions: [Word; 3], body: List },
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
    /// The text of a here-document.
    Text(Word),
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum Part {
    Text {
        text: String,
        quoted: bool,
    },
    Parameter(Parameter),
    /// `$(...)`
    CommandSubstitution {
        body: List,
        quoted: bool,
    },
    /// `<(...)`
    ProcessSubstitution(List),
    /// An arithmetic expansion, `$((...))`.
    Arithmetic(Word),
    /// `(a b)`, the value in the assignment of an array.
    Array(Vec<Word>),
    /// A word that is always a single field: the value in `export NAME=VALUE`, or an operand in `[[ ... ]]`.
    Value(Word),
    /// The right side of `==` in `[[ ... ]]`.
    Pattern(Word),
}

/// `$name`, `${name[index]}`, `${name:-word}`.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(super) struct Parameter {
    pub name: String,
    pub index: Option<Word>,
    pub operation: Option<Operation>,
    /// The words after the operator.
    pub arguments: (Word, Option<Word>),
    pub quoted: bool,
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
    /// `${name/pattern/text}`
    Substitute(Occurrence),
    /// `${name:offset:length}`
    Slice,
    /// `${#name}`, and `${#name[@]}` for the number of elements.
    Length,
    /// The old value in `name+=word`, with all elements of an array.
    Whole,
    /// `${!name}`, and `${!name[@]}` for the indices.
    Indirect,
    /// `${name^^}` and `${name,,}`. A single sign changes only the first letter.
    Case { is_upper: bool, is_all: bool },
}

/// The matches that `${name/pattern/text}` replaces.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Occurrence {
    First,
    All,
    AtStart,
    AtEnd,
}

/// The reason why a text cannot be parsed.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub(super) enum SyntaxError {
    #[error("syntax error: unterminated quoted string")]
    UnterminatedQuote,
    #[error("syntax error: unexpected end of file")]
    EndOfFile,
    #[error("syntax error: unexpected end of file")]
    UnterminatedDocument,
    #[error("syntax error: unexpected {0}")]
    Unexpected(String),
    #[error("{}", Gap::feature(.0).message())]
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

/// Like [`parse`], but a carriage return is no blank, as in a real shell.
pub(super) fn parse_exactly(text: &str) -> Result<List, SyntaxError> {
    Parser { keeps_carriage_returns: true, ..Parser::new(text) }.whole()
}

/// Returns the bytes of each comment in a script, or `None` if the script cannot be parsed.
pub fn comments(script: &str) -> Option<Vec<Range<usize>>> {
    let mut parser = Parser::new(script);
    parser.whole().ok()?;
    let offsets: Vec<usize> = script.char_indices().map(|(offset, _)| offset).chain([script.len()]).collect();
    Some(parser.comments.into_iter().map(|(start, end)| offsets[start]..offsets[end]).collect())
}

/// Whether a shell that has read these lines asks for another one.
pub fn is_unfinished(lines: &str) -> bool {
    match parse(lines) {
        // A backslash at the end continues the line, unless it is escaped or in a comment.
        Ok(_) => lines.ends_with("\\\n") && parse(&format!("{lines}&& :")).is_ok(),
        Err(error) => error.is_unfinished(),
    }
}

/// Returns a word that expands to exactly this text.
pub(super) fn single_quoted(text: &str) -> String {
    format!("'{}'", text.replace('\'', r"'\''"))
}

/// Returns the text of a word without quotes and expansions.
pub(super) fn plain(word: &Word) -> Option<&str> {
    match word.as_slice() {
        [Part::Text { text, quoted: false }] => Some(text),
        _ => None,
    }
}

struct Parser {
    chars: Vec<char>,
    at: usize,
    depth: usize,
    /// The end of the current line, and where the text continues after the line's here-documents.
    here_documents: Option<(usize, usize)>,
    extension: Option<dialect::Extension>,
    /// Whether a carriage return belongs to its word.
    keeps_carriage_returns: bool,
    /// The end of each comment, by its start.
    comments: BTreeMap<usize, usize>,
}
