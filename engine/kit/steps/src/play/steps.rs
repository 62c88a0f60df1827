//! Runs steps and adds them to the report.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use labkit_api::duration::format_duration;
use labkit_notation::cel::{Cel, Condition};
use labkit_notation::duration::{SkippedTime, millis};
use labkit_notation::template;
use labkit_reports::report::{StepKind, StepReport, shortened};
use labkit_run::state::Run;
use labkit_run::{StepResult, set_outcome};
use labkit_sim::Difference;
use labkit_text::{Text, text};
use serde_json::Value;
use tokio::task::{JoinError, JoinHandle};

use super::outcome::run_and_compare;
use crate::step_verb::RequestTarget;
use crate::verbs::{RequestMethod, Step, Wait};

/// Output of a step that has not finished.
const PENDING_OUTPUT: &str = "(no response yet)";

/// Minimum time to wait for a step, so that steps in quick succession run in order.
const STEP_TIMEOUT_MIN: Duration = Duration::from_secs(1);

/// The template that a load generator replaces with the number of each write.
const LOAD_COUNTER: &str = "n";

/// Progress of a step.
pub enum StepProgress {
    Done(StepResult),
    /// The step has to wait for a later event, such as the release of held messages.
    Waiting(JoinHandle<StepResult>),
}

/// How the templates in a step are treated.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Templates {
    /// They are evaluated, as in the steps of a lab's author.
    Evaluated,
    /// They are plain text, as in a student's steps.
    Literal,
}

impl Templates {
    /// Returns the treatment for the steps of the submission that a run replays.
    pub fn of_submission(run: &Run) -> Templates {
        if run.trusted { Templates::Evaluated } else { Templates::Literal }
    }
}

/// Runs a step and adds it to the report. If the step sends a request to the cluster, the function waits for at most
/// `timeout`, and the report gets the result when it arrives.
pub async fn run_step(
    run: &Arc<Run>,
    step: &Step,
    templates: Templates,
    timeout: Option<Duration>,
) -> Result<(), Text> {
    let started_at = run.now();
    let mut report = StepReport {
        kind: kind_of(step),
        at_ms: millis(started_at),
        after: run.last_message(),
        ..StepReport::default()
    };
    let progress = match prepare(run, step, templates).await {
        Ok(prepared) => {
            report.command = shortened(prepared.command());
            perform_within_limit(run, &prepared, started_at, timeout).await
        }
        Err(error) => {
            report.command = shortened(step.command());
            StepProgress::Done(Err(error.into()))
        }
    };
    match progress {
        StepProgress::Done(outcome) => {
            let error = outcome.as_ref().err().map(|failure| failure.error.clone());
            set_outcome(&mut report, outcome);
            run.record_step(report);
            error.map_or(Ok(()), Err)
        }
        StepProgress::Waiting(task) => {
            record_pending(run, report, task);
            Ok(())
        }
    }
}

/// Evaluates the templates of an author's step, or refuses a student's step that has a field for authors.
async fn prepare(run: &Run, step: &Step, templates: Templates) -> Result<Step, Text> {
    match templates {
        Templates::Evaluated => with_templates_evaluated(run, step).await,
        Templates::Literal if step.only.is_empty() => Ok(step.clone()),
        Templates::Literal => Err(text!("a student's submission cannot use `only`")),
    }
}

/// Like [`perform`], but fails the step at the time limit of the run.
async fn perform_within_limit(
    run: &Arc<Run>,
    step: &Step,
    started_at: Duration,
    timeout: Option<Duration>,
) -> StepProgress {
    let time_left = run.until.saturating_sub(started_at);
    match tokio::time::timeout(time_left, perform(run, step, timeout)).await {
        Ok(progress) => progress,
        Err(_elapsed) => {
            let limit = format_duration(run.until);
            StepProgress::Done(Err(text!("the run has reached its time limit of {limit}").into()))
        }
    }
}

/// Adds a step that is still running to the report, and completes its entry when `task` ends.
fn record_pending(run: &Arc<Run>, mut report: StepReport, task: JoinHandle<StepResult>) {
    set_outcome(&mut report, Ok(PENDING_OUTPUT.to_owned()));
    let index = run.record_step(report);
    let run = run.clone();
    run.component().clone().spawn(async move {
        // The world already reports a panic as a bug.
        if let Ok(outcome) = task.await {
            run.complete_step(index, outcome);
        }
    });
}

