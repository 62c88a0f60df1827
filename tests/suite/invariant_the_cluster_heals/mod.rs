//! Invariant: a whole cluster heals. After random faults and random changes by a user, it has what its objects ask for
//! and no orphan. At no time is a pod bound twice, and only leaders write. The same seed gives the same report.
//!
//! - `faults` and `user` disturb the cluster.
//! - `history` follows etcd's revisions, and `leaders` the trace. Both check while the cluster runs, and keep only its
//!   current state.
//! - `convergence` compares the desired and the observed state after each round of faults.
//!
//! `LABKIT_MINUTES` sets the virtual minutes of faults for each seed, `LABKIT_SEEDS` the number of seeds, and
//! `LABKIT_FIRST_SEED` the first one. `LABKIT_SHOW_KEYS` prints all revisions of the keys that match a regular
//! expression.

mod convergence;
mod faults;
mod history;
mod leaders;
mod user;

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::time::Duration;

use labkit_cluster::{Cluster, ClusterSpec};
use labkit_sim::seed::fnv1a;
use labkit_sim::{Pace, run};
use labkit_test_host::{number_in, seeds};
use parking_lot::Mutex;
use serde_json::json;
use tokio::time::{Instant, sleep};

use self::convergence::{Snapshot, kind, name};
use self::history::History;
use self::leaders::Leaders;
use self::user::User;
use crate::support::chaos::for_seeds_in_parallel;

/// The cluster must converge after each round, because later changes would hide that a controller is stuck.
const ROUND_MINUTES: u64 = 10;
/// The longest back-off, that of a work queue, is 1,000 s.
const HEALING_MAX: Duration = Duration::from_secs(20 * 60);
/// The trace is read every second. The busiest second is that in which an old and a new leader undo each other's writes:
/// each key has 200 quick rounds of some 15 records, before the controllers slow it down.
const TRACE_RECORDS_MAX: usize = 100_000;

/// The result of one seed.
#[derive(Debug, Default, PartialEq)]
struct Report {
    faults: u64,
    changes: u64,
    bindings: u64,
    takeovers: u64,
    slowest_healing: Duration,
    virtual_minutes: u64,
    /// Hashes of all revisions and of all messages.
    digests: (u64, u64),
    violations: Vec<String>,
}

#[test]
fn invariant_the_cluster_heals() {
    let first = number_in("LABKIT_FIRST_SEED").unwrap_or(1);
    let minutes = number_in("LABKIT_MINUTES").unwrap_or(5);
    let failed = Mutex::new(BTreeMap::new());
    for_seeds_in_parallel(first..first + seeds(1, 4), &|seed| {
        let report = soak(&spec(), seed, minutes);
        println!("seed {seed}: {report:?}");
        assert!(report.faults > 0 && report.changes > 0 && report.bindings > 0, "{report:?}");
        if !report.violations.is_empty() {
            failed.lock().insert(seed, report.violations);
        }
    });
    let failed = failed.into_inner();
    assert!(failed.is_empty(), "by seed: {failed:#?}");
}

#[test]
fn thorough_the_same_seed_gives_the_same_report() {
    let seed = number_in("LABKIT_FIRST_SEED").unwrap_or(1);
    let minutes = number_in("LABKIT_MINUTES").unwrap_or(3);
    let reports = Mutex::new(Vec::new());
    for_seeds_in_parallel(0..2, &|_| {
        let report = soak(&spec(), seed, minutes);
        reports.lock().push(report);
    });
    let reports = reports.into_inner();
    assert_eq!(reports[0], reports[1]);
}

#[test]
fn controller_managers_without_an_election_are_reported() {
    let mut spec = spec();
    spec.controller_manager.as_mut().unwrap().flags.insert("leader-elect".to_owned(), "false".to_owned());
    let violations = soak(&spec, 1, 0).violations;
    assert!(violations.iter().any(|violation| violation.contains("without the lease")), "{violations:?}");
}

