//! Mutants are solutions with one mistake. If a mutant gets full marks, no check covers that mistake.
//!
//! - `steps`: a step is left out or changed, or a question is answered wrongly.
//! - `results`: an object that the steps write has a wrong field. `values`, `network` and `permissions` know the
//!   mistakes in a field, and `alternatives` the wrong values.
//! - `literals`: a value that the text spells out is another one throughout the steps.
//! - `excess`: the steps also turn on a setting that the text rules out.
//! - `trespasses`: they also touch an object that has to stay as it is.
//! - `programs`: a line of a program is changed.

mod alternatives;
pub mod excess;
pub mod literals;
mod network;
mod permissions;
mod programs;
mod results;
mod steps;
mod trespasses;
pub mod values;

use std::collections::BTreeSet;

use labkit_api::json::Json;
use labkit_course::{LabFolder, Submission};
use labkit_replay::{for_verdicts, grade, steps_by_task};
use labkit_steps::Step;
use labkit_text::{Text, text};
use serde::Serialize;
use serde_json::{Value, json};

use crate::actions::{manifests, runs_kubectl, writes_to_api};
use crate::demands::Demands;
use crate::effect::Effect;
use crate::executor::{self, Executor};
use crate::seeds::{SEED, draws};
use crate::subject::Subject;
use results::Tried;
use trespasses::Trespass;

/// A solution with one mistake.
#[derive(Debug, Clone)]
struct Mutant {
    /// `without-step-3`, `step-2.scale.replicas`, `no-answer.leader` or `wrong-answer.leader`.
    id: String,
    /// Description of the mistake.
    what: Text,
    submission: Submission,
    /// The index of the step that has the mistake.
    step: Option<usize>,
}

/// A mutant that got full marks.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Survivor {
    /// The mutant's name, as in `equivalent` of the solution: `without-step-3`.
    pub mutant: String,
    /// Description of the mistake.
    pub what: Text,
    /// Seeds on which it got full marks.
    pub seeds: Vec<u64>,
    /// The reason why the solution lists it as equivalent.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub because: Option<Text>,
}

#[derive(Debug, Default)]
pub(crate) struct Mutated {
    pub mutants: u64,
    pub runs: u64,
    pub survivors: Vec<Survivor>,
    /// The checks that a mutant has failed, as `task/check`.
    pub failed: BTreeSet<String>,
    pub not_tried: Vec<Text>,
}

/// Whether a name in `equivalent` may be that of a mutant. Lint does not try each of them in every run.
pub(crate) fn may_be_named(lab: &LabFolder, name: &str, has_tried: bool) -> bool {
    let is_of_step = steps::generate(&lab.solution)
        .iter()
        .any(|mutant| mutant.id == name && !(has_tried && is_always_tried(lab, mutant)));
    is_of_step
        || (!has_tried && (name.contains('/') || name.starts_with("program.") || name.starts_with("value.")))
}

