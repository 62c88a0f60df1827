//! `kubectl port-forward`: forwards connections to local ports to a Pod. All of them share one WebSocket, in which each
//! has two SPDY streams: one for an error message, and the next one for data.

mod spdy;

use std::collections::BTreeMap;
use std::net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr};

use bytes::{Bytes, BytesMut};
use futures::StreamExt;
use futures::stream::{BoxStream, SelectAll, once, poll_fn};
use http::Method;
use labkit_api::json::Json;
use labkit_api::pod_phase::PodPhase;
use labkit_client::Pipe;
use parking_lot::Mutex;
use serde_json::Value;
use tokio::sync::mpsc;

use crate::command::{Command, Flag, Operands, run};
use crate::containers::{self, pod_running_timeout};
use crate::context::Kubectl;
use crate::error::{Result, error};
use crate::generate::parse_number;
use crate::selection::Selection;
use crate::server::resource;

pub(super) static COMMAND: Command = Command {
    name: "port-forward",
    summary: "Forward local ports to a Pod",
    usage: "(POD | TYPE/NAME) [LOCAL_PORT:]REMOTE_PORT...",
    examples: "kubectl port-forward service/web 8080:80",
    flags: &[&[
        Flag::slice("address", "The IP addresses to listen on.").default("localhost"),
        pod_running_timeout("1m0s"),
    ]],
    operands: Operands::Names("pods"),
    run: run!(port_forward),
    ..Command::DEFAULT
};

const PROTOCOL: &str = "SPDY/3.1+portforward.k8s.io";

#[derive(Clone, Copy)]
struct Ports {
    local: u16,
    remote: u16,
}

type Accepted = SelectAll<BoxStream<'static, (Ports, Pipe)>>;

/// The open connections by the number of their data stream.
type Connections = Mutex<BTreeMap<u32, mpsc::Sender<Bytes>>>;

async fn port_forward(kubectl: &Kubectl) -> Result {
    let Some((name, ports)) = kubectl.operands.split_at_checked(1).filter(|(_, ports)| !ports.is_empty())
    else {
        return Err(kubectl.usage_error("TYPE/NAME and list of ports are required for port-forward"));
    };
    containers::timeout(kubectl).map_err(|error| kubectl.usage_error(error))?;
    let object = containers::only_object(kubectl, Selection::named("pods", name)).await?;
    let pod = containers::pod_of(kubectl, &object).await?;
    let ports = ports.iter().map(|text| parse_ports(text, &object, &pod)).collect::<Result<Vec<_>>>()?;
    let pod = kubectl.get(resource::pods().path(pod.namespace(), Some(pod.name()))).json().await?;
    let phase = pod.phase();
    if phase != "Running" {
        return Err(error!("unable to forward port because pod is not running. Current status={phase}"));
    }
    let addresses = addresses(kubectl)?;
    let request = |method| kubectl.request(method, containers::path_of(&pod, "portforward"));
    let opened = containers::upgrade(request(Method::GET), request(Method::POST), PROTOCOL).await;
    let Pipe { sender, receiver } = opened.map_err(|error| error!("error upgrading connection: {error}"))?;
    let (accepted, connections) = (listen(kubectl, &addresses, &ports).await?, Connections::default());
    tokio::select! {
        biased;
        () = kubectl.host.interrupted() => return Ok(()),
        () = receive(kubectl, receiver, &connections) => {}
        _ = send(kubectl, sender, accepted, &connections) => {}
    }
    Err(error!("lost connection to pod"))
}

/// Parses `[LOCAL:]REMOTE`. The remote port is a number or a name, of the Service if `object` is one.
fn parse_ports(text: &str, object: &Value, pod: &Value) -> Result<Ports> {
    let (local, remote) = text.split_once(':').unwrap_or((text, text));
    let of_pod: Vec<&Value> =
        containers::all_containers(pod).flat_map(|container| container["ports"].items()).collect();
    let is_service = object["kind"] == "Service";
    let (owner, declared, field) = if is_service {
        (object, object["spec"]["ports"].items().iter().collect(), "port")
    } else {
        (pod, of_pod.clone(), "containerPort")
    };
    let named = |owner: &Value, ports: &[&Value], name: &str, field: &str| {
        let port = ports.iter().find(|port| port["name"] == name).map(|port| port[field].integer());
        let kind = if owner["kind"] == "Service" { "Service" } else { "Pod" };
        port.ok_or_else(|| error!("{kind} '{}' does not have a named port '{name}'", owner.name()))
    };
    let number = remote.parse().or_else(|_| named(owner, &declared, remote, field))?;
    let matching: Vec<&Value> = declared.into_iter().filter(|port| port[field] == number).collect();
    if !matching.is_empty() && matching.iter().all(|port| port["protocol"] == "UDP") {
        return Err(error!("UDP protocol is not supported for {remote}"));
    }
    let target = match matching.first().map(|port| &port["targetPort"]) {
        None if is_service => {
            return Err(error!("Service {} does not have a service port {number}", object.name()));
        }
        Some(Value::String(name)) if object["spec"]["clusterIP"] != "None" => {
            named(pod, &of_pod, name, "containerPort")?
        }
        Some(Value::Number(port)) if object["spec"]["clusterIP"] != "None" => port.as_i64().unwrap_or(number),
        _ => number,
    };
    let parse = |side: &str, text: &str| {
        parse_number("ParseUint", text).map_err(|why| error!("error parsing {side} port '{text}': {why}"))
    };
    let local = if local == remote { number.to_string() } else { local.to_owned() };
    let local = if local.is_empty() { 0 } else { parse("local", &local)? };
    match parse("remote", &target.to_string())? {
        0 => Err(error!("remote port must be > 0")),
        remote => Ok(Ports { local, remote }),
    }
}

