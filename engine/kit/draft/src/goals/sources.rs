//! Proposes where the containers of a workload get their files and variables from. Such a goal passes whatever the volumes are
//! called, and for each way to write a variable.

use std::collections::BTreeMap;

use k8s_openapi::api::core::v1::{ConfigMap, Container, EnvFromSource, EnvVar, Secret, Volume};
use labkit_cluster::client::Decode;
use labkit_lint::effect::without_templates;
use labkit_lint::effect::workloads::pod_pointer;
use labkit_text::text;
use serde_json::{Value, json};

use super::Goal;
use crate::objects::{Object, Origin, find};

/// The kind and the name of an object in the pod's namespace.
type Source<'a> = (&'a str, &'a str);

/// A container, with the JSON pointers of itself and of its pod's spec.
struct Consumer<'a> {
    workload: &'a Object,
    container: &'a Container,
    spec_pointer: &'a str,
    pointer: String,
    objects: &'a [Object],
}

pub(super) fn propose(objects: &[Object]) -> Vec<Goal> {
    let mut goals = Vec::new();
    // A CronJob may have no pod to look at.
    for workload in objects.iter().filter(|object| object.kind != "CronJob") {
        let Some(pod) = pod_pointer(&workload.stored) else { continue };
        let spec_pointer = format!("{pod}/spec");
        for (index, container) in workload.containers().iter().enumerate() {
            let pointer = format!("{spec_pointer}/containers/{index}");
            let consumer = Consumer { workload, container, spec_pointer: &spec_pointer, pointer, objects };
            goals.extend(consumer.mounts());
            goals.extend(consumer.variables());
            goals.extend(consumer.whole_sources());
        }
    }
    goals
}

/// Whether a workload has a volume with an object, which then consists of files.
pub(super) fn is_mounted(object: &Object, objects: &[Object]) -> bool {
    let neighbours = objects.iter().filter(|workload| workload.namespace == object.namespace);
    let mut volumes = neighbours.filter_map(|workload| workload.pod_spec()?.volumes.as_ref()).flatten();
    volumes.any(|volume| source_of_volume(volume) == Some((&object.kind, &object.name)))
}

/// Whether a workload has a volume or a variable from an object.
pub(crate) fn uses(workload: &Object, object: &Object) -> bool {
    let Some(spec) = workload.pod_spec() else { return false };
    let mut sources: Vec<Source<'_>> = spec.volumes.iter().flatten().filter_map(source_of_volume).collect();
    for container in spec.containers.iter().chain(spec.init_containers.iter().flatten()) {
        sources.extend(
            container.env.iter().flatten().filter_map(|variable| Some(source_of_variable(variable)?.0)),
        );
        sources.extend(container.env_from.iter().flatten().filter_map(whole_source));
    }
    workload.namespace == object.namespace
        && sources.iter().any(|(kind, name)| *kind == object.kind && *name == object.name)
}

