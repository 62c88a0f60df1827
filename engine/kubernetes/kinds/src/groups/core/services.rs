//! Services. The API server allocates their ClusterIPs and node ports.
//! Counterpart: `pkg/registry/core/service`.

use jiff::Timestamp;
use k8s_openapi::api::core::v1::Service;
use labkit_api::json::{items_mut, list, spec_of, string_map, text, texts};
use labkit_api::{Object, StatusCause};
use serde_json::{Value, json};

use crate::kind::{AGE, Column, Kind, Strategy, Subresource, restore_field};
use crate::table::{self, or_none};
use crate::validation::cursor::{validate_change, validate_object};
use crate::validation::service_spec;
use crate::validation::service_type;
use labkit_api::validation::is_dns1123_label;

pub static KIND: Kind = Kind {
    short_names: &["svc"],
    categories: &["all"],
    prefix: "services/specs",
    columns: &[
        Column::text("Type", "type determines how the Service is exposed. Defaults to ClusterIP."),
        Column::text(
            "Cluster-IP",
            "clusterIP is the IP address of the service and is usually assigned randomly.",
        ),
        Column::text(
            "External-IP",
            "externalIPs is a list of IP addresses for which nodes in the cluster will also accept traffic for this service.",
        ),
        Column::text("Port(s)", "The list of ports that are exposed by this service."),
        AGE,
        Column::wide(
            "Selector",
            "Route service traffic to pods with label keys and values matching this selector.",
        ),
    ],
    subresources: &[Subresource::Proxy, Subresource::Status],
    selectable_fields: &["spec.clusterIP", "spec.type"],
    is_eager: true,
    allows_create_on_update: true,
    returns_deleted_object: true,
    ..Kind::defaults_for::<Service>(&Services)
};

struct Services;

impl Strategy for Services {
    fn set_defaults(&self, object: &mut Object) {
        let Some(spec) = object.rest.get_mut("spec").and_then(Value::as_object_mut) else { return };
        spec.entry("sessionAffinity").or_insert(json!("None"));
        let kind = spec.entry("type").or_insert(json!("ClusterIP")).clone();
        let timeout = json!({"clientIP": {"timeoutSeconds": 10800}});
        if spec["sessionAffinity"] == "None" {
            spec.shift_remove("sessionAffinityConfig");
        } else if spec["sessionAffinity"] == "ClientIP"
            && spec
                .get("sessionAffinityConfig")
                .is_none_or(|config| config["clientIP"]["timeoutSeconds"].is_null())
        {
            spec.insert("sessionAffinityConfig".to_owned(), timeout);
        }
        for port in items_mut(spec.get_mut("ports")) {
            let Some(port) = port.as_object_mut() else { continue };
            port.entry("protocol").or_insert(json!("TCP"));
            let number = port.get("port").cloned().unwrap_or_default();
            if matches!(port.get("targetPort"), None | Some(Value::Null))
                || port["targetPort"] == 0
                || port["targetPort"] == ""
            {
                port.insert("targetPort".to_owned(), number);
            }
        }
        if kind == "ExternalName" {
            return;
        }
        let has_external_ips = spec.get("externalIPs").is_some_and(|ips| *ips != json!([]));
        spec.entry("internalTrafficPolicy").or_insert(json!("Cluster"));
        if kind == "NodePort" || kind == "LoadBalancer" || kind == "ClusterIP" && has_external_ips {
            spec.entry("externalTrafficPolicy").or_insert(json!("Cluster"));
        }
        if kind == "LoadBalancer" {
            spec.entry("allocateLoadBalancerNodePorts").or_insert(json!(true));
        }
        match spec.get("clusterIP").and_then(Value::as_str) {
            Some(ip) if !ip.is_empty() => {
                let ips = json!([ip]);
                spec.entry("clusterIPs").or_insert(ips);
            }
            _ => {}
        }
    }

    fn prepare_for_create(&self, object: &mut Object) {
        object.rest.insert("status".to_owned(), json!({"loadBalancer": {}}));
    }

    /// An update that omits allocated addresses and ports keeps them.
    fn prepare_for_update(&self, object: &mut Object, old: &Object) {
        restore_field(object, old, "status");
        let (Some(spec), Some(before)) = (object.rest.get_mut("spec"), old.rest.get("spec")) else { return };
        service_type::patch_allocated_values(spec, before);
        service_type::drop_type_dependent_fields(spec, before);
        if spec["type"] != "LoadBalancer" && object.at(&["status", "loadBalancer"]).is_some() {
            object.set_at(&["status", "loadBalancer"], json!({}));
        }
    }

