//! Tests a lab with its own submissions, on several seeds. `start` must not pass, `solution` and those in `right/` must
//! get full marks, and each wrong submission must fail exactly the checks that it lists. A submission that does nothing
//! may get only a few points, and the README has the same commands in both languages. If all of this holds, `free`
//! lists the values that no check demands, `mutants` and `probes` look for checks that are too lenient or too strict, and
//! `silent_checks` for those that test nothing.

use std::collections::BTreeSet;

use labkit_checks::{Timing, refused_by_form};
use labkit_course::{LabFolder, Submission, UNTRUSTED_FILE, kubeadm};
use labkit_replay::{GradeOptions, GradedRun, Grading, Keep, Observation, for_verdicts, grade};
use labkit_reports::report::{GapReport, Pasted, Report, Verdict};
use labkit_text::{Text, text};
use serde::{Deserialize, Serialize};

use crate::effect::kubectl_name;
use crate::equivalents;
use crate::executor::{self, Executor};
use crate::failures::failure_summary;
use crate::free::{self, FreeValue};
use crate::mutants::{self, Survivor};
use crate::observed::with_observed_solution;
use crate::page_commands::differing_commands;
use crate::probes;
use crate::seeds::{SEED, seeds_for_every_case};
use crate::silent_checks::{self, SilentCheck};
use crate::subject::{Finding, Subject};

/// Maximum number of seeds for grading mutants. The lab's own submissions are graded on all seeds.
const MUTANT_SEEDS_MAX: u64 = 3;

/// A submission that does nothing may get at most one fifth of the points.
const IDLE_POINTS_DIVISOR: u32 = 5;

/// Options for linting.
#[derive(Clone, Copy)]
pub struct LintOptions<'a> {
    /// The lab is graded on seeds 1 to `seeds`.
    pub seeds: u64,
    /// Whether to try mutants and other values, which take most of the time.
    pub mutants: bool,
    pub probes: bool,
    pub executor: Executor<'a>,
    /// Called whenever a job has finished, with a text such as `mutants: 3 of 40`.
    pub progress: &'a (dyn Fn(Text) + Sync),
    /// Without it, each [untrusted](LabFolder::is_untrusted) submission is a problem.
    pub sandbox: Option<SandboxedReplay<'a>>,
}

/// Grades a submission in a sandbox, or returns why it has no report.
pub type SandboxedReplay<'a> = &'a (dyn Fn(&Submission, &GradeOptions) -> Result<Report, Text> + Sync);

/// Result of linting a lab.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub struct LintResult {
    pub lab: String,
    pub seeds: u64,
    /// Number of graded runs.
    pub runs: u64,
    /// Problems found, one sentence each.
    pub problems: Vec<Text>,
    /// Doubts that do not fail the lab, such as settings in its kubeadm file that labkit ignores.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub warnings: Vec<Text>,
    /// Number of mutants of the solution.
    pub mutants: u64,
    /// Maximum number of seeds that a mutant was graded on.
    pub mutant_seeds: u64,
    /// Mutants with full marks on at least one seed: no check detects their mistake there.
    pub survivors: Vec<Survivor>,
    /// Mutants with full marks that the solution lists under `equivalent`.
    pub equivalent: Vec<Survivor>,
    /// Number of edits of the solution's objects that were graded.
    pub edits: u64,
    /// The edits that cost no points. They are facts, and no findings.
    pub free: Vec<FreeValue>,
    /// Number of probes: pauses, shortcuts and variations that were tried.
    pub probes: u64,
    /// Probes that got the wrong points, except for those that the solution lists under `equivalent`.
    pub findings: Vec<Finding>,
    /// Checks that no run has failed, or with a selector that never matched.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub silent_checks: Vec<SilentCheck>,
    /// The mistakes that lint has not tried.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub not_tried: Vec<Text>,
    /// The result of pasting the page's open commands. `labkit_workbench::paste` measures it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub pasted: Option<Pasted>,
}

