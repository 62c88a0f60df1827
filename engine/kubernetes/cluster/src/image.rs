//! The lasting state of a cluster, from which a copy boots in another world: the keys in etcd, the disks of the nodes, and
//! which components are down. Its size does not grow with the time that the cluster has run.
//!
//! Processes are not copied, so containers start again. Neither are faults of links, disks and clocks.

use std::collections::{BTreeMap, BTreeSet};
use std::hash::{DefaultHasher, Hash, Hasher};

use jiff::Timestamp;
use labkit_etcd::{KeyValue, StoreImage};
use labkit_network::cloud::CloudState;
use labkit_node::MachineImage;
use labkit_programs::Program;
use labkit_sim::ComponentState;
use serde_json::{Value, json};

use crate::cluster::Cluster;
use crate::control_plane::ControlPlaneImage;
use crate::process::is_identity;
use crate::spec::ClusterSpec;
use crate::target::Target;

/// Keys that components write all the time, and that say nothing about what a cluster will do.
const ROUTINE: [&str; 3] = ["/registry/events/", "/registry/leases/", "/registry/masterleases/"];

/// The leases of leaders. Without them, the components of a copy need not wait for their predecessors.
const LEADER_LEASES: &str = "/registry/leases/kube-system/";

/// The leases without which the control plane does nothing.
const CONTROL_PLANE_LEASES: [&str; 2] =
    ["/registry/leases/kube-system/kube-controller-manager", "/registry/leases/kube-system/kube-scheduler"];

const PODS: &str = "/registry/pods/";

/// A cluster at one moment.
#[derive(Debug, Clone)]
pub struct ClusterImage {
    pub spec: ClusterSpec,
    pub machines: BTreeMap<String, MachineImage>,
    pub(crate) programs: BTreeMap<String, Program>,
    pub(crate) date: Timestamp,
    pub(crate) store: StoreImage,
    /// The certificate and the key of the CA.
    pub(crate) authority: (String, String),
    pub(crate) control_plane: ControlPlaneImage,
    pub(crate) cloud: Option<CloudState>,
    /// The components that are killed or paused.
    pub(crate) down: BTreeSet<Target>,
    /// The number of pods that are ready, and whose kubelets run.
    pub(crate) ready_pods: usize,
}

/// Whether components write this key of etcd all the time.
pub fn is_routine_key(key: &[u8]) -> bool {
    ROUTINE.iter().any(|prefix| key.starts_with(prefix.as_bytes()))
}

impl Cluster {
    /// Takes an image, which sends no message. Returns `None` if etcd has no leader.
    pub fn image(&self) -> Option<ClusterImage> {
        let (inner, down) = (&self.inner, self.down());
        let mut store = self.etcd().leader().and_then(|_| self.etcd().image())?;
        store.keys.retain(|kv| !kv.key.starts_with(LEADER_LEASES.as_bytes()) || foreign_holder(kv).is_some());
        let mut ready_pods = 0;
        for kv in store.keys.iter_mut().filter(|kv| kv.key.starts_with(PODS.as_bytes())) {
            let Some(mut pod) = self.running_pod(kv, &down) else { continue };
            ready_pods += usize::from(is_ready(&pod));
            // The kubelet would report that the containers have died.
            pod["status"] = json!({"phase": "Pending", "qosClass": pod["status"]["qosClass"]});
            kv.value = pod.to_string().into();
        }
        Some(ClusterImage {
            spec: inner.spec.clone(),
            machines: inner
                .machines
                .iter()
                .map(|(name, machine)| (name.clone(), machine.disk_image()))
                .collect(),
            programs: inner.programs.all(),
            date: inner.world.clock().now(),
            store,
            authority: (inner.authority.cert_pem().to_owned(), inner.authority.key_pem()),
            control_plane: inner.control_plane.image(),
            cloud: inner.cloud.as_ref().map(|cloud| cloud.state().clone()),
            down,
            ready_pods,
        })
    }

    /// Returns a number that changes when an image would change, apart from the date and [routine keys](is_routine_key).
    pub fn fingerprint(&self) -> u64 {
        let mut hasher = DefaultHasher::new();
        for kv in self.etcd().peek("").unwrap_or_default().iter() {
            if !is_routine_key(&kv.key) {
                (&kv.key, kv.mod_revision).hash(&mut hasher);
            } else if let Some(holder) = foreign_holder(kv) {
                holder.hash(&mut hasher);
            }
        }
        self.inner.machines.values().for_each(|machine| machine.files_hash().hash(&mut hasher));
        self.down().iter().for_each(|target| target.to_string().hash(&mut hasher));
        self.programs().all().values().for_each(|program| program.source.hash(&mut hasher));
        self.etcd().leader().is_some().hash(&mut hasher);
        hasher.finish()
    }

    /// Counts the pods as [`ClusterImage::ready_pods`] does.
    pub(crate) fn ready_pods(&self) -> usize {
        let (pods, down) = (self.etcd().peek(PODS).unwrap_or_default(), self.down());
        pods.iter().filter_map(|kv| self.running_pod(kv, &down)).filter(is_ready).count()
    }

    fn down(&self) -> BTreeSet<Target> {
        let components = self.components().into_iter();
        components.filter(|info| info.state != ComponentState::Running).map(|info| info.target).collect()
    }

    /// Decodes a pod that has started, that is not being deleted, and whose kubelet runs.
    fn running_pod(&self, kv: &KeyValue, down: &BTreeSet<Target>) -> Option<Value> {
        let pod: Value = serde_json::from_slice(&kv.value).ok()?;
        let node = pod["spec"]["nodeName"].as_str().filter(|node| self.machine(node).is_some())?;
        let is_running = matches!(pod["status"]["phase"].as_str(), Some("Running" | "Pending"))
            && pod["metadata"]["deletionTimestamp"].is_null()
            && !down.contains(&Target::Kubelet(node.to_owned()));
        is_running.then_some(pod)
    }
}

/// Returns who keeps the control plane from one of its leases. That lease must block a copy, too.
fn foreign_holder(kv: &KeyValue) -> Option<String> {
    if !CONTROL_PLANE_LEASES.iter().any(|key| kv.key == key.as_bytes()) {
        return None;
    }
    let lease: Value = serde_json::from_slice(&kv.value).ok()?;
    let holder = lease["spec"]["holderIdentity"].as_str()?;
    (!holder.is_empty() && !is_identity(holder)).then(|| holder.to_owned())
}

/// Whether a pod has the condition Ready.
pub fn is_ready(pod: &Value) -> bool {
    let mut conditions = pod["status"]["conditions"].as_array().into_iter().flatten();
    conditions.any(|condition| condition["type"] == "Ready" && condition["status"] == "True")
}
