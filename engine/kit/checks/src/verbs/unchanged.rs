//! `unchanged`: checks that objects are as they were at the start of the task.

use std::sync::Arc;
use std::time::Duration;

use futures::future::BoxFuture;
use labkit_api::json::controller_of;
use labkit_notation::objects::ObjectRef;
use labkit_objects::Versions;
use labkit_run::findings::{Datum, Fact, Finding, about, field_fact};
use labkit_run::state::Run;
use labkit_run::state::store::NetChange;
use labkit_run::{CheckResult, Validator};
use labkit_text::{Text, text};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use super::selection::{Selection, covers, differences};
use crate::check_verb::{CheckVerb, Input, Sort};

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

/// A change that the check forbids.
struct Violation {
    finding: Finding,
    /// The time of the student's first write to the object, if there is one.
    students_write_at: Option<Duration>,
}

impl CheckVerb for UnchangedCheck {
    fn is_portable(&self) -> bool {
        true
    }

    fn input(&self) -> Input {
        Input::Store
    }

    fn sort(&self) -> Sort {
        Sort::State
    }

    fn needed(&self) -> Vec<ObjectRef> {
        // A broken rule has its own offer of undo.
        Vec::new()
    }

    fn evaluate<'a>(&'a self, run: &'a Arc<Run>) -> BoxFuture<'a, CheckResult> {
        Box::pin(async move {
            let violations = self.violations(run);
            let omitted = violations.len().saturating_sub(SHOWN_MAX);
            let findings = violations.into_iter().take(SHOWN_MAX).map(|violation| violation.finding);
            let Some(mut finding) = findings.reduce(Finding::and) else {
                return CheckResult::met(Finding::of_note(text!("nothing has changed")));
            };
            finding.omitted = omitted;
            CheckResult::unmet(finding)
        })
    }

    fn selectors(&self) -> Vec<ObjectRef> {
        self.of.iter().chain(&self.except).map(Selection::selector).collect()
    }

    fn changes_only_with_steps(&self) -> bool {
        self.of.is_empty()
    }

    fn is_prohibition(&self) -> bool {
        true
    }

