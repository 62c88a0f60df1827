//! Decides whether policies allow a connection. Pure.

use std::collections::BTreeMap;
use std::fmt;
use std::net::Ipv4Addr;
use std::sync::Arc;

use k8s_openapi::api::core::v1::{Namespace, Pod};
use k8s_openapi::api::networking::v1::NetworkPolicy;
use labkit_client::pods::has_ended;
use serde::{Deserialize, Serialize};

use super::policy::{OtherSide, Policy};
use crate::packet::{Packet, Protocol};

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Direction {
    Ingress,
    Egress,
}

/// All policies of the cluster, and the labels that their selectors match.
#[derive(Debug, Clone, Default)]
pub struct PolicySet {
    policies: Vec<Policy>,
    pods: BTreeMap<Ipv4Addr, PodFacts>,
    namespaces: BTreeMap<String, BTreeMap<String, String>>,
}

/// What policies need to know about a pod.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct PodFacts {
    pub namespace: String,
    pub name: String,
    pub labels: BTreeMap<String, String>,
    /// Ports by name.
    pub ports: BTreeMap<String, (Protocol, u16)>,
}

/// The decision of the policies that select a pod.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct PolicyStep {
    pub direction: Direction,
    /// `namespace/name` of the selected pod.
    pub pod: String,
    /// The policy that allows the packet, or all that select the pod and do not allow it.
    pub policies: Vec<String>,
    pub is_allowed: bool,
}

impl fmt::Display for Direction {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(if *self == Direction::Ingress { "ingress" } else { "egress" })
    }
}

impl PolicySet {
    pub fn new(
        policies: &[Arc<NetworkPolicy>],
        pods: &[Arc<Pod>],
        namespaces: &[Arc<Namespace>],
    ) -> PolicySet {
        let labels = |namespace: &Arc<Namespace>| {
            let metadata = &namespace.metadata;
            (metadata.name.clone().unwrap_or_default(), metadata.labels.clone().unwrap_or_default())
        };
        PolicySet {
            policies: policies.iter().map(|policy| Policy::new(policy)).collect(),
            pods: pods.iter().filter_map(|pod| facts(pod)).collect(),
            namespaces: namespaces.iter().map(labels).collect(),
        }
    }

    /// Returns the decision about a packet from or to a pod, or `None` if no policy selects the pod. `sender` is the
    /// pod at the packet's source, for the time until its status has that address.
    pub fn decide(
        &self,
        packet: &Packet,
        direction: Direction,
        sender: Option<&PodFacts>,
    ) -> Option<PolicyStep> {
        let pod_at =
            |address: Ipv4Addr| self.pods.get(&address).or(sender.filter(|_| address == packet.source));
        let (own, other) = match direction {
            Direction::Ingress => (packet.destination, packet.source),
            Direction::Egress => (packet.source, packet.destination),
        };
        let pod = pod_at(own)?;
        let selecting: Vec<&Policy> =
            self.policies.iter().filter(|policy| policy.isolates(pod, direction)).collect();
        // A pod can always reach itself.
        if selecting.is_empty() || own == other {
            return None;
        }
        let other_pod = pod_at(other);
        let no_labels = BTreeMap::new();
        let namespace = other_pod.and_then(|pod| self.namespaces.get(&pod.namespace));
        let side =
            OtherSide { address: other, pod: other_pod, namespace_labels: namespace.unwrap_or(&no_labels) };
        let destination = self.pods.get(&packet.destination);
        let name = |policy: &&Policy| format!("{}/{}", policy.namespace, policy.name);
        let allowing = selecting.iter().find(|policy| policy.allows(direction, packet, &side, destination));
        Some(PolicyStep {
            direction,
            pod: format!("{}/{}", pod.namespace, pod.name),
            is_allowed: allowing.is_some(),
            policies: allowing
                .map_or_else(|| selecting.iter().map(name).collect(), |policy| vec![name(policy)]),
        })
    }
}

/// Returns a running pod by its address. Policies do not apply to pods on the host's network.
fn facts(pod: &Pod) -> Option<(Ipv4Addr, PodFacts)> {
    let (spec, status) = (pod.spec.as_ref()?, pod.status.as_ref()?);
    if spec.host_network == Some(true) || has_ended(pod) {
        return None;
    }
    Some((status.pod_ip.as_deref()?.parse().ok()?, PodFacts::of(pod)))
}

impl PodFacts {
    pub(crate) fn of(pod: &Pod) -> PodFacts {
        let containers = pod.spec.iter().flat_map(|spec| &spec.containers);
        let named = containers.flat_map(|container| container.ports.iter().flatten()).filter_map(|port| {
            let number = u16::try_from(port.container_port).ok()?;
            Some((port.name.clone()?, (Protocol::of_port(port.protocol.as_deref())?, number)))
        });
        PodFacts {
            namespace: pod.metadata.namespace.clone().unwrap_or_default(),
            name: pod.metadata.name.clone().unwrap_or_default(),
            labels: pod.metadata.labels.clone().unwrap_or_default(),
            ports: named.collect(),
        }
    }
}

#[cfg(test)]
mod tests {
    use labkit_client::Decode as _;
    use serde_json::{Value, json};

