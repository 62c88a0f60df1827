//! `labkit node`: runs commands on a node of the cluster, or opens a shell there.

use std::io::{BufRead, BufReader, IsTerminal, Write, stderr, stdin, stdout};
use std::os::unix::net::UnixStream;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use labkit_commands::node::{NodeArguments, note_after_failure, note_before};
use labkit_daemon::{NodeOutput, connect, json_line};
use labkit_live::protocol::{Request, requests};
use labkit_screen::{Failure, Outcome, Screen};
use labkit_storage::LabState;
use labkit_storage::running::select_cluster;
use labkit_text::text;

use crate::console::Console;
use crate::control::block_on;

pub fn run(screen: &Screen, arguments: NodeArguments) -> Outcome {
    let place = select_cluster(&arguments.selector)?;
    let tty = arguments.node_command.is_empty() && stdin().is_terminal() && stdout().is_terminal();
    let command = arguments.node_command;
    let request = requests::Node { node: arguments.node, command: command.clone(), tty };
    let stream = open(&place, request)?;
    note_before(&command).into_iter().for_each(|note| screen.print_error(note));
    let mut console = Console::start(screen, stream.try_clone().map_err(|error| lost(&error))?, tty);
    let code = receive(stream, &mut stdout(), &mut stderr(), |message| console.receive(message));
    console.finish();
    let code = code?;
    if code != 0 {
        note_after_failure(&command).into_iter().for_each(|note| screen.print_error(note));
    }
    // The exit code is the command's, which `Exit` cannot express.
    std::process::exit(code)
}

/// Starts a session on a node.
pub(super) fn open(place: &LabState, request: requests::Node) -> Result<UnixStream, Failure> {
    let mut stream = block_on(async { connect(place).await.map_err(|error| lost(&error)) })?;
    stream.write_all(&json_line(&Request::Node(request))).map_err(|error| lost(&error))?;
    Ok(stream)
}

/// Writes what a session prints, until it ends. Returns its exit code. `inspect` sees each message first.
pub(super) fn receive(
    stream: UnixStream,
    out: &mut dyn Write,
    errors: &mut dyn Write,
    mut inspect: impl FnMut(&NodeOutput),
) -> Result<i32, Failure> {
    for line in BufReader::new(stream).lines() {
        let message = line.and_then(|line| Ok(serde_json::from_str(&line)?));
        match message.inspect(&mut inspect).map_err(|error| lost(&error))? {
            NodeOutput::SizeWanted | NodeOutput::Edit { .. } | NodeOutput::KeepCopy => {}
            NodeOutput::Stdout(bytes) => print(out, &bytes),
            NodeOutput::Stderr(bytes) => print(errors, &bytes),
            NodeOutput::Exit(code) => return Ok(code),
            NodeOutput::Failed(error) => return Err(error.into()),
        }
    }
    Err(Failure::failed(text!("the session has ended, because the lab was stopped or reset")))
}

fn lost(error: &std::io::Error) -> Failure {
    Failure::failed(text!("the cluster is not responding: {error}"))
}

fn print(to: &mut dyn Write, bytes: &str) {
    let bytes = STANDARD.decode(bytes).unwrap_or_default();
    // If the reader has gone, the next message ends this process.
    let _ = to.write_all(&bytes).and_then(|()| to.flush());
}
