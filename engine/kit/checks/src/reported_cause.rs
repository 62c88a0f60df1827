//! The cause of a stuck object on a real cluster, where `why` cannot look into the components. It quotes what the cluster
//! reports: the last words of a container that has failed, or else the most detailed warning.

use k8s_openapi::api::core::v1::{ContainerStatus, Event, PodStatus};
use labkit_cluster::client::Decode;
use labkit_cluster::node::PodContainer;
use labkit_notation::objects::ObjectRef;
use labkit_objects::last_exit_code;
use labkit_run::state::{Run, objects_of};
use labkit_text::{Text, text};

/// The most characters of a quoted line.
const LINE_LENGTH_MAX: usize = 300;

/// Returns the cause that the cluster reports for an object. It is only an aid, so a read that fails gives none.
pub(crate) async fn reported_cause(run: &Run, stuck: &ObjectRef) -> Option<Text> {
    match failed_container(run, stuck).await {
        Some(cause) => Some(cause),
        None => warning_about(run, stuck).await,
    }
}

async fn failed_container(run: &Run, stuck: &ObjectRef) -> Option<Text> {
    let pod = run.pods(stuck).ok()?.into_iter().next()?;
    let (status, code) = first_failure(pod.status())?;
    let has_ended = status.state.as_ref().is_some_and(|state| state.terminated.is_some());
    let node = pod.spec().node_name.clone()?;
    let container = PodContainer { pod: pod.id.object_key(), name: status.name.clone(), node };
    let log = run.cluster.log(&container, !has_ended).await.unwrap_or_default();
    let name = container.name;
    Some(match log.trim().lines().last() {
        Some(last) => {
            let line: String = last.chars().take(LINE_LENGTH_MAX).collect();
            text!("The container {name} exits with {code}. Its last line is: {line}")
        }
        None => text!("The container {name} exits with {code}, and its log is empty."),
    })
}

fn first_failure(pod: &PodStatus) -> Option<(&ContainerStatus, i32)> {
    let mut statuses = pod.init_container_statuses.iter().chain(&pod.container_statuses).flatten();
    statuses.find_map(|status| failure_code(status).map(|code| (status, code)))
}

/// The exit code of a container's last run, if that has failed and the container is not ready.
fn failure_code(status: &ContainerStatus) -> Option<i32> {
    last_exit_code(status).filter(|code| *code != 0 && !status.ready)
}

/// Quotes the longest warning about an object, or about the ReplicaSets of a Deployment, whose names begin with its own.
async fn warning_about(run: &Run, stuck: &ObjectRef) -> Option<Text> {
    let name = stuck.name.as_deref()?;
    let warnings = ObjectRef {
        namespace: stuck.namespace.clone(),
        field_selector: Some("type=Warning".to_owned()),
        all_namespaces: false,
        ..ObjectRef::all_events()
    };
    let is_about_object = |event: &Event| {
        let kind = event.involved_object.kind.as_deref().unwrap_or_default();
        let subject = event.involved_object.name.as_deref().unwrap_or_default();
        let owner = subject.rsplit_once('-').map(|(owner, _)| owner);
        (kind == stuck.kind && subject == name) || (kind == "ReplicaSet" && owner == Some(name))
    };
    let read = run.read(&warnings).await.ok()?;
    let events = objects_of(&read).iter().filter_map(|event| Event::from_value(event).ok());
    // The first of several attempts has the reason, and the later Events only say that the kubelet backs off.
    let event = events.filter(is_about_object).max_by_key(|event| event.message.as_ref().map(String::len))?;
    let message: String = event.message?.chars().take(LINE_LENGTH_MAX).collect();
    Some(text!("The cluster reports: {message}"))
}
