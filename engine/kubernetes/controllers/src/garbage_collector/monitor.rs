//! Watches the metadata of objects for the graph. Uses the shared informer of a kind if there is one, otherwise an
//! informer of its own. Counterpart: the monitors of `GraphBuilder`.

use futures::FutureExt;
use futures::future::BoxFuture;
use k8s_openapi::apimachinery::pkg::apis::meta::v1 as meta;
use labkit_api::{Object, ObjectKey, OwnerReference, Resource};
use labkit_client::{Change, Changes, Decode, Informer, Kind, ListParams};
use labkit_sim::RecordId;

use super::graph::ObjectInfo;
use crate::context::Context;

/// A change of an object: its current metadata, or the uid of a deleted object, and the cause in the trace.
pub(super) type GraphEvent = (Result<ObjectInfo, String>, Option<RecordId>);

/// Watches the objects of one kind.
pub(super) trait Monitor: Send {
    fn synced(&self) -> BoxFuture<'static, ()>;
    /// Returns the next change if it has already arrived.
    fn try_next(&mut self) -> Option<GraphEvent>;
    fn next(&mut self) -> BoxFuture<'_, Option<GraphEvent>>;
}

struct InformerMonitor<K> {
    informer: Informer<K>,
    receiver: Changes<K>,
    item: Box<dyn Fn(&K) -> ObjectInfo + Send + Sync>,
}

impl<K> InformerMonitor<K> {
    fn event(&self, change: Change<K>) -> Option<GraphEvent> {
        let (there, gone) = (change.new, change.old);
        let event = match (there, gone) {
            (Some(there), _) => Ok((self.item)(&there)),
            (None, Some(gone)) => Err((self.item)(&gone).uid),
            (None, None) => return None,
        };
        Some((event, change.cause))
    }
}

impl<K: Decode> Monitor for InformerMonitor<K> {
    fn synced(&self) -> BoxFuture<'static, ()> {
        let informer = self.informer.clone();
        async move { informer.synced().await }.boxed()
    }

    fn try_next(&mut self) -> Option<GraphEvent> {
        let change = self.receiver.try_recv().ok()?;
        self.event(change)
    }

    fn next(&mut self) -> BoxFuture<'_, Option<GraphEvent>> {
        async {
            let change = self.receiver.recv().await?;
            self.event(change)
        }
        .boxed()
    }
}

/// Returns the monitor of a built-in kind.
pub(super) fn monitor(context: &Context, resource: &Resource) -> Box<dyn Monitor> {
    let informers = &context.informers;
    match (&*resource.gvk.group, &*resource.gvk.kind) {
        ("apps", "Deployment") => typed(informers.deployments()),
        ("apps", "ReplicaSet") => typed(informers.replica_sets()),
        ("", "Pod") => typed(informers.pods()),
        ("", "Node") => typed(informers.nodes()),
        ("", "Namespace") => typed(informers.namespaces()),
        ("", "Service") => typed(informers.services()),
        ("", "ConfigMap") => typed(informers.config_maps()),
        ("", "Secret") => typed(informers.secrets()),
        ("", "ServiceAccount") => typed(informers.service_accounts()),
        ("coordination.k8s.io", "Lease") => typed(informers.leases()),
        ("discovery.k8s.io", "EndpointSlice") => typed(informers.endpoint_slices()),
        ("apps", "StatefulSet") => typed(informers.stateful_sets()),
        ("apps", "DaemonSet") => typed(informers.daemon_sets()),
        ("apps", "ControllerRevision") => typed(informers.controller_revisions()),
        ("batch", "Job") => typed(informers.jobs()),
        ("batch", "CronJob") => typed(informers.cron_jobs()),
        ("", "ReplicationController") => typed(informers.replication_controllers()),
        ("", "Endpoints") => typed(informers.endpoints()),
        ("", "PersistentVolume") => typed(informers.persistent_volumes()),
        ("", "PersistentVolumeClaim") => typed(informers.persistent_volume_claims()),
        ("", "ResourceQuota") => typed(informers.resource_quotas()),
        ("policy", "PodDisruptionBudget") => typed(informers.pod_disruption_budgets()),
        ("autoscaling", "HorizontalPodAutoscaler") => typed(informers.horizontal_pod_autoscalers()),
        ("certificates.k8s.io", "CertificateSigningRequest") => {
            typed(informers.certificate_signing_requests())
        }
        ("networking.k8s.io", "IPAddress") => typed(informers.ip_addresses()),
        ("networking.k8s.io", "ServiceCIDR") => typed(informers.service_cidrs()),
        ("rbac.authorization.k8s.io", "ClusterRole") => typed(informers.cluster_roles()),
        ("storage.k8s.io", "StorageClass") => typed(informers.storage_classes()),
        _ => dynamic(context, resource),
    }
}

fn typed<K: Kind>(informer: &Informer<K>) -> Box<dyn Monitor> {
    let item = |object: &K| {
        let metadata = object.metadata();
        ObjectInfo {
            api_version: K::API_VERSION.to_owned(),
            kind: K::KIND.to_owned(),
            key: crate::objects::key(object),
            uid: metadata.uid.clone().unwrap_or_default(),
            owners: metadata.owner_references.iter().flatten().map(owner).collect(),
            finalizers: metadata.finalizers.clone().unwrap_or_default(),
            is_being_deleted: metadata.deletion_timestamp.is_some(),
        }
    };
    Box::new(InformerMonitor {
        receiver: informer.subscribe(),
        informer: informer.clone(),
        item: Box::new(item),
    })
}

fn dynamic(context: &Context, resource: &Resource) -> Box<dyn Monitor> {
    informer_monitor(context.informers.dynamic(resource), resource)
}

/// Returns the monitor of a custom kind. It has its own informer, which stops with the monitor.
pub(super) fn custom(context: &Context, resource: &Resource) -> Box<dyn Monitor> {
    informer_monitor(
        Informer::start_dynamic(&context.client, resource.clone(), ListParams::default()),
        resource,
    )
}

fn informer_monitor(informer: Informer<Object>, resource: &Resource) -> Box<dyn Monitor> {
    let (api_version, kind) = (resource.gvk.api_version(), resource.gvk.kind.clone());
    let item = move |object: &Object| of_object(object, &api_version, &kind);
    Box::new(InformerMonitor { receiver: informer.subscribe(), informer, item: Box::new(item) })
}

pub(super) fn of_object(object: &Object, api_version: &str, kind: &str) -> ObjectInfo {
    ObjectInfo {
        api_version: api_version.to_owned(),
        kind: kind.to_owned(),
        key: ObjectKey::new(&object.metadata.namespace, &object.metadata.name),
        uid: object.metadata.uid.clone(),
        owners: object.metadata.owner_references.clone(),
        finalizers: object.metadata.finalizers.clone(),
        is_being_deleted: object.metadata.is_being_deleted(),
    }
}

fn owner(owner: &meta::OwnerReference) -> OwnerReference {
    OwnerReference {
        api_version: owner.api_version.clone(),
        kind: owner.kind.clone(),
        name: owner.name.clone(),
        uid: owner.uid.clone(),
        controller: owner.controller,
        block_owner_deletion: owner.block_owner_deletion,
    }
}
