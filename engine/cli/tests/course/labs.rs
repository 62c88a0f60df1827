//! Grades the submissions that each lab contains.

use labkit_course::LabFolder;
use labkit_lint::{LintOptions, lint_with};
use labkit_replay::{GradeOptions, Grading, Keep};
use labkit_sim::Pace;
use labkit_test_host::seeds;

use crate::cases::{Cases, Kind};
use crate::files::{in_repository, lab, lab_folders, lab_name};
use crate::{copies, digests, forks, reference, resume, sleep};

pub fn add_to(cases: &mut Cases) {
    for folder in lab_folders() {
        let name = lab_name(folder);
        cases.quick(format!("labs::{name}::solution"), || check_solution(&lab(folder)));
        cases.quick(format!("labs::{name}::copy"), || copies::check(&lab(folder)));

        let inputs = [in_repository(folder)];
        let mut add = |test: &str, kind: Kind, check: fn(&LabFolder)| {
            cases.thorough(format!("labs::{name}::{test}"), kind, &inputs, move || check(&lab(folder)));
        };
        add("submissions", Kind::Submissions, check_submissions);
        add("page", Kind::Other, check_page);
        add("forks", Kind::Other, forks::check_submissions);
        add("reference", Kind::Other, reference::check);
        add("sleep", Kind::Other, sleep::check);
        add("resume", Kind::Other, resume::check_short_break);
        add("resume_after_hours", Kind::Other, resume::check_long_break);
    }
}

/// The solution gets full marks, and its run is the recorded one.
fn check_solution(lab: &LabFolder) {
    let options =
        GradeOptions { seed: 1, trusted: true, submission: "solution".into(), ..GradeOptions::default() };
    let recording = Grading::of(lab, &lab.solution, &options).run(Keep::History);
    let report = recording.report.clone();
    assert_eq!(report.bugs, [""; 0]);
    assert!(report.passed(), "failed checks: {:?}", report.failed());
    digests::check(lab.name(), &report, &recording);
}

/// `start/` does not pass, each submission in `right/` does, and each in `wrong/` fails exactly the checks that it
/// names.
///
/// With several seeds, as in `just soak`, the mutants and the probes must also find nothing.
fn check_submissions(lab: &LabFolder) {
    let seeds = seeds(1, 1);
    let is_soak = seeds > 1;
    let options =
        LintOptions { seeds, mutants: is_soak, probes: is_soak, forks: 1, progress: &|_| {}, sandbox: None };
    let result = lint_with(lab, options);
    assert_eq!(result.problems, []);
    assert_eq!(result.warnings, []);
    let submissions = 2 + lab.right.len() + lab.wrong.len();
    assert!(result.runs >= seeds * submissions as u64, "only {} runs", result.runs);

    if is_soak {
        assert_eq!(result.survivors, [], "mistakes that cost nothing, and are not declared equivalent");
        assert_eq!(result.findings, [], "pauses that cost points, or shortcuts that earn some");
        assert!(result.mutants + result.edits > 2 * result.equivalent.len() as u64);
    }
}

/// Pasting the page's commands earns at most a quarter of the points, and no task is done before its text ends.
fn check_page(lab: &LabFolder) {
    let pasted = labkit_sim::run(Pace::Virtual, 1, |world| labkit_workbench::paste(world, lab)).unwrap();
    assert!(4 * pasted.points.points <= pasted.points.points_max, "{pasted:?}");
    assert_eq!(pasted.unexplained_gaps, []);
    assert_eq!(labkit_sim::run(Pace::Virtual, 1, |world| labkit_workbench::follow_text(world, lab)), []);
}
