//! The issuers whose tokens the server accepts: the entries `jwt` of an `AuthenticationConfiguration`. Counterpart:
//! `k8s.io/apiserver/pkg/apis/apiserver`, with the checks of its package `validation`.

use std::sync::LazyLock;

use labkit_expr::{Environment, Expression};
use serde::de::Error;
use serde::{Deserialize, Deserializer};

use super::signature::ALGORITHMS;
use crate::auth::authn::service_account;

static ENVIRONMENT: LazyLock<Environment> = LazyLock::new(Environment::rules);

/// An issuer, and how the claims of its tokens become a user.
#[derive(Debug, Clone, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct JwtAuthenticator {
    pub(super) issuer: Issuer,
    #[serde(default)]
    pub(super) claim_validation_rules: Vec<ValidationRule>,
    pub(super) claim_mappings: ClaimMappings,
    #[serde(default)]
    pub(super) user_validation_rules: Vec<ValidationRule>,
    /// `--oidc-signing-algs`. The file has no such field.
    #[serde(skip, default = "all_algorithms")]
    pub(super) signing_algorithms: Vec<String>,
}

#[derive(Debug, Clone, Default, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields, default)]
pub(super) struct Issuer {
    pub url: String,
    /// `discoveryURL`: where the discovery document is, if it is not below `url`.
    #[serde(rename = "discoveryURL")]
    pub discovery_url: String,
    /// CA certificates of the issuer, as PEM.
    pub certificate_authority: String,
    pub audiences: Vec<String>,
    pub audience_match_policy: String,
}

#[derive(Debug, Clone, Default, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields, default)]
pub(super) struct ClaimMappings {
    pub username: ClaimMapping,
    pub groups: ClaimMapping,
    pub uid: ClaimMapping,
    pub extra: Vec<ExtraMapping>,
}

/// The value of a claim with a prefix, or of an expression.
#[derive(Debug, Clone, Default, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields, default)]
pub(super) struct ClaimMapping {
    pub claim: String,
    pub prefix: Option<String>,
    #[serde(deserialize_with = "optional_expression")]
    pub expression: Option<Expression>,
}

#[derive(Debug, Clone, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub(super) struct ExtraMapping {
    pub key: String,
    #[serde(deserialize_with = "expression")]
    pub value_expression: Expression,
}

/// A condition for claims or users: a claim with a required value, or an expression.
#[derive(Debug, Clone, Default, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields, default)]
pub(super) struct ValidationRule {
    pub claim: String,
    pub required_value: String,
    #[serde(deserialize_with = "optional_expression")]
    pub expression: Option<Expression>,
    pub message: String,
}

fn all_algorithms() -> Vec<String> {
    ALGORITHMS.map(str::to_owned).to_vec()
}

fn expression<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Expression, D::Error> {
    let source = String::deserialize(deserializer)?;
    ENVIRONMENT.compile(&source).map_err(|error| D::Error::custom(format!("{source:?}: {error}")))
}

fn optional_expression<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Option<Expression>, D::Error> {
    expression(deserializer).map(Some)
}

impl Issuer {
    pub fn discovery_document(&self) -> String {
        match self.discovery_url.as_str() {
            "" => format!("{}/.well-known/openid-configuration", self.url.trim_end_matches('/')),
            url => url.to_owned(),
        }
    }
}

/// The settings of an `AuthenticationConfiguration`.
#[derive(Debug, Default, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub(crate) struct AuthenticationConfiguration {
    api_version: String,
    kind: String,
    #[serde(default)]
    pub jwt: Vec<JwtAuthenticator>,
    pub anonymous: Option<AnonymousAuthentication>,
}

/// Which requests without credentials are served.
#[derive(Debug, Clone, Default, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub(crate) struct AnonymousAuthentication {
    pub enabled: bool,
    #[serde(default)]
    pub conditions: Vec<AnonymousCondition>,
}

#[derive(Debug, Clone, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct AnonymousCondition {
    pub path: String,
}

impl AuthenticationConfiguration {
    pub fn parse(text: &str) -> Result<AuthenticationConfiguration, String> {
        let parsed: AuthenticationConfiguration =
            serde_yaml::from_str(text).map_err(|error| error.to_string())?;
        let version = parsed.api_version.strip_prefix("apiserver.config.k8s.io/");
        if parsed.kind != "AuthenticationConfiguration"
            || !matches!(version, Some("v1alpha1" | "v1beta1" | "v1"))
        {
            return Err(format!(
                "no kind {:?} is registered for version {:?}; \
                 AuthenticationConfiguration of apiserver.config.k8s.io/v1 is",
                parsed.kind, parsed.api_version
            ));
        }
        let mut problems: Vec<String> = Vec::new();
        for (index, authenticator) in parsed.jwt.iter().enumerate() {
            problems.extend(authenticator.problems(&format!("jwt[{index}]")));
            let url = &authenticator.issuer.url;
            if !url.is_empty() && parsed.jwt[..index].iter().any(|other| other.issuer.url == *url) {
                problems.push(format!("jwt[{index}].issuer.url: Duplicate value: {url:?}"));
            }
        }
        let anonymous = parsed.anonymous.as_ref();
        if anonymous.is_some_and(|anonymous| !anonymous.enabled && !anonymous.conditions.is_empty()) {
            problems.push(
                "anonymous.conditions: Invalid value: enabled should be set to true when conditions are defined"
                    .to_owned(),
            );
        }
        match problems.as_slice() {
            [] => Ok(parsed),
            [one] => Err(one.clone()),
            all => Err(format!("[{}]", all.join(", "))),
        }
    }
}

