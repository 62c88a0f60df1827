//! Compares the scheduler with a simple model in random clusters. The model places the pod on a node and checks each rule
//! for the whole cluster. It shares no code with the plugins.

use std::collections::BTreeSet;
use std::sync::Arc;

use rand::rngs::StdRng;
use rand::{Rng, SeedableRng};
use serde_json::{Value, json};

use crate::algorithm::decide;
use crate::cache::{NodeInfo, PodInfo};
use crate::preemption::preempt;
use crate::testing::{State, node, node_info, plugins, pod};

const TOPOLOGIES: [&str; 2] = ["kubernetes.io/hostname", "zone"];

#[derive(Debug)]
struct ModelNode {
    name: String,
    zone: Option<u8>,
    has_ssd: bool,
    cpus: i64,
    is_cordoned: bool,
    is_tainted: bool,
    pods: Vec<ModelPod>,
}

/// The numbers in `near`, `apart` and `spread` are an index of `TOPOLOGIES`, then an app or the maximum skew.
#[derive(Debug, Clone)]
struct ModelPod {
    name: String,
    app: u8,
    cpus: i64,
    priority: i32,
    port: Option<u16>,
    needs_ssd: bool,
    tolerates: bool,
    near: Option<(usize, u8)>,
    apart: Option<(usize, u8)>,
    spread: Option<(usize, i64)>,
}

fn random_pod(rng: &mut StdRng, name: String) -> ModelPod {
    let mut sometimes = |probability: f64, max: u8| {
        rng.gen_bool(probability).then(|| (rng.gen_range(0..2), rng.gen_range(0..=max)))
    };
    let (near, apart, spread) = (sometimes(0.2, 2), sometimes(0.2, 2), sometimes(0.3, 1));
    ModelPod {
        name,
        near,
        apart,
        spread: spread.map(|(topology, skew)| (topology, i64::from(skew) + 1)),
        app: rng.gen_range(0..=2),
        cpus: rng.gen_range(0..=3),
        priority: rng.gen_range(0..=3),
        port: rng.gen_bool(0.2).then(|| rng.gen_range(80..82)),
        needs_ssd: rng.gen_bool(0.2),
        tolerates: rng.gen_bool(0.3),
    }
}

fn random_node(rng: &mut StdRng, index: usize) -> ModelNode {
    let pods = rng.gen_range(0..4);
    ModelNode {
        name: format!("n{index}"),
        zone: rng.gen_bool(0.8).then(|| rng.gen_range(0..3)),
        has_ssd: rng.gen_bool(0.5),
        cpus: rng.gen_range(2..8),
        is_cordoned: rng.gen_bool(0.1),
        is_tainted: rng.gen_bool(0.2),
        pods: (0..pods).map(|pod| random_pod(rng, format!("p{index}-{pod}"))).collect(),
    }
}

fn domain(node: &ModelNode, topology: usize) -> Option<String> {
    if topology == 0 { Some(node.name.clone()) } else { node.zone.map(|zone| format!("z{zone}")) }
}

/// Whether the pod may run on the node, according to the documentation of each field.
fn is_feasible(nodes: &[ModelNode], target: &ModelNode, new: &ModelPod) -> bool {
    let in_domain = |topology: usize| {
        let own = domain(target, topology);
        let same = nodes.iter().filter(move |node| own.is_some() && domain(node, topology) == own);
        same.flat_map(|node| &node.pods)
    };
    let has_room =
        new.cpus == 0 || target.pods.iter().map(|pod| pod.cpus).sum::<i64>() + new.cpus <= target.cpus;
    let has_port = new.port.is_none() || target.pods.iter().all(|pod| pod.port != new.port);
    let accepts = !target.is_cordoned && (!target.is_tainted || new.tolerates);
    let is_near = new.near.is_none_or(|(topology, app)| {
        let is_first = new.app == app
            && !nodes
                .iter()
                .any(|node| domain(node, topology).is_some() && node.pods.iter().any(|pod| pod.app == app));
        domain(target, topology).is_some() && (is_first || in_domain(topology).any(|pod| pod.app == app))
    });
    let is_apart = new.apart.is_none_or(|(topology, app)| in_domain(topology).all(|pod| pod.app != app));
    let disturbs = |topology: usize| in_domain(topology).any(|pod| pod.apart == Some((topology, new.app)));
    let is_spread = new.spread.is_none_or(|(topology, max_skew)| {
        let selected = |node: &&ModelNode| !new.needs_ssd || node.has_ssd;
        let domains: BTreeSet<String> =
            nodes.iter().filter(selected).filter_map(|node| domain(node, topology)).collect();
        let count = |wanted: &String| {
            let inside =
                nodes.iter().filter(selected).filter(|node| domain(node, topology).as_ref() == Some(wanted));
            inside.flat_map(|node| &node.pods).filter(|pod| pod.app == new.app).count() as i64
        };
        let smallest = domains.iter().map(count).min().unwrap_or(0);
        domain(target, topology).is_some_and(|own| count(&own) + 1 - smallest <= max_skew)
    });
    let is_selected = !new.needs_ssd || target.has_ssd;
    let is_undisturbed = !disturbs(0) && !disturbs(1);
    has_room && has_port && accepts && is_near && is_apart && is_undisturbed && is_spread && is_selected
}

