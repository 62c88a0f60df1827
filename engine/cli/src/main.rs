//! The `labkit` binary: arguments, files, sockets, output and exit codes. Labs and grading are in `labkit-lab`.
//!
//! - [`arguments`]: the command line; [`help`]: its help texts in English and Korean.
//! - [`commands`]: one file per command.
//! - [`course`]: finds the course and the lab; [`files`]: reads them from a folder or from the binary.
//! - [`daemon`]: runs a lab; [`control`]: the protocol between terminals and the daemon.
//! - [`node_session`]: sessions on the nodes of a cluster.
//! - [`submission_files`]: finds submissions in folders and archives; [`grading`]: grades a class in worker processes.
//! - [`state`]: the files of running labs; [`journal`]: the saved work in each lab; [`unfinished`]: labs that can
//!   continue; [`progress`]: the student's best scores; [`last_run`]: the report of the last run.
//! - [`parallel`]: work on several labs at once.
//! - [`screen`]: language, colours and width of the output; [`failure`]: errors and exit codes.
//!
//! Invariants: `~/.kube/config` is never changed. An error message includes the next step. A lab that has ended leaves
//! no process and no socket.

mod arguments;
mod commands;
mod control;
mod course;
mod daemon;
#[path = "../../live/src/failure.rs"]
mod failure;
mod files;
mod grading;
mod help;
#[path = "../../live/src/inspection.rs"]
mod inspection;
mod journal;
mod last_run;
mod node_session;
mod open_files;
mod parallel;
mod progress;
mod progress_bar;
#[path = "../../live/src/readme.rs"]
mod prose;
#[path = "../../live/src/screen.rs"]
mod screen;
mod state;
#[path = "../../grader/src/submission_files/mod.rs"]
mod submission_files;
mod unfinished;

use std::panic::{AssertUnwindSafe, catch_unwind};
use std::process::ExitCode;

use failure::Failure;

fn main() -> ExitCode {
    let (arguments, screen) = match help::parse(std::env::args_os().collect()) {
        Ok(parsed) => parsed,
        Err(exit) => return exit.into(),
    };
    failure::set_process_language(screen.language);
    let outcome = catch_unwind(AssertUnwindSafe(|| commands::run(&screen, arguments)));
    let outcome = outcome.unwrap_or_else(|_| {
        Err(Failure::bug("a panic, reported above").next("please report it with the command that you gave"))
    });
    outcome
        .unwrap_or_else(|failure| {
            failure.report(&screen);
            failure.exit
        })
        .into()
}
