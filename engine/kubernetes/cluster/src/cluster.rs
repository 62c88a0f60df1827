//! A running cluster.

use std::collections::BTreeMap;
use std::sync::{Arc, OnceLock};
use std::time::Duration;

use labkit_api::{ObjectKey, UserInfo};
use labkit_apiserver::{Refusals, RequestReports};
use labkit_client::Client;
use labkit_controllers::ControllerManagerConfig;
use labkit_etcd::Etcd;
use labkit_kinds::stored::StoredKind;
use labkit_node::Machine;
use labkit_pki::{Authority, Leaf, LeafSpec, kubeconfig};
use labkit_programs::Programs;
use labkit_scheduler::{Decision, Decisions};
use labkit_shell::Files;
use labkit_sim::{Component, ComponentState, SignedDuration, World};
use parking_lot::Mutex;
use serde::{Deserialize, Serialize};

use crate::balancer::Balancer;
use crate::calls::Calls;
use crate::control_plane::{Caller, ControlPlane, SecuredServers};
use crate::kubelet_ports::SessionObserver;
use crate::pod_stores::PodStores;
use crate::spec::{ClusterSpec, SpecProblem};
use crate::states::StateChange;
use crate::target::Target;

/// Maximum duration of the start, in simulated time.
pub(crate) const BOOT_MAX: Duration = Duration::from_secs(60);

/// Maximum duration of an API server's start on an external etcd.
pub(crate) const EXTERNAL_ETCD_MAX: Duration = Duration::from_secs(10);

/// A node port on 127.0.0.1.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct LocalNodePort {
    pub port: u16,
    /// `default/web`, or `default/web:http` if the port has a name.
    pub service: String,
    /// Why the port is not open.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub error: Option<String>,
}

/// The reason why a cluster did not start.
#[derive(Debug, thiserror::Error)]
pub enum BootError {
    #[error("the cluster's spec: {}", .0.iter().map(|problem| format!("{}: {}", problem.pointer, problem.message.en)).collect::<Vec<_>>().join("; "))]
    Spec(Vec<SpecProblem>),
    #[error("the API server did not start: {0}")]
    ApiServer(#[from] labkit_apiserver::StartError),
    #[error("the API server was killed before it was ready")]
    Killed,
    /// A component cannot read its certificates. The text is its last message.
    #[error("{0}")]
    Certificates(String),
    /// A component or a machine cannot start in the current state of the cluster.
    #[error("{0}")]
    Refused(String),
    #[error("it was not ready after {} s", EXTERNAL_ETCD_MAX.as_secs())]
    ExternalEtcd,
    #[error("not ready within {BOOT_MAX:?}: {0}")]
    NotReady(String),
    #[error("listen on port {port}: {error}")]
    Listen { port: u16, error: std::io::Error },
}

/// A component and its state, for `labkit status`.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ComponentInfo {
    pub target: Target,
    pub state: ComponentState,
    /// `leader`, if only one replica of the component is active.
    pub role: Option<&'static str>,
}

/// A running cluster. Clones share it.
#[derive(Debug, Clone)]
pub struct Cluster {
    pub(crate) inner: Arc<Inner>,
}

#[derive(Debug)]
pub(crate) struct Inner {
    pub world: World,
    pub spec: ClusterSpec,
    /// `None` if the spec names an external etcd.
    pub etcd: Option<Etcd>,
    /// The CA of the API servers and their clients.
    pub authority: Authority,
    pub balancer: Balancer,
    pub machines: BTreeMap<String, Machine>,
    pub decisions: Decisions,
    /// What the API servers decided about requests.
    pub requests: RequestReports,
    pub refusals: Refusals,
    pub control_plane: ControlPlane,
    pub pod_stores: PodStores,
    pub workstation: crate::workstation::servers::Servers,
    pub programs: Programs,
    pub supervisor: OnceLock<Component>,
    pub cloud: Option<labkit_network::cloud::Cloud>,
    /// The kubeconfig of `kubectl` on this computer, if there are certificates to check.
    pub kubectl: Option<Caller>,
    /// The kubeconfig of the built-in kubectl, which is issued when it is first needed.
    pub kubeconfig: OnceLock<String>,
    /// The files that all `kubectl` steps share.
    pub files_of_steps: OnceLock<Files>,
    /// Components that were started with the cluster.
    pub booted: Vec<Target>,
    pub state_changes: Mutex<Vec<StateChange>>,
    pub calls: Calls,
    #[cfg(feature = "edge")]
    pub serving: Mutex<Option<crate::serve::Serving>>,
    /// The network rule that holds the messages between etcd members, if they are held.
    pub held: Mutex<Option<labkit_sim::RuleId>>,
    pub session_observer: OnceLock<Box<dyn SessionObserver>>,
}

