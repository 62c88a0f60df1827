//! Names that a pod cannot resolve.

use labkit_cluster::network::dns::ResponseCode;
use labkit_cluster::shell::is_on_internet;
use labkit_cluster::{Call, CallEnd};
use labkit_objects::kinds::{Pod, Service, StatefulSet};
use labkit_objects::{Id, OrEmpty};
use labkit_text::text;

use super::calls::has_failed;
use crate::Inquiry;
use crate::answer::{Chain, Link, Linked, chain, either_at_fault, quote};

const HTTPS_PORT: u16 = 443;

/// The name that every cluster has.
const API_SERVER: &str = "kubernetes.default.svc.cluster.local";

impl Inquiry<'_> {
    /// Returns a host for which no query found an address. A resolver first tries the host with each search domain.
    pub(super) fn unresolved_host<'a>(&self, pod: &Pod, calls: &'a [Call]) -> Option<(String, &'a Call)> {
        let queries: Vec<(&str, &Call)> =
            calls.iter().filter_map(|call| Some((call.question()?.trim_end_matches('.'), call))).collect();
        let suffix = format!(".{}.svc.cluster.local", pod.id.namespace);
        let has_search = queries.iter().any(|(name, _)| name.ends_with(&suffix));
        let mut failed = Vec::new();
        for &(name, call) in &queries {
            let host = if has_search { name.strip_suffix(&suffix) } else { Some(name) };
            let Some(host) = host else { continue };
            let is_waiting = call.end == CallEnd::Open && !has_failed(call);
            if !is_waiting && !is_resolved(host, &queries) {
                failed.push((host, call));
            }
        }
        let (host, call) = failed.into_iter().max_by_key(|(host, _)| host.len())?;
        Some((host.to_owned(), call))
    }

    /// Explains why a pod cannot resolve `host`. `query` is one of its failed queries.
    pub(super) async fn explain_unresolved_name(&self, pod: &Pod, host: &str, query: &Call) -> Chain {
        let id = &pod.id;
        let command = format!("kubectl exec {}{} -- nslookup {}", id.name, id.namespace_flag(), quote(host));
        let link = id.link(text!("The {id} cannot resolve the name {host}.")).command(command);
        let outside = || {
            let text =
                text!("The name is outside the cluster, and the simulated cluster has no internet access.");
            id.link(text).open()
        };
        if host.contains("$(")
            && let Some(cause) = self.unexpanded_variable(pod)
        {
            return vec![link, cause];
        }
        if let Some(policy) = self.other_resolver(pod) {
            return vec![link, if is_on_internet(host) { outside() } else { policy }];
        }
        if has_failed(query) {
            let dns = self.objects.id("Service", "kube-system", "kube-dns");
            if self.objects.get(&dns).is_none() {
                return vec![link, self.missing_object(&dns)];
            }
            return match self.obstacle(pod, query).await {
                Some(rest) if !rest.is_empty() => chain(link, rest),
                _ => vec![link.open()],
            };
        }
        if is_on_internet(host) {
            return vec![link, outside()];
        }
        let labels: Vec<&str> =
            host.trim_end_matches(".cluster.local").trim_end_matches(".svc").split('.').collect();
        match self.service_named(&id.namespace, &labels) {
            Some((service, hostname)) => {
                chain(link, self.explain_missing_record(pod, service, hostname).await)
            }
            None => chain(link.open(), self.unknown_service(pod, host, &labels)),
        }
    }

    /// Explains a pod that does not ask the cluster's DNS server.
    fn other_resolver(&self, pod: &Pod) -> Option<Link> {
        let text = match pod.spec().dns_policy.or_empty() {
            "ClusterFirst" if pod.uses_host_network() => text!(
                "It has hostNetwork, so it asks the DNS server of its node. To ask the cluster's, it needs the dnsPolicy ClusterFirstWithHostNet."
            ),
            "ClusterFirst" | "ClusterFirstWithHostNet" => return None,
            policy => text!("Its dnsPolicy is {policy}, so it does not ask the cluster's DNS server."),
        };
        Some(self.blame_template(pod.id.link(text), pod, &["dnsPolicy", "hostNetwork"]))
    }

    /// Returns the Service that a name refers to, and the name of the pod below it.
    fn service_named<'a>(&self, namespace: &str, labels: &[&'a str]) -> Option<(&Service, Option<&'a str>)> {
        let service = |namespace: &str, name: &str| self.objects.find::<Service>(namespace, name);
        match *labels {
            [name] => Some((service(namespace, name)?, None)),
            [name, namespace] if let Some(found) = service(namespace, name) => Some((found, None)),
            [hostname, name] => Some((service(namespace, name)?, Some(hostname))),
            [hostname, name, namespace] => Some((service(namespace, name)?, Some(hostname))),
            _ => None,
        }
    }

    /// Explains a Service of the type ExternalName that stands for another Service, which does not exist.
    pub(super) fn missing_target(&self, alias: &Service) -> Option<Chain> {
        let id = &alias.id;
        let host = alias.spec().external_name.or_empty();
        let mut labels = host.trim_end_matches('.').strip_suffix(".svc.cluster.local")?.rsplit('.');
        let namespace = labels.next()?;
        let target = self.objects.id("Service", namespace, labels.next()?);
        if self.objects.get(&target).is_some() {
            return None;
        }
        let link = id.setting("externalName", text!("The {id} is another name for {host}."));
        Some(either_at_fault(link.neutral(), self.missing_object(&target)))
    }

    /// Explains a name that refers to no Service, and says where the pod has the name from.
    fn unknown_service(&self, pod: &Pod, host: &str, labels: &[&str]) -> Chain {
        let here = pod.id.namespace.as_str();
        let (namespace, name) = match *labels {
            [hostname, name, ..] if self.objects.find::<Pod>(here, hostname).is_some() => (here, name),
            [name] => (here, name),
            [name, namespace] | [_, name, namespace] => (namespace, name),
            _ => return Vec::new(),
        };
        let mut missing = self.missing_object(&self.objects.id("Service", namespace, name));
        if !self.causes_of(&missing).is_empty() {
            return vec![missing];
        }
        let mut services = self.objects.list::<Service>("").into_iter();
        if let Some(namesake) = services.find(|service| service.id.name == name) {
            missing = missing
                .and(text!("Its name from here is {name}.{namespace}.", namespace = namesake.id.namespace));
        }
        // Either the Service or the name may be wrong.
        let source = self.source_of_address(pod, host).or_else(|| self.outdated_variables(pod));
        chain(missing, source.map(Link::open))
    }

    /// Explains why the DNS server has no record for a Service that exists, or for one of its pods.
    async fn explain_missing_record(&self, client: &Pod, service: &Service, hostname: Option<&str>) -> Chain {
        let id = &service.id;
        let is_headless = service.is_headless();
        if service.has_type("ExternalName") {
            let name = service.spec().external_name.or_empty();
            return vec![
                id.setting("externalName", text!("The {id} is an alias for {name}, which does not resolve.")),
            ];
        }
        if hostname.is_some() && !is_headless {
            return vec![not_headless(id)];
        }
        let member = hostname.map(|name| self.objects.id("Pod", &id.namespace, name));
        if let Some(pod) = member.as_ref().and_then(|member| self.objects.get_typed(member))
            && let Some(chain) = self.unnamed_pod(service, pod).await
        {
            return chain;
        }
        if let Some(link) = member.as_ref().and_then(|member| self.later_member(client, member)) {
            return vec![link];
        }
        let backends = self.backends_of(service);
        if is_headless
            && hostname.is_none()
            && !publishes_all(service)
            && !backends.iter().any(|pod| pod.is("Ready"))
            && backends.iter().any(|pod| pod.id == client.id)
        {
            return vec![
                only_ready_pods(id).and(text!("The pod that asks is one of them, and is not ready itself.")),
            ];
        }
        if is_headless && let Some(chain) = self.examine_service(service, "/").await {
            return chain;
        }
        if let Some(member) = member.filter(|member| self.objects.get(member).is_none()) {
            return vec![self.missing_object(&member).open()];
        }
        self.unserved_zone(client, service).await
    }

    /// Explains a Service that should have a record. If the API server's name has none either, CoreDNS is misconfigured.
    async fn unserved_zone(&self, client: &Pod, service: &Service) -> Chain {
        let id = &service.id;
        let link = id.link(text!("The {id} exists, but CoreDNS has no record for it."));
        let probe = self.connect(client, API_SERVER, HTTPS_PORT).await;
        if probe.is_none_or(|probe| self.unresolved_host(client, &probe.calls).is_none()) {
            return vec![link.open()];
        }
        let configuration = self.objects.id("ConfigMap", "kube-system", "coredns");
        let text =
            text!("It has none for {API_SERVER} either. The {configuration} decides which zones it serves.");
        vec![link, configuration.setting("data", text)]
    }

    /// Finds the reason why a pod has no name under a headless Service: its subdomain, or that it is not ready.
    async fn unnamed_pod(&self, service: &Service, pod: &Pod) -> Option<Chain> {
        let id = &service.id;
        let subdomain = pod.spec().subdomain.or_empty();
        if subdomain != id.name {
            let text = text!(
                "The {pod} has the subdomain `{subdomain}`, so it has no name under the {id}.",
                pod = pod.id
            );
            return Some(vec![self.blame_template(pod.id.link(text), pod, &["serviceName", "subdomain"])]);
        }
        if pod.is("Ready") || publishes_all(service) {
            return None;
        }
        let rest = self.examine_object(pod).await.unwrap_or_default();
        let link = only_ready_pods(id);
        // If the pod in turn waits for such a name, the setting is the cause.
        if rest.last().is_some_and(|last| last.text == link.text) {
            return Some(vec![
                link.and(text!("The {pod} is not ready, and also waits for such a name.", pod = pod.id)),
            ]);
        }
        Some(chain(link, rest))
    }

    /// Finds a pod that its StatefulSet creates only after the one that asks for its name is ready.
    fn later_member(&self, client: &Pod, member: &Id) -> Option<Link> {
        let set = self.objects.owner_of(client)?.typed::<StatefulSet>()?;
        let id = &set.id;
        let ordinal = |pod: &Id| pod.name.strip_prefix(&id.name)?.strip_prefix('-')?.parse::<i32>().ok();
        let start = set.spec().ordinals.as_ref().and_then(|ordinals| ordinals.start).unwrap_or(0);
        let later = ordinal(&client.id)? + 1..start + set.spec().replicas?;
        let is_waiting = self.objects.get(member).is_none() && later.contains(&ordinal(member)?);
        if !is_waiting || client.is("Ready") || set.spec().pod_management_policy.or_empty() == "Parallel" {
            return None;
        }
        let text = text!(
            "The {id} creates the {member} only when the {client} is ready, because its podManagementPolicy is OrderedReady.",
            client = client.id
        );
        Some(id.setting("podManagementPolicy", text))
    }
}

/// Whether a query for the host has succeeded, with or without a search domain.
fn is_resolved(host: &str, queries: &[(&str, &Call)]) -> bool {
    queries.iter().any(|(name, call)| {
        let is_for_host =
            name.strip_prefix(host).is_some_and(|rest| rest.is_empty() || rest.starts_with('.'));
        is_for_host && call.end == CallEnd::Dns(ResponseCode::NoError)
    })
}

fn publishes_all(service: &Service) -> bool {
    service.spec().publish_not_ready_addresses == Some(true)
}

fn only_ready_pods(id: &Id) -> Link {
    let text = text!(
        "The {id} gives names only to pods that are ready, because it does not set publishNotReadyAddresses."
    );
    id.setting("publishNotReadyAddresses", text)
}

pub(super) fn not_headless(id: &Id) -> Link {
    id.setting("clusterIP", text!("The {id} has a cluster IP. Only a headless Service gives its pods names."))
}
