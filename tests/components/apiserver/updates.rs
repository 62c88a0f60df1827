//! Updates: creation by update, optional fields, immutable fields.

use super::*;

const LEASES: &str = "/apis/coordination.k8s.io/v1/namespaces/default/leases";

#[test]
fn an_update_creates_a_lease_but_no_config_map() {
    run_test(|cluster| async move {
        let lease = |uid: &str| {
            json!({"apiVersion": "coordination.k8s.io/v1", "kind": "Lease", "metadata": {"name": "a", "uid": uid},
                "spec": {"holderIdentity": "one"}})
        };
        let path = format!("{LEASES}/a");
        let message = "Operation cannot be fulfilled on leases.coordination.k8s.io \"a\": Precondition failed: UID in \
                       precondition: other, UID in object meta: ";
        cluster.refused("PUT", &path, lease("other"), 409, message).await;
        let (code, made) = cluster.json("PUT", &path, lease("")).await;
        assert_eq!((code, &made["spec"]["holderIdentity"]), (201, &json!("one")), "{made}");
        let (code, again) = cluster.json("PUT", &path, made).await;
        assert_eq!(code, 200, "{again}");
        let message = "configmaps \"a\" not found";
        cluster.refused("PUT", &format!("{CONFIG_MAPS}/a"), config_map("a"), 404, message).await;
    });
}

#[test]
fn version_zero_is_no_precondition() {
    run_test(|cluster| async move {
        cluster.post(CONFIG_MAPS, config_map("a")).await;
        let mut changed = config_map("a");
        changed["metadata"]["resourceVersion"] = json!("0");
        changed["data"] = json!({"key": "other"});
        let (code, replaced) = cluster.json("PUT", &format!("{CONFIG_MAPS}/a"), changed).await;
        assert_eq!((code, &replaced["data"]["key"]), (200, &json!("other")));
    });
}

#[test]
fn an_updated_pod_keeps_its_priority_and_default_tolerations() {
    run_test(|cluster| async move {
        let made = cluster.post(PODS, pod("a")).await;
        let mut changed = pod("a");
        changed["spec"]["serviceAccountName"] = json!("default");
        changed["spec"]["containers"][0]["image"] = json!("nginx:1.28");
        let (code, replaced) = cluster.json("PUT", &format!("{PODS}/a"), changed).await;
        assert_eq!(code, 200, "{replaced}");
        for name in ["priority", "preemptionPolicy", "tolerations"] {
            assert_eq!(replaced["spec"][name], made["spec"][name], "{name}");
        }
    });
}

#[test]
fn a_scheduling_gate_is_removed_by_a_patch() {
    run_test(|cluster| async move {
        let mut gated = pod("a");
        gated["spec"]["schedulingGates"] = json!([{"name": "example.com/quota"}]);
        cluster.post(PODS, gated).await;
        let open = cluster.patch(&format!("{PODS}/a"), json!({"spec": {"schedulingGates": null}})).await;
        assert_eq!(open["spec"].get("schedulingGates"), None);
    });
}

#[test]
fn zero_values_are_replaced_by_defaults() {
    run_test(|cluster| async move {
        let mut empty = pod("a");
        let fields =
            json!({"restartPolicy": "", "schedulerName": "", "hostNetwork": false, "nodeSelector": {}});
        labkit_api::patch::merge_patch(&mut empty["spec"], &fields);
        empty["spec"]["containers"][0]["imagePullPolicy"] = json!("");
        let made = cluster.post(PODS, empty).await;
        let spec = &made["spec"];
        assert_eq!(
            (&spec["restartPolicy"], &spec["schedulerName"]),
            (&json!("Always"), &json!("default-scheduler"))
        );
        assert_eq!(spec["containers"][0]["imagePullPolicy"], "IfNotPresent");
        assert_eq!((spec.get("hostNetwork"), spec.get("nodeSelector")), (None, None));
        let secret = json!({"apiVersion": "v1", "kind": "Secret", "metadata": {"name": "a"}, "type": ""});
        assert_eq!(cluster.post("/api/v1/namespaces/default/secrets", secret).await["type"], "Opaque");
    });
}

