//! Sends the requests of `reach` with curl, from the probe in a pod. A real Service chooses its endpoint by chance, so each
//! endpoint is also asked at its own address.

use std::net::{Ipv4Addr, SocketAddrV4};

use bytes::Bytes;
use http::header::HOST;
use k8s_openapi::api::core::v1::Service;
use k8s_openapi::api::discovery::v1::EndpointSlice;
use k8s_openapi::apimachinery::pkg::apis::meta::v1::ObjectMeta;
use labkit_cluster::network::{ConnectError, Message, Reply};
use labkit_cluster::node::PodContainer;
use labkit_cluster::{CallEnd, CommandOutput, PreviewError, Unreachable};
use labkit_run::cluster::{Exchange, Replies};

use super::Containers;
use crate::kinds::{folder_of, key_in};

const SERVICE_NAME: &str = "kubernetes.io/service-name";

const CONNECT_SECONDS: &str = "3";
const RESPONSE_SECONDS: &str = "8";

/// Exit codes of curl.
const UNKNOWN_HOST: i32 = 6;
const CANNOT_CONNECT: i32 = 7;
const TIMED_OUT: i32 = 28;

/// Where the requests to an address go.
struct Destination {
    address: SocketAddrV4,
    /// The ready endpoints of a Service. Any other address is its own endpoint.
    endpoints: Vec<SocketAddrV4>,
}

struct EndpointReply {
    endpoint: SocketAddrV4,
    reply: Result<Reply, Unreachable>,
}

impl Containers {
    /// Sends a message from a pod to a host and a port. For a Service, it returns one reply for each endpoint.
    pub async fn send(
        &self,
        from: &PodContainer,
        server: (String, u16),
        message: &Message,
    ) -> Result<Replies, PreviewError> {
        let (host, port) = server;
        let first = self.ask(from, &format!("{host}:{port}"), message).await?;
        let is_resolved = !matches!(first, Err(Unreachable::UnknownHost));
        let Destination { address, endpoints } = match self.destination(&from.pod.namespace, &host, port) {
            Some(destination) if is_resolved => destination,
            _ => return Ok(Replies { replies: vec![first], exchanges: Vec::new() }),
        };
        let mut results = Vec::new();
        if endpoints.len() > 1 {
            for &endpoint in &endpoints {
                let reply = self.ask(from, &endpoint.to_string(), message).await?;
                results.push(EndpointReply { endpoint, reply });
            }
        }
        // The way through the Service can fail although each endpoint works.
        let only_service_fails = first.is_err() && results.iter().all(|result| result.reply.is_ok());
        if results.is_empty() || only_service_fails {
            results =
                vec![EndpointReply { endpoint: endpoints.first().copied().unwrap_or(address), reply: first }];
        }
        let mut replies = Vec::new();
        let mut exchanges = Vec::new();
        for EndpointReply { endpoint, reply } in results {
            exchanges.push(Exchange {
                sent_to: address,
                routed_to: endpoint,
                asked: None,
                end: end_of(&reply),
            });
            replies.push(reply);
        }
        Ok(Replies { replies, exchanges })
    }

    /// Runs curl once. The outer error means that curl could not run, and the inner one that the server was not
    /// reached.
    async fn ask(
        &self,
        from: &PodContainer,
        address: &str,
        message: &Message,
    ) -> Result<Result<Reply, Unreachable>, PreviewError> {
        let output = self.exec_in_probe(from, &curl_command(address, message)).await?;
        Ok(reply_of(&output, message))
    }

    /// Looks up the address and the endpoints of a host.
    ///
    /// Returns `None` for a name that is not that of a Service.
    fn destination(&self, own_namespace: &str, host: &str, port: u16) -> Option<Destination> {
        let Some(service) = self.service_at(own_namespace, host) else {
            let address = SocketAddrV4::new(host.parse().ok()?, port);
            return Some(Destination { address, endpoints: vec![address] });
        };
        let spec = service.spec?;
        let named = spec.ports.iter().flatten().find(|candidate| candidate.port == i32::from(port));
        let cluster_ip = spec.cluster_ip?.parse::<Ipv4Addr>().ok();
        let mut endpoints = Vec::new();
        for slice in self.slices_of(&service.metadata) {
            // A headless Service does not translate ports.
            let target_port = match cluster_ip {
                Some(_) => named.and_then(|named| port_of(&slice, named.name.as_deref())),
                None => Some(port),
            };
            let Some(target_port) = target_port else { continue };
            endpoints.extend(ready_addresses(&slice).map(|address| SocketAddrV4::new(address, target_port)));
        }
        endpoints.sort();
        let address =
            cluster_ip.map(|address| SocketAddrV4::new(address, port)).or(endpoints.first().copied())?;
        Some(Destination { address, endpoints })
    }

    /// Returns the EndpointSlices of a Service.
    fn slices_of(&self, service: &ObjectMeta) -> Vec<EndpointSlice> {
        let folder = folder_of("discovery.k8s.io", "endpointslices");
        let in_namespace = self.mirror.with_prefix(&key_in(&folder, service.namespace.as_deref(), ""));
        let is_of_service = |slice: &EndpointSlice| {
            slice.metadata.labels.as_ref().and_then(|labels| labels.get(SERVICE_NAME))
                == service.name.as_ref()
        };
        in_namespace.iter().filter_map(|slice| slice.decode()).filter(is_of_service).collect()
    }

