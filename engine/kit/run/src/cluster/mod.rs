//! The interface through which portable checks and steps reach a cluster, whether it is simulated or real.
//!
//! - `simulated`: its implementation for the simulation. `labkit_real_cluster` has the one for a kubeconfig.

mod simulated;

use std::fmt::{self, Debug};
use std::net::SocketAddrV4;
use std::sync::Arc;
use std::time::Duration;

use futures::future::BoxFuture;
use labkit_api::UserInfo;
use labkit_api::selector::LabelSelector;
use labkit_cluster::client::Client;
use labkit_cluster::etcd::{KeyValue, KeyWrite};
use labkit_cluster::network::{Message, Reply};
use labkit_cluster::node::{LogError, PodContainer};
use labkit_cluster::{CallEnd, Cluster, CommandOutput, PreviewError, PreviewHost, Unreachable};
use labkit_sim::{Component, World};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::Value;

/// The reason why the log of a container cannot be read.
#[derive(Debug)]
pub enum ReadLogError {
    /// The simulated kubelet has no such log.
    Kubelet(LogError),
    /// The API server of a real cluster has refused the request, with this message.
    Refused(String),
    /// A real cluster has failed. It reports the outage itself, so this error has no message.
    Outage,
}

impl fmt::Display for ReadLogError {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            ReadLogError::Kubelet(error) => write!(formatter, "{error}"),
            ReadLogError::Refused(message) => formatter.write_str(message),
            ReadLogError::Outage => Ok(()),
        }
    }
}

/// A cluster on which a lab runs.
pub trait LabCluster: Debug + Send + Sync {
    fn world(&self) -> &World;

    /// Returns `None` for a real cluster.
    fn simulation(&self) -> Option<&Cluster>;

    fn times(&self) -> Times;

    /// The API client of checks. There is none without an API server.
    fn grader(&self) -> Option<Client>;

    /// The API client of steps.
    fn client_of(&self, actor: Actor) -> Option<Client>;

    /// Runs the built-in kubectl with its arguments and its standard input.
    fn kubectl_of(
        &self,
        actor: Actor,
        component: &Component,
        command: (Vec<String>, &[u8]),
        user: Option<UserInfo>,
    ) -> BoxFuture<'static, CommandOutput>;

    /// Returns the objects whose keys in etcd have a prefix, without a request. Returns `None` if etcd is down.
    fn stored(&self, prefix: &str) -> Option<Vec<KeyValue>>;

    /// The revision of the last write to the stored objects.
    fn revision(&self) -> i64;

    /// A number that changes with the state of the cluster, apart from Events and Leases.
    fn fingerprint(&self) -> u64;

    /// Adds or replaces the observer with this name. It must not use the cluster.
    fn observe_writes(&self, name: &'static str, observer: WriteObserver);

    fn stop_observing_writes(&self, name: &str);

    /// Whether a node is downloading an image, which can take any time.
    fn is_pulling(&self) -> bool;

    /// Whether a pod's node runs one of its containers.
    fn runs_pod(&self, pod: &Value) -> bool;

    /// Whether the pod with this uid has just restarted a container, perhaps too quickly for a check to see it unready.
    fn has_just_restarted(&self, uid: &str) -> bool;

    /// Makes [`LabCluster::has_just_restarted`] look back this far, or with `None` as far as usual.
    fn count_restarts_within(&self, time: Option<Duration>);

    /// Returns the named or the default container of each matching pod that has a node, sorted by pod.
    fn find_containers(
        &self,
        namespace: &str,
        labels: &LabelSelector,
        name: Option<&str>,
    ) -> Vec<PodContainer>;

    /// Returns a variable with which a running container has started.
    fn variable<'a>(&'a self, container: &'a PodContainer, name: &'a str) -> BoxFuture<'a, Option<String>>;

    /// Returns the log of a container or of its previous run.
    fn log<'a>(
        &'a self,
        container: &'a PodContainer,
        previous: bool,
    ) -> BoxFuture<'a, Result<String, ReadLogError>>;

    /// Runs a command. The simulation runs it in a copy of its host, and also knows the messages that it has sent.
    fn exec<'a>(
        &'a self,
        host: &PreviewHost,
        command: Vec<String>,
    ) -> BoxFuture<'a, Result<(CommandOutput, Vec<Exchange>), PreviewError>>;

    /// Sends a message to a port of a server, which is a name or an address.
    fn send<'a>(
        &'a self,
        host: &PreviewHost,
        server: (String, u16),
        message: Message,
    ) -> BoxFuture<'a, Result<Replies, PreviewError>>;

    /// Returns the groups in the newest certificate that the cluster has issued to a user, if it knows them.
    fn certified_groups(&self, user: &str) -> Vec<String>;
}

/// How long checks watch a cluster. Minutes cost nothing in the simulation, but a real cluster takes real time.
#[derive(Debug, Clone, Copy)]
pub struct Times {
    /// How long a state has to hold, and how long a cluster at rest has not changed.
    pub rest_period: Duration,
    /// The longest wait for the cluster to come to rest.
    pub rest_wait_max: Duration,
    /// Longer than any component needs to answer a write with one of its own.
    pub reaction_time: Duration,
    /// The time between two looks at whether the cluster has changed.
    pub sample_interval: Duration,
    /// How often a check is evaluated without a visible cause, as for a file in a container.
    pub poll_interval: Duration,
}

/// The author of the running step. A real cluster gives a student fewer rights than the lab.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Actor {
    Lab,
    Student,
}

/// A callback that gets each write to etcd, and a function that looks up its author.
pub type WriteObserver = Box<dyn FnMut(&KeyWrite, &dyn Fn() -> Author) + Send>;

/// Where a write comes from.
#[derive(Debug, Clone)]
pub struct Author {
    pub through: Through,
    /// The User-Agent of the request to the API server, if there was one.
    pub client: Option<Arc<str>>,
    /// Whether a person has sent the request. The workloads of a lab, such as a provisioner, use service accounts.
    pub is_person: bool,
    /// The path of the request, if it is known.
    pub target: Option<Arc<str>>,
}

/// The way in which a write reaches etcd.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub enum Through {
    /// A request of the student to the API server, as any user and with any client.
    Api,
    /// A request to etcd that did not come from an API server.
    Etcd,
    /// The work of the control plane or a kubelet.
    Component,
}

/// The results of a message.
#[derive(Debug, Default)]
pub struct Replies {
    /// One for each endpoint that the message can reach, so that none depends on chance.
    pub replies: Vec<Result<Reply, Unreachable>>,
    /// All messages that are known, also DNS queries and those that servers sent on, in the order of their ends.
    pub exchanges: Vec<Exchange>,
}

/// A message between pods, and its end.
#[derive(Debug, Clone)]
pub struct Exchange {
    pub sent_to: SocketAddrV4,
    /// The endpoint, if the message was sent to a Service that has one. Otherwise the same address.
    pub routed_to: SocketAddrV4,
    /// The name in a DNS query, or the path of an HTTP request.
    pub asked: Option<String>,
    pub end: CallEnd,
}

impl Author {
    pub fn without_request(through: Through) -> Author {
        Author { through, client: None, is_person: false, target: None }
    }
}
