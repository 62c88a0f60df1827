//! `PodSecurityConfiguration`: the policy of namespaces without labels, and what is exempt. Counterpart:
//! `k8s.io/pod-security-admission/admission/api`.

use std::collections::BTreeMap;

use labkit_api::validation::{is_dns1123_label, is_dns1123_subdomain};
use labkit_kinds::validation::field;
use serde::Deserialize;
use serde_json::Value;

use super::policy::Policy;
use crate::config::configuration_file::{ensure_valid, fields_of};

const API_VERSIONS: [&str; 3] = [
    "pod-security.admission.config.k8s.io/v1",
    "pod-security.admission.config.k8s.io/v1beta1",
    "pod-security.admission.config.k8s.io/v1alpha1",
];

#[derive(Default, Deserialize)]
#[serde(deny_unknown_fields, default)]
struct Configuration {
    defaults: BTreeMap<String, String>,
    exemptions: Exemptions,
}

/// Requests that are not checked.
#[derive(Debug, Default, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields, default)]
pub(super) struct Exemptions {
    pub usernames: Vec<String>,
    pub namespaces: Vec<String>,
    pub runtime_classes: Vec<String>,
}

/// Returns the default policy and the exemptions.
pub(super) fn parse(document: &Value) -> Result<(Policy, Exemptions), String> {
    let fields = fields_of(document, "PodSecurityConfiguration", &API_VERSIONS)?;
    let Configuration { mut defaults, exemptions } =
        serde_json::from_value(fields).map_err(|error| error.to_string())?;
    defaults.retain(|_, value| !value.is_empty());
    let (policy, mut errors) = Policy::of_defaults(&defaults);
    let mut check = |name: &str, list: &[String], validate: fn(&str) -> Vec<String>| {
        for (index, value) in list.iter().enumerate() {
            let (path, complaints) = (format!("exemptions.{name}[{index}]"), validate(value));
            if !complaints.is_empty() {
                errors.push(field::invalid(path, value, &complaints.join(", ")));
            } else if list[..index].contains(value) {
                errors.push(field::duplicate(path, value));
            }
        }
    };
    check("namespaces", &exemptions.namespaces, is_dns1123_label);
    check("runtimeClasses", &exemptions.runtime_classes, is_dns1123_subdomain);
    check("usernames", &exemptions.usernames, |name| {
        name.is_empty().then(|| "username must not be empty".to_owned()).into_iter().collect()
    });
    ensure_valid(&errors).map(|()| (policy, exemptions))
}
