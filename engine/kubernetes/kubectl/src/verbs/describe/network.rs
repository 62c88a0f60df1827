//! Services, their endpoints and addresses, Ingresses and NetworkPolicies.

use std::collections::BTreeSet;

use labkit_api::json::Json;
use serde_json::Value;

use super::events;
use super::page::{ANNOTATIONS, LABELS, NAME, NAMESPACE, Page};
use super::policy::CONDITIONS;
use super::related::Related;
use crate::error::Result;

const SERVICE: &str = "\
Selector:\t{selector:pairs|<none>}
Type:\t{type}
IP Family Policy:\t{ipFamilyPolicy?}
IP Families:\t{ipFamilies:comma|<none>}
IP:\t{clusterIP}
IPs:\t{clusterIPs:comma|<none>}
External IPs:\t{externalIPs:comma?}
Desired LoadBalancer IP:\t{loadBalancerIP?}
External Name:\t{externalName?}
";
const SERVICE_PORT: &str = "\
Port:\t{name|<unset>}\t{port}/{protocol}
TargetPort:\t{targetPort|0}/{protocol}
AppProtocol:\t{appProtocol?}
NodePort:\t{name|<unset>}\t{nodePort?}/{protocol}
";
const TRAFFIC: &str = "\
Session Affinity:\t{sessionAffinity}
External Traffic Policy:\t{externalTrafficPolicy?}
Internal Traffic Policy:\t{internalTrafficPolicy?}
HealthCheck NodePort:\t{healthCheckNodePort?}
LoadBalancer Source Ranges:\t{loadBalancerSourceRanges:comma?}
Traffic Distribution:\t{trafficDistribution?}
";
const ENDPOINT: &str = "  - Addresses:\t{addresses:comma_space|<none>}
    Conditions:
      Ready:\t{conditions.ready|<unset>}
    Hostname:\t{hostname|<unset>}
    TargetRef:\t{targetRef.kind}/{targetRef.name?}
    NodeName:\t{nodeName|<unset>}
    Zone:\t{zone|<unset>}
";
/// Further endpoints of a port are only counted.
const ENDPOINTS_MAX: usize = 3;

pub(super) async fn service(page: &mut Page, service: &Value, related: Related<'_>) {
    let spec = &service["spec"];
    let slices = related.endpoint_slices(service.namespace(), service.name()).await.unwrap_or_default();
    page.head(service);
    page.put(spec, SERVICE);
    let balancer = |own: &Value| ["{ip?}", " ({ipMode?})"].map(|part| page.render(own, part)).concat();
    let balancers = service["status"]["loadBalancer"]["ingress"].items().iter();
    let balancers = balancers
        .map(|own| if own["ip"].is_null() { own["hostname"].text().to_owned() } else { balancer(own) });
    page.put(&balancers.collect(), "LoadBalancer Ingress:\t{:comma_space?}\n");
    for port in spec["ports"].items() {
        page.put(port, SERVICE_PORT);
        page.line(format!("Endpoints:\t{}", ready_endpoints(&slices, port["name"].text())));
    }
    page.put(spec, TRAFFIC);
}

fn ready_endpoints(slices: &[Value], port_name: &str) -> String {
    if slices.is_empty() {
        return "<none>".to_owned();
    }
    let (mut ready, mut has_more) = (Vec::new(), false);
    for slice in slices {
        let ports = slice["ports"].items();
        let port = ports.iter().find(|port| port["name"].text() == port_name);
        for endpoint in slice["endpoints"].items().iter().filter(|_| port.is_some() || ports.is_empty()) {
            // As in kubectl, an endpoint that is not ready can lead to "+ 0 more...".
            has_more |= ready.len() == ENDPOINTS_MAX;
            let address = endpoint["addresses"][0].text();
            ready.extend((endpoint["conditions"]["ready"] != false).then(|| match port {
                None => address.to_owned(),
                Some(port) if address.contains(':') => format!("[{address}]:{}", port["port"]),
                Some(port) => format!("{address}:{}", port["port"]),
            }));
        }
    }
    let more = ready.split_off(ready.len().min(ENDPOINTS_MAX)).len();
    if has_more { format!("{} + {more} more...", ready.join(",")) } else { ready.join(",") }
}

