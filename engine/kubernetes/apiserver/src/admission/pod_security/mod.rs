//! PodSecurity: refuses pods that violate the level of their namespace, and warns about workloads that would create such
//! pods. Counterparts: `plugin/pkg/admission/security/podsecurity`, `k8s.io/pod-security-admission`.
//!
//! - `policy`: the labels of a namespace. `checks`: the checks of each level. `baseline`, `restricted`: their functions.
//! - `configuration`: the policy of namespaces without labels, which is `privileged` by default, and exemptions.

mod baseline;
mod checks;
mod configuration;
mod policy;
mod restricted;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use labkit_api::json::{spec_of, string_map, text};
use labkit_api::{Object, Status};
use labkit_kinds::groups::core::{namespaces, pods};
use labkit_kinds::kind::{Kind, Subresource};
use serde_json::Value;

use super::plugin::{Attributes, Operation, Plugin};
use crate::admission::refusal::Refusal;
use checks::{Pod, details, plural, reasons, violations};
use configuration::Exemptions;
use policy::{LABEL_PREFIX, Level, LevelVersion, Policy};

/// The number of existing pods that a new level is checked against.
const EXISTING_PODS_MAX: usize = 3000;

#[derive(Debug, Default)]
pub(super) struct PodSecurity {
    defaults: Policy,
    exemptions: Exemptions,
}

#[async_trait::async_trait]
impl Plugin for PodSecurity {
    fn configure(&mut self, document: Option<&Value>) -> Result<(), String> {
        if let Some(document) = document {
            (self.defaults, self.exemptions) = configuration::parse(document)?;
        }
        Ok(())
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

    async fn validate(&self, attributes: &Attributes<'_>, object: Option<&Object>) -> Result<(), Status> {
        let Some(object) = object else { return Ok(()) };
        if attributes.is_of(&namespaces::KIND) {
            return self.validate_namespace(attributes, object).await;
        }
        let path = template_path(attributes.kind);
        let template = path.and_then(|path| object.at(path));
        let annotations = string_map(template.and_then(|template| template.pointer("/metadata/annotations")));
        let pod = match template {
            Some(template) => Pod { annotations: &annotations, spec: &template["spec"] },
            None if path.is_some() => return Ok(()),
            None => view(object),
        };
        if let Some(reason) = self.exemption(attributes, pod) {
            annotate(attributes, "exempt", &|| reason.to_owned());
            return Ok(());
        }
        let name = attributes.namespace();
        let policy = match attributes.registry().get(&namespaces::KIND, "", name, 0).await {
            Ok(namespace) => Policy::of_labels(&namespace.object().metadata.labels, self.defaults).0,
            Err(_) if template.is_some() => return Ok(()),
            Err(_) => return Err(Status::internal(format!("failed to lookup namespace {name:?}"))),
        };
        if template.is_none() && attributes.old.is_some_and(|old| !changes_containers(object, old)) {
            return Ok(());
        }
        if let Some(violation) = violation(policy.audit, pod) {
            annotate(attributes, "audit-violations", &|| format!("would violate {violation}"));
        }
        if template.is_none() {
            annotate(attributes, "enforce-policy", &|| policy.enforce.to_string());
            if let Some(violation) = violation(policy.enforce, pod) {
                let refusal = Refusal::PodSecurity { policy: policy.enforce.to_string(), violation };
                return Err(attributes.refuse(Some(object), refusal));
            }
        }
        if let Some(violation) = violation(policy.warn, pod) {
            attributes.request.warnings.add(&format!("would violate {violation}"));
        }
        Ok(())
    }
}

impl PodSecurity {
    /// Returns why a pod or a template is not checked.
    fn exemption(&self, attributes: &Attributes<'_>, pod: Pod<'_>) -> Option<&'static str> {
        let Exemptions { usernames, namespaces, runtime_classes } = &self.exemptions;
        let reasons = [
            ("namespace", namespaces, attributes.namespace()),
            ("user", usernames, attributes.request.user.name.as_str()),
            ("runtimeClass", runtime_classes, text(pod.spec, "runtimeClassName")),
        ];
        let found = reasons.into_iter().find(|(_, exempt, own)| exempt.iter().any(|name| name == own));
        found.map(|(reason, ..)| reason)
    }

    /// Refuses invalid labels. Warns if existing pods violate a new level, or if the labels have no effect.
    async fn validate_namespace(
        &self,
        attributes: &Attributes<'_>,
        namespace: &Object,
    ) -> Result<(), Status> {
        let (name, labels) = (&namespace.metadata.name, &namespace.metadata.labels);
        let (new, errors) = Policy::of_labels(labels, self.defaults);
        let old = attributes.old.map(|old| Policy::of_labels(&old.metadata.labels, self.defaults));
        // Errors that were there before do not block other changes.
        if !errors.is_empty() && old.as_ref().is_none_or(|(_, known)| errors != *known) {
            return Err(Status::invalid(&namespaces::KIND.gvk(), attributes.name(Some(namespace)), errors));
        }
        let is_relaxed = |(old, _): &(Policy, _)| {
            new.enforce.level == Level::Privileged
                || new.enforce.version == old.enforce.version && new.enforce.level <= old.enforce.level
        };
        if old.as_ref().is_some_and(is_relaxed) {
            return Ok(());
        }
        let warnings = &attributes.request.warnings;
        if self.exemptions.namespaces.contains(name) {
            let ignored = new.describe_labels(labels);
            if !ignored.is_empty() && new != self.defaults {
                warnings.add(&format!(
                    "namespace {name:?} is exempt from Pod Security, and the policy ({ignored}) will be ignored"
                ));
            }
        } else if old.is_some() {
            let entries = attributes.registry().list_cached(&pods::KIND, name).await.entries;
            let classes = &self.exemptions.runtime_classes;
            let is_checked = |pod: &Arc<Object>| {
                !classes.iter().any(|class| pod.str_at(&["spec", "runtimeClassName"]) == Some(class.as_str()))
            };
            let pods = entries.iter().map(|entry| entry.object()).filter(is_checked).collect();
            for warning in warnings_about_pods(name, new.enforce, pods) {
                warnings.add(&warning);
            }
        }
        Ok(())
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

fn view(pod: &Object) -> Pod<'_> {
    Pod { annotations: &pod.metadata.annotations, spec: spec_of(pod) }
}

/// Describes how a pod violates a level: `PodSecurity "baseline:latest": host namespaces (hostPID=true)`.
fn violation(policy: LevelVersion, pod: Pod<'_>) -> Option<String> {
    let found = violations(policy, pod);
    (!found.is_empty()).then(|| format!("PodSecurity \"{policy}\": {}", details(&found)))
}

fn annotate(attributes: &Attributes<'_>, name: &str, value: &dyn Fn() -> String) {
    attributes.add_audit_annotation(&format!("{LABEL_PREFIX}{name}"), value);
}

/// Whether an update adds a container or changes an image. All other fields that the checks read are immutable.
fn changes_containers(pod: &Object, old: &Object) -> bool {
    let images = |pod| {
        let containers = view(pod).containers();
        containers.map(|container| (text(container, "name"), text(container, "image"))).collect::<Vec<_>>()
    };
    images(pod) != images(old)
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
