//! Mutants are solutions with one mistake in their steps or answers. If a mutant gets full marks, no check covers that
//! mistake. The objects that the steps write are the subject of `free`.
//!
//! - `steps`: a step is left out or changed, or a question is answered wrongly.
//! - `programs`: a program skips a write.

mod programs;
mod steps;

use std::collections::BTreeSet;

use labkit_course::{LabFolder, Submission};
use labkit_replay::{Forks, for_verdicts, steps_by_task};
use labkit_reports::report::Report;
use labkit_steps::Step;
use labkit_text::{Text, text};
use serde::{Deserialize, Serialize};

use crate::actions::{runs_kubectl, writes_to_api};
use crate::runs::{Run, grade_all};
use crate::seeds::draws;

/// A solution with one mistake.
#[derive(Debug, Clone)]
struct Mutant {
    /// `without-step-3`, `step-2.scale.replicas`, `no-answer.leader` or `wrong-answer.leader`.
    id: String,
    /// Description of the mistake.
    what: Text,
    submission: Submission,
    place: Place,
}

/// Where a mutant has its mistake.
#[derive(Debug, Clone)]
enum Place {
    /// The index of a step.
    Step(usize),
    /// The id of a question.
    Answer(String),
    Program,
}

/// A mutant that got full marks.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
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

/// The results of grading the mutants.
#[derive(Debug, Default)]
pub(crate) struct MutantResults {
    pub mutants: u64,
    pub runs: u64,
    pub survivors: Vec<Survivor>,
    /// The checks that a mutant has failed, as `task/check`.
    pub failed: BTreeSet<String>,
    pub not_tried: Vec<Text>,
}

/// Whether a name in `equivalent` is that of a mutant that this run of lint may have left out.
pub(crate) fn may_be_untried(lab: &LabFolder, name: &str, has_tried_mutants: bool) -> bool {
    let mut mutants = steps::generate(&lab.solution).into_iter().chain(programs::generate(&lab.solution));
    let Some(mutant) = mutants.find(|mutant| mutant.id == name) else { return false };
    if !has_tried_mutants {
        return true;
    }
    match mutant.place {
        Place::Step(index) => {
            let step = &lab.solution.steps[index];
            steps::is_noise(step, name) || writes_to_api(step)
        }
        Place::Answer(_) => false,
        Place::Program => true,
    }
}

/// Grades all mutants of the solution, each on at most `seeds` seeds.
///
/// The writes of the `covered` tasks get no mutants, because each of their values has been tried.
pub(crate) fn try_all(
    lab: &LabFolder,
    covered: &BTreeSet<usize>,
    seeds: u64,
    forks: Forks<'_>,
) -> MutantResults {
    let steps = &lab.solution.steps;
    let by_task = steps_by_task(&lab.lab, steps);
    let task_of_step: Vec<usize> =
        by_task.iter().flat_map(|(task, steps)| std::iter::repeat_n(*task, steps.len())).collect();
    let mut mutants = steps::generate(&lab.solution);
    mutants.retain(|mutant| match &mutant.place {
        Place::Step(index) => {
            let step = &steps[*index];
            let is_covered = covered.contains(&task_of_step[*index]) && writes_to_api(step);
            !is_covered && !steps::is_noise(step, &mutant.id) && !is_cordon_before_drain(&steps[*index..])
        }
        // Only a person can tell whether a written answer is wrong.
        Place::Answer(id) => lab.lab.written_question(id).is_none(),
        Place::Program => true,
    });
    let mut all = MutantResults::default();
    let (of_programs, note) = programs::first_few(programs::generate(&lab.solution));
    mutants.extend(of_programs);
    all.not_tried.extend(note.into_iter().chain(untouched_steps(steps)));
    // If a mistake gets full marks on one seed, some students would get away with it.
    let seeds_by_mutant: Vec<Vec<u64>> = mutants.iter().map(|mutant| seeds_of(lab, mutant, seeds)).collect();
    let mut runs = Vec::new();
    for (Mutant { submission, .. }, seeds) in mutants.iter().zip(&seeds_by_mutant) {
        runs.extend(seeds.iter().map(|seed| Run { submission, options: for_verdicts("mutant", *seed) }));
    }
    all.mutants = mutants.len() as u64;
    all.runs = runs.len() as u64;
    let summarize = |_, report: Report| (report.points >= report.points_max, report.failed());
    let mut summaries = grade_all(lab, &runs, forks, summarize).into_iter();
    for (Mutant { id, what, .. }, seeds) in mutants.into_iter().zip(seeds_by_mutant) {
        let mut with_full_marks = Vec::new();
        for (seed, (has_full_marks, failed)) in seeds.into_iter().zip(&mut summaries) {
            all.failed.extend(failed);
            if has_full_marks {
                with_full_marks.push(seed);
            }
        }
        if !with_full_marks.is_empty() {
            all.survivors.push(Survivor { mutant: id, what, seeds: with_full_marks, because: None });
        }
    }
    all
}

/// Whether the first step is a `cordon` that the next one makes redundant.
fn is_cordon_before_drain(steps: &[Step]) -> bool {
    runs_kubectl(&steps[0], &["cordon"]) && steps.get(1).is_some_and(|next| runs_kubectl(next, &["drain"]))
}

/// Returns at most `count` seeds on which to grade a mutant.
fn seeds_of(lab: &LabFolder, mutant: &Mutant, count: u64) -> Vec<u64> {
    let is_independent_of_seed = matches!(mutant.place, Place::Program) && lab.lab.variants.is_empty();
    let count = if is_independent_of_seed { 1 } else { count };
    // A mistake in a step with `only` does not exist on every seed.
    let affected = draws(lab)
        .filter(|(_, drawn)| mutant.submission.with_variants(drawn) != lab.solution.with_variants(drawn));
    affected.map(|(seed, _)| seed).take(count as usize).collect()
}

/// Returns a note if the solution has commands whose text gets no mutants.
fn untouched_steps(steps: &[Step]) -> Option<Text> {
    let has_command =
        steps.iter().any(|step| (step.node.is_some() || step.exec.is_some()) && !step.effects.are_none());
    has_command.then(|| text!("mistakes within the commands that run on a node or in a container"))
}
