//! Mutants of the text's values: the solution has another one wherever it used a value that the text spells out. This needs
//! no knowledge of Kubernetes, so it also reaches names, scripts, files, and commands on a node. Whatever refers to the
//! value changes with it, so the mutant still works, and only a check of the value can catch it.

use labkit_api::json::Json;
use labkit_notation::template::plain_text;
use labkit_steps::Step;
use serde_json::{Map, Value, json};

use super::alternatives::other_literal;
use crate::actions::{waits_or_answers, with_manifests_as_data};
use crate::demands::{Demands, places_of_word};
use crate::effect::Effect;

/// Maximum number of values that are tried in one task.
const LITERALS_MAX: usize = 10;

/// The fields of checks that only students read.
const WORDING: [&str; 5] = ["id", "title", "hint", "says", "after"];

/// The fields of steps and manifests that hold no value of a student's choice.
const STRUCTURE: [&str; 5] = ["task", "id", "at", "apiVersion", "kind"];

/// The mappings whose keys a student chooses.
const MAPS: [&str; 7] =
    ["annotations", "data", "labels", "matchLabels", "nodeSelector", "selector", "stringData"];

/// A solution's steps with `other` in place of `literal`.
#[derive(Debug, Clone)]
pub struct Substitution {
    pub literal: String,
    pub other: String,
    pub steps: Vec<Step>,
}

/// Leaves out the values that `checks` spell out too, and the names of the objects that the student is given.
pub fn substitutions(
    demands: &Demands,
    steps: &[Step],
    effect: &Effect,
    checks: &Value,
) -> Vec<Substitution> {
    let steps = with_manifests_as_data(steps);
    let is_given = |literal: &str| effect.before.iter().any(|object| object.name() == literal);
    let substitution = |literal: &str| {
        let other = other_literal(literal, demands.bound_of(&literal.into()))?;
        let changed = Vec::from_iter(steps.iter().map(|step| in_step(step, literal, &other)));
        let is_work = |step: &Step| {
            let is_fault = matches!(step.verb_name(), "fault" | "heal" | "stop" | "start");
            !step.effects.are_none() && !waits_or_answers(step) && !is_fault
        };
        let changes_work = steps.iter().zip(&changed).any(|(step, mutant)| step != mutant && is_work(step));
        changes_work.then(|| Substitution { literal: literal.to_owned(), other, steps: changed })
    };
    let unchecked =
        demands.literals().into_iter().filter(|literal| !is_given(literal) && !has(checks, literal));
    unchecked.filter_map(substitution).take(LITERALS_MAX).collect()
}

/// Whether a key or a value has this word.
fn has(value: &Value, word: &str) -> bool {
    match value {
        Value::Array(items) => items.iter().any(|item| has(item, word)),
        Value::Object(fields) => fields
            .iter()
            .any(|(key, field)| key == word || (!WORDING.contains(&key.as_str()) && has(field, word))),
        scalar => !places_of_word(&plain_text(scalar), word).is_empty(),
    }
}

fn in_step(step: &Step, literal: &str, other: &str) -> Step {
    let written = json!(step);
    let changed = Some(in_value(&written, "", literal, other)).filter(|changed| *changed != written);
    changed.and_then(|changed| serde_json::from_value(changed).ok()).unwrap_or_else(|| step.clone())
}

fn in_value(value: &Value, name: &str, literal: &str, other: &str) -> Value {
    match value {
        _ if STRUCTURE.contains(&name) => value.clone(),
        Value::Array(items) => items.iter().map(|item| in_value(item, name, literal, other)).collect(),
        Value::Object(fields) => {
            let entry = |(key, field): (&String, &Value)| {
                let renamed = if MAPS.contains(&name) { in_text(key, literal, other) } else { key.clone() };
                (renamed, in_value(field, key, literal, other))
            };
            Value::Object(Map::from_iter(fields.iter().map(entry)))
        }
        Value::String(text) => in_text(text, literal, other).into(),
        Value::Number(number) if number.to_string() == literal => {
            other.parse().unwrap_or_else(|_| value.clone())
        }
        _ => value.clone(),
    }
}

fn in_text(text: &str, literal: &str, other: &str) -> String {
    let mut changed = text.to_owned();
    for start in places_of_word(text, literal).into_iter().rev() {
        changed.replace_range(start..start + literal.len(), other);
    }
    changed
}
