//! The audit policy: which requests are recorded, and in how much detail. Counterparts:
//! `k8s.io/apiserver/pkg/audit/policy`, `pkg/apis/audit/validation`.

use std::sync::Arc;

use labkit_api::validation::is_dns1123_subdomain;
use labkit_api::{StatusCause, UserInfo};
use labkit_kinds::validation::field;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use super::target::{ObjectReference, Target};
use crate::auth::authz::non_resource_url_matches;
use crate::codec::strict_json;

/// How much of a request is recorded.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize)]
pub(crate) enum Level {
    None,
    /// User, time, object, decision.
    Metadata,
    /// In addition, the object of the request.
    Request,
    /// In addition, the object of the response.
    RequestResponse,
}

/// The stages of a request at which an audit event can be written.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
pub(super) enum Stage {
    RequestReceived,
    /// The headers of a long response were sent.
    ResponseStarted,
    ResponseComplete,
    Panic,
}

const LEVELS: [(&str, Level); 4] = [
    ("Metadata", Level::Metadata),
    ("None", Level::None),
    ("Request", Level::Request),
    ("RequestResponse", Level::RequestResponse),
];
const STAGES: [(&str, Stage); 4] = [
    ("RequestReceived", Stage::RequestReceived),
    ("ResponseStarted", Stage::ResponseStarted),
    ("ResponseComplete", Stage::ResponseComplete),
    ("Panic", Stage::Panic),
];

/// `audit.k8s.io/v1.Policy`. The first rule that selects a request applies.
#[derive(Debug, Clone, Default, PartialEq)]
pub struct AuditPolicy {
    rules: Vec<Arc<Rule>>,
    /// Unknown and duplicate fields, which have no effect.
    pub warnings: Vec<String>,
}

/// A rule with the defaults of its policy.
#[derive(Debug, Clone, PartialEq)]
pub(super) struct Rule {
    pub level: Level,
    pub omitted_stages: Vec<Stage>,
    pub omits_managed_fields: bool,
    selector: RuleDocument,
}

#[derive(Debug, Default, Deserialize)]
#[serde(rename_all = "camelCase", default)]
struct PolicyDocument {
    rules: Vec<RuleDocument>,
    omit_stages: Vec<String>,
    omit_managed_fields: bool,
}

#[derive(Debug, Clone, Default, PartialEq, Deserialize)]
#[serde(rename_all = "camelCase", default)]
struct RuleDocument {
    level: String,
    users: Vec<String>,
    user_groups: Vec<String>,
    verbs: Vec<String>,
    resources: Vec<GroupResources>,
    namespaces: Vec<String>,
    #[serde(rename = "nonResourceURLs")]
    non_resource_urls: Vec<String>,
    omit_stages: Vec<String>,
    omit_managed_fields: Option<bool>,
}

#[derive(Debug, Clone, Default, PartialEq, Deserialize)]
#[serde(rename_all = "camelCase", default)]
struct GroupResources {
    group: String,
    resources: Vec<String>,
    resource_names: Vec<String>,
}

const POLICY_FIELDS: &[&str] =
    &["apiVersion", "kind", "metadata", "rules", "omitStages", "omitManagedFields"];
const RULE_FIELDS: &[&str] = &[
    "level",
    "users",
    "userGroups",
    "verbs",
    "resources",
    "namespaces",
    "nonResourceURLs",
    "omitStages",
    "omitManagedFields",
];
const GROUP_FIELDS: &[&str] = &["group", "resources", "resourceNames"];

