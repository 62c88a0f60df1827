//! Trials without a lab: one for each kind of fault, which compares its runs with two undisturbed ones.

use labkit_checks::{Check, Task, TrialCheck};
use labkit_cluster::Cluster;
use labkit_reports::report::Report;
use labkit_run::program_cases::{Case, ProgramFault};
use labkit_text::{Text, text};
use serde_json::json;

use crate::bench::{Bench, Stage, in_parallel};
use crate::findings::Findings;
use crate::real_time::compared::Scenario;
use crate::real_time::{Finding, Subject};

const PROGRAM: &str = "operator";
const UNDISTURBED: &str = "undisturbed";

pub fn compare(bench: &Bench<'_>, scenario: &Scenario) -> Findings {
    let (stage, task) = (stage(bench), task());
    let undisturbed =
        async |cluster: Cluster, case: &Case| scenario.attempt(&stage.subject, cluster, case, None).await;
    let first = in_parallel(0..2, |_| bench.try_case(&stage, &Case::default(), &undisturbed));
    let mut without_runs = Vec::new();
    let disturbed = match &first[..] {
        [Finding::Decided(one), Finding::Decided(other)] if one.has_passed() && other.has_passed() => {
            let expected = scenario.expected(one, other);
            let has_no_run = |check: &&Check| check.trial.iter().all(|trial| one.cases(trial, 0).is_empty());
            without_runs.extend(task.checks[1..].iter().filter(has_no_run).map(|check| {
                text!("the trial {id} tested nothing, because the operator sends no request that its fault can hit", id = check.id)
            }));
            let play = async |cluster: Cluster, case: &Case| {
                scenario.attempt(&stage.subject, cluster, case, Some(&expected)).await
            };
            in_parallel(task.checks[1..].iter().flat_map(|check| &check.trial), |trial| {
                bench
                    .first_failure(&stage, &one.cases(trial, 0), &play)
                    .unwrap_or_else(|| Finding::Decided(one.clone()))
            })
        }
        _ => task.checks[1..].iter().map(|_| Finding::NotTried).collect(),
    };
    let findings = first.into_iter().min_by_key(Finding::has_passed).into_iter().chain(disturbed).collect();
    let report = Report {
        lab: PROGRAM.to_owned(),
        title: text!("Crash test of an operator"),
        points_max: task.checks.iter().map(|check| check.points).sum(),
        warnings: [without_runs, bench.warnings()].concat(),
        ..Report::default()
    };
    Findings::new(report, &[task], findings)
}

/// The cluster has nodes and storage, because many operators wait for their pods.
fn stage(bench: &Bench<'_>) -> Stage {
    let cluster = json!({
        "etcd": {"members": 1},
        "apiServer": {},
        "controllerManager": {"flags": {"enable-hostpath-provisioner": "true", "leader-elect": "false"}},
        "scheduler": {"flags": {"leader-elect": "false"}},
        "nodes": {"count": 3},
    });
    let spec = serde_json::from_value(json!({"role": "controller"})).expect("the declaration is valid");
    Stage {
        cluster: serde_json::from_value(cluster).expect("the cluster is valid"),
        subject: Subject { name: PROGRAM.to_owned(), spec, patience: bench.options.patience },
    }
}

fn task() -> Task {
    let check = |id: &str, title: Text, faults: &[ProgramFault]| {
        let trial = TrialCheck {
            program: Some(PROGRAM.to_owned()),
            faults: faults.to_vec(),
            ..TrialCheck::default()
        };
        let after = Vec::from_iter((id != UNDISTURBED).then(|| UNDISTURBED.to_owned()));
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
