//! ServiceAccount: a pod that names no account runs as `default`; any other account must exist. Every container gets the
//! account's token in a volume. Counterpart: `plugin/pkg/admission/serviceaccount`.
//!
//! `default` need not exist, because a control plane without controllers has no account. Its pods get no token.

use std::sync::Arc;

use labkit_api::json::{items_mut, items_of};
use labkit_api::names::generated_name;
use labkit_api::{Object, Status};
use labkit_kinds::groups::core::{pods, service_accounts};
use labkit_kinds::pod_spec::defaults::mirror_service_account;
use rand::RngCore;
use serde_json::{Map, Value, json};

use super::plugin::{Attributes, Plugin};
use super::refusal::Refusal;
use crate::registry::Registry;
use crate::storage::{Entry, relative_key};

const DEFAULT: &str = "default";
/// Start of the name of the volume with the token.
const VOLUME_PREFIX: &str = "kube-api-access-";
/// Directory of a container with the token, the cluster's certificate and the namespace.
const MOUNT_PATH: &str = "/var/run/secrets/kubernetes.io/serviceaccount";
/// Lifetime of the token: an hour and 7 s. Upstream recognizes the tokens of this volume by this unusual value.
const EXPIRATION_SECONDS: i64 = 3607;

#[derive(Debug)]
pub(super) struct ServiceAccount;

#[async_trait::async_trait]
impl Plugin for ServiceAccount {
    fn handles(&self, attributes: &Attributes<'_>) -> bool {
        attributes.creates(&pods::KIND)
    }

    async fn admit(&self, attributes: &Attributes<'_>, object: Option<&mut Object>) -> Result<(), Status> {
        let Some(pod) = object else { return Ok(()) };
        let named = pod.str_at(&["spec", "serviceAccountName"]).unwrap_or_default();
        if pod.metadata.annotations.contains_key(pods::MIRROR_ANNOTATION) {
            return match named {
                "" => Ok(()),
                _ => Err(attributes.forbidden(Some(pod), "a mirror pod may not reference service accounts")),
            };
        }
        let (namespace, registry) = (attributes.namespace(), attributes.registry());
        let name = if named.is_empty() { DEFAULT } else { named };
        let account = find(registry, namespace, name).await?;
        if account.is_none() && name != DEFAULT {
            let refusal =
                Refusal::MissingServiceAccount { namespace: namespace.to_owned(), name: named.to_owned() };
            return Err(attributes.refuse(Some(pod), refusal));
        }
        let is_unnamed = named.is_empty();
        let series = match pod.metadata.name.as_str() {
            "" => format!("token-volume/{namespace}/{}", pod.metadata.generate_name),
            name => format!("token-volume/{namespace}/{name}"),
        };
        let Some(spec) = pod.rest.get_mut("spec").and_then(Value::as_object_mut) else { return Ok(()) };
        if is_unnamed {
            spec.insert("serviceAccountName".to_owned(), json!(DEFAULT));
        }
        mirror_service_account(spec);
        if let Some(secrets) =
            account.as_ref().and_then(|account| account.object().rest.get("imagePullSecrets").cloned())
        {
            spec.entry("imagePullSecrets").or_insert(secrets);
        }
        let is_mounted = |fields: Option<&Value>| fields.and_then(Value::as_bool);
        let of_account = |account: &Arc<Entry>| {
            is_mounted(account.object().rest.get("automountServiceAccountToken")) != Some(false)
        };
        let of_pod = is_mounted(spec.get("automountServiceAccountToken"));
        if account.is_some_and(|account| of_pod.unwrap_or_else(|| of_account(&account))) {
            // The name depends only on the pod's name. It must be unique within the pod.
            let mut draw = registry.world.draw(&series);
            let name = generated_name(VOLUME_PREFIX, || draw.rng.next_u32());
            registry.world.undo_draw(&draw);
            mount_token(spec, name);
        }
        Ok(())
    }
}

/// Mounts the token's volume in the containers that have nothing else at its path.
fn mount_token(spec: &mut Map<String, Value>, name: String) {
    let volumes = items_of(spec.get("volumes")).iter();
    let mut names = volumes.filter_map(|volume| volume["name"].as_str());
    let existing = names.find(|name| name.starts_with(VOLUME_PREFIX)).map(str::to_owned);
    let (is_new, name) = (existing.is_none(), existing.unwrap_or(name));
    let mut is_used = false;
    for list in ["initContainers", "containers"] {
        for container in items_mut(spec.get_mut(list)) {
            let Some(container) = container.as_object_mut() else { continue };
            let mounts = container.entry("volumeMounts").or_insert_with(|| json!([]));
            let Some(mounts) = mounts.as_array_mut() else { continue };
            if mounts.iter().all(|mount| mount["mountPath"] != MOUNT_PATH) {
                mounts.push(json!({"name": name, "readOnly": true, "mountPath": MOUNT_PATH}));
                is_used = true;
            }
        }
    }
    if !is_new || !is_used {
        return;
    }
    let certificate = json!({"name": "kube-root-ca.crt", "items": [{"key": "ca.crt", "path": "ca.crt"}]});
    let namespace =
        json!({"path": "namespace", "fieldRef": {"apiVersion": "v1", "fieldPath": "metadata.namespace"}});
    let sources = json!([
        {"serviceAccountToken": {"expirationSeconds": EXPIRATION_SECONDS, "path": "token"}},
        {"configMap": certificate},
        {"downwardAPI": {"items": [namespace]}},
    ]);
    let volume = json!({"name": name, "projected": {"defaultMode": 0o644, "sources": sources}});
    if let Some(volumes) = spec.entry("volumes").or_insert_with(|| json!([])).as_array_mut() {
        volumes.push(volume);
    }
}

async fn find(registry: &Registry, namespace: &str, name: &str) -> Result<Option<Arc<Entry>>, Status> {
    let accounts = &service_accounts::KIND;
    let key = relative_key(accounts, namespace, name);
    match registry.cache(accounts).get(&key) {
        Some(cached) => Ok(Some(cached)),
        None if name == DEFAULT => Ok(None),
        None => registry.get_latest(accounts, &key).await,
    }
}
