//! PodSecurity: refuses pods that violate the level of their namespace, and warns about workloads that would create such
//! pods. Counterparts: `plugin/pkg/admission/security/podsecurity`, `k8s.io/pod-security-admission`.
//!
//! - `policy`: the labels of a namespace. `checks`: the checks of each level. `baseline`, `restricted`: their functions.
//!
//! Namespaces without labels are privileged. Nothing is exempt, because the server reads no configuration file.

mod baseline;
mod checks;
mod policy;
mod restricted;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use labkit_api::{Object, Status};
use serde_json::Value;

use crate::admission::plugin::{Attributes, Locks, Operation, Plugin};
use crate::kind::{Kind, Subresource};
use crate::kinds::{namespaces, pods};
use crate::pod_spec::{string_map, text};
use checks::{Pod, details, plural, reasons, violations};
use policy::{Level, LevelVersion, Policy};

/// The number of existing pods that a new level is checked against.
const EXISTING_PODS_MAX: usize = 3000;

#[derive(Debug)]
pub(super) struct PodSecurity;

#[async_trait::async_trait]
impl Plugin for PodSecurity {
    fn name(&self) -> &'static str {
        "PodSecurity"
    }

    fn handles(&self, attributes: &Attributes<'_>) -> bool {
        let is_write = matches!(attributes.operation, Operation::Create | Operation::Update);
        is_write
            && match attributes.subresource {
                None => {
                    attributes.is_of(&pods::KIND)
                        || attributes.is_of(&namespaces::KIND)
                        || template_path(attributes.kind).is_some()
                }
                Some(subresource) => subresource == Subresource::EphemeralContainers,
            }
    }

    async fn validate(
        &self,
        attributes: &Attributes<'_>,
        object: Option<&Object>,
        _locks: &mut Locks,
    ) -> Result<(), Status> {
        let Some(object) = object else { return Ok(()) };
        if attributes.is_of(&namespaces::KIND) {
            return validate_namespace(attributes, object).await;
        }
        let name = attributes.namespace();
        let namespace = attributes.request.registry.get(&namespaces::KIND, "", name, 0).await;
        let policy = namespace.map(|namespace| Policy::of_labels(&namespace.object().metadata.labels).0);
        match template_path(attributes.kind) {
            None => {
                let failed = |_| Status::internal(format!("failed to lookup namespace {name:?}"));
                validate_pod(attributes, object, policy.map_err(failed)?)
            }
            Some(path) => {
                if let (Ok(policy), Some(template)) = (policy, object.at(path)) {
                    let annotations = string_map(template.pointer("/metadata/annotations"));
                    let spec = template.get("spec").unwrap_or(&Value::Null);
                    warn(attributes, policy.warn, Pod { annotations: &annotations, spec });
                }
                Ok(())
            }
        }
    }
}

/// Returns the path of the pod template in objects of this kind.
fn template_path(kind: &Kind) -> Option<&'static [&'static str]> {
    match (kind.group, kind.plural) {
        ("", "podtemplates") => Some(&["template"]),
        ("", "replicationcontrollers")
        | ("apps", "daemonsets" | "deployments" | "replicasets" | "statefulsets")
        | ("batch", "jobs") => Some(&["spec", "template"]),
        ("batch", "cronjobs") => Some(&["spec", "jobTemplate", "spec", "template"]),
        _ => None,
    }
}

fn validate_pod(attributes: &Attributes<'_>, object: &Object, policy: Policy) -> Result<(), Status> {
    if attributes.old.is_some_and(|old| !changes_containers(object, old)) {
        return Ok(());
    }
    let pod = view(object);
    let enforced = violations(policy.enforce, pod);
    if !enforced.is_empty() {
        let level = policy.enforce.to_string();
        let why = format!("violates PodSecurity {level:?}: {}", details(&enforced));
        return Err(attributes.forbidden(Some(object), &why));
    }
    warn(attributes, policy.warn, pod);
    Ok(())
}

fn view(pod: &Object) -> Pod<'_> {
    Pod { annotations: &pod.metadata.annotations, spec: pod.rest.get("spec").unwrap_or(&Value::Null) }
}

fn warn(attributes: &Attributes<'_>, policy: LevelVersion, pod: Pod<'_>) {
    let found = violations(policy, pod);
    if !found.is_empty() {
        let level = policy.to_string();
        let warning = format!("would violate PodSecurity {level:?}: {}", details(&found));
        attributes.request.warnings.add(&warning);
    }
}

