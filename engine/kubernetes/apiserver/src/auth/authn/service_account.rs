//! Service account tokens: JSON Web Tokens, signed with ES256. The key is derived from the seed, so that all servers of
//! a cluster accept the same tokens. Counterpart: `pkg/serviceaccount`.

use std::collections::BTreeMap;

use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use labkit_api::UserInfo;
use labkit_client::LazyToken;
use labkit_kinds::groups::core::{nodes, pods, secrets, service_accounts};
use labkit_kinds::kind::Kind;
use labkit_pki::token;
use serde::{Deserialize, Serialize};
use serde_json::json;

use super::secret_token::{self, SecretClaims};
use super::{CREDENTIAL_ID, TokenResult};
use crate::auth::access_control::AccessControl;

/// `--service-account-issuer`, which is also the API server's only audience.
pub(crate) const ISSUER: &str = "https://kubernetes.default.svc.cluster.local";
pub(crate) const POD_NAME: &str = "authentication.kubernetes.io/pod-name";
const POD_UID: &str = "authentication.kubernetes.io/pod-uid";
const NODE_NAME: &str = "authentication.kubernetes.io/node-name";
const NODE_UID: &str = "authentication.kubernetes.io/node-uid";

/// Claims of a token.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub(crate) struct Claims {
    pub aud: Vec<String>,
    pub exp: i64,
    pub iat: i64,
    pub iss: String,
    pub jti: String,
    #[serde(rename = "kubernetes.io")]
    pub private: PrivateClaims,
    pub nbf: i64,
    pub sub: String,
}

/// The service account of a token and the objects that the token is bound to.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
pub(crate) struct PrivateClaims {
    pub namespace: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub node: Option<ObjectRef>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub pod: Option<ObjectRef>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub secret: Option<ObjectRef>,
    pub serviceaccount: ObjectRef,
    /// When an extended token would have expired.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub warnafter: Option<i64>,
}

/// Reference to an object by name and uid.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
pub(crate) struct ObjectRef {
    pub name: String,
    pub uid: String,
}

/// Returns the user name of a service account, `system:serviceaccount:NAMESPACE:NAME`.
pub(crate) fn user_name(namespace: &str, name: &str) -> String {
    format!("system:serviceaccount:{namespace}:{name}")
}

/// Returns the groups of all service accounts in a namespace.
pub(crate) fn groups(namespace: &str) -> [String; 2] {
    ["system:serviceaccounts".to_owned(), format!("system:serviceaccounts:{namespace}")]
}

/// Returns the namespace and name in a service account's user name.
pub(crate) fn split_user_name(user: &str) -> Option<(&str, &str)> {
    let (namespace, name) = user.strip_prefix("system:serviceaccount:")?.split_once(':')?;
    (!namespace.is_empty() && !name.is_empty() && !name.contains(':')).then_some((namespace, name))
}

/// Encodes and signs a token.
pub(crate) fn sign(access: &AccessControl, claims: &Claims) -> LazyToken {
    let (key, claims): (_, Box<[u8]>) =
        (access.signing_key().clone(), labkit_api::json_text::to_vec(claims).into());
    LazyToken::new(move || token::sign_json(&key, &claims))
}

/// Returns the JSON Web Key Set that `/openid/v1/jwks` serves.
pub(crate) fn key_set(access: &AccessControl) -> serde_json::Value {
    let point = &access.signing_key().public()[1..];
    let (x, y) = point.split_at(point.len() / 2);
    json!({"keys": [{
        "use": "sig", "kty": "EC", "kid": token::key_id(access.signing_key()), "crv": "P-256", "alg": "ES256",
        "x": URL_SAFE_NO_PAD.encode(x), "y": URL_SAFE_NO_PAD.encode(y),
    }]})
}

/// Returns the user of a token that this cluster has signed. Checks issuer, lifetime and audiences (without any, the
/// server's own), and that the service account and the bound objects still exist.
pub(super) async fn authenticate(access: &AccessControl, token: &str, audiences: &[String]) -> TokenResult {
    let Some(claims) = token::verify(access.signing_key(), token) else { return Ok(None) };
    if let Some(claims) = SecretClaims::parse(&claims) {
        let user = secret_token::authenticate(access, token, claims).await?;
        return Ok(Some((user, access.audiences_or_default(audiences))));
    }
    let Ok(claims) = serde_json::from_slice::<Claims>(&claims) else { return Ok(None) };
    let now = access.registry.world.clock().now().as_second();
    if now >= claims.exp {
        return Err("service account token has expired".to_owned());
    }
    if now < claims.nbf || claims.iss != ISSUER {
        return Err("service account token is not valid yet, or not of this issuer".to_owned());
    }
    let wanted = access.audiences_or_default(audiences);
    let fitting: Vec<String> = wanted.iter().filter(|one| claims.aud.contains(one)).cloned().collect();
    if fitting.is_empty() {
        return Err(format!(
            "token audiences {:?} is invalid for the target audiences {wanted:?}",
            claims.aud
        ));
    }
    let PrivateClaims { namespace, serviceaccount, pod, secret, node, .. } = &claims.private;
    check_exists(access, &service_accounts::KIND, namespace, serviceaccount).await?;
    let bound: [(&'static Kind, &Option<ObjectRef>); 2] = [(&pods::KIND, pod), (&secrets::KIND, secret)];
    for (kind, bound) in bound {
        if let Some(bound) = bound {
            check_exists(access, kind, namespace, bound).await?;
        }
    }
    if let (Some(node), None) = (node, pod) {
        check_exists(access, &nodes::KIND, "", node).await?;
    }
    let mut extra = BTreeMap::from([(CREDENTIAL_ID.to_owned(), vec![format!("JTI={}", claims.jti)])]);
    for (bound, name, uid) in [(pod, POD_NAME, POD_UID), (node, NODE_NAME, NODE_UID)] {
        if let Some(bound) = bound {
            extra.insert(name.to_owned(), vec![bound.name.clone()]);
            extra.insert(uid.to_owned(), vec![bound.uid.clone()]);
        }
    }
    let user = UserInfo {
        name: user_name(namespace, &serviceaccount.name),
        uid: serviceaccount.uid.clone(),
        groups: groups(namespace).to_vec(),
        extra,
    };
    Ok(Some((user, fitting)))
}

pub(super) async fn check_exists(
    access: &AccessControl,
    kind: &Kind,
    namespace: &str,
    bound: &ObjectRef,
) -> Result<(), String> {
    let found = access.registry.get(kind, namespace, &bound.name, 0).await;
    match found {
        Ok(entry) if entry.object().metadata.uid == bound.uid => Ok(()),
        _ => Err(format!("{} {namespace}/{} has been deleted", kind.singular(), bound.name)),
    }
}
