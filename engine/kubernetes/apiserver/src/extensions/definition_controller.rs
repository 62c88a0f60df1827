//! The controller of CustomResourceDefinitions: accepts their names, marks them as established, and deletes their
//! objects before they are removed. Counterparts:
//! `apiextensions-apiserver/pkg/controller/{status,establish,finalizer}`.
//!
//! Like upstream, every server runs this controller; compare-and-swap resolves conflicts.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use labkit_api::json::{flag, list, spec_of, string_list, text};
use labkit_api::{Object, Status, Time};
use labkit_kinds::conditions::{self, Condition};
use labkit_kinds::custom::kind::kind_of;
use labkit_kinds::groups::apiextensions::custom_resource_definitions::{CLEANUP_FINALIZER, KIND};
use serde_json::{Value, json};

use super::Extensions;
use crate::endpoints::query::{DeleteOptions, Query, Selectors};
use crate::registry::write::NoValidation;
use crate::registry::{Registry, status};

/// Interval between retries for definitions that could not be finished.
const RETRY: Duration = Duration::from_secs(5);

/// Whether a definition needs another reconcile.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Outcome {
    Settled,
    Unfinished,
}

/// Reconciles all definitions after every change. Never returns.
pub(crate) async fn run(extensions: Arc<Extensions>) {
    let registry = &extensions.registry;
    let cache = registry.synced_cache(&KIND).await;
    loop {
        let moved = cache.changed();
        extensions.refresh();
        let mut outcome = Outcome::Settled;
        for entry in cache.snapshot("").0 {
            match sync(registry, &entry.object()).await {
                Ok(Outcome::Settled) => {}
                Err(status) if status.is_not_found() || status.is_conflict() => {}
                Ok(Outcome::Unfinished) | Err(_) => outcome = Outcome::Unfinished,
            }
        }
        match outcome {
            Outcome::Settled => moved.await,
            Outcome::Unfinished => {
                let _ = tokio::time::timeout(RETRY, moved).await;
            }
        }
    }
}

/// Whether the controller is about to establish this definition.
pub(crate) fn will_establish(definition: &Object) -> bool {
    let is_refused =
        conditions::find(definition, "NamesAccepted").is_some_and(|found| found["status"] != "True");
    !is_refused && !definition.metadata.is_being_deleted() && !conditions::is_true(definition, "Established")
}

async fn sync(registry: &Registry, definition: &Object) -> Result<Outcome, Status> {
    let meta = &definition.metadata;
    if meta.is_being_deleted() {
        let is_held = meta.finalizers.iter().any(|finalizer| finalizer == CLEANUP_FINALIZER);
        return if is_held { finalize(registry, definition).await } else { Ok(Outcome::Settled) };
    }
    if definition.at(&["spec", "names"]) != definition.at(&["status", "acceptedNames"])
        || !conditions::is_true(definition, "NamesAccepted")
    {
        let taken = used_names(registry, definition);
        if accept_names(definition, &taken, now(registry)).rest.get("status") != definition.rest.get("status")
        {
            write(registry, definition, |live| accept_names(live, &taken, now(registry))).await?;
        }
    }
    let is_accepted = |live: &Object| {
        conditions::is_true(live, "NamesAccepted") && !conditions::is_true(live, "Established")
    };
    if is_accepted(definition) {
        write(registry, definition, |live| {
            let mut live = live.clone();
            if is_accepted(&live) {
                let message = "the initial names have been accepted";
                let condition =
                    Condition { name: "Established", is_true: true, reason: "InitialNamesAccepted", message };
                conditions::set(&mut live, condition, now(registry));
            }
            live
        })
        .await?;
    }
    Ok(Outcome::Settled)
}

fn now(registry: &Registry) -> Time {
    Time(registry.world.clock().now())
}

/// Updates the status of a definition.
async fn write(
    registry: &Registry,
    definition: &Object,
    change: impl FnMut(&Object) -> Object + Send,
) -> Result<(), Status> {
    status::write(registry, &KIND, &definition.metadata.name, change).await
}

/// Names that other definitions of the group use.
#[derive(Debug, Default)]
struct UsedNames {
    resources: BTreeSet<String>,
    kinds: BTreeSet<String>,
}

fn used_names(registry: &Registry, definition: &Object) -> UsedNames {
    let mut taken = UsedNames::default();
    for entry in registry.cache(&KIND).snapshot("").0 {
        let other = entry.object();
        let is_of_group = other.at(&["spec", "group"]) == definition.at(&["spec", "group"]);
        if !is_of_group || other.metadata.name == definition.metadata.name {
            continue;
        }
        let names = other.at(&["status", "acceptedNames"]).unwrap_or(&Value::Null);
        taken.resources.extend(["plural", "singular"].map(|name| text(names, name).to_owned()));
        taken.resources.extend(string_list(names, "shortNames"));
        taken.kinds.extend(["kind", "listKind"].map(|name| text(names, name).to_owned()));
    }
    taken
}