    fn broken_at(&self, run: &Run) -> Option<Duration> {
        self.violations(run).into_iter().filter_map(|violation| violation.students_write_at).min()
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
    /// Returns the forbidden changes since the start of the task.
    fn violations(&self, run: &Run) -> Vec<Violation> {
        let writes = run.store.writes();
        let mut violations = Vec::new();
        for change in writes.net_changes() {
            let NetChange { before, after, students_write_at, .. } = change;
            // Without `of`, only the student's changes count.
            if self.of.is_empty() && students_write_at.is_none() {
                continue;
            }
            if self.protects_given_only && !before.as_ref().is_some_and(|before| run.store.is_given(before)) {
                continue;
            }
            let counts = |path: &str| !self.of.is_empty() || has_student_changed(run, change, path);
            let before = before.as_ref().map(|stored| run.store.decode(stored));
            let after = after.as_ref().map(|stored| run.store.decode(stored));
            if let Some(finding) = self.judge_change(before.as_deref(), after.as_deref(), &counts) {
                violations.push(Violation { finding, students_write_at: *students_write_at });
            }
        }
        violations
    }

    /// Whether the field at `path` must not change.
    fn protects(&self, object: &Value, path: &str) -> bool {
        let selects = |selection: &Selection| selection.matches(object) && selection.has_field(path);
        let is_selected = if self.of.is_empty() { !is_managed(object) } else { self.of.iter().any(selects) };
        is_selected && !self.except.iter().any(selects)
    }

    /// Whether the object must not be created or deleted. That is so as soon as any of its fields is protected.
    fn protects_existence(&self, object: &Value) -> bool {
        let selections = self.of.iter().filter(|selection| selection.matches(object));
        let mut fields = selections.flat_map(|selection| &selection.fields);
        self.protects(object, DELETION) || fields.any(|field| self.protects(object, field))
    }

    /// Returns a finding if the change of one object is forbidden. A missing version means that the object does not exist.
    /// `counts` tells whether a change of the field at a path does.
    fn judge_change(
        &self,
        before: Option<&Value>,
        after: Option<&Value>,
        counts: &dyn Fn(&str) -> bool,
    ) -> Option<Finding> {
        // An encrypted object cannot be compared.
        let is_readable = [before, after].into_iter().flatten().all(|object| object["kind"].is_string());
        if !is_readable {
            return None;
        }
        match (before, after) {
            (None, None) => None,
            (None, Some(created)) => self.judge_creation(created),
            (Some(deleted), None) => self.judge_deletion(deleted),
            (Some(before), Some(after)) => self.judge_update(before, after, counts),
        }
    }

    fn judge_creation(&self, object: &Value) -> Option<Finding> {
        if !self.nothing_added || !self.protects_existence(object) {
            return None;
        }
        Some(about(object, vec![Fact::new("", text!("a new object")).wanting(Datum::Nothing)]))
    }

    fn judge_deletion(&self, object: &Value) -> Option<Finding> {
        let was_terminating = !object["metadata"]["deletionTimestamp"].is_null();
        if was_terminating || !self.protects_existence(object) {
            return None;
        }
        // No command can show an object that is gone.
        Some(Finding { command: None, ..about_loss(object, text!("deleted", context = "object")) })
    }

    fn judge_update(
        &self,
        original: &Value,
        current: &Value,
        counts: &dyn Fn(&str) -> bool,
    ) -> Option<Finding> {
        let before = without_state_taints(original);
        let after = without_state_taints(current);
        let mut paths = differences(&before, &after);
        paths.retain(|path, _| is_compared(path) && self.protects(original, path) && counts(path));
        if paths.is_empty() {
            return None;
        }
        if paths.contains_key(UID) {
            return Some(about_loss(original, text!("deleted and created again")));
        }
        if paths.contains_key(DELETION) {
            return Some(about_loss(original, text!("being deleted")));
        }
        let fact_of = |Versions { path, before, after }: &Versions<'_>| {
            let found = Some(*after).filter(|after| !after.is_null());
            field_fact(original, &path.to_string(), found, Some(before))
        };
        Some(about(original, paths.values().map(fact_of).collect()))
    }
}

/// Whether a write of the student has changed the field at a path, as opposed to an autoscaler.
fn has_student_changed(run: &Run, change: &NetChange, path: &str) -> bool {
    change.students_writes.iter().any(|write| match write {
        (Some(before), Some(after)) => {
            let before = run.store.decode(before);
            let after = run.store.decode(after);
            differences(&before, &after).keys().any(|field| covers(field, path) || covers(path, field))
        }
        _ => true,
    })
}

/// Says what has become of an object that had to stay.
fn about_loss(object: &Value, fate: Text) -> Finding {
    about(object, vec![Fact::new("", fate).wanting(Datum::from(text!("as it was")))])
}

fn is_compared(path: &str) -> bool {
    let is_in = |fields: &[&str]| fields.iter().any(|field| covers(field, path));
    !is_in(&IGNORED) && (!covers("metadata", path) || is_in(&METADATA))
}

/// Whether a controller, a kubelet or the API server maintains the object.
fn is_managed(object: &Value) -> bool {
    matches!(object["kind"].as_str(), Some("Endpoints" | "IPAddress")) || controller_of(object).is_some()
}

/// Removes the taints that the control plane sets on a node, such as `node.kubernetes.io/not-ready`.
fn without_state_taints(object: &Value) -> Value {
    let mut object = object.clone();
    if let Some(taints) = object.pointer_mut("/spec/taints") {
        let is_manual =
            |taint: &&Value| !taint["key"].as_str().is_some_and(|key| key.starts_with(STATE_TAINTS));
        let kept: Vec<Value> = taints.as_array().into_iter().flatten().filter(is_manual).cloned().collect();
        *taints = if kept.is_empty() { Value::Null } else { kept.into() };
    }
    object
}
