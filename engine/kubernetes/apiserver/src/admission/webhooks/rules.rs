//! Rules that select requests by operation, resource and scope. Counterpart: `plugin/webhook/predicates/rules`.

use labkit_api::Object;
use labkit_kinds::groups::core::namespaces;
use labkit_kinds::kind::{Kind, Subresource};
use serde::Deserialize;

use crate::admission::plugin::{Attributes, Operation};

/// `RuleWithOperations`. `*` in a list matches everything.
#[derive(Debug, Default, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub(crate) struct Rule {
    operations: Vec<String>,
    api_groups: Vec<String>,
    api_versions: Vec<String>,
    resources: Vec<String>,
    resource_names: Vec<String>,
    scope: Option<String>,
}

/// The parts of a request that rules refer to.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Target<'a> {
    /// Name of the object; empty if the server generates it.
    pub name: &'a str,
    pub kind: &'static Kind,
    pub subresource: Option<Subresource>,
    pub operation: Operation,
    /// Whether the request concerns a namespaced object.
    pub is_in_namespace: bool,
}

impl<'a> Target<'a> {
    pub fn of(attributes: &'a Attributes<'_>, object: Option<&'a Object>) -> Target<'a> {
        let name = match (attributes.request.info.name.as_str(), object) {
            ("", Some(object)) => &object.metadata.name,
            (name, _) => name,
        };
        Target {
            name,
            kind: attributes.request.info.kind,
            subresource: attributes.subresource,
            operation: attributes.operation,
            is_in_namespace: !attributes.namespace().is_empty() && !attributes.is_of(&namespaces::KIND),
        }
    }
}

impl Rule {
    pub fn everything() -> Rule {
        let all = || vec!["*".to_owned()];
        Rule {
            operations: all(),
            api_groups: all(),
            api_versions: all(),
            resources: vec!["*/*".to_owned()],
            ..Rule::default()
        }
    }

    pub fn matches(&self, target: &Target<'_>) -> bool {
        let includes = |list: &[String], value: &str| list.iter().any(|item| item == "*" || item == value);
        let is_in_scope = match self.scope.as_deref() {
            Some("Namespaced") => target.is_in_namespace,
            Some("Cluster") => !target.is_in_namespace,
            _ => true,
        };
        let subresource = target.subresource.map_or("", Subresource::name);
        let selects = |resource: &String| {
            let (name, below) = resource.split_once('/').unwrap_or((resource, ""));
            (name == "*" || name == target.kind.plural) && (below == "*" || below == subresource)
        };
        let names = &self.resource_names;
        is_in_scope
            && (names.is_empty() || names.iter().any(|name| name == target.name))
            && includes(&self.operations, target.operation.name())
            && includes(&self.api_groups, target.kind.group)
            && includes(&self.api_versions, target.kind.version)
            && self.resources.iter().any(selects)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use labkit_kinds::groups::core::{config_maps, pods};
    use serde_json::json;

    #[track_caller]
    fn check(resource: &str, scope: &str, target: Target<'_>, expected: bool) {
        let rule = json!({"operations": ["CREATE"], "apiGroups": [""], "apiVersions": ["v1"], "resources": [resource], "scope": scope});
        assert_eq!(Rule::deserialize(rule).unwrap().matches(&target), expected, "{resource} {scope}");
    }

    #[test]
    fn rules_select_resources_subresources_and_scopes() {
        let pod = Target {
            name: "web",
            kind: &pods::KIND,
            subresource: None,
            operation: Operation::Create,
            is_in_namespace: true,
        };
        let binding = Target { subresource: Some(Subresource::Binding), ..pod };
        for (resource, selects_pod, selects_binding) in [
            ("pods", true, false),
            ("pods/binding", false, true),
            ("pods/*", true, true),
            ("*", true, false),
            ("*/*", true, true),
            ("*/binding", false, true),
            ("configmaps", false, false),
        ] {
            check(resource, "*", pod, selects_pod);
            check(resource, "*", binding, selects_binding);
        }
        check("pods", "Namespaced", pod, true);
        check("pods", "Cluster", pod, false);
        check("pods", "*", Target { operation: Operation::Delete, ..pod }, false);
        check("configmaps", "*", Target { kind: &config_maps::KIND, ..pod }, true);
    }
}
