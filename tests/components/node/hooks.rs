//! Lifecycle hooks and readiness gates.

use std::time::Duration;

use k8s_openapi::api::core::v1::Pod;
use serde_json::{Value, json};

use crate::node::test_cluster::{self, condition};

fn with_hooks(script: &str, lifecycle: Value) -> Value {
    json!({"command": ["sh", "-c", script], "lifecycle": lifecycle})
}

#[test]
fn hooks_run_after_the_start_and_before_the_stop() {
    test_cluster::run(1, 1, |cluster| async move {
        // The shell ends between two commands.
        let script = "trap 'echo stop; exit 0' TERM; while true; do sleep 1; done";
        let exec = |script: &str| json!({"exec": {"command": ["sh", "-c", script]}});
        let lifecycle = json!({"postStart": exec("echo started > /proc/1/fd/1"), "preStop": exec("sleep 5")});
        cluster.start("web", "busybox", with_hooks(script, lifecycle)).await;
        assert_eq!(cluster.log("web"), "started\n");
        let asked = cluster.world.clock().elapsed();
        cluster.delete("web", None).await;
        cluster.until_gone("web").await;
        let took = cluster.world.clock().elapsed() - asked;
        assert!((5..8).contains(&took.as_secs()), "the hook delays SIGTERM: {took:?}");
    });
}

#[test]
fn an_http_hook_waits_for_a_server_that_sends_a_request_itself() {
    test_cluster::run(1, 1, |cluster| async move {
        let dial = json!({"httpGet": {"port": 8080, "path": "/dial?host=127.0.0.1&port=8080&request=echo%3Fmsg%3Dhi"}});
        let container = json!({"args": ["netexec"], "lifecycle": {"postStart": dial}});
        cluster.start("web", "registry.k8s.io/e2e-test-images/agnhost", container).await;
        assert!(cluster.log("web").contains("GET /echo?msg=hi\n"), "{}", cluster.log("web"));
    });
}

#[test]
fn a_failed_post_start_hook_restarts_the_container() {
    test_cluster::run(1, 1, |cluster| async move {
        let hook = json!({"postStart": {"exec": {"command": ["sh", "-c", "echo no disk; exit 3"]}}});
        cluster.container("web", "nginx", json!({"lifecycle": hook})).await;
        let message = cluster.until_waiting("web", "PostStartHookError").await;
        assert!(message.contains("exited with 3: no disk"), "{message}");
        cluster.until_waiting("web", "CrashLoopBackOff").await;
        let events = cluster.events("web").await;
        for event in ["FailedPostStartHook: PostStartHook failed", "Killing: FailedPostStartHook"] {
            assert!(events.iter().any(|own| own == event), "{events:#?}");
        }
    });
}

#[test]
fn a_pre_stop_hook_shares_the_grace_period() {
    test_cluster::run(1, 1, |cluster| async move {
        let check = async |name: &'static str, hook: Value, expected: std::ops::Range<u64>| {
            let container = json!({"name": "c", "image": "nginx", "lifecycle": {"preStop": hook}});
            cluster.pod(name, json!({"terminationGracePeriodSeconds": 10, "containers": [container]})).await;
            cluster.until_ready(name).await;
            let asked = cluster.world.clock().elapsed();
            cluster.delete(name, None).await;
            cluster.until_gone(name).await;
            let took = cluster.world.clock().elapsed() - asked;
            assert!(expected.contains(&took.as_secs()), "{name}: {took:?}");
        };
        check("naps", json!({"sleep": {"seconds": 4}}), 4..6).await;
        check("sleeps", json!({"exec": {"command": ["sleep", "60"]}}), 10..12).await;
        check("asks", json!({"httpGet": {"path": "/", "port": 80}}), 0..2).await;
        check("fails", json!({"httpGet": {"path": "/", "port": 81}}), 0..2).await;
        let events = cluster.events("fails").await;
        assert!(events.contains(&"FailedPreStopHook: PreStopHook failed".to_owned()), "{events:#?}");
    });
}

#[test]
fn a_readiness_gate_delays_readiness() {
    test_cluster::run(1, 1, |cluster| async move {
        let gates = json!([{"conditionType": "example.com/listed"}]);
        let spec = json!({"readinessGates": gates, "containers": [{"name": "c", "image": "nginx"}]});
        cluster.pod("web", spec).await;
        cluster.until_ready("web").await;
        let ready = condition(&cluster.get("web").await, "Ready");
        assert_eq!((&ready["status"], &ready["reason"]), (&json!("False"), &json!("ReadinessGatesNotReady")));
        let patch = json!({"status": {"conditions": [{"type": "example.com/listed", "status": "True"}]}});
        cluster.client.api::<Pod>().patch("default", "web", Some("status"), patch).await.unwrap();
        tokio::time::sleep(Duration::from_secs(2)).await;
        assert_eq!(condition(&cluster.get("web").await, "Ready")["status"], "True");
    });
}
