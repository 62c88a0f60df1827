//! Evaluates the checks of a task, and turns the results into verdicts and points, in a live lab and in grading alike.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use futures::FutureExt;
use futures::future::{BoxFuture, Shared, join_all};
use labkit_api::duration::format_duration;
use labkit_notation::duration::millis;
use labkit_reports::report::{CheckReport, Verdict, is_translated};
use labkit_run::CheckResult;
use labkit_run::findings::{Finding, with_objects_named};
use labkit_run::state::{Audience, Run};
use labkit_text::{Text, text};
use serde_json::Value;

use crate::check::{Check, Timing};
use crate::nearest_work::show_work_once;
use crate::program_trial::failed_version;
use crate::task::{Hint, Task};
use crate::timing::{Judgement, Watch, Watches, evaluate_once, judge, judgement};
use crate::trial_run::PROGRAM_ERROR;

/// Evaluates a check at this moment, unless its watch has a final verdict.
pub async fn judge_once(run: &Arc<Run>, check: &Check, watches: &Watches) -> Judgement {
    match predetermined(run, check).or_else(|| watches.get(&check.id)?.final_verdict()) {
        Some(judged) => judged,
        None => evaluate_once(run, check).await,
    }
}

/// Returns the verdict of a check that is waived, or that needs a failed check of an earlier task.
fn predetermined(run: &Run, check: &Check) -> Option<Judgement> {
    let result = if run.played_version().is_some_and(|version| check.waived_for.contains(&version)) {
        let note = text!("waived: the work was done with a version of the lab that did not check this");
        CheckResult::met(Finding::of_note(note))
    } else {
        let (task, title) = check.after.iter().find_map(|name| run.failed_earlier(name))?;
        let actual = text!(
            "this needs “{title}” from task {task}, which has not passed; to go back, run labkit reset --task {task}"
        );
        CheckResult::unmet(Finding::of_note(actual))
    };
    Some(Judgement { is_explained: true, is_final: true, ..judgement(run, result) })
}

/// Evaluates all checks of a task at this moment.
pub async fn judge_now(run: &Arc<Run>, task: &Task, watches: &Watches) -> Vec<Judgement> {
    judge_remaining(run, task, watches, BTreeMap::new()).await
}

/// Evaluates a task after the last step of unrecorded work: first the checks with a time window, all at once, then the
/// others. The window of an outcome begins when the checks in its `after` have passed, so that it does not pass on the
/// pods of an old version.
pub async fn judge_after_windows(run: &Arc<Run>, task: &Task, watches: &Watches) -> Vec<Judgement> {
    let mut windows = Vec::new();
    // By check id: ends when the dependents of the check may begin, with whether they can still pass.
    let mut gates: BTreeMap<&String, Shared<BoxFuture<'_, bool>>> = BTreeMap::new();
    for check in &task.checks {
        let prerequisites = join_all(check.after_in_task().filter_map(|id| gates.get(id).cloned()));
        let prerequisites = prerequisites.map(|passed| !passed.contains(&false)).boxed().shared();
        gates.insert(&check.id, prerequisites.clone());
        if !needs_window(check, watches) {
            continue;
        }
        let window = judge_in_window(run, check, prerequisites).boxed().shared();
        if check.eventually.is_some() && predetermined(run, check).is_none() {
            gates.insert(&check.id, window.clone().map(|judged| judged.passed).boxed().shared());
        }
        windows.push(window.map(move |judged| (check, judged)));
    }
    let mut known = BTreeMap::new();
    for (check, judged) in join_all(windows).await {
        // The window has covered only the other parts of a check with a trial.
        if !check.has_trial() {
            known.insert(check.id.clone(), judged);
        }
    }
    judge_remaining(run, task, watches, known).await
}

fn needs_window(check: &Check, watches: &Watches) -> bool {
    let has_window = matches!(check.timing(), Timing::Eventually(_) | Timing::Always(_) | Timing::Never(_));
    let has_verdict = watches.get(&check.id).and_then(Watch::final_verdict).is_some();
    (has_window || check.script.is_some()) && !has_verdict
}

