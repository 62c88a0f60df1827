//! Finds checks that may test nothing, as happens after a typing error such as `defualt`. The signs are that no run has
//! failed the check, that one of its selectors never matched an object, or that it has a misspelled name (see `names`).

mod names;

use std::collections::BTreeSet;

use labkit_api::json::Json;
use labkit_checks::{Check, MAY_CHANGE, Task};
use labkit_course::{LabFolder, Submission};
use labkit_notation::duration::LabDuration;
use labkit_notation::objects::ObjectRef;
use labkit_replay::{Grading, Keep, Observation, for_verdicts, grade, steps_by_task};
use labkit_steps::{Step, Wait};
use labkit_text::{Text, text};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use crate::actions::{etcdctl_step, kubectl_step};
use crate::effect::kind_of;
use crate::seeds::{SEED, seeds_for_every_case};
use names::Names;

/// The time in which damage to the cluster takes effect.
const DAMAGE_TIME: LabDuration = LabDuration::seconds(60);

/// A check that may test nothing.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct SilentCheck {
    /// `task/check`
    pub check: String,
    /// The reason for the doubt.
    pub what: Text,
}

/// Returns the checks of a lab that may test nothing.
///
/// `failed` has the checks that some run has failed, and `solved` is the solution's run with [`SEED`]. Adds to `runs`.
pub(crate) fn find(
    lab: &LabFolder,
    mut failed: BTreeSet<String>,
    solved: &Observation,
    runs: &mut u64,
) -> Vec<SilentCheck> {
    let drawn = lab.with_variants_of(SEED);
    let checks = drawn.lab.tasks.iter().flat_map(|task| &task.checks);
    let unmatched =
        unmatched_selectors(lab, checks.flat_map(|check| check.selectors()).collect(), solved, runs);

    // A check that has not failed yet gets two more chances: without the work, and with damage after it.
    let damage = damage(&drawn, &solved.objects());
    for (index, task) in drawn.lab.tasks.iter().enumerate() {
        for work in [TaskWork::Nothing, TaskWork::SolutionThen(&damage)] {
            if task.checks.iter().any(|check| is_untested(task, check, &failed)) {
                *runs += 1;
                failed.extend(failed_without_order(&drawn, index, work));
            }
        }
    }

    let evidence = Evidence { lab: &drawn, unmatched, names: Names::new(&drawn, solved), failed };
    let mut silent = Vec::new();
    for task in &drawn.lab.tasks {
        for check in &task.checks {
            if let Some(what) = evidence.doubt_about(task, check) {
                silent.push(SilentCheck { check: full_name(task, check), what });
            }
        }
    }
    silent
}

/// The results of all runs of a lab.
struct Evidence<'a> {
    lab: &'a LabFolder,
    /// The selectors that have never matched an object.
    unmatched: Vec<ObjectRef>,
    names: Names<'a>,
    /// The checks that a run has failed, as `task/check`.
    failed: BTreeSet<String>,
}

impl Evidence<'_> {
    /// Returns the most specific reason why a check may test nothing.
    fn doubt_about(&self, task: &Task, check: &Check) -> Option<Text> {
        if let Some(selector) = check.selectors().iter().find(|selector| self.unmatched.contains(selector)) {
            return Some(text!(
                "nothing has ever matched `{selector}`",
                selector = kubectl_arguments(selector)
            ));
        }
        if let Some(doubt) = self.names.misspelled_in(check).or_else(|| repeated_part(check)) {
            return Some(doubt);
        }
        if let Some(original) = original_of(check, &task.checks) {
            let original = &original.id;
            return Some(text!("it tests the same as `{original}`"));
        }
        if check.points == 0 && needs_dependant(check) && !has_dependant(self.lab, &full_name(task, check)) {
            return Some(text!("this rule costs no points, because no check has it in `after`"));
        }
        if is_untested(task, check, &self.failed) {
            return Some(text!("no run has failed this check"));
        }
        None
    }
}

fn full_name(task: &Task, check: &Check) -> String {
    format!("{}/{}", task.id, check.id)
}

fn is_untested(task: &Task, check: &Check, failed: &BTreeSet<String>) -> bool {
    needs_failure(check) && !failed.contains(&full_name(task, check))
}

/// What a check tests, without its wording and its points.
pub(crate) fn condition_of(check: &Check) -> Value {
    let mut condition = json!(check);
    for field in ["id", "title", "points", "withheld", "hint", "says", "after"] {
        condition.remove(field);
    }
    condition
}

/// Returns an earlier check of the task that tests the same, as if it had been copied and not edited. Checks without
/// points may repeat others, and so may checks that come `after` different ones.
fn original_of<'a>(check: &Check, task: &'a [Check]) -> Option<&'a Check> {
    let is_same = |earlier: &&Check| {
        earlier.points > 0 && earlier.after == check.after && condition_of(earlier) == condition_of(check)
    };
    task.iter().take_while(|earlier| earlier.id != check.id && check.points > 0).find(is_same)
}

