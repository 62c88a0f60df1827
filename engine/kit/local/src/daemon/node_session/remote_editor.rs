//! The editor of a client, on the cluster's side of a session.

use std::collections::VecDeque;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use futures::future::BoxFuture;
use labkit_cluster::shell::Editor;
use parking_lot::Mutex;
use tokio::sync::{mpsc, oneshot};

use super::NodeOutput;

/// The new content in base64, or the reason why the editor failed.
type Edited = Result<String, String>;

#[derive(Debug)]
pub(super) struct RemoteEditor {
    requests: mpsc::UnboundedSender<NodeOutput>,
    /// The client answers in the order of the requests.
    waiting: Mutex<VecDeque<oneshot::Sender<Edited>>>,
}

impl RemoteEditor {
    pub fn new(requests: mpsc::UnboundedSender<NodeOutput>) -> RemoteEditor {
        RemoteEditor { requests, waiting: Mutex::default() }
    }

    /// Passes on the answer of the client. If the program has ended meanwhile, the client keeps its copy.
    pub fn answer(&self, edited: Edited) {
        let waiting = self.waiting.lock().pop_front();
        if waiting.is_none_or(|waiting| waiting.send(edited).is_err()) {
            self.keep_copy();
        }
    }
}

impl Editor for RemoteEditor {
    fn edit<'a>(
        &'a self,
        program: &str,
        file: &'a str,
        content: &'a [u8],
    ) -> BoxFuture<'a, Result<Vec<u8>, String>> {
        const GONE: &str = "the client has disconnected";
        let (answer, answered) = oneshot::channel();
        self.waiting.lock().push_back(answer);
        let program = program.to_owned();
        let file = file.to_owned();
        let content = STANDARD.encode(content);
        let sent = self.requests.send(NodeOutput::Edit { program, file, content });
        Box::pin(async move {
            sent.map_err(|_| GONE)?;
            STANDARD.decode(answered.await.map_err(|_| GONE)??).map_err(|error| error.to_string())
        })
    }

    fn keep_copy(&self) {
        // The client may have gone.
        let _ = self.requests.send(NodeOutput::KeepCopy);
    }
}
