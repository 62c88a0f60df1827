//! Get and list: options, errors, and response formats.

use std::io::Read;

use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;

use super::*;

const PROTOBUF: &str = "application/vnd.kubernetes.protobuf";

#[test]
fn contradictory_list_options_are_refused() {
    run_test(|cluster| async move {
        for (query, code, message) in [
            (
                "resourceVersionMatch=Exact",
                422,
                "ListOptions.meta.k8s.io \"\" is invalid: resourceVersionMatch: Forbidden: resourceVersionMatch is \
                 forbidden unless resourceVersion is provided",
            ),
            (
                "resourceVersionMatch=Newest&resourceVersion=1",
                422,
                "ListOptions.meta.k8s.io \"\" is invalid: resourceVersionMatch: Unsupported value: \"Newest\": supported \
                 values: \"Exact\", \"NotOlderThan\", \"\"",
            ),
            (
                "resourceVersionMatch=Exact&resourceVersion=0",
                422,
                "ListOptions.meta.k8s.io \"\" is invalid: resourceVersionMatch: Forbidden: resourceVersionMatch \"exact\" \
                 is forbidden for resourceVersion \"0\"",
            ),
            (
                "sendInitialEvents=true",
                422,
                "ListOptions.meta.k8s.io \"\" is invalid: sendInitialEvents: Forbidden: sendInitialEvents is forbidden \
                 for list",
            ),
            (
                "watch=true&resourceVersionMatch=NotOlderThan&resourceVersion=1",
                422,
                "ListOptions.meta.k8s.io \"\" is invalid: resourceVersionMatch: Forbidden: resourceVersionMatch is \
                 forbidden for watch unless sendInitialEvents is provided",
            ),
            (
                "watch=true&sendInitialEvents=true",
                422,
                "ListOptions.meta.k8s.io \"\" is invalid: resourceVersionMatch: Forbidden: sendInitialEvents requires \
                 setting resourceVersionMatch to NotOlderThan",
            ),
            (
                "resourceVersion=99999999999999999999",
                400,
                "Invalid value: \"99999999999999999999\": strconv.ParseUint: parsing \"99999999999999999999\": value out \
                 of range",
            ),
            (
                "resourceVersion=7&continue=abc",
                400,
                "specifying resource version is not allowed when using continue",
            ),
        ] {
            cluster.refused("GET", &format!("{CONFIG_MAPS}?{query}"), Value::Null, code, message).await;
        }
    });
}

#[test]
fn an_expired_list_continues_with_the_token_in_the_error() {
    run_test(|cluster| async move {
        for name in ["a", "b", "c"] {
            cluster.post(CONFIG_MAPS, config_map(name)).await;
        }
        let first = cluster.get(&format!("{CONFIG_MAPS}?limit=1")).await;
        let token = first["metadata"]["continue"].as_str().unwrap();
        cluster.json("DELETE", &format!("{CONFIG_MAPS}/b"), Value::Null).await;
        let newest = cluster.post(CONFIG_MAPS, config_map("d")).await;
        cluster.etcd.client("test").compact(version(&newest)).await.unwrap();
        let message = "The provided continue parameter is too old to display a consistent list result. You can start a \
                       new list without the continue parameter, or use the continue token in this response to retrieve \
                       the remainder of the results. Continuing with the provided token results in an inconsistent \
                       list - objects that were created, modified, or deleted between the time the first chunk was \
                       returned and now may show up in the list.";
        let target = format!("{CONFIG_MAPS}?limit=1&continue={token}");
        let status = cluster.refused("GET", &target, Value::Null, 410, message).await;
        assert_eq!(status["reason"], "Expired");
        let token = status["metadata"]["continue"].as_str().unwrap();
        let second = cluster.get(&format!("{CONFIG_MAPS}?limit=1&continue={token}")).await;
        assert_eq!(names(&second), ["c"]);
        let token = second["metadata"]["continue"].as_str().unwrap();
        cluster.post(CONFIG_MAPS, config_map("e")).await;
        let rest = cluster.get(&format!("{CONFIG_MAPS}?continue={token}")).await;
        assert_eq!((names(&rest), version(&rest)), (vec!["d"], version(&second)));
    });
}

#[test]
fn a_forged_continue_token_cannot_leave_the_namespace() {
    run_test(|cluster| async move {
        cluster.post("/api/v1/namespaces/default/secrets", json!({"metadata": {"name": "s"}})).await;
        let revision = version(&cluster.post(CONFIG_MAPS, config_map("a")).await);
        for start in ["../../secrets/default/", "..", "/../kube-system/x", "a/../../b"] {
            let token = json!({"v": "meta.k8s.io/v1", "rv": revision, "start": start}).to_string();
            let target = format!("{CONFIG_MAPS}?continue={}", URL_SAFE_NO_PAD.encode(token));
            let message = format!("invalid continue token: continue key is not valid: {start}");
            cluster.refused("GET", &target, Value::Null, 400, &message).await;
        }
    });
}

