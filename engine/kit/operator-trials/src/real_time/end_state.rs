//! Compares the objects of a run with those of the undisturbed runs. A name or a field in which two undisturbed runs differ,
//! such as a generated name or a password, is a matter of chance, and does not count.

use std::collections::{BTreeMap, BTreeSet};

use labkit_api::json::Json;
use labkit_cluster::Cluster;
use labkit_notation::objects::is_built_in;
use labkit_objects::FieldPath;
use labkit_run::state::store::REGISTRY;
use labkit_text::{Text, text};
use serde_json::Value;

/// The cluster keeps these up to date by itself.
const ROUTINE_KINDS: [&str; 9] = [
    "CSINode",
    "EndpointSlice",
    "Endpoints",
    "Event",
    "IPAddress",
    "Lease",
    "Node",
    "RangeAllocation",
    "ControllerRevision",
];
/// These count the writes or copy other fields, or the cluster assigns them.
const ASSIGNED_FIELDS: [&str; 13] = [
    "clusterIP",
    "clusterIPs",
    "deployment.kubernetes.io/revision",
    "generateName",
    "generation",
    "kopf.zalando.org/last-handled-configuration",
    "labkit.dev/edited",
    "managedFields",
    "nodeName",
    "nodePort",
    "observedGeneration",
    "resourceVersion",
    "uid",
];

/// This field only says whether an object is being deleted, because its date differs in each run.
const DELETION_FIELD: &str = "metadata.deletionTimestamp";

const DIFFERENCES_MAX: usize = 5;
const VALUE_LENGTH_MAX: usize = 80;

/// The values of an object, by paths such as `spec.containers[0].image`.
type Fields = BTreeMap<String, Value>;

/// The objects of one kind in one namespace.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
struct Group {
    kind: String,
    namespace: String,
}

/// The objects that have been written since the boot, by their names.
#[derive(Debug, Clone, Default)]
pub(super) struct EndState(BTreeMap<Group, BTreeMap<String, Fields>>);

/// The last step before a comparison. It decides how surplus objects are described.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Phase {
    Applied,
    /// The samples were deleted.
    Deleted,
}

/// What two undisturbed runs have in common.
#[derive(Debug)]
pub(super) struct Reference {
    /// The objects that have the same name in both runs, with the fields that have the same value.
    named: EndState,
    /// The number of objects, unless the runs differ in it.
    counts: BTreeMap<Group, Option<usize>>,
}

impl EndState {
    /// Reads the objects that have been written after the revision `booted`. Values that are not JSON are not objects,
    /// and are skipped.
    pub fn read(cluster: &Cluster, booted: i64) -> EndState {
        let stored =
            cluster.etcd().peek(REGISTRY).into_iter().flatten().filter(|kv| kv.mod_revision > booted);
        EndState::of(stored.filter_map(|kv| serde_json::from_slice(&kv.value).ok()))
    }

    fn of(objects: impl IntoIterator<Item = Value>) -> EndState {
        let mut state = EndState::default();
        for mut object in objects.into_iter().filter(is_compared) {
            if is_built_in(object["apiVersion"].text()) {
                object.remove("status");
            }
            let mut fields = Fields::new();
            flatten(&object, &FieldPath::default(), &mut fields);
            let is_being_deleted = object["metadata"]["deletionTimestamp"].is_string();
            fields.insert(DELETION_FIELD.to_owned(), is_being_deleted.into());
            let group =
                Group { kind: object["kind"].text().to_owned(), namespace: object.namespace().to_owned() };
            state.0.entry(group).or_default().insert(object.name().to_owned(), fields);
        }
        state
    }

    /// Replaces each reference to an object with a generated name, so that only a reference to a missing one differs.
    fn with_generic_names(&self, named: &EndState) -> EndState {
        let mut generated = BTreeMap::new();
        for (group, objects) in &self.0 {
            let is_named =
                |name: &&String| named.0.get(group).is_some_and(|common| common.contains_key(*name));
            generated.extend(objects.keys().filter(|name| !is_named(name)).map(|name| (name, &group.kind)));
        }
        let mut state = self.clone();
        for value in state.0.values_mut().flat_map(BTreeMap::values_mut).flat_map(BTreeMap::values_mut) {
            if let Value::String(name) = value
                && let Some(kind) = generated.get(name)
            {
                *name = format!("<{kind}>");
            }
        }
        state
    }

