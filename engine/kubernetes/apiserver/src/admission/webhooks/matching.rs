//! Decides whether a webhook is called for a request: rules, selectors and match conditions. Counterparts:
//! `ShouldCallHook` in `plugin/webhook/generic/webhook.go`, `plugin/webhook/{predicates,matchconditions}`.

use labkit_api::{Object, Status};
use labkit_expr::{OUT_OF_BUDGET, Scope};
use labkit_kinds::groups::core::namespaces;
use labkit_kinds::kind::Kind;
use serde_json::Value;

use super::configuration::{FailurePolicy, MatchCondition, MatchCriteria, MatchPolicy, Webhook};
use super::evaluator::{Authorizer, Evaluator};
use super::rules::{Rule, Target};
use crate::admission::plugin::{Attributes, Operation};

/// Upstream's `RuntimeCELCostBudgetMatchConditions`, for all conditions of a webhook.
const COST_MAX: f64 = 2.5e6;

/// Returns the kind that a webhook or a policy expects, or `None` if it does not select the request. The kind can be another
/// version of the requested one.
pub(in crate::admission) async fn selected_kind(
    criteria: &MatchCriteria,
    attributes: &Attributes<'_>,
    object: Option<&Object>,
) -> Result<Option<&'static Kind>, Status> {
    let Some(kind) = kind_of_rules(criteria, attributes, object) else { return Ok(None) };
    if let Some(error) = &criteria.error {
        return Err(Status::internal(error.clone()));
    }
    let is_selected = selects_object(criteria, attributes, object)
        && selects_namespace(criteria, attributes, object).await?;
    Ok(is_selected.then_some(kind))
}

fn kind_of_rules(
    criteria: &MatchCriteria,
    attributes: &Attributes<'_>,
    object: Option<&Object>,
) -> Option<&'static Kind> {
    let target = Target::of(attributes, object);
    let others = match criteria.match_policy {
        MatchPolicy::Equivalent => attributes.request.served.other_versions(target.kind),
        MatchPolicy::Exact => Vec::new(),
    };
    let find = |rules: &[Rule]| {
        if rules.iter().any(|rule| rule.matches(&target)) {
            return Some(target.kind);
        }
        let mut rules = rules.iter();
        rules.find_map(|rule| others.iter().copied().find(|kind| rule.matches(&Target { kind, ..target })))
    };
    if find(&criteria.exclude_resource_rules).is_some() { None } else { find(&criteria.rules) }
}

/// Whether the new or the old object has the selected labels.
fn selects_object(criteria: &MatchCriteria, attributes: &Attributes<'_>, object: Option<&Object>) -> bool {
    let selector = &criteria.object_selector;
    let has_labels = attributes.operation != Operation::Connect;
    let mut objects = [object, attributes.old].into_iter().flatten();
    selector.is_everything() || has_labels && objects.any(|object| selector.matches(&object.metadata.labels))
}

/// Whether the request's namespace has the selected labels. Other cluster-scoped objects are always selected.
async fn selects_namespace(
    criteria: &MatchCriteria,
    attributes: &Attributes<'_>,
    object: Option<&Object>,
) -> Result<bool, Status> {
    let selector = &criteria.namespace_selector;
    let is_namespace = attributes.is_of(&namespaces::KIND);
    let name = if is_namespace { &attributes.request.info.name } else { attributes.namespace() };
    if selector.is_everything() || name.is_empty() && !is_namespace {
        return Ok(true);
    }
    if let Some(object) = object.filter(|_| attributes.writes(&namespaces::KIND)) {
        return Ok(selector.matches(&object.metadata.labels));
    }
    let registry = attributes.registry();
    let namespace = match registry.cache(&namespaces::KIND).get(name) {
        Some(namespace) => namespace,
        None => registry.get(&namespaces::KIND, "", name, -1).await?,
    };
    Ok(selector.matches(&namespace.object().metadata.labels))
}

/// Evaluates the match conditions of a webhook. `request` is that of the AdmissionReview.
pub(super) async fn meets_conditions_of(
    webhook: &Webhook,
    attributes: &Attributes<'_>,
    request: &Value,
) -> Result<bool, String> {
    if webhook.match_conditions.is_empty() {
        return Ok(true);
    }
    let variables =
        [("object", &request["object"]), ("oldObject", &request["oldObject"]), ("request", request)];
    let scope = Scope::new(variables.map(|(name, value)| (name, value.into())).into());
    let authorizer = Authorizer::new(attributes, request);
    meets_conditions(&webhook.match_conditions, webhook.failure_policy, scope, Some(&authorizer)).await
}

/// Evaluates match conditions with these variables. An error counts only if no condition is false, unless the budget
/// runs out.
pub(in crate::admission) async fn meets_conditions<'a>(
    conditions: &[MatchCondition],
    failure_policy: FailurePolicy,
    mut scope: Scope<'a>,
    authorizer: Option<&'a Authorizer<'a>>,
) -> Result<bool, String> {
    scope.set("namespaceObject", Some(labkit_expr::Value::Null));
    let mut evaluator = Evaluator::new(scope, COST_MAX, authorizer);
    let (mut is_met, mut errors) = (true, Vec::new());
    for condition in conditions {
        match evaluator.run(&condition.expression).await {
            Ok(value) => is_met &= value != false,
            Err(_) if evaluator.is_out_of_budget() => {
                (is_met, errors) = (true, vec![OUT_OF_BUDGET.to_owned()]);
                break;
            }
            Err(error) => errors.push(error),
        }
    }
    match errors.as_slice() {
        [] => Ok(is_met),
        _ if !is_met || failure_policy == FailurePolicy::Ignore => Ok(false),
        [one] => Err(one.clone()),
        all => Err(format!("[{}]", all.join(", "))),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use futures::FutureExt;
    use serde::Deserialize;
    use serde_json::json;

    #[track_caller]
    fn check(policy: FailurePolicy, conditions: &[&str], expected: Result<bool, &str>) {
        let condition = |source: &&str| MatchCondition::deserialize(json!({"expression": source})).unwrap();
        let conditions: Vec<MatchCondition> = conditions.iter().map(condition).collect();
        let (object, request) = (json!({"metadata": {"name": "web"}}), json!({"operation": "CREATE"}));
        let variables = [("object", &object), ("oldObject", &Value::Null), ("request", &request)];
        let scope = Scope::new(variables.map(|(name, value)| (name, value.into())).into());
        let found = meets_conditions(&conditions, policy, scope, None).now_or_never().unwrap();
        assert_eq!(found.as_ref().map(|met| *met).map_err(String::as_str), expected);
    }

    #[test]
    fn a_false_condition_outweighs_errors() {
        check(
            FailurePolicy::Fail,
            &["object.metadata.name == 'web'", "request.operation == 'CREATE'"],
            Ok(true),
        );
        check(FailurePolicy::Fail, &["object.metadata.name != 'web'"], Ok(false));
        check(FailurePolicy::Fail, &["object.spec.x == 1", "oldObject != null"], Ok(false));
        let error = "expression 'object.spec.x == 1' resulted in error: no such key: spec";
        check(FailurePolicy::Fail, &["object.spec.x == 1"], Err(error));
        check(FailurePolicy::Ignore, &["object.spec.x == 1"], Ok(false));
    }

    #[test]
    fn conditions_share_a_budget() {
        let costly = "[lists.range(700)].all(list, sets.intersects(list, list))";
        check(FailurePolicy::Fail, &[costly; 5], Ok(true));
        check(
            FailurePolicy::Fail,
            &["false", costly, costly, costly, costly, costly, costly],
            Err(OUT_OF_BUDGET),
        );
    }
}
