//! Services: their pods, their ports, and the network path to them. labkit tries the Service in a preview, which leaves
//! no trace.

use std::collections::BTreeSet;

use k8s_openapi::api::core::v1::ServicePort;
use k8s_openapi::api::discovery::v1::Endpoint;
use k8s_openapi::apimachinery::pkg::util::intstr::IntOrString;
use labkit_api::duration::human_duration;
use labkit_cluster::network::ConnectError;
use labkit_cluster::{Call, Probe, Unreachable};
use labkit_objects::kinds::{EndpointSlice, Pod, Service};
use labkit_objects::{Object, OrEmpty, as_selector};
use labkit_text::text;

use super::calls::{Answer, has_failed};
use super::container::{containers_of, describe_refusal};
use super::policies::denial;
use crate::Inquiry;
use crate::answer::{Chain, Link, Linked, chain, is_failure, some_of};

/// The most pods that labkit sends a request to, or from.
const TRIED_MAX: usize = 12;
/// In a cluster with more pods, the tried ones are too few to show that no pod reaches a Service.
const SMALL_CLUSTER_PODS_MAX: usize = TRIED_MAX * TRIED_MAX;
const WORKLOAD_KINDS: [&str; 5] =
    ["Deployment", "StatefulSet", "DaemonSet", "ReplicaSet", "ReplicationController"];

