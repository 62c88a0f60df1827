//! Replays steps to find those that change nothing. Afterwards, each step has the result in [`Step::effects`].

use labkit_course::{LabFolder, Submission};
use labkit_live::Snapshot;
use labkit_replay::{GradeOptions, for_verdicts, grade};
use labkit_steps::{NodeCommand, Step, TimedStep};

use crate::seeds::{SEED, seeds_for_every_case};

/// Returns the lab with an observed solution.
pub(crate) fn with_observed_solution(lab: &LabFolder) -> LabFolder {
    let mut observed = lab.clone();
    if lab.solution.steps.iter().any(is_whole_command) {
        let mut seeds = seeds_for_every_case(lab);
        seeds.insert(SEED);
        observe(&mut observed.solution, |solution| {
            for seed in seeds {
                grade(lab, solution, &for_verdicts("solution", seed));
            }
        });
    }
    observed
}

/// Observes the steps of a submission while `replay` runs it.
pub(crate) fn observe<T>(submission: &mut Submission, replay: impl FnOnce(&Submission) -> T) -> T {
    submission.steps.iter_mut().for_each(begin_observation);
    let result = replay(submission);
    for step in &mut submission.steps {
        step.effects.end_observation();
    }
    result
}

/// Like [`Snapshot::accepted_steps`], with observed steps.
pub fn observed_steps(lab: &LabFolder, snapshot: &Snapshot) -> Vec<TimedStep> {
    let mut observed = snapshot.clone();
    observed.steps_mut().for_each(begin_observation);
    let submission = observed.clone().into_submission(&lab.lab, None);
    // In recorded work, `${` does not start a template.
    let options = GradeOptions { trusted: false, ..for_verdicts("recording", snapshot.seed) };
    if grade(lab, &submission, &options).divergence.is_some() {
        // A step that has failed only in the replay must not pass for one that changes nothing.
        return snapshot.accepted_steps();
    }
    observed.steps_mut().for_each(|step| step.effects.end_observation());
    observed.accepted_steps()
}

fn begin_observation(step: &mut Step) {
    if is_whole_command(step) {
        step.effects.begin_observation();
    }
}

/// Whether a step is a command or a request from its start to its end. Other verbs, such as `apply` and `fault`, state
/// that they act. In an open session, later steps depend on a line such as `cd /etc`, although it changes nothing.
fn is_whole_command(step: &Step) -> bool {
    let closes_terminal = |node: &NodeCommand| node.stdin.is_none() && node.edits.is_empty();
    step.kubectl.is_some()
        || step.request.is_some()
        || step.etcdctl.is_some()
        || step.etcd_request.is_some()
        || step.node.as_ref().is_some_and(|node| node.terminal.is_none() || closes_terminal(node))
        || step.exec.as_ref().is_some_and(|exec| exec.session.is_none() || exec.stdin.is_none())
}
