//! ResourceClaimTemplates. Counterpart: `pkg/registry/resource/resourceclaimtemplate`.

use jiff::Timestamp;
use k8s_openapi::api::resource::v1::{self, ResourceClaimTemplate};
use labkit_api::{Object, StatusCause};
use serde_json::Value;

use crate::devices::claim;
use crate::kind::{AGE, Kind, Strategy};
use crate::table;
use crate::validation::cursor::{Field, at, fields, validate_change, validate_object};
use crate::validation::metadata::check_template_metadata;

pub static KIND: Kind =
    Kind { columns: &[AGE], ..Kind::defaults_for::<ResourceClaimTemplate>(&ResourceClaimTemplates) };

struct ResourceClaimTemplates;

impl Strategy for ResourceClaimTemplates {
    fn set_defaults(&self, object: &mut Object) {
        let spec = object.rest.get_mut("spec").and_then(|spec| spec.get_mut("spec"));
        spec.into_iter().for_each(claim::set_defaults);
    }

    fn validate(&self, object: &Object) -> Vec<StatusCause> {
        validate_object(object, |template: Field<ResourceClaimTemplate>| {
            let template = at!(template.spec);
            fields!(template: v1::ResourceClaimTemplateSpec { metadata, spec });
            check_template_metadata(metadata, &metadata);
            claim::validate(spec);
        })
    }

    fn validate_update(&self, object: &Object, old: &Object) -> Vec<StatusCause> {
        validate_change(object, old, |new: Field<ResourceClaimTemplate>, old| {
            at!(new.spec).immutable(at!(old.spec))
        })
    }

    fn cells(&self, object: &Object, now: Timestamp) -> Vec<Value> {
        vec![table::age(object, now)]
    }
}
