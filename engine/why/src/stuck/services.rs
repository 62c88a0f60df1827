//! Services: their pods, their ports, and the way to them. labkit tries the Service in a preview, which leaves no trace.

use std::collections::BTreeSet;

use labkit_api::ObjectKey;
use labkit_api::json::Json;
use labkit_api::pod_phase::PodPhase;
use labkit_api::selector::LabelSelector;
use labkit_cluster::network::{Message, Reply};
use labkit_cluster::node::PodContainer;
use labkit_cluster::{PreviewHost, Probe, Unreachable};
use labkit_text::text;
use serde_json::Value;

use super::calls::has_failed;
use super::containers::containers_of;
use super::policies::denial;
use crate::Inquiry;
use crate::answer::{Chain, Link, Origin, chain, quote, some_of};
use crate::objects::{Object, as_selector};

/// The most pods that labkit sends a request to, or from.
const TRIED_MAX: usize = 12;

impl Inquiry<'_> {
    /// `path` is the one to request from the pods.
    pub(super) async fn service(&self, service: &Object, path: &str) -> Option<Chain> {
        let (id, selector) = (&service.id, service["spec"]["selector"].string_map());
        if service["spec"]["type"] == "ExternalName" || !self.visit(format!("{} {path}", id.key)) {
            return None;
        }
        let mut slices = self.objects.list("EndpointSlice", &id.namespace);
        slices.retain(|slice| slice["metadata"]["labels"]["kubernetes.io/service-name"].text() == id.name);
        let endpoints = Vec::from_iter(slices.iter().flat_map(|slice| slice["endpoints"].items()));
        if selector.is_empty() {
            let text = text!("The {id} has no selector, and nobody has given it endpoints.");
            return endpoints.is_empty().then(|| vec![id.setting("selector", text)]);
        }
        let (matches, mut pods) =
            (LabelSelector::from_labels(&selector), self.objects.list("Pod", &id.namespace));
        pods.retain(|pod| matches.matches(&pod.labels()) && !pod.has_ended() && !pod.is_terminating());
        let ready = Vec::from_iter(pods.iter().copied().filter(|pod| pod.is("Ready")));
        if let Some(rest) = self.backends(service, &matches, &pods, ready.len()).await {
            let text = text!(
                "The {id} has {count} ready pod." | "The {id} has {count} ready pods.",
                count = ready.len()
            );
            let slices = format!(
                "kubectl get endpointslices -l kubernetes.io/service-name={}{}",
                id.name,
                id.namespace_flag()
            );
            return Some(chain(id.link(text).command(slices).neutral(!ready.is_empty()), rest));
        }
        let listed =
            BTreeSet::from_iter(endpoints.iter().map(|endpoint| endpoint["targetRef"]["name"].text()));
        if ready.iter().any(|pod| !listed.contains(pod.id.name.as_str()))
            && let Some(rest) = self.controller("endpointslice-controller")
        {
            return Some(chain(id.link(text!("The endpoints of the {id} lack a pod that is ready.")), rest));
        }
        for port in service["spec"]["ports"].items().iter().filter(|port| port["protocol"] == "TCP") {
            for pod in ready.iter().take(TRIED_MAX) {
                if let Some(chain) = self.endpoint(service, port, pod, path).await {
                    return Some(chain);
                }
            }
            if let Some(chain) = self.way_to(service, port, &ready).await {
                return Some(chain);
            }
        }
        load_balancer(service)
    }

    /// Finds the pods that a Service should have, and that are missing or not ready.
    async fn backends(
        &self,
        service: &Object,
        selector: &LabelSelector,
        pods: &[&Object],
        ready: usize,
    ) -> Option<Chain> {
        let id = &service.id;
        let kinds = ["Deployment", "StatefulSet", "DaemonSet", "ReplicaSet", "ReplicationController"];
        let mut workloads =
            Vec::from_iter(kinds.iter().flat_map(|kind| self.objects.list(kind, &id.namespace)));
        workloads.retain(|own| {
            let is_unused = ready > 0 && own["spec"]["replicas"].as_i64() == Some(0);
            selector.matches(&own["spec"]["template"]["metadata"]["labels"].string_map())
                && self.objects.workload_of(own).id == own.id
                && !is_unused
        });
        workloads
            .extend(pods.iter().filter(|pod| !pod.is("Ready") || self.objects.workload_of(pod).id == pod.id));
        if let Some(chain) = self.first_of(&workloads).await {
            return Some(chain);
        }
        if !pods.is_empty() || !workloads.is_empty() {
            return None;
        }
        let (wanted, others) =
            (service["spec"]["selector"].string_map(), self.objects.list("Pod", &id.namespace));
        let similar = |pod: &&Object| {
            let mut labels = pod.labels();
            labels.retain(|key, _| wanted.contains_key(key) || !key.contains("hash") && !key.contains('/'));
            Some(as_selector(&labels)).filter(|labels| !labels.is_empty())
        };
        let (selector, labels) =
            (as_selector(&wanted), some_of(BTreeSet::from_iter(others.iter().filter_map(similar))));
        let text = match labels.is_empty() {
            true => text!("Its selector {selector} matches no pod."),
            false => {
                text!("Its selector {selector} matches no pod. The pods here have these labels: {labels}.")
            }
        };
        let matches = LabelSelector::from_labels(&wanted);
        let gone = self
            .deleted("Pod", &id.namespace, |pod| matches.matches(&pod["metadata"]["labels"].string_map()));
        let relabeled = others.iter().flat_map(|pod| {
            wanted
                .keys()
                .map(|label| Origin::Update { key: pod.id.key.clone(), field: format!("labels.{label}") })
        });
        Some(vec![
            id.setting("selector", text)
                .origins(relabeled.chain(gone))
                .command(format!("kubectl get pods --show-labels{}", id.namespace_flag())),
        ])
    }

    /// Sends a request from a pod to itself, so that no network policy is in the way.
    async fn endpoint(&self, service: &Object, port: &Value, pod: &Object, path: &str) -> Option<Chain> {
        let (id, other, target) = (&service.id, &pod.id, &port["targetPort"]);
        let declared =
            Vec::from_iter(containers_of(pod).flat_map(|container| {
                container.spec["ports"].items().iter().map(move |port| (container, port))
            }));
        let own =
            declared.iter().find(|(_, port)| port["name"] == *target || port["containerPort"] == *target);
        let Some(number) = target.as_u64().or_else(|| own?.1["containerPort"].as_u64()) else {
            let text = text!(
                "The {id} forwards to the port named {name}, which the {other} does not have.",
                name = target.text()
            );
            let key = self.objects.workload_of(pod).id.key.clone();
            let renamed = Origin::Update { key, field: "ports".to_owned() };
            let link = id.setting("targetPort", text).origin(renamed.clone());
            // Either side may be wrong, unless only the Service has changed.
            let is_open = !self.behind(&other.link(link.text.clone()).origin(renamed)).is_empty();
            return Some(vec![Link { is_open, ..link }]);
        };
        let (from, to) =
            (host_in(pod)?, (pod["status"]["podIP"].text().to_owned(), u16::try_from(number).ok()?));
        let request =
            http::Request::get(path).header(http::header::HOST, &id.name).body(Default::default()).ok()?;
        let Probe { replies, calls } =
            self.cluster.preview_message(&from, to, Message::Http { request, has_tls: false }).await.ok()?;
        match replies.first()? {
            Err(Unreachable::Failed(labkit_cluster::network::ConnectError::Refused)) => {
                let ports = some_of(declared.iter().map(|(_, port)| port["containerPort"].to_string()));
                let closed =
                    text!("The {id} forwards to port {number}, on which nothing listens in the {other}.");
                let declares =
                    (own.is_none() && !ports.is_empty()).then(|| text!("The pod declares the port {ports}."));
                let link = id.setting(
                    "targetPort",
                    labkit_text::Text::joined([&closed].into_iter().chain(&declares), " "),
                );
                Some(vec![if declares.is_some() { link } else { link.open() }])
            }
            Ok(Reply::Http(response)) if response.status().is_server_error() => {
                let (code, body) =
                    (response.status().as_u16(), quote(&String::from_utf8_lossy(response.body())));
                let container = own.map(|(container, _)| *container).or_else(|| containers_of(pod).last())?;
                let text = text!("The {id} reaches the {other}, which answers with {code}: \"{body}\"");
                Some(self.program(container, text, &calls).await)
            }
            _ => None,
        }
    }

    /// Connects to a Service from other pods. A network policy that admits some of them works as intended.
    async fn way_to(&self, service: &Object, port: &Value, own: &[&Object]) -> Option<Chain> {
        let (id, number) = (&service.id, u16::try_from(port["port"].as_i64()?).ok()?);
        let (mut clients, mut seen) = (self.objects.list("Pod", ""), BTreeSet::new());
        clients.sort_by_key(|pod| pod.id.namespace != id.namespace);
        clients.retain(|pod| {
            pod.is("Ready")
                && pod["spec"]["dnsPolicy"] == "ClusterFirst"
                && pod["spec"]["hostNetwork"] != true
                && own.iter().all(|own| own.id != pod.id)
                && seen.insert((&self.objects.workload_of(pod).id.key, pod["spec"]["nodeName"].text()))
        });
        let has_dns = self.cluster.spec().network.is_some();
        let host = if has_dns {
            format!("{}.{}", id.name, id.namespace)
        } else {
            service["spec"]["clusterIP"].text().to_owned()
        };
        let (mut blocked, mut is_reached) = (None, false);
        for client in clients.into_iter().take(TRIED_MAX).filter(|_| host != "None") {
            let Some(Probe { replies, calls }) = self.connect(client, &host, number).await else { continue };
            if replies.iter().all(Result::is_ok) {
                is_reached = true;
            } else if calls.iter().any(|call| has_failed(call) && denial(call).is_some()) {
                blocked = blocked.or(Some((client, calls)));
            } else if let Some(rest) = self.failure_in(client, &calls).await {
                return Some(chain(
                    id.link(text!(
                        "The {id} has ready pods, but the {client} cannot reach it.",
                        client = client.id
                    )),
                    rest,
                ));
            }
        }
        let (client, calls) = blocked.filter(|_| !is_reached && !self.may_have_other_clients(service))?;
        // labkit chose the client, so its labels do not matter.
        let rest = self.failure_in(client, &calls).await?.into_iter().filter(|link| !link.is_open);
        Some(chain(id.link(text!("The {id} has ready pods, but no other pod can reach it.")), rest))
    }

    /// Whether a pod that labkit has not tried may reach a Service, such as that of a Job which has ended.
    fn may_have_other_clients(&self, service: &Object) -> bool {
        let (pods, address) = (self.objects.list("Pod", ""), service["spec"]["clusterIP"].text());
        let addresses = pods
            .iter()
            .filter(|pod| pod.has_ended())
            .filter_map(|pod| pod["status"]["podIP"].text().parse().ok());
        let mut calls = addresses.flat_map(|address| self.cluster.calls_from(address));
        pods.len() > TRIED_MAX * TRIED_MAX
            || calls.any(|call| call.sent.destination.to_string() == address && !has_failed(&call))
    }

    /// Opens a connection from a copy of a pod. Returns `None` if none of its containers runs.
    pub(super) async fn connect(&self, pod: &Object, host: &str, port: u16) -> Option<Probe> {
        self.cluster.preview_message(&host_in(pod)?, (host.to_owned(), port), Message::Connect).await.ok()
    }
}

fn load_balancer(service: &Object) -> Option<Chain> {
    let id = &service.id;
    let is_pending = service["spec"]["type"] == "LoadBalancer"
        && service["status"]["loadBalancer"]["ingress"].items().is_empty();
    let text = text!(
        "The {id} works inside the cluster, but has no external address, because no cloud controller has created a load balancer for it."
    );
    is_pending.then(|| vec![id.link(text)])
}

/// Returns a container of a pod that runs.
fn host_in(pod: &Object) -> Option<PreviewHost> {
    let running = containers_of(pod).find(|container| container.status["state"]["running"].is_object())?;
    Some(PreviewHost::Container(PodContainer {
        pod: ObjectKey::new(&pod.id.namespace, &pod.id.name),
        name: running.name.to_owned(),
        node: pod["spec"]["nodeName"].text().to_owned(),
    }))
}
