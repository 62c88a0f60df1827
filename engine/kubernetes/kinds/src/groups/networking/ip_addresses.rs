//! IPAddresses: each one records which object uses an address, usually a Service.
//! Counterpart: `pkg/registry/networking/ipaddress`.

use jiff::Timestamp;
use k8s_openapi::api::networking::v1::{self, IPAddress};
use labkit_api::json::text;
use labkit_api::{Object, StatusCause};
use serde_json::{Value, json};

use crate::kind::{AGE, Column, Kind, Strategy};
use crate::table;
use crate::validation::cursor::{Field, at, fields, validate_change, validate_object};
use crate::validation::ip::validate_ip;
use labkit_api::validation::{is_dns1123_subdomain, is_path_segment_name};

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
        validate_object(object, validate)
    }

    fn validate_update(&self, object: &Object, old: &Object) -> Vec<StatusCause> {
        validate_change::<IPAddress>(object, old, |new, old| {
            at!(new.spec.parent_ref).immutable(at!(old.spec.parent_ref))
        })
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

fn validate(address: Field<IPAddress>) {
    let spec = at!(address.spec);
    fields!(spec: v1::IPAddressSpec { parent_ref });
    if !parent_ref.is_set() {
        return parent_ref.required("");
    }
    fields!(parent_ref: v1::ParentReference { group, resource, name, namespace });
    group.check(is_dns1123_subdomain);
    resource.require().check(is_path_segment_name);
    name.require().check(is_path_segment_name);
    namespace.check(is_path_segment_name);
}
