//! Decides whether a step may write to a target, and with whose rights. The refusals are part of an API response, so they are
//! in English, like those of the API server.

use std::collections::BTreeSet;

use k8s_openapi::api::core::v1::{Namespace, PersistentVolume};
use labkit_course::PodSecurity;
use labkit_kinds::stored::StoredKind;
use labkit_run::cluster::Actor;
use serde_json::Value;

use crate::kinds::{folder_of, key_in};
use crate::target::Target;

/// The only namespace that was there before a run and that its steps may write to.
pub(crate) const DEFAULT: &str = "default";

/// The user as whom a submission runs, and the name of its roles and bindings.
pub(crate) const STUDENT: &str = "labkit:student";

/// The most pods of a run.
pub(crate) const PODS_MAX: usize = 50;

pub(crate) const ENFORCE: &str = "pod-security.kubernetes.io/enforce";
const ENFORCE_VERSION: &str = "pod-security.kubernetes.io/enforce-version";

/// The kinds without a namespace that a submission may write, by group. None of them intercepts requests or changes a node.
/// Namespaces and volumes are allowed too, but [`Permit::Inspected`].
pub(crate) const OPEN_CLUSTER_KINDS: [(&str, &str); 6] = [
    ("apiextensions.k8s.io", "customresourcedefinitions"),
    ("networking.k8s.io", "ingressclasses"),
    ("rbac.authorization.k8s.io", "clusterrolebindings"),
    ("rbac.authorization.k8s.io", "clusterroles"),
    ("scheduling.k8s.io", "priorityclasses"),
    ("storage.k8s.io", "storageclasses"),
];

/// How a permitted write is sent.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Permit {
    /// With the rights of its actor.
    Plain,
    /// With labkit's rights, if a dry run has an acceptable result. The student's role lacks these kinds, so the student
    /// cannot grant them to a pod.
    Inspected,
}

/// The keys of the objects in a cluster, by who has created them. Of other namespaces than `default`, it has only the run's.
#[derive(Debug, Default)]
pub(crate) struct Inventory {
    pub before: BTreeSet<String>,
    pub of_run: BTreeSet<String>,
    /// What somebody else has created since the run began.
    pub of_others: BTreeSet<String>,
}

pub(crate) fn is_open_cluster_kind(group: &str, plural: &str) -> bool {
    OPEN_CLUSTER_KINDS.contains(&(group, plural))
}

/// Whether a step may write to a target, in a cluster that only this run has changed.
pub(crate) fn is_allowed(actor: Actor, target: &Target, inventory: &Inventory) -> bool {
    permit(actor, target, inventory).is_ok()
}

/// Decides how a write is sent, or returns the message with which it is refused.
pub(crate) fn permit(actor: Actor, target: &Target, inventory: &Inventory) -> Result<Permit, String> {
    if let Some(namespace) = target.namespace.as_deref().filter(|namespace| *namespace != DEFAULT) {
        let own_key = key_in(&folder_of("", "namespaces"), None, namespace);
        if inventory.before.contains(&own_key) {
            return Err(format!(
                "labkit does not write to the namespace {namespace}, which was there before the lab"
            ));
        }
    }
    if target.is_among(&inventory.before) {
        return Err("labkit does not change or delete what was there before the lab".to_owned());
    }
    if target.is_among(&inventory.of_others) && (actor == Actor::Student || target.is("", "namespaces")) {
        return Err("labkit does not change or delete what somebody else has created".to_owned());
    }
    let Target { group, plural, .. } = target;
    if actor == Actor::Lab || target.namespace.is_some() || is_open_cluster_kind(group, plural) {
        return Ok(Permit::Plain);
    }
    if target.is("", "namespaces") || target.is("", "persistentvolumes") {
        return Ok(Permit::Inspected);
    }
    if inventory.of_run.contains(&format!("{}{plural}.{group}", StoredKind::definitions_folder())) {
        return Ok(Permit::Plain);
    }
    Err(format!(
        "on a real cluster, a submission cannot write {plural}, because they affect the whole cluster"
    ))
}

/// Refuses a body that asks for too many pods. The run also counts the pods that exist.
pub(crate) fn limit_replicas(body: &Value) -> Result<(), String> {
    let wanted =
        ["replicas", "minReplicas", "parallelism"].iter().filter_map(|field| body["spec"][field].as_u64());
    match wanted.max() {
        Some(count) if count > PODS_MAX as u64 => Err(format!(
            "on a real cluster, a submission may have at most {PODS_MAX} pods, and this asks for {count}"
        )),
        _ => Ok(()),
    }
}

