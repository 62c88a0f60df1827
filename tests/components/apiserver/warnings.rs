//! Warnings for new objects, by kind.

use labkit_api::Object;
use serde_json::{Value, json};

use labkit_kinds::groups::KINDS;

#[track_caller]
fn check(kind: &str, object: Value, expected: &[&str]) {
    let kind = KINDS.iter().find(|known| known.kind == kind).unwrap();
    let object = Object::from_value(object).unwrap();
    assert_eq!(kind.strategy.warnings(&object), expected);
}

#[test]
fn deprecated_fields_cause_warnings() {
    check(
        "PersistentVolumeClaim",
        json!({"metadata": {"annotations": {"volume.beta.kubernetes.io/storage-class": "slow"}}, "spec": {"resources": {"requests": {"storage": "100m"}}}}),
        &[
            "metadata.annotations[volume.beta.kubernetes.io/storage-class]: deprecated since v1.8; use \"storageClassName\" attribute instead",
            "spec.resources.requests[storage]: fractional byte value \"100m\" is invalid, must be an integer",
        ],
    );
    check(
        "PersistentVolume",
        json!({"spec": {"rbd": {}}}),
        &["spec.rbd: deprecated in v1.28, non-functional in v1.31+"],
    );
    let old = json!([{"key": "failure-domain.beta.kubernetes.io/zone", "values": ["a"]}]);
    check(
        "StorageClass",
        json!({"allowedTopologies": [{"matchLabelExpressions": old}]}),
        &[
            "allowedTopologies[0].matchLabelExpressions[0].key: deprecated since v1.17; use \"topology.kubernetes.io/zone\" instead",
        ],
    );
    check("Service", json!({"spec": {"type": "ClusterIP"}}), &[]);
}

#[test]
fn settings_that_the_simulation_ignores_cause_warnings() {
    let annotations = json!({
        "nginx.ingress.kubernetes.io/rewrite-target": "/", "nginx.ingress.kubernetes.io/limit-rps": "5", "team": "shop",
    });
    check(
        "Ingress",
        json!({"metadata": {"annotations": annotations}, "spec": {"tls": [{"secretName": "shop"}]}}),
        &["labkit: the built-in ingress controller ignores nginx.ingress.kubernetes.io/limit-rps"],
    );
    check(
        "PersistentVolume",
        json!({"metadata": {"annotations": {"pv.beta.kubernetes.io/gid": "1234"}}, "spec": {}}),
        &[
            "labkit: the annotation pv.beta.kubernetes.io/gid has no effect. Set supplementalGroups in the pod instead.",
        ],
    );
}
