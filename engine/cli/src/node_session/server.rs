//! The cluster's side of a session on a node. Without a lab, it also serves `labkit explain`.

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use labkit_cluster::Cluster;
use labkit_cluster::client::{Input, Output, Session};
use labkit_cluster::node::SessionOptions;
use labkit_lab::{Language, Session as LabSession};
use tokio::io::{AsyncBufReadExt, AsyncWriteExt, BufReader};
use tokio::net::UnixListener;
use tokio::net::unix::OwnedWriteHalf;

use super::{NodeInput, NodeOutput, NodeRequest};
use crate::control::{Reply, Request};
use crate::failure::Failure;
use crate::inspection;
use crate::screen::localized;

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
                Some(request) => inspection::answer(&cluster, language, request)
                    .await
                    .map_or_else(Reply::from, Reply::Done),
                None => return,
            };
            let line = format!("{}\n", serde_json::json!(reply));
            let _the_client_may_be_gone = output.write_all(line.as_bytes()).await;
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
    let session = match open(cluster, lab, language, request) {
        Ok(session) => session,
        Err(Failure { exit, message, next, .. }) => {
            let _the_client_may_be_gone =
                send(&mut output, &NodeOutput::Failed { exit, message, next }).await;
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
            let _the_command_may_have_closed_stdin = keys.send(message).await;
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

fn open(
    cluster: &Cluster,
    lab: Option<&LabSession>,
    language: Language,
    request: NodeRequest,
) -> Result<Session, Failure> {
    let NodeRequest { node, command, tty } = request;
    let Some(machine) = cluster.machine(&node) else {
        let known = cluster.node_names().join(", ");
        let failure =
            Failure::usage(localized!(language, "there is no node {node}", "{node}라는 노드는 없습니다"));
        return Err(match known.as_str() {
            "" => failure,
            known => failure.next(localized!(language, "the nodes are {known}", "노드: {known}")),
        });
    };
    let session = machine.open_host_session(SessionOptions::on_machine(command.clone(), tty));
    let session = session.ok_or_else(|| {
        Failure::failed(localized!(
            language,
            "the node {node} is switched off",
            "노드 {node}의 전원이 꺼져 있습니다"
        ))
        .next("labkit fault heal")
    })?;
    Ok(match lab {
        Some(lab) => lab.record_on_node(node, command, tty, session),
        None => session,
    })
}

async fn send(output: &mut OwnedWriteHalf, message: &NodeOutput) -> std::io::Result<()> {
    let mut line = serde_json::to_vec(message).expect("messages are plain data");
    line.push(b'\n');
    output.write_all(&line).await
}
