//! The client's side of a session on a node.

use std::io::{BufRead, BufReader, Write};
use std::os::unix::net::UnixStream;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use labkit_live::protocol::{Request, requests};
use labkit_screen::Failure;
use labkit_text::text;

use super::NodeOutput;
use crate::daemon::socket::{connect, json_line};
use crate::storage::LabState;

/// Starts a session on a node.
pub async fn open(place: &LabState, request: requests::Node) -> Result<UnixStream, Failure> {
    place.require_same_release()?;
    let mut stream = connect(place).await.map_err(|error| connection_lost(&error))?;
    stream.write_all(&json_line(&Request::Node(request))).map_err(|error| connection_lost(&error))?;
    Ok(stream)
}

/// Writes what a session prints, until it ends. Returns its exit code. `inspect` sees each message first.
pub fn receive(
    stream: UnixStream,
    out: &mut dyn Write,
    errors: &mut dyn Write,
    mut inspect: impl FnMut(&NodeOutput),
) -> Result<i32, Failure> {
    for line in BufReader::new(stream).lines() {
        let message = line.and_then(|line| Ok(serde_json::from_str(&line)?));
        match message.inspect(&mut inspect).map_err(|error| connection_lost(&error))? {
            NodeOutput::Edit { .. } | NodeOutput::KeepCopy => {}
            NodeOutput::Stdout(bytes) => print(out, &bytes),
            NodeOutput::Stderr(bytes) => print(errors, &bytes),
            NodeOutput::Exit(code) => return Ok(code),
            NodeOutput::Failed(error) => return Err(error.into()),
        }
    }
    Err(Failure::failed(text!("the session has ended, because the lab was stopped or reset")))
}

pub fn connection_lost(error: &std::io::Error) -> Failure {
    Failure::failed(text!("the cluster is not responding: {error}"))
}

fn print(to: &mut dyn Write, bytes: &str) {
    let bytes = STANDARD.decode(bytes).unwrap_or_default();
    // If the reader has gone, the next message ends this process.
    let _ = to.write_all(&bytes).and_then(|()| to.flush());
}