impl AuditPolicy {
    /// Parses the text of a policy file. Errors have upstream's text.
    pub fn parse(text: &str) -> Result<AuditPolicy, String> {
        let undecodable = |error: &dyn std::fmt::Display| format!("failed decoding: {error}");
        let (value, report) = strict_json::from_yaml(text.as_bytes()).map_err(|error| undecodable(&error))?;
        let named = |name: &str| value.get(name).and_then(Value::as_str).unwrap_or_default();
        for (name, field) in [("Kind", "kind"), ("apiVersion", "apiVersion")] {
            if named(field).is_empty() {
                return Err(undecodable(&format!("Object '{name}' is missing in '{value}'")));
            }
        }
        if (named("kind"), named("apiVersion")) != ("Policy", "audit.k8s.io/v1") {
            let (kind, version) = (named("kind"), named("apiVersion"));
            return Err(undecodable(&format!("no kind {kind:?} is registered for version {version:?}")));
        }
        let mut warnings = report.duplicates;
        warnings.extend(unknown_fields(&value));
        let document = PolicyDocument::deserialize(&value).map_err(|error| undecodable(&error))?;
        let errors = field::messages(&validate(&document));
        match errors.as_slice() {
            [] if document.rules.is_empty() => Err("loaded illegal policy with 0 rules".to_owned()),
            [] => Ok(AuditPolicy { rules: rules(document), warnings }),
            [one] => Err(one.clone()),
            many => Err(format!("[{}]", many.join(", "))),
        }
    }

    /// Returns the rule for a request, or `None` if the request is not recorded.
    pub(super) fn rule(&self, user: Option<&UserInfo>, target: &Target) -> Option<&Arc<Rule>> {
        let rule = self.rules.iter().find(|rule| rule.selector.selects(user, target))?;
        (rule.level != Level::None).then_some(rule)
    }
}

impl Rule {
    /// Returns the rule for a request that has a report, but no events.
    pub fn without_events() -> Rule {
        Rule {
            level: Level::Metadata,
            omitted_stages: STAGES.map(|(_, stage)| stage).to_vec(),
            omits_managed_fields: true,
            selector: RuleDocument::default(),
        }
    }
}

fn rules(document: PolicyDocument) -> Vec<Arc<Rule>> {
    let PolicyDocument { rules, omit_stages, omit_managed_fields } = document;
    let stage = |name: &String| STAGES.iter().find(|(known, _)| known == name).map(|(_, stage)| *stage);
    let rule = |selector: RuleDocument| Rule {
        level: LEVELS
            .iter()
            .find(|(name, _)| *name == selector.level)
            .map_or(Level::None, |(_, level)| *level),
        omitted_stages: omit_stages.iter().chain(&selector.omit_stages).filter_map(stage).collect(),
        omits_managed_fields: selector.omit_managed_fields.unwrap_or(omit_managed_fields),
        selector,
    };
    rules.into_iter().map(rule).map(Arc::new).collect()
}

/// Returns warnings such as `unknown field "rules[0].user"`.
fn unknown_fields(policy: &Value) -> Vec<String> {
    fn check(value: &Value, path: &str, known: &[&str], unknown: &mut Vec<String>) {
        let names = value.as_object().into_iter().flat_map(|fields| fields.keys());
        let names = names.filter(|name| !known.contains(&name.as_str()));
        unknown.extend(names.map(|name| format!("unknown field {:?}", format!("{path}{name}"))));
    }
    let list = |value: &Value, name: &str| value[name].as_array().cloned().unwrap_or_default();
    let mut unknown = Vec::new();
    check(policy, "", POLICY_FIELDS, &mut unknown);
    for (index, rule) in list(policy, "rules").iter().enumerate() {
        check(rule, &format!("rules[{index}]."), RULE_FIELDS, &mut unknown);
        for (number, group) in list(rule, "resources").iter().enumerate() {
            check(group, &format!("rules[{index}].resources[{number}]."), GROUP_FIELDS, &mut unknown);
        }
    }
    unknown
}

