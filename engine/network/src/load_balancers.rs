//! The service controller of a cloud: gives an address to each service of the type `LoadBalancer`. Counterpart:
//! `cloud-provider/controllers/service`.
//!
//! There is no balancer behind an address: the rules of kube-proxy lead from it to the pods.

use std::collections::{BTreeMap, BTreeSet};
use std::net::Ipv4Addr;
use std::time::Duration;

use futures::future::BoxFuture;
use k8s_openapi::api::core::v1::{LoadBalancerIngress, LoadBalancerStatus, Service};
use labkit_api::ObjectKey;
use labkit_client::{Client, EventRecorder, EventType, Informer, ListParams, WorkQueue, reference};
use labkit_sim::caused_by;

const FINALIZER: &str = "service.kubernetes.io/load-balancer-cleanup";
/// The network of the addresses, `192.0.2.0/24`. It is reserved for documentation, so no real host has one of them.
const NETWORK: [u8; 3] = [192, 0, 2];
/// Delays before a service is tried again: the first one doubles up to the second.
const RETRY_MIN: Duration = Duration::from_secs(5);
const RETRY_MAX: Duration = Duration::from_secs(300);

struct Controller {
    client: Client,
    events: EventRecorder,
    /// The addresses in use. Unlike the informer's store, this is never behind the controller's own writes.
    addresses: BTreeMap<ObjectKey, Ipv4Addr>,
}

/// Runs the controller. Never returns.
pub fn run_service_controller(client: Client) -> BoxFuture<'static, ()> {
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
            let mut controller = Controller { client: client.clone(), events, addresses: BTreeMap::new() };
            let mut delays = BTreeMap::new();
            loop {
                let (key, cause) = queue.next().await;
                let delay = delays.remove(&key).unwrap_or(RETRY_MIN);
                match services.store().get(&key) {
                    None => drop(controller.addresses.remove(&key)),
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
            let others =
                self.addresses.iter().filter(|(owner, _)| *owner != key).map(|(_, address)| *address);
            let requested = spec.load_balancer_ip.as_deref().filter(|text| !text.is_empty());
            let address = choose(requested, self.addresses.get(key).copied(), &others.collect())
                .map_err(|why| format!("failed to ensure load balancer: {why}"))?;
            self.addresses.insert(key.clone(), address);
            self.write(key, Some(address)).await?;
            self.event(service, EventType::Normal, "EnsuredLoadBalancer", "Ensured load balancer").await;
        } else if self.addresses.contains_key(key) || has_finalizer(service) {
            self.event(service, EventType::Normal, "DeletingLoadBalancer", "Deleting load balancer").await;
            self.write(key, None).await?;
            self.addresses.remove(key);
            self.event(service, EventType::Normal, "DeletedLoadBalancer", "Deleted load balancer").await;
        }
        Ok(())
    }

    /// Writes or removes the address and the finalizer. The controller may write only the subresource `status`, which
    /// accepts both.
    async fn write(&self, key: &ObjectKey, address: Option<Ipv4Addr>) -> Result<(), String> {
        let api = self.client.api::<Service>();
        let written = async {
            let mut service = api.get(&key.namespace, &key.name).await?;
            let finalizers = service.metadata.finalizers.get_or_insert_default();
            finalizers.retain(|finalizer| finalizer != FINALIZER);
            finalizers.extend(address.map(|_| FINALIZER.to_owned()));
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
