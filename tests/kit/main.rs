//! Tests of the lab kit as a whole: they load labs, grade submissions, and work in live labs.

mod access;
mod application;
mod bad_input;
mod built_in;
mod containers;
mod copies;
mod course;
mod deeds;
mod drills;
mod earlier_formats;
mod exact_replay;
mod files_and_scripts;
mod findings;
mod free_names;
mod goals;
mod going_back;
mod hidden_checks;
mod identities;
mod keys;
mod kubectl;
mod lint;
mod lint_manifests;
mod live;
mod nodes;
mod one_judge;
mod parts;
mod pauses;
mod picture;
mod program_edits;
mod programs;
mod raft;
mod released;
mod replay;
mod rest;
mod scenarios;
mod some;
mod store;
mod task_setup;
mod templates;
mod timing;
mod trials;
mod variants;
mod verbs;

use labkit_test_translations as _;

use std::path::{Path, PathBuf};

use labkit_cluster::Cluster;
use labkit_course::{Examples, Files, LabFolder, MemoryFiles, Submission, load_course, load_lab};
use labkit_lint::{LintOptions, LintResult, lint_with};
use labkit_live::session::Session;
use labkit_notation::diagnostic::render_plain;
use labkit_replay::{GradeOptions, grade};
use labkit_reports::report::Report;
use labkit_sim::Pace;
use labkit_text::Language;

struct Folder(PathBuf);

impl Files for Folder {
    fn read(&self, path: &str) -> std::io::Result<Vec<u8>> {
        std::fs::read(self.0.join(path))
    }

    fn list(&self, folder: &str) -> Vec<String> {
        let entries = std::fs::read_dir(self.0.join(folder)).into_iter().flatten().flatten();
        let mut names: Vec<String> =
            entries.map(|entry| entry.file_name().to_string_lossy().into_owned()).collect();
        names.sort();
        names
    }
}

/// The files of the course.
fn course_files() -> Folder {
    Folder(Path::new(env!("CARGO_MANIFEST_DIR")).join("../../labs"))
}

/// Loads a lab of the course.
fn lab(path: &str) -> LabFolder {
    load_lab(&course_files(), path)
        .and_then(LabFolder::with_valid_submissions)
        .unwrap_or_else(|problems| panic!("\n{}", render_plain(&problems, Language::En)))
}

/// Loads a lab of the course without its last task, `your-turn`.
fn guided_lab(path: &str) -> LabFolder {
    let mut lab = lab(path).with_variants_of(1);
    let last = lab.lab.tasks.pop().map(|task| task.id);
    lab.solution.steps.retain(|step| step.task != last);
    lab
}

/// Loads all labs of the course.
fn labs() -> Vec<LabFolder> {
    let course = load_course(&course_files(), Examples::Load)
        .unwrap_or_else(|problems| panic!("\n{}", render_plain(&problems, Language::En)));
    course.labs.into_values().collect()
}

/// Creates a lab from its cluster, setup, tasks and solution, all in YAML.
fn lab_from_yaml(cluster: &str, setup: &str, tasks: &str, steps: &str) -> LabFolder {
    let head = "apiVersion: labkit.dev/v1\n";
    let lab = format!(
        "{head}kind: Lab\nmetadata: {{name: made}}\ntitle: {{en: Made, ko: 만든 실습}}\nminutes: 1\n\
         cluster: {cluster}\nsetup:{setup}\ntasks:{tasks}\n"
    );
    let submission = |steps: &str| format!("{head}kind: Submission\nlab: made\nsteps:{steps}\n");
    let prose: String = lab
        .lines()
        .filter_map(|line| line.strip_prefix("  - id: "))
        .map(|id| format!("{{{{task {id}}}}}\n"))
        .collect();
    let files = [
        ("lab.yaml", lab),
        ("README.md", prose.clone()),
        ("README.ko.md", prose),
        ("start/submission.yaml", submission(" []")),
        ("solution/submission.yaml", submission(steps)),
    ];
    let files = MemoryFiles(files.map(|(path, text)| (path.to_owned(), text.into_bytes())).into());
    load_lab(&files, "")
        .and_then(LabFolder::with_valid_submissions)
        .unwrap_or_else(|problems| panic!("\n{}", render_plain(&problems, Language::En)))
}

/// Returns the YAML of one task with these checks. Each is worth a point.
fn task(checks: &[&str]) -> String {
    let check = |(index, check)| format!("\n      - {{id: c{index}, title: {{en: C}}, points: 1, {check}}}");
    format!("\n  - id: one\n    checks:{}", checks.iter().enumerate().map(check).collect::<String>())
}

/// Creates a lab and grades its solution.
fn grade_solution(cluster: &str, setup: &str, tasks: &str, steps: &str) -> Report {
    let lab = lab_from_yaml(cluster, setup, tasks, steps);
    let report =
        grade(&lab, &lab.solution, &GradeOptions { seed: 1, trusted: true, ..GradeOptions::default() });
    assert_eq!(report.bugs, Vec::<String>::new());
    report
}

/// Grades a student's submission.
fn graded(lab: &LabFolder, submission: &Submission, seed: u64) -> Report {
    grade(lab, submission, &GradeOptions { seed, ..GradeOptions::default() })
}

/// Lints a lab on the current thread, on seeds 1 to `seeds`.
fn lint_lab(lab: &LabFolder, seeds: u64) -> LintResult {
    lint_with(
        lab,
        LintOptions { seeds, mutants: true, probes: true, forks: 1, progress: &|_| {}, sandbox: None },
    )
}

/// Like [`lint_lab`], but with the lab's own submissions only.
fn lint_without_mutants(lab: &LabFolder, seeds: u64) -> LintResult {
    lint_with(
        lab,
        LintOptions { seeds, mutants: false, probes: false, forks: 1, progress: &|_| {}, sandbox: None },
    )
}

/// Returns the error or the output of each step.
fn printed(report: &Report) -> Vec<&str> {
    report.steps.iter().map(|step| step.error.as_deref().unwrap_or(step.output.as_str())).collect()
}

/// Starts a live lab and works in it.
fn in_session<T>(lab: &LabFolder, pace: Pace, seed: u64, work: impl AsyncFnOnce(&Session) -> T) -> T {
    labkit_sim::run(pace, seed, |world| async move {
        let cluster = Cluster::boot(&world, &lab.lab.cluster).await.unwrap();
        work(&Session::start(lab.clone(), cluster, seed).await).await
    })
}
