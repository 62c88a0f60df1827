//! exec, attach, port-forward and logs, up to the request to the kubelet.

use super::*;

const EXEC: &str = "/api/v1/namespaces/default/pods/a/exec?command=echo&command=hi&stdin=true&stdout=true";

fn websocket(protocol: &str) -> [(&str, &str); 3] {
    [("connection", "Upgrade"), ("upgrade", "websocket"), ("sec-websocket-protocol", protocol)]
}

async fn bound(cluster: &TestCluster, node: &str) {
    cluster.json("POST", PODS, pod("a")).await;
    let binding = json!({"apiVersion": "v1", "kind": "Binding", "target": {"kind": "Node", "name": node}});
    let (code, answer) = cluster.json("POST", &format!("{PODS}/a/binding"), binding).await;
    assert_eq!(code, 201, "{answer}");
}

/// Returns status code and message of an error response.
async fn refusal(cluster: &TestCluster, method: &str, target: &str, headers: &[(&str, &str)]) -> String {
    let response = cluster.send(method, target, headers, "").await;
    let code = response.status().as_u16();
    let body = body_json(response);
    format!("{code} {}", body["message"].as_str().unwrap())
}

#[test]
fn exec_uses_websocket_channels() {
    run_test(|cluster| async move {
        bound(&cluster, "worker1").await;
        let response = cluster.send("GET", EXEC, &websocket("v5.channel.k8s.io,v4.channel.k8s.io"), "").await;
        assert_eq!(response.status(), 101);
        assert_eq!(response.headers()["sec-websocket-protocol"], "v5.channel.k8s.io");
        let Body::Upgraded(mut pipe) = response.into_body() else { panic!("no upgrade") };
        let mut received = async || pipe.receiver.recv().await.unwrap_or_default();
        assert_eq!(received().await, &b"\x01"[..]);
        assert_eq!(received().await, &b"\x01echo hi"[..]);
        pipe.sender.send(Bytes::from_static(b"\x00more")).await.unwrap();
        assert_eq!(received().await, &b"\x01more"[..]);
        pipe.sender.send(Bytes::from_static(b"\xff\x00")).await.unwrap();
        let end = received().await;
        assert!(String::from_utf8_lossy(&end).contains("\"NonZeroExitCode\""), "{end:?}");
        assert_eq!(received().await, Bytes::new());
    });
}

#[test]
fn invalid_exec_requests_are_refused() {
    run_test(|cluster| async move {
        let v5 = websocket("v5.channel.k8s.io");
        assert_eq!(refusal(&cluster, "GET", EXEC, &v5).await, "404 pods \"a\" not found");
        cluster.json("POST", PODS, pod("a")).await;
        assert_eq!(refusal(&cluster, "GET", EXEC, &v5).await, "400 pod a does not have a host assigned");
        let other = format!("{EXEC}&container=nope");
        assert_eq!(refusal(&cluster, "GET", &other, &v5).await, "400 container nope is not valid for pod a");
    });
    run_test(|cluster| async move {
        bound(&cluster, "worker1").await;
        assert_eq!(refusal(&cluster, "GET", EXEC, &[]).await, "400 Upgrade request required");
        let spdy = [("connection", "Upgrade"), ("upgrade", "SPDY/3.1")];
        assert!(
            refusal(&cluster, "POST", EXEC, &spdy).await.starts_with("400 unable to upgrade: only WebSocket")
        );
        let chat = refusal(&cluster, "GET", EXEC, &websocket("chat")).await;
        assert!(chat.starts_with("403 requested protocol(s) are not supported: [chat]"), "{chat}");
        let silent = "/api/v1/namespaces/default/pods/a/exec?command=ls";
        let silent = refusal(&cluster, "GET", silent, &websocket("v5.channel.k8s.io")).await;
        assert_eq!(silent, "400 you must specify at least 1 of stdin, stdout, stderr");
        let ports = "/api/v1/namespaces/default/pods/a/portforward";
        let ports = refusal(&cluster, "GET", ports, &websocket("SPDY/3.1+portforward.k8s.io")).await;
        assert_eq!(ports, "404 pod not found on worker1");
    });
}

#[test]
fn client_libraries_forward_ports_on_channels() {
    run_test(|cluster| async move {
        let mut echo = pod("echo");
        echo["spec"]["nodeName"] = json!("worker1");
        cluster.post(PODS, echo).await;
        let (target, v4) = (format!("{PODS}/echo/portforward"), websocket("v4.channel.k8s.io"));
        assert_eq!(refusal(&cluster, "GET", &target, &v4).await, "400 query parameter \"port\" is required");
        let response = cluster.send("GET", &format!("{target}?ports=80,81"), &v4, "").await;
        let Body::Upgraded(mut pipe) = response.into_body() else { panic!("no upgrade") };
        for header in [[0, 80, 0], [1, 80, 0], [2, 81, 0], [3, 81, 0]] {
            assert_eq!(pipe.receiver.recv().await.unwrap(), &header[..]);
        }
        let error = pipe.receiver.recv().await.unwrap();
        assert!(error[0] == 3 && String::from_utf8_lossy(&error).contains("refused"), "{error:?}");
        pipe.sender.send(Bytes::from_static(b"\x00ping")).await.unwrap();
        assert_eq!(pipe.receiver.recv().await.unwrap(), &b"\x00ping"[..]);
    });
}

#[test]
fn kubelet_errors_are_reported_per_protocol() {
    run_test(|cluster| async move {
        bound(&cluster, "worker2").await;
        let dial = "dial tcp 10.0.0.12:10250: connect: connection refused";
        let v4 = refusal(&cluster, "GET", EXEC, &websocket("v4.channel.k8s.io")).await;
        assert_eq!(v4, format!("500 error dialing backend: {dial}"));
        let response = cluster.send("GET", EXEC, &websocket("v5.channel.k8s.io"), "").await;
        let Body::Upgraded(mut pipe) = response.into_body() else { panic!("no upgrade") };
        let said = pipe.receiver.recv().await.unwrap();
        let status: Value = serde_json::from_slice(&said[1..]).unwrap();
        let expected = format!(
            "Internal error occurred: error sending request: Post \"https://10.0.0.12:10250/exec/default/a/c\": {dial}"
        );
        assert_eq!((said[0], status["message"].as_str().unwrap()), (3, expected.as_str()));
    });
}

#[test]
fn log_options_are_validated_before_the_pod_is_read() {
    run_test(|cluster| async move {
        let log = |query: &str| format!("/api/v1/namespaces/default/pods/a/log?{query}");
        let invalid = "422 PodLogOptions \"a\" is invalid: ";
        for (query, expected) in [
            ("tailLines=-1", "tailLines: Invalid value: -1: must be greater than or equal to 0"),
            ("limitBytes=0", "limitBytes: Invalid value: 0: must be greater than 0"),
            ("sinceSeconds=0", "sinceSeconds: Invalid value: 0: must be greater than 0"),
        ] {
            assert_eq!(refusal(&cluster, "GET", &log(query), &[]).await, format!("{invalid}{expected}"));
        }
        assert!(refusal(&cluster, "GET", &log("sinceTime=soon"), &[]).await.starts_with("400 parsing time"));
        assert!(refusal(&cluster, "GET", &log("tailLines=x"), &[]).await.starts_with("400 strconv.ParseInt"));
    });
}
