//! Claims that are not bound, and the volumes that they could get.

use k8s_openapi::api::core::v1::{Node, PersistentVolume, PersistentVolumeClaim};
use labkit_api::json::Json;
use labkit_api::pod_phase::PodPhase;
use labkit_cluster::client::volume_matching::{self as matching, Mismatch};
use labkit_text::text;

use super::starts::reports;
use crate::Inquiry;
use crate::answer::{Chain, Link, chain, misfit, quote, some_of};
use crate::objects::{Id, Object};

const DEFAULT_CLASS: &str = "storageclass.kubernetes.io/is-default-class";
const SELECTED_NODE: &str = "volume.kubernetes.io/selected-node";

impl Inquiry<'_> {
    /// Finds a claim that keeps a pod off every node.
    pub(super) fn claims_of(&self, pod: &Object) -> Option<Chain> {
        self.claim_ids(pod).iter().find_map(|id| {
            let Some(claim) = self.objects.get(id) else { return Some(self.missing_claim(pod, id)) };
            if claim.is_terminating() {
                return Some(vec![id.link(text!("The {id} is Terminating."))]);
            }
            // Such a claim is bound only after the scheduler has found a node.
            if self.waits_for_consumer(claim) {
                return None;
            }
            self.claim_of_pod(claim, pod).or_else(|| self.exclusive(claim, pod))
        })
    }

    /// Finds a claim of a pod that is not bound, also one that waits for the pod.
    pub(super) fn unbound_claim(&self, pod: &Object) -> Option<Chain> {
        self.claim_ids(pod).iter().find_map(|id| self.claim_of_pod(self.objects.get(id)?, pod))
    }

    fn missing_claim(&self, pod: &Object, id: &Id) -> Chain {
        let missing = self.missing(id);
        if !self.behind(&missing).is_empty() {
            return vec![missing];
        }
        // If nobody has deleted the claim, the name is the likelier mistake.
        let workload = &self.objects.workload_of(pod).id;
        let text = text!("The {workload} names the claim {claim}.", claim = id.name);
        vec![missing, workload.setting("volumes", text).open()]
    }

    /// A claim that a StatefulSet has created may be wrong because of its template.
    fn claim_of_pod(&self, claim: &Object, pod: &Object) -> Option<Chain> {
        let mut links = self.claim(claim)?;
        let set = self.objects.workload_of(pod);
        if links.last()?.is_open && !set["spec"]["volumeClaimTemplates"].items().is_empty() {
            let id = &set.id;
            let text = text!("The claim comes from the volumeClaimTemplates of the {id}.");
            links.push(id.setting("volumeClaimTemplates", text).open());
        }
        Some(links)
    }

    fn exclusive(&self, claim: &Object, pod: &Object) -> Option<Chain> {
        let id = &claim.id;
        claim["spec"]["accessModes"].items().iter().find(|mode| *mode == "ReadWriteOncePod")?;
        let user =
            &self.users_of(id).into_iter().find(|user| user.id != pod.id && !user.node().is_empty())?.id;
        let text = text!("The {id} has the access mode ReadWriteOncePod, and the {user} uses it.");
        Some(vec![id.setting("accessModes", text)])
    }

    /// Returns a ReadWriteOnce claim of a pod, and a pod that uses it on another node.
    pub(super) fn holder_elsewhere(&self, pod: &Object) -> Option<(Id, &Object)> {
        self.claim_ids(pod).into_iter().find_map(|id| {
            self.objects.get(&id)?["spec"]["accessModes"]
                .items()
                .iter()
                .find(|mode| *mode == "ReadWriteOnce")?;
            let is_elsewhere = |user: &&Object| !user.node().is_empty() && user.node() != pod.node();
            let holder = self.users_of(&id).into_iter().find(is_elsewhere)?;
            Some((id, holder))
        })
    }

    pub(super) fn volumes_of(&self, pod: &Object) -> Vec<&Object> {
        let volume = |id: &Id| {
            self.objects.find("PersistentVolume", "", self.objects.get(id)?["spec"]["volumeName"].text())
        };
        self.claim_ids(pod).iter().filter_map(volume).collect()
    }

    /// Returns the pod that uses a claim, or the claim that uses a volume.
    pub(super) fn user_of_storage(&self, object: &Object) -> Option<&Id> {
        let claim = &object["spec"]["claimRef"];
        let user = match object.id.kind.as_str() {
            "PersistentVolumeClaim" => {
                let mut pods = self.objects.list("Pod", &object.id.namespace).into_iter();
                pods.find(|pod| self.claim_ids(pod).contains(&object.id))
            }
            "PersistentVolume" => {
                self.objects.find("PersistentVolumeClaim", claim["namespace"].text(), claim["name"].text())
            }
            _ => None,
        };
        Some(&user?.id)
    }

    fn users_of(&self, claim: &Id) -> Vec<&Object> {
        let mut pods = self.objects.list("Pod", &claim.namespace);
        pods.retain(|pod| !pod.has_ended() && self.claim_ids(pod).contains(claim));
        pods
    }

    fn claim_ids(&self, pod: &Object) -> Vec<Id> {
        let Some(typed) = pod.typed() else { return Vec::new() };
        matching::claims(&typed)
            .map(|name| self.objects.id("PersistentVolumeClaim", &pod.id.namespace, &name))
            .collect()
    }

    /// Whether a claim is not bound because no pod with a node uses it.
    fn waits_for_consumer(&self, claim: &Object) -> bool {
        let class = self.objects.find("StorageClass", "", claim["spec"]["storageClassName"].text());
        matching::waits_for_consumer(class.and_then(Object::typed).as_ref())
            && claim["spec"]["volumeName"].text().is_empty()
            && claim["metadata"]["annotations"][SELECTED_NODE].is_null()
    }

    pub(super) fn claim(&self, claim: &Object) -> Option<Chain> {
        let id = &claim.id;
        let volume_name = claim["spec"]["volumeName"].text();
        let named = || self.objects.id("PersistentVolume", "", volume_name);
        match claim["status"]["phase"].text() {
            "Bound" => return None,
            "Lost" => {
                return Some(vec![id.link(text!("The {id} has lost its volume.")), self.missing(&named())]);
            }
            _ => {}
        }
        let link =
            id.setting("spec", text!("The {id} is not bound to a volume.")).command(id.kubectl("describe"));
        if let Some(rest) = self.controller("persistentvolume-binder-controller") {
            return Some(chain(link, rest));
        }
        let rest = if volume_name.is_empty() {
            self.without_volume(claim)
        } else {
            match self.objects.get(&named()) {
                Some(volume) => self.mismatch(claim, volume).map(|link| vec![link]),
                None => Some(vec![self.missing(&named())]),
            }
        };
        Some(match rest {
            Some(rest) => chain(link, rest),
            None => vec![link.and(text!("labkit finds no reason for that.")).open()],
        })
    }

    /// Explains a claim that names no volume.
    fn without_volume(&self, claim: &Object) -> Option<Chain> {
        let id = &claim.id;
        let class_name = claim["spec"]["storageClassName"].text();
        let class = self.objects.find("StorageClass", "", class_name);
        let provisioner = class.map_or("", |class| class["provisioner"].text());
        let provisions = !["", "kubernetes.io/no-provisioner"].contains(&provisioner);
        if self.waits_for_consumer(claim)
            && let Some(link) = self.without_consumer(claim, provisions)
        {
            return Some(vec![link]);
        }
        if let Some(class) = class.filter(|_| provisions) {
            let event = self
                .objects
                .event(claim, |reason| matches!(reason, "ProvisioningFailed" | "ExternalProvisioning"));
            let text = text!("The provisioner {provisioner} of its StorageClass has created no volume.");
            return Some(vec![class.id.setting("provisioner", text).and_maybe(event.map(reports))]);
        }
        let mut free = self.objects.list("PersistentVolume", "");
        free.retain(|volume| volume["status"]["phase"] != "Bound");
        let (of_class, others): (Vec<&Object>, Vec<&Object>) =
            free.iter().partition(|volume| volume["spec"]["storageClassName"].text() == class_name);
        let mismatches: Option<Vec<Link>> =
            of_class.iter().map(|volume| self.mismatch(claim, volume)).collect();
        if let Some(first) = mismatches?.into_iter().next() {
            return Some(vec![first]);
        }
        let mut links = match class {
            None if class_name.is_empty() => {
                let text = text!("It has no StorageClass, and no volume without one is available.");
                chain(id.setting("storageClassName", text), self.former_default(claim))
            }
            None => {
                let asks =
                    id.setting("storageClassName", text!("It asks for the StorageClass {class_name}."));
                misfit(asks, self.missing(&self.objects.id("StorageClass", "", class_name)))
            }
            Some(_) => {
                let text = text!(
                    "Its StorageClass {class_name} creates no volumes, and has none that is available."
                );
                vec![id.link(text).command("kubectl get pv".to_owned()).open()]
            }
        };
        if let Some(other) = others.iter().find(|volume| volume["status"]["phase"] == "Available") {
            let last = links.pop()?;
            links.push(last.and(self.mismatch(claim, other)?.text));
        }
        Some(links)
    }

    /// Explains a claim whose class waits for a pod, unless a pod waits for the claim in turn.
    fn without_consumer(&self, claim: &Object, provisions: bool) -> Option<Link> {
        let id = &claim.id;
        let class = claim["spec"]["storageClassName"].text();
        let link = id.link(text!(
            "Its StorageClass {class} has the binding mode WaitForFirstConsumer, so it waits until the scheduler places a pod that uses it."
        ));
        let users = self.users_of(id);
        let Some(user) = users.first() else { return Some(link) };
        if !user.node().is_empty() {
            let text = text!("The {user} has a nodeName, and so passes the scheduler by.", user = user.id);
            return Some(self.in_template(link.and(text), user, &["nodeName"]));
        }
        provisions.then(|| link.open())
    }

    /// Finds the change that left the cluster without a default StorageClass for a claim that names none.
    fn former_default(&self, claim: &Object) -> Option<Link> {
        let classes = self.objects.list("StorageClass", "");
        let has_default =
            classes.iter().any(|class| class["metadata"]["annotations"][DEFAULT_CLASS] == "true");
        if has_default || !claim["spec"]["storageClassName"].is_null() {
            return None;
        }
        let link =
            Link::new("storageclass", text!("No StorageClass is the default."), "kubectl get storageclass");
        Some(link.origins(classes.iter().map(|class| class.id.update(DEFAULT_CLASS))))
    }

    /// Explains a volume that none of the nodes has which a pod may use.
    pub(super) fn out_of_reach(&self, volume: &Object, pod: &Object) -> Link {
        let workload = &self.objects.workload_of(pod).id;
        let id = &volume.id;
        if let Some(link) = self.volume_without_node(volume) {
            return link.open();
        }
        let nodes = some_of(self.nodes_of(volume).iter().map(|node| &node.id.name));
        let text = text!(
            "The {id} can be used only on {nodes}, which the {workload} or its other volumes rule out."
        );
        let link = workload.setting("nodeSelector", text).origin(workload.update("affinity"));
        link.command(id.kubectl("describe")).open()
    }

    /// Finds a volume whose node affinity matches no node.
    pub(super) fn volume_without_node(&self, volume: &Object) -> Option<Link> {
        let id = &volume.id;
        let terms = volume["spec"]["nodeAffinity"]["required"]["nodeSelectorTerms"].items();
        if terms.is_empty() || !self.nodes_of(volume).is_empty() {
            return None;
        }
        let expressions = terms.iter().flat_map(|term| term["matchExpressions"].items());
        let wanted = some_of(expressions.clone().map(|expression| {
            let values = some_of(expression["values"].items().iter().map(Json::text));
            format!("{} {} ({values})", expression["key"].text(), expression["operator"].text())
        }));
        let nodes = self.objects.list("Node", "");
        let relabeled = expressions.flat_map(|expression| {
            nodes.iter().map(|node| node.id.update(&format!("labels.{}", expression["key"].text())))
        });
        let link = id.setting(
            "nodeAffinity",
            text!("The {id} needs a node with the labels {wanted}, and there is none."),
        );
        Some(link.origins(relabeled).command("kubectl get nodes --show-labels".to_owned()))
    }

    /// Returns the nodes on which a volume can be used.
    fn nodes_of(&self, volume: &Object) -> Vec<&Object> {
        let typed: Option<PersistentVolume> = volume.typed();
        let mut nodes = self.objects.list("Node", "");
        nodes.retain(|node| {
            typed
                .as_ref()
                .zip(node.typed::<Node>())
                .is_some_and(|(volume, node)| matching::is_usable_on(volume, &node))
        });
        nodes
    }

    /// Says why a claim cannot get a volume. Either may be wrong, so the link is open.
    fn mismatch(&self, claim: &Object, candidate: &Object) -> Option<Link> {
        let id = &candidate.id;
        if candidate["status"]["phase"] == "Released" {
            return volume(candidate)?.pop();
        }
        let typed: PersistentVolume = candidate.typed()?;
        let typed_claim: PersistentVolumeClaim = claim.typed()?;
        let reserved = matching::claim_key(&typed).filter(|holder| *holder != claim.id.object_key());
        let selector = &claim["spec"]["selector"];
        let (field, text) = match matching::check(&typed, &typed_claim) {
            _ if let Some(holder) = reserved => {
                ("claimRef", text!("The {id} is reserved for the claim {holder}."))
            }
            Err(Mismatch::Capacity { requested, capacity }) => {
                ("storage", text!("It asks for {requested}, but the {id} has only {capacity}."))
            }
            Err(Mismatch::AccessMode { missing: mode }) => {
                ("accessModes", text!("It asks for the access mode {mode}, which the {id} does not offer."))
            }
            Err(Mismatch::Class) => match matching::class_of_volume(&typed) {
                "" => ("storageClassName", text!("The {id} is available, but has no storageClassName.")),
                class => (
                    "storageClassName",
                    text!("The {id} is available, but has the storageClassName {class}."),
                ),
            },
            Err(other) => {
                ("spec", text!("The {id} does not fit: \"{why}\"", why = quote(&other.to_string())))
            }
            Ok(()) if selector.is_object() && !candidate.is_selected_by(selector) => {
                ("labels", text!("Its selector does not match the labels of the {id}."))
            }
            Ok(()) => return self.volume_without_node(candidate).map(Link::open),
        };
        Some(id.setting(field, text).open())
    }
}

pub(super) fn volume(volume: &Object) -> Option<Chain> {
    let id = &volume.id;
    let claim = volume["spec"]["claimRef"]["name"].text();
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
