//! Finds the volume for a claim, for the controller that binds claims and for the scheduler. Counterparts:
//! `findBestMatchForClaim` and `checkVolumeSatisfyClaim`, and `FindMatchingVolume` in `k8s.io/component-helpers/storage`.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use k8s_openapi::api::core::v1::{Node, PersistentVolume, PersistentVolumeClaim, Pod};
use k8s_openapi::api::storage::v1::StorageClass;
use k8s_openapi::apimachinery::pkg::apis::meta::v1::ObjectMeta;
use labkit_api::{LabelSelector, ObjectKey, Quantity};

use crate::node_affinity;
use crate::selectors::selector;

/// Deprecated annotation for the storage class.
const CLASS_ANNOTATION: &str = "volume.beta.kubernetes.io/storage-class";

/// Which volumes a claim can get.
#[derive(Debug, Clone, Copy)]
pub enum Candidates<'a> {
    /// Any free volume.
    All,
    /// Only a volume that refers to the claim, because the scheduler chooses among free ones.
    Reserved,
    /// Any free volume that this node can use.
    OnNode(&'a Node),
}

/// Returns the names of the claims that the pod's volumes refer to. An ephemeral volume has a claim of its own.
pub fn claims(pod: &Pod) -> impl Iterator<Item = String> {
    let volumes = pod.spec.iter().flat_map(|spec| spec.volumes.iter().flatten());
    let name = pod.metadata.name.as_deref().unwrap_or_default();
    volumes.filter_map(move |volume| match &volume.persistent_volume_claim {
        Some(source) => Some(source.claim_name.clone()),
        None => volume.ephemeral.as_ref().map(|_| format!("{name}-{}", volume.name)),
    })
}

/// Returns the claim's storage class, or an empty string.
pub fn class_of_claim(claim: &PersistentVolumeClaim) -> &str {
    let class = claim.spec.as_ref().and_then(|spec| spec.storage_class_name.as_deref());
    annotation(&claim.metadata, CLASS_ANNOTATION).or(class).unwrap_or_default()
}

/// Whether the claim sets a storage class. An empty name counts as set: it requests a volume without a class.
pub fn has_class(claim: &PersistentVolumeClaim) -> bool {
    annotation(&claim.metadata, CLASS_ANNOTATION).is_some()
        || claim.spec.as_ref().is_some_and(|spec| spec.storage_class_name.is_some())
}

pub fn class_of_volume(volume: &PersistentVolume) -> &str {
    let class = volume.spec.as_ref().and_then(|spec| spec.storage_class_name.as_deref());
    annotation(&volume.metadata, CLASS_ANNOTATION).or(class).unwrap_or_default()
}

/// Whether volumes of the class are chosen together with the node of the claim's first pod.
pub fn waits_for_consumer(class: Option<&StorageClass>) -> bool {
    class.is_some_and(|class| class.volume_binding_mode.as_deref() == Some("WaitForFirstConsumer"))
}

/// Whether pods on the node can use the volume.
pub fn is_usable_on(volume: &PersistentVolume, node: &Node) -> bool {
    let affinity = volume.spec.as_ref().and_then(|spec| spec.node_affinity.as_ref());
    let Some(required) = affinity.and_then(|affinity| affinity.required.as_ref()) else { return true };
    let label = |name: &str| node.metadata.labels.as_ref()?.get(name).map(String::as_str);
    let name = node.metadata.name.as_deref().unwrap_or_default();
    required.node_selector_terms.iter().any(|term| node_affinity::matches(term, name, label))
}

/// Returns the claim that the volume refers to.
pub fn claim_key(volume: &PersistentVolume) -> Option<ObjectKey> {
    let claim = volume.spec.as_ref()?.claim_ref.as_ref()?;
    let part = |part: &Option<String>| part.clone().unwrap_or_default();
    Some(ObjectKey::new(&part(&claim.namespace), &part(&claim.name)))
}

fn annotation<'a>(metadata: &'a ObjectMeta, name: &str) -> Option<&'a str> {
    metadata.annotations.as_ref()?.get(name).map(String::as_str)
}

