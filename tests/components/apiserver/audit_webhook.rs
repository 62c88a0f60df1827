//! The webhook backend of the audit log.

use super::gates::{GateTest, kubeconfig, run_gates, token};
use super::*;

/// Runs a test with the webhook at a path. Each request about config maps has two events.
fn run<Fut: Future<Output = ()>>(path: &str, flags: &[(&str, &str)], body: impl FnOnce(GateTest) -> Fut) {
    let policy = "{apiVersion: audit.k8s.io/v1, kind: Policy, rules: [{level: Metadata, resources: [{resources: [configmaps]}]}]}";
    let webhook = kubeconfig(path);
    let own =
        [("audit-policy-file", policy), ("audit-log-path", ""), ("audit-webhook-config-file", &webhook)];
    run_gates(&[&own[..], flags].concat(), body);
}

impl GateTest {
    async fn list(&self, times: usize) {
        for _ in 0..times {
            self.cluster.get(CONFIG_MAPS).await;
        }
    }

    /// Returns the requests to the webhook: the seconds since the first one, and the number of events.
    fn batches(&self, path: &str) -> Vec<(u64, usize)> {
        let received = self.programs.received(path);
        let batch = |(time, list): &(Duration, Value)| {
            let since = *time - received[0].0 + Duration::from_millis(400);
            (since.as_secs(), list["items"].as_array().unwrap().len())
        };
        received.iter().map(batch).collect()
    }
}

#[test]
fn a_batch_is_sent_when_it_is_full_or_old() {
    run(
        "sink",
        &[("audit-webhook-batch-max-size", "4"), ("audit-webhook-batch-max-wait", "5s")],
        |test| async move {
            test.list(3).await;
            tokio::time::sleep(Duration::from_secs(60)).await;
            assert_eq!(test.batches("/sink"), [(0, 4), (5, 2)]);
            let (_, list) = &test.programs.received("/sink")[0];
            assert_eq!(
                (&list["kind"], &list["apiVersion"]),
                (&json!("EventList"), &json!("audit.k8s.io/v1"))
            );
            let event = &list["items"][1];
            assert_eq!(
                (&event["stage"], &event["responseStatus"]["code"]),
                (&json!("ResponseComplete"), &json!(200))
            );
        },
    );
}

#[test]
fn batches_are_throttled() {
    let flags = [
        ("audit-webhook-batch-max-size", "2"),
        ("audit-webhook-batch-throttle-qps", "0.5"),
        ("audit-webhook-batch-throttle-burst", "2"),
    ];
    run("sink", &flags, |test| async move {
        test.list(4).await;
        tokio::time::sleep(Duration::from_secs(10)).await;
        assert_eq!(test.batches("/sink"), [(0, 2), (0, 2), (2, 2), (4, 2)]);
    });
}

#[test]
fn a_batch_is_tried_five_times_with_growing_pauses() {
    run(
        "down",
        &[("audit-webhook-batch-max-size", "2"), ("audit-webhook-initial-backoff", "8s")],
        |test| async move {
            test.list(1).await;
            tokio::time::sleep(Duration::from_secs(200)).await;
            assert_eq!(test.batches("/down"), [(0, 2), (8, 2), (20, 2), (38, 2), (65, 2)]);
            assert!(test.has_metric("apiserver_audit_error_total{plugin=\"webhook\"} 2").await);
        },
    );
}

#[test]
fn a_full_buffer_loses_events_and_delays_no_request() {
    let flags = [
        ("audit-webhook-batch-max-size", "1"),
        ("audit-webhook-batch-buffer-size", "7"),
        ("audit-webhook-batch-throttle-enable", "false"),
    ];
    run("hang", &flags, |test| async move {
        let clock = test.cluster.world.clock();
        let began = clock.elapsed();
        test.list(25).await;
        assert!(clock.elapsed() - began < Duration::from_secs(1));
        // Of 50 events, 32 are on their way, one is the next batch, and seven are in the buffer.
        assert!(test.has_metric("apiserver_audit_error_total{plugin=\"buffered\"} 10").await);
    });
}

#[test]
fn in_a_blocking_mode_the_request_waits_for_its_events() {
    for (path, mode, outcome, sent, stored) in [
        ("sink", "blocking-strict", "201", 2, true),
        ("down", "blocking", "201", 10, true),
        ("down", "blocking-strict", "500 Internal error occurred: failed to store audit event", 10, false),
    ] {
        run(path, &[("audit-webhook-mode", mode)], |test| async move {
            assert_eq!(test.outcome(&token("t-ana"), "POST", CONFIG_MAPS, config_map("a")).await, outcome);
            assert_eq!(test.batches(&format!("/{path}")).len(), sent);
            assert_eq!(test.cluster.json("GET", CONFIG_MAPS, Value::Null).await.0 == 200, stored);
            let keys = labkit_etcd::RangeRequest::prefix("/registry/configmaps/default/");
            assert_eq!(test.cluster.etcd.client("test").range(keys).await.unwrap().count == 1, stored);
        });
    }
}
