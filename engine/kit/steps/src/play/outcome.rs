//! Compares the result of a repeated step with the one that was recorded.

use std::sync::Arc;

use labkit_notation::duration::millis;
use labkit_reports::report::{Divergence, StepOutcome};
use labkit_run::StepResult;
use labkit_run::state::Run;

use crate::verbs::Step;

/// Runs a step, and notes in the run if its outcome is not the recorded one.
pub(super) async fn run_and_compare(run: &Arc<Run>, step: &Step) -> StepResult {
    let Some(live) = step.outcome else { return step.run(run).await };
    let began = run.moment();
    let result = step.run(run).await;
    if outcome_of(run, step, &result) != live {
        let divergence = Divergence {
            task: step.task.clone().unwrap_or_default(),
            at_ms: step.at.map_or(0, |at| millis(at.0)),
            command: step.command(),
            live,
            error: result.as_ref().err().map(|failure| failure.error.clone()),
        };
        run.note_divergence(began, divergence);
    }
    result
}

/// Returns whether the cluster has accepted a step. A session with a container is recorded when it opens, so its exit code
/// does not count.
pub fn outcome_of(run: &Run, step: &Step, result: &StepResult) -> StepOutcome {
    let session = step.exec.as_ref().and_then(|exec| run.pod_session(exec.session?));
    StepOutcome::of_success(session.map_or(result.is_ok(), |session| session.has_connected()))
}
