//! Says why a check does not pass at rest.

use std::sync::Arc;
use std::time::Duration;

use labkit_api::duration::format_duration;
use labkit_api::json::Json;
use labkit_run::rest::REST_WAIT_MAX;
use labkit_run::state::Run;
use labkit_run::state::workloads::selects;
use labkit_text::{Text, text};
use serde_json::Value;

use crate::check::Check;
use crate::timing::Judgement;

/// What a check has found at this moment, in the author's words if there are any.
pub(crate) async fn found(run: &Run, check: &Check, judged: &Judgement) -> Text {
    let sentence = check.sentence(run, &judged.result).await;
    let explanation = || check.verb().1.explain(&judged.result, run.words(&check.secrets));
    sentence.or_else(explanation).unwrap_or_else(|| judged.result.actual.clone())
}

/// Says what has just ended a state that has held for some time.
pub(crate) async fn lapse(run: &Run, check: &Check, judged: &Judgement, held: Duration) -> Text {
    let time = format_duration(Duration::from_secs(held.as_secs_f64().round().max(1.0) as u64));
    let words = run.words(&check.secrets);
    for pod in pods_of(run, check) {
        if let Some(code) = pod["status"]["containerStatuses"].items().iter().find_map(exit_code) {
            let pod = words.object(&pod);
            return text!("this holds for now, but after {time} a container of {pod} exits with code {code}");
        }
    }
    text!("this holds for now, but fails after {time}: {found}", found = found(run, check, judged).await)
}

fn exit_code(container: &Value) -> Option<i64> {
    let state = if container["state"]["waiting"].is_object() { "lastState" } else { "state" };
    container[state]["terminated"]["exitCode"].as_i64()
}

/// Names a pod of the check that is among the `restless` objects.
pub(crate) fn unrest_of_pods(run: &Run, check: &Check, restless: &[Value]) -> Option<Text> {
    let pods = pods_of(run, check);
    let is_pod = |object: &&Value| pods.iter().any(|pod| pod["metadata"]["uid"] == object["metadata"]["uid"]);
    Some(keeps_changing(run, check, restless.iter().find(is_pod)?))
}

/// For a check that comes and goes, names the restless object that is closest to it.
pub(crate) fn unrest(run: &Run, check: &Check, restless: &[Value]) -> Option<Text> {
    let is_named =
        |object: &&Value| check.objects().iter().any(|of| object["kind"] == *of.kind && selects(of, object));
    let object = restless.iter().find(is_named).or(restless.first())?;
    unrest_of_pods(run, check, restless).or_else(|| Some(keeps_changing(run, check, object)))
}

fn keeps_changing(run: &Run, check: &Check, object: &Value) -> Text {
    let object = run.words(&check.secrets).object(object);
    let minutes = REST_WAIT_MAX.as_secs() / 60;
    text!("the cluster does not come to rest within {minutes} minutes, because {object} keeps changing")
}

fn pods_of(run: &Run, check: &Check) -> Vec<Arc<Value>> {
    check.objects().into_iter().filter_map(|of| run.pods(of).ok()).flatten().collect()
}
