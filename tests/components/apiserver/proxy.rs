//! `pods/proxy` and `services/proxy`, up to the request to the pod.

use super::*;

/// Creates a pod with this address. Its second container declares port 8080.
async fn pod_at(cluster: &TestCluster, name: &str, address: &str) {
    let mut pod = pod(name);
    let mut second = pod["spec"]["containers"][0].clone();
    second["name"] = json!("second");
    second["ports"] = json!([{"containerPort": 8080}]);
    pod["spec"]["containers"].as_array_mut().unwrap().push(second);
    cluster.post(PODS, pod).await;
    if !address.is_empty() {
        let status = json!({"status": {"podIP": address, "podIPs": [{"ip": address}]}});
        cluster.patch(&format!("{PODS}/{name}/status"), status).await;
    }
}

/// Creates the service `web` with the port 80, called `http`, and its Endpoints.
async fn web(cluster: &TestCluster, subsets: Value) {
    let spec = json!({"selector": {"app": "web"}, "ports": [{"name": "http", "port": 80}]});
    cluster.post(SERVICES, json!({"metadata": {"name": "web"}, "spec": spec})).await;
    let endpoints = json!({"metadata": {"name": "web"}, "subsets": subsets});
    cluster.post("/api/v1/namespaces/default/endpoints", endpoints).await;
}

fn endpoint(address: &str, pod: &str) -> Value {
    json!({"ip": address, "targetRef": {"kind": "Pod", "namespace": "default", "name": pod}})
}

#[test]
fn a_request_is_forwarded_to_the_pod() {
    run_test(|cluster| async move {
        pod_at(&cluster, "a", "10.244.1.7").await;
        for method in ["GET", "POST", "PUT", "PATCH", "DELETE", "OPTIONS"] {
            let headers = [("authorization", "Bearer secret"), ("x-own", "1")];
            let path = format!("{PODS}/http:a:81/proxy/some%20path/?b=%2F");
            let response = cluster.send(method, &path, &headers, "text").await;
            let answer = body_json(response);
            let expected = json!({
                "port": 81, "method": method, "target": "/some%20path/?b=%2F", "headers": ["x-own"], "body": "text",
            });
            assert_eq!(answer, expected);
        }
        assert_eq!(cluster.get(&format!("{PODS}/a/proxy/")).await["port"], 8080);
        let browser = [("user-agent", "curl/8.5.0")];
        let response = cluster.send("GET", &format!("{PODS}/a/proxy/"), &browser, "").await;
        assert!(!body_bytes(response).contains(&b'\n'), "the body stays as it is");
        let redirect = cluster.send("GET", &format!("{PODS}/a/proxy?b=1"), &[], "").await;
        assert_eq!(redirect.status(), 301);
        assert_eq!(redirect.headers()["location"], format!("{PODS}/a/proxy/?b=1"));
    });
}

#[test]
fn a_service_is_found_by_the_name_or_number_of_its_port() {
    run_test(|cluster| async move {
        pod_at(&cluster, "a", "10.244.1.7").await;
        // The API server does not connect to addresses that belong to no pod.
        let addresses = json!([endpoint("10.244.1.9", "a"), endpoint("10.244.1.7", "a"), {"ip": "10.0.0.1"}]);
        web(&cluster, json!([{"addresses": addresses, "ports": [{"name": "http", "port": 8000}]}])).await;
        for name in ["web:80", "web:http", "http:web:http"] {
            for _ in 0..5 {
                assert_eq!(cluster.get(&format!("{SERVICES}/{name}/proxy/")).await["port"], 8000, "{name}");
            }
        }
    });
}

#[test]
fn unreachable_pods_and_services_are_reported() {
    run_test(|cluster| async move {
        pod_at(&cluster, "a", "10.244.1.8").await;
        pod_at(&cluster, "pending", "").await;
        web(&cluster, json!([{"notReadyAddresses": [endpoint("10.244.1.7", "a")], "ports": [{"name": "http", "port": 8000}]}]))
            .await;
        cluster.post(SERVICES, json!({"metadata": {"name": "new"}, "spec": {"ports": [{"port": 80}]}})).await;
        let refused = "error trying to reach service: dial tcp 10.244.1.8:8080: connect: connection refused";
        for (target, code, message) in [
            ("pods/a", 503, refused),
            ("pods/b", 404, "pods \"b\" not found"),
            ("pods/pending", 400, "address not allowed"),
            ("pods/ftp:a:80", 400, "invalid pod request \"ftp:a:80\""),
            ("services/ftp:a:80", 400, "invalid service request \"ftp:a:80\""),
            ("services/web:81", 503, "no service port 81 found for service \"web\""),
            ("services/web:80", 503, "no endpoints available for service \"web:80\""),
            ("services/web", 503, "no endpoints available for service \"web\""),
            ("services/new:80", 404, "endpoints \"new\" not found"),
        ] {
            let path = format!("/api/v1/namespaces/default/{target}/proxy/");
            cluster.refused("GET", &path, Value::Null, code, message).await;
        }
    });
}
