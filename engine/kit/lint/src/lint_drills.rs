//! Tests a catalogue of drills. The application must work without a cause. With each cause, and in each drawn drill, it
//! must be broken, and the repair must earn all points.

use labkit_course::drills::{Catalogue, Drill, folder_of};
use labkit_course::{LabFolder, Submission, load_lab};
use labkit_notation::diagnostic::render_plain;
use labkit_replay::{grade, trusted};
use labkit_reports::report::Report;
use labkit_steps::Step;
use labkit_text::{Language, Text, text};

use crate::executor::{self, Executor};
use crate::failures::failure_summary;
use crate::lint::LintResult;

/// The number of a drill that is put together from given causes, and not drawn.
const UNNUMBERED: u32 = 0;
/// The seed of such a drill. That of any other is its number.
const UNNUMBERED_SEED: u64 = 1;

/// The result that some steps must get.
#[derive(Clone, Copy)]
enum Expected {
    /// The first check fails.
    Broken,
    AllPoints,
    FewerPoints,
}

/// Tests each of the named causes alone, and the drills with the numbers 1 to `drill_count`.
pub fn lint_drills(
    catalogue: &Catalogue,
    causes: &[&str],
    drill_count: u32,
    executor: Executor<'_>,
) -> LintResult {
    // The application is first tested without any cause.
    let mut all: Vec<Drill<'_>> = vec![catalogue.unnumbered(Vec::new())];
    for (name, cause) in &catalogue.causes {
        if causes.contains(&name.as_str()) {
            all.push(catalogue.unnumbered(vec![(name, cause)]));
        }
    }
    all.extend((1..=drill_count).map(|number| catalogue.draw(number)));

    let mut result = LintResult {
        lab: folder_of(&catalogue.application),
        seeds: drill_count.into(),
        ..LintResult::default()
    };
    for of_drill in executor::map(executor, &all, lint_drill) {
        result.runs += of_drill.runs;
        result.problems.extend(of_drill.problems);
    }
    result
}

/// Tests one drill. If it is unnumbered and has one cause, this includes the cause's right and wrong repairs.
pub fn lint_drill(drill: &Drill<'_>) -> LintResult {
    let names = drill.causes.iter().map(|(name, _)| name.as_str()).collect::<Vec<_>>().join(", ");
    let name = match drill.number {
        UNNUMBERED if names.is_empty() => "lab.yaml".to_owned(),
        UNNUMBERED => names,
        _ => format!("{} ({names})", drill.name()),
    };
    let outcomes = run_drill(drill);
    let problems = outcomes.iter().flatten().map(|problem| text!("{name}: {problem}")).collect();
    LintResult { lab: drill.name(), runs: outcomes.len() as u64, problems, ..LintResult::default() }
}

/// Grades the broken application and its repairs. Returns one entry for each run: its problem, if it has one.
fn run_drill(drill: &Drill<'_>) -> Vec<Option<Text>> {
    let lab = match load_lab(&drill.files(), &drill.name()).and_then(LabFolder::with_valid_submissions) {
        Ok(lab) => lab,
        Err(problems) => {
            let message =
                Text::from_fn(Language::with_catalogue(), |language| render_plain(&problems, language));
            return vec![Some(message)];
        }
    };
    let seed = if drill.number == UNNUMBERED { UNNUMBERED_SEED } else { drill.number.into() };
    let run = |name: &str, steps: &[Step], expected: Expected| {
        let submission = Submission { steps: steps.to_vec(), ..lab.start.clone() };
        let report = grade(&lab, &submission, &trusted(name, seed));
        let problem = problem(&report, expected)?;
        Some(text!("{name}: {problem}"))
    };

    let mut outcomes = vec![run("repair", &lab.solution.steps, Expected::AllPoints)];
    if !drill.causes.is_empty() {
        outcomes.push(run("break", &lab.start.steps, Expected::Broken));
    }
    if drill.number == UNNUMBERED
        && let [(_, cause)] = &drill.causes[..]
    {
        for (name, steps) in &cause.right {
            outcomes.push(run(&format!("right.{name}"), steps, Expected::AllPoints));
        }
        for (name, steps) in &cause.wrong {
            outcomes.push(run(&format!("wrong.{name}"), steps, Expected::FewerPoints));
        }
    }
    outcomes
}

/// Describes the first step that has failed, as the continuation of a sentence.
fn first_step_error(report: &Report) -> Option<Text> {
    report.steps.iter().find_map(|step| {
        let error = step.error_text()?;
        Some(error.map(|error| format!("; {}: {error}", step.command)))
    })
}

/// Describes how a report differs from the expected result.
fn problem(report: &Report, expected: Expected) -> Option<Text> {
    if let Some(bug) = report.bugs.first() {
        return Some(Text::plain(bug.as_str()));
    }
    match expected {
        Expected::Broken => {
            let first_check = report.tasks[0].checks.first()?;
            first_check.verdict.is_good().then(|| text!("the first check passes without a repair"))
        }
        Expected::FewerPoints => report.passed().then(|| text!("earns all points")),
        Expected::AllPoints if report.passed() => None,
        Expected::AllPoints => {
            let failed = failure_summary(report);
            let step = first_step_error(report).unwrap_or_default();
            Some(text!("failed: {failed}{step}"))
        }
    }
}
