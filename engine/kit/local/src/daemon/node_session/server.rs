//! The cluster's side of a session on a node.

use std::sync::Arc;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use labkit_cluster::client::{Input, Output};
use labkit_live::LiveLab;
use labkit_live::protocol::{ErrorReply, requests};
use tokio::io::{AsyncBufReadExt, AsyncWriteExt};
use tokio::net::unix::OwnedWriteHalf;
use tokio::sync::mpsc;

use super::remote_editor::RemoteEditor;
use super::{NodeInput, NodeOutput};
use crate::daemon::socket::json_line;

/// Runs a session until the command ends or the client disconnects.
pub async fn serve(
    lab: &Arc<LiveLab>,
    request: requests::Node,
    input: impl tokio::io::AsyncBufRead + Unpin,
    mut output: OwnedWriteHalf,
) {
    let (requests, requested) = mpsc::unbounded_channel();
    let editor = Arc::new(RemoteEditor::new(requests));
    let session = match labkit_workbench::open_session(lab, request, editor.clone()) {
        Ok(session) => session,
        Err(failure) => {
            let error = ErrorReply::of(&failure, lab.options().language);
            // If the client has gone, nobody needs the error.
            let _ = send(&mut output, &NodeOutput::Failed(error)).await;
            return;
        }
    };
    tokio::select! {
        biased;
        _ = forward_output(session.output, requested, output) => {}
        () = forward_input(input, session.input, &editor) => {}
    }
}

async fn forward_input(
    input: impl tokio::io::AsyncBufRead + Unpin,
    keys: mpsc::Sender<Input>,
    editor: &RemoteEditor,
) {
    let mut lines = input.lines();
    while let Ok(Some(line)) = lines.next_line().await {
        let message = match serde_json::from_str(&line) {
            Ok(NodeInput::Stdin(bytes)) => Input::Stdin(STANDARD.decode(bytes).unwrap_or_default().into()),
            Ok(NodeInput::StdinEnd) => Input::StdinEnd,
            Ok(NodeInput::Resize { width, height }) => Input::Resize { width, height },
            Ok(NodeInput::Edited(edited)) => {
                editor.answer(edited);
                continue;
            }
            Err(_) => return,
        };
        // The command may have closed its stdin.
        let _ = keys.send(message).await;
    }
}

/// Sends the command's output and the requests for the client, until the command ends.
async fn forward_output(
    mut printed: mpsc::Receiver<Output>,
    mut requested: mpsc::UnboundedReceiver<NodeOutput>,
    mut output: OwnedWriteHalf,
) -> std::io::Result<()> {
    loop {
        let message = tokio::select! {
            biased;
            message = printed.recv() => match message {
                None => return Ok(()),
                Some(Output::Stdout(bytes)) => NodeOutput::Stdout(STANDARD.encode(bytes)),
                Some(Output::Stderr(bytes)) => NodeOutput::Stderr(STANDARD.encode(bytes)),
                Some(Output::End(Ok(code))) => NodeOutput::Exit(code),
                Some(Output::End(Err(why))) => {
                    send(&mut output, &NodeOutput::Stderr(STANDARD.encode(format!("{why}\n")))).await?;
                    NodeOutput::Exit(NOT_STARTED)
                }
            },
            Some(request) = requested.recv() => request,
        };
        if matches!(message, NodeOutput::Exit(_)) {
            while let Ok(request) = requested.try_recv() {
                send(&mut output, &request).await?;
            }
            return send(&mut output, &message).await;
        }
        send(&mut output, &message).await?;
    }
}

/// Exit code of a command that could not start, as in a shell.
const NOT_STARTED: i32 = 127;

async fn send(output: &mut OwnedWriteHalf, message: &NodeOutput) -> std::io::Result<()> {
    output.write_all(&json_line(message)).await
}
