//! Priority and fairness under load. A webhook holds each new config map for 5 s.

use std::collections::BTreeMap;

use futures::future::join_all;
use labkit_api::Object;
use labkit_client::{ApiServers, Client, Transport};
use tokio::task::JoinHandle;
use tokio::time::{Instant, sleep};

use super::flow_control_objects::{LEVELS, SCHEMAS};
use super::metrics::{sum, text};
use super::webhook_server::{client_config, run_with_webhooks_and_access};
use super::*;

const LEASES: &str = "/apis/coordination.k8s.io/v1/namespaces/kube-system/leases";
const DEBUG: &str = "/debug/api_priority_and_fairness";

pub(crate) async fn register_webhook(cluster: &TestCluster, ca_bundle: &str) {
    let rule = json!({"operations": ["CREATE"], "apiGroups": [""], "apiVersions": ["v1"], "resources": ["configmaps"]});
    let webhook = json!({
        "name": "slow.example.com", "clientConfig": client_config(ca_bundle, "/slow"), "rules": [rule],
        "sideEffects": "None", "admissionReviewVersions": ["v1"],
    });
    let path = "/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations";
    cluster.post(path, json!({"metadata": {"name": "slow"}, "webhooks": [webhook]})).await;
    sleep(Duration::from_secs(1)).await;
}

fn run_slow<F: Future<Output = ()>>(flags: &[(&str, &str)], body: impl FnOnce(Arc<TestCluster>) -> F) {
    let access = |_: &str| parse_flags(flags).unwrap().access;
    run_with_webhooks_and_access(
        |_, _| json!({"allowed": true}),
        access,
        |cluster, ca_bundle| async move {
            register_webhook(&cluster, &ca_bundle).await;
            body(cluster).await;
        },
    );
}

/// Starts a request, and returns its response with its whole seconds. The user `admin` is in `system:masters`.
pub(crate) fn begin(
    cluster: &TestCluster,
    user: &str,
    method: &str,
    target: &str,
) -> JoinHandle<(Response, u64)> {
    let body = json!({"metadata": {"generateName": "a"}}).to_string();
    let request =
        http::Request::builder().method(method).uri(target).header("content-type", "application/json");
    let mut request = request.body(Bytes::from(body)).unwrap();
    let group = match user {
        "admin" => "system:masters",
        _ if user.starts_with("system:node:") => "system:nodes",
        _ if user.starts_with("system:serviceaccount:") => "system:serviceaccounts",
        _ => "students",
    };
    request.extensions_mut().insert(UserInfo::new(user, &[group]));
    let (server, began) = (cluster.server.clone(), Instant::now());
    cluster.component.spawn(async move { (server.handle(request).await, began.elapsed().as_secs()) })
}

async fn flood(cluster: &TestCluster, user: &str, count: usize) -> Vec<JoinHandle<(Response, u64)>> {
    let requests = (0..count).map(|_| begin(cluster, user, "POST", CONFIG_MAPS)).collect();
    sleep(Duration::from_millis(100)).await;
    requests
}

/// Returns the number of requests by status code and seconds.
async fn outcomes(requests: Vec<JoinHandle<(Response, u64)>>) -> Vec<((u16, u64), usize)> {
    let mut counts = BTreeMap::new();
    for (response, seconds) in join_all(requests).await.into_iter().map(Result::unwrap) {
        *counts.entry((response.status().as_u16(), seconds)).or_default() += 1;
    }
    counts.into_iter().collect()
}

async fn outcome(cluster: &TestCluster, user: &str, method: &str, target: &str) -> (u16, u64) {
    outcomes(vec![begin(cluster, user, method, target)]).await[0].0
}

/// Sends all requests of the group `students` to a level with these settings. With one share it has three seats.
async fn limit_students(cluster: &TestCluster, borrowing_percent: u32, response: Value) {
    let limited = json!({"nominalConcurrencyShares": 1, "borrowingLimitPercent": borrowing_percent, "limitResponse": response});
    cluster
        .post(LEVELS, json!({"metadata": {"name": "class"}, "spec": {"type": "Limited", "limited": limited}}))
        .await;
    let rule = json!({
        "subjects": [{"kind": "Group", "group": {"name": "students"}}],
        "resourceRules": [{"verbs": ["*"], "apiGroups": ["*"], "resources": ["*"], "namespaces": ["*"]}],
    });
    let spec = json!({
        "priorityLevelConfiguration": {"name": "class"}, "distinguisherMethod": {"type": "ByUser"}, "rules": [rule],
    });
    cluster.post(SCHEMAS, json!({"metadata": {"name": "students"}, "spec": spec})).await;
    sleep(Duration::from_secs(1)).await;
}

