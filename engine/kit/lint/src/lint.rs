//! Tests a lab with its own submissions, on several seeds. `start` must not pass, `solution` and those in `right/` must
//! get full marks, and each wrong submission must fail exactly the checks that it lists. A submission that does nothing
//! may get only a few points, and the README has the same commands in both languages. If all of this holds, `mutants`
//! and `probes` look for checks that are too lenient or too strict, and `silent_checks` for those that test nothing.

use std::collections::{BTreeMap, BTreeSet};

use labkit_checks::Timing;
use labkit_course::page::{Block, Page, by_task};
use labkit_course::{ApiVersion, LabFolder, Submission, kubeadm};
use labkit_live::session::task_needs;
use labkit_replay::{GradedRun, Grading, Keep, Observation, for_verdicts, grade};
use labkit_reports::report::{GapReport, Pasted, Report, Verdict};
use labkit_text::{Text, text};
use parking_lot::Mutex;
use serde::Serialize;

use crate::effect::title_of;
use crate::executor::{self, Executor};
use crate::failures::failure_summary;
use crate::mutants::{self, Survivor};
use crate::observed::with_observed_solution;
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
    /// Whether to try mutants, which take most of the time.
    pub mutants: bool,
    pub probes: bool,
    pub executor: Executor<'a>,
    /// Called whenever a job has finished, with a text such as `mutants: 3 of 40`.
    pub progress: &'a (dyn Fn(Text) + Sync),
}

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
    /// Maximum number of seeds that a mutant was graded on.
    pub mutant_seeds: u64,
    /// Mutants with full marks on at least one seed: no check detects their mistake there.
    pub survivors: Vec<Survivor>,
    /// Mutants with full marks that the solution lists under `equivalent`.
    pub equivalent: Vec<Survivor>,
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
        let own = Own { name: "solution".to_owned(), submission: &lab.solution, role: Role::Right };
        let seeds = Vec::from_iter(1..=options.seeds);
        let problems = executor::map(options.executor, &seeds, |seed| {
            own.problems(&grade(lab, own.submission, &for_verdicts(&own.name, *seed)))
        });
        return LintResult { runs: options.seeds, problems: problems.concat(), ..result };
    }
    result.problems.extend(differing_commands(lab));
    let stage = |stage: Text| {
        let progress = options.progress;
        executor::reporting(options.executor, move |done, count| {
            progress(text!("{stage}: {done} of {count}"))
        })
    };
    let OwnRuns { mut failed, solved } =
        grade_own(lab, &stage(text!("submissions", context = "stage of lint")), &mut result);
    check_skeletons(lab, &mut result);
    // Mutants and probes are only useful if the solution itself is correct.
    if !result.problems.is_empty() {
        return result;
    }
    let observed = (options.mutants || options.probes).then(|| with_observed_solution(lab));
    let lab = observed.as_ref().unwrap_or(lab);
    let drawn = lab.with_variants_of(SEED);
    let probed_tasks = if options.mutants || options.probes { lab.lab.tasks.len() } else { 0 };
    let subjects = executor::map(options.executor, &Vec::from_iter(0..probed_tasks), |index| {
        Subject::new(&drawn, *index)
    });
    result.warnings.extend(subjects.iter().flat_map(unannounced_deletions));
    if options.mutants {
        result.mutant_seeds = result.seeds.min(MUTANT_SEEDS_MAX);
        let executor = stage(text!("mutants", context = "stage of lint"));
        let mutated = mutants::try_all(lab, &subjects, result.mutant_seeds, &executor);
        result.runs += mutated.runs;
        result.mutants = mutated.mutants;
        result.survivors = mutated.survivors;
        result.not_tried = mutated.not_tried;
        failed.extend(mutated.failed);
    }
    if options.probes {
        probes::run(&subjects, &stage(text!("probes", context = "stage of lint")));
    }
    for subject in subjects {
        let probed = subject.probed.into_inner();
        result.runs += probed.runs;
        result.probes += probed.probes;
        result.findings.extend(probed.findings);
        failed.extend(probed.failed);
    }
    result.findings.sort_by_key(|finding| !finding.probe.starts_with("pause."));
    result.silent_checks = silent_checks::find(lab, failed, &solved, &mut result.runs);
    set_aside_declared(lab, options, &mut result);
    result
}

/// Reports the deletions of a solution that a live lab would take for mistakes.
fn unannounced_deletions(subject: &Subject<'_>) -> Vec<Text> {
    let deletions = subject.effect.changes.iter().filter(|change| change.is_deletion());
    let needed = deletions.filter(|change| task_needs(subject.lab, subject.index, &change.before));
    let task = &subject.task.id;
    let warning = |object: String| {
        text!(
            "the solution of the task {task} deletes {object}, but a student who does so is advised to undo it. Ask for the deletion in the text or in a hint, or check it with `gone`"
        )
    };
    needed.map(|change| warning(title_of(&change.before))).collect()
}

