//! `agnhost guestbook`. A front end sends writes to the primary and reads to a replica. The primary sends each write to
//! its replicas.

use std::net::Ipv4Addr;
use std::sync::Arc;
use std::time::Duration;

use futures::future::BoxFuture;
use labkit_shell::{
    Call, CommandResult, Connection, Message, Port, ProcessContext, Program, Reply, ServeResult, page,
    preview_refusal, query_value,
};
use labkit_sim::effects;
use parking_lot::Mutex;
use serde_json::{Map, Value, json};

use super::{ENTRIES_MAX, Started, Subcommand, port};
use crate::web_server::{answer_http, not_found};

/// How often a replica tries to register, once a second.
const REGISTER_TRIES: u32 = 15;
const RESPONSE_MAX: Duration = Duration::from_secs(5);

struct Guestbook {
    address: Option<Ipv4Addr>,
    port: u16,
    /// The port of the other servers.
    backend_port: u16,
    /// The host of the primary, if this server is a replica.
    primary: Option<String>,
    state: Mutex<State>,
}

#[derive(Default)]
struct State {
    data: Map<String, Value>,
    replicas: Vec<String>,
}

pub(super) fn start(subcommand: &Subcommand<'_>) -> Started {
    let flags = subcommand.flags(&["http-port", "backend-port", "replicaof"])?;
    Ok(Arc::new(Guestbook {
        address: subcommand.launch.address,
        port: port(&flags, "http-port", 80)?,
        backend_port: port(&flags, "backend-port", 6379)?,
        primary: flags.value("replicaof").map(str::to_owned),
        state: Mutex::default(),
    }))
}

impl Program for Guestbook {
    fn run<'a>(&'a self, call: &'a Call<'a>) -> BoxFuture<'a, CommandResult> {
        Box::pin(async move {
            if let Some(primary) = &self.primary
                && !self.register(primary, call.context).await
            {
                call.context.log("Timed out while registering to primary.");
                return Ok(1);
            }
            std::future::pending().await
        })
    }

    fn ports(&self, _: Duration) -> Vec<Port> {
        vec![Port::tcp(self.port)]
    }

    fn serve<'a>(&'a self, message: Message, connection: Connection<'a>) -> BoxFuture<'a, ServeResult> {
        Box::pin(async move {
            match message {
                Message::Http { .. } if connection.context.is_preview => Ok(preview_refusal()),
                Message::Http { request, .. } => Ok(self.respond(request.uri(), connection.context).await),
                message => answer_http(message, |_| not_found()),
            }
        })
    }
}

impl Guestbook {
    /// Registers this replica, which receives the primary's data. Returns whether that succeeded.
    async fn register(&self, primary: &str, context: &ProcessContext) -> bool {
        let Some(address) = self.address else { return false };
        for _ in 0..REGISTER_TRIES {
            let response = self.fetch(context, primary, &format!("/register?host={address}")).await;
            let mut response: Map<String, Value> =
                serde_json::from_str(&response.unwrap_or_default()).unwrap_or_default();
            if let Some(Value::Object(data)) = response.remove("data") {
                self.state.lock().data = data;
                return true;
            }
            tokio::time::sleep(Duration::from_secs(1)).await;
        }
        false
    }

    async fn respond(&self, uri: &http::Uri, context: &ProcessContext) -> Reply {
        let query = uri.query().unwrap_or_default();
        let [command, key, value, host] = ["cmd", "key", "value", "host"].map(|name| query_value(uri, name));
        let (answer, hosts, target) = {
            let mut state = self.state.lock();
            match (uri.path(), command.as_str()) {
                ("/set" | "/register", _) if state.data.len().max(state.replicas.len()) >= ENTRIES_MAX => {
                    return page(507, "the guestbook is full\n");
                }
                ("/guestbook", "get") => (None, vec!["agnhost-replica".to_owned()], format!("/get?{query}")),
                ("/guestbook", "set") | ("/set", _) if key.is_empty() => {
                    return page(400, "cannot set with empty key.\n");
                }
                ("/guestbook", "set") => (None, vec!["agnhost-primary".to_owned()], format!("/set?{query}")),
                ("/guestbook", other) => return page(400, format!("unsupported cmd: '{other}'\n")),
                ("/get", _) if !key.is_empty() => {
                    let value = state.data.get(&key).and_then(Value::as_str).unwrap_or_default();
                    return page(200, json!({"data": value}).to_string());
                }
                ("/get" | "/register", _) => {
                    if !host.is_empty() && !state.replicas.contains(&host) {
                        state.replicas.push(host);
                    }
                    return page(200, json!({"data": state.data}).to_string());
                }
                ("/set", _) => {
                    effects::note_change();
                    state.data.insert(key, json!(value));
                    // A replicated write is not sent on, because servers may be replicas of each other.
                    let replicas = if command == "replicate" { Vec::new() } else { state.replicas.clone() };
                    let others = query.split('&').filter(|pair| !pair.starts_with("cmd="));
                    let query = others.chain(["cmd=replicate"]).collect::<Vec<_>>().join("&");
                    (Some(json!({"message": "Updated"}).to_string()), replicas, format!("/set?{query}"))
                }
                _ => return not_found(),
            }
        };
        let mut response = String::new();
        for host in hosts {
            match self.fetch(context, &host, &target).await {
                Ok(body) => response = body,
                Err(why) => return page(417, format!("encountered error: {why}")),
            }
        }
        page(200, answer.unwrap_or(response))
    }

    /// Sends a GET request to another server, with the container's name servers.
    async fn fetch(&self, context: &ProcessContext, host: &str, target: &str) -> Result<String, String> {
        let command =
            ["curl", "-sS", &format!("http://{host}:{}{target}", self.backend_port)].map(str::to_owned);
        let (code, printed) = context.runtime.exec(&command, RESPONSE_MAX).await?;
        if code == 0 { Ok(printed) } else { Err(printed) }
    }
}
