//! Evaluates the CEL rules of a schema (`x-kubernetes-validations`) for an object.
//! Counterpart: `apiextensions-apiserver/pkg/apiserver/schema/cel`.

use std::sync::{LazyLock, OnceLock};

use labkit_api::StatusCause;
use labkit_expr::{COST_LIMIT_EXCEEDED, Environment, Expression, NoValue, OUT_OF_BUDGET, Scope};
use serde_json::Value;

use super::open_api_validation::resolve;
use super::rule_values;
use super::schema::{Rule, Schema};
use super::validate::correlated_old_item;
use crate::validation::field;

/// Upstream's `RuntimeCELCostBudget` for all rules of an object.
pub(crate) const BUDGET: f64 = 1e7;
/// Upstream's `MaxEvaluatedMessageExpressionSizeBytes`.
const MESSAGE_BYTES_MAX: usize = 5 * 1024;

static ENVIRONMENT: LazyLock<Environment> = LazyLock::new(Environment::rules);

/// A compiled rule.
#[derive(Debug, Clone)]
struct Compiled {
    rule: Result<Expression, String>,
    message: Option<Expression>,
    uses_old: bool,
    /// The rule's `fieldPath` in the form of error messages.
    field: String,
}

/// Holds a rule that is compiled at its first evaluation.
#[derive(Debug, Clone, Default)]
pub(crate) struct LazyRule(OnceLock<Box<Compiled>>);

pub(super) use labkit_expr::escape_field_name;

/// Evaluates the rules for a value and everything inside it, and returns their errors. `budget` is the remaining cost
/// limit.
pub(crate) fn evaluate(
    schema: &Schema,
    value: &Value,
    old: Option<&Value>,
    path: &str,
    is_root: bool,
    budget: &mut f64,
) -> Vec<StatusCause> {
    let mut errors = Vec::new();
    visit(schema, value, old, path, is_root, budget, &mut errors);
    errors
}

/// Whether the schema has any rules.
pub(crate) fn has_rules(schema: &Schema) -> bool {
    schema.any(&mut |schema| !schema.rules.is_empty())
}

fn visit(
    schema: &Schema,
    value: &Value,
    old: Option<&Value>,
    path: &str,
    is_root: bool,
    budget: &mut f64,
    errors: &mut Vec<StatusCause>,
) {
    if value.is_null() || *budget < 0.0 {
        return;
    }
    evaluate_own_rules(schema, value, old, path, is_root, budget, errors);
    match value {
        Value::Array(items) => {
            let Some(inner) = schema.items.as_deref() else { return };
            for (index, item) in items.iter().enumerate() {
                let before = correlated_old_item(schema, item, old);
                visit(inner, item, before, &format!("{path}[{index}]"), inner.is_embedded, budget, errors);
            }
        }
        Value::Object(fields) => {
            let mut names: Vec<&String> = fields.keys().collect();
            names.sort();
            for name in names {
                let Some(inner) = schema.field(name) else { continue };
                let before = old.and_then(|old| old.get(name));
                let at = if !schema.properties.contains_key(name) {
                    format!("{path}[{name}]")
                } else if path.is_empty() {
                    name.clone()
                } else {
                    format!("{path}.{name}")
                };
                visit(inner, &fields[name], before, &at, inner.is_embedded, budget, errors);
            }
        }
        _ => {}
    }
}