#[test]
fn pages_are_full_however_few_objects_match() {
    run_test(|cluster| async move {
        for number in 0..40 {
            let mut object = config_map(&format!("c{number:02}"));
            object["metadata"]["labels"] = json!({"app": if number % 10 == 9 { "x" } else { "y" }});
            cluster.post(CONFIG_MAPS, object).await;
        }
        let first = cluster.get(&format!("{CONFIG_MAPS}?limit=3&labelSelector=app%3Dx")).await;
        assert_eq!(names(&first), ["c09", "c19", "c29"]);
        assert_eq!(first["metadata"].get("remainingItemCount"), None);
        let token = first["metadata"]["continue"].as_str().unwrap();
        let rest =
            cluster.get(&format!("{CONFIG_MAPS}?limit=3&labelSelector=app%3Dx&continue={token}")).await;
        assert_eq!((names(&rest), version(&rest)), (vec!["c39"], version(&first)));
        // With a resourceVersion and a limit, a list is read at exactly that revision.
        let at = version(&first) - 1;
        let past = cluster.get(&format!("{CONFIG_MAPS}?limit=500&resourceVersion={at}")).await;
        assert_eq!((names(&past).len(), version(&past)), (39, at));
        let target = format!("{CONFIG_MAPS}?limit=2&resourceVersion={at}&resourceVersionMatch=NotOlderThan");
        assert_eq!(version(&cluster.get(&target).await), version(&first));
    });
}

#[test]
fn a_get_is_not_older_than_the_requested_version() {
    run_test(|cluster| async move {
        let object = cluster.post(CONFIG_MAPS, config_map("a")).await;
        let later = version(&cluster.post(PODS, pod("p")).await);
        for version in [0, version(&object), later] {
            let found = cluster.get(&format!("{CONFIG_MAPS}/a?resourceVersion={version}")).await;
            assert_eq!(found["data"]["key"], "value", "{version}");
        }
        let target = format!("{CONFIG_MAPS}/a?resourceVersion={}", later + 100);
        let (code, status) = cluster.json("GET", &target, Value::Null).await;
        assert_eq!(
            (code, &status["details"]["causes"][0]["reason"]),
            (504, &json!("ResourceVersionTooLarge"))
        );
    });
}

#[test]
fn large_responses_are_compressed_if_gzip_is_accepted() {
    run_test(|cluster| async move {
        let get =
            async |accepts: &str| cluster.send("GET", CONFIG_MAPS, &[("accept-encoding", accepts)], "").await;
        cluster.post(CONFIG_MAPS, config_map("small")).await;
        assert!(get("gzip").await.headers().get("content-encoding").is_none());
        let mut large = config_map("large");
        large["data"]["key"] = json!("x".repeat(200_000));
        cluster.post(CONFIG_MAPS, large).await;
        assert!(get("deflate").await.headers().get("content-encoding").is_none());
        let response = get("deflate, gzip").await;
        assert_eq!(response.headers()["content-encoding"], "gzip");
        assert_eq!(response.headers()["vary"], "Accept-Encoding");
        let body = body_bytes(response);
        assert!(body.len() < 10_000, "{}", body.len());
        let mut text = String::new();
        flate2::read::GzDecoder::new(&body[..]).read_to_string(&mut text).unwrap();
        assert_eq!(names(&serde_json::from_str(&text).unwrap()), ["large", "small"]);
    });
}

#[test]
fn json_is_indented_for_curl_and_browsers() {
    run_test(|cluster| async move {
        cluster.post(CONFIG_MAPS, config_map("a")).await;
        for (target, agent, is_indented) in [
            ("", "kubectl/v1.32.4", false),
            ("?pretty=true", "kubectl/v1.32.4", true),
            ("", "curl/8.5.0", true),
            ("?pretty=0", "curl/8.5.0", false),
        ] {
            let target = format!("{CONFIG_MAPS}/a{target}");
            let body = body_bytes(cluster.send("GET", &target, &[("user-agent", agent)], "").await);
            assert_eq!(body.starts_with(b"{\n  \"apiVersion\""), is_indented, "{target} {agent}");
        }
        let version = body_bytes(cluster.send("GET", "/version", &[], "").await);
        assert!(version.starts_with(b"{\n  \"major\": \"1\""));
        let missing =
            cluster.send("GET", &format!("{CONFIG_MAPS}/b"), &[("user-agent", "curl/8.5.0")], "").await;
        assert!(body_bytes(missing).starts_with(b"{\n  \"kind\": \"Status\""));
    });
}

