//! Grades a lab's own submissions on several seeds, and compares their results with those that they must get.

use std::collections::{BTreeMap, BTreeSet};

use labkit_checks::{Timing, refused_by_form};
use labkit_course::{LabFolder, Submission, UNTRUSTED_FILE};
use labkit_replay::{Forks, GradeOptions, GradedRun, Grading, Keep, Observation, for_verdicts, grade};
use labkit_reports::report::{GapReport, Report, Verdict};
use labkit_text::{Text, text};
use serde::{Deserialize, Serialize};

use crate::failures::failure_summary;
use crate::lint::{LintOptions, LintResult, SandboxedReplay};
use crate::runs::{Run, grade_all};
use crate::seeds::{SEED, seeds_for_every_case};

/// A submission that does nothing may get at most one fifth of the points.
const IDLE_POINTS_DIVISOR: u32 = 5;

/// One of the lab's own submissions, and the result that it must get.
struct OwnSubmission<'a> {
    name: String,
    submission: &'a Submission,
    role: Role,
}

/// The result that one of the lab's own submissions must get.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Role {
    /// An empty submission, which may get only a few points.
    Nothing,
    /// The files that students start with, which must not get full marks.
    Start,
    Right,
    Wrong,
}

/// What the later stages need from the runs of the lab's own submissions.
pub(crate) struct OwnRuns {
    /// The checks that a submission has failed, as `task/check`.
    pub failed: BTreeSet<String>,
    /// The run of the solution with [`SEED`].
    pub solved: Observation,
    pub refused_answers: BTreeSet<RefusedAnswer>,
}

/// An answer that a check accepts, but that the form of its question refuses.
#[derive(PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub(crate) struct RefusedAnswer {
    /// `task/check`
    pub check: String,
    pub answer: String,
}

/// One run of one of the lab's own submissions.
struct Job<'a> {
    own: &'a OwnSubmission<'a>,
    seed: u64,
    is_solution: bool,
    /// Whether the submission does nothing.
    is_idle: bool,
}

/// The parts of a report that lint keeps. A timeline for each of thousands of seeds would fill the memory.
#[derive(Default, Serialize, Deserialize)]
struct RunSummary {
    problems: Vec<Text>,
    /// As `task/check`.
    failed: Vec<String>,
    /// Empty except for the solution.
    gaps: Vec<GapReport>,
    /// Empty except for the solution.
    refused_answers: Vec<RefusedAnswer>,
    /// The verdicts, if the submission does nothing.
    idle: Option<Report>,
}

impl Job<'_> {
    fn options(&self) -> GradeOptions {
        for_verdicts(&self.own.name, self.seed)
    }

    fn summary(&self, report: Report) -> RunSummary {
        let mut summary = RunSummary {
            problems: self.own.problems(&report),
            failed: report.failed(),
            ..RunSummary::default()
        };
        if self.is_solution {
            summary.refused_answers = refused_answers(&report);
            summary.gaps = report.gaps;
        } else if self.is_idle {
            let Report { seed, points, points_max, tasks, .. } = report;
            summary.idle = Some(Report { seed, points, points_max, tasks, ..Report::default() });
        }
        summary
    }
}

