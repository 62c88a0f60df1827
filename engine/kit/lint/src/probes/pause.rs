//! Probes whether a task survives a long break, during which events expire, finished objects are deleted and etcd is
//! compacted.

use std::time::Duration;

use labkit_notation::duration::SkippedTime;
use labkit_replay::{Grading, for_verdicts, grade};
use labkit_steps::Step;
use labkit_text::text;

use crate::actions::only_waits;
use crate::failures::failure_summary;
use crate::seeds::SEED;
use crate::subject::{Finding, Subject, deadline, joined, solution_by_task};

const PAUSE: Duration = Duration::from_secs(2 * 3600);

/// Pauses before the last action of a task. After that action, a live lab would have ended the task.
pub(super) fn probe(subject: &Subject<'_>) {
    let Subject { lab, index, .. } = *subject;
    let task = &lab.lab.tasks[index];
    let mut by_task = solution_by_task(lab);
    let steps = &mut by_task[index];
    let mut questions = task.checks.iter().filter_map(|check| check.answer.as_ref());
    let ends_with_answer = questions.any(|question| lab.solution.answers.contains_key(&question.id));
    let last =
        if ends_with_answer { Some(steps.len()) } else { steps.iter().rposition(|step| !only_waits(step)) };
    let Some(last) = last else { return };
    // A live lab stops its clock while Raft messages are held.
    if lab.solution.steps.iter().any(|step| step.raft.is_some()) {
        return;
    }
    for step in &mut steps[last..] {
        if let Some(at) = &mut step.at {
            at.0 += PAUSE;
        }
    }
    steps.insert(last, Step { fast_forward: Some(SkippedTime(PAUSE)), ..Step::default() });
    let mut submission = lab.solution.clone();
    submission.steps = joined(lab, by_task);
    if let Some(played) = submission.played.as_mut().and_then(|played| played.tasks.get_mut(index)) {
        played.lasted.0 += PAUSE;
    }
    let options = for_verdicts("pause", SEED);
    let grading = Grading { until: deadline(lab), ..Grading::of(lab, &submission, &options) };
    let report = subject.start.finish(grading).report;
    let finding = (report.points < report.points_max).then(|| {
        let failed = failure_summary(&grade(lab, &submission, &options));
        let what = text!("a two-hour pause before the last action fails {failed}");
        Finding { probe: format!("pause.{}", task.id), what }
    });
    let mut log = subject.log.borrow_mut();
    log.probes += 1;
    log.runs += 1;
    log.findings.extend(finding);
}
