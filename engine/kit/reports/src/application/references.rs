//! Links workloads to the ConfigMaps, Secrets and claims that their pods use, and Ingresses to their certificates.
//! Counterpart: `VisitPodSecretNames` and `VisitPodConfigmapNames` in `pkg/api/v1/pod`.

use labkit_api::json::Json;
use serde_json::Value;

use super::cards::keys_of;
use super::inventory::{Inventory, ROOT_CERTIFICATE, containers_of, is_active, template_of};
use super::{Breakage, Draft, RelationKind, id_of};

struct Reference<'a> {
    kind: &'static str,
    name: &'a str,
    keys: Vec<&'a str>,
    is_optional: bool,
}

impl<'a> Reference<'a> {
    /// Reads a source such as a `secretKeyRef`, which has the object's name in `field`.
    fn read(kind: &'static str, source: &'a Value, field: &str) -> Option<Reference<'a>> {
        let name = source[field].as_str().filter(|name| !name.is_empty() && *name != ROOT_CERTIFICATE)?;
        let keys = source["items"].items().iter().chain([source]).filter_map(|item| item["key"].as_str());
        Some(Reference { kind, name, keys: keys.collect(), is_optional: source["optional"] == true })
    }

    fn missing_key(&self, object: &Value) -> Option<Breakage> {
        // Of an object that is encrypted at rest, only the name is known.
        if self.is_optional || object["metadata"]["uid"].is_null() {
            return None;
        }
        let key = self.keys.iter().find(|wanted| !keys_of(object).any(|key| key == **wanted))?;
        Some(Breakage::NoKey { key: (*key).to_owned() })
    }
}

pub(super) fn link(inventory: &Inventory<'_>, draft: &mut Draft) {
    for workload in inventory.workloads() {
        // Pods can differ from the template: during a rollout, and in the claims of a StatefulSet.
        let pods = inventory.pods_of(workload).iter().copied().filter(|pod| is_active(pod));
        for reference in pods.chain([template_of(workload)]).flat_map(references_of) {
            link_reference(workload, &reference, inventory, draft);
        }
    }
    for ingress in inventory.list("Ingress") {
        let certificates = ingress["spec"]["tls"].items().iter();
        for reference in certificates.filter_map(|tls| Reference::read("Secret", tls, "secretName")) {
            link_reference(ingress, &reference, inventory, draft);
        }
    }
}

fn link_reference(user: &Value, reference: &Reference<'_>, inventory: &Inventory<'_>, draft: &mut Draft) {
    let problem = match inventory.find(user.namespace(), reference.kind, reference.name) {
        Some(object) => reference.missing_key(object),
        None if reference.is_optional => return,
        None => Some(Breakage::NotFound),
    };
    let used = draft.require(user.namespace(), reference.kind, reference.name);
    draft.relate(id_of(user), RelationKind::Uses, used, problem);
}

fn references_of(pod: &Value) -> Vec<Reference<'_>> {
    let mut found = Vec::new();
    for container in containers_of(pod) {
        for variable in container["env"].items() {
            found.extend(Reference::read("ConfigMap", &variable["valueFrom"]["configMapKeyRef"], "name"));
            found.extend(Reference::read("Secret", &variable["valueFrom"]["secretKeyRef"], "name"));
        }
        for source in container["envFrom"].items() {
            found.extend(Reference::read("ConfigMap", &source["configMapRef"], "name"));
            found.extend(Reference::read("Secret", &source["secretRef"], "name"));
        }
    }
    for volume in pod["spec"]["volumes"].items() {
        found.extend(Reference::read("ConfigMap", &volume["configMap"], "name"));
        found.extend(Reference::read("Secret", &volume["secret"], "secretName"));
        found.extend(Reference::read("PersistentVolumeClaim", &volume["persistentVolumeClaim"], "claimName"));
        for source in volume["projected"]["sources"].items() {
            found.extend(Reference::read("ConfigMap", &source["configMap"], "name"));
            found.extend(Reference::read("Secret", &source["secret"], "name"));
        }
    }
    // The kubelet tries to pull an image without a Secret that is missing.
    for source in pod["spec"]["imagePullSecrets"].items() {
        let secret = Reference::read("Secret", source, "name");
        found.extend(secret.map(|secret| Reference { is_optional: true, ..secret }));
    }
    found
}
