//! `unchanged`: checks that objects are as they were at the start of the task.

use std::sync::Arc;
use std::time::Duration;

use futures::future::BoxFuture;
use labkit_notation::objects::ObjectRef;
use labkit_run::findings::{Datum, Fact, Finding, about, field_fact};
use labkit_run::state::Run;
use labkit_run::state::store::NetChange;
use labkit_run::{CheckResult, Validator};
use labkit_text::{Text, text};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use super::selection::{Selection, covers, differences, value_at};
use crate::check_verb::{CheckVerb, Input};

/// `unchanged: {except: [{kind: Deployment, name: web, fields: [spec.replicas]}]}`. A change that was taken back does
/// not count. Neither do annotations, the status, `kubectl rollout restart` and `kubectl debug`.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
pub struct UnchangedCheck {
    /// The objects that must not change, whoever changes them. By default, the student must not change any object, other
    /// than those that a controller or a kubelet manages.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub of: Vec<Selection>,
    /// The objects or fields that may change. To allow that an object with `fields` is deleted and created again, add
    /// the field metadata.uid.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub except: Vec<Selection>,
    /// New objects count as changes, too.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub nothing_added: bool,
    /// Set for `mayChange`, which leaves the objects from the student's earlier tasks free.
    #[serde(skip)]
    pub protects_given_only: bool,
}

const UID: &str = "metadata.uid";
const DELETION: &str = "metadata.deletionTimestamp";

/// The most objects in a finding.
const SHOWN_MAX: usize = 3;

/// The metadata that is compared.
const METADATA: [&str; 5] =
    [UID, DELETION, "metadata.labels", "metadata.finalizers", "metadata.ownerReferences"];

/// Fields that change when a student only observes or restarts something.
const IGNORED: [&str; 3] = [
    "status",
    "spec.ephemeralContainers",
    "spec.template.metadata.annotations.kubectl.kubernetes.io/restartedAt",
];

/// The prefix of the taints that follow from a node's state.
const STATE_TAINTS: &str = "node.kubernetes.io/";

impl CheckVerb for UnchangedCheck {
    fn is_portable(&self) -> bool {
        true
    }

    fn input(&self) -> Input {
        Input::Store
    }

    fn evaluate<'a>(&'a self, run: &'a Arc<Run>) -> BoxFuture<'a, CheckResult> {
        Box::pin(async move {
            let mut changes = self.changes(run).into_iter().map(|(finding, _)| finding);
            let Some(mut finding) = changes.by_ref().take(SHOWN_MAX).reduce(Finding::and) else {
                return CheckResult::met(Finding::of_note(text!("nothing has changed")));
            };
            finding.omitted = changes.count();
            CheckResult::unmet(finding)
        })
    }

    fn selectors(&self) -> Vec<ObjectRef> {
        self.of.iter().chain(&self.except).map(Selection::selector).collect()
    }

    fn is_prohibition(&self) -> bool {
        true
    }

    fn broken_at(&self, run: &Run) -> Option<Duration> {
        self.changes(run).into_iter().filter_map(|(_, at)| at).min()
    }

    fn validate(&self, at: &str, validator: &mut Validator<'_>) {
        validator.api_server(at);
        for (field, selections) in [("of", &self.of), ("except", &self.except)] {
            for (index, selection) in selections.iter().enumerate() {
                selection.validate(&format!("{at}/{field}/{index}"), validator);
            }
        }
    }
}

impl UnchangedCheck {
    /// Describes each forbidden change, with the time of the student's first write to its object.
    fn changes(&self, run: &Run) -> Vec<(Finding, Option<Duration>)> {
        let writes = run.store.writes();
        let mut changes = Vec::new();
        for NetChange { before, after, students_write_at } in writes.net_changes() {
            // Without `of`, only the student's changes count.
            if self.of.is_empty() && students_write_at.is_none() {
                continue;
            }
            if self.protects_given_only && !before.as_ref().is_some_and(|before| run.store.is_given(before)) {
                continue;
            }
            let before = before.as_ref().map(|stored| run.store.decode(stored));
            let after = after.as_ref().map(|stored| run.store.decode(stored));
            if let Some(finding) = self.change(before.as_deref(), after.as_deref()) {
                changes.push((finding, *students_write_at));
            }
        }
        changes
    }

