//! Watches.

use super::*;

#[test]
fn a_watch_sends_current_objects_then_changes() {
    run_test(|cluster| async move {
        cluster.post(CONFIG_MAPS, config_map("a")).await;
        let mut events = cluster.watch(&format!("{CONFIG_MAPS}?watch=true&resourceVersion=0")).await;
        assert_eq!(events.line().await, "ADDED a");
        cluster.post(CONFIG_MAPS, config_map("b")).await;
        cluster.patch(&format!("{CONFIG_MAPS}/a"), json!({"data": {"x": "y"}})).await;
        cluster.json("DELETE", &format!("{CONFIG_MAPS}/a"), Value::Null).await;
        assert_eq!(events.line().await, "ADDED b");
        assert_eq!(events.line().await, "MODIFIED a");
        let deleted = events.next().await.unwrap();
        assert_eq!((&deleted["type"], &deleted["object"]["data"]["x"]), (&json!("DELETED"), &json!("y")));
        cluster.post(PODS, pod("p")).await;
        assert!(events.is_quiet().await);
    });
}

#[test]
fn a_watch_from_a_version_sends_later_changes() {
    run_test(|cluster| async move {
        let first = cluster.post(CONFIG_MAPS, config_map("a")).await;
        cluster.post(CONFIG_MAPS, config_map("b")).await;
        let version = first["metadata"]["resourceVersion"].as_str().unwrap();
        let mut events = cluster.watch(&format!("{CONFIG_MAPS}?watch=1&resourceVersion={version}")).await;
        let chunk = events.chunk().await.unwrap();
        let note = chunk.note.unwrap();
        assert_eq!((note.kind, note.resource.as_str(), note.name.as_str()), ("ADDED", "configmaps", "b"));
        assert!(chunk.cause.is_some(), "the record of the commit travels with the event");
    });
}

#[test]
fn a_compacted_version_sends_an_error_event() {
    run_test(|cluster| async move {
        let cluster = cluster.restarted().await;
        let mut events = cluster.watch(&format!("{CONFIG_MAPS}?watch=true&resourceVersion=1")).await;
        let error = events.next().await.unwrap();
        assert_eq!(
            (&error["type"], &error["object"]["code"], &error["object"]["reason"]),
            (&json!("ERROR"), &json!(410), &json!("Expired"))
        );
        let message = error["object"]["message"].as_str().unwrap();
        assert!(message.starts_with("too old resource version: 1 ("), "{message}");
        assert_eq!(events.line().await, "END");
    });
}

#[test]
fn objects_are_added_and_deleted_when_selectors_change_their_match() {
    run_test(|cluster| async move {
        let mut events = cluster.watch(&format!("{PODS}?watch=true&labelSelector=app%3Da")).await;
        cluster.post(PODS, pod("a")).await;
        assert_eq!(events.line().await, "ADDED a");
        cluster.patch(&format!("{PODS}/a"), json!({"metadata": {"labels": {"app": "b"}}})).await;
        let event = events.next().await.unwrap();
        assert_eq!(
            (&event["type"], &event["object"]["metadata"]["labels"]["app"]),
            (&json!("DELETED"), &json!("a"))
        );
        cluster.patch(&format!("{PODS}/a"), json!({"metadata": {"labels": {"x": "y"}}})).await;
        assert!(events.is_quiet().await);
        cluster.patch(&format!("{PODS}/a"), json!({"metadata": {"labels": {"app": "a"}}})).await;
        assert_eq!(events.line().await, "ADDED a");
    });
}

#[test]
fn bookmarks_come_every_minute_and_before_the_end() {
    run_test(|cluster| async move {
        let target = format!("{CONFIG_MAPS}?watch=true&allowWatchBookmarks=true&timeoutSeconds=100");
        let mut events = cluster.watch(&target).await;
        assert_eq!(events.line().await, "BOOKMARK");
        assert_eq!(cluster.world.clock().elapsed().as_secs(), 60);
        assert_eq!(events.line().await, "BOOKMARK");
        assert_eq!(cluster.world.clock().elapsed().as_secs(), 98);
        assert_eq!(events.line().await, "END");
        assert_eq!(cluster.world.clock().elapsed().as_secs(), 100);
    });
}

#[test]
fn initial_events_end_with_an_annotated_bookmark() {
    run_test(|cluster| async move {
        cluster.post(CONFIG_MAPS, config_map("a")).await;
        let options =
            "watch=true&sendInitialEvents=true&resourceVersionMatch=NotOlderThan&allowWatchBookmarks=true";
        let mut events = cluster.watch(&format!("{CONFIG_MAPS}?{options}")).await;
        assert_eq!(events.line().await, "ADDED a");
        let bookmark = events.next().await.unwrap();
        assert_eq!(bookmark["object"]["metadata"]["annotations"]["k8s.io/initial-events-end"], "true");
    });
}

#[test]
fn a_watch_from_a_list_does_not_repeat_what_was_listed() {
    run_test(|cluster| async move {
        // The list is read from etcd; the cache receives the write later.
        cluster.post(CONFIG_MAPS, config_map("a")).await;
        let list = cluster.get(CONFIG_MAPS).await;
        let version = list["metadata"]["resourceVersion"].as_str().unwrap();
        let mut events = cluster.watch(&format!("{CONFIG_MAPS}?watch=true&resourceVersion={version}")).await;
        cluster.post(CONFIG_MAPS, config_map("b")).await;
        assert_eq!(events.line().await, "ADDED b");
    });
}

#[test]
fn a_watched_table_has_its_columns_once() {
    run_test(|cluster| async move {
        cluster.post(PODS, pod("a")).await;
        let accept = [("accept", "application/json;as=Table;v=v1;g=meta.k8s.io")];
        let response = cluster.send("GET", &format!("{PODS}?watch=true"), &accept, "").await;
        let Body::Stream(chunks) = response.into_body() else { panic!("no stream") };
        let mut events = Events { chunks };
        cluster.post(PODS, pod("b")).await;
        let first = events.next().await.unwrap();
        assert_eq!(first["object"]["rows"][0]["cells"][0], "a");
        assert!(first["object"]["columnDefinitions"].is_array());
        let second = events.next().await.unwrap();
        assert!(second["object"]["columnDefinitions"].is_null());
        assert_eq!(second["object"]["rows"][0]["cells"][0], "b");
    });
}

#[test]
fn killing_the_server_ends_its_watches() {
    run_test(|cluster| async move {
        let mut events = cluster.watch(&format!("{CONFIG_MAPS}?watch=true")).await;
        cluster.component.kill().await;
        assert_eq!(events.line().await, "END");
    });
}

#[test]
fn a_watch_continues_after_the_etcd_leader_fails() {
    run_test_with_members(3, |cluster| async move {
        let mut events = cluster.watch(&format!("{CONFIG_MAPS}?watch=true")).await;
        let leader = cluster.etcd.leader().unwrap();
        cluster.etcd.kill(&leader).await.unwrap();
        tokio::time::sleep(Duration::from_secs(10)).await;
        cluster.post(CONFIG_MAPS, config_map("a")).await;
        assert_eq!(events.line().await, "ADDED a");
    });
}
