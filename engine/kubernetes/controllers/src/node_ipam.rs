//! node-ipam-controller: gives each node without a pod range one of the cluster's range. Kubelets that know the range of
//! their machine report it themselves. Counterpart: `pkg/controller/nodeipam`, with the range allocator.

use std::collections::BTreeMap;
use std::net::Ipv4Addr;

use ipnet::Ipv4Net;
use k8s_openapi::api::core::v1::Node;
use labkit_api::{ObjectKey, cidr};
use labkit_client::{Change, EventType, Store, WorkQueue, reference};
use parking_lot::Mutex;
use serde_json::json;

use crate::context::Context;
use crate::objects::{key, name};
use crate::worker::{ReconcileError, for_each_change, ignore_not_found, run_workers};

pub(crate) async fn run(context: Context) {
    let config = context.config.clone();
    let Some(range) = config.cluster_cidr.filter(|_| config.allocate_node_cidrs) else { return };
    let context = context.with_event_source("cidrAllocator");
    let nodes = context.informers.nodes().clone();
    let controller = NodeRanges {
        nodes: nodes.store(),
        blocks: Mutex::new(Blocks::new(range, config.node_cidr_mask_size)),
        queue: context.queue("cidrallocator_node"),
        context,
    };
    let changes = for_each_change(nodes.subscribe(), |change| controller.node_changed(&change));
    let reconciles = async {
        nodes.synced().await;
        // Ranges in use are known before the first allocation.
        run_workers(&controller.queue, 1, |node| controller.reconcile(node)).await
    };
    futures::join!(changes, reconciles);
}

struct NodeRanges {
    context: Context,
    nodes: Store<Node>,
    blocks: Mutex<Blocks>,
    queue: WorkQueue<ObjectKey>,
}

/// Returns the pod range of a node.
fn pod_cidr(node: &Node) -> Option<&str> {
    node.spec.as_ref()?.pod_cidr.as_deref().filter(|range| !range.is_empty())
}

impl NodeRanges {
    fn node_changed(&self, change: &Change<Node>) {
        match change.new.as_deref().map(pod_cidr) {
            Some(Some(range)) => self.blocks.lock().occupy(&change.key.name, range),
            Some(None) => self.queue.add(change.key.clone(), change.cause),
            None => {
                self.blocks.lock().release(&change.key.name);
                // Retry the nodes that have no range yet, because they can use the freed one.
                for node in self.nodes.list().iter().filter(|node| pod_cidr(node).is_none()) {
                    self.queue.add(key(&**node), change.cause);
                }
            }
        }
    }

    async fn reconcile(&self, key: ObjectKey) -> Result<(), ReconcileError> {
        let Some(node) = self.nodes.get(&key).filter(|node| pod_cidr(node).is_none()) else { return Ok(()) };
        let Some(range) = self.blocks.lock().allocate(name(&*node)) else {
            let message = format!("Node {} status is now: CIDRNotAvailable", key.name);
            self.context.event(reference(&*node), EventType::Normal, "CIDRNotAvailable", message);
            return Err(ReconcileError::Message(
                "CIDR allocation failed; there are no remaining CIDRs left".into(),
            ));
        };
        let patch = json!({"spec": {"podCIDR": range, "podCIDRs": [range]}});
        ignore_not_found(self.context.client.api::<Node>().patch("", &key.name, None, patch).await)
    }
}

/// The cluster's range, divided into one block per node.
#[derive(Debug)]
struct Blocks {
    range: Ipv4Net,
    /// Length of a block's prefix.
    bits: u8,
    /// Number of the block that is tried next.
    next: u32,
    /// Number of the block by node.
    nodes: BTreeMap<String, u32>,
}

impl Blocks {
    fn new(range: Ipv4Net, bits: u8) -> Blocks {
        Blocks { range, bits, next: 0, nodes: BTreeMap::new() }
    }

    fn count(&self) -> u32 {
        1_u32.checked_shl(u32::from(self.bits.saturating_sub(self.range.prefix_len()))).unwrap_or(0)
    }

    fn size(&self) -> u32 {
        1_u32.checked_shl(32 - u32::from(self.bits)).unwrap_or(0)
    }

    /// Returns the node's range, or `None` if all are in use.
    fn allocate(&mut self, node: &str) -> Option<String> {
        let count = self.count();
        let block = match self.nodes.get(node) {
            Some(block) => *block,
            None => {
                let mut candidates = (0..count).map(|step| (self.next + step) % count);
                candidates.find(|block| !self.nodes.values().any(|used| used == block))?
            }
        };
        self.next = (block + 1) % count;
        self.nodes.insert(node.to_owned(), block);
        let first = u32::from(self.range.network()) + block * self.size();
        Some(format!("{}/{}", Ipv4Addr::from(first), self.bits))
    }

    /// Records the range of a node. A range outside the cluster's is ignored.
    fn occupy(&mut self, node: &str, range: &str) {
        let Some(used) = cidr::parse_v4(range) else { return };
        let offset = u32::from(used.network()).checked_sub(u32::from(self.range.network()));
        if let Some(block) = offset.map(|offset| offset / self.size()).filter(|block| *block < self.count()) {
            self.nodes.insert(node.to_owned(), block);
        }
    }

    fn release(&mut self, node: &str) {
        self.nodes.remove(node);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_node_has_a_block_of_its_own() {
        let mut blocks = Blocks::new("10.244.0.0/22".parse().unwrap(), 24);
        blocks.occupy("a", "10.244.1.0/24");
        blocks.occupy("elsewhere", "192.168.0.0/24");
        assert_eq!(blocks.allocate("b").as_deref(), Some("10.244.0.0/24"));
        assert_eq!(blocks.allocate("c").as_deref(), Some("10.244.2.0/24"));
        assert_eq!(blocks.allocate("c").as_deref(), Some("10.244.2.0/24"));
        assert_eq!(blocks.allocate("d").as_deref(), Some("10.244.3.0/24"));
        assert_eq!(blocks.allocate("e"), None);
        blocks.release("a");
        assert_eq!(blocks.allocate("e").as_deref(), Some("10.244.1.0/24"));
    }
}
