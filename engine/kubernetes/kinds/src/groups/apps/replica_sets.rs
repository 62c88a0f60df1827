//! ReplicaSets. Counterpart: `pkg/registry/apps/replicaset`.

use jiff::Timestamp;
use k8s_openapi::api::apps::v1::{self, ReplicaSet};
use labkit_api::{Object, StatusCause};
use serde_json::{Value, json};

use crate::kind::{AGE, Column, Kind, Strategy, Subresource, restore_field, update_generation};
use crate::pod_spec::warnings as pod_warnings;
use crate::validation::cursor::{Field, at, fields, validate_change, validate_object, warnings_of};
use crate::validation::workload;

pub(crate) static KIND: Kind = Kind {
    short_names: &["rs"],
    categories: &["all"],
    columns: &[
        Column::number(
            "Desired",
            "Replicas is the number of desired replicas. This is a pointer to distinguish between explicit zero and unspecified. Defaults to 1.",
        ),
        Column::number("Current", "Replicas is the most recently observed number of replicas."),
        Column::number(
            "Ready",
            "The number of non-terminating pods targeted by this ReplicaSet with a Ready Condition.",
        ),
        AGE,
        Column::wide("Containers", "Names of each container in the template."),
        Column::wide("Images", "Images referenced by each container in the template."),
        Column::wide("Selector", "Selector is a label query over pods that should match the replica count."),
    ],
    subresources: &[Subresource::Scale, Subresource::Status],
    selectable_fields: &["status.replicas"],
    is_eager: true,
    ..Kind::defaults_for::<ReplicaSet>(&ReplicaSets)
};

struct ReplicaSets;

impl Strategy for ReplicaSets {
    fn set_defaults(&self, object: &mut Object) {
        workload::set_template_defaults(object, &["spec", "template"]);
        if let Some(spec) = object.rest.get_mut("spec").and_then(Value::as_object_mut) {
            spec.entry("replicas").or_insert(json!(1));
        }
    }

    fn prepare_for_create(&self, object: &mut Object) {
        object.rest.insert("status".to_owned(), json!({"replicas": 0}));
        object.metadata.generation = 1;
    }

    fn prepare_for_update(&self, object: &mut Object, old: &Object) {
        restore_field(object, old, "status");
        update_generation(object, old);
    }

    fn validate(&self, object: &Object) -> Vec<StatusCause> {
        validate_object(object, validate)
    }

    fn validate_update(&self, object: &Object, old: &Object) -> Vec<StatusCause> {
        validate_change::<ReplicaSet>(object, old, |new, old| {
            at!(new.spec.selector).immutable(at!(old.spec.selector))
        })
    }

    fn cells(&self, object: &Object, now: Timestamp) -> Vec<Value> {
        let status = |name: &str| json!(object.i64_at(&["status", name]).unwrap_or_default());
        let own = [
            json!(object.i64_at(&["spec", "replicas"]).unwrap_or_default()),
            status("replicas"),
            status("readyReplicas"),
        ];
        workload::cells(own, object, &["spec"], now)
    }

    fn warnings(&self, object: &Object) -> Vec<String> {
        warnings_of::<ReplicaSet>(object, |root| {
            pod_warnings::of_name(object, &root, pod_warnings::POD_NAMES);
            pod_warnings::of_template(at!(root.spec.template));
        })
    }
}

fn validate(replica_set: Field<ReplicaSet>) {
    let spec = at!(replica_set.spec);
    fields!(spec: v1::ReplicaSetSpec { replicas, min_ready_seconds, selector, template });
    replicas.nonnegative();
    min_ready_seconds.nonnegative();
    workload::replica_set(selector, template);
}
