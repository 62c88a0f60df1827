//! Links workloads to the ConfigMaps, Secrets and claims that their pods use, and Ingresses to their certificates.
//! Counterpart: `VisitPodSecretNames` and `VisitPodConfigmapNames` in `pkg/api/v1/pod`.

use super::inventory::{Inventory, ROOT_CERTIFICATE};
use super::object::{Body, Object};
use super::{Breakage, Draft, RelationKind};
use crate::pod::{Pod, Source, Sources};

struct Reference<'a> {
    kind: &'static str,
    source: &'a Source,
    is_optional: bool,
}

impl<'a> Reference<'a> {
    fn new(kind: &'static str, source: &'a Source) -> Reference<'a> {
        Reference { kind, source, is_optional: source.optional }
    }

    fn missing_key(&self, object: &Object) -> Option<Breakage> {
        let Body::Data(data) = &object.body else { return None };
        let is_encrypted = object.metadata.uid.is_empty();
        if self.is_optional || is_encrypted {
            return None;
        }
        let key = self.source.keys().find(|wanted| !data.keys().any(|key| key == *wanted))?;
        Some(Breakage::NoKey { key: key.to_owned() })
    }
}

pub(super) fn link(inventory: &Inventory<'_>, draft: &mut Draft) {
    for workload in inventory.workloads() {
        // Pods can differ from the template: during a rollout, and in the claims of a StatefulSet.
        let pods = inventory.pods_of(workload).iter().copied().filter(|pod| pod.is_active());
        for reference in pods.chain(workload.template()).flat_map(references_of) {
            link_reference(workload, &reference, inventory, draft);
        }
    }
    for (ingress, spec) in inventory.ingresses() {
        for certificate in &spec.tls {
            link_reference(ingress, &Reference::new("Secret", certificate), inventory, draft);
        }
    }
}

fn link_reference(user: &Object, reference: &Reference<'_>, inventory: &Inventory<'_>, draft: &mut Draft) {
    let name = &reference.source.name;
    if name.is_empty() || name == ROOT_CERTIFICATE {
        return;
    }
    let problem = match inventory.find(user.namespace(), reference.kind, name) {
        Some(object) => reference.missing_key(object),
        None if reference.is_optional => return,
        None => Some(Breakage::NotFound),
    };
    let used = draft.require(user.namespace(), reference.kind, name);
    draft.relate(user.id(), RelationKind::Uses, used, problem);
}

fn references_of(pod: &Pod) -> Vec<Reference<'_>> {
    let mut references = Vec::new();
    for container in pod.all_containers() {
        for variable in &container.env {
            references.extend(references_in(&variable.value_from));
        }
        references.extend(container.env_from.iter().flat_map(references_in));
    }
    for volume in &pod.spec.volumes {
        references.extend(reference_to("ConfigMap", volume.config_map.as_ref()));
        references.extend(reference_to("Secret", volume.secret.as_ref()));
        references.extend(reference_to("PersistentVolumeClaim", volume.persistent_volume_claim.as_ref()));
        if let Some(projection) = &volume.projected {
            references.extend(projection.sources.iter().flat_map(references_in));
        }
    }
    // The kubelet tries to pull an image without a Secret that is missing.
    for source in &pod.spec.image_pull_secrets {
        references.push(Reference { kind: "Secret", source, is_optional: true });
    }
    references
}

fn references_in(sources: &Sources) -> impl Iterator<Item = Reference<'_>> {
    let config_map = reference_to("ConfigMap", sources.config_map.as_ref());
    let secret = reference_to("Secret", sources.secret.as_ref());
    config_map.into_iter().chain(secret)
}

fn reference_to<'a>(kind: &'static str, source: Option<&'a Source>) -> Option<Reference<'a>> {
    source.map(|source| Reference::new(kind, source))
}
