//! The public keys of an issuer. They are fetched for its first token, and again when no key matches a token.
//! Counterpart: `RemoteKeySet` of go-oidc.

use std::sync::Arc;
use std::time::Duration;

use parking_lot::{Mutex, MutexGuard};
use serde_json::Value;

use super::configuration::Issuer;
use super::{Token, signature};
use crate::outbound::webhooks::outgoing_request::{Credentials, OutgoingRequest};
use crate::registry::Registry;

const TIMEOUT: Duration = Duration::from_secs(30);

#[derive(Debug, Default)]
pub(crate) struct IssuerKeys(Mutex<Option<Arc<[Value]>>>);

impl IssuerKeys {
    pub(super) async fn verify(
        &self,
        registry: &Registry,
        issuer: &Issuer,
        token: &Token<'_>,
    ) -> Result<(), String> {
        let known = self.known().clone();
        if known.is_some_and(|keys| has_signed(&keys, token)) {
            return Ok(());
        }
        let fetched = fetch(registry, issuer).await;
        let keys = fetched.map_err(|_| "oidc: authenticator not initialized".to_owned())?;
        *self.known() = Some(keys.clone());
        if has_signed(&keys, token) {
            Ok(())
        } else {
            let why = "failed to verify signature: failed to verify id token signature";
            Err(format!("oidc: verify token: {why}"))
        }
    }

    fn known(&self) -> MutexGuard<'_, Option<Arc<[Value]>>> {
        self.0.lock()
    }
}

fn has_signed(keys: &[Value], token: &Token<'_>) -> bool {
    let id = &token.header["kid"];
    let is_named = |key: &&Value| id.as_str().unwrap_or_default().is_empty() || key["kid"] == *id;
    keys.iter().filter(is_named).any(|key| signature::is_valid(token, key))
}

/// Reads the discovery document of the issuer, and then its keys.
async fn fetch(registry: &Registry, issuer: &Issuer) -> Result<Arc<[Value]>, String> {
    let document = get(registry, issuer, &issuer.discovery_document()).await?;
    if document["issuer"] != issuer.url.as_str() {
        return Err(format!("issuer did not match the issuer returned by provider: {}", document["issuer"]));
    }
    let keys = get(registry, issuer, document["jwks_uri"].as_str().unwrap_or_default()).await?;
    Ok(keys["keys"].as_array().map(Vec::as_slice).unwrap_or_default().into())
}

async fn get(registry: &Registry, issuer: &Issuer, url: &str) -> Result<Value, String> {
    let request = OutgoingRequest {
        url,
        service: None,
        ca_bundle: issuer.certificate_authority.as_bytes(),
        credentials: &Credentials::default(),
        body: None,
        timeout: TIMEOUT,
    };
    let response = request.send(registry).await?;
    match response.code {
        200 => serde_json::from_slice(&response.body).map_err(|error| error.to_string()),
        code => Err(format!("{url}: {code}")),
    }
}
