//! IPAddresses: each one records which object uses an address, usually a Service.
//! Counterpart: `pkg/registry/networking/ipaddress`.

use jiff::Timestamp;
use k8s_openapi::api::networking::v1::IPAddress;
use labkit_api::validation::{is_dns1123_subdomain, is_path_segment_name};
use labkit_api::{Object, StatusCause};
use serde_json::{Value, json};

use crate::json::text;
use crate::kind::{AGE, Column, Kind, Strategy};
use crate::table;
use crate::validation::field::{self, invalid_all};
use crate::validation::ip::validate_ip;

pub static KIND: Kind = Kind {
    short_names: &["ip"],
    columns: &[Column::text("ParentRef", "The object that the address belongs to."), AGE],
    is_eager: true,
    ..Kind::defaults_for::<IPAddress>(&IpAddresses)
};

struct IpAddresses;

impl Strategy for IpAddresses {
    fn validate_name(&self, name: &str) -> Vec<String> {
        validate_ip(name).into_iter().collect()
    }

    fn validate(&self, object: &Object) -> Vec<StatusCause> {
        let Some(parent) = object.at(&["spec", "parentRef"]) else {
            return vec![field::required("spec.parentRef", "")];
        };
        let mut errors = Vec::new();
        let group = text(parent, "group");
        if !group.is_empty() {
            errors.extend(invalid_all("spec.parentRef.group", group, is_dns1123_subdomain(group)));
        }
        for (name, is_required) in [("resource", true), ("name", true), ("namespace", false)] {
            let path = format!("spec.parentRef.{name}");
            match text(parent, name) {
                "" if is_required => errors.push(field::required(path, "")),
                "" => {}
                value => errors.extend(invalid_all(&path, value, is_path_segment_name(value))),
            }
        }
        errors
    }

    fn validate_update(&self, object: &Object, old: &Object) -> Vec<StatusCause> {
        let parent = |object: &Object| object.at(&["spec", "parentRef"]).cloned().unwrap_or_default();
        field::validate_immutable_field("spec.parentRef", &parent(object), &parent(old)).into_iter().collect()
    }

    fn cells(&self, object: &Object, now: Timestamp) -> Vec<Value> {
        let parent = object.at(&["spec", "parentRef"]).map_or_else(|| "<none>".to_owned(), shown);
        vec![json!(parent), table::age(object, now)]
    }
}

/// The cell PARENTREF, such as `services/default/web` or `gateways.example.com/edge`.
fn shown(parent: &Value) -> String {
    let part = |before: &str, field: &str| match text(parent, field) {
        "" => String::new(),
        text => format!("{before}{text}"),
    };
    let resource = (text(parent, "resource").to_owned() + &part(".", "group")).to_lowercase();
    format!("{resource}{}/{}", part("/", "namespace"), text(parent, "name"))
}