/// Returns the definition with `status.acceptedNames` and the condition `NamesAccepted`.
fn accept_names(definition: &Object, taken: &UsedNames, now: Time) -> Object {
    let asked = definition.at(&["spec", "names"]).unwrap_or(&Value::Null);
    let mut accepted = definition.at(&["status", "acceptedNames"]).cloned().unwrap_or_else(|| json!({}));
    let mut conflict: Option<(&str, String)> = None;
    let fresh = |wanted: &str, own: &str, used: &BTreeSet<String>| wanted == own || !used.contains(wanted);
    for (field, reason, used) in [
        ("plural", "PluralConflict", &taken.resources),
        ("singular", "SingularConflict", &taken.resources),
        ("shortNames", "ShortNamesConflict", &taken.resources),
        ("kind", "KindConflict", &taken.kinds),
        ("listKind", "ListKindConflict", &taken.kinds),
    ] {
        let in_use: Vec<String> = if field == "shortNames" {
            let own = string_list(&accepted, field);
            let wanted = string_list(asked, field).into_iter();
            wanted.filter(|wanted| !own.contains(wanted) && used.contains(wanted)).collect()
        } else {
            let wanted = text(asked, field);
            if fresh(wanted, text(&accepted, field), used) { Vec::new() } else { vec![wanted.to_owned()] }
        };
        if in_use.is_empty() {
            match asked.get(field) {
                Some(value) => accepted[field] = value.clone(),
                None => drop(accepted.as_object_mut().and_then(|names| names.shift_remove(field))),
            }
            continue;
        }
        let each: Vec<String> = in_use.iter().map(|name| format!("{name:?} is already in use")).collect();
        let message = match each.as_slice() {
            [one] => one.clone(),
            many => format!("[{}]", many.join(", ")),
        };
        conflict = Some((reason, message));
    }
    match asked.get("categories") {
        Some(categories) => accepted["categories"] = categories.clone(),
        None => drop(accepted.as_object_mut().and_then(|names| names.shift_remove("categories"))),
    }
    let mut next = definition.clone();
    next.set_at(&["status", "acceptedNames"], accepted);
    let is_accepted = conflict.is_none();
    let (reason, message) = conflict.unwrap_or(("NoConflicts", "no conflicts found".to_owned()));
    let condition = Condition { name: "NamesAccepted", is_true: is_accepted, reason, message: &message };
    conditions::set(&mut next, condition, now);
    if !conditions::is_true(&next, "Established") {
        let (reason, message) = if is_accepted {
            ("Installing", "the initial names have been accepted")
        } else {
            ("NotAccepted", "not all names are accepted")
        };
        conditions::set(&mut next, Condition { name: "Established", is_true: false, reason, message }, now);
    }
    next
}

/// Deletes the objects of a definition that is being deleted, then removes its finalizer.
async fn finalize(registry: &Registry, definition: &Object) -> Result<Outcome, Status> {
    let terminating = |is_true: bool, reason: &'static str, message: &'static str| {
        let now = now(registry);
        move |live: &Object| {
            let mut live = live.clone();
            conditions::set(&mut live, Condition { name: "Terminating", is_true, reason, message }, now);
            live
        }
    };
    let begun = conditions::find(definition, "Terminating")
        .is_some_and(|condition| condition["reason"] == "InstanceDeletionInProgress");
    if !begun {
        let begin = terminating(true, "InstanceDeletionInProgress", "CustomResource deletion is in progress");
        write(registry, definition, begin).await?;
    }
    let (reason, message) = if conditions::is_true(definition, "Established") {
        if delete_objects(registry, definition).await? > 0 {
            return Ok(Outcome::Unfinished);
        }
        ("InstanceDeletionCompleted", "removed all instances")
    } else {
        ("NeverEstablished", "resource was never established")
    };
    let done = terminating(false, reason, message);
    write(registry, definition, |live| {
        let mut live = done(live);
        live.metadata.finalizers.retain(|finalizer| finalizer != CLEANUP_FINALIZER);
        live
    })
    .await?;
    Ok(Outcome::Settled)
}

/// Deletes all objects of a definition. Returns how many remain because of their finalizers.
async fn delete_objects(registry: &Registry, definition: &Object) -> Result<usize, Status> {
    let spec = spec_of(definition);
    let Some(version) = list(spec, "versions").iter().find(|version| flag(version, "storage")) else {
        return Ok(0);
    };
    let in_use = kind_of(definition, version);
    let kind = in_use.kind;
    let everything = Selectors::parse(kind, &Query::default())?;
    registry.delete_collection(kind, "", &everything, &DeleteOptions::default(), &mut NoValidation).await?;
    Ok(registry.list_latest(kind, "").await?.entries.len())
}