fn evaluate_own_rules(
    schema: &Schema,
    value: &Value,
    old: Option<&Value>,
    path: &str,
    is_root: bool,
    budget: &mut f64,
    errors: &mut Vec<StatusCause>,
) {
    if schema.rules.is_empty() {
        return;
    }
    let at = if path.is_empty() { "<nil>" } else { path };
    let kind = schema.kind.as_str();
    let mut scope = Scope::new(vec![("self", rule_values::convert(value, schema, is_root))]);
    let before = old.map(|old| rule_values::convert(old, schema, is_root));
    for rule in &schema.rules {
        if *budget <= 0.0 {
            errors.push(field::invalid(at, kind, OUT_OF_BUDGET));
            *budget = -1.0;
            return;
        }
        let compiled = rule.compiled.0.get_or_init(|| Box::new(compile(rule, schema)));
        let expression = match &compiled.rule {
            Ok(expression) => expression,
            Err(why) => {
                errors.push(field::invalid(at, kind, &format!("rule compile error: {why}")));
                continue;
            }
        };
        let optional = rule.optional_old_self == Some(true);
        if compiled.uses_old && before.is_none() && !optional {
            continue;
        }
        let old_self = before.clone();
        scope.set("oldSelf", if optional { Some(labkit_expr::Value::optional(old_self)) } else { old_self });
        match scope.eval(expression, budget) {
            Ok(Value::Bool(true)) => {}
            Err(NoValue::Failed(why)) if why == COST_LIMIT_EXCEEDED => {
                let detail = format!(
                    "'{why}': no further validation rules will be run due to call cost exceeds limit for rule: {}",
                    rule.shown()
                );
                errors.push(field::invalid(at, kind, &detail));
                *budget = -1.0;
                return;
            }
            Err(NoValue::Failed(why)) if why == "no such overload" => {
                let detail = format!(
                    "'{why}': call arguments did not match a supported operator, function or macro signature for rule: {}",
                    rule.shown()
                );
                errors.push(field::invalid(at, kind, &detail));
            }
            Err(NoValue::Failed(why)) => {
                let detail = format!("{why} evaluating rule: {}", rule.shown());
                errors.push(field::invalid(at, kind, &detail));
            }
            Err(_) => return errors.push(field::invalid(at, kind, OUT_OF_BUDGET)),
            // Ratcheting: a failed rule is ignored if the update did not change the value.
            Ok(_) if !compiled.uses_old && old == Some(value) => {}
            Ok(_) => {
                let message = match message(compiled, &mut scope, budget) {
                    Ok(message) => message,
                    Err(why) => {
                        *budget = -1.0;
                        return errors.push(field::invalid(at, kind, &why));
                    }
                };
                let detail = message.unwrap_or_else(|| match rule.message.trim() {
                    "" => format!("failed rule: {}", rule.rule.trim()),
                    message => message.to_owned(),
                });
                let at = match (path, compiled.field.as_str()) {
                    (_, "") => at.to_owned(),
                    ("", field) => field.to_owned(),
                    (path, field) => format!("{path}.{field}"),
                };
                errors.push(match rule.reason.as_str() {
                    "FieldValueForbidden" => field::forbidden(at, &detail),
                    "FieldValueRequired" => field::required(at, &detail),
                    "FieldValueDuplicate" => field::duplicate(at, kind),
                    _ => field::invalid(at, kind, &detail),
                });
            }
        }
    }
}

fn compile(rule: &Rule, schema: &Schema) -> Compiled {
    let expression = ENVIRONMENT.compile(&rule.rule).map_err(|error| error.to_string());
    let uses_old = expression
        .as_ref()
        .is_ok_and(|expression| expression.variables().iter().any(|name| name == "oldSelf"));
    let message = Some(rule.message_expression.trim()).filter(|source| !source.is_empty());
    Compiled {
        rule: expression,
        message: message.and_then(|source| ENVIRONMENT.compile(source).ok()),
        uses_old,
        field: resolve(schema, &rule.field_path).map(|(path, _)| path).unwrap_or_default(),
    }
}

