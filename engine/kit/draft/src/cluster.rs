//! Chooses the `cluster` of `lab.yaml`. The author demonstrates on a cluster with all optional parts, and the drafted
//! lab gets only those that the work has used. Homework gets a cluster like the local ones that students test it on.

use std::collections::BTreeSet;

use labkit_api::json::Json;
use labkit_api::patch::merge_patch;
use labkit_cluster::node::{Catalogue, ImageName};
use labkit_objects::kinds::{Claim, Service, StatefulSet};
use labkit_objects::{OrEmpty, containers_in, node_affinity};
use serde_json::{Value, json};

use crate::objects::{Object, Origin};

/// The label and the taint of a control plane node.
const CONTROL_PLANE_ROLE: &str = "node-role.kubernetes.io/control-plane";

/// The storage class of the preset `local`.
const DEFAULT_CLASS: &str = "standard";

/// An optional part of a cluster.
struct Part {
    /// The kinds of objects that do not work without it.
    needed_by: &'static [&'static str],
    /// A merge patch for the `cluster` of a lab.
    patch: Value,
}

/// Returns the optional parts. Their order matters, because a later preset includes the earlier one.
fn parts() -> [Part; 4] {
    [
        Part {
            needed_by: &["Service", "NetworkPolicy", "Gateway", "HTTPRoute", "HorizontalPodAutoscaler"],
            patch: json!({"preset": "standard"}),
        },
        Part {
            needed_by: &[
                "Ingress",
                "PersistentVolumeClaim",
                "StatefulSet",
                "StorageClass",
                "Role",
                "RoleBinding",
                "ClusterRole",
                "ClusterRoleBinding",
            ],
            patch: json!({"preset": "local"}),
        },
        Part { needed_by: &["Gateway", "HTTPRoute"], patch: json!({"gatewayController": {}}) },
        Part { needed_by: &["HorizontalPodAutoscaler"], patch: json!({"metricsServer": {}}) },
    ]
}

fn load_balancers() -> Value {
    json!({"network": {"loadBalancers": true}})
}

/// The `cluster` of the lab in which the author works. An image that labkit does not know runs as a stand-in.
pub fn for_demonstration(chosen: Option<&Value>) -> Value {
    let mut cluster = chosen.map_or_else(load_balancers, as_mapping);
    if chosen.is_none() {
        for part in parts() {
            merge_patch(&mut cluster, &part.patch);
        }
    }
    merge_patch(&mut cluster, &json!({"unknownImages": "standIn"}));
    cluster
}

pub(crate) fn with_workers(cluster: &Value, count: usize) -> Value {
    let mut cluster = as_mapping(cluster);
    cluster["nodes"] = json!({"count": count});
    cluster
}

/// Expands the short form of a cluster, which is the name of a preset.
fn as_mapping(cluster: &Value) -> Value {
    if cluster.is_string() { json!({"preset": cluster}) } else { cluster.clone() }
}

/// The preset `local` includes load balancers and stand-ins for unknown images.
fn has_local_preset(cluster: &Value) -> bool {
    cluster.get("preset").is_some_and(|preset| preset == "local")
}

/// Who writes the objects of a lab.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Usage {
    /// Students work in the lab's cluster.
    Lab,
    /// Students submit manifests.
    Homework,
}

/// The `cluster` of the lab. `chosen` is the author's own, and `objects` has those at the end of each task.
pub(crate) fn for_lab(chosen: Option<&Value>, objects: &[Object], usage: Usage) -> Value {
    let mut cluster = chosen.map_or_else(|| smallest(objects, usage), as_mapping);
    let chooses_images =
        objects.iter().any(|object| object.origin == Origin::Created && object.pod_spec().is_some());
    let present: BTreeSet<String> =
        objects.iter().flat_map(|object| unknown_images(&object.manifest)).collect();
    if (chooses_images || !present.is_empty())
        && !has_local_preset(&cluster)
        && cluster.get("unknownImages").is_none()
    {
        cluster["unknownImages"] = json!("standIn");
    }
    // An unknown image that the solution replaces is the mistake to repair.
    for object in objects {
        let Origin::Changed(before) = &object.origin else { continue };
        for image in unknown_images(before).difference(&present) {
            cluster["images"][image] = json!({"pull": {"fails": "notFound"}});
        }
    }
    match cluster.entries()[..] {
        [("preset", preset)] => preset.clone(),
        _ => cluster,
    }
}

