//! Responses of `agnhost` that depend on more than the request's path: it dials other hosts for a client, returns the
//! client's address, and answers datagrams. Counterpart: `test/images/agnhost/netexec`.

use std::net::Ipv4Addr;
use std::time::Duration;

use bytes::Bytes;
use labkit_network::{Message, Packet, Reply};
use rand::Rng;
use serde_json::json;

use super::runtime::Container;
use super::{Machine, other_paths};
use crate::catalogue::OtherPaths;
use crate::query::query_value;

/// Maximum number of requests that one request to `/dial` can cause.
const TRIES_MAX: u32 = 100;
/// How long `/dial` waits for a response.
const RESPONSE_MAX: Duration = Duration::from_secs(5);
/// Linux's range of ports for clients.
const CLIENT_PORTS: std::ops::RangeInclusive<u16> = 32768..=60999;

/// Extension of a request that came over the pod network.
#[derive(Debug, Clone, Copy)]
pub(super) struct ClientAddress(pub Ipv4Addr);

impl Machine {
    /// Answers `agnhost porter`, and `/dial` and `/clientip` of `agnhost netexec`. Returns `None` for all other requests.
    pub(super) async fn answer_client<T>(
        &self,
        address: Ipv4Addr,
        port: u16,
        request: &http::Request<T>,
    ) -> Option<(u16, String)> {
        let (uri, client) = (request.uri(), request.extensions().get::<ClientAddress>().copied());
        match self.find_service(address, port, |service, _| service.other_paths)? {
            OtherPaths::Porter { in_json } => {
                let (uid, id) = self.container_at(address, port)?;
                let porter = other_paths::Request { machine: self, uid, id, port, path: "", query: "" };
                return Some((200, porter.porter(request.method().as_str(), in_json)));
            }
            OtherPaths::Netexec if matches!(uri.path(), "/dial" | "/clientip") => {}
            _ => return None,
        }
        if uri.path() == "/clientip" {
            return Some((200, self.client_address(client?.0)));
        }
        let value = |name: &str| query_value(uri.query().unwrap_or_default(), name);
        let is_udp = match value("protocol").as_str() {
            "" | "http" => false,
            "udp" => true,
            other => return Some((501, format!("agnhost: labkit does not simulate /dial over {other}\n"))),
        };
        let (Ok(to), Ok(to_port)) = (value("host").parse::<Ipv4Addr>(), value("port").parse::<u16>()) else {
            return Some((400, "host and/or port param are invalid.\n".to_owned()));
        };
        let sockets = self.sockets(&self.container_at(address, port)?.0);
        let (mut responses, mut errors) = (Vec::new(), Vec::new());
        for _ in 0..value("tries").parse::<u32>().unwrap_or(1).min(TRIES_MAX) {
            let message = match is_udp {
                true => Message::Datagram(value("request").into()),
                false => {
                    let request =
                        http::Request::get(format!("/{}", value("request"))).body(Bytes::new()).ok()?;
                    Message::Http { request, has_tls: false }
                }
            };
            match tokio::time::timeout(RESPONSE_MAX, sockets.send(to, to_port, message)).await {
                Ok(Ok(Reply::Http(response))) => responses.push(text(response.body())),
                Ok(Ok(Reply::Text(reply))) => responses.push(text(&reply)),
                Ok(Ok(_)) => {}
                Ok(Err(error)) => errors.push(error.to_string()),
                Err(_) => errors.push("i/o timeout".to_owned()),
            }
        }
        let mut output = json!({});
        for (name, texts) in [("responses", responses), ("errors", errors)] {
            if !texts.is_empty() {
                output[name] = json!(texts);
            }
        }
        Some((200, output.to_string()))
    }

    /// Answers a datagram. Returns `None` if no server listens on the port, and `Some(None)` if it stays silent.
    pub(super) fn answer_datagram(&self, packet: &Packet, datagram: &[u8]) -> Option<Option<Bytes>> {
        let (host_name, server) = {
            let state = self.locked();
            let pods = state.pods.values().filter(|pod| pod.address() == Some(packet.destination));
            let mut running = pods.flat_map(|pod| pod.running()).map(|(container, _)| container);
            running.find_map(|own| {
                let server = own.program.image.udp.filter(|server| server.port == packet.port)?;
                Some((own.host_name().to_owned(), server))
            })?
        };
        let command = text(datagram).trim().to_lowercase();
        let answer = match command.as_str() {
            _ if !server.has_commands => Some(host_name),
            "hostname" => Some(host_name),
            "clientip" => Some(self.client_address(packet.source)),
            "serverport" => Some(packet.port.to_string()),
            command => command.strip_prefix("echo ").map(str::to_owned),
        };
        Some(answer.map(Bytes::from))
    }

    /// Returns a client's address with a random port.
    fn client_address(&self, client: Ipv4Addr) -> String {
        let component = self.locked().component.clone();
        format!("{client}:{}", component.random(|random| random.gen_range(CLIENT_PORTS)))
    }
}

impl Container {
    pub(super) fn host_name(&self) -> &str {
        self.settings.environment.get("HOSTNAME").map_or("", String::as_str)
    }
}

fn text(bytes: &[u8]) -> String {
    String::from_utf8_lossy(bytes).into_owned()
}