fn validate(policy: &PolicyDocument) -> Vec<StatusCause> {
    let mut errors = validate_stages(&policy.omit_stages, "omitStages");
    for (index, rule) in policy.rules.iter().enumerate() {
        let at = |field: &str| format!("rules[{index}].{field}");
        if rule.level.is_empty() {
            errors.push(field::required(at("level"), ""));
        } else if !LEVELS.iter().any(|(name, _)| *name == rule.level) {
            errors.push(field::not_supported(at("level"), &rule.level, &LEVELS.map(|(name, _)| name)));
        }
        errors.extend(validate_urls(&rule.non_resource_urls, &at("nonResourceURLs")));
        for group in &rule.resources {
            let why = is_dns1123_subdomain(&group.group).join(",");
            if !matches!(group.group.as_str(), "" | "*") && !why.is_empty() {
                errors.push(field::invalid(at("resources.group"), &group.group, &why));
            }
            if !group.resource_names.is_empty() && group.resources.is_empty() {
                let why = "using resourceNames requires at least one resource";
                errors.push(field::invalid(
                    at("resources.resourceNames"),
                    &Value::from(group.resource_names.clone()),
                    why,
                ));
            }
        }
        errors.extend(validate_stages(&rule.omit_stages, &at("omitStages")));
        let has_resources = !rule.resources.is_empty() || !rule.namespaces.is_empty();
        if !rule.non_resource_urls.is_empty() && has_resources {
            let why = "rules cannot apply to both regular resources and non-resource URLs";
            let urls = Value::from(rule.non_resource_urls.clone());
            errors.push(field::invalid(at("nonResourceURLs"), &urls, why));
        }
    }
    errors
}

fn validate_urls(urls: &[String], path: &str) -> Vec<StatusCause> {
    let mut errors = Vec::new();
    for (index, url) in urls.iter().enumerate().filter(|(_, url)| *url != "*") {
        let mut refuse = |why: &str| errors.push(field::invalid(format!("{path}[{index}]"), url, why));
        if !url.starts_with('/') {
            refuse("non-resource URL rules must begin with a '/' character");
        }
        if url.strip_suffix('*').unwrap_or(url).contains('*') {
            refuse("non-resource URL wildcards '*' must be the final character of the rule");
        }
    }
    errors
}

fn validate_stages(stages: &[String], path: &str) -> Vec<StatusCause> {
    let is_unknown = |stage: &String| !STAGES.iter().any(|(name, _)| name == stage);
    let why = format!("allowed stages are {}", STAGES.map(|(name, _)| name).join(","));
    let unknown = stages.iter().enumerate().filter(|(_, stage)| is_unknown(stage));
    unknown.map(|(index, stage)| field::invalid(format!("{path}[{index}]"), stage, &why)).collect()
}

/// Whether the list is empty or contains the value.
fn allows(list: &[String], value: &str) -> bool {
    list.is_empty() || list.iter().any(|own| own == value)
}

impl RuleDocument {
    fn selects(&self, user: Option<&UserInfo>, target: &Target) -> bool {
        let (name, groups) = user.map_or(("", &[][..]), |user| (user.name.as_str(), &user.groups));
        let has_user = self.users.is_empty() || (user.is_some() && allows(&self.users, name));
        let in_group = self.user_groups.is_empty() || groups.iter().any(|own| self.user_groups.contains(own));
        if !has_user || !in_group || !allows(&self.verbs, &target.verb) {
            return false;
        }
        match &target.object {
            _ if self.namespaces.is_empty()
                && self.resources.is_empty()
                && self.non_resource_urls.is_empty() =>
            {
                true
            }
            None => self.non_resource_urls.iter().any(|url| non_resource_url_matches(url, &target.path)),
            Some(_) if !self.non_resource_urls.is_empty() => false,
            Some(object) => {
                allows(&self.namespaces, &object.namespace)
                    && (self.resources.is_empty() || self.resources.iter().any(|group| group.selects(object)))
            }
        }
    }
}

impl GroupResources {
    /// Its resources have the forms `pods`, `pods/log`, `pods/*`, `*/log` and `*`.
    fn selects(&self, object: &ObjectReference) -> bool {
        if self.group != "*" && self.group != object.api_group {
            return false;
        }
        let ObjectReference { resource, subresource, .. } = object;
        let matches = |own: &String| match own.split_once('/') {
            _ if own == "*" => true,
            None => own == resource && subresource.is_empty(),
            Some(("*", own)) => own == subresource,
            Some((own, "*")) => own == resource,
            Some((own, sub)) => own == resource && sub == subresource,
        };
        self.resources.is_empty()
            || (allows(&self.resource_names, &object.name) && self.resources.iter().any(matches))
    }
}

#[cfg(test)]
mod tests {
    use http::Method;

