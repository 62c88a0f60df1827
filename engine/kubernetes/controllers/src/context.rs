//! The context of a controller: its API client, its event recorder, and the informers that all controllers share.

use std::collections::BTreeMap;
use std::sync::{Arc, OnceLock};
use std::time::Duration;

use jiff::Timestamp;
use k8s_openapi::api::apps::v1::{ControllerRevision, DaemonSet, Deployment, ReplicaSet, StatefulSet};
use k8s_openapi::api::autoscaling::v2::HorizontalPodAutoscaler;
use k8s_openapi::api::batch::v1::{CronJob, Job};
use k8s_openapi::api::certificates::v1::CertificateSigningRequest;
use k8s_openapi::api::coordination::v1::Lease;
use k8s_openapi::api::core::v1::{
    ConfigMap, Endpoints, Namespace, Node, ObjectReference, PersistentVolume, PersistentVolumeClaim, Pod,
    ReplicationController, ResourceQuota, Secret, Service, ServiceAccount,
};
use k8s_openapi::api::discovery::v1::EndpointSlice;
use k8s_openapi::api::networking::v1::{IPAddress, ServiceCIDR};
use k8s_openapi::api::policy::v1::PodDisruptionBudget;
use k8s_openapi::api::rbac::v1::ClusterRole;
use k8s_openapi::api::storage::v1::StorageClass;
use labkit_api::{Object, Resource, UserInfo};
use labkit_client::{Client, EventRecorder, EventType, Informer, ListParams, WorkQueue};
use parking_lot::Mutex;

use crate::config::ControllerManagerConfig;
use crate::pace::{Pace, REQUEST_INTERVAL};

/// A workload may create pods this many times in quick succession, and then once a second, without waiting.
const CREATION_ROUNDS_MAX: u32 = 25;

/// The context of a controller. Clones share the informers.
#[derive(Debug, Clone)]
pub(crate) struct Context {
    pub client: Client,
    pub config: Arc<ControllerManagerConfig>,
    pub informers: Arc<Informers>,
    /// By the uid of a workload.
    creations: Arc<Mutex<Pace<String>>>,
    recorder: EventRecorder,
}

impl Context {
    pub fn new(client: Client, config: Arc<ControllerManagerConfig>) -> Context {
        let recorder = EventRecorder::new(&client, client.user_agent(), None);
        let informers = Arc::new(Informers::new(client.clone()));
        let creations = Arc::new(Mutex::new(Pace::new(CREATION_ROUNDS_MAX, Duration::from_secs(1))));
        Context { client, config, informers, creations, recorder }
    }

    /// Returns the context of the controller `name`. Its requests and events carry this name. With
    /// `--use-service-account-credentials`, its requests use the service account `account`, unless that is empty.
    /// Informers always use the identity of the process.
    pub fn of(&self, name: &str, account: &str) -> Context {
        let mut client = self.client.with_user_agent(name);
        if self.config.use_service_account_credentials && !account.is_empty() {
            client = client.with_user(service_account(account));
        }
        let recorder = EventRecorder::new(&client, name, None);
        Context { client, recorder, ..self.clone() }
    }

    /// Creates a work queue. `name` is upstream's name of the queue in the metrics.
    pub fn queue<K: Ord + Clone>(&self, name: &'static str) -> WorkQueue<K> {
        WorkQueue::named(name, self.client.metrics())
    }

    /// Returns the same context with another component name in events. Some controllers use an older name there.
    pub fn with_event_source(self, component: &str) -> Context {
        Context { recorder: EventRecorder::new(&self.client, component, None), ..self }
    }

    /// Waits until the workload with this uid may create `count` pods.
    pub async fn wait_to_create(&self, uid: &str, count: usize) {
        let take_round = || self.creations.lock().take_round(uid.to_owned());
        if count > 0 && !take_round() {
            tokio::time::sleep(REQUEST_INTERVAL * u32::try_from(count).unwrap_or(u32::MAX)).await;
        }
    }

    pub fn now(&self) -> Timestamp {
        self.client.world().clock().now()
    }

    /// Records an event in the background, like upstream's broadcaster.
    pub fn event(
        &self,
        about: ObjectReference,
        event_type: EventType,
        reason: &'static str,
        message: String,
    ) {
        let recorder = self.recorder.clone();
        labkit_sim::spawn(async move { recorder.event(&about, event_type, reason, &message).await });
    }
}

/// Returns the user `system:serviceaccount:kube-system:<name>`.
fn service_account(name: &str) -> UserInfo {
    let groups = ["system:serviceaccounts", "system:serviceaccounts:kube-system", "system:authenticated"];
    UserInfo::new(&format!("system:serviceaccount:kube-system:{name}"), &groups)
}

macro_rules! informers {
    ($($kinds:ident: $kind:ty,)*) => {
        /// One informer per kind. An informer starts at its first use.
        #[derive(Debug)]
        pub(crate) struct Informers {
            client: Client,
            /// Informers of the kinds that only the garbage collector needs, by resource name.
            dynamic_informers: Mutex<BTreeMap<String, Informer<Object>>>,
            $($kinds: OnceLock<Informer<$kind>>,)*
        }

        impl Informers {
            fn new(client: Client) -> Informers {
                Informers { client, dynamic_informers: Mutex::default(), $($kinds: OnceLock::new(),)* }
            }

            pub fn dynamic(&self, resource: &Resource) -> Informer<Object> {
                let mut dynamic_informers = self.dynamic_informers.lock();
                let start = || Informer::start_dynamic(&self.client, resource.clone(), ListParams::default());
                dynamic_informers.entry(resource.qualified()).or_insert_with(start).clone()
            }

            $(pub fn $kinds(&self) -> &Informer<$kind> {
                self.$kinds.get_or_init(|| Informer::start(&self.client, ListParams::default()))
            })*
        }
    };
}

informers! {
    deployments: Deployment,
    replica_sets: ReplicaSet,
    pods: Pod,
    nodes: Node,
    leases: Lease,
    namespaces: Namespace,
    services: Service,
    endpoint_slices: EndpointSlice,
    service_accounts: ServiceAccount,
    secrets: Secret,
    config_maps: ConfigMap,
    certificate_signing_requests: CertificateSigningRequest,
    cluster_roles: ClusterRole,
    service_cidrs: ServiceCIDR,
    ip_addresses: IPAddress,
    jobs: Job,
    cron_jobs: CronJob,
    stateful_sets: StatefulSet,
    daemon_sets: DaemonSet,
    controller_revisions: ControllerRevision,
    replication_controllers: ReplicationController,
    endpoints: Endpoints,
    persistent_volumes: PersistentVolume,
    persistent_volume_claims: PersistentVolumeClaim,
    resource_quotas: ResourceQuota,
    pod_disruption_budgets: PodDisruptionBudget,
    storage_classes: StorageClass,
    horizontal_pod_autoscalers: HorizontalPodAutoscaler,
}
