//! The symptoms of a pod, as `kubectl get` shows them.

use labkit_notation::objects::ObjectRef;
use labkit_reports::finding::{Datum, Fact, Finding};
use labkit_reports::picture;
use labkit_text::text;
use serde_json::Value;

pub fn pod_status(pod: &Value) -> Datum {
    match picture::pod_status(pod).as_str() {
        "NotReady" => text!("Running, but not ready").into(),
        status => Datum::plain(status),
    }
}

/// Says what a pod does instead of being ready. The finding asks for the cause.
pub fn unready(pod: &Value) -> Finding {
    let status =
        if picture::is_ready(pod) { text!("Ready, but no node runs it").into() } else { pod_status(pod) };
    let mut facts = vec![
        Fact::new(text!("status", context = "of a pod"), status).evidently_wanting(Datum::plain("Ready")),
    ];
    let containers = pod["status"]["containerStatuses"].as_array().into_iter().flatten();
    let code = containers.filter(|container| container["ready"] != true).find_map(exit_code);
    facts.extend(code.map(|code| Fact::new(text!("last exit code"), code.clone())));
    let object = ObjectRef::of(pod);
    let finding = Finding::about_object(&object, facts).with_command(object.kubectl("describe"));
    Finding { stuck: Some(object), ..finding }
}

/// Says that a pod is ready again after a container has ended.
pub fn restarted(pod: &Value) -> Finding {
    let mut facts = vec![Fact::new("", text!("a container that has just restarted"))];
    let mut containers = pod["status"]["containerStatuses"].as_array().into_iter().flatten();
    facts.extend(containers.find_map(exit_code).map(|code| Fact::new(text!("last exit code"), code.clone())));
    let object = ObjectRef::of(pod);
    Finding::about_object(&object, facts).with_command(object.kubectl("describe"))
}

fn exit_code(container: &Value) -> Option<&Value> {
    ["state", "lastState"].iter().find_map(|state| container[state]["terminated"].get("exitCode"))
}
