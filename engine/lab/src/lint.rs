//! Tests a lab with its own submissions, on several seeds. `start` must not pass, `solution` must get full marks, and
//! each wrong submission must fail exactly the checks that it lists. No check may pass on an empty cluster, a
//! submission that does nothing may get only a few points, the README has the same commands in both languages, and
//! mutants of the solution must lose points.

use std::collections::BTreeMap;

use serde::Serialize;

use crate::checks::Timing;
use crate::grade::{GradeOptions, grade};
use crate::load::{LabFolder, commands_by_task};
use crate::report::{Report, Verdict};
use crate::submission::Submission;
use crate::text::{Language, Text, text};
use crate::{kubeadm, mutants};

/// Maximum number of seeds for grading mutants. The lab's own submissions are graded on all seeds.
const MUTANT_SEEDS_MAX: u64 = 3;

/// A submission that does nothing may get at most one fifth of the points.
const IDLE_POINTS_DIVISOR: u32 = 5;

/// Result of linting a lab.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct LintResult {
    pub lab: String,
    pub seeds: u64,
    /// Number of graded runs.
    pub runs: u64,
    /// Problems found, one sentence each.
    pub problems: Vec<Text>,
    /// Settings in the lab's kubeadm file that labkit ignores.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub warnings: Vec<Text>,
    /// Number of mutants of the solution.
    pub mutants: u64,
    /// Number of seeds that each mutant was graded on.
    pub mutant_seeds: u64,
    /// Mutants with full marks on at least one seed: no check detects their mistake there.
    pub survivors: Vec<Survivor>,
    /// Mutants with full marks that the solution lists under `equivalent`.
    pub equivalent: Vec<Survivor>,
}

/// A mutant that got full marks.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Survivor {
    /// The mutant's name, as in `equivalent` of the solution: `without-step-3`.
    pub mutant: String,
    /// Description of the mistake.
    pub what: Text,
    /// Seeds on which it got full marks.
    pub seeds: Vec<u64>,
    /// The reason why the solution lists it as equivalent.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub because: Option<Text>,
}

/// Lints a lab on seeds 1 to `seeds`.
pub fn lint_lab(lab: &LabFolder, seeds: u64) -> LintResult {
    let mut result = lint_without_mutants(lab, seeds);
    // Mutants are only useful if the solution itself is correct.
    if result.problems.is_empty() {
        try_mutants(lab, &mut result);
    }
    result
}

/// Lints a lab with its own submissions only, which takes less than half the time.
pub fn lint_without_mutants(lab: &LabFolder, seeds: u64) -> LintResult {
    let mut result = LintResult { lab: lab.name().to_owned(), seeds, ..LintResult::default() };
    result.warnings = kubeadm::in_lab::warnings(&lab.lab.cluster);
    if lab.is_students_copy {
        result.problems.push(Text::new(
            "this is a student copy with no solution/ or wrong/; lint the original lab instead",
            "solution/과 wrong/이 없습니다. 학생용 사본으로는 아무것도 증명할 수 없으니, 사본을 만든 원래 실습을 검사하세요",
        ));
        return result;
    }
    let wrong = lab.wrong.len();
    if wrong < 2 {
        result.problems.push(text!(
            "a lab needs at least two wrong submissions, found {wrong}",
            "틀린 답안이 {wrong}개 있습니다. 실습에는 두 개 이상 있어야 합니다"
        ));
    }
    result.problems.extend(differing_commands(lab));
    result.problems.extend(passing_on_empty_cluster(lab, &mut result.runs));
    // Report of a submission that does nothing, on the seed on which it gets the most points.
    let mut idle: Option<Report> = None;
    for seed in 1..=seeds {
        let start = grade_own(lab, seed, &mut result);
        let report = if lab.start.steps.is_empty() && lab.start.answers.is_empty() {
            start
        } else {
            result.runs += 1;
            grade(lab, &Submission::new(lab.name()), &GradeOptions { seed, ..options("nothing") })
        };
        if idle.as_ref().is_none_or(|most| report.points > most.points) {
            idle = Some(report);
        }
    }
    result.problems.extend(idle.as_ref().and_then(too_many_idle_points));
    result.problems.dedup();
    result
}

