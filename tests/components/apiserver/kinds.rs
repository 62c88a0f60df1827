//! Behaviour of single kinds: validation, immutable fields, allocation, admission.

use super::*;

fn service(name: &str, spec: Value) -> Value {
    json!({"apiVersion": "v1", "kind": "Service", "metadata": {"name": name}, "spec": spec})
}

#[test]
fn a_pod_is_admitted_with_account_priority_and_tolerations() {
    run_test(|cluster| async move {
        let pod = cluster.post(PODS, pod("a")).await;
        assert_eq!(
            (&pod["spec"]["serviceAccountName"], &pod["spec"]["priority"]),
            (&json!("default"), &json!(0))
        );
        let tolerations = pod["spec"]["tolerations"].as_array().unwrap();
        assert_eq!(tolerations.len(), 2);
        assert_eq!(tolerations[0]["tolerationSeconds"], 300);
        assert_eq!(pod["status"], json!({"phase": "Pending", "qosClass": "BestEffort"}));
    });
}

#[test]
fn the_image_of_a_pod_can_change() {
    run_test(|cluster| async move {
        cluster.post(PODS, pod("a")).await;
        let image = json!({"spec": {"containers": [{"name": "c", "image": "nginx:1.28"}]}});
        assert_eq!(
            cluster.patch(&format!("{PODS}/a"), image).await["spec"]["containers"][0]["image"],
            "nginx:1.28"
        );
    });
}

#[test]
fn services_get_addresses_and_node_ports_of_their_own() {
    run_test(|cluster| async move {
        let ports = json!([{"port": 80}]);
        let first =
            cluster.post(SERVICES, service("a", json!({"ports": ports, "selector": {"app": "a"}}))).await;
        let second = cluster.post(SERVICES, service("b", json!({"ports": ports, "type": "NodePort"}))).await;
        let ip = first["spec"]["clusterIP"].as_str().unwrap().to_owned();
        assert!(ip.starts_with("10."), "{ip}");
        assert_ne!(first["spec"]["clusterIP"], second["spec"]["clusterIP"]);
        assert_eq!(first["spec"]["ports"][0], json!({"port": 80, "protocol": "TCP", "targetPort": 80}));
        assert_eq!(
            (&first["spec"]["sessionAffinity"], &first["spec"]["ipFamilyPolicy"]),
            (&json!("None"), &json!("SingleStack"))
        );
        let node_port = second["spec"]["ports"][0]["nodePort"].as_i64().unwrap();
        assert!((30000..=32767).contains(&node_port));
        cluster.json("DELETE", &format!("{SERVICES}/a"), Value::Null).await;
        cluster.post(SERVICES, service("c", json!({"ports": ports, "clusterIP": ip}))).await;
        let mut changed = cluster.get(&format!("{SERVICES}/b")).await;
        changed["spec"]["clusterIP"] = json!("10.96.0.77");
        changed["spec"]["clusterIPs"] = json!(["10.96.0.77"]);
        let message = "Service \"b\" is invalid: spec.clusterIPs[0]: Invalid value: [\"10.96.0.77\"]: may not change once set";
        cluster.refused("PUT", &format!("{SERVICES}/b"), changed, 422, message).await;
    });
}

#[test]
fn a_secrets_string_data_is_encoded() {
    run_test(|cluster| async move {
        let secret = json!({"metadata": {"name": "s"}, "stringData": {"password": "hunter2"}});
        let created = cluster.post("/api/v1/namespaces/default/secrets", secret).await;
        assert_eq!(
            (&created["data"]["password"], &created["type"]),
            (&json!("aHVudGVyMg=="), &json!("Opaque"))
        );
        assert_eq!(created.get("stringData"), None);
    });
}

