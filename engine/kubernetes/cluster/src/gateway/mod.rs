//! `gatewayController: {}`: creates the definitions of the Gateway API, and the objects of its controller. Counterpart: the
//! manifest of NGINX Gateway Fabric.

use std::time::Duration;

use labkit_api::Object;
use labkit_client::{Client, Error};
use labkit_network::gateway::{CLASS, CONTROLLER, GROUP, NAME};
use serde::Deserialize;
use serde_json::{Value, json};

use crate::add_on;
use crate::spec::ClusterSpec;

/// labkit's CustomResourceDefinitions of the Gateway API, as YAML.
pub const DEFINITIONS: &str = include_str!("definitions.yaml");
const RBAC: &str = "rbac.authorization.k8s.io";
const POLL: Duration = Duration::from_millis(200);

/// Creates the objects, and waits until the controller has accepted its class.
pub(crate) async fn install(client: &Client, spec: &ClusterSpec) -> Result<(), Error> {
    let parse = |document| Value::deserialize(document).expect("the definitions are valid");
    add_on::create(client, serde_yaml::Deserializer::from_str(DEFINITIONS).map(parse).collect()).await?;
    // The class is created last, and the API server serves its kind only after a moment.
    while let Err(error) = add_on::create(client, manifests(spec.exposed_service_type())).await {
        if !error.is_not_found() {
            return Err(error);
        }
        tokio::time::sleep(POLL).await;
    }
    let classes = add_on::resource(&Object::from_value(class()).expect("the manifests are constants"));
    while client.get(&classes, "", CLASS).await?.to_value()["status"]["conditions"][0]["status"] != "True" {
        tokio::time::sleep(POLL).await;
    }
    Ok(())
}

/// `service_type` is that of the Gateways' Services.
pub(crate) fn manifests(service_type: &str) -> Vec<Value> {
    let labels = json!({"app.kubernetes.io/name": NAME});
    let own = json!({"name": NAME, "namespace": NAME, "labels": labels});
    let read = ["list", "watch"];
    let manage = ["list", "watch", "create", "patch", "delete"];
    let container = json!({
        "name": NAME, "image": "labkit/gateway-controller", "env": [{"name": "SERVICE_TYPE", "value": service_type}],
    });
    vec![
        json!({"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": NAME}}),
        json!({"apiVersion": "v1", "kind": "ServiceAccount", "metadata": own}),
        json!({
            "apiVersion": format!("{RBAC}/v1"), "kind": "ClusterRole", "metadata": {"name": NAME},
            "rules": [
                {"apiGroups": [""], "resources": ["namespaces", "secrets"], "verbs": read},
                {"apiGroups": [""], "resources": ["configmaps", "serviceaccounts", "services"], "verbs": manage},
                {"apiGroups": [""], "resources": ["events"], "verbs": ["create", "patch"]},
                {"apiGroups": ["apps"], "resources": ["deployments"], "verbs": manage},
                {"apiGroups": [RBAC], "resources": ["roles", "rolebindings"], "verbs": manage},
                {"apiGroups": ["discovery.k8s.io"], "resources": ["endpointslices"], "verbs": read},
                {
                    "apiGroups": [GROUP], "verbs": read,
                    "resources": ["gatewayclasses", "gateways", "httproutes", "referencegrants"],
                },
                {
                    "apiGroups": [GROUP], "verbs": ["patch"],
                    "resources": ["gatewayclasses/status", "gateways/status", "httproutes/status"],
                },
            ],
        }),
        json!({
            "apiVersion": format!("{RBAC}/v1"), "kind": "ClusterRoleBinding", "metadata": {"name": NAME},
            "roleRef": {"apiGroup": RBAC, "kind": "ClusterRole", "name": NAME},
            "subjects": [{"kind": "ServiceAccount", "name": NAME, "namespace": NAME}],
        }),
        json!({
            "apiVersion": "apps/v1", "kind": "Deployment", "metadata": own,
            "spec": {
                "selector": {"matchLabels": labels},
                "template": {
                    "metadata": {"labels": labels}, "spec": {"containers": [container], "serviceAccountName": NAME},
                },
            },
        }),
        class(),
    ]
}

fn class() -> Value {
    json!({
        "apiVersion": format!("{GROUP}/v1"), "kind": "GatewayClass", "metadata": {"name": CLASS},
        "spec": {"controllerName": CONTROLLER},
    })
}
