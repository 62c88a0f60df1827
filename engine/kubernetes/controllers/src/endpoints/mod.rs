//! endpoints-controller: maintains the Endpoints of services. Endpoints are deprecated: EndpointSlices replace them.
//! Counterpart: `pkg/controller/endpoint`.
//!
//! - `subsets`: computes the addresses and ports from pods.
//! - `trigger_time`: determines when the change happened that an update publishes.

mod subsets;
mod trigger_time;

use std::collections::BTreeMap;

use k8s_openapi::api::core::v1::{Endpoints, Pod, Service};
use labkit_api::ObjectKey;
use labkit_client::{Change, DeleteOptions, EventType, Store, WorkQueue, reference};

use self::trigger_time::TriggerTimes;
use crate::context::Context;
use crate::endpoint_slice::{selector, services_of_changed_pod};
use crate::objects::{key, resource_version};
use crate::owners;
use crate::worker::{
    ReconcileError, for_each_change, ignore_not_found, is_namespace_terminating, run_workers,
};
use crate::written::Written;

const MANAGED_BY: &str = "endpoints.kubernetes.io/managed-by";
const MANAGER: &str = "endpoint-controller";
const HEADLESS: &str = "service.kubernetes.io/headless";
const TRIGGER_TIME: &str = "endpoints.kubernetes.io/last-change-trigger-time";
const OVER_CAPACITY: &str = "endpoints.kubernetes.io/over-capacity";

/// Leader elections of old versions use Endpoints with this annotation as their lock.
const LEADER: &str = "control-plane.alpha.kubernetes.io/leader";

pub(crate) async fn run(context: Context) {
    let context = context.with_event_source("endpoint-controller");
    let informers = context.informers.clone();
    let (services, pods, endpoints) = (informers.services(), informers.pods(), informers.endpoints());
    let controller = EndpointsController {
        services: services.store(),
        pods: pods.store(),
        endpoints: endpoints.store(),
        written: Written::default(),
        trigger_times: TriggerTimes::default(),
        queue: context.queue("endpoint"),
        context,
    };
    let service_changes =
        for_each_change(services.subscribe(), |change| controller.queue.add(change.key, change.cause));
    let pod_changes = for_each_change(pods.subscribe(), |change| controller.pod_changed(&change));
    let endpoint_changes =
        for_each_change(endpoints.subscribe(), |change| controller.endpoints_changed(&change));
    let reconciles = async {
        services.synced().await;
        pods.synced().await;
        endpoints.synced().await;
        controller.queue_existing_endpoints();
        let workers = controller.context.config.concurrent_endpoint_syncs;
        run_workers(&controller.queue, workers, |key| controller.reconcile(key)).await
    };
    futures::join!(service_changes, pod_changes, endpoint_changes, reconciles);
}

struct EndpointsController {
    context: Context,
    services: Store<Service>,
    pods: Store<Pod>,
    endpoints: Store<Endpoints>,
    /// Resource versions of written Endpoints that the cache may not contain yet.
    written: Written<u64>,
    trigger_times: TriggerTimes,
    queue: WorkQueue<ObjectKey>,
}

impl EndpointsController {
    fn pod_changed(&self, change: &Change<Pod>) {
        for service in services_of_changed_pod(&self.services, change) {
            self.queue.add(service, change.cause);
        }
    }

    /// Deleted Endpoints are created again.
    fn endpoints_changed(&self, change: &Change<Endpoints>) {
        if change.new.is_none() {
            self.written.forget(&change.key);
            self.queue.add(change.key.clone(), change.cause);
        }
    }

    /// Queues all Endpoints once. Their services may have been deleted while no controller was running.
    fn queue_existing_endpoints(&self) {
        for endpoints in self.endpoints.list() {
            let annotations = endpoints.metadata.annotations.as_ref();
            if !annotations.is_some_and(|annotations| annotations.contains_key(LEADER)) {
                self.queue.add(key(&*endpoints), None);
            }
        }
    }

