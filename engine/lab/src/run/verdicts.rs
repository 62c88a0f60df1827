//! Evaluates the checks of a task, and turns the results into verdicts and points, in a live lab and in grading alike.

use std::collections::BTreeMap;
use std::sync::Arc;

use futures::future::join_all;
use serde_json::Value;

use crate::files::lab::Task;
use crate::results::report::{CheckReport, Verdict};
use crate::run::checks::{Check, Timing};
use crate::run::play::{Judgement, Watch, evaluate_once, judge, watch};
use crate::run::state::Run;
use crate::run::verbs::CheckResult;
use crate::syntax::duration::millis;
use crate::text::text;

/// Starts to watch the `throughout` checks of a task. Returns the watches by check id.
pub(crate) fn watch_throughout(run: &Arc<Run>, task: &Task) -> BTreeMap<String, Watch> {
    let throughout = task.checks.iter().filter(|check| check.timing() == Timing::Throughout);
    throughout.map(|check| (check.id.clone(), watch(run, check))).collect()
}

/// Evaluates a check at this moment. A `throughout` check that was violated earlier stays failed.
pub(crate) async fn judge_once(
    run: &Arc<Run>,
    check: &Check,
    watches: &BTreeMap<String, Watch>,
) -> Judgement {
    match watches.get(&check.id).and_then(Watch::violation) {
        Some(broken) => broken,
        None => evaluate_once(run, check).await,
    }
}

/// Evaluates all checks of a task at this moment.
pub(crate) async fn judge_now(
    run: &Arc<Run>,
    task: &Task,
    watches: &BTreeMap<String, Watch>,
) -> Vec<Judgement> {
    let mut judged = Vec::new();
    for check in &task.checks {
        judged.push(judge_once(run, check, watches).await);
    }
    judged
}

/// Evaluates a task at its end, each check by its own timing. A `throughout` check that was violated earlier stays
/// failed.
pub(crate) async fn judge_at_end(
    run: &Arc<Run>,
    task: &Task,
    watches: &BTreeMap<String, Watch>,
) -> Vec<Judgement> {
    let checks = task.checks.iter().zip(judge_all(run, task).await);
    checks
        .map(|(check, judged)| watches.get(&check.id).and_then(Watch::violation).unwrap_or(judged))
        .collect()
}

/// Evaluates all checks of a task: first those with a time window, all at once, then the others.
async fn judge_all(run: &Arc<Run>, task: &Task) -> Vec<Judgement> {
    let is_timed = |check: &&Check| !matches!(check.timing(), Timing::AtTheEnd | Timing::Throughout);
    let timed: Vec<&Check> = task.checks.iter().filter(is_timed).collect();
    let mut timed_results = join_all(timed.iter().map(|check| judge(run, check))).await.into_iter();
    let mut judged = Vec::new();
    for check in &task.checks {
        judged.push(if is_timed(&check) {
            timed_results.next().expect("one result per timed check")
        } else {
            judge(run, check).await
        });
    }
    judged
}

/// Turns results into verdicts and points. A check is skipped if a check listed in its `after` has not passed.
pub(crate) fn verdicts(task: &Task, judged: Vec<Judgement>) -> Vec<CheckReport> {
    let mut reports: Vec<CheckReport> = Vec::new();
    for (check, judged) in task.checks.iter().zip(judged) {
        let good = |id: &String| reports.iter().any(|report| report.id == *id && report.verdict.is_good());
        let skipped_for: Vec<&String> = check.after.iter().filter(|id| !good(id)).collect();
        let report = if skipped_for.is_empty() {
            report_of(task, check, judged)
        } else {
            let names: Vec<&str> = skipped_for.iter().map(|id| id.as_str()).collect();
            let names = names.join(", ");
            let expected = check.secrets.hide(judged.result.clone()).expected;
            let actual = text!("skipped because {names} did not pass");
            CheckReport {
                verdict: Verdict::Skipped,
                points: 0,
                expects_code: check.expects_code() && !check.is_revealed,
                hint: None,
                evidence: Value::Null,
                ..report_of(task, check, judged)
            }
            .with_values(&expected, &actual, None)
        };
        reports.push(report);
    }
    reports
}

fn report_of(task: &Task, check: &Check, judged: Judgement) -> CheckReport {
    let Judgement { result, passed, at } = judged;
    let explanation = if passed { None } else { check.verb().1.explain(&result, &check.secrets) };
    let result = check.secrets.hide(CheckResult { actual: explanation.unwrap_or(result.actual), ..result });
    let points = match (passed, check.partial) {
        (true, _) => check.points,
        (false, true) if result.total > 0 => check.points * result.held / result.total,
        (false, _) => 0,
    };
    // A failed check never gets full marks, even if partial credit adds up to them.
    let points = if passed { points } else { points.min(check.points.saturating_sub(1)) };
    let hint = check.hint.clone().or_else(|| {
        let hint = task.hints.iter().find(|hint| hint.after_failed.as_deref() == Some(&check.id));
        hint.map(crate::files::lab::Hint::text)
    });
    let report = CheckReport {
        points,
        verdict: if passed { Verdict::Passed } else { Verdict::Failed },
        expects_code: !passed && check.expects_code() && !check.is_revealed,
        hint: hint.filter(|_| !passed),
        at_ms: millis(at),
        evidence: Arc::unwrap_or_clone(result.evidence),
        ..failed_check(check)
    };
    report.with_values(&result.expected, &result.actual, result.error.filter(|_| !passed))
}

/// A failed check without any result.
pub(crate) fn failed_check(check: &Check) -> CheckReport {
    CheckReport {
        id: check.id.clone(),
        title: check.title.clone(),
        points: 0,
        points_max: check.points,
        verdict: Verdict::Failed,
        expected: String::new(),
        expects_code: false,
        actual: String::new(),
        translations: Default::default(),
        error: None,
        hint: None,
        at_ms: 0,
        evidence: Value::Null,
    }
}
