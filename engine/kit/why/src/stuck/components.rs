//! The processes of the control plane, and the plugins of nodes.

use std::time::Duration;

use labkit_api::ObjectKey;
use labkit_cluster::node::reasons::{SetupObstacle, StartObstacle};
use labkit_cluster::node::{Machine, Plugin};
use labkit_cluster::shell::FileError;
use labkit_cluster::{ComponentInfo, Target};
use labkit_objects::kinds::Lease;
use labkit_sim::ComponentState;
use labkit_text::{Text, text};

use super::logs::{error_line, last_error};
use crate::Inquiry;
use crate::answer::{Chain, Link, Origin, chain, quote, some_of};

/// Kubelets renew their leases every 10 seconds, and leaders every 2.
const HEARTBEAT_LATE: Duration = Duration::from_secs(12);
const RENEWAL_LATE: Duration = Duration::from_secs(8);
/// A running process repeats a lasting error in its log within this time.
pub(super) const REPEATED: Duration = Duration::from_secs(30);
const MANIFESTS: &str = "/etc/kubernetes/manifests";

/// A component that a kubelet runs.
struct StaticPod<'a> {
    program: &'static str,
    node: String,
    machine: &'a Machine,
}

impl StaticPod<'_> {
    fn key(&self) -> ObjectKey {
        ObjectKey::new("kube-system", &format!("{}-{}", self.program, self.node))
    }

    fn manifest(&self) -> String {
        format!("{MANIFESTS}/{}.yaml", self.program)
    }

    fn file(&self, path: String) -> Origin {
        Origin::File { node: self.node.clone(), path }
    }

    /// Returns the kubelet's reason for not starting the container.
    fn start_failure(&self) -> Option<String> {
        let mut reasons = self.machine.pod_reasons(&self.key());
        if let Some(SetupObstacle::Mount { volume, error }) = reasons.setup {
            return Some(error.message(&volume));
        }
        match reasons.waiting.remove(self.program) {
            Some(StartObstacle::Pull(_) | StartObstacle::InvalidImageName) => Some("ErrImagePull".to_owned()),
            Some(StartObstacle::Config(error)) => Some(error.to_string()),
            Some(StartObstacle::Other(message)) => Some(message),
            _ => {
                self.machine.container_runs(&self.key(), self.program).into_iter().next()?.reasons.exec_error
            }
        }
    }
}

