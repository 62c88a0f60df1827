//! Decides how a deletion changes an object; [`super::delete`] carries it out.
//! Counterpart: `rest.BeforeDelete`, `deletionFinalizersForGarbageCollection`.

use jiff::{SignedDuration, Timestamp};
use labkit_api::{Object, Resource, Status, Time};
use labkit_kinds::kind::Kind;

use crate::endpoints::query::{DeleteOptions, PropagationPolicy};

const ORPHAN: &str = "orphan";
const FOREGROUND: &str = "foregroundDeletion";

/// The next step of a deletion.
#[derive(Debug, PartialEq)]
pub(crate) enum DeletionStep {
    /// Write nothing: the object waits for its finalizers or its grace period.
    Wait,
    /// Write the object with its deletion timestamp and keep it.
    Mark(Box<Object>),
    /// Write the object with its deletion timestamp, then remove it.
    MarkAndRemove(Box<Object>),
    Remove,
}

/// Decides the next step of a deletion at the time `now`.
pub(crate) fn next_step(
    kind: &Kind,
    object: &Object,
    options: &DeleteOptions,
    now: Timestamp,
) -> DeletionStep {
    if kind.strategy.has_spec_finalizers(object) && object.metadata.is_being_deleted() {
        return DeletionStep::Wait;
    }
    let (mut marked, grace) = match set_grace_period(kind, object, options, now) {
        Some(begun) => begun,
        None => return DeletionStep::Wait,
    };
    if !object.metadata.is_being_deleted() {
        kind.strategy.add_deletion_finalizers(&mut marked);
    }
    let has_policy = marked.metadata.finalizers.iter().any(|name| name == ORPHAN || name == FOREGROUND);
    let orphans = kind.orphans_by_default && !has_policy && !marked.metadata.is_being_deleted();
    let propagation = options.propagation.or(orphans.then_some(PropagationPolicy::Orphan));
    let finalizers_changed = set_propagation_finalizers(&mut marked, propagation);
    let is_held = !marked.metadata.finalizers.is_empty() || kind.strategy.has_spec_finalizers(&marked);
    match grace {
        GracePeriod::Seconds(0) if !is_held => DeletionStep::MarkAndRemove(Box::new(marked)),
        GracePeriod::Seconds(_) => DeletionStep::Mark(Box::new(marked)),
        GracePeriod::None if !is_held => DeletionStep::Remove,
        GracePeriod::None => {
            let begins = set_deletion_timestamp(kind, &mut marked, now);
            if begins || finalizers_changed {
                DeletionStep::Mark(Box::new(marked))
            } else {
                DeletionStep::Wait
            }
        }
    }
}

/// Grace period of a deletion; `None` for kinds without one.
enum GracePeriod {
    None,
    Seconds(i64),
}

/// Sets the deletion timestamp for kinds with a grace period. Returns `None` if the object is already being deleted and
/// the request does not shorten the grace period.
fn set_grace_period(
    kind: &Kind,
    object: &Object,
    options: &DeleteOptions,
    now: Timestamp,
) -> Option<(Object, GracePeriod)> {
    let mut marked = object.clone();
    let requested = options.grace_period_seconds;
    let Some(seconds) = kind.strategy.grace_period_seconds(object, requested) else {
        return Some((marked, GracePeriod::None));
    };
    let meta = &mut marked.metadata;
    let Some(Time(due)) = meta.deletion_timestamp else {
        meta.deletion_timestamp = Some(Time::new(later(now, seconds)));
        meta.deletion_grace_period_seconds = Some(seconds);
        if meta.generation > 0 {
            meta.generation += 1;
        }
        return Some((marked, GracePeriod::Seconds(seconds)));
    };
    // A second deletion can shorten the grace period but not extend it.
    let Some(before) = meta.deletion_grace_period_seconds else { return Some((marked, GracePeriod::None)) };
    if before == 0 && meta.finalizers.is_empty() {
        return Some((marked, GracePeriod::None));
    }
    let seconds = requested.filter(|seconds| *seconds < before)?;
    meta.deletion_timestamp = Some(Time::new(later(due, seconds - before)));
    meta.deletion_grace_period_seconds = Some(seconds);
    Some((marked, GracePeriod::Seconds(seconds)))
}

/// Sets the deletion timestamp if it is missing. Returns whether the object changed.
fn set_deletion_timestamp(kind: &Kind, object: &mut Object, now: Timestamp) -> bool {
    if object.metadata.is_being_deleted() {
        return false;
    }
    // Objects with finalizers in their spec, such as namespaces, get no `deletionGracePeriodSeconds`.
    let grace = (!kind.strategy.has_spec_finalizers(object)).then_some(0);
    let meta = &mut object.metadata;
    meta.deletion_timestamp = Some(Time::new(now));
    meta.deletion_grace_period_seconds = grace;
    if meta.generation > 0 {
        meta.generation += 1;
    }
    kind.strategy.begin_deletion(object);
    true
}

/// Stores the propagation policy as a finalizer, which the garbage collector reads. Returns whether the finalizers
/// changed.
fn set_propagation_finalizers(object: &mut Object, propagation: Option<PropagationPolicy>) -> bool {
    let Some(propagation) = propagation else { return false };
    let before = object.metadata.finalizers.clone();
    let finalizers = &mut object.metadata.finalizers;
    finalizers.retain(|finalizer| finalizer != ORPHAN && finalizer != FOREGROUND);
    match propagation {
        PropagationPolicy::Background => {}
        PropagationPolicy::Foreground => finalizers.push(FOREGROUND.to_owned()),
        PropagationPolicy::Orphan => finalizers.push(ORPHAN.to_owned()),
    }
    *finalizers != before
}

