//! Finds checks that may test nothing: those that no run has failed, those with a selector that never matched, and those
//! with one of the misspelled `names`. That is what a slip such as `defualt` does to a rule.

mod names;

use std::collections::BTreeSet;

use labkit_api::json::Json;
use labkit_checks::{Check, MAY_CHANGE};
use labkit_course::{LabFolder, Submission};
use labkit_notation::objects::ObjectRef;
use labkit_replay::{Grading, Keep, Observation, for_verdicts, grade, steps_by_task};
use labkit_steps::Step;
use labkit_text::{Text, text};
use serde::Serialize;
use serde_json::{Value, json};

use crate::seeds::{SEED, seeds_for_every_case};
use names::Names;

#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct SilentCheck {
    /// `task/check`
    pub check: String,
    pub what: Text,
}

/// `failed` has the checks that some run has failed, and `solved` is the solution's run with [`SEED`]. Adds to `runs`.
pub(crate) fn find(
    lab: &LabFolder,
    mut failed: BTreeSet<String>,
    solved: &Observation,
    runs: &mut u64,
) -> Vec<SilentCheck> {
    let drawn = lab.with_variants_of(SEED);
    let tasks = drawn.lab.tasks.iter();
    let checks = Vec::from_iter(
        tasks.flat_map(|task| task.checks.iter().map(|check| (format!("{}/{}", task.id, check.id), check))),
    );
    let unmatched =
        unmatched(lab, checks.iter().flat_map(|(_, check)| check.selectors()).collect(), solved, runs);
    let damage = damage(&drawn, &solved.objects());
    for (index, task) in drawn.lab.tasks.iter().enumerate() {
        for work in [None, Some(damage.clone())] {
            let is_untested = |check: &Check| {
                needs_failure(check) && !failed.contains(&format!("{}/{}", task.id, check.id))
            };
            if task.checks.iter().any(is_untested) {
                *runs += 1;
                failed.extend(failed_without_order(&drawn, index, work));
            }
        }
    }
    let names = Names::new(&drawn, solved);
    let finding = |(name, check): (String, &Check)| {
        let selector = check.selectors().into_iter().find(|of| unmatched.contains(of));
        let what = selector.map(|of| text!("nothing has ever matched `{selector}`", selector = spelled(&of)));
        let what = what.or_else(|| names.misspelled_in(check));
        let what = what.or_else(|| repeated_part(check));
        let task = drawn.lab.task(name.split_once('/')?.0)?;
        let original = original_of(check, &task.checks).map(|original| &original.id);
        let what = what.or_else(|| original.map(|original| text!("it tests the same as `{original}`")));
        let is_idle_rule = check.points == 0 && needs_dependant(check) && !has_dependant(&drawn, &name);
        let what = what.or_else(|| {
            is_idle_rule.then(|| text!("this rule costs no points, because no check has it in `after`"))
        });
        let has_never_failed = needs_failure(check) && !failed.contains(&name);
        let what = what.or_else(|| has_never_failed.then(|| text!("no run has failed this check")))?;
        Some(SilentCheck { check: name, what })
    };
    checks.into_iter().filter_map(finding).collect()
}

/// What a check tests, without its wording and its points.
pub(crate) fn condition_of(check: &Check) -> Value {
    let mut condition = json!(check);
    for field in ["id", "title", "points", "hint", "says", "after"] {
        condition.remove(field);
    }
    condition
}

/// An earlier check that was copied, and then not edited. A rule may repeat a goal, and a goal may pay again once
/// others have passed.
fn original_of<'a>(check: &Check, task: &'a [Check]) -> Option<&'a Check> {
    let is_same = |earlier: &&Check| {
        earlier.points > 0 && earlier.after == check.after && condition_of(earlier) == condition_of(check)
    };
    task.iter().take_while(|earlier| earlier.id != check.id && check.points > 0).find(is_same)
}

/// A part that was copied, and then not edited.
fn repeated_part(check: &Check) -> Option<Text> {
    let parts = Vec::from_iter(check.all.as_ref()?.0.iter().map(condition_of));
    let (index, first) = parts.iter().enumerate().find_map(|(index, part)| {
        Some((index, parts[..index].iter().position(|earlier| earlier == part)?))
    })?;
    Some(text!("its parts {first} and {second} are the same", first = first + 1, second = index + 1))
}

