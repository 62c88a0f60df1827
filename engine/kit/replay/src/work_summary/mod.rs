//! Summarizes a graded submission for the instructor: its steps, its hints and tries, and its fingerprint.

mod fingerprint;

use std::collections::BTreeMap;

use labkit_checks::WRITTEN_MAX;
use labkit_course::{Lab, LabFolder, Submission};
use labkit_notation::one_line::one_line;
use labkit_notation::template::plain_text;
use labkit_reports::report::{Report, StepKind, StepReport, Tries, Verdict, Work, WorkStep, WrittenAnswer};
use serde_json::Value;

/// Maximum number of steps in a summary.
const STEPS_MAX: usize = 40;

/// Summarizes a submission. `report` is the result of grading it.
pub fn summarize_work(lab: &LabFolder, submission: &Submission, report: &Report) -> Work {
    let variants: BTreeMap<String, Value> =
        serde_json::from_value(report.tables.variants.clone()).unwrap_or_default();
    let setup = lab.lab.setup.iter().filter(|step| step.applies_to(&variants)).count();
    let steps = report.steps.get(setup..).unwrap_or_default();
    let began = steps.first().map_or(0, |step| step.at_ms);
    let step = |step: &StepReport| WorkStep {
        at_ms: step.at_ms.saturating_sub(began),
        command: one_line(&action(step)),
        error: step.error.as_deref().map(one_line),
        localized_error: step.localized_error.as_ref().map(|error| error.map(one_line)),
    };
    let played = submission.played.as_ref();
    let hints =
        played.iter().flat_map(|played| &played.hints).filter(|(task, _)| lab.lab.task(task).is_some());
    Work {
        steps: steps.iter().take(STEPS_MAX).map(step).collect(),
        steps_total: steps.len(),
        hints: hints.map(|(task, count)| (task.clone(), *count)).collect(),
        tries: lab.lab.answer_ids().into_iter().filter_map(|id| tries(lab, submission, report, id)).collect(),
        written: written_answers(&lab.lab, &submission.answers),
        exam: played.and_then(|played| played.exam),
        is_only_source: played.is_none()
            && !submission.steps.is_empty()
            && submission.steps.iter().all(|step| step.program.is_some()),
        fingerprint: fingerprint::of(lab, submission, report),
        variants: variants.iter().map(|(name, value)| (name.clone(), plain_text(value))).collect(),
        differences: Vec::new(),
    }
}

/// Returns the answers that a person grades, by question.
pub fn written_answers(lab: &Lab, answers: &BTreeMap<String, Value>) -> BTreeMap<String, WrittenAnswer> {
    answers.iter().filter_map(|(id, answer)| written(lab, id, answer)).collect()
}

fn written(lab: &Lab, id: &str, answer: &Value) -> Option<(String, WrittenAnswer)> {
    let check = lab.written_question(id)?;
    let whole = plain_text(answer);
    let plain = whole.trim().chars().filter(|c| !c.is_control() || matches!(c, '\n' | '\t'));
    let mut text: String = plain.take(WRITTEN_MAX).collect();
    if whole.trim().chars().count() > WRITTEN_MAX {
        text.push('…');
    }
    let written =
        WrittenAnswer { question: check.title.clone(), points_max: check.instructor_points(), text };
    (!answer.is_null() && !written.text.is_empty()).then(|| (id.to_owned(), written))
}

/// Returns the tries for a question. An answer without recorded tries counts as one.
fn tries(lab: &LabFolder, submission: &Submission, report: &Report, id: &str) -> Option<(String, Tries)> {
    let submitted =
        answer_text(report.tables.answers.get(id).filter(|_| lab.lab.written_question(id).is_none())?);
    let recorded = submission.played.as_ref().and_then(|played| played.tries.get(id));
    let earlier = recorded.iter().flat_map(|tries| &tries.wrong).take(Tries::WRONG_MAX);
    let mut wrong: Vec<String> =
        earlier.map(|answer| one_line(answer)).filter(|answer| *answer != submitted).collect();
    let checks = lab.lab.checks().zip(report.checks());
    let verdicts: Vec<Verdict> = checks
        .filter(|(check, _)| check.answer.as_ref().is_some_and(|answer| answer.id == id))
        .map(|(_, (_, graded))| graded.verdict)
        .collect();
    if verdicts.contains(&Verdict::Failed) && !verdicts.contains(&Verdict::Passed) {
        wrong.push(submitted);
    }
    let (count, counted) = recorded.map_or((1, 0), |tries| (tries.count, tries.counted));
    Some((id.to_owned(), Tries { count, wrong, counted }))
}

/// Describes a step. For a recorded request, kubectl's message such as `pod/web created` says more than the URL.
fn action(step: &StepReport) -> String {
    let is_request = step.kind == StepKind::Request;
    if is_request && !step.output.is_empty() { step.output.clone() } else { step.command.clone() }
}

/// Formats an answer for the record of tries.
pub fn answer_text(answer: &Value) -> String {
    one_line(&plain_text(answer))
}
