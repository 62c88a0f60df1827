//! Trials without a lab: one for each kind of fault, which compares its runs with two undisturbed ones.

use labkit_checks::{Check, Task, TrialCheck};
use labkit_cluster::Cluster;
use labkit_reports::report::Report;
use labkit_run::program_cases::{Case, ProgramFault};
use labkit_text::{Text, text};
use serde_json::json;

use crate::bench::{Bench, Setup, in_parallel};
use crate::findings::Findings;
use crate::real_time::compared::Scenario;
use crate::real_time::{Attempt, Finding, Subject};

const PROGRAM: &str = "operator";
const UNDISTURBED: &str = "undisturbed";

/// Each run has a single fault, so no faults are drawn at random.
const RANDOM_SEEDS: u64 = 0;

/// Runs a scenario twice without faults, and then with each kind of fault.
pub fn compare(bench: &Bench<'_>, scenario: &Scenario) -> Findings {
    let setup = setup(bench);
    let mut task = task();
    let play =
        async |cluster: Cluster, case: &Case| scenario.attempt(&setup.subject, cluster, case, None).await;
    let undisturbed = in_parallel(0..2, |_| bench.try_case(&setup, &Case::default(), &play));
    let fault_checks = &task.checks[1..];
    let disturbed = match &undisturbed[..] {
        [Finding::Decided(one), Finding::Decided(other)] if one.has_passed() && other.has_passed() => {
            try_faults(bench, &setup, scenario, fault_checks, [one, other])
        }
        _ => fault_checks.iter().map(|_| Finding::NotTried).collect(),
    };
    // The first check gets the worse of the two undisturbed runs.
    let worse = undisturbed.into_iter().min_by_key(Finding::has_passed);
    let findings: Vec<Finding> = worse.into_iter().chain(disturbed).collect();
    for (check, finding) in task.checks.iter_mut().zip(&findings) {
        if matches!(finding, Finding::NothingToTest) {
            check.points = 0;
        }
    }
    let report = Report {
        lab: PROGRAM.to_owned(),
        title: text!("Crash test of an operator"),
        points_max: task.checks.iter().map(|check| check.points).sum(),
        warnings: bench.warnings(),
        ..Report::default()
    };
    Findings::new(report, &[task], findings)
}

/// Returns a finding for each check. Its runs must end with the objects that both undisturbed runs have.
fn try_faults(
    bench: &Bench<'_>,
    setup: &Setup,
    scenario: &Scenario,
    checks: &[Check],
    undisturbed: [&Attempt; 2],
) -> Vec<Finding> {
    let [one, other] = undisturbed;
    let expected = scenario.expected(one, other);
    let play = async |cluster: Cluster, case: &Case| {
        scenario.attempt(&setup.subject, cluster, case, Some(&expected)).await
    };
    in_parallel(checks.iter().flat_map(|check| &check.trial), |trial| {
        let cases = one.cases(trial, RANDOM_SEEDS);
        if cases.is_empty() {
            return Finding::NothingToTest;
        }
        bench.first_failure(setup, &cases, &play).unwrap_or_else(|| Finding::Decided(Box::new(one.clone())))
    })
}

/// The cluster has nodes and storage, because many operators wait for their pods.
fn setup(bench: &Bench<'_>) -> Setup {
    let cluster = json!({
        "etcd": {"members": 1},
        "apiServer": {},
        "controllerManager": {"flags": {"enable-hostpath-provisioner": "true", "leader-elect": "false"}},
        "scheduler": {"flags": {"leader-elect": "false"}},
        "nodes": {"count": 3},
    });
    let spec = serde_json::from_value(json!({"role": "controller"})).expect("the declaration is valid");
    Setup {
        cluster: serde_json::from_value(cluster).expect("the cluster is valid"),
        subject: Subject { name: PROGRAM.to_owned(), spec, patience: bench.options.patience },
    }
}

/// Returns a task with one check for the undisturbed runs, followed by one for each kind of fault.
fn task() -> Task {
    let check = |id: &str, title: Text, faults: &[ProgramFault]| {
        let trial = TrialCheck {
            program: Some(PROGRAM.to_owned()),
            faults: faults.to_vec(),
            ..TrialCheck::default()
        };
        let after = if id == UNDISTURBED { Vec::new() } else { vec![UNDISTURBED.to_owned()] };
        Check { id: id.to_owned(), title, points: 1, after, trial: Some(trial), ..Check::default() }
    };
    let checks = vec![
        check(UNDISTURBED, text!("It finishes its work without faults"), &[]),
        check("crash", text!("It survives a crash after each write"), &[ProgramFault::Crash]),
        check("lost-reply", text!("It survives a lost reply to each write"), &[ProgramFault::LostReply]),
        check(
            "server-error",
            text!("It survives a server error at each write"),
            &[ProgramFault::ServerError],
        ),
        check("conflict", text!("It survives a conflict at each update"), &[ProgramFault::Conflict]),
        check(
            "stale-cache",
            text!("It survives late events of each watched kind"),
            &[ProgramFault::StaleCache],
        ),
        check("downtime", text!("It catches up after missing each step"), &[ProgramFault::Downtime]),
        check("lost-request", text!("It survives the loss of each write"), &[ProgramFault::LostRequest]),
    ];
    Task { id: "faults".to_owned(), checks, ..Task::default() }
}