/// Whether an update adds a container or changes an image. All other fields that the checks read are immutable.
fn changes_containers(pod: &Object, old: &Object) -> bool {
    let images = |pod| {
        let containers = view(pod).containers();
        containers.map(|container| (text(container, "name"), text(container, "image"))).collect::<Vec<_>>()
    };
    images(pod) != images(old)
}

/// Refuses invalid labels, and warns if existing pods violate a new level.
async fn validate_namespace(attributes: &Attributes<'_>, namespace: &Object) -> Result<(), Status> {
    let (new, errors) = Policy::of_labels(&namespace.metadata.labels);
    let old = attributes.old.map(|old| Policy::of_labels(&old.metadata.labels));
    // Errors that were there before do not block other changes.
    if !errors.is_empty() && old.as_ref().is_none_or(|(_, known)| errors != *known) {
        return Err(Status::invalid(&namespaces::KIND.gvk(), attributes.name(Some(namespace)), errors));
    }
    let Some((old, _)) = old else { return Ok(()) };
    let is_relaxed = new.enforce.version == old.enforce.version && new.enforce.level <= old.enforce.level;
    if new.enforce.level == Level::Privileged || is_relaxed {
        return Ok(());
    }
    let name = &namespace.metadata.name;
    let entries = attributes.request.registry.list_cached(&pods::KIND, name).await.entries;
    let pods = entries.iter().map(|entry| entry.object()).collect();
    for warning in warnings_about_pods(name, new.enforce, pods) {
        attributes.request.warnings.add(&warning);
    }
    Ok(())
}

/// Returns the warnings about existing pods. Pods with the same violations share a line.
fn warnings_about_pods(namespace: &str, policy: LevelVersion, pods: Vec<Arc<Object>>) -> Vec<String> {
    let mut warnings = Vec::new();
    let total = pods.len();
    let pods = put_replicas_last(pods);
    if total > EXISTING_PODS_MAX {
        warnings.push(format!(
            "new PodSecurity enforce level only checked against the first {EXISTING_PODS_MAX} of {total} existing pods"
        ));
    }
    let mut names_by_violation: BTreeMap<String, BTreeSet<&str>> = BTreeMap::new();
    for pod in pods.iter().take(EXISTING_PODS_MAX) {
        let found = violations(policy, view(pod));
        if !found.is_empty() {
            names_by_violation.entry(reasons(&found)).or_default().insert(&pod.metadata.name);
        }
    }
    if !names_by_violation.is_empty() {
        let level = policy.to_string();
        warnings.push(format!(
            "existing pods in namespace {namespace:?} violate the new PodSecurity enforce level {level:?}"
        ));
    }
    let mut lines: Vec<String> = names_by_violation
        .iter()
        .map(|(violation, names)| {
            let first = names.first().copied().unwrap_or_default();
            match names.len() - 1 {
                0 => format!("{first}: {violation}"),
                others => format!("{first} (and {others} other {}): {violation}", plural("pod", others)),
            }
        })
        .collect();
    lines.sort();
    warnings.extend(lines);
    warnings
}

/// Moves all but the first pod of each controller to the end, because replicas probably have the same violations.
fn put_replicas_last(pods: Vec<Arc<Object>>) -> Vec<Arc<Object>> {
    let mut controllers = BTreeSet::new();
    let (mut pods, replicas): (Vec<_>, Vec<_>) = pods.into_iter().partition(|pod| {
        pod.metadata.controller().is_none_or(|controller| controllers.insert(controller.uid.clone()))
    });
    pods.extend(replicas);
    pods
}

#[cfg(test)]
mod tests {
    use super::*;
    use policy::Version;
    use serde_json::json;

    #[test]
    fn existing_pods_with_the_same_violation_share_a_warning() {
        let pod = |name: &str, spec: Value| {
            Arc::new(Object::from_value(json!({"metadata": {"name": name}, "spec": spec})).unwrap())
        };
        let pods = vec![
            pod("b", json!({"hostNetwork": true})),
            pod("a", json!({"hostPID": true})),
            pod("c", json!({"hostIPC": true, "volumes": [{"name": "v", "hostPath": {"path": "/"}}]})),
            pod("d", json!({})),
        ];
        let policy = LevelVersion { level: Level::Baseline, version: Version::Latest };
        assert_eq!(
            warnings_about_pods("shop", policy, pods),
            [
                "existing pods in namespace \"shop\" violate the new PodSecurity enforce level \"baseline:latest\"",
                "a (and 1 other pod): host namespaces",
                "c: host namespaces, hostPath volumes",
            ]
        );
        assert_eq!(warnings_about_pods("shop", policy, vec![pod("d", json!({}))]), [""; 0]);
    }
}
