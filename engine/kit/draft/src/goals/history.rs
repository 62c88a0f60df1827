//! Proposes goals for work that a later step of the solution takes back, so that the objects at the end do not show it.

use labkit_api::json::Json;
use labkit_lint::effect::{Change, Effect, Part, is_same, kubectl_name, title_of};
use labkit_lint::manifests;
use labkit_notation::template::plain_text;
use labkit_steps::Step;
use labkit_text::text;
use serde_json::{Value, json};

use super::choices::Choices;
use super::fields::Fields;
use super::{Goal, Role, stem};
use crate::bench::Trial;

const CHANGE_CAUSE: &str = "kubernetes.io/change-cause";

/// Maximum number of steps that are left out, one in each run.
const STEPS_MAX: usize = 20;

impl Fields<'_> {
    /// A Deployment keeps a ReplicaSet for each of its revisions.
    pub(super) fn of_revisions(&self) -> Vec<Goal> {
        let Choices { effect, demands } = self.choices;
        let mut goals = Vec::new();
        for revision in effect.after.iter().filter(|object| object["kind"] == "ReplicaSet") {
            let owner = revision["metadata"]["ownerReferences"][0]["name"].text();
            let Some(deployment) = effect.find("Deployment", revision.namespace(), owner) else { continue };
            let is_new = !effect.before.iter().any(|earlier| is_same(earlier, revision));
            if !is_new || !demands.has_text() {
                continue;
            }
            let image = image_of(revision);
            if image != image_of(deployment) && demands.mention(image) {
                let containers = json!([{"image": image}]);
                let fields = json!({"spec": {"template": {"spec": {"containers": containers}}}});
                goals.push(self.revision_with(deployment, image, fields));
                let runs = json!({"runs": {"of": kubectl_name(deployment), "image": image_of(deployment)}});
                goals.push(Goal::new(&format!("{}-runs", stem(deployment, effect)), runs));
            }
            let cause = change_cause(revision);
            if cause != change_cause(deployment) && demands.mention(cause) {
                let fields = json!({"metadata": {"annotations": {CHANGE_CAUSE: cause}}});
                goals.push(self.revision_with(deployment, cause, fields));
            }
        }
        goals
    }

    fn revision_with(&self, deployment: &Value, value: &str, fields: Value) -> Goal {
        let name = kubectl_name(deployment);
        let of = name.replacen(&format!("deployment/{}", deployment.name()), "replicasets", 1);
        let title = text!("{object} has a revision with {value}", object = title_of(deployment));
        let has = json!({"of": of, "count": {"atLeast": 1}, "fields": fields});
        let id = format!("{}-revision-{value}", stem(deployment, self.choices.effect));
        Goal {
            role: Role::Field,
            ..Goal::new(&id, json!({"title": self.bench.title_of(&title), "has": has}))
        }
    }

    /// Finds the steps that the goals do not need yet. `goals` is the lab with all other goals.
    pub(super) fn of_unneeded_steps(&self, goals: &Trial) -> Vec<Goal> {
        let mut found = Vec::new();
        let steps = goals.solution();
        let may_leave_no_trace = |index: &usize| {
            steps.len() > 1 && (steps[*index].apply.is_none() || is_applied_again(&steps[*index..]))
        };
        for index in (0..steps.len()).filter(may_leave_no_trace).take(STEPS_MAX) {
            let run = goals.run([&steps[..index], &steps[index + 1..]].concat());
            if run.passed.iter().all(|passed| *passed) {
                found.extend(self.of_removals(run.objects));
                let [before, after] = [index, index + 1].map(|end| goals.run(steps[..end].to_vec()).objects);
                found.extend(self.of_stage(&Effect::between(before, after)));
            }
        }
        found
    }

    /// The labels and annotations that a step removes from a new object. `objects` are the result without that step.
    fn of_removals(&self, objects: Vec<Value>) -> Vec<Goal> {
        let effect = Effect::between(objects, self.choices.effect.after.clone());
        let is_removed = |part: &Part<'_>| {
            part.is_in_map() && part.after.is_null() && self.choices.demands.mention(part.key())
        };
        let parts = effect.changes.iter().flat_map(Change::parts);
        parts.filter(is_removed).flat_map(|part| self.goals(&part, &[])).collect()
    }

    /// The values that the text gives, and that an object has after one step, but no longer at the end. Unless the text
    /// prescribes an order, the author has only corrected a slip.
    fn of_stage(&self, stage: &Effect) -> Vec<Goal> {
        let Choices { effect, demands } = self.choices;
        let mut goals = Vec::new();
        for part in stage
            .changes
            .iter()
            .flat_map(Change::parts)
            .filter(|part| demands.prescribe_order() && demands.ask_for(part))
        {
            let object = &part.change.after;
            let at_end = effect.after.iter().find(|other| is_same(other, object)).unwrap_or(&Value::Null);
            let mut values = demands.values_in(&part);
            values.retain(|leaf| at_end.pointer(&(part.pointer.clone() + &leaf.pointer)) != Some(leaf.value));
            values.retain(|leaf| part.key() != "selector" || demands.mention(leaf.key));
            // `of_revisions` has the images of a Deployment.
            if values.is_empty() || (part.key() == "image" && part.change.kind() == "Deployment") {
                continue;
            }
            let shown = Vec::from_iter(values.iter().map(|leaf| plain_text(leaf.value))).join(", ");
            let title = text!(
                "{object} has had {shown} as its {name}",
                object = title_of(object),
                name = part.name()
            );
            let to = self.choices.pattern_at(&part.pointer, &part, &values);
            let changed = json!({"of": kubectl_name(object), "to": to});
            let check = json!({"title": self.bench.title_of(&title), "changed": changed});
            let goal = Goal::new(&format!("{}-had-{shown}", stem(object, effect)), check);
            goals.push(Goal { role: Role::Field, ..goal }.naming(object, effect));
        }
        goals
    }
}

/// Whether a later step applies an object of the first one again.
fn is_applied_again(steps: &[Step]) -> bool {
    let later = Vec::from_iter(steps[1..].iter().flat_map(manifests));
    manifests(&steps[0]).iter().any(|object| later.iter().any(|other| is_same(other, object)))
}

fn image_of(workload: &Value) -> &str {
    workload["spec"]["template"]["spec"]["containers"][0]["image"].text()
}

fn change_cause(object: &Value) -> &str {
    object["metadata"]["annotations"][CHANGE_CAUSE].text()
}
