//! Names the object that keeps a cluster from coming to rest.

use labkit_api::json::Json;
use labkit_notation::objects::ObjectRef;
use labkit_run::state::Run;
use labkit_run::state::workloads::selects;
use labkit_text::{Text, text};
use serde_json::Value;

use crate::check::Check;

/// Names a pod of the check that is among the `restless` objects.
pub(crate) fn restless_pod(run: &Run, check: &Check, restless: &[Value]) -> Option<Text> {
    let pods: Vec<_> = check.objects().into_iter().filter_map(|of| run.pods(of).ok()).flatten().collect();
    let is_pod = |object: &&Value| {
        object["kind"] == "Pod"
            && pods.iter().any(|pod| pod.id.namespace == object.namespace() && pod.id.name == object.name())
    };
    restless.iter().find(is_pod).map(|pod| keeps_changing(run, pod))
}

/// For a check that comes and goes, names the restless object that is closest to it.
pub(crate) fn restless_object(run: &Run, check: &Check, restless: &[Value]) -> Option<Text> {
    let is_named =
        |object: &&Value| check.objects().iter().any(|of| object["kind"] == *of.kind && selects(of, object));
    let object = restless.iter().find(is_named).or(restless.first())?;
    restless_pod(run, check, restless).or_else(|| Some(keeps_changing(run, object)))
}

fn keeps_changing(run: &Run, object: &Value) -> Text {
    let object = ObjectRef::of(object);
    if run.cluster.simulation().is_none() {
        return text!("The cluster does not come to rest, because {object} keeps changing.");
    }
    let minutes = run.cluster.times().rest_wait_max.as_secs() / 60;
    text!("The cluster does not come to rest within {minutes} minutes, because {object} keeps changing.")
}
