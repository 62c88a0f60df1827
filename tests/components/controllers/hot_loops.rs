//! Invariant: bad input causes no hot loop, and a settled cluster causes no work. The tests count the reconciles in the
//! controller manager's log and its requests in the trace.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use k8s_openapi::api::apps::v1::{DaemonSet, Deployment, ReplicaSet, StatefulSet};
use k8s_openapi::api::autoscaling::v2::HorizontalPodAutoscaler;
use k8s_openapi::api::batch::v1::{CronJob, Job};
use k8s_openapi::api::core::v1::{ConfigMap, Node, Pod, ReplicationController, ResourceQuota, Service};
use k8s_openapi::api::policy::v1::PodDisruptionBudget;
use labkit_client::{HttpRequest, Kind};
use labkit_sim::{LogFormat, LogSink};
use parking_lot::Mutex;
use serde_json::{Value, json};

use crate::controllers::jobs::job;
use crate::controllers::test_cluster::{TestCluster, deployment, name, run};

const MANAGER: &str = "controllerManager/0";

/// The work of the controllers in ten minutes.
#[derive(Debug)]
struct Work {
    /// By the name of the controller's file.
    reconciles: BTreeMap<String, usize>,
    /// By user agent, without the renewals of the leader's lease.
    requests: BTreeMap<String, usize>,
}

impl Work {
    #[track_caller]
    fn check(&self, reconciles_max: usize, requests_max: usize) {
        let (reconciles, requests): (usize, usize) =
            (self.reconciles.values().sum(), self.requests.values().sum());
        assert!(reconciles <= reconciles_max && requests <= requests_max, "{self:#?}");
    }
}

/// Runs `input` in a cluster with two nodes. Returns the work in the first ten minutes and in the next ten.
fn measure(input: impl AsyncFnOnce(&TestCluster), verify: impl AsyncFnOnce(&TestCluster)) -> [Work; 2] {
    run(1, |cluster| async move {
        let reconciles = Arc::new(Mutex::new(BTreeMap::new()));
        let counts = reconciles.clone();
        let write = Arc::new(move |_, line: String| {
            if line.contains("\"Finished syncing\"") || line.contains("\"Sync failed") {
                let (file, _) = line.split_whitespace().nth(3).unwrap().split_once(':').unwrap();
                *counts.lock().entry(file.to_owned()).or_default() += 1;
            }
        });
        cluster.world.set_log_sink(MANAGER, LogSink { verbosity: 2, format: LogFormat::Klog, write });
        cluster.manager();
        cluster.nodes(2).await;
        tokio::time::sleep(Duration::from_secs(30)).await;
        let take = || {
            let mut requests = BTreeMap::new();
            for record in cluster.world.trace().records().iter().filter(|record| &*record.from == MANAGER) {
                let request = record.payload_as::<HttpRequest>();
                if let Some(request) =
                    request.filter(|request| !request.target.contains("/leases/kube-controller-manager"))
                {
                    *requests.entry(request.user_agent.to_string()).or_default() += 1;
                }
            }
            cluster.world.trace().keep(usize::MAX);
            Work { reconciles: std::mem::take(&mut *reconciles.lock()), requests }
        };
        take();
        input(&cluster).await;
        // The first period includes the progress deadline of deployments, at which each is reconciled once.
        tokio::time::sleep(Duration::from_secs(610)).await;
        let first = take();
        tokio::time::sleep(Duration::from_secs(600)).await;
        let second = take();
        verify(&cluster).await;
        [first, second]
    })
}

/// Creates an object in the namespace `default`.
async fn create<K: Kind>(cluster: &TestCluster, name: &str, spec: Value) -> K {
    cluster.create(json!({"metadata": {"name": name, "namespace": "default"}, "spec": spec})).await
}

/// Returns the spec of a workload with two pods that have the label `app`.
fn workload(app: &str, image: &str) -> Value {
    let mut spec = deployment(app, 2)["spec"].clone();
    spec["template"]["spec"]["containers"][0]["image"] = json!(image);
    spec
}