fn later(time: Timestamp, seconds: i64) -> Timestamp {
    let whole = Timestamp::from_second(time.as_second()).unwrap_or(time);
    whole.saturating_add(SignedDuration::from_secs(seconds)).unwrap_or(whole)
}

/// Returns 409 Conflict if the uid or resourceVersion in the preconditions does not match.
pub(crate) fn check_preconditions(
    kind: &Kind,
    object: &Object,
    options: &DeleteOptions,
) -> Result<(), Status> {
    let meta = &object.metadata;
    let checks = [
        ("UID", &options.uid, &meta.uid, "deleted and then recreated"),
        ("ResourceVersion", &options.resource_version, &meta.resource_version, "modified"),
    ];
    for (name, wanted, found, guess) in checks {
        let Some(wanted) = wanted.as_ref().filter(|wanted| *wanted != found) else { continue };
        let why = format!(
            "the {name} in the precondition ({wanted}) does not match the {name} in record ({found}). The object might \
             have been {guess}"
        );
        // Upstream names the kind in this message; all other conflicts name the resource.
        let named = Resource { plural: kind.kind.to_owned(), ..kind.resource() };
        return Err(Status::conflict(&named, &meta.name, &why));
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;
    use labkit_kinds::groups::core::{config_maps, namespaces, pods};
    use serde_json::{Value, json};

    fn now() -> Timestamp {
        "2026-01-01T00:00:00Z".parse().unwrap()
    }

    fn object(value: Value) -> Object {
        Object::from_value(value).unwrap()
    }

    fn deleted(step: DeletionStep) -> Value {
        match step {
            DeletionStep::Mark(object) => object.to_value(),
            other => panic!("{other:?}"),
        }
    }

    #[test]
    fn an_object_without_finalizers_is_deleted_at_once() {
        let plain = object(json!({"metadata": {"name": "a"}}));
        assert_eq!(
            next_step(&config_maps::KIND, &plain, &DeleteOptions::default(), now()),
            DeletionStep::Remove
        );
        let held = object(json!({"metadata": {"name": "a", "finalizers": ["example.com/x"]}}));
        let marked = deleted(next_step(&config_maps::KIND, &held, &DeleteOptions::default(), now()));
        assert_eq!(marked["metadata"]["deletionTimestamp"], "2026-01-01T00:00:00Z");
        assert_eq!(marked["metadata"]["deletionGracePeriodSeconds"], 0);
        let again = next_step(&config_maps::KIND, &object(marked), &DeleteOptions::default(), now());
        assert_eq!(again, DeletionStep::Wait);
    }

    #[test]
    fn a_grace_period_can_only_be_shortened() {
        let pod = object(
            json!({"metadata": {"name": "a"}, "spec": {"nodeName": "n1", "terminationGracePeriodSeconds": 30}}),
        );
        let marked = deleted(next_step(&pods::KIND, &pod, &DeleteOptions::default(), now()));
        assert_eq!(marked["metadata"]["deletionTimestamp"], "2026-01-01T00:00:30Z");
        assert_eq!(marked["metadata"]["deletionGracePeriodSeconds"], 30);
        let marked = object(marked);
        let with = |seconds| DeleteOptions { grace_period_seconds: Some(seconds), ..Default::default() };
        assert_eq!(next_step(&pods::KIND, &marked, &with(60), now()), DeletionStep::Wait);
        let sooner = deleted(next_step(&pods::KIND, &marked, &with(5), now()));
        assert_eq!(sooner["metadata"]["deletionTimestamp"], "2026-01-01T00:00:05Z");
        assert!(matches!(next_step(&pods::KIND, &marked, &with(0), now()), DeletionStep::MarkAndRemove(_)));
    }

    #[test]
    fn an_unscheduled_pod_has_no_grace_period() {
        let pod = object(json!({"metadata": {"name": "a"}, "spec": {"terminationGracePeriodSeconds": 30}}));
        assert!(matches!(
            next_step(&pods::KIND, &pod, &DeleteOptions::default(), now()),
            DeletionStep::MarkAndRemove(_)
        ));
    }

    #[test]
    fn a_namespace_is_terminating_until_it_is_finalized() {
        let held = object(
            json!({"metadata": {"name": "a"}, "spec": {"finalizers": ["kubernetes"]}, "status": {"phase": "Active"}}),
        );
        let marked = deleted(next_step(&namespaces::KIND, &held, &DeleteOptions::default(), now()));
        assert_eq!(marked["status"]["phase"], "Terminating");
        assert_eq!(marked["metadata"]["deletionTimestamp"], "2026-01-01T00:00:00Z");
        assert_eq!(
            next_step(&namespaces::KIND, &object(marked), &DeleteOptions::default(), now()),
            DeletionStep::Wait
        );
    }

    #[test]
    fn the_propagation_policy_becomes_a_finalizer() {
        let plain = object(json!({"metadata": {"name": "a"}}));
        let policy = |propagation| DeleteOptions { propagation: Some(propagation), ..Default::default() };
        let marked =
            deleted(next_step(&config_maps::KIND, &plain, &policy(PropagationPolicy::Foreground), now()));
        assert_eq!(marked["metadata"]["finalizers"], json!(["foregroundDeletion"]));
        let marked =
            deleted(next_step(&config_maps::KIND, &plain, &policy(PropagationPolicy::Orphan), now()));
        assert_eq!(marked["metadata"]["finalizers"], json!(["orphan"]));
        assert_eq!(
            next_step(&config_maps::KIND, &plain, &policy(PropagationPolicy::Background), now()),
            DeletionStep::Remove
        );
    }
}
