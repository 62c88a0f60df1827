//! Tests a lab with its own submissions, on several seeds. `start` must not pass, `solution` and those in `right/` must
//! get full marks, and each wrong submission must fail exactly the checks that it lists. A submission that does nothing
//! may get only a few points, and the README has the same commands in both languages. If all of this holds, `free`
//! lists the values that no check demands, `mutants` and `probes` look for checks that are too lenient or too strict, and
//! `silent_checks` for those that test nothing.

use std::collections::BTreeSet;

use labkit_course::page::Page;
use labkit_course::{LabFolder, Submission, kubeadm};
use labkit_replay::{Forks, GradeOptions, Keep, SharedStart};
use labkit_reports::report::{Pasted, Report};
use labkit_text::{Text, text};
use serde::{Deserialize, Serialize};

use crate::effect::kubectl_name;
use crate::equivalents;
use crate::free::{self, Exploration, FreeValue};
use crate::mutants::{self, Survivor};
use crate::observed::with_observed_solution;
use crate::own_runs::{OwnRuns, RefusedAnswer, check_skeletons, grade_own, problems_of_solution};
use crate::page_commands::differing_commands;
use crate::probes;
use crate::seeds::SEED;
use crate::silent_checks::{self, SilentCheck};
use crate::subject::{Finding, ProbeLog, Subject};

/// Maximum number of seeds for grading mutants. The lab's own submissions are graded on all seeds.
const MUTANT_SEEDS_MAX: u64 = 3;

/// Options for linting.
#[derive(Clone, Copy)]
pub struct LintOptions<'a> {
    /// The lab is graded on seeds 1 to `seeds`.
    pub seeds: u64,
    /// Whether to try mutants and other values, which take most of the time.
    pub mutants: bool,
    pub probes: bool,
    /// The number of runs at a time.
    pub forks: usize,
    /// Called whenever a job has finished, with a text such as `mutants: 3 of 40`.
    pub progress: &'a dyn Fn(Text),
    /// Without it, each [untrusted](LabFolder::is_untrusted) submission is a problem.
    pub sandbox: Option<SandboxedReplay<'a>>,
}

/// Grades a submission in a sandbox, or returns why it has no report.
pub type SandboxedReplay<'a> = &'a dyn Fn(&Submission, &GradeOptions) -> Result<Report, Text>;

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

/// Lints a lab. The result does not depend on the forks.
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
    result.problems.extend(invalid_quizzes(lab));
    let stage = text!("submissions", context = "stage of lint");
    let OwnRuns { mut failed, solved, refused_answers } =
        options.stage(stage, |forks| grade_own(lab, forks, options.sandbox, &mut result));
    for RefusedAnswer { check, answer } in refused_answers {
        if lab.solution.equivalent.iter().any(|equivalent| equivalent.mutants.contains(&check)) {
            continue;
        }
        result.warnings.push(text!(
            "{check} accepts the answer `{answer}`, but its form refuses it. Add it to the form's `options` or `aliases`, or list the check under `equivalent` if only earlier submissions have it"
        ));
    }
    check_skeletons(lab, &mut result);
    // Other solutions are only useful if the solution itself is correct, and if students have to find one.
    if !result.problems.is_empty() || lab.lab.guided {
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

/// Reports the quizzes that the book would refuse.
fn invalid_quizzes(lab: &LabFolder) -> Vec<Text> {
    let mut problems = Vec::new();
    for language in lab.readme.keys() {
        let page = lab.readme_with_gaps(*language).unwrap_or_default();
        let file = language.markdown_file("README");
        for (offset, message) in Page::parse(&page).all_quizzes().into_iter().filter_map(Result::err) {
            let line = page[..offset].lines().count() + 1;
            problems.push(text!("{file}:{line}: {message}"));
        }
    }
    problems
}

impl LintOptions<'_> {
    /// Calls `work` with forks that report their progress under the name of a stage.
    fn stage<T>(self, stage: Text, work: impl FnOnce(Forks<'_>) -> T) -> T {
        let progress = |done: usize, count: usize| (self.progress)(text!("{stage}: {done} of {count}"));
        work(Forks { count: self.forks, progress: &progress })
    }
}

/// Tries other values, mutants and probes. Returns the checks that a run has failed, as `task/check`.
fn vary_solution(lab: &LabFolder, options: LintOptions<'_>, result: &mut LintResult) -> BTreeSet<String> {
    let drawn = lab.with_variants_of(SEED);
    let start = SharedStart::new(Keep::Observation);
    let indexes: Vec<usize> = (0..lab.lab.tasks.len()).collect();
    let tasks = Forks { count: options.forks, ..Forks::ONE }.map_prepared(
        &indexes,
        |index| Subject::prepare(&drawn, *index, &start),
        |index| vary_task(Subject::new(&drawn, *index, &start), options),
    );
    let mut failed = BTreeSet::new();
    // The tasks whose values were tried.
    let mut covered = BTreeSet::new();
    for (index, VariedTask { warnings, exploration, log }) in tasks.into_iter().enumerate() {
        result.warnings.extend(warnings);
        result.edits += exploration.edits;
        result.free.extend(exploration.free);
        result.not_tried.extend(exploration.not_tried);
        if exploration.is_covered {
            covered.insert(index);
        }
        result.runs += log.runs;
        result.probes += log.probes;
        result.findings.extend(log.findings);
        failed.extend(log.failed);
    }
    result.findings.sort_by_key(|finding| !finding.probe.starts_with("pause."));
    if options.mutants {
        let seeds = result.seeds.min(MUTANT_SEEDS_MAX);
        let stage = text!("mutants", context = "stage of lint");
        let results = options.stage(stage, |forks| mutants::try_all(lab, &covered, seeds, forks));
        result.mutant_seeds = seeds;
        result.runs += results.runs;
        result.mutants = results.mutants;
        result.survivors = results.survivors;
        result.not_tried.extend(results.not_tried);
        failed.extend(results.failed);
    }
    failed
}

/// What other values and the probes have shown about a task.
#[derive(Serialize, Deserialize)]
struct VariedTask {
    warnings: Vec<Text>,
    exploration: Exploration,
    log: ProbeLog,
}

fn vary_task(subject: Subject<'_>, options: LintOptions<'_>) -> VariedTask {
    let task = &subject.task.id;
    let mut exploration = Exploration::default();
    if options.mutants {
        exploration = options.stage(text!("values of {task}"), |forks| free::explore(&subject, forks));
    }
    if options.probes {
        options.stage(text!("probes of {task}"), |forks| probes::run(&subject, forks));
    }
    VariedTask { warnings: undeclared_deletions(&subject), exploration, log: subject.log.into_inner() }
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
