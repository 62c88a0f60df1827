//! A structural schema, parsed from a definition. Counterpart: `apiextensions-apiserver/pkg/apiserver/schema`.
//!
//! Parsing accepts invalid schemas; [`super::structural`] reports their errors when the definition is created.

use std::collections::BTreeMap;

use labkit_api::json::{items_of, string_list};
use regex::Regex;
use serde_json::Value;

/// Fields that every object has without a schema for them.
pub(crate) const META_FIELDS: [&str; 3] = ["apiVersion", "kind", "metadata"];

#[derive(Debug, Default)]
pub(crate) struct Schema {
    /// `object`, `array`, `string`, `integer`, `number` or `boolean`; empty if the schema has no type.
    pub kind: String,
    pub format: String,
    pub is_nullable: bool,
    pub default: Option<Value>,
    pub properties: BTreeMap<String, Schema>,
    pub additional: AdditionalProperties,
    pub items: Option<Box<Schema>>,
    pub is_embedded: bool,
    pub is_int_or_string: bool,
    pub preserves_unknown: bool,
    pub is_atomic_map: bool,
    pub list: ListType,
    pub limits: ValueValidation,
    pub all_of: Vec<Schema>,
    pub any_of: Vec<Schema>,
    pub one_of: Vec<Schema>,
    pub not: Option<Box<Schema>>,
    pub rules: Vec<Rule>,
}

/// `additionalProperties`.
#[derive(Debug, Default)]
pub(crate) enum AdditionalProperties {
    #[default]
    Unset,
    Allowed(bool),
    Of(Box<Schema>),
}

#[derive(Debug, Default, PartialEq, Eq)]
pub(crate) enum ListType {
    #[default]
    Atomic,
    Set,
    /// Elements are identified by these fields.
    Map(Vec<String>),
}

/// Value validations, apart from the type.
#[derive(Debug, Default)]
pub(crate) struct ValueValidation {
    pub required: Vec<String>,
    pub enumeration: Vec<Value>,
    pub pattern: Option<Pattern>,
    pub minimum: Option<f64>,
    pub maximum: Option<f64>,
    pub is_minimum_exclusive: bool,
    pub is_maximum_exclusive: bool,
    pub multiple_of: Option<f64>,
    pub length_min: Option<u64>,
    pub length_max: Option<u64>,
    pub items_min: Option<u64>,
    pub items_max: Option<u64>,
    pub properties_min: Option<u64>,
    pub properties_max: Option<u64>,
}

#[derive(Debug)]
pub(crate) struct Pattern {
    pub text: String,
    pub regex: Result<Regex, labkit_go_regex::Error>,
}

/// An entry of `x-kubernetes-validations`.
#[derive(Debug, Default, Clone)]
pub(crate) struct Rule {
    pub rule: String,
    pub message: String,
    pub message_expression: String,
    pub reason: String,
    pub field_path: String,
    pub optional_old_self: Option<bool>,
    pub compiled: super::rules::LazyRule,
}

