//! Decides when `reconcile` and `schedule` are called: changes in the cache put keys into a work queue, and one worker
//! takes them out. Counterpart: controller-runtime's controller and its handlers.

use std::sync::Arc;
use std::time::Duration;

use labkit_api::pod_phase::PodPhase;
use labkit_api::{Object, ObjectKey};
use labkit_client::{Change, Store, WorkQueue};
use labkit_sim::caused_by;
use labkit_text::{Text, text};
use serde_json::{Value, json};

use crate::process::Process;
use crate::spec::{ProgramSpec, Role};

/// Which objects a program works on.
#[derive(Clone)]
struct Subjects {
    name: String,
    spec: ProgramSpec,
    /// The objects of the controller's kind, or the pods.
    store: Store<Object>,
}

/// Runs a controller or a scheduler.
pub(crate) async fn run(process: &Arc<Process>, name: &str, spec: &ProgramSpec) {
    let (_, first) = process.cache.informers().next().expect("the subjects are the first kind in the cache");
    let subjects = Subjects { name: name.to_owned(), spec: spec.clone(), store: first.store() };
    let queue = WorkQueue::default();
    for (kind, informer) in process.cache.informers() {
        let (kind, subjects, queue, mut changes) =
            (kind.to_owned(), subjects.clone(), queue.clone(), informer.subscribe());
        labkit_sim::spawn(async move {
            while let Some(change) = changes.recv().await {
                subjects.affected_by(&kind, &change).into_iter().for_each(|key| queue.add(key, change.cause));
            }
        });
    }
    loop {
        // The changes of one moment arrive before the next call.
        tokio::task::yield_now().await;
        let (key, cause) = queue.next().await;
        process.count_wakeup();
        match caused_by(cause, subjects.call(process, &key)).await {
            Ok(None) => queue.forget(&key),
            Ok(Some(pause)) if !pause.is_zero() => {
                queue.forget(&key);
                queue.add_after(key.clone(), pause);
            }
            Ok(Some(_)) | Err(_) => queue.add_rate_limited(key.clone()),
        }
        queue.done(&key);
    }
}

impl Subjects {
    /// Returns when to call again. Zero stands for the back-off.
    async fn call(&self, process: &Arc<Process>, key: &ObjectKey) -> Result<Option<Duration>, Text> {
        let (function, subject) = if self.spec.role == Role::Scheduler {
            let Some(pod) = self.store.get(key).filter(|pod| self.is_pending(pod)) else {
                process.forget(&format!("schedule {key}"));
                return Ok(None);
            };
            let mut pod = pod.to_value();
            (pod["apiVersion"], pod["kind"]) = (json!("v1"), json!("Pod"));
            ("schedule", pod)
        } else if key.namespace.is_empty() {
            ("reconcile", json!({"name": key.name}))
        } else {
            ("reconcile", json!(key))
        };
        let result = process.call(function, &key.to_string(), json!([subject])).await?;
        requeue(&result).map_err(|error| process.error(error))
    }

    fn affected_by(&self, kind: &str, change: &Change<Object>) -> Vec<ObjectKey> {
        let is_in = |kinds: &[String]| kinds.iter().any(|own| own == kind);
        if self.spec.role == Role::Scheduler {
            let is_pending = |pod: &&Arc<Object>| self.is_pending(pod);
            return match (kind, &change.old, &change.new) {
                ("Pod", _, Some(pod)) if !pod.has_ended() => {
                    change.new.iter().filter(is_pending).map(|pod| pod.key()).collect()
                }
                ("Node", Some(old), Some(new)) if is_heartbeat(old, new) => Vec::new(),
                _ => self.store.list().iter().filter(is_pending).map(|pod| pod.key()).collect(),
            };
        }
        let mut keys = Vec::from_iter((self.spec.kind.as_deref() == Some(kind)).then(|| change.key.clone()));
        if is_in(&self.spec.owns) {
            keys.extend(change.old.iter().chain(&change.new).filter_map(|object| self.owner_of(object)));
        }
        if is_in(&self.spec.watches) {
            keys.extend(self.store.list().iter().map(|object| object.key()));
        }
        keys
    }

    fn owner_of(&self, object: &Object) -> Option<ObjectKey> {
        let owner =
            object.metadata.controller().filter(|owner| self.spec.kind.as_ref() == Some(&owner.kind))?;
        let without_namespace = ObjectKey::new("", &owner.name);
        Some(match self.store.get(&without_namespace) {
            Some(_) => without_namespace,
            None => ObjectKey::new(&object.metadata.namespace, &owner.name),
        })
    }

    fn is_pending(&self, pod: &Object) -> bool {
        pod.str_at(&["spec", "schedulerName"]) == Some(&self.name)
            && pod.str_at(&["spec", "nodeName"]).is_none_or(str::is_empty)
            && !pod.metadata.is_being_deleted()
    }
}

fn is_heartbeat(old: &Object, new: &Object) -> bool {
    let paths: [&[&str]; 2] = [&["spec"], &["status", "allocatable"]];
    old.metadata.labels == new.metadata.labels && paths.iter().all(|path| old.at(path) == new.at(path))
}

/// Reads the result of a call. Other fields are ignored, because a function may end with `return api.update(object)`.
fn requeue(result: &Value) -> Result<Option<Duration>, Text> {
    let mut pause = None;
    let fields = result.as_object().into_iter().flatten();
    for (name, value) in fields.filter(|(name, _)| name.to_lowercase().starts_with("requeue")) {
        match (name.as_str(), value.as_bool(), value.as_f64()) {
            ("requeue", Some(requeue), _) => pause = pause.or(requeue.then_some(Duration::ZERO)),
            ("requeueAfter", _, Some(seconds)) => {
                pause = Some(Duration::from_secs_f64(seconds.clamp(0.0, 1e7)))
            }
            _ => {
                return Err(text!(
                    "To be called again, return {{ requeue: true }} or {{ requeueAfter: SECONDS }}."
                ));
            }
        }
    }
    Ok(pause)
}
