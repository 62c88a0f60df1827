//! States a part of a workload as a trait of its pods, so that it does not matter how a student writes it.

use labkit_api::json::Json;
use labkit_lint::demands::{Leaf, short_name_of_image};
use labkit_lint::effect::workloads::{containers, is_pod_of, pod_pointer, reference_in};
use labkit_lint::effect::{Part, kubectl_name, title_of};
use labkit_text::{Text, text};
use serde_json::{Value, json};

use super::fields::Fields;
use super::{Goal, Role, merge, stem};
use crate::cluster::repository;

/// Words with which a text asks for a sidecar among the init containers.
const NATIVE_SIDECAR: [&str; 4] = ["init", "initContainers", "native", "restartPolicy"];

impl Fields<'_> {
    /// Returns `None` for a part outside the pod, and for a workload without pods.
    pub(super) fn of_pods(&self, part: &Part<'_>, values: &[Leaf<'_>]) -> Option<Vec<Goal>> {
        let object = &part.change.after;
        if part.pointer == "/spec/replicas" && self.is_running(object) {
            let is_bound = values.iter().any(|leaf| self.choices.is_lower_bound(part, leaf));
            let pods = if is_bound { json!({"atLeast": part.after}) } else { part.after.clone() };
            return Some(vec![self.with_traits(object, "runs", json!({"pods": pods}))]);
        }
        let pointer = part.pointer.strip_prefix(pod_pointer(object)?)?;
        let mut pods = self.choices.effect.after.iter();
        if object["kind"] == "CronJob" || !pods.any(|pod| is_pod_of(pod, object)) {
            return None;
        }
        let Some((container, inner)) =
            part.container().filter(|(container, _)| self.is_lasting(part, container))
        else {
            let field = pointer.split('/').nth(2).unwrap_or_default();
            let traits = json!({"fields": self.choices.pattern_at(pointer, part, values)});
            let goal = self.with_traits(object, field, traits);
            return Some(vec![self.titled(goal, &Text::plain(title_of(object)), field)]);
        };
        let mut goals = self.by_meaning(part);
        if goals.is_empty() || self.needs_pattern(part, values) {
            let traits = match part.key() {
                // In this form, a sidecar may also be an ordinary container.
                "restartPolicy" => return Some(goals),
                "image" if !values.is_empty() => json!({"image": self.choices.image(part)}),
                _ => json!({"container": self.choices.pattern_at(inner, part, values)}),
            };
            goals.push(self.of_container(part, container, inner, traits));
        }
        Some(goals)
    }

    /// Whether a container runs beside the others, and the text does not say how.
    fn is_lasting(&self, part: &Part<'_>, container: &Value) -> bool {
        let demands = self.choices.demands;
        let is_free_sidecar = container["restartPolicy"] == "Always"
            && !NATIVE_SIDECAR.iter().any(|word| demands.mention(word));
        !part.fields.contains(&"initContainers") || is_free_sidecar
    }

    /// The traits that a pod can have in several ways, and in any container.
    fn by_meaning(&self, part: &Part<'_>) -> Vec<Goal> {
        let object = &part.change.after;
        let item = part.after;
        let demands = self.choices.demands;
        let reference = reference_in(object, item);
        let source = reference.map(|used| {
            let kind = used.kind.to_lowercase().replace("persistentvolumeclaim", "pvc");
            if demands.mention(used.name) { format!("{kind}/{}", used.name) } else { kind }
        });
        let is_wanted =
            reference.is_some_and(|used| demands.mention(used.name) || demands.mention(used.kind));
        let name = item["name"].text();
        let path = item["mountPath"].text();
        let mut traits = Vec::new();
        match part.key() {
            "image" if is_alone(object) => {
                traits.push(("runs".to_owned(), json!({"image": self.choices.image(part)})))
            }
            "env" if demands.mention(name) && self.is_running(object) => {
                let value = part.value_of_variable(self.choices.effect);
                let is_demanded = |value: &String| {
                    demands.mention(value) || demands.assign(name, value) || item.get("value").is_some()
                };
                if let Some(value) = value.filter(is_demanded) {
                    traits.push((name.to_lowercase(), json!({"env": {name: value}})));
                }
                if is_wanted {
                    traits.push((name.to_lowercase(), json!({"envFrom": {name: source}})));
                }
            }
            "volumeMounts" if demands.mention(path) && source.is_some() => {
                traits.push(("mounts".to_owned(), json!({"mounts": {path: source}})));
            }
            "volumeMounts" if demands.mention(path) && part.is_shared_mount() => {
                traits.push((format!("shares-{path}"), json!({"shares": path})));
            }
            "env" | "envFrom" | "volumeMounts" if is_wanted || (source.is_some() && part.key() != "env") => {
                let used = reference.map_or("", |used| used.name);
                traits.push((format!("uses-{used}"), json!({"uses": source})));
            }
            _ => {}
        }
        traits.into_iter().map(|(aspect, traits)| self.with_traits(object, &aspect, traits)).collect()
    }

    /// Whether the traits leave out an option of a mount, or the container that has it.
    fn needs_pattern(&self, part: &Part<'_>, values: &[Leaf<'_>]) -> bool {
        let has_options = values.iter().any(|leaf| leaf.key != "mountPath");
        part.key() == "volumeMounts" && !values.is_empty() && (has_options || !is_alone(&part.change.after))
    }

    /// Among several containers, the goal names its own as far as the text does.
    fn of_container(&self, part: &Part<'_>, container: &Value, inner: &str, mut traits: Value) -> Goal {
        let object = &part.change.after;
        let demands = self.choices.demands;
        let field = inner.split('/').nth(1).unwrap_or_default().replace("args", "command");
        if is_alone(object) && inner != "/name" {
            let goal = self.with_traits(object, &field, traits);
            return self.titled(goal, &Text::plain(title_of(object)), &field);
        }
        let name = container["name"].text();
        let image = container["image"].text();
        let is_name = |other: &Part<'_>| other.key() == "name" && *other.after == name;
        let is_given = containers(&part.change.before).any(|earlier| earlier["name"] == name);
        let is_named =
            is_given || part.change.parts().iter().any(|other| is_name(other) && demands.ask_for(other));
        if is_named {
            merge(&mut traits, &json!({"container": {"name": name}}));
        } else if demands.mention(short_name_of_image(image)) && traits.get("image").is_none() {
            traits["image"] = repository(image).into();
        }
        let label = if is_named { name } else { short_name_of_image(image) };
        if matches!(inner, "/image" | "/name") {
            let mut goal = self.with_traits(object, name, traits);
            let title = text!("{object} has the container {label}", object = title_of(object));
            goal.check["title"] = self.bench.title_of(&title);
            return goal;
        }
        let owner = text!("The container {label} of {object}", object = title_of(object));
        self.titled(self.with_traits(object, &format!("{name}-{field}"), traits), &owner, &field)
    }

    fn with_traits(&self, workload: &Value, aspect: &str, traits: Value) -> Goal {
        let mut outcome = json!({"of": kubectl_name(workload)});
        merge(&mut outcome, &traits);
        let verb = if self.is_running(workload) { "runs" } else { "pods" };
        let id = format!("{}-{aspect}", stem(workload, self.choices.effect));
        Goal { role: Role::Field, ..Goal::new(&id, json!({verb: outcome})) }
    }
}

/// Whether the workload's pods have one container that keeps running.
fn is_alone(workload: &Value) -> bool {
    let own =
        pod_pointer(workload).map_or(0, |pod| workload.at_pointer(pod)["spec"]["containers"].items().len());
    own == 1 && containers(workload).all(|container| container["restartPolicy"] != "Always")
}
