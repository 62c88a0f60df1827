//! Checks the CEL rules of a definition: whether they compile, and their estimated cost. Limits and costs are upstream's.
//! Counterparts: `cel_validation.go`, `schema/cel/compilation.go`.

use labkit_api::StatusCause;
use labkit_api::json::{flag, list, text};
use labkit_expr::{CelType, Checker, Dialect, ExprError, Shape, with_position};
use serde_json::{Map, Value, json};

use crate::validation::field::{self, FormattedValue};

/// Upstream's `StaticEstimatedCostLimit` and `StaticEstimatedCRDCostLimit`.
const RULE_COST_MAX: f64 = 1e7;
const SCHEMA_COST_MAX: f64 = 1e8;
/// Maximum size of a request, which limits the size of every value in it.
const REQUEST_BYTES: f64 = 3.0 * 1024.0 * 1024.0;

/// Estimated costs of all rules in one schema, with the most expensive ones.
#[derive(Debug, Default)]
pub(crate) struct Costs {
    total: f64,
    most_expensive: Vec<(String, f64)>,
}

impl Costs {
    fn add(&mut self, path: String, cost: f64) {
        self.total += cost;
        if cost < SCHEMA_COST_MAX / 100.0 {
            return;
        }
        self.most_expensive.push((path, cost));
        self.most_expensive.sort_by(|left, right| right.1.total_cmp(&left.1));
        self.most_expensive.truncate(4);
    }

    /// Returns errors if the total cost exceeds the limit.
    pub fn limit_errors(&self, path: &str) -> Vec<StatusCause> {
        if self.total <= SCHEMA_COST_MAX {
            return Vec::new();
        }
        let detail =
            "contributed to estimated rule cost total exceeding cost limit for entire OpenAPIv3 schema";
        let mut errors: Vec<StatusCause> =
            self.most_expensive.iter().map(|(path, _)| field::forbidden(path.as_str(), detail)).collect();
        let what = "x-kubernetes-validations estimated rule cost total for entire OpenAPIv3 schema";
        errors.push(field::forbidden(path, &over_budget(what, self.total, SCHEMA_COST_MAX)));
        errors
    }
}

fn over_budget(what: &str, cost: f64, limit: f64) -> String {
    let factor = cost / limit;
    let factor = match factor {
        factor if factor > 100.0 => "more than 100x".to_owned(),
        factor if factor < 1.5 => format!("{factor:.6}x"),
        factor => format!("{factor:.1}x"),
    };
    format!(
        "{what} exceeds budget by factor of {factor} (try simplifying the rule, or adding maxItems, maxProperties, and \
         maxLength where arrays, maps, and strings are declared)"
    )
}

/// Position of CEL rules in a schema.
#[derive(Debug)]
pub(crate) struct RulePosition<'a> {
    pub path: &'a str,
    pub is_root: bool,
    pub uncorrelated: Option<&'a str>,
    /// Maximum number of values at this position in one object. It is `None` if a list or a map above it has no limit.
    pub cardinality: Option<f64>,
}

/// Compiles the rules at a position and checks their cost.
pub(crate) fn validate_rules(schema: &Value, site: &RulePosition<'_>, costs: &mut Costs) -> Vec<StatusCause> {
    let (rules, path) =
        (list(schema, "x-kubernetes-validations"), format!("{}.x-kubernetes-validations", site.path));
    if rules.is_empty() {
        return Vec::new();
    }
    let Some(shape) = Shape::of_schema(schema, "selfType", site.is_root, &Map::new()) else {
        let message = "Internal error: internal error: failed to construct type information for \
                       x-kubernetes-validations rules: unable to convert structural schema to CEL declarations";
        return vec![StatusCause {
            reason: "InternalError".to_owned(),
            message: message.to_owned(),
            field: path,
        }];
    };
    let mut errors = Vec::new();
    for (index, rule) in rules.iter().enumerate() {
        validate_rule(rule, &format!("{path}[{index}]"), &shape, site, costs, &mut errors);
    }
    errors
}

