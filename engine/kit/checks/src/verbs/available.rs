//! `available`: counts the ready pods of a workload or a Service.

use std::sync::Arc;

use bytes::Bytes;
use futures::future::BoxFuture;
use labkit_api::selector::LabelSelector;
use labkit_cluster::image::is_ready;
use labkit_notation::objects::ObjectRef;
use labkit_run::findings::{Fact, Finding, missing, unready};
use labkit_run::state::Run;
use labkit_run::{CheckResult, Validator};
use labkit_text::{Text, text};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use super::selection::labels;
use crate::check_verb::{CheckVerb, Input, Sort};

/// `available: {of: {kind: Deployment, name: blog}}`. With `throughout: task`, it means that the blog never goes down.
/// Pods that are being deleted are not counted, nor are pods without an owner, except for a Service. It reads etcd, so it works without an API server.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
pub struct AvailableCheck {
    /// A Deployment, StatefulSet, DaemonSet, ReplicaSet or Service, by name.
    pub of: ObjectRef,
    /// The minimum number of ready pods. The default is 1.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(range(min = 1))]
    pub at_least: Option<usize>,
}

/// The kinds that select pods, with their folders in etcd.
const KINDS: [(&str, &str); 5] = [
    ("Deployment", "deployments"),
    ("StatefulSet", "statefulsets"),
    ("DaemonSet", "daemonsets"),
    ("ReplicaSet", "replicasets"),
    ("Service", "services/specs"),
];

impl CheckVerb for AvailableCheck {
    fn is_portable(&self) -> bool {
        true
    }

    fn input(&self) -> Input {
        Input::State
    }

    fn sort(&self) -> Sort {
        Sort::State
    }

    fn needed(&self) -> Vec<ObjectRef> {
        vec![self.of.clone()]
    }

    fn objects(&self) -> Vec<&ObjectRef> {
        vec![&self.of]
    }

    fn evaluate<'a>(&'a self, run: &'a Arc<Run>) -> BoxFuture<'a, CheckResult> {
        Box::pin(async move {
            let pods = match self.pods(run) {
                Ok(Some(pods)) => pods,
                Ok(None) => return CheckResult::unmet(missing(run, &self.of)),
                Err(error) => return CheckResult::failed(error),
            };
            let least = self.at_least.unwrap_or(1);
            let ready = pods.iter().filter(|pod| is_ready(pod)).count();
            let fact = Fact::new(text!("ready pods"), ready).wanting(text!("at least {least}"));
            let count_finding = Finding::about(self.of.to_string(), vec![fact]);
            match pods.iter().find(|pod| !is_ready(pod)) {
                Some(pod) if ready < least => CheckResult::unmet(
                    count_finding.and(unready(&labkit_objects::Object::of_json(Value::clone(pod)).to_pod())),
                ),
                _ => CheckResult::one(ready >= least, count_finding),
            }
        })
    }

    fn deciding_state(&self, run: &Run) -> Option<Vec<Bytes>> {
        let mut stored = run.cluster.stored(&self.key())?;
        stored.extend(run.cluster.stored(&self.pod_prefix())?);
        Some(stored.into_iter().flat_map(|kv| [kv.key, kv.value]).collect())
    }

    fn validate(&self, at: &str, validator: &mut Validator<'_>) {
        validator.api_server(at);
        validator.one_of(
            &format!("{at}/of/kind"),
            &text!("kind"),
            &self.of.kind,
            &KINDS.map(|(kind, _)| kind),
        );
        if self.of.name.is_none() {
            validator.report(&format!("{at}/of"), text!("the object name is missing; add `name`"));
        }
    }
}

impl AvailableCheck {
    fn namespace(&self) -> &str {
        self.of.namespace.as_deref().unwrap_or("default")
    }

    /// The object's key in etcd.
    fn key(&self) -> String {
        let folder = KINDS.iter().find(|(kind, _)| *kind == self.of.kind).map_or("", |(_, folder)| folder);
        let name = self.of.name.as_deref().unwrap_or_default();
        format!("/registry/{folder}/{}/{name}", self.namespace())
    }

    /// The prefix of the keys of the pods in the object's namespace.
    fn pod_prefix(&self) -> String {
        format!("/registry/pods/{}/", self.namespace())
    }

    /// Returns the selected pods that are not being deleted, or `None` if the object does not exist.
    fn pods(&self, run: &Run) -> Result<Option<Vec<Arc<Value>>>, Text> {
        let key = self.key();
        let Some(found) = run.stored_keys(&key)?.into_iter().find(|kv| kv.key == key) else {
            return Ok(None);
        };
        let selector = match (self.of.kind.as_str(), &run.store.decode(&found)["spec"]["selector"]) {
            (_, Value::Null) => LabelSelector::nothing(),
            ("Service", labels) => LabelSelector::from_value(&json!({"matchLabels": labels}))?,
            (_, selector) => LabelSelector::from_value(selector)?,
        };
        let pods = run.stored_keys(&self.pod_prefix())?;
        let is_counted = |pod: &Arc<Value>| {
            pod["metadata"]["deletionTimestamp"].is_null()
                && selector.matches(&labels(pod))
                && (self.of.kind == "Service" || pod["metadata"]["ownerReferences"].is_array())
        };
        Ok(Some(pods.iter().map(|kv| run.store.decode(kv)).filter(is_counted).collect()))
    }
}
