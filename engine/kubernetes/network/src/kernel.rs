//! The network state of a node's kernel. It outlives the processes that configure it.

use std::collections::{BTreeMap, BTreeSet};
use std::net::Ipv4Addr;
use std::sync::Arc;

use jiff::Timestamp;
use k8s_openapi::api::core::v1::Pod;
use labkit_client::HostPort;
use labkit_sim::seed::{Rng, Seed};
use parking_lot::Mutex;
use tokio::sync::Notify;

use crate::health_check::HealthCheck;
use crate::host_ports::{self, PodPorts};
use crate::iptables::{TableName, Tables};
use crate::ipvs::{Ipvs, VirtualAddress, VirtualServer};
use crate::nftables::{self, Listed};
use crate::packet::Packet;
use crate::passage::{Hook, Origin, Outcome, Passage, RecentSources, Walk};
use crate::policy::{Direction, PodFacts, PolicySet, PolicyStep};

/// A handle to the kernel's state. Clones share it.
#[derive(Debug, Clone)]
pub struct Kernel {
    state: Arc<Mutex<State>>,
}

/// What kube-proxy writes, in any of its modes.
#[derive(Debug, Default)]
pub(crate) struct ProxyRules {
    pub iptables: Tables,
    pub nftables: Option<nftables::Table>,
    pub virtual_servers: BTreeMap<VirtualAddress, VirtualServer>,
    /// Addresses of the interface `kube-ipvs0`.
    pub bound: BTreeSet<Ipv4Addr>,
    /// The TCP node ports that the rules serve, each with the name of its service port.
    pub node_ports: BTreeMap<u16, String>,
}

#[derive(Debug, Clone)]
struct State {
    /// Address of the node.
    address: Ipv4Addr,
    rng: Rng,
    /// See [`Kernel::copy_selecting`].
    endpoint: Option<usize>,
    /// Notified when the node ports change.
    observer: Option<Arc<Notify>>,
    volatile: Volatile,
}

/// The state that a reboot loses.
#[derive(Debug, Clone, Default)]
struct Volatile {
    /// The rules of kube-proxy. Its virtual servers are in `ipvs`.
    proxy: Arc<ProxyRules>,
    /// The host ports of pods by the id of their sandbox.
    host_ports: BTreeMap<String, PodPorts>,
    /// kube-proxy's iptables with the rules for host ports, if there are any.
    with_host_ports: Option<Arc<Tables>>,
    ipvs: Ipvs,
    recent: RecentSources,
    policies: Arc<PolicySet>,
    /// The pod that last got each address of the node's range.
    pods: BTreeMap<Ipv4Addr, Arc<PodFacts>>,
    /// The ports that kube-proxy listens on.
    health_checks: BTreeMap<u16, HealthCheck>,
}

impl Kernel {
    /// Creates the state of a node without rules. `address` is the node's own address.
    pub fn new(seed: Seed, node: &str, address: Ipv4Addr) -> Kernel {
        let rng = seed.stream(&format!("netfilter/{node}"));
        let state = State { address, rng, endpoint: None, observer: None, volatile: Volatile::default() };
        Kernel { state: Arc::new(Mutex::new(state)) }
    }

    pub(crate) fn address(&self) -> Ipv4Addr {
        self.state.lock().address
    }

    /// Replaces the rules of kube-proxy at once. Those for host ports stay.
    pub(crate) fn restore(&self, mut rules: ProxyRules) {
        let mut state = self.state.lock();
        state.announce(&rules.node_ports);
        state.volatile.ipvs.configure(std::mem::take(&mut rules.virtual_servers));
        state.volatile.proxy = Arc::new(rules);
        state.volatile.add_host_ports();
    }

    /// Opens the host ports of a pod with this address. `sandbox` is the id of the pod's sandbox.
    pub fn open_host_ports(&self, sandbox: &str, address: Ipv4Addr, ports: BTreeSet<HostPort>) {
        if !ports.is_empty() {
            let volatile = &mut self.state.lock().volatile;
            volatile.host_ports.insert(sandbox.to_owned(), PodPorts { address, ports });
            volatile.add_host_ports();
        }
    }

    pub fn close_host_ports(&self, sandbox: &str) {
        let volatile = &mut self.state.lock().volatile;
        if volatile.host_ports.remove(sandbox).is_some() {
            volatile.add_host_ports();
        }
    }

    /// Notes the pod of a new sandbox, so that policies apply to its first packets.
    pub fn add_pod(&self, address: Ipv4Addr, pod: &Pod) {
        self.state.lock().volatile.pods.insert(address, Arc::new(PodFacts::of(pod)));
    }

    pub(crate) fn pod_at(&self, address: Ipv4Addr) -> Option<Arc<PodFacts>> {
        self.state.lock().volatile.pods.get(&address).cloned()
    }

    pub fn set_policies(&self, policies: PolicySet) {
        self.state.lock().volatile.policies = Arc::new(policies);
    }

    pub(crate) fn set_health_checks(&self, checks: BTreeMap<u16, HealthCheck>) {
        self.state.lock().volatile.health_checks = checks;
    }

    /// Returns the health check that kube-proxy serves on a port of the node.
    pub fn health_check(&self, port: u16) -> Option<HealthCheck> {
        self.state.lock().volatile.health_checks.get(&port).cloned()
    }

    /// Returns the TCP node ports that the rules serve, each with the name of its service port.
    pub fn node_ports(&self) -> BTreeMap<u16, String> {
        self.state.lock().volatile.proxy.node_ports.clone()
    }

