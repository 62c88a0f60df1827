//! `ssh` from one node to another. Every node accepts root without a key.

use std::sync::Arc;
use std::time::Duration;

use futures::future::BoxFuture;
use labkit_gaps::Gap;
use labkit_shell::{Call, Editor, Message, ssh_operands};
use labkit_text::text;

use super::outcome::{ProgramResult, failure};
use crate::machine::host::session::relay;
use crate::machine::{Machine, SessionOptions};

const FAILED: i32 = 255;
const CONNECT_TIMEOUT: Duration = Duration::from_secs(10);

/// The client's editor, which shows the node's name with each file. A lab that records the outer session then does not
/// mistake the file for one of the outer node.
#[derive(Debug)]
struct RemoteEditor {
    editor: Arc<dyn Editor>,
    node: String,
}

/// Runs `ssh [USER@]NODE [COMMAND]...`.
pub(super) async fn run(own: &Machine, call: &Call<'_>) -> ProgramResult {
    let Some((host, command)) = ssh_operands(call.arguments()) else {
        return failure(FAILED, "usage: ssh [-qt] [-i FILE] [-o OPTION] NODE [COMMAND]");
    };

    let found = if host == "localhost" {
        Some(own.clone())
    } else {
        own.cluster().and_then(|all| all.machine(&host))
    };
    let Some(machine) = found else {
        let note = Gap::Difference(text!(
            "a node reaches only other nodes. To return to the workstation, type exit"
        ))
        .message();
        return failure(
            FAILED,
            format!("ssh: Could not resolve hostname {host}: Name or service not known\n{note}"),
        );
    };
    let unreachable = |why: &str| failure(FAILED, format!("ssh: connect to host {host} port 22: {why}"));
    let ping = call.context.sockets.send(machine.config().internal_ip, 0, Message::Ping);
    match tokio::time::timeout(CONNECT_TIMEOUT, ping).await {
        Ok(Ok(_)) => {}
        Ok(Err(_)) => return unreachable("No route to host"),
        Err(_) => return unreachable("Connection timed out"),
    }
    let tty = command.is_empty() && call.io.stdin.is_terminal();
    let node = machine.config().name.clone();
    let editor = call.context.runtime.editor().map(|editor| Arc::new(RemoteEditor { editor, node }) as _);
    // The remote shell parses the words again.
    let command = Vec::from_iter((!command.is_empty()).then(|| command.join(" ")));
    let options = SessionOptions { editor, ..SessionOptions::on_machine(command, tty) };
    let Some(session) = machine.open_host_session(options) else { return unreachable("No route to host") };
    match relay(call, session, tty).await? {
        Some(end) => end.or_else(|why| failure(FAILED, why)),
        None => failure(FAILED, format!("Connection to {host} closed by remote host.")),
    }
}

impl Editor for RemoteEditor {
    fn edit<'a>(
        &'a self,
        program: &str,
        file: &'a str,
        content: &'a [u8],
    ) -> BoxFuture<'a, Result<Vec<u8>, String>> {
        let (program, file) = (program.to_owned(), format!("{}:{file}", self.node));
        Box::pin(async move { self.editor.edit(&program, &file, content).await })
    }

    fn keep_copy(&self) {
        self.editor.keep_copy();
    }
}
