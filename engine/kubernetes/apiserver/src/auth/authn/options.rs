//! The flags for tokens and front proxies. Counterpart: `pkg/kubeapiserver/options/authentication.go`.

use labkit_api::duration::parse_duration;

use super::front_proxy::FrontProxy;
use super::jwt::configuration::{
    AnonymousAuthentication, AuthenticationConfiguration, JwtAuthenticator, OidcFlags,
};
use super::token_webhook::TokenWebhook;
use crate::outbound::webhooks::review_webhook::ReviewWebhook;

/// Which credentials the server accepts, apart from certificates, static tokens and tokens of service accounts.
#[derive(Debug, Clone, Default)]
pub struct AuthenticationOptions {
    pub(crate) front_proxy: FrontProxy,
    /// `--enable-bootstrap-token-auth`
    pub(crate) bootstrap_tokens: bool,
    /// `--authentication-config`, or the `--oidc-*` flags.
    pub(crate) jwt: Vec<JwtAuthenticator>,
    pub(crate) token_webhook: TokenWebhook,
    /// The field `anonymous` of `--authentication-config`. It replaces `--anonymous-auth`.
    pub(crate) anonymous: Option<AnonymousAuthentication>,
    oidc: OidcFlags,
    has_configuration: bool,
}

impl AuthenticationOptions {
    /// Sets a flag. The values of flags for files are the texts of the files. Returns `None` for an unknown flag.
    pub(crate) fn set(&mut self, name: &str, value: &str) -> Option<Result<(), String>> {
        if let Some(oidc) = name.strip_prefix("oidc-") {
            return self.oidc.set(oidc, value);
        }
        if let Some(name) = name.strip_prefix("requestheader-") {
            return self.front_proxy.set(name, value);
        }
        let set = match name {
            "enable-bootstrap-token-auth" => match value.parse() {
                Ok(enabled) => {
                    self.bootstrap_tokens = enabled;
                    Ok(())
                }
                Err(_) => Err("must be true or false".to_owned()),
            },
            "authentication-config" => AuthenticationConfiguration::parse(value).map(|configuration| {
                self.jwt = configuration.jwt;
                self.anonymous = configuration.anonymous;
                self.has_configuration = true;
            }),
            "authentication-token-webhook-config-file" => {
                ReviewWebhook::parse(value).map(|webhook| self.token_webhook.webhook = Some(webhook))
            }
            "authentication-token-webhook-cache-ttl" => {
                parse_duration(value).map(|ttl| self.token_webhook.cache_ttl = ttl)
            }
            "authentication-token-webhook-version" => match value {
                "v1" | "v1beta1" => {
                    value.clone_into(&mut self.token_webhook.version);
                    Ok(())
                }
                _ => Err(format!(
                    "unsupported authentication webhook version {value:?}, supported versions are \"v1\", \"v1beta1\""
                )),
            },
            _ => return None,
        };
        Some(set)
    }

    /// Checks flags that depend on each other.
    pub(crate) fn complete(&mut self) -> Result<(), String> {
        let Some(authenticator) = std::mem::take(&mut self.oidc).authenticator()? else { return Ok(()) };
        if self.has_configuration {
            return Err("authentication-config file and oidc-* flags are mutually exclusive".to_owned());
        }
        self.jwt = vec![authenticator];
        Ok(())
    }
}
