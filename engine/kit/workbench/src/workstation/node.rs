//! `labkit node` on the workstation.

use labkit_cluster::client::Session;
use labkit_cluster::node::relay;
use labkit_cluster::shell::{Call, CommandResult};
use labkit_commands::node::{self, NodeArguments, note_after_failure, note_before};
use labkit_live::protocol::requests;
use labkit_screen::{Failure, Screen};
use labkit_text::text;

use super::Invocation;

/// Opens a session on a node. Returns it, and whether it has a terminal.
pub(super) fn open(host: Invocation<'_>, arguments: &NodeArguments) -> Result<(Session, bool), Failure> {
    let Invocation { program, screen, call } = host.select(&arguments.selector)?;
    let command = arguments.node_command.clone();
    let tty = command.is_empty() && call.io.stdin.is_terminal() && screen.is_terminal;
    let request = requests::Node { node: arguments.node.clone(), command, tty };
    Ok((node::open(program.lab.session(), request, call.context.runtime.editor(), program.language)?, tty))
}

/// Connects the streams of the program to a session on a node. Returns the command's exit code.
pub(super) async fn connect(
    screen: &Screen,
    command: &[String],
    (session, tty): (Session, bool),
    call: &Call<'_>,
) -> CommandResult {
    if let Some(note) = note_before(command) {
        screen.print_error(note);
    }
    let code = match relay(call, session, tty).await? {
        Some(Ok(code)) => code,
        Some(Err(why)) => call.print_error(why).await?,
        None => call.print_error(screen.localize(text!("the node has closed the connection"))).await?,
    };
    if code != 0
        && let Some(note) = note_after_failure(command)
    {
        screen.print_error(note);
    }
    Ok(code)
}
