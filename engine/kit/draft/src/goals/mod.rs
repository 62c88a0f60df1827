//! Chooses the checks of a task.
//!
//! - `outcomes`, `network`, `ingress` and `permissions` propose what could be observed. An outcome becomes a goal if it fails without
//!   the solution, and holds with it.
//! - `fields` adds goals for the fields that no outcome depends on. `choices` tells which of them the task requires. `pods`
//!   and `patterns` write them so that other ways to say the same pass. `history` adds the work that was taken back, and
//!   `literals` the values of the text that are still unchecked.

mod choices;
mod fields;
mod history;
mod ingress;
mod literals;
mod network;
mod outcomes;
mod patterns;
mod permissions;
mod pods;

use labkit_api::json::Json;
use labkit_lint::demands::Demands;
use labkit_lint::effect::workloads::keeps_running;
use labkit_lint::effect::{Effect, kubectl_name, without_templates};
use labkit_text::Text;
use serde_json::{Value, json};

use crate::DraftError;
use crate::bench::Bench;
use crate::names::slug;
use choices::Choices;
pub(crate) use choices::restore_stated_defaults;

const OUTCOME_POINTS: u32 = 2;

#[derive(Debug, Clone, Default)]
pub(crate) struct Goal {
    /// Goals with the same id become one check.
    pub id: String,
    /// The verb of the check, and its title if labkit cannot write one.
    check: Value,
    role: Role,
    /// What the page has to say, if the title does not say it.
    pub facts: Vec<Text>,
    /// The kinds and names of the new objects that the check refers to.
    pub names: Vec<(String, String)>,
    /// Whether the instructions lack this goal in any case.
    pub is_unsaid: bool,
    /// The facts that the instructions lack.
    pub unsaid: Vec<Text>,
    holds_at_start: bool,
}

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
enum Role {
    #[default]
    Outcome,
    Field,
    /// It may hold from the start, and keeps a solution from going too far.
    Guard,
}

pub(crate) struct Chosen {
    pub goals: Vec<Goal>,
    /// Whether the changes have no effect in labkit, so that the goals can only repeat them.
    pub has_only_fields: bool,
    /// The workloads that the solution writes, but that do not run.
    pub stalled: Vec<String>,
}

impl Goal {
    fn new(id: &str, check: Value) -> Goal {
        Goal { id: slug(id), check, ..Goal::default() }
    }

    fn verb(&self) -> &str {
        self.check
            .entries()
            .into_iter()
            .map(|(key, _)| key)
            .find(|key| !["title", "eventually", "when"].contains(key))
            .unwrap_or_default()
    }

    pub fn has_own_title(&self) -> bool {
        self.check.get("title").is_some()
    }

    /// Notes that the check names an object, which the page must then name too if the student creates it.
    fn naming(mut self, object: &Value, effect: &Effect) -> Goal {
        let is_new = !effect.before.iter().any(|earlier| labkit_lint::effect::is_same(earlier, object));
        self.names.extend(is_new.then(|| (object["kind"].text().to_owned(), object.name().to_owned())));
        self
    }
}

