//! `ss`: the sockets of the machine's own network. Those of pods are in other namespaces. Counterpart: iproute2.

use std::collections::BTreeMap;
use std::net::{Ipv4Addr, SocketAddrV4};

use labkit_sim::ComponentState;

use super::packets::{packet, port_name};
use super::ps::host_processes;
use super::{ProgramResult, failure};
use crate::kubelet_call::KUBELET_PORT;
use crate::machine::Machine;
use labkit_shell::{Call, OptionSpec, Options, PortKind};

const USAGE: &str = "Usage: ss [-alnptuH]";
const OPTIONS: &[OptionSpec] = &[
    ("a", "all", false),
    ("l", "listening", false),
    ("n", "numeric", false),
    ("p", "processes", false),
    ("t", "tcp", false),
    ("u", "udp", false),
    ("H", "no-header", false),
];
/// Linux keeps this many bytes of the name of a program.
const NAME_MAX: usize = 15;

struct Socket {
    is_tcp: bool,
    local: SocketAddrV4,
    /// `None` for a socket that listens.
    peer: Option<SocketAddrV4>,
    /// The name and the id of the process.
    process: Option<(String, u32)>,
}

pub(super) async fn run(machine: &Machine, call: &Call<'_>) -> ProgramResult {
    let (arguments, io) = (call.arguments(), &call.io);
    let Some(options) = Options::parse(OPTIONS, arguments).ok().filter(|options| options.operands.is_empty())
    else {
        return failure(255, format!("ss: unsupported arguments: {}\n{USAGE}", arguments.join(" ")));
    };
    let mut sockets = if options.has("l") || options.has("a") { listeners(machine) } else { Vec::new() };
    if !options.has("l") || options.has("a") {
        sockets.extend(connections(machine));
    }
    let has_both = options.has("t") == options.has("u");
    sockets.retain(|socket| has_both || socket.is_tcp == options.has("t"));
    let line = |[kind, state, received, sent, local, peer, process]: [&str; 7]| {
        let kind = if has_both { format!("{kind:<5} ") } else { String::new() };
        let process = if options.has("p") { process } else { "" };
        let line = format!("{kind}{state:<6} {received:<6} {sent:<6} {local:>21} {peer:>21} {process}");
        format!("{}\n", line.trim_end())
    };
    let end = |end: SocketAddrV4| {
        if options.has("n") { end.to_string() } else { format!("{}:{}", end.ip(), port_name(end.port())) }
    };
    let heads = ["Netid", "State", "Recv-Q", "Send-Q", "Local Address:Port", "Peer Address:Port", "Process"];
    let mut text = if options.has("H") { String::new() } else { line(heads) };
    for Socket { is_tcp, local, peer, process } in sockets {
        let (kind, state, backlog) = match (is_tcp, peer) {
            (true, Some(_)) => ("tcp", "ESTAB", "0"),
            (true, None) => ("tcp", "LISTEN", "4096"),
            (false, _) => ("udp", "UNCONN", "0"),
        };
        let process = process.map(|(name, id)| format!("users:((\"{name:.NAME_MAX$}\",pid={id}))"));
        let peer = peer.map_or("0.0.0.0:*".to_owned(), end);
        text.push_str(&line([kind, state, "0", backlog, &end(local), &peer, &process.unwrap_or_default()]));
    }
    io.stdout.write(text).await?;
    Ok(0)
}

/// Returns the ports of the kubelet and of the running containers on the machine's network.
fn listeners(machine: &Machine) -> Vec<Socket> {
    let any = Ipv4Addr::UNSPECIFIED;
    let mut sockets = Vec::new();
    let mut add = |is_tcp, (address, port), name: &str, id| {
        let (local, process) = (SocketAddrV4::new(address, port), Some((name.to_owned(), id)));
        sockets.push(Socket { is_tcp, local, peer: None, process });
    };
    if machine.has_kubelet() {
        add(true, (any, KUBELET_PORT), "kubelet", machine.inner.journal.kubelet_id());
    }
    let (now, state) = (machine.world().clock().now(), machine.locked());
    for (container, _) in state.pods.values().filter(|pod| pod.id.host_network).flat_map(|pod| pod.running())
    {
        let command = container.command_line();
        let name = command.split(' ').next().and_then(|path| path.rsplit('/').next()).unwrap_or_default();
        for port in container.listeners(now).map(|listener| listener.port) {
            let address = if let PortKind::Component(address) = port.kind { address } else { any };
            add(port.kind != PortKind::Udp, (address, port.number), name, container.host_id);
        }
    }
    sockets.sort_by_key(|socket| (socket.is_tcp, socket.local.port()));
    sockets
}

/// Returns the connections between running components that have a message in the trace.
fn connections(machine: &Machine) -> Vec<Socket> {
    let world = machine.world();
    let runs =
        |name: &str| world.find(name).is_some_and(|component| component.state() != ComponentState::Killed);
    let records = world.trace().records();
    let mut links = BTreeMap::new();
    for record in &records {
        links.insert((&record.from, &record.to, record.payload.kind().ends_with("Response")), record);
    }
    let mut found = BTreeMap::new();
    for record in links.into_values().filter(|record| runs(&record.from) && runs(&record.to)) {
        let Some(packet) = packet(machine, record) else { continue };
        let Some([sender, receiver]) = packet.programs else { continue };
        if packet.is_outgoing {
            found.insert((packet.source, packet.destination), sender);
        }
        if !packet.is_outgoing || packet.interface == "lo" {
            found.insert((packet.destination, packet.source), receiver);
        }
    }
    let processes = host_processes(machine);
    let process = |name: &str| {
        let is_it =
            |command: &str| command.split(' ').next().and_then(|path| path.rsplit('/').next()) == Some(name);
        processes.iter().find(|process| is_it(&process.command)).map(|process| (name.to_owned(), process.id))
    };
    let socket = |((local, peer), program)| Socket {
        is_tcp: true,
        local,
        peer: Some(peer),
        process: process(program),
    };
    found.into_iter().map(socket).collect()
}
