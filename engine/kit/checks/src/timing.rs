//! Evaluates checks over time. A check is evaluated again after every change in the cluster, and once more at its
//! deadline.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use labkit_run::CheckResult;
use labkit_run::findings::Finding;
use labkit_run::state::Run;
use labkit_text::text;
use parking_lot::Mutex;
use tokio::task::AbortHandle;
use tokio::time::Instant;

use crate::at_rest::judge_script;
use crate::check::{Check, Timing};
use crate::check_verb::Input;
use crate::task::Task;
use crate::verbs::outcomes::SETTLING_TIME;

/// How often [`follow_trace`] looks at the trace, and the number of new records after which it evaluates the checks. The
/// trace keeps 200,000.
const FOLLOW_INTERVAL: Duration = Duration::from_secs(2);
const UNREAD_RECORDS_MAX: u64 = 50_000;

/// A live lab drops routine messages by their age, so its checks also read the trace this often.
pub const LIVE_READ_INTERVAL: Duration = Duration::from_secs(60);

/// Result of a check with the time when it was final.
#[derive(Debug, Clone)]
pub struct Judgement {
    pub result: CheckResult,
    pub passed: bool,
    pub at: Duration,
    /// The time since the start of the task, if a check that must hold for some time was violated.
    pub violated_after: Option<Duration>,
    /// Whether the finding of a failure has its sentence and its cause.
    pub is_explained: bool,
    /// Whether the verdict stays, whatever becomes of the cluster.
    pub is_final: bool,
}

/// The watches of a task, by the ids of their checks.
pub type Watches = BTreeMap<String, Watch>;

/// Evaluates a check in the background until its verdict is final.
#[derive(Debug, Clone)]
pub struct Watch {
    verdict: SharedVerdict,
    _task: Arc<AbortOnDrop>,
}

/// Where the task of a [`Watch`] puts its verdict.
pub(crate) type SharedVerdict = Arc<Mutex<Option<Judgement>>>;

#[derive(Debug)]
struct AbortOnDrop(AbortHandle);

/// The result at which [`evaluate_until`] returns early.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Until {
    Holds,
    Fails,
}

/// Evaluates a check by its timing, starting at this moment.
pub(crate) async fn judge(run: &Arc<Run>, check: &Check) -> Judgement {
    match check.timing() {
        Timing::AtTheEnd if check.script.is_some() => judge_script(run, check).await,
        Timing::AtTheEnd | Timing::Throughout | Timing::Sometime => evaluate_once(run, check).await,
        Timing::Eventually(span) => {
            let judged = evaluate_until(run, check, span.0, Until::Holds).await;
            Judgement { is_final: check.at_rest == Some(false), ..judged }
        }
        Timing::Always(span) => {
            // In a trial, the time right after the steps is the point of the check.
            if check.settles && !run.is_trial() {
                let first = evaluate_until(run, check, SETTLING_TIME.0, Until::Holds).await;
                if !first.passed {
                    return first;
                }
            }
            let judged = evaluate_until(run, check, span.0, Until::Fails).await;
            let judged = explain_violation(run, check, judged).await;
            let has_lasted = judged.passed && span.0 >= run.cluster.times().rest_period;
            Judgement { is_final: has_lasted || !check.must_last(), ..judged }
        }
        Timing::Never(span) => {
            let judged = negated(evaluate_until(run, check, span.0, Until::Holds).await);
            let judged = explain_violation(run, check, judged).await;
            Judgement { is_final: true, ..judged }
        }
    }
}

/// Evaluates a check once.
pub(crate) async fn evaluate_once(run: &Arc<Run>, check: &Check) -> Judgement {
    let judged = judgement(run, evaluate(run, check).await);
    if matches!(check.timing(), Timing::Never(_)) { negated(judged) } else { judged }
}

