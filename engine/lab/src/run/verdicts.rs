//! Evaluates the checks of a task, and turns the results into verdicts and points, in a live lab and in grading alike.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use futures::future::join_all;
use serde_json::Value;

use crate::files::lab::Task;
use crate::results::report::{CheckReport, Verdict};
use crate::run::checks::{Check, Timing};
use crate::run::play::{Judgement, Watch, evaluate_once, judge};
use crate::run::state::Run;
use crate::run::verbs::CheckResult;
use crate::syntax::duration::millis;
use crate::text::text;

/// Evaluates a check at this moment, unless its watch has a final verdict.
pub(crate) async fn judge_once(
    run: &Arc<Run>,
    check: &Check,
    watches: &BTreeMap<String, Watch>,
) -> Judgement {
    match watches.get(&check.id).and_then(Watch::final_verdict) {
        Some(judged) => judged,
        None => evaluate_once(run, check).await,
    }
}

/// Evaluates all checks of a task at this moment.
pub(crate) async fn judge_now(
    run: &Arc<Run>,
    task: &Task,
    watches: &BTreeMap<String, Watch>,
) -> Vec<Judgement> {
    judge_rest(run, task, watches, BTreeMap::new()).await
}

/// Evaluates a task at its end: first the checks with a time window, all at once, then the others.
pub(crate) async fn judge_at_end(
    run: &Arc<Run>,
    task: &Task,
    watches: &BTreeMap<String, Watch>,
) -> Vec<Judgement> {
    let has_window = |check: &&Check| {
        matches!(check.timing(), Timing::Eventually(_) | Timing::Always(_) | Timing::Never(_))
    };
    let timed =
        task.checks.iter().filter(has_window).map(async |check| (check.id.clone(), judge(run, check).await));
    judge_rest(run, task, watches, join_all(timed).await.into_iter().collect()).await
}

/// Evaluates the checks that are not in `known`. A trial does not run if it will be skipped.
async fn judge_rest(
    run: &Arc<Run>,
    task: &Task,
    watches: &BTreeMap<String, Watch>,
    mut known: BTreeMap<String, Judgement>,
) -> Vec<Judgement> {
    let (mut all, mut good) = (Vec::new(), BTreeSet::new());
    for check in &task.checks {
        let is_skipped = !check.after.iter().all(|id| good.contains(id));
        let judged = match known.remove(&check.id) {
            Some(judged) => judged,
            None if is_skipped && check.trial.is_some() => {
                Judgement { result: CheckResult::one(false, "", ""), passed: false, at: run.now() }
            }
            None => judge_once(run, check, watches).await,
        };
        good.extend((judged.passed && !is_skipped).then_some(&check.id));
        all.push(judged);
    }
    all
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
    let earned = check
        .answer
        .as_ref()
        .map_or(check.points, |answer| answer.points_after_penalty(check.points, &result));
    let explanation = if passed { None } else { check.verb().1.explain(&result, &check.secrets) };
    let result = check.secrets.hide(CheckResult { actual: explanation.unwrap_or(result.actual), ..result });
    let points = match (passed, check.partial) {
        (true, _) => earned,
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
