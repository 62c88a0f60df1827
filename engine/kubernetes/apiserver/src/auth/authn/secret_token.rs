//! Tokens in secrets of the type `kubernetes.io/service-account-token`. They never expire, and are valid as long as their
//! secret contains them. Counterpart: `pkg/serviceaccount/legacy.go`.

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use labkit_api::UserInfo;
use labkit_kinds::groups::core::{secrets, service_accounts};
use serde::Deserialize;

use super::service_account::{ObjectRef, check_exists, groups, user_name};
use crate::auth::access_control::AccessControl;

const ISSUER: &str = "kubernetes/serviceaccount";

/// Claims of such a token.
#[derive(Debug, Deserialize)]
pub(super) struct SecretClaims {
    iss: String,
    #[serde(rename = "kubernetes.io/serviceaccount/namespace")]
    namespace: String,
    #[serde(rename = "kubernetes.io/serviceaccount/secret.name")]
    secret: String,
    #[serde(rename = "kubernetes.io/serviceaccount/service-account.name")]
    account: String,
    #[serde(rename = "kubernetes.io/serviceaccount/service-account.uid")]
    uid: String,
}

impl SecretClaims {
    /// Returns `None` for the claims of other tokens.
    pub fn parse(claims: &[u8]) -> Option<SecretClaims> {
        serde_json::from_slice(claims).ok().filter(|claims: &SecretClaims| claims.iss == ISSUER)
    }
}

/// Returns the user of a token whose signature is valid.
pub(super) async fn authenticate(
    access: &AccessControl,
    token: &str,
    claims: SecretClaims,
) -> Result<UserInfo, String> {
    let SecretClaims { namespace, secret, account, uid, .. } = claims;
    let found = access.registry.get(&secrets::KIND, &namespace, &secret, 0).await;
    let found = found.map_err(|_| "service account token has been invalidated")?.object();
    let stored = found.str_at(&["data", "token"]).and_then(|data| STANDARD.decode(data).ok());
    if found.metadata.is_being_deleted() || stored.as_deref() != Some(token.as_bytes()) {
        return Err("service account token has been invalidated".to_owned());
    }
    let bound = ObjectRef { name: account.clone(), uid: uid.clone() };
    check_exists(access, &service_accounts::KIND, &namespace, &bound).await?;
    Ok(UserInfo {
        name: user_name(&namespace, &account),
        uid,
        groups: groups(&namespace).to_vec(),
        ..UserInfo::default()
    })
}
