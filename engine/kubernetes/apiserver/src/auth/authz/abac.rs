//! The mode ABAC: one policy in each line of a file. Counterpart: `pkg/auth/authorizer/abac`.

use labkit_api::UserInfo;
use serde::Deserialize;
use serde_json::{Value, json};

use super::{Attributes, Decision};

const AUTHENTICATED: &str = "system:authenticated";

/// `--authorization-policy-file`.
#[derive(Debug, Clone, Default)]
pub struct AbacPolicies(Vec<Policy>);

/// What a subject may do. `*` stands for everything; an empty field matches nothing but an empty attribute.
#[derive(Debug, Clone, Default, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "camelCase", default)]
struct Policy {
    user: String,
    group: String,
    readonly: bool,
    api_group: String,
    resource: String,
    namespace: String,
    non_resource_path: String,
}

impl AbacPolicies {
    /// Parses the text of a policy file. `#` begins a comment line.
    pub(crate) fn parse(text: &str) -> Result<AbacPolicies, String> {
        let lines = text.lines().enumerate().map(|(index, line)| (index + 1, line.trim()));
        let lines = lines.filter(|(_, line)| !line.is_empty() && !line.starts_with('#'));
        let parse = |(number, line): (usize, &str)| {
            Policy::parse(line)
                .map_err(|why| format!("error reading policy file, line {number}: {line}: {why}"))
        };
        lines.map(parse).collect::<Result<_, _>>().map(AbacPolicies)
    }

    pub(crate) fn authorize(&self, attributes: &Attributes) -> Decision {
        if self.0.iter().any(|policy| policy.matches(attributes)) {
            Decision::Allow(String::new())
        } else {
            Decision::NoOpinion("No policy matched.".to_owned())
        }
    }

    /// Returns the policies for a user in a namespace, as RBAC rules.
    pub(crate) fn rules_of(&self, user: &UserInfo, namespace: &str) -> Vec<Value> {
        let mut rules = Vec::new();
        let is_in_namespace = |policy: &&Policy| matches(&policy.namespace, namespace);
        for policy in self.0.iter().filter(|policy| policy.is_for(user)).filter(is_in_namespace) {
            let verbs = if policy.readonly { json!(["get", "list", "watch"]) } else { json!(["*"]) };
            if !policy.resource.is_empty() {
                let (groups, resources) = ([&policy.api_group], [&policy.resource]);
                rules.push(json!({"verbs": verbs, "apiGroups": groups, "resources": resources}));
            }
            if !policy.non_resource_path.is_empty() {
                rules.push(json!({"verbs": verbs, "nonResourceURLs": [&policy.non_resource_path]}));
            }
        }
        rules
    }
}

fn matches(pattern: &str, value: &str) -> bool {
    pattern == "*" || pattern == value
}

impl Policy {
    /// Parses a policy of `abac.authorization.kubernetes.io/v1beta1`, or one in the older form without a version.
    fn parse(line: &str) -> Result<Policy, String> {
        let value: Value = serde_json::from_str(line).map_err(|error| error.to_string())?;
        let field = |name: &str| value[name].as_str().unwrap_or_default();
        let is_old = field("apiVersion").is_empty() && field("kind").is_empty();
        let spec = match (field("apiVersion"), field("kind")) {
            _ if is_old => &value,
            ("abac.authorization.kubernetes.io/v1beta1", "Policy") => &value["spec"],
            (version, kind) => return Err(format!("no kind {kind:?} is registered for version {version:?}")),
        };
        let mut policy = Policy::deserialize(spec).map_err(|error| error.to_string())?;
        let names_everybody = policy.user == "*" || policy.group == "*";
        if names_everybody || is_old && policy.user.is_empty() && policy.group.is_empty() {
            policy.user.clear();
            AUTHENTICATED.clone_into(&mut policy.group);
        }
        if is_old {
            policy.set_defaults();
        }
        Ok(policy)
    }

    /// In the older form, an empty field matches everything.
    fn set_defaults(&mut self) {
        if self.namespace.is_empty() && self.resource.is_empty() {
            "*".clone_into(&mut self.non_resource_path);
        }
        "*".clone_into(&mut self.api_group);
        for field in [&mut self.namespace, &mut self.resource] {
            if field.is_empty() {
                "*".clone_into(field);
            }
        }
    }

    fn is_for(&self, user: &UserInfo) -> bool {
        let has_subject = !(self.user.is_empty() && self.group.is_empty());
        has_subject
            && (self.user.is_empty() || self.user == user.name)
            && (self.group.is_empty() || user.groups.contains(&self.group))
    }

    fn matches(&self, attributes: &Attributes) -> bool {
        let reads = matches!(attributes.verb.as_str(), "get" | "list" | "watch");
        let covers = match &attributes.path {
            Some(path) => {
                let prefix = self.non_resource_path.strip_suffix('*');
                self.non_resource_path == *path || prefix.is_some_and(|prefix| path.starts_with(prefix))
            }
            None => {
                matches(&self.namespace, &attributes.namespace)
                    && matches(&self.resource, &attributes.resource)
                    && matches(&self.api_group, &attributes.group)
            }
        };
        self.is_for(&attributes.user) && (reads || !self.readonly) && covers
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const BOB: &str = r#"{"apiVersion": "abac.authorization.kubernetes.io/v1beta1", "kind": "Policy", "spec": {"user": "bob", "namespace": "shop", "resource": "pods", "readonly": true}}"#;
    const ALL_PATHS: &str = r#"{"apiVersion": "abac.authorization.kubernetes.io/v1beta1", "kind": "Policy", "spec": {"group": "*", "nonResourcePath": "/api*", "readonly": true}}"#;

    #[track_caller]
    fn check(policies: &str, user: &str, verb: &str, target: &str, expected: bool) {
        let (namespace, resource) = target.split_once(' ').unwrap_or_default();
        let attributes = Attributes {
            user: UserInfo::new(user, &[AUTHENTICATED]),
            verb: verb.to_owned(),
            resource: resource.to_owned(),
            namespace: namespace.to_owned(),
            path: target.starts_with('/').then(|| target.to_owned()),
            ..Attributes::default()
        };
        let decision = AbacPolicies::parse(policies).unwrap().authorize(&attributes);
        assert_eq!(matches!(decision, Decision::Allow(_)), expected, "{user} {verb} {target}");
    }

    #[test]
    fn a_policy_covers_its_subject_and_resource() {
        check(BOB, "bob", "list", "shop pods", true);
        check(BOB, "bob", "create", "shop pods", false);
        check(BOB, "bob", "list", "bank pods", false);
        check(BOB, "eve", "list", "shop pods", false);
        check(ALL_PATHS, "eve", "get", "/apis", true);
        check(ALL_PATHS, "eve", "get", "/healthz", false);
    }

    #[test]
    fn the_older_form_matches_more() {
        check(r#"{"user": "admin"}"#, "admin", "delete", "shop pods", true);
        check(r#"{"user": "admin"}"#, "admin", "get", "/healthz", true);
        check(r#"{"readonly": true, "resource": "pods"}"#, "eve", "get", "shop pods", true);
        check(r#"{"readonly": true, "resource": "pods"}"#, "eve", "get", "/healthz", false);
    }

    #[test]
    fn an_invalid_line_is_reported() {
        let error = AbacPolicies::parse("# policies\n{\"kind\": \"Pod\"}\n").unwrap_err();
        assert!(
            error.starts_with("error reading policy file, line 2: {\"kind\": \"Pod\"}: no kind"),
            "{error}"
        );
    }
}
