//! Names of the chains of a service port and its endpoints. Counterpart: `portProtoHash`.

use std::net::SocketAddrV4;

use sha2::{Digest, Sha256};

use crate::packet::Protocol;

/// Length of the hash in a name, because iptables limits names to 28 characters.
const HASH_LENGTH: usize = 16;
const BASE_32: &[u8; 32] = b"ABCDEFGHIJKLMNOPQRSTUVWXYZ234567";

/// Returns the name of a service port's chain. `prefix` is `KUBE-SVC`, `KUBE-SVL`, `KUBE-EXT` or `KUBE-FW`.
pub(super) fn of_service_port(prefix: &str, port_name: &str, protocol: Protocol) -> String {
    format!("{prefix}-{}", hash(&format!("{port_name}{protocol}")))
}

/// Returns the name of an endpoint's chain. `endpoint` is its address and port.
pub(super) fn of_endpoint(port_name: &str, protocol: Protocol, endpoint: &str) -> String {
    format!("KUBE-SEP-{}", hash(&format!("{port_name}{protocol}{endpoint}")))
}

/// Returns the name of a chain or a set of nftables, such as `service-ULMVA6XW-ns1/svc1/tcp/p80`.
pub(super) fn of_nftables(
    kind: &str,
    port_name: &str,
    protocol: Protocol,
    endpoint: Option<SocketAddrV4>,
) -> String {
    let (service, port) = port_name.split_once(':').unwrap_or((port_name, ""));
    let endpoint = endpoint.map(|endpoint| format!("__{}/{}", endpoint.ip(), endpoint.port()));
    let name = format!("{service}/{protocol}/{port}{}", endpoint.unwrap_or_default());
    format!("{kind}-{}-{name}", &hash(&name)[..8])
}

fn hash(text: &str) -> String {
    let digest = Sha256::digest(text.as_bytes());
    let bit = |index: usize| usize::from(digest[index / 8] >> (7 - index % 8) & 1);
    let letter = |number: usize| {
        let value = (0..5).fold(0, |value, offset| value << 1 | bit(number * 5 + offset));
        char::from(BASE_32[value])
    };
    (0..HASH_LENGTH).map(letter).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The expected names are those of every cluster that kubeadm created.
    #[test]
    fn names_are_those_of_upstream() {
        let service = |name, protocol| of_service_port("KUBE-SVC", name, protocol);
        assert_eq!(service("kube-system/kube-dns:dns", Protocol::Udp), "KUBE-SVC-TCOU7JCQXEZGVUNU");
        assert_eq!(service("kube-system/kube-dns:dns-tcp", Protocol::Tcp), "KUBE-SVC-ERIFXISQEP7F7OF4");
        assert_eq!(service("default/kubernetes:https", Protocol::Tcp), "KUBE-SVC-NPX46M4PTMTKRN6Y");
        let endpoint = of_endpoint("ns1/svc1:p80", Protocol::Tcp, "10.180.0.1:80");
        assert_eq!(endpoint, "KUBE-SEP-SXIVWICOYRO3J4NJ");
    }
}