impl Consumer<'_> {
    fn mounts(&self) -> Vec<Goal> {
        let object = self.workload.title();
        let volumes = self.workload.pod_spec().and_then(|spec| spec.volumes.as_deref()).unwrap_or_default();
        let mut goals = Vec::new();
        for (index, mount) in self.container.volume_mounts.iter().flatten().enumerate() {
            let Some(place) = volumes.iter().position(|volume| volume.name == mount.name) else { continue };
            let path = &mount.mount_path;
            let goal = match source_of_volume(&volumes[place]).and_then(|source| self.find(source)) {
                Some(source) => {
                    let title = text!("{object} mounts {source} at {path}", source = source.title());
                    let pods = self.pods("mounts", json!({path: source.reference()}));
                    Goal::new(self.workload, &format!("mounts-{}", source.id), title, pods)
                        .replacing(self.workload, format!("{}/volumes/{place}", self.spec_pointer))
                }
                None => {
                    let title = text!("The containers of {object} share a volume");
                    Goal::new(self.workload, "shares", title, self.pods("shares", json!(path)))
                }
            };
            goals.push(
                goal.replacing(self.workload, format!("{}/volumeMounts/{index}/mountPath", self.pointer)),
            );
        }
        goals
    }

    fn variables(&self) -> Vec<Goal> {
        let mut goals = Vec::new();
        for (index, variable) in self.container.env.iter().flatten().enumerate() {
            let Some((source, key)) = source_of_variable(variable) else { continue };
            let Some(source) = self.find(source) else { continue };
            let goal =
                self.reading(source, self.pods("envFrom", json!({&variable.name: source.reference()})));
            goals.push(goal.replacing(self.workload, format!("{}/env/{index}", self.pointer)));
            goals.extend(self.new_value(&variable.name, source, key));
        }
        goals
    }

    fn whole_sources(&self) -> Vec<Goal> {
        let mut goals = Vec::new();
        for (index, entry) in self.container.env_from.iter().flatten().enumerate() {
            let Some(source) = whole_source(entry).and_then(|source| self.find(source)) else { continue };
            for key in values_of(source, &source.manifest).keys() {
                let name = format!("{}{key}", entry.prefix.as_deref().unwrap_or_default());
                let goal = self.reading(source, self.pods("envFrom", json!({&name: source.reference()})));
                goals.push(goal.replacing(self.workload, format!("{}/envFrom/{index}", self.pointer)));
                goals.extend(self.new_value(&name, source, key));
            }
        }
        goals
    }

    fn reading(&self, source: &Object, condition: Value) -> Goal {
        let title = text!(
            "{object} has variables from {source}",
            object = self.workload.title(),
            source = source.title()
        );
        Goal::new(self.workload, &format!("reads-{}", source.id), title, condition)
    }

    /// A container gets the new value of a ConfigMap or a Secret only when it starts again.
    fn new_value(&self, variable: &str, source: &Object, key: &str) -> Option<Goal> {
        let Origin::Changed(before) = &source.origin else { return None };
        let value = values_of(source, &source.manifest).remove(key)?;
        if values_of(source, before).get(key) == Some(&value) {
            return None;
        }
        let title = text!("{object} runs with the new values", object = self.workload.title());
        let runs =
            json!({"of": self.workload.reference(), "env": without_templates(&json!({variable: value}))});
        Some(Goal::new(self.workload, "reloaded", title, json!({"runs": runs})))
    }

    fn pods(&self, field: &str, value: Value) -> Value {
        json!({"pods": {"of": self.workload.reference(), field: value}})
    }

    fn find(&self, (kind, name): Source<'_>) -> Option<&Object> {
        find(self.objects, kind, &self.workload.namespace, name)
    }
}

/// The data in a version of a ConfigMap or a Secret, as text.
fn values_of(source: &Object, manifest: &Value) -> BTreeMap<String, String> {
    if source.kind == "ConfigMap" {
        return ConfigMap::from_value(manifest)
            .ok()
            .and_then(|config_map| config_map.data)
            .unwrap_or_default();
    }
    let data = Secret::from_value(manifest).ok().and_then(|secret| secret.data).unwrap_or_default();
    data.into_iter().map(|(key, bytes)| (key, String::from_utf8_lossy(&bytes.0).into_owned())).collect()
}

fn source_of_volume(volume: &Volume) -> Option<Source<'_>> {
    if let Some(claim) = &volume.persistent_volume_claim {
        return Some(("PersistentVolumeClaim", &claim.claim_name));
    }
    if let Some(config_map) = &volume.config_map {
        return Some(("ConfigMap", &config_map.name));
    }
    Some(("Secret", volume.secret.as_ref()?.secret_name.as_ref()?))
}

/// Also returns the key in the source.
fn source_of_variable(variable: &EnvVar) -> Option<(Source<'_>, &str)> {
    let from = variable.value_from.as_ref()?;
    if let Some(selector) = &from.config_map_key_ref {
        return Some((("ConfigMap", &selector.name), &selector.key));
    }
    let selector = from.secret_key_ref.as_ref()?;
    Some((("Secret", &selector.name), &selector.key))
}

fn whole_source(entry: &EnvFromSource) -> Option<Source<'_>> {
    if let Some(config_map) = &entry.config_map_ref {
        return Some(("ConfigMap", &config_map.name));
    }
    Some(("Secret", &entry.secret_ref.as_ref()?.name))
}
