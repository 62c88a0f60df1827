//! ReplicationControllers, the predecessor of ReplicaSets.
//! Counterpart: `pkg/registry/core/replicationcontroller`.

use jiff::Timestamp;
use k8s_openapi::api::core::v1::{self, ReplicationController};
use labkit_api::json::string_map;
use labkit_api::{Object, StatusCause};
use serde_json::{Value, json};

use crate::kind::{self, AGE, Column, Kind, Strategy, Subresource};
use crate::pod_spec::{self, warnings as pod_warnings};
use crate::table;
use crate::validation::cursor::{Field, at, fields, validate_object, warnings_of};
use crate::validation::workload;

pub(crate) static KIND: Kind = Kind {
    short_names: &["rc"],
    categories: &["all"],
    prefix: "controllers",
    columns: &[
        Column::number("Desired", "The number of desired pods."),
        Column::number("Current", "The number of current pods."),
        Column::number("Ready", "The number of ready pods."),
        AGE,
        Column::wide("Containers", "Names of each container in the template."),
        Column::wide("Images", "Images referenced by each container in the template."),
        Column::wide("Selector", "Labels of the controller's pods."),
    ],
    subresources: &[Subresource::Scale, Subresource::Status],
    selectable_fields: &["status.replicas"],
    orphans_by_default: true,
    ..Kind::defaults_for::<ReplicationController>(&ReplicationControllers)
};

struct ReplicationControllers;

impl Strategy for ReplicationControllers {
    fn set_defaults(&self, object: &mut Object) {
        // The template is optional, as upstream.
        if object.at(&["spec", "template"]).is_some() {
            workload::set_template_defaults(object, &["spec", "template"]);
        }
        let labels = string_map(object.at(&["spec", "template", "metadata", "labels"]));
        kind::set_missing_fields(object, &["spec"], json!({"replicas": 1}));
        if !labels.is_empty() {
            kind::set_missing_fields(object, &["spec"], json!({"selector": labels}));
            if object.metadata.labels.is_empty() {
                object.metadata.labels = labels;
            }
        }
    }

    fn new_status(&self) -> Option<Value> {
        Some(json!({"replicas": 0}))
    }

    fn has_generation(&self) -> bool {
        true
    }

    fn validate(&self, object: &Object) -> Vec<StatusCause> {
        validate_object(object, validate)
    }

    fn cells(&self, object: &Object, now: Timestamp) -> Vec<Value> {
        let number = |path: &[&str]| json!(object.i64_at(path).unwrap_or_default());
        let [containers, images, _] = workload::wide_cells(object, &["spec"]);
        vec![
            number(&["spec", "replicas"]),
            number(&["status", "replicas"]),
            number(&["status", "readyReplicas"]),
            table::age(object, now),
            containers,
            images,
            table::labels(object.at(&["spec", "selector"])),
        ]
    }

    fn warnings(&self, object: &Object) -> Vec<String> {
        warnings_of::<ReplicationController>(object, |root| {
            pod_warnings::of_name(object, &root, pod_warnings::POD_NAMES);
            pod_warnings::of_template(at!(root.spec.template));
        })
    }
}

fn validate(controller: Field<ReplicationController>) {
    let spec = at!(controller.spec);
    fields!(spec: v1::ReplicationControllerSpec { min_ready_seconds, selector, replicas, template });
    min_ready_seconds.nonnegative();
    selector.require();
    replicas.nonnegative();
    if !template.is_set() {
        return template.required("");
    }
    let labels = at!(template.metadata.labels);
    let matches = selector.entries().into_iter().all(|(key, value)| labels.entry(key).value == value.value);
    labels.invalid_if(!matches, "`selector` does not match template `labels`");
    pod_spec::validate::template(template);
    workload::runs_forever(template, "ReplicationController");
}
