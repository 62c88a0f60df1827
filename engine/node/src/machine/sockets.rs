//! Connections from and to the machine's containers.

use std::net::Ipv4Addr;
use std::sync::Arc;

use futures::FutureExt;
use futures::future::BoxFuture;
use labkit_client::Body;
use labkit_network::{ConnectError, Kernel, Message, Packet, Reply, Sender};

use super::agnhost::ClientAddress;
use super::own_server::OwnServer;
use super::{Connection, Machine};
use labkit_shell::Sockets;

/// TTL of a packet that has passed no router.
const TTL: u8 = 64;

/// The sockets of a pod's containers, or of the machine itself.
struct MachineSockets {
    machine: Machine,
    uid: Option<String>,
}

impl Sockets for MachineSockets {
    fn send(
        &self,
        address: Ipv4Addr,
        port: u16,
        message: Message,
    ) -> BoxFuture<'static, Result<Reply, ConnectError>> {
        let (machine, sender) = (self.machine.clone(), self.sender());
        async move {
            let sender = sender.ok_or(ConnectError::NoRoute)?;
            // The rules of the node do not apply within a pod.
            if !sender.has_host_network && (address.is_loopback() || address == sender.address) {
                let packet = Packet {
                    protocol: message.protocol(),
                    source: sender.address,
                    destination: sender.address,
                    port,
                };
                return machine.receive(&packet, message).await;
            }
            let cluster = machine.inner.cluster_access.get().ok_or(ConnectError::NoRoute)?.clone();
            cluster.send(sender, address, port, message).await
        }
        .boxed()
    }

    fn kernel(&self) -> Option<Kernel> {
        self.sender().filter(|sender| sender.has_host_network).map(|_| self.machine.kernel().clone())
    }
}

impl MachineSockets {
    fn sender(&self) -> Option<Sender> {
        let config = self.machine.config();
        let of_machine =
            || Sender { node: config.name.clone(), address: config.internal_ip, has_host_network: true };
        self.uid.as_ref().map_or_else(|| Some(of_machine()), |uid| self.machine.sender(uid))
    }
}

impl Machine {
    pub(super) fn sockets(&self, uid: &str) -> Arc<dyn Sockets> {
        Arc::new(MachineSockets { machine: self.clone(), uid: Some(uid.to_owned()) })
    }

    /// Returns the sockets of the machine's own processes.
    pub(crate) fn host_sockets(&self) -> Arc<dyn Sockets> {
        Arc::new(MachineSockets { machine: self.clone(), uid: None })
    }

    /// Returns the state of the machine's kernel.
    pub fn kernel(&self) -> &Kernel {
        &self.inner.kernel
    }

    /// Returns the sender of a pod's packets, or `None` if the pod has no address.
    fn sender(&self, uid: &str) -> Option<Sender> {
        let state = self.locked();
        let pod = state.pods.get(uid)?;
        let node = self.inner.config.name.clone();
        Some(Sender { node, address: pod.address()?, has_host_network: pod.id.host_network })
    }

    /// Returns the sender of the packets of the pod `namespace/name`.
    pub fn sender_of(&self, namespace: &str, name: &str) -> Option<Sender> {
        let is_it = |pod: &super::runtime::Pod| {
            pod.id.key.namespace == namespace && pod.id.key.name == name && pod.address().is_some()
        };
        let uid = self.locked().pods.iter().find(|(_, pod)| is_it(pod))?.0.clone();
        self.sender(&uid)
    }

    /// Delivers a message to a port of this machine or one of its pods.
    pub fn receive<'a>(
        &'a self,
        packet: &'a Packet,
        message: Message,
    ) -> BoxFuture<'a, Result<Reply, ConnectError>> {
        Box::pin(async move {
            if self.is_for_kubelet(packet) {
                return self.receive_at_kubelet(message).await;
            }
            let Packet { source, destination: address, port, .. } = *packet;
            match message {
                Message::Ping => Ok(Reply::Pong { ttl: TTL }),
                Message::Connect => match self.dial(address, port) {
                    Connection::Open => Ok(Reply::Connected),
                    Connection::Refused => Err(ConnectError::Refused),
                },
                Message::Text(text) => {
                    self.answer_text(address, port, &text).map(Reply::Text).ok_or(ConnectError::Refused)
                }
                Message::Datagram(text) => match self.answer_datagram(packet, &text) {
                    Some(Some(answer)) => Ok(Reply::Text(answer)),
                    Some(None) => std::future::pending().await,
                    None => Err(ConnectError::Refused),
                },
                Message::Dns(question) => {
                    let Some(OwnServer::Dns(server)) = self.own_server_at(address, port) else {
                        return Err(ConnectError::Refused);
                    };
                    Ok(Reply::Dns(server.answer(self, &question, packet).await))
                }
                Message::Http { mut request, has_tls } => {
                    let (own_tls, is_open) = (self.has_tls_at(address, port), self.dial(address, port));
                    if is_open == Connection::Refused {
                        return Err(ConnectError::Refused);
                    }
                    if own_tls != has_tls {
                        return Err(ConnectError::Reset);
                    }
                    request.extensions_mut().insert(ClientAddress(source));
                    let response = self.http(address, port, request).await.ok_or(ConnectError::Reset)?;
                    let (parts, body) = response.into_parts();
                    match body.into_full() {
                        Body::Full(bytes) => Ok(Reply::Http(http::Response::from_parts(parts, bytes))),
                        _ => Err(ConnectError::Reset),
                    }
                }
            }
        })
    }
}
