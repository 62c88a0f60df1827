//! Defaults and validation that both kinds of webhook configurations share.
//! Counterpart: `pkg/apis/admissionregistration/{v1,validation}`.

use std::collections::BTreeSet;

use jiff::Timestamp;
use k8s_openapi::api::admissionregistration::v1;
use labkit_api::json::{items_mut, items_of};
use labkit_api::validation::{is_dns1035_label, is_qualified_name};
use labkit_api::{Object, StatusCause};
use serde_json::{Map, Value, json};

use super::admission_expressions::Scope;
use super::client_config;
use super::cursor::{Field, fields, validate_object};
use super::metadata::check_domain;
use super::selectors::label_selector;
use crate::kind::{AGE, Column, Strategy, set_missing};
use crate::table;

pub(crate) const COLUMNS: &[Column] = &[
    Column::number("Webhooks", "Webhooks indicates the number of webhooks registered in this configuration"),
    AGE,
];

const MATCH_CONDITIONS_MAX: usize = 64;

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
                set_missing(service, json!({"port": 443}));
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
        validate_object(object, validate)
    }

    fn cells(&self, object: &Object, now: Timestamp) -> Vec<Value> {
        vec![json!(webhooks(object).len()), table::age(object, now)]
    }
}

/// Sets the default scope of rules, which is `*`.
pub(crate) fn set_scopes(of: &mut Map<String, Value>, field: &str) {
    for rule in items_mut(of.get_mut(field)) {
        set_missing(rule, json!({"scope": "*"}));
    }
}

/// A validating configuration has the same fields, except `reinvocationPolicy`.
fn validate(configuration: Field<v1::MutatingWebhookConfiguration>) {
    fields!(configuration: v1::MutatingWebhookConfiguration { webhooks; metadata });
    let mut names = BTreeSet::new();
    for webhook in webhooks.items() {
        fields!(webhook: v1::MutatingWebhook {
            name, rules, failure_policy, match_policy, side_effects, timeout_seconds, namespace_selector,
            object_selector, reinvocation_policy, client_config, match_conditions, admission_review_versions
        });
        check_domain(name, 3);
        rules.each(rule);
        failure_policy.one_of(&["Fail", "Ignore"]);
        match_policy.one_of(&["Equivalent", "Exact"]);
        side_effects.required_if(!side_effects.is_set(), "must specify one of None, NoneOnDryRun");
        side_effects.one_of(&["None", "NoneOnDryRun"]);
        timeout_seconds.within(1..=30, "the timeout value must be between 1 and 30 seconds");
        label_selector(namespace_selector);
        label_selector(object_selector);
        reinvocation_policy.one_of(&["IfNeeded", "Never"]);
        client_config::validate(client_config);
        self::match_conditions(match_conditions, &Scope::of(webhook.value));
        review_versions(admission_review_versions);
        name.nonempty().unique(&mut names);
    }
}

fn review_versions(versions: Field<Vec<String>>) {
    let mut seen = BTreeSet::new();
    for version in versions.require_with("must specify one of v1, v1beta1").items() {
        if seen.insert(version.text()) {
            _ = version.check(is_dns1035_label)
        } else {
            version.invalid("duplicate version")
        }
    }
    let has_known = seen.is_empty() || seen.contains("v1") || seen.contains("v1beta1");
    versions.invalid_if(!has_known, "must include at least one of v1, v1beta1");
}

/// Validates a rule of a webhook or a policy.
pub(crate) fn rule(rule: Field<v1::RuleWithOperations>) {
    fields!(rule: v1::RuleWithOperations { operations, api_groups, api_versions, resources, scope });
    let alone = |list: Field<Vec<String>>, wildcard: &str, noun: &str| {
        let is_mixed = list.len() > 1 && list.texts().contains(&wildcard);
        list.invalid_if(is_mixed, &format!("if '{wildcard}' is present, must not specify other {noun}"));
    };
    alone(operations.require(), "*", "operations");
    operations.each(|operation| operation.one_of(&["*", "CONNECT", "CREATE", "DELETE", "UPDATE"]));
    alone(api_groups.require(), "*", "API groups");
    alone(api_versions.require(), "*", "API versions");
    api_versions.each(|version| _ = version.require());
    let mut seen = BTreeSet::new();
    for resource in resources.require().items() {
        let name = resource.require().text();
        if let Some((whole, part)) = name.split_once('/') {
            for wildcard in [format!("{whole}/*"), format!("*/{part}")] {
                resource.invalid_if(
                    seen.contains(&*wildcard),
                    &format!("if '{wildcard}' is present, must not specify {name}"),
                );
            }
        }
        seen.insert(name);
    }
    alone(resources, "*/*", "resources");
    let has_whole = seen.iter().any(|name| !matches!(*name, "" | "*") && !name.contains('/'));
    let detail = "if '*' is present, must not specify other resources without subresources";
    resources.invalid_if(seen.contains("*") && has_whole, detail);
    scope.one_of(&["*", "Cluster", "Namespaced"]);
}

pub(crate) fn match_conditions(conditions: Field<Vec<v1::MatchCondition>>, scope: &Scope) {
    let mut names = BTreeSet::new();
    for condition in conditions.at_most(MATCH_CONDITIONS_MAX).items() {
        fields!(condition: v1::MatchCondition { expression, name });
        match expression.text().trim() {
            "" => expression.required(""),
            source => condition.add(scope.validate(expression.path(), source, &["bool"])),
        }
        name.require().check(is_qualified_name).unique(&mut names);
    }
}

fn webhooks(object: &Object) -> &[Value] {
    items_of(object.rest.get("webhooks"))
}
