//! The default flow schemas, priority levels and priority classes.

use tokio::time::sleep;

use super::flow_control::begin;
use super::*;

pub(crate) const SCHEMAS: &str = "/apis/flowcontrol.apiserver.k8s.io/v1/flowschemas";
pub(crate) const LEVELS: &str = "/apis/flowcontrol.apiserver.k8s.io/v1/prioritylevelconfigurations";
const CLASSES: &str = "/apis/scheduling.k8s.io/v1/priorityclasses";
const AUTO_UPDATE: &str = "apf.kubernetes.io/autoupdate-spec";

/// Returns the uids of the flow schema and the priority level of a request.
async fn uids(cluster: &TestCluster, user: &str, target: &str) -> [String; 2] {
    let (response, _) = begin(cluster, user, "GET", target).await.unwrap();
    ["flowschema", "prioritylevel"]
        .map(|kind| response.headers()[format!("x-kubernetes-pf-{kind}-uid")].to_str().unwrap().to_owned())
}

/// Returns the names of the objects with these uids.
async fn names(cluster: &TestCluster, uids: [String; 2]) -> String {
    let mut names = Vec::new();
    for (path, uid) in [SCHEMAS, LEVELS].into_iter().zip(uids) {
        let list = cluster.get(path).await;
        let found = list["items"].as_array().unwrap().iter().find(|item| item["metadata"]["uid"] == uid);
        names.push(found.unwrap()["metadata"]["name"].as_str().unwrap().to_owned());
    }
    names.join(" ")
}

async fn revision(cluster: &TestCluster) -> Value {
    cluster.get(PODS).await["metadata"]["resourceVersion"].take()
}

#[test]
fn the_defaults_apply_before_they_are_stored() {
    run_test(|cluster| async move {
        let lease = "/apis/coordination.k8s.io/v1/namespaces/kube-system/leases/a";
        let cases = [
            ("admin", PODS, "exempt exempt"),
            ("ana", "/livez", "probes exempt"),
            ("ana", "/version", "global-default global-default"),
            ("system:kube-scheduler", lease, "system-leader-election leader-election"),
            ("system:kube-scheduler", PODS, "kube-scheduler workload-high"),
            ("system:node:a", lease, "system-node-high node-high"),
            ("system:node:a", PODS, "system-nodes system"),
            ("system:kube-controller-manager", SCHEMAS, "kube-controller-manager workload-high"),
            ("system:kube-controller-manager", CLASSES, "kube-controller-manager workload-high"),
            ("system:serviceaccount:kube-system:a", PODS, "kube-system-service-accounts workload-high"),
            ("system:serviceaccount:shop:a", PODS, "service-accounts workload-low"),
        ];
        let (before, mut found) = (revision(&cluster).await, Vec::new());
        for (user, target, _) in cases {
            found.push(uids(&cluster, user, target).await);
        }
        assert_eq!(revision(&cluster).await, before, "the garbage collector's lists store nothing");
        for (uids, (.., expected)) in found.into_iter().zip(cases) {
            assert_eq!(names(&cluster, uids).await, expected);
        }
    });
}