fn needs_dependant(rule: &Check) -> bool {
    rule.id != MAY_CHANGE && rule.answer.is_none()
}

/// `rule` is written as `task/check`.
fn has_dependant(lab: &LabFolder, rule: &str) -> bool {
    lab.lab.tasks.iter().any(|task| {
        let mut named = task.checks.iter().flat_map(|check| &check.after);
        named.any(|name| name == rule || format!("{}/{name}", task.id) == rule)
    })
}

/// A check that compares objects with their earlier state is proved by its selectors.
fn needs_failure(check: &Check) -> bool {
    check.id != MAY_CHANGE
        && check.unchanged.is_none()
        && check.answer.as_ref().is_none_or(|answer| !answer.is_written())
}

/// A check that forbids something only finds its objects in a wrong solution.
fn unmatched(
    lab: &LabFolder,
    mut selectors: Vec<ObjectRef>,
    solved: &Observation,
    runs: &mut u64,
) -> Vec<ObjectRef> {
    // A kind alone cannot be misspelled.
    selectors.retain(|of| {
        [&of.name, &of.namespace, &of.label_selector, &of.field_selector].iter().any(|part| part.is_some())
    });
    solved.remove_matched(&mut selectors);
    let idle = Submission::new(lab.name());
    let others =
        [&idle].into_iter().chain(lab.wrong.values()).chain(lab.right.values()).map(|other| (other, SEED));
    // With other variants, a setup may create other objects.
    let cases = seeds_for_every_case(lab).into_iter().map(|seed| (&lab.solution, seed));
    for (submission, seed) in others.chain(cases) {
        if !selectors.is_empty() {
            *runs += 1;
            Grading::of(lab, submission, &for_verdicts("observed", seed))
                .run(Keep::Observation)
                .observation
                .remove_matched(&mut selectors);
        }
    }
    selectors
}

/// Steps that break the usual rules: an outage of all pods and a permission for everything, or the loss of all keys.
fn damage(lab: &LabFolder, objects: &[Value]) -> Vec<Step> {
    let pods = objects.iter().filter(|object| object["kind"] == "Pod" && object.namespace() != "kube-system");
    let namespaces = BTreeSet::from_iter(pods.map(Json::namespace));
    let mut steps = Vec::from_iter(
        namespaces
            .iter()
            .map(|namespace| json!({"kubectl": format!("delete pods --all -n {namespace} --wait=false")})),
    );
    steps.push(match lab.lab.cluster.api_server {
        Some(_) => json!({"kubectl": "create clusterrolebinding everybody --clusterrole=cluster-admin --group=system:authenticated"}),
        None => json!({"etcdctl": "del '' --from-key"}),
    });
    steps.push(json!({"wait": "60s"}));
    serde_json::from_value(steps.into()).expect("the steps are valid")
}

/// Grades the solution up to a task, and evaluates each check of that task, whatever its `after`. In that task, it does
/// nothing, or else the solution's steps and then `more`.
fn failed_without_order(lab: &LabFolder, index: usize, more: Option<Vec<Step>>) -> Vec<String> {
    let mut lab = lab.clone();
    let (task, count) = (lab.lab.tasks[index].id.clone(), index + usize::from(more.is_some()));
    let solved = steps_by_task(&lab.lab, &lab.solution.steps).into_iter().filter(|(task, _)| *task < count);
    let more = more.into_iter().flatten().map(|step| Step { task: Some(task.clone()), ..step });
    let mut submission = Submission {
        steps: solved.flat_map(|(_, steps)| steps).chain(more).collect(),
        ..lab.solution.clone()
    };
    let asked = lab.lab.tasks[index].checks.iter().filter_map(|check| check.answer.as_ref());
    asked.for_each(|question| drop(submission.answers.remove(&question.id)));
    lab.lab.tasks.truncate(index + 1);
    lab.lab.tasks[index].checks.iter_mut().for_each(|check| check.after.clear());
    grade(&lab, &submission, &for_verdicts("nothing", SEED)).failed()
}

/// The objects as kubectl names them.
fn spelled(of: &ObjectRef) -> String {
    let mut words = of.name.iter().fold(of.kind.to_lowercase(), |kind, name| format!("{kind}/{name}"));
    for (flag, value) in
        [("-n", &of.namespace), ("-l", &of.label_selector), ("--field-selector", &of.field_selector)]
    {
        words.extend(value.iter().map(|value| format!(" {flag} {value}")));
    }
    words
}