/// With 6 seats, `global-default` has 1, and can borrow 1 from `workload-high` and 3 from `workload-low`.
const SIX_SEATS: &[(&str, &str)] = &[("max-requests-inflight", "4"), ("max-mutating-requests-inflight", "2")];

#[test]
fn a_noisy_user_is_rejected_while_others_get_through() {
    run_slow(SIX_SEATS, |cluster| async move {
        let noisy = flood(&cluster, "noisy", 320).await;
        let metrics = text(&cluster, "/metrics").await;
        for (name, labels, expected) in [
            ("current_executing_requests", "priority_level=global-default", 5.0),
            ("current_inqueue_requests", "flow_schema=global-default", 300.0),
            ("rejected_requests_total", "reason=queue-full", 15.0),
            ("current_limit_seats", "priority_level=workload-low", 0.0),
        ] {
            assert_eq!(sum(&metrics, &format!("apiserver_flowcontrol_{name}"), labels), expected, "{name}");
        }
        assert_eq!(sum(&metrics, "apiserver_request_terminations_total", "code=429"), 15.0);
        assert_eq!(outcome(&cluster, "system:kube-scheduler", "POST", LEASES).await, (201, 0));
        assert_eq!(outcome(&cluster, "admin", "GET", PODS).await, (200, 0));
        assert_eq!(outcome(&cluster, "noisy", "GET", "/readyz").await, (200, 0));
        assert_eq!(outcome(&cluster, "system:serviceaccount:a:lender", "GET", PODS).await, (200, 0));
        // It waits for the first free seats, not for the 300 requests before it.
        assert!(matches!(outcome(&cluster, "quiet", "GET", PODS).await, (200, 4 | 9)));
        let served = [5, 10, 15, 20].map(|seconds| ((201, seconds), 5));
        assert_eq!(outcomes(noisy).await[..3], served[..3]);
        let metrics = text(&cluster, "/metrics").await;
        assert_eq!(sum(&metrics, "apiserver_flowcontrol_rejected_requests_total", "reason=time-out"), 290.0);
    });
}

#[test]
fn a_level_without_queues_rejects_at_once() {
    run_slow(&[], |cluster| async move {
        limit_students(&cluster, 100, json!({"type": "Reject"})).await;
        let requests = flood(&cluster, "ana", 8).await;
        let (response, _) = begin(&cluster, "bob", "GET", PODS).await.unwrap();
        let schema = cluster.get(&format!("{SCHEMAS}/students")).await;
        assert_eq!(
            response.headers()["x-kubernetes-pf-flowschema-uid"],
            schema["metadata"]["uid"].as_str().unwrap()
        );
        assert_eq!(response.headers()["retry-after"], "1");
        assert_eq!(body_bytes(response), "Too many requests, please try again later.\n");
        assert_eq!(
            outcome(&cluster, "bob", "GET", &format!("{PODS}/a/log")).await,
            (404, 0),
            "it needs no seat"
        );
        assert_eq!(outcomes(requests).await, [((201, 5), 6), ((429, 0), 2)]);
    });
}

#[test]
fn an_open_watch_holds_no_seat() {
    run_slow(&[], |cluster| async move {
        limit_students(&cluster, 0, json!({"type": "Reject"})).await;
        let mut watches = Vec::new();
        for _ in 0..5 {
            watches.push(begin(&cluster, "ana", "GET", &format!("{PODS}?watch=true")).await.unwrap().0);
        }
        assert!(watches.iter().all(|watch| watch.status() == 200));
        let requests = flood(&cluster, "ana", 3).await;
        assert_eq!(outcome(&cluster, "ana", "GET", &format!("{PODS}?watch=true")).await, (429, 0));
        assert_eq!(outcomes(requests).await, [((201, 5), 3)]);
    });
}

