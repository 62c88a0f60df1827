//! A cluster that sleeps behaves like one that does not.

use std::fmt::Debug;

use labkit_etcd::WatchRequest;

use super::*;

/// Runs a scenario with and without sleep, and compares what it has observed.
#[track_caller]
fn check<T: PartialEq + Debug>(spec: ClusterSpec, scenario: impl AsyncFn(&Cluster) -> T) -> T {
    let [asleep, awake] = [true, false].map(|sleep| {
        with_cluster(1, ClusterSpec { sleep: Some(sleep), ..spec.clone() }, async |cluster| {
            cluster.allow_sleep();
            // No periodic timer is due at the same time as the scenario's.
            tokio::time::sleep(Duration::from_millis(47_333)).await;
            assert_eq!(cluster.world().sleep().is_asleep(), sleep);
            scenario(&cluster).await
        })
    });
    assert_eq!(asleep, awake);
    asleep
}

/// Returns the revision of a new write.
async fn next_revision(cluster: &Cluster, name: &str) -> Value {
    create(cluster, "ConfigMap", name, json!({})).await;
    get(cluster, "ConfigMap", name).await["metadata"]["resourceVersion"].take()
}

/// Leaves out the resource versions, because the order of simultaneous renewals is arbitrary.
async fn leases(cluster: &Cluster) -> Vec<Value> {
    let leases = list(cluster, "Lease").await.into_iter().map(|lease| lease.to_value());
    leases.map(|lease| json!([lease["spec"], lease["metadata"]["managedFields"]])).collect()
}

fn times_of(cluster: &Cluster, kind: &str) -> Vec<Duration> {
    let records = cluster.world().trace().records();
    records.iter().filter(|record| record.payload.kind() == kind).map(|record| record.at).collect()
}

#[test]
fn a_settled_cluster_sends_few_messages_even_with_a_crash_loop() {
    with_cluster(1, ClusterSpec::whole(3, 3), async |cluster| {
        cluster.allow_sleep();
        let crashing = json!({"name": "c", "image": "busybox", "command": ["false"]});
        create_deployment(&cluster, "crash", 1, crashing).await;
        wait(600).await;
        let before = cluster.world().trace().last_id();
        wait(600).await;
        // Heartbeats alone would be 24,000.
        let messages = cluster.world().trace().last_id() - before;
        assert!(messages < 3000, "{messages} messages");
    });
}

#[test]
fn revisions_and_leases_do_not_depend_on_sleep_or_on_reads() {
    let after_pause = |reads: bool| {
        check(ClusterSpec::whole(3, 2), async |cluster| {
            for _ in 0..3 {
                wait(101).await;
                if reads {
                    leases(cluster).await;
                    wait(3).await;
                    cluster.wake().await;
                } else {
                    wait(3).await;
                }
            }
            assert_eq!(times_of(cluster, "409 Conflict").iter().find(|at| at.as_secs() > 15), None);
            (next_revision(cluster, "note").await, leases(cluster).await)
        })
    };
    assert_eq!(after_pause(true), after_pause(false));
}

#[test]
fn etcd_elects_a_leader_as_quickly_after_sleep() {
    for fault in [Fault::Kill, Fault::Pause] {
        for delay_ms in [0, 30, 60, 90] {
            let elections = check(only_etcd(3), async |cluster| {
                tokio::time::sleep(Duration::from_millis(delay_ms)).await;
                let _fault = cluster.inject(&fault("etcd/leader".into())).await.unwrap();
                wait(5).await;
                times_of(cluster, "BecomeLeader")
            });
            assert_eq!(elections.len(), 2);
        }
    }
}

#[test]
fn a_lost_node_and_a_lost_leader_are_noticed_at_the_same_time() {
    let mut spec = ClusterSpec::whole(1, 2);
    spec.scheduler.as_mut().unwrap().replicas = 2;
    let (ready, leases) = check(spec, async |cluster| {
        cluster.stop("kubelet/worker1").await.unwrap();
        cluster.stop("scheduler/leader").await.unwrap();
        wait(90).await;
        (readiness(cluster, "worker1").await, leases(cluster).await)
    });
    assert_eq!(ready["status"], "Unknown");
    assert!(leases.iter().any(|lease| lease[0]["leaseTransitions"] == 1));
}

#[test]
fn a_restarted_member_counts_the_skipped_revisions() {
    check(ClusterSpec::whole(1, 1), async |cluster| {
        cluster.inject(&Fault::Kill("etcd1".into())).await.unwrap().heal().await.unwrap();
        wait(30).await;
        next_revision(cluster, "note").await
    });
}

#[test]
fn a_watch_of_leases_sees_every_renewal() {
    let events = check(ClusterSpec::whole(1, 1), async |cluster| {
        let client = cluster.client("kubectl").unwrap();
        let mut watch = client.watch(resource("Lease").0, &ListParams::default(), "").await.unwrap();
        let began = tokio::time::Instant::now();
        let mut events = 0;
        while let Ok(event) = tokio::time::timeout_at(began + Duration::from_secs(60), watch.next()).await {
            event.unwrap().unwrap();
            events += u32::from(!began.elapsed().is_zero());
        }
        events
    });
    assert!(events >= 65, "{events} events");
}

#[test]
fn only_an_etcd_watch_that_includes_leases_keeps_the_cluster_awake() {
    with_cluster(1, only_etcd(1), async |cluster| {
        cluster.allow_sleep();
        for (prefix, sleeps) in [("/registry/", false), ("/registry/pods/", true), ("", false)] {
            let _watch = cluster.etcd_client("etcdctl").watch(WatchRequest::prefix(prefix)).await;
            wait(40).await;
            assert_eq!(cluster.world().sleep().is_asleep(), sleeps, "{prefix}");
        }
    });
}

#[test]
fn a_lease_of_etcd_expires_on_time() {
    let seconds = check(only_etcd(3), async |cluster| {
        let client = cluster.etcd_client("etcdctl");
        let lease = client.lease_grant(0, 77).await.unwrap().id;
        client.put(PutRequest { lease, ..PutRequest::new("key", "") }).await.unwrap();
        let began = tokio::time::Instant::now();
        while !cluster.etcd().peek("key").unwrap().is_empty() {
            tokio::time::sleep(Duration::from_millis(100)).await;
        }
        began.elapsed()
    });
    assert_eq!(seconds.as_secs(), 77);
}

#[test]
fn a_policy_that_rejects_renewals_takes_effect_at_once() {
    let ready = check(ClusterSpec::whole(1, 1), async |cluster| {
        let rule = json!({
            "apiGroups": ["coordination.k8s.io"], "apiVersions": ["v1"], "operations": ["UPDATE"], "resources": ["leases"],
        });
        let validation = json!({"expression": "object.metadata.name != 'worker1'"});
        let policy = json!({"matchConstraints": {"resourceRules": [rule]}, "validations": [validation]});
        create(cluster, "ValidatingAdmissionPolicy", "deny", json!({"spec": policy})).await;
        let binding = json!({"policyName": "deny", "validationActions": ["Deny"]});
        create(cluster, "ValidatingAdmissionPolicyBinding", "deny", json!({"spec": binding})).await;
        wait(90).await;
        readiness(cluster, "worker1").await
    });
    assert_eq!(ready["status"], "Unknown");
}
