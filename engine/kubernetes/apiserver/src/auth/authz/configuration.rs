//! `--authorization-config`: the authorizers in their order, with any number of webhooks. Counterpart:
//! `AuthorizationConfiguration` of `k8s.io/apiserver/pkg/apis/apiserver`, with the checks of its package `validation`.

use std::collections::BTreeMap;
use std::time::Duration;

use labkit_api::StatusCause;
use labkit_api::duration::{format_duration, parse_duration};
use labkit_api::validation::is_dns1123_subdomain;
use labkit_expr::{CelType, Checker, Dialect, Environment, Expression};
use labkit_kinds::validation::field;
use serde::Deserialize;
use serde_json::Value;

use super::webhook::AuthorizationWebhook;
use crate::config::access_options::AuthorizationMode;
use crate::config::configuration_file::{ensure_valid, fields_of};
use crate::outbound::webhooks::review_webhook::ReviewWebhook;

const API_VERSIONS: [&str; 3] =
    ["apiserver.config.k8s.io/v1", "apiserver.config.k8s.io/v1beta1", "apiserver.config.k8s.io/v1alpha1"];
const TIMEOUT_MAX: Duration = Duration::from_secs(30);
const CONDITIONS_MAX: u8 = 64;

const TYPES: [(&str, AuthorizationMode); 6] = [
    ("ABAC", AuthorizationMode::Abac),
    ("AlwaysAllow", AuthorizationMode::AlwaysAllow),
    ("AlwaysDeny", AuthorizationMode::AlwaysDeny),
    ("Node", AuthorizationMode::Node),
    ("RBAC", AuthorizationMode::Rbac),
    ("Webhook", AuthorizationMode::Webhook),
];

#[derive(Default, Deserialize)]
#[serde(deny_unknown_fields, default)]
struct File {
    authorizers: Vec<Authorizer>,
}

#[derive(Default, Deserialize)]
#[serde(deny_unknown_fields, default)]
struct Authorizer {
    r#type: String,
    name: String,
    webhook: Option<Webhook>,
}

#[derive(Default, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields, default)]
struct Webhook {
    timeout: String,
    #[serde(rename = "authorizedTTL")]
    authorized_ttl: String,
    #[serde(rename = "unauthorizedTTL")]
    unauthorized_ttl: String,
    cache_authorized_requests: Option<bool>,
    cache_unauthorized_requests: Option<bool>,
    subject_access_review_version: String,
    match_condition_subject_access_review_version: String,
    failure_policy: String,
    connection_info: ConnectionInfo,
    match_conditions: Vec<MatchCondition>,
}

#[derive(Default, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields, default)]
struct ConnectionInfo {
    r#type: String,
    /// The text of the file. Upstream has its path.
    kube_config_file: String,
}

#[derive(Default, Deserialize)]
#[serde(deny_unknown_fields, default)]
struct MatchCondition {
    expression: String,
}

