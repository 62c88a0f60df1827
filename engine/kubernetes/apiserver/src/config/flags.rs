//! The supported flags of kube-apiserver. Names have no leading dashes; values are written as on the command line.
//! Counterpart: `pkg/kubeapiserver/options`.

use std::collections::BTreeMap;
use std::net::Ipv4Addr;
use std::time::Duration;

use labkit_api::FlagError;
use labkit_api::duration::parse_duration;

use super::access_options::{AccessOptions, AuthorizationMode};
use crate::admission::parse_settings;
use crate::audit::AuditOptions;
use crate::auth::authn::NO_PASSWORDS;
use crate::flow_control::options::FlowControlOptions;
use crate::registry::address_range::AddressRange;
use crate::storage::encryption::EncryptionConfig;

/// Settings of a server from its flags.
#[derive(Debug, Clone)]
pub struct Flags {
    pub service_cluster_ip_range: String,
    pub event_ttl: Duration,
    pub etcd_compaction_interval: Duration,
    pub access: AccessOptions,
    pub audit: AuditOptions,
    pub encryption: Option<EncryptionConfig>,
}

impl Default for Flags {
    fn default() -> Flags {
        Flags {
            service_cluster_ip_range: "10.96.0.0/12".to_owned(),
            event_ttl: Duration::from_secs(3600),
            etcd_compaction_interval: crate::controllers::compaction::INTERVAL,
            access: AccessOptions::default(),
            audit: AuditOptions::default(),
            encryption: None,
        }
    }
}

impl Flags {
    /// ClusterIP of the Service `default/kubernetes`, the first address of the range.
    pub fn kubernetes_service_ip(&self) -> Option<Ipv4Addr> {
        AddressRange::parse(&self.service_cluster_ip_range).map(|range| range.first())
    }

    /// Parses flags. Missing ones have their defaults. Where upstream has the path of a file,
    /// the value is the text of the file.
    pub fn parse(flags: &BTreeMap<String, String>) -> Result<Flags, FlagError> {
        let mut parsed = Flags::default();
        let mut plugins = PluginFlags::default();
        for (name, value) in flags {
            let invalid = |why: String| {
                FlagError::Invalid(if name.ends_with("-file") || name.ends_with("-config") {
                    // The text of a file may have keys and tokens.
                    format!("invalid argument for \"--{name}\" flag: {why}")
                } else {
                    format!("invalid argument {value:?} for \"--{name}\" flag: {why}")
                })
            };
            match name.as_str() {
                "service-cluster-ip-range" => {
                    AddressRange::parse(value)
                        .ok_or_else(|| invalid("want an IPv4 range such as 10.96.0.0/12".to_owned()))?;
                    parsed.service_cluster_ip_range.clone_from(value);
                }
                "event-ttl" => parsed.event_ttl = parse_duration(value).map_err(invalid)?,
                "etcd-compaction-interval" => {
                    parsed.etcd_compaction_interval = parse_duration(value).map_err(invalid)?;
                }
                limit if FlowControlOptions::has_flag(limit) => {
                    parsed.access.flow_control.set(limit, value).map_err(invalid)?;
                }
                "anonymous-auth" => {
                    parsed.access.anonymous_auth =
                        value.parse().map_err(|_| invalid("must be true or false".to_owned()))?;
                }
                "authorization-mode" => {
                    parsed.access.authorization_modes = parse_modes(value).map_err(invalid)?;
                }
                "encryption-provider-config" => {
                    parsed.encryption = Some(EncryptionConfig::parse(value).map_err(invalid)?);
                }
                "enable-admission-plugins" => plugins.enabled.clone_from(value),
                "disable-admission-plugins" => plugins.disabled.clone_from(value),
                "admission-control-config-file" => plugins.configuration.clone_from(value),
                "basic-auth-file" => {
                    return Err(FlagError::Removed { name: name.clone(), why: NO_PASSWORDS });
                }
                audit if AuditOptions::has_flag(audit) => parsed.audit.set(audit, value)?,
                access => {
                    let AccessOptions { authentication, authorization, .. } = &mut parsed.access;
                    let set = authentication.set(access, value).or_else(|| authorization.set(access, value));
                    set.ok_or_else(|| FlagError::Unknown(name.clone()))?.map_err(invalid)?;
                }
            }
        }
        parsed.complete(flags, &plugins).map_err(FlagError::Inconsistent)?;
        Ok(parsed)
    }

    /// Derives the settings that depend on several flags.
    fn complete(&mut self, flags: &BTreeMap<String, String>, plugins: &PluginFlags) -> Result<(), String> {
        let access = &mut self.access;
        access.flow_control.check()?;
        access.authentication.complete()?;
        access.authorization.complete(&mut access.authorization_modes, flags)?;
        access.plugins = parse_settings(&plugins.enabled, &plugins.disabled, &plugins.configuration)?;
        // With AlwaysAllow, anonymous users could do everything. As in upstream, they are rejected even with
        // `--anonymous-auth=true`.
        if access.authorization_modes.contains(&AuthorizationMode::AlwaysAllow) {
            access.anonymous_auth = false;
        }
        Ok(())
    }
}

