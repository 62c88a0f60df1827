//! The annotations of pods that the API server knows. Those for seccomp and AppArmor predate the fields.

use std::collections::{BTreeMap, BTreeSet};

use k8s_openapi::api::core::v1;
use labkit_api::Object;
use labkit_api::json::{items_mut, text};
use serde_json::{Value, json};

use super::containers;
use super::volumes::is_descending_path;
use crate::groups::core::pods::MIRROR_ANNOTATION;
use crate::validation::cursor::{Field, Place, at};
use crate::validation::field::invalid_all;

type Annotations = BTreeMap<String, String>;

const DELETION_COST: &str = "controller.kubernetes.io/pod-deletion-cost";
const POD_SECCOMP: &str = "seccomp.security.alpha.kubernetes.io/pod";
/// Prefixes before the name of a container.
const SECCOMP: &str = "container.seccomp.security.alpha.kubernetes.io/";
const APP_ARMOR: &str = "container.apparmor.security.beta.kubernetes.io/";
const REMOVED: [(&str, &str); 3] = [
    (
        "scheduler.alpha.kubernetes.io/critical-pod",
        r#"non-functional in v1.16+; use the "priorityClassName" field instead"#,
    ),
    ("security.alpha.kubernetes.io/sysctls", r#"non-functional in v1.11+; use the "sysctls" field instead"#),
    (
        "security.alpha.kubernetes.io/unsafe-sysctls",
        r#"non-functional in v1.11+; use the "sysctls" field instead"#,
    ),
];

/// Returns the field `seccompProfile` or `appArmorProfile` that an annotation stands for.
fn profile(annotation: &str) -> Option<Value> {
    match annotation {
        "runtime/default" | "docker/default" => Some(json!({"type": "RuntimeDefault"})),
        "unconfined" => Some(json!({"type": "Unconfined"})),
        _ => Some(json!({"type": "Localhost", "localhostProfile": annotation.strip_prefix("localhost/")?})),
    }
}

pub(crate) fn validate(annotations: &Annotations, place: &Place<'_>, spec: Field<v1::PodSpec>) {
    let names: BTreeSet<&str> = containers::all(spec).into_iter().map(|own| at!(own.name).text()).collect();
    for (key, value) in annotations {
        let invalid = |detail: &str| place.key(key).invalid_as(value, detail);
        if key == MIRROR_ANNOTATION && at!(spec.node_name).is_empty() {
            invalid("must set spec.nodeName if mirror pod annotation is set");
        } else if key == DELETION_COST
            && value.parse::<i32>().map(|cost| cost.to_string()).as_ref() != Ok(value)
        {
            invalid("must be a 32bit integer");
        } else if key == POD_SECCOMP || key.starts_with(SECCOMP) {
            let path = format!("{}.{key}", place.path());
            place.add(match value.strip_prefix("localhost/") {
                Some(file) => invalid_all(&path, file, is_descending_path(file)),
                None if profile(value).is_some() => Vec::new(),
                None => invalid_all(&path, value, vec!["must be a valid seccomp profile".to_owned()]),
            });
        } else if let Some(name) = key.strip_prefix(APP_ARMOR) {
            if !names.contains(name) {
                place.key(key).invalid_as(name, "container not found");
            }
            if !value.is_empty() && (profile(value).is_none() || value == "docker/default") {
                invalid(&format!("invalid AppArmor profile name: {value:?}"));
            }
        }
    }
}

/// An annotation and the field that replaces it must agree.
pub(crate) fn match_fields(annotations: &Annotations, spec: Field<v1::PodSpec>) {
    let compare = |key: &str, field: &Value, place: &Place<'_>, system: &str| {
        let Some(annotation) = annotations.get(key).filter(|_| !field.is_null()) else { return };
        let annotated = profile(annotation).unwrap_or_default();
        if annotated["type"] != field["type"] {
            place.below("type").forbidden(&format!("{system} type in annotation and field must match"));
        } else if annotated["localhostProfile"] != field["localhostProfile"] {
            place
                .below("localhostProfile")
                .forbidden(&format!("{system} profile in annotation and field must match"));
        }
    };
    let pod = at!(spec.security_context);
    compare(POD_SECCOMP, at!(pod.seccomp_profile).value, &at!(pod.seccomp_profile), "seccomp");
    for container in containers::all(spec).into_iter().filter(|_| !annotations.is_empty()) {
        let (name, context) = (at!(container.name).text(), at!(container.security_context));
        let (seccomp, app_armor) = (at!(context.seccomp_profile), at!(context.app_armor_profile));
        compare(&format!("{SECCOMP}{name}"), seccomp.value, &seccomp, "seccomp");
        let effective = if app_armor.is_set() { app_armor } else { at!(pod.app_armor_profile) };
        compare(&format!("{APP_ARMOR}{name}"), effective.value, &app_armor, "apparmor");
    }
}

