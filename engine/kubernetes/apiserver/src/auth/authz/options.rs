//! The flags of the modes ABAC and Webhook, and `--authorization-config`. Counterpart: `pkg/kubeapiserver/options/authorization.go`.

use std::collections::BTreeMap;

use labkit_api::duration::parse_duration;

use super::abac::AbacPolicies;
use super::configuration;
use super::webhook::AuthorizationWebhook;
use crate::config::access_options::AuthorizationMode;
use crate::outbound::webhooks::review_webhook::ReviewWebhook;

/// Settings of the authorizers.
#[derive(Debug, Clone, Default)]
pub struct AuthorizationOptions {
    /// `--authorization-policy-file`
    pub(crate) abac: Option<AbacPolicies>,
    /// The settings of each mode `Webhook`, in their order.
    pub(crate) webhooks: Vec<AuthorizationWebhook>,
    /// `--authorization-webhook-*`
    webhook_flags: AuthorizationWebhook,
    /// The modes of `--authorization-config`.
    configured_modes: Option<Vec<AuthorizationMode>>,
}

impl AuthorizationOptions {
    /// Sets a flag. The values of flags for files are the texts of the files. Returns `None` for an unknown flag.
    pub(crate) fn set(&mut self, name: &str, value: &str) -> Option<Result<(), String>> {
        let webhook = &mut self.webhook_flags;
        let set = match name {
            "authorization-config" => configuration::parse(value).map(|(modes, webhooks)| {
                self.configured_modes = Some(modes);
                self.webhooks = webhooks;
            }),
            "authorization-policy-file" => {
                AbacPolicies::parse(value).map(|policies| self.abac = Some(policies))
            }
            "authorization-webhook-config-file" => {
                ReviewWebhook::parse(value).map(|parsed| webhook.webhook = Some(parsed))
            }
            "authorization-webhook-cache-authorized-ttl" => {
                parse_duration(value).map(|ttl| webhook.authorized_ttl = ttl)
            }
            "authorization-webhook-cache-unauthorized-ttl" => {
                parse_duration(value).map(|ttl| webhook.unauthorized_ttl = ttl)
            }
            "authorization-webhook-version" => match value {
                "v1" | "v1beta1" => {
                    value.clone_into(&mut webhook.version);
                    Ok(())
                }
                _ => Err(format!(
                    "unsupported webhook authorizer version {value:?}, supported versions are \"v1\", \"v1beta1\""
                )),
            },
            _ => return None,
        };
        Some(set)
    }

    /// Takes the modes from the configuration file, if there is one. Checks that each mode has its file, and each file
    /// its mode. `flags` has all flags of the server.
    pub(crate) fn complete(
        &mut self,
        modes: &mut Vec<AuthorizationMode>,
        flags: &BTreeMap<String, String>,
    ) -> Result<(), String> {
        if let Some(configured) = self.configured_modes.take() {
            if flags
                .keys()
                .any(|name| name == "authorization-mode" || name.starts_with("authorization-webhook-"))
            {
                let why = "--authorization-config can not be specified when --authorization-mode or \
                           --authorization-webhook-* flags are defined";
                return Err(why.to_owned());
            }
            *modes = configured;
        } else if self.webhook_flags.webhook.is_some() {
            self.webhooks = vec![self.webhook_flags.clone()];
        }
        let files = [
            (AuthorizationMode::Abac, "ABAC", "policy", "authorization-policy-file", self.abac.is_some()),
            (
                AuthorizationMode::Webhook,
                "Webhook",
                "config",
                "authorization-webhook-config-file",
                !self.webhooks.is_empty(),
            ),
        ];
        for (mode, name, what, flag, has_file) in files {
            match (modes.contains(&mode), has_file) {
                (true, false) => {
                    return Err(format!("authorization-mode {name}'s authorization {what} file not passed"));
                }
                (false, true) => return Err(format!("cannot specify --{flag} without mode {name}")),
                _ => {}
            }
        }
        Ok(())
    }
}
