//! Nodes, and the processes of the control plane.

use std::time::Duration;

use jiff::{SignedDuration, Timestamp};
use labkit_api::ObjectKey;
use labkit_api::json::Json;
use labkit_cluster::node::{Machine, PodContainer};
use labkit_cluster::{ComponentInfo, Target};
use labkit_sim::ComponentState;
use labkit_text::{Text, text};

use crate::Inquiry;
use crate::answer::{Chain, Link, Origin, chain, quote};
use crate::objects::Object;

/// Kubelets renew their leases every 10 seconds, and leaders every 2.
const HEARTBEAT_LATE: Duration = Duration::from_secs(12);
const RENEWAL_LATE: SignedDuration = SignedDuration::from_secs(8);

impl Inquiry<'_> {
    pub(crate) fn store_is_down(&self) -> bool {
        self.cluster.etcd().members().iter().all(|member| member.state == ComponentState::Killed)
    }

    /// Explains why no object can be changed. Only the first call returns a chain.
    pub(crate) fn control_plane(&self) -> Option<Chain> {
        self.etcd().or_else(|| self.api_server()).filter(|_| self.visit("control plane".to_owned()))
    }

    fn etcd(&self) -> Option<Chain> {
        let members = self.replicas_of(|target| matches!(target, Target::Etcd(_)));
        if let Some(alarm) = self.cluster.etcd().alarm() {
            let text = text!(
                "etcd has raised the alarm {alarm}, and refuses writes until it is disarmed.",
                alarm = alarm.name()
            );
            return Some(vec![Link::new("etcd", text, "etcdctl alarm list")]);
        }
        if self.cluster.etcd().leader().is_some() {
            return None;
        }
        let (running, all) =
            (members.iter().filter(|own| own.state == ComponentState::Running).count(), members.len());
        let text = text!(
            "etcd has no leader, so nothing can be read or written. {running} of its {all} members run, and it needs a majority that can talk to each other."
        );
        let components = members.iter().map(|member| member.target.to_string()).collect();
        let link = Link::new("etcd", text, "etcdctl endpoint status --cluster -w table")
            .origin(Origin::Fault { components });
        let stopped = members.iter().find_map(|member| self.stopped(member));
        Some(if all == 1 {
            stopped.unwrap_or_else(|| vec![link])
        } else {
            chain(link, stopped.unwrap_or_default())
        })
    }

    fn api_server(&self) -> Option<Chain> {
        let servers = self.replicas_of(|target| matches!(target, Target::ApiServer(_)));
        let Some(running) = servers.iter().find(|server| server.state == ComponentState::Running) else {
            return self.stopped(servers.first()?);
        };
        let kubelets = self.replicas_of(|target| matches!(target, Target::Kubelet(_)));
        let silence = self.now().saturating_sub(self.changes.last_write);
        let is_reaching = |kubelet: &&ComponentInfo| {
            kubelet.state == ComponentState::Running && !self.is_cut_off(&kubelet.target)
        };
        if silence < HEARTBEAT_LATE || !kubelets.iter().any(is_reaching) {
            return None;
        }
        let text = text!(
            "kube-apiserver runs, but has written nothing to etcd for {seconds} s.",
            seconds = silence.as_secs()
        );
        Some(vec![self.with_log(&running.target, text)])
    }

    pub(super) fn scheduler(&self) -> Option<Chain> {
        self.leader("kube-scheduler", |target| matches!(target, Target::Scheduler(_)))
    }

    /// Explains why a controller, such as `job-controller`, does nothing.
    pub(super) fn controller(&self, name: &str) -> Option<Chain> {
        let is_manager = |target: &Target| matches!(target, Target::ControllerManager(_));
        self.leader("kube-controller-manager", is_manager).or_else(|| {
            let manager = self
                .replicas_of(is_manager)
                .into_iter()
                .find(|own| self.cluster.has_disabled(&own.target, name))?;
            let text = text!("The flag --controllers of kube-controller-manager turns the {name} off.");
            Some(vec![
                Link::new(
                    &manager.target,
                    text,
                    "sudo grep controllers /etc/kubernetes/manifests/kube-controller-manager.yaml",
                )
                .origins(self.manifest_of(&manager.target)),
            ])
        })
    }

    /// Explains why no replica of a program holds its lease.
    fn leader(&self, program: &str, is_replica: fn(&Target) -> bool) -> Option<Chain> {
        let replicas = self.replicas_of(is_replica);
        let Some(first) = replicas.first() else {
            return Some(vec![Link::new(
                program,
                text!("This cluster has no {program}."),
                "kubectl get pods -n kube-system",
            )]);
        };
        if let Some(outage) = self.control_plane() {
            return Some(outage);
        }
        let Some(running) = replicas.iter().find(|own| own.state == ComponentState::Running) else {
            return self.stopped(first);
        };
        let renewed: Timestamp =
            self.objects.find("Lease", "kube-system", program)?["spec"]["renewTime"].text().parse().ok()?;
        let age = self.cluster.world().clock().now().duration_since(renewed);
        let text = text!(
            "{program} runs, but has not renewed its Lease for {seconds} s, so it does not lead.",
            seconds = age.as_secs()
        );
        (age > RENEWAL_LATE).then(|| vec![self.with_log(&running.target, text)])
    }

    pub(super) fn node_named(&self, name: &str) -> Option<Chain> {
        let id = self.objects.id("Node", "", name);
        self.objects.get(&id).map_or_else(|| Some(vec![self.missing(&id)]), |node| self.node(node))
    }

    /// Explains why a node takes no pods, unless it is only cordoned.
    pub(super) fn node(&self, node: &Object) -> Option<Chain> {
        let is_bad = |own: &&serde_json::Value| (own["type"] == "Ready") != (own["status"] == "True");
        let condition =
            || Some(super::says(&node.id, node["status"]["conditions"].items().iter().find(is_bad)?));
        let components = ["node", "kubelet"].map(|part| format!("{part}/{}", node.id.name)).to_vec();
        self.silent_node(&node.id.name).or_else(|| {
            Some(chain(
                condition()?.origin(Origin::Fault { components }),
                self.plugins(&node.id.name).unwrap_or_default(),
            ))
        })
    }

    /// Explains why the kubelet of a node does nothing.
    pub(super) fn silent_node(&self, node: &str) -> Option<Chain> {
        let (machine, kubelet) = (Target::Node(node.to_owned()), Target::Kubelet(node.to_owned()));
        if self.cluster.machine(node).is_none() {
            return Some(vec![Link::new(
                machine,
                text!("No machine has the name {node}."),
                "kubectl get nodes",
            )]);
        }
        let origin = Origin::Fault { components: vec![machine.to_string(), kubelet.to_string()] };
        let link = |target: &Target, text| {
            Link::new(target, text, format!("kubectl describe node {node}")).origin(origin.clone())
        };
        let state = |target: &Target| {
            self.cluster.world().find(&target.component()).map_or(ComponentState::Killed, |own| own.state())
        };
        let is_silent = || {
            self.objects
                .find("Node", "", node)
                .is_some_and(|own| own.condition("Ready")["status"] == "Unknown")
        };
        let text = match state(&kubelet) {
            _ if state(&machine) == ComponentState::Killed => {
                return Some(vec![link(&machine, text!("The machine {node} is off."))]);
            }
            ComponentState::Paused => text!("The kubelet of {node} is paused."),
            ComponentState::Killed => text!("The kubelet of {node} is not running."),
            ComponentState::Running if self.is_cut_off(&kubelet) => {
                text!("The kubelet of {node} cannot reach the API server.")
            }
            ComponentState::Running if is_silent() => text!("The kubelet of {node} sends no heartbeats."),
            ComponentState::Running => return None,
        };
        let journal = self.cluster.machine(node)?.kubelet_journal();
        let line = last_error(&journal).filter(|_| state(&kubelet) == ComponentState::Running);
        let files = files_in(line.as_deref().unwrap_or_default(), node);
        let logged = line.map(|line| text!("Its log says: {line}"));
        let link = link(&kubelet, Text::joined([&text].into_iter().chain(&logged), " ")).origins(files);
        Some(vec![link.command(format!("ssh {node} journalctl -u kubelet"))])
    }

    /// Finds a runtime or a plugin of a node that does not run.
    pub(super) fn plugins(&self, node: &str) -> Option<Chain> {
        let plugins = self.replicas_of(|target| matches!(target, Target::Plugin(_, own) if own == node));
        plugins.iter().find_map(|plugin| self.stopped(plugin))
    }

    /// Explains why the rules for Services on a node are out of date.
    pub(super) async fn kube_proxy(&self, node: &str) -> Option<Chain> {
        let proxies = self.replicas_of(|target| *target == Target::KubeProxy(node.to_owned()));
        let Some(proxy) = proxies.first() else {
            return Some(vec![Link::new(
                "kube-proxy",
                text!("This cluster has no {program}.", program = "kube-proxy"),
                "kubectl get pods -n kube-system",
            )]);
        };
        let stopped = self.stopped(proxy)?;
        let set = self.objects.find("DaemonSet", "kube-system", "kube-proxy");
        let rest = match set {
            Some(set) => self.object(set).await,
            None => None,
        };
        Some(stopped.into_iter().chain(rest.into_iter().flatten()).collect())
    }

    fn stopped(&self, ComponentInfo { target, state, .. }: &ComponentInfo) -> Option<Chain> {
        let (name, node) = (
            name_of(target),
            self.cluster.node_of(target).filter(|node| self.cluster.machine(node).is_some()),
        );
        let manifest = program_of(target)
            .zip(node.as_ref())
            .map(|(program, node)| (format!("/etc/kubernetes/manifests/{program}.yaml"), node));
        let is_missing = |(path, node): &(String, &String)| {
            self.cluster.machine(node).is_some_and(|own| own.read_file(path).is_err())
        };
        let link = match (state, manifest.filter(is_missing)) {
            (ComponentState::Running, _) => return None,
            (ComponentState::Paused, _) => self.about(target, text!("{name} is paused.")),
            (_, Some((path, node))) => {
                let text = text!("{name} is not running, because its manifest {path} is missing on {node}.");
                return Some(vec![
                    self.about(target, text).command(format!("ssh {node} ls /etc/kubernetes/manifests")),
                ]);
            }
            (_, None) if let Some(rest) = node.as_ref().and_then(|node| self.silent_node(node)) => {
                return Some(chain(self.about(target, text!("{name} is not running.")), rest));
            }
            (_, None) => self.with_log(target, text!("{name} is not running.")),
        };
        Some(vec![link])
    }

    fn about(&self, target: &Target, text: Text) -> Link {
        let origin = Origin::Fault { components: vec![target.to_string(), target.component()] };
        let command = match target {
            Target::Plugin(_, node) => format!("kubectl describe node {node}"),
            _ => "kubectl get pods -n kube-system".to_owned(),
        };
        Link::new(target, text, command).origin(origin)
    }

    /// Adds the last error in the log of a component's static pod.
    fn with_log(&self, target: &Target, text: Text) -> Link {
        let Some((program, node)) = program_of(target).zip(self.cluster.node_of(target)) else {
            return self.about(target, text);
        };
        let pod = ObjectKey::new("kube-system", &format!("{program}-{node}"));
        let container = PodContainer { pod, name: program.to_owned(), node: node.clone() };
        let Some(line) = self.logs(&container).find_map(|log| last_error(&log)) else {
            return self.with_journal(target, &container, text);
        };
        let link = self.about(target, Text::joined([&text, &text!("Its log says: {line}")], " "));
        let manifest = self
            .manifest_of(target)
            .filter(|_| ["flag", "--", "no such file", "dial"].iter().any(|word| line.contains(word)));
        link.origins(files_in(&line, &node)).origins(manifest).command(match target {
            Target::Etcd(_) | Target::ApiServer(_) => {
                format!("ssh {node} sudo crictl ps -a --name {program}")
            }
            _ => format!("kubectl logs {program}-{node} -n kube-system"),
        })
    }

    /// Adds the kubelet's reason for not starting the container of a component.
    fn with_journal(
        &self,
        target: &Target,
        PodContainer { pod, node, .. }: &PodContainer,
        text: Text,
    ) -> Link {
        let journal = self.cluster.machine(node).map(Machine::kubelet_journal).unwrap_or_default();
        let is_reason = |line: &&str| line.ends_with(&format!("pod=\"{pod}\"")) && !line.contains("Back-off");
        let line = journal.lines().rfind(is_reason).and_then(|line| line.split_once("err=\""));
        let Some((_, line)) = line.filter(|_| !self.is_running(target)) else {
            return self.about(target, text);
        };
        let line = line.rsplit_once("\" pod=").map_or(line, |(reason, _)| reason).replace("\\\"", "\"");
        let line = quote(line.rsplit("container init: ").next().unwrap_or_default());
        self.about(target, Text::joined([&text, &text!("The kubelet's log says: \"{line}\"")], " "))
            .origins(self.manifest_of(target))
            .command(format!("ssh {node} journalctl -u kubelet"))
    }

    fn is_running(&self, target: &Target) -> bool {
        self.components.iter().any(|own| own.target == *target && own.state == ComponentState::Running)
    }

    fn manifest_of(&self, target: &Target) -> Option<Origin> {
        let path = format!("/etc/kubernetes/manifests/{}.yaml", program_of(target)?);
        Some(Origin::File { node: self.cluster.node_of(target)?, path })
    }

    fn is_cut_off(&self, target: &Target) -> bool {
        let (links, own) = (self.cluster.world().network(), target.component());
        let servers = self.replicas_of(|target| matches!(target, Target::ApiServer(_)));
        servers
            .iter()
            .map(|server| server.target.component())
            .all(|server| links.is_cut(&own, &server) || links.is_cut(&server, &own))
    }

    fn replicas_of(&self, is_wanted: impl Fn(&Target) -> bool) -> Vec<&ComponentInfo> {
        self.components.iter().filter(|own| is_wanted(&own.target)).collect()
    }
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

