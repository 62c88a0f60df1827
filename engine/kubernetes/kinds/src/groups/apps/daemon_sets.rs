//! DaemonSets. Counterpart: `pkg/registry/apps/daemonset`, `pkg/apis/apps/v1/defaults.go`.

use jiff::Timestamp;
use k8s_openapi::api::apps::v1::{self, DaemonSet};
use labkit_api::{Object, StatusCause};
use serde_json::{Value, json};

use crate::kind::{self, AGE, Column, Kind, Strategy, Subresource};
use crate::pod_spec;
use crate::pod_spec::warnings as pod_warnings;
use crate::table;
use crate::validation::cursor::{Field, at, fields, validate_change, validate_object, warnings_of};
use crate::validation::selectors::label_selector;
use crate::validation::workload;

pub(crate) static KIND: Kind = Kind {
    short_names: &["ds"],
    categories: &["all"],
    columns: &[
        Column::number("Desired", "The number of nodes that should run the pod."),
        Column::number("Current", "The number of nodes that run the pod and should run it."),
        Column::number("Ready", "The number of nodes whose pod is ready."),
        Column::number("Up-to-date", "The number of nodes whose pod matches the current template."),
        Column::number("Available", "The number of nodes whose pod has been ready for minReadySeconds."),
        Column::text("Node Selector", "The labels of the nodes that should run the pod."),
        AGE,
        Column::wide("Containers", "Names of each container in the template."),
        Column::wide("Images", "Images referenced by each container in the template."),
        Column::wide("Selector", "Label selector of the set's pods."),
    ],
    subresources: &[Subresource::Status],
    ..Kind::defaults_for::<DaemonSet>(&DaemonSets)
};

/// Annotation that counts changes of the template.
const TEMPLATE_GENERATION: &str = "deprecated.daemonset.template.generation";

struct DaemonSets;

impl Strategy for DaemonSets {
    fn set_defaults(&self, object: &mut Object) {
        workload::set_template_defaults(object, &["spec", "template"]);
        kind::set_missing_fields(
            object,
            &["spec"],
            json!({"revisionHistoryLimit": 10, "updateStrategy": {}}),
        );
        kind::set_missing_fields(object, &["spec", "updateStrategy"], json!({"type": "RollingUpdate"}));
        if object.str_at(&["spec", "updateStrategy", "type"]) == Some("RollingUpdate") {
            kind::set_missing_fields(object, &["spec", "updateStrategy"], json!({"rollingUpdate": {}}));
            let defaults = json!({"maxUnavailable": 1, "maxSurge": 0});
            kind::set_missing_fields(object, &["spec", "updateStrategy", "rollingUpdate"], defaults);
        }
    }

    fn new_status(&self) -> Option<Value> {
        Some(json!({
            "currentNumberScheduled": 0, "desiredNumberScheduled": 0, "numberMisscheduled": 0, "numberReady": 0,
        }))
    }

    fn has_generation(&self) -> bool {
        true
    }

    fn prepare_for_create(&self, object: &mut Object) {
        object.rest.extend(self.new_status().map(|status| ("status".to_owned(), status)));
        object.metadata.generation = 1;
        object.metadata.annotations.insert(TEMPLATE_GENERATION.to_owned(), "1".to_owned());
    }

    fn prepare_for_update(&self, object: &mut Object, old: &Object) {
        kind::restore_field(object, old, "status");
        kind::update_generation(object, old);
        let before =
            old.metadata.annotations.get(TEMPLATE_GENERATION).and_then(|text| text.parse::<i64>().ok());
        let changed = object.at(&["spec", "template"]) != old.at(&["spec", "template"]);
        let generation = before.unwrap_or_default() + i64::from(changed);
        object.metadata.annotations.insert(TEMPLATE_GENERATION.to_owned(), generation.to_string());
    }

    fn validate(&self, object: &Object) -> Vec<StatusCause> {
        validate_object(object, validate)
    }

    fn validate_full_update(&self, object: &Object, old: &Object) -> Vec<StatusCause> {
        let selector = validate_change::<DaemonSet>(object, old, |new, old| {
            at!(new.spec.selector).immutable(at!(old.spec.selector))
        });
        [selector, self.new_errors(object, old)].concat()
    }

    fn cells(&self, object: &Object, now: Timestamp) -> Vec<Value> {
        let status = |name: &str| json!(object.i64_at(&["status", name]).unwrap_or_default());
        let own = [
            status("desiredNumberScheduled"),
            status("currentNumberScheduled"),
            status("numberReady"),
            status("updatedNumberScheduled"),
            status("numberAvailable"),
            table::labels(object.at(&["spec", "template", "spec", "nodeSelector"])),
        ];
        workload::cells(own, object, &["spec"], now)
    }

    fn warnings(&self, object: &Object) -> Vec<String> {
        warnings_of::<DaemonSet>(object, |root| pod_warnings::of_template(at!(root.spec.template)))
    }
}

fn validate(daemon_set: Field<DaemonSet>) {
    let spec = at!(daemon_set.spec);
    fields!(spec: v1::DaemonSetSpec {
        selector, template, min_ready_seconds, update_strategy, revision_history_limit
    });
    label_selector(selector);
    workload::selects(selector, template);
    selector.invalid_if(selector.is_set() && selector.is_empty(), "empty selector is invalid for daemonset");
    pod_spec::validate::template(template);
    workload::runs_forever(template, "DaemonSet");
    min_ready_seconds.nonnegative();
    fields!(update_strategy: v1::DaemonSetUpdateStrategy { type_, rolling_update });
    match type_.text() {
        "OnDelete" => {}
        "RollingUpdate" => {
            fields!(rolling_update: v1::RollingUpdateDaemonSet { max_unavailable, max_surge });
            let amounts = [max_unavailable, max_surge].map(workload::count_or_percent);
            workload::at_most_all(max_unavailable);
            workload::at_most_all(max_surge);
            max_surge.invalid_if(!amounts.contains(&0), "may not be set when maxUnavailable is non-zero");
            max_unavailable.required_if(amounts == [0, 0], "cannot be 0 when maxSurge is 0");
        }
        _ => update_strategy.unsupported(&["RollingUpdate", "OnDelete"]),
    }
    revision_history_limit.nonnegative();
}