/// Evaluates a check over its time window. `prerequisites` ends with whether the checks in its `after` have passed.
async fn judge_in_window(
    run: &Arc<Run>,
    check: &Check,
    prerequisites: Shared<BoxFuture<'_, bool>>,
) -> Judgement {
    // A trial is too expensive to be repeated after each change.
    let condition = check.without_trials();
    if check.settles && check.eventually.is_some() {
        let can_pass = prerequisites.await;
        if !can_pass {
            // The check will be skipped, so it need not wait.
            return evaluate_once(run, &condition).await;
        }
    }
    judge(run, &condition).await
}

/// Explains the failed checks. That comes last, so that its requests delay no check.
async fn explain_failures(run: &Arc<Run>, task: &Task, judgements: Vec<Judgement>) -> Vec<Judgement> {
    let mut explained = Vec::new();
    for (check, mut judged) in task.checks.iter().zip(judgements) {
        if !judged.passed {
            judged.result.finding.notes.extend(failed_version(run, check));
        }
        explained.push(check.with_explanation(run, judged).await);
    }
    explained
}

/// Evaluates the checks that are not in `known`. A trial does not run if it will be skipped.
async fn judge_remaining(
    run: &Arc<Run>,
    task: &Task,
    watches: &Watches,
    mut known: BTreeMap<String, Judgement>,
) -> Vec<Judgement> {
    let mut judgements = Vec::new();
    let mut passed_ids = BTreeSet::new();
    for check in &task.checks {
        let is_skipped = !check.after_in_task().all(|id| passed_ids.contains(id));
        let judged = match predetermined(run, check).or_else(|| known.remove(&check.id)) {
            Some(judged) => judged,
            None if is_skipped && check.has_trial() => judgement(run, CheckResult::unmet(Finding::default())),
            None => judge_once(run, check, watches).await,
        };
        if judged.passed && !is_skipped {
            passed_ids.insert(&check.id);
        }
        judgements.push(judged);
    }
    explain_failures(run, task, judgements).await
}

/// Turns results into verdicts and points. A check is skipped if a check listed in its `after` has not passed.
pub fn verdicts(task: &Task, judged: Vec<Judgement>, audience: Audience) -> Vec<CheckReport> {
    let mut reports: Vec<CheckReport> = Vec::new();
    for (check, judged) in task.checks.iter().zip(judged) {
        let has_passed =
            |id: &String| reports.iter().any(|report| report.id == *id && report.verdict.is_good());
        let skipped_for: Vec<&String> = check.after_in_task().filter(|id| !has_passed(id)).collect();
        let mut report = report_of(task, check, judged, audience);
        if !skipped_for.is_empty() {
            report = as_skipped(task, check, &skipped_for, report.at_ms);
        }
        reports.push(report);
    }
    show_work_once(&mut reports);
    reports
}

/// Reports a check with the titles of the checks that have to pass first, instead of its result.
fn as_skipped(task: &Task, check: &Check, skipped_for: &[&String], at_ms: u64) -> CheckReport {
    let awaited = task.checks.iter().filter(|other| skipped_for.contains(&&other.id));
    let titles: Vec<_> = awaited.map(|other| other.title.map(|title| format!("“{title}”"))).collect();
    let titles = Text::joined(&titles, ", ");
    let skipped = unevaluated_check(check, text!("this check waits for {titles}"));
    CheckReport { verdict: Verdict::Skipped, at_ms, ..skipped }
}

