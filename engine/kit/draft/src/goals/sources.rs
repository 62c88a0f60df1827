//! Proposes where the containers of a workload get their files and variables from. Such a goal passes whatever the volumes are
//! called, and for each way to write a variable.

use k8s_openapi::api::core::v1::{Container, PodSpec, VolumeMount};
use labkit_api::json::Json;
use labkit_checks::{ANY, shared_paths};
use labkit_lint::effect::without_templates;
use labkit_lint::effect::workloads::pod_pointer;
use labkit_objects::{Reference, containers_in};
use labkit_text::text;
use serde_json::{Value, json};

use super::Goal;
use crate::objects::{Object, Origin, find};

/// A container, with the JSON pointers of itself and of its pod's spec.
struct Consumer<'a> {
    workload: &'a Object,
    container: &'a Container,
    spec: &'a PodSpec,
    spec_pointer: &'a str,
    pointer: String,
    objects: &'a [Object],
}

pub(super) fn propose(objects: &[Object]) -> Vec<Goal> {
    let mut goals = Vec::new();
    // A CronJob may have no pod to look at.
    for workload in objects.iter().filter(|object| object.kind != "CronJob") {
        let Some((pod, spec)) = pod_pointer(&workload.stored.json).zip(workload.pod_spec()) else { continue };
        let spec_pointer = format!("{pod}/spec");
        for (index, container) in workload.containers().iter().enumerate() {
            let pointer = format!("{spec_pointer}/containers/{index}");
            let consumer =
                Consumer { workload, container, spec, spec_pointer: &spec_pointer, pointer, objects };
            goals.extend(consumer.goals_for_mounts());
            goals.extend(consumer.goals_for_variables());
        }
    }
    goals
}

/// Whether a workload has a volume with an object, which then consists of files.
pub(super) fn mounts(workload: &Object, object: &Object) -> bool {
    let volumes = workload.pod_spec().into_iter().flat_map(|spec| spec.volumes.iter().flatten());
    workload.namespace == object.namespace
        && volumes.flat_map(Reference::of_volume).any(|source| refers_to(source, object))
}

/// Whether a workload has a volume or a variable from an object.
pub(crate) fn uses(workload: &Object, object: &Object) -> bool {
    if workload.namespace != object.namespace {
        return false;
    }
    let Some(spec) = workload.pod_spec() else { return false };
    let containers = containers_in(spec).map(|(container, _)| container);
    mounts(workload, object)
        || containers.flat_map(Reference::of_environment).any(|source| refers_to(source, object))
}

fn refers_to(reference: Reference<'_>, object: &Object) -> bool {
    reference.kind == object.kind && reference.name == object.name
}