    async fn reconcile(&self, key: ObjectKey) -> Result<(), ReconcileError> {
        let Some(service) = self.services.get(&key) else { return self.delete(&key).await };
        let Some(selector) = selector(&service) else { return Ok(()) };
        let present = self.endpoints.get(&key);
        if self.is_stale(&key, present.as_deref()) {
            let message = format!("endpoints informer cache is out of date for endpoints {key}");
            return Err(ReconcileError::Message(message));
        }
        let mut pods = self.pods.list_in(&key.namespace);
        pods.retain(|pod| owners::matches(&selector, &pod.metadata));
        let trigger_time = self.trigger_times.next(&key, &service, &pods);
        let (subsets, is_truncated) = subsets::truncated(subsets::of_service(&service, &pods));
        let labels = labels(&service);
        let annotation = |name: &str| present.as_ref()?.metadata.annotations.as_ref()?.get(name);
        if let Some(present) = &present
            && present.subsets.clone().unwrap_or_default() == subsets
            && present.metadata.labels.as_ref() == Some(&labels)
            && annotation(OVER_CAPACITY).is_some() == is_truncated
        {
            return Ok(());
        }
        let mut next = present.as_deref().cloned().unwrap_or_default();
        next.metadata.name = Some(key.name.clone());
        next.metadata.namespace = Some(key.namespace.clone());
        next.metadata.labels = Some(labels);
        let annotations = next.metadata.annotations.get_or_insert_default();
        let mut set = |name: &str, value: Option<String>| match value {
            Some(value) => drop(annotations.insert(name.to_owned(), value)),
            None => drop(annotations.remove(name)),
        };
        set(TRIGGER_TIME, trigger_time.map(|time| time.to_string()));
        set(OVER_CAPACITY, is_truncated.then(|| "truncated".to_owned()));
        next.subsets = (!subsets.is_empty()).then_some(subsets);
        self.write(key, next, present.is_none()).await
    }

    async fn write(&self, key: ObjectKey, next: Endpoints, is_new: bool) -> Result<(), ReconcileError> {
        let api = self.context.client.api::<Endpoints>();
        let written = if is_new { api.create(&next).await } else { api.replace(&next).await };
        match written {
            Ok(written) => {
                self.written.record(key, resource_version(&written));
                Ok(())
            }
            Err(error) if is_new && is_namespace_terminating(&error) => Ok(()),
            Err(error) => {
                let (reason, message) = if is_new {
                    (
                        "FailedToCreateEndpoint",
                        format!("Failed to create endpoint for service {key}: {error}"),
                    )
                } else {
                    ("FailedToUpdateEndpoint", format!("Failed to update endpoint {key}: {error}"))
                };
                self.context.event(reference(&next), EventType::Warning, reason, message);
                Err(error.into())
            }
        }
    }

    /// Deletes the Endpoints of a deleted service.
    async fn delete(&self, key: &ObjectKey) -> Result<(), ReconcileError> {
        self.trigger_times.forget(key);
        let api = self.context.client.api::<Endpoints>();
        ignore_not_found(api.delete(&key.namespace, &key.name, &DeleteOptions::default()).await)
    }

    /// Whether the cache does not contain the controller's last write yet.
    fn is_stale(&self, key: &ObjectKey, cached: Option<&Endpoints>) -> bool {
        let cached = cached.map_or(0, resource_version);
        self.written.missing(|own| own == key, |_, version| cached < *version).is_some()
    }
}

/// Returns the labels of a service's Endpoints: those of the service and the controller's own.
fn labels(service: &Service) -> BTreeMap<String, String> {
    let mut labels = service.metadata.labels.clone().unwrap_or_default();
    let cluster_ip = service.spec.as_ref().and_then(|spec| spec.cluster_ip.as_deref());
    if matches!(cluster_ip, None | Some("" | "None")) {
        labels.insert(HEADLESS.to_owned(), String::new());
    } else {
        labels.remove(HEADLESS);
    }
    labels.insert(MANAGED_BY.to_owned(), MANAGER.to_owned());
    labels
}
