//! Evaluates the expressions of a policy. Counterpart: `plugin/policy/validating/validator.go`.

use labkit_expr::{Expression, OUT_OF_BUDGET, Scope};
use serde_json::Value;

use super::policy::{AuditAnnotation, Policy, Validation};
use crate::admission::webhooks::configuration::FailurePolicy;
use crate::admission::webhooks::evaluator::{Authorizer, Evaluator};
use crate::admission::webhooks::matching;

/// Upstream's `RuntimeCELCostBudget`, for all expressions of a policy.
const COST_MAX: f64 = 1e7;
/// Upstream's `MaxEvaluatedMessageExpressionSizeBytes`.
const MESSAGE_BYTES_MAX: usize = 5 * 1024;
/// Upstream's `maxAuditAnnotationValueLength`.
const ANNOTATION_BYTES_MAX: usize = 10 * 1024;

/// What the expressions of a policy see of a request.
#[derive(Debug)]
pub(super) struct Inputs<'a> {
    pub object: Value,
    /// `object`, `oldObject`, `request` and `namespaceObject`.
    pub variables: Vec<(&'static str, labkit_expr::Value)>,
    pub authorizer: Option<Authorizer<'a>>,
}

/// Results of the expressions of a policy.
#[derive(Debug, Default)]
pub(super) struct Outcome {
    pub denials: Vec<Denial>,
    /// Keys and values for the audit event.
    pub annotations: Vec<(String, String)>,
    /// Errors of these annotations, which refuse the request whatever the binding's actions are.
    pub annotation_errors: Vec<Denial>,
}

/// A validation that failed.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct Denial {
    /// Index of the validation in the policy.
    pub index: usize,
    pub message: String,
    /// Reason of the Status, such as `Invalid`.
    pub reason: String,
}

impl Denial {
    pub fn of_error(message: String) -> Denial {
        Denial { index: 0, message, reason: "Invalid".to_owned() }
    }
}

fn scope<'a>(inputs: &Inputs<'_>, params: &Value) -> Scope<'a> {
    let mut scope = Scope::new(inputs.variables.clone());
    scope.set("params", Some(params.into()));
    scope
}

/// Whether the policy's match conditions are met.
pub(super) async fn is_selected(
    policy: &Policy,
    inputs: &Inputs<'_>,
    params: &Value,
) -> Result<bool, String> {
    let (scope, authorizer) = (scope(inputs, params), inputs.authorizer.as_ref());
    matching::meets_conditions(&policy.match_conditions, policy.failure_policy, scope, authorizer).await
}

/// Returns an evaluator with the policy's variables and a full budget.
pub(super) fn evaluator<'a>(
    policy: &'a Policy,
    inputs: &Inputs<'_>,
    params: &Value,
    authorizer: Option<&'a Authorizer<'a>>,
) -> Evaluator<'a> {
    let mut scope = scope(inputs, params);
    for variable in &policy.variables {
        scope.compose(&variable.name, &variable.expression);
    }
    Evaluator::new(scope, COST_MAX, authorizer)
}

/// Evaluates the validations and audit annotations for this value of `params`.
pub(super) async fn evaluate(policy: &Policy, inputs: &Inputs<'_>, params: &Value) -> Outcome {
    let outcome = async {
        let mut outcome = Outcome::default();
        if is_selected(policy, inputs, params).await? {
            outcome.denials = validate(policy, inputs, params).await?;
            annotate(policy, inputs, params, &mut outcome).await?;
        }
        Ok(outcome)
    };
    outcome.await.unwrap_or_else(|why| Outcome {
        denials: of_error(policy, why).into_iter().collect(),
        ..Outcome::default()
    })
}

/// Returns `None` if the policy ignores failures.
fn of_error(policy: &Policy, why: String) -> Option<Denial> {
    (policy.failure_policy == FailurePolicy::Fail).then(|| Denial::of_error(why))
}

/// Fails if the budget runs out.
async fn validate(policy: &Policy, inputs: &Inputs<'_>, params: &Value) -> Result<Vec<Denial>, String> {
    let mut validations = evaluator(policy, inputs, params, inputs.authorizer.as_ref());
    let mut results = Vec::new();
    for validation in &policy.validations {
        results.push(validations.run(&validation.expression).await);
        if validations.is_out_of_budget() {
            return Err(OUT_OF_BUDGET.to_owned());
        }
    }
    let (mut messages, mut denials) = (evaluator(policy, inputs, params, None), Vec::new());
    messages.budget = validations.budget;
    for (index, (validation, result)) in policy.validations.iter().zip(results).enumerate() {
        let denial = match result {
            Ok(Value::Bool(true)) => None,
            Ok(_) => match message(validation, &mut messages).await {
                Ok(message) => {
                    let reason = if validation.reason.is_empty() { "Invalid" } else { &validation.reason };
                    Some(Denial { index, message, reason: reason.to_owned() })
                }
                Err(why) => of_error(policy, why),
            },
            Err(why) => of_error(policy, why),
        };
        denials.extend(denial.map(|denial| Denial { index, ..denial }));
    }
    Ok(denials)
}

/// Returns the value of `messageExpression` if it is a short line, else the message, else the failed expression.
async fn message(validation: &Validation, evaluator: &mut Evaluator<'_>) -> Result<String, String> {
    if let Some(expression) = &validation.message_expression {
        let computed = evaluator.run(&expression.0).await.unwrap_or_default();
        if evaluator.is_out_of_budget() {
            return Err(format!("failed messageExpression: {OUT_OF_BUDGET}"));
        }
        let computed = computed.as_str().unwrap_or_default().trim();
        if !computed.is_empty() && computed.len() <= MESSAGE_BYTES_MAX && !computed.contains('\n') {
            return Ok(computed.to_owned());
        }
    }
    Ok(match (validation.message.trim(), &validation.expression) {
        ("", Ok(expression)) => format!("failed expression: {}", expression.source()),
        (message, _) => message.to_owned(),
    })
}

