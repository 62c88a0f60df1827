//! Mutants of the steps as they are written: a step left out, a value changed, a question unanswered or answered wrongly.

use std::collections::BTreeSet;

use labkit_course::Submission;
use labkit_notation::template::escaped;
use labkit_run::rest::REST_WAIT_MAX;
use labkit_steps::{Step, with_tasks};
use labkit_text::{Text, text};
use serde_json::{Value, json};

use super::{Mutant, Place};
use crate::effect::title_of;

/// Maximum number of changed fields, taken in file order.
const FIELDS_MAX: usize = 40;

/// Fields that identify an object or a step. They are not changed.
const IDENTIFYING_FIELDS: [&str; 10] =
    ["id", "task", "only", "apiVersion", "kind", "name", "namespace", "cel", "objects", "history"];

/// Returns all mutants of a solution, in the order of its file.
pub(super) fn generate(solution: &Submission) -> Vec<Mutant> {
    let solution = Submission { steps: with_tasks(&solution.steps), ..solution.clone() };
    let mut mutants: Vec<Mutant> =
        (0..solution.steps.len()).map(|index| without_step(&solution, index)).collect();
    mutants.extend(with_other_values(&solution));
    mutants.extend(solution.answers.keys().flat_map(|id| with_other_answers(&solution, id)));
    mutants
}

fn without_step(solution: &Submission, index: usize) -> Mutant {
    let mut submission = solution.clone();
    let step = submission.steps.remove(index);
    let number = index + 1;
    let command = step.command();
    let what = if let Some((object, origin)) = step.found_object() {
        text!("leaves out {object}", object = format!("{} ({})", title_of(object), origin.place("")))
    } else if number == solution.steps.len() {
        text!("omits the last step, `{command}`")
    } else {
        text!("omits step {number}, `{command}`")
    };
    Mutant { id: format!("without-step-{number}"), what, submission, place: Place::Step(index) }
}

/// Returns the mutants that have another value in one field of a step.
fn with_other_values(solution: &Submission) -> Vec<Mutant> {
    let mut mutants = Vec::new();
    let mut tried = BTreeSet::new();
    for (index, step) in solution.steps.iter().enumerate() {
        for ChangedStep { at, from, to, step } in changed_steps(step) {
            if mutants.len() == FIELDS_MAX {
                return mutants;
            }
            // The same change in another step would give no new information.
            let key = at.rsplit('.').next().unwrap_or_default().to_owned();
            let is_new = tried.insert((key, from.to_string()));
            if !is_new {
                continue;
            }
            let number = index + 1;
            let what = text!("step {number} sets {at} to {to} instead of {from}");
            let mut submission = solution.clone();
            submission.steps[index] = step;
            mutants.push(Mutant {
                id: format!("step-{number}.{at}"),
                what,
                submission,
                place: Place::Step(index),
            });
        }
    }
    mutants
}

fn with_other_answers(solution: &Submission, id: &str) -> [Mutant; 2] {
    let mut missing = solution.clone();
    missing.answers.remove(id);
    let mut wrong = solution.clone();
    wrong.answers.insert(id.to_owned(), json!(WRONG_ANSWER));
    let mutant = |name: &str, what: Text, submission: Submission| Mutant {
        id: format!("{name}.{id}"),
        what,
        submission,
        place: Place::Answer(id.to_owned()),
    };
    [
        mutant("no-answer", text!("does not answer `{id}`"), missing),
        mutant("wrong-answer", text!("answers `{id}` with {WRONG_ANSWER}"), wrong),
    ]
}

/// An answer that is wrong for every question.
const WRONG_ANSWER: &str = "mutant";

/// Whether a mutant of a step is no mistake. Solutions may still declare it, because lint has reported it before.
pub(super) fn is_noise(step: &Step, id: &str) -> bool {
    // Such a pause only gives the cluster time, which the judge also does.
    let is_pause = step.wait.is_some() || step.fast_forward.is_some_and(|time| time.0 <= REST_WAIT_MAX);
    let is_recorded = step.exec.is_some() || step.input.is_some() || step.node.is_some();
    is_pause || step.effects.are_none() || (is_recorded && !id.starts_with("without-"))
}

/// A wrong value for the field at a JSON pointer.
struct Replacement {
    pointer: String,
    value: Value,
}

/// A step with another value in one field.
struct ChangedStep {
    /// The path of the field.
    at: String,
    from: Value,
    to: Value,
    step: Step,
}

/// Returns one copy of the step for each value that can be changed.
fn changed_steps(step: &Step) -> Vec<ChangedStep> {
    let whole = serde_json::to_value(step).expect("a step is plain data");
    let mut replacements = Vec::new();
    collect_replacements(&whole, "", &mut replacements);
    let change = |Replacement { pointer, value }| {
        let mut whole = whole.clone();
        let from = std::mem::replace(whole.pointer_mut(&pointer)?, value.clone());
        // Skip changes that make the step invalid: a submission could not contain them.
        let step = serde_json::from_value(whole).ok()?;
        Some(ChangedStep { at: pointer.trim_start_matches('/').replace('/', "."), from, to: value, step })
    };
    replacements.into_iter().filter_map(change).collect()
}

