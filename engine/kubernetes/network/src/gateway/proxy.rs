//! The objects that run the proxy of a Gateway. They have one name, and the Gateway owns them. The proxy may read only
//! its ConfigMap.

use std::collections::BTreeSet;

use k8s_openapi::api::core::v1::ConfigMap;
use labkit_api::json::Json;
use labkit_api::{Object, ObjectKey};
use labkit_client::{Client, Informer, ListParams};
use serde_json::{Value, json};

use super::{GATEWAY, GROUP};
use crate::router::Table;
use crate::watched::{Kind, SERVICE, Watched, part};

const RBAC: &str = "rbac.authorization.k8s.io";
const TABLE_FILE: &str = "table.json";
pub(super) const MANAGED_BY: &str = "app.kubernetes.io/managed-by";

const ACCOUNT: Kind = Kind::namespaced("", "ServiceAccount", "serviceaccounts");
const ROLE: Kind = Kind::namespaced(RBAC, "Role", "roles");
const BINDING: Kind = Kind::namespaced(RBAC, "RoleBinding", "rolebindings");
pub(super) const CONFIG_MAP: Kind = Kind::namespaced("", "ConfigMap", "configmaps");
pub(super) const DEPLOYMENT: Kind = Kind::namespaced("apps", "Deployment", "deployments");
pub(super) const KINDS: [Kind; 6] = [ACCOUNT, ROLE, BINDING, CONFIG_MAP, SERVICE, DEPLOYMENT];

/// Returns the name of the objects of a Gateway, such as `shop-nginx`.
pub fn proxy_name(gateway: &str, class: &str) -> String {
    format!("{gateway}-{class}").replace('.', "-")
}

pub(super) fn key(gateway: &Object) -> ObjectKey {
    let class = part(gateway, "spec")["gatewayClassName"].text();
    ObjectKey::new(&gateway.metadata.namespace, &proxy_name(&gateway.metadata.name, class))
}

/// Returns the objects in the order of their creation.
pub(super) fn objects(
    gateway: &Object,
    table: &Table,
    ports: &[Value],
    service_type: &str,
) -> Vec<(Kind, Object)> {
    let ObjectKey { namespace, name } = key(gateway);
    let labels = json!({format!("{GROUP}/gateway-name"): gateway.metadata.name, MANAGED_BY: super::NAME});
    let owner = json!({
        "apiVersion": GATEWAY.resource().gvk.api_version(), "kind": GATEWAY.name, "name": gateway.metadata.name,
        "uid": gateway.metadata.uid, "controller": true,
    });
    let container = json!({
        "name": "proxy", "image": "labkit/gateway-proxy", "command": ["gateway-proxy", name],
        "securityContext": {
            "runAsNonRoot": true, "allowPrivilegeEscalation": false, "capabilities": {"drop": ["ALL"]},
            "seccompProfile": {"type": "RuntimeDefault"},
        },
    });
    let pod = json!({"metadata": {"labels": labels}, "spec": {"serviceAccountName": name, "containers": [container]}});
    let rule = json!({"apiGroups": [""], "resources": ["configmaps"], "resourceNames": [name], "verbs": ["list", "watch"]});
    let contents = [
        json!({}),
        json!({"rules": [rule]}),
        json!({
            "roleRef": {"apiGroup": RBAC, "kind": ROLE.name, "name": name},
            "subjects": [{"kind": ACCOUNT.name, "name": name, "namespace": namespace}],
        }),
        json!({"data": {TABLE_FILE: format!("{:#}\n", json!(table))}}),
        json!({"spec": {"type": service_type, "selector": labels, "ports": ports}}),
        json!({"spec": {"selector": {"matchLabels": labels}, "template": pod}}),
    ];
    let complete = |(kind, mut object): (Kind, Value)| {
        object["apiVersion"] = json!(kind.resource().gvk.api_version());
        object["kind"] = json!(kind.name);
        object["metadata"] =
            json!({"name": name, "namespace": namespace, "labels": labels, "ownerReferences": [owner]});
        (kind, Object::from_value(object).expect("the metadata is valid"))
    };
    KINDS.into_iter().zip(contents).map(complete).collect()
}

/// Returns the ports for the Service. One that it has already stays as it is, with its node port.
pub(super) fn service_ports(gateway: &Object, numbers: &BTreeSet<u16>, watched: &Watched) -> Vec<Value> {
    let service = watched.get(SERVICE, &key(gateway));
    let existing = service.as_ref().map(|service| part(service, "spec")["ports"].items()).unwrap_or_default();
    let port = |number: &u16| {
        let found = existing.iter().find(|port| port["port"] == *number);
        found.cloned().unwrap_or_else(|| json!({"name": format!("port-{number}"), "port": number}))
    };
    numbers.iter().map(port).collect()
}

/// Returns the address of the Service's load balancer, or else its cluster IP.
pub(super) fn address(gateway: &Object, watched: &Watched) -> Option<String> {
    let service = watched.get(SERVICE, &key(gateway)).filter(|service| is_owned_by(service, gateway))?;
    let balancer = part(&service, "status")["loadBalancer"]["ingress"][0]["ip"].as_str();
    balancer.or(service.str_at(&["spec", "clusterIP"])).map(str::to_owned)
}

pub(super) fn is_owned_by(object: &Object, gateway: &Object) -> bool {
    object.metadata.controller().is_some_and(|owner| owner.uid == gateway.metadata.uid)
}

/// Passes each table in a proxy's ConfigMap to `load`. Never returns.
pub async fn follow_table(client: &Client, key: &ObjectKey, load: &(dyn Fn(Table) + Sync)) {
    let params = ListParams {
        namespace: key.namespace.clone(),
        field_selector: format!("metadata.name={}", key.name),
        ..ListParams::default()
    };
    let informer = Informer::<ConfigMap>::start(client, params);
    let mut changes = informer.subscribe();
    while let Some(change) = changes.recv().await {
        let text = change.new.as_ref().and_then(|config| config.data.as_ref()?.get(TABLE_FILE));
        // The controller restores a ConfigMap that someone has deleted or edited.
        if let Some(table) = text.and_then(|text| serde_json::from_str(text).ok()) {
            load(table);
        }
    }
}
