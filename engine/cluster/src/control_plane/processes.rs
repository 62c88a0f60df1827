//! Runs components as the processes of containers, with the flags of the container's command. Delivers
//! messages to their ports.

use std::net::Ipv4Addr;
use std::sync::{Arc, Weak};
use std::time::Duration;

use futures::future::BoxFuture;
use labkit_apiserver::Flags as ApiServerFlags;
use labkit_controllers::ControllerManagerConfig;
use labkit_network::{ConnectError, Message, Reply, Sender};
use labkit_node::SystemFiles;
use labkit_scheduler::SchedulerConfig;
use labkit_shell::{Call, CommandResult, Port, PortKind, Program, flag_value};

use super::{Settings, flag_files, manifests, ports};
use crate::cluster::{Cluster, Inner};
use crate::container_programs::Placement;
use crate::layout::{SystemComponent, target_of};
use crate::process;
use crate::spec::Flags;
use crate::target::Target;
use crate::upstream_flags;

/// Exit code after SIGKILL: 128 + 9.
const KILLED: i32 = 137;
/// The ports for health and metrics, on the loopback address.
pub(crate) const CONTROLLER_MANAGER_PORT: u16 = 10257;
pub(crate) const SCHEDULER_PORT: u16 = 10259;

/// The flags of etcd that can change. A member with data ignores all but the first.
const ETCD_FLAGS: [&str; 5] = [
    "data-dir",
    "initial-advertise-peer-urls",
    "initial-cluster",
    "initial-cluster-state",
    "initial-cluster-token",
];

/// The process of a container that runs a component.
struct ComponentProgram {
    cluster: Weak<Inner>,
    node: String,
    component: SystemComponent,
    ports: Vec<Port>,
}

pub(crate) fn program(placement: Placement, component: SystemComponent) -> Option<Arc<dyn Program>> {
    let Placement { inner, node, container } = placement;
    let (loopback, own) = (Ipv4Addr::LOCALHOST, inner.machines.get(&node)?.config().internal_ip);
    let bound = flag_value(&container?.command, "bind-address")
        .and_then(|text| text.parse().ok())
        .unwrap_or(loopback);
    let ports = match component {
        SystemComponent::Etcd => vec![(loopback, 2379), (own, 2379), (own, 2380)],
        SystemComponent::ApiServer => vec![(Ipv4Addr::UNSPECIFIED, 6443)],
        SystemComponent::ControllerManager => vec![(bound, CONTROLLER_MANAGER_PORT)],
        SystemComponent::Scheduler => vec![(bound, SCHEDULER_PORT)],
        SystemComponent::KubeProxy => Vec::new(),
    };
    let ports =
        ports.into_iter().map(|(address, number)| Port { number, kind: PortKind::Component(address) });
    Some(Arc::new(ComponentProgram {
        cluster: Arc::downgrade(&inner),
        node,
        component,
        ports: ports.collect(),
    }))
}

impl Program for ComponentProgram {
    fn run<'a>(&'a self, call: &'a Call<'a>) -> BoxFuture<'a, CommandResult> {
        Box::pin(async move {
            let Some(inner) = self.cluster.upgrade() else { return Ok(1) };
            Ok(run(inner, &self.node, self.component, call).await)
        })
    }

    fn stop(&self) -> BoxFuture<'_, ()> {
        Box::pin(async move {
            let Some(cluster) = self.cluster.upgrade().map(|inner| Cluster { inner }) else { return };
            let target = target_of(&cluster.inner.spec, &self.node, self.component);
            if let Some(target) = target.filter(|target| cluster.is_up(target)) {
                if let Target::Etcd(member) = &target {
                    cluster.close_data_directory(member);
                }
                process::end(&cluster, &target).await;
            }
        })
    }

    fn ports(&self, _: Duration) -> Vec<Port> {
        self.ports.clone()
    }
}

