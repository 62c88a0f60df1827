//! Creates the objects of add-ons after the cluster has started, as `kubectl apply -f` does.

use k8s_openapi::api::discovery::v1::EndpointSlice;
use labkit_api::{Object, Resource, Scope};
use labkit_client::{Client, Error, Informer, ListParams};
use serde_json::{Value, json};

use crate::spec::ClusterSpec;

/// Returns the storage classes whose volumes the controller manager creates.
pub(crate) fn storage_classes(spec: &ClusterSpec) -> Vec<Value> {
    let mut classes = vec![json!({
        "apiVersion": "storage.k8s.io/v1",
        "kind": "StorageClass",
        "metadata": {"name": "standard", "annotations": {"storageclass.kubernetes.io/is-default-class": "true"}},
        "provisioner": "kubernetes.io/host-path",
        "allowVolumeExpansion": true,
    })];
    // A lab gets the class of the exam's clusters by declaring a version. In other labs, it would change what students find.
    if spec.has_packages() {
        classes.push(json!({
            "apiVersion": "storage.k8s.io/v1", "kind": "StorageClass", "metadata": {"name": "local-path"},
            "provisioner": "rancher.io/local-path", "volumeBindingMode": "WaitForFirstConsumer",
        }));
    }
    classes
}

/// Creates the objects that do not exist yet.
pub(crate) async fn create(client: &Client, manifests: Vec<Value>) -> Result<(), Error> {
    for manifest in manifests {
        let object = Object::from_value(manifest).expect("the manifests are constants");
        match client.create(&resource(&object), &object).await {
            Err(error) if !error.is_already_exists() => return Err(error),
            _ => {}
        }
    }
    Ok(())
}

pub(crate) fn resource(object: &Object) -> Resource {
    let gvk = object.gvk();
    let scope = if object.metadata.namespace.is_empty() { Scope::Cluster } else { Scope::Namespaced };
    let ending = if gvk.kind.ends_with('s') { "es" } else { "s" };
    Resource { plural: gvk.kind.to_lowercase() + ending, gvk, scope }
}

/// Waits until a service has a ready endpoint.
pub(crate) async fn wait_for_endpoint(client: &Client, namespace: &str, service: &str) {
    let slices = Informer::<EndpointSlice>::start(client, ListParams::default());
    let mut changes = slices.subscribe();
    while !slices.store().list_in(namespace).iter().any(|slice| is_ready(slice, service)) {
        changes.recv().await.expect("the informer lives as long as its handle");
    }
}

fn is_ready(slice: &EndpointSlice, service: &str) -> bool {
    let labels = slice.metadata.labels.iter().flatten();
    let is_own = labels.into_iter().any(|(name, value)| name.ends_with("/service-name") && value == service);
    let mut conditions = slice.endpoints.iter().flatten().filter_map(|endpoint| endpoint.conditions.as_ref());
    is_own && conditions.any(|conditions| conditions.ready == Some(true))
}
