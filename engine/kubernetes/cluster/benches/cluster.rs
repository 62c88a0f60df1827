//! Measures whole clusters: boot, rollouts, scheduling, and the cost of many nodes and pods. The clusters run in virtual
//! time, so the figures are the time that the work takes, without waiting for image pulls or timers.

use std::process::Command;
use std::time::{Duration, Instant};

use http::Method;
use labkit_cluster::client::Client;
use labkit_cluster::{Cluster, ClusterSpec, Target};
use labkit_sim::{Pace, World, run};
use serde_json::{Value, json};

/// Each scenario runs in a process of its own, so that the memory is its own. The number is the memory that it needs, in GB.
const SCENARIOS: [(&str, usize); 5] =
    [("lab", 1), ("rollout", 1), ("scheduling", 1), ("running 100 1000", 1), ("running 5000 150000", 15)];

/// Number of pods in each Deployment of a large cluster, and of Deployments in each namespace.
const REPLICAS: usize = 100;
const DEPLOYMENTS_IN_NAMESPACE: usize = 30;

/// A short scenario is repeated, and its fastest run counts.
const RUNS: usize = 5;

fn main() {
    let arguments: Vec<String> = std::env::args().skip(1).filter(|word| word != "--bench").collect();
    match arguments.iter().map(String::as_str).collect::<Vec<_>>()[..] {
        ["lab"] => lab(),
        ["rollout"] => rollout(),
        ["scheduling"] => scheduling(),
        ["running", nodes, pods] => running(nodes.parse().unwrap(), pods.parse().unwrap()),
        _ => {
            for (scenario, gigabytes) in SCENARIOS {
                if gigabytes > 1 && kilobytes("/proc/meminfo", "MemAvailable:") >> 20 < gigabytes {
                    println!("{scenario}: skipped, because it needs {gigabytes} GB of memory");
                    continue;
                }
                let own = std::env::current_exe().expect("this program has a path");
                assert!(Command::new(own).args(scenario.split(' ')).status().unwrap().success());
            }
        }
    }
}

/// Boots the cluster of a typical lab, and lets it idle.
fn lab() {
    run(Pace::Virtual, 1, async |world| {
        let spec = ClusterSpec::whole(3, 3);
        let mut cluster = None;
        let took = timed(async { cluster = Some(Cluster::boot(&world, &spec).await.unwrap()) }).await;
        row("3 etcd members and 3 nodes ready", &format!("{} ms", took.as_millis()), "");
        let took = timed(tokio::time::sleep(Duration::from_secs(300))).await;
        row("  five idle minutes", &format!("{} ms", took.as_millis()), "");
        row("  memory", &format!("{} MB", resident_kilobytes() / 1024), "");
    })
}

fn rollout() {
    let once = |_| {
        run(Pace::Virtual, 1, async |world| {
            let client = boot(&world, 3).await;
            timed(deploy(&client, REPLICAS)).await
        })
    };
    let took = (0..RUNS).map(once).min().unwrap();
    row("a Deployment to 100 ready pods, 3 nodes", &format!("{} ms", took.as_millis()), "");
}

/// The scheduler finds 1,000 pending pods. The kubelets are paused, so that only bindings and their events are written.
fn scheduling() {
    const PODS: usize = 1000;
    let once = |_| {
        run(Pace::Virtual, 1, async |world| {
            let client = boot(&world, 100).await;
            let component = |target: Target| world.find(&target.component()).unwrap();
            (1..=100).for_each(|number| component(Target::Kubelet(format!("worker{number}"))).pause());
            component(Target::Scheduler(0)).pause();
            fill_namespace(&client, 0, PODS).await;
            tokio::time::sleep(Duration::from_secs(1)).await;
            component(Target::Scheduler(0)).resume();
            let took = timed(tokio::time::sleep(Duration::from_millis(500))).await;
            let bound =
                request(&client, Method::GET, "/api/v1/pods?fieldSelector=spec.nodeName!%3D", None).await;
            assert_eq!(bound["items"].as_array().unwrap().len(), PODS);
            took
        })
    };
    let took = (0..RUNS).map(once).min().unwrap();
    row("1000 pending pods bound, 100 nodes", &format!("{} ms", took.as_millis()), &rate(PODS, took));
}

