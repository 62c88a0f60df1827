//! The metrics of the controller manager, the scheduler and the API server.

use serde_json::{Value, json};

use super::host_programs::{check, start_pod};
use super::{AUDIT_POLICY, MANIFESTS, run, spec};
use crate::{RBAC, create, with_cluster, with_flags};

const MANAGER: &str = "curl -sSk https://127.0.0.1:10257";
const SCHEDULER: &str = "curl -sSk https://127.0.0.1:10259";

fn pod_with_cpu(cpu: &str) -> Value {
    json!({"containers": [{"name": "nginx", "image": "nginx", "resources": {"requests": {"cpu": cpu}}}]})
}

#[test]
fn the_bind_address_opens_a_port_to_other_nodes() {
    run(1, |cluster| async move {
        let health = "curl -sSk https://10.0.0.1:10259/healthz";
        check(&cluster, "worker1", health, &["curl: (7)"]).await;
        let edit = format!(
            "sed -i 's/--v=2/--bind-address=0.0.0.0/' {MANIFESTS}/kube-scheduler.yaml; sleep 30; ss -tln"
        );
        check(&cluster, "master", &edit, &["0.0.0.0:10259", "127.0.0.1:10257"]).await;
        assert_eq!(check(&cluster, "worker1", health, &[]).await, "ok");
    });
}

#[test]
fn the_controller_manager_reports_its_queues_and_its_lease() {
    run(1, |cluster| async move {
        let expected = [
            "leader_election_master_status{name=\"kube-controller-manager\"} 1\n",
            "running_managed_controllers{manager=\"kube-controller-manager\",name=\"job-controller\"} 1\n",
            "workqueue_adds_total{name=\"deployment\"} 0\n",
            "workqueue_depth{name=\"serviceaccount\"} 0\n",
        ];
        let text = check(&cluster, "master", &format!("{MANAGER}/metrics"), &expected).await;
        assert!(
            !text.contains("workqueue_work_duration_seconds_count{name=\"serviceaccount\"} 0\n"),
            "{text}"
        );
        assert_eq!(check(&cluster, "master", &format!("{MANAGER}/healthz"), &[]).await, "ok");
        check(&cluster, "worker1", &format!("{MANAGER}/healthz"), &["curl: (7)"]).await;
        check(&cluster, "master", "curl -sSk https://10.0.0.1:10257/healthz", &["curl: (7)"]).await;
        let stopped = format!("rm {MANIFESTS}/kube-controller-manager.yaml; sleep 10; {MANAGER}/healthz");
        check(&cluster, "master", &stopped, &["curl: (7)"]).await;
    });
}

#[test]
fn the_scheduler_reports_its_attempts_and_its_pending_pods() {
    run(1, |cluster| async move {
        start_pod(&cluster, "small", pod_with_cpu("100m")).await;
        start_pod(&cluster, "large", pod_with_cpu("1000")).await;
        let expected = [
            "scheduler_schedule_attempts_total{profile=\"default-scheduler\",result=\"scheduled\"} 1\n",
            "scheduler_schedule_attempts_total{profile=\"default-scheduler\",result=\"unschedulable\"} 1\n",
            "scheduler_pending_pods{queue=\"active\"} 0\n",
            "scheduler_pending_pods{queue=\"unschedulable\"} 1\n",
            "scheduler_queue_incoming_pods_total{event=\"UnschedulablePodAdd\",queue=\"active\"} 2\n",
            "scheduler_pod_scheduling_sli_duration_seconds_count{attempts=\"1\"} 1\n",
            "scheduler_preemption_attempts_total 1\n",
            "scheduler_preemption_victims_count 0\n",
            "leader_election_master_status{name=\"kube-scheduler\"} 1\n",
        ];
        check(&cluster, "master", &format!("{SCHEDULER}/metrics"), &expected).await;
    });
}

#[test]
fn with_rbac_metrics_need_a_permission_and_refusals_are_counted() {
    let flags = [RBAC, ("audit-policy-file", AUDIT_POLICY), ("audit-log-path", "/var/log/audit.log")];
    with_cluster(1, with_flags(spec(1), &flags), |cluster| async move {
        create(&cluster, "ServiceAccount", "reader", json!({})).await;
        let (client, path) =
            (cluster.client("test").unwrap(), "/api/v1/namespaces/default/serviceaccounts/reader/token");
        let (_, token) = client.raw(http::Method::POST, path, Some(json!({"spec": {}}))).await.unwrap();
        let token: Value = serde_json::from_slice(&token).unwrap();
        let token = token["status"]["token"].as_str().unwrap();
        let with_token = |url: &str| format!("{url}/metrics -H 'Authorization: Bearer {token}'");
        for port in [MANAGER, SCHEDULER] {
            check(&cluster, "master", &format!("{port}/healthz"), &["ok"]).await;
            check(&cluster, "master", &format!("{port}/metrics"), &["system:anonymous", "\"code\": 403"])
                .await;
            check(&cluster, "master", &with_token(port), &["default:reader", "\"code\": 403"]).await;
            let wrong = format!("{port}/metrics -H 'Authorization: Bearer wrong'");
            check(&cluster, "master", &wrong, &["\"code\": 401"]).await;
        }
        let server = "curl -sSk https://127.0.0.1:6443";
        check(&cluster, "master", &with_token(server), &["Forbidden"]).await;
        check(
            &cluster,
            "master",
            &format!("{server}/api -H 'Authorization: Bearer wrong'"),
            &["Unauthorized"],
        )
        .await;
        let binding = json!({
            "roleRef": {"apiGroup": "rbac.authorization.k8s.io", "kind": "ClusterRole", "name": "system:monitoring"},
            "subjects": [{"kind": "ServiceAccount", "name": "reader", "namespace": "default"}],
        });
        create(&cluster, "ClusterRoleBinding", "reader", binding).await;
        check(&cluster, "master", &with_token(SCHEDULER), &["scheduler_pending_pods{"]).await;
        let events = check(&cluster, "master", "grep -c . /var/log/audit.log", &[]).await;
        let expected = [
            "authentication_attempts{result=\"error\"} 1\n",
            "authorization_attempts_total{result=\"no-opinion\"} ",
            "apiserver_audit_level_total{level=\"Metadata\"} ",
            &format!("apiserver_audit_event_total {events}"),
        ];
        check(&cluster, "master", &format!("{} | grep -v _request_", with_token(server)), &expected).await;
    });
}
