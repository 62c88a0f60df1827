//! Why something happened: follows a write back to the one that made its author act, up to a person, a fault or a timer.

use std::collections::BTreeSet;

use labkit_objects::kinds::{Node, Pod};
use labkit_objects::{Id, Object, OrEmpty};
use labkit_text::{Text, text};

use crate::Inquiry;
use crate::answer::{
    Chain, LINKS_MAX, Link, Linked, Origin, PastWrite, Suspect, chain, millis, quote, some_of,
};
use crate::changes::{Author, Change};
use crate::fields::has_part;
use crate::triggers::Trigger;

/// The most writes that a history lists.
const HISTORY_MAX: usize = 40;
const ADMINISTRATOR: &str = "kubernetes-admin";

impl Inquiry<'_> {
    /// Whether a write belongs to a preparation that the student must not see.
    pub(crate) fn is_hidden(&self, change: &Change) -> bool {
        self.circumstances.hidden.iter().any(|records| records.contains(&change.record))
    }

    /// Explains the last thing that happened to an object that works.
    pub(crate) async fn latest_event(&self, object: &Object) -> Chain {
        if let Some(pod) = object.typed()
            && let Some(restart) = self.restart(pod).await
        {
            return restart;
        }
        // The only change to most pods is their binding.
        let is_event = |change: &&Change| {
            change.is_creation() || change.settings().iter().any(|field| field.path != "spec.nodeName")
        };
        match self.changes.of(&object.id.key).find(is_event) {
            Some(change) if self.is_hidden(change) => Vec::new(),
            Some(change) => self.back_from(change, ""),
            None if self.changes.has_dropped_writes => vec![forgotten(&object.id)],
            None => Vec::new(),
        }
    }

    /// Explains an object that has been deleted.
    pub(crate) fn deletion(&self, id: &Id) -> Chain {
        let deletion = self.changes.of(&id.key).find(|change| change.is_deletion());
        let gone = id.link(text!("The {id} no longer exists.")).command(events_of(id));
        chain(gone, deletion.map_or_else(|| vec![forgotten(id)], |change| self.back_from(change, "")))
    }

    /// Returns the actions that led to the state that a link describes.
    pub(crate) fn causes_of(&self, link: &Link) -> Chain {
        // The latest origin has made the difference, even if its links must stay hidden.
        let actions = link.origins.iter().filter_map(|origin| self.follow_origin(link, origin));
        actions.max_by_key(|(at_ms, _)| *at_ms).map_or_else(Vec::new, |(_, links)| links)
    }

    /// Returns the time of the action at an origin, and the links that explain it.
    fn follow_origin(&self, link: &Link, origin: &Origin) -> Option<(u64, Chain)> {
        let (change, field) = match origin {
            Origin::Fault { components } => {
                let fault = self.fault_on(components, self.now())?;
                return Some((fault.at_ms?, vec![fault]));
            }
            Origin::File { node, path } => {
                let edit = self.file_change(node, path)?;
                return Some((edit.at_ms?, vec![edit]));
            }
            Origin::Deletion { key } => (self.changes.of(key).find(|change| change.is_deletion())?, ""),
            Origin::Write { key, field } => (self.last_write_to(link, key, field)?, *field),
            Origin::Update { key, field } => {
                let update = self.last_write_to(link, key, field).filter(|change| change.is_update())?;
                (update, field.as_str())
            }
        };
        // An object that has worked since its creation did not break at that time.
        let has_worked = || self.objects.id_of(&change.key).is_some_and(|id| self.was_ready(&id));
        let is_left_out = self.is_hidden(change) || (change.is_creation() && has_worked());
        let links = if is_left_out { Vec::new() } else { self.back_from(change, field) };
        Some((millis(change.at), links))
    }

    /// Returns the last write that set a field of an object. Writes to a template after the link's pod was created do not
    /// count.
    fn last_write_to(&self, link: &Link, key: &str, field: &str) -> Option<&Change> {
        let template = link.template.as_ref().filter(|template| template.key == key);
        self.changes.of(key).find(|change| {
            let is_early_enough = template.is_none_or(|template| change.at <= template.at);
            is_early_enough && (change.is_creation() || change.sets(field))
        })
    }

    /// Returns the latest deletion of an object of a kind that `is_wanted` accepts. The empty namespace stands for all.
    pub(crate) fn last_deletion(
        &self,
        kind: &str,
        namespace: &str,
        is_wanted: impl Fn(&Object) -> bool,
    ) -> Option<Origin> {
        let prefix = self.objects.kind(kind)?.prefix(namespace);
        let gone = self.changes.last_writes(&prefix).filter(|write| write.after.is_none());
        let last = gone.filter(|write| is_wanted(write.object())).max_by_key(|write| write.at)?;
        Some(Origin::Deletion { key: last.key.clone() })
    }

    /// Whether a pod, or a pod of a workload, has ever been ready.
    pub(crate) fn was_ready(&self, id: &Id) -> bool {
        self.changes
            .of(&id.key)
            .take_while(|change| !change.is_creation())
            .any(|change| change.object().is("Ready") || change.object().workload().ready_pods > Some(0))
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
        let writes = runs.filter_map(|run| self.past_write(run[0], run[run.len() - 1]));
        let mut writes: Vec<PastWrite> = writes.take(HISTORY_MAX + 1).collect();
        let note = if writes.len() > HISTORY_MAX {
            Some(id.link(text!("These are the last {HISTORY_MAX} writes.")))
        } else if !hidden.is_empty() {
            Some(preparation_is_hidden(id))
        } else if shown.iter().any(|change| change.is_creation()) {
            None
        } else if self.changes.has_dropped_writes {
            Some(forgotten(id))
        } else {
            Some(id.link(text!("The {id} has existed since the cluster started.")))
        };
        writes.truncate(HISTORY_MAX);
        writes.reverse();
        (writes, note.into_iter().collect())
    }

    /// Describes consecutive writes as one. Returns `None` if they have changed nothing that a user would see.
    fn past_write(&self, newest: &Change, oldest: &Change) -> Option<PastWrite> {
        let fields = newest.fields_since(oldest);
        let who = self.who(newest);
        let text = if newest.is_creation() {
            text!("{who} created it.")
        } else if newest.is_deletion() {
            text!("{who} deleted it.")
        } else if newest.after.is_none() {
            text!("{who} finished its deletion.")
        } else if !fields.is_empty() || newest.object().uid().is_empty() {
            text!("{who} changed it.")
        } else {
            return None;
        };
        Some(PastWrite { at_ms: millis(newest.at), revision: newest.revision, text, fields })
    }

    /// Follows a write back through the components that reacted to each other, up to a person, a fault or a timer.
    /// `field` is a part of the path of the field that matters most, or empty.
    pub(crate) fn back_from(&self, change: &Change, mut field: &str) -> Chain {
        let mut links = Vec::new();
        let mut next = Some(change);
        while links.len() < 2 * LINKS_MAX
            && let Some(change) = next.take()
        {
            let Some(id) = self.objects.id_of(&change.key) else { break };
            if self.is_hidden(change) {
                links.push(preparation_is_hidden(&id));
                break;
            }
            let action = self.describe_write(change, &id, field);
            // The field matters only for the first write.
            field = "";
            let link = id.link(action).command(events_of(&id)).at(change.at);
            let Author::Component(name) = &change.author else {
                links.push(Link { suspect: Suspect::of(change, &id), ..link });
                break;
            };
            let because =
                |reason: Text| if reason.en.is_empty() { link.clone() } else { link.clone().and(reason) };
            match self.trigger(name, change, &id) {
                Some(Trigger::Write(reason, earlier)) => {
                    links.push(because(reason));
                    next = Some(earlier);
                }
                Some(Trigger::Other(reason, rest)) => links.extend(chain(because(reason), rest)),
                None if self.changes.has_dropped_writes => links.extend([link, forgotten(&id)]),
                None => links.push(because(text!("labkit does not know what led to that."))),
            }
        }
        links
    }

    /// Names the author of a write, as the subject of a sentence.
    fn who(&self, change: &Change) -> Text {
        let is_prepared =
            self.circumstances.preparations.iter().any(|records| records.contains(&change.record));
        match &change.author {
            Author::User { .. } | Author::EtcdClient if is_prepared => text!("The lab"),
            Author::User { name, client } => match (&**name, quote(client).as_str()) {
                (ADMINISTRATOR, "kubectl") => text!("You"),
                (ADMINISTRATOR, "") => text!("A client without a name"),
                (ADMINISTRATOR, client) => text!("The client {client}"),
                (user, "kubectl" | "") => text!("The user {user}", user = quote(user)),
                (user, client) => text!("The client {client} of the user {user}", user = quote(user)),
            },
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

    /// Says who did what to an object.
    fn describe_write(&self, change: &Change, id: &Id, field: &str) -> Text {
        let who = self.who(change);
        if change.is_creation() {
            return text!("{who} created the {id}.");
        }
        if change.is_deletion() && change.is_eviction {
            return text!("{who} evicted the {id}.");
        }
        if change.is_deletion() || change.after.is_none() {
            return text!("{who} deleted the {id}.");
        }
        if change.ends_in("Succeeded") {
            return text!("The {id} succeeded.");
        }
        if change.ends_in("Failed")
            && let Some(pod) = change.pod()
        {
            return failure(pod);
        }
        describe_update(&who, change, id, field)
    }
}

/// Describes an update by the changed field that matters most, which is one with `field` in its path.
fn describe_update(who: &Text, change: &Change, id: &Id, field: &str) -> Text {
    let mut fields = change.settings();
    if fields.is_empty() {
        fields = change.fields().to_vec();
    }
    // The name of an item in a list is already in the paths of its other fields.
    fields.sort_by_key(|changed| (!has_part(&changed.path, field), changed.path.ends_with("].name")));
    match fields.first().map(|first| (&first.path, &first.after)) {
        Some((path, Some(_))) if path.starts_with("metadata.ownerReferences") => {
            text!("{who} gave the {id} an owner.")
        }
        Some((path, Some(_))) if path.starts_with("spec.taints") => {
            let taints = change.object().typed::<Node>().map_or(&[][..], Node::taints);
            let keys: BTreeSet<&String> = taints.iter().map(|taint| &taint.key).collect();
            text!("{who} tainted the {id} with {taint}.", taint = some_of(keys))
        }
        Some((path, None)) if path.starts_with("spec.taints") => {
            text!("{who} removed a taint from the {id}.")
        }
        Some((path, Some(_))) if path.starts_with("spec.claimRef") || path == "spec.volumeName" => {
            text!("{who} bound the {id}.")
        }
        Some((path, Some(_))) if id.kind == "Secret" => text!("{who} changed {path} of the {id}."),
        Some((path, Some(value))) => text!("{who} set {path} of the {id} to `{value}`."),
        Some((path, None)) => text!("{who} removed {path} from the {id}."),
        None => text!("{who} changed the {id}."),
    }
}

fn failure(pod: &Pod) -> Text {
    let id = &pod.id;
    match (pod.status().message.or_empty(), pod.failed_container()) {
        ("", Some((name, end))) => text!(
            "The {id} failed, because its container {name} ended with code {code} ({reason}).",
            code = end.exit_code,
            reason = quote(end.reason.or_empty())
        ),
        (message, _) => text!("The {id} has failed: \"{message}\"", message = quote(message)),
    }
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
