//! Judges a task on a real cluster, which has no copies. The states are judged first, while the cluster is left alone. The
//! trials come last, and run in the cluster itself.

use std::sync::Arc;

use labkit_notation::duration::LabDuration;
use labkit_run::CheckResult;
use labkit_run::findings::Finding;
use labkit_run::state::Run;

use crate::at_rest::judge_at_rest;
use crate::check::Check;
use crate::task::Task;
use crate::timing::{Judgement, Watches, judgement};
use crate::verbs::outcomes::SETTLING_TIME;
use crate::verdicts::{judge_now, judge_once};

/// Replaces the default window of an outcome. A failing check waits for the cluster to come to rest anyway.
const REAL_SETTLING_TIME: LabDuration = LabDuration::seconds(15);

impl Check {
    /// Returns the verb or the field of the check that needs the simulation, if there is one.
    pub fn simulated_part(&self) -> Option<&'static str> {
        let (name, verb) = self.verb();
        if self.during.is_some() {
            return Some("while");
        }
        if !verb.is_portable() {
            return Some(name);
        }
        let mut steps = self.trial.iter().flat_map(|trial| trial.setup.iter().chain(&trial.steps));
        let of_steps = steps.find_map(|step| step.simulated_part());
        of_steps.or_else(|| self.inner().iter().find_map(Check::simulated_part))
    }

    /// Shortens the windows that the author has not chosen, because they take real time on a real cluster.
    pub fn shorten_default_windows(&mut self) {
        if self.settles && self.eventually == Some(SETTLING_TIME) {
            self.eventually = Some(REAL_SETTLING_TIME);
        }
        self.inner_mut().iter_mut().for_each(Check::shorten_default_windows);
    }
}

impl Task {
    /// Returns the task with only those parts of its checks that change nothing.
    pub fn without_trials(&self) -> Task {
        let without_trials = |check: &Check| {
            if !check.has_trial() {
                return check.clone();
            }
            let condition = check.without_trials().into_owned();
            Check { id: check.id.clone(), after: check.after.clone(), says: check.says.clone(), ..condition }
        };
        Task { checks: self.checks.iter().map(without_trials).collect(), ..self.clone() }
    }
}

/// Returns the final verdicts of a task. A trial runs only if the rest of its check, and the checks before it in `after`,
/// have passed.
pub async fn judge_in_place(run: &Arc<Run>, task: &Task, watches: &Watches) -> Vec<Judgement> {
    let states = task.without_trials();
    let present = judge_now(run, &states, watches).await;
    let mut judgements = judge_at_rest(run, &states, watches, present).await;
    let mut passed_ids = Vec::new();
    for (check, judged) in task.checks.iter().zip(&mut judgements) {
        let is_skipped = !check.after_in_task().all(|id| passed_ids.contains(&id));
        if check.has_trial() && is_skipped {
            *judged = judgement(run, CheckResult::unmet(Finding::default()));
        } else if check.has_trial() && judged.passed {
            *judged = check.with_explanation(run, judge_once(run, check, watches).await).await;
        }
        if judged.passed && !is_skipped {
            passed_ids.push(&check.id);
        }
    }
    judgements
}