/// Evaluates the verb of a check. Outside the situation in `while`, `throughout` holds and `sometime` does not.
async fn evaluate(run: &Arc<Run>, check: &Check) -> CheckResult {
    let evaluation = || run.gaps.of_work.collect(check.evaluate_verb(run));
    let Some(during) = &check.during else { return evaluation().await };
    let folds = run.trace_folds();
    let key = (&check.id, during);
    if during.holds(run) {
        let result = evaluation().await;
        folds.update(&key, |last_found, _| *last_found = Some(result.finding.clone()));
        return result;
    }
    if check.timing() == Timing::Throughout {
        return CheckResult::passed();
    }
    let finding = match folds.update(&key, |last_found: &mut Option<Finding>, _| last_found.clone()) {
        Some(found) => found.in_context(text!("The last result {situation}:", situation = during.clause())),
        None => Finding::of_note(during.absence()),
    };
    CheckResult::unmet(Finding { stuck: None, ..finding })
}

/// Starts what the checks of the task that has just begun need in the background. Returns the watches by check id.
pub fn begin_checks(run: &Arc<Run>, task: &Task, unread_time_max: Duration) -> Watches {
    follow_writes(run, &task.checks);
    follow_trace(run, task, unread_time_max);
    task.answer_checks().for_each(|answer| answer.start_measuring(run));
    let watched =
        task.checks.iter().filter(|check| matches!(check.timing(), Timing::Throughout | Timing::Sometime));
    watched.map(|check| (check.id.clone(), watch(run, check))).collect()
}

/// Lets these checks read each write to etcd from now on.
pub(super) fn follow_writes(run: &Arc<Run>, checks: &[Check]) {
    let readers: Vec<Check> =
        checks.iter().filter(|check| check.as_verb().input() == Input::Store).cloned().collect();
    if !readers.is_empty() {
        let weak_run = Arc::downgrade(run);
        run.store.follow(&*run.cluster, move || {
            let Some(run) = weak_run.upgrade() else { return };
            readers.iter().for_each(|check| check.as_verb().read_writes(&run));
        });
    }
}

/// Watches a check until it becomes true. A state that holds already has to fail first: it is not the result of later work.
pub(super) fn watch_until_achieved(run: &Arc<Run>, check: Check) -> Watch {
    Watch::spawn(run, |run, verdict| async move {
        if check.as_verb().occurrence_key().is_none() {
            evaluate_until(&run, &check, Duration::MAX, Until::Fails).await;
        }
        let judged = evaluate_until(&run, &check, Duration::MAX, Until::Holds).await;
        *verdict.lock() = judged.passed.then_some(judged);
    })
}

/// Watches a `sometime` check until it holds, or a `throughout` check until it fails.
fn watch(run: &Arc<Run>, check: &Check) -> Watch {
    let check = check.clone();
    let until = if check.timing() == Timing::Sometime { Until::Holds } else { Until::Fails };
    Watch::spawn(run, |run, verdict| async move {
        let judged = evaluate_until(&run, &check, Duration::MAX, until).await;
        // The violation counts at once. Its explanation may have to wait for the API server.
        let violated_after = Some(time_in_task(&run, &judged));
        *verdict.lock() = Some(Judgement { violated_after, is_explained: true, ..judged.clone() });
        let judged = explain_violation(&run, &check, judged).await;
        *verdict.lock() = Some(judged);
    })
}

/// Lets the checks of the task that has just begun read each message before the trace drops it.
fn follow_trace(run: &Arc<Run>, task: &Task, unread_time_max: Duration) {
    let checks: Vec<Check> = task.checks.iter().filter(|check| check.reads_trace()).cloned().collect();
    if checks.is_empty() {
        return;
    }
    let run = run.clone();
    let folds = run.trace_folds();
    let trace = run.cluster.world().trace().clone();
    let mut last_read_id = trace.last_id();
    let mut last_read_at = run.now();
    let sleep = run.cluster.world().sleep();
    let keep_awake = checks.iter().any(looks_for_routine_messages).then(|| sleep.keep_awake());
    run.component().clone().spawn(async move {
        let _keep_awake = keep_awake;
        // The next task has its own folds.
        while Arc::ptr_eq(&folds, &run.trace_folds()) {
            if trace.last_id() - last_read_id > UNREAD_RECORDS_MAX
                || run.now().saturating_sub(last_read_at) > unread_time_max
            {
                last_read_id = trace.last_id();
                last_read_at = run.now();
                // A check also reads outside the situation in its `while`, because it counts from the start of the task.
                for check in &checks {
                    check.as_verb().evaluate(&run).await;
                }
            }
            tokio::time::sleep(FOLLOW_INTERVAL).await;
        }
    });
}