    /// Notifies `observer` whenever the node ports change.
    pub fn observe_node_ports(&self, observer: Arc<Notify>) {
        self.state.lock().observer = Some(observer);
    }

    /// Forgets everything, as a reboot does.
    pub fn reset(&self) {
        let mut state = self.state.lock();
        state.announce(&BTreeMap::new());
        state.volatile = Volatile::default();
    }

    /// Returns what `iptables-save -t <table>` prints.
    pub fn save(&self, table: TableName) -> String {
        let volatile = &self.state.lock().volatile;
        volatile.with_host_ports.as_deref().unwrap_or(&volatile.proxy.iptables).save(table)
    }

    /// Returns what `ipvsadm -Ln` prints for all virtual servers or for one, or `None` if that one does not exist.
    pub fn list_ipvs(&self, only: Option<VirtualAddress>, now: Timestamp) -> Option<String> {
        self.state.lock().volatile.ipvs.list(only, now)
    }

    /// Returns the addresses of the interface `kube-ipvs0`.
    pub fn ipvs_addresses(&self) -> BTreeSet<Ipv4Addr> {
        self.state.lock().volatile.proxy.bound.clone()
    }

    /// Returns what `nft list` prints for kube-proxy's table or a part of it, or `None` if that does not exist.
    pub fn list_nftables(&self, listed: Listed<'_>, now: Timestamp) -> Option<String> {
        let volatile = &self.state.lock().volatile;
        volatile.proxy.nftables.as_ref()?.list(listed, &volatile.recent, now)
    }

    /// Passes the first packet of a connection through the rules. The walk has steps only with `lists_rules`.
    pub fn pass(&self, packet: Packet, origin: Origin, now: Timestamp, lists_rules: bool) -> Walk {
        let State { address, rng, endpoint, volatile, .. } = &mut *self.state.lock();
        let Volatile { proxy, with_host_ports, ipvs, recent, .. } = volatile;
        let mut passage = Passage {
            packet,
            is_marked: false,
            has_new_destination: false,
            lists_rules,
            steps: Vec::new(),
            now,
            node: *address,
            bound: &proxy.bound,
            recent,
            rng,
            endpoint: *endpoint,
        };
        let iptables = with_host_ports.as_deref().unwrap_or(&proxy.iptables);
        let hooks = Hooks { iptables, nftables: proxy.nftables.as_ref() };
        let outcome = hooks.pass(ipvs, origin, &mut passage).err().unwrap_or(Outcome::Passed);
        Walk { steps: passage.steps, outcome, packet: passage.packet }
    }

    /// Returns the decision of the policies about a packet, or `None` if none selects the pod.
    pub fn decide(
        &self,
        packet: &Packet,
        direction: Direction,
        sender: Option<&PodFacts>,
    ) -> Option<PolicyStep> {
        let policies = self.state.lock().volatile.policies.clone();
        policies.decide(packet, direction, sender)
    }

    /// Returns a copy that predicts what this kernel will do with its next packets.
    pub fn copy(&self) -> Kernel {
        let state = self.state.lock().clone();
        Kernel { state: Arc::new(Mutex::new(state)) }
    }

    /// Returns a copy whose services select the endpoint with this number, regardless of earlier packets. A number
    /// past the last endpoint selects one of the others again.
    pub fn copy_selecting(&self, endpoint: usize) -> Kernel {
        let mut state = State { endpoint: Some(endpoint), ..self.state.lock().clone() };
        state.volatile.recent.clear();
        Kernel { state: Arc::new(Mutex::new(state)) }
    }
}

impl State {
    /// Notifies the observer if these node ports differ from the current ones.
    fn announce(&self, node_ports: &BTreeMap<u16, String>) {
        if let Some(observer) =
            self.observer.as_ref().filter(|_| *node_ports != self.volatile.proxy.node_ports)
        {
            observer.notify_one();
        }
    }
}

impl Volatile {
    fn add_host_ports(&mut self) {
        self.with_host_ports = (!self.host_ports.is_empty()).then(|| {
            let mut tables = self.proxy.iptables.clone();
            host_ports::add_rules(&mut tables.nat, &self.host_ports);
            Arc::new(tables)
        });
    }
}

/// The chains that the kernel calls for a packet. Counterpart: netfilter.
struct Hooks<'a> {
    iptables: &'a Tables,
    nftables: Option<&'a nftables::Table>,
}

impl Hooks<'_> {
    /// Calls the hooks in the kernel's order. The error is the outcome that stopped the packet.
    fn pass(&self, ipvs: &mut Ipvs, origin: Origin, passage: &mut Passage<'_>) -> Result<(), Outcome> {
        self.call(if origin == Origin::Host { Hook::Output } else { Hook::Prerouting }, passage)?;
        if passage.is_local(passage.packet.destination) {
            self.call(Hook::Input, passage)?;
            proceed(ipvs.schedule(passage))?;
        } else if origin == Origin::Interface {
            self.call(Hook::Forward, passage)?;
        }
        if passage.is_local(passage.packet.destination) {
            Ok(())
        } else {
            self.call(Hook::Postrouting, passage)
        }
    }

    fn call(&self, hook: Hook, passage: &mut Passage<'_>) -> Result<(), Outcome> {
        for table in [TableName::Nat, TableName::Filter] {
            proceed(self.iptables.walk(table, hook.chain(), passage))?;
        }
        proceed(self.nftables.map(|table| table.walk(hook, passage)))
    }
}

fn proceed(outcome: Option<Outcome>) -> Result<(), Outcome> {
    outcome.filter(|outcome| *outcome != Outcome::Passed).map_or(Ok(()), Err)
}