    fn validate_name(&self, name: &str) -> Vec<String> {
        is_dns1123_label(name)
    }

    fn validate(&self, object: &Object) -> Vec<StatusCause> {
        validate_object(object, service_spec::validate)
    }

    fn validate_full_update(&self, object: &Object, old: &Object) -> Vec<StatusCause> {
        [validate_change(object, old, service_spec::validate_update), self.new_errors(object, old)].concat()
    }

    fn cells(&self, object: &Object, now: Timestamp) -> Vec<Value> {
        let spec = spec_of(object);
        let selector: Vec<String> =
            string_map(spec.get("selector")).iter().map(|(key, value)| format!("{key}={value}")).collect();
        vec![
            json!(text(spec, "type")),
            or_none(text(spec, "clusterIP")),
            json!(external_ips(object)),
            or_none(&ports(spec)),
            table::age(object, now),
            or_none(&selector.join(",")),
        ]
    }

    fn warnings(&self, object: &Object) -> Vec<String> {
        warnings(object)
    }
}

fn warnings(service: &Object) -> Vec<String> {
    let mut warnings = Vec::new();
    const HINTS: &str = "service.kubernetes.io/topology-aware-hints";
    if service.metadata.annotations.contains_key(HINTS) {
        let instead = "service.kubernetes.io/topology-mode";
        warnings.push(format!("annotation {HINTS} is deprecated, please use {instead} instead"));
    }
    let spec = spec_of(service);
    let has = |field: &str| !text(spec, field).is_empty();
    let (has_external_ips, is_external) =
        (!list(spec, "externalIPs").is_empty(), text(spec, "type") == "ExternalName");
    let is_headless = text(spec, "clusterIP") == "None" && !is_external;
    let deprecated = "spec.externalIPs is deprecated and may no longer be implemented in some clusters";
    let all = [
        (is_headless && has("loadBalancerIP"), "spec.loadBalancerIP is ignored for headless services"),
        (is_headless && has_external_ips, "spec.externalIPs is ignored for headless services"),
        (
            is_headless && text(spec, "sessionAffinity") != "None",
            "spec.SessionAffinity is ignored for headless services",
        ),
        (has_external_ips && !is_headless && !is_external, deprecated),
        (is_external && has_external_ips, "spec.externalIPs is ignored when spec.type is \"ExternalName\""),
        (
            !is_external && has("externalName"),
            "spec.externalName is ignored when spec.type is not \"ExternalName\"",
        ),
        (
            text(spec, "trafficDistribution") == "PreferClose",
            "spec.trafficDistribution: \"PreferClose\" is deprecated; use \"PreferSameZone\"",
        ),
    ];
    warnings.extend(all.into_iter().filter(|(applies, _)| *applies).map(|(_, warning)| warning.to_owned()));
    warnings
}

fn external_ips(object: &Object) -> String {
    let spec = spec_of(object);
    let own: Vec<&str> = texts(spec, "externalIPs").collect();
    let none = |text: String| if text.is_empty() { "<none>".to_owned() } else { text };
    match text(spec, "type") {
        "ExternalName" => none(text(spec, "externalName").to_owned()),
        "LoadBalancer" => {
            let balancer = object.at(&["status", "loadBalancer"]).unwrap_or(&Value::Null);
            let name = |ingress: &'_ Value| match text(ingress, "ip") {
                "" => text(ingress, "hostname").to_owned(),
                ip => ip.to_owned(),
            };
            let mut all: Vec<String> = list(balancer, "ingress").iter().map(name).collect();
            all.extend(own.iter().map(|ip| (*ip).to_owned()));
            if all.is_empty() { "<pending>".to_owned() } else { all.join(",") }
        }
        _ => none(own.join(",")),
    }
}

/// The cell PORT(S), such as `80/TCP,443:30443/TCP`.
fn ports(spec: &Value) -> String {
    let port = |port: &Value| {
        let (number, protocol) = (port["port"].as_i64().unwrap_or_default(), text(port, "protocol"));
        match port.get("nodePort").and_then(Value::as_i64).unwrap_or_default() {
            0 => format!("{number}/{protocol}"),
            node_port => format!("{number}:{node_port}/{protocol}"),
        }
    };
    list(spec, "ports").iter().map(port).collect::<Vec<_>>().join(",")
}
