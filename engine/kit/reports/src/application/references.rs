//! Links workloads to the ConfigMaps, Secrets and claims that their pods use, and Ingresses to their certificates.

use labkit_objects::kinds::Ingress;
use labkit_objects::{Object, OrEmpty, Reference, SECRET};

use super::inventory::{Inventory, ROOT_CERTIFICATE, card_id};
use super::{Breakage, Draft, RelationKind};

pub(super) fn link(inventory: &Inventory<'_>, draft: &mut Draft) {
    for workload in inventory.workloads() {
        // Pods can differ from the template: during a rollout, and in the claims of a StatefulSet.
        let specs = inventory.pods_of(workload).iter().filter(|pod| pod.is_active()).map(|pod| pod.spec());
        for reference in specs.chain(workload.pod_spec()).flat_map(Reference::of_pod) {
            link_reference(workload, reference, inventory, draft);
        }
    }
    for ingress in inventory.objects.list::<Ingress>("") {
        for tls in ingress.spec().tls.or_empty() {
            link_reference(
                ingress,
                Reference::new(SECRET, tls.secret_name.or_empty(), None),
                inventory,
                draft,
            );
        }
    }
}

fn link_reference(user: &Object, reference: Reference<'_>, inventory: &Inventory<'_>, draft: &mut Draft) {
    if reference.name.is_empty() || reference.name == ROOT_CERTIFICATE {
        return;
    }
    let problem = match inventory.objects.referenced(&user.id.namespace, reference) {
        Some(object) => missing_key(reference, object),
        None if reference.is_optional => return,
        None => Some(Breakage::NotFound),
    };
    let used = draft.require(&user.id.namespace, reference.kind, reference.name);
    draft.relate(card_id(user), RelationKind::Uses, used, problem);
}

fn missing_key(reference: Reference<'_>, object: &Object) -> Option<Breakage> {
    let is_encrypted = object.uid().is_empty();
    if reference.is_optional || is_encrypted {
        return None;
    }
    let data = object.data();
    let key = reference.keys().find(|key| !data.contains_key(key))?;
    Some(Breakage::NoKey { key: key.to_owned() })
}
