//! Why a filter rejects a node.

/// A filter's reason. It displays upstream's message.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum Reason {
    #[error("node(s) were unschedulable")]
    Cordoned,
    #[error("node(s) didn't match the requested node name")]
    OtherName,
    /// The taint as kubectl writes it: `dedicated=db:NoSchedule`.
    #[error("node(s) had untolerated taint(s)")]
    Taint { taint: String },
    #[error("node(s) didn't match Pod's node affinity/selector")]
    NodeAffinity,
    /// The plugin allows only nodes with other names.
    #[error("node(s) didn't satisfy plugin(s) [{plugin}]")]
    NotNamed { plugin: &'static str },
    /// `holder` is the pod that uses the host port.
    #[error("node(s) didn't have free ports for the requested pod ports")]
    HostPort { port: i32, holder: labkit_api::ObjectKey },
    #[error("Too many pods")]
    TooManyPods,
    #[error("Insufficient {}", .0.resource)]
    Insufficient(Shortage),
    #[error("node(s) didn't match pod affinity rules")]
    PodAffinity,
    #[error("node(s) didn't match pod anti-affinity rules")]
    PodAntiAffinity { topology_key: String },
    #[error("node(s) didn't satisfy existing pods anti-affinity rules")]
    AntiAffinityOfOthers { topology_key: String },
    #[error("node(s) didn't match pod topology spread constraints")]
    Skew { topology_key: String, max_skew: i64 },
    #[error("node(s) didn't match pod topology spread constraints (missing required label)")]
    NoTopologyLabel { topology_key: String },
    #[error("persistentvolumeclaim {claim:?} not found")]
    MissingClaim { claim: String },
    #[error("waiting for ephemeral volume controller to create the persistentvolumeclaim {claim:?}")]
    MissingEphemeralClaim { claim: String },
    #[error("persistentvolumeclaim {claim:?} bound to non-existent persistentvolume {volume:?}")]
    LostClaim { claim: String, volume: String },
    #[error("persistentvolumeclaim {claim:?} is being deleted")]
    DeletedClaim { claim: String },
    #[error("pod has unbound immediate PersistentVolumeClaims")]
    UnboundClaim,
    #[error("node has pod using PersistentVolumeClaim with the same name and ReadWriteOncePod access mode")]
    ExclusiveClaim,
    #[error("node(s) didn't find available persistent volumes to bind")]
    NoVolume,
    #[error("node(s) didn't match PersistentVolume's node affinity")]
    VolumeAffinity { volume: String },
    #[error("node(s) unavailable due to one or more pvc(s) bound to non-existent pv(s)")]
    MissingVolume { volume: String },
    #[error("node(s) had no available volume zone")]
    VolumeZone,
    /// The message of a student's plugin.
    #[error("{0}")]
    Extension(String),
}

/// A resource of which a pod requests more than a node has left. CPU is in millicores.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Shortage {
    pub resource: String,
    pub wanted: i64,
    /// What the node's other pods request.
    pub requested: i64,
    pub allocatable: i64,
}

impl Shortage {
    /// Whether the pod would not even fit on the empty node.
    pub fn exceeds_node(&self) -> bool {
        self.wanted > self.allocatable
    }
}
