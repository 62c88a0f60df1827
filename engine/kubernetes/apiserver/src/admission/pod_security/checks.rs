//! The checks of each level, and the Kubernetes versions they apply to. Counterpart:
//! `k8s.io/pod-security-admission/policy`.

use std::collections::BTreeMap;

use labkit_api::json::{list, text};
use serde_json::Value;

use super::policy::{Level, LevelVersion, Version};
use super::{baseline, restricted};

/// A pod, or the pod template of a workload.
#[derive(Debug, Clone, Copy)]
pub(super) struct Pod<'a> {
    pub annotations: &'a BTreeMap<String, String>,
    pub spec: &'a Value,
}

impl<'a> Pod<'a> {
    /// All containers, in the order in which upstream's messages list them.
    pub fn containers(self) -> impl Iterator<Item = &'a Value> {
        let lists = ["initContainers", "containers", "ephemeralContainers"];
        lists.into_iter().flat_map(move |field| list(self.spec, field))
    }

    /// Whether the pod has its own user namespace (`hostUsers: false`), so that its root is not the node's root.
    pub fn has_user_namespace(self) -> bool {
        self.spec.get("hostUsers").and_then(Value::as_bool) == Some(false)
    }

    pub fn is_windows(self) -> bool {
        self.spec.pointer("/os/name").is_some_and(|name| name == "windows")
    }
}

/// The result of a failed check.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct Violation {
    /// A short name such as `host namespaces`.
    pub reason: &'static str,
    /// The fields or containers that cause it.
    pub detail: String,
}