impl JwtAuthenticator {
    /// Returns what is wrong with the entry at `path`.
    fn problems(&self, path: &str) -> Vec<String> {
        let mut problems = Vec::new();
        let mut report = |field: &str, why: &str| problems.push(format!("{path}.{field}: {why}"));
        let Issuer { url, discovery_url, audiences, audience_match_policy, .. } = &self.issuer;
        match url.as_str() {
            "" => report("issuer.url", "Required value: URL is required"),
            service_account::ISSUER => report(
                "issuer.url",
                &format!("Invalid value: {url:?}: URL must not overlap with disallowed issuers: [{url}]"),
            ),
            url if !url.starts_with("https://") => {
                report("issuer.url", &format!("Invalid value: {url:?}: URL scheme must be https"));
            }
            _ => {}
        }
        if !discovery_url.is_empty() && !discovery_url.starts_with("https://") {
            let why = format!("Invalid value: {discovery_url:?}: URL scheme must be https");
            report("issuer.discoveryURL", &why);
        }
        if audiences.is_empty() {
            report("issuer.audiences", "Required value: at least one issuer.audiences is required");
        }
        if audiences.len() > 1 && audience_match_policy != "MatchAny" {
            let why = "Invalid value: \"\": audienceMatchPolicy must be MatchAny for multiple audiences";
            report("issuer.audienceMatchPolicy", why);
        }
        let ClaimMappings { username, groups, uid, .. } = &self.claim_mappings;
        if username.claim.is_empty() && username.expression.is_none() {
            report("claimMappings.username", "Required value: claim or expression is required");
        }
        for (name, mapping) in [("username", username), ("groups", groups), ("uid", uid)] {
            if !mapping.claim.is_empty() && mapping.expression.is_some() {
                let why = "Invalid value: \"\": expression and claim can't both be set";
                report(&format!("claimMappings.{name}"), why);
            }
            if !mapping.claim.is_empty() && mapping.prefix.is_none() && name != "uid" {
                let why = "Required value: prefix is required when claim is set. It can be set to an empty string to disable prefixing";
                report(&format!("claimMappings.{name}.prefix"), why);
            }
        }
        problems
    }
}

/// The `--oidc-*` flags, an older way to configure one issuer.
#[derive(Debug, Clone, Default)]
pub(crate) struct OidcFlags {
    issuer_url: String,
    client_id: String,
    ca_pem: String,
    username_claim: String,
    username_prefix: String,
    groups_claim: String,
    groups_prefix: String,
    required_claims: Vec<ValidationRule>,
    signing_algorithms: Vec<String>,
}

impl OidcFlags {
    /// Sets `--oidc-NAME`. Returns `None` for an unknown flag.
    pub fn set(&mut self, name: &str, value: &str) -> Option<Result<(), String>> {
        let field = match name {
            "issuer-url" => &mut self.issuer_url,
            "client-id" => &mut self.client_id,
            "ca-file" => &mut self.ca_pem,
            "username-claim" => &mut self.username_claim,
            "username-prefix" => &mut self.username_prefix,
            "groups-claim" => &mut self.groups_claim,
            "groups-prefix" => &mut self.groups_prefix,
            "required-claim" => return Some(self.set_required_claims(value)),
            "signing-algs" => return Some(self.set_algorithms(value)),
            _ => return None,
        };
        value.clone_into(field);
        Some(Ok(()))
    }

    fn set_required_claims(&mut self, value: &str) -> Result<(), String> {
        for pair in value.split(',').filter(|pair| !pair.is_empty()) {
            let (claim, wanted) = pair
                .split_once('=')
                .ok_or_else(|| format!("malformed pair, expect string=string: {pair}"))?;
            let (claim, required_value) = (claim.trim().to_owned(), wanted.trim().to_owned());
            self.required_claims.push(ValidationRule { claim, required_value, ..ValidationRule::default() });
        }
        Ok(())
    }

    fn set_algorithms(&mut self, value: &str) -> Result<(), String> {
        self.signing_algorithms = value.split(',').map(|name| name.trim().to_owned()).collect();
        match self.signing_algorithms.iter().find(|name| !ALGORITHMS.contains(&name.as_str())) {
            Some(name) => Err(format!("oidc: unsupported signing alg: {name:?}")),
            None => Ok(()),
        }
    }

