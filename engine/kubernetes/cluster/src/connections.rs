//! Carries the messages of containers to their destinations: through the rules of the nodes, and over the simulated
//! links between them.

use std::net::Ipv4Addr;
use std::sync::Arc;
use std::time::Duration;

use futures::StreamExt;
use futures::stream::FuturesUnordered;
use labkit_client::{Body, RemoteAddress};
use labkit_gaps::Gap;
use labkit_network::route::End;
use labkit_network::{
    ConnectError, Kernel, Message, Packet, Place, Protocol, Reply, Route, Sender, Topology, parse_range,
    route,
};
use labkit_sim::{Component, ComponentState, Payload, World, caused_by};
use labkit_text::text;
use serde_json::{Value, json};
use tokio::sync::oneshot;
use tower::ServiceExt;

use crate::calls::Call;
use crate::cluster::Inner;
use crate::control_plane::processes::{listener, send_to_node};
use crate::layout::{API_SERVER_PORT, node_range, pod_range};
use crate::target::Target;

/// The ports of sshd and etcd, and the health checks of etcd and the kubelet.
const MISSING_PORTS: [u16; 5] = [22, 2379, 2380, 2381, 10248];
/// Number of times that Linux sends the first packet of a TCP connection (`tcp_syn_retries` + 1). It doubles the wait
/// after each one, from one second on.
const TCP_ATTEMPTS: u32 = 7;
/// Time until Linux reports that an address on the local network is unreachable.
const ARP_TIMEOUT: Duration = Duration::from_secs(3);

/// A message of a container in the trace.
#[derive(Debug)]
struct PodMessage {
    kind: &'static str,
    fields: Value,
}

impl Payload for PodMessage {
    fn kind(&self) -> &str {
        self.kind
    }

    fn fields(&self) -> Value {
        self.fields.clone()
    }
}

impl PodMessage {
    fn new(message: &Message, packet: &Packet) -> PodMessage {
        let Packet { source, destination, port, .. } = packet;
        let to = format!("{destination}:{port}");
        let (kind, fields) = match message {
            Message::Connect | Message::Text(_) => ("Connect", json!({"source": source, "destination": to})),
            Message::Datagram(_) => ("Datagram", json!({"source": source, "destination": to})),
            Message::Http { request, .. } => {
                let target = format!("http://{to}{}", request.uri());
                ("HTTP", json!({"method": request.method().as_str(), "target": target, "source": source}))
            }
            Message::Dns(question) => {
                let record_type = question.record_type.to_string();
                (
                    "DNS",
                    json!({"name": question.name, "type": record_type, "source": source, "destination": to}),
                )
            }
            Message::Ping => ("Ping", json!({"source": source, "destination": destination})),
        };
        PodMessage { kind, fields }
    }
}

impl Topology for Inner {
    fn locate(&self, address: Ipv4Addr) -> Place {
        for (name, machine) in &self.machines {
            if machine.config().internal_ip == address {
                return Place::Node(name.clone());
            }
            if machine.has_pod_at(address) {
                return Place::Pod(name.clone());
            }
        }
        let contains = |range: &&str| parse_range(range).is_some_and(|range| range.contains(&address));
        match self.api_server_at(address) {
            Some(_) => Place::ApiServer,
            None if [node_range(&self.spec), pod_range(&self.spec)].iter().any(contains) => Place::Unused,
            None => Place::Outside,
        }
    }

    fn kernel(&self, node: &str) -> Option<Kernel> {
        let component = self.world.find(&Target::Node(node.to_owned()).component())?;
        let is_on = component.state() != ComponentState::Killed;
        is_on.then(|| self.machines.get(node).map(|machine| machine.kernel().clone()))?
    }

    fn has_route(&self, node: &str) -> bool {
        self.cloud.as_ref().is_none_or(|cloud| cloud.state().routes.contains_key(node))
    }
}

impl Inner {
    /// Returns the index of the API server with this address: 10.0.0.1 is the first one.
    pub(crate) fn api_server_at(&self, address: Ipv4Addr) -> Option<u8> {
        let replicas = self.spec.api_server.as_ref()?.replicas;
        (0..replicas).find(|index| Ipv4Addr::new(10, 0, 0, 1 + index) == address)
    }

    pub(crate) fn machine_at(&self, address: Ipv4Addr) -> Option<&labkit_node::Machine> {
        self.machines.values().find(|machine| machine.config().internal_ip == address)
    }

    pub(crate) fn is_for_api_server(&self, packet: &Packet) -> bool {
        packet.port == API_SERVER_PORT && self.api_server_at(packet.destination).is_some()
    }

    /// Sends a message and returns the reply.
    pub(crate) async fn carry(
        self: Arc<Inner>,
        sender: Sender,
        address: Ipv4Addr,
        port: u16,
        message: Message,
    ) -> Result<Reply, ConnectError> {
        let packet =
            Packet { protocol: message.protocol(), source: sender.address, destination: address, port };
        let call = self.begin_call(&sender, packet, &message);
        let reply = self.carry_along(&call.route, message).await;
        self.calls.note(call.ended(reply.as_ref().map_err(|error| *error)));
        reply
    }