/// The annotations for AppArmor and of mirror pods are immutable.
pub(crate) fn validate_update(new: &Annotations, old: &Annotations, place: &Place<'_>) {
    let changed = old
        .iter()
        .filter(|(key, value)| new.get(*key) != Some(value))
        .map(|(key, _)| (key, "remove or update"));
    let added = new.keys().filter(|key| !old.contains_key(*key)).map(|key| (key, "add"));
    for (key, change) in changed.chain(added) {
        place
            .key(key)
            .forbidden_if(key.starts_with(APP_ARMOR), &format!("may not {change} AppArmor annotations"));
        place
            .key(key)
            .forbidden_if(key == MIRROR_ANNOTATION, &format!("may not {change} mirror pod annotation"));
    }
}

/// Copies the AppArmor annotations of a new pod to its containers' fields.
pub(crate) fn copy_app_armor(pod: &mut Object) {
    let Some(spec) = pod.rest.get_mut("spec").filter(|spec| spec["os"]["name"] != "windows") else { return };
    let of_pod = spec["securityContext"]["appArmorProfile"].clone();
    for list in ["initContainers", "containers"] {
        for container in items_mut(spec.get_mut(list)) {
            let annotation = pod.metadata.annotations.get(&format!("{APP_ARMOR}{}", text(container, "name")));
            let profile =
                annotation.and_then(|annotation| profile(annotation)).filter(|profile| *profile != of_pod);
            if let (Some(profile), Value::Null) = (profile, &container["securityContext"]["appArmorProfile"])
            {
                container["securityContext"]["appArmorProfile"] = profile;
            }
        }
    }
}

pub(super) fn warn(
    annotations: &Annotations,
    place: &Place<'_>,
    spec: Field<v1::PodSpec>,
    is_template: bool,
) {
    const SECCOMP_WARNING: &str = r#"non-functional in v1.27+; use the "seccompProfile" field instead"#;
    let warn = |key: &str, applies: bool, warning: &str| {
        if applies && annotations.contains_key(key) {
            place.key(key).warn(warning);
        }
    };
    REMOVED.iter().for_each(|(key, warning)| warn(key, true, warning));
    let pod = at!(spec.security_context);
    warn(POD_SECCOMP, !at!(pod.seccomp_profile).is_set(), SECCOMP_WARNING);
    for container in containers::all(spec) {
        let (name, context) = (at!(container.name).text(), at!(container.security_context));
        warn(&format!("{SECCOMP}{name}"), !at!(context.seccomp_profile).is_set(), SECCOMP_WARNING);
        let key = format!("{APP_ARMOR}{name}");
        let annotated = annotations.get(&key).and_then(|annotation| profile(annotation));
        // In a pod, the field is already set from the annotation.
        let is_needed = (!is_template || !at!(context.app_armor_profile).is_set())
            && annotated.as_ref() != Some(at!(pod.app_armor_profile).value);
        warn(&key, is_needed, r#"deprecated since v1.30; use the "appArmorProfile" field instead"#);
    }
}
