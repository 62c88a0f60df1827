//! What a pod calls, and the connections that fail.

use std::time::Duration;

use futures::future::BoxFuture;
use labkit_cluster::network::route::End;
use labkit_cluster::network::{ConnectError, Message, Protocol, Reply};
use labkit_cluster::node::PodContainer;
use labkit_cluster::{Call, CallEnd, PreviewHost, Probe, Unreachable};
use labkit_objects::kinds::{Pod, Service};
use labkit_objects::{Object, OrEmpty};
use labkit_text::text;

use super::container::{containers_of, describe_refusal};
use super::policies::denial;
use crate::Inquiry;
use crate::answer::{Chain, Link, Linked, chain, either_at_fault, quote, some_of};
use crate::health::working_since;

/// How far back the calls of a pod that is ready count. A client that retries waits up to this long.
const RECENT: Duration = Duration::from_mins(5);
/// A ready pod whose calls have succeeded for this long after a failure evidently does without that call.
const WITHOUT_RETRY: Duration = Duration::from_mins(1);
/// The most failed connections of a pod that labkit tries again.
const REPEATED_MAX: usize = 3;
/// The port of a connection that is opened only to repeat the lookup of its host.
const ANY_PORT: u16 = 1;

/// The result of a request that labkit has sent from a pod to itself, so that no network policy is in the way.
pub(super) enum Answer {
    Refused,
    Silence { calls: Vec<Call> },
    Response { code: u16, body: String, calls: Vec<Call> },
}

/// Whether a call has not arrived, or has ended with an error of the connection or of the server.
pub(super) fn has_failed(call: &Call) -> bool {
    !matches!(call.route.end, End::Arrived(_))
        || matches!(call.end, CallEnd::Failed(_) | CallEnd::Http(500..))
}