    use super::*;
    use crate::endpoints::query::Query;

    const HEAD: &str = "{apiVersion: audit.k8s.io/v1, kind: Policy, ";

    /// Checks the level of a request by `ana`, who is in the group `devs`, under a policy with one rule.
    #[track_caller]
    fn check(selector: &str, request: &str, expected: Option<Level>) {
        let policy = AuditPolicy::parse(&format!("{HEAD}rules: [{{level: Request{selector}}}]}}")).unwrap();
        let (method, path) = request.split_once(' ').unwrap();
        let target = Target::of(&Method::from_bytes(method.as_bytes()).unwrap(), path, &Query::default());
        let rule = policy.rule(Some(&UserInfo::new("ana", &["devs"])), &target);
        assert_eq!(rule.map(|rule| rule.level), expected);
    }

    #[test]
    fn a_rule_selects_requests() {
        let (pod, log) = ("GET /api/v1/namespaces/shop/pods/a", "GET /api/v1/namespaces/shop/pods/a/log");
        let yes = Some(Level::Request);
        check("", pod, yes);
        check(", users: [ana], userGroups: [ops, devs], verbs: [get]", pod, yes);
        check(", users: [bo]", pod, None);
        check(", userGroups: [ops]", pod, None);
        check(", verbs: [list]", pod, None);
        check(", namespaces: [shop]", pod, yes);
        check(", namespaces: ['']", pod, None);
        check(", namespaces: ['']", "GET /api/v1/nodes/a", yes);
        check(", namespaces: [shop]", "GET /healthz", None);
        check(", resources: [{resources: [pods]}]", pod, yes);
        check(", resources: [{resources: [pods]}]", log, None);
        check(", resources: [{group: apps}]", pod, None);
        for own in ["pods/log", "pods/*", "'*/log'", "'*'"] {
            check(&format!(", resources: [{{group: '*', resources: [{own}]}}]"), log, yes);
        }
        check(", resources: [{resources: [pods], resourceNames: [b]}]", pod, None);
        check(", nonResourceURLs: ['/health*']", "GET /healthz", yes);
        check(", nonResourceURLs: ['/health*']", pod, None);
    }

    #[track_caller]
    fn check_error(text: &str, expected: &str) {
        assert_eq!(AuditPolicy::parse(text).unwrap_err(), expected);
    }

    #[test]
    fn an_invalid_policy_has_upstream_errors() {
        check_error("rules: []", "failed decoding: Object 'Kind' is missing in '{\"rules\":[]}'");
        check_error(
            "{apiVersion: audit.k8s.io/v1beta1, kind: Policy}",
            "failed decoding: no kind \"Policy\" is registered for version \"audit.k8s.io/v1beta1\"",
        );
        check_error(&format!("{HEAD}rules: []}}"), "loaded illegal policy with 0 rules");
        check_error(
            &format!("{HEAD}rules: [{{level: All}}, {{verbs: [get]}}]}}"),
            "[rules[0].level: Unsupported value: \"All\": supported values: \"Metadata\", \"None\", \"Request\", \
             \"RequestResponse\", rules[1].level: Required value]",
        );
        check_error(
            &format!("{HEAD}omitStages: [Begun], rules: [{{level: None}}]}}"),
            "omitStages[0]: Invalid value: \"Begun\": allowed stages are \
             RequestReceived,ResponseStarted,ResponseComplete,Panic",
        );
        check_error(
            &format!("{HEAD}rules: [{{level: None, nonResourceURLs: ['/a*b']}}]}}"),
            "rules[0].nonResourceURLs[0]: Invalid value: \"/a*b\": non-resource URL wildcards '*' must be the final \
             character of the rule",
        );
    }

    #[test]
    fn unknown_fields_cause_warnings() {
        let text = format!("{HEAD}rules: [{{level: None, userGroup: [a], resources: [{{names: [a]}}]}}]}}");
        let expected =
            ["unknown field \"rules[0].userGroup\"", "unknown field \"rules[0].resources[0].names\""];
        assert_eq!(AuditPolicy::parse(&text).unwrap().warnings, expected);
    }
}
