//! `--authentication-token-webhook-*`: a program that recognizes tokens. Counterpart:
//! `k8s.io/apiserver/plugin/pkg/authenticator/token/webhook`.

use std::collections::BTreeMap;
use std::time::Duration;

use futures::future::BoxFuture;
use labkit_api::UserInfo;
use labkit_api::json::{string_list, text};
use serde_json::{Value, json};

use super::TokenResult;
use crate::auth::access_control::AccessControl;
use crate::outbound::webhooks::expiring_cache::ExpiringCache;
use crate::outbound::webhooks::review_webhook::ReviewWebhook;

/// Settings from the flags.
#[derive(Debug, Clone)]
pub struct TokenWebhook {
    /// `--authentication-token-webhook-config-file`
    pub(crate) webhook: Option<ReviewWebhook>,
    /// `--authentication-token-webhook-version`
    pub(crate) version: String,
    /// `--authentication-token-webhook-cache-ttl`
    pub(crate) cache_ttl: Duration,
}

impl Default for TokenWebhook {
    fn default() -> TokenWebhook {
        TokenWebhook { webhook: None, version: "v1beta1".to_owned(), cache_ttl: Duration::from_secs(120) }
    }
}

/// The webhook's recent answers, by token and audiences.
pub(crate) type TokenCache = ExpiringCache<Option<(UserInfo, Vec<String>)>>;

pub(super) fn authenticate<'a>(
    access: &'a AccessControl,
    token: &'a str,
    audiences: &'a [String],
) -> BoxFuture<'a, TokenResult> {
    Box::pin(async move {
        let options = &access.options.authentication.token_webhook;
        let Some(webhook) = &options.webhook else { return Ok(None) };
        let (clock, key) = (access.registry.world.clock(), format!("{token} {}", audiences.join(" ")));
        if let Some(answer) = access.token_cache.get(&key, clock.elapsed()) {
            return Ok(answer);
        }
        let wanted = access.audiences_or_default(audiences);
        let review = json!({
            "kind": "TokenReview",
            "apiVersion": format!("authentication.k8s.io/{}", options.version),
            "metadata": {},
            "spec": {"token": token, "audiences": wanted},
            "status": {"user": {}},
        });
        let answer = user(&webhook.review(&access.registry, &review).await?["status"], access, &wanted)?;
        let now = clock.elapsed();
        access.token_cache.insert(key, answer.clone(), now, now + options.cache_ttl);
        Ok(answer)
    })
}

/// Returns the user in the status of a review, and the audiences that the token and the request have in common.
fn user(status: &Value, access: &AccessControl, wanted: &[String]) -> TokenResult {
    if status["authenticated"] != true {
        return match text(status, "error") {
            "" => Ok(None),
            error => Err(error.to_owned()),
        };
    }
    let audiences = access.audiences_or_default(&string_list(status, "audiences"));
    let audiences: Vec<String> = wanted.iter().filter(|one| audiences.contains(one)).cloned().collect();
    if audiences.is_empty() {
        return Ok(None);
    }
    let user = &status["user"];
    let extra = user["extra"].as_object().into_iter().flatten();
    let extra: BTreeMap<String, Vec<String>> =
        extra.map(|(key, _)| (key.clone(), string_list(&user["extra"], key))).collect();
    let (name, uid, groups) = (text(user, "username"), text(user, "uid"), string_list(user, "groups"));
    Ok(Some((UserInfo { name: name.to_owned(), uid: uid.to_owned(), groups, extra }, audiences)))
}
