//! explanation of a failed check shows it, but no verdict depends on it.
//!
//! Invariant: nothing in it comes from the setup of the lab or of a task, so it cannot give a puzzle away.

use std::sync::Arc;

use labkit_api::json::{Json, is_terminating};
use labkit_cluster::etcd::{KeyValue, KeyWrite};
use labkit_cluster::image::is_routine_key;
use labkit_notation::objects::built_in_kind;
use labkit_reports::report::StepReport;
use parking_lot::Mutex;
use serde_json::Value;

use super::Run;
use crate::cluster::{Author, LabCluster};

const OBSERVER: &str = "work";

/// The number of objects that are remembered.
const CHANGES_MAX: usize = 64;

/// The result of the student's writes to one object, in the last task in which there were any.
#[derive(Debug, Clone)]
pub struct Change {
    /// The object as the student has left it, or its last version if the student has deleted it.
    pub object: Arc<Value>,
    pub action: Action,
    pub is_of_current_task: bool,
    /// The last version of the object, if a component has deleted it since.
    pub removed: Option<Arc<Value>>,
}

#[derive(Debug, Clone)]
pub enum Action {
    Created,
    Changed { before: Arc<Value> },
    Deleted,
}

/// A step of a submission.
#[derive(Debug, Clone)]
pub struct StudentStep {
    pub report: StepReport,
    pub is_of_current_task: bool,
}

/// The record of the student's writes. It is shared with the observer of etcd.
#[derive(Debug, Default)]
pub(super) struct Work(Arc<Mutex<Log>>);

#[derive(Debug, Default)]
struct Log {
    /// The most recent one is last.
    entries: Vec<Entry>,
    /// Whether the steps of a setup or a trial are running.
    is_paused: bool,
    /// For each task that has begun, the number of steps before it.
    first_steps: Vec<usize>,
}

/// The student's writes to one key, in the stored form. It becomes a [`Change`].
#[derive(Debug, Clone)]
struct Entry {
    before: Option<KeyValue>,
    last: KeyValue,
    is_deleted: bool,
    /// The path of the last request, if it is known.
    target: Option<Arc<str>>,
    /// The number of tasks that had begun.
    task: usize,
    removed: Option<KeyValue>,
}

impl Work {
    pub(super) fn pause(&self) {
        self.0.lock().is_paused = true;
    }

    pub(super) fn resume(&self) {
        self.0.lock().is_paused = false;
    }

    /// Whether a step that runs now is the student's.
    pub(super) fn is_students_turn(&self) -> bool {
        let log = self.0.lock();
        !log.first_steps.is_empty() && !log.is_paused
    }

    /// Begins to record the student's writes in a new task. `step_count` is the number of steps in the report so far.
    pub(super) fn end_setup(&self, cluster: &dyn LabCluster, step_count: usize) {
        self.resume();
        self.0.lock().first_steps.push(step_count);
        let log = self.0.clone();
        let note = move |write: &KeyWrite, author: &dyn Fn() -> Author| {
            let Some(last) = write.after.as_ref().or(write.before.as_ref()) else { return };
            if is_routine_key(&last.key) {
                return;
            }
            let author = author();
            if author.is_person {
                log.lock().add(last.clone(), write.clone(), author.target);
            } else if write.after.is_none() {
                log.lock().note_removal(last);
            }
        };
        cluster.observe_writes(OBSERVER, Box::new(note));
    }
}

impl Log {
    fn add(&mut self, last: KeyValue, write: KeyWrite, target: Option<Arc<str>>) {
        let position = self.entries.iter().position(|entry| entry.last.key == last.key);
        let earlier = position.map(|position| self.entries.remove(position));
        // What a setup has overwritten is no longer the student's.
        if self.is_paused {
            return;
        }
        let task = self.first_steps.len();
        let before = match earlier {
            Some(earlier) if earlier.task == task && earlier.last.create_revision == last.create_revision => {
                earlier.before
            }
            _ => write.before,
        };
        if self.entries.len() == CHANGES_MAX {
            self.entries.remove(0);
        }
        self.entries.push(Entry {
            before,
            last,
            is_deleted: write.after.is_none(),
            target,
            task,
            removed: None,
        });
    }

    fn note_removal(&mut self, last: &KeyValue) {
        if let Some(entry) = self.entries.iter_mut().find(|entry| entry.last.key == last.key) {
            entry.removed.get_or_insert_with(|| last.clone());
        }
    }
}

/// Whether the API server has created or deleted an object for a request about another kind, as it does with the
/// IPAddress of a Service.
fn is_side_effect(object: &Value, target: &str) -> bool {
    let kind = built_in_kind(&object["kind"].text().to_lowercase());
    kind.is_some_and(|kind| !target.split(['/', '?']).any(|segment| segment == kind.plural))
}

impl Run {
    /// Returns the objects that the student has written, the most recent one first. Encrypted ones are left out.
    pub fn student_changes(&self) -> Vec<Change> {
        let log = self.work.0.lock();
        let mut changes = Vec::new();
        for entry in log.entries.iter().rev() {
            changes.extend(self.change_of(entry, log.first_steps.len()));
        }
        changes
    }

    /// Decodes an entry. Returns `None` for an encrypted object, and for one that the student has not addressed.
    fn change_of(&self, entry: &Entry, current_task: usize) -> Option<Change> {
        let object = self.store.decode(&entry.last);
        if !object["kind"].is_string() {
            return None;
        }
        let before = entry.before.as_ref().map(|before| self.store.decode(before));
        let begins_deletion = is_terminating(&object) && !before.as_deref().is_some_and(is_terminating);
        let action = if entry.is_deleted || begins_deletion {
            Action::Deleted
        } else if let Some(before) = before {
            Action::Changed { before }
        } else {
            Action::Created
        };
        let is_indirect = entry.target.as_ref().is_some_and(|target| is_side_effect(&object, target));
        if is_indirect && !matches!(action, Action::Changed { .. }) {
            return None;
        }
        let removed = entry.removed.as_ref().map(|removed| self.store.decode(removed));
        Some(Change { object, action, is_of_current_task: entry.task == current_task, removed })
    }

    /// Returns the steps of the submission so far, oldest first. A live lab has none.
    pub fn student_steps(&self) -> Vec<StudentStep> {
        let first_steps = self.work.0.lock().first_steps.clone();
        let Some((first, current)) = first_steps.first().zip(first_steps.last()) else { return Vec::new() };
        let steps = self.steps().into_iter().enumerate().skip(*first);
        steps.map(|(index, report)| StudentStep { report, is_of_current_task: index >= *current }).collect()
    }
}
