//! Services: their pods, their ports, and the way to them. labkit tries the Service in a preview, which leaves no trace.

use std::collections::BTreeSet;

use labkit_api::json::Json;
use labkit_api::pod_phase::PodPhase;
use labkit_api::selector::LabelSelector;
use labkit_cluster::{Call, Probe};
use labkit_text::text;
use serde_json::Value;

use super::calls::{Answer, has_failed};
use super::container::containers_of;
use super::policies::denial;
use crate::Inquiry;
use crate::answer::{Chain, Link, chain, some_of};
use crate::objects::{Object, as_selector};

/// The most pods that labkit sends a request to, or from.
const TRIED_MAX: usize = 12;
const WORKLOAD_KINDS: [&str; 5] =
    ["Deployment", "StatefulSet", "DaemonSet", "ReplicaSet", "ReplicationController"];

impl Inquiry<'_> {
    /// `path` is the one to request from the pods.
    pub(super) async fn service(&self, service: &Object, path: &str) -> Option<Chain> {
        let id = &service.id;
        if service["spec"]["type"] == "ExternalName" || !self.visit(format!("{} {path}", id.key)) {
            return None;
        }
        let mut slices = self.objects.list("EndpointSlice", &id.namespace);
        slices.retain(|slice| slice["metadata"]["labels"]["kubernetes.io/service-name"] == id.name);
        let endpoints: Vec<&Value> = slices.iter().flat_map(|slice| slice["endpoints"].items()).collect();
        if service["spec"]["selector"].string_map().is_empty() {
            let text = text!("The {id} has no selector, and nobody has given it endpoints.");
            let link = if endpoints.is_empty() {
                id.setting("selector", text)
            } else {
                unlisted_port(service, &slices)?
            };
            return Some(vec![link]);
        }
        let pods = self.backends_of(service);
        let ready: Vec<&Object> = pods.iter().copied().filter(|pod| pod.is("Ready")).collect();
        if let Some(rest) = self.missing_backends(service, &pods).await {
            let count = ready.len();
            let link = id.link(text!("The {id} has {count} ready pod." | "The {id} has {count} ready pods."));
            let command = format!(
                "kubectl get endpointslices -l kubernetes.io/service-name={}{}",
                id.name,
                id.namespace_flag()
            );
            let link = if ready.is_empty() { link } else { link.neutral() };
            return Some(chain(link.command(command), rest));
        }
        let is_listed =
            |pod: &&Object| endpoints.iter().any(|endpoint| endpoint["targetRef"]["name"] == pod.id.name);
        if !ready.iter().take(TRIED_MAX).all(is_listed)
            && let Some(rest) = self.controller("endpointslice-controller")
        {
            return Some(chain(id.link(text!("The endpoints of the {id} lack a pod that is ready.")), rest));
        }
        for port in service["spec"]["ports"].items() {
            if port["protocol"] != "TCP" {
                let lacking = ready.iter().find(|pod| target_port(port, pod).is_none());
                match lacking {
                    Some(pod) => return self.endpoint(service, port, pod, path).await,
                    None => continue,
                }
            }
            for pod in self.sample(&ready) {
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

    /// Returns the pods that a Service selects, whether they are ready or not.
    pub(super) fn backends_of(&self, service: &Object) -> Vec<&Object> {
        let labels = service["spec"]["selector"].string_map();
        let selector = LabelSelector::from_labels(&labels);
        let mut pods = self.objects.list("Pod", &service.id.namespace);
        pods.retain(|pod| {
            !labels.is_empty() && selector.matches(&pod.labels()) && !pod.has_ended() && !pod.is_terminating()
        });
        pods
    }

    /// Returns a few pods, among them one of each workload.
    fn sample<'a>(&self, pods: &[&'a Object]) -> Vec<&'a Object> {
        let mut seen = BTreeSet::new();
        let (mut first, others): (Vec<&Object>, Vec<&Object>) =
            pods.iter().partition(|pod| seen.insert(self.objects.workload_of(pod).id.key.clone()));
        first.extend(others);
        first.truncate(TRIED_MAX);
        first
    }

    /// Finds the pods that a Service should have, and that are missing or not ready.
    async fn missing_backends(&self, service: &Object, pods: &[&Object]) -> Option<Chain> {
        let selector = LabelSelector::from_labels(&service["spec"]["selector"].string_map());
        let has_ready_pod = pods.iter().any(|pod| pod.is("Ready"));
        let mut workloads: Vec<&Object> =
            WORKLOAD_KINDS.iter().flat_map(|kind| self.objects.list(kind, &service.id.namespace)).collect();
        workloads.retain(|workload| {
            let is_unused = has_ready_pod && workload["spec"]["replicas"] == 0;
            selector.matches(&workload.template()["metadata"]["labels"].string_map())
                && self.objects.workload_of(workload).id == workload.id
                && !is_unused
        });
        workloads
            .extend(pods.iter().filter(|pod| !pod.is("Ready") || self.objects.workload_of(pod).id == pod.id));
        if pods.is_empty() && workloads.is_empty() {
            return Some(vec![self.unmatched_selector(service)]);
        }
        self.first_of(&workloads).await
    }

    fn unmatched_selector(&self, service: &Object) -> Link {
        let id = &service.id;
        let wanted = service["spec"]["selector"].string_map();
        let matches = LabelSelector::from_labels(&wanted);
        let neighbors = self.objects.list("Pod", &id.namespace);
        let chosen_labels = |pod: &&Object| {
            let mut labels = pod.labels();
            labels.retain(|key, _| wanted.contains_key(key) || !(key.contains("hash") || key.contains('/')));
            (!labels.is_empty()).then(|| as_selector(&labels))
        };
        let labels = some_of(neighbors.iter().filter_map(chosen_labels).collect::<BTreeSet<_>>());
        let selector = as_selector(&wanted);
        let mut link = id.setting("selector", text!("Its selector {selector} matches no pod."));
        let mut all = self.objects.list("Pod", "").into_iter();
        if let Some(pod) = all.find(|pod| pod.id.namespace != id.namespace && matches.matches(&pod.labels()))
        {
            let namespace = &pod.id.namespace;
            link = link.and(text!(
                "There are such pods in the namespace {namespace}, but a Service selects only in its own."
            ));
        } else if !labels.is_empty() {
            link = link.and(text!("The pods here have these labels: {labels}."));
        }
        let gone = self
            .deleted("Pod", &id.namespace, |pod| matches.matches(&pod["metadata"]["labels"].string_map()));
        let relabeled =
            neighbors.iter().flat_map(|pod| wanted.keys().map(|key| pod.id.update(&format!("labels.{key}"))));
        link.origins(relabeled)
            .origins(gone)
            .command(format!("kubectl get pods --show-labels{}", id.namespace_flag()))
    }

    async fn endpoint(&self, service: &Object, port: &Value, pod: &Object, path: &str) -> Option<Chain> {
        let id = &service.id;
        let other = &pod.id;
        let Some(number) = target_port(port, pod) else {
            let name = port["targetPort"].text();
            let link = id.setting(
                "targetPort",
                text!(
                    "The {id} forwards to the {protocol} port named {name}, which the {other} does not have.",
                    protocol = port["protocol"].text()
                ),
            );
            let renamed = self.objects.workload_of(pod).id.update("ports");
            // Either side may be wrong, unless only the Service has changed.
            let is_open = !self.behind(&other.link(link.text.clone()).origin(renamed.clone())).is_empty();
            return Some(vec![Link { is_open, ..link.origin(renamed) }]);
        };
        match self.get(pod, number, path).await? {
            Answer::Refused => Some(self.closed_port(service, port, pod, number)),
            Answer::Response { code: code @ 500.., body, calls } => {
                let serves = |container: &_| {
                    self.runs(*container).first().is_some_and(|run| run.open_ports.contains(&number))
                };
                let container = containers_of(pod).find(serves).or_else(|| containers_of(pod).last())?;
                let text = text!("The {id} reaches the {other}, which answers with {code}: \"{body}\"");
                Some(self.program(container, text, &calls).await)
            }
            Answer::Response { code, .. } => {
                self.note_answer(id, text!("Its pods answer GET {path} on port {number} with {code}."));
                None
            }
        }
    }

    fn closed_port(&self, service: &Object, port: &Value, pod: &Object, number: u16) -> Chain {
        let id = &service.id;
        let other = &pod.id;
        let link = id.setting(
            "targetPort",
            text!("The {id} forwards to port {number}, on which nothing listens in the {other}."),
        );
        let workload = &self.objects.workload_of(pod).id;
        let serves = |backend: &&Object| {
            self.objects.workload_of(backend).id != *workload
                && target_port(port, backend).is_some_and(|number| self.open_ports(backend).contains(&number))
        };
        if let Some(intended) = self.backends_of(service).into_iter().find(serves) {
            let text = text!(
                "Its selector {selector} matches the {workload} as well as the {intended}, which does listen there.",
                selector = as_selector(&service["spec"]["selector"].string_map()),
                intended = self.objects.workload_of(intended).id
            );
            let selector = id.setting("selector", text).origin(workload.update("labels"));
            return vec![
                link,
                selector.command(format!("kubectl get pods --show-labels{}", id.namespace_flag())),
            ];
        }
        match self.listens_on(pod) {
            Some(ports) => vec![link.and(ports)],
            None => vec![link.and(text!("No program of the pod listens on any port.")).open()],
        }
    }

    /// Connects to a Service from other pods. A network policy that admits some of them works as intended.
    async fn way_to(&self, service: &Object, port: &Value, backends: &[&Object]) -> Option<Chain> {
        let id = &service.id;
        let number = u16::try_from(port["port"].as_i64()?).ok()?;
        let host = match service["spec"]["clusterIP"].text() {
            _ if self.cluster.spec().network.is_some() => format!("{}.{}", id.name, id.namespace),
            "None" => return None,
            address => address.to_owned(),
        };
        let mut blocked = None;
        let mut is_reached = false;
        for client in self.clients_for(service, backends) {
            let Some(Probe { replies, calls }) = self.connect(client, &host, number).await else { continue };
            let other = match &client.id {
                near if near.namespace == id.namespace => near.to_string(),
                far => format!("{} {}", far.kind, far.object_key()),
            };
            if replies.iter().all(Result::is_ok) {
                self.note_answer(id, text!("The {other} reaches it on port {number}."));
                is_reached = true;
            } else if self.is_kept_out(client, service, number, &calls).await {
                self.note_answer(id, text!("A NetworkPolicy keeps the {other} from reaching it."));
                blocked = blocked.or(Some((client, calls)));
            } else if let Some(rest) = self.failure_in(client, &calls).await {
                return Some(chain(
                    id.link(text!("The {id} has ready pods, but the {other} cannot reach it.")),
                    rest,
                ));
            }
        }
        if is_reached || self.may_have_other_clients(service) {
            return None;
        }
        let (client, calls) = blocked?;
        // labkit chose the client, so its labels do not matter.
        let rest = self.failure_in(client, &calls).await?.into_iter().filter(|link| !link.is_open);
        Some(chain(id.link(text!("The {id} has ready pods, but no other pod can reach it.")), rest))
    }

    /// Whether a policy keeps a client from a Service, and not only from the DNS server.
    async fn is_kept_out(&self, client: &Object, service: &Object, port: u16, calls: &[Call]) -> bool {
        let Some(denied) = calls.iter().find(|call| has_failed(call) && denial(call).is_some()) else {
            return false;
        };
        if denied.question().is_none() {
            return true;
        }
        let by_address = self.connect(client, service["spec"]["clusterIP"].text(), port).await;
        !by_address.is_some_and(|probe| probe.replies.iter().all(Result::is_ok))
    }

    /// Returns one pod for each workload and node, beginning with the Service's namespace.
    fn clients_for(&self, service: &Object, backends: &[&Object]) -> Vec<&Object> {
        let mut clients = self.objects.list("Pod", "");
        clients.sort_by_key(|pod| pod.id.namespace != service.id.namespace);
        let mut seen = BTreeSet::new();
        clients.retain(|pod| {
            pod.is("Ready")
                && pod["spec"]["dnsPolicy"] == "ClusterFirst"
                && pod["spec"]["hostNetwork"] != true
                && backends.iter().all(|backend| backend.id != pod.id)
                && seen.insert((&self.objects.workload_of(pod).id.key, pod.node()))
        });
        clients.truncate(TRIED_MAX);
        clients
    }

    /// Whether a pod that labkit has not tried may reach a Service, such as that of a Job which has ended.
    fn may_have_other_clients(&self, service: &Object) -> bool {
        let pods = self.objects.list("Pod", "");
        let address = service["spec"]["clusterIP"].text();
        let mut calls =
            pods.iter().filter(|pod| pod.has_ended()).flat_map(|pod| self.cluster.calls_of(pod.uid()));
        pods.len() > TRIED_MAX * TRIED_MAX
            || calls.any(|call| call.sent.destination.to_string() == address && !has_failed(&call))
    }
}

