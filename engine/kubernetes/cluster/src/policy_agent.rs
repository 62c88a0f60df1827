//! `network: {}`: starts the process on each node that enforces network policies.

use labkit_api::UserInfo;
use labkit_client::{Client, Error};
use labkit_network::run_policy_agent;
use serde_json::{Value, json};

use crate::add_on;
use crate::cluster::Cluster;
use crate::target::Target;

const NAMESPACE: &str = "kube-system";
const NAME: &str = "kube-network-policies";
const RBAC: &str = "rbac.authorization.k8s.io";

/// Creates the service account of the processes, with its rights.
pub(crate) async fn install(client: &Client) -> Result<(), Error> {
    add_on::create(client, manifests()).await
}

/// Starts the process as a part of the machine, which ends it when it loses its power.
pub(crate) fn start(cluster: &Cluster, node: &str) {
    let machine = Target::Node(node.to_owned()).component();
    let (Some(component), Some(state)) = (cluster.inner.world.find(&machine), cluster.machine(node)) else {
        return;
    };
    let groups = ["system:serviceaccounts", "system:serviceaccounts:kube-system"];
    let user = UserInfo::new(&format!("system:serviceaccount:{NAMESPACE}:{NAME}"), &groups);
    let client = cluster.client_as(&machine, user).with_user_agent(NAME);
    component.spawn(run_policy_agent(client, state.kernel().clone()));
}

fn manifests() -> Vec<Value> {
    let read = ["list", "watch"];
    vec![
        json!({"apiVersion": "v1", "kind": "ServiceAccount", "metadata": {"name": NAME, "namespace": NAMESPACE}}),
        json!({
            "apiVersion": format!("{RBAC}/v1"), "kind": "ClusterRole", "metadata": {"name": NAME},
            "rules": [
                {"apiGroups": [""], "resources": ["pods", "namespaces"], "verbs": read},
                {"apiGroups": ["networking.k8s.io"], "resources": ["networkpolicies"], "verbs": read},
            ],
        }),
        json!({
            "apiVersion": format!("{RBAC}/v1"), "kind": "ClusterRoleBinding", "metadata": {"name": NAME},
            "roleRef": {"apiGroup": RBAC, "kind": "ClusterRole", "name": NAME},
            "subjects": [{"kind": "ServiceAccount", "name": NAME, "namespace": NAMESPACE}],
        }),
    ]
}