pub(super) fn endpoints(page: &mut Page, endpoints: &Value) {
    page.head(endpoints);
    page.line("Subsets:");
    for subset in endpoints["subsets"].items() {
        for (title, field) in [("  Addresses", "addresses"), ("  NotReadyAddresses", "notReadyAddresses")] {
            let addresses = subset[field].items().iter().map(|address| address["ip"].text()).collect();
            page.put_all(&addresses, &[title, ":\t{:comma|<none>}\n"]);
        }
        let heading = "  Ports:\n    Name\tPort\tProtocol\n    ----\t----\t--------\n";
        page.table(&subset["ports"], heading, "    {name|<unset>}\t{port}\t{protocol}\n");
        page.line("");
    }
}

pub(super) fn endpoint_slice(page: &mut Page, slice: &Value) {
    page.head(slice);
    page.put(slice, "AddressType:\t{addressType}\n");
    if slice["ports"].items().is_empty() {
        page.line("Ports: <unset>");
    }
    let heading = "Ports:\n  Name\tPort\tProtocol\n  ----\t----\t--------\n";
    page.table(&slice["ports"], heading, "  {name|<unset>}\t{port|<unset>}\t{protocol}\n");
    if slice["endpoints"].items().is_empty() {
        page.line("Endpoints: <none>");
    }
    page.table(&slice["endpoints"], "Endpoints:\n", ENDPOINT);
}

pub(super) fn service_cidr(page: &mut Page, range: &Value) {
    page.put_all(range, &[NAME, LABELS, ANNOTATIONS, "CIDRs:\t{spec.cidrs:comma_space}\n"]);
    page.table(&range["status"]["conditions"], &["Status:\n", CONDITIONS[0]].concat(), CONDITIONS[1]);
}

pub(super) fn ip_address(page: &mut Page, address: &Value) {
    page.put_all(address, &[NAME, LABELS, ANNOTATIONS]);
    let parent = "Parent Reference:\n  Group:\t{group}\n  Resource:\t{resource}\n  Namespace:\t{namespace}\n  Name:\t{name}\n";
    page.put_some(&address["spec"]["parentRef"], parent);
}

pub(super) fn ingress_class(page: &mut Page, class: &Value) {
    page.put_all(class, &[NAME, LABELS, ANNOTATIONS, "Controller:\t{spec.controller}\n"]);
    let parameters = "Parameters:\n  APIGroup:\t{apiGroup?}\n  Kind:\t{kind}\n  Name:\t{name}\n";
    page.put_some(&class["spec"]["parameters"], parameters);
}

pub(super) async fn ingress(page: &mut Page, ingress: &Value, related: Related<'_>) {
    let (spec, namespace) = (&ingress["spec"], ingress.namespace());
    let found = related.events(ingress).await;
    let balancers = ingress["status"]["loadBalancer"]["ingress"].items().iter();
    let addresses: BTreeSet<&str> =
        balancers.filter_map(|own| own["ip"].as_str().or(own["hostname"].as_str())).collect();
    page.put_all(ingress, &[NAME, LABELS, NAMESPACE]);
    page.put(&addresses.into_iter().collect(), "Address:\t{:comma}\n");
    page.put(spec, "Ingress Class:\t{ingressClassName|<none>}\n");
    let default = match &spec["defaultBackend"] {
        Value::Null => "<default>".to_owned(),
        default => backend(page, default, namespace, related).await,
    };
    page.line(format!("Default backend:\t{default}"));
    page.put_some(&spec["tls"], "TLS:\n");
    for tls in spec["tls"].items() {
        let action = if tls["secretName"].is_null() { "  SNI routes" } else { "  {secretName} terminates" };
        page.put_all(tls, &[action, " {hosts:comma}\n"]);
    }
    page.line("Rules:\n  Host\tPath\tBackends\n  ----\t----\t--------");
    let rules: Vec<&Value> = spec["rules"].items().iter().filter(|rule| !rule["http"].is_null()).collect();
    if rules.is_empty() {
        page.line(format!("  *\t*\t{default}"));
    }
    for rule in rules {
        page.put(rule, "  {host|*}\t\n");
        for path in rule["http"]["paths"].items() {
            let backend = backend(page, &path["backend"], namespace, related).await;
            page.line(format!("    \t{} \t{backend}", path["path"].text()));
        }
    }
    page.put(ingress, ANNOTATIONS);
    events::table(page, found);
}