    /// Finds the Service with a cluster IP or a DNS name.
    fn service_at(&self, own_namespace: &str, host: &str) -> Option<Service> {
        let folder = folder_of("", "services");
        if host.parse::<Ipv4Addr>().is_ok() {
            let has_address = |service: &Service| {
                service.spec.as_ref().is_some_and(|spec| spec.cluster_ip.as_deref() == Some(host))
            };
            return self
                .mirror
                .with_prefix(&folder)
                .iter()
                .filter_map(|service| service.decode())
                .find(has_address);
        }
        let key = match host.split('.').collect::<Vec<_>>()[..] {
            [name] => key_in(&folder, Some(own_namespace), name),
            [name, namespace] | [name, namespace, "svc", ..] => key_in(&folder, Some(namespace), name),
            _ => return None,
        };
        self.mirror.get(&key)?.decode()
    }
}

fn port_of(slice: &EndpointSlice, name: Option<&str>) -> Option<u16> {
    let mut ports = slice.ports.iter().flatten();
    let named = ports.find(|port| port.name.as_deref().unwrap_or_default() == name.unwrap_or_default())?;
    named.port?.try_into().ok()
}

fn ready_addresses(slice: &EndpointSlice) -> impl Iterator<Item = Ipv4Addr> {
    let ready = slice.endpoints.iter().flatten().filter(|endpoint| {
        endpoint.conditions.as_ref().is_none_or(|conditions| conditions.ready != Some(false))
    });
    ready.filter_map(|endpoint| endpoint.addresses.first()?.parse().ok())
}

/// Returns the command that sends a message.
///
/// curl prints the body, and then the status code on a line of its own.
fn curl_command(address: &str, message: &Message) -> Vec<String> {
    let options = [
        "curl",
        "-sSk",
        "--connect-timeout",
        CONNECT_SECONDS,
        "-m",
        RESPONSE_SECONDS,
        "-w",
        "\\n%{http_code}",
    ];
    let mut command: Vec<String> = options.map(str::to_owned).into();
    let Message::Http { request, has_tls } = message else {
        command.push(format!("http://{address}/"));
        return command;
    };
    if let Some(host) = request.headers().get(HOST) {
        command.extend(["-H".to_owned(), format!("Host: {}", String::from_utf8_lossy(host.as_bytes()))]);
    }
    let scheme = if *has_tls { "https" } else { "http" };
    command.push(format!("{scheme}://{address}{}", request.uri()));
    command
}

/// Interprets the exit code and the output of curl.
fn reply_of(output: &CommandOutput, message: &Message) -> Result<Reply, Unreachable> {
    // curl has one code for all timeouts, and these words only for an open connection.
    let was_open = output.stderr.contains("Operation timed out after");
    match output.code {
        UNKNOWN_HOST => return Err(Unreachable::UnknownHost),
        CANNOT_CONNECT => return Err(Unreachable::Failed(ConnectError::Refused)),
        TIMED_OUT if !was_open => return Err(Unreachable::Blocked),
        _ if matches!(message, Message::Connect) => return Ok(Reply::Connected),
        TIMED_OUT => return Err(Unreachable::Failed(ConnectError::TimedOut)),
        _ => {}
    }
    let response = output.stdout.rsplit_once('\n').and_then(|(body, code)| {
        http::Response::builder().status(code).body(Bytes::from(body.to_owned())).ok()
    });
    response.map(Reply::Http).ok_or(Unreachable::Failed(ConnectError::Reset))
}

fn end_of(reply: &Result<Reply, Unreachable>) -> CallEnd {
    match reply {
        Ok(Reply::Http(response)) => CallEnd::Http(response.status().as_u16()),
        Ok(_) => CallEnd::Answered,
        Err(Unreachable::Failed(error)) => CallEnd::Failed(*error),
        Err(Unreachable::Blocked | Unreachable::UnknownHost) => CallEnd::Failed(ConnectError::TimedOut),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The messages are those of curl 7.88 and 8.
    #[test]
    fn a_timeout_is_a_dropped_connection_unless_it_was_open() {
        let reply = |code, stderr: &str| {
            let output = CommandOutput { code, stdout: "\n000".to_owned(), stderr: stderr.to_owned() };
            reply_of(&output, &Message::Connect).map(drop)
        };
        assert_eq!(
            reply(28, "curl: (28) Connection timed out after 3001 milliseconds"),
            Err(Unreachable::Blocked)
        );
        assert_eq!(
            reply(28, "curl: (28) Resolving timed out after 3000 milliseconds"),
            Err(Unreachable::Blocked)
        );
        assert_eq!(
            reply(28, "curl: (28) Operation timed out after 8002 milliseconds with 0 bytes received"),
            Ok(())
        );
        assert_eq!(reply(52, "curl: (52) Empty reply from server"), Ok(()));
    }
}
