//! The PodSecurity plugin.

use super::*;

const NAMESPACES: &str = "/api/v1/namespaces";
const SHOP_PODS: &str = "/api/v1/namespaces/shop/pods";

/// The violations of the restricted level by a pod without a security context.
const VIOLATIONS: &str = "\"restricted:latest\": allowPrivilegeEscalation != false (container \"c\" must set \
    securityContext.allowPrivilegeEscalation=false), unrestricted capabilities (container \"c\" must set \
    securityContext.capabilities.drop=[\"ALL\"]), runAsNonRoot != true (pod or container \"c\" must set \
    securityContext.runAsNonRoot=true), seccompProfile (pod or container \"c\" must set \
    securityContext.seccompProfile.type to \"RuntimeDefault\" or \"Localhost\")";

fn namespace(name: &str, labels: &[(&str, &str)]) -> Value {
    let labels =
        labels.iter().map(|(name, value)| (format!("pod-security.kubernetes.io/{name}"), json!(value)));
    json!({"metadata": {"name": name, "labels": labels.collect::<serde_json::Map<_, _>>()}})
}

/// A pod that the level restricted accepts.
fn restricted_pod(name: &str) -> Value {
    let mut pod = pod(name);
    pod["spec"]["securityContext"] =
        json!({"runAsNonRoot": true, "seccompProfile": {"type": "RuntimeDefault"}});
    let context = json!({"allowPrivilegeEscalation": false, "capabilities": {"drop": ["ALL"]}});
    pod["spec"]["containers"][0]["securityContext"] = context;
    pod
}

/// Sends a request that must succeed, and returns its warnings.
async fn warnings(cluster: &TestCluster, method: &str, target: &str, body: &Value) -> Vec<String> {
    let content_type = if method == "PATCH" { "application/merge-patch+json" } else { "application/json" };
    let response = cluster.send(method, target, &[("content-type", content_type)], body.to_string()).await;
    let headers = response.headers().get_all("warning").iter();
    let warnings = headers.map(|value| value.to_str().unwrap().replace("\\\"", "\"")).collect();
    assert!(response.status().is_success(), "{:?}", body_bytes(response));
    warnings
}

#[test]
fn an_enforced_level_refuses_pods() {
    run_test(|cluster| async move {
        cluster.post(NAMESPACES, namespace("shop", &[("enforce", "restricted")])).await;
        let why = format!("pods \"web\" is forbidden: violates PodSecurity {VIOLATIONS}");
        let status = cluster.refused("POST", SHOP_PODS, pod("web"), 403, &why).await;
        assert_eq!(status["reason"], "Forbidden");
        cluster.post(SHOP_PODS, restricted_pod("safe")).await;
        let debugger = json!({"spec": {"ephemeralContainers": [{"name": "debug", "image": "busybox", "securityContext": {"privileged": true}}]}});
        let target = format!("{SHOP_PODS}/safe/ephemeralcontainers");
        let (code, status) = cluster.json("PATCH", &target, debugger).await;
        let message = status["message"].as_str().unwrap();
        let why = "pods \"safe\" is forbidden: violates PodSecurity \"restricted:latest\": privileged (container \"debug\" must";
        assert!(code == 403 && message.starts_with(why), "{status}");
        cluster.post(PODS, pod("web")).await;
    });
}

#[test]
fn workloads_cause_warnings() {
    run_test(|cluster| async move {
        cluster.post(NAMESPACES, namespace("shop", &[("enforce", "restricted")])).await;
        cluster.post(NAMESPACES, namespace("park", &[("warn", "restricted")])).await;
        let expected = [format!("299 - \"would violate PodSecurity {VIOLATIONS}\"")];
        let shop = DEPLOYMENTS.replace("default", "shop");
        assert_eq!(warnings(&cluster, "POST", &shop, &deployment("web")).await, expected);
        let park = PODS.replace("default", "park");
        assert_eq!(warnings(&cluster, "POST", &park, &pod("web")).await, expected);
        assert_eq!(warnings(&cluster, "POST", &park, &restricted_pod("safe")).await, [""; 0]);
        // A change of a label is no reason to check a pod again.
        let labels = json!({"metadata": {"labels": {"a": "b"}}});
        assert_eq!(warnings(&cluster, "PATCH", &format!("{park}/web"), &labels).await, [""; 0]);
        let image = json!({"spec": {"containers": [{"name": "c", "image": "nginx:1.28"}]}});
        let response = cluster.patch(&format!("{park}/web"), image).await;
        assert_eq!(response["spec"]["containers"][0]["image"], "nginx:1.28");
    });
}

#[test]
fn a_new_level_warns_about_existing_pods() {
    run_test(|cluster| async move {
        cluster.post(NAMESPACES, namespace("shop", &[])).await;
        for name in ["web", "api"] {
            cluster.post(SHOP_PODS, pod(name)).await;
        }
        tokio::time::sleep(Duration::from_secs(1)).await;
        let label =
            |level: &str| json!({"metadata": {"labels": {"pod-security.kubernetes.io/enforce": level}}});
        let target = format!("{NAMESPACES}/shop");
        assert_eq!(
            warnings(&cluster, "PATCH", &target, &label("restricted")).await,
            [
                "299 - \"existing pods in namespace \"shop\" violate the new PodSecurity enforce level \"restricted:latest\"\"",
                "299 - \"api (and 1 other pod): allowPrivilegeEscalation != false, unrestricted capabilities, runAsNonRoot != \
                 true, seccompProfile\"",
            ]
        );
        assert_eq!(warnings(&cluster, "PATCH", &target, &label("baseline")).await, [""; 0]);
    });
}

#[test]
fn invalid_labels_are_refused() {
    run_test(|cluster| async move {
        let level = "must be one of privileged, baseline, restricted";
        let why = format!(
            "Namespace \"shop\" is invalid: [metadata.labels[pod-security.kubernetes.io/enforce]: Invalid value: \"strict\": \
             {level}, metadata.labels[pod-security.kubernetes.io/enforce-version]: Invalid value: \"1.24\": must be \
             \"latest\" or \"v1.x\"]"
        );
        let labels = [("enforce", "strict"), ("enforce-version", "1.24")];
        cluster.refused("POST", NAMESPACES, namespace("shop", &labels), 422, &why).await;
        cluster.post(NAMESPACES, namespace("shop", &[("enforce-version", "v1.24")])).await;
    });
}
