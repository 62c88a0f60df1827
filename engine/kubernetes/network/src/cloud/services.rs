//! The service controller of a cloud: gives an address to each service of the type `LoadBalancer`. Counterpart:
//! `cloud-provider/controllers/service`.

use std::collections::{BTreeMap, BTreeSet};
use std::net::Ipv4Addr;
use std::time::Duration;

use futures::future::BoxFuture;
use k8s_openapi::api::core::v1::{LoadBalancerIngress, LoadBalancerStatus, Service};
use labkit_api::ObjectKey;
use labkit_client::{Client, EventRecorder, EventType, Informer, ListParams, WorkQueue, reference};
use labkit_sim::caused_by;

use super::provider::CloudClient;

const FINALIZER: &str = "service.kubernetes.io/load-balancer-cleanup";
/// Delays before a service is tried again: the first one doubles up to the second.
const RETRY_MIN: Duration = Duration::from_secs(5);
const RETRY_MAX: Duration = Duration::from_secs(300);

struct Controller {
    client: Client,
    events: EventRecorder,
    cloud: CloudClient,
    /// The services with a load balancer. Unlike the informer's store, this is never behind the controller's own writes.
    balanced: BTreeSet<ObjectKey>,
}

/// Runs the controller. Never returns.
pub fn run_service_controller(client: Client, cloud: CloudClient) -> BoxFuture<'static, ()> {
    Box::pin(async move {
        let services = Informer::<Service>::start(&client, ListParams::default());
        let (mut changes, queue) = (services.subscribe(), WorkQueue::default());
        let watching = async {
            while let Some(change) = changes.recv().await {
                let needs_work = match (&change.old, &change.new) {
                    (Some(old), Some(new)) => {
                        old.spec != new.spec
                            || old.metadata.deletion_timestamp != new.metadata.deletion_timestamp
                    }
                    _ => true,
                };
                if needs_work {
                    queue.add(change.key, change.cause);
                }
            }
        };
        let working = async {
            let events = EventRecorder::new(&client, "service-controller", None);
            let mut controller =
                Controller { client: client.clone(), events, cloud, balanced: BTreeSet::new() };
            let mut delays = BTreeMap::new();
            loop {
                let (key, cause) = queue.next().await;
                let delay = delays.remove(&key).unwrap_or(RETRY_MIN);
                match services.store().get(&key) {
                    None => {
                        // Someone has removed the finalizer. If the call fails, the load balancer is left behind.
                        if controller.balanced.remove(&key) {
                            let _ = caused_by(cause, controller.cloud.delete_load_balancer(&key)).await;
                        }
                    }
                    Some(service) => {
                        if let Err(why) = caused_by(cause, controller.reconcile(&key, &service)).await {
                            let message = format!("Error syncing load balancer: {why}");
                            controller
                                .event(&service, EventType::Warning, "SyncLoadBalancerFailed", &message)
                                .await;
                            queue.add_after(key.clone(), delay);
                            delays.insert(key.clone(), RETRY_MAX.min(delay * 2));
                        }
                    }
                }
                queue.done(&key);
            }
        };
        futures::join!(watching, working);
    })
}

impl Controller {
    async fn reconcile(&mut self, key: &ObjectKey, service: &Service) -> Result<(), String> {
        let spec = service.spec.clone().unwrap_or_default();
        // A class names another implementation.
        let is_wanted = spec.type_.as_deref() == Some("LoadBalancer")
            && spec.load_balancer_class.is_none()
            && service.metadata.deletion_timestamp.is_none();
        if is_wanted {
            self.event(service, EventType::Normal, "EnsuringLoadBalancer", "Ensuring load balancer").await;
            if self.cloud.is_remote() && !has_finalizer(service) {
                self.write(key, None, true).await?;
            }
            let ensured = self.cloud.ensure_load_balancer(key, &spec).await;
            let address = ensured.map_err(|why| format!("failed to ensure load balancer: {why}"))?;
            let is_new = self.balanced.insert(key.clone());
            self.write(key, Some(address), true).await?;
            self.event(service, EventType::Normal, "EnsuredLoadBalancer", "Ensured load balancer").await;
            if is_new && self.cloud.is_remote() {
                let message = format!(
                    "labkit: {address} is simulated. Pods, nodes and the workstation reach it. From your own computer, \
                     use the node port on 127.0.0.1"
                );
                self.event(service, EventType::Normal, "Simulated", &message).await;
            }
        } else if self.balanced.contains(key) || has_finalizer(service) {
            self.event(service, EventType::Normal, "DeletingLoadBalancer", "Deleting load balancer").await;
            let deleted = self.cloud.delete_load_balancer(key).await;
            deleted.map_err(|why| format!("failed to delete load balancer: {why}"))?;
            self.write(key, None, false).await?;
            self.balanced.remove(key);
            self.event(service, EventType::Normal, "DeletedLoadBalancer", "Deleted load balancer").await;
        }
        Ok(())
    }

    /// Writes or removes the address and the finalizer. The controller may write only the subresource `status`, which
    /// accepts both.
    async fn write(
        &self,
        key: &ObjectKey,
        address: Option<Ipv4Addr>,
        is_finalized: bool,
    ) -> Result<(), String> {
        let api = self.client.api::<Service>();
        let written = async {
            let mut service = api.get(&key.namespace, &key.name).await?;
            let finalizers = service.metadata.finalizers.get_or_insert_default();
            finalizers.retain(|finalizer| finalizer != FINALIZER);
            finalizers.extend(is_finalized.then(|| FINALIZER.to_owned()));
            let ingress = address.map(|address| {
                let (ip, ip_mode) = (Some(address.to_string()), Some("VIP".to_owned()));
                vec![LoadBalancerIngress { ip, ip_mode, ..LoadBalancerIngress::default() }]
            });
            service.status.get_or_insert_default().load_balancer = Some(LoadBalancerStatus { ingress });
            api.replace_status(&service).await
        };
        match written.await {
            Err(error) if !error.is_not_found() => {
                Err(format!("failed to update load balancer status: {error}"))
            }
            _ => Ok(()),
        }
    }

    async fn event(&self, service: &Service, event_type: EventType, reason: &str, message: &str) {
        self.events.event(&reference(service), event_type, reason, message).await;
    }
}

fn has_finalizer(service: &Service) -> bool {
    service.metadata.finalizers.iter().flatten().any(|finalizer| finalizer == FINALIZER)
}
