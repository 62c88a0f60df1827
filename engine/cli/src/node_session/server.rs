//! The cluster's side of a session on a node. Without a lab, it also serves `labkit explain`.

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use labkit_cluster::Cluster;
use labkit_cluster::client::{Input, Output, Session};
use labkit_cluster::node::SessionOptions;
use labkit_lab::{Language, Session as LabSession, text};
use labkit_live::protocol::{ErrorReply, NodeRequest, Reply, Request};
use labkit_live::{Failure, inspection};
use tokio::io::{AsyncBufReadExt, AsyncWriteExt, BufReader};
use tokio::net::UnixListener;
use tokio::net::unix::OwnedWriteHalf;

use super::{NodeInput, NodeOutput};
use crate::control::json_line;

/// Serves the sessions of a cluster that runs without a lab. Never returns.
pub async fn accept(cluster: &Cluster, listener: &UnixListener, language: Language) {
    while let Ok((stream, _)) = listener.accept().await {
        let cluster = cluster.clone();
        labkit_sim::spawn(async move {
            let (read, mut output) = stream.into_split();
            let (mut input, mut line) = (BufReader::new(read), String::new());
            let request =
                input.read_line(&mut line).await.ok().and_then(|_| serde_json::from_str(&line).ok());
            let reply = match request {
                Some(Request::Node(request)) => {
                    return serve(&cluster, None, language, request, input, output).await;
                }
                Some(request) => Reply::of(inspection::answer(&cluster, request).await, language),
                None => return,
            };
            // The client may have gone.
            let _ = output.write_all(&json_line(&reply)).await;
        });
    }
    std::future::pending().await
}

/// Runs a session until the command ends or the client disconnects. A lab records it.
pub async fn serve(
    cluster: &Cluster,
    lab: Option<&LabSession>,
    language: Language,
    request: NodeRequest,
    input: impl tokio::io::AsyncBufRead + Unpin,
    mut output: OwnedWriteHalf,
) {
    let session = match open(cluster, lab, request) {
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

fn open(cluster: &Cluster, lab: Option<&LabSession>, request: NodeRequest) -> Result<Session, Failure> {
    let NodeRequest { node, command, tty } = request;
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
    Ok(match lab {
        Some(lab) => lab.record_on_node(node, command, tty, session),
        None => session,
    })
}

async fn send(output: &mut OwnedWriteHalf, message: &NodeOutput) -> std::io::Result<()> {
    output.write_all(&json_line(message)).await
}
