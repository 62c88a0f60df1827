//! `network: {}`: creates the objects of CoreDNS, and waits until it answers. Counterpart: kubeadm's add-on `coredns`.

use labkit_client::{Client, Error};
use labkit_network::dns::{COREDNS_VERSION, KUBEADM_COREFILE};
use serde_json::{Value, json};

use crate::add_on;

const NAMESPACE: &str = "kube-system";
const NAME: &str = "coredns";
/// Name of the DNS service. It dates from kube-dns, which CoreDNS replaced.
const SERVICE: &str = "kube-dns";
const RBAC: &str = "rbac.authorization.k8s.io/v1";

pub(crate) async fn install(client: &Client) -> Result<(), Error> {
    add_on::create(client, manifests()).await?;
    add_on::wait_for_endpoint(client, NAMESPACE, SERVICE).await;
    Ok(())
}

fn manifests() -> Vec<Value> {
    let own = |name: &str| json!({"name": name, "namespace": NAMESPACE, "labels": {"k8s-app": SERVICE}});
    // `kubectl cluster-info` lists the Services that have these labels.
    let mut service = own(SERVICE);
    service["labels"]["kubernetes.io/cluster-service"] = json!("true");
    service["labels"]["kubernetes.io/name"] = json!("CoreDNS");
    let system = format!("system:{NAME}");
    let read = ["list", "watch"];
    let port = |name: &str, protocol: &str, port: u16| json!({"name": name, "port": port, "protocol": protocol, "targetPort": port});
    vec![
        json!({"apiVersion": "v1", "kind": "ServiceAccount", "metadata": {"name": NAME, "namespace": NAMESPACE}}),
        json!({
            "apiVersion": RBAC, "kind": "ClusterRole", "metadata": {"name": system},
            "rules": [
                {"apiGroups": [""], "resources": ["endpoints", "services", "pods", "namespaces"], "verbs": read},
                {"apiGroups": ["discovery.k8s.io"], "resources": ["endpointslices"], "verbs": read},
            ],
        }),
        json!({
            "apiVersion": RBAC, "kind": "ClusterRoleBinding", "metadata": {"name": system},
            "roleRef": {"apiGroup": "rbac.authorization.k8s.io", "kind": "ClusterRole", "name": system},
            "subjects": [{"kind": "ServiceAccount", "name": NAME, "namespace": NAMESPACE}],
        }),
        json!({
            "apiVersion": "v1", "kind": "Service", "metadata": service,
            "spec": {
                "clusterIP": "10.96.0.10", "selector": {"k8s-app": SERVICE},
                "ports": [port("dns", "UDP", 53), port("dns-tcp", "TCP", 53)],
            },
        }),
        json!({
            "apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": NAME, "namespace": NAMESPACE},
            "data": {"Corefile": KUBEADM_COREFILE},
        }),
        deployment(own(NAME)),
    ]
}

fn deployment(metadata: Value) -> Value {
    let labels = json!({"k8s-app": SERVICE});
    let port = |name: &str, protocol: &str| json!({"name": name, "containerPort": 53, "protocol": protocol});
    let container = json!({
        "name": NAME, "image": image(),
        "args": ["-conf", "/etc/coredns/Corefile"],
        "volumeMounts": [{"name": "config-volume", "mountPath": "/etc/coredns", "readOnly": true}],
        "ports": [port("dns", "UDP"), port("dns-tcp", "TCP")],
        "resources": {"limits": {"memory": "170Mi"}, "requests": {"cpu": "100m", "memory": "70Mi"}},
        "livenessProbe": {"httpGet": {"path": "/health", "port": 8080}, "initialDelaySeconds": 60},
        "readinessProbe": {"httpGet": {"path": "/ready", "port": 8181}},
    });
    let corefile = json!({"name": NAME, "items": [{"key": "Corefile", "path": "Corefile"}]});
    json!({
        "apiVersion": "apps/v1", "kind": "Deployment", "metadata": metadata,
        "spec": {
            "replicas": 2, "selector": {"matchLabels": labels}, "strategy": {"rollingUpdate": {"maxUnavailable": 1}},
            "template": {
                "metadata": {"labels": labels},
                "spec": {
                    "containers": [container], "priorityClassName": "system-cluster-critical",
                    "serviceAccountName": NAME, "dnsPolicy": "Default",
                    "volumes": [{"name": "config-volume", "configMap": corefile}],
                },
            },
        },
    })
}

pub(crate) fn image() -> String {
    format!("registry.k8s.io/coredns/coredns:v{COREDNS_VERSION}")
}