#[test]
fn objects_of_an_earlier_release_can_be_updated() {
    run_test(|cluster| async move {
        let made = cluster.post(PODS, pod("a")).await;
        let mut stored = made.clone();
        stored["spec"]["hostNetwork"] = json!(false);
        stored["metadata"].as_object_mut().unwrap().shift_remove("resourceVersion");
        let put = labkit_etcd::PutRequest::new("/registry/pods/default/a", stored.to_string());
        cluster.etcd.client("other").put(put).await.unwrap();
        let labelled = cluster.patch(&format!("{PODS}/a"), json!({"metadata": {"labels": {"x": "y"}}})).await;
        assert_eq!(labelled["metadata"]["labels"]["x"], "y");
    });
}

#[test]
fn an_object_being_deleted_still_exists() {
    run_test(|cluster| async move {
        let mut held = config_map("a");
        held["metadata"]["finalizers"] = json!(["example.com/x"]);
        cluster.post(CONFIG_MAPS, held).await;
        cluster.json("DELETE", &format!("{CONFIG_MAPS}/a"), Value::Null).await;
        let message = "object is being deleted: configmaps \"a\" already exists";
        cluster.refused("POST", CONFIG_MAPS, config_map("a"), 409, message).await;
    });
}

#[test]
fn strategic_patch_errors_match_upstream() {
    run_test(|cluster| async move {
        cluster.post(PODS, pod("a")).await;
        let patch = json!({"metadata": {"labels": "invalid"}});
        let message = " \"\" is invalid: patch: Invalid value: \"map[metadata:map[labels:invalid]]\": cannot restore map \
                       from string";
        cluster.refused("PATCH", &format!("{PODS}/a"), patch, 422, message).await;
    });
}

#[test]
fn a_watch_at_a_future_version_sends_an_error_event() {
    run_test(|cluster| async move {
        let query = "watch=1&sendInitialEvents=true&resourceVersionMatch=NotOlderThan&resourceVersion=100000";
        let mut events = cluster.watch(&format!("{CONFIG_MAPS}?{query}")).await;
        let event = events.next().await.unwrap();
        assert_eq!((&event["type"], &event["object"]["reason"]), (&json!("ERROR"), &json!("Timeout")));
        assert_eq!(events.next().await, None);
    });
}

#[test]
fn a_stateful_set_can_mount_its_claim_templates() {
    run_test(|cluster| async move {
        let mut template = pod("a");
        template["metadata"] = json!({"labels": {"app": "db"}});
        template["spec"]["containers"][0]["volumeMounts"] = json!([{"name": "data", "mountPath": "/data"}]);
        let claim = json!({"metadata": {"name": "data"}, "spec": {"accessModes": ["ReadWriteOnce"],
            "resources": {"requests": {"storage": "1Gi"}}}});
        let mut set = json!({"apiVersion": "apps/v1", "kind": "StatefulSet", "metadata": {"name": "db"}, "spec": {
            "serviceName": "db", "selector": {"matchLabels": {"app": "db"}}, "volumeClaimTemplates": [claim],
            "template": {"metadata": template["metadata"], "spec": template["spec"]}}});
        let path = "/apis/apps/v1/namespaces/default/statefulsets";
        cluster.post(path, set.clone()).await;
        set["metadata"]["name"] = json!("other");
        set["spec"]["template"]["spec"]["restartPolicy"] = json!("Never");
        let message = "StatefulSet.apps \"other\" is invalid: spec.template.spec.restartPolicy: Unsupported value: \
                       \"Never\": supported values: \"Always\"";
        cluster.refused("POST", path, set, 422, message).await;
    });
}