/// Adds the audit annotations. As upstream, they have a budget of their own and no authorizer. Fails if the budget runs
/// out.
async fn annotate(
    policy: &Policy,
    inputs: &Inputs<'_>,
    params: &Value,
    outcome: &mut Outcome,
) -> Result<(), String> {
    let mut evaluator = evaluator(policy, inputs, params, None);
    for AuditAnnotation { key, value_expression } in &policy.audit_annotations {
        match evaluator.run(value_expression).await {
            Ok(Value::Null) => {}
            Ok(Value::String(value)) if value.trim().is_empty() => {}
            Ok(Value::String(value)) => {
                let value = value.trim();
                let length = value.floor_char_boundary(ANNOTATION_BYTES_MAX);
                outcome.annotations.push((key.clone(), value[..length].to_owned()));
            }
            Ok(other) => {
                outcome.annotation_errors.push(Denial::of_error(unsupported(value_expression, &other)))
            }
            Err(why) if evaluator.is_out_of_budget() => return Err(why),
            Err(why) => outcome.annotation_errors.extend(of_error(policy, why)),
        }
    }
    Ok(())
}

fn unsupported(expression: &Result<Expression, String>, value: &Value) -> String {
    let source = expression.as_ref().map_or("", Expression::source);
    let found = match value {
        Value::Bool(_) => "bool",
        Value::Number(number) if number.is_f64() => "double",
        Value::Number(_) => "int",
        Value::Array(_) => "list",
        _ => "map",
    };
    format!(
        "valueExpression '{source}' resulted in unsupported return type: {found}. Return type must be either string or null."
    )
}

#[cfg(test)]
mod tests {
    use super::*;
    use futures::FutureExt;
    use serde::Deserialize;
    use serde_json::json;

    #[track_caller]
    fn check(policy: Value, expected: &[&str]) {
        let policy = Policy::deserialize(policy).unwrap();
        let object = json!({"spec": {"replicas": 1}});
        let namespace = json!({"metadata": {"name": "default"}});
        let variables = vec![("object", (&object).into()), ("namespaceObject", (&namespace).into())];
        let inputs = Inputs { object, variables, authorizer: None };
        let denials =
            evaluate(&policy, &inputs, &json!({"data": {"min": 2}})).now_or_never().unwrap().denials;
        assert_eq!(denials.iter().map(|denial| denial.message.as_str()).collect::<Vec<_>>(), expected);
    }

    #[test]
    fn failed_validations_have_messages() {
        let rule = "object.spec.replicas > 1";
        check(
            json!({"validations": [{"expression": rule}]}),
            &["failed expression: object.spec.replicas > 1"],
        );
        check(json!({"validations": [{"expression": rule, "message": "too few"}]}), &["too few"]);
        let computed = "'wants ' + string(params.data.min)";
        check(json!({"validations": [{"expression": rule, "messageExpression": computed}]}), &["wants 2"]);
        check(json!({"validations": [{"expression": "namespaceObject.metadata.name == 'default'"}]}), &[]);
    }

    #[test]
    fn expressions_refer_to_variables() {
        let variables = json!([
            {"name": "replicas", "expression": "object.spec.replicas"},
            {"name": "isOdd", "expression": "variables.replicas % 2 == 1"},
        ]);
        check(json!({"variables": variables, "validations": [{"expression": "variables.isOdd"}]}), &[]);
        let validations = json!([{"expression": "!variables.isOdd", "message": "odd"}]);
        check(json!({"variables": variables, "validations": validations}), &["odd"]);
    }

    #[test]
    fn the_failure_policy_decides_about_errors() {
        let broken = json!([{"expression": "object.spec.missing > 1"}]);
        let error = "expression 'object.spec.missing > 1' resulted in error: no such key: missing";
        check(json!({"validations": broken}), &[error]);
        check(json!({"validations": broken, "failurePolicy": "Ignore"}), &[]);
    }

    #[test]
    fn validations_and_variables_share_a_budget() {
        let costly = "[lists.range(900)].all(list, sets.intersects(list, list))";
        check(json!({"validations": vec![json!({"expression": costly}); 12]}), &[]);
        check(json!({"validations": vec![json!({"expression": costly}); 13]}), &[OUT_OF_BUDGET]);
        let variables: Vec<Value> =
            (0..13).map(|n| json!({"name": format!("v{n}"), "expression": costly})).collect();
        let all: Vec<String> = (0..13).map(|n| format!("variables.v{n}")).collect();
        check(json!({"variables": variables, "validations": vec![json!({"expression": all[0]}); 13]}), &[]);
        check(
            json!({"variables": variables, "validations": [{"expression": all.join(" && ")}]}),
            &[OUT_OF_BUDGET],
        );
    }

    #[test]
    fn an_expression_of_one_megabyte_denies_the_request() {
        let source = format!("{}true", "true && ".repeat(1 << 17));
        let policy = Policy::deserialize(json!({"validations": [{"expression": source}]})).unwrap();
        let inputs = Inputs { object: Value::Null, variables: Vec::new(), authorizer: None };
        let denials = evaluate(&policy, &inputs, &Value::Null).now_or_never().unwrap().denials;
        assert!(denials[0].message.starts_with("compilation error: "), "{denials:?}");
    }
}