pub fn requested(claim: &PersistentVolumeClaim) -> Quantity {
    let requests = claim.spec.as_ref().and_then(|spec| spec.resources.as_ref()?.requests.as_ref());
    requests.and_then(|requests| Quantity::parse(&requests.get("storage")?.0).ok()).unwrap_or_default()
}

fn capacity(volume: &PersistentVolume) -> Quantity {
    let capacity = volume.spec.as_ref().and_then(|spec| spec.capacity.as_ref());
    capacity.and_then(|capacity| Quantity::parse(&capacity.get("storage")?.0).ok()).unwrap_or_default()
}

fn modes(modes: Option<&Vec<String>>) -> BTreeSet<&str> {
    modes.into_iter().flatten().map(String::as_str).collect()
}

fn modes_of_claim(claim: &PersistentVolumeClaim) -> BTreeSet<&str> {
    modes(claim.spec.as_ref().and_then(|spec| spec.access_modes.as_ref()))
}

fn modes_of_volume(volume: &PersistentVolume) -> BTreeSet<&str> {
    modes(volume.spec.as_ref().and_then(|spec| spec.access_modes.as_ref()))
}

/// Whether both are file systems, or both are block devices.
pub fn has_same_volume_mode(volume: &PersistentVolume, claim: &PersistentVolumeClaim) -> bool {
    let of_volume = volume.spec.as_ref().and_then(|spec| spec.volume_mode.as_deref());
    let of_claim = claim.spec.as_ref().and_then(|spec| spec.volume_mode.as_deref());
    of_volume.unwrap_or("Filesystem") == of_claim.unwrap_or("Filesystem")
}

/// Whether the volume refers to the claim. A user's reference has no uid and matches any claim of that name.
pub fn is_bound_to(volume: &PersistentVolume, claim: &PersistentVolumeClaim) -> bool {
    let reference = volume.spec.as_ref().and_then(|spec| spec.claim_ref.as_ref());
    let reference_uid = reference.and_then(|reference| reference.uid.as_deref()).unwrap_or_default();
    let ObjectMeta { namespace, name, uid, .. } = &claim.metadata;
    reference.is_some_and(|reference| (&reference.namespace, &reference.name) == (namespace, name))
        && (reference_uid.is_empty() || Some(reference_uid) == uid.as_deref())
}

/// Returns the volume that already refers to the claim, or else the smallest sufficient one. Volumes with fewer access
/// modes take precedence.
pub fn best_match(
    claim: &PersistentVolumeClaim,
    volumes: &[Arc<PersistentVolume>],
    candidates: Candidates<'_>,
) -> Option<Arc<PersistentVolume>> {
    let wanted_modes = modes_of_claim(claim);
    let mut by_modes: BTreeMap<(usize, BTreeSet<&str>), Vec<&Arc<PersistentVolume>>> = BTreeMap::new();
    for volume in volumes {
        let modes = modes_of_volume(volume);
        if modes.is_superset(&wanted_modes) {
            by_modes.entry((modes.len(), modes)).or_default().push(volume);
        }
    }
    by_modes.values().find_map(|volumes| best_of(claim, volumes, candidates)).cloned()
}

