//! The controllers for bootstrap tokens, with which `kubeadm join` adds a node. Both are off by default. Counterpart:
//! `pkg/controller/bootstrap`.

pub(crate) mod cleaner;
pub(crate) mod signer;

use std::time::Duration;

use jiff::Timestamp;
use k8s_openapi::api::core::v1::Secret;

const NAMESPACE: &str = "kube-system";

fn is_token(secret: &Secret) -> bool {
    secret.metadata.namespace.as_deref() == Some(NAMESPACE)
        && secret.type_.as_deref() == Some("bootstrap.kubernetes.io/token")
}

/// Returns a value of the secret, or an empty string.
fn data<'a>(secret: &'a Secret, key: &str) -> &'a str {
    let value = secret.data.as_ref().and_then(|data| data.get(key));
    value.and_then(|value| std::str::from_utf8(&value.0).ok()).unwrap_or_default()
}

/// Returns the time until the token expires, or `None` if it never does. A token with an invalid date has expired.
fn time_left(secret: &Secret, now: Timestamp) -> Option<Duration> {
    let expiration = Some(data(secret, "expiration")).filter(|expiration| !expiration.is_empty())?;
    let left = expiration.parse::<Timestamp>().ok().and_then(|end| end.duration_since(now).try_into().ok());
    Some(left.unwrap_or_default())
}
