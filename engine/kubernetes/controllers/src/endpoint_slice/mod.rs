//! endpointslice-controller: maintains the EndpointSlices of services. Counterpart: `pkg/controller/endpointslice`.
//!
//! - `endpoints`: computes endpoints, with their ports and conditions, from pods.
//! - `reconcile`: distributes endpoints over slices and computes the writes. `writer`: writes them.
//! - `mirroring`: another controller, which copies Endpoints that users wrote to slices.

mod endpoints;
pub(crate) mod mirroring;
mod reconcile;
mod writer;

use std::collections::BTreeMap;
use std::sync::Arc;

use k8s_openapi::api::core::v1::{Node, Pod, Service};
use labkit_api::{LabelSelector, ObjectKey};
use labkit_client::pods::has_ended;
use labkit_client::{Change, Store, WorkQueue};

use self::writer::SliceWriter;
use crate::context::Context;
use crate::objects::{is_being_deleted, key};
use crate::owners;
use crate::pods::{is_ready, node_name};
use crate::worker::{ReconcileError, for_each_change, run_workers};

pub(crate) use endpoints::{protocol, target_port};

const SERVICE_NAME: &str = "kubernetes.io/service-name";
const MANAGED_BY: &str = "endpointslice.kubernetes.io/managed-by";
const MANAGER: &str = "endpointslice-controller.k8s.io";

pub(crate) async fn run(context: Context) {
    let informers = context.informers.clone();
    let (services, pods) = (informers.services(), informers.pods());
    let (slices, nodes) = (informers.endpoint_slices(), informers.nodes());
    let controller = EndpointSlices {
        services: services.store(),
        pods: pods.store(),
        slices: SliceWriter::new(&context, MANAGER),
        nodes: nodes.store(),
        queue: context.queue("endpoint_slice"),
        context,
    };
    let service_changes =
        for_each_change(services.subscribe(), |change| controller.queue.add(change.key, change.cause));
    let pod_changes = for_each_change(pods.subscribe(), |change| controller.pod_changed(&change));
    let slice_changes = for_each_change(slices.subscribe(), |change| {
        if let Some(service) = controller.slices.service_of(&change) {
            controller.queue.add(service, change.cause);
        }
    });
    let reconciles = async {
        services.synced().await;
        pods.synced().await;
        slices.synced().await;
        nodes.synced().await;
        let workers = controller.context.config.concurrent_service_endpoint_syncs;
        run_workers(&controller.queue, workers, |key| controller.reconcile(key)).await
    };
    futures::join!(service_changes, pod_changes, slice_changes, reconciles);
}

struct EndpointSlices {
    context: Context,
    services: Store<Service>,
    pods: Store<Pod>,
    slices: SliceWriter,
    nodes: Store<Node>,
    queue: WorkQueue<ObjectKey>,
}

impl EndpointSlices {
    fn pod_changed(&self, change: &Change<Pod>) {
        for service in services_of_changed_pod(&self.services, change) {
            self.queue.add(service, change.cause);
        }
    }

    async fn reconcile(&self, key: ObjectKey) -> Result<(), ReconcileError> {
        let Some(service) = self.services.get(&key) else { return Ok(()) };
        let Some(selector) = selector(&service) else { return Ok(()) };
        let slices = self.slices.slices_of(&key)?;
        let mut pods = self.pods.list_in(&key.namespace);
        pods.retain(|pod| owners::matches(&selector, &pod.metadata));
        let groups = endpoints::groups(&service, &pods, |node| self.zone_of(node));
        let template = reconcile::template_of_service(&service);
        self.slices.write(reconcile::changes(&template, groups, &slices)).await
    }

    fn zone_of(&self, node: &str) -> Option<String> {
        let node = self.nodes.get(&ObjectKey::new("", node))?;
        node.metadata.labels.as_ref()?.get("topology.kubernetes.io/zone").cloned()
    }
}

/// Returns the services whose endpoints depend on this change of a pod. Counterpart: `GetServicesToUpdateOnPodChange`.
pub(crate) fn services_of_changed_pod(services: &Store<Service>, change: &Change<Pod>) -> Vec<ObjectKey> {
    let (old, new) = (change.old.as_deref(), change.new.as_deref());
    if old.map(endpoint_properties) == new.map(endpoint_properties) && old.map(labels) == new.map(labels) {
        return Vec::new();
    }
    let depends = |service: &Arc<Service>| {
        let Some(selector) = selector(service) else { return false };
        let selects = |pod: &Pod| owners::matches(&selector, &pod.metadata);
        old.is_some_and(selects) || new.is_some_and(selects)
    };
    let services = services.list_in(&change.key.namespace);
    services.iter().filter(|service| depends(service)).map(|service| key(&**service)).collect()
}

/// Returns the service's pod selector, or `None` if the controllers do not manage its endpoints.
pub(crate) fn selector(service: &Service) -> Option<LabelSelector> {
    let spec = service.spec.as_ref().filter(|spec| spec.type_.as_deref() != Some("ExternalName"))?;
    spec.selector.as_ref().filter(|selector| !selector.is_empty()).map(LabelSelector::from_labels)
}

fn labels(pod: &Pod) -> Option<&BTreeMap<String, String>> {
    pod.metadata.labels.as_ref()
}

/// Returns the properties of a pod that its endpoint depends on.
fn endpoint_properties(pod: &Pod) -> (bool, bool, bool, &str, Option<&str>) {
    let ip = pod.status.as_ref().and_then(|status| status.pod_ip.as_deref());
    (is_ready(pod), has_ended(pod), is_being_deleted(pod), node_name(pod), ip)
}
