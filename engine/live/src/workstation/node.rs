//! `labkit node` on the workstation.

use labkit_cluster::client::{Input, Output, Session};
use labkit_cluster::shell::{Call, CommandResult};
use labkit_lab::text;

use super::Invocation;
use crate::commands::node::{self, NodeArguments, note_after_failure, note_before};
use crate::failure::Failure;
use crate::protocol::requests;
use crate::screen::Screen;

/// Opens a session on a node. Returns it, and whether it has a terminal.
pub(super) fn open(host: Invocation<'_>, arguments: &NodeArguments) -> Result<(Session, bool), Failure> {
    let Invocation { program, screen, call } = host.select(&arguments.selector)?;
    let command = arguments.node_command.clone();
    let tty = command.is_empty() && call.io.stdin.is_terminal() && screen.is_terminal;
    let request = requests::Node { node: arguments.node.clone(), command, tty };
    Ok((node::open(program.lab.session(), request, call.context.runtime.editor())?, tty))
}

/// Connects the streams of the program to a session on a node. Returns the command's exit code.
pub(super) async fn connect(
    screen: &Screen,
    command: &[String],
    (session, tty): (Session, bool),
    call: &Call<'_>,
) -> CommandResult {
    let (Session { input, mut output }, io) = (session, &call.io);
    let _raw = io.stdin.raw().filter(|_| tty);
    note_before(command).into_iter().for_each(|note| screen.print_error(note));
    // The command may have closed its stdin.
    let send = async |message| drop(input.send(message).await);
    let resize = async || {
        if let Some((width, height)) = io.stdin.size().filter(|_| tty) {
            send(Input::Resize { width, height }).await;
        }
    };
    let sending = async {
        resize().await;
        while let Some(bytes) = io.stdin.chunk().await {
            resize().await;
            send(Input::Stdin(bytes)).await;
        }
        send(Input::StdinEnd).await;
        std::future::pending().await
    };
    let receiving = async {
        loop {
            match output.recv().await {
                Some(Output::Stdout(bytes)) => io.stdout.write(bytes).await?,
                Some(Output::Stderr(bytes)) => io.stderr.write(bytes).await?,
                Some(Output::End(Ok(code))) => return Ok(code),
                Some(Output::End(Err(why))) => return call.print_error(why).await,
                None => {
                    let message = text!("the node has closed the connection");
                    return call.print_error(screen.localize(message)).await;
                }
            }
        }
    };
    let code = tokio::select! {
        biased;
        code = receiving => code?,
        never = sending => never,
    };
    note_after_failure(command).filter(|_| code != 0).into_iter().for_each(|note| screen.print_error(note));
    Ok(code)
}