type Check = fn(Pod<'_>) -> Option<Violation>;

/// The versions of a check, each with the minor version of Kubernetes that introduced it.
type Versions = &'static [(u64, Check)];

/// The checks of the baseline level, sorted by upstream's IDs. `Some(minor)` means that from this minor version on, the
/// restricted level replaces the check with a stricter one.
const BASELINE: &[(Versions, Option<u64>)] = &[
    (&[(0, baseline::app_armor_profile)], None),
    (&[(0, baseline::capabilities)], Some(22)),
    (&[(0, baseline::host_namespaces)], None),
    (&[(0, baseline::host_path_volumes)], Some(0)),
    (&[(0, baseline::host_ports)], None),
    (&[(34, baseline::probe_and_lifecycle_hosts)], None),
    (&[(0, baseline::privileged)], None),
    (&[(0, baseline::proc_mount), (35, baseline::proc_mount_1_35)], Some(35)),
    (&[(0, baseline::se_linux_options), (31, baseline::se_linux_options_1_31)], None),
    (&[(0, baseline::seccomp_annotations), (19, baseline::seccomp_profile)], Some(19)),
    (
        &[
            (0, baseline::sysctls),
            (27, baseline::sysctls_1_27),
            (29, baseline::sysctls_1_29),
            (32, baseline::sysctls_1_32),
        ],
        None,
    ),
    (&[(0, baseline::windows_host_process)], None),
];

/// The additional checks of the restricted level, sorted by upstream's IDs.
const RESTRICTED: &[Versions] = &[
    &[(8, restricted::privilege_escalation), (25, restricted::privilege_escalation_1_25)],
    &[(22, restricted::capabilities), (25, restricted::capabilities_1_25)],
    &[(35, baseline::proc_mount)],
    &[(0, restricted::volume_types)],
    &[(0, restricted::run_as_non_root), (35, restricted::run_as_non_root_1_35)],
    &[(23, restricted::run_as_user), (35, restricted::run_as_user_1_35)],
    &[(19, restricted::seccomp_profile), (25, restricted::seccomp_profile_1_25)],
];

/// Runs the checks of a level and returns the pod's violations.
pub(super) fn violations(policy: LevelVersion, pod: Pod<'_>) -> Vec<Violation> {
    if policy.level == Level::Privileged {
        return Vec::new();
    }
    let minor = match policy.version {
        Version::Minor(minor) => minor,
        Version::Latest => u64::MAX,
    };
    let is_restricted = policy.level == Level::Restricted;
    let applies = |replaced: Option<u64>| !is_restricted || replaced.is_none_or(|since| minor < since);
    let baseline = BASELINE.iter().filter(|(_, replaced)| applies(*replaced)).map(|(versions, _)| *versions);
    let restricted = RESTRICTED.iter().copied().filter(|_| is_restricted);
    let newest = |versions: Versions| versions.iter().rev().find(|(since, _)| *since <= minor);
    baseline.chain(restricted).filter_map(newest).filter_map(|(_, check)| check(pod)).collect()
}

/// Returns `privileged, hostPort`.
pub(super) fn reasons(violations: &[Violation]) -> String {
    let reasons: Vec<&str> = violations.iter().map(|violation| violation.reason).collect();
    reasons.join(", ")
}

/// Returns `host namespaces (hostNetwork=true), hostPort (container "web" uses hostPort 80)`.
pub(super) fn details(violations: &[Violation]) -> String {
    let details: Vec<String> =
        violations.iter().map(|Violation { reason, detail }| format!("{reason} ({detail})")).collect();
    details.join(", ")
}

/// Returns `container "a"` or `containers "a", "b"`.
pub(super) fn named<T: AsRef<str>>(noun: &str, names: &[T]) -> String {
    format!("{} {}", plural(noun, names.len()), quoted(names))
}

pub(super) fn plural(noun: &str, count: usize) -> String {
    if count == 1 { noun.to_owned() } else { format!("{noun}s") }
}

/// Returns `"a", "b"`.
pub(super) fn quoted<T: AsRef<str>>(items: impl IntoIterator<Item = T>) -> String {
    let quoted: Vec<String> = items.into_iter().map(|item| format!("\"{}\"", item.as_ref())).collect();
    quoted.join(", ")
}

/// Returns the names of the containers for which `is_bad` is true.
pub(super) fn containers_with<'a>(pod: Pod<'a>, mut is_bad: impl FnMut(&'a Value) -> bool) -> Vec<&'a str> {
    let bad = pod.containers().filter(|container| is_bad(container));
    bad.map(|container| text(container, "name")).collect()
}

/// Names the pod and the containers whose security context is bad, such as `pod and container "a"`. Returns `None` if
/// there are none.
pub(super) fn setters<'a>(pod: Pod<'a>, mut is_bad: impl FnMut(&'a Value) -> bool) -> Option<String> {
    let mut has_bad_context = |value: &'a Value| value.get("securityContext").is_some_and(&mut is_bad);
    let is_pod_bad = has_bad_context(pod.spec);
    let containers = containers_with(pod, has_bad_context);
    let containers = (!containers.is_empty()).then(|| named("container", &containers));
    let setters: Vec<String> = is_pod_bad.then(|| "pod".to_owned()).into_iter().chain(containers).collect();
    (!setters.is_empty()).then(|| setters.join(" and "))
}

#[cfg(test)]
pub(super) mod tests {
    use super::*;
    use serde_json::json;

    /// Checks the violations of a pod with this annotation and spec. `policy` is a level and a minor version.
    #[track_caller]
    pub fn check(policy: (Level, u64), annotation: Option<(&str, &str)>, spec: Value, expected: &str) {
        let version = Version::Minor(policy.1);
        let annotations = annotation.map(|(name, value)| (name.to_owned(), value.to_owned()));
        let annotations = annotations.into_iter().collect();
        let pod = Pod { annotations: &annotations, spec: &spec };
        let found = violations(LevelVersion { level: policy.0, version }, pod);
        assert_eq!(details(&found), expected, "{policy:?} {spec}");
    }

    #[test]
    fn restricted_checks_replace_weaker_ones() {
        let context = json!({"capabilities": {"add": ["SYS_TIME"]}, "allowPrivilegeEscalation": false, "runAsNonRoot": true});
        let spec = json!({"containers": [{"name": "a", "securityContext": context}]});
        let added = "container \"a\" must not include \"SYS_TIME\" in securityContext.capabilities.add";
        let baseline = format!("non-default capabilities ({added})");
        check((Level::Privileged, 36), None, spec.clone(), "");
        check((Level::Baseline, 36), None, spec.clone(), &baseline);
        check((Level::Restricted, 18), None, spec.clone(), &baseline);
        let drop = "container \"a\" must set securityContext.capabilities.drop=[\"ALL\"]";
        let seccomp = "seccompProfile (pod or container \"a\" must set securityContext.seccompProfile.type to \
                       \"RuntimeDefault\" or \"Localhost\")";
        check((Level::Restricted, 21), None, spec.clone(), &format!("{baseline}, {seccomp}"));
        let restricted = format!("unrestricted capabilities ({drop}; {added}), {seccomp}");
        check((Level::Restricted, 22), None, spec.clone(), &restricted);
        check((Level::Restricted, u64::MAX), None, spec, &restricted);
    }
}
