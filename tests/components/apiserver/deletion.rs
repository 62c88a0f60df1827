//! Deletion: grace periods, finalizers, preconditions, namespaces.

use super::*;

async fn bound(cluster: &TestCluster, name: &str) -> Value {
    cluster.post(PODS, pod(name)).await;
    let binding = json!({"metadata": {"name": name}, "target": {"kind": "Node", "name": "worker1"}});
    cluster.post(&format!("{PODS}/{name}/binding"), binding).await;
    cluster.get(&format!("{PODS}/{name}")).await
}

#[test]
fn a_deletion_returns_a_status() {
    run_test(|cluster| async move {
        let created = cluster.post(CONFIG_MAPS, config_map("a")).await;
        let (code, status) = cluster.json("DELETE", &format!("{CONFIG_MAPS}/a"), Value::Null).await;
        assert_eq!(code, 200);
        let details = json!({"name": "a", "kind": "configmaps", "uid": created["metadata"]["uid"]});
        assert_eq!((&status["status"], &status["details"]), (&json!("Success"), &details));
        cluster
            .refused("DELETE", &format!("{CONFIG_MAPS}/a"), Value::Null, 404, "configmaps \"a\" not found")
            .await;
    });
}

#[test]
fn a_pod_on_a_node_waits_for_its_kubelet() {
    run_test(|cluster| async move {
        let pod = bound(&cluster, "a").await;
        assert_eq!(pod["spec"]["nodeName"], "worker1");
        let (_, deleted) = cluster.json("DELETE", &format!("{PODS}/a"), Value::Null).await;
        assert_eq!(deleted["metadata"]["deletionGracePeriodSeconds"], 30);
        assert_eq!(deleted["metadata"]["deletionTimestamp"], "2026-01-01T00:00:30Z");
        cluster.get(&format!("{PODS}/a")).await;
        let now = json!({"gracePeriodSeconds": 0, "preconditions": {"uid": pod["metadata"]["uid"]}});
        assert_eq!(cluster.json("DELETE", &format!("{PODS}/a"), now).await.0, 200);
        cluster.refused("GET", &format!("{PODS}/a"), Value::Null, 404, "pods \"a\" not found").await;
    });
}

#[test]
fn an_unscheduled_pod_is_deleted_at_once() {
    run_test(|cluster| async move {
        cluster.post(PODS, pod("a")).await;
        cluster.json("DELETE", &format!("{PODS}/a"), Value::Null).await;
        cluster.refused("GET", &format!("{PODS}/a"), Value::Null, 404, "pods \"a\" not found").await;
        bound(&cluster, "b").await;
        let eviction = json!({"apiVersion": "policy/v1", "kind": "Eviction", "metadata": {"name": "b", "namespace": "default"}});
        cluster.post(&format!("{PODS}/b/eviction"), eviction).await;
        let evicted = cluster.get(&format!("{PODS}/b")).await;
        assert_eq!(evicted["metadata"]["deletionGracePeriodSeconds"], 30);
        assert_eq!(evicted["status"]["conditions"][1]["reason"], "EvictionByEvictionAPI");
    });
}

#[test]
fn a_pod_is_bound_once() {
    run_test(|cluster| async move {
        let pod = bound(&cluster, "a").await;
        assert_eq!(
            (&pod["status"]["conditions"][0]["type"], &pod["status"]["conditions"][0]["status"]),
            (&json!("PodScheduled"), &json!("True"))
        );
        let binding = json!({"metadata": {"name": "a"}, "target": {"kind": "Node", "name": "worker2"}});
        let message = "Operation cannot be fulfilled on pods/binding \"a\": pod a is already assigned to node \"worker1\"";
        cluster.refused("POST", &format!("{PODS}/a/binding"), binding, 409, message).await;
    });
}

#[test]
fn an_object_is_removed_after_its_last_finalizer() {
    run_test(|cluster| async move {
        let path = format!("{CONFIG_MAPS}/a");
        let mut held = config_map("a");
        held["metadata"]["finalizers"] = json!(["example.com/held"]);
        cluster.post(CONFIG_MAPS, held).await;
        let (code, deleted) = cluster.json("DELETE", &path, Value::Null).await;
        assert_eq!((code, deleted["metadata"]["deletionTimestamp"].is_string()), (200, true));
        let message = "ConfigMap \"a\" is invalid: metadata.finalizers: Forbidden: no new finalizers can be added if the \
                       object is being deleted, found new finalizers []string{\"example.com/other\"}";
        let add = json!({"metadata": {"finalizers": ["example.com/held", "example.com/other"]}});
        cluster.refused("PATCH", &path, add, 422, message).await;
        cluster
            .patch(&path, json!({"metadata": {"$deleteFromPrimitiveList/finalizers": ["example.com/held"]}}))
            .await;
        cluster.refused("GET", &path, Value::Null, 404, "configmaps \"a\" not found").await;
    });
}

