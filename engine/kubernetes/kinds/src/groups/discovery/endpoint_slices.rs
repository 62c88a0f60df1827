//! EndpointSlices. Counterpart: `pkg/registry/discovery/endpointslice`.

use jiff::Timestamp;
use k8s_openapi::api::discovery::v1::{self, EndpointSlice};
use labkit_api::json::{items_mut, items_of};
use labkit_api::{Object, StatusCause};
use serde_json::{Value, json};

use crate::kind::{AGE, Column, Kind, Strategy};
use crate::pod_spec::probes::PROTOCOLS;
use crate::table;
use crate::validation::cursor::{Field, at, fields, validate_change, validate_object};
use crate::validation::ip::{is_endpoint_ip, is_ip, validate_ip};
use crate::validation::metadata::check_domain;
use labkit_api::validation::{
    is_dns1123_label, is_dns1123_subdomain, is_qualified_name, is_valid_label_value,
};
use std::collections::BTreeSet;

pub static KIND: Kind = Kind {
    columns: &[
        Column::text(
            "AddressType",
            "addressType specifies the type of address carried by this EndpointSlice. All addresses in this slice must be the same type.",
        ),
        Column::text(
            "Ports",
            "ports specifies the list of network ports exposed by each endpoint in this slice.",
        ),
        Column::text(
            "Endpoints",
            "endpoints is a list of unique endpoints in this slice. Each slice may include a maximum of 1000 endpoints.",
        ),
        AGE,
    ],
    is_eager: true,
    ..Kind::defaults_for::<EndpointSlice>(&EndpointSlices)
};

struct EndpointSlices;

impl Strategy for EndpointSlices {
    fn set_defaults(&self, object: &mut Object) {
        for port in items_mut(object.rest.get_mut("ports")) {
            let Some(port) = port.as_object_mut() else { continue };
            port.entry("name").or_insert(json!(""));
            port.entry("protocol").or_insert(json!("TCP"));
        }
    }

    fn prepare_for_create(&self, object: &mut Object) {
        object.metadata.generation = 1;
    }

    fn prepare_for_update(&self, object: &mut Object, old: &Object) {
        if object.rest != old.rest || object.metadata.labels != old.metadata.labels {
            object.metadata.generation = old.metadata.generation + 1;
        }
    }

    fn validate(&self, object: &Object) -> Vec<StatusCause> {
        validate_object(object, validate)
    }

    fn validate_update(&self, object: &Object, old: &Object) -> Vec<StatusCause> {
        validate_change::<EndpointSlice>(object, old, |new, old| {
            at!(new.address_type).immutable(at!(old.address_type))
        })
    }

    fn cells(&self, object: &Object, now: Timestamp) -> Vec<Value> {
        let ports = items_of(object.rest.get("ports")).iter().map(|port| {
            match port.get("port").and_then(Value::as_i64) {
                Some(port) => port.to_string(),
                None => "*".to_owned(),
            }
        });
        let addresses = items_of(object.rest.get("endpoints")).iter().flat_map(|endpoint| {
            let addresses = endpoint.get("addresses").and_then(Value::as_array);
            addresses.into_iter().flatten().filter_map(Value::as_str).map(str::to_owned)
        });
        let address_type = object.str_at(&["addressType"]).unwrap_or_default();
        vec![
            json!(address_type),
            json!(first_three(ports.collect())),
            json!(first_three(addresses.collect())),
            table::age(object, now),
        ]
    }

    fn warnings(&self, object: &Object) -> Vec<String> {
        warnings(object)
    }
}

fn warnings(slice: &Object) -> Vec<String> {
    let mut warnings = Vec::new();
    if slice.str_at(&["addressType"]) == Some("FQDN") {
        warnings.push("spec.addressType: FQDN endpoints are deprecated".to_owned());
    }
    warnings
}

/// Formats up to three items, such as `a,b,c + 2 more...`, or `<unset>`.
fn first_three(items: Vec<String>) -> String {
    const ENDPOINTS_SHOWN: usize = 3;
    match items.len() {
        0 => "<unset>".to_owned(),
        all if all > ENDPOINTS_SHOWN => {
            format!("{} + {} more...", items[..ENDPOINTS_SHOWN].join(","), all - ENDPOINTS_SHOWN)
        }
        _ => items.join(","),
    }
}

fn validate(slice: Field<EndpointSlice>) {
    fields!(slice: EndpointSlice { address_type, ports, endpoints; metadata });
    address_type.require().one_of(&["FQDN", "IPv4", "IPv6"]);
    let mut names = BTreeSet::new();
    for port in ports.at_most(20_000).items() {
        fields!(port: v1::EndpointPort { name, protocol, app_protocol; port });
        name.nonempty().check(is_dns1123_label);
        name.unique(&mut names);
        protocol.one_of(PROTOCOLS);
        app_protocol.check(is_qualified_name);
    }
    for endpoint in endpoints.at_most(1000).items() {
        fields!(endpoint: v1::Endpoint {
            addresses, node_name, hostname, hints;
            conditions, deprecated_topology, target_ref, zone
        });
        for address in addresses.require_with("must contain at least 1 address").at_most(100).items() {
            validate_address(address, addresses, address_type.text());
        }
        node_name.check(is_dns1123_subdomain);
        hostname.check(is_dns1123_label);
        hints.if_set(validate_hints);
    }
}

fn validate_address(address: Field<String>, all: Field<Vec<String>>, family: &str) {
    let errors_before = address.error_count();
    match family {
        "IPv4" => address.check(is_ip),
        "IPv6" => address.check(|ip| validate_ip(ip).into_iter().collect()),
        "FQDN" => return check_domain(address.with_value(&json!(address.text().trim_end_matches('.'))), 2),
        _ => return,
    };
    if address.error_count() == errors_before {
        if address.text().contains(':') != (family == "IPv6") {
            all.invalid_as(address.text(), &format!("must be an {family} address"));
        }
        address.check(is_endpoint_ip);
    }
}

fn validate_hints(hints: Field<v1::EndpointHints>) {
    fields!(hints: v1::EndpointHints { for_zones, for_nodes });
    let (mut zones, mut nodes) = (BTreeSet::new(), BTreeSet::new());
    for zone in for_zones.at_most(8).items() {
        fields!(zone: v1::ForZone { name });
        name.or_zero().check(is_valid_label_value).unique(&mut zones);
    }
    for node in for_nodes.at_most(8).items() {
        fields!(node: v1::ForNode { name });
        name.or_zero().check(is_dns1123_subdomain).unique(&mut nodes);
    }
}