#[test]
fn defaults_are_restored_unless_an_administrator_takes_them_over() {
    run_test(|cluster| async move {
        let path = |name: &str| format!("{SCHEMAS}/{name}");
        let precedence = json!({"matchingPrecedence": 77});
        cluster.patch(&path("probes"), json!({"spec": precedence})).await;
        let own = json!({"metadata": {"annotations": {AUTO_UPDATE: "false"}}, "spec": precedence});
        cluster.patch(&path("system-nodes"), own).await;
        let (code, status) = cluster.json("PATCH", &path("catch-all"), json!({"spec": precedence})).await;
        assert!(code == 422 && status.to_string().contains("spec of 'catch-all' must equal the fixed value"));
        let spec = json!({"priorityLevelConfiguration": {"name": "exempt"}});
        let copy = json!({"metadata": {"name": "copy", "annotations": {AUTO_UPDATE: "true"}}, "spec": spec});
        cluster.post(SCHEMAS, copy).await;
        assert_eq!(cluster.json("DELETE", LEVELS, Value::Null).await.0, 200);
        sleep(Duration::from_secs(1)).await;
        let condition =
            async || cluster.get(&path("probes")).await["status"]["conditions"][0]["reason"].take();
        assert_eq!(condition().await, "NotFound");
        assert_eq!(
            begin(&cluster, "ana", "GET", PODS).await.unwrap().0.status(),
            200,
            "catch-all still applies"
        );
        sleep(Duration::from_secs(60)).await;
        assert_eq!(condition().await, "Found");
        assert_eq!(cluster.get(&path("probes")).await["spec"]["matchingPrecedence"], 2);
        assert_eq!(cluster.get(&path("system-nodes")).await["spec"]["matchingPrecedence"], 77);
        assert_eq!(cluster.get(SCHEMAS).await["items"].as_array().unwrap().len(), 11);
        assert_eq!(cluster.get(LEVELS).await["items"].as_array().unwrap().len(), 8);
        let before = revision(&cluster).await;
        sleep(Duration::from_secs(120)).await;
        assert_eq!(revision(&cluster).await, before);
    });
}

#[test]
fn a_restarted_server_applies_the_stored_objects() {
    run_test(|cluster| async move {
        let spec = json!({"priorityLevelConfiguration": {"name": "system"}});
        let own = json!({"metadata": {"annotations": {AUTO_UPDATE: "false"}}, "spec": spec});
        cluster.patch(&format!("{SCHEMAS}/global-default"), own).await;
        let cluster = cluster.restarted().await;
        sleep(Duration::from_secs(1)).await;
        assert_eq!(names(&cluster, uids(&cluster, "ana", PODS).await).await, "global-default system");
    });
}

#[test]
fn a_hand_must_fit_the_queues() {
    run_test(|cluster| async move {
        for (queues, hand_size, why) in [
            (4, 5, "5: should not be greater than queues (4)"),
            (128, 9, "9: required entropy bits of deckSize 128 and handSize 9 should not be greater than 60"),
        ] {
            let response = json!({"type": "Queue", "queuing": {"queues": queues, "handSize": hand_size}});
            let level = json!({"metadata": {"name": "a"}, "spec": {"type": "Limited", "limited": {"limitResponse": response}}});
            let message = format!(
                "PriorityLevelConfiguration.flowcontrol.apiserver.k8s.io \"a\" is invalid: \
                 spec.limited.limitResponse.queuing.handSize: Invalid value: {why}"
            );
            cluster.refused("POST", LEVELS, level, 422, &message).await;
        }
    });
}

#[test]
fn a_system_priority_class_cannot_be_created_before_it_is_stored() {
    run_test(|cluster| async move {
        let class = json!({"metadata": {"name": "system-node-critical"}, "value": 2_000_001_000, "preemptionPolicy": "Never"});
        assert_eq!(cluster.json("POST", CLASSES, class).await.0, 409);
    });
}

#[test]
fn the_system_priority_classes_are_listed_and_cannot_be_deleted() {
    run_test(|cluster| async move {
        let list = cluster.get(CLASSES).await;
        let values: Vec<&Value> =
            list["items"].as_array().unwrap().iter().map(|class| &class["value"]).collect();
        assert_eq!(values, [2_000_000_000, 2_000_001_000]);
        let path = format!("{CLASSES}/system-node-critical");
        cluster.patch(&path, json!({"description": "mine"})).await;
        let message = "priorityclasses.scheduling.k8s.io \"system-node-critical\" is forbidden: this is a system \
                       priority class and cannot be deleted";
        cluster.refused("DELETE", &path, Value::Null, 403, message).await;
    });
}
