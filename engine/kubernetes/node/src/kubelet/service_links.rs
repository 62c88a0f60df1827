//! Environment variables with the addresses of services. Pure. Counterpart: `pkg/kubelet/envvars`.

use std::collections::BTreeMap;
use std::sync::Arc;

use k8s_openapi::api::core::v1::Service;

/// Returns the variables for a pod's containers. Only the API server's service is always included. The other services
/// of the pod's namespace need `enableServiceLinks`.
pub(super) fn variables(
    services: &[Arc<Service>],
    namespace: &str,
    enable_service_links: bool,
) -> BTreeMap<String, String> {
    let mut variables = BTreeMap::new();
    let is_api_server = |service: &Service| {
        let metadata = &service.metadata;
        (metadata.namespace.as_deref(), metadata.name.as_deref()) == (Some("default"), Some("kubernetes"))
    };
    let is_linked =
        |service: &Service| enable_service_links && service.metadata.namespace.as_deref() == Some(namespace);
    // A service named `kubernetes` in the pod's namespace replaces the API server's.
    let (api_server, own) =
        (services.iter().filter(|one| is_api_server(one)), services.iter().filter(|one| is_linked(one)));
    for service in api_server.chain(own) {
        add(&mut variables, service);
    }
    variables
}

fn add(variables: &mut BTreeMap<String, String>, service: &Service) {
    let Some(spec) = &service.spec else { return };
    let Some(address) = spec.cluster_ip.as_deref().filter(|ip| !matches!(*ip, "" | "None")) else { return };
    let prefix = variable_name(service.metadata.name.as_deref().unwrap_or_default());
    let mut set = |name: String, value: String| drop(variables.insert(name, value));
    set(format!("{prefix}_SERVICE_HOST"), address.to_owned());
    for (index, port) in spec.ports.iter().flatten().enumerate() {
        let number = port.port;
        let protocol = port.protocol.as_deref().unwrap_or("TCP");
        let url = format!("{}://{address}:{number}", protocol.to_lowercase());
        if index == 0 {
            set(format!("{prefix}_SERVICE_PORT"), number.to_string());
            set(format!("{prefix}_PORT"), url.clone());
        }
        if let Some(name) = port.name.as_deref().filter(|name| !name.is_empty()) {
            set(format!("{prefix}_SERVICE_PORT_{}", variable_name(name)), number.to_string());
        }
        let own = format!("{prefix}_PORT_{number}_{}", protocol.to_uppercase());
        set(format!("{own}_PROTO"), protocol.to_lowercase());
        set(format!("{own}_PORT"), number.to_string());
        set(format!("{own}_ADDR"), address.to_owned());
        set(own, url);
    }
}

/// Converts a service's or a port's name: `my-api` becomes `MY_API`.
fn variable_name(name: &str) -> String {
    let name = name.replace(['-', '.'], "_").to_uppercase();
    if name.starts_with(|first: char| first.is_ascii_digit()) { format!("_{name}") } else { name }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    fn service(namespace: &str, name: &str, address: &str) -> Arc<Service> {
        let ports = json!([{"name": "http", "port": 80, "protocol": "TCP"}]);
        let service = json!({"metadata": {"name": name, "namespace": namespace},
            "spec": {"clusterIP": address, "ports": ports}});
        Arc::new(serde_json::from_value(service).unwrap())
    }

    #[test]
    fn services_of_the_namespace_become_variables() {
        let services = [
            service("default", "kubernetes", "10.96.0.1"),
            service("shop", "my-api", "10.96.0.7"),
            service("shop", "headless", "None"),
            service("other", "db", "10.96.0.8"),
        ];
        let found = variables(&services, "shop", true);
        let expected = [
            ("MY_API_PORT", "tcp://10.96.0.7:80"),
            ("MY_API_PORT_80_TCP", "tcp://10.96.0.7:80"),
            ("MY_API_PORT_80_TCP_ADDR", "10.96.0.7"),
            ("MY_API_PORT_80_TCP_PORT", "80"),
            ("MY_API_PORT_80_TCP_PROTO", "tcp"),
            ("MY_API_SERVICE_HOST", "10.96.0.7"),
            ("MY_API_SERVICE_PORT", "80"),
            ("MY_API_SERVICE_PORT_HTTP", "80"),
        ];
        let own: Vec<(&str, &str)> = found
            .iter()
            .filter(|(name, _)| !name.starts_with("KUBERNETES"))
            .map(|(name, value)| (name.as_str(), value.as_str()))
            .collect();
        assert_eq!(own, expected);
        assert_eq!(found["KUBERNETES_SERVICE_HOST"], "10.96.0.1");
        let unlinked = variables(&services, "shop", false);
        assert!(unlinked.keys().all(|name| name.starts_with("KUBERNETES_")) && !unlinked.is_empty());
    }
}