    use super::*;

    /// Pods `shop/web` (10.244.1.1), `shop/db` (10.244.1.2), `test/job` (10.244.1.3).
    fn set(policies: &[Value]) -> PolicySet {
        let pods = [("shop", "web", 1), ("shop", "db", 2), ("test", "job", 3)].map(|(namespace, name, last)| {
            let value = json!({
                "metadata": {"name": name, "namespace": namespace, "labels": {"app": name}},
                "spec": {"containers": [{"name": "c", "ports": [{"name": "sql", "containerPort": 5432}]}]},
                "status": {"podIP": format!("10.244.1.{last}")},
            });
            Arc::new(Pod::from_value(&value).unwrap())
        });
        let namespaces = ["shop", "test"].map(|name| {
            let value = json!({"metadata": {"name": name, "labels": {"team": name}}});
            Arc::new(Namespace::from_value(&value).unwrap())
        });
        let policy = |(index, spec): (usize, &Value)| {
            let metadata = json!({"name": format!("p{index}"), "namespace": "shop"});
            Arc::new(NetworkPolicy::from_value(&json!({"metadata": metadata, "spec": spec})).unwrap())
        };
        let policies: Vec<Arc<NetworkPolicy>> = policies.iter().enumerate().map(policy).collect();
        PolicySet::new(&policies, &pods, &namespaces)
    }

    /// Checks a TCP connection between the pods with these last numbers: allowed, dropped, or not restricted.
    #[track_caller]
    fn check(policies: &[Value], (from, to, port): (u8, u8, u16), expected: Option<bool>) {
        let address = |last| Ipv4Addr::new(10, 244, 1, last);
        let packet =
            Packet { protocol: Protocol::Tcp, source: address(from), destination: address(to), port };
        let set = set(policies);
        let steps =
            [Direction::Egress, Direction::Ingress].map(|direction| set.decide(&packet, direction, None));
        let found = steps.into_iter().flatten().map(|step| step.is_allowed).reduce(|one, other| one && other);
        assert_eq!(found, expected, "{from} -> {to}:{port} with {policies:?}");
    }

    fn ingress(from: Value) -> Value {
        json!({"podSelector": {"matchLabels": {"app": "db"}}, "policyTypes": ["Ingress"], "ingress": [from]})
    }

    #[test]
    fn a_policy_without_rules_denies_all_connections_to_its_pods() {
        let deny = json!({"podSelector": {}, "policyTypes": ["Ingress"]});
        check(&[], (1, 2, 80), None);
        check(std::slice::from_ref(&deny), (1, 2, 80), Some(false));
        check(std::slice::from_ref(&deny), (1, 3, 80), None);
        check(std::slice::from_ref(&deny), (2, 2, 80), None);
        check(&[deny, ingress(json!({}))], (3, 2, 80), Some(true));
    }

    #[test]
    fn selectors_name_pods_and_namespaces() {
        let web = ingress(json!({"from": [{"podSelector": {"matchLabels": {"app": "web"}}}]}));
        check(std::slice::from_ref(&web), (1, 2, 80), Some(true));
        check(&[web], (3, 2, 80), Some(false));
        let team = json!({"matchLabels": {"team": "test"}});
        check(&[ingress(json!({"from": [{"namespaceSelector": team}]}))], (3, 2, 80), Some(true));
        let both =
            json!({"from": [{"namespaceSelector": team, "podSelector": {"matchLabels": {"app": "x"}}}]});
        check(&[ingress(both)], (3, 2, 80), Some(false));
    }

    #[test]
    fn ranges_have_exceptions() {
        let block = json!({"from": [{"ipBlock": {"cidr": "10.244.1.0/24", "except": ["10.244.1.3/32"]}}]});
        check(&[ingress(block.clone())], (1, 2, 80), Some(true));
        check(&[ingress(block)], (3, 2, 80), Some(false));
    }

    #[test]
    fn ports_have_numbers_names_and_ranges() {
        let ports = |port: Value| ingress(json!({"ports": [port]}));
        check(&[ports(json!({"port": 5432}))], (1, 2, 5432), Some(true));
        check(&[ports(json!({"port": "sql"}))], (1, 2, 5432), Some(true));
        check(&[ports(json!({"port": 5432, "protocol": "UDP"}))], (1, 2, 5432), Some(false));
        check(&[ports(json!({"port": 5000, "endPort": 6000}))], (1, 2, 5432), Some(true));
        check(&[ports(json!({"port": 5000, "endPort": 5100}))], (1, 2, 5432), Some(false));
    }

    #[test]
    fn egress_restricts_the_sender() {
        let only_db = json!({
            "podSelector": {"matchLabels": {"app": "web"}}, "policyTypes": ["Egress"],
            "egress": [{"to": [{"podSelector": {"matchLabels": {"app": "db"}}}], "ports": [{"port": 5432}]}],
        });
        check(std::slice::from_ref(&only_db), (1, 2, 5432), Some(true));
        check(std::slice::from_ref(&only_db), (1, 3, 5432), Some(false));
        check(&[only_db], (2, 1, 80), None);
    }
}
