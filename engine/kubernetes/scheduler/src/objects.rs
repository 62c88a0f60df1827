//! The objects besides nodes and pods that plugins read. The scheduler copies them from its informers between two
//! decisions, so that all plugins see the same state during one.

use std::collections::BTreeMap;
use std::sync::Arc;

use k8s_openapi::api::apps::v1::{ReplicaSet, StatefulSet};
use k8s_openapi::api::core::v1::{
    Namespace, PersistentVolume, PersistentVolumeClaim, ReplicationController, Service,
};
use k8s_openapi::api::policy::v1::PodDisruptionBudget;
use k8s_openapi::api::storage::v1::StorageClass;
use labkit_api::ObjectKey;
use labkit_client::{Change, Changes, Client, Informer, Kind, ListParams};
use labkit_sim::RecordId;

use crate::framework::ClusterEvent;

/// The objects of one kind.
pub(crate) type Table<K> = BTreeMap<ObjectKey, Arc<K>>;

macro_rules! objects {
    ($($kinds:ident: $kind:ty,)*) => {
        #[derive(Debug, Default)]
        pub(crate) struct Objects {
            $(pub $kinds: Table<$kind>,)*
        }

        pub(crate) struct Informers {
            $(pub $kinds: Informer<$kind>,)*
        }

        /// The changes since the scheduler began to lead.
        pub(crate) struct ObjectChanges {
            $($kinds: Changes<$kind>,)*
        }

        impl Informers {
            pub fn start(client: &Client) -> Informers {
                Informers { $($kinds: Informer::start(client, ListParams::default()),)* }
            }

            pub async fn synced(&self) {
                $(self.$kinds.synced().await;)*
            }

            pub fn subscribe(&self) -> ObjectChanges {
                ObjectChanges { $($kinds: self.$kinds.subscribe(),)* }
            }
        }

        impl ObjectChanges {
            /// Waits for the next change and applies it. Returns the event for the queue, and its cause.
            pub async fn apply_next(&mut self, objects: &mut Objects) -> (ClusterEvent, Option<RecordId>) {
                tokio::select! {
                    biased;
                    $(Some(change) = self.$kinds.recv() => apply(&mut objects.$kinds, change),)*
                    else => std::future::pending().await,
                }
            }
        }
    };
}

objects! {
    namespaces: Namespace,
    services: Service,
    replication_controllers: ReplicationController,
    replica_sets: ReplicaSet,
    stateful_sets: StatefulSet,
    disruption_budgets: PodDisruptionBudget,
    persistent_volume_claims: PersistentVolumeClaim,
    persistent_volumes: PersistentVolume,
    storage_classes: StorageClass,
}

fn apply<K: Kind>(table: &mut Table<K>, change: Change<K>) -> (ClusterEvent, Option<RecordId>) {
    let Change { key, new, cause, .. } = change;
    match new {
        Some(new) => table.insert(key.clone(), new),
        None => table.remove(&key),
    };
    (ClusterEvent::ObjectChanged { kind: K::KIND, key }, cause)
}

/// Returns the objects of one namespace.
pub(crate) fn in_namespace<'a, K>(table: &'a Table<K>, namespace: &'a str) -> impl Iterator<Item = &'a K> {
    let from = ObjectKey::new(namespace, "");
    let of_namespace = table.range(from..).take_while(move |(key, _)| key.namespace == namespace);
    of_namespace.map(|(_, object)| &**object)
}
