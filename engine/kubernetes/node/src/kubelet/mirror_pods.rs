//! Mirror pods: the objects in the API that show static pods. Counterpart: `pkg/kubelet/pod/mirror_client.go`.
//!
//! The task starts with the first static pod or mirror pod, so a node without any does not run it.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use k8s_openapi::api::core::v1::{Node, Pod};
use k8s_openapi::apimachinery::pkg::apis::meta::v1::OwnerReference;
use labkit_api::ObjectKey;
use labkit_client::{Client, DeleteOptions, Error, WorkQueue};
use labkit_sim::{caused_by, current_cause};
use parking_lot::Mutex;

use super::TEARDOWN;
use super::static_pods::HASH;

/// Annotation of a mirror pod: the hash of its static pod.
pub(super) const MIRROR: &str = "kubernetes.io/config.mirror";
/// Delay before a failed write is retried. Writes fail, for example, until the node is registered.
const RETRY: Duration = Duration::from_secs(2);

/// Creates and deletes the mirror pods of a node.
pub(super) struct MirrorPods {
    client: Client,
    node: String,
    pods: Arc<Mutex<BTreeMap<ObjectKey, Pair>>>,
    /// `None` until the task has started.
    queue: Option<WorkQueue<ObjectKey>>,
}

/// A static pod and its mirror pod.
#[derive(Debug, Clone, Default)]
struct Pair {
    own: Option<Arc<Pod>>,
    mirror: Option<Arc<Pod>>,
}

pub(super) fn is_mirror(pod: &Pod) -> bool {
    annotation(pod, MIRROR).is_some()
}

fn annotation<'a>(pod: &'a Pod, name: &str) -> Option<&'a String> {
    pod.metadata.annotations.as_ref()?.get(name)
}

impl MirrorPods {
    pub fn new(client: &Client, node: &str) -> MirrorPods {
        MirrorPods { client: client.clone(), node: node.to_owned(), pods: Arc::default(), queue: None }
    }

    /// Sets or removes the static pod of this name.
    pub fn set_static(&mut self, key: &ObjectKey, pod: Option<Arc<Pod>>) {
        self.update(key, |pair| pair.own = pod);
    }

    /// Records the mirror pod that is in the API, or `None` if it was deleted.
    pub fn set_mirror(&mut self, key: &ObjectKey, pod: Option<Arc<Pod>>) {
        self.update(key, |pair| pair.mirror = pod);
    }

    fn update(&mut self, key: &ObjectKey, change: impl FnOnce(&mut Pair)) {
        change(self.pods.lock().entry(key.clone()).or_default());
        let queue = self.queue.get_or_insert_with(|| {
            let queue = WorkQueue::default();
            labkit_sim::spawn(run(self.client.clone(), self.node.clone(), self.pods.clone(), queue.clone()));
            queue
        });
        queue.add(key.clone(), current_cause());
    }
}

async fn run(
    client: Client,
    node: String,
    pods: Arc<Mutex<BTreeMap<ObjectKey, Pair>>>,
    queue: WorkQueue<ObjectKey>,
) {
    loop {
        let (key, cause) = queue.next().await;
        let pair = pods.lock().get(&key).cloned();
        let written = caused_by(cause, reconcile(&client, &node, &key, pair.unwrap_or_default())).await;
        queue.done(&key);
        if written.is_err() {
            queue.add_after(key, RETRY);
        }
    }
}

/// Deletes a mirror pod that is outdated, then creates the missing one.
async fn reconcile(client: &Client, node: &str, key: &ObjectKey, pair: Pair) -> Result<(), Error> {
    let Pair { own, mirror } = pair;
    let hash = own.as_ref().and_then(|own| annotation(own, HASH));
    if let Some(mirror) = mirror {
        if annotation(&mirror, MIRROR) == hash {
            if mirror.metadata.deletion_timestamp.is_none() {
                return Ok(());
            }
            let teardown = client.world().latency(TEARDOWN);
            if !teardown.is_zero() {
                tokio::time::sleep(teardown).await;
            }
        }
        let options = DeleteOptions {
            grace_period_seconds: Some(0),
            uid: mirror.metadata.uid.clone(),
            ..DeleteOptions::default()
        };
        match client.api::<Pod>().delete(&key.namespace, &key.name, &options).await {
            Err(error) if !error.is_not_found() && !error.is_conflict() => return Err(error),
            _ => {}
        }
    }
    let Some(own) = &own else { return Ok(()) };
    let owner = client.api::<Node>().get("", node).await?;
    let mut mirror = Pod::clone(own);
    let annotations = mirror.metadata.annotations.get_or_insert_default();
    annotations.insert(MIRROR.to_owned(), hash.cloned().unwrap_or_default());
    mirror.metadata.uid = None;
    mirror.metadata.owner_references = Some(vec![OwnerReference {
        api_version: "v1".to_owned(),
        kind: "Node".to_owned(),
        name: node.to_owned(),
        uid: owner.metadata.uid.unwrap_or_default(),
        controller: Some(true),
        block_owner_deletion: None,
    }]);
    match client.api::<Pod>().create(&mirror).await {
        // The watch reports the existing pod.
        Err(error) if !error.is_already_exists() => Err(error),
        _ => Ok(()),
    }
}
