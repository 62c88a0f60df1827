//! Settings for authentication, authorization and admission.

use crate::admission::settings::PluginSettings;
use crate::auth::authn::StaticTokens;
use crate::auth::authn::options::AuthenticationOptions;
use crate::auth::authz::options::AuthorizationOptions;
use crate::flow_control::options::FlowControlOptions;

/// Authorization modes, tried in order. The first mode that allows a request decides.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum AuthorizationMode {
    AlwaysAllow,
    AlwaysDeny,
    Node,
    Rbac,
    Abac,
    Webhook,
}

/// Settings for authentication, authorization and admission.
#[derive(Debug, Clone)]
pub struct AccessOptions {
    /// `--authorization-mode`, or the types in `--authorization-config`. Only that file can repeat `Webhook`.
    pub authorization_modes: Vec<AuthorizationMode>,
    /// `--anonymous-auth`: whether requests without credentials are served as the user `system:anonymous`.
    pub anonymous_auth: bool,
    /// Limits for requests in flight.
    pub flow_control: FlowControlOptions,
    /// `--token-auth-file`.
    pub static_tokens: StaticTokens,
    /// `--client-ca-file`, as it is published for aggregated servers. `edge::ServerTls` has the copy that clients are
    /// checked with.
    pub client_ca_pem: String,
    /// Other tokens, and front proxies.
    pub authentication: AuthenticationOptions,
    /// Files of the modes ABAC and Webhook.
    pub authorization: AuthorizationOptions,
    /// Which admission plugins run, and their configuration.
    pub plugins: PluginSettings,
}

impl AccessOptions {
    /// Fails if the users of these authorities could pose as the front proxy.
    pub fn check_client_authorities(&self, pem: &str) -> Result<(), String> {
        self.authentication.front_proxy.check_overlap(pem)
    }

    /// Whether kubelets have no access, because no mode can allow their requests.
    pub fn refuses_kubelets(&self) -> bool {
        let refuses = [AuthorizationMode::AlwaysDeny, AuthorizationMode::Rbac];
        self.authorization_modes.iter().all(|mode| refuses.contains(mode))
    }

    /// Whether a request without credentials is served as the user `system:anonymous`.
    pub(crate) fn allows_anonymous(&self, path: &str) -> bool {
        let Some(anonymous) = &self.authentication.anonymous else { return self.anonymous_auth };
        let conditions = &anonymous.conditions;
        anonymous.enabled
            && (conditions.is_empty() || conditions.iter().any(|condition| condition.path == path))
    }
}

impl Default for AccessOptions {
    fn default() -> AccessOptions {
        AccessOptions {
            authorization_modes: vec![AuthorizationMode::AlwaysAllow],
            anonymous_auth: true,
            flow_control: FlowControlOptions::default(),
            static_tokens: StaticTokens::default(),
            client_ca_pem: String::new(),
            authentication: AuthenticationOptions::default(),
            authorization: AuthorizationOptions::default(),
            plugins: PluginSettings::default(),
        }
    }
}