/// Describes the first part of `all` that is the same as an earlier one.
fn repeated_part(check: &Check) -> Option<Text> {
    let parts: Vec<Value> = check.all.as_ref()?.0.iter().map(condition_of).collect();
    for (index, part) in parts.iter().enumerate() {
        if let Some(first) = parts[..index].iter().position(|earlier| earlier == part) {
            return Some(text!(
                "its parts {first} and {second} are the same",
                first = first + 1,
                second = index + 1
            ));
        }
    }
    None
}

/// Whether a check without points has no effect unless another check names it in `after`.
fn needs_dependant(rule: &Check) -> bool {
    rule.id != MAY_CHANGE && rule.answer.is_none()
}

/// Whether some check names a rule in `after`. `rule` is written as `task/check`.
fn has_dependant(lab: &LabFolder, rule: &str) -> bool {
    lab.lab.tasks.iter().any(|task| {
        let mut named = task.checks.iter().flat_map(|check| &check.after);
        named.any(|name| name == rule || format!("{}/{name}", task.id) == rule)
    })
}

/// Whether only a failed run can show that a check works. One that compares objects with their earlier state is proved
/// by its selectors, and a written answer is graded by a person.
fn needs_failure(check: &Check) -> bool {
    check.id != MAY_CHANGE
        && check.unchanged.is_none()
        && check.answer.as_ref().is_none_or(|answer| !answer.is_written())
}

/// Returns the selectors that match no object in any run of the lab's own submissions. The wrong solutions count too,
/// because a check that forbids something finds its objects only there.
fn unmatched_selectors(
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
    // A sandbox returns no objects, so the programs of students are left out.
    let examples = lab.wrong.values().chain(lab.right.values()).filter(|example| !lab.is_untrusted(example));
    let others = [&idle].into_iter().chain(examples).map(|other| (other, SEED));
    // With other variants, a setup may create other objects.
    let cases = seeds_for_every_case(lab).into_iter().map(|seed| (&lab.solution, seed));
    for (submission, seed) in others.chain(cases) {
        if selectors.is_empty() {
            break;
        }
        *runs += 1;
        let run = Grading::of(lab, submission, &for_verdicts("observed", seed)).run(Keep::Observation);
        run.observation.remove_matched(&mut selectors);
    }
    selectors
}

/// Steps that break the usual rules: an outage of all pods and a permission for everything, or the loss of all keys.
fn damage(lab: &LabFolder, objects: &[Value]) -> Vec<Step> {
    let pods =
        objects.iter().filter(|object| kind_of(object) == "Pod" && object.namespace() != "kube-system");
    let namespaces: BTreeSet<_> = pods.map(Json::namespace).collect();
    let mut steps = Vec::new();
    for namespace in namespaces {
        steps.push(kubectl_step(format!("delete pods --all -n {namespace} --wait=false")));
    }
    if lab.lab.cluster.api_server.is_some() {
        let grant =
            "create clusterrolebinding everybody --clusterrole=cluster-admin --group=system:authenticated";
        steps.push(kubectl_step(grant.to_owned()));
    } else {
        steps.push(etcdctl_step("del '' --from-key".to_owned()));
    }
    steps.push(Step { wait: Some(Wait::For(DAMAGE_TIME)), ..Step::default() });
    steps
}

/// What a run does in the task whose checks it should fail.
#[derive(Clone, Copy)]
enum TaskWork<'a> {
    Nothing,
    /// The solution's steps, and then these.
    SolutionThen(&'a [Step]),
}

/// Grades the solution of the earlier tasks and then `work`, and returns the failed checks. Each check of the task with
/// this index is evaluated, whatever its `after`, and its questions stay unanswered.
fn failed_without_order(lab: &LabFolder, index: usize, work: TaskWork<'_>) -> Vec<String> {
    let mut lab = lab.clone();
    let task = lab.lab.tasks[index].id.clone();
    let (solved_tasks, more) = match work {
        TaskWork::Nothing => (index, Vec::new()),
        TaskWork::SolutionThen(more) => (index + 1, more.to_vec()),
    };
    let solved =
        steps_by_task(&lab.lab, &lab.solution.steps).into_iter().filter(|(task, _)| *task < solved_tasks);
    let more = more.into_iter().map(|step| Step { task: Some(task.clone()), ..step });
    let mut submission = Submission {
        steps: solved.flat_map(|(_, steps)| steps).chain(more).collect(),
        ..lab.solution.clone()
    };
    let asked = lab.lab.tasks[index].checks.iter().filter_map(|check| check.answer.as_ref());
    for question in asked {
        submission.answers.remove(&question.id);
    }
    lab.lab.tasks.truncate(index + 1);
    for check in &mut lab.lab.tasks[index].checks {
        check.after.clear();
    }
    grade(&lab, &submission, &for_verdicts("nothing", SEED)).failed()
}

/// Formats a selector as the arguments of kubectl: `pod -n shop -l app=web`.
fn kubectl_arguments(selector: &ObjectRef) -> String {
    let mut words = selector.kind.to_lowercase();
    if let Some(name) = &selector.name {
        words += &format!("/{name}");
    }
    let flags = [
        ("-n", &selector.namespace),
        ("-l", &selector.label_selector),
        ("--field-selector", &selector.field_selector),
    ];
    for (flag, value) in flags {
        if let Some(value) = value {
            words += &format!(" {flag} {value}");
        }
    }
    words
}
