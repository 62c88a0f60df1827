//! Gives an exam the points that its work has lost only because the student went back to an earlier task.
//!
//! A check gets a second verdict from one run only, and only for the same answer or the same steps, so going back buys no
//! further guess.

use std::collections::BTreeMap;

use labkit_course::{EarlierRun, Lab, Submission, WorkItem, origin_of};
use labkit_reports::report::Report;
use labkit_text::text;

/// Replaces the results in `report` that were better in an earlier run. `grade` replays a submission.
pub(crate) fn credit_earlier_runs(
    lab: &Lab,
    submission: &Submission,
    report: &mut Report,
    grade: impl Fn(&Submission) -> Report,
) {
    let Some(played) = &submission.played else { return };
    if played.exam.is_none() || played.earlier_runs.is_empty() {
        return;
    }
    let present = EarlierRun::of(submission);
    let mut reports = BTreeMap::new();
    let mut credited = Vec::new();
    for (task_index, task) in lab.tasks.iter().enumerate() {
        for (check_index, check) in task.checks.iter().enumerate() {
            let result = &mut report.tasks[task_index].checks[check_index];
            if result.points == result.points_max {
                continue;
            }
            let item = match &check.answer {
                Some(answer) => WorkItem::Answer(&answer.id),
                None => WorkItem::Steps(&task.id),
            };
            let Some(origin) = origin_of(item, &played.earlier_runs, &present) else { continue };
            let earlier = reports
                .entry(origin)
                .or_insert_with(|| grade(&played.earlier_runs[origin].in_place_of(submission)));
            let earlier_result = &earlier.tasks[task_index].checks[check_index];
            if earlier_result.points > result.points {
                result.clone_from(earlier_result);
                credited.push(format!("{}/{}", task.id, check.id));
            }
        }
    }
    report.bugs.extend(reports.into_values().flat_map(|earlier| earlier.bugs));
    if !credited.is_empty() {
        report.points = report.checks().map(|(_, check)| check.points).sum();
        report.warnings.push(text!(
            "{checks}: graded as before the student went back to an earlier task, when the same answer or the same steps earned more",
            checks = credited.join(", ")
        ));
    }
}