impl Cluster {
    pub fn world(&self) -> &World {
        &self.inner.world
    }

    pub fn spec(&self) -> &ClusterSpec {
        &self.inner.spec
    }

    /// Returns the etcd cluster.
    ///
    /// # Panics
    /// Panics if the spec names an external etcd ([`crate::spec::ExternalEtcd`]), which lab files cannot do.
    pub fn etcd(&self) -> &Etcd {
        self.inner.etcd.as_ref().expect("the store is in this world")
    }

    /// Reads the custom kinds. This sends no request, so it works while the API server is down.
    pub fn custom_kinds(&self) -> Vec<StoredKind> {
        let definitions = self.etcd().peek(StoredKind::definitions_folder()).into_iter().flatten();
        definitions.filter_map(|stored| StoredKind::of_definition(&stored.value)).collect()
    }

    /// Returns an etcd client. `from` is the client's name in the trace. Panics like [`Cluster::etcd`].
    pub fn etcd_client(&self, from: &str) -> labkit_etcd::Client {
        self.etcd().client(from)
    }

    /// Returns an API client with the rights of a cluster administrator, or `None` without an API server. `from` is the
    /// client's name in the trace.
    pub fn client(&self, from: &str) -> Option<Client> {
        self.inner.spec.api_server.as_ref()?;
        Some(self.client_as(from, administrator()))
    }

    /// Returns an administrator's client that checks the API server's certificate, as `kubectl` on this computer does.
    pub fn kubectl(&self, from: &str) -> Option<Client> {
        match &self.inner.kubectl {
            Some(caller) => Some(self.client_of_program(from, caller.clone())),
            None => self.client(from),
        }
    }

    /// Returns an administrator's client for a program with certificates.
    pub(crate) fn client_of_program(&self, from: &str, caller: Caller) -> Client {
        self.client_as(from, administrator()).with_servers(self.secured(caller))
    }

    /// Returns the API client of a component. `user` applies unless the component has a kubeconfig.
    pub(crate) fn client_of(&self, target: &Target, user: UserInfo) -> Client {
        let user = self.inner.control_plane.certificates.user(target).unwrap_or(user);
        let client = self.client_as(&target.component(), user);
        match self.inner.spec.control_plane {
            Some(_) => client.with_servers(self.secured(Caller::Component(target.clone()))),
            None => client,
        }
    }

    fn secured(&self, caller: Caller) -> Arc<SecuredServers> {
        Arc::new(SecuredServers { cluster: Arc::downgrade(&self.inner), caller })
    }

    /// Returns an API client for any user.
    pub(crate) fn client_as(&self, from: &str, user: UserInfo) -> Client {
        Client::new(&self.inner.world, from, user, from, Arc::new(self.inner.balancer.clone()))
    }

    /// Returns the scheduler's last decision about a pod, with the results of each plugin.
    pub fn scheduler_decision(&self, namespace: &str, pod: &str) -> Option<Decision> {
        self.inner.decisions.of(&ObjectKey::new(namespace, pod))
    }

    /// Returns what the API servers decided about the newest requests: those of students, and those that the audit policy
    /// selects.
    pub fn request_reports(&self) -> &RequestReports {
        &self.inner.requests
    }

    /// Returns why the API servers have refused the latest requests.
    pub fn refusals(&self) -> &Refusals {
        &self.inner.refusals
    }