/// Lints a lab. The result does not depend on the executor.
pub fn lint_with(lab: &LabFolder, options: LintOptions<'_>) -> LintResult {
    let mut result = LintResult { lab: lab.name().to_owned(), seeds: options.seeds, ..LintResult::default() };
    for warning in kubeadm::in_lab::warnings(&lab.lab.cluster) {
        result.warnings.push(warning.map(|warning| format!("cluster.kubeadm: {warning}")));
    }
    if !lab.invalid.is_empty() {
        let problems = lab.invalid.values().flatten();
        result.problems.extend(problems.map(|problem| {
            problem.message.map(|message| format!("{}:{}: {message}", problem.file, problem.line))
        }));
        return result;
    }
    if lab.is_students_copy {
        result.problems.push(text!("there is no solution/. In a new lab, create it with labkit record, or put manifests into it; instead of a student copy, lint the original lab"));
        return result;
    }
    // labkit's own tests cover a built-in lab. A course only needs to know that it can still be solved.
    if lab.is_referred() {
        return LintResult { runs: options.seeds, problems: problems_of_solution(lab, options), ..result };
    }
    result.problems.extend(differing_commands(lab));
    let executor = options.stage(text!("submissions", context = "stage of lint"));
    let OwnRuns { mut failed, solved, refused_answers } =
        grade_own(lab, &executor, options.sandbox, &mut result);
    for RefusedAnswer { check, answer } in refused_answers {
        if lab.solution.equivalent.iter().any(|equivalent| equivalent.mutants.contains(&check)) {
            continue;
        }
        result.warnings.push(text!(
            "{check} accepts the answer `{answer}`, but its form refuses it. Add it to the form's `options` or `aliases`, or list the check under `equivalent` if only earlier submissions have it"
        ));
    }
    check_skeletons(lab, &mut result);
    // Other solutions are only useful if the solution itself is correct.
    if !result.problems.is_empty() {
        return result;
    }
    let observed = (options.mutants || options.probes).then(|| with_observed_solution(lab));
    if let Some(observed) = &observed {
        failed.extend(vary_solution(observed, options, &mut result));
    }
    let lab = observed.as_ref().unwrap_or(lab);
    result.silent_checks = silent_checks::find(lab, failed, &solved, &mut result.runs);
    equivalents::set_aside(lab, options, &mut result);
    result
}

/// Grades only the solution, on all seeds.
fn problems_of_solution(lab: &LabFolder, options: LintOptions<'_>) -> Vec<Text> {
    let solution =
        OwnSubmission { name: "solution".to_owned(), submission: &lab.solution, role: Role::Right };
    let seeds: Vec<u64> = (1..=options.seeds).collect();
    let problems = executor::map(options.executor, &seeds, |seed| {
        solution.problems(&grade(lab, solution.submission, &for_verdicts(&solution.name, *seed)))
    });
    problems.concat()
}

impl<'a> LintOptions<'a> {
    /// An executor that reports its progress under the name of a stage.
    fn stage(self, stage: Text) -> impl Fn(usize, &(dyn Fn(usize) + Sync)) + Sync + 'a {
        let progress = self.progress;
        executor::reporting(self.executor, move |done, count| progress(text!("{stage}: {done} of {count}")))
    }
}

/// Tries other values, mutants and probes. Returns the checks that a run has failed, as `task/check`.
fn vary_solution(lab: &LabFolder, options: LintOptions<'_>, result: &mut LintResult) -> BTreeSet<String> {
    let drawn = lab.with_variants_of(SEED);
    let tasks: Vec<usize> = (0..lab.lab.tasks.len()).collect();
    let subjects = executor::map(options.executor, &tasks, |index| Subject::new(&drawn, *index));
    result.warnings.extend(subjects.iter().flat_map(undeclared_deletions));
    let mut failed = BTreeSet::new();
    if options.mutants {
        let covered = find_free_values(&subjects, options, result);
        result.mutant_seeds = result.seeds.min(MUTANT_SEEDS_MAX);
        let executor = options.stage(text!("mutants", context = "stage of lint"));
        let results = mutants::try_all(lab, &covered, result.mutant_seeds, &executor);
        result.runs += results.runs;
        result.mutants = results.mutants;
        result.survivors = results.survivors;
        result.not_tried.extend(results.not_tried);
        failed.extend(results.failed);
    }
    if options.probes {
        probes::run(&subjects, &options.stage(text!("probes", context = "stage of lint")));
    }
    for subject in subjects {
        let log = subject.log.into_inner();
        result.runs += log.runs;
        result.probes += log.probes;
        result.findings.extend(log.findings);
        failed.extend(log.failed);
    }
    result.findings.sort_by_key(|finding| !finding.probe.starts_with("pause."));
    failed
}

