//! Ingresses. Counterpart: `pkg/registry/networking/ingress`, `pkg/apis/networking/validation`.

use jiff::Timestamp;
use k8s_openapi::api::networking::v1::{self, Ingress};
use labkit_api::json::{list, spec_of, text};
use labkit_api::{Object, StatusCause};
use serde_json::{Value, json};

use crate::kind::{AGE, Column, Kind, Strategy, Subresource};
use crate::table::{self, or_none};
use crate::validation::cursor::{Field, at, fields, validate_object};
use crate::validation::field;
use k8s_openapi::api::core::v1::TypedLocalObjectReference;
use labkit_api::validation::{
    is_dns1123_label, is_dns1123_subdomain, is_ingress_host, is_path_segment_name, is_valid_port_name,
};

pub static KIND: Kind = Kind {
    short_names: &["ing"],
    prefix: "ingress",
    columns: &[
        Column::text("Class", "The name of the IngressClass."),
        Column::text("Hosts", "The hosts that the rules apply to."),
        Column::text("Address", "The address of the load balancer."),
        Column::text("Ports", "The ports of the ingress."),
        AGE,
    ],
    subresources: &[Subresource::Status],
    ..Kind::defaults_for::<Ingress>(&Ingresses)
};

/// Annotation that named the class before `spec.ingressClassName` existed.
pub const CLASS_ANNOTATION: &str = "kubernetes.io/ingress.class";

/// Number of hosts and length of the address in table cells.
const HOSTS_SHOWN: usize = 3;
const ADDRESS_SHOWN: usize = 16;

struct Ingresses;

impl Strategy for Ingresses {
    fn new_status(&self) -> Option<Value> {
        Some(json!({"loadBalancer": {}}))
    }

    fn has_generation(&self) -> bool {
        true
    }

    fn validate(&self, object: &Object) -> Vec<StatusCause> {
        validate_object(object, validate)
    }

    fn validate_create(&self, object: &Object) -> Vec<StatusCause> {
        match (
            object.metadata.annotations.get(CLASS_ANNOTATION),
            object.str_at(&["spec", "ingressClassName"]),
        ) {
            (Some(annotation), Some(class)) if annotation != class => {
                let detail = "must match `ingressClassName` when both are specified";
                vec![field::invalid(format!("annotations.{CLASS_ANNOTATION}"), annotation, detail)]
            }
            _ => Vec::new(),
        }
    }

    fn cells(&self, object: &Object, now: Timestamp) -> Vec<Value> {
        let spec = spec_of(object);
        let annotation = || object.metadata.annotations.get(CLASS_ANNOTATION).map_or("", String::as_str);
        let class = match text(spec, "ingressClassName") {
            "" => annotation(),
            class => class,
        };
        let ports = if list(spec, "tls").is_empty() { "80" } else { "80, 443" };
        vec![
            or_none(class),
            json!(hosts(list(spec, "rules"))),
            json!(address(object)),
            json!(ports),
            table::age(object, now),
        ]
    }

    fn warnings(&self, object: &Object) -> Vec<String> {
        warnings(object)
    }
}

fn warnings(ingress: &Object) -> Vec<String> {
    let mut warnings = Vec::new();
    if ingress.metadata.annotations.contains_key(CLASS_ANNOTATION)
        && ingress.at(&["spec", "ingressClassName"]).is_none()
    {
        let why = "is deprecated, please use 'spec.ingressClassName' instead";
        warnings.push(format!("annotation {CLASS_ANNOTATION:?} {why}"));
    }
    let annotations = ingress.metadata.annotations.keys().map(String::as_str);
    let is_simulated = |name: &str| {
        let known = ["force-ssl-redirect", "rewrite-target", "ssl-redirect", "use-regex"];
        name.strip_prefix("nginx.ingress.kubernetes.io/").is_some_and(|name| known.contains(&name))
    };
    let ignored = annotations.filter(|name| name.contains("ingress.kubernetes.io/") && !is_simulated(name));
    warnings
        .extend(ignored.map(|setting| format!("labkit: the built-in ingress controller ignores {setting}")));
    warnings
}

