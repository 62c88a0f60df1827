//! The additional checks of the restricted level. They enforce common practices for hardening a pod.

use std::collections::BTreeSet;

use labkit_api::json::{list, text};
use serde_json::Value;

use super::baseline::{
    added_capabilities, containers_adding, is_confined, seccomp_profile as forbidden_seccomp_profile,
    seccomp_type, users,
};
use super::checks::{Pod, Violation, containers_with, named, setters};

/// Kinds of volumes that do not reach beyond the pod's own data.
const VOLUME_TYPES: &[&str] = &[
    "configMap",
    "csi",
    "downwardAPI",
    "emptyDir",
    "ephemeral",
    "image",
    "persistentVolumeClaim",
    "projected",
    "secret",
];

pub(super) fn privilege_escalation(pod: Pod<'_>) -> Option<Violation> {
    let field = "/securityContext/allowPrivilegeEscalation";
    let names = containers_with(pod, |container| container.pointer(field) != Some(&Value::Bool(false)));
    (!names.is_empty()).then(|| Violation {
        reason: "allowPrivilegeEscalation != false",
        detail: format!(
            "{} must set securityContext.allowPrivilegeEscalation=false",
            named("container", &names)
        ),
    })
}

/// Windows has no such field, and validation refuses it there. The same is true for capabilities and seccomp.
pub(super) fn privilege_escalation_1_25(pod: Pod<'_>) -> Option<Violation> {
    if pod.is_windows() { None } else { privilege_escalation(pod) }
}

pub(super) fn capabilities(pod: Pod<'_>) -> Option<Violation> {
    let keep = containers_with(pod, |container| {
        let own = container.pointer("/securityContext/capabilities").map_or(&[][..], |own| list(own, "drop"));
        own.iter().all(|name| name != "ALL")
    });
    let (adding, added) = containers_adding(pod, &["NET_BIND_SERVICE"]);
    let mut details = Vec::new();
    if !keep.is_empty() {
        let names = named("container", &keep);
        details.push(format!("{names} must set securityContext.capabilities.drop=[\"ALL\"]"));
    }
    if !adding.is_empty() {
        details.push(added_capabilities(&adding, &added));
    }
    (!details.is_empty())
        .then(|| Violation { reason: "unrestricted capabilities", detail: details.join("; ") })
}

pub(super) fn capabilities_1_25(pod: Pod<'_>) -> Option<Violation> {
    if pod.is_windows() { None } else { capabilities(pod) }
}

pub(super) fn volume_types(pod: Pod<'_>) -> Option<Violation> {
    let has_allowed_type = |volume: &&Value| VOLUME_TYPES.iter().any(|allowed| volume.get(allowed).is_some());
    let bad: Vec<&Value> =
        list(pod.spec, "volumes").iter().filter(|volume| !has_allowed_type(volume)).collect();
    let names: Vec<&str> = bad.iter().map(|volume| text(volume, "name")).collect();
    // A volume has a name and one field for its source.
    let source = |volume: &&Value| volume.as_object()?.keys().find(|field| *field != "name").cloned();
    let types: BTreeSet<String> =
        bad.iter().map(|volume| source(volume).unwrap_or_else(|| "unknown".to_owned())).collect();
    let types: Vec<String> = types.into_iter().collect();
    (!names.is_empty()).then(|| Violation {
        reason: "restricted volume types",
        detail: format!("{} {}", users("volume", &names), named("restricted volume type", &types)),
    })
}

pub(super) fn run_as_non_root(pod: Pod<'_>) -> Option<Violation> {
    let choice = |context: &Value| context.get("runAsNonRoot").and_then(Value::as_bool);
    let violation = |detail| Some(Violation { reason: "runAsNonRoot != true", detail });
    if let Some(setters) = setters(pod, |context| choice(context) == Some(false)) {
        return violation(format!("{setters} must not set securityContext.runAsNonRoot=false"));
    }
    let names = containers_without(pod, |context| choice(context).is_some())?;
    violation(format!("pod or {names} must set securityContext.runAsNonRoot=true"))
}

