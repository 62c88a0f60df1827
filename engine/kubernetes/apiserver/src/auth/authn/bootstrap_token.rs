//! Bootstrap tokens, with which `kubeadm join` adds a node: secrets of the type `bootstrap.kubernetes.io/token` in
//! `kube-system`. Counterpart: `plugin/pkg/auth/authenticator/token/bootstrap`.

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use jiff::Timestamp;
use labkit_api::{Object, UserInfo};
use labkit_kinds::groups::core::secrets;

use crate::auth::access_control::AccessControl;

const TYPE: &str = "bootstrap.kubernetes.io/token";
const GROUP: &str = "system:bootstrappers";

/// Returns the user of a token such as `abcdef.0123456789abcdef`. Clients do not learn why a token is rejected.
pub(super) async fn authenticate(access: &AccessControl, token: &str) -> Option<UserInfo> {
    let (id, password) = token.split_once('.')?;
    if !access.options.authentication.bootstrap_tokens || !is_part(id, 6) || !is_part(password, 16) {
        return None;
    }
    let name = format!("bootstrap-token-{id}");
    let secret = access.registry.get(&secrets::KIND, "kube-system", &name, 0).await.ok()?.object();
    user(&secret, id, password, access.registry.world.clock().now())
}

fn is_part(text: &str, length: usize) -> bool {
    text.len() == length && text.bytes().all(|byte| byte.is_ascii_digit() || byte.is_ascii_lowercase())
}

fn user(secret: &Object, id: &str, password: &str, now: Timestamp) -> Option<UserInfo> {
    let data = |key: &str| {
        let data = secret.str_at(&["data", key]).and_then(|data| STANDARD.decode(data).ok());
        data.and_then(|data| String::from_utf8(data).ok()).unwrap_or_default()
    };
    let expiration = data("expiration");
    let has_expired =
        !expiration.is_empty() && expiration.parse::<Timestamp>().map_or(true, |expires| expires <= now);
    let is_valid = !secret.metadata.is_being_deleted()
        && secret.str_at(&["type"]) == Some(TYPE)
        && data("token-id") == id
        && data("token-secret") == password
        && data("usage-bootstrap-authentication") == "true"
        && !has_expired;
    let extra = data("auth-extra-groups");
    let extra: Vec<&str> = extra.split(',').filter(|group| !group.is_empty()).collect();
    if !is_valid || !extra.iter().all(|group| is_extra_group(group)) {
        return None;
    }
    let groups: Vec<&str> = [GROUP].into_iter().chain(extra).collect();
    Some(UserInfo::new(&format!("system:bootstrap:{id}"), &groups))
}

/// Whether the group is one that a token may add, such as `system:bootstrappers:kubeadm:default-node-token`.
fn is_extra_group(group: &str) -> bool {
    let Some(rest) = group.strip_prefix("system:bootstrappers:") else { return false };
    let is_letter = |byte: u8| byte.is_ascii_digit() || byte.is_ascii_lowercase();
    (1..=256).contains(&rest.len())
        && rest.bytes().all(|byte| is_letter(byte) || matches!(byte, b':' | b'-'))
        && rest.bytes().next_back().is_some_and(is_letter)
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::*;

    #[track_caller]
    fn check(change: Value, expected: Option<&[&str]>) {
        let mut data = json!({
            "token-id": "abcdef", "token-secret": "0123456789abcdef", "usage-bootstrap-authentication": "true",
        });
        data.as_object_mut().unwrap().extend(change.as_object().unwrap().clone());
        let encoded = data
            .as_object()
            .unwrap()
            .iter()
            .map(|(key, value)| (key.clone(), json!(STANDARD.encode(value.as_str().unwrap()))));
        let data: serde_json::Map<String, Value> = encoded.collect();
        let secret = Object::from_value(json!({
            "apiVersion": "v1", "kind": "Secret", "metadata": {"name": "bootstrap-token-abcdef"}, "type": TYPE, "data": data,
        }));
        let now = "2026-01-01T00:00:00Z".parse().unwrap();
        let found = user(&secret.unwrap(), "abcdef", "0123456789abcdef", now);
        assert_eq!(found, expected.map(|groups| UserInfo::new("system:bootstrap:abcdef", groups)));
    }

    #[test]
    fn a_secret_defines_a_token() {
        check(json!({}), Some(&[GROUP]));
        let groups = "system:bootstrappers:kubeadm:default-node-token";
        check(json!({"auth-extra-groups": groups}), Some(&[GROUP, groups]));
        check(json!({"auth-extra-groups": "system:masters"}), None);
        check(json!({"expiration": "2026-01-01T00:00:01Z"}), Some(&[GROUP]));
        check(json!({"expiration": "2025-12-31T23:59:59+00:00"}), None);
        check(json!({"expiration": "tomorrow"}), None);
        check(json!({"token-secret": "fedcba9876543210"}), None);
        check(json!({"usage-bootstrap-authentication": "false"}), None);
    }
}