fn kind_of(step: &Step) -> StepKind {
    match step {
        Step { request: Some(_), .. } => StepKind::Request,
        Step { apply: Some(_), .. } => StepKind::Manifest,
        Step { stop: Some(_), .. } | Step { start: Some(_), .. } => StepKind::Power,
        Step { fast_forward: Some(_), .. } => StepKind::ClockJump,
        Step { wait: Some(Wait::Until { .. }), .. } => StepKind::WaitUntil,
        _ => StepKind::Other,
    }
}

/// Lets a deletion finish before a step that was recorded in the same millisecond. The live client has waited for the
/// object to disappear, which can take no lab time at all.
pub async fn await_deletion(run: &Run, previous: &Step, step: &Step) {
    let deletes =
        |step: &Step| step.request.as_ref().is_some_and(|request| request.method == RequestMethod::Delete);
    if deletes(previous) && !deletes(step) {
        run.cluster.world().settle().await;
    }
}

/// Runs a step. If Raft messages are held, a request to the cluster cannot finish before later steps release them, so
/// it continues in the background. The same applies to a request or a jump of days that takes longer than `timeout`.
pub async fn perform(run: &Arc<Run>, step: &Step, timeout: Option<Duration>) -> StepProgress {
    let is_held = run.holds_messages();
    let is_jump = step.fast_forward.is_some_and(SkippedTime::suspends_machines)
        && run.cluster.world().edition().has(Difference::StepsDuringDateJumps);
    let may_continue = is_jump || step.as_verb().request_target() != RequestTarget::None;
    if !may_continue || (!is_held && timeout.is_none()) {
        return StepProgress::Done(run_and_compare(run, step).await);
    }
    let mut task = {
        let run = run.clone();
        let step = step.clone();
        run.component().clone().spawn(async move { run_and_compare(&run, &step).await })
    };
    if !is_held && let Some(timeout) = timeout {
        tokio::select! {
            biased;
            done = &mut task => return StepProgress::Done(done.unwrap_or_else(panicked)),
            () = tokio::time::sleep(timeout.max(STEP_TIMEOUT_MIN)) => {}
        }
    } else {
        run.cluster.world().settle().await;
    }
    if task.is_finished() {
        StepProgress::Done(task.await.unwrap_or_else(panicked))
    } else {
        StepProgress::Waiting(task)
    }
}

fn panicked(_: JoinError) -> StepResult {
    Err(text!("the step stopped unexpectedly").into())
}

/// Evaluates the templates of a step. `${n}` is left for the load generator.
pub async fn with_templates_evaluated(run: &Run, step: &Step) -> Result<Step, Text> {
    let mut value = serde_json::to_value(step).expect("a step is plain data");
    if step.program.is_some() || (!template::contains_template(&value) && step.answer.is_none()) {
        // Skip deserialization, which would compile all expressions again.
        return Ok(step.clone());
    }
    evaluate_templates(run, &mut value).await?;
    if let Some(answer) = value.pointer_mut("/answer/value") {
        // An answer may also be an expression with objects or histories: `{cel: ..., history: ...}`.
        if let Some(condition) = Condition::from_answer(answer) {
            *answer = run.evaluate(&condition).await?;
        }
    }
    let evaluated = serde_json::from_value(value).map_err(|error| Text::plain(error.to_string()))?;
    Ok(Step { effects: step.effects.clone(), ..evaluated })
}

/// Evaluates all templates in a value.
async fn evaluate_templates(run: &Run, value: &mut Value) -> Result<(), Text> {
    let mut found = Vec::new();
    template::expressions(value, "", &mut found);
    let mut known = BTreeMap::new();
    for (_, expression) in found {
        if expression != LOAD_COUNTER && !known.contains_key(&expression) {
            let cel = Cel::compile(&expression).map_err(|error| error.to_string())?;
            let result = run.evaluate(&Condition::alone(cel)).await;
            let result = result.map_err(|error| error.map(|error| format!("${{{expression}}}: {error}")))?;
            known.insert(expression, result);
        }
    }
    template::substitute(value, &known, template::Pass::Second);
    Ok(())
}

/// Runs a step that the report does not list.
pub async fn run_unlisted(run: &Arc<Run>, step: &Step) -> Result<(), Text> {
    match perform(run, &with_templates_evaluated(run, step).await?, None).await {
        StepProgress::Done(Err(failure)) => Err(failure.error),
        _ => Ok(()),
    }
}
