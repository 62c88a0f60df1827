//! The DaemonSet of kube-proxy, whose containers take over the processes of the nodes. Counterpart: kubeadm's add-on
//! `kube-proxy`.

use labkit_client::{Client, Error};
use serde_json::json;

use super::manifests::{self, NAMESPACE};
use crate::add_on;
use crate::layout::SystemComponent;
use crate::spec::NetworkSpec;

const NAME: &str = "kube-proxy";

pub(crate) async fn install(client: &Client, network: &NetworkSpec) -> Result<(), Error> {
    let mut command = vec![NAME.to_owned(), "--hostname-override=$(NODE_NAME)".to_owned()];
    if network.proxy_mode != NetworkSpec::default().proxy_mode {
        command.push(format!("--proxy-mode={}", network.proxy_mode));
    }
    let labels = json!({"k8s-app": NAME});
    let node_name = json!({"name": "NODE_NAME", "valueFrom": {"fieldRef": {"fieldPath": "spec.nodeName"}}});
    let daemon_set = json!({
        "apiVersion": "apps/v1", "kind": "DaemonSet",
        "metadata": {"name": NAME, "namespace": NAMESPACE, "labels": labels},
        "spec": {
            "selector": {"matchLabels": labels}, "updateStrategy": {"type": "RollingUpdate"},
            "template": {
                "metadata": {"labels": labels},
                "spec": {
                    "containers": [{
                        "name": NAME, "image": manifests::image(SystemComponent::KubeProxy),
                        "command": command, "env": [node_name],
                    }],
                    "hostNetwork": true, "priorityClassName": "system-node-critical",
                    "serviceAccountName": NAME, "tolerations": [{"operator": "Exists"}],
                },
            },
        },
    });
    let account = json!({"apiVersion": "v1", "kind": "ServiceAccount", "metadata": {"name": NAME, "namespace": NAMESPACE}});
    let note = "# labkit: kube-proxy does not read this file. Its mode is a flag in its DaemonSet.\n";
    let config = json!({
        "apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": NAME, "namespace": NAMESPACE},
        "data": {"config.conf": note},
    });
    add_on::create(client, vec![account, daemon_set, config]).await
}
