//! Proposes goals for single parts of objects.

use labkit_api::json::Json;
use labkit_lint::demands::{Demands, Leaf, is_command, leaves};
use labkit_lint::effect::{Change, Part, kubectl_name, title_of};
use labkit_lint::{Switch, is_essential, mistakes, switches};
use labkit_notation::objects::is_built_in;
use labkit_text::{Text, text};
use serde_json::{Value, json};

use super::choices::Choices;
use super::patterns::{at, facts};
use super::{Goal, Role, stem};
use crate::bench::{Bench, Run, Trial};

/// The kinds whose fields the outcomes often depend on.
const WITH_OUTCOMES: [&str; 7] =
    ["Service", "Ingress", "NetworkPolicy", "Role", "ClusterRole", "RoleBinding", "ClusterRoleBinding"];

pub(super) struct Fields<'a> {
    pub bench: &'a Bench,
    pub choices: Choices<'a>,
    /// The lab with the outcomes as its checks.
    pub outcomes: &'a Trial,
    /// For each outcome, whether the changed objects alone achieve it. A drain, for example, needs its command.
    pub baseline: Vec<bool>,
    /// The workloads that run at the end, as kubectl names them.
    pub running: &'a [String],
}

impl Fields<'_> {
    pub fn propose(&self) -> Vec<Goal> {
        let mut goals = Vec::new();
        for change in &self.choices.effect.changes {
            let count = goals.len();
            for part in change.parts().iter().filter(|part| self.choices.is_required(part)) {
                goals.extend(self.of_part(part));
            }
            for part in change.safeguards().iter().filter(|part| self.choices.demands.keep(part)) {
                // A probe or a limit may get other values, but a port is nothing without its number.
                let values = if part.key() == "port" { leaves(part) } else { Vec::new() };
                goals.extend(self.goals(part, &values));
            }
            if goals.len() == count && change.is_creation() && self.needs_own_goal(change) {
                goals.push(self.exists(&change.after));
            }
            let mut ruled_out = switches(change, self.choices.effect, self.choices.demands);
            ruled_out.retain(|switch| self.survives(change, &switch.turned_on(&change.after)));
            goals.extend(ruled_out.iter().map(|switch| self.without(&change.after, switch)));
        }
        goals
    }

    /// Goals for all changes of existing objects, whether the text asks for them or not.
    pub fn of_all_changes(&self) -> Vec<Goal> {
        let changes = self.choices.effect.changes.iter().filter(|change| !change.is_creation());
        changes.flat_map(Change::parts).flat_map(|part| self.goals(&part, &leaves(&part))).collect()
    }

    pub(super) fn is_running(&self, workload: &Value) -> bool {
        self.running.contains(&kubectl_name(workload))
    }

    /// Whether an object must exist although the outcomes do not show it.
    fn needs_own_goal(&self, change: &Change) -> bool {
        let Choices { effect, demands } = self.choices;
        let object = &change.after;
        let has_content = effect.changes.iter().any(|other| other.after.namespace() == object.name());
        let is_implied = (change.kind() == "Namespace" && has_content) || self.is_running(object);
        let without = effect.steps(|other| (!std::ptr::eq(other, change)).then_some(&other.after));
        let is_named_in_text =
            demands.has_text() && demands.mention(object.name()) && change.kind() != "Service";
        !is_implied && (is_named_in_text || self.keeps_outcomes(&self.outcomes.run(without)))
    }

    fn of_part(&self, part: &Part<'_>) -> Vec<Goal> {
        let Choices { effect, demands } = self.choices;
        let change = part.change;
        let mut values = if is_essential(part) { leaves(part) } else { self.choices.values(part) };
        let may_have_outcome =
            !change.is_creation() || is_essential(part) || WITH_OUTCOMES.contains(&change.kind());
        if may_have_outcome && !self.choices.is_rollback(part) {
            // Without a text, nothing says that a repair must use the author's value.
            let unasked = Demands::of_text("");
            let demands = if change.is_creation() || demands.has_text() { demands } else { &unasked };
            let mut survivors = mistakes(part, effect, demands);
            survivors.retain(|mistake| self.survives(change, &mistake.manifest));
            if survivors.is_empty() {
                return Vec::new();
            }
            values.retain(|leaf| {
                survivors.iter().any(|mistake| leaf.pointer.starts_with(&mistake.pointer))
                    && !self.is_free_choice(leaf)
            });
        }
        self.explained_goals(part, &values)
    }

    pub(super) fn explained_goals(&self, part: &Part<'_>, values: &[Leaf<'_>]) -> Vec<Goal> {
        let mut goals = self.goals(part, values);
        if let Some(goal) = goals.last_mut() {
            goal.unsaid = self.unsaid(part, values);
        }
        goals
    }

    /// What the page has to add about a part.
    fn unsaid(&self, part: &Part<'_>, values: &[Leaf<'_>]) -> Vec<Text> {
        if values.is_empty() && part.container().is_none() && !self.choices.demands.ask_for(part) {
            return facts(part, &[]);
        }
        // The text gives a part of the content, so only the key can be missing.
        if values.iter().any(|leaf| !self.choices.parts_of_value(part, leaf).is_empty()) {
            let has_key = !part.is_in_map() || self.choices.demands.mention(part.key());
            return if has_key { Vec::new() } else { facts(part, &[]) };
        }
        let unsaid = if is_command(part) { Vec::new() } else { self.choices.unsaid(part, values) };
        unsaid.iter().flat_map(|leaf| facts(part, std::slice::from_ref(leaf))).collect()
    }

    fn is_free_choice(&self, leaf: &Leaf<'_>) -> bool {
        match leaf.key {
            "apiGroup" | "apiVersion" | "protocol" => true,
            "pathType" => !self.choices.demands.give_path_type(leaf.value.text()),
            _ => false,
        }
    }

    /// Whether the outcomes hold with another manifest for a change.
    fn survives(&self, change: &Change, manifest: &Value) -> bool {
        let effect = self.choices.effect;
        let run = self.outcomes.run(
            effect.steps(|other| Some(if std::ptr::eq(other, change) { manifest } else { &other.after })),
        );
        self.keeps_outcomes(&run) && run.report.steps.iter().all(|step| step.error.is_none())
    }

    fn keeps_outcomes(&self, run: &Run) -> bool {
        run.passed.iter().zip(&self.baseline).all(|(passed, is_achievable)| *passed || !is_achievable)
    }

    /// `values` are those of the part that count.
    pub(super) fn goals(&self, part: &Part<'_>, values: &[Leaf<'_>]) -> Vec<Goal> {
        let object = &part.change.after;
        let mut goals = self.of_pods(part, values).unwrap_or_else(|| vec![self.has(part, values)]);
        // labkit's own titles say it all.
        for goal in goals.iter_mut().filter(|goal| goal.has_own_title()) {
            goal.facts = facts(part, values);
        }
        if self.choices.has_free_name(object) {
            return goals;
        }
        goals.into_iter().map(|goal| goal.naming(object, self.choices.effect)).collect()
    }

    pub(super) fn exists(&self, object: &Value) -> Goal {
        let goal =
            Goal::new(&stem(object, self.choices.effect), json!({"has": {"of": reference(object, true)}}));
        Goal { role: Role::Field, ..goal }.naming(object, self.choices.effect)
    }

    fn without(&self, object: &Value, switch: &Switch) -> Goal {
        let fields = at(&switch.pointer, json!({"$not": switch.value}));
        self.with_fields(object, switch.name(), fields)
    }

    fn has(&self, part: &Part<'_>, values: &[Leaf<'_>]) -> Goal {
        let field = part.name().split('.').next().unwrap_or_default().replace("args", "command");
        self.with_fields(&part.change.after, &field, self.choices.pattern_at(&part.pointer, part, values))
    }

    /// Each field of a named object has its own goal. Otherwise, one goal keeps them in the same object.
    fn with_fields(&self, object: &Value, field: &str, fields: Value) -> Goal {
        let stem = stem(object, self.choices.effect);
        let goal = |id: &str, has: Value| Goal { role: Role::Field, ..Goal::new(id, json!({"has": has})) };
        if self.choices.has_free_name(object) {
            let of = reference(object, false);
            let mut goal = goal(&stem, json!({"of": of, "count": {"atLeast": 1}, "fields": fields}));
            let owner = text!("Your {kind}", kind = object["kind"].text());
            goal.check["title"] = self.bench.title_of(&text!("{owner} is as the task describes"));
            return goal;
        }
        let goal = goal(&format!("{stem}-{field}"), json!({"of": reference(object, true), "fields": fields}));
        self.titled(goal, &Text::plain(title_of(object)), field)
    }

    pub(super) fn titled(&self, mut goal: Goal, object: &Text, field: &str) -> Goal {
        goal.check["title"] = self.bench.title_of(&text!("{object} sets {field} as required"));
        goal
    }
}

/// Names an object, or all of its kind in its namespace. A lab knows a kind that students define only with its version.
fn reference(object: &Value, is_named: bool) -> Value {
    let name = kubectl_name(object);
    if is_built_in(object["apiVersion"].text()) {
        return if is_named { name } else { name.replacen(&format!("/{}", object.name()), "", 1) }.into();
    }
    let mut reference = json!({"apiVersion": object["apiVersion"], "kind": object["kind"]});
    if is_named {
        reference["name"] = object.name().into();
    }
    if !object.namespace().is_empty() {
        reference["namespace"] = object.namespace().into();
    }
    reference
}
