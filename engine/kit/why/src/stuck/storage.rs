//! Claims that are not bound, and the volumes that they could get.

use std::time::Duration;

use labkit_cluster::client::volume_matching::{self as matching, Mismatch};
use labkit_cluster::node::reasons::SetupObstacle;
use labkit_objects::kinds::{Claim, Node, PersistentVolume, Pod, StatefulSet, StorageClass};
use labkit_objects::{Id, Object, OrEmpty};
use labkit_text::text;

use super::starts::quote_event;
use crate::Inquiry;
use crate::answer::{Chain, Link, Linked, chain, either_at_fault, quote, some_of};

/// The controller looks at all claims at this interval.
const BINDING_TIME: Duration = Duration::from_secs(15);
const DEFAULT_CLASS: &str = "storageclass.kubernetes.io/is-default-class";
const SELECTED_NODE: &str = "volume.kubernetes.io/selected-node";

impl Inquiry<'_> {
    /// Finds a claim that keeps a pod off every node.
    pub(super) fn unusable_claim(&self, pod: &Pod) -> Option<Chain> {
        self.claim_ids(pod).iter().find_map(|id| {
            let Some(claim) = self.objects.get_typed::<Claim>(id) else {
                return Some(self.missing_claim(pod, id));
            };
            if claim.is_terminating() {
                return Some(vec![id.link(text!("The {id} is Terminating."))]);
            }
            // Such a claim is bound only after the scheduler has found a node.
            if self.waits_for_consumer(claim) {
                return None;
            }
            self.claim_of_pod(claim, pod).or_else(|| self.exclusive_user(claim, pod))
        })
    }

    /// Finds a claim of a pod that is not bound, also one that waits for the pod.
    pub(super) fn unbound_claim(&self, pod: &Pod) -> Option<Chain> {
        self.claim_ids(pod).iter().find_map(|id| self.claim_of_pod(self.objects.get_typed(id)?, pod))
    }

    /// Explains a claim that a pod names, but that does not exist.
    fn missing_claim(&self, pod: &Pod, id: &Id) -> Chain {
        let missing = self.missing_object(id);
        if !self.causes_of(&missing).is_empty() {
            return vec![missing];
        }
        // If nobody has deleted the claim, the name is the likelier mistake.
        let workload = &self.objects.workload_of(pod).id;
        let text = text!("The {workload} names the claim {claim}.", claim = id.name);
        vec![missing, workload.setting("volumes", text).open()]
    }

    /// Examines a claim of a pod, and names the `volumeClaimTemplates` that it may come from.
    fn claim_of_pod(&self, claim: &Claim, pod: &Pod) -> Option<Chain> {
        let mut links = self.examine_claim(claim)?;
        let set = self.objects.workload_of(pod);
        let templates =
            set.typed::<StatefulSet>().map_or(&[][..], |set| set.spec().volume_claim_templates.or_empty());
        if links.last()?.is_open && !templates.is_empty() {
            let id = &set.id;
            let text = text!("The claim comes from the volumeClaimTemplates of the {id}.");
            links.push(id.setting("volumeClaimTemplates", text).open());
        }
        Some(links)
    }

    /// Finds another pod that uses a claim with the access mode ReadWriteOncePod.
    fn exclusive_user(&self, claim: &Claim, pod: &Pod) -> Option<Chain> {
        let id = &claim.id;
        if !has_access_mode(claim, "ReadWriteOncePod") {
            return None;
        }
        let user =
            &self.users_of(id).into_iter().find(|user| user.id != pod.id && !user.node().is_empty())?.id;
        let text = text!("The {id} has the access mode ReadWriteOncePod, and the {user} uses it.");
        Some(vec![id.setting("accessModes", text)])
    }

    /// Returns the ReadWriteOnce claim that a pod waits for, and the pod that has got it on another node.
    pub(super) fn holder_elsewhere(&self, pod: &Pod) -> Option<(Id, &Pod)> {
        let waits = |pod: &Pod| matches!(self.pod_reasons(pod).setup, Some(SetupObstacle::Attachment { .. }));
        if !waits(pod) {
            return None;
        }
        self.claim_ids(pod).into_iter().find_map(|id| {
            if !has_access_mode(self.objects.get_typed(&id)?, "ReadWriteOnce") {
                return None;
            }
            let is_holder =
                |user: &&Pod| !user.node().is_empty() && user.node() != pod.node() && !waits(user);
            let holder = self.users_of(&id).into_iter().find(is_holder)?;
            Some((id, holder))
        })
    }

    pub(super) fn volumes_of(&self, pod: &Pod) -> Vec<&PersistentVolume> {
        self.claim_ids(pod).iter().filter_map(|id| self.volume_of(self.objects.get_typed(id)?)).collect()
    }

    pub(super) fn volume_of(&self, claim: &Claim) -> Option<&PersistentVolume> {
        self.objects.find("", claim.spec().volume_name.as_ref()?)
    }

    /// Returns the pod that uses a claim, or the claim that uses a volume.
    pub(super) fn user_of_storage(&self, object: &Object) -> Option<&Id> {
        if let Some(volume) = object.typed::<PersistentVolume>() {
            let claim = matching::claim_key(&volume.resource)?;
            return Some(&self.objects.find::<Claim>(&claim.namespace, &claim.name)?.id);
        }
        let id = &object.typed::<Claim>()?.id;
        let mut pods = self.objects.list::<Pod>(&id.namespace).into_iter();
        Some(&pods.find(|pod| self.claim_ids(pod).contains(id))?.id)
    }

    fn users_of(&self, claim: &Id) -> Vec<&Pod> {
        let mut pods = self.objects.list::<Pod>(&claim.namespace);
        pods.retain(|pod| !pod.has_ended() && self.claim_ids(pod).contains(claim));
        pods
    }

    fn claim_ids(&self, pod: &Pod) -> Vec<Id> {
        matching::claims(&pod.resource)
            .map(|name| self.objects.id("PersistentVolumeClaim", &pod.id.namespace, &name))
            .collect()
    }

    /// Whether a claim is not bound because no pod with a node uses it.
    fn waits_for_consumer(&self, claim: &Claim) -> bool {
        let class = self.objects.find::<StorageClass>("", claim.spec().storage_class_name.or_empty());
        matching::waits_for_consumer(class.map(|class| &class.resource))
            && claim.spec().volume_name.or_empty().is_empty()
            && claim.annotation(SELECTED_NODE).is_none()
    }

    /// Examines a claim that is not bound.
    pub(super) fn examine_claim(&self, claim: &Claim) -> Option<Chain> {
        let id = &claim.id;
        let volume_name = claim.spec().volume_name.or_empty();
        let named_volume = || self.objects.id("PersistentVolume", "", volume_name);
        match claim.status().phase.or_empty() {
            "Bound" => return None,
            "Lost" => {
                return Some(vec![
                    id.link(text!("The {id} has lost its volume.")),
                    self.missing_object(&named_volume()),
                ]);
            }
            _ => {}
        }
        let link =
            id.setting("spec", text!("The {id} is not bound to a volume.")).command(id.kubectl("describe"));
        if let Some(rest) = self.controller_outage("persistentvolume-binder-controller") {
            return Some(chain(link, rest));
        }
        let rest = if volume_name.is_empty() {
            self.without_volume(claim)
        } else {
            match self.objects.get_typed(&named_volume()) {
                Some(volume) => self.explain_mismatch(claim, volume).map(|link| vec![link]),
                None => Some(vec![self.missing_object(&named_volume())]),
            }
        };
        Some(match rest {
            Some(rest) if rest.iter().all(|link| link.is_intended) => chain(link.intended(), rest),
            Some(rest) => chain(link, rest),
            None if self.is_within(BINDING_TIME, claim.creation_date()) => vec![link.passing()],
            None => vec![link.and(text!("labkit finds no reason for that.")).open()],
        })
    }

    /// Explains a claim that names no volume.
    fn without_volume(&self, claim: &Claim) -> Option<Chain> {
        let class_name = claim.spec().storage_class_name.or_empty();
        let class = self.objects.find::<StorageClass>("", class_name);
        let provisioner = class.map_or("", |class| class.resource.provisioner.as_str());
        let has_provisioner = !["", "kubernetes.io/no-provisioner"].contains(&provisioner);
        if self.waits_for_consumer(claim)
            && let Some(link) = self.without_consumer(claim, has_provisioner)
        {
            return Some(vec![link]);
        }
        if has_provisioner && let Some(class) = class {
            let event = self.objects.event(claim, |event| {
                matches!(event.reason(), "ProvisioningFailed" | "ExternalProvisioning")
            });
            let text = text!("The provisioner {provisioner} of its StorageClass has created no volume.");
            return Some(vec![class.id.setting("provisioner", text).and_maybe(event.map(quote_event))]);
        }
        let mut free = self.objects.list::<PersistentVolume>("");
        free.retain(|volume| volume.status().phase.or_empty() != "Bound");
        let (of_class, others): (Vec<&PersistentVolume>, Vec<&PersistentVolume>) =
            free.iter().partition(|volume| volume.spec().storage_class_name.or_empty() == class_name);
        // If any volume fits, the claim only waits for the controller.
        let mismatches: Option<Vec<Link>> =
            of_class.iter().map(|volume| self.explain_mismatch(claim, volume)).collect();
        if let Some(first) = mismatches?.into_iter().next() {
            return Some(vec![first]);
        }
        let mut links = self.unusable_class(claim, class);
        if let Some(other) = others.iter().find(|volume| volume.status().phase.or_empty() == "Available") {
            let last = links.pop()?;
            links.push(last.and(self.explain_mismatch(claim, other)?.text));
        }
        Some(links)
    }

    /// Explains a claim whose StorageClass is not set, does not exist, or has no volume for it.
    fn unusable_class(&self, claim: &Claim, class: Option<&StorageClass>) -> Chain {
        let id = &claim.id;
        let class_name = claim.spec().storage_class_name.or_empty();
        if class.is_some() {
            let text =
                text!("Its StorageClass {class_name} creates no volumes, and has none that is available.");
            return vec![id.link(text).command("kubectl get pv".to_owned()).open()];
        }
        if class_name.is_empty() {
            let text = text!("It has no StorageClass, and no volume without one is available.");
            return chain(id.setting("storageClassName", text), self.former_default(claim));
        }
        let request = id.setting("storageClassName", text!("It asks for the StorageClass {class_name}."));
        either_at_fault(request, self.missing_object(&self.objects.id("StorageClass", "", class_name)))
    }

    /// Explains a claim whose class waits for a pod, unless a pod waits for the claim in turn.
    fn without_consumer(&self, claim: &Claim, has_provisioner: bool) -> Option<Link> {
        let id = &claim.id;
        let class = claim.spec().storage_class_name.or_empty();
        let link = id.link(text!(
            "Its StorageClass {class} has the binding mode WaitForFirstConsumer, so it waits until the scheduler places a pod that uses it."
        ));
        let users = self.users_of(id);
        let Some(user) = users.first() else { return Some(link.intended()) };
        if !user.node().is_empty() {
            let text = text!("The {user} has a nodeName, and so passes the scheduler by.", user = user.id);
            return Some(self.blame_template(link.and(text), user, &["nodeName"]));
        }
        has_provisioner.then(|| link.open())
    }

    /// Finds the change that left the cluster without a default StorageClass for a claim that names none.
    fn former_default(&self, claim: &Claim) -> Option<Link> {
        let classes = self.objects.list::<StorageClass>("");
        let has_default = classes.iter().any(|class| class.annotation(DEFAULT_CLASS) == Some("true"));
        if has_default || claim.spec().storage_class_name.is_some() {
            return None;
        }
        let link =
            Link::new("storageclass", text!("No StorageClass is the default."), "kubectl get storageclass");
        Some(link.origins(classes.iter().map(|class| class.id.update(DEFAULT_CLASS))))
    }

    /// Explains a volume that is on none of the nodes that a pod may use.
    pub(super) fn out_of_reach(&self, volume: &PersistentVolume, pod: &Pod) -> Link {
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
    pub(super) fn volume_without_node(&self, volume: &PersistentVolume) -> Option<Link> {
        let id = &volume.id;
        let terms = &volume.spec().node_affinity.as_ref()?.required.as_ref()?.node_selector_terms;
        if terms.is_empty() || !self.nodes_of(volume).is_empty() {
            return None;
        }
        let expressions = terms.iter().flat_map(|term| term.match_expressions.or_empty());
        let wanted = some_of(expressions.clone().map(|expression| {
            let values = some_of(expression.values.or_empty());
            format!("{} {} ({values})", expression.key, expression.operator)
        }));
        let nodes = self.objects.list::<Node>("");
        let relabeled = expressions.flat_map(|expression| {
            nodes.iter().map(|node| node.id.update(&format!("labels.{}", expression.key)))
        });
        let link = id.setting(
            "nodeAffinity",
            text!("The {id} needs a node with the labels {wanted}, and there is none."),
        );
        Some(link.origins(relabeled).command("kubectl get nodes --show-labels".to_owned()))
    }

    /// Returns the nodes on which a volume can be used.
    fn nodes_of(&self, volume: &PersistentVolume) -> Vec<&Node> {
        let mut nodes = self.objects.list::<Node>("");
        nodes.retain(|node| matching::is_usable_on(&volume.resource, &node.resource));
        nodes
    }

    /// Says why a claim cannot get a volume. Either may be wrong, so the link is open.
    fn explain_mismatch(&self, claim: &Claim, candidate: &PersistentVolume) -> Option<Link> {
        let id = &candidate.id;
        if candidate.status().phase.or_empty() == "Released" {
            return Some(Link { is_intended: false, ..examine_volume(candidate)?.pop()? });
        }
        if let Some(holder) = matching::claim_key(&candidate.resource)
            && holder != claim.id.object_key()
        {
            return Some(
                id.setting("claimRef", text!("The {id} is reserved for the claim {holder}.")).open(),
            );
        }
        let selector = claim.spec().selector.as_ref();
        let (field, text) = match matching::check(&candidate.resource, &claim.resource) {
            Err(Mismatch::Capacity { requested, capacity }) => {
                ("storage", text!("It asks for {requested}, but the {id} has only {capacity}."))
            }
            Err(Mismatch::AccessMode { missing: mode }) => {
                ("accessModes", text!("It asks for the access mode {mode}, which the {id} does not offer."))
            }
            Err(Mismatch::Class) => match matching::class_of_volume(&candidate.resource) {
                "" => ("storageClassName", text!("The {id} is available, but has no storageClassName.")),
                class => (
                    "storageClassName",
                    text!("The {id} is available, but has the storageClassName {class}."),
                ),
            },
            Err(other) => {
                ("spec", text!("The {id} does not fit: \"{why}\"", why = quote(&other.to_string())))
            }
            Ok(()) if selector.is_some() && !candidate.is_selected_by(selector) => {
                ("labels", text!("Its selector does not match the labels of the {id}."))
            }
            Ok(()) => return self.volume_without_node(candidate).map(Link::open),
        };
        Some(id.setting(field, text).open())
    }
}

fn has_access_mode(claim: &Claim, wanted: &str) -> bool {
    claim.spec().access_modes.or_empty().iter().any(|mode| mode == wanted)
}

/// Examines a volume that is released or has failed.
pub(super) fn examine_volume(volume: &PersistentVolume) -> Option<Chain> {
    let id = &volume.id;
    let link = match volume.status().phase.or_empty() {
        "Released" => {
            let claim = volume.spec().claim_ref.as_ref()?.name.or_empty();
            let text = text!(
                "The {id} is Released: its claimRef still names an earlier claim {claim}, so no other claim can get it."
            );
            id.link(text).intended()
        }
        "Failed" => id.link(text!(
            "The {id} has failed: \"{message}\"",
            message = quote(volume.status().message.or_empty())
        )),
        _ => return None,
    };
    Some(vec![link])
}
