//! Waits until objects are ready, complete or deleted, up to `--timeout`.

use std::time::Duration;

use labkit_api::json::Json;
use serde_json::Value;

use super::objects::Object;
use crate::context::Helm;
use crate::error::{Result, error};

const INTERVAL: Duration = Duration::from_millis(500);

/// The states have the names of the library kstatus, which Helm uses.
#[derive(Debug, Clone, Copy, PartialEq)]
enum State {
    Current,
    InProgress,
    Failed,
}

impl State {
    fn current_if(is_current: bool) -> State {
        if is_current { State::Current } else { State::InProgress }
    }
}

/// Whether the command line has `--wait`.
pub(crate) fn is_requested(helm: &Helm) -> bool {
    !["", "false", "hookOnly"].contains(&helm.flag("wait"))
}

pub(crate) async fn wait_until_ready(helm: &Helm, objects: &[Object]) -> Result {
    let waits_for_jobs = helm.flags.is_on("wait-for-jobs");
    wait(helm, objects, |live| match live {
        Some(live) if waits_for_jobs && live["kind"] == "Job" => completion(live),
        Some(live) => State::current_if(is_ready(live)),
        None => State::InProgress,
    })
    .await
}

/// Waits until the Jobs and Pods among the objects have succeeded.
pub(super) async fn wait_until_complete(helm: &Helm, objects: &[Object]) -> Result {
    wait(helm, objects, |live| live.map_or(State::Current, completion)).await
}

pub(crate) async fn wait_until_deleted(helm: &Helm, objects: &[Object]) -> Result {
    wait(helm, objects, |live| State::current_if(live.is_none())).await
}

async fn wait(helm: &Helm, objects: &[Object], state_of: impl Fn(Option<&Value>) -> State) -> Result {
    let mut remaining = helm.timeout();
    for object in objects {
        loop {
            let state = state_of(helm.client.get(&object.path()).await?.as_ref());
            let subject = format!("{}/{}/{}", object.kind(), object.namespace, object.name());
            let problem = format!("resource {subject} not ready. status: {state:?}");
            match state {
                State::Current => break,
                State::Failed => return Err(problem.into()),
                State::InProgress if remaining.is_zero() => {
                    return Err(error!("{problem}\ncontext deadline exceeded"));
                }
                State::InProgress => helm.host.sleep(INTERVAL).await,
            }
            remaining = remaining.saturating_sub(INTERVAL);
        }
    }
    Ok(())
}

fn has_condition(object: &Value, name: &str) -> bool {
    object["status"]["conditions"]
        .items()
        .iter()
        .any(|condition| condition["type"] == name && condition["status"] == "True")
}

fn completion(object: &Value) -> State {
    match object["kind"].text() {
        "Job" if has_condition(object, "Failed") => State::Failed,
        "Job" => State::current_if(has_condition(object, "Complete")),
        "Pod" if object["status"]["phase"] == "Failed" => State::Failed,
        "Pod" => State::current_if(object["status"]["phase"] == "Succeeded"),
        _ => State::Current,
    }
}

fn is_ready(object: &Value) -> bool {
    let status = &object["status"];
    let have_count = |fields: &[&str], wanted: &Value| {
        status["observedGeneration"] == object["metadata"]["generation"]
            && fields.iter().all(|field| status[field].integer() == wanted.integer())
    };
    let replicas = &object["spec"]["replicas"];
    match object["kind"].text() {
        "Deployment" => have_count(&["replicas", "updatedReplicas", "availableReplicas"], replicas),
        "StatefulSet" => {
            let strategy = &object["spec"]["updateStrategy"];
            let updates_all =
                strategy["type"] != "OnDelete" && strategy["rollingUpdate"]["partition"].integer() == 0;
            have_count(&["replicas", "readyReplicas"], replicas)
                && (!updates_all || have_count(&["updatedReplicas"], replicas))
        }
        "ReplicaSet" => have_count(&["replicas", "availableReplicas"], replicas),
        "DaemonSet" => {
            have_count(&["updatedNumberScheduled", "numberAvailable"], &status["desiredNumberScheduled"])
        }
        "Pod" => has_condition(object, "Ready") || status["phase"] == "Succeeded",
        "PersistentVolumeClaim" => status["phase"] == "Bound",
        "CustomResourceDefinition" => has_condition(object, "Established"),
        _ => true,
    }
}
