//! The call of a command: its arguments, its streams and the process that runs it.

use std::fmt::Display;
use std::ops::Deref;

use jiff::Timestamp;

use super::options::Options;
use crate::context::ProcessContext;
use crate::files::{Files, base};
use crate::streams::{Io, StreamError};

/// The exit code of a command, or the error of one of its streams.
pub(super) type CommandResult = Result<i32, StreamError>;

/// The arguments and streams of a command.
pub(crate) struct Call<'a> {
    pub(super) words: &'a [String],
    pub(super) io: Io,
    /// The parsed arguments of a command that declares its options.
    pub(super) options: Options,
}

/// The call of a program that needs no shell.
pub(super) struct ProgramCall<'a> {
    pub call: &'a Call<'a>,
    pub context: &'a ProcessContext,
}

impl<'a> Call<'a> {
    pub fn new(words: &'a [String], io: Io) -> Call<'a> {
        Call { words, io, options: Options::default() }
    }

    pub(super) fn name(&self) -> &str {
        base(&self.words[0])
    }

    pub(super) fn arguments(&self) -> &[String] {
        &self.words[1..]
    }

    pub(super) fn has(&self, letter: char) -> bool {
        self.options.has(letter)
    }

    /// Returns the arguments that are not options.
    pub(super) fn operands(&self) -> &[String] {
        &self.options.operands
    }

    /// Returns the files to read. `-` is stdin, which a command without operands reads.
    pub(super) fn inputs(&self) -> Vec<String> {
        let names = self.operands();
        if names.is_empty() { vec!["-".to_owned()] } else { names.to_vec() }
    }

    pub(super) async fn print(&self, text: impl AsRef<[u8]>) -> Result<(), StreamError> {
        self.io.stdout.write(text).await
    }

    /// Prints an error message after the command's name. Returns exit code 1.
    pub(super) async fn print_error(&self, message: impl Display) -> CommandResult {
        self.io.stderr.write(format!("{}: {message}\n", self.name())).await?;
        Ok(1)
    }
}

impl ProgramCall<'_> {
    pub fn path(&self, name: &str) -> String {
        self.context.path(name)
    }

    pub fn files(&self) -> &Files {
        &self.context.files
    }

    pub fn now(&self) -> Timestamp {
        self.context.world.clock().now()
    }
}

impl<'a> Deref for ProgramCall<'a> {
    type Target = Call<'a>;

    fn deref(&self) -> &Call<'a> {
        self.call
    }
}
