//! Checks the CEL rules of a definition: whether they compile, and their estimated cost. Limits and costs are upstream's.
//! Counterparts: `cel_validation.go`, `schema/cel/compilation.go`.

use std::collections::BTreeMap;

use labkit_api::StatusCause;
use labkit_expr::{ExprError, Type};
use serde_json::Value;

use super::rules::{ENVIRONMENT, escape_field_name};
use super::schema::{AdditionalProperties, Rule, Schema};
use crate::field::{self, FormattedValue};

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

/// Length of the shortest JSON value that the schema allows.
fn json_bytes_min(schema: &Schema) -> f64 {
    match schema.kind.as_str() {
        "string" | "array" => 2.0,
        "boolean" => 4.0,
        "object" => {
            let fields = schema.limits.required.iter();
            let fields = fields.filter_map(|name| Some((name, schema.properties.get(name)?)));
            // A field with a default can be omitted, because the server fills it in.
            let fields = fields.filter(|(_, field)| field.default.is_none());
            2.0 + fields.map(|(name, field)| name.len() as f64 + 4.0 + json_bytes_min(field)).sum::<f64>()
        }
        _ => 1.0,
    }
}

/// Converts a schema to the CEL type of its values.
fn type_of(schema: &Schema, is_root: bool) -> Type {
    let of = match schema.kind.as_str() {
        _ if schema.is_int_or_string => Type::any(REQUEST_BYTES),
        "string" => {
            let bytes = schema.limits.length_max.map_or(REQUEST_BYTES, |most| most as f64 * 4.0);
            let listed = schema.limits.enumeration.iter().filter_map(Value::as_str).map(str::len).max();
            Type::text(listed.map_or(bytes, |listed| listed as f64))
        }
        "integer" => Type::int(),
        "number" => Type::double(),
        "boolean" => Type::bool(),
        "array" => match schema.items.as_deref() {
            Some(items) => {
                let possible = (REQUEST_BYTES - 2.0) / (json_bytes_min(items) + 1.0);
                Type::list(
                    type_of(items, false),
                    schema.limits.items_max.map_or(possible, |most| most as f64),
                )
            }
            None => Type::any(REQUEST_BYTES),
        },
        "object" => match &schema.additional {
            AdditionalProperties::Of(value) => {
                let possible = (REQUEST_BYTES - 2.0) / (json_bytes_min(value) + 6.0);
                Type::map(
                    type_of(value, false),
                    schema.limits.properties_max.map_or(possible, |most| most as f64),
                )
            }
            _ if schema.properties.is_empty()
                && schema.preserves_unknown
                && !schema.is_embedded
                && !is_root =>
            {
                Type::any(REQUEST_BYTES)
            }
            _ => {
                let known = |(name, inner): (&String, &Schema)| {
                    // CEL rules cannot use fields without a type.
                    let is_typed = !inner.kind.is_empty() || inner.is_int_or_string;
                    is_typed.then(|| (escape_field_name(name), type_of(inner, false)))
                };
                let mut fields: BTreeMap<String, Type> = schema.properties.iter().filter_map(known).collect();
                if is_root || schema.is_embedded {
                    let text = || Type::text(REQUEST_BYTES);
                    let names = ["name", "generateName"].map(|name| (name.to_owned(), text()));
                    fields.insert("metadata".to_owned(), Type::object(BTreeMap::from(names)));
                    fields.insert("apiVersion".to_owned(), text());
                    fields.insert("kind".to_owned(), text());
                }
                Type::object(fields)
            }
        },
        _ => Type::any(REQUEST_BYTES),
    };
    of.with_max_weight(REQUEST_BYTES)
}

