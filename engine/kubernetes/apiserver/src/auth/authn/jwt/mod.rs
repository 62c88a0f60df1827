//! JSON Web Tokens of other issuers (OpenID Connect). Counterpart: `k8s.io/apiserver/plugin/pkg/authenticator/token/oidc`.
//!
//! - `configuration`: `--authentication-config` and the `--oidc-*` flags.
//! - `issuer`: fetches the public keys of an issuer. `signature`: verifies a token with one of them.
//! - `claims`: checks the claims of a token and converts them to a user.
//!
//! Not served: distributed claims, and `egressSelectorType`.

mod claims;
pub(crate) mod configuration;
mod issuer;
mod signature;

use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use futures::future::BoxFuture;
use labkit_api::UserInfo;
use serde_json::Value;

use crate::auth::access_control::AccessControl;
pub(crate) use issuer::IssuerKeys;

/// A token that has the form of a JSON Web Token. Its signature is not verified yet.
struct Token<'a> {
    /// The signed part: header and claims.
    signed: &'a str,
    header: Value,
    claims: Value,
    signature: Vec<u8>,
}

impl Token<'_> {
    fn parse(token: &str) -> Option<Token<'_>> {
        let (signed, signature) = token.rsplit_once('.')?;
        let (header, claims) = signed.split_once('.')?;
        let json = |part: &str| serde_json::from_slice(&URL_SAFE_NO_PAD.decode(part).ok()?).ok();
        let signature = URL_SAFE_NO_PAD.decode(signature).ok()?;
        Some(Token { signed, header: json(header)?, claims: json(claims)?, signature })
    }
}

/// Returns the user of a token, if its issuer is a configured one.
pub(super) fn authenticate<'a>(
    access: &'a AccessControl,
    token: &'a str,
) -> BoxFuture<'a, Result<Option<UserInfo>, String>> {
    Box::pin(async move {
        let configured = &access.options.authentication.jwt;
        let Some(token) = (!configured.is_empty()).then(|| Token::parse(token)).flatten() else {
            return Ok(None);
        };
        let issuers = configured.iter().zip(&access.issuer_keys);
        for (authenticator, keys) in issuers {
            if token.claims["iss"] == authenticator.issuer.url.as_str() {
                let now = access.registry.world.clock().now();
                claims::check(&token, authenticator, now)
                    .map_err(|why| format!("oidc: verify token: {why}"))?;
                keys.verify(&access.registry, &authenticator.issuer, &token).await?;
                return claims::user(&token.claims, authenticator).map(Some);
            }
        }
        Ok(None)
    })
}
