//! Objects whose deletion does not end.

use jiff::Timestamp;
use labkit_objects::Object;
use labkit_objects::kinds::Pod;
use labkit_text::{Text, text};

use super::condition_link;
use crate::Inquiry;
use crate::answer::{Chain, Link, Linked, Origin, chain, some_of};
use crate::health::MARGIN;

impl Inquiry<'_> {
    /// Explains an object that has a deletion timestamp, but still exists.
    pub(super) async fn explain_terminating(&self, object: &Object) -> Chain {
        let id = &object.id;
        let finalizers: Vec<&str> = object.metadata.finalizers.iter().map(String::as_str).collect();
        let running = object.typed::<Pod>().filter(|pod| !pod.node().is_empty() && !pod.has_ended());
        if let Some(chain) = running.and_then(|pod| self.on_silent_node(pod)) {
            return chain;
        }
        if id.kind == "Namespace" || finalizers.contains(&"foregroundDeletion") {
            return self.with_dependents(object).await;
        }
        if let Some(user) = self.user_of_storage(object) {
            let text = text!("The {id} is Terminating. Its deletion waits as long as the {user} uses it.");
            return vec![Link { subject: user.reference(), ..deletion_link(object, text) }];
        }
        // A Job's pod has a finalizer also while its containers stop.
        let is_stopping = running.is_some() && self.until(deletion_date(object)).is_some();
        if !finalizers.is_empty() && !is_stopping {
            let finalizers = some_of(finalizers);
            let text =
                text!("The {id} is Terminating, and stays until these finalizers are removed: {finalizers}.");
            return vec![deletion_link(object, text)];
        }
        vec![self.in_grace_period(object)]
    }

    /// Finds a terminating pod whose kubelet cannot confirm that it has stopped.
    fn on_silent_node(&self, pod: &Pod) -> Option<Chain> {
        let id = &pod.id;
        let node = pod.node();
        let silence = self.absent_node(node)?;
        let link = deletion_link(
            pod,
            text!(
                "The {id} is Terminating, because only the kubelet of {node} can confirm that it has stopped, and that kubelet is silent."
            ),
        );
        // The history of an eviction leads to the node by itself.
        let is_evicted = pod.has_reason("DisruptionTarget", "DeletionByTaintManager");
        let cause = silence.last()?.subject.clone();
        if is_evicted && self.causes_of(&link).last().is_some_and(|last| last.subject == cause) {
            return Some(vec![
                Link { subject: cause, ..link }.command(format!("kubectl describe node {node}")),
            ]);
        }
        Some(chain(link, silence))
    }

    /// Explains a namespace, or an object that is deleted in the foreground. Both wait for their dependents.
    async fn with_dependents(&self, object: &Object) -> Chain {
        let id = &object.id;
        if let Some(dependent) = self.terminating_dependent(object) {
            let other = &dependent.id;
            let link =
                deletion_link(object, text!("The {id} is Terminating, and waits until the {other} is gone."));
            let is_circle = object.metadata.owner_references.iter().any(|owner| owner.uid == dependent.uid());
            let circle = text!("The two wait for each other, because their owner references form a circle.");
            return match self.examine_object(dependent).await {
                Some(rest) => chain(link, rest),
                None if is_circle => vec![link, id.link(circle)],
                None => vec![link.open()],
            };
        }
        let link = deletion_link(object, text!("The {id} is Terminating."));
        let controller =
            if id.kind == "Namespace" { "namespace-controller" } else { "garbage-collector-controller" };
        if let Some(rest) = self.controller_outage(controller) {
            return chain(link, rest);
        }
        let mut conditions = object.conditions.iter();
        let Some(failure) = conditions.find(|condition| id.kind == "Namespace" && condition.is_true()) else {
            let is_new = self.is_within(MARGIN, deletion_date(object));
            return vec![if is_new { link.passing() } else { link.open() }];
        };
        let mut links = vec![link, condition_link(id, failure).open()];
        if failure.name == "NamespaceDeletionDiscoveryFailure" {
            let mut apis = self.objects.list_of_kind("APIService", "");
            apis.retain(|api| !api.is("Available"));
            links.extend(self.first_problem_of_any(&apis).await.unwrap_or_default());
        }
        links
    }

    fn terminating_dependent(&self, owner: &Object) -> Option<&Object> {
        let is_namespace = owner.id.kind == "Namespace";
        let namespace = if is_namespace { &owner.id.name } else { &owner.id.namespace };
        let is_dependent = |object: &Object| {
            let mut references = object.metadata.owner_references.iter();
            is_namespace || references.any(|reference| reference.uid == owner.uid())
        };
        let kinds = self.objects.kinds.iter().filter(|kind| kind.is_namespaced);
        let mut contents = kinds.flat_map(|kind| self.objects.list_of_kind(&kind.name, namespace));
        contents.find(|object| object.id != owner.id && object.is_terminating() && is_dependent(object))
    }

    /// Says when the grace period of an object ends, or has ended.
    fn in_grace_period(&self, object: &Object) -> Link {
        let id = &object.id;
        let end = deletion_date(object);
        if let Some(left) = self.until(end) {
            let text = text!(
                "The {id} is Terminating. Its containers have until the end of the grace period to stop, which is in {left}."
            );
            return deletion_link(object, text).passing();
        }
        let age = self.since(end);
        let text = text!(
            "The {id} is Terminating, and its grace period ended {age} ago. labkit does not know why it remains."
        );
        deletion_link(object, text).open()
    }
}

fn deletion_date(object: &Object) -> Option<Timestamp> {
    object.metadata.deletion_timestamp.map(|time| time.0)
}

fn deletion_link(object: &Object, text: Text) -> Link {
    object.id.link(text).origin(Origin::Deletion { key: object.id.key.clone() })
}
