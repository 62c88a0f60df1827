//! The objects of the cluster between two commands.

use std::collections::BTreeMap;

use bytes::Bytes;
use labkit_api::json::{Json, controller_of, is_terminating};
use labkit_lint::effect::{Effect, kind_of, written};
use labkit_run::rest::stored_objects;
use labkit_run::state::Run;
use serde_json::{Value, json};

use crate::scenario::backend::CONTROL_PLANE;

/// The objects, by the bytes that etcd has for them. So only those that have changed are decoded again.
#[derive(Default)]
pub(in crate::workshop) struct State(BTreeMap<Bytes, Value>);

impl State {
    /// Reads the objects again, and returns the difference. Its `before` and `after` lack the objects that are unchanged.
    pub fn update(&mut self, run: &Run) -> Effect {
        let mut old = std::mem::take(&mut self.0);
        // Without any object, a side would count as unknown.
        let constant = || json!({"kind": "Event"});
        let mut new = vec![constant()];
        for bytes in stored_objects(run) {
            let object = old.remove(&bytes).unwrap_or_else(|| {
                let object: Value = serde_json::from_slice(&bytes).unwrap_or_default();
                new.push(object.clone());
                object
            });
            self.0.insert(bytes, object);
        }
        Effect::between(old.into_values().chain([constant()]).collect(), new)
    }

    /// The objects that are not being deleted.
    pub fn objects(&self) -> impl Iterator<Item = &Value> {
        self.0.values().filter(|object| !is_terminating(object))
    }

    pub fn of_kind(&self, kind: &str) -> impl Iterator<Item = &Value> {
        self.objects().filter(move |object| kind_of(object) == kind)
    }

    /// The name of the first node for workloads.
    pub fn worker(&self) -> Option<&str> {
        self.of_kind("Node").map(Json::name).min_by_key(|name| (*name == CONTROL_PLANE, *name))
    }

    /// The objects of a kind that a person has created.
    pub fn own(&self, kind: &str) -> impl Iterator<Item = &Value> {
        self.of_kind(kind).filter(|object| written(object).is_some())
    }

    /// Follows the controllers of an object to the last one. That is the object itself if it has none.
    pub fn workload_of<'a>(&'a self, object: &'a Value) -> &'a Value {
        let controller = |object: &&'a Value| {
            let uid = &controller_of(object)?["uid"];
            self.objects().find(|owner| {
                owner["metadata"]["uid"] == *uid && !["CronJob", "Node"].contains(&kind_of(owner))
            })
        };
        // Owners can form a circle.
        std::iter::successors(Some(object), controller).take(3).last().unwrap_or(object)
    }

    pub fn pods_of<'a>(&'a self, workload: &'a Value) -> impl Iterator<Item = &'a Value> {
        self.of_kind("Pod")
            .filter(move |pod| self.workload_of(pod)["metadata"]["uid"] == workload["metadata"]["uid"])
    }

    /// The label selector that finds the pods of a workload, and no others.
    pub fn selector_of(&self, workload: &Value) -> Option<String> {
        let selector = &workload["spec"]["selector"];
        let labels = match kind_of(workload) {
            // The selector of a Job has its uid, which differs from run to run.
            "Job" => BTreeMap::from([("job-name".to_owned(), workload.name().to_owned())]),
            "ReplicationController" => selector.string_map(),
            _ => selector["matchLabels"].string_map(),
        };
        let is_selected = |pod: &&Value| {
            pod.namespace() == workload.namespace()
                && labels.iter().all(|(key, value)| pod["metadata"]["labels"][key] == *value)
        };
        let is_exact = !labels.is_empty()
            && self.of_kind("Pod").filter(is_selected).count() == self.pods_of(workload).count();
        is_exact
            .then(|| labels.iter().map(|(key, value)| format!("{key}={value}")).collect::<Vec<_>>().join(","))
    }
}