    /// Routes a packet. The call is noted at once, because the sender may give up before it ends.
    fn begin_call(&self, sender: &Sender, packet: Packet, message: &Message) -> Call {
        let clock = self.world.clock();
        let call =
            Call::new(clock.elapsed(), sender, packet, message, &route(self, sender, packet, clock.now()));
        self.calls.note(call.clone());
        call
    }

    async fn carry_along(self: &Arc<Inner>, way: &Route, message: Message) -> Result<Reply, ConnectError> {
        let protocol = message.protocol();
        let (place, packet, path) = self.find_receiver(way).await?;
        let (Some(first), Some(last)) = (path.first(), path.last()) else {
            return Err(ConnectError::NoRoute);
        };
        let record = self.world.trace().record(first, last, PodMessage::new(&message, &packet));
        round_trip(&self.world, &path, protocol).await?;
        let receiver = self.world.find(last).ok_or(ConnectError::NoRoute)?;
        let inner = self.clone();
        let there = caused_by(Some(record), async move { inner.deliver(&place, &packet, message).await });
        let ttl = 64 - u8::try_from(path.len()).unwrap_or_default();
        match run_in(&receiver, there).await {
            Some(Ok(Reply::Pong { .. })) => Ok(Reply::Pong { ttl }),
            Some(reply) => reply,
            // The machine lost its power before it could answer.
            None => Err(lost(protocol).await),
        }
    }

    /// Opens a TCP connection to an API server. Returns the server's index, and the client's address as the server sees
    /// it. All other destinations count as refusing.
    pub(crate) async fn connect_to_api_server(
        &self,
        sender: &Sender,
        destination: Ipv4Addr,
        port: u16,
    ) -> Result<(u8, Ipv4Addr), ConnectError> {
        // The rules of the node do not apply within a pod.
        if destination.is_loopback() && !sender.has_host_network {
            return Err(ConnectError::Refused);
        }
        let packet = Packet { protocol: Protocol::Tcp, source: sender.address, destination, port };
        let call = self.begin_call(sender, packet, &Message::Connect);
        let (_, packet, path) = self.find_receiver(&call.route).await?;
        round_trip(&self.world, &path, Protocol::Tcp).await?;
        let index = self.api_server_at(packet.destination).filter(|_| self.is_for_api_server(&packet));
        Ok((index.ok_or(ConnectError::Refused)?, packet.source))
    }

    /// Returns the place where a packet arrives, the packet as it arrives, and the components that it passes.
    async fn find_receiver(&self, way: &Route) -> Result<(Place, Packet, Vec<String>), ConnectError> {
        let protocol = way.packet.protocol;
        let mut path: Vec<String> =
            way.hops.iter().map(|hop| Target::Node(hop.node.clone()).component()).collect();
        let place = match way.end.clone() {
            // An API server on a node of the control plane has the node's address.
            End::Arrived(Place::Node(_)) if self.is_for_api_server(&way.packet) => Place::ApiServer,
            End::Arrived(place) => place,
            End::Refused => {
                return round_trip(&self.world, &path, protocol).await.and(Err(ConnectError::Refused));
            }
            End::NoRoute => {
                tokio::time::sleep(ARP_TIMEOUT).await;
                return Err(ConnectError::NoRoute);
            }
            End::Dropped | End::Lost => return Err(lost(protocol).await),
        };
        let packet = way.packet;
        if place == Place::ApiServer {
            let index = self.api_server_at(packet.destination).ok_or(ConnectError::NoRoute)?;
            path.push(Target::ApiServer(index).component());
        }
        Ok((place, packet, path))
    }

    /// Opens a TCP connection from this computer to a port of the first of these nodes whose rules let it through. Returns
    /// `None` if it does not reach a process.
    #[cfg(feature = "edge")]
    pub(crate) async fn open_connection(
        self: Arc<Inner>,
        nodes: Vec<String>,
        port: u16,
    ) -> Option<labkit_client::Pipe> {
        let (mut way, source) = (None, crate::layout::OUTSIDE_ADDRESS);
        for node in nodes {
            let destination = self.machines.get(&node)?.config().internal_ip;
            let packet = Packet { protocol: Protocol::Tcp, source, destination, port };
            let sender = Sender { node, address: source, has_host_network: false, pod: None };
            let tried = way.insert(route(&*self, &sender, packet, self.world.clock().now()));
            if matches!(tried.end, End::Arrived(_)) {
                break;
            }
        }
        let way = way?;
        let node = match way.end {
            End::Arrived(Place::Pod(node) | Place::Node(node)) => node,
            End::Dropped | End::Lost => {
                lost(Protocol::Tcp).await;
                return None;
            }
            _ => return None,
        };
        let path: Vec<String> =
            way.hops.iter().map(|hop| Target::Node(hop.node.clone()).component()).collect();
        round_trip(&self.world, &path, Protocol::Tcp).await.ok()?;
        let (machine, receiver) = (self.machines.get(&node)?.clone(), self.world.find(path.last()?)?);
        let packet = way.packet;
        run_in(&receiver, async move { machine.open_connection(packet) }).await?
    }

