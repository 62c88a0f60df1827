//! Endpoints, the predecessor of EndpointSlices. Counterpart: `pkg/registry/core/endpoint`.

use jiff::Timestamp;
use k8s_openapi::api::core::v1::Endpoints;
use labkit_api::{Object, StatusCause};
use serde_json::{Value, json};

use crate::json::{items_mut, items_of, list, text};
use crate::kind::{AGE, Column, Kind, Strategy};
use crate::table::{self, or_none};
use crate::validation::field;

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
        let mut errors = Vec::new();
        for (index, subset) in subsets(object).iter().enumerate() {
            let path = format!("subsets[{index}]");
            if list(subset, "addresses").is_empty() && list(subset, "notReadyAddresses").is_empty() {
                errors.push(field::required(&path, "must specify `addresses` or `notReadyAddresses`"));
            }
            for (index, address) in list(subset, "addresses").iter().enumerate() {
                let ip = text(address, "ip");
                if ip.parse::<std::net::IpAddr>().is_err() {
                    let detail = "must be a valid IP address, (e.g. 10.9.8.7 or 2001:db8::ffff)";
                    errors.push(field::invalid(format!("{path}.addresses[{index}].ip"), ip, detail));
                }
            }
            for (index, port) in list(subset, "ports").iter().enumerate() {
                let number = port.get("port").and_then(Value::as_i64).unwrap_or_default();
                let complaints = labkit_api::validation::is_valid_port_num(number);
                let path = format!("{path}.ports[{index}].port");
                errors.extend(complaints.iter().map(|why| field::invalid(&path, number, why)));
            }
        }
        errors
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
