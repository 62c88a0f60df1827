//! The file `/etc/hosts` of a pod's containers. Pure. Counterpart: `managedHostsFileContent`.

use std::net::Ipv4Addr;

use k8s_openapi::api::core::v1::PodSpec;

use super::resolv_conf::CLUSTER_DOMAIN;

const POD_HOSTS_HEADER: &str = "\
# Kubernetes-managed hosts file.
127.0.0.1\tlocalhost
::1\tlocalhost ip6-localhost ip6-loopback
fe00::0\tip6-localnet
fe00::0\tip6-mcastprefix
fe00::1\tip6-allnodes
fe00::2\tip6-allrouters
";

/// The host name of a pod's containers, and its address.
#[derive(Debug, Clone, Copy)]
pub(super) struct Host<'a> {
    pub name: &'a str,
    pub namespace: &'a str,
    pub address: Option<Ipv4Addr>,
}

/// Returns the content. A pod on the host's network gets that of the node, `of_node`.
pub(super) fn hosts_file(spec: &PodSpec, host: Host<'_>, of_node: &str) -> String {
    let Host { name, namespace, address } = host;
    let mut text = match spec.host_network {
        Some(true) => format!("# Kubernetes-managed hosts file (host network).\n{of_node}"),
        _ => POD_HOSTS_HEADER.to_owned(),
    };
    if let Some(address) = address.filter(|_| spec.host_network != Some(true)) {
        let names = match spec.subdomain.as_deref().filter(|subdomain| !subdomain.is_empty()) {
            Some(subdomain) => format!("{name}.{subdomain}.{namespace}.svc.{CLUSTER_DOMAIN}\t{name}"),
            None => name.to_owned(),
        };
        text.push_str(&format!("{address}\t{names}\n"));
    }
    let aliases = spec.host_aliases.as_deref().unwrap_or_default();
    if !aliases.is_empty() {
        text.push_str("\n# Entries added by HostAliases.\n");
    }
    for alias in aliases {
        let names = alias.hostnames.as_deref().unwrap_or_default().join("\t");
        text.push_str(&format!("{}\t{names}\n", alias.ip));
    }
    text
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::{Value, json};

    #[track_caller]
    fn check(spec: Value, expected: &str) {
        let spec: PodSpec = serde_json::from_value(spec).unwrap();
        let address = Some(Ipv4Addr::new(10, 244, 1, 2));
        let text =
            hosts_file(&spec, Host { name: "web", namespace: "shop", address }, "127.0.0.1\tlocalhost\n");
        assert_eq!(text.strip_prefix(POD_HOSTS_HEADER).unwrap_or(&text), expected);
    }

    #[test]
    fn the_pod_and_its_aliases_are_listed() {
        check(json!({"containers": []}), "10.244.1.2\tweb\n");
        let subdomain = "10.244.1.2\tweb.db.shop.svc.cluster.local\tweb\n";
        check(json!({"containers": [], "subdomain": "db"}), subdomain);
        let aliases = json!([{"ip": "1.2.3.4", "hostnames": ["foo", "bar"]}]);
        let expected = "# Kubernetes-managed hosts file (host network).\n127.0.0.1\tlocalhost\n\n\
                        # Entries added by HostAliases.\n1.2.3.4\tfoo\tbar\n";
        check(json!({"containers": [], "hostNetwork": true, "hostAliases": aliases}), expected);
    }
}
