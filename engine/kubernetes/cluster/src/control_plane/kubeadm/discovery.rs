//! How a new machine comes to trust a cluster: it reads the public ConfigMap `cluster-info`, verifies its signature with
//! the token, and compares its CA with a hash. Counterpart: `discovery/token`.

use std::time::Duration;

use labkit_gaps::Gap;
use labkit_pki::Certificate;
use labkit_pki::token::detached_signature;
use labkit_sim::{Difference, World};
use labkit_text::text;
use serde_json::Value;
use tokio::time::Instant;

use super::api::{Api, Identity, from_base64, text};
use super::command::Kubeadm;
use super::token::Token;

const CLUSTER_INFO: &str = "/api/v1/namespaces/kube-public/configmaps/cluster-info";
/// Long enough for a controller manager that has just started to become the leader.
const TIMEOUT: Duration = Duration::from_secs(30);
const RETRY: Duration = Duration::from_secs(1);

/// The address and the CA of a cluster.
pub(super) struct ClusterInfo {
    pub server: String,
    pub authority_pem: String,
}

impl ClusterInfo {
    /// Takes the first cluster of a kubeconfig.
    pub fn of(kubeconfig: &Value) -> ClusterInfo {
        let cluster = &kubeconfig["clusters"][0]["cluster"];
        ClusterInfo {
            server: text(&cluster["server"]).to_owned(),
            authority_pem: from_base64(&cluster["certificate-authority-data"]),
        }
    }
}

/// Without `pins`, every CA is accepted.
pub(super) async fn discover(
    kubeadm: &Kubeadm<'_>,
    server: &str,
    token: &Token,
    pins: &[String],
) -> Result<ClusterInfo, String> {
    let unverified = kubeadm.connect(server, None, Identity::Anonymous)?;
    let (kubeconfig, signature) = wait_for_signature(&unverified, token).await?;
    if signature != detached_signature(&kubeconfig, &token.id, &token.secret) {
        return Err(
            "failed to verify the JWS signature of the cluster-info ConfigMap with this token".to_owned()
        );
    }
    let invalid = |why: String| format!("cluster CA found in cluster-info ConfigMap is invalid: {why}");
    let info =
        ClusterInfo::of(&serde_yaml::from_str(&kubeconfig).map_err(|error| invalid(error.to_string()))?);
    let own = Certificate::parse(&info.authority_pem).map_err(invalid)?.public_key_pin();
    if !pins.is_empty()
        && !pins.iter().any(|pin| *pin == own || has_matched_live(kubeadm.cluster.world(), pin))
    {
        return Err(invalid(format!("none of the public keys {own:?} are pinned")));
    }
    // The first response may have come from anybody.
    kubeadm.connect(server, Some(&info.authority_pem), Identity::Anonymous)?.get(CLUSTER_INFO).await?;
    Ok(info)
}

/// Work of earlier editions lacks the seed of its keys, and lists the hashes that have matched instead.
fn has_matched_live(world: &World, pin: &str) -> bool {
    !world.edition().has(Difference::RepeatableKeys) && world.repeat_win(&format!("kubeadm/{pin}"))
}

async fn wait_for_signature(api: &Api, token: &Token) -> Result<(String, String), String> {
    let deadline = Instant::now() + TIMEOUT;
    loop {
        let read = read_signed(api, token).await;
        if read.is_ok() {
            return read;
        }
        if Instant::now() >= deadline {
            Gap::Difference(text!("the real kubeadm tries for five minutes before it gives up")).report();
            return read;
        }
        tokio::time::sleep(RETRY).await;
    }
}

/// Returns the kubeconfig in `cluster-info`, and its signature for a token.
async fn read_signed(api: &Api, token: &Token) -> Result<(String, String), String> {
    let config_map = api.get(CLUSTER_INFO).await;
    let config_map =
        config_map.map_err(|error| format!("failed to request the cluster-info ConfigMap: {error}"))?;
    let id = &token.id;
    let signature = config_map["data"][format!("jws-kubeconfig-{id}")].as_str();
    let signature = signature.ok_or_else(|| {
        format!("could not find a JWS signature in the cluster-info ConfigMap for token ID {id:?}")
    })?;
    Ok((text(&config_map["data"]["kubeconfig"]).to_owned(), signature.to_owned()))
}
