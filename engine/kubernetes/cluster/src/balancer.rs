//! The load balancer: connects clients to the API servers that are up.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use futures::future::join_all;
use labkit_api::UserInfo;
use labkit_client::{ApiServers, CONNECTION_REFUSED, RequestFaults, Transport};
use labkit_sim::{Component, World};
use parking_lot::Mutex;
use tokio::sync::oneshot;
use tower::ServiceExt;

use crate::link_faults::LinkFaults;
use crate::outside::Outside;

/// HAProxy's defaults: a check every two seconds. Three failures in a row mark a server as down, two successes as up.
const CHECK_PERIOD: Duration = Duration::from_secs(2);
const FAILURES: u8 = 3;
const SUCCESSES: u8 = 2;
/// The health check excludes etcd. When etcd has lost its quorum, no other API server would work better.
const CHECK_PATH: &str = "/readyz?exclude=etcd&exclude=etcd-readiness";

/// The running API servers by index. Clones share the state.
#[derive(Debug, Clone, Default)]
pub struct Balancer {
    inner: Arc<Mutex<Inner>>,
    pub(crate) faults: Arc<LinkFaults>,
    pub(crate) outside: Arc<Outside>,
}

#[derive(Default)]
struct Inner {
    running: BTreeMap<u8, (Component, Transport)>,
    /// Servers that failed their last checks.
    unhealthy: BTreeSet<u8>,
    last: u8,
}

/// Health of one server.
#[derive(Default)]
struct Health {
    is_unhealthy: bool,
    /// Number of consecutive checks whose result differs from the current state.
    differing_results: u8,
    /// A check that timed out and whose response may still arrive.
    pending: Option<oneshot::Receiver<bool>>,
}

impl Health {
    /// Sends a check to the server, or continues to wait for the previous one.
    async fn check(&mut self, component: Component, transport: Transport) {
        let mut answer = self.pending.take().unwrap_or_else(|| send_check(&component, transport));
        let is_success = match tokio::time::timeout(CHECK_PERIOD, &mut answer).await {
            Ok(answered) => answered.unwrap_or(false),
            Err(_) => {
                self.pending = Some(answer);
                false
            }
        };
        self.record(is_success);
    }

    fn record(&mut self, is_success: bool) {
        if is_success != self.is_unhealthy {
            self.differing_results = 0;
            return;
        }
        self.differing_results += 1;
        if self.differing_results >= if self.is_unhealthy { SUCCESSES } else { FAILURES } {
            (self.is_unhealthy, self.differing_results) = (!self.is_unhealthy, 0);
        }
    }
}

fn send_check(component: &Component, transport: Transport) -> oneshot::Receiver<bool> {
    let (sender, receiver) = oneshot::channel();
    let mut request = http::Request::builder().uri(CHECK_PATH).body(Bytes::new()).expect("the path is valid");
    request.extensions_mut().insert(UserInfo::new("system:load-balancer", &["system:monitoring"]));
    component.spawn(async move {
        let Ok(response) = transport.oneshot(request).await;
        let _ = sender.send(response.status().is_success());
    });
    receiver
}

impl std::fmt::Debug for Inner {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_list().entries(self.running.keys()).finish()
    }
}

impl Balancer {
    pub fn join(&self, index: u8, component: Component, transport: Transport) {
        let mut inner = self.inner.lock();
        inner.running.insert(index, (component, transport));
        inner.unhealthy.remove(&index);
    }

    pub fn leave(&self, index: u8) {
        self.inner.lock().running.remove(&index);
    }

    pub fn is_empty(&self) -> bool {
        self.inner.lock().running.is_empty()
    }

    /// Returns the connection to this server, if it is running.
    pub fn transport(&self, index: u8) -> Option<Transport> {
        self.inner.lock().running.get(&index).map(|(_, transport)| transport.clone())
    }

    /// Selects the server for a new connection, and returns its index.
    pub(crate) fn pick_index(&self) -> Option<u8> {
        self.pick().ok().map(|_| self.inner.lock().last)
    }

    /// Whether no running server fails its health checks.
    pub(crate) fn is_healthy(&self) -> bool {
        self.inner.lock().unhealthy.is_empty()
    }

    /// Checks the servers' health. Never returns. Unhealthy servers get no new connections, unless all are unhealthy.
    pub async fn check_health(self, world: World) {
        let mut known: BTreeMap<u8, Health> = BTreeMap::new();
        loop {
            tokio::time::sleep(CHECK_PERIOD).await;
            world.sleep().skip_rounds(CHECK_PERIOD, None).await;
            let running = self.inner.lock().running.clone();
            known.retain(|index, _| running.contains_key(index));
            for index in running.keys() {
                known.entry(*index).or_default();
            }
            let checks = known.iter_mut().map(|(index, health)| {
                let (component, transport) = running[index].clone();
                health.check(component, transport)
            });
            join_all(checks).await;
            let unhealthy = known.iter().filter(|(_, health)| health.is_unhealthy).map(|(index, _)| *index);
            self.inner.lock().unhealthy = unhealthy.collect();
        }
    }
}

impl ApiServers for Balancer {
    /// Selects servers in round-robin order.
    fn pick(&self) -> Result<(Component, Transport), String> {
        let mut inner = self.inner.lock();
        let all_unhealthy = inner.running.keys().all(|index| inner.unhealthy.contains(index));
        let is_eligible = |(index, _): &(&u8, _)| all_unhealthy || !inner.unhealthy.contains(*index);
        let next = inner.running.range(inner.last.saturating_add(1)..).find(is_eligible);
        let picked = next.or_else(|| inner.running.iter().find(is_eligible));
        let (index, picked) = picked.ok_or(CONNECTION_REFUSED)?;
        let (index, picked) = (*index, picked.clone());
        inner.last = index;
        Ok(picked)
    }

    fn faults(&self) -> Option<Arc<dyn RequestFaults>> {
        (!self.faults.is_idle()).then(|| self.faults.clone() as _)
    }
}

#[cfg(feature = "edge")]
impl labkit_apiserver::edge::OutsideClients for Balancer {
    fn identify(
        &self,
        request: &labkit_client::Request,
        sent: &labkit_client::HttpRequest,
    ) -> labkit_apiserver::edge::Sender {
        self.outside.identify(request, sent)
    }

    fn faults(&self) -> Option<Arc<dyn RequestFaults>> {
        ApiServers::faults(self)
    }
}