#[test]
fn each_difference_from_a_converged_cluster_is_reported() {
    let converged = once_converged(async |cluster, _, history| snapshot(cluster, history).await);
    let check = |doctored: Snapshot, expected: &str| {
        let differences = doctored.differences();
        assert!(differences.iter().any(|own| own.contains(expected)), "{expected}: {differences:#?}");
    };
    for (wanted, prefix, field, value, expected) in [
        ("Deployment", "web", "/spec/replicas", json!(5), "the number of pods is 4, not 5"),
        ("Deployment", "web", "/status/observedGeneration", json!(0), "observedGeneration is 0"),
        ("Deployment", "web", "/metadata/uid", json!("other"), "its owner web is gone"),
        ("Deployment", "web", "/kind", json!("Other"), "Deployment web: does not exist"),
        ("Pod", "web", "/metadata/ownerReferences", json!([]), "has no owner"),
        ("Pod", "web", "/spec/containers/0/image", json!("old"), "the image is \"old\""),
        ("Pod", "web", "/status/conditions", json!([]), "Ready is false"),
        ("Pod", "web", "/status/podIP", json!("10.9.9.9"), "Service web: the list of addresses"),
        ("Pod", "web", "/kind", json!("Other"), "the list of running pods"),
        ("Pod", "db-1", "/metadata/name", json!("db-2"), "the list of pods"),
        ("Pod", "agent", "/spec/nodeName", json!("other"), "the list of nodes"),
        ("Pod", "batch", "/status/phase", json!("Running"), "has not finished"),
        ("Job", "batch", "/status/conditions", json!([]), "Complete is false"),
        ("Endpoints", "web", "/subsets", json!([]), "Endpoints web: the list of addresses"),
        ("PodDisruptionBudget", "web", "/status/currentHealthy", json!(3), "currentHealthy is 3"),
        ("PersistentVolumeClaim", "data", "/kind", json!("Other"), "db-0 has no claim"),
        ("PersistentVolumeClaim", "data", "/metadata/uid", json!("other"), "its counterpart is gone"),
        ("Node", "worker1", "/status/conditions", json!([]), "Node worker1: Ready is false"),
    ] {
        let mut doctored = converged.clone();
        let mut objects = doctored.objects.iter_mut();
        let object = objects.find(|object| kind(object) == wanted && name(object).starts_with(prefix));
        *object.unwrap().pointer_mut(field).unwrap() = value;
        check(doctored, expected);
    }
    check(Snapshot { healed_at: Some("2027".to_owned()), ..converged }, "has not succeeded since the faults");
}

#[test]
fn thorough_an_orphan_with_a_claim_blocks_the_foreground_deletion_of_a_stateful_set() {
    once_converged(async |cluster, user, history| {
        let released = json!({"metadata": {"labels": null, "ownerReferences": null}});
        user.patch("Pod", "db-1", released).await.unwrap();
        assert_eq!(snapshot(cluster, history).await.blocking_orphans(), [""; 0]);
        user.delete_in_foreground("StatefulSet", "db").await;
        sleep(Duration::from_secs(60)).await;
        assert_eq!(snapshot(cluster, history).await.blocking_orphans(), ["db-1"]);
        assert_eq!(converge_with_help(cluster, user, history, false).await, [""; 0]);
    });
}

/// Runs a test on a cluster that has converged without faults.
fn once_converged<T>(test: impl AsyncFnOnce(&Cluster, &User, &RefCell<History>) -> T) -> T {
    run(Pace::Virtual, 1, |world| async move {
        let (cluster, history) =
            (Cluster::boot(&world, &spec()).await.unwrap(), RefCell::<History>::default());
        let user = User::new(&cluster);
        let story = async {
            assert_eq!(converge(&cluster, &user, &history, false).await, [""; 0]);
            test(&cluster, &user, &history).await
        };
        tokio::select! {
            biased;
            () = history::follow(&cluster, &history) => panic!("the watch on etcd has ended"),
            result = story => result,
        }
    })
}

fn spec() -> ClusterSpec {
    let spec = json!({
        "etcd": {"members": 3}, "apiServer": {"replicas": 2}, "scheduler": {"replicas": 2},
        "controllerManager": {"replicas": 2, "flags": {"enable-hostpath-provisioner": "true"}},
        "nodes": {"count": 4}, "network": {},
    });
    let mut spec: ClusterSpec = serde_json::from_value(spec).unwrap();
    // The faults then also meet snapshots, and a member that restarts does not replay hours of its log.
    spec.etcd.as_mut().unwrap().limits_log = true;
    spec
}