/// Whether a check may look for heartbeats or lease renewals, which an idle cluster skips. Any field of its patterns can
/// name them, so their text is searched. A false match only keeps the cluster awake.
fn looks_for_routine_messages(check: &Check) -> bool {
    const NAMES: [&str; 5] =
        ["appendentries", "coordination.k8s.io", "heartbeat", "leader-election", "lease"];
    let patterns = serde_json::json!([check.trace, check.requests]).to_string().to_lowercase();
    NAMES.iter().any(|name| patterns.contains(name))
}

/// Evaluates a check until it has the awaited result or the time is over. Returns the last result.
async fn evaluate_until(run: &Arc<Run>, check: &Check, at_most: Duration, until: Until) -> Judgement {
    // Longer than any run, but small enough for tokio's timer.
    const FOREVER: Duration = Duration::from_secs(365 * 24 * 3600);
    let deadline = Instant::now() + at_most.min(FOREVER);
    let mut evaluated_state = None;
    loop {
        let seen = run.change_count();
        let state = check.deciding_state(run);
        if state.is_none() || state != evaluated_state || Instant::now() >= deadline {
            let result = evaluate(run, check).await;
            let is_awaited = match until {
                Until::Holds => result.holds(),
                Until::Fails => !result.holds(),
            };
            if is_awaited || Instant::now() >= deadline {
                return judgement(run, result);
            }
            evaluated_state = state;
        }
        let next = check.poll_interval().map_or(deadline, |interval| deadline.min(Instant::now() + interval));
        run.wait_for_change_until(seen, next).await;
        check.await_next_search(run, deadline.saturating_duration_since(Instant::now())).await;
    }
}

/// Returns the judgement for a result at this moment.
pub(crate) fn judgement(run: &Run, result: CheckResult) -> Judgement {
    let passed = result.holds();
    Judgement { result, passed, at: run.now(), violated_after: None, is_explained: false, is_final: false }
}

/// Adds the time and the explanation to the violation of a check that had to hold for some time.
async fn explain_violation(run: &Arc<Run>, check: &Check, judged: Judgement) -> Judgement {
    if judged.passed {
        return judged;
    }
    let violated_after = Some(time_in_task(run, &judged));
    check.with_explanation(run, Judgement { violated_after, ..judged }).await
}

fn time_in_task(run: &Run, judged: &Judgement) -> Duration {
    judged.at.saturating_sub(run.task_start().at)
}

impl Watch {
    /// Runs `watcher` in the background until the last clone of the watch is dropped.
    pub(crate) fn spawn<F>(run: &Arc<Run>, watcher: impl FnOnce(Arc<Run>, SharedVerdict) -> F) -> Watch
    where
        F: Future<Output = ()> + Send + 'static,
    {
        let verdict = SharedVerdict::default();
        let task = run.component().spawn(watcher(run.clone(), verdict.clone()));
        Watch { verdict, _task: Arc::new(AbortOnDrop(task.abort_handle())) }
    }

    /// Returns the first violation, or the first moment at which an event has held.
    pub fn final_verdict(&self) -> Option<Judgement> {
        self.verdict.lock().clone().map(|judged| Judgement { is_final: true, ..judged })
    }
}

impl Drop for AbortOnDrop {
    fn drop(&mut self) {
        self.0.abort();
    }
}

/// Inverts the verdict of a `never` check, which must not hold.
fn negated(mut judged: Judgement) -> Judgement {
    judged.passed = !judged.passed;
    let finding = &mut judged.result.finding;
    finding.facts_mut().for_each(|fact| fact.wanted = None);
    if !judged.passed {
        finding.notes.push(text!("This must never be the case."));
    }
    judged
}