/// Creates a workload of each kind. They have eleven pods together. `app` gives the label of each one's pods.
async fn create_workloads(cluster: &TestCluster, image: &str, app: fn(&'static str) -> &'static str) {
    create::<Deployment>(cluster, "deploy", workload(app("deploy"), image)).await;
    create::<ReplicaSet>(cluster, "rs", workload(app("rs"), image)).await;
    create::<StatefulSet>(cluster, "sts", workload(app("sts"), image)).await;
    create::<DaemonSet>(cluster, "ds", workload(app("ds"), image)).await;
    let mut spec = workload(app("rc"), image);
    spec["selector"] = json!({"app": app("rc")});
    create::<ReplicationController>(cluster, "rc", spec).await;
    let mut job = job("job", json!({}));
    job["spec"]["template"]["metadata"] = json!({"labels": {"app": app("job")}});
    job["spec"]["template"]["spec"]["containers"][0]["image"] = json!(image);
    cluster.create::<Job>(job).await;
}

async fn create_service(cluster: &TestCluster, name: &str, app: &str) {
    create::<Service>(cluster, name, json!({"selector": {"app": app}, "ports": [{"port": 80}]})).await;
}

#[test]
fn a_settled_cluster_causes_no_work() {
    let [first, second] = measure(
        async |cluster| {
            create_workloads(cluster, "nginx:1", |name| name).await;
            create_service(cluster, "web", "deploy").await;
        },
        async |cluster| assert_eq!(cluster.ready_pods().await, 11),
    );
    assert!(first.reconciles["deployment.rs"] > 0 && first.requests["deployment-controller"] > 0);
    second.check(0, 0);
}

#[test]
fn pods_that_never_start_cause_no_further_work() {
    let [first, second] = measure(
        async |cluster| {
            create_workloads(cluster, "bad", |name| name).await;
            create_service(cluster, "web", "deploy").await;
        },
        async |cluster| assert_eq!((cluster.pods().await.len(), cluster.ready_pods().await), (10, 0)),
    );
    first.check(120, 120);
    second.check(0, 0);
}

#[test]
fn pods_that_fit_no_node_cause_no_further_work() {
    let [first, second] = measure(
        async |cluster| {
            for node in ["worker1", "worker2"] {
                cluster.patch::<Node>(node, json!({"spec": {"unschedulable": true}})).await;
            }
            tokio::time::sleep(Duration::from_secs(1)).await;
            create_workloads(cluster, "nginx:1", |name| name).await;
        },
        async |cluster| assert_eq!((cluster.pods().await.len(), cluster.ready_pods().await), (10, 0)),
    );
    first.check(120, 120);
    second.check(0, 0);
}

#[test]
fn workloads_whose_pods_are_refused_back_off() {
    let [first, second] = measure(
        async |cluster| {
            create::<ResourceQuota>(cluster, "none", json!({"hard": {"pods": "0"}})).await;
            tokio::time::sleep(Duration::from_secs(1)).await;
            create_workloads(cluster, "nginx:1", |name| name).await;
        },
        async |cluster| {
            assert_eq!(cluster.pods().await.len(), 0);
            assert!(
                cluster.messages("FailedCreate").await.iter().any(|event| event.contains("exceeded quota"))
            );
        },
    );
    first.check(250, 550);
    second.check(20, 40);
}

#[test]
fn workloads_with_the_same_selector_do_not_fight() {
    let [first, second] = measure(
        async |cluster| {
            create_workloads(cluster, "nginx:1", |_| "web").await;
            create::<Deployment>(cluster, "twin", workload("web", "nginx:1")).await;
            create::<ReplicaSet>(cluster, "twin", workload("web", "nginx:2")).await;
            create::<DaemonSet>(cluster, "twin", workload("web", "nginx:1")).await;
            create::<StatefulSet>(cluster, "twin", workload("web", "nginx:1")).await;
        },
        async |cluster| assert_eq!(cluster.ready_pods().await, 19),
    );
    first.check(250, 250);
    second.check(0, 0);
}

#[test]
fn selectors_that_match_everything_cause_no_further_work() {
    let [first, second] = measure(
        async |cluster| {
            create_workloads(cluster, "nginx:1", |name| name).await;
            for name in ["one", "two"] {
                create::<PodDisruptionBudget>(cluster, name, json!({"selector": {}, "minAvailable": 1}))
                    .await;
            }
            let mut greedy = workload("greedy", "nginx:1");
            greedy["selector"] = json!({"matchExpressions": [{"key": "absent", "operator": "DoesNotExist"}]});
            create::<ReplicaSet>(cluster, "greedy", greedy.clone()).await;
            create::<DaemonSet>(cluster, "greedy", greedy.clone()).await;
            create::<StatefulSet>(cluster, "greedy", greedy).await;
        },
        async |cluster| assert_eq!(cluster.ready_pods().await, 17),
    );
    first.check(200, 270);
    second.check(0, 0);
}

/// Creates config maps of which each owns the one before it, and the first owns the last.
async fn create_cycle(cluster: &TestCluster, names: &[&str]) {
    let mut owners = Vec::new();
    for name in names {
        let owner: ConfigMap =
            cluster.create(json!({"metadata": {"name": name, "namespace": "default"}})).await;
        owners.push(json!({"apiVersion": "v1", "kind": "ConfigMap", "name": name, "uid": owner.metadata.uid,
            "blockOwnerDeletion": true}));
    }
    owners.rotate_left(1);
    for (name, owner) in names.iter().zip(owners) {
        cluster.patch::<ConfigMap>(name, json!({"metadata": {"ownerReferences": [owner]}})).await;
    }
}

#[test]
fn cycles_of_owners_cause_no_further_work() {
    let [first, second] = measure(
        async |cluster| {
            for cycle in
                [&["kept1", "kept2"][..], &["back1", "back2"], &["fore1", "fore2", "fore3"], &["itself"]]
            {
                create_cycle(cluster, cycle).await;
            }
            tokio::time::sleep(Duration::from_secs(1)).await;
            cluster.delete::<ConfigMap>("back1", None).await;
            cluster.delete::<ConfigMap>("fore1", Some("Foreground")).await;
            cluster.delete::<ConfigMap>("itself", Some("Foreground")).await;
        },
        async |cluster| {
            let names: Vec<String> = cluster.list::<ConfigMap>().await.iter().map(name).collect();
            // As upstream, an object that blocks its own deletion stays.
            assert_eq!(names, ["itself", "kept1", "kept2", "kube-root-ca.crt"]);
        },
    );
    first.check(30, 50);
    second.check(0, 0);
}

async fn create_cron_job(cluster: &TestCluster, name: &str, schedule: &str, policy: &str) {
    let template = json!({"spec": job("", json!({}))["spec"]});
    create::<CronJob>(
        cluster,
        name,
        json!({"schedule": schedule, "concurrencyPolicy": policy, "jobTemplate": template}),
    )
    .await;
}

#[test]
fn jobs_that_never_end_cause_the_same_work_each_minute() {
    let [first, second] = measure(
        async |cluster| {
            for policy in ["Allow", "Forbid", "Replace"] {
                create_cron_job(cluster, &policy.to_lowercase(), "* * * * *", policy).await;
            }
        },
        async |cluster| assert_eq!(cluster.list::<Job>().await.len(), 20 + 1 + 1),
    );
    first.check(450, 420);
    second.check(450, 420);
}

#[test]
fn a_schedule_of_each_second_causes_bounded_work() {
    let [first, second] = measure(
        async |cluster| {
            create_cron_job(cluster, "allow", "@every 1s", "Allow").await;
            create_cron_job(cluster, "forbid", "@every 1s", "Forbid").await;
        },
        // The name of a job contains its minute, so a minute has one job.
        async |cluster| assert_eq!(cluster.list::<Job>().await.len(), 21 + 1),
    );
    first.check(2500, 2300);
    second.check(2500, 2300);
}

#[test]
fn autoscalers_without_metrics_or_target_keep_their_period() {
    let [first, second] = measure(
        async |cluster| {
            cluster.deployment("web", 2).await;
            for name in ["web", "missing"] {
                let target = json!({"apiVersion": "apps/v1", "kind": "Deployment", "name": name});
                create::<HorizontalPodAutoscaler>(
                    cluster,
                    name,
                    json!({"scaleTargetRef": target, "maxReplicas": 5}),
                )
                .await;
            }
        },
        async |cluster| assert_eq!(cluster.ready_pods().await, 2),
    );
    first.check(120, 500);
    second.check(120, 500);
}

#[test]
fn claims_that_are_refused_or_never_bound_cause_bounded_work() {
    let [first, second] = measure(
        async |cluster| {
            create::<ResourceQuota>(cluster, "one", json!({"hard": {"persistentvolumeclaims": "1"}})).await;
            tokio::time::sleep(Duration::from_secs(1)).await;
            let claim =
                json!({"accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": "1Pi"}}});
            let volume = |name| json!({"name": name, "ephemeral": {"volumeClaimTemplate": {"spec": claim}}});
            let mut spec = workload("p", "bad")["template"]["spec"].clone();
            spec["volumes"] = json!([volume("a"), volume("b")]);
            create::<Pod>(cluster, "p", spec).await;
        },
        async |cluster| {
            assert!(
                cluster.messages("FailedBinding").await.iter().any(|event| event.contains("exceeded quota"))
            );
        },
    );
    first.check(140, 200);
    second.check(80, 80);
}

/// The test acts as a kubelet that rejects each pod.
#[test]
fn a_replica_set_whose_pods_are_rejected_creates_twenty_a_second() {
    run(1, |cluster| async move {
        cluster.manager();
        let pods = labkit_client::Informer::<Pod>::start(&cluster.client, Default::default());
        let mut changes = pods.subscribe();
        create::<ReplicaSet>(&cluster, "web", workload("web", "nginx")).await;
        let mut created = 0;
        let reject = async {
            while let Some(change) = changes.recv().await {
                if change.old.is_none() {
                    created += 1;
                    cluster.patch_status::<Pod>(&change.key.name, json!({"phase": "Failed"})).await;
                }
            }
        };
        tokio::time::timeout(Duration::from_secs(10), reject).await.unwrap_err();
        assert!((150..300).contains(&created), "{created}");
    });
}