impl Inquiry<'_> {
    /// Finds a connection, a lookup or an API request of a pod that fails. `tried` has the calls that the pod made
    /// while it served a request from labkit.
    pub(super) fn failing_dependency<'a>(
        &'a self,
        pod: &'a Pod,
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
            self.failed_call(pod, &failing).await.or_else(|| self.forbidden_request(pod, since, &calls))
        })
    }

    /// Like [`Self::failing_dependency`], for a pod that shows no symptom. A call that it has given up on is only a doubt.
    pub(super) async fn unmet_needs(&self, pod: &Pod) -> Option<Chain> {
        let id = &pod.id;
        let since = self.now().saturating_sub(RECENT);
        let mut calls = self.cluster.calls_of(pod.uid());
        calls.retain(|call| call.at >= since);
        let last = calls.iter().rfind(|call| call.question().is_none());
        if let Some(CallEnd::Http(code @ (401 | 403))) = last.map(|call| call.end) {
            self.notes.lock().add_doubt(text!("The last request of the {id} was refused with {code}."));
        }
        let last_success = last.filter(|call| !has_failed(call)).map_or(Duration::ZERO, |call| call.at);
        let (earlier, later): (Vec<Call>, Vec<Call>) =
            calls.iter().cloned().partition(|call| call.at + WITHOUT_RETRY < last_success);
        if !self.still_failing(pod, &earlier).await.is_empty() {
            self.notes
                .lock()
                .add_doubt(text!("An earlier call of the {id} has failed, and would fail again."));
        }
        let failing = self.still_failing(pod, &later).await;
        self.failed_call(pod, &failing).await.or_else(|| self.forbidden_request(pod, since, &calls))
    }

    /// Repeats the failed calls of a pod that runs, because their cause may be gone.
    async fn still_failing(&self, pod: &Pod, calls: &[Call]) -> Vec<Call> {
        if let Some((host, _)) = self.unresolved_host(pod, calls) {
            let Some(probe) = self.connect(pod, &host, ANY_PORT).await else { return calls.to_vec() };
            if self.unresolved_host(pod, &probe.calls).is_some() {
                return probe.calls;
            }
        }
        let failures = calls.iter().rev().filter(|call| call.question().is_none() && has_failed(call));
        for call in failures.take(REPEATED_MAX).collect::<Vec<_>>() {
            if matches!(call.end, CallEnd::Http(_)) && self.has_recovered(call).await {
                continue;
            }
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

    /// Finds a Service that had no ready pod when the last call of a pod to it failed, and that has one now.
    pub(super) fn recovered_callee(&self, pod: &Pod) -> Option<Link> {
        let call = self.cluster.calls_of(pod.uid()).into_iter().rfind(|call| call.question().is_none())?;
        let service = self.callee(&call)?.typed::<Service>()?;
        let ready = self.backends_of(service).into_iter().filter(|backend| backend.is("Ready"));
        let since = ready.filter_map(working_since).min()?;
        let failed = self.cluster.world().clock().date_at(call.at);
        if !has_failed(&call) || since.as_second() < failed.as_second() {
            return None;
        }
        let id = &service.id;
        let text = text!(
            "Its last call to the {id} failed. That has a ready pod now, so the next attempt may succeed."
        );
        Some(id.link(text).passing())
    }

    /// Whether a pod that has answered a call with an error now answers without one.
    async fn has_recovered(&self, call: &Call) -> bool {
        let Some(callee) = self.callee(call).and_then(Object::typed) else { return false };
        let answer = self.http_get(callee, call.sent.port, call.asked.as_deref().unwrap_or("/")).await;
        matches!(answer, Some(Answer::Response { code: ..400, .. }))
    }

    /// Explains a failure among the calls that a pod has made.
    async fn failed_call(&self, pod: &Pod, calls: &[Call]) -> Option<Chain> {
        if let Some(ping) = last_failure(calls).filter(|call| call.sent.protocol == Protocol::Icmp) {
            return Some(self.failed_ping(pod, ping));
        }
        let rest = self.failure_in(pod, calls).await?;
        if self.unresolved_host(pod, calls).is_some() {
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

    /// Explains a ping without an answer. The address of a Service never answers one.
    fn failed_ping(&self, pod: &Pod, ping: &Call) -> Chain {
        let id = &pod.id;
        let address = ping.sent.destination;
        let mut links = vec![id.link(text!("The {id} pings {address}, and gets no answer.")).open()];
        if let Some(service) = self.callee(ping).filter(|callee| callee.id.kind == "Service") {
            let id = &service.id;
            links.push(
                id.link(text!("That is the {id}, which forwards only its ports, and so no ping.")).open(),
            );
        }
        links
    }

    /// Explains a name that did not resolve, or else the last connection that failed.
    pub(super) fn failure_in<'a>(&'a self, pod: &'a Pod, calls: &'a [Call]) -> BoxFuture<'a, Option<Chain>> {
        Box::pin(async move {
            match self.unresolved_host(pod, calls) {
                Some((host, query)) => Some(self.explain_unresolved_name(pod, &host, query).await),
                None => self.obstacle(pod, last_failure(calls)?).await,
            }
        })
    }

    /// Returns the Service or the pod that has the address of a call.
    fn callee(&self, call: &Call) -> Option<&Object> {
        let address = call.sent.destination.to_string();
        let services = self.objects.list::<Service>("");
        if let Some(service) = services.into_iter().find(|service| service.cluster_ip() == address) {
            return Some(service);
        }
        let has_address = |pod: &&Pod| {
            pod.status().pod_ip.or_empty() == address && !pod.uses_host_network() && !pod.has_ended()
        };
        Some(self.objects.list::<Pod>("").into_iter().find(has_address)?)
    }

    /// Returns what is in the way of a call. The chain is empty if labkit does not know, and missing if the error is over.
    pub(super) async fn obstacle(&self, pod: &Pod, call: &Call) -> Option<Chain> {
        let callee = self.callee(call);
        if let Some(service) = callee.and_then(Object::typed) {
            return self.obstacle_of_service(pod, call, service).await;
        }
        if let Some(step) = denial(call) {
            return Some(self.explain_policy(pod, step, call));
        }
        let Some(callee) = callee.and_then(Object::typed::<Pod>) else {
            return Some(self.unknown_address(pod, call));
        };
        let id = &callee.id;
        if let CallEnd::Http(code) = call.end
            && self.visit(format!("{} {code}", id.key))
        {
            let container = self.server_of(callee, call.sent.port)?;
            return Some(self.explain_program(container, text!("The {id} answers with {code}."), &[]).await);
        }
        if let Some(chain) = self.examine_object(callee).await {
            return Some(chain);
        }
        let port = call.sent.port;
        if call.end != CallEnd::Failed(ConnectError::Refused) {
            return Some(Vec::new());
        }
        let open_ports = self.open_ports(callee);
        let text = if open_ports.contains(&port) {
            text!("The {id} refuses connections on port {port}.")
        } else {
            text!("Nothing listens on port {port} in the {id}.")
        };
        Some(vec![id.link(text).and_maybe(describe_refusal(port, &open_ports))])
    }

    /// Explains a failed call to a Service: by its ports, a policy, kube-proxy or its pods.
    async fn obstacle_of_service(&self, pod: &Pod, call: &Call, service: &Service) -> Option<Chain> {
        let target = &service.id;
        let port = call.sent.port;
        if service.ports().iter().all(|offered| offered.port != i32::from(port)) {
            let lack = no_such_port(service, &port.to_string());
            return Some(match self.source_of_address(pod, &format!("{}:{port}", target.name)) {
                Some(source) => either_at_fault(lack, source),
                None => vec![lack],
            });
        }
        if let Some(step) = denial(call) {
            // A policy also drops a call that the Service forwards to the wrong port.
            let chain = self.examine_service(service, "/").await;
            let chain =
                chain.filter(|chain| chain.last().is_some_and(|last| last.subject == target.reference()));
            return chain.or_else(|| Some(self.explain_policy(pod, step, call)));
        }
        let node = &call.sender.node;
        if service.spec().internal_traffic_policy.or_empty() == "Local" && call.route.end == End::Dropped {
            let text = text!(
                "The {target} has the internalTrafficPolicy Local, and no ready pod on {node}, where the call begins."
            );
            return Some(vec![target.setting("internalTrafficPolicy", text)]);
        }
        if let (CallEnd::Http(_), Some(path)) = (call.end, &call.asked) {
            return self.examine_service(service, path).await;
        }
        if let Some(chain) = self.kube_proxy_outage(node).await {
            return Some(chain);
        }
        self.examine_service(service, "/").await.or_else(|| other_protocol(service, call))
    }

    /// Opens a connection from a copy of a pod. Returns `None` if none of its containers runs.
    pub(super) async fn connect(&self, pod: &Pod, host: &str, port: u16) -> Option<Probe> {
        self.cluster.preview_message(&host_in(pod)?, (host.to_owned(), port), Message::Connect).await.ok()
    }

    /// Whether a program listens on a port, but refuses a connection to the address of its pod.
    pub(super) async fn is_only_local(&self, pod: &Pod, port: u16) -> bool {
        self.open_ports(pod).contains(&port)
            && matches!(self.http_get(pod, port, "/").await, Some(Answer::Refused))
    }

    /// Sends `GET path` to a port of a pod. Returns `None` if the port speaks another protocol.
    pub(super) async fn http_get(&self, pod: &Pod, port: u16, path: &str) -> Option<Answer> {
        let address = pod.status().pod_ip.clone()?;
        let request =
            http::Request::get(path).header(http::header::HOST, &address).body(Default::default()).ok()?;
        let message = Message::Http { request, has_tls: false };
        let probe = self.cluster.preview_message(&host_in(pod)?, (address, port), message).await.ok()?;
        match probe.replies.first()? {
            Err(Unreachable::Failed(ConnectError::Refused)) => Some(Answer::Refused),
            Err(Unreachable::Blocked | Unreachable::Failed(ConnectError::TimedOut)) => {
                Some(Answer::Silence { calls: probe.calls })
            }
            Ok(Reply::Http(response)) => Some(Answer::Response {
                code: response.status().as_u16(),
                body: quote(&String::from_utf8_lossy(response.body())),
                calls: probe.calls,
            }),
            _ => None,
        }
    }

    /// Explains a call to an address that no Service and no pod has.
    fn unknown_address(&self, pod: &Pod, call: &Call) -> Chain {
        let address = call.sent.destination.to_string();
        let text = match call.route.end {
            End::Lost => text!(
                "No Service and no pod has the address {address}, and the simulated cluster reaches nothing outside."
            ),
            End::NoRoute => text!("No pod has the address {address}."),
            End::Arrived(_) | End::Refused | End::Dropped => return Vec::new(),
        };
        let link = pod.id.link(text).command("kubectl get services,pods -A -o wide".to_owned()).open();
        let had_address = |object: &Object| {
            object.typed::<Pod>().is_some_and(|pod| pod.status().pod_ip.or_empty() == address)
        };
        let Some(deletion) = self.last_deletion("Pod", "", had_address) else { return vec![link] };
        vec![link.and(text!("It belonged to a pod that has been deleted.")).origin(deletion)]
    }
}

fn last_failure(calls: &[Call]) -> Option<&Call> {
    calls.iter().rfind(|call| call.question().is_none() && has_failed(call))
}

/// Finds a port of a Service that has the number of a call, but another protocol.
fn other_protocol(service: &Service, call: &Call) -> Option<Chain> {
    let used = format!("{:?}", call.sent.protocol).to_uppercase();
    let port = call.sent.port;
    let mut protocols = service.ports().iter().filter(|offered| offered.port == i32::from(port));
    let offered = protocols.clone().next()?.protocol.or_empty();
    if protocols.any(|offered| offered.protocol.or_empty() == used) {
        return None;
    }
    let id = &service.id;
    Some(vec![id.setting(
        "protocol",
        text!("Port {port} of the {id} has the protocol {offered}, but the call uses {used}."),
    )])
}

/// Says that a Service lacks a port, and lists those that it has.
pub(super) fn no_such_port(service: &Service, port: &str) -> Link {
    let ports = service.ports().iter().map(|offered| match offered.name.or_empty() {
        "" => offered.port.to_string(),
        name => format!("{} ({name})", offered.port),
    });
    let ports = some_of(ports);
    let target = &service.id;
    target.setting("ports", text!("The {target} has no port {port}, only {ports}."))
}

/// Returns a container of a pod that runs.
fn host_in(pod: &Pod) -> Option<PreviewHost> {
    let running = containers_of(pod).find(|container| container.is_running())?;
    Some(PreviewHost::Container(PodContainer {
        pod: pod.id.object_key(),
        name: running.name.to_owned(),
        node: pod.node().to_owned(),
    }))
}
