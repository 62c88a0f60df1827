//! Fault injection, one file per fault. A fault acts on links, components, disks and machines. The components contain
//! no code for it.

mod api;
mod certificate;
mod clock;
mod disk;
mod kill;
mod leader;
mod link;
mod memory;
mod pause;
mod power;
mod validation;

use std::time::Duration;

use futures::future::BoxFuture;
use jiff::SignedDuration;
use labkit_node::Machine;
use labkit_sim::{Disk, KeepAwake, RuleId};
use labkit_text::{Text, text};
use tokio::task::JoinHandle;

use crate::cluster::{BootError, Cluster};
use crate::control_plane::SavedFile;
use crate::link_faults::WriteFault;
use crate::process;
use crate::target::Target;

pub use validation::EtcdMembers;

/// A fault and its target. A target is a name or a role (`etcd/leader`), a link is `a | b, c`.
#[derive(Debug, Clone, PartialEq)]
pub enum Fault {
    /// Kills a process with SIGKILL. Its disk keeps its content.
    Kill(String),
    /// Pauses a process with SIGSTOP.
    Pause(String),
    /// Cuts the power of a machine, which ends its kubelet and all containers.
    PowerOff(String),
    /// Shuts a machine down: its kubelet ends the pods, then the power goes off.
    ShutDown(String),
    /// Kills an etcd member and discards all data that it has not synced to its disk.
    PowerLoss(String),
    /// Blocks all messages between the groups.
    Partition(String),
    /// Delays each message between the groups.
    Delay { link: String, by: Duration },
    /// Drops messages between the groups with this probability.
    Drop { link: String, probability: f64 },
    /// Disturbs writes of a component to the API server.
    Api(WriteFault),
    /// Delays the watch events of one resource, or of all, on their way to a component.
    StaleCache { target: String, resource: Option<String>, by: Duration },
    /// Delays each sync of an etcd member's disk.
    SlowDisk { target: String, by: Duration },
    /// Makes all writes to an etcd member's disk fail for lack of space, or fills a machine's disk to 95 %.
    FullDisk(String),
    /// Takes all available memory of a machine but 50 MiB.
    FullMemory(String),
    /// Flips a bit in the log on an etcd member's disk. The member detects it at its next start.
    CorruptByte(String),
    /// Stops an etcd member and deletes the content of its disk. Healing does not restore it.
    WipeDisk(String),
    /// Sets a component's date ahead of the other components' date, or behind it.
    ClockSkew { target: String, by: SignedDuration },
    /// Replaces a certificate of the control plane with one that has expired.
    ExpireCertificate(String),
    /// Replaces a certificate authority of the control plane with another one of the same name.
    SwapAuthority(String),
    /// Replaces the certificate of a server with one for other names.
    WrongNames(String),
}

