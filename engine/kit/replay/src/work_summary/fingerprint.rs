//! Extracts the values that identify the run of a submission, for [`labkit_reports::copies`].

use std::collections::{BTreeMap, BTreeSet};
use std::sync::LazyLock;

use labkit_course::page::Page;
use labkit_course::{LabFolder, Submission};
use labkit_notation::cel::Condition;
use labkit_notation::duration::millis;
use labkit_notation::template::contains_template;
use labkit_reports::copies::{Fingerprint, Passages, StepTime, Times};
use labkit_reports::report::Report;
use labkit_steps::Step;
use regex::Regex;
use serde_json::json;

/// Smaller seeds were typed, not generated.
const SEED_MIN: u64 = 1 << 16;

/// Maximum number of IDs in a fingerprint.
const IDS_MAX: usize = 16;

/// Verbs that a live lab never records: it records the requests of kubectl instead.
const TYPED_VERBS: [&str; 7] = ["apply", "create", "replace", "patch", "delete", "scale", "wait"];

/// Matches a random UUID, such as a UID or an audit ID, or the name of a Deployment's pod. Other generated names cannot
/// be told from a name such as `web-https`.
static ID: LazyLock<Regex> = LazyLock::new(|| {
    let uuid = "[0-9a-f]{8}-[0-9a-f]{4}-4[0-9a-f]{3}-[89ab][0-9a-f]{3}-[0-9a-f]{12}";
    let letter = "[bcdfghjklmnpqrstvwxz24-9]";
    Regex::new(&format!(r"{uuid}|[a-z0-9][a-z0-9-]{{0,46}}-{letter}{{6,10}}-{letter}{{5}}\b"))
        .expect("the pattern is valid")
});

/// Returns the fingerprint of a submission. `report` is the result of grading it.
pub(super) fn of(lab: &LabFolder, submission: &Submission, report: &Report) -> Fingerprint {
    // Every student has start/, which may itself be a recording.
    let start = &lab.start.steps;
    let steps = submission.steps.strip_prefix(start.as_slice()).unwrap_or(&submission.steps);
    let seed = seed_of(submission).filter(|seed| Some(*seed) != seed_of(&lab.start));
    let times = Times::of(steps.iter().filter_map(time_of));
    let has_recorded_steps = steps.iter().all(is_recorded);
    let is_own_run = seed.is_some() && has_recorded_steps;
    let has_solution_seed = seed.is_some() && seed == seed_of(&lab.solution);
    Fingerprint {
        seed,
        attempt_seeds: BTreeSet::new(),
        ids: ids(lab, submission, report, seed.is_some()),
        is_solution: has_solution_seed || (!is_own_run && contains_solution(lab, submission)),
        is_seed_removed: submission.played.is_none() && has_recorded_steps && times.is_measured(),
        times,
        passages: passages(lab, submission),
    }
}

/// Returns the last source of each program.
fn last_sources(submission: &Submission) -> Vec<&str> {
    let mut last = BTreeMap::new();
    for step in submission.programs() {
        if let Some(source) = step.source.as_deref() {
            last.insert(step.name.as_deref(), source);
        }
    }
    last.into_values().collect()
}

/// Returns the passages of the programs, except those that the lab gives to every student.
fn passages(lab: &LabFolder, submission: &Submission) -> Passages {
    let submitted = last_sources(submission);
    if submitted.is_empty() {
        return Passages::default();
    }
    let pages: Vec<_> = lab.readme.values().map(|page| Page::parse(page)).collect();
    let mut given = last_sources(&lab.start);
    given.extend(lab.skeletons.values().map(String::as_str));
    given.extend(pages.iter().flat_map(|page| page.fenced_code()).map(|(_, code)| code));
    Passages::of(&submitted, &given)
}

fn time_of(step: &Step) -> Option<StepTime<'_>> {
    Some(StepTime {
        task: step.task.as_deref(),
        at_ms: millis(step.at?.0),
        skips_time: step.fast_forward.is_some(),
    })
}

