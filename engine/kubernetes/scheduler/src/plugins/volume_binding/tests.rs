use std::sync::Arc;

use labkit_api::ObjectKey;
use serde_json::{Value, json};

use super::{VolumeBinding, plan};
use crate::cache::PodInfo;
use crate::framework::FilterPlugin;
use crate::testing::{State, node, node_info, pod};

/// Returns the nodes `n1` and `n2`, the class `local` without a provisioner and the class `disk` with one.
fn cluster() -> State {
    let mut state = State::of(["n1", "n2"].map(|name| node_info(node(name, json!({})), &[])));
    for (name, provisioner) in [("local", "kubernetes.io/no-provisioner"), ("disk", "example.com/disk")] {
        let class = json!({"metadata": {"name": name}, "provisioner": provisioner,
            "volumeBindingMode": "WaitForFirstConsumer"});
        let class = Arc::new(serde_json::from_value(class).unwrap());
        state.objects.storage_classes.insert(ObjectKey::new("", name), class);
    }
    state
}

fn add_claim(state: &mut State, name: &str, size: &str, class: &str, more: Value) {
    let mut claim = json!({"metadata": {"name": name, "namespace": "default", "uid": name},
        "spec": {"storageClassName": class, "accessModes": ["ReadWriteOnce"],
            "resources": {"requests": {"storage": size}}}});
    labkit_api::patch::merge_patch(&mut claim, &more);
    let claim = Arc::new(serde_json::from_value(claim).unwrap());
    state.objects.persistent_volume_claims.insert(ObjectKey::new("default", name), claim);
}

/// Adds a volume of the class `local` on this node.
fn add_volume(state: &mut State, name: &str, size: &str, node: &str) {
    let on_node = json!({"key": "kubernetes.io/hostname", "operator": "In", "values": [node]});
    let volume = json!({"metadata": {"name": name}, "status": {"phase": "Available"},
        "spec": {"storageClassName": "local", "accessModes": ["ReadWriteOnce"], "capacity": {"storage": size},
            "nodeAffinity": {"required": {"nodeSelectorTerms": [{"matchExpressions": [on_node]}]}}}});
    let volume = Arc::new(serde_json::from_value(volume).unwrap());
    state.objects.persistent_volumes.insert(ObjectKey::new("", name), volume);
}

fn using(claims: &[&str]) -> PodInfo {
    let volumes: Vec<Value> = claims
        .iter()
        .map(|claim| json!({"name": claim, "persistentVolumeClaim": {"claimName": claim}}))
        .collect();
    PodInfo::new(Arc::new(pod("new", json!({"containers": [], "volumes": volumes}))))
}

#[track_caller]
fn check(state: &State, claims: &[&str], expected: [Result<&str, &str>; 2]) {
    let own = |verdict: Result<&str, &str>| verdict.map(str::to_owned).map_err(str::to_owned);
    assert_eq!(state.filter(&VolumeBinding, &using(claims)), expected.map(own));
}

const NO_VOLUME: &str = "node(s) didn't find available persistent volumes to bind";

#[test]
fn a_local_volume_decides_the_node() {
    let mut state = cluster();
    add_claim(&mut state, "data", "1Gi", "local", json!({}));
    check(&state, &["data"], [Err(NO_VOLUME), Err(NO_VOLUME)]);
    add_volume(&mut state, "v2", "1Gi", "n2");
    check(&state, &["data"], [Err(NO_VOLUME), Ok("n2")]);
    let bound = json!({"metadata": {"annotations": {"pv.kubernetes.io/bind-completed": "yes"}},
        "spec": {"volumeName": "v2"}});
    add_claim(&mut state, "data", "1Gi", "local", bound);
    check(&state, &["data"], [Err("node(s) didn't match PersistentVolume's node affinity"), Ok("n2")]);
}

#[test]
fn two_claims_need_two_volumes() {
    let mut state = cluster();
    add_claim(&mut state, "large", "2Gi", "local", json!({}));
    add_claim(&mut state, "small", "1Gi", "local", json!({}));
    add_volume(&mut state, "v1", "2Gi", "n1");
    add_volume(&mut state, "v2a", "2Gi", "n2");
    add_volume(&mut state, "v2b", "3Gi", "n2");
    check(&state, &["large", "small"], [Err(NO_VOLUME), Ok("n2")]);
}

#[test]
fn a_provisioner_creates_volumes_for_any_node_until_one_is_selected() {
    let mut state = cluster();
    add_claim(&mut state, "data", "1Gi", "disk", json!({}));
    check(&state, &["data"], [Ok("n1"), Ok("n2")]);
    let plan = plan(&using(&["data"]), &state.nodes[0], &state.objects).unwrap();
    plan.assume("n1", &mut state.objects);
    check(&state, &["data"], [Ok("n1"), Err(NO_VOLUME)]);
}

#[test]
fn an_assumed_volume_is_taken() {
    let mut state = cluster();
    add_claim(&mut state, "a", "1Gi", "local", json!({}));
    add_claim(&mut state, "b", "1Gi", "local", json!({}));
    add_volume(&mut state, "v1", "1Gi", "n1");
    let plan = plan(&using(&["a"]), &state.nodes[0], &state.objects).unwrap();
    plan.assume("n1", &mut state.objects);
    check(&state, &["b"], [Err(NO_VOLUME), Err(NO_VOLUME)]);
    check(&state, &["a"], [Ok("n1"), Err(NO_VOLUME)]);
}

#[test]
fn some_claims_keep_a_pod_off_all_nodes() {
    let mut state = cluster();
    add_claim(&mut state, "immediate", "1Gi", "", json!({}));
    add_claim(
        &mut state,
        "lost",
        "1Gi",
        "",
        json!({"status": {"phase": "Lost"}, "spec": {"volumeName": "v"}}),
    );
    let reason = |claim| {
        let pod = using(&[claim]);
        VolumeBinding.prepare(&pod, &state.cluster()).err().unwrap().reasons[0].to_string()
    };
    assert_eq!(reason("immediate"), "pod has unbound immediate PersistentVolumeClaims");
    assert_eq!(reason("missing"), "persistentvolumeclaim \"missing\" not found");
    let lost = "persistentvolumeclaim \"lost\" bound to non-existent persistentvolume \"v\"";
    assert_eq!(reason("lost"), lost);
}
