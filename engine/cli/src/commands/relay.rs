//! `labkit relay`: the first process in the sandbox of a student's command.

use std::ffi::OsString;
use std::net::SocketAddr;
use std::path::PathBuf;

use clap::Args;
use labkit_screen::{Failure, Outcome};
use labkit_text::{Text, text};

#[derive(Debug, Args)]
pub struct RelayArguments {
    server: SocketAddr,
    socket: PathBuf,
    #[arg(last = true, required = true)]
    command: Vec<OsString>,
}

pub fn run(RelayArguments { server, socket, command }: &RelayArguments) -> Outcome {
    match labkit_operator_trials::relay::run(*server, socket, &command[0], &command[1..]) {
        Ok(code) => std::process::exit(code),
        Err(error) => Err(Failure::failed(text!(
            "cannot start the command: {error}",
            error = Text::of_io_error(&error)
        ))),
    }
}