/// Boots nodes and fills them with ready pods.
fn running(nodes: u16, pods: usize) {
    run(Pace::Virtual, 1, async |world| {
        let idle = async |what: &str| {
            let took = timed(tokio::time::sleep(Duration::from_secs(60))).await;
            row(&format!("  a minute with these {what}"), &format!("{:.2} s", took.as_secs_f64()), "");
        };
        let each = |kilobytes: usize, count: usize| format!("{} kB each", kilobytes / count);
        let mut client = None;
        let empty = resident_kilobytes();
        let took = timed(async { client = Some(boot(&world, nodes).await) }).await;
        let booted = resident_kilobytes();
        row(
            &format!("{nodes} nodes ready"),
            &format!("{:.2} s", took.as_secs_f64()),
            &each(booted.saturating_sub(empty), nodes.into()),
        );
        idle("nodes").await;
        let booted = resident_kilobytes();
        let took = timed(deploy(&client.unwrap(), pods)).await;
        let filled = resident_kilobytes();
        let more = format!("{}, {}", each(filled.saturating_sub(booted), pods), rate(pods, took));
        row(&format!("  {pods} pods ready on them"), &format!("{:.2} s", took.as_secs_f64()), &more);
        idle("pods").await;
        row("  memory", &format!("{} MB", resident_kilobytes() / 1024), "");
        // Ending the tasks one by one would take longer than the process's exit.
        std::process::exit(0)
    })
}

async fn boot(world: &World, nodes: u16) -> Client {
    Cluster::boot(world, &ClusterSpec::whole(1, nodes)).await.unwrap().client("bench").unwrap()
}

/// Creates Deployments, and waits until all their pods are ready. The next namespace follows when one is ready.
async fn deploy(client: &Client, pods: usize) {
    let in_namespace = REPLICAS * DEPLOYMENTS_IN_NAMESPACE;
    for (number, first) in (0..pods).step_by(in_namespace).enumerate() {
        let path = fill_namespace(client, number, in_namespace.min(pods - first)).await;
        loop {
            tokio::time::sleep(Duration::from_millis(250)).await;
            let list = request(client, Method::GET, &path, None).await;
            if list["items"].as_array().unwrap().iter().all(|one| one["status"]["readyReplicas"] == REPLICAS)
            {
                break;
            }
        }
    }
}

/// Creates a namespace with Deployments. Returns the path of these.
async fn fill_namespace(client: &Client, number: usize, pods: usize) -> String {
    let namespace = json!({"metadata": {"name": format!("team-{number}")}});
    request(client, Method::POST, "/api/v1/namespaces", Some(namespace)).await;
    // Pods get a token only if the namespace has its service account already.
    tokio::time::sleep(Duration::from_millis(10)).await;
    let path = format!("/apis/apps/v1/namespaces/team-{number}/deployments");
    for number in 0..pods / REPLICAS {
        let labels = json!({"app": format!("web-{number}")});
        let pod = json!({"metadata": {"labels": labels}, "spec": {"containers": [{"name": "web", "image": "nginx:1.27"}]}});
        let deployment = json!({
            "metadata": {"name": format!("web-{number}")},
            "spec": {"replicas": REPLICAS, "selector": {"matchLabels": labels}, "template": pod},
        });
        request(client, Method::POST, &path, Some(deployment)).await;
    }
    path
}

async fn request(client: &Client, method: Method, path: &str, body: Option<Value>) -> Value {
    let (code, body) = client.raw(method, path, body).await.unwrap();
    assert!(code < 300, "{path}: {}", String::from_utf8_lossy(&body));
    serde_json::from_slice(&body).unwrap()
}

#[expect(clippy::disallowed_methods, reason = "measures real time, while the cluster's time is virtual")]
async fn timed(work: impl Future<Output = ()>) -> Duration {
    let start = Instant::now();
    work.await;
    start.elapsed()
}

fn rate(pods: usize, took: Duration) -> String {
    format!("{:.0} pods/s", pods as f64 / took.as_secs_f64())
}

fn row(what: &str, figure: &str, more: &str) {
    println!("{}", format!("{what:<42}{figure:>10}   {more}").trim_end());
}

fn resident_kilobytes() -> usize {
    kilobytes("/proc/self/status", "VmRSS:")
}

/// Reads an amount of memory from a file of Linux. It is 0 on other systems.
fn kilobytes(file: &str, name: &str) -> usize {
    let text = std::fs::read_to_string(file).unwrap_or_default();
    let line = text.lines().find(|line| line.starts_with(name)).unwrap_or_default();
    line.split_whitespace().nth(1).and_then(|number| number.parse().ok()).unwrap_or_default()
}
