//! How a program of a machine ends.

use futures::future::BoxFuture;
use labkit_gaps::Gap;
use labkit_shell::{Call, CommandResult, OptionSpec, Options, StreamError};

use crate::machine::preview::{CANNOT_EXECUTE, refusal};

/// The exit code of a program, or the reason why it failed.
pub(super) type ProgramResult = Result<i32, ProgramError>;

pub(super) enum ProgramError {
    Stream(StreamError),
    Message { text: String, code: i32 },
}

impl From<StreamError> for ProgramError {
    fn from(error: StreamError) -> ProgramError {
        ProgramError::Stream(error)
    }
}

pub(super) fn failure<T>(code: i32, text: impl Into<String>) -> Result<T, ProgramError> {
    Err(ProgramError::Message { text: text.into(), code })
}

/// Ends a command of a check before it changes the machine itself.
pub(super) fn refuse_in_preview(call: &Call<'_>, subcommand: &str) -> Result<(), ProgramError> {
    if call.context.is_preview {
        return failure(CANNOT_EXECUTE, refusal(&format!("{} {subcommand}", call.name())));
    }
    Ok(())
}

/// Parses a command line. The error names the argument that is refused.
pub(super) fn options(
    specs: &[OptionSpec],
    call: &Call<'_>,
    operands_max: usize,
) -> Result<Options, ProgramError> {
    let options = Options::parse(call.name(), specs, call.arguments())
        .or_else(|error| failure(1, format!("{}: {}", call.name(), error.getopt_message())))?;
    match options.operands.get(operands_max) {
        Some(surplus) => {
            Gap::Operand { program: call.name().to_owned(), operand: surplus.clone() }.report();
            failure(1, format!("{}: extra operand '{surplus}'", call.name()))
        }
        None => Ok(options),
    }
}

/// Runs a program and prints its error.
pub(super) fn finish<'a>(
    running: impl Future<Output = ProgramResult> + Send + 'a,
    call: &'a Call<'a>,
) -> BoxFuture<'a, CommandResult> {
    Box::pin(async move {
        match running.await {
            Ok(code) => Ok(code),
            Err(ProgramError::Stream(error)) => Err(error),
            Err(ProgramError::Message { text, code }) => call.fail(code, text + "\n").await,
        }
    })
}