#[derive(Default)]
struct PluginFlags {
    enabled: String,
    disabled: String,
    configuration: String,
}

fn parse_modes(value: &str) -> Result<Vec<AuthorizationMode>, String> {
    let mode = |name: &str| match name {
        "AlwaysAllow" => Ok(AuthorizationMode::AlwaysAllow),
        "AlwaysDeny" => Ok(AuthorizationMode::AlwaysDeny),
        "Node" => Ok(AuthorizationMode::Node),
        "RBAC" => Ok(AuthorizationMode::Rbac),
        "ABAC" => Ok(AuthorizationMode::Abac),
        "Webhook" => Ok(AuthorizationMode::Webhook),
        other => Err(format!(
            "{other:?} is not a valid mode; Node, RBAC, ABAC, Webhook, AlwaysAllow and AlwaysDeny are"
        )),
    };
    let modes = value.split(',').map(|name| mode(name.trim())).collect::<Result<Vec<_>, _>>()?;
    match modes.iter().enumerate().find(|(index, mode)| modes[..*index].contains(mode)) {
        Some((_, twice)) => Err(format!("{twice:?} is named more than once")),
        None => Ok(modes),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn parse(name: &str, value: &str) -> Result<Flags, FlagError> {
        Flags::parse(&BTreeMap::from([(name.to_owned(), value.to_owned())]))
    }

    #[track_caller]
    fn check_error(name: &str, value: &str, part: &str) {
        let error = parse(name, value).unwrap_err().to_string();
        assert!(error.contains(part), "{error}");
    }

    #[test]
    fn flags_have_upstream_names() {
        let modes = parse("authorization-mode", "RBAC,AlwaysDeny").unwrap().access.authorization_modes;
        assert_eq!(modes, [AuthorizationMode::Rbac, AuthorizationMode::AlwaysDeny]);
        let range = parse("service-cluster-ip-range", "10.0.0.0/24").unwrap().service_cluster_ip_range;
        assert_eq!(range, "10.0.0.0/24");
        assert!(!parse("anonymous-auth", "false").unwrap().access.anonymous_auth);
        assert!(!parse("anonymous-auth", "true").unwrap().access.anonymous_auth, "everything is allowed");
        assert!(parse("authorization-mode", "Node,RBAC").unwrap().access.anonymous_auth);
    }

    #[test]
    fn an_invalid_flag_returns_an_error() {
        let all = "invalid argument \"ABBA\" for \"--authorization-mode\" flag: \"ABBA\" is not a valid mode";
        check_error("authorization-mode", "ABBA", all);
        check_error("authorization-mode", "ABAC,RBAC", "ABAC's authorization policy file not passed");
        check_error(
            "authorization-policy-file",
            "{}",
            "cannot specify --authorization-policy-file without mode ABAC",
        );
        check_error("authentication-config", "kind: Pod", "invalid argument");
        check_error("oidc-issuer-url", "https://a", "must be specified together");
        check_error("authorization-mode", "RBAC,RBAC", "more than once");
        check_error("service-cluster-ip-range", "ten", "want an IPv4 range");
        check_error("max-requests-inflight", "-1", "must be a whole number that is not negative");
        check_error("enable-priority-and-fairness", "no", "must be true or false");
        check_error("event-ttl", "1", "time: missing unit");
        check_error("enable-admission-plugins", "Nope", "unknown");
        check_error("etcd-servers", "x", "unknown flag: --etcd-servers");
        check_error("audit-log-maxsize", "-1", "--audit-log-maxsize -1 can't be a negative number");
        check_error("audit-log-format", "xml", "invalid audit log format xml");
        check_error("audit-policy-file", "rules: []", "loading audit policy file: failed decoding: ");
        check_error("audit-webhook-config-file", "x", "initializing audit webhook: missing context");
        check_error("audit-webhook-mode", "fast", "invalid audit webhook mode fast, allowed modes are");
        check_error("audit-webhook-batch-max-size", "0", "max batch size 0, must be a positive number");
        check_error(
            "audit-webhook-truncate-enabled",
            "true",
            "unknown flag: --audit-webhook-truncate-enabled",
        );
        check_error("requestheader-client-ca-file", "x", "data does not contain any valid RSA or ECDSA");
        check_error("requestheader-group-headers", "a,,b", "empty value in \"requestheader-group-headers\"");
        check_error("requestheader-uid-headers", "X-Uid", "without specifying the standard X-Remote-Uid");
    }
}
