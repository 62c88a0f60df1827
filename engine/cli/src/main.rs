//! The `labkit` binary: arguments, the terminal, files and sockets. A running lab is in `labkit-live`, and grading a class
//! in `labkit-grader`.
//!
//! - [`arguments`]: the global options; [`help`]: parses the command line and prints its help.
//! - [`commands`]: one file per command, with its arguments.
//! - [`course`]: finds the course and the lab; [`files`]: reads them from a folder or from the binary, and writes files.
//! - [`daemon`]: runs a lab; [`control`]: connects a terminal to it, unless it is [`suspended`].
//! - [`node_session`]: sessions on the nodes of a cluster.
//! - [`state`]: the files of running labs; [`saved`]: the saved work in each lab; [`unfinished`]: labs that can
//!   continue; [`progress`]: the student's best scores; [`last_run`]: the report of the last run.
//! - [`course_key`]: recognizes a course.
//! - [`joined`]: exchanges work with a class server.
//! - [`parallel`]: work on several labs at once. [`terminal`]: language, colours and width of the output.
//!   [`real_time`]: the machine's clock.
//!
//! Invariants: `~/.kube/config` is never changed. An error message includes the next step. A lab that has ended leaves
//! no process and no socket.

mod arguments;
mod commands;
mod control;
mod course;
mod course_key;
mod course_lock;
mod daemon;
mod demonstration;
mod edits;
mod files;
mod help;
mod joined;
mod last_run;
mod node_session;
mod open_files;
mod parallel;
mod progress;
mod progress_bar;
mod real_time;
mod saved;
mod state;
mod suspended;
mod terminal;
mod unfinished;

use std::ffi::OsString;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::path::Path;
use std::process::ExitCode;
use std::sync::Arc;

use labkit_screen::Failure;
use labkit_text::text;
use labkit_work::Release;

fn main() -> ExitCode {
    Release::set_build(labkit_stamp::BUILD);
    let command_line: Vec<_> = std::env::args_os().collect();
    if let Some(arguments) = arguments_of("kubectl", &command_line) {
        commands::kubectl::run(arguments);
    }
    if let Some(arguments) = arguments_of("helm", &command_line) {
        commands::helm::run(arguments);
    }
    if let Some(arguments) = arguments_of("etcdctl", &command_line) {
        commands::etcdctl::run(arguments);
    }
    // With a handler, a write past `ulimit -f` fails with an error that can be reported. Other programs do not inherit it.
    let _ = signal_hook::flag::register(signal_hook::consts::SIGXFSZ, Arc::default());
    course::use_catalogues(None);
    let (arguments, screen) = match help::parse(command_line) {
        Ok(parsed) => parsed,
        Err(exit) => return ExitCode::from(exit as u8),
    };
    if let Some(named) = &arguments.global.course {
        course::use_catalogues(Some(named));
    }

    let outcome = catch_unwind(AssertUnwindSafe(|| commands::run(&screen, arguments)));
    let outcome = outcome.unwrap_or_else(|_| {
        Err(Failure::bug(text!("labkit panicked; the details are above"))
            .next(text!("please report it, with the command that you ran")))
    });
    let exit = outcome.unwrap_or_else(|failure| {
        failure.report(&screen);
        failure.exit
    });
    ExitCode::from(exit as u8)
}

/// Returns the arguments of a built-in client if the command line is for it. clap must not see them, because it would
/// take `--help`.
fn arguments_of<'a>(client: &str, command_line: &'a [OsString]) -> Option<&'a [OsString]> {
    match command_line {
        [program, rest @ ..] if Path::new(program).ends_with(client) => Some(rest),
        [_, command, rest @ ..] if command == client => Some(rest),
        _ => None,
    }
}