impl Inquiry<'_> {
    pub(crate) fn store_is_down(&self) -> bool {
        self.cluster.etcd().members().iter().all(|member| member.state == ComponentState::Killed)
    }

    /// Whether etcd runs with other data than before, in which no node has registered.
    pub(crate) fn store_is_empty(&self) -> bool {
        self.objects.count("Node") == 0
            && !self.store_is_down()
            && self.changes.is_of_other_data(self.cluster)
    }

    /// Explains why no object can be changed. Only the first call returns a chain.
    pub(crate) fn control_plane_outage(&self) -> Option<Chain> {
        let outage = self.examine_etcd().or_else(|| self.examine_api_server())?;
        self.visit("control plane".to_owned()).then_some(outage)
    }

    /// Finds an alarm, lost data or a missing leader in etcd.
    fn examine_etcd(&self) -> Option<Chain> {
        if let Some(alarm) = self.cluster.etcd().alarm() {
            let text = text!(
                "etcd has raised the alarm {alarm}, and refuses writes until it is disarmed.",
                alarm = alarm.name()
            );
            return Some(vec![Link::new("etcd", text, "etcdctl alarm list")]);
        }
        let members = self.replicas_of(|target| matches!(target, Target::Etcd(_)));
        if self.store_is_empty() {
            return Some(vec![self.empty_store(&members)]);
        }
        if self.cluster.etcd().leader().is_some() {
            return None;
        }
        let running = members.iter().filter(|member| member.state == ComponentState::Running).count();
        let all = members.len();
        let stopped = members.iter().find_map(|member| self.explain_stopped(member));
        if all == 1 && stopped.is_some() {
            return stopped;
        }
        let text = text!(
            "etcd has no leader, so nothing can be read or written. The number of members that run is {running} of {all}, and it needs a majority that can talk to each other."
        );
        let components = members.iter().map(|member| member.target.to_string()).collect();
        let link = Link::new("etcd", text, "etcdctl endpoint status --cluster -w table");
        Some(chain(link.origin(Origin::Fault { components }), stopped.unwrap_or_default()))
    }

    /// Explains an etcd that has started without the cluster's data, and quotes its data directory.
    fn empty_store(&self, members: &[&ComponentInfo]) -> Link {
        let text = text!(
            "etcd runs, but the objects of the cluster are gone: it has started with an empty data directory."
        );
        let link = Link::new("etcd", text, format!("sudo grep -e data-dir -e path: {MANIFESTS}/etcd.yaml"));
        let Some(pod) = members.iter().find_map(|member| self.static_pod(&member.target)) else {
            return link;
        };
        let path = pod.manifest();
        let manifest = pod.machine.read_file(&path).unwrap_or_default();
        let flag = manifest.split_whitespace().find(|word| word.starts_with("--data-dir="));
        let setting = flag.map(|flag| {
            text!(
                "{path} sets {flag}, and the pod's volumes decide which directory of the node that is.",
                flag = quote(flag)
            )
        });
        link.and_maybe(setting).origin(pod.file(path))
    }

    /// Finds an API server that is not running, or that no longer writes to etcd.
    fn examine_api_server(&self) -> Option<Chain> {
        let servers = self.replicas_of(|target| matches!(target, Target::ApiServer(_)));
        let Some(running) = servers.iter().find(|server| server.state == ComponentState::Running) else {
            return self.explain_stopped(servers.first()?);
        };
        let silence = self.now().saturating_sub(self.changes.last_write);
        if silence < HEARTBEAT_LATE || !self.expects_heartbeats() {
            return None;
        }
        let text = text!(
            "kube-apiserver runs, but has written nothing to etcd for {seconds} s.",
            seconds = silence.as_secs()
        );
        Some(vec![self.with_evidence(&running.target, text)])
    }

    /// Whether a working API server would have written the heartbeat of a kubelet recently.
    fn expects_heartbeats(&self) -> bool {
        let kubelets = self.replicas_of(|target| matches!(target, Target::Kubelet(_)));
        let is_connected = |kubelet: &&ComponentInfo| {
            kubelet.state == ComponentState::Running && !self.is_cut_off(&kubelet.target)
        };
        // A sleeping cluster skips the heartbeats that would succeed.
        let sleep = self.cluster.world().sleep();
        let is_skipped = |node: &str| {
            let date = sleep.renewals().last_skipped(&format!("kube-node-lease/{node}"));
            date.is_some_and(|date| self.date().duration_since(date).unsigned_abs() < HEARTBEAT_LATE)
        };
        !self.cluster.node_names().into_iter().any(is_skipped) && kubelets.iter().any(is_connected)
    }

    /// Returns the problems of a control plane that still answers. An object can look fine in spite of them.
    pub(crate) fn control_plane_problems(&self) -> Chain {
        let mut links = Vec::new();
        let spec = self.cluster.spec();
        if spec.control_plane.is_some() {
            links.extend(
                self.cluster.node_names().into_iter().filter_map(|node| self.expired_certificates(node)),
            );
        }
        if spec.scheduler.is_some() {
            links.extend(self.scheduler_outage().unwrap_or_default());
        }
        if spec.controller_manager.is_some() {
            links.extend(self.controller_manager_outage().unwrap_or_default());
        }
        links.extend(self.cloud_controller_outage().unwrap_or_default());
        links
    }

    fn expired_certificates(&self, node: &str) -> Option<Link> {
        let names = some_of(self.cluster.expired_certificates(node));
        if names.is_empty() {
            return None;
        }
        let text = text!("These certificates on {node} have expired: {names}.");
        Some(Link::new(
            format!("node/{node}"),
            text,
            format!("ssh {node} sudo kubeadm certs check-expiration"),
        ))
    }

    /// Finds a cloud controller manager that has stopped.
    pub(super) fn cloud_controller_outage(&self) -> Option<Chain> {
        self.explain_stopped(self.replicas_of(|target| *target == Target::CloudControllerManager).first()?)
    }

    fn controller_manager_outage(&self) -> Option<Chain> {
        self.missing_leader("kube-controller-manager", |target| {
            matches!(target, Target::ControllerManager(_))
        })
    }

    pub(super) fn scheduler_outage(&self) -> Option<Chain> {
        self.missing_leader("kube-scheduler", |target| matches!(target, Target::Scheduler(_)))
    }

    /// Explains why a controller, such as `job-controller`, does nothing.
    pub(super) fn controller_outage(&self, name: &str) -> Option<Chain> {
        if let Some(chain) = self.controller_manager_outage() {
            return Some(chain);
        }
        let managers = self.replicas_of(|target| matches!(target, Target::ControllerManager(_)));
        let target =
            &managers.iter().find(|manager| self.cluster.has_disabled(&manager.target, name))?.target;
        let text = text!("The flag --controllers of kube-controller-manager turns the {name} off.");
        let link = Link::new(
            target,
            text,
            format!("sudo grep controllers {MANIFESTS}/kube-controller-manager.yaml"),
        );
        Some(vec![link.origins(self.static_pod(target).map(|pod| pod.file(pod.manifest())))])
    }

    /// Explains why no replica of a program holds its lease.
    fn missing_leader(&self, program: &str, is_replica: fn(&Target) -> bool) -> Option<Chain> {
        let replicas = self.replicas_of(is_replica);
        let Some(first) = replicas.first() else { return Some(vec![absent_component(program)]) };
        if let Some(outage) = self.control_plane_outage() {
            return Some(outage);
        }
        let Some(running) = replicas.iter().find(|replica| replica.state == ComponentState::Running) else {
            return self.explain_stopped(first);
        };
        // A sleeping cluster skips the renewals that would succeed.
        let skipped = self.cluster.world().sleep().renewals().last_skipped(&format!("kube-system/{program}"));
        let age = match skipped {
            Some(date) => self.date().duration_since(date).unsigned_abs(),
            None => {
                let lease = self.objects.find::<Lease>("kube-system", program)?;
                self.age(lease.spec().renew_time.as_ref().map(|time| time.0))?
            }
        };
        if age <= RENEWAL_LATE {
            return None;
        }
        let text = text!(
            "{program} runs, but has not renewed its Lease for {seconds} s, so it does not lead.",
            seconds = age.as_secs()
        );
        Some(vec![self.with_evidence(&running.target, text)])
    }

    /// Finds a runtime or a plugin of a node that does not run.
    pub(super) fn plugin_outage(&self, node: &str) -> Option<Chain> {
        let plugins = self.replicas_of(|target| matches!(target, Target::Plugin(_, host) if host == node));
        plugins.iter().find_map(|plugin| self.explain_stopped(plugin))
    }

    /// Explains why the rules for Services on a node are out of date.
    pub(super) async fn kube_proxy_outage(&self, node: &str) -> Option<Chain> {
        let proxies = self.replicas_of(|target| *target == Target::KubeProxy(node.to_owned()));
        let Some(proxy) = proxies.first() else { return Some(vec![absent_component("kube-proxy")]) };
        let mut links = self.explain_stopped(proxy)?;
        let set = self.objects.find_of_kind("DaemonSet", "kube-system", "kube-proxy");
        links.extend(self.first_problem_of_any(set.as_slice()).await.unwrap_or_default());
        Some(links)
    }

    /// Explains a component that is paused or not running.
    fn explain_stopped(&self, component: &ComponentInfo) -> Option<Chain> {
        let target = &component.target;
        let name = name_of(target);
        match component.state {
            ComponentState::Running => return None,
            ComponentState::Paused => return Some(vec![component_link(target, text!("{name} is paused."))]),
            ComponentState::Killed => {}
        }
        if let Some(pod) = self.static_pod(target)
            && pod.machine.read_file(&pod.manifest()).is_err()
        {
            let path = pod.manifest();
            let node = &pod.node;
            let text = text!("{name} is not running, because its manifest {path} is missing on {node}.");
            return Some(vec![component_link(target, text).command(format!("ssh {node} ls {MANIFESTS}"))]);
        }
        let text = text!("{name} is not running.");
        let node = self.cluster.node_of(target).filter(|node| self.cluster.machine(node).is_some());
        Some(match node.and_then(|node| self.silent_node(&node)) {
            Some(rest) => chain(component_link(target, text), rest),
            None => vec![self.with_evidence(target, text)],
        })
    }

    /// Returns a link about a component. For a static pod, it adds what the kubelet or the log says, and the files
    /// that the pod depends on.
    fn with_evidence(&self, target: &Target, text: Text) -> Link {
        let link = component_link(target, text);
        let Some(pod) = self.static_pod(target) else { return link };
        let StaticPod { program, node, machine } = &pod;
        let link = link.origin(pod.file(pod.manifest()));
        let journal = format!("ssh {node} journalctl -u kubelet");
        if let Some(why) = pod.start_failure() {
            return link
                .and(text!("The kubelet cannot start it: \"{why}\"", why = quote(&why)))
                .command(journal);
        }
        let runs = machine.container_runs(&pod.key(), program);
        if runs.is_empty() {
            let logged = error_line(&machine.kubelet_journal(), machine.file_modified(&pod.manifest()));
            return link
                .and(text!("The kubelet of {node} has started no container for it."))
                .origins(machine.kubelet_files().into_iter().map(|path| pod.file(path)))
                .and_maybe(logged.map(|line| text!("The kubelet's log says: {line}")))
                .command(journal);
        }
        let read = runs.iter().flat_map(|run| &run.file_accesses).filter(|access| !access.is_write);
        let link = link.origins(read.map(|access| pod.file(access.path.clone())));
        // The last error of a process that has ended still applies. One that runs may have recovered from it.
        let since = if self.state_of(target) == ComponentState::Running {
            Some(self.date() - REPEATED)
        } else {
            None
        };
        let last_run = runs.iter().find(|run| !run.log.is_empty());
        let link = link.and_maybe(last_run.and_then(|run| last_error(&run.log, since)));
        let mut missed =
            runs[0].file_accesses.iter().filter(|access| access.error == Some(FileError::NotFound));
        let unmounted = missed.find(|access| machine.read_file(&access.path).is_ok());
        let link = link.and_maybe(unmounted.map(|access| {
            text!("{path} exists on {node}, but no volume of the pod mounts it there.", path = access.path)
        }));
        link.command(match target {
            Target::Etcd(_) | Target::ApiServer(_) => {
                format!("ssh {node} sudo crictl ps -a --name {program}")
            }
            _ => format!("kubectl logs {program}-{node} -n kube-system"),
        })
    }

    fn static_pod(&self, target: &Target) -> Option<StaticPod<'_>> {
        let node = self.cluster.node_of(target)?;
        Some(StaticPod { program: program_of(target)?, machine: self.cluster.machine(&node)?, node })
    }

    /// Whether the network separates a component from every API server.
    pub(super) fn is_cut_off(&self, target: &Target) -> bool {
        let links = self.cluster.world().network();
        let client = target.component();
        let servers = self.replicas_of(|target| matches!(target, Target::ApiServer(_)));
        let mut servers = servers.iter().map(|server| server.target.component());
        servers.all(|server| links.is_cut(&client, &server) || links.is_cut(&server, &client))
    }

    fn replicas_of(&self, is_wanted: impl Fn(&Target) -> bool) -> Vec<&ComponentInfo> {
        self.components.iter().filter(|component| is_wanted(&component.target)).collect()
    }
}