    /// Whether the field at `path` must not change.
    fn protects(&self, object: &Value, path: &str) -> bool {
        let selects = |selection: &Selection| selection.matches(object) && selection.has_field(path);
        let is_selected = if self.of.is_empty() { !is_managed(object) } else { self.of.iter().any(selects) };
        is_selected && !self.except.iter().any(selects)
    }

    /// An object that has lost its protected fields has changed, whichever fields they are.
    fn protects_existence(&self, object: &Value) -> bool {
        let selections = self.of.iter().filter(|selection| selection.matches(object));
        let mut fields = selections.flat_map(|selection| &selection.fields);
        self.protects(object, DELETION) || fields.any(|field| self.protects(object, field))
    }

    fn change(&self, before: Option<&Value>, after: Option<&Value>) -> Option<Finding> {
        // An encrypted object cannot be compared.
        let is_readable = [before, after].into_iter().flatten().all(|object| object["kind"].is_string());
        if !is_readable {
            return None;
        }
        let known = before.or(after)?;
        let whole = |found: Text, wanted: Datum| about(known, vec![Fact::new("", found).wanting(wanted)]);
        let as_before = || Datum::from(text!("as it was"));
        let (before, after) = match (before, after) {
            (None, _) => {
                let is_forbidden = self.nothing_added && self.protects_existence(known);
                return is_forbidden.then(|| whole(text!("a new object"), Datum::Nothing));
            }
            (Some(before), None) => {
                let was_terminating = !before["metadata"]["deletionTimestamp"].is_null();
                if was_terminating || !self.protects_existence(known) {
                    return None;
                }
                let finding = whole(text!("deleted", context = "object"), as_before());
                return Some(Finding { command: None, ..finding });
            }
            (Some(before), Some(after)) => (without_state_taints(before), without_state_taints(after)),
        };
        let mut paths = differences(&before, &after);
        paths.retain(|path, _| is_compared(path) && self.protects(known, path));
        if paths.contains_key(UID) {
            return Some(whole(text!("deleted and created again"), as_before()));
        }
        if paths.contains_key(DELETION) {
            return Some(whole(text!("being deleted"), as_before()));
        }
        let fact = |path: &String| {
            let original = value_at(&before, path).unwrap_or(&Value::Null);
            field_fact(known, path, value_at(&after, path), Some(original))
        };
        (!paths.is_empty()).then(|| about(known, paths.values().map(fact).collect()))
    }
}

fn is_compared(path: &str) -> bool {
    let is_in = |fields: &[&str]| fields.iter().any(|field| covers(field, path));
    !is_in(&IGNORED) && (!covers("metadata", path) || is_in(&METADATA))
}

/// Whether a controller, a kubelet or the API server maintains the object.
fn is_managed(object: &Value) -> bool {
    let mut owners = object["metadata"]["ownerReferences"].as_array().into_iter().flatten();
    matches!(object["kind"].as_str(), Some("Endpoints" | "IPAddress"))
        || owners.any(|owner| owner["controller"] == true)
}

fn without_state_taints(object: &Value) -> Value {
    let mut object = object.clone();
    if let Some(taints) = object.pointer_mut("/spec/taints") {
        let is_set = |taint: &&Value| !taint["key"].as_str().is_some_and(|key| key.starts_with(STATE_TAINTS));
        let kept: Vec<Value> = taints.as_array().into_iter().flatten().filter(is_set).cloned().collect();
        *taints = if kept.is_empty() { Value::Null } else { kept.into() };
    }
    object
}
