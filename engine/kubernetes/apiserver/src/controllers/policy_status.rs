//! Writes the status of ValidatingAdmissionPolicies: warnings about expressions that do not fit the schemas of the kinds
//! that a policy matches. Counterparts: `pkg/controller/validatingadmissionpolicystatus`,
//! `plugin/policy/validating/typechecking.go`.
//!
//! Upstream runs this in the controller manager. Here a server starts it at the first write of a policy, so that a
//! cluster without policies has no watch for it.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use labkit_api::Object;
use labkit_api::json::{list, spec_of, text, texts};
use labkit_client::Request;
use labkit_expr::{CelType, Checker, Shape};
use labkit_kinds::groups::admissionregistration::validating_admission_policies::KIND;
use labkit_kinds::kind::Kind;
use labkit_kinds::validation::admission_expressions::Scope;
use serde_json::{Value, json};

use crate::discovery::openapi_v3;
use crate::extensions::Extensions;
use crate::registry::status;

const POLICIES: &str = "/apis/admissionregistration.k8s.io/v1/validatingadmissionpolicies";
/// Upstream's `maxTypesToCheck`.
const KINDS_MAX: usize = 10;
/// Interval between attempts to write a status.
const RETRY: Duration = Duration::from_secs(5);

/// Whether the request writes a policy.
pub(super) fn is_needed_by(request: &Request) -> bool {
    !request.method().is_safe() && request.uri().path().starts_with(POLICIES)
}

/// Checks each generation of a policy once. Never returns.
pub(super) async fn run(extensions: Arc<Extensions>) {
    let registry = &extensions.registry;
    let cache = registry.synced_cache(&KIND).await;
    loop {
        let changed = cache.changed();
        let mut has_failed = false;
        for entry in cache.snapshot("").0 {
            let policy = entry.object();
            let (meta, observed) = (&policy.metadata, policy.at(&["status", "observedGeneration"]));
            if observed.and_then(Value::as_i64).unwrap_or_default() >= meta.generation {
                continue;
            }
            let warnings = warnings(&extensions, spec_of(&policy)).await;
            let checking =
                if warnings.is_empty() { json!({}) } else { json!({"expressionWarnings": warnings}) };
            let change = |live: &Object| {
                let mut live = live.clone();
                if live.metadata.uid == meta.uid && live.metadata.generation == meta.generation {
                    live.set_at(&["status", "observedGeneration"], json!(meta.generation));
                    live.set_at(&["status", "typeChecking"], checking.clone());
                }
                live
            };
            has_failed |= status::write(registry, &KIND, &meta.name, change).await.is_err();
        }
        if has_failed {
            let _ = tokio::time::timeout(RETRY, changed).await;
        } else {
            changed.await;
        }
    }
}

async fn warnings(extensions: &Arc<Extensions>, spec: &Value) -> Vec<Value> {
    let mut scope = Scope::of(spec);
    if let Some(wanted) = spec.get("paramKind") {
        let api_version = text(wanted, "apiVersion");
        let (group, version) = api_version.split_once('/').unwrap_or(("", api_version));
        let kinds = kinds_of(extensions, group, version).await;
        let kind = kinds.into_iter().find(|kind| kind.kind == text(wanted, "kind"));
        scope.params = kind.and_then(type_of).or(scope.params);
    }
    let mut checkers = Vec::new();
    for (name, kind) in matched_kinds(extensions, spec).await {
        let Some(object) = type_of(kind) else { continue };
        let mut scope = Scope { object, ..scope.clone() };
        // Upstream does not report the errors of variables.
        scope.add_variables(spec);
        checkers.push((name, scope.checker()));
    }
    let mut warnings = Vec::new();
    for (index, validation) in list(spec, "validations").iter().enumerate() {
        for field in ["expression", "messageExpression"] {
            if let Some(warning) = warning(&checkers, text(validation, field)) {
                warnings.push(
                    json!({"fieldRef": format!("spec.validations[{index}].{field}"), "warning": warning}),
                );
            }
        }
    }
    warnings
}

fn warning(checkers: &[(String, Checker)], source: &str) -> Option<String> {
    let mut reports = Vec::new();
    for (kind, checker) in checkers.iter().filter(|_| !source.is_empty()) {
        reports.extend(checker.check(source).err().map(|report| format!("{kind}: {report}\n")));
    }
    (!reports.is_empty()).then(|| reports.join("\n"))
}

async fn kinds_of(extensions: &Arc<Extensions>, group: &str, version: &str) -> Vec<&'static Kind> {
    let path = format!("/{}", openapi_v3::path_of(group, version));
    extensions.served_kinds(&path).await.kinds_of(group, version)
}

/// Returns the kinds that the rules name without wildcards, by their names in warnings.
async fn matched_kinds(extensions: &Arc<Extensions>, spec: &Value) -> BTreeMap<String, &'static Kind> {
    let mut found = BTreeMap::new();
    for rule in list(&spec["matchConstraints"], "resourceRules") {
        for group in texts(rule, "apiGroups").filter(|group| *group != "*") {
            for version in texts(rule, "apiVersions") {
                for kind in kinds_of(extensions, group, version).await {
                    if found.len() < KINDS_MAX
                        && list(rule, "resources").iter().any(|name| name == kind.plural)
                    {
                        found.insert(format!("{group}/{version}, Kind={}", kind.kind), kind);
                    }
                }
            }
        }
    }
    found
}

fn type_of(kind: &'static Kind) -> Option<CelType> {
    let schemas = openapi_v3::schemas(&[kind]);
    let name = openapi_v3::schema_names_by_gvk(&schemas).remove(&openapi_v3::gvk(kind).to_string())?;
    Some(Shape::of_schema(&schemas[&name], kind.kind, true, &schemas)?.of)
}