#[test]
fn events_are_one_collection_under_two_names_and_expire() {
    run_test(|cluster| async move {
        let event = json!({"apiVersion": "v1", "kind": "Event", "metadata": {"name": "e", "namespace": "default"}, "reason": "Scheduled",
            "message": "Successfully assigned", "type": "Normal", "involvedObject": {"kind": "Pod", "name": "p", "namespace": "default"}});
        cluster.post("/api/v1/namespaces/default/events", event).await;
        let served = cluster.get("/apis/events.k8s.io/v1/namespaces/default/events/e").await;
        assert_eq!(
            (&served["note"], &served["apiVersion"]),
            (&json!("Successfully assigned"), &json!("events.k8s.io/v1"))
        );
        let selected = cluster
            .get("/api/v1/events?fieldSelector=involvedObject.name%3Dp,involvedObject.kind%3DPod")
            .await;
        assert_eq!(selected["items"].as_array().unwrap().len(), 1);
        tokio::time::sleep(Duration::from_secs(3600 + 120)).await;
        assert_eq!(cluster.get("/api/v1/events").await["items"], json!([]));
    });
}

#[test]
fn logs_are_read_from_the_kubelet() {
    run_test(|cluster| async move {
        cluster.post(PODS, pod("a")).await;
        let binding = json!({"metadata": {"name": "a"}, "target": {"kind": "Node", "name": "worker1"}});
        cluster.post(&format!("{PODS}/a/binding"), binding).await;
        let response = cluster.send("GET", &format!("{PODS}/a/log"), &[], "").await;
        assert_eq!(body_bytes(response), "c on worker1\n");
        let message = "container x is not valid for pod a";
        cluster.refused("GET", &format!("{PODS}/a/log?container=x"), Value::Null, 400, message).await;
    });
}

#[test]
fn ephemeral_containers_can_only_be_added() {
    run_test(|cluster| async move {
        let mut early = pod("early");
        early["spec"]["ephemeralContainers"] = json!([{"name": "d", "image": "busybox"}]);
        let message =
            "Pod \"early\" is invalid: spec.ephemeralContainers: Forbidden: cannot be set on create";
        cluster.refused("POST", PODS, early, 422, message).await;
        cluster.post(PODS, pod("a")).await;
        let path = format!("{PODS}/a/ephemeralcontainers");
        let debugger = json!({"name": "d", "image": "busybox", "targetContainerName": "c"});
        let patched = cluster.patch(&path, json!({"metadata": {"labels": {"x": "y"}}, "spec": {"hostname": "h", "ephemeralContainers": [debugger]}})).await;
        assert_eq!(patched["spec"]["ephemeralContainers"][0]["imagePullPolicy"], "Always");
        assert_eq!(
            (&patched["spec"]["hostname"], &patched["metadata"]["labels"]["x"]),
            (&Value::Null, &Value::Null)
        );
        let wrong = json!({"name": "c", "image": "busybox", "targetContainerName": "d", "ports": [{"containerPort": 1}], "livenessProbe": {"tcpSocket": {"port": 1}}});
        let message = "Pod \"a\" is invalid: [\
            spec.ephemeralContainers[1].name: Duplicate value: \"c\", \
            spec.ephemeralContainers[1].targetContainerName: Not found: \"d\", \
            spec.ephemeralContainers[1].ports: Forbidden: cannot be set for an Ephemeral Container, \
            spec.ephemeralContainers[1].livenessProbe: Forbidden: cannot be set for an Ephemeral Container]";
        let body = json!({"spec": {"$setElementOrder/ephemeralContainers": [{"name": "d"}, {"name": "c"}], "ephemeralContainers": [wrong]}});
        cluster.refused("PATCH", &path, body, 422, message).await;
        let mut gone = cluster.get(&path).await;
        gone["spec"].as_object_mut().unwrap().remove("ephemeralContainers");
        let message = "Pod \"a\" is invalid: spec.ephemeralContainers: Forbidden: existing ephemeral containers \"d\" may not be removed\n";
        cluster.refused("PUT", &path, gone, 422, message).await;
        let mut more = cluster.get(&format!("{PODS}/a")).await;
        more["spec"]["ephemeralContainers"][0]["image"] = json!("alpine");
        assert_eq!(cluster.json("PUT", &format!("{PODS}/a"), more).await.0, 422);
    });
}