/// Returns the smallest cluster in which the objects work.
fn smallest(objects: &[Object], usage: Usage) -> Value {
    let mut cluster = json!({"preset": "basic"});
    for part in parts() {
        if objects.iter().any(|object| part.needed_by.contains(&object.kind.as_str())) {
            merge_patch(&mut cluster, &part.patch);
        }
    }
    if usage == Usage::Homework {
        cluster["preset"] = json!("local");
        // Students load their own images into their clusters, and then often forbid pulling them.
        if objects.iter().any(|object| !unknown_images(&object.manifest).is_empty()) {
            cluster["unknownImages"] = json!("loaded");
        }
        // The class depends on each student's own cluster, so the instructor decides whether it matters.
        if objects.iter().any(|object| object.kind == "Ingress") {
            cluster["ingressController"] = json!({"anyClass": true});
        }
    }
    let mut services = objects.iter().filter_map(|object| object.stored.typed::<Service>());
    if !has_local_preset(&cluster) && services.any(|service| service.has_type("LoadBalancer")) {
        merge_patch(&mut cluster, &load_balancers());
    }
    if objects.iter().any(needs_control_plane_node) {
        merge_patch(&mut cluster, &json!({"controlPlane": {}}));
    }
    cluster
}

fn needs_control_plane_node(object: &Object) -> bool {
    let Some(spec) = object.pod_spec() else { return false };
    let mut keys: Vec<&String> = node_affinity(spec)
        .iter()
        .flat_map(|term| term.match_expressions.iter().flatten())
        .map(|expression| &expression.key)
        .collect();
    keys.extend(spec.node_selector.iter().flat_map(|labels| labels.keys()));
    keys.extend(spec.tolerations.iter().flatten().filter_map(|toleration| toleration.key.as_ref()));
    keys.iter().any(|key| *key == CONTROL_PLANE_ROLE)
}

/// The classes that the solution expects its cluster to have. One that brings its own volumes or classes needs none.
pub(crate) fn missing_storage_classes(objects: &[Object]) -> Vec<Value> {
    if objects.iter().any(|object| matches!(object.kind.as_str(), "PersistentVolume" | "StorageClass")) {
        return Vec::new();
    }
    let mut claims = Vec::new();
    for object in objects {
        if let Some(claim) = object.stored.typed::<Claim>() {
            claims.push(&claim.resource);
        } else if let Some(stateful_set) = object.stored.typed::<StatefulSet>() {
            claims.extend(stateful_set.spec().volume_claim_templates.or_empty());
        }
    }
    let mut names: BTreeSet<String> =
        claims.into_iter().filter_map(|claim| claim.spec.as_ref()?.storage_class_name.clone()).collect();
    names.retain(|name| !name.is_empty() && name != DEFAULT_CLASS);
    names.iter().map(|name| storage_class(name)).collect()
}

fn storage_class(name: &str) -> Value {
    json!({
        "apiVersion": "storage.k8s.io/v1",
        "kind": "StorageClass",
        "metadata": {"name": name},
        "provisioner": "kubernetes.io/host-path",
    })
}

/// The images in a manifest that are not in labkit's catalogue.
pub(crate) fn unknown_images(manifest: &Value) -> BTreeSet<String> {
    let object = labkit_objects::Object::of_json(manifest.clone());
    let Some(spec) = object.pod_spec() else { return BTreeSet::new() };
    let catalogue = Catalogue::builtin();
    let is_unknown =
        |image: &String| ImageName::parse(image).is_ok_and(|name| catalogue.find(&name).is_unknown);
    containers_in(spec).filter_map(|(container, _)| container.image.clone()).filter(is_unknown).collect()
}

/// The image without its tag.
pub(crate) fn repository(image: &str) -> &str {
    // A colon before the last slash belongs to the port of the registry.
    let start = image.rfind('/').unwrap_or(0);
    match image[start..].find([':', '@']) {
        Some(end) => &image[..start + end],
        None => image,
    }
}
