//! The environment of containers.

use serde_json::json;

use crate::node::test_cluster;

#[test]
fn variables_come_from_objects_fields_and_services() {
    test_cluster::run(1, 1, |cluster| async move {
        cluster.put("ConfigMap", "gauge", json!({"unit": "bar"})).await;
        cluster.put("Secret", "key", json!({"code": "1234"})).await;
        let env = json!([
            {"name": "UNIT", "valueFrom": {"configMapKeyRef": {"name": "gauge", "key": "unit"}}},
            {"name": "NODE", "valueFrom": {"fieldRef": {"fieldPath": "spec.nodeName"}}},
            {"name": "IP", "valueFrom": {"fieldRef": {"fieldPath": "status.podIP"}}},
            {"name": "PLATE", "value": "$(UNIT) on $(NODE)"},
        ]);
        let from = json!([{"secretRef": {"name": "key"}, "prefix": "KEY_"}]);
        cluster.start("web", "nginx", json!({"env": env, "envFrom": from})).await;
        let printed = cluster.exec("web", &["env"]).await;
        let ip = cluster.get("web").await["status"]["podIP"].as_str().unwrap().to_owned();
        for line in [
            "UNIT=bar",
            "NODE=worker1",
            &format!("IP={ip}"),
            "PLATE=bar on worker1",
            "KEY_code=1234",
            "HOSTNAME=web",
            "KUBERNETES_SERVICE_HOST=10.96.0.1",
            "KUBERNETES_SERVICE_PORT=443",
        ] {
            assert!(printed.lines().any(|printed| printed == line), "{line}: {printed}");
        }
        let args = json!({"command": ["echo"], "args": ["$(UNIT)", "$(NONE)"], "env": env});
        cluster.container("echo", "busybox", args).await;
        cluster.until("it has printed", async |cluster| cluster.log("echo") == "bar $(NONE)\n").await;
    });
}

#[test]
fn a_container_without_its_config_map_waits_for_it() {
    test_cluster::run(1, 1, |cluster| async move {
        let from = json!({"configMapKeyRef": {"name": "tints", "key": "wall"}});
        cluster.container("web", "nginx", json!({"env": [{"name": "TINT", "valueFrom": from}]})).await;
        let why = cluster.until_waiting("web", "CreateContainerConfigError").await;
        assert_eq!(why, "configmap \"tints\" not found");
        let events = cluster.events("web").await;
        assert!(events.contains(&"Failed: Error: configmap \"tints\" not found".to_owned()), "{events:#?}");
        cluster.put("ConfigMap", "tints", json!({"floor": "grey"})).await;
        cluster
            .until("the message changes", async |cluster| {
                let why = cluster.until_waiting("web", "CreateContainerConfigError").await;
                why == "couldn't find key wall in ConfigMap default/tints"
            })
            .await;
        cluster.put("ConfigMap", "tints", json!({"wall": "blue"})).await;
        cluster.until_ready("web").await;
        assert_eq!(cluster.exec("web", &["printenv", "TINT"]).await, "blue\n");
    });
}

#[test]
fn a_container_that_must_not_be_root_is_not_created_as_root() {
    test_cluster::run(1, 1, |cluster| async move {
        let careful = |image: &str, user: Option<i64>| {
            let container = json!({"name": "c", "image": image});
            json!({"containers": [container], "securityContext": {"runAsNonRoot": true, "runAsUser": user}})
        };
        cluster.pod("root", careful("nginx:1.27", None)).await;
        cluster.pod("user", careful("redis", Some(101))).await;
        cluster.pod("own", careful("registry.example/shop:1", None)).await;
        let why = cluster.until_waiting("root", "CreateContainerConfigError").await;
        let uid = cluster.get("root").await["metadata"]["uid"].as_str().unwrap().to_owned();
        let expected = format!(
            "container has runAsNonRoot and image will run as root (pod: \"root_default({uid})\", container: c)"
        );
        assert_eq!(why, expected);
        cluster.until_ready("user").await;
        assert_eq!(cluster.exec("user", &["id", "-u"]).await, "101\n");
        cluster.until_ready("own").await;
    });
}
