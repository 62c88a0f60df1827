//! `agnhost nettest`: `/write` counts a request by its source, and `/read` returns the counts. The server does not
//! contact others.

use labkit_shell::{Port, page};
use parking_lot::Mutex;
use serde_json::{Value, json};

use super::{ENTRIES_MAX, Started, Subcommand, port};
use crate::web_server::{not_found, web_server};

pub(super) fn start(subcommand: &Subcommand<'_>) -> Started {
    let port = port(&subcommand.flags(&["port"])?, "port", 8080)?;
    let received = Mutex::new(Value::Null);
    Ok(web_server(vec![Port::tcp(port)], move |request, connection| {
        let mut received = received.lock();
        let mut answer = json!({"Hostname": connection.context.host_name()});
        match request.uri().path() {
            "/read" => answer["Received"] = received.clone(),
            "/write" if connection.context.is_preview => {}
            "/write" => {
                let body: Value = serde_json::from_slice(request.body()).unwrap_or_default();
                let has_space = received.as_object().is_none_or(|sources| sources.len() < ENTRIES_MAX);
                if let Some(source) = body["Source"].as_str().filter(|_| has_space) {
                    let count = &mut received[source];
                    *count = json!(count.as_u64().unwrap_or_default() + 1);
                }
            }
            _ => return not_found(),
        }
        page(200, answer.to_string())
    }))
}
