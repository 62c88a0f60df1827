//! The parts that the verbs for containers share. This file finds the Pod and the container that a command refers to.
//! Counterparts: `pkg/polymorphichelpers`, `pkg/cmd/util/podcmd`.
//!
//! - `session`: the streams of `exec` and `attach`.
//! - `new`: flags and checks for the containers that `run` and `debug` create.

pub(crate) mod new;
mod session;

use std::time::Duration;

use labkit_api::LabelSelector;
use labkit_api::json::Json;
use labkit_api::pod_phase::PodPhase;
use serde_json::{Value, json};

pub(crate) use self::session::{Output, Session, upgrade};
use crate::command::Flag;
use crate::context::Kubectl;
use crate::error::{Error, Result, TIMED_OUT, error};
use crate::json::go_type;
use crate::selection::Selection;
use crate::server::resource;

pub(crate) const DEFAULT_CONTAINER: &str = "kubectl.kubernetes.io/default-container";

pub(crate) const CONTAINER: Flag =
    Flag::string("container", "The container. The default is the Pod's first one.").letter('c');
pub(crate) const STREAMS: &[Flag] = &[
    Flag::bool("stdin", "Pass the standard input to the container.").letter('i'),
    Flag::bool("tty", "Use a terminal.").letter('t'),
    Flag::bool("quiet", "Print only the output of the container.").letter('q'),
];

pub(crate) const fn pod_running_timeout(default: &'static str) -> Flag {
    Flag::duration("pod-running-timeout", "How long to wait for a Pod.").default(default)
}

/// Returns the value of `--pod-running-timeout`.
pub(crate) fn timeout(kubectl: &Kubectl) -> Result<Duration> {
    let timeout = Some(kubectl.flags.duration("pod-running-timeout")).filter(|timeout| !timeout.is_zero());
    timeout.ok_or_else(|| "--pod-running-timeout must be higher than zero".into())
}

/// Returns the path of a Pod's subresource.
pub(crate) fn path_of(pod: &Value, subresource: &str) -> String {
    format!("{}/{subresource}", resource::pods().path(pod.namespace(), Some(pod.name())))
}

/// Requests the one object of a selection.
pub(crate) async fn only_object(kubectl: &Kubectl, selection: Selection) -> Result<Value> {
    let mut items = selection.resolve(kubectl).await?.all().await?;
    let item = items.pop().filter(|_| items.is_empty());
    Ok(item.ok_or("cannot exec into multiple objects at a time")?.object)
}

/// Returns the Pods of a workload or a Service, and waits until there is one. `failure` starts the error message for
/// other objects.
pub(crate) async fn pods_of(kubectl: &Kubectl, object: &Value, failure: &str) -> Result<Vec<Value>> {
    let go_type = go_type(object);
    let selector = &object["spec"]["selector"];
    let selector = match object["kind"].text() {
        "Pod" => return Ok(vec![object.clone()]),
        "Service" if selector.entries().is_empty() => {
            Err(format!("invalid service '{}': Service is defined without a selector", object.name()))
        }
        "Service" | "ReplicationController" => LabelSelector::from_value(&json!({"matchLabels": selector})),
        "DaemonSet" | "Deployment" | "Job" | "ReplicaSet" | "StatefulSet" => {
            LabelSelector::from_value(selector)
        }
        _ => Err(format!("selector for {go_type} not implemented")),
    };
    let selector = selector.map_err(|why| error!("{failure} {go_type}: {why}"))?;
    let request =
        kubectl.get(resource::pods().path(object.namespace(), None)).param("labelSelector", selector);
    let list = request.clone().json().await?;
    if !list["items"].items().is_empty() {
        return Ok(list["items"].items().to_vec());
    }
    let mut watch =
        request.param("resourceVersion", list["metadata"]["resourceVersion"].text()).watch().await?;
    let event = kubectl.within(timeout(kubectl)?, watch.next()).await.ok_or(TIMED_OUT)??;
    Ok(vec![event.ok_or("watch closed before UntilWithoutRetry timeout")?.object])
}