/// Runs a component until it is killed. A component that already runs with the same flags is taken over.
async fn run(inner: Arc<Inner>, node: &str, program: SystemComponent, call: &Call<'_>) -> i32 {
    let (files, log) = (SystemFiles::new(&inner.world, call.files().clone()), &call.context.log);
    let now = inner.world.clock().now();
    // A component may write its log before it has started, such as the reason why it has to wait.
    let target = target_of(&inner.spec, node, program);
    let own_log = target.and_then(|target| inner.control_plane.logs.get(&target));
    let attachment = own_log.map(|own| own.attach(log.clone()));
    let component = match start(&inner, (node, program), call, files, &|line| log(now, line)).await {
        Ok(target) => inner.world.find(&target.component()),
        Err(why) => {
            log(now, format!("Error: {why}"));
            return 1;
        }
    };
    // The cluster owns the machine that runs this task.
    drop(inner);
    if let Some(component) = component {
        component.killed().await;
    }
    drop(attachment);
    KILLED
}

/// Sends a message of a container or a node. On the network of a node, the loopback address reaches the node's processes.
pub(crate) async fn send(
    inner: Arc<Inner>,
    sender: Sender,
    address: Ipv4Addr,
    port: u16,
    message: Message,
) -> Result<Reply, ConnectError> {
    if !(sender.has_host_network && (address.is_loopback() || address == sender.address)) {
        return inner.carry(sender, address, port, message).await;
    }
    if listener(&inner, &sender.node, address, port).is_some() {
        return send_to_node(&inner, &sender.node, address, port, message).await;
    }
    let listens =
        || inner.machines.get(&sender.node).is_some_and(|machine| machine.listens_on(address, port));
    if matches!(message, Message::Connect) && listens() {
        return Ok(Reply::Connected);
    }
    inner.carry(sender, address, port, message).await
}

/// Delivers a message that has arrived at a port of the controller manager or the scheduler of a node.
pub(crate) async fn send_to_node(
    inner: &Inner,
    node: &str,
    address: Ipv4Addr,
    port: u16,
    message: Message,
) -> Result<Reply, ConnectError> {
    let target = listener(inner, node, address, port).ok_or(ConnectError::Refused)?;
    let client = inner.control_plane.clients().get(&target).cloned();
    let (client, component) =
        client.zip(inner.world.find(&target.component())).ok_or(ConnectError::Refused)?;
    // A killed component drops the task.
    component.spawn(ports::answer(client, message)).await.unwrap_or(Err(ConnectError::Refused))
}

/// Returns the controller manager or the scheduler of a node, if its `--bind-address` covers this address.
pub(crate) fn listener(inner: &Inner, node: &str, address: Ipv4Addr, port: u16) -> Option<Target> {
    let program = match port {
        CONTROLLER_MANAGER_PORT => SystemComponent::ControllerManager,
        SCHEDULER_PORT => SystemComponent::Scheduler,
        _ => return None,
    };
    let target = target_of(&inner.spec, node, program)?;
    let bound = inner.control_plane.flags(&target).and_then(|flags| flags.get("bind-address")?.parse().ok());
    // kubeadm's default.
    let bound = bound.unwrap_or(std::net::IpAddr::V4(Ipv4Addr::LOCALHOST));
    (bound.is_unspecified() || bound == address).then_some(target)
}

async fn start(
    inner: &Arc<Inner>,
    (node, program): (&str, SystemComponent),
    call: &Call<'_>,
    files: SystemFiles,
    log: &(dyn Fn(String) + Sync),
) -> Result<Target, String> {
    let target = target_of(&inner.spec, node, program)
        .ok_or_else(|| format!("this cluster has no {} on {node}", program.name()))?;
    let at_start = manifests::flags(&inner.spec, node, program);
    let (mut settings, missing) = parse(call.words, &at_start.fixed)?;
    for (name, _) in settings.flags.extract_if(.., |name, _| upstream_flags::is_ignored(program.name(), name))
    {
        log(upstream_flags::notice(program.name(), &name));
    }
    flag_files::read(&mut settings.flags, &files)?;
    check(&target, &settings.flags)?;
    if let Some(name) = missing.keys().next() {
        return Err(format!("labkit cannot run without --{name}"));
    }
    let cluster = Cluster { inner: inner.clone() };
    if let Target::Etcd(member) = &target {
        let directory = settings.flags.get("data-dir").cloned().unwrap_or_else(|| format!("{member}.etcd"));
        cluster.open_data_directory(member, &directory, call).await?;
    }
    let first = Settings { flags: at_start.own, verbosity: manifests::VERBOSITY };
    let before = inner.control_plane.settings().insert(target.clone(), settings.clone()).unwrap_or(first);
    let is_up = cluster.is_up(&target);
    if is_up && before == settings {
        return Ok(target);
    }
    inner.control_plane.files().insert(target.clone(), files);
    if is_up {
        process::end(&cluster, &target).await;
    }
    if let Some(log) = inner.control_plane.logs.get(&target) {
        log.connect(&inner.world, &target, settings.verbosity);
    }
    process::start(&cluster, &target).await.map_err(|error| error.to_string())?;
    Ok(target)
}