/// Evaluates `messageExpression`. Returns `None` if the result is not a single short line of text, and an error if it
/// costs too much.
fn message(compiled: &Compiled, scope: &mut Scope<'_>, budget: &mut f64) -> Result<Option<String>, String> {
    let Some(expression) = &compiled.message else { return Ok(None) };
    let value = match scope.eval(expression, budget) {
        Err(NoValue::OutOfBudget) => {
            return Err(OUT_OF_BUDGET.replacen("validation", "messageExpression evaluation", 1));
        }
        Err(NoValue::Failed(why)) if why == COST_LIMIT_EXCEEDED => {
            let why = "no further validation rules will be run due to call cost exceeds limit for messageExpression";
            return Err(format!("{why}: {:?}", expression.source()));
        }
        outcome => outcome.unwrap_or_default(),
    };
    let text = value.as_str().unwrap_or_default().trim();
    let is_short_line = !text.is_empty() && text.len() <= MESSAGE_BYTES_MAX && !text.contains('\n');
    Ok(is_short_line.then(|| text.to_owned()))
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    fn rooted(spec: Value) -> Schema {
        Schema::parse(&json!({"type": "object", "properties": {"spec": spec}}))
    }

    #[track_caller]
    fn check(spec: Value, value: Value, old: Option<Value>, expected: &[&str]) {
        let (root, value) = (rooted(spec), json!({"metadata": {"name": "a"}, "spec": value}));
        let old = old.map(|old| json!({"metadata": {"name": "a"}, "spec": old}));
        let mut budget = BUDGET;
        assert_eq!(field::messages(&evaluate(&root, &value, old.as_ref(), "", true, &mut budget)), expected);
    }

    fn sized(rule: Value) -> Value {
        json!({"type": "object", "x-kubernetes-validations": [rule], "properties": {
            "min": {"type": "integer"}, "size": {"type": "integer"}, "ratio": {"type": "number"}, "namespace": {"type": "string"},
            "a-b": {"type": "string"}, "list": {"type": "array", "items": {"type": "string"}}}})
    }

    #[test]
    fn a_violated_rule_returns_its_message() {
        let rule = json!({"rule": "self.min <= self.size"});
        check(
            sized(rule),
            json!({"min": 3, "size": 2}),
            None,
            &["spec: Invalid value: \"object\": failed rule: self.min <= self.size"],
        );
        let rule = json!({"rule": "self.min <= self.size", "message": "too small", "fieldPath": ".size", "reason": "FieldValueForbidden"});
        check(sized(rule), json!({"min": 3, "size": 2}), None, &["spec.size: Forbidden: too small"]);
        let rule = json!({"rule": "self.size < 1", "messageExpression": "'size is ' + string(self.size)"});
        check(sized(rule), json!({"size": 2}), None, &["spec: Invalid value: \"object\": size is 2"]);
        let rule = json!({"rule": "self.size < 1"});
        check(
            sized(rule),
            json!({}),
            None,
            &["spec: Invalid value: \"object\": no such key: size evaluating rule: self.size < 1"],
        );
    }

    #[test]
    fn rules_see_the_types_and_names_of_the_schema() {
        check(sized(json!({"rule": "self.ratio / 2.0 == 0.5"})), json!({"ratio": 1}), None, &[]);
        check(
            sized(json!({"rule": "self.__namespace__ == 'x' && self.a__dash__b == 'y'"})),
            json!({"namespace": "x", "a-b": "y"}),
            None,
            &[],
        );
    }

    #[test]
    fn transition_rules_need_an_old_value() {
        let rule = json!({"rule": "self.size >= oldSelf.size", "message": "may only grow"});
        check(sized(rule.clone()), json!({"size": 1}), None, &[]);
        check(
            sized(rule),
            json!({"size": 1}),
            Some(json!({"size": 2})),
            &["spec: Invalid value: \"object\": may only grow"],
        );
        let rule = json!({"rule": "oldSelf.hasValue() || self.size == 0", "optionalOldSelf": true, "message": "starts at 0"});
        check(
            sized(rule.clone()),
            json!({"size": 1}),
            None,
            &["spec: Invalid value: \"object\": starts at 0"],
        );
        check(sized(rule), json!({"size": 1}), Some(json!({"size": 0})), &[]);
        let rule = json!({"rule": "self.size < 1"});
        check(sized(rule), json!({"size": 2}), Some(json!({"size": 2})), &[]);
    }

    #[test]
    fn a_rule_that_costs_too_much_is_stopped() {
        let rule = json!({"rule": "self.list.all(x, self.list.all(y, self.list.all(z, x + y != z + '!')))"});
        let many: Vec<String> = (0..2_000).map(|number| number.to_string()).collect();
        let (root, value) = (rooted(sized(rule)), json!({"spec": {"list": many}}));
        let mut budget = BUDGET;
        let errors = field::messages(&evaluate(&root, &value, None, "", true, &mut budget));
        assert_eq!(errors.len(), 1);
        assert!(errors[0].contains("actual cost limit exceeded"), "{errors:?}");
    }
}
