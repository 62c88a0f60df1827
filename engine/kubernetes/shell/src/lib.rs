//! What runs inside a simulated container or on a machine: a POSIX shell, its tools, and a file system in memory. Messages
//! and exit codes are those of busybox. On machines, and when it is started as `bash`, the shell has the features of bash.
//!
//! - `program`: [`Program`], the contract of all code that a process runs. `call`, `context`: what a program sees.
//! - `options`: the parser of command lines. `columns`: tables. `random`: random values that a replay repeats.
//! - `volume`: a directory tree in memory. `files`: a container's file system, a tree with mounted volumes.
//!   `layout`: which parts of a tree are complete.
//! - `credentials`: who a process is, and its permissions. `accounts`: the names of users and groups.
//! - `streams`: stdin, stdout, stderr, and pipes between commands. `terminal`: a tty, and line editing.
//! - `processes`, `signals`: the processes of a container, and what ends them.
//! - `syntax`: parses commands. `words`, `arithmetic`: expand words to fields. `shell`: runs the commands.
//! - `sockets`: connections to other containers. `resolver`: resolves host names. `local_ports`: the ports that
//!   commands open.
//! - `commands`: the builtins and tools, and their list.
//!
//! Invariants: only connections reach outside the container, and nothing outlives it. Every loop takes simulated time,
//! and files, variables and processes are limited, so that no script can block the simulation. Not implemented: hard
//! links, stopped processes, listening sockets.

mod accounts;
mod arithmetic;
mod call;
mod columns;
mod commands;
mod context;
mod credentials;
mod files;
mod layout;
mod local_ports;
mod options;
mod processes;
mod program;
mod random;
mod resolver;
mod shell;
mod signals;
mod sockets;
mod streams;
mod syntax;
mod terminal;
mod volume;
mod words;

use std::sync::Arc;

pub use accounts::Accounts;
pub use call::{Call, CommandLine, CommandResult};
pub use columns::columns;
pub use commands::{
    ChangedLines, KERNEL_RELEASE, changed_lines, jq, lines_of, parse_time, report_missing_program, tool_names,
};
pub use context::{Editor, LazyFiles, LogWriter, PATH_DEFAULT, ProcessContext, Runtime, lazy_files};
pub use credentials::{Capabilities, Credentials, Owner};
pub use files::{FileAccess, Files, Mount, absolute, parent};
pub use layout::{Layout, SYSTEM_TREES, is_within};
pub use local_ports::{BindError, Listening, LocalPort, LocalPorts};
pub use options::{OptionError, OptionSpec, Options, Word, ssh_operands};
pub use processes::{Disposition, Process, Processes};
pub use program::{Connection, Port, PortKind, Program, ProgramFn, ServeResult, program_fn};
pub use resolver::is_on_internet;
pub use signals::Signal;
pub use sockets::{
    CLIENT_PORTS, ClientTls, ConnectError, HttpsError, Message, Reply, Sockets, Unreached, page,
    preview_refusal, query_value, response, send_over_tls,
};
pub use streams::{Io, Sink, Stdin, StdinClient, StdinWriter, StreamError, for_terminal};
pub use terminal::{History, RawMode, TypedInput};
pub use volume::{Content, FileError, FileView, Volume, VolumeFiles};

use self::commands::Lookup;
use self::shell::Shell;

/// The content of `/bin/bash`. The shell recognizes this file, and starts itself with the features of bash.
pub const BASH_FILE: &str = "exec sh \"$@\"\n";

/// Checks that a command's program exists. The error is the OCI runtime's.
pub fn find_program(words: &[String], at: &ProcessContext) -> Result<(), String> {
    let Some(name) = words.first() else { return Err("args must not be empty".to_owned()) };
    let why = match commands::look_up(at, name) {
        Lookup::Command(_) | Lookup::Installed(..) | Lookup::Script(_) => return Ok(()),
        Lookup::NotFound if name.contains('/') => format!("stat {name}: no such file or directory"),
        Lookup::NotFound => "executable file not found in $PATH".to_owned(),
        Lookup::NotExecutable => "permission denied".to_owned(),
    };
    Err(format!("exec: {name:?}: {why}"))
}

/// Runs a command in a new process and returns its exit code, or the runtime's error message if it cannot start.
pub async fn run(words: &[String], at: ProcessContext, io: Io) -> Result<i32, String> {
    if let Err(why) = find_program(words, &at) {
        let Some(name) = words.first() else { return Err(start_failed(&why)) };
        if at.runtime.fallback(name).is_none() {
            report_missing_program(&at, name);
            return Err(start_failed(&why));
        }
    }
    let process = at.processes.start(words.join(" "), at.ids.0, at.now());
    let process = process.ok_or_else(|| start_failed("resource temporarily unavailable"))?;
    Ok(run_in(process, words, at, io).await)
}

/// Like [`run`], in a task of its own, so that programs that start each other need no more stack.
pub async fn spawn(words: Vec<String>, at: ProcessContext, io: Io) -> Result<i32, String> {
    let ended = shell::Task(labkit_sim::spawn(async move { run(&words, at, io).await })).join().await;
    ended.unwrap_or(Ok(Signal::KILL.exit_code()))
}

/// Runs an existing command in a process and returns its exit code.
pub async fn run_in(process: Arc<Process>, words: &[String], at: ProcessContext, io: Io) -> i32 {
    let mut interrupts = at.interrupts.clone();
    interrupts.mark_unchanged();
    let handles_them = at.is_terminal && words.len() == 1 && commands::is_shell(&words[0]);
    let (stdin, shells) = (io.stdin.clone(), io.stdin.interactive_shells());
    let mut shell = Shell::new(at, process);
    shell.terminal = stdin.terminal().cloned();
    tokio::select! {
        biased;
        code = shell.replace(words, io) => code,
        () = stdin.interrupted(&mut interrupts, shells), if !handles_them => Signal::INTERRUPT.exit_code(),
    }
}

fn start_failed(why: &str) -> String {
    format!("OCI runtime exec failed: exec failed: unable to start container process: {why}: unknown")
}

#[cfg(test)]
mod tests;
