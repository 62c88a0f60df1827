//! Tests the forks, and the runs that share their start in them. These tests run on the main thread.

use std::cell::Cell;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::{process, thread};

use labkit_course::{LabFolder, Submission};
use labkit_lint::{LintOptions, lint_with};
use labkit_replay::{Forks, GradedRun, Grading, Keep, SharedStart, trusted};
use labkit_steps::Step;
use labkit_test_host::seeds;
use nix::sys::signal::{Signal, raise};
use serde_json::json;

use crate::cases::{Cases, Kind};
use crate::files::lab;

const TWO: Forks<'static> = Forks { count: 2, ..Forks::ONE };

pub fn add_to(cases: &mut Cases) {
    cases.quick("forks::a_job_changes_only_its_own_copy", a_job_changes_only_its_own_copy);
    cases.quick("forks::the_job_of_a_dead_fork_is_done_again", the_job_of_a_dead_fork_is_done_again);
    cases.quick("forks::a_process_with_two_threads_has_none", a_process_with_two_threads_has_none);
    cases.quick("forks::a_shared_start_gives_the_same_report", a_shared_start_gives_the_same_report);
    cases.quick("forks::any_earlier_difference_ends_the_sharing", any_earlier_difference_ends_the_sharing);
    cases.thorough("forks::lint_has_the_same_result".to_owned(), Kind::Other, &[], || {
        check_lint(&lab("session-0/run-a-pod"), true)
    });
}

fn a_job_changes_only_its_own_copy() {
    let sum = Cell::new(0);
    let prepare = |_: &usize| sum.set(sum.get() + 100);
    // The first result is larger than the buffer of a pipe.
    let work = |job: &usize| (sum.replace(*job), "x".repeat(*job));
    let results = TWO.map_prepared(&[1 << 20, 1, 2], prepare, work);
    let seen: Vec<_> = results.iter().map(|(sum, text)| (*sum, text.len())).collect();
    assert_eq!(seen, [(100, 1 << 20), (200, 1), (300, 2)]);
    assert_eq!(sum.get(), 300);
}

fn the_job_of_a_dead_fork_is_done_again() {
    let original = process::id();
    let work = |job: &u32| {
        match job {
            1 if process::id() != original => raise(Signal::SIGKILL).unwrap(),
            2 if process::id() != original => panic!("only in a fork"),
            _ => {}
        }
        (*job, process::id() == original)
    };
    assert_eq!(TWO.map(&[1, 2, 3], work), [(1, true), (2, true), (3, false)]);
}

fn a_process_with_two_threads_has_none() {
    let ids = thread::scope(|scope| scope.spawn(|| Forks::ONE.map(&[()], |()| process::id())).join());
    assert_eq!(ids.unwrap(), [process::id()]);
}

fn a_shared_start_gives_the_same_report() {
    let lab = lab("session-0/keep-it-running");
    let options = trusted("test", 2);
    let solution = Grading::of(&lab, &lab.solution, &options);
    let start = SharedStart::new(Keep::Report);
    start.advance(solution, 2);
    let report_and_first_step = |submission: &Submission, run: &dyn Fn(Grading<'_>) -> GradedRun| {
        let first_step = AtomicUsize::new(usize::MAX);
        let progress = |done, _| _ = first_step.fetch_min(done, Ordering::Relaxed);
        let report = run(Grading { submission, progress: &progress, ..solution }).report;
        (report.to_json(), first_step.into_inner())
    };
    let mut without_scaling = lab.solution.clone();
    without_scaling.steps[3] = step(json!({"task": "change", "wait": "1s"}));
    let mut with_two_replicas = lab.solution.clone();
    with_two_replicas.steps[0] =
        step(json!({"task": "create", "kubectl": "create deployment web --image=nginx:1.27 --replicas=2"}));

    // The start has three steps and two tasks.
    for (submission, first_step) in [(&lab.solution, 6), (&without_scaling, 6), (&with_two_replicas, 1)] {
        let (alone, _) = report_and_first_step(submission, &|grading| grading.run(Keep::Report));
        let shared =
            Forks::ONE.map(&[()], |()| report_and_first_step(submission, &|grading| start.finish(grading)));
        assert_eq!(shared, [(alone, first_step)]);
    }
}

fn any_earlier_difference_ends_the_sharing() {
    // A lab with variants would be filled in from its file again, without the changes.
    let original = lab("session-0/keep-it-running").with_variants_of(1);
    let options = trusted("test", 1);
    let check = |expected: Option<usize>, change: fn(&mut LabFolder)| {
        let mut changed = original.clone();
        change(&mut changed);
        let grading = |lab| Grading::of(lab, &lab.solution, &options);
        assert_eq!(grading(&changed).last_common_start(grading(&original)), expected);
    };
    check(Some(3), |_| {});
    check(Some(3), |lab| drop(lab.solution.steps.pop()));
    check(Some(1), |lab| drop(lab.solution.steps.remove(2)));
    check(Some(1), |lab| lab.lab.tasks[1].checks[0].points += 1);
    check(Some(0), |lab| lab.lab.tasks[1].setup.push(step(json!({"wait": "1s"}))));
    check(None, |lab| lab.lab.setup.push(step(json!({"wait": "1s"}))));
    check(None, |lab| lab.lab.cluster.sleep = Some(false));
    // A step with a time changes the timing of the whole run.
    check(None, |lab| lab.solution.steps.push(step(json!({"at": "1m", "wait": "1s"}))));
    let other_seed = trusted("test", 2);
    let grading = |options| Grading::of(&original, &original.solution, options);
    assert_eq!(grading(&other_seed).last_common_start(grading(&options)), None);
}

fn step(value: serde_json::Value) -> Step {
    serde_json::from_value(value).unwrap()
}

/// As in `just soak`, several seeds add the mutants and the probes.
pub fn check_submissions(lab: &LabFolder) {
    check_lint(lab, seeds(1, 1) > 1);
}

/// Lint has the same result with forks as on a second thread, where each run begins with the boot.
fn check_lint(lab: &LabFolder, varies_solution: bool) {
    let lint = || {
        let options = LintOptions {
            seeds: 1,
            mutants: varies_solution,
            probes: varies_solution,
            forks: 2,
            progress: &|_| {},
            sandbox: None,
        };
        json!(lint_with(lab, options))
    };
    let with_forks = lint();
    assert_eq!(with_forks, thread::scope(|scope| scope.spawn(lint).join().unwrap()));
}
