//! What a pod calls, and the connections that fail.

use std::time::Duration;

use futures::future::BoxFuture;
use labkit_api::json::Json;
use labkit_api::pod_phase::PodPhase;
use labkit_cluster::network::route::End;
use labkit_cluster::network::{ConnectError, Message, Protocol, Reply};
use labkit_cluster::node::PodContainer;
use labkit_cluster::{Call, CallEnd, PreviewHost, Probe, Unreachable};
use labkit_text::text;

use super::container::containers_of;
use super::policies::denial;
use crate::Inquiry;
use crate::answer::{Chain, Link, chain, misfit, quote, some_of};
use crate::objects::Object;

/// How far back the calls of a pod that is ready count.
const RECENT: Duration = Duration::from_mins(5);
/// The most failed connections of a pod that labkit tries again.
const REPEATED_MAX: usize = 3;

/// The result of a request that labkit has sent from a pod to itself, so that no network policy is in the way.
pub(super) enum Answer {
    Refused,
    Response { code: u16, body: String, calls: Vec<Call> },
}

pub(super) fn has_failed(call: &Call) -> bool {
    !matches!(call.route.end, End::Arrived(_))
        || matches!(call.end, CallEnd::Failed(_) | CallEnd::Http(500..))
}

impl Inquiry<'_> {
    /// Explains what a pod needs and does not get. `tried` has the calls of a request that labkit has tried.
    pub(super) fn dependencies<'a>(
        &'a self,
        pod: &'a Object,
        tried: &'a [Call],
    ) -> BoxFuture<'a, Option<Chain>> {
        Box::pin(async move {
            let is_outgoing = |call: &&Call| {
                call.sender.pod.as_deref() == Some(pod.uid()) && call.sent.destination != call.sender.address
            };
            let tried: Vec<Call> = tried.iter().filter(is_outgoing).cloned().collect();
            if let Some(chain) = self.failed_call(pod, &tried).await {
                return Some(chain);
            }
            let since = if pod.is("Ready") { self.now().saturating_sub(RECENT) } else { Duration::ZERO };
            let mut calls = self.cluster.calls_of(pod.uid());
            calls.retain(|call| call.at >= since);
            let failing = self.still_failing(pod, &calls).await;
            self.failed_call(pod, &failing).await.or_else(|| self.forbidden(pod, since, &calls))
        })
    }

    /// Repeats the failed calls of a pod that runs, because their cause may be gone.
    async fn still_failing(&self, pod: &Object, calls: &[Call]) -> Vec<Call> {
        if let Some((host, _)) = self.unresolved(pod, calls) {
            let Some(probe) = self.connect(pod, &host, 1).await else { return calls.to_vec() };
            if self.unresolved(pod, &probe.calls).is_some() {
                return probe.calls;
            }
        }
        let failures = calls.iter().rev().filter(|call| call.question().is_none() && has_failed(call));
        for call in failures.take(REPEATED_MAX).collect::<Vec<_>>() {
            if matches!(call.end, CallEnd::Http(_)) || call.sent.protocol == Protocol::Icmp {
                return vec![call.clone()];
            }
            let Some(probe) = self.connect(pod, &call.sent.destination.to_string(), call.sent.port).await
            else {
                return vec![call.clone()];
            };
            // A pod's address that is no longer in use says nothing about the present.
            let is_outdated =
                call.route.end == End::NoRoute && call.sent == call.route.packet && pod.is("Ready");
            if !is_outdated && probe.calls.iter().any(has_failed) {
                return probe.calls;
            }
        }
        Vec::new()
    }

    /// Explains a failure among the calls that a pod has made.
    async fn failed_call(&self, pod: &Object, calls: &[Call]) -> Option<Chain> {
        if let Some(ping) = last_failure(calls).filter(|call| call.sent.protocol == Protocol::Icmp) {
            let id = &pod.id;
            let address = ping.sent.destination;
            let link = id.link(text!("The {id} pings {address}, and gets no answer.")).open();
            let service =
                self.callee(ping).filter(|callee| callee.id.kind == "Service").map(|service| &service.id);
            let remark = service.map(|id| {
                id.link(text!("That is the {id}, which forwards only its ports, and so no ping.")).open()
            });
            return Some(chain(link, remark));
        }
        let rest = self.failure_in(pod, calls).await?;
        if self.unresolved(pod, calls).is_some() {
            return Some(rest);
        }
        let call = last_failure(calls)?;
        let other = match self.callee(call) {
            Some(callee) => callee.id.to_string(),
            None => call.sent.destination.to_string(),
        };
        let id = &pod.id;
        let port = call.sent.port;
        Some(chain(id.link(text!("The {id} calls {other} on port {port}, and that fails.")).open(), rest))
    }

    /// Explains a name that did not resolve, or else the last connection that failed.
    pub(super) fn failure_in<'a>(
        &'a self,
        pod: &'a Object,
        calls: &'a [Call],
    ) -> BoxFuture<'a, Option<Chain>> {
        Box::pin(async move {
            match self.unresolved(pod, calls) {
                Some((host, query)) => Some(self.name(pod, &host, query).await),
                None => self.obstacle(pod, last_failure(calls)?).await,
            }
        })
    }

    /// Returns the Service or the pod that has the address of a call.
    fn callee(&self, call: &Call) -> Option<&Object> {
        let address = call.sent.destination.to_string();
        let services = self.objects.list("Service", "");
        let service = services.into_iter().find(|service| service["spec"]["clusterIP"] == address);
        let has_address = |pod: &&Object| {
            pod["status"]["podIP"] == address && pod["spec"]["hostNetwork"] != true && !pod.has_ended()
        };
        service.or_else(|| self.objects.list("Pod", "").into_iter().find(has_address))
    }

    /// Returns what is in the way of a call. The chain is empty if labkit does not know, and missing if the error is over.
    pub(super) async fn obstacle(&self, pod: &Object, call: &Call) -> Option<Chain> {
        let callee = self.callee(call);
        if let Some(service) = callee.filter(|callee| callee.id.kind == "Service") {
            return self.obstacle_of_service(pod, call, service).await;
        }
        if let Some(step) = denial(call) {
            return Some(self.policy(pod, step, call));
        }
        let Some(callee) = callee else { return Some(unknown_address(pod, call)) };
        let id = &callee.id;
        if let CallEnd::Http(code) = call.end
            && self.visit(format!("{} {code}", id.key))
        {
            let container = containers_of(callee).last()?;
            return Some(self.program(container, text!("The {id} answers with {code}."), &[]).await);
        }
        if let Some(chain) = self.object(callee).await {
            return Some(chain);
        }
        let port = call.sent.port;
        let closed =
            id.link(text!("Nothing listens on port {port} in the {id}.")).and_maybe(self.listens_on(callee));
        Some(if call.end == CallEnd::Failed(ConnectError::Refused) { vec![closed] } else { Vec::new() })
    }

    async fn obstacle_of_service(&self, pod: &Object, call: &Call, service: &Object) -> Option<Chain> {
        let target = &service.id;
        let port = call.sent.port;
        if service["spec"]["ports"].items().iter().all(|offered| offered["port"] != port) {
            let lack = no_such_port(service, &port.to_string());
            return Some(match self.source_of_address(pod, &format!("{}:{port}", target.name)) {
                Some(source) => misfit(lack, source),
                None => vec![lack],
            });
        }
        if let Some(step) = denial(call) {
            // A policy also drops a call that the Service forwards to the wrong port.
            let chain = self.service(service, "/").await;
            let chain =
                chain.filter(|chain| chain.last().is_some_and(|last| last.subject == target.reference()));
            return chain.or_else(|| Some(self.policy(pod, step, call)));
        }
        let node = &call.sender.node;
        if service["spec"]["internalTrafficPolicy"] == "Local" && call.route.end == End::Dropped {
            let text = text!(
                "The {target} has the internalTrafficPolicy Local, and no ready pod on {node}, where the call begins."
            );
            return Some(vec![target.setting("internalTrafficPolicy", text)]);
        }
        if let (CallEnd::Http(_), Some(path)) = (call.end, &call.asked) {
            return self.service(service, path).await;
        }
        if let Some(chain) = self.kube_proxy(node).await {
            return Some(chain);
        }
        self.service(service, "/").await.or_else(|| other_protocol(service, call))
    }

    /// Opens a connection from a copy of a pod. Returns `None` if none of its containers runs.
    pub(super) async fn connect(&self, pod: &Object, host: &str, port: u16) -> Option<Probe> {
        self.cluster.preview_message(&host_in(pod)?, (host.to_owned(), port), Message::Connect).await.ok()
    }

    /// Sends `GET path` to a port of a pod. Returns `None` if the port speaks another protocol.
    pub(super) async fn get(&self, pod: &Object, port: u16, path: &str) -> Option<Answer> {
        let address = pod["status"]["podIP"].text().to_owned();
        let request =
            http::Request::get(path).header(http::header::HOST, &address).body(Default::default()).ok()?;
        let message = Message::Http { request, has_tls: false };
        let probe = self.cluster.preview_message(&host_in(pod)?, (address, port), message).await.ok()?;
        match probe.replies.first()? {
            Err(Unreachable::Failed(ConnectError::Refused)) => Some(Answer::Refused),
            Ok(Reply::Http(response)) => Some(Answer::Response {
                code: response.status().as_u16(),
                body: quote(&String::from_utf8_lossy(response.body())),
                calls: probe.calls,
            }),
            _ => None,
        }
    }
}

