//! The `labkit` binary: arguments, the terminal, files and sockets. A lab runs in `labkit-local`, which also keeps
//! the student's work, and `labkit-grader` grades a class.
//!
//! - [`arguments`]: the global options; [`course`]: the course that they select; [`help`]: parses the command line and
//!   prints its help.
//! - [`commands`]: one file per command, with its arguments.
//! - [`control`]: connects a terminal to a running lab; [`console`]: connects it to a session on a node.
//! - [`real_cluster`]: what the commands with `--cluster` share. [`cluster_runs`]: an author's runs on real clusters.
//! - [`demonstration`]: the state from which `labkit draft` writes a lab.
//! - [`parallel`]: work on several labs at once. [`terminal`]: language, colours and width of the output.
//!   [`progress_bar`]: the progress of long tasks. [`random`]: this computer's randomness. [`cache`]: earlier results.
//!
//! Invariants: `~/.kube/config` is never changed. An error message includes the next step. A lab that has ended leaves
//! no process and no socket.

mod arguments;
mod cache;
mod cluster_runs;
mod commands;
mod console;
mod control;
mod course;
mod demonstration;
mod help;
mod parallel;
mod progress_bar;
mod random;
mod real_cluster;
mod terminal;

use std::ffi::OsString;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::path::Path;
use std::process::ExitCode;
use std::sync::Arc;

use labkit_local::course_files::use_catalogues;
use labkit_screen::Failure;
#[cfg(test)]
use labkit_test_translations as _;
use labkit_text::text;
use labkit_work::Release;

fn main() -> ExitCode {
    Release::set_build(labkit_stamp::BUILD);
    labkit_translations::supply();
    let mut command_line: Vec<_> = std::env::args_os().collect();
    if command_line.first().is_some_and(|program| Path::new(program).ends_with("ssh")) {
        command_line = commands::ssh::command_line(&command_line[1..]);
    }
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
    use_catalogues(None);
    let (arguments, screen) = match help::parse(command_line) {
        Ok(parsed) => parsed,
        Err(exit) => return ExitCode::from(exit as u8),
    };
    if let Some(named) = &arguments.global.course {
        use_catalogues(Some(named));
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
