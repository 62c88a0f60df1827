//! The strategy of custom resources. Counterpart: `registry/customresource/strategy.go`.

use jiff::Timestamp;
use labkit_api::managed_fields::FieldSchema;
use labkit_api::protobuf::TypeError;
use labkit_api::{GroupVersionKind, Object, StatusCause};
use serde_json::Value;

use super::kind::CustomKind;
use super::schema::{AdditionalProperties, META_FIELDS, Schema};
use super::{prune, rules, validate};
use crate::kind::{ScalePaths, Strategy, restore_all_except, restore_field};
use crate::validation::field;

const RULES_SKIPPED_MESSAGE: &str = "some validation rules were not checked because the object was invalid; correct the existing \
                         errors to complete validation";
/// If one of these errors occurs, CEL rules are skipped, because they rely on values that match the schema.
const RULE_BLOCKING_REASONS: [&str; 5] = [
    "FieldValueNotSupported",
    "FieldValueRequired",
    "FieldValueTooLong",
    "FieldValueTooMany",
    "FieldValueTypeInvalid",
];

impl Strategy for CustomKind {
    fn normalize(&self, gvk: &GroupVersionKind, value: &mut Value) -> Result<Vec<String>, TypeError> {
        if gvk.kind != self.kind || gvk.api_version() != self.api_version {
            return crate::kind::normalize_built_in(gvk, value);
        }
        if !value.is_object() {
            return Err("json: cannot unmarshal the body into an object".to_owned().into());
        }
        let mut unknown = crate::kind::normalize_metadata(value)?;
        let mut embedded = Vec::new();
        if self.has_embedded {
            normalize_embedded(&self.schema(), value, "", &mut embedded)?;
        }
        let mut pruned = prune::prune(value, &self.schema());
        pruned.sort_by_cached_key(|path| path.replace('.', "\0"));
        prune::drop_nulls(value, &self.schema());
        unknown.extend(pruned.into_iter().map(|path| format!("unknown field {path:?}")));
        unknown.extend(embedded);
        Ok(unknown)
    }

    fn set_defaults(&self, object: &mut Object) {
        set_schema_defaults(object, &self.schema());
    }

    fn prepare_for_create(&self, object: &mut Object) {
        if self.has_status {
            object.rest.shift_remove("status");
        }
        object.metadata.generation = 1;
    }

    fn prepare_for_update(&self, object: &mut Object, old: &Object) {
        if self.has_status {
            restore_field(object, old, "status");
        }
        if object.rest != old.rest {
            object.metadata.generation = old.metadata.generation + 1;
        }
    }

    fn prepare_for_status_update(&self, object: &mut Object, old: &Object) {
        restore_all_except(object, old, "status");
        let managers = std::mem::take(&mut object.metadata.managed_fields);
        object.metadata = old.metadata.clone();
        object.metadata.managed_fields = managers;
    }

    fn validate(&self, object: &Object) -> Vec<StatusCause> {
        self.validate_object(object, None)
    }

    fn validate_full_update(&self, object: &Object, old: &Object) -> Vec<StatusCause> {
        self.validate_object(object, Some(old))
    }

    fn validate_status_update(&self, object: &Object, old: &Object) -> Vec<StatusCause> {
        let (root, mut errors) = (self.schema(), Vec::new());
        if let (Some(status), Some(schema)) = (object.rest.get("status"), root.properties.get("status")) {
            let found = validate::validate(schema, status, old.rest.get("status"), "");
            errors.extend(found.into_iter().map(|mut error| {
                error.field = match error.field.as_str() {
                    "<nil>" => "status".to_owned(),
                    inner => format!("status.{inner}"),
                };
                error
            }));
        }
        errors.extend(self.scale_errors(object, false));
        let (value, before) = (object.to_value(), old.to_value());
        if validate::duplicates(&self.schema(), &before, "").is_empty() {
            errors.extend(validate::duplicates(&self.schema(), &value, ""));
        }
        self.add_rules(&value, Some(&before), &mut errors);
        errors
    }

    fn cells(&self, object: &Object, now: Timestamp) -> Vec<Value> {
        let mut value = object.to_value();
        prune::fill_defaults(&mut value, &self.schema());
        self.columns.iter().map(|column| column.cell(&value, now)).collect()
    }

    fn to_storage_version(&self, mut object: Object) -> Object {
        object.api_version.clone_from(&self.storage_version);
        object
    }

    fn to_served_version(&self, mut object: Object) -> Object {
        object.api_version.clone_from(&self.api_version);
        let mut value = Value::Object(std::mem::take(&mut object.rest));
        prune::prune(&mut value, &self.schema());
        prune::drop_nulls(&mut value, &self.schema());
        prune::fill_defaults(&mut value, &self.schema());
        if let Value::Object(rest) = value {
            object.rest = rest;
        }
        object
    }

    fn field_schema(&self) -> Option<FieldSchema> {
        Some(self.field_schema)
    }

    fn scale_paths(&self) -> Option<&ScalePaths> {
        self.scale.as_ref()
    }
}

fn set_schema_defaults(object: &mut Object, schema: &Schema) {
    let mut value = Value::Object(std::mem::take(&mut object.rest));
    prune::fill_defaults(&mut value, schema);
    if let Value::Object(rest) = value {
        object.rest = rest;
    }
}

