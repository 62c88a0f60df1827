//! The file `/etc/resolv.conf` of a pod's containers, from its DNS policy. Pure. Counterpart: `pkg/kubelet/network/dns`.

use k8s_openapi::api::core::v1::PodSpec;

pub(super) const CLUSTER_DOMAIN: &str = "cluster.local";
/// The name server of the machine itself. Nothing outside of the cluster answers.
const MACHINE_DNS: &str = "8.8.8.8";

pub(super) fn resolv_conf(spec: &PodSpec, namespace: &str, cluster_dns: &[String]) -> String {
    let has_host_network = spec.host_network == Some(true);
    let (mut servers, mut search, mut options) = match spec.dns_policy.as_deref() {
        Some("None") => (Vec::new(), Vec::new(), Vec::new()),
        Some("Default") => (vec![MACHINE_DNS.to_owned()], Vec::new(), Vec::new()),
        policy if has_host_network && policy != Some("ClusterFirstWithHostNet") => {
            (vec![MACHINE_DNS.to_owned()], Vec::new(), Vec::new())
        }
        _ => {
            let services = format!("svc.{CLUSTER_DOMAIN}");
            let search = vec![format!("{namespace}.{services}"), services, CLUSTER_DOMAIN.to_owned()];
            (cluster_dns.to_vec(), search, vec![("ndots".to_owned(), Some("5".to_owned()))])
        }
    };
    if let Some(own) = &spec.dns_config {
        let extend = |list: &mut Vec<String>, own: &Option<Vec<String>>| {
            for item in own.iter().flatten() {
                if !list.contains(item) {
                    list.push(item.clone());
                }
            }
        };
        extend(&mut servers, &own.nameservers);
        extend(&mut search, &own.searches);
        for option in own.options.iter().flatten() {
            let name = option.name.clone().unwrap_or_default();
            options.retain(|(known, _)| *known != name);
            options.push((name, option.value.clone()));
        }
    }
    let options: Vec<String> = options
        .into_iter()
        .map(|(name, value)| value.map_or(name.clone(), |value| format!("{name}:{value}")))
        .collect();
    let line = |name: &str, words: &[String]| match words {
        [] => String::new(),
        words => format!("{name} {}\n", words.join(" ")),
    };
    let servers: String = servers.iter().map(|server| format!("nameserver {server}\n")).collect();
    line("search", &search) + &servers + &line("options", &options)
}

#[cfg(test)]
mod tests {
    use labkit_client::Decode as _;
    use serde_json::{Value, json};

    use super::*;

    #[track_caller]
    fn check(spec: Value, expected: &str) {
        let pod = json!({"metadata": {"name": "web"}, "spec": spec});
        let pod = k8s_openapi::api::core::v1::Pod::from_value(&pod).unwrap();
        assert_eq!(resolv_conf(&pod.spec.unwrap(), "shop", &["10.96.0.10".to_owned()]), expected);
    }

    #[test]
    fn the_dns_policy_selects_name_servers() {
        let cluster = "search shop.svc.cluster.local svc.cluster.local cluster.local\nnameserver 10.96.0.10\noptions ndots:5\n";
        check(json!({"containers": []}), cluster);
        check(
            json!({"containers": [], "hostNetwork": true, "dnsPolicy": "ClusterFirstWithHostNet"}),
            cluster,
        );
        check(json!({"containers": [], "hostNetwork": true}), "nameserver 8.8.8.8\n");
        check(json!({"containers": [], "dnsPolicy": "Default"}), "nameserver 8.8.8.8\n");
        let own = json!({"nameservers": ["1.2.3.4"], "searches": ["a.b"], "options": [{"name": "ndots", "value": "2"}]});
        check(
            json!({"containers": [], "dnsPolicy": "None", "dnsConfig": own}),
            "search a.b\nnameserver 1.2.3.4\noptions ndots:2\n",
        );
    }
}
