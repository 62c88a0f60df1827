//! Small admission plugins: storage, nodes, runtime classes, images and external IPs.

use super::access_control::run_access_test_with_flags;
use super::*;

const CLAIMS: &str = "/api/v1/namespaces/default/persistentvolumeclaims";
const CLASSES: &str = "/apis/storage.k8s.io/v1/storageclasses";

fn claim(name: &str, storage: &str) -> Value {
    let resources = json!({"requests": {"storage": storage}});
    json!({"metadata": {"name": name}, "spec": {"accessModes": ["ReadWriteOnce"], "resources": resources}})
}

fn storage(amount: &str) -> Value {
    json!({"spec": {"resources": {"requests": {"storage": amount}}}})
}

#[test]
fn a_claim_gets_the_default_class_and_a_finalizer() {
    run_test(|cluster| async move {
        let annotations = json!({"storageclass.kubernetes.io/is-default-class": "true"});
        let class = json!({"metadata": {"name": "usual", "annotations": annotations}, "provisioner": "example.com/disk"});
        let unclassified = cluster.post(CLAIMS, claim("a", "1Gi")).await;
        assert_eq!(unclassified["spec"]["storageClassName"], Value::Null);
        assert_eq!(unclassified["metadata"]["finalizers"], json!(["kubernetes.io/pvc-protection"]));
        cluster.post(CLASSES, class).await;
        tokio::time::sleep(Duration::from_secs(1)).await;
        assert_eq!(cluster.post(CLAIMS, claim("b", "1Gi")).await["spec"]["storageClassName"], "usual");
        let mut chosen = claim("c", "1Gi");
        chosen["spec"]["storageClassName"] = json!("");
        assert_eq!(cluster.post(CLAIMS, chosen).await["spec"]["storageClassName"], "");
    });
}

#[test]
fn a_claim_grows_only_if_its_class_allows_it() {
    run_test(|cluster| async move {
        for (name, allows) in [("fixed", false), ("elastic", true)] {
            let class = json!({"metadata": {"name": name}, "provisioner": "example.com/disk", "allowVolumeExpansion": allows});
            cluster.post(CLASSES, class).await;
            let mut claim = claim(name, "1Gi");
            claim["spec"]["storageClassName"] = json!(name);
            cluster.post(CLAIMS, claim).await;
            let status = json!({"status": {"phase": "Bound"}});
            cluster.patch(&format!("{CLAIMS}/{name}/status"), status).await;
        }
        tokio::time::sleep(Duration::from_secs(1)).await;
        let why = "persistentvolumeclaims \"fixed\" is forbidden: only dynamically provisioned pvc can be resized and the \
                   storageclass that provisions the pvc must support resize";
        cluster.refused("PATCH", &format!("{CLAIMS}/fixed"), storage("2Gi"), 403, why).await;
        cluster.patch(&format!("{CLAIMS}/elastic"), storage("2Gi")).await;
        let range = json!({"metadata": {"name": "r"}, "spec": {"limits": [{"type": "PersistentVolumeClaim", "max": {"storage": "3Gi"}}]}});
        cluster.post("/api/v1/namespaces/default/limitranges", range).await;
        let quota = json!({"metadata": {"name": "q"}, "spec": {"hard": {"requests.storage": "5Gi"}}});
        cluster.post("/api/v1/namespaces/default/resourcequotas", quota).await;
        tokio::time::sleep(Duration::from_secs(1)).await;
        let why = "persistentvolumeclaims \"elastic\" is forbidden: maximum storage usage per PersistentVolumeClaim is 3Gi, but \
                   request is 4Gi";
        cluster.refused("PATCH", &format!("{CLAIMS}/elastic"), storage("4Gi"), 403, why).await;
        cluster.patch(&format!("{CLAIMS}/elastic"), storage("3Gi")).await;
        cluster.json("DELETE", "/api/v1/namespaces/default/limitranges/r", Value::Null).await;
        tokio::time::sleep(Duration::from_secs(1)).await;
        let why = "persistentvolumeclaims \"elastic\" is forbidden: exceeded quota: q, requested: requests.storage=2Gi, used: \
                   requests.storage=4Gi, limited: requests.storage=5Gi";
        cluster.refused("PATCH", &format!("{CLAIMS}/elastic"), storage("5Gi"), 403, why).await;
    });
}

#[test]
fn a_quota_counts_new_node_ports_of_a_service() {
    run_test(|cluster| async move {
        let quota = json!({"metadata": {"name": "q"}, "spec": {"hard": {"services.nodeports": "0"}}});
        cluster.post("/api/v1/namespaces/default/resourcequotas", quota).await;
        let service = json!({"metadata": {"name": "web"}, "spec": {"ports": [{"port": 80}]}});
        cluster.post(SERVICES, service).await;
        tokio::time::sleep(Duration::from_secs(1)).await;
        let why = "services \"web\" is forbidden: exceeded quota: q, requested: services.nodeports=1, used: \
                   services.nodeports=0, limited: services.nodeports=0";
        let node_port = json!({"spec": {"type": "NodePort"}});
        cluster.refused("PATCH", &format!("{SERVICES}/web"), node_port, 403, why).await;
        cluster.patch(&format!("{SERVICES}/web"), json!({"metadata": {"labels": {"a": "b"}}})).await;
    });
}

