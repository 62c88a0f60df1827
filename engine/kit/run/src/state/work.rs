//! What the student has done: the objects that the student's requests have written, as etcd has committed them, and the
//! steps of a submission. Findings show it. No verdict depends on it.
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

    /// `step_count` is the number of steps in the report so far.
    pub(super) fn end_setup(&self, cluster: &dyn LabCluster, step_count: usize) {
        let mut log = self.0.lock();
        log.is_paused = false;
        log.first_steps.push(step_count);
        drop(log);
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
            let object = self.store.decode(&entry.last);
            if !object["kind"].is_string() {
                continue;
            }
            let before = entry.before.as_ref().map(|before| self.store.decode(before));
            let begins_deletion = is_terminating(&object) && !before.as_deref().is_some_and(is_terminating);
            let action = match before {
                _ if entry.is_deleted || begins_deletion => Action::Deleted,
                Some(before) => Action::Changed { before },
                None => Action::Created,
            };
            let is_indirect = entry.target.as_ref().is_some_and(|target| is_side_effect(&object, target));
            if !matches!(action, Action::Changed { .. }) && is_indirect {
                continue;
            }
            let removed = entry.removed.as_ref().map(|removed| self.store.decode(removed));
            changes.push(Change {
                object,
                action,
                is_of_current_task: entry.task == log.first_steps.len(),
                removed,
            });
        }
        changes
    }

    /// Returns the steps of the submission so far, oldest first. A live lab has none.
    pub fn student_steps(&self) -> Vec<StudentStep> {
        let first_steps = self.work.0.lock().first_steps.clone();
        let Some((first, current)) = first_steps.first().zip(first_steps.last()) else { return Vec::new() };
        let steps = self.steps().into_iter().enumerate().skip(*first);
        steps.map(|(index, report)| StudentStep { report, is_of_current_task: index >= *current }).collect()
    }
}