/// Returns the modes, and the settings of each mode `Webhook` among them.
pub(super) fn parse(text: &str) -> Result<(Vec<AuthorizationMode>, Vec<AuthorizationWebhook>), String> {
    let failed = |why: String| format!("failed to load AuthorizationConfiguration from file: {why}");
    let document: Value = serde_yaml::from_str(text).map_err(|error| failed(error.to_string()))?;
    let fields = fields_of(&document, "AuthorizationConfiguration", &API_VERSIONS).map_err(failed)?;
    let file: File = serde_json::from_value(fields).map_err(|error| failed(error.to_string()))?;
    let (mut modes, mut webhooks, mut errors) = (Vec::new(), Vec::new(), Vec::new());
    if file.authorizers.is_empty() {
        errors.push(field::required("authorizers", "at least one authorization mode must be defined"));
    }
    for (index, Authorizer { r#type, name, webhook }) in file.authorizers.iter().enumerate() {
        let mut entry = Entry { index, errors: &mut errors };
        entry.check_choice("type", r#type, &TYPES.map(|(name, _)| name));
        let Some(&(_, mode)) = TYPES.iter().find(|(name, _)| *name == r#type.as_str()) else { continue };
        let is_webhook = mode == AuthorizationMode::Webhook;
        if !is_webhook && modes.contains(&mode) {
            entry.add(field::duplicate("type", r#type));
            continue;
        }
        modes.push(mode);
        entry.check_name(name, &file.authorizers[..index]);
        match webhook {
            Some(webhook) if is_webhook => webhooks.push(entry.webhook(webhook)),
            Some(_) => {
                entry.add(field::invalid("webhook", "non-null", "may only be specified when type=Webhook"))
            }
            None if is_webhook => entry.add(field::required("webhook", "required when type=Webhook")),
            None => {}
        }
    }
    ensure_valid(&errors)?;
    for Authorizer { r#type: kind, name, .. } in file.authorizers.iter().filter(|one| one.webhook.is_none()) {
        let expected = kind.to_lowercase();
        if *name != expected {
            return Err(format!("expected name {expected} for authorizer {kind} instead of {name}"));
        }
    }
    Ok((modes, webhooks))
}

/// Collects the errors of one authorizer. As upstream, the paths of a webhook's fields do not contain `webhook`.
struct Entry<'a> {
    index: usize,
    errors: &'a mut Vec<StatusCause>,
}

impl Entry<'_> {
    fn add(&mut self, error: StatusCause) {
        self.errors
            .push(StatusCause { field: format!("authorizers[{}].{}", self.index, error.field), ..error });
    }

    fn check_choice(&mut self, path: &str, value: &str, supported: &[&str]) {
        if value.is_empty() {
            self.add(field::required(path, ""));
        } else if !supported.contains(&value) {
            self.add(field::not_supported(path, value, supported));
        }
    }

    fn check_name(&mut self, name: &str, earlier: &[Authorizer]) {
        let complaints = is_dns1123_subdomain(name).join(", ");
        if name.is_empty() {
            self.add(field::required("name", ""));
        } else if earlier.iter().any(|other| other.name == name) {
            self.add(field::duplicate("name", name));
        } else if !complaints.is_empty() {
            self.add(field::invalid("name", name, &format!("authorizer name is invalid: {complaints}")));
        }
    }

    fn webhook(&mut self, given: &Webhook) -> AuthorizationWebhook {
        let defaults = AuthorizationWebhook::default();
        let limits = "must be > 0s and <= 30s";
        let timeout = self.duration("timeout", &given.timeout, limits);
        match timeout {
            Some(Duration::ZERO) => self.add(field::required("timeout", "")),
            Some(long) if long > TIMEOUT_MAX => {
                self.add(field::invalid("timeout", &format_duration(long), limits))
            }
            _ => {}
        }
        let mut ttl = |path: &str, text: &str, is_cached: Option<bool>, default: Duration| {
            let ttl = self.duration(path, text, "must be > 0s").filter(|ttl| !ttl.is_zero());
            if is_cached == Some(false) { Duration::ZERO } else { ttl.unwrap_or(default) }
        };
        let authorized_ttl = ttl(
            "authorizedTTL",
            &given.authorized_ttl,
            given.cache_authorized_requests,
            defaults.authorized_ttl,
        );
        let unauthorized_ttl = ttl(
            "unauthorizedTTL",
            &given.unauthorized_ttl,
            given.cache_unauthorized_requests,
            defaults.unauthorized_ttl,
        );
        let version = given.subject_access_review_version.clone();
        self.check_choice("subjectAccessReviewVersion", &version, &["v1", "v1beta1"]);
        let path = "matchConditionSubjectAccessReviewVersion";
        match given.match_condition_subject_access_review_version.as_str() {
            "" if given.match_conditions.is_empty() => {}
            "" => self.add(field::required(path, "required if match conditions are specified")),
            version => self.check_choice(path, version, &["v1"]),
        }
        self.check_choice("failurePolicy", &given.failure_policy, &["NoOpinion", "Deny"]);
        let mut webhook = self.connection(&given.connection_info);
        if let Some((webhook, timeout)) = webhook.as_mut().zip(timeout) {
            webhook.timeout = timeout;
        }
        AuthorizationWebhook {
            webhook,
            version,
            authorized_ttl,
            unauthorized_ttl,
            denies_on_failure: given.failure_policy == "Deny",
            match_conditions: self.conditions(&given.match_conditions),
        }
    }

    /// A missing duration is zero.
    fn duration(&mut self, path: &str, text: &str, limits: &str) -> Option<Duration> {
        let parsed = if text.is_empty() { Ok(Duration::ZERO) } else { parse_duration(text) };
        if let Err(why) = &parsed {
            self.add(field::invalid(path, text, if text.starts_with('-') { limits } else { why }));
        }
        parsed.ok()
    }

    fn connection(&mut self, info: &ConnectionInfo) -> Option<ReviewWebhook> {
        const FILE: &str = "connectionInfo.kubeConfigFile";
        self.check_choice("connectionInfo.type", &info.r#type, &["InClusterConfig", "KubeConfigFile"]);
        let error = match (info.r#type.as_str(), info.kube_config_file.as_str()) {
            ("InClusterConfig", _) => {
                field::forbidden("connectionInfo.type", "InClusterConfig is not served; use KubeConfigFile")
            }
            ("KubeConfigFile", "") => field::required(FILE, ""),
            ("KubeConfigFile", path) if path.starts_with('/') => {
                field::invalid(FILE, path, "has the text of the kubeconfig here, not the path of a file")
            }
            ("KubeConfigFile", path) if !path.contains([':', '\n']) => {
                field::invalid(FILE, path, "must be an absolute path")
            }
            ("KubeConfigFile", text) => match ReviewWebhook::parse(text) {
                Ok(webhook) => return Some(webhook),
                // The text has credentials.
                Err(why) => field::invalid_without_value(FILE, &why),
            },
            _ => return None,
        };
        self.add(error);
        None
    }

    fn conditions(&mut self, conditions: &[MatchCondition]) -> Vec<Expression> {
        let mut compiled = Vec::new();
        if conditions.len() > usize::from(CONDITIONS_MAX) {
            self.add(field::too_many("matchConditions", conditions.len(), CONDITIONS_MAX.into()));
            return compiled;
        }
        let (environment, checker) =
            (Environment::rules(), Checker::new(Dialect::Common).with("request", request_type()));
        for (index, MatchCondition { expression }) in conditions.iter().enumerate() {
            let path = format!("matchConditions[{index}].expression");
            if expression.trim().is_empty() {
                self.add(field::required(path, ""));
            } else if conditions[..index].iter().any(|other| other.expression == *expression) {
                self.add(field::duplicate(path, expression));
            } else {
                match checker
                    .check(expression)
                    .and_then(|_| environment.compile(expression).map_err(|error| error.to_string()))
                {
                    Ok(expression) => compiled.push(expression),
                    Err(error) => {
                        self.add(field::invalid(path, expression, &format!("compilation failed: {error}")))
                    }
                }
            }
        }
        compiled
    }
}

/// The type of the variable `request` in match conditions.
fn request_type() -> CelType {
    let object = |name: &str, texts: &[&str]| {
        let mut of = CelType::object(name, BTreeMap::new());
        texts.iter().for_each(|field| of.add_field(field, CelType::STRING));
        of
    };
    let fields = ["namespace", "verb", "group", "version", "resource", "subresource", "name"];
    let mut resource = object("kubernetes.ResourceAttributes", &fields);
    resource.add_field("fieldSelector", CelType::Dyn);
    let mut request = object("kubernetes.SubjectAccessReviewSpec", &["user", "uid"]);
    request.add_field("groups", CelType::list(CelType::STRING));
    request.add_field("extra", CelType::map(CelType::STRING, CelType::list(CelType::STRING)));
    request.add_field("resourceAttributes", resource);
    request.add_field("nonResourceAttributes", object("kubernetes.NonResourceAttributes", &["path", "verb"]));
    request
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    const KUBECONFIG: &str = "{current-context: c, contexts: [{name: c, context: {cluster: c, user: u}}], \
        clusters: [{name: c, cluster: {server: 'https://localhost'}}], users: [{name: u, user: {}}]}";

    #[track_caller]
    fn check(authorizers: Value, expected: &str) {
        let file = json!({"apiVersion": API_VERSIONS[0], "kind": "AuthorizationConfiguration", "authorizers": authorizers});
        let found = parse(&file.to_string()).map_or_else(|error| error, |(modes, _)| format!("{modes:?}"));
        assert!(found.starts_with(expected), "{found}");
    }

    #[track_caller]
    fn check_webhook(field: &str, value: Value, expected: &str) {
        let mut webhook = json!({
            "timeout": "3s", "subjectAccessReviewVersion": "v1", "matchConditionSubjectAccessReviewVersion": "v1",
            "failurePolicy": "Deny", "connectionInfo": {"type": "KubeConfigFile", "kubeConfigFile": KUBECONFIG},
        });
        webhook[field] = value;
        check(
            json!([{"type": "Webhook", "name": "a", "webhook": webhook}]),
            &format!("authorizers[0].{expected}"),
        );
    }

    #[test]
    fn authorizers_have_a_known_type_and_its_name() {
        let (node, rbac) = (json!({"type": "Node", "name": "node"}), json!({"type": "RBAC", "name": "rbac"}));
        check(json!([node, rbac]), "[Node, Rbac]");
        check(json!([]), "authorizers: Required value: at least one authorization mode must be defined");
        check(json!([node, node]), "authorizers[1].type: Duplicate value: \"Node\"");
        check(
            json!([{"type": "rbac"}]),
            "authorizers[0].type: Unsupported value: \"rbac\": supported values: \"ABAC\"",
        );
        check(
            json!([{"type": "RBAC", "name": "roles"}]),
            "expected name rbac for authorizer RBAC instead of roles",
        );
        check(
            json!([{"type": "Webhook"}]),
            "[authorizers[0].name: Required value, authorizers[0].webhook: Required value: required when type=Webhook]",
        );
        check(
            json!([{"kind": "Node"}]),
            "failed to load AuthorizationConfiguration from file: unknown field `kind`",
        );
    }

    #[test]
    fn a_webhook_is_checked() {
        check_webhook("timeout", json!("1m"), "timeout: Invalid value: \"1m0s\": must be > 0s and <= 30s");
        check_webhook("timeout", json!(""), "timeout: Required value");
        check_webhook("authorizedTTL", json!("-1s"), "authorizedTTL: Invalid value: \"-1s\": must be > 0s");
        check_webhook("failurePolicy", json!("Fail"), "failurePolicy: Unsupported value: \"Fail\"");
        check_webhook(
            "connectionInfo",
            json!({"type": "KubeConfigFile", "kubeConfigFile": "hook.conf"}),
            "connectionInfo.kubeConfigFile: Invalid value: \"hook.conf\": must be an absolute path",
        );
        check_webhook(
            "matchConditions",
            json!([{"expression": "request.usr == 'a'"}]),
            "matchConditions[0].expression: Invalid value: \"request.usr == 'a'\": compilation failed: ",
        );
        check_webhook(
            "matchConditions",
            json!([{"expression": "request."}]),
            "matchConditions[0].expression: Invalid value: \"request.\": compilation failed: ",
        );
        check_webhook(
            "matchConditions",
            json!([{"expression": "true"}, {"expression": "true"}]),
            "matchConditions[1].expression: Duplicate value: \"true\"",
        );
    }
}