/// Adds the free values of all tasks to `result`. Returns the indexes of the tasks whose values were tried.
fn find_free_values(
    subjects: &[Subject<'_>],
    options: LintOptions<'_>,
    result: &mut LintResult,
) -> BTreeSet<usize> {
    let mut covered = BTreeSet::new();
    for subject in subjects {
        let executor = options.stage(text!("values of {task}", task = &subject.task.id));
        let exploration = free::explore(subject, &executor);
        result.edits += exploration.edits;
        result.free.extend(exploration.free);
        result.not_tried.extend(exploration.not_tried);
        if exploration.is_covered {
            covered.insert(subject.index);
        }
    }
    covered
}

/// Reports the deletions of a solution that a live lab would take for mistakes.
pub(crate) fn undeclared_deletions(subject: &Subject<'_>) -> Vec<Text> {
    let task = subject.task;
    let deletions = subject.effect.changes.iter().filter(|change| change.is_deletion() || change.is_replaced);
    let needed = deletions.filter(|change| task.misses(&change.before, &task.checks));
    let warning = |object: String| {
        text!(
            "the solution of the task {task} deletes {object}, but a student who does so is advised to undo it. List the object under `deletes`",
            task = &task.id
        )
    };
    needed.map(|change| warning(kubectl_name(&change.before))).collect()
}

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
#[derive(Default)]
struct OwnRuns {
    /// The checks that a submission has failed, as `task/check`.
    failed: BTreeSet<String>,
    /// The run of the solution with [`SEED`].
    solved: Observation,
    refused_answers: BTreeSet<RefusedAnswer>,
}

/// An answer that a check accepts, but that the form of its question refuses.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct RefusedAnswer {
    /// `task/check`
    check: String,
    answer: String,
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
#[derive(Default)]
struct RunSummary {
    problems: Vec<Text>,
    /// As `task/check`.
    failed: Vec<String>,
    /// Empty except for the solution.
    gaps: Vec<GapReport>,
    /// Empty except for the solution.
    refused_answers: Vec<RefusedAnswer>,
    /// Only for the solution with [`SEED`].
    observation: Option<Observation>,
    /// The verdicts, if the submission does nothing.
    idle: Option<Report>,
}

impl Job<'_> {
    fn run(&self, lab: &LabFolder, sandbox: Option<SandboxedReplay<'_>>) -> RunSummary {
        let OwnSubmission { name, submission, .. } = self.own;
        let options = for_verdicts(name, self.seed);
        let mut summary = RunSummary::default();
        let report = if lab.is_untrusted(submission) {
            match grade_untrusted(sandbox, name, submission, &options) {
                Ok(report) => report,
                Err(problem) => return RunSummary { problems: vec![problem], ..summary },
            }
        } else if self.is_solution && self.seed == SEED {
            let GradedRun { report, observation, .. } =
                Grading::of(lab, submission, &options).run(Keep::Observation);
            summary.observation = Some(observation);
            report
        } else {
            grade(lab, submission, &options)
        };
        summary.problems = self.own.problems(&report);
        summary.failed = report.failed();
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

/// Grades the lab's own submissions, and one that does nothing, on all seeds.
fn grade_own(
    lab: &LabFolder,
    executor: Executor<'_>,
    sandbox: Option<SandboxedReplay<'_>>,
    result: &mut LintResult,
) -> OwnRuns {
    let nothing = Submission::new(lab.name());
    let submissions = own_submissions(lab, &nothing);
    let jobs = jobs(lab, &submissions, result.seeds);
    let summaries = executor::map(executor, &jobs, |job| job.run(lab, sandbox));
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

    let mut runs = OwnRuns::default();
    for summary in summaries {
        runs.failed.extend(summary.failed);
        runs.refused_answers.extend(summary.refused_answers);
        if let Some(observation) = summary.observation {
            runs.solved = observation;
        }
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
/// A solution that meets a gap may not work on a real cluster. That is only a warning for an image or a repository,
/// which the author knows better than labkit, and for a stand-in that the lab allows.
fn report_gaps(lab: &LabFolder, gaps: &[GapReport], result: &mut LintResult) {
    for GapReport { text: gap, is_offline, is_stand_in, .. } in gaps {
        let is_declared = *is_stand_in && lab.lab.allows_stand_ins();
        let is_problem = !is_offline && !is_declared;
        let findings = if is_problem { &mut result.problems } else { &mut result.warnings };
        findings.push(text!("solution: labkit differs from a real system here: {gap}"));
    }
}

/// Reports a skeleton that does not load, or that needs no work.
fn check_skeletons(lab: &LabFolder, result: &mut LintResult) {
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
