//! bootstrap-signer-controller: signs the kubeconfig in the config map `cluster-info` with each bootstrap token. A new
//! node that knows a token can then trust that kubeconfig.

use jiff::Timestamp;
use k8s_openapi::api::core::v1::{ConfigMap, Secret};
use labkit_api::ObjectKey;
use labkit_pki::token::detached_signature;

use super::{NAMESPACE, data, is_token, time_left};
use crate::context::Context;
use crate::objects::name;
use crate::worker::{ReconcileError, for_each_change, run_workers};

/// The key of a signature consists of this prefix and the id of the token.
const SIGNATURE_PREFIX: &str = "jws-kubeconfig-";

pub(crate) async fn run(context: Context) {
    let (secrets, config_maps) = (context.informers.secrets(), context.informers.config_maps());
    let (queue, cluster_info) =
        (context.queue("bootstrap_signer_queue"), ObjectKey::new("kube-public", "cluster-info"));
    let token_changes = for_each_change(secrets.subscribe(), |change| {
        if change.old.iter().chain(&change.new).any(|secret| is_token(secret)) {
            queue.add(cluster_info.clone(), change.cause);
        }
    });
    let config_map_changes = for_each_change(config_maps.subscribe(), |change| {
        if change.key == cluster_info {
            queue.add(change.key, change.cause);
        }
    });
    let reconciles = async {
        secrets.synced().await;
        run_workers(&queue, 1, |key| reconcile(&context, key)).await
    };
    futures::join!(token_changes, config_map_changes, reconciles);
}

async fn reconcile(context: &Context, key: ObjectKey) -> Result<(), ReconcileError> {
    let Some(config_map) = context.informers.config_maps().store().get(&key) else { return Ok(()) };
    let Some(present) = &config_map.data else { return Ok(()) };
    let Some(kubeconfig) = present.get("kubeconfig") else { return Ok(()) };
    let mut wanted = present.clone();
    wanted.retain(|key, _| !key.starts_with(SIGNATURE_PREFIX));
    for secret in context.informers.secrets().store().list_in(NAMESPACE) {
        if let Some((id, token_secret)) = signing_token(&secret, context.now()) {
            wanted
                .insert(format!("{SIGNATURE_PREFIX}{id}"), detached_signature(kubeconfig, id, token_secret));
        }
    }
    if wanted != *present {
        let signed = ConfigMap { data: Some(wanted), ..ConfigMap::clone(&config_map) };
        context.client.api().replace(&signed).await?;
    }
    Ok(())
}

/// Returns the id and the secret of a valid token that may sign.
fn signing_token(secret: &Secret, now: Timestamp) -> Option<(&str, &str)> {
    let (id, token_secret) = (data(secret, "token-id"), data(secret, "token-secret"));
    let is_valid = is_token(secret)
        && name(secret).strip_prefix("bootstrap-token-") == Some(id)
        && id.len() == 6
        && id.bytes().all(|byte| byte.is_ascii_alphanumeric())
        && !token_secret.is_empty()
        && data(secret, "usage-bootstrap-signing") == "true"
        && time_left(secret, now).is_none_or(|left| !left.is_zero());
    is_valid.then_some((id, token_secret))
}
