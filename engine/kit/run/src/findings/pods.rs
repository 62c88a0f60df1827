//! The symptoms of a pod, as `kubectl get` shows them.

use labkit_notation::objects::ObjectRef;
use labkit_objects::kinds::Pod;
use labkit_objects::last_exit_code;
use labkit_reports::finding::{Datum, Fact, Finding};
use labkit_reports::picture::status_label;
use labkit_text::text;
use serde_json::Value;

pub fn pod_status(pod: &Pod) -> Datum {
    match status_label(pod).as_str() {
        "NotReady" => text!("Running, but not ready").into(),
        status => Datum::plain(status),
    }
}

/// Says what a pod does instead of being ready. The finding asks for the cause.
pub fn unready(pod: &Pod) -> Finding {
    let status = if pod.is_ready() { text!("Ready, but no node runs it").into() } else { pod_status(pod) };
    let mut facts = vec![
        Fact::new(text!("status", context = "of a pod"), status).evidently_wanting(Datum::plain("Ready")),
    ];
    let containers = pod.status().container_statuses.iter().flatten();
    let code = containers.filter(|container| !container.ready).find_map(last_exit_code);
    facts.extend(code.map(|code| Fact::new(text!("last exit code"), Value::from(code))));
    let object = ObjectRef::of(&pod.json);
    let finding = Finding::about_object(&object, facts).with_command(object.kubectl("describe"));
    Finding { stuck: Some(object), ..finding }
}

/// Says that a pod is ready again after a container has ended.
pub fn restarted(pod: &Pod) -> Finding {
    let mut facts = vec![Fact::new("", text!("a container that has just restarted"))];
    let mut containers = pod.status().container_statuses.iter().flatten();
    facts.extend(
        containers.find_map(last_exit_code).map(|code| Fact::new(text!("last exit code"), Value::from(code))),
    );
    let object = ObjectRef::of(&pod.json);
    Finding::about_object(&object, facts).with_command(object.kubectl("describe"))
}