#[test]
fn waiting_requests_are_listed_and_survive_their_level() {
    run_slow(&[], |cluster| async move {
        let queuing = json!({"queues": 1, "handSize": 1, "queueLengthLimit": 3});
        limit_students(&cluster, 0, json!({"type": "Queue", "queuing": queuing})).await;
        let mut requests = flood(&cluster, "ana", 5).await;
        assert_eq!(outcome(&cluster, "bob", "GET", &format!("{PODS}?timeout=4s")).await, (429, 1));
        requests.pop().unwrap().abort();
        cluster.json("DELETE", &format!("{LEVELS}/class"), Value::Null).await;
        sleep(Duration::from_secs(1)).await;
        let rows = async |table: &str| -> Vec<String> {
            let table = text(&cluster, &format!("{DEBUG}/{table}")).await;
            table.lines().filter(|row| row.starts_with("class,")).map(|row| row.replace(' ', "")).collect()
        };
        assert_eq!(rows("dump_priority_levels").await, ["class,1,false,true,1,3,3,2,1,1"]);
        assert_eq!(rows("dump_queues").await, ["class,0,1,3,3,0.00900000ss,1,1,0.00300000ss"]);
        let listed = rows("dump_requests?includeRequestDetails=1").await;
        let end = format!(",1,0,0s,0001-01-01T00:00:00Z,ana,create,{CONFIG_MAPS},default,,v1,configmaps,");
        assert_eq!(listed.len(), 4);
        assert!(listed.iter().any(|row| row.starts_with("class,students,0,0,ana,") && row.ends_with(&end)));
        assert_eq!(outcome(&cluster, "bob", "GET", PODS).await, (200, 0), "a dangling schema is ignored");
        assert_eq!(outcomes(requests).await, [((201, 5), 3), ((201, 10), 1)]);
        assert_eq!(rows("dump_priority_levels").await, [""; 0]);
    });
}

#[test]
fn the_plain_limits_separate_reads_from_writes() {
    let flags = [SIX_SEATS, &[("enable-priority-and-fairness", "false")]].concat();
    run_slow(&flags, |cluster| async move {
        let requests = flood(&cluster, "ana", 3).await;
        assert_eq!(outcome(&cluster, "system:kube-scheduler", "POST", LEASES).await, (429, 0));
        assert_eq!(outcome(&cluster, "admin", "POST", LEASES).await, (201, 0));
        assert_eq!(outcome(&cluster, "ana", "GET", PODS).await, (200, 0));
        assert_eq!(outcome(&cluster, "admin", "GET", &format!("{DEBUG}/dump_queues")).await, (404, 0));
        assert_eq!(outcomes(requests).await, [((201, 5), 2), ((429, 0), 1)]);
        assert_eq!(outcome(&cluster, "ana", "POST", LEASES).await, (201, 0));
    });
}

#[derive(Debug)]
struct OneServer(Component, Transport);

impl ApiServers for OneServer {
    fn pick(&self) -> Result<(Component, Transport), String> {
        Ok((self.0.clone(), self.1.clone()))
    }
}

#[test]
fn the_client_tries_again_when_the_server_says_so() {
    run_slow(&[], |cluster| async move {
        limit_students(&cluster, 0, json!({"type": "Reject"})).await;
        let servers = Arc::new(OneServer(cluster.component.clone(), cluster.server.transport()));
        let client = Client::new(&cluster.world, "bob", UserInfo::new("bob", &["students"]), "test", servers);
        let secrets =
            labkit_apiserver::resources().iter().find(|resource| resource.gvk.kind == "Secret").unwrap();
        let secret = Object::from_value(json!({"metadata": {"name": "a", "namespace": "default"}})).unwrap();
        let (_requests, began) = (flood(&cluster, "ana", 3).await, Instant::now());
        let error = client.with_timeout(Duration::from_secs(2)).create(secrets, &secret).await.unwrap_err();
        assert_eq!((error.status().unwrap().code, began.elapsed().as_secs()), (429, 1));
        client.create(secrets, &secret).await.unwrap();
        assert_eq!(began.elapsed().as_secs(), 5);
    });
}