/// Returns the containers that neither set a field themselves nor inherit it from the pod.
fn containers_without(pod: Pod<'_>, has_field: impl Fn(&Value) -> bool) -> Option<String> {
    let has_field = |value: &Value| value.get("securityContext").is_some_and(&has_field);
    let names = containers_with(pod, |container| !has_field(container));
    (!has_field(pod.spec) && !names.is_empty()).then(|| named("container", &names))
}

pub(super) fn run_as_non_root_1_35(pod: Pod<'_>) -> Option<Violation> {
    if pod.has_user_namespace() { None } else { run_as_non_root(pod) }
}

pub(super) fn run_as_user(pod: Pod<'_>) -> Option<Violation> {
    let is_root = |context: &Value| context.get("runAsUser").and_then(Value::as_i64) == Some(0);
    let setters = setters(pod, is_root)?;
    Some(Violation { reason: "runAsUser=0", detail: format!("{setters} must not set runAsUser=0") })
}

pub(super) fn run_as_user_1_35(pod: Pod<'_>) -> Option<Violation> {
    if pod.has_user_namespace() { None } else { run_as_user(pod) }
}

pub(super) fn seccomp_profile(pod: Pod<'_>) -> Option<Violation> {
    if let Some(violation) = forbidden_seccomp_profile(pod) {
        return Some(violation);
    }
    let names = containers_without(pod, |context| seccomp_type(context).is_some_and(is_confined))?;
    let types = "\"RuntimeDefault\" or \"Localhost\"";
    Some(Violation {
        reason: "seccompProfile",
        detail: format!("pod or {names} must set securityContext.seccompProfile.type to {types}"),
    })
}

pub(super) fn seccomp_profile_1_25(pod: Pod<'_>) -> Option<Violation> {
    if pod.is_windows() { None } else { seccomp_profile(pod) }
}

#[cfg(test)]
mod tests {
    use super::super::checks::tests::check as check_policy;
    use super::super::policy::Level;
    use serde_json::{Value, json};

    /// Checks the violations of an otherwise hardened pod. `context` is its security context.
    #[track_caller]
    fn check(minor: u64, context: Value, pod: Value, expected: &str) {
        let container = json!({"allowPrivilegeEscalation": false, "capabilities": {"drop": ["ALL"]}});
        let mut spec =
            json!({"containers": [{"name": "a", "securityContext": container}], "securityContext": context});
        for (field, value) in pod.as_object().unwrap() {
            spec[field] = value.clone();
        }
        check_policy((Level::Restricted, minor), None, spec, expected);
    }

    #[test]
    fn pods_must_be_hardened() {
        let seccomp = json!({"type": "RuntimeDefault"});
        let hardened = json!({"runAsNonRoot": true, "seccompProfile": seccomp});
        check(36, hardened.clone(), json!({}), "");
        let root = json!({"runAsNonRoot": false, "runAsUser": 0, "seccompProfile": seccomp});
        let why = "runAsNonRoot != true (pod must not set securityContext.runAsNonRoot=false)";
        check(22, root.clone(), json!({}), why);
        check(23, root.clone(), json!({}), &format!("{why}, runAsUser=0 (pod must not set runAsUser=0)"));
        check(35, root, json!({"hostUsers": false}), "");
        let why = "runAsNonRoot != true (pod or container \"a\" must set securityContext.runAsNonRoot=true)";
        check(36, json!({"seccompProfile": seccomp}), json!({}), why);
        let volumes = json!([
            {"name": "a", "secret": {}}, {"name": "b", "nfs": {}}, {"name": "c", "hostPath": {}},
        ]);
        let why = "restricted volume types (volumes \"b\", \"c\" use restricted volume types \"hostPath\", \"nfs\")";
        check(36, hardened.clone(), json!({"volumes": volumes}), why);
        let windows = json!({"os": {"name": "windows"}, "containers": [{"name": "a"}]});
        check(36, json!({"runAsNonRoot": true}), windows.clone(), "");
        let why = "allowPrivilegeEscalation != false (container \"a\" must set securityContext.allowPrivilegeEscalation=false), \
                   unrestricted capabilities (container \"a\" must set securityContext.capabilities.drop=[\"ALL\"])";
        check(24, hardened, windows, why);
    }
}