    /// Delivers a message to the place where its packet arrives.
    pub(crate) async fn deliver(
        &self,
        place: &Place,
        packet: &Packet,
        message: Message,
    ) -> Result<Reply, ConnectError> {
        match place {
            Place::Pod(node) | Place::Node(node) => {
                let machine = self.machines.get(node).ok_or(ConnectError::NoRoute)?;
                let is_for_node = matches!(place, Place::Node(_)) && packet.protocol == Protocol::Tcp;
                if is_for_node && listener(self, node, packet.destination, packet.port).is_some() {
                    return Box::pin(send_to_node(self, node, packet.destination, packet.port, message))
                        .await;
                }
                match is_for_node.then(|| machine.kernel().health_check(packet.port)).flatten() {
                    Some(check) => check.answer(&message),
                    None => {
                        let reply = machine.receive(packet, message).await;
                        if is_for_node && reply.is_err() && MISSING_PORTS.contains(&packet.port) {
                            Gap::Difference(text!(
                                "nothing listens on port {port} of a simulated node. A real one may answer",
                                port = packet.port
                            ))
                            .report();
                        }
                        reply
                    }
                }
            }
            _ => self.call_api_server(packet, message).await,
        }
    }

    async fn call_api_server(&self, packet: &Packet, message: Message) -> Result<Reply, ConnectError> {
        let index = self.api_server_at(packet.destination).ok_or(ConnectError::NoRoute)?;
        let transport = self.balancer.transport(index).filter(|_| packet.port == API_SERVER_PORT);
        match message {
            Message::Ping => Ok(Reply::Pong { ttl: 64 }),
            Message::Connect => transport.map(|_| Reply::Connected).ok_or(ConnectError::Refused),
            Message::Dns(_) | Message::Datagram(_) => Err(ConnectError::Refused),
            Message::Text(_) => transport.map_or(Err(ConnectError::Refused), |_| Err(ConnectError::Reset)),
            Message::Http { mut request, has_tls } => {
                request.extensions_mut().insert(RemoteAddress(packet.source.into()));
                let transport = transport.ok_or(ConnectError::Refused)?;
                if !has_tls {
                    let body = "Client sent an HTTP request to an HTTPS server.\n";
                    let response = http::Response::builder().status(400).body(body.into());
                    return Ok(Reply::Http(response.expect("the status is valid")));
                }
                let Ok(response) = transport.oneshot(request).await;
                let (parts, body) = response.into_parts();
                let body = match body.into_full() {
                    Body::Full(bytes) => bytes,
                    Body::Stream(mut chunks) => {
                        let mut bytes = Vec::new();
                        while let Some(chunk) = chunks.next().await {
                            bytes.extend_from_slice(&chunk.bytes);
                        }
                        bytes.into()
                    }
                    Body::Pieces(_) | Body::Upgraded(_) => return Err(ConnectError::Reset),
                };
                Ok(Reply::Http(http::Response::from_parts(parts, body)))
            }
        }
    }
}

/// Runs a future in a component. Returns `None` if the component ends before.
async fn run_in<T: Send + 'static>(
    component: &Component,
    future: impl Future<Output = T> + Send + 'static,
) -> Option<T> {
    let (answer, answered) = oneshot::channel();
    component.spawn(async move {
        let reply = future.await;
        let _ = answer.send(reply);
    });
    answered.await.ok()
}

/// Waits until a packet and its answer have passed all links. Only TCP packets are retransmitted.
async fn round_trip(world: &World, path: &[String], protocol: Protocol) -> Result<(), ConnectError> {
    if path.len() < 2 {
        return Ok(());
    }
    if protocol != Protocol::Tcp {
        return pass(world, path).await;
    }
    let mut attempts = FuturesUnordered::new();
    for attempt in 0..TCP_ATTEMPTS {
        attempts.push(pass(world, path));
        let wait = Duration::from_secs(1 << attempt);
        if let Ok(Some(passed)) = tokio::time::timeout(wait, attempts.next()).await {
            return passed;
        }
    }
    Err(ConnectError::TimedOut)
}

async fn pass(world: &World, path: &[String]) -> Result<(), ConnectError> {
    let there = path.windows(2).map(|link| (&link[0], &link[1]));
    let back = path.windows(2).rev().map(|link| (&link[1], &link[0]));
    for (from, to) in there.chain(back) {
        world.network().pass(from, to).await.map_err(|_| ConnectError::Refused)?;
    }
    Ok(())
}

/// Waits for an answer that never comes.
async fn lost(protocol: Protocol) -> ConnectError {
    if protocol != Protocol::Tcp {
        return std::future::pending().await;
    }
    tokio::time::sleep(Duration::from_secs((1 << TCP_ATTEMPTS) - 1)).await;
    ConnectError::TimedOut
}
