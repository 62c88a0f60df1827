//! Watch streams. The member sends the events of its store to the client. Counterpart of `v3rpc/watch.go`.

use std::collections::BTreeMap;
use std::sync::Arc;

use labkit_sim::caused_by;
use tokio::sync::mpsc;
use tokio::sync::mpsc::error::TrySendError;

use super::consensus::leader_missing;
use crate::api::{WatchRequest, WatchResponse};
use crate::cluster::shared::Cluster;
use crate::error::EtcdError;
use crate::member::Member;
use crate::payload::{self, deliver};

/// Maximum number of responses buffered for a slow client. When the buffer is full, the member pauses the client's
/// watches. After the client has read everything, they continue from the store's history, like upstream's unsynced
/// watchers.
const BACKLOG_MAX: usize = 1024;

/// Watch id of a response to a progress request (`clientv3.InvalidWatchID`).
pub(crate) const ALL_WATCHES: i64 = -1;

/// A client's command on a watch stream.
#[derive(Debug)]
pub(crate) enum Command {
    Create {
        watch_id: i64,
        request: WatchRequest,
    },
    #[cfg_attr(not(feature = "grpc"), expect(dead_code, reason = "in process, a watch ends with its stream"))]
    Cancel {
        watch_id: i64,
    },
    Progress,
}

/// Client end of a watch stream, which can contain several watches. Dropping it cancels them.
#[derive(Debug)]
pub(crate) struct WatchStream {
    pub commands: mpsc::UnboundedSender<Command>,
    /// Closes when the member is lost. If the member ends the stream itself, an error with the reason comes first.
    pub responses: mpsc::Receiver<Result<WatchResponse, EtcdError>>,
    pub member: Arc<Member>,
}

impl WatchStream {
    /// Opens a stream from `member` to the client `to`.
    pub fn open(
        cluster: &Arc<Cluster>,
        member: &Arc<Member>,
        to: &Arc<str>,
        require_leader: bool,
    ) -> WatchStream {
        let (commands, received) = mpsc::unbounded_channel();
        let (sender, responses) = mpsc::channel(BACKLOG_MAX);
        let server_stream = ServerWatchStream {
            cluster: cluster.clone(),
            member: member.clone(),
            to: to.clone(),
            require_leader,
            commands: received,
            client: sender,
            watches: BTreeMap::new(),
            is_suspended: false,
        };
        drop(member.component.spawn(server_stream.run()));
        WatchStream { commands, responses, member: member.clone() }
    }
}

/// Member end of a watch stream.
struct ServerWatchStream {
    cluster: Arc<Cluster>,
    member: Arc<Member>,
    to: Arc<str>,
    require_leader: bool,
    commands: mpsc::UnboundedReceiver<Command>,
    client: mpsc::Sender<Result<WatchResponse, EtcdError>>,
    /// The stream's watches, by the client's watch ids.
    watches: BTreeMap<i64, PausableWatch>,
    /// Whether the watches are paused because the client reads too slowly.
    is_suspended: bool,
}

struct PausableWatch {
    /// Id of the watch in the store; `None` while it is paused.
    id: Option<u64>,
    /// The request for the events after the last forwarded one.
    request: WatchRequest,
    _keep_awake: Option<labkit_sim::KeepAwake>,
}

impl ServerWatchStream {
    async fn run(mut self) {
        let (sender, mut responses) = mpsc::unbounded_channel();
        if self.require_leader && self.member.leader().id.is_none() {
            let _ = self.client.send(Err(EtcdError::NoLeader)).await;
            return;
        }
        let (cluster, member) = (self.cluster.clone(), self.member.clone());
        let mut leaderless = std::pin::pin!(leader_missing(&cluster, &member));
        loop {
            tokio::select! {
                biased;
                () = self.client.closed() => break,
                command = self.commands.recv() => match command {
                    Some(command) => self.handle_command(command, &sender),
                    None => break,
                },
                Some(response) = responses.recv() => {
                    if !self.forward(response).await {
                        break;
                    }
                    if self.is_suspended && responses.is_empty() {
                        self.resume(&sender);
                    }
                }
                () = &mut leaderless, if self.require_leader => {
                    let _ = self.client.send(Err(EtcdError::NoLeader)).await;
                    break;
                }
            }
        }
        self.suspend();
    }

    fn handle_command(&mut self, command: Command, sender: &mpsc::UnboundedSender<WatchResponse>) {
        let header = self.member.header();
        match command {
            Command::Create { watch_id, mut request } => {
                let listener = Arc::new(sender.clone());
                if let Some(id) = self.member.watch(watch_id, request.clone(), listener, true) {
                    if request.start_revision == 0 {
                        request.start_revision = header.revision + 1;
                    }
                    let policy = self.cluster.sleep_policy.get();
                    let keep_awake = policy.and_then(|policy| policy.before_watch(&self.to, &request));
                    let watch = PausableWatch { id: Some(id), request, _keep_awake: keep_awake };
                    self.watches.insert(watch_id, watch);
                }
            }
            Command::Cancel { watch_id } => {
                let Some(watched) = self.watches.remove(&watch_id) else { return };
                if let Some(id) = watched.id {
                    self.member.locked().watchers.cancel(id);
                }
                let _ = sender.send(WatchResponse {
                    header,
                    watch_id,
                    canceled: true,
                    ..WatchResponse::default()
                });
            }
            Command::Progress => {
                let watch_id = ALL_WATCHES;
                let _ = sender.send(WatchResponse { header, watch_id, ..WatchResponse::default() });
            }
        }
    }

    async fn forward(&mut self, response: WatchResponse) -> bool {
        let watch_id = response.watch_id;
        // The store canceled the watch, because its start revision was compacted.
        if response.canceled && response.compact_revision > 0 {
            self.watches.remove(&watch_id);
        }
        if let (Some(last), Some(watched)) = (response.events.last(), self.watches.get_mut(&watch_id)) {
            watched.request.start_revision = last.kv.mod_revision + 1;
        }
        // In a distributed cluster, the response goes over a real connection and is not traced.
        if !self.cluster.is_distributed() && !self.deliver(&response).await {
            return false;
        }
        match self.client.try_send(Ok(response)) {
            Ok(()) => true,
            Err(TrySendError::Closed(_)) => false,
            Err(TrySendError::Full(response)) => {
                self.suspend();
                self.client.send(response).await.is_ok()
            }
        }
    }

    /// Sends the response over the simulated link. Returns `false` if the link is dead.
    async fn deliver(&self, response: &WatchResponse) -> bool {
        let cause = response.events.iter().find_map(|event| event.cause);
        let message = payload::watch_response(response);
        let network = self.cluster.world.network();
        caused_by(cause, deliver(network, &self.member.name, &self.to, &message)).await.is_ok()
    }

    /// Cancels the watches in the store.
    fn suspend(&mut self) {
        self.is_suspended = true;
        let mut state = self.member.locked();
        for id in self.watches.values_mut().filter_map(|watched| watched.id.take()) {
            state.watchers.cancel(id);
        }
    }

    /// Creates the watches in the store again, from where they were paused.
    fn resume(&mut self, sender: &mpsc::UnboundedSender<WatchResponse>) {
        self.is_suspended = false;
        for (watch_id, watched) in self.watches.iter_mut().filter(|(_, watched)| watched.id.is_none()) {
            let listener = Arc::new(sender.clone());
            // The client gets no second `created`, because it does not notice the pause.
            watched.id = self.member.watch(*watch_id, watched.request.clone(), listener, false);
        }
    }
}
