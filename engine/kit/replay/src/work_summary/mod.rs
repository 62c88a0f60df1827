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
    // The report lists the steps of the lab's setup first.
    let setup_count = lab.lab.setup.iter().filter(|step| step.applies_to(&variants)).count();
    let steps = report.steps.get(setup_count..).unwrap_or_default();
    let began_ms = steps.first().map_or(0, |step| step.at_ms);

    let played = submission.played.as_ref();
    let hints =
        played.iter().flat_map(|played| &played.hints).filter(|(task, _)| lab.lab.task(task).is_some());
    let mut tries = BTreeMap::new();
    for id in lab.lab.answer_ids() {
        if let Some(of_question) = tries_of(&lab.lab, submission, report, id) {
            tries.insert(id.to_owned(), of_question);
        }
    }
    let has_only_programs =
        !submission.steps.is_empty() && submission.steps.iter().all(|step| step.program.is_some());

    Work {
        steps: steps.iter().take(STEPS_MAX).map(|step| summarize_step(step, began_ms)).collect(),
        steps_total: steps.len(),
        hints: hints.map(|(task, count)| (task.clone(), *count)).collect(),
        tries,
        written: written_answers(&lab.lab, &submission.answers),
        exam: played.and_then(|played| played.exam),
        is_only_source: played.is_none() && has_only_programs,
        is_manifests: submission.steps.iter().any(|step| step.found_object().is_some()),
        fingerprint: fingerprint::of(lab, submission, report),
        variants: variants.iter().map(|(name, value)| (name.clone(), plain_text(value))).collect(),
        ..Work::default()
    }
}

/// `began_ms` is the time of the student's first step.
fn summarize_step(step: &StepReport, began_ms: u64) -> WorkStep {
    // For a recorded request, kubectl's message such as `pod/web created` says more than the URL.
    let has_message = step.kind == StepKind::Request && !step.output.is_empty();
    let command = if has_message { &step.output } else { &step.command };
    WorkStep {
        at_ms: step.at_ms.saturating_sub(began_ms),
        command: one_line(command),
        error: step.error.as_deref().map(one_line),
        localized_error: step.localized_error.as_ref().map(|error| error.map(one_line)),
    }
}

/// Returns the answers that a person grades, by question.
pub fn written_answers(lab: &Lab, answers: &BTreeMap<String, Value>) -> BTreeMap<String, WrittenAnswer> {
    let mut written = BTreeMap::new();
    for (id, answer) in answers {
        let Some(check) = lab.written_question(id) else { continue };
        let text = printable(&plain_text(answer));
        if answer.is_null() || text.is_empty() {
            continue;
        }
        let question = check.title.clone();
        written.insert(id.clone(), WrittenAnswer { question, points_max: check.instructor_points(), text });
    }
    written
}

/// Removes the control characters from a written answer, and shortens it to [`WRITTEN_MAX`].
fn printable(answer: &str) -> String {
    let answer = answer.trim();
    let is_printable = |character: &char| !character.is_control() || matches!(character, '\n' | '\t');
    let mut text: String = answer.chars().filter(is_printable).take(WRITTEN_MAX).collect();
    if answer.chars().count() > WRITTEN_MAX {
        text.push('…');
    }
    text
}

/// Returns the tries for a question that labkit grades. An answer without recorded tries counts as one.
fn tries_of(lab: &Lab, submission: &Submission, report: &Report, id: &str) -> Option<Tries> {
    if lab.written_question(id).is_some() {
        return None;
    }
    let submitted = answer_text(report.tables.answers.get(id)?);
    let mut tries = Tries { count: 1, wrong: Vec::new(), counted: 0 };
    if let Some(recorded) = submission.played.as_ref().and_then(|played| played.tries.get(id)) {
        tries.count = recorded.count;
        tries.counted = recorded.counted;
        tries.wrong = recorded.wrong.iter().take(Tries::WRONG_MAX).map(|answer| one_line(answer)).collect();
        tries.wrong.retain(|answer| *answer != submitted);
    }
    if is_wrong(lab, report, id) {
        tries.wrong.push(submitted);
    }
    Some(tries)
}

/// Whether the submitted answer has failed a check of its question, and has passed none.
fn is_wrong(lab: &Lab, report: &Report, id: &str) -> bool {
    let mut verdicts = Vec::new();
    for (check, (_, graded)) in lab.checks().zip(report.checks()) {
        if check.answer.as_ref().is_some_and(|answer| answer.id == id) {
            verdicts.push(graded.verdict);
        }
    }
    verdicts.contains(&Verdict::Failed) && !verdicts.contains(&Verdict::Passed)
}

/// Formats an answer for the record of tries.
pub fn answer_text(answer: &Value) -> String {
    one_line(&plain_text(answer))
}