/// Turns a judgement into the report that a student sees, without what the check hides.
fn report_of(task: &Task, check: &Check, judged: Judgement, audience: Audience) -> CheckReport {
    let points = points_of(check, &judged);
    let Judgement { mut result, passed, at, violated_after, .. } = judged;
    if !passed && let Some(facts) = check.as_verb().explain(&result) {
        result.finding = result.finding.and(facts);
        if audience != Audience::Author {
            result.error = None;
        }
    }
    let CheckResult { mut finding, error, evidence, unconfirmed, .. } = result;
    // What an `answer` check has found is the answer itself, so the sentence about it is advice.
    let advice = if check.answer.is_some() { finding.says.take() } else { None };
    if let Some(after) = violated_after
        && !passed
    {
        finding = finding.in_context(moment_of_violation(after, audience));
    }
    let mut finding = as_shown(check, finding);
    let error = error.map(|error| error.map(|error| check.secrets.mask_cluster_text(error)));
    let has_program_error = check.trial.is_some() && evidence[PROGRAM_ERROR] == true;
    let evidence =
        if check.reports_objects { Arc::unwrap_or_clone(evidence) } else { with_objects_named(&evidence) };
    let hides_evidence = !check.secrets.is_empty() || check.hide.is_some();
    let report = CheckReport {
        points,
        at_ms: millis(at),
        evidence: if hides_evidence { Value::Null } else { evidence },
        unconfirmed,
        ..failed_check(check)
    };
    if passed {
        finding.facts_mut().for_each(|fact| fact.wanted = None);
        let observed = if finding.is_empty() { text!("as expected") } else { finding.summary() };
        return CheckReport { verdict: Verdict::Passed, observed, ..report };
    }
    CheckReport {
        finding,
        localized_error: error.clone().filter(is_translated),
        error: error.map(String::from),
        hint: if has_program_error { None } else { hint_of(task, check, advice) },
        ..report
    }
}

/// Returns the points of a check, with the penalty of a question or with partial credit.
fn points_of(check: &Check, judged: &Judgement) -> u32 {
    let result = &judged.result;
    if judged.passed {
        return match &check.answer {
            Some(answer) => answer.points_after_penalty(check.points, result),
            None => check.points,
        };
    }
    let partial =
        if check.partial && result.total > 0 { check.points * result.held / result.total } else { 0 };
    // A failed check never gets full marks, even if partial credit adds up to them.
    partial.min(check.points.saturating_sub(1))
}

fn moment_of_violation(after: Duration, audience: Audience) -> Text {
    let time = format_duration(Duration::from_secs(after.as_secs()));
    if audience == Audience::Trial {
        text!("{time} into the trial:")
    } else {
        text!("This failed {time} into the task:")
    }
}

/// Returns the finding without what the student has to find.
fn as_shown(check: &Check, mut finding: Finding) -> Finding {
    if check.answer.is_none()
        && let Some(hide) = check.hide
    {
        hide.apply(&mut finding);
    }
    check.secrets.with_known_words(&finding.known_words).hide_in(&mut finding);
    finding.finished()
}

/// Joins the advice about an answer with the hint of the check, or else with the task's hint for that check.
fn hint_of(task: &Task, check: &Check, advice: Option<Text>) -> Option<Text> {
    let hint = check.hint.clone().or_else(|| {
        let hint = task.hints.iter().find(|hint| hint.after_failed.as_deref() == Some(&check.id));
        hint.map(Hint::text)
    });
    advice.into_iter().chain(hint).reduce(|advice, hint| Text::joined([&advice, &hint], " "))
}

/// A check that fails because it was not evaluated.
pub fn unevaluated_check(check: &Check, reason: Text) -> CheckReport {
    CheckReport { finding: Finding::not_evaluated(reason), ..failed_check(check) }
}

/// A failed check without any result.
fn failed_check(check: &Check) -> CheckReport {
    CheckReport {
        id: check.id.clone(),
        title: check.title.clone(),
        points: 0,
        points_max: check.points,
        instructor_points: check.answer.as_ref().and_then(|answer| answer.instructor_points),
        withheld: check.withheld,
        verdict: Verdict::Failed,
        finding: Finding::default(),
        observed: Text::default(),
        error: None,
        localized_error: None,
        hint: None,
        at_ms: 0,
        evidence: Value::Null,
        unconfirmed: None,
    }
}