/// Parses a command. Pure. The flags in `fixed` must keep their values, because labkit connects the components itself.
/// Returns the settings, and the fixed flags that are missing from the command.
fn parse(command: &[String], fixed: &Flags) -> Result<(Settings, Flags), String> {
    let mut settings = Settings { flags: Flags::new(), verbosity: manifests::VERBOSITY };
    let mut missing = fixed.clone();
    let mut words = command.iter().skip(1).map(String::as_str).peekable();
    while let Some(word) = words.next() {
        let flag = word.strip_prefix("--").or_else(|| word.strip_prefix('-'));
        let flag = flag.ok_or_else(|| format!("unknown command {word:?}"))?;
        // The value may be the next word, except for that of a boolean flag.
        let is_value = |next: &&str| !next.starts_with('-') && next.parse::<bool>().is_err();
        let (name, value) =
            flag.split_once('=').unwrap_or_else(|| (flag, words.next_if(is_value).unwrap_or("true")));
        if let Some(known) = fixed.get(name) {
            if known != value {
                // The log must not name the right value: finding it may be the student's task.
                return Err(format!("labkit cannot run with --{name}={value}"));
            }
            missing.remove(name);
        } else if name == "v" {
            let invalid = || format!("invalid argument {value:?} for \"-v, --v\" flag");
            settings.verbosity = value.parse().map_err(|_| invalid())?;
        } else {
            settings.flags.insert(name.to_owned(), value.to_owned());
        }
    }
    Ok((settings, missing))
}

/// Checks the flags that a component gets.
fn check(target: &Target, flags: &Flags) -> Result<(), String> {
    match target {
        Target::ApiServer(_) => ApiServerFlags::parse(flags).map(drop),
        Target::ControllerManager(_) => ControllerManagerConfig::from_flags(flags).map(drop),
        Target::Scheduler(_) => SchedulerConfig::from_flags(flags).map(drop),
        Target::KubeProxy(_) => labkit_network::ProxyMode::from_flags(flags).map(drop),
        _ => {
            let unknown = flags.keys().find(|name| !ETCD_FLAGS.contains(&name.as_str()));
            unknown.map_or(Ok(()), |name| Err(format!("labkit does not support --{name} here")))
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[track_caller]
    fn check_command(command: &str, expected: Result<(&str, u8, usize), &str>) {
        let command: Vec<String> = command.split(' ').map(str::to_owned).collect();
        let fixed = Flags::from([("secure-port".to_owned(), "6443".to_owned())]);
        let parsed = parse(&command, &fixed).map(|(settings, missing)| {
            let flags = settings.flags.iter().map(|(name, value)| format!("{name}={value}"));
            (flags.collect::<Vec<_>>().join(" "), settings.verbosity, missing.len())
        });
        assert_eq!(
            parsed,
            expected.map(|(flags, v, missing)| (flags.to_owned(), v, missing)).map_err(str::to_owned)
        );
    }

    #[test]
    fn the_command_contains_the_flags() {
        check_command(
            "kube-apiserver --secure-port=6443 --v=4 --leader-elect",
            Ok(("leader-elect=true", 4, 0)),
        );
        check_command("kube-apiserver --secure-port=1", Err("labkit cannot run with --secure-port=1"));
        check_command("kube-apiserver --v=2", Ok(("", 2, 1)));
        check_command("kube-apiserver --secure-port 6443 --a --b c", Ok(("a=true b=c", 2, 0)));
        check_command("kube-scheduler --leader-elect false", Err("unknown command \"false\""));
        check_command("kube-apiserver serve", Err("unknown command \"serve\""));
    }
}
