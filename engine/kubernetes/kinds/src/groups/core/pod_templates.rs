//! PodTemplates: a pod's template as an object of its own. Counterpart: `pkg/registry/core/podtemplate`.

use jiff::Timestamp;
use k8s_openapi::api::core::v1::PodTemplate;
use labkit_api::{Object, StatusCause};
use serde_json::Value;

use crate::kind::{Column, Kind, Strategy};
use crate::validation::cursor::{Field, at, fields, validate_object, warnings_of};
use crate::validation::workload;
use crate::{pod_spec, table};

pub(crate) static KIND: Kind = Kind {
    columns: &[
        Column::text("Containers", "Names of each container in the template."),
        Column::text("Images", "Images referenced by each container in the template."),
        Column::text("Pod Labels", "The labels of the template."),
    ],
    returns_deleted_object: true,
    ..Kind::defaults_for::<PodTemplate>(&PodTemplates)
};

struct PodTemplates;

impl Strategy for PodTemplates {
    fn set_defaults(&self, object: &mut Object) {
        workload::set_template_defaults(object, &["template"]);
    }

    fn prepare_for_create(&self, object: &mut Object) {
        object.metadata.generation = 1;
    }

    fn prepare_for_update(&self, object: &mut Object, old: &Object) {
        if object.rest.get("template") != old.rest.get("template") {
            object.metadata.generation = old.metadata.generation + 1;
        }
    }

    fn validate(&self, object: &Object) -> Vec<StatusCause> {
        validate_object(object, |root: Field<PodTemplate>| {
            fields!(root: PodTemplate { template; metadata });
            pod_spec::validate::template(template);
        })
    }

    fn warnings(&self, object: &Object) -> Vec<String> {
        warnings_of::<PodTemplate>(object, |root| pod_spec::warnings::of_template(at!(root.template)))
    }

    fn cells(&self, object: &Object, _now: Timestamp) -> Vec<Value> {
        let [containers, images, _] = workload::wide_cells(object, &[]);
        vec![containers, images, table::labels(object.at(&["template", "metadata", "labels"]))]
    }
}