impl Schema {
    pub fn parse(value: &Value) -> Schema {
        let text = |name: &str| value.get(name).and_then(Value::as_str).unwrap_or_default().to_owned();
        let flag = |name: &str| value.get(name).and_then(Value::as_bool).unwrap_or_default();
        let schemas =
            |name: &str| -> Vec<Schema> { items_of(value.get(name)).iter().map(Schema::parse).collect() };
        let single = |name: &str| value.get(name).filter(|inner| inner.is_object()).map(Schema::parse);
        let properties = value.get("properties").and_then(Value::as_object).into_iter().flatten();
        let additional = match value.get("additionalProperties") {
            Some(Value::Bool(allowed)) => AdditionalProperties::Allowed(*allowed),
            Some(inner @ Value::Object(_)) => AdditionalProperties::Of(Box::new(Schema::parse(inner))),
            _ => AdditionalProperties::Unset,
        };
        let list = match text("x-kubernetes-list-type").as_str() {
            "set" => ListType::Set,
            "map" => ListType::Map(string_list(value, "x-kubernetes-list-map-keys")),
            _ => ListType::Atomic,
        };
        let rules = items_of(value.get("x-kubernetes-validations")).iter();
        Schema {
            kind: text("type"),
            format: text("format"),
            is_nullable: flag("nullable"),
            default: value.get("default").filter(|default| !default.is_null()).cloned(),
            properties: properties.map(|(name, inner)| (name.clone(), Schema::parse(inner))).collect(),
            additional,
            items: single("items").map(Box::new),
            is_embedded: flag("x-kubernetes-embedded-resource"),
            is_int_or_string: flag("x-kubernetes-int-or-string"),
            preserves_unknown: flag("x-kubernetes-preserve-unknown-fields"),
            is_atomic_map: text("x-kubernetes-map-type") == "atomic",
            list,
            limits: ValueValidation::parse(value),
            all_of: schemas("allOf"),
            any_of: schemas("anyOf"),
            one_of: schemas("oneOf"),
            not: single("not").map(Box::new),
            rules: rules.map(Rule::parse).collect(),
        }
    }

    /// The schema of a property, or else of `additionalProperties`.
    pub fn field(&self, name: &str) -> Option<&Schema> {
        self.properties.get(name).or(match &self.additional {
            AdditionalProperties::Of(value) => Some(value),
            _ => None,
        })
    }

    /// Whether the test is true for this schema or any schema inside it.
    pub fn any(&self, test: &mut dyn FnMut(&Schema) -> bool) -> bool {
        let additional = match &self.additional {
            AdditionalProperties::Of(value) => Some(&**value),
            _ => None,
        };
        test(self)
            || self.properties.values().any(|inner| inner.any(test))
            || additional.is_some_and(|inner| inner.any(test))
            || self.items.as_ref().is_some_and(|inner| inner.any(test))
    }
}

impl ValueValidation {
    fn parse(value: &Value) -> ValueValidation {
        let number = |name: &str| value.get(name).and_then(Value::as_f64);
        let count =
            |name: &str| value.get(name).and_then(Value::as_i64).map(|count| count.max(0).unsigned_abs());
        let flag = |name: &str| value.get(name).and_then(Value::as_bool).unwrap_or_default();
        let pattern = value.get("pattern").and_then(Value::as_str).filter(|text| !text.is_empty());
        ValueValidation {
            required: string_list(value, "required"),
            enumeration: items_of(value.get("enum")).to_vec(),
            pattern: pattern
                .map(|text| Pattern { text: text.to_owned(), regex: labkit_go_regex::compile(text) }),
            minimum: number("minimum"),
            maximum: number("maximum"),
            is_minimum_exclusive: flag("exclusiveMinimum"),
            is_maximum_exclusive: flag("exclusiveMaximum"),
            multiple_of: number("multipleOf"),
            length_min: count("minLength"),
            length_max: count("maxLength"),
            items_min: count("minItems"),
            items_max: count("maxItems"),
            properties_min: count("minProperties"),
            properties_max: count("maxProperties"),
        }
    }
}

impl Rule {
    fn parse(value: &Value) -> Rule {
        let text = |name: &str| value.get(name).and_then(Value::as_str).unwrap_or_default().to_owned();
        Rule {
            rule: text("rule"),
            message: text("message"),
            message_expression: text("messageExpression"),
            reason: text("reason"),
            field_path: text("fieldPath"),
            optional_old_self: value.get("optionalOldSelf").and_then(Value::as_bool),
            compiled: super::rules::LazyRule::default(),
        }
    }

    /// The message in errors: the rule's `message`, or else its expression.
    pub fn shown(&self) -> &str {
        if self.message.is_empty() { self.rule.trim() } else { self.message.trim() }
    }
}