#[test]
fn component_statuses_are_checked_on_request() {
    run_test(|cluster| async move {
        let accept = [("accept", "application/json;as=Table;v=v1;g=meta.k8s.io")];
        let response = cluster.send("GET", "/api/v1/componentstatuses", &accept, "").await;
        assert_eq!(response.headers()["warning"], "299 - \"v1 ComponentStatus is deprecated in v1.19+\"");
        let table = body_json(response);
        let cells: Vec<&Value> = table["rows"].as_array().unwrap().iter().map(|row| &row["cells"]).collect();
        assert_eq!(
            json!(cells),
            json!([
                ["scheduler", "Healthy", "ok", ""],
                ["controller-manager", "Unhealthy", "connection refused", ""],
                ["etcd-0", "Healthy", "ok", ""],
            ])
        );
        let one = cluster.get("/api/v1/componentstatuses/etcd-0").await;
        assert_eq!(one["conditions"], json!([{"type": "Healthy", "status": "True", "message": "ok"}]));
        let message = "componentstatuses \"etcd-1\" not found";
        cluster.refused("GET", "/api/v1/componentstatuses/etcd-1", Value::Null, 404, message).await;
        let message = "the server does not allow this method on the requested resource";
        cluster.refused("POST", "/api/v1/componentstatuses", json!({}), 405, message).await;
    });
}

/// Plugins run again when a later one changes the object, so their own result must pass unchanged.
#[test]
fn admission_is_idempotent() {
    run_test(|cluster| async move {
        let limit =
            json!({"type": "Container", "default": {"cpu": "300m"}, "defaultRequest": {"cpu": "200m"}});
        let range = json!({"metadata": {"name": "l"}, "spec": {"limits": [limit]}});
        cluster.post("/api/v1/namespaces/default/limitranges", range).await;
        let class = json!({"metadata": {"name": "high"}, "value": 7});
        cluster.post("/apis/scheduling.k8s.io/v1/priorityclasses", class).await;
        tokio::time::sleep(Duration::from_millis(100)).await;
        let mut first = pod("a");
        first["spec"]["priorityClassName"] = json!("high");
        let first = cluster.post(PODS, first).await;
        let mut again = pod("b");
        again["spec"] = first["spec"].clone();
        again["metadata"]["annotations"] = first["metadata"]["annotations"].clone();
        let again = cluster.post(PODS, again).await;
        assert_eq!(again["spec"], first["spec"]);
        assert_eq!(again["metadata"]["annotations"], first["metadata"]["annotations"]);
    });
}

#[test]
fn a_mirror_pod_runs_without_a_service_account() {
    run_test(|cluster| async move {
        let mut mirror = pod("static");
        mirror["metadata"]["annotations"] = json!({"kubernetes.io/config.mirror": "1"});
        mirror["spec"]["nodeName"] = json!("worker1");
        let made = cluster.post(PODS, mirror.clone()).await;
        assert_eq!(made["spec"].get("serviceAccountName"), None);
        mirror["metadata"]["name"] = json!("other");
        mirror["spec"]["serviceAccountName"] = json!("default");
        let message = "pods \"other\" is forbidden: a mirror pod may not reference service accounts";
        cluster.refused("POST", PODS, mirror, 403, message).await;
    });
}

