//! What a pod calls, and the connections that fail.

use std::time::Duration;

use futures::future::BoxFuture;
use labkit_api::json::Json;
use labkit_api::pod_phase::PodPhase;
use labkit_cluster::network::route::End;
use labkit_cluster::{Call, CallEnd};
use labkit_text::text;

use super::containers::containers_of;
use super::policies::denial;
use crate::Inquiry;
use crate::answer::{Chain, Link, chain, misfit, some_of};
use crate::objects::Object;

/// How far back the calls of a running pod count.
const RECENT: Duration = Duration::from_secs(60);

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
            let address =
                pod["status"]["podIP"].text().parse().ok().filter(|_| pod["spec"]["hostNetwork"] != true)?;
            let own = Vec::from_iter(
                tried
                    .iter()
                    .filter(|call| call.sender.address == address && call.sent.destination != address)
                    .cloned(),
            );
            if let Some(chain) = self.failed_call(pod, &own).await {
                return Some(chain);
            }
            // An earlier pod may have had the same address.
            let created =
                self.changes.of(&pod.id.key).find(|change| change.is_creation()).map(|change| change.at);
            let since = created.unwrap_or_default().max(if pod.is("Ready") {
                self.now().saturating_sub(RECENT)
            } else {
                Duration::ZERO
            });
            let mut calls = self.cluster.calls_from(address);
            calls.retain(|call| call.at >= since);
            let calls = self.repeated(pod, calls).await;
            self.failed_call(pod, &calls).await.or_else(|| self.forbidden(pod, since))
        })
    }

    /// Repeats the failed calls of a pod that runs, because their cause may be gone.
    async fn repeated(&self, pod: &Object, calls: Vec<Call>) -> Vec<Call> {
        let name = self.unresolved(pod, &calls).map(|(host, _)| (host, 1, None));
        let connections = calls.iter().rev().filter(|call| call.question().is_none() && has_failed(call));
        let connections =
            connections.map(|call| (call.sent.destination.to_string(), call.sent.port, Some(call)));
        for (host, port, call) in Vec::from_iter(name.into_iter().chain(connections).take(4)) {
            let Some(probe) = self.connect(pod, &host, port).await else { return calls };
            match call {
                None if self.unresolved(pod, &probe.calls).is_some() => return probe.calls,
                None => {}
                Some(call) if matches!(call.end, CallEnd::Http(_)) => return vec![call.clone()],
                // A pod's address that is no longer in use says nothing about the present.
                Some(call) if call.route.end == End::NoRoute && call.sent == call.route.packet => {}
                Some(_) if probe.calls.iter().any(has_failed) => return probe.calls,
                Some(_) => {}
            }
        }
        Vec::new()
    }

    /// Explains a failure among the calls that a pod has made.
    async fn failed_call(&self, pod: &Object, calls: &[Call]) -> Option<Chain> {
        let rest = self.failure_in(pod, calls).await?;
        let Some(call) = last_failure(calls).filter(|_| self.unresolved(pod, calls).is_none()) else {
            return Some(rest);
        };
        let other =
            self.callee(call).map_or_else(|| call.sent.destination.to_string(), |own| own.id.to_string());
        let (id, port) = (&pod.id, call.sent.port);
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
        [("Service", "/spec/clusterIP"), ("Pod", "/status/podIP")].into_iter().find_map(|(kind, pointer)| {
            self.objects
                .list(kind, "")
                .into_iter()
                .find(|own| own.at_pointer(pointer).text() == address && !own.has_ended())
        })
    }

    /// Returns what is in the way of a call. The chain is empty if labkit does not know, and missing if the error is over.
    pub(super) async fn obstacle(&self, pod: &Object, call: &Call) -> Option<Chain> {
        let callee = self.callee(call);
        if let Some(service) = callee.filter(|own| own.id.kind == "Service") {
            return self.obstacle_of_service(pod, call, service).await;
        }
        Some(match (denial(call), callee, call.end) {
            (Some(step), ..) => self.policy(pod, step, call),
            (None, Some(callee), CallEnd::Http(code)) if self.visit(format!("{} {code}", callee.id.key)) => {
                let text = text!("The {id} answers with {code}.", id = callee.id);
                self.program(containers_of(callee).last()?, text, &[]).await
            }
            (None, Some(callee), _) => self.object(callee).await.unwrap_or_default(),
            (None, None, _) => Vec::new(),
        })
    }

    async fn obstacle_of_service(&self, pod: &Object, call: &Call, service: &Object) -> Option<Chain> {
        let (target, ports, port) = (&service.id, service["spec"]["ports"].items(), call.sent.port);
        if let Some(step) = denial(call) {
            // A policy also drops a call that the Service forwards to the wrong port.
            let own = self.service(service, "/").await;
            let own = own.filter(|chain| chain.last().is_some_and(|last| last.subject == target.reference()));
            return own.or_else(|| Some(self.policy(pod, step, call)));
        }
        if ports.iter().all(|own| own["port"] != port) {
            let source = self.source_of_host(pod, &target.name);
            let source = source.filter(|source| source.text.en.contains(&format!(":{port}")));
            let lack = no_such_port(service, &port.to_string());
            return Some(match source {
                Some(source) => misfit(lack, source),
                None => vec![lack],
            });
        }
        let node = &call.sender.node;
        if service["spec"]["internalTrafficPolicy"] == "Local" && call.route.end == End::Dropped {
            let text = text!(
                "The {target} has the internalTrafficPolicy Local, and no ready pod on {node}, where the call begins."
            );
            return Some(vec![target.setting("TrafficPolicy", text)]);
        }
        let path = call.asked.as_deref().filter(|_| matches!(call.end, CallEnd::Http(_)));
        if path.is_none()
            && let Some(chain) = self.kube_proxy(node).await
        {
            return Some(chain);
        }
        self.service(service, path.unwrap_or("/")).await
    }
}

fn last_failure(calls: &[Call]) -> Option<&Call> {
    calls.iter().rfind(|call| call.question().is_none() && has_failed(call))
}

pub(super) fn no_such_port(service: &Object, port: &str) -> Link {
    let ports = service["spec"]["ports"].items().iter().map(|own| match own["name"].text() {
        "" => own["port"].to_string(),
        name => format!("{} ({name})", own["port"]),
    });
    let (target, ports) = (&service.id, some_of(ports));
    target.setting("port", text!("The {target} has no port {port}, only {ports}."))
}
