//! Endpoints, the predecessor of EndpointSlices. Counterpart: `pkg/registry/core/endpoint`.

use jiff::Timestamp;
use k8s_openapi::api::core::v1::{self, Endpoints};
use labkit_api::json::{items_mut, items_of, list, text};
use labkit_api::{Object, StatusCause};
use serde_json::{Value, json};

use crate::kind::{AGE, Column, Kind, Strategy};
use crate::pod_spec::probes::PROTOCOLS;
use crate::table::{self, or_none};
use crate::validation::cursor::{Field, at, fields, validate_object};
use crate::validation::ip::{is_endpoint_ip, is_ip};
use labkit_api::validation::{is_dns1123_label, is_dns1123_subdomain, is_qualified_name};

pub static KIND: Kind = Kind {
    short_names: &["ep"],
    prefix: "services/endpoints",
    columns: &[Column::text("Endpoints", "The addresses and ports of the service's pods."), AGE],
    deprecation: Some("v1 Endpoints is deprecated in v1.33+; use discovery.k8s.io/v1 EndpointSlice"),
    allows_create_on_update: true,
    ..Kind::defaults_for::<Endpoints>(&EndpointsStrategy)
};

/// Number of addresses in a table cell.
const ADDRESSES_SHOWN: usize = 3;

struct EndpointsStrategy;

impl Strategy for EndpointsStrategy {
    fn set_defaults(&self, object: &mut Object) {
        let subsets = items_mut(object.rest.get_mut("subsets"));
        for port in subsets.filter_map(|subset| subset.get_mut("ports")?.as_array_mut()).flatten() {
            if let Some(port) = port.as_object_mut() {
                port.entry("protocol").or_insert(json!("TCP"));
            }
        }
    }

    fn validate(&self, object: &Object) -> Vec<StatusCause> {
        validate_object(object, validate)
    }

    fn cells(&self, object: &Object, now: Timestamp) -> Vec<Value> {
        let mut all = Vec::new();
        for subset in subsets(object) {
            let addresses = list(subset, "addresses").iter().map(|address| text(address, "ip"));
            match list(subset, "ports") {
                [] => all.extend(addresses.map(str::to_owned)),
                ports => all.extend(ports.iter().flat_map(|port| {
                    addresses.clone().map(move |ip| {
                        let ip = if ip.contains(':') { format!("[{ip}]") } else { ip.to_owned() };
                        format!("{ip}:{}", port["port"])
                    })
                })),
            }
        }
        let shown = match all.len() {
            count if count > ADDRESSES_SHOWN => {
                format!("{} + {} more...", all[..ADDRESSES_SHOWN].join(","), count - ADDRESSES_SHOWN)
            }
            _ => all.join(","),
        };
        vec![or_none(&shown), table::age(object, now)]
    }
}

fn subsets(object: &Object) -> &[Value] {
    items_of(object.rest.get("subsets"))
}

fn validate(endpoints: Field<Endpoints>) {
    fields!(endpoints: Endpoints { subsets; metadata });
    for subset in subsets.items() {
        fields!(subset: v1::EndpointSubset { addresses, not_ready_addresses, ports });
        let all = [addresses.items(), not_ready_addresses.items()].concat();
        subset.required_if(all.is_empty(), "must specify `addresses` or `notReadyAddresses`");
        for address in all {
            fields!(address: v1::EndpointAddress { ip, hostname, node_name; target_ref });
            ip.or_zero().check(is_ip);
            hostname.check(is_dns1123_label);
            node_name.check(is_dns1123_subdomain);
            ip.or_zero().check(is_endpoint_ip);
        }
        for port in ports.items() {
            fields!(port: v1::EndpointPort { name, protocol, app_protocol; port });
            name.check(is_dns1123_label).required_if(ports.len() > 1 && name.is_empty(), "");
            at!(port.port).or_zero().port();
            protocol.require().one_of(PROTOCOLS);
            app_protocol.check(is_qualified_name);
        }
    }
}
