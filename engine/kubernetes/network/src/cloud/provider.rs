//! The cloud and its API. The names of the calls are those of `cloudprovider.Interface`.

use std::collections::{BTreeMap, BTreeSet};
use std::net::Ipv4Addr;
use std::sync::Arc;
use std::time::Duration;

use k8s_openapi::api::core::v1::ServiceSpec;
use labkit_api::ObjectKey;
use labkit_sim::{Payload, World};
use parking_lot::{Mutex, MutexGuard};
use serde_json::{Value, json};

use crate::route::Topology;

/// Name of the cloud's API in the trace.
pub const CLOUD: &str = "cloud/0";
const TIMEOUT: Duration = Duration::from_secs(10);
/// The network of the addresses, `192.0.2.0/24`. It is reserved for documentation, so no real host has one of them.
const NETWORK: [u8; 3] = [192, 0, 2];

/// A cloud. Clones share it.
#[derive(Debug, Clone, Default)]
pub struct Cloud(Arc<Mutex<CloudState>>);

#[derive(Debug, Clone, Default)]
pub struct CloudState {
    /// By the name of their node.
    pub instances: BTreeMap<String, Instance>,
    /// The pod range that is routed to each instance.
    pub routes: BTreeMap<String, String>,
    pub load_balancers: BTreeMap<ObjectKey, LoadBalancer>,
}

/// A virtual machine.
#[derive(Debug, Clone)]
pub struct Instance {
    pub zone: &'static str,
    pub address: Ipv4Addr,
    pub is_running: bool,
    /// Whether load balancers send connections to it.
    pub is_backend: bool,
}

#[derive(Debug, Clone)]
pub struct LoadBalancer {
    pub address: Ipv4Addr,
    /// The port on which a node says whether it has a pod of the service.
    health_check_port: Option<u16>,
}

impl Cloud {
    pub fn state(&self) -> MutexGuard<'_, CloudState> {
        self.0.lock()
    }

    /// Returns the node to which a load balancer passes a connection from outside: the first healthy one.
    pub fn backend(&self, address: Ipv4Addr, topology: &dyn Topology) -> Option<String> {
        let state = self.state().clone();
        let port =
            state.load_balancers.values().find(|balancer| balancer.address == address)?.health_check_port;
        let is_healthy = |node: &String| {
            topology.kernel(node).is_some_and(|kernel| {
                port.is_none_or(|port| {
                    kernel.health_check(port).is_some_and(|check| check.local_endpoints > 0)
                })
            })
        };
        state
            .instances
            .into_iter()
            .filter(|(_, instance)| instance.is_backend)
            .map(|(node, _)| node)
            .find(is_healthy)
    }
}

/// A call in the trace.
#[derive(Debug)]
struct Call {
    kind: &'static str,
    fields: Value,
}

impl Payload for Call {
    fn kind(&self) -> &str {
        self.kind
    }

    fn fields(&self) -> Value {
        self.fields.clone()
    }

    fn is_routine(&self) -> bool {
        self.kind == "ListRoutes"
    }
}

/// A client of the cloud's API. The default one has a cloud of its own, which it calls without messages.
#[derive(Debug, Clone, Default)]
pub struct CloudClient {
    cloud: Cloud,
    /// The client's name in the trace.
    from: Option<(World, String)>,
}

impl CloudClient {
    pub fn new(cloud: &Cloud, world: &World, from: &str) -> CloudClient {
        CloudClient { cloud: cloud.clone(), from: Some((world.clone(), from.to_owned())) }
    }

    pub(super) fn is_remote(&self) -> bool {
        self.from.is_some()
    }

    /// Sends a call over the simulated link. `act` is its effect in the cloud.
    pub async fn call<T>(
        &self,
        kind: &'static str,
        fields: Value,
        act: impl FnOnce(&mut CloudState) -> T,
    ) -> Result<T, String> {
        let Some((world, from)) = &self.from else { return Ok(act(&mut self.cloud.state())) };
        let calling = async {
            world.network().transmit(from, CLOUD, Call { kind, fields }).await.ok()?;
            // A paused cloud runs no task.
            world.find(CLOUD)?.spawn(async {}).await.ok()?;
            let answer = act(&mut self.cloud.state());
            world.network().pass(CLOUD, from).await.ok().map(|()| answer)
        };
        let answered = tokio::time::timeout(TIMEOUT, calling).await.map_err(|_| "context deadline exceeded");
        answered.and_then(|answer| answer.ok_or("connection refused")).map_err(|why| format!("{kind}: {why}"))
    }

    pub(super) async fn instance(&self, kind: &'static str, node: &str) -> Result<Option<Instance>, String> {
        self.call(kind, json!({"node": node}), |cloud| cloud.instances.get(node).cloned()).await
    }

    pub(super) async fn ensure_load_balancer(
        &self,
        key: &ObjectKey,
        spec: &ServiceSpec,
    ) -> Result<Ipv4Addr, String> {
        let ensure = |cloud: &mut CloudState| {
            let others = cloud.load_balancers.iter().filter(|(owner, _)| *owner != key);
            let taken = others.map(|(_, balancer)| balancer.address).collect();
            let requested = spec.load_balancer_ip.as_deref().filter(|text| !text.is_empty());
            let address = choose(requested, cloud.load_balancers.get(key).map(|own| own.address), &taken)?;
            let health_check_port = spec.health_check_node_port.and_then(|port| port.try_into().ok());
            cloud.load_balancers.insert(key.clone(), LoadBalancer { address, health_check_port });
            Ok(address)
        };
        self.call("EnsureLoadBalancer", json!({"service": key.to_string()}), ensure).await?
    }

    pub(super) async fn delete_load_balancer(&self, key: &ObjectKey) -> Result<(), String> {
        let delete = |cloud: &mut CloudState| cloud.load_balancers.remove(key);
        self.call("EnsureLoadBalancerDeleted", json!({"service": key.to_string()}), delete).await.map(drop)
    }
}

/// Returns the address of a service: the requested one (`loadBalancerIP`), its current one, or the first free one.
fn choose(
    requested: Option<&str>,
    current: Option<Ipv4Addr>,
    taken: &BTreeSet<Ipv4Addr>,
) -> Result<Ipv4Addr, String> {
    let [a, b, c] = NETWORK;
    let mut free = (1..u8::MAX).map(|last| Ipv4Addr::new(a, b, c, last)).filter(|one| !taken.contains(one));
    match requested {
        None => {
            current.or_else(|| free.next()).ok_or_else(|| format!("no address of {a}.{b}.{c}.0/24 is free"))
        }
        Some(text) => free
            .find(|address| address.to_string() == text)
            .ok_or_else(|| format!("{text} is not a free address of {a}.{b}.{c}.0/24")),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_service_keeps_its_address_unless_it_requests_another() {
        let address = |last| Ipv4Addr::new(192, 0, 2, last);
        let taken = BTreeSet::from([address(1), address(3)]);
        assert_eq!(choose(None, None, &taken), Ok(address(2)));
        assert_eq!(choose(None, Some(address(9)), &taken), Ok(address(9)));
        assert_eq!(choose(Some("192.0.2.7"), Some(address(9)), &taken), Ok(address(7)));
        for refused in ["192.0.2.3", "10.0.0.7", "web"] {
            let expected = format!("{refused} is not a free address of 192.0.2.0/24");
            assert_eq!(choose(Some(refused), None, &taken), Err(expected));
        }
        assert!(choose(None, None, &(1..255).map(address).collect()).is_err());
    }
}
