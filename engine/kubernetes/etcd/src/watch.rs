//! A client's watch, which continues at another member when its own is lost. Counterpart of `clientv3/watch.go`.

use std::time::Duration;

use futures::future::BoxFuture;
use labkit_sim::caused_by;

use crate::api::{WatchRequest, WatchResponse};
use crate::client::{BackOff, Client};
use crate::error::EtcdError;
use crate::member::Member;
use crate::payload::{self, deliver};
use crate::server::watch::{Command, WatchStream};

/// Silence on a stream after which the client pings the member. This and [`KEEPALIVE_TIMEOUT`] are the API server's
/// settings for its connection to etcd.
pub(crate) const KEEPALIVE_TIME: Duration = Duration::from_secs(30);
/// How long the client waits for the response to a ping.
pub(crate) const KEEPALIVE_TIMEOUT: Duration = Duration::from_secs(10);

/// Receiving end of a watch. Dropping it cancels the watch.
#[derive(Debug)]
pub struct Watcher {
    client: Client,
    /// The request with which the watch continues at another member: it starts after the last received event.
    request: WatchRequest,
    stream: WatchStream,
    switches: usize,
    /// When the member last responded, counted from the start of the world.
    last_response_at: Duration,
    /// The first response, until `next` returns it.
    created: Option<WatchResponse>,
    ended: bool,
}

impl Watcher {
    pub(crate) async fn begin(client: Client, mut request: WatchRequest) -> Watcher {
        let (stream, switches, created) = open(&client, &request).await;
        if request.start_revision == 0 {
            request.start_revision = created.header.revision + 1;
        }
        let last_response_at = client.now();
        Watcher { client, request, stream, switches, last_response_at, created: Some(created), ended: false }
    }

    /// Returns the next response. The first one has `created` set. If the member is lost, the watch continues at the
    /// next one and misses no event. Returns `None` after a response with `canceled` set. Dropping the future loses no
    /// response.
    #[expect(clippy::should_implement_trait, reason = "it is an async function, boxed where the crate ends")]
    pub fn next(&mut self) -> BoxFuture<'_, Option<Result<WatchResponse, EtcdError>>> {
        Box::pin(async move {
            if let Some(created) = self.created.take() {
                return Some(Ok(created));
            }
            if self.ended {
                return None;
            }
            loop {
                let received = tokio::select! {
                    biased;
                    response = self.stream.responses.recv() => response,
                    () = member_lost(&self.client, &self.stream.member, &mut self.last_response_at) => None,
                };
                self.last_response_at = self.client.now();
                let Some(Ok(response)) = received else {
                    self.client.next_endpoint(self.switches, &mut BackOff::default()).await;
                    (self.stream, self.switches, _) = open(&self.client, &self.request).await;
                    continue;
                };
                if let Some(last) = response.events.last() {
                    self.request.start_revision = last.kv.mod_revision + 1;
                }
                self.ended = response.canceled;
                return Some(Ok(response));
            }
        })
    }
}

/// Waits until the member is lost: its stream is silent, and it does not respond to a ping.
async fn member_lost(client: &Client, member: &Member, last_response_at: &mut Duration) {
    loop {
        tokio::time::sleep((*last_response_at + KEEPALIVE_TIME).saturating_sub(client.now())).await;
        if client.cluster().is_asleep() {
            Box::pin(client.cluster().world.sleep().skip_rounds(KEEPALIVE_TIME, None)).await;
        }
        let Ok(true) = tokio::time::timeout(KEEPALIVE_TIMEOUT, ping(client, member)).await else { return };
        *last_response_at = client.now();
    }
}

/// Whether the member responds to a ping. The trace does not record pings.
async fn ping(client: &Client, member: &Member) -> bool {
    let network = client.cluster().world.network();
    network.pass(client.from(), &member.name).await.is_ok()
        && member.component.spawn(async {}).await.is_ok()
        && network.pass(&member.name, client.from()).await.is_ok()
}

/// Opens the watch at the first member that accepts it.
async fn open(client: &Client, request: &WatchRequest) -> (WatchStream, usize, WatchResponse) {
    let mut back_off = BackOff::default();
    loop {
        let (switches, endpoint) = client.endpoint();
        let opened = open_at(client, endpoint, request);
        if let Ok(Some((stream, created))) = tokio::time::timeout(KEEPALIVE_TIMEOUT, opened).await {
            return (stream, switches, created);
        }
        client.next_endpoint(switches, &mut back_off).await;
    }
}

async fn open_at(
    client: &Client,
    endpoint: u64,
    request: &WatchRequest,
) -> Option<(WatchStream, WatchResponse)> {
    client.connect(endpoint).ok()?;
    let cluster = client.cluster();
    let name = cluster.name_of(endpoint);
    let sent = deliver(cluster.world.network(), client.from(), &name, &payload::watch(request)).await.ok()?;
    let member = cluster.running(endpoint)?;
    let mut stream =
        caused_by(Some(sent), async { WatchStream::open(cluster, &member, client.from(), true) }).await;
    stream.commands.send(Command::Create { watch_id: 0, request: request.clone() }).ok()?;
    let created = stream.responses.recv().await?.ok()?;
    Some((stream, created))
}