impl Consumer<'_> {
    fn goals_for_mounts(&self) -> Vec<Goal> {
        let volumes = self.spec.volumes.as_deref().unwrap_or_default();
        let mut goals = Vec::new();
        for (index, mount) in self.container.volume_mounts.iter().flatten().enumerate() {
            let Some(volume_index) = volumes.iter().position(|volume| volume.name == mount.name) else {
                continue;
            };
            // Skip a volume that the author has not written, such as the token that admission adds.
            let volume_pointer = format!("{}/volumes/{volume_index}", self.spec_pointer);
            if self.workload.manifest.pointer(&volume_pointer).is_none() {
                continue;
            }
            let source =
                Reference::of_volume(&volumes[volume_index]).first().and_then(|source| self.find(*source));
            let mut of_mount = match source {
                Some(source) => self.mount_goals(source, &mount.mount_path, volume_pointer),
                None => self.shared_volume_goals(mount),
            };
            // A field such as `readOnly` needs the path, which tells the mounts apart.
            let is_plain = mount.read_only.is_none() && mount.sub_path.is_none();
            if is_plain && let Some(goal) = of_mount.first_mut() {
                let pointer = format!("{}/volumeMounts/{index}/mountPath", self.pointer);
                *goal = goal.clone().replacing(self.workload, pointer);
            }
            goals.extend(of_mount);
        }
        goals
    }

    /// Proposes that the container mounts an object, such as a ConfigMap.
    fn mount_goals(&self, source: &Object, path: &str, volume_pointer: String) -> Vec<Goal> {
        let object = self.workload.title();
        let aspect = format!("mounts-{}", source.id);
        let at = |path: &str| self.pods("mounts", json!({path: source.reference()}));
        let title = text!("{object} mounts {source} at {path}", source = source.title());
        let exact = Goal::new(self.workload, &format!("{aspect}-at"), title, at(path));
        Goal::new(self.workload, &aspect, text!("{object} mounts {source}", source = source.title()), at(ANY))
            .replacing(self.workload, volume_pointer)
            .or_exactly(exact, self.is_lenient_about(source))
    }

    /// Proposes that the container shares a volume with another one in its pod.
    fn shared_volume_goals(&self, mount: &VolumeMount) -> Vec<Goal> {
        if !shared_paths(self.container, self.spec).any(|path| path == mount.mount_path.trim_end_matches('/'))
        {
            return Vec::new();
        }
        let object = self.workload.title();
        let title = text!("The containers of {object} share a volume at the required paths");
        let exact =
            Goal::new(self.workload, "shares-at", title, self.pods("shares", json!(mount.mount_path)));
        let title = text!("The containers of {object} share a volume");
        Goal::new(self.workload, "shares", title, self.pods("shares", json!(ANY)))
            .or_exactly(exact, self.workload.has_free_values)
    }

    fn goals_for_variables(&self) -> Vec<Goal> {
        let mut goals = Vec::new();
        for (index, variable) in self.container.env.iter().flatten().enumerate() {
            let Some(reference) = Reference::of_variable(variable) else { continue };
            let Some((source, key)) = self.find(reference).zip(reference.key) else { continue };
            goals.extend(self.variable_goals(
                &variable.name,
                source,
                format!("{}/env/{index}", self.pointer),
            ));
            goals.extend(self.new_value(&variable.name, source, key));
        }
        for (index, entry) in self.container.env_from.iter().flatten().enumerate() {
            let Some(source) = Reference::of_source(entry).and_then(|source| self.find(source)) else {
                continue;
            };
            // Leave out `binaryData`, because it yields no variables.
            for (key, _) in source.stored.json["data"].entries() {
                let name = format!("{}{key}", entry.prefix.as_deref().unwrap_or_default());
                goals.extend(self.variable_goals(&name, source, format!("{}/envFrom/{index}", self.pointer)));
                goals.extend(self.new_value(&name, source, key));
            }
        }
        goals
    }

    /// Proposes that a variable comes from an object. `pointer` leads to the entry that defines the variable.
    fn variable_goals(&self, variable: &str, source: &Object, pointer: String) -> Vec<Goal> {
        let object = self.workload.title();
        let aspect = format!("reads-{}", source.id);
        let named = |name: &str| self.pods("envFrom", json!({name: source.reference()}));
        let title = text!("{object} has the required variables from {source}", source = source.title());
        let exact = Goal::new(self.workload, &format!("{aspect}-as"), title, named(variable));
        let title = text!("{object} has variables from {source}", source = source.title());
        Goal::new(self.workload, &aspect, title, named(ANY))
            .replacing(self.workload, pointer)
            .or_exactly(exact, self.is_lenient_about(source))
    }

    /// Whether students may choose the path or the name under which the container uses an object. If the lab provides
    /// both, that may be the mistake to repair.
    fn is_lenient_about(&self, source: &Object) -> bool {
        self.workload.has_free_values || source.has_free_values
    }

    /// Proposes that a variable has the value that the solution has changed. That takes a restart of the container.
    fn new_value(&self, variable: &str, source: &Object, key: &str) -> Option<Goal> {
        let Origin::Changed(before) = &source.origin else { return None };
        let value = *source.stored.data().get(key)?;
        if labkit_objects::Object::of_json(before.clone()).data().get(key) == Some(&value) {
            return None;
        }
        let value = String::from_utf8_lossy(value);
        let title = text!("{object} runs with the new values", object = self.workload.title());
        let runs =
            json!({"of": self.workload.reference(), "env": without_templates(&json!({variable: value}))});
        Some(Goal::new(self.workload, "reloaded", title, json!({"runs": runs})))
    }

    /// Returns the condition `pods` for the workload, with one further field.
    fn pods(&self, field: &str, value: Value) -> Value {
        json!({"pods": {"of": self.workload.reference(), field: value}})
    }

    fn find(&self, source: Reference<'_>) -> Option<&Object> {
        find(self.objects, source.kind, &self.workload.namespace, source.name)
    }
}
