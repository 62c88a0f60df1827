//! A demonstration gets a cluster that has everything. Its lab gets only what the work has used.

use std::collections::{BTreeMap, BTreeSet};

use labkit_api::json::Json;
use labkit_api::patch::merge_patch;
use labkit_cluster::node::{Catalogue, ImageName};
use labkit_lint::effect::workloads::{is_behind, keeps_running, pod_of};
use labkit_lint::effect::written;
use labkit_text::{Text, text};
use serde_json::{Value, json};

/// The label and the taint of a control plane node.
const CONTROL_PLANE_ROLE: &str = "node-role.kubernetes.io/control-plane";

/// The kinds that need a part of the cluster, and that part.
fn parts() -> [(&'static [&'static str], Value); 5] {
    [
        (
            &["Service", "NetworkPolicy", "Ingress", "Gateway", "HTTPRoute", "HorizontalPodAutoscaler"],
            json!({"preset": "standard"}),
        ),
        (
            &["Role", "RoleBinding", "ClusterRole", "ClusterRoleBinding"],
            json!({"apiServer": {"flags": {"authorization-mode": "Node,RBAC"}}}),
        ),
        (&["Ingress"], json!({"ingressController": {}})),
        (&["Gateway", "HTTPRoute"], json!({"gatewayController": {}})),
        (&["HorizontalPodAutoscaler"], json!({"metricsServer": {}})),
    ]
}

fn load_balancers() -> Value {
    json!({"network": {"loadBalancers": true}})
}

fn provisioner() -> Value {
    json!({"controllerManager": {"flags": {"enable-hostpath-provisioner": "true"}}})
}

/// The `cluster` of the lab in which the author works. An image that labkit does not know runs as a stand-in.
pub fn for_demonstration(chosen: Option<&Value>) -> Value {
    let mut cluster = chosen.map(as_mapping).unwrap_or_else(|| {
        let mut cluster = load_balancers();
        merge_patch(&mut cluster, &provisioner());
        parts().iter().for_each(|(_, part)| merge_patch(&mut cluster, part));
        cluster
    });
    merge_patch(&mut cluster, &json!({"unknownImages": "standIn"}));
    cluster
}

fn as_mapping(cluster: &Value) -> Value {
    if cluster.is_string() { json!({"preset": cluster}) } else { cluster.clone() }
}

/// The cluster that a lab needs.
pub(crate) struct Needs {
    /// As in `lab.yaml`. It declares the images that labkit does not know.
    pub cluster: Value,
    /// The objects that must exist before the author's setup.
    pub add_ons: Vec<Value>,
    /// Tells the author which images were declared.
    pub note: Option<Text>,
}

/// `chosen` is the author's own cluster, and `stored` has the objects at the end of each task.
pub(crate) fn needs(chosen: Option<&Value>, stored: &[Value]) -> Needs {
    let objects = Vec::from_iter(stored.iter().filter_map(written));
    let mut cluster = chosen.map_or_else(|| smallest(&objects), as_mapping);
    let add_ons = missing_storage_classes(stored);
    if stored.iter().chain(&add_ons).any(|object| object["kind"] == "StorageClass") {
        merge_patch(&mut cluster, &provisioner());
    }
    let mut images = unknown_images(&objects);
    images.retain(|name, _| {
        cluster["images"].entries().iter().all(|(declared, _)| !declared.starts_with(name.as_str()))
    });
    let names = Vec::from_iter(images.keys().map(String::as_str)).join(", ");
    let note = (!images.is_empty()).then(|| {
        text!("labkit does not know the images {names}. In lab.yaml, they only open their ports; add what else your tasks need.")
    });
    for (name, image) in images {
        cluster["images"][name] = image;
    }
    let cluster = match cluster.entries()[..] {
        [("preset", preset)] => preset.clone(),
        _ => cluster.clone(),
    };
    Needs { cluster, add_ons, note }
}