fn selector(app: u8) -> Value {
    json!({"matchLabels": {"app": app.to_string()}})
}

fn real_pod(model: &ModelPod) -> k8s_openapi::api::core::v1::Pod {
    let required = |term: Option<(usize, u8)>| {
        let term = term.map(
            |(topology, app)| json!({"topologyKey": TOPOLOGIES[topology], "labelSelector": selector(app)}),
        );
        json!({"requiredDuringSchedulingIgnoredDuringExecution": Vec::from_iter(term)})
    };
    let ports = model.port.map(|port| json!({"containerPort": port, "hostPort": port}));
    let spread = model.spread.map(|(topology, max_skew)| {
        json!({"topologyKey": TOPOLOGIES[topology], "maxSkew": max_skew, "whenUnsatisfiable": "DoNotSchedule",
            "labelSelector": selector(model.app)})
    });
    let container = json!({"name": "c", "ports": Vec::from_iter(ports),
        "resources": {"requests": {"cpu": model.cpus.to_string()}}});
    let mut pod = pod(
        &model.name,
        json!({
            "containers": [container],
            "priority": model.priority,
            "nodeSelector": if model.needs_ssd { json!({"disk": "ssd"}) } else { json!({}) },
            "tolerations": if model.tolerates { json!([{"key": "old", "operator": "Exists"}]) } else { json!([]) },
            "affinity": {"podAffinity": required(model.near), "podAntiAffinity": required(model.apart)},
            "topologySpreadConstraints": Vec::from_iter(spread),
        }),
    );
    pod.metadata.labels = Some([("app".to_owned(), model.app.to_string())].into());
    pod
}

fn real_node(model: &ModelNode) -> NodeInfo {
    let taints = model.is_tainted.then(|| json!({"key": "old", "effect": "NoSchedule"}));
    let node = node(
        &model.name,
        json!({
            "metadata": {"labels": {
                "zone": model.zone.map(|zone| format!("z{zone}")),
                "disk": if model.has_ssd { "ssd" } else { "hdd" },
            }},
            "spec": {"unschedulable": model.is_cordoned, "taints": Vec::from_iter(taints)},
            "status": {"allocatable": {"cpu": model.cpus.to_string()}},
        }),
    );
    node_info(node, &model.pods.iter().map(real_pod).collect::<Vec<_>>())
}

fn random_cluster(seed: u64) -> (Vec<ModelNode>, ModelPod) {
    let mut rng = StdRng::seed_from_u64(seed);
    let count = rng.gen_range(1..8);
    let nodes = (0..count).map(|index| random_node(&mut rng, index)).collect();
    (nodes, random_pod(&mut rng, "new".to_owned()))
}

#[test]
fn the_same_nodes_are_feasible_as_in_the_model() {
    for seed in 0..labkit_test_host::seeds(2, 100) {
        let (nodes, new) = random_cluster(seed);
        let state = State::of(nodes.iter().map(real_node).collect::<Vec<_>>());
        let pod = PodInfo::new(Arc::new(real_pod(&new)));
        let outcome = decide(&plugins(), &pod, &state.cluster(), 0, |_| 0);
        for (model, result) in nodes.iter().zip(&outcome.nodes) {
            let filter = result.1.as_ref();
            let expected = is_feasible(&nodes, model, &new);
            assert_eq!(
                filter.is_none(),
                expected,
                "seed {seed}, {}: {filter:?}\n{new:?}\n{nodes:#?}",
                model.name
            );
        }
    }
}

#[test]
fn a_pod_fits_without_its_victims_and_needs_each_of_them() {
    for seed in 0..labkit_test_host::seeds(2, 100) {
        let (mut nodes, mut new) = random_cluster(seed);
        // The pods that it must be near could be victims themselves.
        new.near = None;
        let state = State::of(nodes.iter().map(real_node).collect::<Vec<_>>());
        let pod = PodInfo::new(Arc::new(real_pod(&new)));
        let outcome = decide(&plugins(), &pod, &state.cluster(), 0, |_| 0);
        if outcome.chosen.is_some() {
            continue;
        }
        let Ok(candidate) = preempt(&plugins().filters, &pod, &state.cluster(), &outcome) else { continue };
        let target = nodes.iter().position(|node| node.name == candidate.node).unwrap();
        let is_victim = |pod: &ModelPod| candidate.victims.iter().any(|victim| victim.key.name == pod.name);
        let (victims, others) = std::mem::take(&mut nodes[target].pods).into_iter().partition(is_victim);
        nodes[target].pods = others;
        let victims: Vec<ModelPod> = victims;
        assert!(!victims.is_empty() && is_feasible(&nodes, &nodes[target], &new), "seed {seed}");
        for victim in victims {
            assert!(victim.priority < new.priority, "seed {seed}: {victim:?}");
            nodes[target].pods.push(victim);
            assert!(!is_feasible(&nodes, &nodes[target], &new), "seed {seed}: {:?}", nodes[target].pods);
            nodes[target].pods.pop();
        }
    }
}