/// Returns the random seed of the live lab, if the submission has one that labkit has generated.
fn seed_of(submission: &Submission) -> Option<u64> {
    submission.played.as_ref().map(|played| played.chance).filter(|seed| *seed >= SEED_MIN)
}

/// Whether a step looks as if a live lab had recorded it.
fn is_recorded(step: &Step) -> bool {
    step.at.is_some() && step.task.is_some() && !TYPED_VERBS.contains(&step.verb_name())
}

/// Returns the IDs in the steps and answers, except those that the lab itself shows to every student. Each is mapped to
/// whether the submission's own run has used it.
fn ids(lab: &LabFolder, submission: &Submission, report: &Report, has_run: bool) -> BTreeMap<String, bool> {
    let found_in = |text: String| -> BTreeSet<String> {
        ID.find_iter(&text.to_lowercase()).map(|id| id.as_str().to_owned()).collect()
    };
    let accepted = report.checks().filter(|(_, check)| check.verdict.is_good());
    let accepted: Vec<_> = accepted.filter_map(|(_, check)| check.evidence.get("answer")).collect();
    let used = found_in(json!([submission.steps, accepted]).to_string());
    let mut all = found_in(json!(submission.answers).to_string());
    all.extend(used.iter().cloned());
    if !all.is_empty() {
        let given = found_in(json!([lab.lab, lab.start, lab.readme, lab.skeletons]).to_string());
        all.retain(|id| !given.contains(id));
    }
    let mut ids = BTreeMap::new();
    for id in all.into_iter().take(IDS_MAX) {
        let is_from_run = has_run && used.contains(&id);
        ids.insert(id, is_from_run);
    }
    ids
}

/// Whether a submission has a part of the lab's solution that a student would hardly write in the same way.
fn contains_solution(lab: &LabFolder, submission: &Submission) -> bool {
    has_solution_expression(lab, submission)
        || has_solution_program(lab, submission)
        || has_solution_steps(lab, submission)
}

/// Whether an answer is one of the solution's expressions, which work only in a solution.
fn has_solution_expression(lab: &LabFolder, submission: &Submission) -> bool {
    submission.answers.iter().any(|(id, answer)| {
        let is_expression = contains_template(answer) || Condition::from_answer(answer).is_some();
        is_expression
            && lab.solution.answers.get(id) == Some(answer)
            && lab.start.answers.get(id) != Some(answer)
    })
}

fn has_solution_program(lab: &LabFolder, submission: &Submission) -> bool {
    let submitted = last_sources(submission);
    let is_skeleton = |source: &str| lab.skeletons.values().any(|skeleton| skeleton == source);
    last_sources(&lab.solution).into_iter().any(|source| submitted.contains(&source) && !is_skeleton(source))
}

/// Whether a submission has two thirds of the steps that the solution adds to `start/`.
fn has_solution_steps(lab: &LabFolder, submission: &Submission) -> bool {
    let of_solution = &actions(&lab.solution) - &actions(&lab.start);
    let shared = of_solution.intersection(&actions(submission)).count();
    shared > 0 && shared * 3 >= of_solution.len() * 2
}

/// Returns the verbs of the steps with their arguments, without waits, file names and the order of fields.
fn actions(submission: &Submission) -> BTreeSet<String> {
    let steps = submission.steps.iter().filter(|step| step.wait.is_none() && step.fast_forward.is_none());
    // Right manifests for one assignment are often equal.
    let steps = steps.filter(|step| step.found_object().is_none());
    let action = |step: &Step| {
        let verb = step.verb_name();
        let mut arguments = json!(step)[verb].take();
        if let Some(fields) = arguments.as_object_mut() {
            fields.shift_remove("file");
        }
        arguments.sort_all_objects();
        format!("{verb} {arguments}")
    };
    steps.map(action).collect()
}
