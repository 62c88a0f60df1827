//! Defaults and validation that both kinds of webhook configurations share.
//! Counterpart: `pkg/apis/admissionregistration/{v1,validation}`.

use jiff::Timestamp;
use labkit_api::validation::is_qualified_name;
use labkit_api::{Object, StatusCause};
use serde_json::{Map, Value, json};

use super::admission_expressions::Scope;
use super::selectors::validate_label_selector;
use super::{client_config, field};
use crate::json::{items_mut, items_of, list, text};
use crate::kind::{AGE, Column, Strategy};
use crate::table;

pub(crate) const COLUMNS: &[Column] = &[
    Column::number("Webhooks", "Webhooks indicates the number of webhooks registered in this configuration"),
    AGE,
];

const MATCH_CONDITIONS_MAX: usize = 64;
const SECONDS: std::ops::RangeInclusive<i64> = 1..=30;

/// The strategy of both kinds.
pub(crate) struct WebhookConfigurations {
    /// Fields of a webhook that only this kind has, with their defaults.
    pub own_defaults: &'static [(&'static str, &'static str)],
}

impl Strategy for WebhookConfigurations {
    fn set_defaults(&self, object: &mut Object) {
        for webhook in items_mut(object.rest.get_mut("webhooks")) {
            let Some(webhook) = webhook.as_object_mut() else { continue };
            let mut fill = |name: &str, value: Value| {
                webhook.entry(name).or_insert(value);
            };
            fill("failurePolicy", json!("Fail"));
            fill("matchPolicy", json!("Equivalent"));
            fill("namespaceSelector", json!({}));
            fill("objectSelector", json!({}));
            fill("timeoutSeconds", json!(10));
            for (name, value) in self.own_defaults {
                fill(name, json!(value));
            }
            if let Some(service) =
                webhook.get_mut("clientConfig").and_then(|config| config.get_mut("service"))
            {
                set_missing_field(service, "port", json!(443));
            }
            set_scopes(webhook, "rules");
        }
    }

    fn prepare_for_create(&self, object: &mut Object) {
        object.metadata.generation = 1;
    }

    fn prepare_for_update(&self, object: &mut Object, old: &Object) {
        if object.rest.get("webhooks") != old.rest.get("webhooks") {
            object.metadata.generation = old.metadata.generation + 1;
        }
    }

    fn validate(&self, object: &Object) -> Vec<StatusCause> {
        validate(object)
    }

    fn cells(&self, object: &Object, now: Timestamp) -> Vec<Value> {
        vec![json!(webhooks(object).len()), table::age(object, now)]
    }
}

/// Sets the default scope of rules, which is `*`.
pub(crate) fn set_scopes(of: &mut Map<String, Value>, field: &str) {
    for rule in items_mut(of.get_mut(field)) {
        set_missing_field(rule, "scope", json!("*"));
    }
}

fn set_missing_field(value: &mut Value, name: &str, default: Value) {
    if let Some(fields) = value.as_object_mut() {
        fields.entry(name).or_insert(default);
    }
}

fn validate(object: &Object) -> Vec<StatusCause> {
    let mut errors = Vec::new();
    let mut names: Vec<&str> = Vec::new();
    for (index, webhook) in webhooks(object).iter().enumerate() {
        let path = |field: &str| format!("webhooks[{index}].{field}");
        let name = text(webhook, "name");
        if name.split('.').filter(|segment| !segment.is_empty()).count() < 3 {
            let why = "should be a domain with at least three segments separated by dots";
            errors.push(field::invalid(path("name"), name, why));
        } else if names.contains(&name) {
            errors.push(field::duplicate(path("name"), name));
        }
        names.push(name);
        if list(webhook, "admissionReviewVersions").is_empty() {
            let why = "must specify one of v1, v1beta1";
            errors.push(field::required(path("admissionReviewVersions"), why));
        }
        match text(webhook, "sideEffects") {
            "" => {
                let why = "must specify one of None, NoneOnDryRun";
                errors.push(field::required(path("sideEffects"), why));
            }
            effects => errors.extend(supported(path("sideEffects"), effects, &["None", "NoneOnDryRun"])),
        }
        errors.extend(supported(path("failurePolicy"), text(webhook, "failurePolicy"), &["Fail", "Ignore"]));
        errors.extend(supported(path("matchPolicy"), text(webhook, "matchPolicy"), &["Equivalent", "Exact"]));
        let seconds = webhook.get("timeoutSeconds").and_then(Value::as_i64);
        if let Some(seconds) = seconds.filter(|seconds| !SECONDS.contains(seconds)) {
            let why = "the timeout value must be between 1 and 30 seconds";
            errors.push(field::invalid(path("timeoutSeconds"), seconds, why));
        }
        for selector in ["namespaceSelector", "objectSelector"] {
            errors.extend(validate_label_selector(&webhook[selector], &path(selector)));
        }
        let config = webhook.get("clientConfig").unwrap_or(&Value::Null);
        errors.extend(client_config::validate(config, &path("clientConfig")));
        validate_match_conditions(webhook, &path("matchConditions"), &mut errors);
        for (rule, value) in list(webhook, "rules").iter().enumerate() {
            for field in ["operations", "apiGroups", "apiVersions", "resources"] {
                if list(value, field).is_empty() {
                    errors.push(field::required(path(&format!("rules[{rule}].{field}")), ""));
                }
            }
        }
    }
    errors
}

/// `owner` is a webhook or the spec of a policy.
pub(crate) fn validate_match_conditions(owner: &Value, path: &str, errors: &mut Vec<StatusCause>) {
    let conditions = list(owner, "matchConditions");
    if conditions.len() > MATCH_CONDITIONS_MAX {
        errors.push(field::too_many(path, conditions.len(), MATCH_CONDITIONS_MAX as u64));
    }
    let scope = Scope::of(owner);
    let mut names: Vec<&str> = Vec::new();
    for (index, condition) in conditions.iter().enumerate() {
        let at = |name: &str| format!("{path}[{index}].{name}");
        errors.extend(match text(condition, "expression").trim() {
            "" => Some(field::required(at("expression"), "")),
            source => scope.validate(at("expression"), source, &["bool"]),
        });
        let name = text(condition, "name");
        if name.is_empty() {
            errors.push(field::required(at("name"), ""));
            continue;
        }
        let complaints = is_qualified_name(name).into_iter();
        errors.extend(complaints.map(|why| field::invalid(at("name"), name, &why)));
        if names.contains(&name) {
            errors.push(field::duplicate(at("name"), name));
        }
        names.push(name);
    }
}

/// Returns an error for a value that is not in the list.
pub(crate) fn supported(path: String, value: &str, values: &[&str]) -> Option<StatusCause> {
    (!value.is_empty() && !values.contains(&value)).then(|| field::not_supported(path, value, values))
}

fn webhooks(object: &Object) -> &[Value] {
    items_of(object.rest.get("webhooks"))
}
