//! `/metrics`.

use super::flow_control::register_webhook;
use super::webhook_server::run_with_webhooks;
use super::*;

pub(crate) async fn text(cluster: &TestCluster, path: &str) -> String {
    String::from_utf8(body_bytes(cluster.send("GET", path, &[], "").await).to_vec()).unwrap()
}

/// Returns the sum of the series with this name whose labels include `labels`, which are like `a=b c=d`.
#[track_caller]
pub(crate) fn sum(metrics: &str, name: &str, labels: &str) -> f64 {
    let has_labels = |series: &str| {
        labels.split_whitespace().all(|label| series.contains(&format!("{}\"", label.replace('=', "=\""))))
    };
    let lines = metrics.lines().filter_map(|line| line.rsplit_once(' '));
    let found = lines.filter(|(series, _)| series.split('{').next() == Some(name) && has_labels(series));
    let values: Vec<f64> = found.map(|(_, value)| value.parse().unwrap()).collect();
    assert!(!values.is_empty(), "no {name} with {labels}");
    values.iter().sum()
}

#[test]
fn watches_responses_and_etcd_requests_are_counted() {
    run_test(|cluster| async move {
        let mut events = cluster.watch(&format!("{CONFIG_MAPS}?watch=true")).await;
        for name in ["a", "b"] {
            cluster.post(CONFIG_MAPS, config_map(name)).await;
            events.next().await;
        }
        let size = text(&cluster, &format!("{CONFIG_MAPS}/a")).await.len();
        cluster.get("/api/v1/endpoints").await;
        let metrics = text(&cluster, "/metrics").await;
        for (name, labels, expected) in [
            ("apiserver_longrunning_requests", "verb=WATCH", 1),
            ("apiserver_watch_events_total", "", 2),
            ("apiserver_response_sizes_sum", "verb=GET", size),
            ("apiserver_watch_cache_events_received_total", "", 2),
            ("apiserver_watch_cache_capacity", "", 100),
            ("apiserver_resource_objects", "", 2),
            ("etcd_request_duration_seconds_count", "operation=create", 2),
            ("etcd_requests_total", "operation=get", 1),
        ] {
            assert_eq!(
                sum(&metrics, name, &format!("resource=configmaps {labels}")),
                expected as f64,
                "{name}"
            );
        }
        assert_eq!(sum(&metrics, "apiserver_requested_deprecated_apis", "resource=endpoints"), 1.0);
        assert_eq!(sum(&metrics, "authenticated_user_requests", "username=other"), 6.0);
        assert!(sum(&metrics, "apiserver_storage_size_bytes", "") > 1000.0);
        drop(events);
        assert_eq!(sum(&text(&cluster, "/metrics").await, "apiserver_longrunning_requests", ""), 0.0);
    });
}

#[test]
fn the_time_of_a_webhook_is_not_the_servers_own() {
    let refuse = |_: &str, _: &Value| json!({"allowed": false, "status": {"code": 403, "message": "no"}});
    run_with_webhooks(refuse, |cluster, ca_bundle| async move {
        register_webhook(&cluster, &ca_bundle).await;
        assert_eq!(cluster.json("POST", CONFIG_MAPS, config_map("a")).await.0, 403);
        let metrics = text(&cluster, "/metrics").await;
        let (request, webhook) = ("resource=configmaps verb=POST", "name=slow.example.com operation=CREATE");
        for (name, labels, expected) in [
            ("request_duration_seconds_sum", request, 5.0),
            ("request_sli_duration_seconds_sum", request, 0.0),
            ("admission_webhook_admission_duration_seconds_sum", webhook, 5.0),
            (
                "admission_webhook_rejection_count",
                "error_type=no_error rejection_code=403 type=validating",
                1.0,
            ),
            ("admission_controller_admission_duration_seconds_sum", "name=ValidatingAdmissionWebhook", 5.0),
            ("admission_step_admission_duration_seconds_count", "type=validate rejected=true", 1.0),
        ] {
            assert_eq!(sum(&metrics, &format!("apiserver_{name}"), labels).round(), expected, "{name}");
        }
    });
}
