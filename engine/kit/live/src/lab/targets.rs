//! Turns the names that people type, such as `kube-apiserver` or `etcd-master`, into the targets of faults. A
//! submission records only the targets.

use labkit_cluster::{Cluster, FaultError};
use labkit_notation::document::did_you_mean;
use labkit_screen::Failure;
use labkit_screen::layout::alternatives;
use labkit_text::{Text, text};
use serde_json::Value;

/// A message lists at most this many targets.
const LISTED_MAX: usize = 30;

/// A target or a role, with its other names in the form of [`normalize`].
struct KnownTarget {
    target: String,
    keys: Vec<String>,
}

impl KnownTarget {
    /// `apiServer/0` on `master` is also `kube-apiserver`, `kube-apiserver/0` and, like its pod, `kube-apiserver-master`.
    fn new(target: String, node: Option<&str>) -> KnownTarget {
        let (kind, instance) = target.split_once('/').unwrap_or((&target, ""));
        let program = match kind {
            "apiServer" | "controllerManager" | "scheduler" => format!("kube-{kind}"),
            "cri" => "containerd".to_owned(),
            _ => kind.to_owned(),
        };
        // A name without a suffix matches every replica, but not a role.
        let mut suffixes = vec![instance];
        suffixes.extend(node);
        if instance != "leader" {
            suffixes.push("");
        }
        let mut keys = Vec::new();
        // These instances have names of their own, such as `etcd1` and `worker1`.
        if matches!(kind, "etcd" | "node" | "program") || instance == "leader" {
            keys.push(normalize(instance));
        }
        for suffix in suffixes {
            keys.push(normalize(&format!("{kind}{suffix}")));
            keys.push(normalize(&format!("{program}{suffix}")));
        }
        KnownTarget { target, keys }
    }
}

/// Removes the differences between spellings: letter case, punctuation, and what kubectl and systemctl add to a name.
fn normalize(name: &str) -> String {
    let name = name.to_lowercase();
    let name = ["pod/", "pods/"].iter().find_map(|kind| name.strip_prefix(kind)).unwrap_or(&name);
    name.trim_end_matches(".service").chars().filter(|c| c.is_alphanumeric()).collect()
}

fn known_targets(cluster: &Cluster) -> Vec<KnownTarget> {
    let mut known: Vec<KnownTarget> =
        cluster.roles().into_iter().map(|role| KnownTarget::new(role, None)).collect();
    for target in cluster.targets() {
        known.push(KnownTarget::new(target.to_string(), cluster.node_of(&target).as_deref()));
    }
    known
}

/// Returns the targets and roles that a name can mean. There is at least one.
pub(super) fn candidates(cluster: &Cluster, name: &str) -> Result<Vec<String>, Failure> {
    let program = name.strip_prefix("program/");
    // Faults of the API accept the name of a program for all of its replicas.
    if program.is_some_and(|program| cluster.programs().source(program).is_some()) {
        return Ok(vec![name.to_owned()]);
    }
    if let Some(name) = program.filter(|program| cluster.spec().programs.contains_key(*program)) {
        let failure = Failure::usage(text!("program/{name} is not loaded"));
        return Err(failure.next(format!("labkit load {name}.js")));
    }
    match cluster.resolve(name) {
        Err(FaultError::UnknownTarget { .. }) => look_up(name, &known_targets(cluster)),
        _ => Ok(vec![name.to_owned()]),
    }
}

/// Returns the one target or role that a name means.
pub(super) fn find(cluster: &Cluster, name: &str) -> Result<String, Failure> {
    let mut found = candidates(cluster, name)?;
    if found.len() > 1 {
        let role = format!("{}/leader", found[0].split('/').next().unwrap_or_default());
        if !found.contains(&role) && cluster.roles().contains(&role) {
            found.insert(0, role);
        }
        let failure = Failure::usage(text!("{name} matches several targets"));
        return Err(failure.next(choose_from(&found)));
    }
    if let Err(FaultError::NoLeader(kind)) = cluster.resolve(&found[0]) {
        let message = text!("{kind} currently has no leader");
        let next = text!("specify a member (labkit fault lists them), or run labkit reset to start over");
        return Err(Failure::usage(message).next(next));
    }
    Ok(found.remove(0))
}

fn look_up(name: &str, known: &[KnownTarget]) -> Result<Vec<String>, Failure> {
    let typed = normalize(name);
    let found = targets_with_key(known, &typed);
    if !found.is_empty() {
        return Ok(found);
    }
    let failure = Failure::usage(text!("there is no target {target} in this lab", target = name));
    Err(failure.next(advice_for_unknown(name, known)))
}

fn targets_with_key(known: &[KnownTarget], wanted: &str) -> Vec<String> {
    let matching = known.iter().filter(|known| known.keys.iter().any(|key| key == wanted));
    matching.map(|known| known.target.clone()).collect()
}