/// Takes out what the solution lists under `equivalent`, and reports the names there that have no finding.
fn set_aside_declared(lab: &LabFolder, options: LintOptions<'_>, result: &mut LintResult) {
    for equivalent in &lab.solution.equivalent {
        for name in &equivalent.mutants {
            let survivors =
                Vec::from_iter(result.survivors.extract_if(.., |survivor| survivor.mutant == *name));
            let findings = result.findings.extract_if(.., |finding| finding.probe == *name).count();
            let silent = result.silent_checks.extract_if(.., |silent| silent.check == *name).count();
            let is_check = name.split_once('/').is_some_and(|(task, _)| lab.lab.task(task).is_some());
            // Earlier releases also reported a decoy that earns partial credit.
            let is_known = survivors.len() + findings + silent > 0 || is_check || name.starts_with("decoy.");
            if options.probes && !is_known && !mutants::may_be_named(lab, name, options.mutants) {
                result.problems.push(text!(
                    "solution: `equivalent` names {name}, but lint has no finding for a mutant or probe with that name"
                ));
            }
            let because = Some(equivalent.because.clone());
            result.equivalent.extend(
                survivors.into_iter().map(|survivor| Survivor { because: because.clone(), ..survivor }),
            );
        }
    }
}

/// One of the lab's own submissions, and the result that it must get.
struct Own<'a> {
    name: String,
    submission: &'a Submission,
    role: Role,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Role {
    Nothing,
    Start,
    Right,
    Wrong,
}

struct OwnRuns {
    /// The checks that a submission has failed, as `task/check`.
    failed: BTreeSet<String>,
    /// The run of the solution with [`SEED`].
    solved: Observation,
}

/// Grades the lab's own submissions, and one that does nothing, on all seeds.
fn grade_own(lab: &LabFolder, executor: Executor<'_>, result: &mut LintResult) -> OwnRuns {
    let nothing = Submission::new(lab.name());
    let start_is_idle = lab.start.steps.is_empty() && lab.start.answers.is_empty();
    // The first one does nothing.
    let mut all = Vec::new();
    all.extend((!start_is_idle).then(|| Own {
        name: "nothing".to_owned(),
        submission: &nothing,
        role: Role::Nothing,
    }));
    all.push(Own { name: "start".to_owned(), submission: &lab.start, role: Role::Start });
    all.push(Own { name: "solution".to_owned(), submission: &lab.solution, role: Role::Right });
    for (folder, submissions, role) in
        [("right", &lab.right, Role::Right), ("wrong", &lab.wrong, Role::Wrong)]
    {
        all.extend(submissions.iter().map(|(name, submission)| Own {
            name: format!("{folder}/{name}"),
            submission,
            role,
        }));
    }
    let mut jobs: Vec<(u64, usize)> =
        (1..=result.seeds).flat_map(|seed| (0..all.len()).map(move |index| (seed, index))).collect();
    let solution = all.iter().position(|own| own.role == Role::Right).expect("it was just added");
    jobs.extend(seeds_for_every_case(lab).range(result.seeds + 1..).map(|seed| (*seed, solution)));
    let runs = Mutex::new(OwnRuns { failed: BTreeSet::new(), solved: Observation::default() });
    let graded = executor::map(executor, &jobs, |&(seed, index)| {
        let Own { name, submission, .. } = &all[index];
        let report = if (seed, index) == (SEED, solution) {
            let GradedRun { report, observation, .. } =
                Grading::of(lab, submission, &for_verdicts(name, seed)).run(Keep::Observation);
            runs.lock().solved = observation;
            report
        } else {
            grade(lab, submission, &for_verdicts(name, seed))
        };
        runs.lock().failed.extend(report.failed());
        let problems = all[index].problems(&report);
        // Only the verdicts are kept: a timeline for each of thousands of seeds would fill the memory.
        let Report { seed, points, points_max, tasks, gaps, .. } = report;
        let gaps = if index == solution { gaps } else { Vec::new() };
        (
            problems,
            gaps,
            (index == 0).then(|| Report { seed, points, points_max, tasks, ..Report::default() }),
        )
    });
    let (problems, gaps, idle): (Vec<_>, Vec<Vec<GapReport>>, Vec<_>) = graded.into_iter().collect();
    // A gap can name a pod, which has another name with each seed.
    report_gaps(lab, gaps.into_iter().find(|gaps| !gaps.is_empty()).unwrap_or_default(), result);
    let idle = idle.into_iter().flatten().rev().max_by_key(|report| report.points);
    result.runs += jobs.len() as u64 + u64::from(idle.is_some());
    result.problems.extend(idle.iter().flat_map(|idle| passing_on_empty_cluster(lab, idle)));
    result.problems.extend(problems.into_iter().flatten());
    result.problems.extend(idle.as_ref().and_then(too_many_idle_points));
    runs.into_inner()
}

/// A solution that meets a gap may not work on a real cluster. That is only a warning for a lab in the first format, and
/// for an image or a repository, which the author knows better than labkit, and for a stand-in that the lab allows.
fn report_gaps(lab: &LabFolder, gaps: Vec<GapReport>, result: &mut LintResult) {
    for GapReport { text: gap, is_offline, is_stand_in, .. } in gaps {
        let is_declared = is_stand_in && lab.lab.allows_stand_ins();
        let is_problem = lab.lab.api_version == ApiVersion::V1 && !is_offline && !is_declared;
        let findings = if is_problem { &mut result.problems } else { &mut result.warnings };
        findings.push(text!("solution: labkit differs from a real system here: {gap}"));
    }
}