impl Inquiry<'_> {
    /// Examines a Service: its pods, its endpoints, each of its ports, and its load balancer. `path` is the HTTP path
    /// to request from the pods.
    pub(super) async fn examine_service(&self, service: &Service, path: &str) -> Option<Chain> {
        let id = &service.id;
        if !self.visit(format!("{} {path}", id.key)) {
            return None;
        }
        if service.has_type("ExternalName") {
            return self.missing_target(service);
        }
        let mut slices = self.objects.list::<EndpointSlice>(&id.namespace);
        slices.retain(|slice| slice.label("kubernetes.io/service-name") == Some(&id.name));
        let endpoints: Vec<&Endpoint> =
            slices.iter().flat_map(|slice| slice.resource.endpoints.or_empty()).collect();
        if service.selector().is_empty() {
            return self.without_selector(service, &slices, &endpoints).await.map(|link| vec![link]);
        }
        let pods = self.backends_of(service);
        let ready: Vec<&Pod> = pods.iter().copied().filter(|pod| pod.is("Ready")).collect();
        let backends =
            self.missing_backends(service, &pods).await.map(|rest| chain(ready_pods(service, &ready), rest));
        // A rollout must not hide a failure of the pods that are ready.
        if ready.is_empty() || backends.as_deref().is_some_and(is_failure) {
            return backends;
        }
        let is_listed = |pod: &&Pod| {
            let mut targets = endpoints.iter().filter_map(|endpoint| endpoint.target_ref.as_ref());
            targets.any(|target| target.name.or_empty() == pod.id.name)
        };
        if !ready.iter().take(TRIED_MAX).all(is_listed)
            && let Some(rest) = self.controller_outage("endpointslice-controller")
        {
            return Some(chain(id.link(text!("The endpoints of the {id} lack a pod that is ready.")), rest));
        }
        for port in service.ports() {
            if let Some(chain) = self.examine_port(service, port, &ready, path).await {
                return Some(chain);
            }
        }
        self.note_policy_against_outside(service, &ready);
        load_balancer(service).or(backends)
    }

    /// Tries one port of a Service, first on its ready pods and then from other pods.
    async fn examine_port(
        &self,
        service: &Service,
        port: &ServicePort,
        ready: &[&Pod],
        path: &str,
    ) -> Option<Chain> {
        if port.protocol.or_empty() != "TCP" {
            let lacking = ready.iter().find(|pod| target_port(port, pod).is_none())?;
            return self.examine_endpoint(service, port, lacking, path).await;
        }
        // A headless Service forwards nothing, so its port may be a mere placeholder.
        let is_served =
            |pod: &&Pod| target_port(port, pod).is_some_and(|number| self.open_ports(pod).contains(&number));
        if service.is_headless() && !ready.iter().any(is_served) {
            let text = text!(
                "No pod of the headless {id} listens on its port {port}.",
                id = service.id,
                port = port.port
            );
            self.notes.lock().add_doubt(text);
            return None;
        }
        for pod in self.sample(ready) {
            if let Some(chain) = self.examine_endpoint(service, port, pod, path).await {
                return Some(chain);
            }
        }
        self.unreachable_from_clients(service, port, ready).await
    }

    /// Examines a Service whose endpoints somebody else writes.
    async fn without_selector(
        &self,
        service: &Service,
        slices: &[&EndpointSlice],
        endpoints: &[&Endpoint],
    ) -> Option<Link> {
        let id = &service.id;
        if endpoints.is_empty() {
            return Some(
                id.setting("selector", text!("The {id} has no selector, and nobody has given it endpoints.")),
            );
        }
        if let Some(link) = unlisted_port(service, slices) {
            return Some(link);
        }
        let addresses = some_of(endpoints.iter().flat_map(|endpoint| &endpoint.addresses));
        let port = service.ports().iter().find(|port| port.protocol.or_empty() == "TCP");
        let port = port.and_then(|port| u16::try_from(port.port).ok());
        let mut probe = None;
        if !service.is_headless()
            && let Some(port) = port
            && let Some(client) = self.clients_for(service, &[]).first()
        {
            probe = self.connect(client, service.cluster_ip(), port).await;
        }
        let replies = probe.map(|probe| probe.replies).unwrap_or_default();
        if replies.iter().any(|reply| matches!(reply, Err(Unreachable::Failed(ConnectError::Refused)))) {
            return Some(
                id.link(text!("The {id} has the endpoints {addresses}, and a connection to it is refused."))
                    .open(),
            );
        }
        if replies.is_empty() || replies.iter().any(Result::is_err) {
            let doubt =
                text!("The {id} has no selector, and labkit has not reached its endpoints: {addresses}.");
            self.notes.lock().add_doubt(doubt);
        }
        None
    }

    /// Returns the pods that a Service selects, whether they are ready or not.
    pub(super) fn backends_of(&self, service: &Service) -> Vec<&Pod> {
        let mut pods = self.objects.list::<Pod>(&service.id.namespace);
        pods.retain(|pod| service.selects(pod.labels()) && pod.is_active());
        pods
    }

    /// Returns a few pods, among them one of each workload.
    fn sample<'a>(&self, pods: &[&'a Pod]) -> Vec<&'a Pod> {
        let mut workloads = BTreeSet::new();
        let mut first = Vec::new();
        let mut others = Vec::new();
        for &pod in pods {
            if workloads.insert(&self.objects.workload_of(pod).id.key) {
                first.push(pod);
            } else {
                others.push(pod);
            }
        }
        first.extend(others);
        first.truncate(TRIED_MAX);
        first
    }

    /// Finds the pods that a Service should have, and that are missing or not ready.
    async fn missing_backends(&self, service: &Service, pods: &[&Pod]) -> Option<Chain> {
        let has_ready_pod = pods.iter().any(|pod| pod.is("Ready"));
        let mut workloads: Vec<&Object> = WORKLOAD_KINDS
            .iter()
            .flat_map(|kind| self.objects.list_of_kind(kind, &service.id.namespace))
            .collect();
        workloads.retain(|object| {
            let workload = object.workload();
            let is_unused = has_ready_pod && workload.replicas == Some(0);
            workload.pod_labels().is_some_and(|labels| service.selects(labels))
                && self.objects.workload_of(object).id == object.id
                && !is_unused
        });
        for pod in pods {
            if !pod.is("Ready") || self.objects.workload_of(pod).id == pod.id {
                workloads.push(pod);
            }
        }
        if pods.is_empty() && workloads.is_empty() {
            return Some(vec![self.unmatched_selector(service)]);
        }
        self.first_problem_of_any(&workloads).await
    }

    /// Explains a selector that matches no pod, and lists the labels that the pods do have.
    fn unmatched_selector(&self, service: &Service) -> Link {
        let id = &service.id;
        let wanted = service.selector();
        let neighbors = self.objects.list::<Pod>(&id.namespace);
        let chosen_labels = |pod: &&Pod| {
            let mut labels = pod.labels().clone();
            labels.retain(|key, _| wanted.contains_key(key) || !(key.contains("hash") || key.contains('/')));
            (!labels.is_empty()).then(|| as_selector(&labels))
        };
        let labels = some_of(neighbors.iter().filter_map(chosen_labels).collect::<BTreeSet<_>>());
        let selector = as_selector(wanted);
        if let Some(ended) = neighbors.iter().find(|pod| service.selects(pod.labels())) {
            let text = text!(
                "Its selector {selector} matches only pods that have ended or are being deleted, such as the {pod}.",
                pod = ended.id
            );
            return id.link(text).open();
        }
        let mut link = id.setting("selector", text!("Its selector {selector} matches no pod."));
        let mut all = self.objects.list::<Pod>("").into_iter();
        if let Some(pod) = all.find(|pod| pod.id.namespace != id.namespace && service.selects(pod.labels())) {
            let namespace = &pod.id.namespace;
            link = link.and(text!(
                "There are such pods in the namespace {namespace}, but a Service selects only in its own."
            ));
        } else if !labels.is_empty() {
            link = link.and(text!("The pods here have these labels: {labels}."));
        }
        let gone = self.last_deletion("Pod", &id.namespace, |pod| service.selects(pod.labels()));
        let relabeled =
            neighbors.iter().flat_map(|pod| wanted.keys().map(|key| pod.id.update(&format!("labels.{key}"))));
        link.origins(relabeled)
            .origins(gone)
            .command(format!("kubectl get pods --show-labels{}", id.namespace_flag()))
    }

    /// Sends a request to the target port of one pod. An answer that is no failure is only noted.
    async fn examine_endpoint(
        &self,
        service: &Service,
        port: &ServicePort,
        pod: &Pod,
        path: &str,
    ) -> Option<Chain> {
        let id = &service.id;
        let other = &pod.id;
        let Some(number) = target_port(port, pod) else {
            return self.missing_named_port(service, port, pod).map(|link| vec![link]);
        };
        match self.http_get(pod, number, path).await? {
            Answer::Refused => Some(self.closed_port(service, port, pod, number)),
            Answer::Silence { calls } => {
                let text =
                    text!("The {id} reaches the {other}, which does not answer a request on port {number}.");
                Some(self.explain_program(self.server_of(pod, number)?, text, &calls).await)
            }
            Answer::Response { code: code @ 500.., body, calls } => {
                let text = text!("The {id} reaches the {other}, which answers with {code}: \"{body}\"");
                Some(self.explain_program(self.server_of(pod, number)?, text, &calls).await)
            }
            // An API may well have nothing at this path.
            Answer::Response { code: code @ 400.., .. } => {
                let text = text!("The pods of the {service} answer GET {path} with {code}.", service = id);
                self.notes.lock().add_doubt(text);
                None
            }
            Answer::Response { code, .. } => {
                self.notes
                    .lock()
                    .add_answer(id, text!("Its pods answer GET {path} on port {number} with {code}."));
                None
            }
        }
    }

    /// Explains a port of a Service whose `targetPort` is a name that a pod does not declare.
    fn missing_named_port(&self, service: &Service, port: &ServicePort, pod: &Pod) -> Option<Link> {
        let Some(IntOrString::String(name)) = &port.target_port else { return None };
        let id = &service.id;
        let other = &pod.id;
        let text = text!(
            "The {id} forwards to the {protocol} port named {name}, which the {other} does not have.",
            protocol = port.protocol.or_empty()
        );
        let link = id.setting("targetPort", text);
        let renamed = self.objects.workload_of(pod).id.update("ports");
        // Either side may be wrong, unless only the Service has changed.
        let is_open = !self.causes_of(&other.link(link.text.clone()).origin(renamed.clone())).is_empty();
        Some(Link { is_open, ..link.origin(renamed) })
    }

    /// Explains a pod that refuses connections on the target port of a Service.
    fn closed_port(&self, service: &Service, port: &ServicePort, pod: &Pod, number: u16) -> Chain {
        let id = &service.id;
        let other = &pod.id;
        let open_ports = self.open_ports(pod);
        if open_ports.contains(&number) {
            let link = id
                .link(text!("The {id} forwards to port {number}, on which the {other} refuses connections."));
            let cause = describe_refusal(number, &open_ports).map(|text| other.link(text));
            return chain(link, cause.map(|cause| self.blame_template(cause, pod, &["containers"])));
        }
        let link = id.setting(
            "targetPort",
            text!("The {id} forwards to port {number}, on which nothing listens in the {other}."),
        );
        if let Some(wait) = self.time_to_open(pod, number) {
            let left = human_duration(wait);
            return vec![
                link.and(text!("The program is starting, and opens that port in {left}.")).passing(),
            ];
        }
        let workload = &self.objects.workload_of(pod).id;
        let serves = |backend: &&Pod| {
            self.objects.workload_of(backend).id != *workload
                && target_port(port, backend).is_some_and(|number| self.open_ports(backend).contains(&number))
        };
        if let Some(intended) = self.backends_of(service).into_iter().find(serves) {
            let text = text!(
                "Its selector {selector} matches the {workload} as well as the {intended}, which does listen there.",
                selector = as_selector(service.selector()),
                intended = self.objects.workload_of(intended).id
            );
            let selector = id.setting("selector", text).origin(workload.update("labels"));
            return vec![
                link,
                selector.command(format!("kubectl get pods --show-labels{}", id.namespace_flag())),
            ];
        }
        match describe_refusal(number, &open_ports) {
            Some(ports) => vec![link.and(ports)],
            None => vec![link.and(text!("No program of the pod listens on any port.")).open()],
        }
    }

    /// Connects to a Service from other pods. A network policy that admits some of them works as intended.
    async fn unreachable_from_clients(
        &self,
        service: &Service,
        port: &ServicePort,
        backends: &[&Pod],
    ) -> Option<Chain> {
        let id = &service.id;
        let (host, number) = self.address_for_clients(service, port, backends)?;
        let mut blocked = None;
        let mut is_reached = false;
        for client in self.clients_for(service, backends) {
            let Some(Probe { replies, calls }) = self.connect(client, &host, number).await else { continue };
            let other = if client.id.namespace == id.namespace {
                client.id.to_string()
            } else {
                format!("{} {}", client.id.kind, client.id.object_key())
            };
            if replies.iter().all(Result::is_ok) {
                self.notes.lock().add_answer(id, text!("The {other} reaches it on port {number}."));
                is_reached = true;
            } else if self.is_kept_out(client, service, number, &calls).await {
                self.notes
                    .lock()
                    .add_answer(id, text!("A NetworkPolicy keeps the {other} from reaching it."));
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
        if service.ports().iter().any(|port| port.protocol.or_empty() != "TCP") {
            let doubt = text!(
                "No other pod reaches the {id} on TCP port {number}. labkit did not try its other protocols."
            );
            self.notes.lock().add_doubt(doubt);
            return None;
        }
        // labkit chose the client, so its labels do not matter.
        let rest = self.failure_in(client, &calls).await?.into_iter().filter(|link| !link.is_open);
        Some(chain(id.link(text!("The {id} has ready pods, but no other pod can reach it.")), rest))
    }

    /// Returns the host and the port to which a client of a Service connects.
    fn address_for_clients(
        &self,
        service: &Service,
        port: &ServicePort,
        backends: &[&Pod],
    ) -> Option<(String, u16)> {
        // The clients of a headless Service connect to its pods.
        let number = if service.is_headless() {
            target_port(port, backends.first()?)?
        } else {
            u16::try_from(port.port).ok()?
        };
        let has_dns = self.cluster.spec().network.is_some();
        if has_dns {
            return Some((format!("{}.{}", service.id.name, service.id.namespace), number));
        }
        (!service.is_headless()).then(|| (service.cluster_ip().to_owned(), number))
    }

    /// Whether a policy keeps a client from a Service, and not only from the DNS server.
    async fn is_kept_out(&self, client: &Pod, service: &Service, port: u16, calls: &[Call]) -> bool {
        let Some(denied) = calls.iter().find(|call| has_failed(call) && denial(call).is_some()) else {
            return false;
        };
        if denied.question().is_none() {
            return true;
        }
        let by_address = self.connect(client, service.cluster_ip(), port).await;
        !by_address.is_some_and(|probe| probe.replies.iter().all(Result::is_ok))
    }

    /// Returns the pods from which to try a Service: one for each workload and node, beginning with its own namespace.
    fn clients_for(&self, service: &Service, backends: &[&Pod]) -> Vec<&Pod> {
        let mut pods = self.objects.list::<Pod>("");
        pods.retain(|pod| {
            let uses_cluster_dns =
                pod.spec().dns_policy.or_empty() == "ClusterFirst" && !pod.uses_host_network();
            pod.is("Ready") && uses_cluster_dns && backends.iter().all(|backend| backend.id != pod.id)
        });
        pods.sort_by_key(|pod| pod.id.namespace != service.id.namespace);
        let mut seen = BTreeSet::new();
        let mut clients = Vec::new();
        for pod in pods {
            if seen.insert((&self.objects.workload_of(pod).id.key, pod.node())) {
                clients.push(pod);
            }
        }
        clients.truncate(TRIED_MAX);
        clients
    }

    /// Whether a pod that labkit has not tried may reach a Service, such as that of a Job which has ended.
    fn may_have_other_clients(&self, service: &Service) -> bool {
        let pods = self.objects.list::<Pod>("");
        let address = service.cluster_ip();
        let mut calls =
            pods.iter().filter(|pod| pod.has_ended()).flat_map(|pod| self.cluster.calls_of(pod.uid()));
        pods.len() > SMALL_CLUSTER_PODS_MAX
            || calls.any(|call| call.sent.destination.to_string() == address && !has_failed(&call))
    }
}

/// Returns the port of a pod that a port of a Service leads to.
pub(super) fn target_port(port: &ServicePort, pod: &Pod) -> Option<u16> {
    let number = match port.target_port.as_ref()? {
        IntOrString::Int(number) => *number,
        IntOrString::String(name) => {
            let mut declared = containers_of(pod).flat_map(|container| container.spec.ports.or_empty());
            declared
                .find(|declared| declared.name.or_empty() == name && declared.protocol == port.protocol)?
                .container_port
        }
    };
    u16::try_from(number).ok()
}

/// Counts the pods of a Service. That is a symptom only if there are none.
fn ready_pods(service: &Service, ready: &[&Pod]) -> Link {
    let id = &service.id;
    let count = ready.len();
    let command = format!(
        "kubectl get endpointslices -l kubernetes.io/service-name={}{}",
        id.name,
        id.namespace_flag()
    );
    let link = id
        .link(text!("The {id} has {count} ready pod." | "The {id} has {count} ready pods."))
        .command(command);
    if ready.is_empty() { link } else { link.neutral() }
}

/// Finds a port of a Service that none of its slices has. They are matched by name and protocol.
fn unlisted_port(service: &Service, slices: &[&EndpointSlice]) -> Option<Link> {
    let id = &service.id;
    let describe = |name: &str, protocol: &str| format!("\"{name}\" ({protocol})");
    let listed = slices.iter().flat_map(|slice| slice.resource.ports.or_empty());
    let listed: Vec<String> =
        listed.map(|port| describe(port.name.or_empty(), port.protocol.or_empty())).collect();
    let mut offered =
        service.ports().iter().map(|port| describe(port.name.or_empty(), port.protocol.or_empty()));
    let port = offered.find(|port| !listed.contains(port))?;
    let listed = some_of(listed);
    let text = text!(
        "The {id} has the port {port}, but its endpoints have only {listed}. The names and protocols must be equal."
    );
    Some(id.setting("ports", text))
}

/// Finds a Service of the type LoadBalancer that has no external address.
fn load_balancer(service: &Service) -> Option<Chain> {
    let id = &service.id;
    let balancer = service.status().load_balancer.as_ref();
    let has_address = balancer.is_some_and(|balancer| !balancer.ingress.or_empty().is_empty());
    if !service.has_type("LoadBalancer") || has_address {
        return None;
    }
    Some(vec![id.link(text!(
        "The {id} works inside the cluster, but has no external address, because no cloud controller has created a load balancer for it."
    ))])
}