/// Returns the summary of each job, and the objects of the solution with [`SEED`].
fn run_jobs(
    lab: &LabFolder,
    jobs: &[Job<'_>],
    forks: Forks<'_>,
    sandbox: Option<SandboxedReplay<'_>>,
) -> (Vec<RunSummary>, Observation) {
    let mut summaries = BTreeMap::new();
    let mut solved = Observation::default();
    let mut untrusted = Vec::new();
    let mut others = Vec::new();
    for (index, job) in jobs.iter().enumerate() {
        if lab.is_untrusted(job.own.submission) {
            untrusted.push(index);
        } else if job.is_solution && job.seed == SEED {
            // This run is in no fork, so that all forks inherit what it has compiled and tried.
            let GradedRun { report, observation, .. } =
                Grading::of(lab, job.own.submission, &job.options()).run(Keep::Observation);
            solved = observation;
            summaries.insert(index, job.summary(report));
        } else {
            others.push(index);
        }
    }

    let run_of =
        |&index: &usize| Run { submission: jobs[index].own.submission, options: jobs[index].options() };
    let runs: Vec<Run<'_>> = others.iter().map(run_of).collect();
    let of_others = grade_all(lab, &runs, forks, |position, report| {
        let job = &jobs[others[position]];
        let shows_findings = job.own.role == Role::Right && !report.passed();
        job.summary(if shows_findings { grade(lab, job.own.submission, &job.options()) } else { report })
    });
    summaries.extend(others.into_iter().zip(of_others));

    let of_untrusted = forks.map(&untrusted, |&index| {
        let job = &jobs[index];
        match grade_untrusted(sandbox, &job.own.name, job.own.submission, &job.options()) {
            Ok(report) => job.summary(report),
            Err(problem) => RunSummary { problems: vec![problem], ..RunSummary::default() },
        }
    });
    summaries.extend(untrusted.into_iter().zip(of_untrusted));
    (summaries.into_values().collect(), solved)
}

fn grade_untrusted(
    sandbox: Option<SandboxedReplay<'_>>,
    name: &str,
    submission: &Submission,
    options: &GradeOptions,
) -> Result<Report, Text> {
    let replay = sandbox.ok_or_else(|| text!("there is no sandbox"));
    replay.and_then(|replay| replay(submission, options)).map_err(|why| {
        text!(
            "{name} has a student's program, and was not graded. To run it without a sandbox, read it, and delete {name}/{UNTRUSTED_FILE}. The reason: {why}"
        )
    })
}

/// Lists the submissions to grade. The first one does nothing: it is `start`, or else `nothing`.
fn own_submissions<'a>(lab: &'a LabFolder, nothing: &'a Submission) -> Vec<OwnSubmission<'a>> {
    let mut all = Vec::new();
    let mut add = |name: String, submission, role| all.push(OwnSubmission { name, submission, role });
    if !lab.start.steps.is_empty() || !lab.start.answers.is_empty() {
        add("nothing".to_owned(), nothing, Role::Nothing);
    }
    add("start".to_owned(), &lab.start, Role::Start);
    add("solution".to_owned(), &lab.solution, Role::Right);
    for (name, submission) in &lab.right {
        add(format!("right/{name}"), submission, Role::Right);
    }
    for (name, submission) in &lab.wrong {
        add(format!("wrong/{name}"), submission, Role::Wrong);
    }
    all
}

/// Lists the runs of each submission on seeds 1 to `seeds`. The solution also runs on the further seeds that are needed
/// to see every case of the lab's variants.
fn jobs<'a>(lab: &LabFolder, submissions: &'a [OwnSubmission<'a>], seeds: u64) -> Vec<Job<'a>> {
    let solution = submissions
        .iter()
        .position(|submission| submission.role == Role::Right)
        .expect("a lab has a solution");
    let job = |index: usize, seed: u64| Job {
        own: &submissions[index],
        seed,
        is_solution: index == solution,
        is_idle: index == 0,
    };
    let mut jobs = Vec::new();
    for seed in 1..=seeds {
        jobs.extend((0..submissions.len()).map(|index| job(index, seed)));
    }
    jobs.extend(seeds_for_every_case(lab).range(seeds + 1..).map(|seed| job(solution, *seed)));
    jobs
}

/// Grades only the solution, on all seeds.
pub(crate) fn problems_of_solution(lab: &LabFolder, options: LintOptions<'_>) -> Vec<Text> {
    let solution =
        OwnSubmission { name: "solution".to_owned(), submission: &lab.solution, role: Role::Right };
    let seeds: Vec<u64> = (1..=options.seeds).collect();
    let problems = Forks { count: options.forks, ..Forks::ONE }.map(&seeds, |seed| {
        solution.problems(&grade(lab, solution.submission, &for_verdicts(&solution.name, *seed)))
    });
    problems.concat()
}

/// Grades the lab's own submissions, and one that does nothing, on all seeds.
pub(crate) fn grade_own(
    lab: &LabFolder,
    forks: Forks<'_>,
    sandbox: Option<SandboxedReplay<'_>>,
    result: &mut LintResult,
) -> OwnRuns {
    let nothing = Submission::new(lab.name());
    let submissions = own_submissions(lab, &nothing);
    let jobs = jobs(lab, &submissions, result.seeds);
    let (summaries, solved) = run_jobs(lab, &jobs, forks, sandbox);
    result.runs += jobs.len() as u64;

    // A gap can name a pod, which has another name with each seed, so only one run reports its gaps.
    if let Some(run) = summaries.iter().find(|run| !run.gaps.is_empty()) {
        report_gaps(lab, &run.gaps, result);
    }
    // The first of the idle runs with the most points.
    let idle = summaries.iter().filter_map(|run| run.idle.as_ref()).rev().max_by_key(|report| report.points);
    if let Some(idle) = idle {
        result.runs += 1;
        result.problems.extend(passing_on_empty_cluster(lab, idle));
    }
    result.problems.extend(summaries.iter().flat_map(|run| run.problems.clone()));
    result.problems.extend(idle.and_then(too_many_idle_points));

    let mut runs = OwnRuns { failed: BTreeSet::new(), solved, refused_answers: BTreeSet::new() };
    for summary in summaries {
        runs.failed.extend(summary.failed);
        runs.refused_answers.extend(summary.refused_answers);
    }
    runs
}

fn refused_answers(report: &Report) -> Vec<RefusedAnswer> {
    let mut refused = Vec::new();
    for (task, check) in report.checks() {
        for answer in refused_by_form(&check.evidence) {
            refused.push(RefusedAnswer { check: format!("{task}/{}", check.id), answer: answer.to_owned() });
        }
    }
    refused
}

/// Reports the gaps of the simulation that the solution has met.
///
/// A gap is a problem if the solution has met an error that a real cluster does not have, or a stand-in that the lab does not
/// allow. The commands of a guided lab were written for a real cluster, so it only gets warnings.
fn report_gaps(lab: &LabFolder, gaps: &[GapReport], result: &mut LintResult) {
    for GapReport { text: gap, hides_failure, is_stand_in, .. } in gaps {
        let is_problem = if *is_stand_in { !lab.lab.allows_stand_ins() } else { !hides_failure };
        let findings =
            if is_problem && !lab.lab.guided { &mut result.problems } else { &mut result.warnings };
        findings.push(text!("solution: labkit differs from a real system here: {gap}"));
    }
}

/// Reports a skeleton that does not load, or that needs no work.
pub(crate) fn check_skeletons(lab: &LabFolder, result: &mut LintResult) {
    for (name, source) in &lab.skeletons {
        let submission = Submission::of_program(lab.name(), name, source.clone());
        let report = grade(lab, &submission, &for_verdicts("skeleton", 1));
        result.runs += 1;
        let error = report
            .steps
            .iter()
            .find_map(|step| step.localized_error.clone().or_else(|| step.error.clone().map(Text::plain)));
        if let Some(error) = error {
            result.problems.push(text!("the skeleton of {name} does not load: {error}"));
        } else if report.points >= report.points_max {
            result.problems.push(text!("the skeleton of {name} gets full marks"));
        }
    }
}

impl OwnSubmission<'_> {
    fn problems(&self, report: &Report) -> Vec<Text> {
        if self.role == Role::Nothing {
            return Vec::new();
        }
        let name = &self.name;
        let seed = report.seed;
        let bugs = report.bugs.iter().map(|bug| Text::plain(bug.as_str()));
        let faults = report.faults.iter().filter_map(|fault| {
            let id = &fault.id;
            let error = fault.error_text()?;
            Some(text!("the fault {id} was not injected: {error}"))
        });
        let problems = bugs.chain(faults).chain(self.unexpected_result(report));
        problems.map(|problem| text!("{name}, seed {seed}: {problem}")).collect()
    }

    fn unexpected_result(&self, report: &Report) -> Option<Text> {
        let Report { points, points_max: most, .. } = *report;
        match self.role {
            Role::Nothing => None,
            Role::Start => (points >= most).then(|| text!("the unmodified submission gets full marks")),
            Role::Right => (!report.passed()).then(|| {
                let failed = failure_summary(report);
                text!("{points}/{most}; failed: {failed}")
            }),
            // A folder of manifests cannot list the checks.
            Role::Wrong if self.submission.expect.is_none() => {
                (points >= most).then(|| text!("this wrong solution gets full marks"))
            }
            Role::Wrong => {
                let expected = self.submission.expect.clone().unwrap_or_default().fails;
                let expected = sorted_list(expected);
                let failed = sorted_list(report.failed());
                (failed != expected).then(|| text!("fails {failed}, but is expected to fail {expected}"))
            }
        }
    }
}

fn sorted_list(mut checks: Vec<String>) -> Text {
    checks.sort();
    if checks.is_empty() { text!("nothing") } else { Text::plain(checks.join(", ")) }
}

/// Reports checks that test nothing: they pass for a submission that does nothing, and even without the setup and the
/// faults. In a repair lab, the setup makes such a check fail. Checks with `always`, `never` or `throughout` may pass,
/// and so may rules, which have no points.
fn passing_on_empty_cluster(lab: &LabFolder, idle: &Report) -> Vec<Text> {
    let empty =
        grade(&lab.without_setup(), &Submission::new(lab.name()), &for_verdicts("nothing", idle.seed));
    let mut problems = Vec::new();
    let reports = empty.checks().zip(idle.checks());
    for (check, ((task, on_empty), (_, when_idle))) in lab.lab.checks().zip(reports) {
        let is_goal = check.points > 0 && matches!(check.timing(), Timing::AtTheEnd | Timing::Eventually(_));
        if is_goal && on_empty.verdict == Verdict::Passed && when_idle.verdict == Verdict::Passed {
            let id = &check.id;
            problems.push(text!(
                "{task}/{id} passes on an empty cluster; list a prerequisite check in `after:`, or make the check stricter"
            ));
        }
    }
    problems
}

/// Reports a lab that gives too many points to a submission that does nothing.
fn too_many_idle_points(idle: &Report) -> Option<Text> {
    let Report { points, points_max, seed, .. } = *idle;
    if points * IDLE_POINTS_DIVISOR <= points_max {
        return None;
    }
    let paying = idle.checks().filter(|(_, check)| check.points > 0);
    let paying: Vec<String> =
        paying.map(|(task, check)| format!("{task}/{} ({})", check.id, check.points)).collect();
    let paying = paying.join(", ");
    Some(text!(
        "seed {seed}: a submission that does nothing gets {points} of {points_max} points from {paying}, which exceeds the limit of 20%. Use `after:` to make these checks depend on a check that requires the student's work"
    ))
}
