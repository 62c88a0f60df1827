//! Checks the targets of faults, and suggests similar names for an unknown one.

use labkit_cluster::{Cluster, FaultError};
use labkit_lab::{Text, did_you_mean, text};
use serde_json::Value;

use crate::failure::Failure;

/// Fields of a fault that name no component.
const WITHOUT_TARGET: [&str; 5] = ["id", "partition", "expireCertificate", "swapAuthority", "wrongNames"];

/// Fails if the target does not exist. Other errors are left to the cluster.
pub(super) fn check(cluster: &Cluster, target: &str) -> Result<(), Failure> {
    if let Some(name) = target.strip_prefix("program/") {
        // Faults of the API accept the name of a program for all of its replicas.
        if cluster.programs().source(name).is_some() {
            return Ok(());
        }
        if cluster.spec().programs.contains_key(name) {
            let failure = Failure::usage(text!("program/{name} is not loaded"));
            return Err(failure.next(format!("labkit load {name}.js")));
        }
    }
    match cluster.resolve(target) {
        Err(FaultError::UnknownTarget { known, .. }) => Err(unknown(target, &known)),
        Err(FaultError::NoLeader(kind)) => {
            let message = text!("{kind} currently has no leader");
            let next = text!("specify a member (labkit fault lists them), or run labkit reset to start over");
            Err(Failure::usage(message).next(next))
        }
        _ => Ok(()),
    }
}

/// Fails if the link of a fault has only one side. That happens if `|` was typed without quotes.
pub(super) fn check_link(fault: &Value) -> Result<(), Failure> {
    let links = fault.as_object().into_iter().flatten();
    let mut links = links.filter_map(|(verb, value)| match verb.as_str() {
        "partition" => value.as_str(),
        _ => value.get("link")?.as_str(),
    });
    match links.find(|link| !link.contains('|')) {
        None => Ok(()),
        Some(link) => {
            let message = text!("{link} specifies only one side of the link");
            let next = text!("write both sides in quotes: labkit fault partition \"etcd1 | etcd2, etcd3\"");
            Err(Failure::usage(message).next(next))
        }
    }
}

/// Returns the target of a fault in the form of a lab file. A fault of a link or a certificate has no target.
pub(super) fn of_fault(fault: &Value) -> Option<&str> {
    let verbs = fault.as_object()?.iter().filter(|(verb, _)| !WITHOUT_TARGET.contains(&verb.as_str()));
    verbs.filter_map(|(_, verb)| verb.as_str().or_else(|| verb.get("target")?.as_str())).next()
}

pub(super) fn how_to_list() -> Text {
    text!("to list the targets and active faults, run labkit fault")
}

fn unknown(target: &str, known: &[String]) -> Failure {
    let failure = Failure::usage(text!("there is no target {target} in this lab"));
    let similar = suggestions(target, known);
    if similar.is_empty() {
        return failure.next(how_to_list());
    }
    let similar = crate::layout::alternatives(&similar);
    failure.next(text!("did you mean {similar}? labkit fault lists all targets"))
}

/// Suggests the targets with the same last part, else the most similar name. `worker2` may be a machine or its kubelet.
fn suggestions<'a>(target: &str, known: &'a [String]) -> Vec<&'a str> {
    let names = || known.iter().map(String::as_str);
    let end = |name: &'a str| name.rsplit('/').next().unwrap_or(name);
    let ending = |wanted: &str| names().filter(|name| end(name).eq_ignore_ascii_case(wanted)).collect();
    let near = || did_you_mean(target, names());
    let same: Vec<&str> = ending(target);
    match (same.is_empty(), near()) {
        (false, _) => same,
        (true, Some(near)) => vec![near],
        (true, None) => {
            let last = target.rsplit('/').next().unwrap_or(target);
            did_you_mean(last, names().map(end)).map(ending).unwrap_or_default()
        }
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[track_caller]
    fn check_suggestions(target: &str, expected: &[&str]) {
        let known = ["etcd/leader", "etcd/etcd1", "scheduler/0", "node/worker1", "kubelet/worker1"];
        assert_eq!(suggestions(target, &known.map(str::to_owned)), expected);
    }

    #[test]
    fn similar_targets_are_suggested() {
        check_suggestions("worker1", &["node/worker1", "kubelet/worker1"]);
        check_suggestions("nde/worker1", &["node/worker1"]);
        check_suggestions("schedular", &["scheduler/0"]);
        check_suggestions("etcd/etcd9", &["etcd/etcd1"]);
        check_suggestions("worker9", &["node/worker1", "kubelet/worker1"]);
        check_suggestions("frobnicator", &[]);
        let failure = unknown("worker1", &["node/worker1".to_owned()]);
        assert_eq!(
            failure.next.unwrap().for_language(labkit_lab::Language::Ko),
            "node/worker1인가요? 전체 목록: labkit fault"
        );
    }

    #[test]
    fn a_link_has_two_sides() {
        assert!(check_link(&json!({"partition": "etcd3 "})).is_err());
        assert!(check_link(&json!({"delay": {"link": "etcd3", "by": "1s"}})).is_err());
        assert!(check_link(&json!({"partition": "a | b"})).is_ok());
        assert!(check_link(&json!({"kill": "etcd1"})).is_ok());
    }

    #[test]
    fn the_target_of_a_fault_is_found() {
        assert_eq!(of_fault(&json!({"kill": "etcd1", "id": "x"})), Some("etcd1"));
        assert_eq!(of_fault(&json!({"slowDisk": {"target": "etcd1", "by": "1s"}})), Some("etcd1"));
        assert_eq!(of_fault(&json!({"partition": "a | b"})), None);
        assert_eq!(of_fault(&json!({"delay": {"link": "a | b", "by": "1s"}})), None);
    }
}