async fn backend(page: &Page, backend: &Value, namespace: &str, related: Related<'_>) -> String {
    let target = &backend["service"];
    if target.is_null() {
        return page.render(&backend["resource"], "APIGroup: {apiGroup|<none>}, Kind: {kind}, Name: {name}");
    }
    let endpoints = backend_endpoints(target, namespace, related).await;
    let endpoints = endpoints.unwrap_or_else(|error| format!("<error: {error}>"));
    format!("{} ({endpoints})", page.render(target, "{name}:{port.number}{port.name}"))
}

async fn backend_endpoints(target: &Value, namespace: &str, related: Related<'_>) -> Result<String> {
    let (name, wanted) = (target["name"].text(), &target["port"]);
    let slices = related.endpoint_slices(namespace, name).await?;
    let service =
        related.kubectl.get(format!("/api/v1/namespaces/{namespace}/services/{name}")).json().await?;
    let is_wanted = |port: &&Value| match &wanted["name"] {
        Value::Null => port["port"] == wanted["number"],
        name => port["name"] == *name,
    };
    let port = service["spec"]["ports"].items().iter().rfind(is_wanted);
    Ok(ready_endpoints(&slices, port.map_or("", |port| port["name"].text())))
}

pub(super) fn policy(page: &mut Page, policy: &Value) {
    let spec = &policy["spec"];
    page.put_all(
        policy,
        &[NAME, NAMESPACE, "Created on:\t{metadata.creationTimestamp:date}\n", LABELS, ANNOTATIONS],
    );
    let everything = "<none> (Allowing the specific traffic to all pods in this namespace)";
    page.put_all(spec, &["Spec:\n  PodSelector:     {podSelector:selector|", everything, "}\n"]);
    for (kind, title, end) in [("Ingress", "From", "source"), ("Egress", "To", "destination")] {
        let direction = kind.to_lowercase();
        if !spec["policyTypes"].items().iter().any(|own| own == kind) {
            page.line(format!("  Not affecting {direction} traffic"));
            continue;
        }
        page.line(format!("  Allowing {direction} traffic:"));
        if spec[&direction].items().is_empty() {
            page.line(format!("    <none> (Selected pods are isolated for {direction} connectivity)"));
        }
        for (index, own) in spec[&direction].items().iter().enumerate() {
            if index > 0 {
                page.line("    ----------");
            }
            rule(page, own, title, end);
        }
    }
    page.put(spec, "  Policy Types: {policyTypes:comma_space|<none>}\n");
}

/// Adds a rule of a NetworkPolicy. `title` is `From` or `To`.
fn rule(page: &mut Page, rule: &Value, title: &str, end: &str) {
    let (ports, peers) = (rule["ports"].items(), rule[title.to_lowercase()].items());
    if ports.is_empty() {
        page.line("    To Port: <any> (traffic allowed to all ports)");
    }
    for port in ports {
        let numbers = if port["endPort"].is_null() { ": {port|<nil>}" } else { " Range: {port}-{endPort}" };
        page.put_all(port, &["    To Port", numbers, "/{protocol|TCP}\n"]);
    }
    if peers.is_empty() {
        page.line(format!("    {title}: <any> (traffic not restricted by {end})"));
    }
    for peer in peers {
        page.line(format!("    {title}:"));
        page.put_some(&peer["namespaceSelector"], "      NamespaceSelector: {:selector|<none>}\n");
        page.put_some(&peer["podSelector"], "      PodSelector: {:selector|<none>}\n");
        page.put_some(
            &peer["ipBlock"],
            "      IPBlock:\n        CIDR: {cidr}\n        Except: {except:comma_space}\n",
        );
    }
}
