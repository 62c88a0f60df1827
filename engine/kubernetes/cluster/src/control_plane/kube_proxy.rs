//! The DaemonSet of kube-proxy, whose containers take over the processes of the nodes. Counterpart: kubeadm's add-on
//! `kube-proxy`.

use labkit_client::{Client, Error};
use labkit_gaps::Gap;
use labkit_node::Version;
use serde_json::{Value, json};

use super::launch::Launch;
use super::manifests::{self, NAMESPACE};
use crate::add_on;
use crate::layout::SystemComponent;
use crate::spec::{Flags, NetworkSpec};

const NAME: &str = "kube-proxy";
const LOCK: &str = "/run/xtables.lock";
pub(super) const CONFIG: &str = "/var/lib/kube-proxy/config.conf";

/// Takes the mode from the file of `--config`, unless `--proxy-mode` sets it. Returns lines for the log.
pub(super) fn read_config(launch: &Launch, flags: &mut Flags) -> Result<Vec<String>, String> {
    let Some(path) = launch.flag("config") else { return Ok(Vec::new()) };
    let failed = |why: String| format!("failed complete: {why}");
    let config: Value = serde_yaml::from_str(&launch.read(path).map_err(failed)?)
        .map_err(|error| failed(format!("yaml: {error}")))?;
    if let Some(mode) = config["mode"].as_str().filter(|mode| !mode.is_empty()) {
        flags.entry("proxy-mode".to_owned()).or_insert_with(|| mode.to_owned());
    }
    let fields = config.as_object().into_iter().flat_map(|fields| fields.keys());
    let unused = fields.filter(|name| !["apiVersion", "kind", "mode"].contains(&name.as_str()));
    Ok(unused.map(|name| Gap::ignored_field(name, path).message()).collect())
}

pub(crate) async fn install(client: &Client, network: &NetworkSpec, version: Version) -> Result<(), Error> {
    let command = [NAME, &format!("--config={CONFIG}"), "--hostname-override=$(NODE_NAME)"];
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
                        "name": NAME, "image": manifests::image(SystemComponent::KubeProxy, version),
                        "command": command, "env": [node_name],
                        "securityContext": {"privileged": true},
                        "volumeMounts": [
                            {"name": NAME, "mountPath": labkit_shell::parent(CONFIG)},
                            {"name": "xtables-lock", "mountPath": LOCK},
                        ],
                    }],
                    "volumes": [
                        {"name": NAME, "configMap": {"name": NAME}},
                        {"name": "xtables-lock", "hostPath": {"path": LOCK, "type": "FileOrCreate"}},
                    ],
                    "hostNetwork": true, "priorityClassName": "system-node-critical",
                    "serviceAccountName": NAME, "tolerations": [{"operator": "Exists"}],
                },
            },
        },
    });
    let account = json!({"apiVersion": "v1", "kind": "ServiceAccount", "metadata": {"name": NAME, "namespace": NAMESPACE}});
    let mode = Some(network.proxy_mode.as_str()).filter(|mode| *mode != NetworkSpec::default().proxy_mode);
    let text = format!(
        "apiVersion: kubeproxy.config.k8s.io/v1alpha1\nkind: KubeProxyConfiguration\nmode: {:?}\n\
         # labkit: a real cluster has more settings here, and the address of the API server in kubeconfig.conf.\n",
        mode.unwrap_or_default()
    );
    let config = json!({
        "apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": NAME, "namespace": NAMESPACE},
        "data": {"config.conf": text},
    });
    add_on::create(client, vec![account, config, daemon_set]).await
}