/// Returns `None` if the solution changes nothing that a check can see.
pub(crate) fn choose(
    bench: &Bench,
    index: usize,
    effect: &Effect,
    demands: &Demands,
) -> Result<Option<Chosen>, DraftError> {
    let mut proposed = outcomes::propose(bench, effect, demands);
    proposed.extend(network::propose(bench, effect, demands));
    proposed.extend(ingress::propose(bench, effect, demands));
    proposed.extend(permissions::propose(bench, effect, demands));
    let holding = that_hold(bench, index, proposed)?;
    let running = Vec::from_iter(
        holding.iter().filter_map(|goal| goal.check["runs"]["of"].as_str().map(str::to_owned)),
    );
    let mut goals = network::condensed(bench, holding);
    goals.retain(|goal| !goal.holds_at_start || goal.role == Role::Guard);
    let trial = bench.trial(index, &checks_of(&goals))?;
    let baseline = trial.run(effect.steps(|change| Some(&change.after))).passed;
    let fields = fields::Fields {
        bench,
        choices: Choices { effect, demands },
        outcomes: &trial,
        baseline,
        running: &running,
    };
    let has_work = |goals: &[Goal]| goals.iter().any(|goal| !goal.holds_at_start);
    let proposed = goals.into_iter().chain(fields.propose()).chain(fields.of_revisions());
    let mut goals = that_hold(bench, index, merged(proposed))?;
    let checks = checks_of(&goals);
    let so_far = bench.trial(index, &checks)?;
    let missed = [fields.of_unneeded_steps(&so_far), fields.of_literals(&so_far, &checks)].concat();
    if !missed.is_empty() {
        goals = that_hold(bench, index, merged(goals.into_iter().chain(missed)))?;
    }
    let has_only_fields = !has_work(&goals);
    if has_only_fields {
        goals = that_hold(bench, index, merged(goals.into_iter().chain(fields.of_all_changes())))?;
    }
    goals.sort_by_key(|goal| (goal.holds_at_start, goal.role));
    let workloads = effect.changes.iter().map(|change| &change.after).filter(|object| keeps_running(object));
    let is_lasting = |object: &&Value| {
        object["spec"]["replicas"] != 0
            && object["spec"]["restartPolicy"].as_str().is_none_or(|policy| policy == "Always")
    };
    let stalled =
        workloads.filter(is_lasting).map(kubectl_name).filter(|name| !running.contains(name)).collect();
    Ok(has_work(&goals).then_some(Chosen { goals, has_only_fields, stalled }))
}

/// Keeps the goals that hold with the solution, and notes which of them hold without it.
fn that_hold(bench: &Bench, index: usize, goals: Vec<Goal>) -> Result<Vec<Goal>, DraftError> {
    let trial = bench.trial(index, &checks_of(&goals))?;
    let verdicts = trial.run(Vec::new()).passed.into_iter().zip(trial.run_solution().passed);
    let holding = goals.into_iter().zip(verdicts).filter(|(_, (_, holds_at_end))| *holds_at_end);
    Ok(holding.map(|(goal, (holds_at_start, _))| Goal { holds_at_start, ..goal }).collect())
}

fn checks_of(goals: &[Goal]) -> Vec<Value> {
    goals.iter().map(|goal| without_templates(&shortened(&goal.check))).collect()
}

/// The checks as they are written in `lab.yaml`.
pub(crate) fn as_checks(goals: &[Goal]) -> Vec<Value> {
    let written = |(goal, verb): (&Goal, Value)| {
        let mut check = json!({"id": goal.id});
        if let Some(title) = verb.get("title") {
            check["title"] = title.clone();
        }
        check["points"] = json!(if goal.role == Role::Outcome { OUTCOME_POINTS } else { 1 });
        if goal.holds_at_start {
            check["after"] = json!([closest_work(goal, goals).id]);
        }
        verb.as_object().into_iter().flatten().for_each(|(key, value)| check[key] = value.clone());
        check
    };
    goals.iter().zip(checks_of(goals)).map(written).collect()
}

/// The goal that a guard depends on, so that it earns nothing by itself. Goals about one subject begin their ids alike.
fn closest_work<'a>(guard: &Goal, goals: &'a [Goal]) -> &'a Goal {
    let shared_words = |goal: &&Goal| {
        goal.id.split('-').zip(guard.id.split('-')).take_while(|(one, other)| one == other).count()
    };
    goals.iter().filter(|goal| !goal.holds_at_start).rev().max_by_key(shared_words).expect("a task has work")
}

