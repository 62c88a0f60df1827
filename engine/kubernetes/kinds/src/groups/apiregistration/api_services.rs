//! APIServices, which select the server for a group and version. Counterpart:
//! `kube-aggregator/pkg/registry/apiservice`.

use jiff::Timestamp;
use k8s_openapi::kube_aggregator::pkg::apis::apiregistration::v1::{self, APIService};
use labkit_api::{Object, StatusCause, Time};
use serde_json::{Value, json};

use crate::conditions::{self, Condition};
use crate::groups::core::config_maps::decoded_len;
use crate::kind::{AGE, Column, Kind, Strategy, Subresource, restore_field, set_missing_fields};
use crate::table;
use crate::validation::cursor::{Field, at, fields, validate_object};
use labkit_api::validation::{is_dns1035_label, is_dns1123_subdomain, is_path_segment_name};

pub static KIND: Kind = Kind {
    categories: &["api-extensions"],
    prefix: "apiregistration.k8s.io/apiservices",
    columns: &[
        Column::text("Service", "The reference to the service that hosts this API endpoint."),
        Column::text("Available", "Whether this service is available."),
        AGE,
    ],
    subresources: &[Subresource::Status],
    allows_unconditional_update: false,
    ..Kind::defaults_for::<APIService>(&ApiServices)
};

/// Condition type: whether the aggregated API server can be reached.
pub const AVAILABLE: &str = "Available";

struct ApiServices;

impl Strategy for ApiServices {
    fn set_defaults(&self, object: &mut Object) {
        set_missing_fields(object, &["spec", "service"], json!({"port": 443}));
    }

    fn validate_name(&self, name: &str) -> Vec<String> {
        is_path_segment_name(name)
    }

    /// An APIService without a `service` is served by this server, so it is available at once.
    fn prepare_for_create(&self, object: &mut Object) {
        object.rest.insert("status".to_owned(), json!({}));
        if let Some(Time(now)) = object.metadata.creation_timestamp
            && object.at(&["spec", "service"]).is_none()
        {
            let message = "Local APIServices are always available";
            let condition = Condition { name: AVAILABLE, is_true: true, reason: "Local", message };
            conditions::set(object, condition, Time(now));
        }
    }

    fn prepare_for_update(&self, object: &mut Object, old: &Object) {
        restore_field(object, old, "status");
    }

    fn prepare_for_status_update(&self, object: &mut Object, old: &Object) {
        crate::kind::restore_all_except(object, old, "status");
        object.metadata.labels = old.metadata.labels.clone();
        object.metadata.annotations = old.metadata.annotations.clone();
        object.metadata.owner_references = old.metadata.owner_references.clone();
        object.metadata.finalizers = old.metadata.finalizers.clone();
    }

    fn validate(&self, object: &Object) -> Vec<StatusCause> {
        validate_object(object, |service| validate(service, &object.metadata.name))
    }

    fn cells(&self, object: &Object, now: Timestamp) -> Vec<Value> {
        let service = |name: &str| object.str_at(&["spec", "service", name]);
        let host = match (service("namespace"), service("name")) {
            (Some(namespace), Some(name)) => format!("{namespace}/{name}"),
            _ => "Local".to_owned(),
        };
        let available = match conditions::find(object, AVAILABLE) {
            None => "Unknown".to_owned(),
            Some(condition) => {
                let text = |name: &str| condition[name].as_str().unwrap_or_default();
                match text("status") {
                    "True" => "True".to_owned(),
                    status => format!("{status} ({})", text("reason")),
                }
            }
        };
        vec![json!(host), json!(available), table::age(object, now)]
    }
}

fn validate(api: Field<APIService>, name: &str) {
    let spec = at!(api.spec);
    fields!(spec: v1::APIServiceSpec {
        group, version, group_priority_minimum, version_priority, service, ca_bundle, insecure_skip_tls_verify
    });
    let expected = format!("{}.{}", version.text(), group.text());
    if name != expected && !name.is_empty() {
        at!(api.metadata.name)
            .invalid_as(name, &format!("must be `spec.version+\".\"+spec.group`: {expected:?}"));
    }
    group.required_if(
        group.is_empty() && !version.is("v1"),
        "only v1 may have an empty group and it better be legacy kube",
    );
    group.check(is_dns1123_subdomain);
    version.or_zero().check(is_dns1035_label);
    group_priority_minimum.or_zero().within(1..=20_000, "must be positive and less than 20000");
    version_priority.or_zero().within(1..=1000, "must be positive and less than 1000");
    let insecure = insecure_skip_tls_verify;
    if !service.is_set() {
        if !ca_bundle.is_empty() {
            let shown = format!("{} bytes", decoded_len(ca_bundle.value));
            ca_bundle.invalid_as(&shown, "local APIServices may not have a caBundle");
        }
        return insecure
            .invalid_if(insecure.is_true(), "local APIServices may not have insecureSkipTLSVerify");
    }
    fields!(service: v1::ServiceReference { namespace, name, port });
    namespace.require();
    name.require();
    port.within(1..=65535, "port is not valid: must be between 1 and 65535, inclusive");
    insecure
        .invalid_if(insecure.is_true() && !ca_bundle.is_empty(), "may not be true if caBundle is present");
}
