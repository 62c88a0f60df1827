//! Why something happened: follows a write back to the one that made its author act, up to a person, a fault or a timer.
//!
//! A controller acts on the state that it sees, not on one event. So the rules here look for the latest earlier write to
//! the objects that the controller reads.

use std::time::Duration;

use labkit_text::{Text, text};
use serde_json::Value;

use crate::answer::{Chain, Link, Origin, PastWrite, chain, millis, quote, some_of};
use crate::changes::{Author, Change};
use crate::objects::{Id, Object, Pointers, controller_of};
use crate::{Fault, Inquiry, LINKS_MAX};

/// The most writes that a history lists.
const HISTORY_MAX: usize = 40;

/// What made a component write.
enum Trigger<'a> {
    /// The reason, and the earlier write.
    Write(Text, &'a Change),
    /// The reason, and the links that lead further back.
    Other(Text, Chain),
}

impl Inquiry<'_> {
    pub(crate) fn is_hidden(&self, change: &Change) -> bool {
        self.circumstances.hidden.iter().any(|records| records.contains(&change.record))
    }

    /// Explains the last thing that happened to an object that works.
    pub(crate) fn latest_event(&self, object: &Object) -> Chain {
        if let Some(restart) = self.restart(object) {
            return restart;
        }
        // The only change to most pods is their binding.
        let is_event = |change: &&Change| {
            change.is_creation() || change.settings().iter().any(|field| field.path != "spec.nodeName")
        };
        match self.changes.of(&object.id.key).find(is_event) {
            Some(change) if self.is_hidden(change) => Vec::new(),
            Some(change) => self.back_from(change, ""),
            None if self.changes.is_thinned => vec![forgotten(&object.id)],
            None => Vec::new(),
        }
    }

    pub(crate) fn deletion(&self, id: &Id) -> Chain {
        let deletion = self.changes.of(&id.key).find(|change| change.is_deletion());
        let gone = id.link(text!("The {id} no longer exists.")).command(events_of(id));
        chain(gone, deletion.map_or_else(|| vec![forgotten(id)], |change| self.back_from(change, "")))
    }

    /// Returns the deeds that led to the state that a link describes.
    pub(crate) fn behind(&self, link: &Link) -> Chain {
        let (change, field) = match &link.origin {
            None => (None, ""),
            Some(Origin::Fault { components }) => {
                return Vec::from_iter(self.fault_on(components, self.now()));
            }
            Some(Origin::Deletion { key }) => (self.changes.of(key).find(|change| change.is_deletion()), ""),
            Some(Origin::Write { key, field }) => {
                let sets = |change: &Change| change.settings().iter().any(|own| own.path.contains(field));
                (self.changes.of(key).find(|change| change.is_creation() || sets(change)), *field)
            }
        };
        change
            .filter(|change| !self.is_hidden(change))
            .map_or_else(Vec::new, |change| self.back_from(change, field))
    }

    /// Lists the latest writes to an object, and says which ones are missing.
    pub(crate) fn writes_to(&self, id: &Id) -> (Vec<PastWrite>, Chain) {
        let (hidden, shown): (Vec<_>, Vec<_>) =
            self.changes.of(&id.key).partition(|change| self.is_hidden(change));
        // A component reports its progress in many small writes.
        let is_report = |change: &Change| {
            matches!(change.author, Author::Component(_))
                && change.is_update()
                && change.settings().is_empty()
        };
        let runs = shown
            .chunk_by(|newer, older| is_report(newer) && is_report(older) && newer.author == older.author);
        let writes = runs.filter_map(|run| {
            let change = run[0];
            let (fields, who) = (change.fields_since(run[run.len() - 1]), self.who(change));
            let text = match () {
                () if change.is_creation() => text!("{who} created it."),
                () if change.is_deletion() => text!("{who} deleted it."),
                () if change.after.is_none() => text!("{who} finished its deletion."),
                () if fields.is_empty() && !change.object().is_null() => return None,
                () => text!("{who} changed it."),
            };
            Some(PastWrite { at_ms: millis(change.at), revision: change.revision, text, fields })
        });
        let mut writes = Vec::from_iter(writes.take(HISTORY_MAX + 1));
        let note = match () {
            () if writes.len() > HISTORY_MAX => {
                Some(id.link(text!("These are the last {HISTORY_MAX} writes.")))
            }
            () if !hidden.is_empty() => Some(preparation_is_hidden(id)),
            () if shown.iter().any(|change| change.is_creation()) => None,
            () if self.changes.is_thinned => Some(forgotten(id)),
            () => Some(id.link(text!("The {id} has existed since the cluster started."))),
        };
        writes.truncate(HISTORY_MAX);
        writes.reverse();
        (writes, Vec::from_iter(note))
    }

    /// `field` is a word in the path of the field that matters most.
    fn back_from(&self, change: &Change, field: &str) -> Chain {
        let (mut links, mut next, mut field) = (Vec::new(), Some(change), field);
        while let Some(change) = next.take().filter(|_| links.len() < 2 * LINKS_MAX) {
            let Some(id) = self.objects.id_of(&change.key) else { break };
            if self.is_hidden(change) {
                links.push(preparation_is_hidden(&id));
                break;
            }
            let deed = self.deed(change, &id, std::mem::take(&mut field));
            let (reason, rest) = match &change.author {
                Author::Component(name) => match self.trigger(name, change, &id) {
                    Some(Trigger::Write(reason, earlier)) => {
                        next = Some(earlier);
                        (Some(reason), Vec::new())
                    }
                    Some(Trigger::Other(reason, rest)) => (Some(reason), rest),
                    None if self.changes.is_thinned => (None, vec![forgotten(&id)]),
                    None => (Some(text!("labkit does not know what led to that.")), Vec::new()),
                },
                _ => (None, Vec::new()),
            };
            let text =
                Text::joined([&deed].into_iter().chain(reason.iter().filter(|own| !own.en.is_empty())), " ");
            links.extend(chain(id.link(text).command(events_of(&id)).at(change.at), rest));
        }
        links
    }

    fn who(&self, change: &Change) -> Text {
        let is_prepared =
            self.circumstances.preparations.iter().any(|records| records.contains(&change.record));
        match &change.author {
            Author::Person(_) | Author::EtcdClient if is_prepared => text!("The lab"),
            Author::Person(user) if &**user == "kubernetes-admin" => text!("You"),
            Author::Person(user) => text!("The user {user}", user = quote(user)),
            Author::OnNode(node) => text!("A program on {node}"),
            Author::EtcdClient => text!("A client of etcd"),
            Author::Program(name) if name.contains('/') => text!("The service account {name}"),
            Author::Program(name) => text!("The program {name}"),
            Author::Component(name) => match name.split_once('/') {
                Some(("kubelet", node)) => text!("The kubelet of {node}"),
                Some(("scheduler", _)) => text!("The scheduler"),
                _ if name.starts_with("apiServer") => text!("The API server"),
                _ => text!("The {name}", context = "controller"),
            },
        }
    }

    fn deed(&self, change: &Change, id: &Id, field: &str) -> Text {
        let (who, mut fields) = (self.who(change), change.settings());
        if fields.is_empty() {
            fields = change.fields();
        }
        // The name of an item in a list is already in the paths of its other fields.
        fields.sort_by_key(|own| (!own.path.contains(field), own.path.ends_with("].name")));
        let taints = change.object().items("/spec/taints").iter().map(|taint| taint.text("/key"));
        match fields.first().map(|own| (&own.path, &own.after)) {
            _ if change.is_creation() => text!("{who} created the {id}."),
            _ if change.is_deletion() && change.is_eviction => text!("{who} evicted the {id}."),
            _ if change.is_deletion() || change.after.is_none() => text!("{who} deleted the {id}."),
            Some((path, Some(_))) if path.starts_with("spec.taints") => {
                text!(
                    "{who} tainted the {id} with {taint}.",
                    taint = some_of(std::collections::BTreeSet::from_iter(taints))
                )
            }
            Some((path, Some(_))) if id.kind == "Secret" => text!("{who} changed {path} of the {id}."),
            Some((path, Some(value))) => text!("{who} set {path} of the {id} to `{value}`."),
            Some((path, None)) => text!("{who} removed {path} from the {id}."),
            None => text!("{who} changed the {id}."),
        }
    }

    fn trigger(&self, component: &str, change: &Change, id: &Id) -> Option<Trigger<'_>> {
        let object = change.object();
        let alone = |reason| Some(Trigger::Other(reason, Vec::new()));
        let deletion_of = |other: &Id| self.earlier(change, other, Change::is_deletion);
        match component.split('/').next().unwrap_or_default() {
            "taint-eviction-controller" => self.taint_eviction(change),
            "node-lifecycle-controller" if id.kind == "Node" => {
                if object["spec"]["unschedulable"] == true && !is_silent(object) {
                    let cordon = self.earlier(change, id, |earlier| {
                        earlier.author != change.author && !earlier.settings().is_empty()
                    });
                    return Some(Trigger::Write(Text::default(), cordon?));
                }
                let components = ["node", "kubelet"].map(|part| format!("{part}/{}", id.name));
                let fault = Vec::from_iter(self.fault_on(&components, change.at));
                is_silent(object)
                    .then(|| Trigger::Other(text!("Its kubelet had stopped sending heartbeats."), fault))
            }
            "pod-garbage-collector-controller" => {
                let node = deletion_of(&self.objects.id("Node", "", object.text("/spec/nodeName")));
                Some(Trigger::Write(text!("Its node no longer existed."), node?))
            }
            "namespace-controller" => {
                let namespace = deletion_of(&self.objects.id("Namespace", "", &id.namespace));
                Some(Trigger::Write(text!("Its namespace was being deleted."), namespace?))
            }
            "garbage-collector-controller" => {
                let mut owners = object.items("/metadata/ownerReferences").iter();
                let owner = owners.find_map(|owner| deletion_of(&self.owner_id(id, owner)));
                Some(Trigger::Write(text!("Its owner had been deleted."), owner?))
            }
            "scheduler" => {
                let is_preemptor = |earlier: &&Change| {
                    let priority = |pod: &Value| pod.number("/spec/priority");
                    earlier.is_creation()
                        && earlier.key.starts_with("/registry/pods/")
                        && priority(earlier.object()) > priority(object)
                };
                let preemptor =
                    self.changes.before(change).find(is_preemptor).filter(|_| change.is_deletion());
                Some(Trigger::Write(text!("A pod with a higher priority needed its place."), preemptor?))
            }
            "horizontal-pod-autoscaler-controller" => alone(text!(
                "A HorizontalPodAutoscaler keeps the number within its limits, and in line with its metrics."
            )),
            "ttl-after-finished-controller" => alone(text!("Its ttlSecondsAfterFinished had passed.")),
            "cronjob-controller" if change.is_creation() => alone(text!("The CronJob's schedule was due.")),
            "cronjob-controller" => alone(text!("The CronJob keeps only its latest Jobs.")),
            "kubelet" if id.kind == "Pod" => {
                alone(text!("It mirrors a static pod, whose manifest is a file on the node."))
            }
            "kubelet"
            | "apiServer"
            | "serviceaccount-controller"
            | "root-ca-certificate-publisher-controller" => alone(text!("It does that in every cluster.")),
            _ => self.reconciliation(change, id),
        }
    }

    /// An owner's controller acts when the owner changes, or when another of its objects goes away.
    fn reconciliation(&self, change: &Change, id: &Id) -> Option<Trigger<'_>> {
        let reference = controller_of(change.object())?;
        let owner = self.owner_id(id, reference);
        let folder = change.key.strip_suffix(&id.name)?;
        self.changes.before(change).find_map(|earlier| {
            if earlier.key == owner.key {
                let is_intent = earlier.is_creation()
                    || earlier.settings().iter().any(|field| field.path.starts_with("spec"));
                return is_intent.then(|| Trigger::Write(Text::default(), earlier));
            }
            if !change.is_creation() {
                return None;
            }
            if owner.kind == "DaemonSet"
                && earlier.is_creation()
                && earlier.key.starts_with("/registry/minions/")
            {
                return Some(Trigger::Write(text!("The {owner} runs a pod on each node."), earlier));
            }
            let is_sibling = earlier.key.starts_with(folder)
                && controller_of(earlier.object()).is_some_and(|own| own["uid"] == reference["uid"]);
            let has_failed = |pod: &Change| {
                pod.fields()
                    .iter()
                    .any(|field| field.path == "status.phase" && field.after.as_deref() == Some("Failed"))
            };
            let is_relabeled =
                |pod: &Change| pod.settings().iter().any(|field| field.path.starts_with("metadata.labels"));
            match () {
                () if !is_sibling => None,
                () if earlier.is_deletion() && earlier.author == change.author => None,
                () if earlier.is_deletion() || is_relabeled(earlier) => {
                    Some(Trigger::Write(text!("The {owner} needed a replacement."), earlier))
                }
                () if has_failed(earlier) && earlier.object()["metadata"]["deletionTimestamp"].is_null() => {
                    let failed = earlier.object().text("/metadata/name");
                    Some(Trigger::Other(text!("It replaces the pod {failed}, which had failed."), Vec::new()))
                }
                () => None,
            }
        })
    }

    fn taint_eviction(&self, change: &Change) -> Option<Trigger<'_>> {
        let node = self.objects.id("Node", "", change.object().text("/spec/nodeName"));
        let adds_taint =
            |node: &Change| node.fields().iter().any(|field| field.after.as_deref() == Some("NoExecute"));
        let tainted = self.earlier(change, &node, adds_taint)?;
        let taints = tainted.object().items("/spec/taints");
        let applies = |toleration: &&Value| {
            taints.iter().any(|taint| {
                taint["effect"] == "NoExecute"
                    && (toleration["key"].is_null() || toleration["key"] == taint["key"])
            })
        };
        let tolerations = change.object().items("/spec/tolerations").iter().filter(applies);
        let reason = match tolerations.filter_map(|toleration| toleration.number("/tolerationSeconds")).min()
        {
            None => text!("It does not tolerate a taint of its node."),
            Some(seconds) => {
                text!("It had tolerated a taint of its node for {seconds} s, and that time was up.")
            }
        };
        Some(Trigger::Write(reason, tainted))
    }

    /// Returns the last fault on one of the components that was active at a time.
    pub(crate) fn fault_on(&self, components: &[String], at: Duration) -> Option<Link> {
        let hits = |fault: &&Fault| {
            let mut words = fault.target.split(|c: char| !c.is_ascii_alphanumeric() && !"/-.".contains(c));
            fault.at <= at
                && fault.healed.is_none_or(|healed| healed >= at)
                && words.any(|word| {
                    components.iter().any(|own| own == word || own.rsplit('/').next() == Some(word))
                })
        };
        let Fault { verb, target, at, is_students, .. } = self.circumstances.faults.iter().rfind(hits)?;
        let who = if *is_students { text!("You") } else { text!("The lab") };
        let text = match verb.as_str() {
            "powerOff" => text!("{who} powered off {node}.", node = target.trim_start_matches("node/")),
            "kill" => text!("{who} killed {target}."),
            _ => text!("{who} injected the fault {verb} into {target}."),
        };
        Some(Link::new(target, text, "").at(*at))
    }

    fn earlier(&self, change: &Change, id: &Id, is_wanted: impl Fn(&Change) -> bool) -> Option<&Change> {
        self.changes.before(change).find(|earlier| earlier.key == id.key && is_wanted(earlier))
    }

    fn owner_id(&self, owned: &Id, reference: &Value) -> Id {
        self.objects.id(reference.text("/kind"), &owned.namespace, reference.text("/name"))
    }
}

fn is_silent(node: &Value) -> bool {
    node.items("/status/conditions").iter().any(|own| own["type"] == "Ready" && own["status"] == "Unknown")
}

fn events_of(id: &Id) -> String {
    format!("kubectl events --for {}{}", id.reference(), id.namespace_flag())
}

fn forgotten(id: &Id) -> Link {
    id.link(text!("labkit no longer has the writes before that.")).command(String::new())
}

fn preparation_is_hidden(id: &Id) -> Link {
    id.link(text!("What the lab did to prepare this task is hidden until you have finished."))
        .command(String::new())
}
