//! `labkit node` on the workstation.

use labkit_cluster::client::Session;
use labkit_cluster::node::relay;
use labkit_cluster::shell::{Call, CommandResult};
use labkit_commands::node::{self, NodeArguments, note_after_failure, note_before};
use labkit_live::protocol::requests;
use labkit_screen::{Failure, Screen};
use labkit_text::text;

use super::{Invocation, report};

/// An open session on a node.
struct NodeSession {
    session: Session,
    has_terminal: bool,
}

/// Runs a command or a shell on a node. Returns its exit code.
pub(super) async fn run(host: Invocation<'_>, arguments: &NodeArguments) -> CommandResult {
    match open(host, arguments) {
        Ok(opened) => connect(host.screen, &arguments.node_command, opened, host.call).await,
        Err(failure) => Ok(report(host.screen, &failure)),
    }
}

fn open(host: Invocation<'_>, arguments: &NodeArguments) -> Result<NodeSession, Failure> {
    let Invocation { program, screen, call } = host.select(&arguments.selector)?;
    let command = arguments.node_command.clone();
    let has_terminal = command.is_empty() && call.io.stdin.is_terminal() && screen.is_terminal;
    let request = requests::Node { node: arguments.node.clone(), command, tty: has_terminal };
    let session =
        node::open(program.lab.session(), request, call.context.runtime.editor(), program.language)?;
    Ok(NodeSession { session, has_terminal })
}

/// Connects the streams of the program to a session on a node. Returns the command's exit code.
async fn connect(screen: &Screen, command: &[String], opened: NodeSession, call: &Call<'_>) -> CommandResult {
    if let Some(note) = note_before(command) {
        screen.print_error(note);
    }
    let code = match relay(call, opened.session, opened.has_terminal).await? {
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