#[test]
fn a_quota_counts_sidecars_overhead_and_finished_pods() {
    run_test(|cluster| async move {
        let hard = json!({"requests.cpu": "1", "pods": "2", "count/pods": "2"});
        let quotas = "/api/v1/namespaces/default/resourcequotas";
        cluster.post(quotas, json!({"metadata": {"name": "q"}, "spec": {"hard": hard}})).await;
        tokio::time::sleep(Duration::from_millis(100)).await;
        let with_sidecar = |name: &str, cpu: &str| {
            let mut made = pod(name);
            made["spec"]["containers"][0]["resources"] = json!({"requests": {"cpu": "200m"}});
            let resources = json!({"requests": {"cpu": cpu}});
            made["spec"]["initContainers"] =
                json!([{"name": "s", "image": "i", "restartPolicy": "Always", "resources": resources}]);
            made
        };
        let message = "pods \"a\" is forbidden: exceeded quota: q, requested: requests.cpu=1100m, used: requests.cpu=0, limited: requests.cpu=1";
        cluster.refused("POST", PODS, with_sidecar("a", "900m"), 403, message).await;
        cluster.post(PODS, with_sidecar("a", "100m")).await;
        cluster.patch(&format!("{PODS}/a/status"), json!({"status": {"phase": "Succeeded"}})).await;
        cluster.post(PODS, with_sidecar("b", "600m")).await;
        let message = "pods \"c\" is forbidden: exceeded quota: q, requested: count/pods=1, used: count/pods=2, limited: count/pods=2";
        cluster.refused("POST", PODS, with_sidecar("c", "0"), 403, message).await;
    });
}

#[test]
fn a_job_selects_its_pods_by_its_uid() {
    run_test(|cluster| async move {
        let jobs = "/apis/batch/v1/namespaces/default/jobs";
        let once =
            json!({"spec": {"restartPolicy": "Never", "containers": [{"name": "c", "image": "busybox"}]}});
        let job = cluster
            .post(jobs, json!({"metadata": {"generateName": "pi-"}, "spec": {"template": once}}))
            .await;
        let (uid, name) = (&job["metadata"]["uid"], &job["metadata"]["name"]);
        assert_eq!(
            job["spec"]["selector"],
            json!({"matchLabels": {"batch.kubernetes.io/controller-uid": uid}})
        );
        let labels = &job["spec"]["template"]["metadata"]["labels"];
        assert_eq!((&labels["batch.kubernetes.io/job-name"], &labels["controller-uid"]), (name, uid));
        assert_eq!(job["spec"]["backoffLimit"], 6);
        let always = json!({"spec": {"containers": [{"name": "c", "image": "busybox"}]}});
        let message = "Job.batch \"a\" is invalid: spec.template.spec.restartPolicy: Required value: valid values: \
                       \"OnFailure\", \"Never\"";
        cluster
            .refused(
                "POST",
                jobs,
                json!({"metadata": {"name": "a"}, "spec": {"template": always}}),
                422,
                message,
            )
            .await;
    });
}

#[test]
fn an_autoscaler_is_one_object_in_two_versions() {
    run_test(|cluster| async move {
        let (v1, v2) = (
            "/apis/autoscaling/v1/namespaces/default/horizontalpodautoscalers",
            "/apis/autoscaling/v2/namespaces/default/horizontalpodautoscalers",
        );
        let target = json!({"apiVersion": "apps/v1", "kind": "Deployment", "name": "web"});
        let spec = json!({"scaleTargetRef": target, "maxReplicas": 3, "targetCPUUtilizationPercentage": 50});
        cluster.post(v1, json!({"metadata": {"name": "web"}, "spec": spec})).await;
        let seen = cluster.get(&format!("{v2}/web")).await;
        assert_eq!(seen["apiVersion"], "autoscaling/v2");
        assert_eq!(seen["spec"]["metrics"][0]["resource"]["target"]["averageUtilization"], 50);
        let seen = cluster.get(&format!("{v1}/web")).await;
        assert_eq!(seen["spec"]["targetCPUUtilizationPercentage"], 50);
        let group = cluster.get("/apis/autoscaling").await;
        assert_eq!(group["preferredVersion"]["version"], "v2");
        assert_eq!(group["versions"].as_array().unwrap().len(), 2);
    });
}