fn last_failure(calls: &[Call]) -> Option<&Call> {
    calls.iter().rfind(|call| call.question().is_none() && has_failed(call))
}

fn unknown_address(pod: &Object, call: &Call) -> Chain {
    let address = call.sent.destination;
    let text = match call.route.end {
        End::Lost => text!(
            "No Service and no pod has the address {address}, and the simulated cluster reaches nothing outside."
        ),
        End::NoRoute => text!("No pod has the address {address}."),
        End::Arrived(_) | End::Refused | End::Dropped => return Vec::new(),
    };
    vec![pod.id.link(text).command("kubectl get services,pods -A -o wide".to_owned()).open()]
}

/// Finds a port of a Service that has the number of a call, but another protocol.
fn other_protocol(service: &Object, call: &Call) -> Option<Chain> {
    let used = format!("{:?}", call.sent.protocol).to_uppercase();
    let port = call.sent.port;
    let mut protocols = service["spec"]["ports"].items().iter().filter(|offered| offered["port"] == port);
    let offered = protocols.clone().next()?["protocol"].text();
    if protocols.any(|offered| offered["protocol"] == used) {
        return None;
    }
    let id = &service.id;
    Some(vec![id.setting(
        "protocol",
        text!("Port {port} of the {id} has the protocol {offered}, but the call uses {used}."),
    )])
}

pub(super) fn no_such_port(service: &Object, port: &str) -> Link {
    let ports = service["spec"]["ports"].items().iter().map(|offered| match offered["name"].text() {
        "" => offered["port"].to_string(),
        name => format!("{} ({name})", offered["port"]),
    });
    let ports = some_of(ports);
    let target = &service.id;
    target.setting("ports", text!("The {target} has no port {port}, only {ports}."))
}

/// Returns a container of a pod that runs.
fn host_in(pod: &Object) -> Option<PreviewHost> {
    let running = containers_of(pod).find(|container| container.is_running())?;
    Some(PreviewHost::Container(PodContainer {
        pod: pod.id.object_key(),
        name: running.name.to_owned(),
        node: pod.node().to_owned(),
    }))
}