impl CustomKind {
    fn validate_object(&self, object: &Object, old: Option<&Object>) -> Vec<StatusCause> {
        let value = object.to_value();
        let before = old.map(Object::to_value);
        let mut errors = validate::validate(&self.schema(), &value, before.as_ref(), "");
        errors.extend(self.scale_errors(object, true));
        errors.extend(self.scale_errors(object, false));
        validate_embedded(&self.schema(), &value, "", true, &mut errors);
        let was_unique =
            before.as_ref().is_none_or(|before| validate::duplicates(&self.schema(), before, "").is_empty());
        if was_unique {
            errors.extend(validate::duplicates(&self.schema(), &value, ""));
        }
        self.add_rules(&value, before.as_ref(), &mut errors);
        errors
    }

    fn add_rules(&self, value: &Value, before: Option<&Value>, errors: &mut Vec<StatusCause>) {
        if !self.has_rules {
            return;
        }
        if errors.iter().any(|error| RULE_BLOCKING_REASONS.contains(&error.reason.as_str())) {
            errors.push(field::invalid("<nil>", "null", RULES_SKIPPED_MESSAGE));
            return;
        }
        let mut budget = rules::BUDGET;
        errors.extend(rules::evaluate(&self.schema(), value, before, "", true, &mut budget));
    }

    /// Checks that the fields of the scale subresource have the right types: integers for replicas, a string for the
    /// selector.
    fn scale_errors(&self, object: &Object, of_spec: bool) -> Vec<StatusCause> {
        let Some(scale) = &self.scale else { return Vec::new() };
        let at = |path: &[String]| object.at(&path.iter().map(String::as_str).collect::<Vec<&str>>());
        let mut errors = Vec::new();
        let path = if of_spec { &scale.spec_replicas } else { &scale.status_replicas };
        let name = format!(".{}", path.join("."));
        match at(path) {
            None => {}
            Some(value) => match value.as_i64() {
                None => {
                    let detail = format!(
                        "{name} accessor error: {value} is of the type {}, expected int64",
                        go_type(value)
                    );
                    errors.push(field::invalid(name, 0, &detail));
                }
                Some(replicas) if replicas < 0 => {
                    errors.push(field::invalid(name, replicas, "should be a non-negative integer"));
                }
                Some(replicas) if replicas > i64::from(i32::MAX) => {
                    let detail = format!("should be less than or equal to {}", i32::MAX);
                    errors.push(field::invalid(name, replicas, &detail));
                }
                Some(_) => {}
            },
        }
        if let Some(path) = scale.selector.as_ref().filter(|_| !of_spec)
            && let Some(value) = at(path).filter(|value| !value.is_string())
        {
            let name = format!(".{}", path.join("."));
            let detail =
                format!("{name} accessor error: {value} is of the type {}, expected string", go_type(value));
            errors.push(field::invalid(name, "", &detail));
        }
        errors
    }
}

fn go_type(value: &Value) -> &'static str {
    match value {
        Value::Null => "<nil>",
        Value::Bool(_) => "bool",
        Value::Number(number) if number.is_f64() => "float64",
        Value::Number(_) => "int64",
        Value::String(_) => "string",
        Value::Array(_) => "[]interface {}",
        Value::Object(_) => "map[string]interface {}",
    }
}

/// Removes unknown metadata fields from embedded resources and adds them to `unknown`.
fn normalize_embedded(
    schema: &Schema,
    value: &mut Value,
    path: &str,
    unknown: &mut Vec<String>,
) -> Result<(), TypeError> {
    if schema.is_embedded && value.is_object() {
        let own = crate::kind::normalize_metadata(value)?;
        let below = |field: String| field.replacen('"', &format!("\"{path}."), 1);
        unknown.extend(own.into_iter().map(below));
    }
    match value {
        Value::Object(fields) => fields.iter_mut().try_for_each(|(name, field)| {
            let Some(inner) = schema.field(name) else { return Ok(()) };
            let at = if path.is_empty() { name.clone() } else { format!("{path}.{name}") };
            normalize_embedded(inner, field, &at, unknown)
        }),
        Value::Array(items) => {
            let Some(inner) = schema.items.as_deref() else { return Ok(()) };
            let mut items = items.iter_mut().enumerate();
            items.try_for_each(|(index, item)| {
                normalize_embedded(inner, item, &format!("{path}[{index}]"), unknown)
            })
        }
        _ => Ok(()),
    }
}

/// Checks that embedded resources have an `apiVersion` and a `kind`.
fn validate_embedded(
    schema: &Schema,
    value: &Value,
    path: &str,
    is_root: bool,
    errors: &mut Vec<StatusCause>,
) {
    match value {
        Value::Object(fields) => {
            if schema.is_embedded && !is_root {
                for name in ["apiVersion", "kind"] {
                    if fields.get(name).and_then(Value::as_str).unwrap_or_default().is_empty() {
                        errors.push(field::required(format!("{path}.{name}"), "must not be empty"));
                    }
                }
            }
            for (name, inner) in &schema.properties {
                let Some(value) = fields.get(name).filter(|_| !META_FIELDS.contains(&name.as_str())) else {
                    continue;
                };
                let at = if path.is_empty() { name.clone() } else { format!("{path}.{name}") };
                validate_embedded(inner, value, &at, false, errors);
            }
            if let AdditionalProperties::Of(inner) = &schema.additional {
                for (name, value) in fields.iter().filter(|(name, _)| !schema.properties.contains_key(*name))
                {
                    validate_embedded(inner, value, &format!("{path}[{name}]"), false, errors);
                }
            }
        }
        Value::Array(items) => {
            let Some(inner) = schema.items.as_deref() else { return };
            for (index, item) in items.iter().enumerate() {
                validate_embedded(inner, item, &format!("{path}[{index}]"), false, errors);
            }
        }
        _ => {}
    }
}
