//! StatefulSets. Counterpart: `pkg/registry/apps/statefulset`, `pkg/apis/apps/v1/defaults.go`.

use jiff::Timestamp;
use k8s_openapi::api::apps::v1::StatefulSet;
use labkit_api::{Object, StatusCause};
use serde_json::{Value, json};

use crate::json::items_mut;
use crate::kind::{self, AGE, Column, Kind, Strategy, Subresource};
use crate::pod_spec::{self, warnings as pod_warnings};
use crate::table;
use crate::validation::{field, workload};

pub(crate) static KIND: Kind = Kind {
    short_names: &["sts"],
    categories: &["all"],
    columns: &[
        Column::text("Ready", "The number of ready pods and of desired pods."),
        AGE,
        Column::wide("Containers", "Names of each container in the template."),
        Column::wide("Images", "Images referenced by each container in the template."),
    ],
    subresources: &[Subresource::Scale, Subresource::Status],
    ..Kind::defaults_for::<StatefulSet>(&StatefulSets)
};

const MANAGEMENT_POLICIES: &[&str] = &["OrderedReady", "Parallel"];
const RETENTION_POLICIES: &[&str] = &["Retain", "Delete"];

/// Spec fields that can be updated.
const MUTABLE: [&str; 7] = [
    "replicas",
    "ordinals",
    "template",
    "updateStrategy",
    "revisionHistoryLimit",
    "persistentVolumeClaimRetentionPolicy",
    "minReadySeconds",
];

struct StatefulSets;

impl Strategy for StatefulSets {
    fn set_defaults(&self, object: &mut Object) {
        workload::set_template_defaults(object, &["spec", "template"]);
        let defaults = json!({
            "podManagementPolicy": "OrderedReady", "replicas": 1, "revisionHistoryLimit": 10, "updateStrategy": {},
            "persistentVolumeClaimRetentionPolicy": {},
        });
        kind::set_missing_fields(object, &["spec"], defaults);
        kind::set_missing_fields(object, &["spec", "updateStrategy"], json!({"type": "RollingUpdate"}));
        let retain = json!({"whenDeleted": "Retain", "whenScaled": "Retain"});
        kind::set_missing_fields(object, &["spec", "persistentVolumeClaimRetentionPolicy"], retain);
        if object.str_at(&["spec", "updateStrategy", "type"]) == Some("RollingUpdate") {
            kind::set_missing_fields(object, &["spec", "updateStrategy"], json!({"rollingUpdate": {}}));
            kind::set_missing_fields(
                object,
                &["spec", "updateStrategy", "rollingUpdate"],
                json!({"partition": 0}),
            );
        }
        let claims = object.rest.get_mut("spec").and_then(|spec| spec.get_mut("volumeClaimTemplates"));
        for claim in items_mut(claims).filter_map(Value::as_object_mut) {
            claim.insert("apiVersion".to_owned(), json!("v1"));
            claim.insert("kind".to_owned(), json!("PersistentVolumeClaim"));
            claim.insert("status".to_owned(), json!({"phase": "Pending"}));
            if let Some(spec) = claim.get_mut("spec").and_then(Value::as_object_mut) {
                spec.entry("volumeMode").or_insert(json!("Filesystem"));
            }
        }
    }

    fn new_status(&self) -> Option<Value> {
        Some(json!({"replicas": 0, "availableReplicas": 0}))
    }

    fn has_generation(&self) -> bool {
        true
    }

    fn validate(&self, object: &Object) -> Vec<StatusCause> {
        let mut errors = Vec::new();
        let policy = object.str_at(&["spec", "podManagementPolicy"]).unwrap_or_default();
        if !MANAGEMENT_POLICIES.contains(&policy) {
            errors.push(field::invalid(
                "spec.podManagementPolicy",
                policy,
                "must be 'OrderedReady' or 'Parallel'",
            ));
        }
        errors.extend(validate_update_strategy(object));
        for policy in ["whenDeleted", "whenScaled"] {
            let value =
                object.str_at(&["spec", "persistentVolumeClaimRetentionPolicy", policy]).unwrap_or_default();
            if !RETENTION_POLICIES.contains(&value) {
                let path = format!("spec.persistentVolumeClaimRetentionPolicy.{policy}");
                errors.push(field::not_supported(path, value, RETENTION_POLICIES));
            }
        }
        errors.extend(workload::validate_replicas(object));
        let start = object.i64_at(&["spec", "ordinals", "start"]);
        errors.extend(field::validate_nonnegative_field("spec.ordinals.start", start));
        errors.extend(workload::validate_selector(object, Some("statefulset")));
        // The pod spec itself is validated when pods are created, because the volumes of `volumeClaimTemplates` are
        // missing here.
        let template = object.at(&["spec", "template"]).unwrap_or(&Value::Null);
        errors.extend(pod_spec::validate::validate_template_metadata(template, "spec.template"));
        errors.extend(pod_spec::validate::validate_always_restarts(template, "spec.template", "StatefulSet"));
        errors
    }

    fn validate_update(&self, object: &Object, old: &Object) -> Vec<StatusCause> {
        let frozen = |object: &Object| {
            let mut spec = object.rest.get("spec").and_then(Value::as_object).cloned().unwrap_or_default();
            spec.retain(|name, _| !MUTABLE.contains(&name.as_str()));
            spec
        };
        if frozen(object) == frozen(old) {
            return Vec::new();
        }
        let detail = "updates to statefulset spec for fields other than 'replicas', 'ordinals', 'template', \
                      'updateStrategy', 'revisionHistoryLimit', 'persistentVolumeClaimRetentionPolicy' and \
                      'minReadySeconds' are forbidden";
        vec![field::forbidden("spec", detail)]
    }

    fn cells(&self, object: &Object, now: Timestamp) -> Vec<Value> {
        let ready = object.i64_at(&["status", "readyReplicas"]).unwrap_or_default();
        let wanted = object.i64_at(&["spec", "replicas"]).unwrap_or_default();
        let [containers, images, _] = workload::wide_cells(object, &["spec"]);
        vec![json!(format!("{ready}/{wanted}")), table::age(object, now), containers, images]
    }

    fn warnings(&self, object: &Object) -> Vec<String> {
        pod_warnings::of(object, pod_warnings::TEMPLATE, pod_warnings::POD_NAMES)
    }
}

fn validate_update_strategy(object: &Object) -> Option<StatusCause> {
    let strategy = object.at(&["spec", "updateStrategy"])?;
    let partition = object.i64_at(&["spec", "updateStrategy", "rollingUpdate", "partition"]);
    match strategy.get("type").and_then(Value::as_str).unwrap_or_default() {
        "RollingUpdate" => {
            field::validate_nonnegative_field("spec.updateStrategy.rollingUpdate.partition", partition)
        }
        "OnDelete" => strategy.get("rollingUpdate").map(|rolling_update| {
            let path = "spec.updateStrategy.rollingUpdate";
            field::invalid(path, rolling_update, "only allowed for updateStrategy 'RollingUpdate'")
        }),
        _ => Some(field::invalid("spec.updateStrategy", strategy, "must be 'RollingUpdate' or 'OnDelete'")),
    }
}