#[test]
fn failed_preconditions_are_conflicts() {
    run_test(|cluster| async move {
        let created = cluster.post(CONFIG_MAPS, config_map("a")).await;
        let uid = created["metadata"]["uid"].as_str().unwrap();
        let message = format!(
            "Operation cannot be fulfilled on ConfigMap \"a\": the UID in the precondition (other) does not match the UID in \
             record ({uid}). The object might have been deleted and then recreated"
        );
        let options = json!({"preconditions": {"uid": "other"}});
        cluster.refused("DELETE", &format!("{CONFIG_MAPS}/a"), options, 409, &message).await;
    });
}

#[test]
fn a_namespace_is_held_by_its_finalizer() {
    run_test(|cluster| async move {
        cluster.post("/api/v1/namespaces", json!({"metadata": {"name": "shop"}})).await;
        let (code, deleted) = cluster.json("DELETE", "/api/v1/namespaces/shop", Value::Null).await;
        assert_eq!((code, &deleted["status"]["phase"]), (200, &json!("Terminating")));
        let message = "configmaps \"a\" is forbidden: unable to create new content in namespace shop because it is being terminated";
        let status = cluster
            .refused("POST", "/api/v1/namespaces/shop/configmaps", config_map("a"), 403, message)
            .await;
        assert_eq!(status["details"]["causes"][0]["reason"], "NamespaceTerminating");
        let mut finalized = cluster.get("/api/v1/namespaces/shop").await;
        finalized["spec"]["finalizers"] = json!([]);
        assert_eq!(cluster.json("PUT", "/api/v1/namespaces/shop/finalize", finalized).await.0, 200);
        cluster
            .refused("GET", "/api/v1/namespaces/shop", Value::Null, 404, "namespaces \"shop\" not found")
            .await;
        let message = "namespaces \"default\" is forbidden: this namespace may not be deleted";
        cluster.refused("DELETE", "/api/v1/namespaces/default", Value::Null, 403, message).await;
    });
}

#[test]
fn a_collection_is_deleted_by_its_selector() {
    run_test(|cluster| async move {
        for name in ["a", "b", "c"] {
            cluster.post(PODS, pod(name)).await;
        }
        let target = format!("{PODS}?labelSelector=app%20in%20(a%2Cb)");
        assert_eq!(cluster.json("DELETE", &target, Value::Null).await.0, 200);
        let left = cluster.get(PODS).await;
        assert_eq!(left["items"].as_array().unwrap().len(), 1);
    });
}

#[test]
fn a_collection_is_not_deleted_in_all_namespaces() {
    run_test(|cluster| async move {
        cluster.post(PODS, pod("a")).await;
        let why = "the server does not allow this method on the requested resource";
        cluster.refused("DELETE", "/api/v1/pods", Value::Null, 405, why).await;
        cluster.get(&format!("{PODS}/a")).await;
    });
}

#[test]
fn propagation_policies_become_finalizers_or_are_refused() {
    run_test(|cluster| async move {
        let path = |name: &str| format!("{DEPLOYMENTS}/{name}");
        for name in ["a", "b", "c"] {
            cluster.post(DEPLOYMENTS, deployment(name)).await;
        }
        let foreground = json!({"propagationPolicy": "Foreground"});
        let (code, held) = cluster.json("DELETE", &path("a"), foreground).await;
        assert_eq!((code, &held["metadata"]["finalizers"]), (200, &json!(["foregroundDeletion"])));
        let (_, orphaning) = cluster.json("DELETE", &path("a"), json!({"propagationPolicy": "Orphan"})).await;
        assert_eq!(orphaning["metadata"]["finalizers"], json!(["orphan"]));
        let version = cluster.get(&path("b")).await["metadata"]["resourceVersion"].clone();
        cluster.patch(&path("b"), json!({"metadata": {"finalizers": ["example.com/x"]}})).await;
        let newer = cluster.get(&path("b")).await["metadata"]["resourceVersion"].clone();
        let message = format!(
            "Operation cannot be fulfilled on Deployment.apps \"b\": the ResourceVersion in the precondition ({}) does not \
             match the ResourceVersion in record ({}). The object might have been modified",
            version.as_str().unwrap(),
            newer.as_str().unwrap()
        );
        let stale = json!({"preconditions": {"resourceVersion": version}});
        cluster.refused("DELETE", &path("b"), stale, 409, &message).await;
        // With the deprecated option, the response is 202 while finalizers hold the object.
        assert_eq!(cluster.json("DELETE", &path("b"), json!({"orphanDependents": false})).await.0, 202);
        let options =
            |what: &str| format!("DeleteOptions.meta.k8s.io \"\" is invalid: propagationPolicy: {what}");
        let message = options(
            "Unsupported value: \"Now\": supported values: \"Foreground\", \"Background\", \"Orphan\", \"nil\"",
        );
        cluster.refused("DELETE", &path("c"), json!({"propagationPolicy": "Now"}), 422, &message).await;
        let message =
            options("Invalid value: \"Orphan\": orphanDependents and deletionPropagation cannot be both set");
        let both = json!({"propagationPolicy": "Orphan", "orphanDependents": true});
        cluster.refused("DELETE", &path("c"), both, 422, &message).await;
        let (code, list) = cluster.json("DELETE", &format!("{DEPLOYMENTS}?dryRun=All"), Value::Null).await;
        assert_eq!((code, list["items"].as_array().unwrap().len()), (200, 3));
        cluster.get(&path("c")).await;
    });
}