fn smallest(objects: &[Value]) -> Value {
    let mut cluster = json!({"preset": "basic"});
    for (kinds, part) in parts() {
        if objects.iter().any(|object| kinds.contains(&object["kind"].text())) {
            merge_patch(&mut cluster, &part);
        }
    }
    if objects.iter().any(|object| object["spec"]["type"] == "LoadBalancer") {
        merge_patch(&mut cluster, &load_balancers());
    }
    if objects.iter().any(|object| object["spec"].to_string().contains(CONTROL_PLANE_ROLE)) {
        merge_patch(&mut cluster, &json!({"controlPlane": {}}));
    }
    cluster
}

/// Most clusters have a storage class that a solution relies on. One that brings its own volumes needs none.
fn missing_storage_classes(stored: &[Value]) -> Vec<Value> {
    let of_kind = |kind: &'static str| stored.iter().filter(move |object| object["kind"] == kind);
    if of_kind("PersistentVolume").chain(of_kind("StorageClass")).next().is_some() {
        return Vec::new();
    }
    let names = of_kind("PersistentVolumeClaim").map(|claim| claim["spec"]["storageClassName"].as_str());
    let mut classes = BTreeMap::new();
    for name in names.filter(|name| *name != Some("")) {
        let class = classes.entry(name.unwrap_or("standard")).or_insert_with(|| {
            json!({
                "apiVersion": "storage.k8s.io/v1", "kind": "StorageClass", "metadata": {"name": name.unwrap_or("standard")},
                "provisioner": "kubernetes.io/host-path",
            })
        });
        if name.is_none() {
            class["metadata"]["annotations"] = json!({"storageclass.kubernetes.io/is-default-class": "true"});
        }
    }
    classes.into_values().collect()
}

/// An image that only a setup has is the mistake to repair, so it stays unknown.
fn unknown_images(objects: &[Value]) -> BTreeMap<String, Value> {
    let catalogue = Catalogue::builtin();
    let mut images = BTreeMap::new();
    for (workload, pod) in objects.iter().filter_map(|object| Some((object, pod_of(object)?))) {
        for list in ["initContainers", "containers"] {
            for container in pod["spec"][list].items() {
                let image = container["image"].text();
                if !ImageName::parse(image).is_ok_and(|name| catalogue.find(&name).is_unknown) {
                    continue;
                }
                let serves = ports(container, workload, objects)
                    .into_iter()
                    .map(|port| json!({"port": port, "paths": {"*": {"code": 200}}}));
                let declaration = if keeps_running(workload) && list == "containers" {
                    json!({"serves": Vec::from_iter(serves)})
                } else {
                    json!({"exits": {"after": "2s", "code": 0}})
                };
                images.insert(repository(image).to_owned(), declaration);
            }
        }
    }
    images
}

/// The image without its tag.
pub(crate) fn repository(image: &str) -> &str {
    let start = image.rfind('/').unwrap_or_default();
    image[start..].find([':', '@']).map_or(image, |end| &image[..start + end])
}

fn ports(container: &Value, workload: &Value, objects: &[Value]) -> BTreeSet<u64> {
    let declared = container["ports"].items().iter().map(|port| &port["containerPort"]);
    let probes = ["livenessProbe", "readinessProbe", "startupProbe"].map(|probe| &container[probe]);
    let probed =
        probes.into_iter().flat_map(|probe| [&probe["httpGet"]["port"], &probe["tcpSocket"]["port"]]);
    let own = BTreeSet::from_iter(declared.chain(probed).filter_map(Value::as_u64));
    let is_alone = pod_of(workload).is_some_and(|pod| pod["spec"]["containers"].items().len() == 1);
    let services = objects
        .iter()
        .filter(|service| is_alone && service["kind"] == "Service" && is_behind(workload, service));
    let targets = services
        .flat_map(|service| service["spec"]["ports"].items())
        .filter_map(|port| port["targetPort"].as_u64());
    own.into_iter().chain(targets).collect()
}
