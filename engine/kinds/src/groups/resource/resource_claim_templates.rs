//! ResourceClaimTemplates. Counterpart: `pkg/registry/resource/resourceclaimtemplate`.

use jiff::Timestamp;
use k8s_openapi::api::resource::v1::ResourceClaimTemplate;
use labkit_api::{Object, StatusCause};
use serde_json::Value;

use super::resource_claims::immutable_spec;
use crate::devices::claim;
use crate::json::spec_of;
use crate::kind::{AGE, Kind, Strategy};
use crate::pod_spec::validate::validate_template_metadata;
use crate::table;

pub static KIND: Kind =
    Kind { columns: &[AGE], ..Kind::defaults_for::<ResourceClaimTemplate>(&ResourceClaimTemplates) };

struct ResourceClaimTemplates;

impl Strategy for ResourceClaimTemplates {
    fn set_defaults(&self, object: &mut Object) {
        let spec = object.rest.get_mut("spec").and_then(|spec| spec.get_mut("spec"));
        spec.into_iter().for_each(claim::set_defaults);
    }

    fn validate(&self, object: &Object) -> Vec<StatusCause> {
        let template = spec_of(object);
        let mut errors = validate_template_metadata(template, "spec.metadata");
        errors.extend(claim::validate(template.get("spec").unwrap_or(&Value::Null), "spec.spec"));
        errors
    }

    fn validate_update(&self, object: &Object, old: &Object) -> Vec<StatusCause> {
        immutable_spec(object, old, "resource.v1.ResourceClaimTemplateSpec").into_iter().collect()
    }

    fn cells(&self, object: &Object, now: Timestamp) -> Vec<Value> {
        vec![table::age(object, now)]
    }
}