pub(crate) fn try_all(
    lab: &LabFolder,
    subjects: &[Subject<'_>],
    seeds: u64,
    executor: Executor<'_>,
) -> Mutated {
    let mut all = Mutated::default();
    let mut covered = BTreeSet::new();
    for subject in subjects {
        let mut tried = results::try_all(subject, executor);
        let demands = Demands::of_task(subject.lab, &subject.task.id);
        tried.add(with_other_literals(subject, &demands, &tried.holes, executor));
        tried.add(with_trespasses(subject, &demands, executor));
        covered.extend(tried.is_covered.then_some(subject.index));
        all.mutants += tried.mutants;
        all.not_tried.extend(tried.not_tried);
        let survivor = |(mutant, what)| Survivor { mutant, what, seeds: vec![SEED], because: None };
        all.survivors.extend(tried.survivors.into_iter().map(survivor));
    }
    let by_task = steps_by_task(&lab.lab, &lab.solution.steps);
    let tasks_of_steps =
        Vec::from_iter(by_task.iter().flat_map(|(task, steps)| steps.iter().map(move |_| task)));
    let is_covered =
        |index: usize| covered.contains(tasks_of_steps[index]) && writes_to_api(&lab.solution.steps[index]);
    let mut mutants = steps::generate(&lab.solution);
    mutants.retain(|mutant| match mutant.step {
        Some(index) if lab.solution.steps[index].effects.are_none() => false,
        Some(index) if is_cordon_before_drain(&lab.solution.steps[index..]) => false,
        Some(index) if is_covered(index) => {
            let effect = &subjects[*tasks_of_steps[index]].effect;
            mutant.id.starts_with("without-") && !applies_no_change(&lab.solution.steps[index], effect)
        }
        Some(index) => !steps::is_noise(&lab.solution.steps[index], &mutant.id),
        // Only a person can tell whether a written answer is wrong.
        None => mutant.id.split_once("-answer.").is_none_or(|(_, id)| lab.lab.written_question(id).is_none()),
    });
    let (of_programs, note) = programs::generate(lab);
    mutants.extend(of_programs);
    all.not_tried.extend(note.into_iter().chain(untouched_steps(&lab.solution.steps)));
    let seeds_of = |mutant: &Mutant| {
        let is_certain = mutant.id.starts_with("program.") || mutant.step.is_some_and(is_covered);
        if is_certain && lab.lab.variants.is_empty() { 1 } else { seeds }
    };
    for graded in executor::map(executor, &mutants, |mutant| try_one(lab, mutant, seeds_of(mutant))) {
        all.mutants += 1;
        all.runs += graded.runs;
        all.survivors.extend(graded.survivors);
        all.failed.extend(graded.failed);
    }
    all
}

/// `holes` are already known, so their values are not tried again.
fn with_other_literals(
    subject: &Subject<'_>,
    demands: &Demands,
    holes: &[Value],
    executor: Executor<'_>,
) -> Tried {
    let mut tried = Tried::default();
    // `programs` knows the values in a program.
    let has_program = subject.steps.iter().any(|step| step.program.is_some());
    let known = json!([Vec::from_iter(subject.lab.lab.checks()), subject.lab.solution.answers, holes]);
    let substitutions = if has_program {
        Vec::new()
    } else {
        literals::substitutions(demands, &subject.steps, &subject.effect, &known)
    };
    let try_one = |literals::Substitution { literal, other, steps }: &literals::Substitution| {
        let survivor = (format!("value.{literal}"), text!("uses `{other}` instead of `{literal}`"));
        Tried::one(survivor, subject.lets_through(steps.clone(), &subject.solved, |_| true), &Value::Null)
    };
    // `KEY=VALUE` comes before its sides, which are the same hole.
    let mut unchecked: Vec<&str> = Vec::new();
    for (substitution, found) in substitutions.iter().zip(executor::map(executor, &substitutions, try_one)) {
        if !unchecked.iter().any(|earlier| earlier.contains(&substitution.literal)) {
            unchecked.extend(found.survivors.first().map(|_| substitution.literal.as_str()));
            tried.add(found);
        }
    }
    tried
}

fn with_trespasses(subject: &Subject<'_>, demands: &Demands, executor: Executor<'_>) -> Tried {
    let mut tried = Tried::default();
    // With `mayChange`, the author has already stated what stays. In a lab with a program, the text speaks of the program.
    if subject.task.may_change.is_some() || subject.lab.solution.programs().next().is_some() {
        return tried;
    }
    let try_one = |Trespass { object, what, steps }: &Trespass| {
        let steps = [&subject.steps[..], steps].concat();
        let survivor = (results::name_of(object), what.clone());
        Tried::one(survivor, subject.lets_through(steps, &subject.solved, |_| true), object)
    };
    let trespasses = trespasses::generate(&subject.effect, demands);
    executor::map(executor, &trespasses, try_one).into_iter().for_each(|found| tried.add(found));
    // One object is one hole.
    tried.survivors.dedup_by(|(one, _), (other, _)| one == other);
    tried
}

/// The folder of a repair often has the objects that were right from the start, too.
fn applies_no_change(step: &Step, effect: &Effect) -> bool {
    let is_unchanged = |manifest: &Value| {
        let is_it = |object: &Value| object["kind"] == manifest["kind"] && object.name() == manifest.name();
        effect.before.iter().any(is_it) && !effect.changes.iter().any(|change| is_it(change.object()))
    };
    let manifests = manifests(step);
    !manifests.is_empty() && manifests.iter().all(is_unchanged)
}

fn is_cordon_before_drain(steps: &[Step]) -> bool {
    runs_kubectl(&steps[0], &["cordon"]) && steps.get(1).is_some_and(|next| runs_kubectl(next, &["drain"]))
}

fn is_always_tried(lab: &LabFolder, mutant: &Mutant) -> bool {
    let step = mutant.step.map(|index| &lab.solution.steps[index]);
    step.is_none_or(|step| !steps::is_noise(step, &mutant.id) && !writes_to_api(step))
}

/// Grades a mutant on several seeds: if a mistake gets full marks on one seed, some students would get away with it.
fn try_one(lab: &LabFolder, mutant: &Mutant, seeds: u64) -> Mutated {
    let mut graded = Mutated::default();
    let mut with_full_marks = Vec::new();
    // A mistake in a step with `only` does not exist on every seed.
    let affected = draws(lab)
        .filter(|(_, drawn)| mutant.submission.with_variants(drawn) != lab.solution.with_variants(drawn));
    for (seed, _) in affected.take(seeds as usize) {
        let report = grade(lab, &mutant.submission, &for_verdicts("mutant", seed));
        graded.runs += 1;
        graded.failed.extend(report.failed());
        with_full_marks.extend((report.points >= report.points_max).then_some(seed));
    }
    if !with_full_marks.is_empty() {
        let Mutant { id, what, .. } = mutant.clone();
        graded.survivors.push(Survivor { mutant: id, what, seeds: with_full_marks, because: None });
    }
    graded
}

fn untouched_steps(steps: &[Step]) -> Option<Text> {
    let has_command =
        steps.iter().any(|step| (step.node.is_some() || step.exec.is_some()) && !step.effects.are_none());
    has_command.then(|| text!("mistakes within the commands that run on a node or in a container"))
}
