//! Responses of `agnhost` that depend on more than the request's path: it dials other hosts for a client, returns the
//! client's address, remembers values, and answers datagrams. Counterpart: `test/images/agnhost`.

use std::net::Ipv4Addr;
use std::time::Duration;

use bytes::Bytes;
use labkit_network::{Message, Packet, Reply};
use rand::Rng;
use serde_json::{Value, json};

use super::network::target;
use super::runtime::Container;
use super::{Machine, other_paths};
use crate::config::CLIENT_PORTS;
use labkit_images::catalogue::OtherPaths;
use labkit_images::query::query_value;

/// Maximum number of requests that one request to `/dial` can cause.
const TRIES_MAX: u32 = 100;
/// How long `/dial` waits for a response.
const RESPONSE_MAX: Duration = Duration::from_secs(5);
/// How often a replica of the guestbook tries to register, once a second.
const REGISTER_TRIES: u32 = 15;
/// Maximum number of values and of replicas of a guestbook, and of sources of `nettest`.
const ENTRIES_MAX: usize = 1000;

/// Extension of a request that came over the pod network.
#[derive(Debug, Clone, Copy)]
pub(super) struct ClientAddress(pub Ipv4Addr);

impl Machine {
    /// Answers `echoserver`, the subcommands `porter`, `nettest` and `guestbook`, and `/dial` and `/clientip` of `netexec`. Returns
    /// `None` for all other requests.
    pub(crate) async fn answer_client(
        &self,
        address: Ipv4Addr,
        port: u16,
        request: &http::Request<Bytes>,
    ) -> Option<(u16, String)> {
        let (uri, client) = (request.uri(), request.extensions().get::<ClientAddress>().copied());
        match self.find_service(address, port, |service, _| service.other_paths)? {
            OtherPaths::Porter { in_json } => {
                let (uid, id) = self.container_at(address, port)?;
                let porter = other_paths::Request { machine: self, uid, id, port, path: "", query: "" };
                return Some((200, porter.porter(request.method().as_str(), in_json)));
            }
            OtherPaths::Echo => return self.echo(&self.container_at(address, port)?, client?.0, request),
            OtherPaths::Nettest => return self.nettest(&self.container_at(address, port)?, request),
            OtherPaths::Guestbook { backend_port } => {
                return Box::pin(self.guestbook(&self.container_at(address, port)?, uri, backend_port)).await;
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

    fn echo(
        &self,
        (uid, id): &(String, String),
        client: Ipv4Addr,
        request: &http::Request<Bytes>,
    ) -> Option<(u16, String)> {
        let host = self.locked().container(uid, id)?.host_name().to_owned();
        let (method, path, query) =
            (request.method(), target(request), request.uri().query().unwrap_or_default());
        let header =
            |(name, value): (_, &http::HeaderValue)| format!("\t{name}={}\n", text(value.as_bytes()));
        let headers: String = request.headers().iter().map(header).collect();
        let body = if request.body().is_empty() {
            "\t-no body in request-".to_owned()
        } else {
            text(request.body())
        };
        let page = format!(
            "\n\nHostname: {host}\n\nRequest Information:\n\tclient_address={client}\n\tmethod={method}\n\treal path={path}\n\
             \tquery={query}\n\nRequest Headers:\n{headers}\nRequest Body:\n{body}\n\n"
        );
        Some((200, page))
    }

    /// `/write` counts a request by its source, and `/read` returns the counts. The server does not contact others.
    fn nettest(&self, (uid, id): &(String, String), request: &http::Request<Bytes>) -> Option<(u16, String)> {
        let mut state = self.locked();
        let container = state.container(uid, id)?;
        let mut answer = json!({"Hostname": container.host_name()});
        match request.uri().path() {
            "/read" => answer["Received"] = container.server_state.clone(),
            "/write" => {
                let body: Value = serde_json::from_slice(request.body()).unwrap_or_default();
                if let Some(source) = body["Source"].as_str().filter(|_| !is_full(&container.server_state)) {
                    let count = &mut container.server_state[source];
                    *count = json!(count.as_u64().unwrap_or_default() + 1);
                }
            }
            _ => return None,
        }
        Some((200, answer.to_string()))
    }

    /// A front end sends writes to the primary and reads to a replica. The primary sends each write to its replicas.
    async fn guestbook(
        &self,
        (uid, id): &(String, String),
        uri: &http::Uri,
        port: u16,
    ) -> Option<(u16, String)> {
        let query = uri.query().unwrap_or_default();
        let [command, key, value, host] =
            ["cmd", "key", "value", "host"].map(|name| query_value(query, name));
        let others = query.split('&').filter(|pair| !pair.starts_with("cmd="));
        let replicated = others.chain(["cmd=replicate"]).collect::<Vec<_>>().join("&");
        let (answer, requests) = {
            let mut state = self.locked();
            let own = &mut state.container(uid, id)?.server_state;
            match (uri.path(), command.as_str()) {
                ("/set" | "/register", _) if is_full(&own["data"]) || is_full(&own["replicas"]) => {
                    return Some((507, "the guestbook is full\n".to_owned()));
                }
                ("/guestbook", "get") => (Value::Null, vec![format!("agnhost-replica:{port}/get?{query}")]),
                ("/guestbook", "set") | ("/set", _) if key.is_empty() => {
                    return Some((400, "cannot set with empty key.\n".to_owned()));
                }
                ("/guestbook", "set") => (Value::Null, vec![format!("agnhost-primary:{port}/set?{query}")]),
                ("/guestbook", other) => return Some((400, format!("unsupported cmd: '{other}'\n"))),
                ("/get", _) if !key.is_empty() => {
                    (json!({"data": own["data"][&key].as_str().unwrap_or("")}), Vec::new())
                }
                ("/get" | "/register", _) => {
                    if !host.is_empty() {
                        own["replicas"][&host] = Value::Null;
                    }
                    (json!({"data": own["data"].as_object().cloned().unwrap_or_default()}), Vec::new())
                }
                ("/set", _) => {
                    own["data"][&key] = json!(value);
                    let replicas = own["replicas"].as_object().into_iter().flat_map(|all| all.keys());
                    // A replicated write is not sent on, because servers may be replicas of each other.
                    let replicas = replicas.filter(|_| command != "replicate");
                    (
                        json!({"message": "Updated"}),
                        replicas.map(|host| format!("{host}:{port}/set?{replicated}")).collect(),
                    )
                }
                _ => return None,
            }
        };
        let mut response = String::new();
        for url in requests {
            match self.fetch(uid, id, &url).await {
                Ok(body) => response = body,
                Err(why) => return Some((417, format!("encountered error: {why}"))),
            }
        }
        Some((200, if answer.is_null() { response } else { answer.to_string() }))
    }

    /// Registers a replica of the guestbook, which receives the primary's data. Returns whether that succeeded.
    pub(super) async fn register_replica(&self, uid: &str, id: &str, primary: &str) -> bool {
        let Some(address) = self.pod(uid).address else { return false };
        for _ in 0..REGISTER_TRIES {
            let response = self.fetch(uid, id, &format!("{primary}/register?host={address}")).await;
            if let Some(Value::Object(mut response)) = response.ok().and_then(|text| text.parse().ok())
                && let Some(data) = response.remove("data").filter(Value::is_object)
                && let Some(container) = self.locked().container(uid, id)
            {
                container.server_state["data"] = data;
                return true;
            }
            tokio::time::sleep(Duration::from_secs(1)).await;
        }
        false
    }

    /// Sends a GET request from a container, with the container's name servers.
    async fn fetch(&self, uid: &str, id: &str, url: &str) -> Result<String, String> {
        let command = ["curl", "-sS", &format!("http://{url}")].map(str::to_owned);
        let (code, printed) = self.exec_sync((uid, id), &command, RESPONSE_MAX).await?;
        if code == 0 { Ok(printed) } else { Err(printed) }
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

fn is_full(entries: &Value) -> bool {
    entries.as_object().is_some_and(|entries| entries.len() >= ENTRIES_MAX)
}

fn text(bytes: &[u8]) -> String {
    String::from_utf8_lossy(bytes).into_owned()
}