/// Grades `start`, `solution` and the wrong submissions on one seed. Returns the report of `start`.
fn grade_own(lab: &LabFolder, seed: u64, result: &mut LintResult) -> Report {
    let mut graded = |name: &str, submission: &Submission| {
        let report = grade(lab, submission, &GradeOptions { seed, trusted: true, ..options(name) });
        result.runs += 1;
        let bugs = report.bugs.iter();
        result
            .problems
            .extend(bugs.map(|bug| text!("{name}, seed {seed}: {bug}", "{name}, 시드 {seed}: {bug}")));
        for fault in &report.faults {
            let (id, Some(error)) = (&fault.id, &fault.error) else { continue };
            result.problems.push(text!(
                "{name}, seed {seed}: the fault {id} was not injected: {error}",
                "{name}, 시드 {seed}: 장애 {id}이(가) 일어나지 않았습니다: {error}"
            ));
        }
        report
    };
    let (start, solution) = (graded("start", &lab.start), graded("solution", &lab.solution));
    let wrong: Vec<(String, Vec<String>, Vec<String>)> = lab
        .wrong
        .iter()
        .map(|(name, submission)| {
            let name = format!("wrong/{name}");
            let (mut failed, expected) = (graded(&name, submission).failed(), submission.expect.clone());
            let mut expected = expected.unwrap_or_default().fails;
            failed.sort();
            expected.sort();
            (name, failed, expected)
        })
        .collect();
    if start.points >= start.points_max {
        result.problems.push(text!(
            "start, seed {seed}: the unmodified submission gets full marks",
            "start, 시드 {seed}: 손대지 않았는데도 만점입니다"
        ));
    }
    if !solution.passed() {
        let (points, most, failed) = (solution.points, solution.points_max, failure_summary(&solution));
        result.problems.push(text!(
            "solution, seed {seed}: {points}/{most}; failed: {failed}",
            "solution, 시드 {seed}: {points}/{most}. 실패: {failed}",
            failed
        ));
    }
    for (name, failed, expected) in wrong.into_iter().filter(|(_, failed, expected)| failed != expected) {
        let [failed, expected] = [failed, expected].map(|checks| match checks.as_slice() {
            [] => Text::new("nothing", "없음"),
            checks => Text::plain(checks.join(", ")),
        });
        result.problems.push(text!(
            "{name}, seed {seed}: fails {failed}, but is expected to fail {expected}",
            "{name}, 시드 {seed}: 실패한 항목은 {failed}, 실패해야 할 항목은 {expected}",
            failed,
            expected
        ));
    }
    start
}

/// Grades every mutant on several seeds: if a mistake gets full marks on one seed, some students would get away with
/// it.
fn try_mutants(lab: &LabFolder, result: &mut LintResult) {
    result.mutant_seeds = result.seeds.min(MUTANT_SEEDS_MAX);
    let declared = lab.solution.equivalent.iter();
    let mut declared: BTreeMap<&str, &Text> =
        declared.flat_map(|of| of.mutants.iter().map(|mutant| (mutant.as_str(), &of.because))).collect();
    for mutant in mutants::generate(&lab.solution) {
        result.mutants += 1;
        let full_marks = |seed: &u64| {
            let report = grade(
                lab,
                &mutant.submission,
                &GradeOptions { seed: *seed, trusted: true, ..options("mutant") },
            );
            report.points >= report.points_max
        };
        let seeds: Vec<u64> = (1..=result.mutant_seeds).filter(full_marks).collect();
        result.runs += result.mutant_seeds;
        if seeds.is_empty() {
            continue;
        }
        let because = declared.remove(mutant.id.as_str()).cloned();
        let survivors = if because.is_some() { &mut result.equivalent } else { &mut result.survivors };
        survivors.push(Survivor { mutant: mutant.id, what: mutant.what, seeds, because });
    }
    result.problems.extend(declared.keys().map(|mutant| {
        text!(
            "solution: `equivalent` names {mutant}, but no mutant with that name gets full marks",
            "solution: `equivalent`에 {mutant}이(가) 있지만, 그 이름으로 만점인 변이가 없습니다"
        )
    }));
}

fn options(name: &str) -> GradeOptions {
    GradeOptions { seed: 1, submission: name.to_owned(), ..GradeOptions::default() }
}

