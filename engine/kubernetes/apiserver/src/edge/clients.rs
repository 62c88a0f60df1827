//! Applies the faults of a cluster to the clients outside of it.

use std::fmt::Debug;
use std::sync::Arc;

use futures::Stream;
use labkit_client::link::in_flight;
use labkit_client::{Chunk, Disturbance, HttpRequest, Request, RequestFaults};
use labkit_sim::World;

/// The clients that connect to the ports of a cluster.
pub trait OutsideClients: Debug + Send + Sync {
    /// Tells who has sent a request.
    fn identify(&self, request: &Request, sent: &HttpRequest) -> Sender;

    /// Returns the faults of the links to the servers, if any are active.
    fn faults(&self) -> Option<Arc<dyn RequestFaults>>;
}

/// The sender of a request.
#[derive(Debug, Clone)]
pub struct Sender {
    /// The name by which faults select it.
    pub component: Arc<str>,
    /// The name of the program, if the cluster has started the sender as one.
    pub program: Option<Arc<str>>,
}

/// Marks a response that the client must not get. Its connection breaks instead.
#[derive(Debug, Clone, Copy)]
pub(super) struct Lost;

/// The way between a client and a server.
#[derive(Debug, Clone)]
pub(super) struct Way {
    pub world: World,
    pub clients: Arc<dyn OutsideClients>,
    pub sender: Sender,
    pub server: Arc<str>,
}

impl Way {
    /// Waits until a request has reached the server. Returns the fault that affects its response, if there is one.
    pub async fn carry_request(&self, request: &Request) -> Option<Disturbance> {
        self.world.network().pass_reliably(&self.sender.component, &self.server).await;
        match self.clients.faults()?.disturb(&self.sender.component, request)? {
            Disturbance::Before(wait) => {
                wait.await;
                None
            }
            other => Some(other),
        }
    }

    pub async fn carry_response(&self) {
        self.world.network().pass_reliably(&self.server, &self.sender.component).await;
    }

    pub fn carry_stream(self, chunks: impl Stream<Item = Chunk> + Unpin) -> impl Stream<Item = Chunk> {
        let way = Arc::new(self);
        in_flight(chunks, move |chunk| {
            let way = way.clone();
            let delay = way.clients.faults().zip(chunk.note.as_ref());
            let delay = delay.map(|(faults, note)| faults.watch_delay(&way.sender.component, &note.resource));
            async move {
                if let Some(delay) = delay.filter(|delay| !delay.is_zero()) {
                    Box::pin(tokio::time::sleep(delay)).await;
                }
                way.carry_response().await;
                chunk
            }
        })
    }
}
