//! Lists: selectors, resource versions, pagination, tables.

use labkit_kinds::groups::KINDS;

use super::*;

#[test]
fn selectors_filter_lists() {
    run_test(|cluster| async move {
        for name in ["a", "b", "c"] {
            cluster.post(PODS, pod(name)).await;
        }
        assert_eq!(names(&cluster.get(&format!("{PODS}?labelSelector=app%21%3Da")).await), ["b", "c"]);
        assert_eq!(names(&cluster.get(&format!("{PODS}?fieldSelector=metadata.name%3Db")).await), ["b"]);
        assert_eq!(
            names(&cluster.get("/api/v1/pods?fieldSelector=spec.nodeName%3D,status.phase%3DPending").await)
                .len(),
            3
        );
        let target = "/api/v1/pods?fieldSelector=spec.foo%3D1";
        cluster.refused("GET", target, Value::Null, 400, "field label not supported: spec.foo").await;
    });
}

#[test]
fn pages_are_read_at_one_revision() {
    run_test(|cluster| async move {
        for name in ["a", "b", "c", "d", "e"] {
            cluster.post(CONFIG_MAPS, config_map(name)).await;
        }
        let first = cluster.get(&format!("{CONFIG_MAPS}?limit=2")).await;
        assert_eq!((names(&first), &first["metadata"]["remainingItemCount"]), (vec!["a", "b"], &json!(3)));
        cluster.json("DELETE", &format!("{CONFIG_MAPS}/c"), Value::Null).await;
        let token = first["metadata"]["continue"].as_str().unwrap();
        let rest = cluster.get(&format!("{CONFIG_MAPS}?limit=500&continue={token}")).await;
        assert_eq!(names(&rest), ["c", "d", "e"]);
        assert_eq!(rest["metadata"]["resourceVersion"], first["metadata"]["resourceVersion"]);
        assert_eq!(rest["metadata"].get("continue"), None);
    });
}

#[test]
fn a_list_is_not_older_than_the_requested_version() {
    run_test(|cluster| async move {
        let created = cluster.post(CONFIG_MAPS, config_map("a")).await;
        let version = version(&created);
        cluster.post(PODS, pod("p")).await;
        assert_eq!(names(&cluster.get(&format!("{CONFIG_MAPS}?resourceVersion={version}")).await), ["a"]);
        assert_eq!(
            names(&cluster.get(&format!("{CONFIG_MAPS}?resourceVersion={}", version + 1)).await),
            ["a"]
        );
        let (code, status) =
            cluster.json("GET", &format!("{CONFIG_MAPS}?resourceVersion=9999"), Value::Null).await;
        assert_eq!((code, &status["reason"]), (504, &json!("Timeout")));
        assert!(
            status["message"]
                .as_str()
                .unwrap()
                .starts_with("Timeout: Too large resource version: 9999, current: ")
        );
    });
}

#[test]
fn a_table_has_upstreams_columns_and_cells() {
    run_test(|cluster| async move {
        cluster.post(PODS, pod("a")).await;
        tokio::time::sleep(Duration::from_secs(42)).await;
        let accept = [("accept", "application/json;as=Table;v=v1;g=meta.k8s.io,application/json")];
        let response = cluster.send("GET", &format!("{PODS}?limit=500"), &accept, "").await;
        let table = body_json(response);
        assert_eq!(
            strings_at(&table["columnDefinitions"], "/name"),
            ["Name", "Ready", "Status", "Restarts", "Age", "IP", "Node", "Nominated Node", "Readiness Gates"]
        );
        assert_eq!(
            table["rows"][0]["cells"],
            json!(["a", "0/1", "Pending", "0", "42s", "<none>", "<none>", "<none>", "<none>"])
        );
        assert_eq!(table["rows"][0]["object"]["kind"], "PartialObjectMetadata");
    });
}

#[test]
fn a_table_shows_a_missing_condition_or_time_as_unknown() {
    run_test(|cluster| async move {
        let cells = async |path: &str, object: Value| {
            cluster.post(path, object).await;
            let accept = [("accept", "application/json;as=Table;v=v1;g=meta.k8s.io")];
            body_json(cluster.send("GET", path, &accept, "").await)["rows"][0]["cells"].take()
        };
        assert_eq!(cells("/api/v1/nodes", json!({"metadata": {"name": "a"}})).await[1], "Unknown");
        let event = json!({"metadata": {"name": "e"}, "involvedObject": {"kind": "Pod", "name": "p", "namespace": "default"}});
        assert_eq!(cells("/api/v1/namespaces/default/events", event).await[0], "<unknown>");
    });
}

#[test]
fn every_kind_is_listed_as_a_table() {
    run_test(|cluster| async move {
        for kind in KINDS.iter().filter(|kind| kind.is_stored()) {
            let path = kind.resource().path("", None);
            let accept = [("accept", "application/json;as=Table;v=v1;g=meta.k8s.io")];
            let response = cluster.send("GET", &path, &accept, "").await;
            assert_eq!(response.status(), 200, "{path}");
        }
    });
}

#[test]
fn etcd_is_compacted_periodically() {
    run_test(|cluster| async move {
        let first = cluster.post(CONFIG_MAPS, config_map("a")).await;
        let at = |version: i64| format!("{CONFIG_MAPS}?resourceVersion={version}&resourceVersionMatch=Exact");
        tokio::time::sleep(Duration::from_secs(310)).await;
        let second = cluster.post(CONFIG_MAPS, config_map("b")).await;
        assert_eq!(names(&cluster.get(&at(version(&first))).await), ["a"], "one tick only learns the time");
        let found = cluster.stored("compact_rev_key").await;
        assert_eq!((found.version, &found.value[..]), (1, &b"0"[..]));
        tokio::time::sleep(Duration::from_secs(300)).await;
        let message = "The resourceVersion for the provided list is too old.";
        let status = cluster.refused("GET", &at(version(&first)), Value::Null, 410, message).await;
        assert_eq!(status["reason"], "Expired");
        assert_eq!(names(&cluster.get(&at(version(&second))).await), ["a", "b"]);
        assert_eq!(cluster.stored("compact_rev_key").await.version, 2);
        assert_eq!(names(&cluster.get(CONFIG_MAPS).await), ["a", "b"]);
    });
}