/// Compiles the rules at a position and checks their cost.
pub(crate) fn validate_rules(
    schema: &Schema,
    site: &RulePosition<'_>,
    costs: &mut Costs,
) -> Vec<StatusCause> {
    let mut errors = Vec::new();
    if schema.rules.is_empty() {
        return errors;
    }
    let of = type_of(schema, site.is_root);
    let cardinality = site.cardinality.unwrap_or_else(|| REQUEST_BYTES / (json_bytes_min(schema) + 1.0));
    for (index, rule) in schema.rules.iter().enumerate() {
        let path = format!("{}.x-kubernetes-validations[{index}]", site.path);
        let optional = rule.optional_old_self == Some(true);
        let old = if optional { Type::any(of.weight()) } else { of.clone() };
        let variables = [("self", of.clone()), ("oldSelf", old)];
        let mut price = |source: &str, name: &str, what: &str, errors: &mut Vec<StatusCause>| {
            let checked = ENVIRONMENT.compile(source).and_then(|compiled| {
                let estimate = compiled.estimate(&variables)?;
                Ok((compiled, estimate))
            });
            let at = format!("{path}.{name}");
            match checked {
                Err(error) => {
                    let detail = compilation_failed(source, &error);
                    let detail = if name == "rule" { detail } else { format!("messageExpression {detail}") };
                    errors.push(field::invalid(at, shown(rule), &detail));
                    None
                }
                Ok((compiled, estimate)) => {
                    let cost = estimate.cost * cardinality;
                    if cost > RULE_COST_MAX {
                        errors.push(field::forbidden(at.as_str(), &over_budget(what, cost, RULE_COST_MAX)));
                    }
                    costs.add(at, cost);
                    Some((compiled, estimate.value))
                }
            }
        };
        if let Some((compiled, value)) = price(&rule.rule, "rule", "estimated rule cost", &mut errors) {
            if value.cannot_be_bool() {
                let detail = "cel expression must evaluate to a bool";
                errors.push(field::invalid(format!("{path}.rule"), shown(rule), detail));
            }
            let uses_old = compiled.variables().iter().any(|name| name == "oldSelf");
            match site.uncorrelated.filter(|_| uses_old) {
                Some(above) => {
                    let detail = format!(
                        "oldSelf cannot be used on the uncorrelatable portion of the schema within {above}"
                    );
                    errors.push(field::invalid(format!("{path}.rule"), &rule.rule, &detail));
                }
                None if !uses_old && rule.optional_old_self.is_some() => {
                    let detail = "may not be set if oldSelf is not used in rule";
                    errors.push(field::invalid(format!("{path}.optionalOldSelf"), optional, detail));
                }
                None => {}
            }
        }
        let source = &rule.message_expression;
        if !source.is_empty()
            && let Some((_, value)) =
                price(source, "messageExpression", "estimated messageExpression cost", &mut errors)
            && value.cannot_be_string()
        {
            let detail = "messageExpression must evaluate to a string";
            errors.push(field::invalid(format!("{path}.messageExpression"), shown(rule), detail));
        }
    }
    errors
}

/// Formats a rule like Go's `%#v`, for error messages.
fn shown(rule: &Rule) -> FormattedValue {
    let Rule { rule: source, message, message_expression, field_path, .. } = rule;
    let quoted = field::quoted;
    FormattedValue::literal(format!(
        "apiextensions.ValidationRule{{Rule:{}, Message:{}, MessageExpression:{}, \
         Reason:(*apiextensions.FieldValueErrorReason)(nil), FieldPath:{}, OptionalOldSelf:(*bool)(nil)}}",
        quoted(source),
        quoted(message),
        quoted(message_expression),
        quoted(field_path)
    ))
}

/// Returns the error message for an expression that does not compile. It shows the line and marks the column.
pub(crate) fn compilation_failed(source: &str, error: &ExprError) -> String {
    let ExprError::Compile { message, offset: Some(offset) } = error else {
        return format!("compilation failed: {error}");
    };
    let offset = (*offset).min(source.len());
    let before = &source[..source.floor_char_boundary(offset)];
    let line_start = before.rfind('\n').map_or(0, |at| at + 1);
    let (line, column) = (before.matches('\n').count() + 1, before[line_start..].chars().count());
    let text = source[line_start..].lines().next().unwrap_or_default();
    format!(
        "compilation failed: ERROR: <input>:{line}:{}: {message}\n | {text}\n | {}^",
        column + 1,
        ".".repeat(column)
    )
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    fn messages(errors: Vec<StatusCause>) -> Vec<String> {
        errors.into_iter().map(|error| format!("{}: {}", error.field, error.message)).collect()
    }

    fn sized(rule: Value) -> Value {
        json!({"type": "object", "x-kubernetes-validations": [rule], "properties": {
            "min": {"type": "integer"}, "size": {"type": "integer"}, "ratio": {"type": "number"}, "namespace": {"type": "string"},
            "a-b": {"type": "string"}, "list": {"type": "array", "items": {"type": "string"}}}})
    }

    #[track_caller]
    fn check_rules(schema: Value, is_root: bool, expected: &[&str]) {
        let site = RulePosition { path: "s", is_root, uncorrelated: None, cardinality: Some(1.0) };
        let found = messages(validate_rules(&Schema::parse(&schema), &site, &mut Costs::default()));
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
            messages(validate_rules(
                &Schema::parse(&sized(json!({"rule": rule}))),
                &site,
                &mut Costs::default(),
            ))
        };
        assert_eq!(errors("!has(self.min) || has(self.size)"), Vec::<String>::new());
        assert!(errors("self.list.exists(x, x == 'a')")[0].contains("exceeds budget"));
    }
}
