//! Deployments. Counterpart: `pkg/registry/apps/deployment`, `pkg/apis/apps/v1/defaults.go`.

use jiff::Timestamp;
use k8s_openapi::api::apps::v1::{self, Deployment};
use labkit_api::{Object, StatusCause};
use serde_json::{Value, json};

use crate::kind::{AGE, Column, Kind, Strategy, Subresource, restore_field, update_generation};
use crate::pod_spec::warnings as pod_warnings;
use crate::validation::cursor::{Field, at, fields, validate_change, validate_object, warnings_of};
use crate::validation::workload;

pub static KIND: Kind = Kind {
    short_names: &["deploy"],
    categories: &["all"],
    columns: &[
        Column::text("Ready", "Number of the pod with ready state"),
        Column::number(
            "Up-to-date",
            "Total number of non-terminating pods targeted by this deployment that have the desired template spec.",
        ),
        Column::number(
            "Available",
            "Total number of available non-terminating pods (ready for at least minReadySeconds) targeted by this deployment.",
        ),
        AGE,
        Column::wide("Containers", "Names of each container in the template."),
        Column::wide("Images", "Images referenced by each container in the template."),
        Column::wide(
            "Selector",
            "Label selector for pods. Existing ReplicaSets whose pods are selected by this will be the ones affected by this deployment.",
        ),
    ],
    subresources: &[Subresource::Scale, Subresource::Status],
    is_eager: true,
    ..Kind::defaults_for::<Deployment>(&Deployments)
};

struct Deployments;

impl Strategy for Deployments {
    fn set_defaults(&self, object: &mut Object) {
        workload::set_template_defaults(object, &["spec", "template"]);
        let Some(spec) = object.rest.get_mut("spec").and_then(Value::as_object_mut) else { return };
        spec.entry("replicas").or_insert(json!(1));
        spec.entry("revisionHistoryLimit").or_insert(json!(10));
        spec.entry("progressDeadlineSeconds").or_insert(json!(600));
        let strategy = spec.entry("strategy").or_insert_with(|| json!({}));
        let Some(strategy) = strategy.as_object_mut() else { return };
        if strategy.entry("type").or_insert(json!("RollingUpdate")) == "RollingUpdate" {
            let rolling = strategy.entry("rollingUpdate").or_insert_with(|| json!({}));
            if let Some(rolling) = rolling.as_object_mut() {
                rolling.entry("maxUnavailable").or_insert(json!("25%"));
                rolling.entry("maxSurge").or_insert(json!("25%"));
            }
        }
    }

    fn prepare_for_create(&self, object: &mut Object) {
        object.rest.insert("status".to_owned(), json!({}));
        object.metadata.generation = 1;
    }

    fn prepare_for_update(&self, object: &mut Object, old: &Object) {
        restore_field(object, old, "status");
        update_generation(object, old);
        if object.metadata.annotations != old.metadata.annotations {
            // Deployments copy their annotations to ReplicaSets, so a change of annotations increments the generation,
            // too.
            object.metadata.generation = old.metadata.generation + 1;
        }
    }

    fn validate(&self, object: &Object) -> Vec<StatusCause> {
        validate_object(object, validate)
    }

    fn validate_update(&self, object: &Object, old: &Object) -> Vec<StatusCause> {
        validate_change::<Deployment>(object, old, |new, old| {
            at!(new.spec.selector).immutable(at!(old.spec.selector))
        })
    }

    fn cells(&self, object: &Object, now: Timestamp) -> Vec<Value> {
        let status = |name: &str| object.i64_at(&["status", name]).unwrap_or_default();
        let desired = object.i64_at(&["spec", "replicas"]).unwrap_or_default();
        let own = [
            json!(format!("{}/{desired}", status("readyReplicas"))),
            json!(status("updatedReplicas")),
            json!(status("availableReplicas")),
        ];
        workload::cells(own, object, &["spec"], now)
    }

    fn warnings(&self, object: &Object) -> Vec<String> {
        warnings_of::<Deployment>(object, |root| {
            pod_warnings::of_name(object, &root, pod_warnings::POD_NAMES);
            pod_warnings::of_template(at!(root.spec.template));
        })
    }
}

fn validate(deployment: Field<Deployment>) {
    let spec = at!(deployment.spec);
    fields!(spec: v1::DeploymentSpec {
        replicas, selector, template, strategy, min_ready_seconds, revision_history_limit,
        progress_deadline_seconds;
        paused
    });
    replicas.nonnegative();
    workload::replica_set(selector, template);
    validate_strategy(strategy);
    min_ready_seconds.nonnegative();
    revision_history_limit.nonnegative();
    progress_deadline_seconds.nonnegative();
    let shortest = min_ready_seconds.number().unwrap_or_default().saturating_add(1);
    progress_deadline_seconds.within(shortest.., "must be greater than minReadySeconds");
}

fn validate_strategy(strategy: Field<v1::DeploymentStrategy>) {
    fields!(strategy: v1::DeploymentStrategy { type_, rolling_update });
    match type_.text() {
        "Recreate" => {
            rolling_update.forbidden_if_set("may not be specified when strategy `type` is 'Recreate'")
        }
        "RollingUpdate" => {
            fields!(rolling_update: v1::RollingUpdateDeployment { max_unavailable, max_surge });
            let amounts = [max_unavailable, max_surge].map(workload::count_or_percent);
            max_unavailable.invalid_if(amounts == [0, 0], "may not be 0 when `maxSurge` is 0");
            workload::at_most_all(max_unavailable);
        }
        _ => strategy.unsupported(&["Recreate", "RollingUpdate"]),
    }
}