fn validate(ingress: Field<Ingress>) {
    let spec = at!(ingress.spec);
    fields!(spec: v1::IngressSpec { rules, default_backend, tls, ingress_class_name });
    let is_empty = rules.is_empty() && !default_backend.is_set();
    rules.reported_at(&spec).invalid_if(is_empty, "either `defaultBackend` or `rules` must be specified");
    default_backend.if_set(validate_backend);
    for rule in rules.items() {
        fields!(rule: v1::IngressRule { host, http });
        host.invalid_if(
            host.text().parse::<std::net::IpAddr>().is_ok(),
            "must be a DNS name, not an IP address",
        );
        host.check(is_ingress_host);
        fields!(http: v1::HTTPIngressRuleValue { paths });
        http.if_set(|_| paths.require().each(validate_path));
    }
    for certificate in tls.items() {
        fields!(certificate: v1::IngressTLS { hosts, secret_name });
        hosts.each(|host| _ = host.check(is_ingress_host));
        secret_name.check(is_dns1123_subdomain);
    }
    ingress_class_name.check(is_dns1123_subdomain);
}

fn validate_path(entry: Field<v1::HTTPIngressPath>) {
    fields!(entry: v1::HTTPIngressPath { path_type, path, backend });
    let is_relative = !path.text().starts_with('/');
    match path_type.text() {
        _ if !path_type.is_set() => return path_type.required("pathType must be specified"),
        "Exact" | "Prefix" => {
            path.invalid_if(is_relative, "must be an absolute path");
            for part in ["//", "/./", "/../", "%2f", "%2F"] {
                path.invalid_if(path.text().contains(part), &format!("must not contain '{part}'"));
            }
            for end in ["/..", "/."] {
                path.invalid_if(path.text().ends_with(end), &format!("cannot end with '{end}'"));
            }
        }
        "ImplementationSpecific" => path.invalid_if(path.is_set() && is_relative, "must be an absolute path"),
        _ => path_type.unsupported(&["Exact", "ImplementationSpecific", "Prefix"]),
    }
    validate_backend(backend);
}

fn validate_backend(backend: Field<v1::IngressBackend>) {
    fields!(backend: v1::IngressBackend { service, resource });
    match (service.is_set(), resource.is_set()) {
        (true, true) => return backend.invalid_as("", "cannot set both resource and service backends"),
        (false, false) => return backend.invalid_as("", "resource or service backend is required"),
        (false, true) => return validate_reference(resource),
        (true, false) => {}
    }
    fields!(service: v1::IngressServiceBackend { name, port });
    name.require().check(is_dns1123_label);
    fields!(port: v1::ServiceBackendPort { name, number });
    match (name.is_set(), number.is_set()) {
        (true, true) => backend.invalid_as("", "cannot set both port name & port number"),
        (false, false) => backend.required("port name or number is required"),
        (true, false) => _ = name.check(is_valid_port_name),
        (false, true) => number.port(),
    }
}

pub(super) fn validate_reference(reference: Field<TypedLocalObjectReference>) {
    fields!(reference: TypedLocalObjectReference { api_group, kind, name });
    api_group.check(is_dns1123_subdomain);
    kind.require().check(is_path_segment_name);
    name.require().check(is_path_segment_name);
}

fn hosts(rules: &[Value]) -> String {
    let hosts: Vec<&str> =
        rules.iter().map(|rule| text(rule, "host")).filter(|host| !host.is_empty()).collect();
    match hosts.len() {
        0 => "*".to_owned(),
        all if all > HOSTS_SHOWN => {
            format!("{} + {} more...", hosts[..HOSTS_SHOWN].join(","), all - HOSTS_SHOWN)
        }
        _ => hosts.join(","),
    }
}

fn address(object: &Object) -> String {
    let balancer = object.at(&["status", "loadBalancer"]).unwrap_or(&Value::Null);
    let of = |ingress: &'_ Value| match text(ingress, "ip") {
        "" => text(ingress, "hostname").to_owned(),
        ip => ip.to_owned(),
    };
    let joined = list(balancer, "ingress").iter().map(of).collect::<Vec<_>>().join(",");
    match joined.char_indices().nth(ADDRESS_SHOWN) {
        Some(_) => joined.chars().take(ADDRESS_SHOWN - 3).chain("...".chars()).collect(),
        None => joined,
    }
}