fn advice_for_unknown(name: &str, known: &[KnownTarget]) -> Text {
    let is_etcd_member = name.rsplit_once("etcd").is_some_and(|(_, number)| number.parse::<u8>().is_ok());
    if is_etcd_member {
        return text!(
            "labkit fault lists the members of etcd. A new or removed one needs etcdctl member add first"
        );
    }
    let keys = known.iter().flat_map(|known| &known.keys).map(String::as_str);
    if let Some(nearest) = did_you_mean(&normalize(name), keys) {
        let similar = targets_with_key(known, nearest);
        if similar.len() <= LISTED_MAX {
            return text!(
                "did you mean {similar}? labkit fault lists all targets",
                similar = alternatives(&similar)
            );
        }
    }
    let all: Vec<String> = known.iter().map(|known| known.target.clone()).collect();
    choose_from(&all)
}

fn choose_from(targets: &[String]) -> Text {
    let known = targets[..targets.len().min(LISTED_MAX)].join(", ");
    match targets.len().saturating_sub(LISTED_MAX) {
        0 => text!("available: {known}"),
        more => text!("available: {known}, and {more} more that labkit fault lists"),
    }
}

/// Replaces each name in a fault, which has the form of a lab file, with its target.
pub(super) fn find_in_fault(cluster: &Cluster, fault: &mut Value) -> Result<(), Failure> {
    for (field, value) in fault.as_object_mut().into_iter().flatten() {
        match (field.as_str(), value) {
            // These fields name no target.
            ("id" | "by" | "effect" | "resource" | "at" | "when" | "for" | "healAt", _) => {}
            ("partition" | "link", Value::String(link)) => *link = find_in_link(cluster, link)?,
            ("expireCertificate" | "swapAuthority" | "wrongNames", Value::String(name)) => {
                name.make_ascii_lowercase();
            }
            (_, Value::String(name)) => *name = find(cluster, name)?,
            (_, fields) => find_in_fault(cluster, fields)?,
        }
    }
    Ok(())
}

fn find_in_link(cluster: &Cluster, link: &str) -> Result<String, Failure> {
    // That happens if `|` was typed without quotes.
    if !link.contains('|') {
        let message = text!("{link} specifies only one side of the link");
        let next = text!("write both sides in quotes: labkit fault partition \"etcd1 | etcd2, etcd3\"");
        return Err(Failure::usage(message).next(next));
    }
    let mut sides = Vec::new();
    for side in link.split('|') {
        let mut targets = Vec::new();
        for name in side.split(',').map(str::trim).filter(|name| !name.is_empty()) {
            targets.push(find(cluster, name)?);
        }
        sides.push(targets.join(", "));
    }
    Ok(sides.join(" | "))
}

#[cfg(test)]
mod tests {
    use super::*;

    /// `expected` lists the targets, or is the beginning of the advice.
    #[track_caller]
    fn check(name: &str, expected: &str) {
        let known = [
            ("etcd/leader", None),
            ("scheduler/leader", None),
            ("etcd/etcd1", Some("master")),
            ("apiServer/0", Some("master")),
            ("controllerManager/0", Some("master")),
            ("scheduler/0", Some("master")),
            ("kubelet/master", Some("master")),
            ("node/worker1", Some("worker1")),
            ("cri/worker1", Some("worker1")),
            ("kubelet/worker1", Some("worker1")),
            ("kubeProxy/worker1", Some("worker1")),
        ];
        match look_up(name, &known.map(|(target, node)| KnownTarget::new(target.to_owned(), node))) {
            Ok(found) => assert_eq!(found.join(" "), expected),
            Err(failure) => {
                let next = failure.next.unwrap().en;
                assert!(next.starts_with(expected), "{next}");
            }
        }
    }

    #[test]
    fn the_names_of_programs_pods_and_units_are_targets() {
        for name in ["kube-apiserver", "APISERVER", "api-server", "pod/kube-apiserver-master", "apiserver/0"]
        {
            check(name, "apiServer/0");
        }
        check("kube-controller-manager", "controllerManager/0");
        check("kube-scheduler", "scheduler/0");
        check("Kube-Scheduler/Leader", "scheduler/leader");
        check("etcd", "etcd/etcd1");
        check("etcd-master", "etcd/etcd1");
        check("Worker1", "node/worker1");
        check("kube-proxy/worker1", "kubeProxy/worker1");
        check("containerd.service", "cri/worker1");
        check("kubelet", "kubelet/master kubelet/worker1");
    }

    #[test]
    fn an_unknown_name_gets_a_suggestion_or_all_targets() {
        check("kube-schedular", "did you mean scheduler/0?");
        check("nde/worker1", "did you mean node/worker1?");
        check("frobnicator", "available: etcd/leader, scheduler/leader, etcd/etcd1, ");
        check("", "available: ");
    }
}
