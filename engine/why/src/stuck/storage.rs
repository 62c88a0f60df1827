//! Claims that are not bound, and the volumes that they could get.

use labkit_api::Quantity;
use labkit_api::json::Json;
use labkit_api::pod_phase::PodPhase;
use labkit_text::{Text, text};

use super::scheduling::admits;
use crate::Inquiry;
use crate::answer::{Chain, Link, Origin, chain, misfit, quote};
use crate::objects::{Id, Object};

const DEFAULT_CLASS: &str = "storageclass.kubernetes.io/is-default-class";

impl Inquiry<'_> {
    /// Finds a claim of a pod that is missing or not bound.
    pub(super) fn claims_of(&self, pod: &Object) -> Option<Chain> {
        self.claim_ids(pod).iter().find_map(|id| match self.objects.get(id) {
            Some(claim) if claim.is_terminating() => Some(vec![id.link(text!("The {id} is Terminating."))]),
            Some(claim) => self
                .claim(claim)
                .map(|chain| self.with_claim_template(chain, pod))
                .or_else(|| self.exclusive(claim, pod)),
            None => {
                let workload = &self.objects.workload_of(pod).id;
                let named = workload
                    .setting("volumes", text!("The {workload} names the claim {claim}.", claim = id.name));
                let missing = self.missing(id);
                // If nobody has deleted the claim, the name is the likelier mistake.
                Some(if self.behind(&missing).is_empty() {
                    vec![missing, named.open()]
                } else {
                    vec![missing]
                })
            }
        })
    }

    /// A claim that a StatefulSet has created may be wrong because of its template.
    fn with_claim_template(&self, mut chain: Chain, pod: &Object) -> Chain {
        let set = self.objects.workload_of(pod);
        if chain.last().is_some_and(|last| last.is_open)
            && !set["spec"]["volumeClaimTemplates"].items().is_empty()
        {
            let text = text!("The claim comes from the volumeClaimTemplates of the {id}.", id = set.id);
            chain.push(set.id.setting("volumeClaimTemplates", text).open());
        }
        chain
    }

    fn exclusive(&self, claim: &Object, pod: &Object) -> Option<Chain> {
        let (id, pods) = (&claim.id, self.objects.list("Pod", &claim.id.namespace));
        claim["spec"]["accessModes"].items().iter().find(|mode| *mode == "ReadWriteOncePod")?;
        let is_user =
            |own: &&Object| own.id != pod.id && !own.has_ended() && self.claim_ids(own).contains(id);
        let user = &pods.into_iter().find(is_user)?.id;
        Some(vec![id.setting(
            "accessModes",
            text!("The {id} has the access mode ReadWriteOncePod, and the {user} uses it."),
        )])
    }

    pub(super) fn volumes_of(&self, pod: &Object) -> Vec<&Object> {
        let volume = |id: &Id| {
            self.objects.find("PersistentVolume", "", self.objects.get(id)?["spec"]["volumeName"].text())
        };
        self.claim_ids(pod).iter().filter_map(volume).collect()
    }

    /// Returns the pod that uses a claim, or the claim that uses a volume.
    pub(super) fn user_of_storage(&self, object: &Object) -> Option<&Id> {
        let user = match object.id.kind.as_str() {
            "PersistentVolumeClaim" => self
                .objects
                .list("Pod", &object.id.namespace)
                .into_iter()
                .find(|pod| self.claim_ids(pod).contains(&object.id)),
            "PersistentVolume" => self.objects.find(
                "PersistentVolumeClaim",
                object["spec"]["claimRef"]["namespace"].text(),
                object["spec"]["claimRef"]["name"].text(),
            ),
            _ => None,
        };
        Some(&user?.id)
    }

    fn claim_ids(&self, pod: &Object) -> Vec<Id> {
        let names = pod["spec"]["volumes"]
            .items()
            .iter()
            .map(|volume| volume["persistentVolumeClaim"]["claimName"].text());
        names
            .filter(|name| !name.is_empty())
            .map(|name| self.objects.id("PersistentVolumeClaim", &pod.id.namespace, name))
            .collect()
    }

    pub(super) fn claim(&self, claim: &Object) -> Option<Chain> {
        let (id, class_name, volume_name) =
            (&claim.id, claim["spec"]["storageClassName"].text(), claim["spec"]["volumeName"].text());
        if claim["status"]["phase"] == "Bound" {
            return None;
        }
        let link =
            id.setting("spec", text!("The {id} is not bound to a volume.")).command(id.kubectl("describe"));
        if let Some(rest) = self.controller("persistentvolume-binder-controller") {
            return Some(chain(link, rest));
        }
        let mut volumes = self.objects.list("PersistentVolume", "");
        volumes.retain(|volume| match volume_name {
            "" => {
                volume["spec"]["storageClassName"].text() == class_name
                    && volume["status"]["phase"] != "Bound"
            }
            name => volume.id.name == name,
        });
        if volumes.is_empty() && !volume_name.is_empty() {
            return Some(vec![link, self.missing(&self.objects.id("PersistentVolume", "", volume_name))]);
        }
        let class = self.objects.find("StorageClass", "", class_name);
        if class.is_some_and(|class| class["volumeBindingMode"] == "WaitForFirstConsumer")
            && self.user_of_storage(claim).is_none()
        {
            let text = text!(
                "Its StorageClass {class_name} has the binding mode WaitForFirstConsumer, so it waits until a pod uses it."
            );
            return Some(vec![link, id.link(text)]);
        }
        let provisioner = class.map_or("", |class| class["provisioner"].text());
        if !provisioner.is_empty() && provisioner != "kubernetes.io/no-provisioner" && volume_name.is_empty()
        {
            let message = self
                .objects
                .event(claim, |reason, _| matches!(reason, "ProvisioningFailed" | "ExternalProvisioning"))?;
            let text = text!(
                "The provisioner {provisioner} of its StorageClass has created no volume: \"{message}\"",
                message = quote(message)
            );
            return Some(vec![link, class?.id.setting("provisioner", text)]);
        }
        let mismatches: Option<Vec<Chain>> =
            volumes.iter().map(|volume| self.mismatch(claim, volume)).collect();
        let rest = mismatches?.into_iter().next().unwrap_or_else(|| match class {
            None if class_name.is_empty() => {
                let text = text!("It has no StorageClass, and no volume without one is available.");
                let asks = id.setting("storageClassName", text);
                chain(asks, self.former_default(claim))
            }
            None => {
                let asks =
                    id.setting("storageClassName", text!("It asks for the StorageClass {class_name}."));
                misfit(asks, self.missing(&self.objects.id("StorageClass", "", class_name)))
            }
            Some(_) => vec![
                id.link(text!(
                    "Its StorageClass {class_name} creates no volumes, and has none that is available."
                ))
                .command("kubectl get pv".to_owned())
                .open(),
            ],
        });
        Some(chain(link, rest))
    }

    /// Finds the change that left the cluster without a default StorageClass for a claim that names none.
    fn former_default(&self, claim: &Object) -> Option<Link> {
        let classes = self.objects.list("StorageClass", "");
        if !claim["spec"]["storageClassName"].is_null()
            || classes.iter().any(|class| class["metadata"]["annotations"][DEFAULT_CLASS] == "true")
        {
            return None;
        }
        let mut links = classes.iter().map(|class| {
            let origin = Origin::Update { key: class.id.key.clone(), field: DEFAULT_CLASS.to_owned() };
            class
                .id
                .link(text!("No StorageClass is the default."))
                .origin(origin)
                .command("kubectl get storageclass".to_owned())
        });
        links.find(|link| !self.behind(link).is_empty())
    }

    /// Says why a claim cannot get a volume.
    fn mismatch(&self, claim: &Object, candidate: &Object) -> Option<Chain> {
        let (id, reserved) = (&candidate.id, candidate["spec"]["claimRef"]["name"].text());
        let size = |object: &Object, pointer| Quantity::parse(object.at_pointer(pointer).text()).ok();
        let (wanted, capacity) =
            (size(claim, "/spec/resources/requests/storage")?, size(candidate, "/spec/capacity/storage")?);
        let mode = claim["spec"]["accessModes"]
            .items()
            .iter()
            .find(|mode| !candidate["spec"]["accessModes"].items().contains(mode));
        let terms = candidate["spec"]["nodeAffinity"]["required"]["nodeSelectorTerms"].items();
        let (field, text): (_, Text) = match mode.map(Json::text) {
            _ if candidate["status"]["phase"] == "Released" => return volume(candidate),
            _ if !reserved.is_empty() && reserved != claim.id.name => {
                ("claimRef", text!("The {id} is reserved for the claim {reserved}."))
            }
            _ if wanted > capacity => {
                ("storage", text!("It asks for {wanted}, but the {id} has only {capacity}."))
            }
            Some(mode) => {
                ("accessModes", text!("It asks for the access mode {mode}, which the {id} does not offer."))
            }
            None if claim["spec"]["selector"].is_object()
                && !candidate.is_selected_by(&claim["spec"]["selector"]) =>
            {
                ("labels", text!("Its selector does not match the labels of the {id}."))
            }
            None if !self.objects.list("Node", "").iter().any(|node| admits(terms, node))
                && !terms.is_empty() =>
            {
                ("nodeAffinity", text!("No node matches the node affinity of the {id}."))
            }
            None => return None,
        };
        Some(vec![id.setting(field, text).open()])
    }
}

pub(super) fn volume(volume: &Object) -> Option<Chain> {
    let (id, claim) = (&volume.id, volume["spec"]["claimRef"]["name"].text());
    let text = match volume["status"]["phase"].text() {
        "Released" => text!(
            "The {id} is Released: its claimRef still names an earlier claim {claim}, so no other claim can get it."
        ),
        "Failed" => {
            text!("The {id} has failed: \"{message}\"", message = quote(volume["status"]["message"].text()))
        }
        _ => return None,
    };
    Some(vec![id.link(text)])
}
