//! The commands, one module per group.
//!
//! - `lookup`: the names of all commands. `options`: the options of each.
//! - `call`: the arguments and streams of a command.
//! - `builtins`, `variables`, `process`, `system`, `find`, `xargs`: commands that use the shell. `programs` runs the others.

mod archive;
mod awk;
mod builtins;
mod call;
mod dd;
mod disk_usage;
mod expr;
mod file_system;
mod find;
mod grep;
mod hexdump;
mod lines;
mod listing;
mod lookup;
mod network;
mod options;
mod printf;
mod process;
mod programs;
mod regular_expression;
mod sed;
mod sysctl;
mod system;
mod test;
mod text;
mod translate;
mod variables;
mod xargs;

use std::ops::Deref;

use futures::future::BoxFuture;
use futures::{FutureExt, TryFutureExt};

use self::call::{Call, ProgramCall};
pub(super) use self::lookup::{Lookup, builtin, is_shell, look_up};
pub use self::network::options::{OptionError, OptionSpec, Options};
use self::options::Syntax;
use super::shell::{Flow, Shell};
use super::signals::Signal;
use super::streams::{Io, StreamError};

/// The call of a command that uses its shell. A program has a shell of its own.
pub(super) struct Invocation<'a> {
    pub shell: &'a mut Shell,
    call: Call<'a>,
}

/// Runs a built-in command or a program.
pub(super) async fn run(name: &'static str, mut call: Invocation<'_>) -> Flow {
    if let Some(syntax) = Syntax::of(name) {
        if matches!(call.arguments(), [only] if only == "--help") {
            let _nobody_reads = call.io.stderr.write(syntax.usage() + "\n").await;
            return Flow::Next(0);
        }
        match syntax.parse(call.arguments()) {
            Ok(options) => call.call.options = options,
            Err(message) => {
                let message = format!("{}: {message}\n\n{}\n", call.name(), syntax.usage());
                let _nobody_reads = call.io.stderr.write(message).await;
                return Flow::Next(1);
            }
        }
    }
    match start(name, &mut call).await {
        Ok(flow) => flow,
        Err(StreamError::Pipe) => Flow::Next(Signal::PIPE.exit_code()),
        Err(StreamError::Full) => {
            let _nobody_reads =
                call.io.stderr.write(format!("{name}: write error: No space left on device\n")).await;
            Flow::Next(1)
        }
    }
}

/// Returns the future of a command. It is on the heap, so that commands that run others need little stack.
fn start<'a>(name: &'static str, call: &'a mut Invocation<'_>) -> BoxFuture<'a, Result<Flow, StreamError>> {
    match name {
        "." | ":" | "break" | "cd" | "command" | "continue" | "eval" | "exec" | "exit" | "return"
        | "source" | "type" | "ulimit" | "umask" => builtins::run(name, call).map(Ok).boxed(),
        "export" | "local" | "read" | "set" | "shift" | "unset" => variables::run(name, call).map(Ok).boxed(),
        "sh" | "ash" => builtins::shell(call).map(|code| Ok(Flow::Next(code))).boxed(),
        "find" => find::run(call).map_ok(Flow::Next).boxed(),
        "xargs" => xargs::run(call).map_ok(Flow::Next).boxed(),
        "kill" | "ps" | "sleep" | "timeout" | "trap" | "wait" => {
            process::run(name, call).map_ok(Flow::Next).boxed()
        }
        "date" | "env" | "hostname" | "id" | "mount" | "nproc" | "printenv" | "pwd" | "tty" | "uname"
        | "which" | "whoami" => system::run(name, call).map_ok(Flow::Next).boxed(),
        name => {
            let call = ProgramCall { call: &call.call, context: &call.shell.context };
            programs::run(name, call).map_ok(Flow::Next).boxed()
        }
    }
}

impl<'a> Invocation<'a> {
    pub fn new(words: &'a [String], shell: &'a mut Shell, io: Io) -> Invocation<'a> {
        Invocation { shell, call: Call::new(words, io) }
    }
}

impl<'a> Deref for Invocation<'a> {
    type Target = Call<'a>;

    fn deref(&self) -> &Call<'a> {
        &self.call
    }
}