fn addresses(kubectl: &Kubectl) -> Result<Vec<IpAddr>> {
    let mut addresses: Vec<IpAddr> = Vec::new();
    for text in kubectl.flags.strings("address") {
        match text.as_str() {
            "localhost" => addresses.extend([IpAddr::from(Ipv4Addr::LOCALHOST), Ipv6Addr::LOCALHOST.into()]),
            text => addresses.push(text.parse().map_err(|_| error!("{text} is not a valid IP"))?),
        }
    }
    Ok(addresses)
}

/// Opens each port on all addresses where that is possible. Fails if it can open none.
async fn listen(kubectl: &Kubectl, addresses: &[IpAddr], all_ports: &[Ports]) -> Result<Accepted> {
    let mut accepted = Accepted::new();
    for mut ports in all_ports.iter().copied() {
        let mut errors = Vec::new();
        for address in addresses {
            match kubectl.host.listen(*address, ports.local) {
                Ok(listener) => {
                    ports.local = listener.port;
                    let local = SocketAddr::new(*address, ports.local);
                    kubectl.println(format!("Forwarding from {local} -> {}", ports.remote)).await;
                    accepted.push(listener.connections.map(move |pipe| (ports, pipe)).boxed());
                }
                Err(why) => errors.push(format!("unable to create listener: Error {why}")),
            }
        }
        if errors.len() == addresses.len() {
            let why = format!("Listeners failed to create with the following errors: [{}]", errors.join(" "));
            kubectl.eprintln(format!("Unable to listen on port {}: {why}", ports.local)).await;
        }
    }
    if accepted.is_empty() {
        let ports: Vec<String> =
            all_ports.iter().map(|ports| format!("{{{} {}}}", ports.local, ports.remote)).collect();
        return Err(error!("unable to listen on any of the requested ports: [{}]", ports.join(" ")));
    }
    Ok(accepted)
}

/// Opens streams for new connections and sends their data, until the server has gone.
async fn send(
    kubectl: &Kubectl,
    server: mpsc::Sender<Bytes>,
    mut accepted: Accepted,
    connections: &Connections,
) -> Option<()> {
    let (mut frames, mut request) = (SelectAll::<BoxStream<'static, Bytes>>::new(), 0);
    loop {
        let (ports, Pipe { sender, mut receiver }) = tokio::select! {
            biased;
            Some(frame) = frames.next() => {
                server.send(frame).await.ok()?;
                continue;
            }
            connection = accepted.next() => connection?,
        };
        kubectl.println(format!("Handling connection for {}", ports.local)).await;
        let (error_stream, data_stream) = (4 * request + 1, 4 * request + 3);
        connections.lock().insert(data_stream, sender);
        for (stream, kind) in [(error_stream, "error"), (data_stream, "data")] {
            let headers = [
                ("streamtype", kind.to_owned()),
                ("port", ports.remote.to_string()),
                ("requestid", request.to_string()),
            ];
            server.send(spdy::open(stream, &headers)).await.ok()?;
        }
        server.send(spdy::close(error_stream)).await.ok()?;
        let data = poll_fn(move |context| receiver.poll_recv(context))
            .map(move |bytes| spdy::data(data_stream, &bytes));
        frames.push(data.chain(once(async move { spdy::close(data_stream) })).boxed());
        request += 1;
    }
}

/// Passes the server's data to the connections, until the server has gone or reports an error.
async fn receive(kubectl: &Kubectl, mut server: mpsc::Receiver<Bytes>, connections: &Connections) {
    let mut buffer = BytesMut::new();
    while let Some(message) = server.recv().await {
        buffer.extend_from_slice(&message);
        while let Some(spdy::Frame { stream, bytes, is_last }) = spdy::next(&mut buffer) {
            if stream % 4 == 1 && !bytes.is_empty() {
                let why = format!("an error occurred forwarding: {}", String::from_utf8_lossy(&bytes));
                return kubectl.log('E', "portforward.go", format!("\"Unhandled Error\" err={why:?}")).await;
            }
            let client = if is_last {
                connections.lock().remove(&stream)
            } else {
                connections.lock().get(&stream).cloned()
            };
            if let Some(client) = client.filter(|_| !bytes.is_empty()) {
                // The local client may have disconnected.
                let _ = client.send(bytes).await;
            }
        }
    }
}