    /// Keeps the objects that the other state has, too. `is_kept` selects their fields by path, value, and the fields
    /// of the other object.
    fn retain_common(&mut self, other: &EndState, is_kept: impl Fn(&str, &Value, &Fields) -> bool) {
        for (group, objects) in &mut self.0 {
            objects.retain(|name, fields| {
                let Some(others) = other.0.get(group).and_then(|objects| objects.get(name)) else {
                    return false;
                };
                fields.retain(|path, value| is_kept(path, value, others));
                true
            });
        }
    }

    fn names(&self, group: &Group) -> Vec<&String> {
        self.0.get(group).into_iter().flat_map(BTreeMap::keys).collect()
    }
}

/// Whether an object counts in a comparison. The pods of a Deployment and the like do not: they follow from their
/// owner.
fn is_compared(object: &Value) -> bool {
    let kind = object["kind"].text();
    let mut owners = object["metadata"]["ownerReferences"].items().iter();
    let is_derived = ["Pod", "ReplicaSet", "Job"].contains(&kind)
        && owners.any(|owner| ["apps/v1", "batch/v1"].contains(&owner["apiVersion"].text()));
    !kind.is_empty() && !ROUTINE_KINDS.contains(&kind) && !is_derived
}

/// Adds all scalars in a value to `fields`, except for timestamps and the fields that the cluster assigns.
fn flatten(value: &Value, path: &FieldPath, fields: &mut Fields) {
    match value {
        Value::Object(inner) => {
            for (name, value) in inner.iter().filter(|(name, _)| !ASSIGNED_FIELDS.contains(&name.as_str())) {
                flatten(value, &path.field(name), fields);
            }
        }
        Value::Array(items) => {
            fields.insert(format!("{path}.length"), items.len().into());
            for (index, item) in items.iter().enumerate() {
                // The order of conditions depends on timing.
                let key = match item["type"].as_str() {
                    Some(condition_type) if path.key().ends_with("conditions") => {
                        format!("type={condition_type}")
                    }
                    _ => index.to_string(),
                };
                flatten(item, &path.labelled_item(index, key), fields);
            }
        }
        Value::String(text) if text.parse::<jiff::Timestamp>().is_ok() => {}
        value => {
            fields.insert(path.to_string(), value.clone());
        }
    }
}

impl Reference {
    pub fn of(one: &EndState, other: &EndState, ignored: &[String]) -> Reference {
        let mut common = one.clone();
        common.retain_common(other, |_, _, _| true);
        let mut named = one.with_generic_names(&common);
        named.retain_common(&other.with_generic_names(&common), |path, value, others| {
            others.get(path) == Some(value) && !ignored.iter().any(|field| path.starts_with(field.as_str()))
        });
        let mut counts = BTreeMap::new();
        for group in one.0.keys().chain(other.0.keys()) {
            let count = one.names(group).len();
            let is_stable = count == other.names(group).len();
            counts.insert(group.clone(), is_stable.then_some(count));
        }
        Reference { named, counts }
    }

    /// Describes the first differences between a run and the reference, if there are any.
    pub fn differences(&self, state: &EndState, phase: Phase) -> Option<Text> {
        let state = state.with_generic_names(&self.named);
        let groups: BTreeSet<_> = self.counts.keys().chain(state.0.keys()).collect();
        let mut found: Vec<_> =
            groups.iter().filter_map(|group| self.other_objects(group, &state, phase)).collect();
        found.extend(groups.iter().flat_map(|group| self.other_fields(group, &state)));
        found.truncate(DIFFERENCES_MAX);
        (!found.is_empty()).then(|| Text::joined(&found, "\n"))
    }

    /// Describes the objects of a group that are missing or surplus.
    fn other_objects(&self, group: &Group, state: &EndState, phase: Phase) -> Option<Text> {
        let kind = &group.kind;
        let names = state.names(group);
        let named = self.named.names(group);
        let missing = list_difference(group, &named, &names);
        if !missing.is_empty() {
            return Some(text!("Missing: {kind} {missing}."));
        }
        let count = names.len();
        let expected = match self.counts.get(group) {
            Some(count) => (*count)?,
            None => 0,
        };
        let others = list_difference(group, &names, &named);
        if count < expected {
            Some(text!("Missing: {kind}. There are {count} instead of {expected}."))
        } else if count == expected {
            None
        } else if phase == Phase::Deleted {
            Some(text!("Left behind: {kind} {others}."))
        } else {
            Some(text!("Doubled: {kind} {others}. There are {count} instead of {expected}."))
        }
    }