/// Runs one seed. It ends after the first round with a violation.
fn soak(spec: &ClusterSpec, seed: u64, minutes: u64) -> Report {
    run(Pace::Virtual, seed, |world| async move {
        world.trace().keep(TRACE_RECORDS_MAX);
        let cluster = Cluster::boot(&world, spec).await.unwrap();
        let (history, leaders) = (RefCell::<History>::default(), RefCell::<Leaders>::default());
        let mut report = Report::default();
        let rounds = async {
            let mut user = User::new(&cluster);
            let rounds = (0..minutes).step_by(ROUND_MINUTES as usize);
            let lengths = rounds.map(|start| ROUND_MINUTES.min(minutes - start));
            // The first round has no faults. It creates the workloads.
            for (round, length) in [0].into_iter().chain(lengths).enumerate() {
                let end = Instant::now() + Duration::from_secs(60 * length);
                let (faults, changes) =
                    tokio::join!(biased; faults::inject(&cluster, round, end), user.change_at_random(end));
                report.faults += faults;
                report.changes += changes;
                let healed = Instant::now();
                report.violations = converge_with_help(&cluster, &user, &history, round > 0).await;
                report.slowest_healing = report.slowest_healing.max(healed.elapsed());
                leaders.borrow_mut().read(world.trace());
                report.violations.append(&mut history.borrow_mut().violations);
                report.violations.append(&mut leaders.borrow_mut().violations);
                report.violations.extend(world.bugs());
                if !report.violations.is_empty() {
                    return;
                }
            }
        };
        let read_trace = async {
            loop {
                leaders.borrow_mut().read(world.trace());
                // Clears the trace, whose memory is then reused while the processor's cache still has it.
                world.trace().keep(TRACE_RECORDS_MAX);
                sleep(Duration::from_secs(1)).await;
            }
        };
        tokio::select! {
            biased;
            () = history::follow(&cluster, &history) => panic!("the watch on etcd has ended"),
            () = read_trace => {}
            () = rounds => {}
        }
        let (history, leaders) = (history.into_inner(), leaders.into_inner());
        Report {
            bindings: history.bindings,
            takeovers: leaders.takeovers,
            virtual_minutes: world.clock().elapsed().as_secs() / 60,
            digests: (history.digest, leaders.digest),
            ..report
        }
    })
}

/// Like [`converge`], but if only a user can end a deletion, the user does so and waits once more.
async fn converge_with_help(
    cluster: &Cluster,
    user: &User,
    history: &RefCell<History>,
    had_faults: bool,
) -> Vec<String> {
    let differences = converge(cluster, user, history, had_faults).await;
    if differences.is_empty() {
        return differences;
    }
    let stuck = snapshot(cluster, history).await;
    let orphans = stuck.blocking_orphans();
    for pod in &orphans {
        user.delete_in_foreground("Pod", pod).await;
    }
    if orphans.is_empty() { differences } else { converge(cluster, user, history, had_faults).await }
}

/// Waits until the cluster has converged. Returns the differences that remain after [`HEALING_MAX`].
async fn converge(
    cluster: &Cluster,
    user: &User,
    history: &RefCell<History>,
    had_faults: bool,
) -> Vec<String> {
    let clock = cluster.world().clock();
    let (healed_at, deadline) = (had_faults.then(|| clock.now().to_string()), Instant::now() + HEALING_MAX);
    loop {
        user.restore().await;
        sleep(Duration::from_secs(10)).await;
        let differences =
            Snapshot { healed_at: healed_at.clone(), ..snapshot(cluster, history).await }.differences();
        if differences.is_empty() || Instant::now() >= deadline {
            return differences
                .iter()
                .map(|difference| format!("{:?}: {difference}", clock.elapsed()))
                .collect();
        }
    }
}

/// Waits until the history has caught up with etcd, and returns the state of objects and machines.
async fn snapshot(cluster: &Cluster, history: &RefCell<History>) -> Snapshot {
    let revision = history::newest_revision(cluster).await;
    while history.borrow().revision < revision {
        sleep(Duration::from_millis(10)).await;
    }
    let running_on = |node: &str| {
        let containers = cluster.machine(node).unwrap().resource_metrics().containers;
        containers.into_iter().map(|container| (node.to_owned(), container.pod)).collect::<Vec<_>>()
    };
    Snapshot {
        objects: history.borrow().objects.values().cloned().collect(),
        running: cluster.node_names().into_iter().flat_map(running_on).collect(),
        healed_at: None,
    }
}

/// Adds bytes to a hash.
fn digest(before: u64, bytes: &[u8]) -> u64 {
    fnv1a(&before.to_le_bytes()) ^ fnv1a(bytes)
}