fn merged(goals: impl Iterator<Item = Goal>) -> Vec<Goal> {
    let mut merged: Vec<Goal> = Vec::new();
    for mut goal in goals {
        if merged.iter().any(|earlier| earlier.check == goal.check) {
            continue;
        }
        if merged.iter().any(|earlier| earlier.id == goal.id && earlier.verb() != goal.verb()) {
            goal.id = format!("{}-{}", goal.id, goal.verb());
        }
        let Some(earlier) = merged.iter_mut().find(|earlier| earlier.id == goal.id) else {
            merged.push(goal);
            continue;
        };
        merge(&mut earlier.check, &goal.check);
        earlier.facts.extend(goal.facts);
        earlier.facts.dedup();
        earlier.is_unsaid |= goal.is_unsaid;
        earlier.unsaid.extend(goal.unsaid);
    }
    merged
}

/// In a list of a pattern, null keeps the place of an item that another goal may have.
fn merge(target: &mut Value, other: &Value) {
    match (&mut *target, other) {
        (Value::Object(fields), Value::Object(others)) if !others.keys().any(|key| key.starts_with('$')) => {
            fields.retain(|key, _| !key.starts_with('$'));
            others.iter().for_each(|(key, field)| merge(fields.entry(key).or_insert(Value::Null), field));
        }
        // A command and its arguments are searched together.
        (Value::Object(fields), _)
            if let (Some(own), Some(more)) = (fields.get("$contains"), other.get("$contains")) =>
        {
            let texts =
                |operand: &Value| operand.as_array().cloned().unwrap_or_else(|| vec![operand.clone()]);
            let mut all = texts(own);
            all.extend(texts(more).into_iter().filter(|text| !texts(own).contains(text)));
            *target = json!({"$contains": all});
        }
        (Value::Array(items), Value::Array(others)) => {
            items.resize(items.len().max(others.len()), Value::Null);
            items.iter_mut().zip(others).for_each(|(item, other)| merge(item, other));
        }
        (_, Value::Null) => {}
        // A value says more than that there is one.
        (target, _) if !target.is_null() && *other == json!({"$not": null}) => {}
        _ => *target = other.clone(),
    }
}

/// Removes the empty places in lists, and writes `runs: {of: NAME}` as `runs: NAME`.
fn shortened(check: &Value) -> Value {
    match check {
        Value::Array(items) => items.iter().filter(|item| !item.is_null()).map(shortened).collect(),
        Value::Object(fields) => {
            let short = |(key, field): (&String, &Value)| match field.entries()[..] {
                [("of", name)] if name.is_string() && ["runs", "has"].contains(&key.as_str()) => {
                    (key.clone(), name.clone())
                }
                // There, null is an alternative.
                _ if key == "$oneOf" => (key.clone(), field.clone()),
                _ => (key.clone(), shortened(field)),
            };
            Value::Object(fields.iter().map(short).collect())
        }
        scalar => scalar.clone(),
    }
}

/// A name for the goals about an object: `web` for a workload, and `web-service` for another object.
fn stem(object: &Value, effect: &Effect) -> String {
    let (name, kind) = (object.name(), object["kind"].text().to_lowercase());
    let is_clear = labkit_lint::effect::workloads::pod_pointer(object).is_some()
        || name.replace('-', "").ends_with(&kind);
    let stem = if is_clear { name.to_owned() } else { format!("{name}-{kind}") };
    let is_namesake = |other: &Value| {
        other.name() == name && other["kind"] == object["kind"] && other.namespace() != object.namespace()
    };
    if effect.after.iter().any(is_namesake) { format!("{}-{stem}", object.namespace()) } else { stem }
}

/// Whether a student knows the name of a Service. If a workload has the same name, the text may only mean that one.
fn is_named_in_text(service: &Value, effect: &Effect, demands: &Demands) -> bool {
    let name = service.name();
    let is_given = effect.before.iter().any(|earlier| labkit_lint::effect::is_same(earlier, service));
    let has_namesake = effect.after.iter().any(|other| keeps_running(other) && other.name() == name);
    is_given || if has_namesake { demands.mention_near(name, &["service"]) } else { demands.mention(name) }
}