#[test]
fn a_new_node_is_tainted_until_it_is_ready() {
    run_test(|cluster| async move {
        let node = cluster.post("/api/v1/nodes", json!({"metadata": {"name": "worker1"}})).await;
        let taints = json!([{"key": "node.kubernetes.io/not-ready", "effect": "NoSchedule"}]);
        assert_eq!(node["spec"]["taints"], taints);
    });
}

#[test]
fn a_pod_names_an_existing_runtime_class() {
    run_test(|cluster| async move {
        let sandboxed = |name: &str| {
            let mut pod = pod(name);
            pod["spec"]["runtimeClassName"] = json!("sandbox");
            pod
        };
        let why = "pods \"a\" is forbidden: pod rejected: RuntimeClass \"sandbox\" not found";
        cluster.refused("POST", PODS, sandboxed("a"), 403, why).await;
        let class = json!({"metadata": {"name": "sandbox"}, "handler": "gvisor", "overhead": {"podFixed": {"cpu": "100m"}}});
        cluster.post("/apis/node.k8s.io/v1/runtimeclasses", class).await;
        assert_eq!(cluster.post(PODS, sandboxed("a")).await["spec"]["overhead"], json!({"cpu": "100m"}));
        let mut pod = pod("b");
        pod["spec"]["overhead"] = json!({"cpu": "100m"});
        let why = "pods \"b\" is forbidden: pod rejected: Pod Overhead set without corresponding RuntimeClass defined Overhead";
        cluster.refused("POST", PODS, pod, 403, why).await;
    });
}

#[test]
fn a_quota_holds_against_32_writers() {
    run_test(|cluster| async move {
        let quota = json!({"metadata": {"name": "q"}, "spec": {"hard": {"pods": "10"}}});
        cluster.post("/api/v1/namespaces/default/resourcequotas", quota).await;
        tokio::time::sleep(Duration::from_millis(100)).await;
        let writers = (0..32).map(|number| cluster.json("POST", PODS, pod(&format!("p{number}"))));
        let answers = futures::future::join_all(writers).await;
        let exceeded = "exceeded quota: q, requested: pods=1, used: pods=10, limited: pods=10";
        let is_refusal =
            |status: &Value| status["message"].as_str().is_some_and(|text| text.ends_with(exceeded));
        assert_eq!(answers.iter().filter(|(code, status)| *code == 403 && is_refusal(status)).count(), 22);
        assert_eq!(cluster.get(PODS).await["items"].as_array().unwrap().len(), 10);
    });
}

#[test]
fn some_plugins_are_off_by_default() {
    let flags = [("enable-admission-plugins", "AlwaysPullImages,DenyServiceExternalIPs")];
    run_access_test_with_flags(&flags, |test| async move {
        let (_, pod) = test.send("t-root", "POST", PODS, pod("web")).await;
        assert_eq!(pod["spec"]["containers"][0]["imagePullPolicy"], "Always");
        let spec = json!({"ports": [{"port": 80}], "externalIPs": ["192.0.2.1"]});
        let service = json!({"metadata": {"name": "web"}, "spec": spec});
        let (code, status) = test.send("t-root", "POST", SERVICES, service).await;
        let why = "services \"web\" is forbidden: Use of external IPs is denied by admission control";
        assert_eq!((code, &status["message"]), (403, &json!(why)));
    });
    let error = parse_flags(&[("enable-admission-plugins", "EventRateLimit")]).unwrap_err();
    let expected =
        "couldn't init admission plugin \"EventRateLimit\": limits: Invalid value: null: must not be empty";
    assert!(error.contains(expected), "{error}");
}

#[test]
fn a_pod_gets_the_priority_of_its_class() {
    run_test(|cluster| async move {
        let classes = "/apis/scheduling.k8s.io/v1/priorityclasses";
        let mut urgent = pod("a");
        urgent["spec"]["priorityClassName"] = json!("urgent");
        let message = "pods \"a\" is forbidden: no PriorityClass with name urgent was found";
        cluster.refused("POST", PODS, urgent.clone(), 403, message).await;
        cluster
            .post(
                classes,
                json!({"metadata": {"name": "urgent"}, "value": 1000, "preemptionPolicy": "Never"}),
            )
            .await;
        let made = cluster.post(PODS, urgent).await;
        assert_eq!(
            (&made["spec"]["priority"], &made["spec"]["preemptionPolicy"]),
            (&json!(1000), &json!("Never"))
        );
        cluster
            .post(classes, json!({"metadata": {"name": "usual"}, "value": 10, "globalDefault": true}))
            .await;
        cluster.get(&format!("{classes}?resourceVersion=0")).await;
        let made = cluster.post(PODS, pod("b")).await;
        assert_eq!(
            (&made["spec"]["priority"], &made["spec"]["priorityClassName"]),
            (&json!(10), &json!("usual"))
        );
        let message = "PriorityClass.scheduling.k8s.io \"big\" is invalid: value: Forbidden: maximum allowed value of a user \
                       defined priority is 1000000000";
        cluster
            .refused(
                "POST",
                classes,
                json!({"metadata": {"name": "big"}, "value": 2_000_000_000}),
                422,
                message,
            )
            .await;
    });
}
