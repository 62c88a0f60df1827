//! Where each object came from. An object keeps the origins that it had when the mirror first saw it, so an orphan still
//! descends from its owner, and an adopted object does not. Deleted objects are remembered for the sake of their dependents.

use std::collections::{BTreeMap, BTreeSet};

use jiff::Timestamp;
use k8s_openapi::api::apps::v1::StatefulSet;
use k8s_openapi::api::core::v1::{Event, PersistentVolume};
use labkit_kinds::stored::StoredKind;

use crate::authors::Components;
use crate::creators::creators_of;
use crate::kinds::{folder_of, key_in};
use crate::mirror::Mirrored;

/// Set on a volume that was made for its claim, as opposed to one that was only bound to it.
const PROVISIONED_BY: &str = "pv.kubernetes.io/provisioned-by";

/// Every object that the mirror has seen.
#[derive(Debug, Default)]
pub(crate) struct Lineage {
    by_uid: BTreeMap<String, Entry>,
    /// The objects that have had a key, in the order of their arrival. A StatefulSet also has the keys of its claims, with `*`
    /// for the ordinal.
    uids_by_key: BTreeMap<String, Vec<String>>,
}

#[derive(Debug)]
struct Entry {
    created_at: Option<Timestamp>,
    managers: Vec<String>,
    origins: Vec<Origin>,
}

/// An object that has caused another one, or that takes it along when it is deleted.
#[derive(Debug)]
enum Origin {
    /// An owner, the pod that has sent the request, the subject of an Event, or the claim of a provisioned volume.
    Uid(String),
    /// The key of the namespace, or of the definition of the kind.
    Container(String),
    /// The key of an object whose controller sets no owner: the Service of Endpoints, or the StatefulSet of a claim. It does
    /// not count for an object that a person has created.
    Controlled(String),
}

impl Lineage {
    pub fn learn_from(&mut self, object: &Mirrored) {
        let uid = object.uid();
        if self.by_uid.contains_key(uid) {
            return;
        }
        let writes = object.metadata.managed_fields.iter().flatten();
        let managers = writes.filter_map(|entry| entry.manager.clone()).collect();
        let entry = Entry { created_at: object.created_at(), managers, origins: origins_of(object) };
        self.by_uid.insert(uid.to_owned(), entry);
        for key in claim_keys_of(object).into_iter().chain([object.key.clone()]) {
            self.uids_by_key.entry(key).or_default().push(uid.to_owned());
        }
    }

    /// Returns these UIDs, and those of all objects that descend from them.
    pub fn with_descendants(&self, roots: &BTreeSet<String>, components: &Components) -> BTreeSet<String> {
        let mut children: BTreeMap<&str, Vec<&str>> = BTreeMap::new();
        for (uid, entry) in &self.by_uid {
            for parent in entry.origins.iter().filter_map(|origin| self.resolve(origin, entry, components)) {
                children.entry(parent).or_default().push(uid);
            }
        }
        let mut found = BTreeSet::new();
        let mut queue: Vec<&str> = roots.iter().map(String::as_str).collect();
        while let Some(uid) = queue.pop() {
            if found.insert(uid.to_owned()) {
                queue.extend(children.get(uid).into_iter().flatten());
            }
        }
        found
    }

    /// Returns the UID of an origin. An object that is younger than the entry cannot be its origin.
    fn resolve<'a>(&'a self, origin: &'a Origin, entry: &Entry, components: &Components) -> Option<&'a str> {
        let was_there =
            |uid: &&String| self.by_uid.get(*uid).is_none_or(|parent| parent.created_at <= entry.created_at);
        let uid = match origin {
            Origin::Uid(uid) => Some(uid).filter(was_there),
            Origin::Controlled(_) if !entry.managers.iter().all(|manager| components.contains(manager)) => {
                None
            }
            Origin::Container(key) | Origin::Controlled(key) => {
                self.uids_by_key.get(key)?.iter().rfind(was_there)
            }
        };
        uid.map(String::as_str)
    }
}

fn origins_of(object: &Mirrored) -> Vec<Origin> {
    let kind = &object.kind;
    let owners = object.metadata.owner_references.iter().flatten().map(|owner| owner.uid.clone());
    let uids = owners.chain(creators_of(&object.metadata)).chain(subject_of(object));
    let mut origins: Vec<Origin> = uids.map(Origin::Uid).collect();

    let definition = format!("{}{}.{}", StoredKind::definitions_folder(), kind.plural, kind.gvk.group);
    origins.push(Origin::Container(definition));
    if let Some(namespace) = object.namespace() {
        origins.push(Origin::Container(key_in(&folder_of("", "namespaces"), None, namespace)));
    }

    if kind.is("", "endpoints") {
        origins.push(Origin::Controlled(key_in(
            &folder_of("", "services"),
            object.namespace(),
            object.name(),
        )));
    }
    if kind.is("", "persistentvolumeclaims")
        && let Some((stem, ordinal)) = object.key.rsplit_once('-')
        && ordinal.parse::<u32>().is_ok()
    {
        origins.push(Origin::Controlled(format!("{stem}-*")));
    }
    origins
}

/// Returns the UID of the object that an Event is about, or of the claim that a volume was provisioned for.
fn subject_of(object: &Mirrored) -> Option<String> {
    if object.kind.is("", "events") {
        return object.decode::<Event>()?.involved_object.uid;
    }
    if object.kind.is("", "persistentvolumes")
        && object.metadata.annotations.as_ref()?.contains_key(PROVISIONED_BY)
    {
        return object.decode::<PersistentVolume>()?.spec?.claim_ref?.uid;
    }
    None
}

/// Returns the keys of the claims of a StatefulSet, such as `…/default/data-web-*`.
fn claim_keys_of(object: &Mirrored) -> Vec<String> {
    if !object.kind.is("apps", "statefulsets") {
        return Vec::new();
    }
    let templates = object.decode::<StatefulSet>().and_then(|set| set.spec.volume_claim_templates);
    let folder = folder_of("", "persistentvolumeclaims");
    let names = templates.into_iter().flatten().filter_map(|template| template.metadata.name);
    names.map(|name| key_in(&folder, object.namespace(), &format!("{name}-{}-*", object.name()))).collect()
}