/// Reports checks that pass on an empty cluster without faults or steps, because such checks test nothing. Checks with
/// `always`, `never` or `throughout` may pass there.
fn passing_on_empty_cluster(lab: &LabFolder, runs: &mut u64) -> Vec<Text> {
    let report = grade(&lab.without_setup(), &Submission::new(lab.name()), &options("nothing"));
    *runs += 1;
    let lasting = |task: &str, id: &str| {
        let checks = lab.lab.task(task).map(|task| task.checks.as_slice()).unwrap_or_default();
        let check = checks.iter().find(|check| check.id == id);
        check.is_some_and(|check| !matches!(check.timing(), Timing::AtTheEnd | Timing::Eventually(_)))
    };
    let passed =
        report.checks().filter(|(task, check)| check.verdict == Verdict::Passed && !lasting(task, &check.id));
    passed
        .map(|(task, check)| {
            let id = &check.id;
            text!("{task}/{id} passes on an empty cluster; list a prerequisite check in `after:`, or make the check stricter", "{task}/{id}은(는) 아무도 손대지 않은 빈 클러스터에서 통과합니다. 먼저 통과해야 하는 검사를 `after:`에 적거나 조건을 더 엄격하게 고치세요")
        })
        .collect()
}

/// Reports a lab that gives too many points to a submission that does nothing.
fn too_many_idle_points(idle: &Report) -> Option<Text> {
    let (points, points_max, seed) = (idle.points, idle.points_max, idle.seed);
    if points * IDLE_POINTS_DIVISOR <= points_max {
        return None;
    }
    let paying = idle.checks().filter(|(_, check)| check.points > 0);
    let paying: Vec<String> =
        paying.map(|(task, check)| format!("{task}/{} ({})", check.id, check.points)).collect();
    let paying = paying.join(", ");
    Some(text!(
        "seed {seed}: a submission that does nothing gets {points} of {points_max} points from {paying}, which exceeds the limit of 20%. Use `after:` to make these checks depend on a check that requires the student's work",
        "시드 {seed}: 아무것도 하지 않은 제출물이 {points_max}점 중 {points}점을 받습니다. 점수를 준 검사: {paying}. 저절로 얻는 점수는 5분의 1을 넘을 수 없습니다. 학생이 무언가를 해야 통과하는 앞의 검사를 `after:`에 적으세요"
    ))
}

/// Reports commands that only one of README.md and README.ko.md has.
fn differing_commands(lab: &LabFolder) -> Vec<Text> {
    let of = |language| lab.readme.get(&language).map(|readme| commands_by_task(readme)).unwrap_or_default();
    let (english, korean) = (of(Language::En), of(Language::Ko));
    let names: std::collections::BTreeSet<&String> = english.keys().chain(korean.keys()).collect();
    let mut problems = Vec::new();
    for name in names {
        let place = match name.as_str() {
            "" => Text::new("before the first task", "첫 과제 앞에"),
            name => text!("in task {name}", "{name}에"),
        };
        let lines =
            |of: &std::collections::BTreeMap<String, Vec<String>>| of.get(name).cloned().unwrap_or_default();
        let (english, korean) = (lines(&english), lines(&korean));
        let missing = |of: &[String], other: &[String]| of.iter().find(|line| !other.contains(line)).cloned();
        for (file, line) in
            [("README.ko.md", missing(&english, &korean)), ("README.md", missing(&korean, &english))]
        {
            problems.extend(line.map(|line| {
                text!(
                    "{file} is missing a command that the other README has {place}: {line}",
                    "{file}: 다른 언어의 README에 있는 명령이 {place} 없습니다: {line}",
                    place
                )
            }));
        }
    }
    problems
}

fn failure_summary(report: &Report) -> Text {
    let failed = report.checks().filter(|(_, check)| !check.verdict.is_good());
    let failed = failed.map(|(task, check)| {
        let (id, expected, actual) = (&check.id, &check.expected, &check.actual);
        let (expected_ko, actual_ko) = (check.expected_in(Language::Ko), check.actual_in(Language::Ko));
        text!(
            "{task}/{id} (expected {expected}; actual {actual})",
            "{task}/{id} (기대: {expected_ko}, 실제: {actual_ko})"
        )
    });
    Text::joined(&failed.collect::<Vec<_>>(), "; ")
}