/// Returns the Pod to connect to: the one that has been ready for the longest time.
pub(crate) async fn pod_of(kubectl: &Kubectl, object: &Value) -> Result<Value> {
    let pods = pods_of(kubectl, object, "cannot attach to").await?;
    let best = pods.iter().min_by_key(|&pod| {
        let phase = ["Running", "Unknown"].iter().position(|known| *known == pod.phase()).unwrap_or(2);
        let (ready, is_deleted) = (ready_since(pod), !pod["metadata"]["deletionTimestamp"].is_null());
        (is_unscheduled(pod), phase, ready.is_none(), is_deleted, ready, restarts(pod), created(pod))
    });
    Ok(best.expect("there is at least one Pod").clone())
}

/// Returns the Pod whose log is most useful. Unlike [`pod_of`], it prefers Pods that have restarted or ended.
pub(crate) fn pod_for_logs(pods: &[Value]) -> Option<&Value> {
    pods.iter().min_by_key(|&pod| {
        let phase = ["Unknown", "Pending"].iter().position(|known| *known == pod.phase());
        let ready = ready_since(pod);
        (is_unscheduled(pod), phase, ready.is_none(), ready, -restarts(pod), created(pod))
    })
}

/// Returns the time at which a Pod became ready, or `None` if it is not ready.
pub(crate) fn ready_since(pod: &Value) -> Option<&str> {
    let mut conditions = pod["status"]["conditions"].items().iter();
    let ready = conditions.find(|condition| condition["type"] == "Ready" && condition["status"] == "True");
    ready.map(|condition| condition["lastTransitionTime"].text())
}

fn is_unscheduled(pod: &Value) -> bool {
    pod["spec"]["nodeName"].text().is_empty()
}

fn created(pod: &Value) -> &str {
    pod["metadata"]["creationTimestamp"].text()
}

fn restarts(pod: &Value) -> i64 {
    let statuses = pod["status"]["containerStatuses"].items().iter();
    statuses.map(|status| status["restartCount"].integer()).max().unwrap_or_default()
}

/// Follows a Pod until `is_done` accepts its state, and returns that state.
pub(crate) async fn wait_for(kubectl: &Kubectl, pod: &Value, is_done: fn(&Value) -> bool) -> Result<Value> {
    let mut observer = kubectl.observe(&resource::pods(), pod.namespace(), pod.name());
    loop {
        let state = observer.next().await?.ok_or_else(|| deleted(pod))?;
        if is_done(&state) {
            return Ok(state);
        }
    }
}

/// Returns the error for a Pod that was deleted while kubectl waited for it.
pub(crate) fn deleted(pod: &Value) -> Error {
    labkit_api::Status::not_found(&resource::pods(), pod.name()).into()
}

/// Returns the init containers, the containers and the ephemeral containers of a Pod.
pub(crate) fn all_containers(pod: &Value) -> impl Iterator<Item = &Value> {
    ["initContainers", "containers", "ephemeralContainers"]
        .into_iter()
        .flat_map(|list| pod["spec"][list].items())
}

/// Returns the container with this name. An empty name selects the default container.
pub(crate) fn container<'a>(pod: &'a Value, name: &str) -> Result<&'a Value> {
    let annotated = pod["metadata"]["annotations"][DEFAULT_CONTAINER].text();
    let Some(name) = [name, annotated].into_iter().find(|name| !name.is_empty()) else {
        return Ok(&pod["spec"]["containers"][0]);
    };
    let found = all_containers(pod).find(|container| container["name"] == name);
    found.ok_or_else(|| error!("container {name} is not valid for pod {} out of: {}", pod.name(), names(pod)))
}

/// Returns the line that tells the user which of several containers was selected. It is empty if there was no choice.
pub(crate) fn default_notice(pod: &Value, name: &str) -> String {
    let annotated = pod["metadata"]["annotations"][DEFAULT_CONTAINER].text();
    if !name.is_empty() || !annotated.is_empty() || all_containers(pod).count() < 2 {
        return String::new();
    }
    format!("Defaulted container {:?} out of: {}\n", pod["spec"]["containers"][0]["name"].text(), names(pod))
}

fn names(pod: &Value) -> String {
    let lists = [("containers", ""), ("ephemeralContainers", " (ephem)"), ("initContainers", " (init)")];
    let names = lists.into_iter().flat_map(|(list, note)| {
        pod["spec"][list].items().iter().map(move |container| format!("{}{note}", container["name"].text()))
    });
    names.collect::<Vec<_>>().join(", ")
}
