//! `ingressController: {}`: creates the objects of the ingress controller. Counterpart: the manifest of ingress-nginx.

use labkit_client::{Client, Error};
use labkit_network::ingress::{ANY_CLASS_ANNOTATION, CLASS, CONTROLLER, NAME, NAMESPACE};
use serde_json::{Value, json};

use crate::add_on;
use crate::spec::ClusterSpec;

const RBAC: &str = "rbac.authorization.k8s.io";

/// Creates the objects, and waits until the controller is ready.
pub(crate) async fn install(client: &Client, spec: &ClusterSpec) -> Result<(), Error> {
    add_on::create(client, manifests(spec, spec.exposed_service_type())).await?;
    add_on::wait_for_endpoint(client, NAMESPACE, NAME).await;
    Ok(())
}

pub(crate) fn manifests(spec: &ClusterSpec, service_type: &str) -> Vec<Value> {
    let labels = json!({"app.kubernetes.io/name": NAMESPACE, "app.kubernetes.io/component": "controller"});
    let own = json!({"name": NAME, "namespace": NAMESPACE, "labels": labels});
    let read = ["list", "watch"];
    let mut ports = vec![json!({"name": "http", "containerPort": 80, "hostPort": 80})];
    let mut class_annotations = json!({"ingressclass.kubernetes.io/is-default-class": "true"});
    if spec.ingress_controller.as_ref().is_some_and(|controller| controller.any_class) {
        class_annotations[ANY_CLASS_ANNOTATION] = "true".into();
    }
    // Without a load balancer, the address of an Ingress is that of the node.
    if !spec.has_load_balancers() {
        ports.push(json!({"name": "https", "containerPort": 443, "hostPort": 443}));
    }
    let container = json!({
        "name": "controller", "image": "labkit/ingress-controller",
        "env": [{"name": "HOST_IP", "valueFrom": {"fieldRef": {"fieldPath": "status.hostIP"}}}],
        "ports": ports,
        "readinessProbe": {"httpGet": {"path": "/healthz", "port": 10254}},
    });
    vec![
        json!({"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": NAMESPACE}}),
        json!({"apiVersion": "v1", "kind": "ServiceAccount", "metadata": own}),
        json!({
            "apiVersion": format!("{RBAC}/v1"), "kind": "ClusterRole", "metadata": {"name": NAME},
            "rules": [
                {"apiGroups": [""], "resources": ["secrets", "services"], "verbs": read},
                {"apiGroups": [""], "resources": ["events"], "verbs": ["create", "patch"]},
                {"apiGroups": ["discovery.k8s.io"], "resources": ["endpointslices"], "verbs": read},
                {"apiGroups": ["networking.k8s.io"], "resources": ["ingresses", "ingressclasses"], "verbs": read},
                {"apiGroups": ["networking.k8s.io"], "resources": ["ingresses/status"], "verbs": ["patch"]},
            ],
        }),
        json!({
            "apiVersion": format!("{RBAC}/v1"), "kind": "ClusterRoleBinding", "metadata": {"name": NAME},
            "roleRef": {"apiGroup": RBAC, "kind": "ClusterRole", "name": NAME},
            "subjects": [{"kind": "ServiceAccount", "name": NAME, "namespace": NAMESPACE}],
        }),
        json!({
            "apiVersion": "networking.k8s.io/v1", "kind": "IngressClass", "spec": {"controller": CONTROLLER},
            "metadata": {"name": CLASS, "annotations": class_annotations},
        }),
        json!({
            "apiVersion": "v1", "kind": "Service", "metadata": own,
            "spec": {
                "type": service_type, "selector": labels,
                "ports": [{"name": "http", "port": 80}, {"name": "https", "port": 443}],
            },
        }),
        json!({
            "apiVersion": "apps/v1", "kind": "Deployment", "metadata": own,
            "spec": {
                "selector": {"matchLabels": labels}, "strategy": {"type": "Recreate"},
                "template": {
                    "metadata": {"labels": labels}, "spec": {"containers": [container], "serviceAccountName": NAME},
                },
            },
        }),
    ]
}
