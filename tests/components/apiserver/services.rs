//! Services: fields that depend on the type, and ClusterIPs.

use super::*;

fn service(name: &str, spec: Value) -> Value {
    let mut service = json!({"apiVersion": "v1", "kind": "Service", "metadata": {"name": name},
        "spec": {"selector": {"app": name}, "ports": [{"port": 80}]}});
    labkit_api::patch::merge_patch(&mut service["spec"], &spec);
    service
}

#[test]
fn external_services_have_a_traffic_policy() {
    run_test(|cluster| async move {
        let plain = cluster.post(SERVICES, service("a", json!({}))).await;
        assert_eq!(plain["spec"].get("externalTrafficPolicy"), None);
        let external = cluster.post(SERVICES, service("b", json!({"externalIPs": ["1.2.3.4"]}))).await;
        assert_eq!(external["spec"]["externalTrafficPolicy"], "Cluster");
    });
}

#[test]
fn a_local_load_balancer_has_a_health_check_port() {
    run_test(|cluster| async move {
        let local = json!({"type": "LoadBalancer", "externalTrafficPolicy": "Local"});
        let made = cluster.post(SERVICES, service("a", local.clone())).await;
        let port = made["spec"]["healthCheckNodePort"].as_i64().unwrap();
        assert!((30000..=32767).contains(&port) && made["spec"]["ports"][0]["nodePort"] != port);
        let (code, replaced) = cluster.json("PUT", &format!("{SERVICES}/a"), service("a", local)).await;
        assert_eq!((code, &replaced["spec"]["healthCheckNodePort"]), (200, &json!(port)), "{replaced}");
        let plain = cluster.patch(&format!("{SERVICES}/a"), json!({"spec": {"type": "ClusterIP"}})).await;
        for gone in ["healthCheckNodePort", "externalTrafficPolicy", "allocateLoadBalancerNodePorts"] {
            assert_eq!(plain["spec"].get(gone), None, "{gone}");
        }
        assert_eq!(plain["spec"]["ports"][0].get("nodePort"), None);
    });
}

#[test]
fn addresses_must_match_the_clusters_range_and_family() {
    run_test(|cluster| async move {
        let chosen = cluster.post(SERVICES, service("a", json!({"clusterIP": "10.97.1.20"}))).await;
        assert_eq!(chosen["spec"]["clusterIPs"], json!(["10.97.1.20"]));
        let message = "Service \"b\" is invalid: spec.ipFamilies[0]: Invalid value: \"IPv6\": not configured on this cluster";
        cluster.refused("POST", SERVICES, service("b", json!({"ipFamilies": ["IPv6"]})), 422, message).await;
    });
}