/// Returns the files that a line of a log mentions.
fn files_in(line: &str, node: &str) -> Vec<Origin> {
    let paths = line
        .split(|c: char| c.is_whitespace() || "'\"\\:,=".contains(c))
        .filter(|word| word.starts_with('/'));
    paths.map(|path| Origin::File { node: node.to_owned(), path: path.to_owned() }).collect()
}

fn name_of(target: &Target) -> Text {
    match target {
        Target::Etcd(member) => text!("The etcd member {member}"),
        Target::KubeProxy(node) => text!("kube-proxy on {node}"),
        _ => Text::plain(program_of(target).map_or_else(|| target.to_string(), str::to_owned)),
    }
}

/// Returns the last error among the last lines of a log, without the date and the place that klog puts before it.
fn last_error(log: &str) -> Option<String> {
    const LINES_MAX: usize = 8;
    let is_error = |line: &&str| {
        ["rror", "err=", "Err:", "Failed", "No such file"].iter().any(|word| line.contains(word))
            // These lines follow the one with the reason.
            && !["Failed with result", "Error creating leases"].iter().any(|words| line.contains(words))
    };
    // An etcd member without a leader logs an election every second or two.
    let line = log.lines().rev().filter(|line| !line.contains(" at term ")).take(LINES_MAX).find(is_error)?;
    let line = line.split_once("]: ").map_or(line, |(_, rest)| rest);
    let line = line
        .split_once(".rs:")
        .or_else(|| line.split_once(".go:"))
        .and_then(|(_, rest)| rest.split_once("] "))
        .map_or(line, |(_, rest)| rest);
    Some(quote(line.split_once("desc = ").map_or(line, |(_, reason)| reason.trim_matches('"'))))
}