/// Refuses a namespace whose labels would lower the Pod Security level.
///
/// A new namespace without the label gets it afterwards.
pub(crate) fn inspect_namespace(
    namespace: &Namespace,
    is_new: bool,
    level: PodSecurity,
) -> Result<(), String> {
    let label = |name: &str| namespace.metadata.labels.as_ref()?.get(name).map(String::as_str);
    let is_enforced = match label(ENFORCE) {
        Some(name) => is_at_least(name, level),
        None => is_new,
    };
    let is_current = label(ENFORCE_VERSION).is_none_or(|version| version == "latest");
    if level == PodSecurity::Privileged || (is_enforced && is_current) {
        return Ok(());
    }
    Err(format!(
        "this lab enforces the latest Pod Security level \"{}\", and a submission cannot lower it",
        level.name()
    ))
}

/// Whether a label's value names a level at least as strict as `level`. An unknown name does not.
pub(crate) fn is_at_least(name: &str, level: PodSecurity) -> bool {
    serde_json::from_value::<PodSecurity>(name.into()).is_ok_and(|named| named >= level)
}

/// Refuses a volume on a node's disk. Through a claim, it would give a pod the node's files, and Pod Security would not
/// notice.
pub(crate) fn inspect_volume(volume: &PersistentVolume, level: PodSecurity) -> Result<(), String> {
    let is_of_node =
        volume.spec.as_ref().is_some_and(|spec| spec.host_path.is_some() || spec.local.is_some());
    if is_of_node && level != PodSecurity::Privileged {
        return Err(
            "a hostPath or local volume needs a lab with `realCluster: {podSecurity: privileged}`".to_owned()
        );
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[track_caller]
    fn check(actor: Actor, path: &str, expected: Option<Permit>) {
        let keys = |keys: &[&str]| keys.iter().map(|key| format!("/registry/{key}")).collect();
        let inventory = Inventory {
            before: keys(&["namespaces/default", "namespaces/kube-system", "configmaps/default/old"]),
            of_run: keys(&[
                "namespaces/shop",
                "apiextensions.k8s.io/customresourcedefinitions/tills.example.com",
            ]),
            of_others: keys(&["namespaces/other", "secrets/default/other"]),
        };
        assert_eq!(permit(actor, &Target::parse(path).unwrap(), &inventory).ok(), expected, "{path}");
    }

    #[test]
    fn nobody_changes_what_was_there_before() {
        for actor in [Actor::Lab, Actor::Student] {
            check(actor, "/api/v1/namespaces/kube-system/configmaps/new", None);
            check(actor, "/api/v1/namespaces/default/configmaps/old", None);
            check(actor, "/api/v1/namespaces/default/configmaps", None);
            check(actor, "/api/v1/namespaces/default", None);
            check(actor, "/api/v1/namespaces/other", None);
            check(actor, "/api/v1/namespaces/default/configmaps/new", Some(Permit::Plain));
        }
    }

    #[test]
    fn a_student_does_not_change_what_somebody_else_has_created() {
        check(Actor::Student, "/api/v1/namespaces/default/secrets/other", None);
        check(Actor::Student, "/api/v1/namespaces/default/secrets", None);
        check(Actor::Student, "/api/v1/namespaces/default/secrets/new", Some(Permit::Plain));
    }

    #[test]
    fn a_student_writes_only_some_kinds_without_a_namespace() {
        let webhook = "/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations/new";
        check(Actor::Student, webhook, None);
        check(Actor::Lab, webhook, Some(Permit::Plain));
        check(Actor::Student, "/api/v1/namespaces/shop", Some(Permit::Inspected));
        check(Actor::Student, "/apis/example.com/v1/tills/new", Some(Permit::Plain));
        check(Actor::Student, "/apis/example.com/v1/shelves/new", None);
    }

    #[test]
    fn a_namespace_keeps_the_level_of_the_lab() {
        let is_accepted = |labels: Value, is_new| {
            let namespace = serde_json::from_value(json!({"metadata": {"labels": labels}})).unwrap();
            inspect_namespace(&namespace, is_new, PodSecurity::Baseline).is_ok()
        };
        assert!(is_accepted(json!({}), true) && !is_accepted(json!({}), false));
        assert!(is_accepted(json!({ENFORCE: "restricted"}), false));
        assert!(!is_accepted(json!({ENFORCE: "privileged"}), true));
        assert!(!is_accepted(json!({ENFORCE: "baseline", ENFORCE_VERSION: "v1.0"}), true));
    }
}
