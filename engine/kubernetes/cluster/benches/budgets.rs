//! Counts the instructions and allocations of a boot, an idle minute, a pod and a request, and fails if one exceeds its
//! budget. Each scenario runs in callgrind, so the counts do not vary with the machine's load.

use std::collections::BTreeSet;
use std::process::{Command, ExitCode};
use std::time::Duration;

use http::Method;
use labkit_cluster::{Cluster, ClusterSpec};
use labkit_sim::{Pace, run};
use serde_json::{Value, json};
use tokio::time::sleep;

/// Each scenario lasts this long, so that the difference of two contains no idle time.
const SCENARIO_TIME: Duration = Duration::from_secs(20);

struct Budget {
    name: &'static str,
    /// How often the scenario repeats the work. The cost of the scenario `boot` is subtracted.
    times: u64,
    thousand_instructions: u64,
    allocations: u64,
}

/// The budgets are for the `release` profile on x86-64. Lower a budget when a change makes its work cheaper.
const BUDGETS: [Budget; 4] = [
    Budget { name: "boot", times: 1, thousand_instructions: 124_000, allocations: 100_500 },
    Budget { name: "idle-minute", times: 30, thousand_instructions: 8_000, allocations: 31_800 },
    Budget { name: "pod", times: 30, thousand_instructions: 8_400, allocations: 7_950 },
    Budget { name: "request", times: 200, thousand_instructions: 455, allocations: 300 },
];

fn main() -> ExitCode {
    let asked = std::env::args().nth(1).unwrap_or_default();
    if let Some(budget) = BUDGETS.iter().find(|budget| budget.name == asked) {
        scenario(budget);
        return ExitCode::SUCCESS;
    }
    println!("{:<12}{:>22}{:>10}{:>14}{:>10}", "", "1,000 instructions", "budget", "allocations", "budget");
    let (mut boot, mut is_within) = (None, true);
    for Budget { name, times, thousand_instructions, allocations } in BUDGETS {
        let (all, before) = (count(name), boot.unwrap_or([0, 0]));
        boot.get_or_insert(all);
        let [instructions, allocated] = [0, 1].map(|at| (all[at] - before[at]) / times);
        let thousands = instructions / 1000;
        let fits = thousands <= thousand_instructions && allocated <= allocations;
        let verdict = if fits { "" } else { "   over budget" };
        println!(
            "{name:<12}{thousands:>22}{thousand_instructions:>10}{allocated:>14}{allocations:>10}{verdict}"
        );
        is_within &= fits;
    }
    if is_within { ExitCode::SUCCESS } else { ExitCode::FAILURE }
}

/// Boots three etcd members and three nodes, and does the work of a budget.
fn scenario(&Budget { name, times, .. }: &Budget) {
    run(Pace::Virtual, 1, async |world| {
        let cluster = Cluster::boot(&world, &ClusterSpec::whole(3, 3)).await.unwrap();
        cluster.allow_sleep();
        let client = cluster.client("bench").unwrap();
        let send = async |method, path, body| {
            let (code, body) = client.raw(method, path, body).await.unwrap();
            assert!(code < 300, "{path}: {}", String::from_utf8_lossy(&body));
            body
        };
        let end =
            sleep(SCENARIO_TIME + Duration::from_secs(if name == "idle-minute" { 60 * times } else { 0 }));
        let replicas = if name == "pod" { times } else { 0 };
        send(Method::POST, "/apis/apps/v1/namespaces/default/deployments", Some(deployment(replicas))).await;
        for number in 0..if name == "request" { times } else { 0 } {
            let config_map = json!({"metadata": {"name": format!("map-{number}")}, "data": {"key": "value"}});
            send(Method::POST, "/api/v1/namespaces/default/configmaps", Some(config_map)).await;
        }
        end.await;
        let web = send(Method::GET, "/apis/apps/v1/namespaces/default/deployments/web", None).await;
        let web: Value = serde_json::from_slice(&web).unwrap();
        assert_eq!(web["status"]["readyReplicas"].as_u64().unwrap_or_default(), replicas);
    })
}

fn deployment(replicas: u64) -> Value {
    let labels = json!({"app": "web"});
    let pod = json!({"metadata": {"labels": labels}, "spec": {"containers": [{"name": "web", "image": "nginx:1.27"}]}});
    json!({"metadata": {"name": "web"}, "spec": {"replicas": replicas, "selector": {"matchLabels": labels}, "template": pod}})
}

/// Runs a scenario in callgrind, and returns its instructions and its allocations.
fn count(scenario: &str) -> [u64; 2] {
    let output = Command::new("valgrind")
        .args(["--quiet", "--tool=callgrind", "--dump-line=no", "--callgrind-out-file=/dev/stdout"])
        .arg(std::env::current_exe().expect("this program has a path"))
        .arg(scenario)
        .output()
        .expect("the benchmark requires valgrind");
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    let profile = String::from_utf8_lossy(&output.stdout);
    let number = |text: &str| text.split_whitespace().next().unwrap().parse::<u64>().unwrap();
    // A function is named once, as `(7) name`, and from then on as `(7)`. `calls=` follows the `cfn=` of the callee.
    let (mut allocators, mut callee, mut counts) = (BTreeSet::new(), "", [0, 0]);
    for line in profile.lines() {
        if let Some(function) = line.strip_prefix("fn=").or(line.strip_prefix("cfn=")) {
            let (id, name) = function.split_once(' ').unwrap_or((function, ""));
            if ["mi_malloc_aligned", "mi_zalloc_aligned", "mi_realloc_aligned"].contains(&name) {
                allocators.insert(id);
            }
            callee = id;
        } else if let Some(calls) = line.strip_prefix("calls=").filter(|_| allocators.contains(callee)) {
            counts[1] += number(calls);
        } else if let Some(total) = line.strip_prefix("totals:") {
            counts[0] = number(total);
        }
    }
    assert!(counts[1] > 0, "the program has no symbols: run `just bench budgets`");
    counts
}
