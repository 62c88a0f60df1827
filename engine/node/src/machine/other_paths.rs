//! HTTP responses that the catalogue does not declare by their path, because they depend on the container.

use std::net::Ipv4Addr;

use bytes::Bytes;
use labkit_api::duration::parse_duration;
use serde_json::json;

use super::Machine;
use super::pages::{Directories, not_found};
use labkit_images::catalogue::{Exits, OtherPaths, TextDuration};
use labkit_images::query::query_value;

/// A container and the path and query of a request to it.
pub(super) struct Request<'a> {
    pub machine: &'a Machine,
    pub uid: String,
    pub id: String,
    pub port: u16,
    pub path: &'a str,
    pub query: &'a str,
}

impl Machine {
    /// Responds to a request for a path that the service does not declare. Returns `None` if no service listens there.
    pub(super) fn other_path(
        &self,
        address: Ipv4Addr,
        port: u16,
        kind: OtherPaths,
        (path, query): (&str, &str),
    ) -> Option<(u16, String)> {
        let (uid, id) = self.container_at(address, port)?;
        let request = Request { machine: self, uid, id, port, path, query };
        Some(match kind {
            OtherPaths::AdmissionWebhooks | OtherPaths::ConversionWebhook if path == "/readyz" => {
                (200, "ok".to_owned())
            }
            OtherPaths::NotFound
            | OtherPaths::Nettest
            | OtherPaths::Guestbook { .. }
            | OtherPaths::AdmissionWebhooks
            | OtherPaths::ConversionWebhook => not_found(),
            OtherPaths::Succeed | OtherPaths::Echo => (200, "ok\n".to_owned()),
            OtherPaths::HostName => (200, request.host_name()),
            OtherPaths::Files => self.page_below("", &request.uid, &request.id, path, Directories::Listed),
            OtherPaths::Netexec => request.netexec(),
            OtherPaths::Porter { in_json } => (200, request.porter("GET", in_json)),
        })
    }

    /// Answers a client that sends text without HTTP. Returns `None` if no service listens there.
    pub(super) fn answer_text(&self, address: Ipv4Addr, port: u16, text: &[u8]) -> Option<Bytes> {
        let kind = self.find_service(address, port, |service, _| service.other_paths)?;
        if kind == OtherPaths::HostName {
            let (uid, id) = self.container_at(address, port)?;
            let request = Request { machine: self, uid, id, port, path: "", query: "" };
            return Some((request.host_name() + "\n").into());
        }
        let bad_request = "HTTP/1.1 400 Bad Request\r\nConnection: close\r\n\r\n400 Bad Request";
        Some(if text.is_empty() { "" } else { bad_request }.into())
    }

    /// Returns uid and id of the container that listens on this TCP port.
    pub(super) fn container_at(&self, address: Ipv4Addr, port: u16) -> Option<(String, String)> {
        let now = self.world().clock().now();
        let state = self.locked();
        let mut pods = state.pods.iter().filter(|(_, pod)| pod.address() == Some(address));
        pods.find_map(|(uid, pod)| {
            let mut running = pod.running().map(|(container, _)| container);
            let found =
                running.find(|own| own.open_services(now).any(|(service, _)| service.port == port))?;
            Some((uid.clone(), found.id.clone()))
        })
    }
}

impl Request<'_> {
    fn host_name(&self) -> String {
        let mut state = self.machine.locked();
        state.container(&self.uid, &self.id).map(|own| own.host_name().to_owned()).unwrap_or_default()
    }

    /// Returns the variable that `agnhost porter` serves on this port.
    pub(super) fn porter(&self, method: &str, in_json: bool) -> String {
        let mut state = self.machine.locked();
        let environment = state.container(&self.uid, &self.id).map(|own| &own.settings.environment);
        let names =
            ["SERVE_PORT", "SERVE_TCP_PORT", "SERVE_TLS_PORT"].map(|kind| format!("{kind}_{}", self.port));
        let value = names.iter().find_map(|name| environment?.get(name).cloned()).unwrap_or_default();
        if in_json { json!({"Method": method, "Body": value}).to_string() } else { value }
    }

    /// Responds like `agnhost netexec`.
    fn netexec(&self) -> (u16, String) {
        let value = |name: &str| query_value(self.query, name);
        let now = self.machine.world().clock().now();
        let query = if self.query.is_empty() { String::new() } else { format!("?{}", self.query) };
        let line = format!("{} GET {}{query}", now.strftime("%Y/%m/%d %H:%M:%S"), self.path);
        self.machine.print(&self.uid, &self.id, &line);
        match self.path {
            "/hostname" | "/hostName" => (200, self.host_name()),
            "/healthz" => (200, String::new()),
            "/readyz" => (200, "ok".to_owned()),
            "/serverport" => (200, self.port.to_string()),
            "/echo" => match value("code").as_str() {
                "" => (200, value("msg")),
                code => match code.parse::<u16>().ok().filter(|code| (200..=999).contains(code)) {
                    Some(code) => (code, value("msg")),
                    None => (200, format!("argument 'code' must be an integer or empty, got {code:?}\n")),
                },
            },
            "/exit" => match exits(&value("wait"), &value("code")) {
                Ok(exits) => self.exit(exits),
                Err(why) => (200, why),
            },
            "/shutdown" => self.exit(Exits::default()),
            // Only a request that an API server or a probe sends gets here.
            "/clientip" | "/header" | "/redirect" | "/shell" | "/upload" => {
                (501, format!("agnhost: labkit does not simulate {}\n", self.path))
            }
            _ => (200, format!("NOW: {}", now.strftime("%Y-%m-%d %H:%M:%S%.f +0000 UTC"))),
        }
    }

    /// Lets the container's program exit.
    fn exit(&self, exits: Exits) -> (u16, String) {
        if let Some(container) = self.machine.locked().container(&self.uid, &self.id) {
            container.requested_exit.send_replace(Some(exits));
        }
        (200, String::new())
    }
}

fn exits(wait: &str, code: &str) -> Result<Exits, String> {
    let after = match wait {
        "" => TextDuration::default(),
        wait => TextDuration(parse_duration(wait).map_err(|_| {
            format!("argument 'wait' must be a valid golang duration or empty, got {wait:?}\n")
        })?),
    };
    let invalid = |_| format!("argument 'code' must be an integer [0-127] or empty, got {code:?}\n");
    let code = if code.is_empty() { 0 } else { code.parse().map_err(invalid)? };
    Ok(Exits { after, code })
}
