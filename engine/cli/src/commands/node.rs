//! `labkit node`: runs commands on a node of the cluster, or opens a shell there.

use std::io::{IsTerminal, stderr, stdin, stdout};

use labkit_commands::node::{NodeArguments, note_after_failure, note_before};
use labkit_live::protocol::requests;
use labkit_local::daemon::node_client::{connection_lost, open, receive};
use labkit_local::storage::running::select_cluster;
use labkit_screen::{Outcome, Screen};

use crate::console::Console;
use crate::control::block_on;

pub fn run(screen: &Screen, arguments: NodeArguments) -> Outcome {
    let place = select_cluster(&arguments.selector)?;
    let tty = arguments.node_command.is_empty() && stdin().is_terminal() && stdout().is_terminal();
    let command = arguments.node_command;
    let request = requests::Node { node: arguments.node, command: command.clone(), tty };
    let stream = block_on(open(&place, request))?;
    if let Some(note) = note_before(&command) {
        screen.print_error(note);
    }
    let mut console =
        Console::start(screen, stream.try_clone().map_err(|error| connection_lost(&error))?, tty);
    let code = receive(stream, &mut stdout(), &mut stderr(), |message| console.receive(message));
    console.finish();
    let code = code?;
    if code != 0
        && let Some(note) = note_after_failure(&command)
    {
        screen.print_error(note);
    }
    // The exit code is the command's, which `Exit` cannot express.
    std::process::exit(code)
}