    /// Describes the first field that differs in each object.
    fn other_fields(&self, group: &Group, state: &EndState) -> Vec<Text> {
        let of_object = |(name, expected): (&String, &Fields)| {
            let fields = state.0.get(group)?.get(name)?;
            let (path, expected) = expected.iter().find(|(path, value)| fields.get(*path) != Some(value))?;
            let object = format!("{} {}", group.kind, qualified(group, name));
            let expected = abbreviated(expected);
            if path == DELETION_FIELD {
                return Some(text!("Different: only one of the runs is deleting {object}."));
            }
            Some(match fields.get(path).map(abbreviated) {
                Some(found) => text!("Different: {object} has {path}: {found} instead of {expected}."),
                None => text!("Different: {object} lacks {path}: {expected}."),
            })
        };
        self.named.0.get(group).into_iter().flatten().filter_map(of_object).collect()
    }
}

fn qualified(group: &Group, name: &str) -> String {
    match group.namespace.as_str() {
        "" | "default" => name.to_owned(),
        namespace => format!("{namespace}/{name}"),
    }
}

/// Lists the `names` that are not among the `excluded` ones.
fn list_difference(group: &Group, names: &[&String], excluded: &[&String]) -> String {
    let difference = names.iter().filter(|name| !excluded.contains(name));
    difference.map(|name| qualified(group, name)).collect::<Vec<_>>().join(", ")
}

fn abbreviated(value: &Value) -> String {
    let text = value.to_string();
    let rest = text.chars().nth(VALUE_LENGTH_MAX).map(|_| '…');
    text.chars().take(VALUE_LENGTH_MAX).chain(rest).collect()
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    /// A Deployment that uses the Secret `used`, and these Secrets.
    fn state(replicas: u32, used: &str, secrets: &[&str]) -> EndState {
        let secret = |name| json!({"apiVersion": "v1", "kind": "Secret", "metadata": {"name": name}, "data": {"password": name}});
        let spec = json!({"replicas": replicas, "secret": used, "since": "2027-01-02T03:04:05Z"});
        let deployment =
            json!({"apiVersion": "apps/v1", "kind": "Deployment", "metadata": {"name": "web"}, "spec": spec});
        EndState::of(secrets.iter().map(secret).chain([deployment]))
    }

    #[track_caller]
    fn check(found: EndState, phase: Phase, expected: &str) {
        let reference = Reference::of(&state(2, "a", &["a"]), &state(2, "b", &["b"]), &[]);
        assert_eq!(reference.differences(&found, phase).unwrap_or_default().en, expected);
    }

    #[test]
    fn generated_names_and_values_do_not_count() {
        check(state(2, "c", &["c"]), Phase::Applied, "");
    }

    #[test]
    fn objects_are_doubled_missing_or_left_behind() {
        check(state(2, "c", &["c", "d"]), Phase::Applied, "Doubled: Secret c, d. There are 2 instead of 1.");
        check(state(2, "c", &["c", "d"]), Phase::Deleted, "Left behind: Secret c, d.");
        check(
            EndState::default(),
            Phase::Applied,
            "Missing: Deployment web.\nMissing: Secret. There are 0 instead of 1.",
        );
    }

    #[test]
    fn a_field_differs_and_a_reference_leads_nowhere() {
        check(
            state(3, "c", &["c"]),
            Phase::Applied,
            "Different: Deployment web has spec.replicas: 3 instead of 2.",
        );
        check(
            state(2, "x", &["c"]),
            Phase::Applied,
            r#"Different: Deployment web has spec.secret: "x" instead of "<Secret>"."#,
        );
        let reference =
            Reference::of(&state(2, "a", &["a"]), &state(2, "a", &["a"]), &["spec.replicas".to_owned()]);
        assert_eq!(reference.differences(&state(3, "a", &["a"]), Phase::Applied), None);
    }
}