fn validate_rule(
    rule: &Value,
    path: &str,
    shape: &Shape,
    site: &RulePosition<'_>,
    costs: &mut Costs,
    errors: &mut Vec<StatusCause>,
) {
    let is_optional = flag(rule, "optionalOldSelf");
    let old = if is_optional { CelType::optional(shape.of.clone()) } else { shape.of.clone() };
    let checker = Checker::new(Dialect::Common).with("self", shape.of.clone()).with("oldSelf", old);
    let mut price = |name: &str, cost: f64| {
        let (at, what) = (format!("{path}.{name}"), format!("estimated {name} cost"));
        costs.add(at.clone(), cost);
        (cost > RULE_COST_MAX).then(|| field::forbidden(at, &over_budget(&what, cost, RULE_COST_MAX)))
    };
    let invalid = |name: &str, detail: &str| field::invalid(format!("{path}.{name}"), shown(rule), detail);
    let checked = match checker.check(text(rule, "rule")) {
        Ok(checked) if checked.result == CelType::BOOL => checked,
        Ok(_) => return errors.push(invalid("rule", "cel expression must evaluate to a bool")),
        Err(report) => return errors.push(invalid("rule", &format!("compilation failed: {report}"))),
    };
    let fitting = (REQUEST_BYTES / (shape.json_bytes_min + 1) as f64).floor();
    errors.extend(price("rule", checked.max_cost(shape) as f64 * site.cardinality.unwrap_or(fitting)));
    let name = "messageExpression";
    if !text(rule, name).is_empty() {
        errors.extend(match checker.check(text(rule, name)) {
            Ok(message) if message.result == CelType::STRING => price(name, message.max_cost(shape) as f64),
            Ok(_) => Some(invalid(name, "messageExpression must evaluate to a string")),
            Err(report) => Some(invalid(name, &format!("messageExpression compilation failed: {report}"))),
        });
    }
    match (checked.reads("oldSelf"), site.uncorrelated) {
        (true, Some(above)) => {
            let detail =
                format!("oldSelf cannot be used on the uncorrelatable portion of the schema within {above}");
            errors.push(field::invalid(format!("{path}.rule"), text(rule, "rule"), &detail));
        }
        (false, _) if rule["optionalOldSelf"].is_boolean() => {
            let detail = "may not be set if oldSelf is not used in rule";
            errors.push(field::invalid(format!("{path}.optionalOldSelf"), is_optional, detail));
        }
        _ => {}
    }
}

/// Formats a rule as Go marshals its internal type, for error messages.
fn shown(rule: &Value) -> FormattedValue {
    let marshalled = json!({
        "Rule": text(rule, "rule"), "Message": text(rule, "message"),
        "MessageExpression": text(rule, "messageExpression"), "Reason": rule["reason"],
        "FieldPath": text(rule, "fieldPath"), "OptionalOldSelf": rule["optionalOldSelf"],
    });
    let escaped =
        marshalled.to_string().replace('&', "\\u0026").replace('<', "\\u003c").replace('>', "\\u003e");
    FormattedValue::literal(escaped)
}

/// Returns the error message for an expression that the evaluator cannot compile.
pub(crate) fn compilation_failed(source: &str, error: &ExprError) -> String {
    match error {
        ExprError::Compile { message, offset } => {
            format!("compilation failed: {}", with_position(source, message, *offset))
        }
        other => format!("compilation failed: {other}"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn sized(rule: Value) -> Value {
        json!({"type": "object", "x-kubernetes-validations": [rule], "properties": {
            "min": {"type": "integer"}, "size": {"type": "integer"}, "ratio": {"type": "number"}, "namespace": {"type": "string"},
            "a-b": {"type": "string"}, "list": {"type": "array", "items": {"type": "string"}}}})
    }

    #[track_caller]
    fn check_rules(schema: Value, is_root: bool, expected: &[&str]) {
        let site = RulePosition { path: "s", is_root, uncorrelated: None, cardinality: Some(1.0) };
        let found = field::messages(&validate_rules(&schema, &site, &mut Costs::default()));
        assert_eq!(found.len(), expected.len(), "{found:?}");
        for (found, expected) in found.iter().zip(expected) {
            assert!(found.contains(expected), "{found}");
        }
    }

    #[test]
    fn rule_costs_are_checked_in_definitions() {
        check_rules(sized(json!({"rule": "self.min <= self.size && self == oldSelf"})), false, &[]);
        check_rules(
            sized(json!({"rule": "self.mni <= self.size"})),
            false,
            &[
                "compilation failed: ERROR: <input>:1:5: undefined field 'mni'\n | self.mni <= self.size\n | ....^",
            ],
        );
        check_rules(sized(json!({"rule": "self.min <="})), false, &["compilation failed: ERROR: <input>:1:"]);
        check_rules(sized(json!({"rule": "self.size"})), false, &["cel expression must evaluate to a bool"]);
        check_rules(
            sized(json!({"rule": "true", "optionalOldSelf": true})),
            false,
            &["may not be set if oldSelf is not used in rule"],
        );
        check_rules(sized(json!({"rule": "self.metadata.name == 'a'"})), true, &[]);
        let costly = json!({"rule": "self.list.all(x, self.list.all(y, x != y || x == 'a'))"});
        check_rules(
            sized(costly),
            false,
            &["estimated rule cost exceeds budget by factor of more than 100x"],
        );
    }

    #[test]
    fn rules_in_lists_without_a_limit_may_cost_little() {
        let errors = |rule: &str| {
            let site = RulePosition { path: "s", is_root: false, uncorrelated: None, cardinality: None };
            field::messages(&validate_rules(&sized(json!({"rule": rule})), &site, &mut Costs::default()))
        };
        assert_eq!(errors("!has(self.min) || has(self.size)"), Vec::<String>::new());
        assert!(errors("self.list.exists(x, x == 'a')")[0].contains("exceeds budget"));
    }
}