fn absent_component(program: &str) -> Link {
    Link::new(program, text!("This cluster has no {program}."), "kubectl get pods -n kube-system")
}

fn component_link(target: &Target, text: Text) -> Link {
    let command = match target {
        Target::Plugin(_, node) => format!("kubectl describe node {node}"),
        _ => "kubectl get pods -n kube-system".to_owned(),
    };
    Link::new(target, text, command)
        .origin(Origin::Fault { components: vec![target.to_string(), target.component()] })
}

/// Returns the program of a component that runs as a static pod.
fn program_of(target: &Target) -> Option<&'static str> {
    match target {
        Target::Etcd(_) => Some("etcd"),
        Target::ApiServer(_) => Some("kube-apiserver"),
        Target::ControllerManager(_) => Some("kube-controller-manager"),
        Target::Scheduler(_) => Some("kube-scheduler"),
        _ => None,
    }
}

fn name_of(target: &Target) -> Text {
    match target {
        Target::Etcd(member) => text!("The etcd member {member}"),
        Target::CloudControllerManager => Text::plain("cloud-controller-manager"),
        Target::KubeProxy(node) => text!("kube-proxy on {node}"),
        Target::Plugin(Plugin::Cri, node) => text!("The container runtime of {node}"),
        Target::Plugin(Plugin::Cni, node) => text!("The network plugin of {node}"),
        Target::Plugin(Plugin::Csi, node) => text!("The volume driver of {node}"),
        Target::Plugin(Plugin::Devices, node) => text!("The device plugin of {node}"),
        _ => Text::plain(program_of(target).map_or_else(|| target.to_string(), str::to_owned)),
    }
}