/// Returns the port of a pod that a port of a Service leads to.
pub(super) fn target_port(port: &Value, pod: &Object) -> Option<u16> {
    let target = &port["targetPort"];
    let mut declared = containers_of(pod).flat_map(|container| container.spec["ports"].items());
    let number = target
        .as_u64()
        .or_else(|| declared.find(|declared| declared["name"] == *target && declared["protocol"] == port["protocol"])?["containerPort"].as_u64())?;
    u16::try_from(number).ok()
}

/// Finds a port of a Service that none of its slices has. They are matched by name and protocol.
fn unlisted_port(service: &Object, slices: &[&Object]) -> Option<Link> {
    let id = &service.id;
    let describe = |port: &Value| format!("\"{}\" ({})", port["name"].text(), port["protocol"].text());
    let listed: Vec<String> = slices.iter().flat_map(|slice| slice["ports"].items()).map(describe).collect();
    let port = service["spec"]["ports"].items().iter().map(describe).find(|port| !listed.contains(port))?;
    let listed = some_of(listed);
    Some(id.setting("ports", text!("The {id} has the port {port}, but its endpoints have only {listed}. The names and protocols must be equal.")))
}

fn load_balancer(service: &Object) -> Option<Chain> {
    let id = &service.id;
    let has_address = !service["status"]["loadBalancer"]["ingress"].items().is_empty();
    if service["spec"]["type"] != "LoadBalancer" || has_address {
        return None;
    }
    Some(vec![id.link(text!(
        "The {id} works inside the cluster, but has no external address, because no cloud controller has created a load balancer for it."
    ))])
}