fn best_of<'a>(
    claim: &PersistentVolumeClaim,
    volumes: &[&'a Arc<PersistentVolume>],
    candidates: Candidates<'_>,
) -> Option<&'a Arc<PersistentVolume>> {
    let wanted = claim.spec.as_ref().and_then(|spec| spec.selector.as_ref());
    let wanted = wanted.map_or_else(LabelSelector::everything, selector);
    let is_usable = |volume: &PersistentVolume| match candidates {
        Candidates::OnNode(node) => is_usable_on(volume, node),
        Candidates::All | Candidates::Reserved => true,
    };
    let is_possible = |volume: &PersistentVolume| {
        capacity(volume) >= requested(claim)
            && has_same_volume_mode(volume, claim)
            && volume.metadata.deletion_timestamp.is_none()
    };
    let mut possible = volumes.iter().copied().filter(|volume| is_possible(volume));
    if let Some(bound) = possible.clone().find(|volume| is_bound_to(volume, claim)) {
        return Some(bound).filter(|volume| is_usable(volume));
    }
    if matches!(candidates, Candidates::Reserved) {
        return None;
    }
    let is_free = |volume: &PersistentVolume| {
        claim_key(volume).is_none()
            && volume.status.as_ref().and_then(|status| status.phase.as_deref()) == Some("Available")
            && wanted.matches(volume.metadata.labels.as_ref().unwrap_or(&BTreeMap::new()))
            && class_of_volume(volume) == class_of_claim(claim)
            && is_usable(volume)
    };
    let first = possible.find(|volume| is_free(volume))?;
    let others = possible.filter(|volume| is_free(volume));
    Some(others.fold(first, |best, next| if capacity(next) < capacity(best) { next } else { best }))
}

/// Why a volume does not fit a claim. It displays upstream's message.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum Mismatch {
    #[error("the volume is marked for deletion {name:?}")]
    Deleted { name: String },
    #[error("requested PV is too small")]
    Capacity { requested: Quantity, capacity: Quantity },
    #[error("storageClassName does not match")]
    Class,
    #[error("volumeAttributesClassName does not match")]
    AttributesClass,
    #[error("incompatible volumeMode")]
    VolumeMode,
    #[error("incompatible accessMode")]
    AccessMode { missing: String },
}

