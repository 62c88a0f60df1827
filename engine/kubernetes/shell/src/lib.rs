//! What runs inside a simulated container or on a machine: a POSIX shell, its tools, and a file system in memory. Messages
//! and exit codes are those of busybox. On machines, and when it is started as `bash`, the shell has the features of bash.
//!
//! - `program`: [`Program`], the contract of all code that a process runs. `call`, `context`: what a program sees.
//! - `options`: the parser of command lines. `columns`: tables. `random`: random values that a replay repeats.
//! - `volume`: a directory tree in memory. `files`: a container's file system, a tree with mounted volumes.
//!   `layout`: which parts of a tree are complete.
//! - `credentials`: who a process is, and its permissions. `accounts`: the names of users and groups.
//! - `streams`: stdin, stdout, stderr, and pipes between commands. `terminal`: a tty, and line editing.
//! - `processes`, `signals`: the processes of a container, and what ends them. `catcher`: programs that end by themselves.
//! - `start`: how the container runtime starts a command.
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
mod catcher;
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
mod start;
mod streams;
mod syntax;
mod terminal;
mod volume;
mod words;

pub use accounts::Accounts;
pub use call::{Call, CommandLine, CommandResult};
pub use catcher::SignalCatcher;
pub use columns::columns;
pub use commands::{
    ChangedLines, KERNEL_RELEASE, changed_lines, is_command, jq, lines_of, parse_time,
    report_missing_program, tool_names, yq,
};
pub use context::{Editor, LazyFiles, LogWriter, PATH_DEFAULT, ProcessContext, Runtime, lazy_files};
pub use credentials::{Capabilities, Credentials, Owner};
pub use files::{FileAccess, Files, MemoryAccount, Mount, absolute, parent};
pub use layout::{Layout, SYSTEM_TREES, is_within};
pub use local_ports::{BindError, Listening, LocalPort, LocalPorts};
pub use options::{OptionError, OptionSpec, Options, Word, ssh_operands};
pub use processes::{Disposition, Process, Processes};
pub use program::{Connection, Port, PortKind, Program, ProgramFn, ServeResult, program_fn};
pub use resolver::{NoServer, is_on_internet};
pub use signals::Signal;
pub use sockets::{
    CLIENT_PORTS, ClientTls, ConnectError, HttpsError, Message, Reply, Sockets, Unreached, page,
    preview_refusal, query_value, response, send_over_tls,
};
pub use start::{find_program, run, run_in, spawn};
pub use streams::{Io, Sink, Stdin, StdinClient, StdinWriter, StreamError, for_terminal};
pub use syntax::{Dialect, comments, is_unfinished};
pub use terminal::{History, RawMode, TypedInput};
pub use volume::{Content, FileError, FileView, Volume, VolumeFiles};

/// The content of `/bin/bash`. The shell recognizes this file, and starts itself with the features of bash.
pub const BASH_FILE: &str = "exec sh \"$@\"\n";

#[cfg(test)]
mod tests;
