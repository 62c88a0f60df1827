//! Lists the trials of the tasks that have begun, and opens the run of one.

use labkit_checks::{Check, TrialCheck};
use labkit_reports::finding::Finding;
use labkit_reports::report::{CheckReport, Verdict};
use labkit_screen::Failure;
use labkit_text::{Text, text};
use serde_json::json;

use super::checks::NewTask;
use super::{LiveLab, check_views, checks};
use crate::protocol::replies::{CheckView, TaskView, TrialView, Trials};
use crate::protocol::requests;
use crate::session::OpenedTrial;

/// A trial of a task that has begun.
struct ListedTrial<'a> {
    task: &'a TaskView,
    view: &'a CheckView,
    check: &'a Check,
    trial: &'a TrialCheck,
}

/// Lists the trials, and opens the one that the request selects.
pub(super) async fn open(live: &LiveLab, request: &requests::Trial) -> Result<Trials, Failure> {
    let lab = live.session.lab();
    if lab.tasks.iter().flat_map(|task| &task.checks).all(|check| !check.has_trial()) {
        return Err(
            Failure::usage(text!("this lab has no trials")).next(text!("labkit check shows your progress"))
        );
    }
    let checked = live.with_host_timeout(checks::check(live, NewTask::NotShown)).await?;
    let mut all: Vec<ListedTrial<'_>> = Vec::new();
    for (definition, task) in lab.tasks.iter().zip(&checked.tasks).filter(|(_, task)| task.begun) {
        for (check, view) in definition.checks.iter().zip(&task.checks) {
            all.extend(live.session.trial_of(check).map(|trial| ListedTrial { task, view, check, trial }));
        }
    }
    let current = checked.current_task.map(|index| &checked.tasks[index].id);
    let selected = match &request.id {
        // Two tasks may use the same id.
        Some(id) => Some(all.iter().rfind(|listed| listed.view.id == *id).ok_or_else(|| {
            Failure::usage(text!("the tasks that you have begun have no trial `{id}`"))
                .next(text!("labkit trial --list lists the trials"))
        })?),
        None if request.list => None,
        None => all.iter().find(|listed| Some(&listed.task.id) == current && listed.view.is_failed_trial()),
    };
    let opened = match selected {
        Some(listed) => Some(repeat(live, listed, request).await?),
        None => None,
    };
    Ok(Trials { trials: all.iter().map(|listed| listed.view.clone()).collect(), opened })
}

/// Runs a trial again, and describes that run.
async fn repeat(
    live: &LiveLab,
    listed: &ListedTrial<'_>,
    request: &requests::Trial,
) -> Result<TrialView, Failure> {
    let ListedTrial { task, view, check, trial } = *listed;
    let is_program = trial.program.is_some();
    if request.seed.is_some() && !is_program {
        let failure =
            Failure::usage(text!("the trial `{id}` has no seeds, because it tests no program", id = view.id));
        return Err(failure.next(format!("labkit trial {}", view.id)));
    }
    if view.verdict == Verdict::Skipped {
        let awaited =
            task.checks.iter().filter(|other| check.after.contains(&other.id) && !other.verdict.is_good());
        let titles: Vec<Text> = awaited.map(|other| other.title.map(|title| format!("“{title}”"))).collect();
        let titles = Text::joined(&titles, ", ");
        let id = &view.id;
        let failure = Failure::failed(text!("the trial `{id}` has not run, because it waits for {titles}"));
        return Err(failure.next(text!("labkit check shows your progress")));
    }
    // The trial has its own clock, so it also runs while the lab is paused.
    let opened = live
        .session
        .trial(check, trial, request.query.clone(), request.seed)
        .await
        .map_err(Failure::failed)?;
    let has_open_question =
        task.checks.iter().any(|check| check.question.is_some() && !check.verdict.is_good());
    let picture = request.picture.then(|| json!(opened.picture));
    Ok(TrialView { picture, ..trial_view(check, trial, opened, has_open_question) })
}

/// Returns a run without its picture.
pub fn trial_view(
    check: &Check,
    trial: &TrialCheck,
    opened: OpenedTrial,
    has_open_question: bool,
) -> TrialView {
    let OpenedTrial { report, problem, does, .. } = opened;
    let final_view = |(check, report): (&Check, &CheckReport)| {
        let view = check_views::check_view(check, report, has_open_question);
        // A command would look at the student's cluster, and not at that of the trial.
        let finding = Finding { command: None, ..view.finding };
        CheckView { can_still_pass: false, finding, ..view }
    };
    let checks = trial.checks.iter().zip(report.checks().map(|(_, check)| check)).map(final_view).collect();
    TrialView {
        id: check.id.clone(),
        title: check.title.clone(),
        does,
        is_fresh: trial.is_fresh(),
        is_program: trial.program.is_some(),
        checks,
        problem,
        steps: report.steps,
        faults: report.faults,
        timeline: report.timeline,
        left_out: report.left_out,
        bugs: report.bugs,
        picture: None,
    }
}
