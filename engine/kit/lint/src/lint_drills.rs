//! Tests a catalogue of drills. The application must work without a cause. With each cause, and in each drawn drill, it
//! must be broken, and the repair must earn all points.

use labkit_course::drills::{Catalogue, Cause, Drill, folder_of};
use labkit_course::{LabFolder, Submission, load_lab};
use labkit_notation::diagnostic::render_plain;
use labkit_replay::{Forks, Keep, SharedStart, grade, trusted};
use labkit_reports::report::Report;
use labkit_steps::Step;
use labkit_text::{Language, Text, text};

use crate::failures::failure_summary;
use crate::lint::{LintResult, undeclared_deletions};
use crate::subject::Subject;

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
pub fn lint_drills(catalogue: &Catalogue, causes: &[&str], drill_count: u32, forks: Forks<'_>) -> LintResult {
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
    for of_drill in forks.map(&all, lint_drill) {
        result.runs += of_drill.runs;
        result.problems.extend(of_drill.problems);
        result.warnings.extend(of_drill.warnings);
    }
    result
}

/// Tests one drill. If it is unnumbered and has one cause, this includes the cause's right and wrong repairs, and what
/// its repair deletes.
pub fn lint_drill(drill: &Drill<'_>) -> LintResult {
    let names = drill.causes.iter().map(|(name, _)| name.as_str()).collect::<Vec<_>>().join(", ");
    let name = match drill.number {
        UNNUMBERED if names.is_empty() => "lab.yaml".to_owned(),
        UNNUMBERED => names,
        _ => format!("{} ({names})", drill.name()),
    };
    let named = |message: &Text| text!("{name}: {problem}", problem = message);
    let mut result = LintResult { lab: drill.name(), ..LintResult::default() };
    let lab = match load_lab(&drill.files(), &drill.name()).and_then(LabFolder::with_valid_submissions) {
        Ok(lab) => lab,
        Err(problems) => {
            let message =
                Text::from_fn(Language::with_catalogue(), |language| render_plain(&problems, language));
            return LintResult { runs: 1, problems: vec![named(&message)], ..result };
        }
    };

    let outcomes = run_drill(drill, &lab);
    result.runs = outcomes.len() as u64;
    result.problems = outcomes.iter().flatten().map(named).collect();
    if result.problems.is_empty() && only_cause(drill).is_some() {
        let drawn = lab.with_variants_of(UNNUMBERED_SEED);
        let start = SharedStart::new(Keep::Observation);
        result.warnings = undeclared_deletions(&Subject::new(&drawn, 0, &start)).iter().map(named).collect();
    }
    result
}

/// Returns the cause of a drill that was put together to test this one cause.
fn only_cause<'a>(drill: &Drill<'a>) -> Option<&'a Cause> {
    match drill.causes[..] {
        [(_, cause)] if drill.number == UNNUMBERED => Some(cause),
        _ => None,
    }
}

/// Grades the broken application and its repairs. Returns one entry for each run: its problem, if it has one.
fn run_drill(drill: &Drill<'_>, lab: &LabFolder) -> Vec<Option<Text>> {
    let seed = if drill.number == UNNUMBERED { UNNUMBERED_SEED } else { drill.number.into() };
    let run = |name: &str, steps: &[Step], expected: Expected| {
        let submission = Submission { steps: steps.to_vec(), ..lab.start.clone() };
        let report = grade(lab, &submission, &trusted(name, seed));
        let problem = problem(&report, expected)?;
        Some(text!("{name}: {problem}"))
    };

    let mut outcomes = vec![run("repair", &lab.solution.steps, Expected::AllPoints)];
    if !drill.causes.is_empty() {
        outcomes.push(run("break", &lab.start.steps, Expected::Broken));
    }
    if let Some(cause) = only_cause(drill) {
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
