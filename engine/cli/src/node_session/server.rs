//! The cluster's side of a session on a node.

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use labkit_cluster::client::{Input, Output, Session};
use labkit_cluster::node::SessionOptions;
use labkit_lab::{Language, Session as LabSession, text};
use labkit_live::Failure;
use labkit_live::protocol::{ErrorReply, NodeRequest};
use tokio::io::{AsyncBufReadExt, AsyncWriteExt};
use tokio::net::unix::OwnedWriteHalf;

use super::{NodeInput, NodeOutput};
use crate::control::json_line;

/// Runs a session until the command ends or the client disconnects. A lab records it.
pub async fn serve(
    lab: &LabSession,
    language: Language,
    request: NodeRequest,
    input: impl tokio::io::AsyncBufRead + Unpin,
    mut output: OwnedWriteHalf,
) {
    let session = match open(lab, request) {
        Ok(session) => session,
        Err(failure) => {
            let _ = send(&mut output, &NodeOutput::Failed(ErrorReply::of(&failure, language))).await;
            return;
        }
    };
    let Session { input: keys, output: mut printed } = session;
    let receiving = async {
        let mut lines = input.lines();
        while let Ok(Some(line)) = lines.next_line().await {
            let message = match serde_json::from_str(&line) {
                Ok(NodeInput::Stdin(bytes)) => {
                    Input::Stdin(STANDARD.decode(bytes).unwrap_or_default().into())
                }
                Ok(NodeInput::StdinEnd) => Input::StdinEnd,
                Err(_) => return,
            };
            // The command may have closed its stdin.
            let _ = keys.send(message).await;
        }
    };
    let sending = async {
        while let Some(message) = printed.recv().await {
            let message = match message {
                Output::Stdout(bytes) => NodeOutput::Stdout(STANDARD.encode(bytes)),
                Output::Stderr(bytes) => NodeOutput::Stderr(STANDARD.encode(bytes)),
                Output::End(Ok(code)) => NodeOutput::Exit(code),
                Output::End(Err(why)) => {
                    let text = STANDARD.encode(format!("{why}\n"));
                    if send(&mut output, &NodeOutput::Stderr(text)).await.is_err() {
                        return;
                    }
                    NodeOutput::Exit(NOT_STARTED)
                }
            };
            let is_last = matches!(message, NodeOutput::Exit(_));
            if send(&mut output, &message).await.is_err() || is_last {
                return;
            }
        }
    };
    tokio::select! {
        biased;
        () = sending => {}
        () = receiving => {}
    }
}

/// Exit code of a command that could not start, as in a shell.
const NOT_STARTED: i32 = 127;

fn open(lab: &LabSession, request: NodeRequest) -> Result<Session, Failure> {
    let (cluster, NodeRequest { node, command, tty }) = (lab.cluster(), request);
    let Some(machine) = cluster.machine(&node) else {
        let known = cluster.node_names().join(", ");
        let failure = Failure::usage(text!("there is no node {node}", "{node}라는 노드는 없습니다"));
        return Err(match known.as_str() {
            "" => failure,
            known => failure.next(text!("the nodes are {known}", "노드: {known}")),
        });
    };
    let session = machine.open_host_session(SessionOptions::on_machine(command.clone(), tty));
    let session = session.ok_or_else(|| {
        Failure::failed(text!("the node {node} is powered off", "노드 {node}의 전원이 꺼져 있습니다"))
            .next("labkit fault heal")
    })?;
    Ok(lab.record_on_node(node, command, tty, session))
}

async fn send(output: &mut OwnedWriteHalf, message: &NodeOutput) -> std::io::Result<()> {
    output.write_all(&json_line(message)).await
}