/// Reports a skeleton that does not load, or that needs no work.
fn check_skeletons(lab: &LabFolder, result: &mut LintResult) {
    for (name, source) in &lab.skeletons {
        let report = grade(
            lab,
            &Submission::of_program(lab.name(), name, source.clone()),
            &for_verdicts("skeleton", 1),
        );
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

impl Own<'_> {
    fn problems(&self, report: &Report) -> Vec<Text> {
        let (name, seed) = (&self.name, report.seed);
        let bugs = report.bugs.iter().map(|bug| Text::plain(bug.as_str()));
        let faults = report.faults.iter().filter_map(|fault| {
            let (id, error) = (&fault.id, fault.error_text()?);
            Some(text!("the fault {id} was not injected: {error}"))
        });
        let problems =
            bugs.chain(faults).chain(self.unexpected_result(report)).filter(|_| self.role != Role::Nothing);
        problems.map(|problem| text!("{name}, seed {seed}: {problem}")).collect()
    }

    fn unexpected_result(&self, report: &Report) -> Option<Text> {
        let (points, most) = (report.points, report.points_max);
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
                let [failed, expected] = [report.failed(), expected].map(|mut checks| {
                    checks.sort();
                    if checks.is_empty() { text!("nothing") } else { Text::plain(checks.join(", ")) }
                });
                (failed != expected).then(|| text!("fails {failed}, but is expected to fail {expected}"))
            }
        }
    }
}

/// Reports checks that test nothing: they pass for a submission that does nothing, and even without the setup and the
/// faults. In a repair lab, the setup makes such a check fail. Checks with `always`, `never` or `throughout` may pass,
/// and so may rules, which have no points.
fn passing_on_empty_cluster(lab: &LabFolder, idle: &Report) -> Vec<Text> {
    let empty =
        grade(&lab.without_setup(), &Submission::new(lab.name()), &for_verdicts("nothing", idle.seed));
    let checks = lab.lab.checks().zip(empty.checks().zip(idle.checks()));
    let passed = checks.filter(|(check, ((_, empty), (_, idle)))| {
        check.points > 0
            && matches!(check.timing(), Timing::AtTheEnd | Timing::Eventually(_))
            && [empty.verdict, idle.verdict] == [Verdict::Passed; 2]
    });
    passed
        .map(|(check, ((task, _), _))| {
            let id = &check.id;
            text!("{task}/{id} passes on an empty cluster; list a prerequisite check in `after:`, or make the check stricter")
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
        "seed {seed}: a submission that does nothing gets {points} of {points_max} points from {paying}, which exceeds the limit of 20%. Use `after:` to make these checks depend on a check that requires the student's work"
    ))
}

/// Returns the commands of each task, without comments and diagrams. Those before the first task have an empty id.
fn commands_by_task(readme: &str) -> BTreeMap<String, Vec<String>> {
    let mut commands: BTreeMap<String, Vec<String>> = BTreeMap::new();
    for (task, blocks) in by_task(&Page::parse(readme).blocks) {
        let code =
            blocks.iter().filter_map(Block::fenced_code).filter(|(language, _)| *language != "mermaid");
        let lines = code.flat_map(|(_, code)| code.lines()).filter_map(|line| line.trim().split(" #").next());
        let lines = lines.filter(|line| !line.is_empty() && !line.starts_with('#'));
        commands
            .entry(task.unwrap_or_default().to_owned())
            .or_default()
            .extend(lines.map(|line| line.trim_end().to_owned()));
    }
    commands
}

/// Compares the commands of each translation with those of the first README.
fn differing_commands(lab: &LabFolder) -> Vec<Text> {
    let pages =
        lab.readme.iter().map(|(language, page)| (language.markdown_file("README"), commands_by_task(page)));
    let pages = Vec::from_iter(pages);
    pages.iter().skip(1).flat_map(|other| missing_commands(&pages[0], other)).collect()
}

/// The name of a README, and its commands by task.
type Commands = (String, BTreeMap<String, Vec<String>>);

/// Reports commands that only one of two READMEs has.
fn missing_commands((first_file, first): &Commands, (other_file, other): &Commands) -> Vec<Text> {
    let names: BTreeSet<&String> = first.keys().chain(other.keys()).collect();
    let mut problems = Vec::new();
    for name in names {
        let place = match name.as_str() {
            "" => text!("before the first task"),
            name => text!("in task {name}"),
        };
        let lines = |of: &BTreeMap<String, Vec<String>>| of.get(name).cloned().unwrap_or_default();
        let (first, other) = (lines(first), lines(other));
        let missing = |of: &[String], other: &[String]| of.iter().find(|line| !other.contains(line)).cloned();
        for (file, line) in [(other_file, missing(&first, &other)), (first_file, missing(&other, &first))] {
            problems.extend(line.map(|line| {
                text!("{file} is missing a command that appears {place} in the other README: {line}")
            }));
        }
    }
    problems
}
