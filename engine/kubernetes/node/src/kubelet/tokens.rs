//! Tokens of service accounts for the pod's volumes. Counterpart: `pkg/kubelet/token`.

use std::collections::BTreeMap;
use std::time::Duration;

use jiff::{SignedDuration, Timestamp};
use k8s_openapi::api::core::v1::{ServiceAccountTokenProjection, Volume};
use labkit_client::LazyToken;
use serde_json::json;

use super::pod_worker::PodWorker;

/// Lifetime of a token whose source declares none.
const EXPIRATION_DEFAULT: i64 = 3600;
/// A token is renewed at this age at the latest.
const AGE_MAX: SignedDuration = SignedDuration::from_hours(24);
/// How long a volume waits for the API server's answer.
const TIMEOUT: Duration = Duration::from_secs(10);

/// Audience and lifetime in seconds of a token. An empty audience is that of the API server.
pub(super) type TokenKey = (String, i64);

#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Token {
    text: LazyToken,
    expires: Timestamp,
    renew_at: Timestamp,
}

pub(super) type Tokens = BTreeMap<TokenKey, Token>;

fn key(source: &ServiceAccountTokenProjection) -> TokenKey {
    let audience = source.audience.clone().unwrap_or_default();
    (audience, source.expiration_seconds.unwrap_or(EXPIRATION_DEFAULT))
}

/// Returns the token sources of a volume.
fn sources(volume: &Volume) -> impl Iterator<Item = &ServiceAccountTokenProjection> {
    let projected = volume.projected.iter().flat_map(|projected| projected.sources.iter().flatten());
    projected.filter_map(|source| source.service_account_token.as_ref())
}

impl Token {
    /// A token is renewed after four fifths of its lifetime.
    fn new(text: LazyToken, issued: Timestamp, expires: Timestamp) -> Token {
        let age = (expires.duration_since(issued) * 4 / 5).min(AGE_MAX);
        Token { text, expires, renew_at: issued.checked_add(age).unwrap_or(expires) }
    }
}

impl PodWorker {
    /// Requests the tokens of a volume that are missing or due for renewal.
    pub(super) async fn refresh_tokens(&mut self, volume: &Volume) -> Result<(), String> {
        for source in sources(volume) {
            let (key, now) = (key(source), self.kubelet.now());
            let known = self.tokens.get(&key);
            if known.is_some_and(|token| now < token.renew_at) {
                continue;
            }
            let is_valid = known.is_some_and(|token| now < token.expires);
            match tokio::time::timeout(TIMEOUT, Box::pin(self.request_token(&key))).await {
                Ok(Ok(token)) => drop(self.tokens.insert(key, token)),
                // The old token is still good. The next refresh tries again.
                _ if is_valid => {}
                Ok(Err(why)) => return Err(format!("failed to fetch token: {why}")),
                Err(_) => return Err("failed to fetch token: context deadline exceeded".to_owned()),
            }
        }
        Ok(())
    }

    async fn request_token(&self, (audience, seconds): &TokenKey) -> Result<Token, String> {
        let account = self.pod.spec.as_ref().and_then(|spec| spec.service_account_name.as_deref());
        let audiences: Vec<&String> =
            [audience].into_iter().filter(|audience| !audience.is_empty()).collect();
        let pod = json!({"apiVersion": "v1", "kind": "Pod", "name": self.id.key.name, "uid": self.id.uid});
        let request = json!({
            "apiVersion": "authentication.k8s.io/v1",
            "kind": "TokenRequest",
            "spec": {"audiences": audiences, "expirationSeconds": seconds, "boundObjectRef": pod},
        });
        let (namespace, account) = (&self.id.key.namespace, account.unwrap_or("default"));
        let issued = self.kubelet.now();
        let answer = self.kubelet.client.create_token(namespace, account, request).await;
        let (text, expires) = answer.map_err(|error| error.to_string())?;
        Ok(Token::new(text, issued, expires.0))
    }

    /// Returns the tokens of a volume with their paths.
    pub(super) fn tokens_in(&self, volume: &Volume) -> Vec<(String, LazyToken)> {
        sources(volume)
            .filter_map(|source| Some((source.path.clone(), self.tokens.get(&key(source))?.text.clone())))
            .collect()
    }

    /// Returns the time until the next token in the pod's volumes must be renewed.
    pub(super) fn time_until_token_renewal(&self) -> Option<Duration> {
        let renew_at = self.tokens.values().map(|token| token.renew_at).min()?;
        Duration::try_from(renew_at.duration_since(self.kubelet.now())).ok()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_token_is_renewed_before_it_expires() {
        let at = |second| Timestamp::from_second(second).unwrap();
        let renew_at = |seconds: i64| {
            Token::new(LazyToken::new(String::new), at(100), at(100 + seconds)).renew_at.as_second()
        };
        assert_eq!((renew_at(3600), renew_at(1_000_000)), (100 + 2880, 100 + 86_400));
    }
}