/// Collects every value that can be changed, with its new value.
fn collect_replacements(value: &Value, pointer: &str, replacements: &mut Vec<Replacement>) {
    match value {
        Value::Object(fields) => {
            for (name, value) in
                fields.iter().filter(|(name, _)| !IDENTIFYING_FIELDS.contains(&name.as_str()))
            {
                collect_replacements(value, &format!("{pointer}/{}", escaped(name)), replacements);
            }
        }
        Value::Array(items) => {
            for (index, value) in items.iter().enumerate() {
                collect_replacements(value, &format!("{pointer}/{index}"), replacements);
            }
        }
        scalar => replacements
            .extend(mutated(scalar, pointer).map(|value| Replacement { pointer: pointer.to_owned(), value })),
    }
}

/// A changed value for a scalar, if a plausible mistake exists.
fn mutated(scalar: &Value, pointer: &str) -> Option<Value> {
    let name = pointer.rsplit('/').next().unwrap_or_default();
    match scalar {
        Value::Bool(flag) => Some(json!(!flag)),
        Value::Number(number) => number.as_i64().map(|number| json!(number + 1)),
        Value::String(text) if name == "image" => Some(json!(format!("{}-mutant", text.trim()))),
        Value::String(text) if pointer == "/etcdctl" => {
            // `put a b` becomes `put a b-mutant`.
            let words = text.split_whitespace().collect::<Vec<_>>();
            let writes = words.first() == Some(&"put") && words.len() >= 3 && !text.contains(['"', '\'']);
            writes.then(|| json!(format!("{text}-mutant")))
        }
        Value::String(text) if pointer == "/kubectl" => mutated_flag(text).map(Value::String),
        _ => None,
    }
}

/// Changes the value of `--replicas` or `--image` in a command.
fn mutated_flag(command: &str) -> Option<String> {
    let changed = |word: &str| match word.split_once('=')? {
        ("--replicas", count) => Some(format!("--replicas={}", count.parse::<u16>().ok()?.checked_add(1)?)),
        ("--image", _) => Some(format!("{word}-mutant")),
        _ => None,
    };
    command.split_whitespace().find_map(|word| Some(command.replacen(word, &changed(word)?, 1)))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn solution(steps: Value) -> Submission {
        let mut solution = Submission::new("made");
        solution.steps = serde_json::from_value(steps).unwrap();
        solution
    }

    fn descriptions(solution: &Submission) -> Vec<String> {
        generate(solution).into_iter().map(|mutant| mutant.what.en).collect()
    }

    #[test]
    fn each_mutant_has_one_mistake() {
        let mut solution = solution(json!([
            {"task": "one", "etcdctl": "put a b"},
            {"etcdctl": "del a"},
            {"fastForward": "40s"},
            {"scale": {"kind": "Deployment", "name": "web", "replicas": 3}},
        ]));
        solution.answers.insert("leader".to_owned(), json!("etcd1"));
        assert_eq!(
            descriptions(&solution),
            [
                "omits step 1, `etcdctl put a b`",
                "omits step 2, `etcdctl del a`",
                "omits step 3, `labkit clock +40s`",
                "omits the last step, `kubectl scale deployment web --replicas=3`",
                "step 1 sets etcdctl to \"put a b-mutant\" instead of \"put a b\"",
                "step 4 sets scale.replicas to 4 instead of 3",
                "does not answer `leader`",
                "answers `leader` with mutant",
            ]
        );
        let ids: Vec<String> = generate(&solution).into_iter().map(|mutant| mutant.id).collect();
        assert_eq!((ids[0].as_str(), ids[5].as_str()), ("without-step-1", "step-4.scale.replicas"));
        assert_eq!(ids[6..], ["no-answer.leader", "wrong-answer.leader"]);
        assert!(
            generate(&solution)[0].submission.steps.iter().all(|step| step.task.as_deref() == Some("one"))
        );
    }

    #[test]
    fn the_flags_of_kubectl_steps_are_mutated() {
        let solution = solution(json!([{"kubectl": "scale deploy/web --replicas=3"}]));
        let descriptions = descriptions(&solution);
        assert_eq!(descriptions.len(), 2, "{descriptions:?}");
        assert!(descriptions[1].contains("to \"scale deploy/web --replicas=4\""), "{descriptions:?}");
    }

    #[test]
    fn mutants_keep_the_names_of_objects() {
        let manifest = json!({
            "apiVersion": "v1", "kind": "Pod", "metadata": {"name": "web"},
            "spec": {"containers": [{"name": "web", "image": "nginx:1.27"}]},
        });
        let solution = solution(json!([{"apply": {"manifest": manifest}}]));
        let descriptions = descriptions(&solution);
        assert_eq!(descriptions.len(), 2, "{descriptions:?}");
        assert!(descriptions[1].contains("image to \"nginx:1.27-mutant\""), "{descriptions:?}");
    }
}