/// The reason why a fault, a stop or a start failed.
#[derive(Debug, thiserror::Error)]
#[error("{}", self.text().en)]
pub enum FaultError {
    UnknownTarget { target: String, known: Vec<String> },
    NoLeader(&'static str),
    NotRunning(Target),
    AlreadyRunning(Target),
    NoPower { target: Target, node: String },
    WrongKind { verb: &'static str, wants: Text, target: Target },
    NotOnNetwork(Target),
    Outside(Target),
    BadLink(String),
    BadProbability(f64),
    NoCertificates,
    UnknownCertificate { name: String, known: String },
    Restart(Target, BootError),
    EndedAtOnce(Target, String),
    LostData(Target, String),
}

impl FaultError {
    /// The message in every language.
    pub fn text(&self) -> Text {
        match self {
            Self::UnknownTarget { target, known } => {
                text!("there is no {target} here; there are {names}", names = known.join(", "))
            }
            Self::NoLeader(kind) => text!("{kind} has no leader now"),
            Self::NotRunning(target) => text!("{target} is not running"),
            Self::AlreadyRunning(target) => text!("{target} is already running"),
            Self::NoPower { target, node } => {
                text!("{target} cannot start, because the machine {node} is off")
            }
            Self::WrongKind { verb, wants, target } => text!("{verb} needs {wants}, not {target}"),
            Self::NotOnNetwork(target) => text!(
                "a link needs a component on the network, such as kubelet/... or node/..., not {target}"
            ),
            Self::Outside(target) => text!(
                "{target} runs outside the cluster, so faults can affect only its requests; to crash it, use labkit trial -- COMMAND"
            ),
            Self::BadLink(link) => {
                text!("a link is written `etcd1 | etcd2, etcd3`: two or more groups, not {link:?}")
            }
            Self::BadProbability(value) => text!("a probability is from 0 to 1, not {value}"),
            Self::NoCertificates => text!("this lab has no certificates; `controlPlane: {{}}` adds them"),
            Self::UnknownCertificate { name, known } => {
                text!("there is no certificate {name} here; there are {known}")
            }
            Self::Restart(target, error) => text!("{target} did not start again: {error}"),
            Self::LostData(target, error) => text!(
                "{target} exited right after it started: {error}. A member that has lost its data must be removed and added again"
            ),
            Self::EndedAtOnce(target, error) => text!("{target} exited right after it started: {error}"),
        }
    }
}

/// An injected fault. [`InjectedFault::heal`] reverts it.
#[derive(Debug)]
#[must_use = "a fault stays until it is healed"]
pub struct InjectedFault {
    /// The resolved target or link.
    pub target: String,
    /// Time of the injection since the start of the simulation.
    pub at: Duration,
    cluster: Cluster,
    remedy: Remedy,
    /// Set for faults that hinder heartbeats or renewals without a rule of the network.
    _keep_awake: Option<KeepAwake>,
}

/// The action that reverts a fault.
#[derive(Debug)]
enum Remedy {
    Start(Target),
    /// Starts a machine, once the task that shuts it down has finished.
    StartAfter(Target, JoinHandle<()>),
    Resume(Target),
    RemoveRules(Vec<RuleId>),
    RemoveLinkFault(u64),
    FastDisk(Disk),
    FreeDisk(Disk),
    FreeMachineDisk(Machine),
    FreeMemory(Machine),
    MendByte {
        disk: Disk,
        file: String,
        offset: usize,
    },
    Nothing,
    SetClock(String),
    RestoreFiles {
        files: Vec<SavedFile>,
        readers: Vec<Target>,
    },
}

impl Cluster {
    /// Injects a fault. A role is resolved at this moment.
    pub fn inject<'a>(&'a self, fault: &'a Fault) -> BoxFuture<'a, Result<InjectedFault, FaultError>> {
        Box::pin(async move {
            self.wake().await;
            let at = self.world().clock().elapsed();
            let (target, remedy) = match fault {
                Fault::Kill(target) => kill::inject(self, target).await?,
                Fault::Pause(target) => pause::inject(self, target)?,
                Fault::PowerOff(target) => power::inject_off(self, target).await?,
                Fault::ShutDown(target) => power::inject_shutdown(self, target)?,
                Fault::PowerLoss(target) => power::inject_loss(self, target).await?,
                Fault::Partition(link) => link::inject_partition(self, link)?,
                Fault::Delay { link, by } => link::inject_delay(self, link, *by)?,
                Fault::Drop { link, probability } => link::inject_drop(self, link, *probability)?,
                Fault::Api(fault) => api::inject_writes(self, fault)?,
                Fault::StaleCache { target, resource, by } => {
                    api::inject_stale_cache(self, target, resource.clone(), *by)?
                }
                Fault::SlowDisk { target, by } => disk::inject_slow(self, target, *by)?,
                Fault::FullDisk(target) => disk::inject_full(self, target)?,
                Fault::FullMemory(target) => memory::inject_full(self, target)?,
                Fault::CorruptByte(target) => disk::inject_corrupt(self, target)?,
                Fault::WipeDisk(target) => disk::inject_wipe(self, target).await?,
                Fault::ClockSkew { target, by } => clock::inject(self, target, *by)?,
                Fault::ExpireCertificate(name) => certificate::inject_expiry(self, name).await?,
                Fault::SwapAuthority(name) => certificate::inject_swap(self, name).await?,
                Fault::WrongNames(name) => certificate::inject_wrong_names(self, name).await?,
            };
            let hinders = matches!(remedy, Remedy::Resume(_) | Remedy::FastDisk(_) | Remedy::FreeDisk(_));
            let keep_awake = hinders.then(|| self.world().sleep().keep_awake());
            Ok(InjectedFault { target, at, cluster: self.clone(), remedy, _keep_awake: keep_awake })
        })
    }

    /// Stops a component until it is started again. Returns its full name.
    pub fn stop<'a>(&'a self, target: &'a str) -> BoxFuture<'a, Result<Target, FaultError>> {
        Box::pin(async move {
            let target = self.running(target)?;
            process::end(self, &target).await;
            Ok(target)
        })
    }

    /// Starts a stopped or killed component. Returns its full name.
    pub fn start<'a>(&'a self, target: &'a str) -> BoxFuture<'a, Result<Target, FaultError>> {
        Box::pin(async move {
            let target = self.resolve_inside(target)?;
            if self.is_up(&target) {
                return Err(FaultError::AlreadyRunning(target));
            }
            if let Some(node) = crate::layout::node_of(self.spec(), &target)
                && !matches!(target, Target::Node(_))
                && self.machine(&node).is_some()
                && !self.is_up(&Target::Node(node.clone()))
            {
                return Err(FaultError::NoPower { target, node });
            }
            if let Target::Etcd(member) = &target
                && let Some(reason) = disk::already_bootstrapped_error(self, member)
            {
                return Err(FaultError::LostData(target, reason));
            }
            process::start(self, &target)
                .await
                .map_err(|error| FaultError::Restart(target.clone(), error))?;
            let failure = match &target {
                Target::Etcd(member) => self.etcd().start_error(member),
                _ => None,
            };
            failure.map_or(Ok(target.clone()), |reason| Err(FaultError::EndedAtOnce(target, reason)))
        })
    }

    /// Returns the component with this name or role.
    pub fn resolve(&self, text: &str) -> Result<Target, FaultError> {
        if let Some(role_holder) = self.role_holder(text) {
            return role_holder;
        }
        let targets = self.targets();
        let found = targets.iter().find(|target| target.has_name(text));
        let outside = &self.inner.balancer.outside;
        found.cloned().or_else(|| outside.client(text)).ok_or_else(|| {
            let names = targets.into_iter().chain(outside.clients()).map(|target| target.to_string());
            let known = self.roles().into_iter().chain(names).collect();
            FaultError::UnknownTarget { target: text.to_owned(), known }
        })
    }

    /// Like [`Cluster::resolve`], for a fault that needs the component's process.
    fn resolve_inside(&self, text: &str) -> Result<Target, FaultError> {
        match self.resolve(text)? {
            client @ Target::Client(_) => Err(FaultError::Outside(client)),
            target => Ok(target),
        }
    }

    fn running(&self, text: &str) -> Result<Target, FaultError> {
        let target = self.resolve_inside(text)?;
        if self.is_up(&target) { Ok(target) } else { Err(FaultError::NotRunning(target)) }
    }

    /// Returns a running machine and its name.
    fn running_machine(&self, verb: &'static str, text: &str) -> Result<(Target, Machine), FaultError> {
        let target = self.running(text)?;
        match &target {
            Target::Node(node) => {
                Ok((target.clone(), self.inner.machines.get(node).expect("targets are in the spec").clone()))
            }
            _ => Err(FaultError::WrongKind { verb, wants: text!("a machine (node/...)"), target }),
        }
    }

    /// Returns a running etcd member and its name.
    fn member(&self, verb: &'static str, text: &str) -> Result<(Target, String), FaultError> {
        match self.running(text)? {
            Target::Etcd(member) => Ok((Target::Etcd(member.clone()), member)),
            target => {
                let wants = text!("a member of the store (etcd/...)");
                Err(FaultError::WrongKind { verb, wants, target })
            }
        }
    }
}

impl InjectedFault {
    /// Whether the fault ended a component. Such a fault is over once the component runs again.
    pub fn ended_component(&self) -> bool {
        matches!(self.remedy, Remedy::Start(_) | Remedy::StartAfter(..))
    }

    /// Whether the component that the fault ended runs again.
    pub fn is_over(&self) -> bool {
        match &self.remedy {
            Remedy::Start(target) => self.cluster.is_up(target),
            Remedy::StartAfter(target, shutdown) => shutdown.is_finished() && self.cluster.is_up(target),
            _ => false,
        }
    }

    /// Reverts the fault: restarts, resumes or reconnects the components. A component that is already running again
    /// stays as it is.
    pub fn heal(self) -> BoxFuture<'static, Result<(), FaultError>> {
        Box::pin(async move {
            let InjectedFault { cluster, mut remedy, .. } = self;
            cluster.wake().await;
            // A machine that is still shutting down is reset. Waiting for it would never end while the clock is paused.
            if let Remedy::StartAfter(target, shutdown) = &mut remedy
                && !shutdown.is_finished()
            {
                shutdown.abort();
                let _ = shutdown.await;
                process::end(&cluster, target).await;
            }
            match remedy {
                Remedy::Start(target) | Remedy::StartAfter(target, _) => {
                    if cluster.is_up(&target) {
                        return Ok(());
                    }
                    process::start(&cluster, &target)
                        .await
                        .map_err(|error| FaultError::Restart(target, error))?;
                }
                Remedy::Resume(target) => {
                    if let Target::Etcd(member) = &target {
                        cluster.etcd().resume(member).expect("targets are members");
                    } else if let Some(component) = cluster.world().find(&target.component()) {
                        component.resume();
                    }
                    cluster.log_state(&target);
                }
                Remedy::RemoveRules(rules) => {
                    for rule in rules {
                        cluster.world().network().remove(rule);
                    }
                }
                Remedy::RemoveLinkFault(id) => cluster.inner.balancer.faults.remove(id),
                Remedy::FastDisk(disk) => disk.set_sync_delay(Duration::ZERO),
                Remedy::FreeDisk(disk) => disk.set_full(false),
                Remedy::FreeMachineDisk(machine) => machine.set_disk_full(false),
                Remedy::FreeMemory(machine) => machine.set_memory_full(false),
                Remedy::Nothing => {}
                Remedy::RestoreFiles { files, readers } => {
                    certificate::heal(&cluster, &files, &readers).await
                }
                // The segment with this byte may have been deleted since.
                Remedy::SetClock(component) => {
                    cluster.world().clock().set_skew(&component, SignedDuration::ZERO)
                }
                Remedy::MendByte { disk, file, offset } => drop(disk.corrupt(&file, offset)),
            }
            Ok(())
        })
    }
}