#[test]
fn objects_lists_and_errors_can_be_requested_in_protobuf() {
    run_test(|cluster| async move {
        cluster.post(DEPLOYMENTS, deployment("web")).await;
        let accept = [("accept", "application/vnd.kubernetes.protobuf,application/json")];
        let response = cluster.send("GET", &format!("{DEPLOYMENTS}/web"), &accept, "").await;
        assert_eq!(response.headers()["content-type"], PROTOBUF);
        let mut decoded = labkit_api::protobuf::decode(&body_bytes(response)).unwrap();
        let mut json = cluster.get(&format!("{DEPLOYMENTS}/web")).await;
        decoded.sort_all_objects();
        json.sort_all_objects();
        // Protobuf does not distinguish an empty message from a missing one.
        json.as_object_mut().unwrap().shift_remove("status");
        decoded.as_object_mut().unwrap().shift_remove("status");
        let container =
            json.pointer_mut("/spec/template/spec/containers/0").unwrap().as_object_mut().unwrap();
        assert_eq!(container.shift_remove("resources"), Some(json!({})));
        assert_eq!(
            serde_json::to_string_pretty(&decoded).unwrap(),
            serde_json::to_string_pretty(&json).unwrap()
        );

        let list = body_bytes(cluster.send("GET", DEPLOYMENTS, &accept, "").await);
        let find = |text: &[u8]| list.windows(text.len()).any(|window| window == text);
        assert!(list.starts_with(b"k8s\0\n\x19\n\x07apps/v1\x12\x0eDeploymentList") && find(b"nginx:1.27"));

        let response = cluster.send("GET", &format!("{DEPLOYMENTS}/none"), &accept, "").await;
        assert_eq!(
            (response.status().as_u16(), &response.headers()["content-type"]),
            (404, &PROTOBUF.parse().unwrap())
        );
        assert!(body_bytes(response).starts_with(b"k8s\0\n\x0c\n\x02v1\x12\x06Status"));

        let accept =
            [("accept", "application/vnd.kubernetes.protobuf;as=PartialObjectMetadata;g=meta.k8s.io;v=v1")];
        let partial = body_bytes(cluster.send("GET", &format!("{DEPLOYMENTS}/web"), &accept, "").await);
        assert!(partial.starts_with(b"k8s\0\n'\n\x0emeta.k8s.io/v1\x12\x15PartialObjectMetadata"));
        assert!(!partial.windows(5).any(|window| window == b"nginx"));

        let scale = body_bytes(
            cluster.send("GET", &format!("{DEPLOYMENTS}/web/scale"), &[("accept", PROTOBUF)], "").await,
        );
        let scale = labkit_api::protobuf::decode(&scale).unwrap();
        assert_eq!((&scale["kind"], &scale["spec"]["replicas"]), (&json!("Scale"), &json!(1)));
    });
}

/// Decodes the next frame of a protobuf watch into event type and object.
async fn frame(events: &mut Events) -> (String, Value) {
    let chunk = events.chunk().await.unwrap().bytes;
    assert_eq!(u32::from_be_bytes(chunk[..4].try_into().unwrap()) as usize, chunk.len() - 4);
    let length = usize::from(chunk[5]);
    let kind = String::from_utf8(chunk[6..6 + length].to_vec()).unwrap();
    let at = chunk.windows(4).position(|window| window == b"k8s\0").unwrap();
    (kind, labkit_api::protobuf::decode(&chunk[at..]).unwrap_or_default())
}

#[test]
fn a_watch_supports_protobuf_but_not_yaml() {
    run_test(|cluster| async move {
        cluster.post(CONFIG_MAPS, config_map("a")).await;
        let accept = [("accept", "application/vnd.kubernetes.protobuf,application/json")];
        let target = format!("{CONFIG_MAPS}?watch=true&allowWatchBookmarks=true&timeoutSeconds=100");
        let response = cluster.send("GET", &target, &accept, "").await;
        assert_eq!(response.headers()["content-type"], "application/vnd.kubernetes.protobuf;stream=watch");
        let Body::Stream(chunks) = response.into_body() else { panic!("no stream") };
        let mut events = Events { chunks };
        let (kind, object) = frame(&mut events).await;
        assert_eq!((kind.as_str(), &object["metadata"]["name"]), ("ADDED", &json!("a")));
        cluster.json("DELETE", &format!("{CONFIG_MAPS}/a"), Value::Null).await;
        assert_eq!(frame(&mut events).await.0, "DELETED");
        let (kind, object) = frame(&mut events).await;
        assert_eq!((kind.as_str(), &object["kind"]), ("BOOKMARK", &json!("ConfigMap")));
        assert!(object["metadata"]["resourceVersion"].is_string());

        let response = cluster.send("GET", &target, &[("accept", "application/yaml")], "").await;
        let message = "only the following media types are accepted: application/json;stream=watch, \
                       application/vnd.kubernetes.protobuf;stream=watch";
        assert_eq!(response.status(), 406);
        let status = String::from_utf8(body_bytes(response).to_vec()).unwrap();
        assert!(status.starts_with("apiVersion: v1\ncode: 406\nkind: Status\n"), "{status}");
        let status: Value = serde_yaml::from_str(&status).unwrap();
        assert_eq!(status["message"], message);
    });
}

#[test]
fn initial_events_end_with_a_bookmark_if_requested() {
    run_test(|cluster| async move {
        cluster.post(CONFIG_MAPS, config_map("a")).await;
        let options = "watch=true&sendInitialEvents=true&resourceVersionMatch=NotOlderThan";
        let mut events = cluster.watch(&format!("{CONFIG_MAPS}?{options}")).await;
        assert_eq!(events.line().await, "ADDED a");
        assert!(events.is_quiet().await);
    });
}