/// Checks whether a volume fits a claim, apart from its labels and its node.
pub fn check(volume: &PersistentVolume, claim: &PersistentVolumeClaim) -> Result<(), Mismatch> {
    let attributes_of_volume =
        volume.spec.as_ref().and_then(|spec| spec.volume_attributes_class_name.as_deref());
    let attributes_of_claim =
        claim.spec.as_ref().and_then(|spec| spec.volume_attributes_class_name.as_deref());
    if volume.metadata.deletion_timestamp.is_some() {
        return Err(Mismatch::Deleted { name: volume.metadata.name.clone().unwrap_or_default() });
    }
    if capacity(volume).value() < requested(claim).value() {
        return Err(Mismatch::Capacity { requested: requested(claim), capacity: capacity(volume) });
    }
    if class_of_volume(volume) != class_of_claim(claim) {
        return Err(Mismatch::Class);
    }
    if attributes_of_volume.unwrap_or_default() != attributes_of_claim.unwrap_or_default() {
        return Err(Mismatch::AttributesClass);
    }
    if !has_same_volume_mode(volume, claim) {
        return Err(Mismatch::VolumeMode);
    }
    match modes_of_claim(claim).difference(&modes_of_volume(volume)).next() {
        Some(missing) => Err(Mismatch::AccessMode { missing: (*missing).to_owned() }),
        None => Ok(()),
    }
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::*;

    fn name(volume: &PersistentVolume) -> &str {
        volume.metadata.name.as_deref().unwrap()
    }

    fn claim(spec: Value) -> PersistentVolumeClaim {
        let mut value = json!({
            "metadata": {"name": "c", "namespace": "default", "uid": "u"},
            "spec": {"accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": "1Gi"}}},
        });
        labkit_api::patch::merge_patch(&mut value["spec"], &spec);
        serde_json::from_value(value).unwrap()
    }

    fn volume(name: &str, storage: &str, more: Value) -> Arc<PersistentVolume> {
        let mut value = json!({
            "metadata": {"name": name},
            "spec": {"accessModes": ["ReadWriteOnce"], "capacity": {"storage": storage}},
            "status": {"phase": "Available"},
        });
        labkit_api::patch::merge_patch(&mut value, &more);
        Arc::new(serde_json::from_value(value).unwrap())
    }

    #[track_caller]
    fn check_match(claim: PersistentVolumeClaim, volumes: &[Arc<PersistentVolume>], expected: Option<&str>) {
        let found = best_match(&claim, volumes, Candidates::All);
        assert_eq!(found.as_deref().map(name), expected);
    }

    #[test]
    fn the_smallest_sufficient_volume_matches() {
        let volumes = [
            volume("large", "5Gi", json!({})),
            volume("small", "512Mi", json!({})),
            volume("fits", "2Gi", json!({})),
        ];
        check_match(claim(json!({})), &volumes, Some("fits"));
        check_match(claim(json!({"resources": {"requests": {"storage": "9Gi"}}})), &volumes, None);
    }

    #[test]
    fn class_selector_mode_and_phase_have_to_match() {
        let volumes = [
            volume(
                "a-taken",
                "1Gi",
                json!({"spec": {"claimRef": {"name": "other", "namespace": "default"}}}),
            ),
            volume("b-released", "1Gi", json!({"status": {"phase": "Released"}})),
            volume("c-class", "1Gi", json!({"spec": {"storageClassName": "fast"}})),
            volume("d-block", "1Gi", json!({"spec": {"volumeMode": "Block"}})),
            volume("e-label", "2Gi", json!({"metadata": {"labels": {"disk": "ssd"}}})),
        ];
        check_match(claim(json!({})), &volumes, Some("e-label"));
        check_match(claim(json!({"selector": {"matchLabels": {"disk": "hdd"}}})), &volumes, None);
        check_match(claim(json!({"storageClassName": "fast"})), &volumes, Some("c-class"));
        check_match(claim(json!({"volumeMode": "Block"})), &volumes, Some("d-block"));
    }

    #[test]
    fn fewer_access_modes_take_precedence_over_the_size() {
        let many = json!({"spec": {"accessModes": ["ReadWriteOnce", "ReadOnlyMany"]}});
        let volumes = [volume("many", "1Gi", many), volume("one", "5Gi", json!({}))];
        check_match(claim(json!({})), &volumes, Some("one"));
        check_match(claim(json!({"accessModes": ["ReadOnlyMany"]})), &volumes, Some("many"));
        check_match(claim(json!({"accessModes": ["ReadWriteMany"]})), &volumes, None);
    }

    #[test]
    fn a_volume_that_refers_to_the_claim_matches_first() {
        let reserved = json!({"spec": {"claimRef": {"name": "c", "namespace": "default"}}});
        let volumes = [volume("free", "1Gi", json!({})), volume("reserved", "5Gi", reserved)];
        check_match(claim(json!({})), &volumes, Some("reserved"));
        let of = |volumes| {
            let found = best_match(&claim(json!({})), volumes, Candidates::Reserved);
            found.as_deref().map(name).map(str::to_owned)
        };
        assert_eq!(of(&volumes).as_deref(), Some("reserved"));
        assert_eq!(of(&volumes[..1]), None, "the scheduler chooses among free volumes");
    }

    #[test]
    fn a_local_volume_matches_only_on_its_node() {
        let on_n1 = json!({"spec": {"nodeAffinity": {"required": {"nodeSelectorTerms": [
            {"matchExpressions": [{"key": "kubernetes.io/hostname", "operator": "In", "values": ["n1"]}]}]}}}});
        let volumes = [volume("local", "1Gi", on_n1)];
        let found = |node: &str| {
            let labels = json!({"kubernetes.io/hostname": node});
            let node = serde_json::from_value(json!({"metadata": {"name": node, "labels": labels}})).unwrap();
            best_match(&claim(json!({})), &volumes, Candidates::OnNode(&node)).is_some()
        };
        assert_eq!((found("n1"), found("n2")), (true, false));
    }

    #[test]
    fn a_named_volume_is_checked() {
        let reason =
            |spec| check(&volume("v", "2Gi", json!({})), &claim(spec)).map_err(|error| error.to_string());
        assert_eq!(reason(json!({})), Ok(()));
        assert_eq!(
            reason(json!({"storageClassName": "fast"})),
            Err("storageClassName does not match".into())
        );
        assert_eq!(reason(json!({"accessModes": ["ReadWriteMany"]})), Err("incompatible accessMode".into()));
        let large = json!({"resources": {"requests": {"storage": "3Gi"}}});
        assert_eq!(reason(large), Err("requested PV is too small".into()));
    }
}