    /// Returns the groups in the newest certificate that the controller manager has issued to a user.
    pub fn certified_groups(&self, user: &str) -> Vec<String> {
        labkit_controllers::certified_groups(&self.inner.world, user)
    }

    /// Passes all later `exec` and `attach` sessions to an observer. Panics if the cluster already has one.
    pub fn observe_sessions(&self, observer: Box<dyn SessionObserver>) {
        self.inner.session_observer.set(observer).expect("a cluster has one observer");
    }

    pub fn machine(&self, node: &str) -> Option<&Machine> {
        self.inner.machines.get(node)
    }

    /// Returns the names of all nodes.
    pub fn node_names(&self) -> Vec<&str> {
        self.inner.machines.keys().map(String::as_str).collect()
    }

    /// Returns all components: the current etcd members, then the others in the order of their start.
    pub fn targets(&self) -> Vec<Target> {
        let members = self.inner.etcd.as_ref().map_or_else(Vec::new, Etcd::members);
        let members = members.into_iter().map(|member| Target::Etcd(member.name));
        let others = self.inner.booted.iter().filter(|target| !matches!(target, Target::Etcd(_)));
        members.chain(others.cloned()).chain(self.program_targets()).collect()
    }

    /// Returns the node on which a component runs.
    pub fn node_of(&self, target: &Target) -> Option<String> {
        crate::layout::node_of(self.spec(), target)
    }

    /// Whether the flags of a controller manager turn off a controller, such as `replicaset-controller`.
    pub fn has_disabled(&self, manager: &Target, controller: &str) -> bool {
        let of_spec = || Some(self.spec().controller_manager.as_ref()?.flags.clone());
        let flags = self.inner.control_plane.flags(manager).or_else(of_spec).unwrap_or_default();
        ControllerManagerConfig::from_flags(&flags).is_ok_and(|config| !config.is_enabled(controller))
    }

    /// Whether the component's process is running or paused.
    pub(crate) fn is_up(&self, target: &Target) -> bool {
        let killed = |state: ComponentState| state == ComponentState::Killed;
        match target {
            Target::Etcd(name) => {
                self.etcd().members().iter().any(|member| member.name == *name && !killed(member.state))
            }
            other => {
                self.inner.world.find(&other.component()).is_some_and(|component| !killed(component.state()))
            }
        }
    }

    /// Returns all components with their current state.
    pub fn components(&self) -> Vec<ComponentInfo> {
        let members = self.inner.etcd.as_ref().map_or_else(Vec::new, Etcd::members);
        let info = |target: &Target| {
            let member = members.iter().find(|member| Target::Etcd(member.name.clone()) == *target);
            let found = self.inner.world.find(&target.component());
            ComponentInfo {
                target: target.clone(),
                state: member.map_or_else(
                    || found.map_or(ComponentState::Killed, |component| component.state()),
                    |member| member.state,
                ),
                role: member.filter(|member| member.is_leader).map(|_| "leader"),
            }
        };
        self.targets().iter().map(info).collect()
    }
}

pub(crate) fn administrator() -> UserInfo {
    UserInfo::new("kubernetes-admin", &["kubeadm:cluster-admins", "system:masters"])
}

/// Issues a kubeconfig for the administrator's clients in this process.
pub(crate) fn admin_kubeconfig(authority: &Authority, world: &World) -> String {
    let leaf = admin_certificate(authority, world);
    kubeconfig("labkit", "https://127.0.0.1:6443", authority.cert_pem(), "kubernetes-admin", &leaf)
}

/// Issues the client certificate of `kubectl` on this computer. It is valid as long as the CA, so that students can use
/// kubectl after a year.
pub(crate) fn admin_certificate(authority: &Authority, world: &World) -> Leaf {
    let now = world.clock().now();
    authority.issue(&LeafSpec {
        organizations: vec!["kubeadm:cluster-admins".to_owned(), "system:masters".to_owned()],
        validity: Some((now - SignedDuration::from_mins(5), now + SignedDuration::from_hours(3650 * 24))),
        ..LeafSpec::new("kubernetes-admin")
    })
}
