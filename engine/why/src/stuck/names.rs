//! Names that a pod cannot resolve.

use labkit_api::json::Json;
use labkit_cluster::network::dns::ResponseCode;
use labkit_cluster::{Call, CallEnd};
use labkit_text::text;

use super::calls::has_failed;
use crate::Inquiry;
use crate::answer::{Chain, Link, chain, quote};
use crate::objects::{Id, Object};

impl Inquiry<'_> {
    /// Returns a host for which no query found an address. A resolver first tries the host with each search domain.
    pub(super) fn unresolved<'a>(&self, pod: &Object, calls: &'a [Call]) -> Option<(String, &'a Call)> {
        let queries = Vec::from_iter(
            calls.iter().filter_map(|call| Some((call.question()?.trim_end_matches('.'), call))),
        );
        let suffix = format!(".{}.svc.cluster.local", pod.id.namespace);
        let has_search = queries.iter().any(|(name, _)| name.ends_with(&suffix));
        let hosts = queries.iter().filter_map(|(name, call)| {
            Some((if has_search { name.strip_suffix(&suffix)? } else { name }, *call))
        });
        let is_found = |host: &str| {
            let is_try = |name: &str| {
                name.strip_prefix(host).is_some_and(|rest| rest.is_empty() || rest.starts_with('.'))
            };
            queries.iter().any(|(name, call)| is_try(name) && call.end == CallEnd::Dns(ResponseCode::NoError))
        };
        let is_waiting = |call: &Call| call.end == CallEnd::Open && !has_failed(call);
        let (host, call) = hosts
            .filter(|(host, call)| !is_found(host) && !is_waiting(call))
            .max_by_key(|(host, _)| host.len())?;
        Some((host.to_owned(), call))
    }

    pub(super) async fn name(&self, pod: &Object, host: &str, query: &Call) -> Chain {
        let id = &pod.id;
        let link = id.link(text!("The {id} cannot resolve the name {host}."));
        let link = link.command(format!(
            "kubectl exec {}{} -- nslookup {}",
            id.name,
            id.namespace_flag(),
            quote(host)
        ));
        let policy = pod["spec"]["dnsPolicy"].text();
        if !policy.starts_with("ClusterFirst") {
            let text = text!("Its dnsPolicy is {policy}, so it does not ask the cluster's DNS server.");
            return chain(link, self.in_template(id.link(text), pod, "dns"));
        }
        if has_failed(query) {
            let dns = self.objects.id("Service", "kube-system", "kube-dns");
            let rest = if self.objects.get(&dns).is_some() {
                self.obstacle(pod, query).await
            } else {
                Some(vec![self.missing(&dns)])
            };
            return chain(link, rest.unwrap_or_default());
        }
        let labels =
            Vec::from_iter(host.trim_end_matches(".cluster.local").trim_end_matches(".svc").split('.'));
        let service = |namespace: &str, name: &str| self.objects.find("Service", namespace, name);
        let (found, hostname) = match labels[..] {
            [name] => (service(&id.namespace, name), None),
            [first, second] => service(second, first)
                .map_or((service(&id.namespace, second), Some(first)), |found| (Some(found), None)),
            [hostname, name, namespace] => (service(namespace, name), Some(hostname)),
            _ => (None, None),
        };
        let Some(found) = found else {
            let missing = match labels[..] {
                [hostname, name, ..] if self.objects.find("Pod", &id.namespace, hostname).is_some() => {
                    Some((id.namespace.as_str(), name))
                }
                [name] => Some((id.namespace.as_str(), name)),
                [name, namespace] => Some((namespace, name)),
                _ => None,
            };
            let missing =
                missing.map(|(namespace, name)| self.missing(&self.objects.id("Service", namespace, name)));
            let was_deleted = missing.as_ref().is_some_and(|missing| !self.behind(missing).is_empty());
            // Either the Service or the name may be wrong.
            let source = self
                .source_of_host(pod, host)
                .or_else(|| self.outdated_variables(pod))
                .filter(|_| !was_deleted);
            return chain(link, missing.into_iter().chain(source.map(|source| source.open())));
        };
        chain(link, self.record(found, hostname).await)
    }

    /// Explains why the DNS server has no record for a Service that exists, or for one of its pods.
    async fn record(&self, service: &Object, hostname: Option<&str>) -> Chain {
        let (id, is_headless) = (&service.id, service["spec"]["clusterIP"] == "None");
        if service["spec"]["type"] == "ExternalName" {
            let text = text!(
                "The {id} is an alias for {name}, which does not resolve.",
                name = service["spec"]["externalName"].text()
            );
            return vec![id.setting("externalName", text)];
        }
        if hostname.is_some() && !is_headless {
            return vec![not_headless(id)];
        }
        let member = hostname.map(|name| self.objects.id("Pod", &id.namespace, name));
        if let Some(pod) = member.as_ref().and_then(|member| self.objects.get(member)) {
            let subdomain = pod["spec"]["subdomain"].text();
            if subdomain != id.name {
                let text = text!(
                    "The {id} has the subdomain `{subdomain}`, so it has no name under the {service}.",
                    id = pod.id,
                    service = service.id
                );
                return self.in_template(pod.id.link(text), pod, "serviceName");
            }
            if !pod.is("Ready") && service["spec"]["publishNotReadyAddresses"] != true {
                let link =
                    id.setting("publishNotReady", text!("The {id} gives names only to pods that are ready."));
                return chain(link, self.object(pod).await.unwrap_or_default());
            }
        }
        if is_headless {
            let missing = member
                .filter(|member| self.objects.get(member).is_none())
                .map(|member| vec![self.missing(&member).open()]);
            if let Some(chain) = self.service(service, "/").await.or(missing) {
                return chain;
            }
        }
        let configuration = self.objects.id("ConfigMap", "kube-system", "coredns");
        let corefile = self.objects.get(&configuration).map_or("", |own| own["data"]["Corefile"].text());
        let text = text!("The {id} exists, but CoreDNS has no record for it.");
        let zone = text!("The {configuration} does not make CoreDNS serve the zone cluster.local.");
        match corefile.contains("kubernetes cluster.local ") {
            true => vec![id.link(text).open()],
            false => vec![id.link(text), configuration.setting("data", zone)],
        }
    }
}

pub(super) fn not_headless(id: &Id) -> Link {
    id.setting("clusterIP", text!("The {id} has a cluster IP. Only a headless Service gives its pods names."))
}