    /// Returns the issuer, or `None` without flags.
    pub fn authenticator(self) -> Result<Option<JwtAuthenticator>, String> {
        let is_named = [&self.issuer_url, &self.client_id].map(|value| !value.is_empty());
        let has_others = [
            &self.ca_pem,
            &self.username_claim,
            &self.username_prefix,
            &self.groups_claim,
            &self.groups_prefix,
        ]
        .iter()
        .any(|value| !value.is_empty());
        if is_named != [true, true] {
            return if is_named != [false, false] || has_others {
                Err("oidc-issuer-url and oidc-client-id must be specified together when any oidc-* flags are set"
                        .to_owned())
            } else {
                Ok(None)
            };
        }
        let or = |value: String, default: &str| if value.is_empty() { default.to_owned() } else { value };
        let username_claim = or(self.username_claim, "sub");
        // Without a prefix, users of the issuer could have the names of other users.
        let username_prefix = match (self.username_prefix.as_str(), username_claim.as_str()) {
            ("-", _) | ("", "email") => String::new(),
            ("", _) => format!("{}#", self.issuer_url),
            (prefix, _) => prefix.to_owned(),
        };
        let mapping =
            |claim: String, prefix: String| ClaimMapping { claim, prefix: Some(prefix), expression: None };
        let mut algorithms = self.signing_algorithms;
        if algorithms.is_empty() {
            algorithms.push("RS256".to_owned());
        }
        let authenticator = JwtAuthenticator {
            issuer: Issuer {
                url: self.issuer_url,
                certificate_authority: self.ca_pem,
                audiences: vec![self.client_id],
                ..Issuer::default()
            },
            claim_validation_rules: self.required_claims,
            claim_mappings: ClaimMappings {
                username: mapping(username_claim, username_prefix),
                groups: mapping(self.groups_claim, self.groups_prefix),
                ..ClaimMappings::default()
            },
            user_validation_rules: Vec::new(),
            signing_algorithms: algorithms,
        };
        match authenticator.problems("jwt[0]").first() {
            Some(problem) => Err(problem.clone()),
            None => Ok(Some(authenticator)),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const HEAD: &str = "apiVersion: apiserver.config.k8s.io/v1beta1\nkind: AuthenticationConfiguration\n";

    #[track_caller]
    fn check_error(text: &str, expected: &str) {
        let error = AuthenticationConfiguration::parse(text).unwrap_err();
        assert!(error.contains(expected), "{error}");
    }

    #[test]
    fn a_configuration_is_checked() {
        let issuer = "issuer: {url: 'https://issuer', audiences: [a]}";
        let name = "claimMappings: {username: {claim: sub, prefix: ''}}";
        let parse = |jwt: &str| AuthenticationConfiguration::parse(&format!("{HEAD}jwt:\n- {{{jwt}}}\n"));
        assert_eq!(parse(&format!("{issuer}, {name}")).unwrap().jwt.len(), 1);
        check_error("kind: Config\napiVersion: v1\n", "no kind \"Config\" is registered");
        let error = parse(&format!("issuer: {{url: 'http://issuer'}}, {name}")).unwrap_err();
        assert_eq!(
            error,
            "[jwt[0].issuer.url: Invalid value: \"http://issuer\": URL scheme must be https, \
             jwt[0].issuer.audiences: Required value: at least one issuer.audiences is required]"
        );
        let error = parse(&format!("{issuer}, claimMappings: {{username: {{claim: sub}}}}")).unwrap_err();
        assert!(error.starts_with("jwt[0].claimMappings.username.prefix: Required value"), "{error}");
        let error =
            parse(&format!("{issuer}, claimMappings: {{username: {{expression: 'claims.'}}}}")).unwrap_err();
        assert!(error.contains("claims."), "{error}");
    }

    #[test]
    fn flags_configure_one_issuer() {
        let authenticator = |flags: &[(&str, &str)]| {
            let mut set = OidcFlags::default();
            for (name, value) in flags {
                set.set(name, value).unwrap()?;
            }
            set.authenticator()
        };
        assert!(authenticator(&[]).unwrap().is_none());
        assert!(
            authenticator(&[("issuer-url", "https://a")]).unwrap_err().contains("must be specified together")
        );
        let needed = [("issuer-url", "https://a"), ("client-id", "kubernetes")];
        let found = authenticator(&needed).unwrap().unwrap();
        assert_eq!(found.claim_mappings.username.prefix.as_deref(), Some("https://a#"));
        assert_eq!(found.signing_algorithms, ["RS256"]);
        let error = authenticator(&[("signing-algs", "none")]).unwrap_err();
        assert_eq!(error, "oidc: unsupported signing alg: \"none\"");
    }
}
