//! `kubectl create service` and `ingress`.

use labkit_api::json::Json;
use labkit_api::validation::{is_dns1123_subdomain, is_valid_port_name, is_valid_port_num};
use serde_json::{Value, json};

use super::{GENERATOR, WRITE, name, submit};
use crate::command::shared::OUTPUT;
use crate::command::{Command, Flag, run};
use crate::context::Kubectl;
use crate::error::{Result, distinct, error};
use crate::generate::{int_or_string, parse_number};

const TCP: Flag = Flag::slice("tcp", "A port as PORT or PORT:TARGET_PORT. Can be repeated.");
const SERVICE_TYPE: Command = Command { usage: "NAME --tcp=PORT[:TARGET_PORT]", ..GENERATOR };

pub(super) static SERVICE: Command = Command {
    name: "service",
    aliases: &["svc"],
    summary: "Create a Service for the Pods with the label app=NAME",
    examples: "kubectl create service clusterip web --tcp=80:8080",
    subcommands: &[
        &Command {
            name: "clusterip",
            summary: "Create a Service of type ClusterIP",
            flags: &[
                &[TCP, Flag::string("clusterip", "The address, or None for a headless Service.")],
                WRITE,
                OUTPUT,
            ],
            run: Some(|kubectl| Box::pin(service(kubectl, "ClusterIP"))),
            ..SERVICE_TYPE
        },
        &Command {
            name: "externalname",
            summary: "Create a Service of type ExternalName",
            usage: "NAME --external-name=DOMAIN",
            flags: &[&[TCP, Flag::string("external-name", "The domain name to refer to.")], WRITE, OUTPUT],
            run: Some(|kubectl| Box::pin(service(kubectl, "ExternalName"))),
            ..SERVICE_TYPE
        },
        &Command {
            name: "loadbalancer",
            summary: "Create a Service of type LoadBalancer",
            flags: &[&[TCP], WRITE, OUTPUT],
            run: Some(|kubectl| Box::pin(service(kubectl, "LoadBalancer"))),
            ..SERVICE_TYPE
        },
        &Command {
            name: "nodeport",
            summary: "Create a Service of type NodePort",
            flags: &[&[TCP, Flag::int("node-port", "The port on each node.")], WRITE, OUTPUT],
            run: Some(|kubectl| Box::pin(service(kubectl, "NodePort"))),
            ..SERVICE_TYPE
        },
    ],
    ..Command::DEFAULT
};

async fn service(kubectl: &Kubectl, service_type: &str) -> Result {
    let flags = &kubectl.flags;
    let (address, domain, ports) =
        (flags.string("clusterip"), flags.string("external-name"), flags.strings("tcp"));
    let labels = json!({"app": name(kubectl)?});
    if service_type == "ExternalName" {
        kubectl.require_flags(&["external-name"])?;
        if !is_dns1123_subdomain(domain).is_empty() {
            return Err(error!("invalid service external name {domain}"));
        }
    } else if ports.is_empty() && address != "None" {
        return Err(error!("at least one tcp port specifier must be provided"));
    }
    let ports = ports.iter().map(|text| service_port(text, flags.int("node-port")));
    let ports = ports.collect::<Result<Value>>()?;
    let spec = json!({
        "type": service_type,
        "selector": labels,
        "ports": ports,
        "clusterIP": address,
        "externalName": domain,
    });
    let fields = json!({"metadata": {"labels": labels}, "spec": spec});
    submit(kubectl, ("v1", "Service"), fields, &format!("{service_type} service:")).await
}

fn service_port(text: &str, node_port: i64) -> Result<Value> {
    let (port, target) = text.split_once(':').unwrap_or((text, text));
    let (port, target) = (parse_number::<u16>("ParseUint", port)?, int_or_string(target));
    let problems = target.as_i64().map_or_else(|| is_valid_port_name(target.text()), is_valid_port_num);
    if !problems.is_empty() {
        return Err(problems.join(",").into());
    }
    let name = text.replace(':', "-");
    Ok(json!({"name": name, "protocol": "TCP", "port": port, "targetPort": target, "nodePort": node_port}))
}

pub(super) static INGRESS: Command = Command {
    name: "ingress",
    aliases: &["ing"],
    summary: "Create an Ingress",
    usage: "NAME --rule=HOST/PATH=SERVICE:PORT[,tls[=SECRET]]",
    examples: "kubectl create ingress shop --rule='shop.example/*=web:80,tls=shop-certificate'",
    flags: &[
        &[
            Flag::array("annotation", "An annotation as KEY=VALUE. Can be repeated."),
            Flag::string("class", "The IngressClass."),
            Flag::string("default-backend", "The SERVICE:PORT for requests that match no rule."),
            Flag::array("rule", "A rule. A path that ends with * is a prefix. Can be repeated."),
        ],
        WRITE,
        OUTPUT,
    ],
    run: run!(ingress),
    ..GENERATOR
};

async fn ingress(kubectl: &Kubectl) -> Result {
    name(kubectl)?;
    let flags = &kubectl.flags;
    let (texts, default_backend) = (flags.strings("rule"), flags.string("default-backend"));
    if texts.is_empty() && default_backend.is_empty() {
        return Err(error!(
            "not enough information provided: every ingress has to either specify a default-backend (which catches \
             all traffic) or a list of rules (which catch specific paths)"
        ));
    }
    let invalid = |text| {
        error!("rule {text} is invalid and should be in format host/path=svcname:svcport[,tls[=secret]]")
    };
    let rules = texts.iter().map(|text| Rule::parse(text).ok_or_else(|| invalid(text)));
    let mut fields = json!({"spec": ingress_spec(&rules.collect::<Result<Vec<_>>>()?)});
    for annotation in flags.strings("annotation") {
        let Some((key, value)) = annotation.split_once('=') else {
            return Err(error!("annotation {annotation} is invalid and should be in format key=[value]"));
        };
        fields["metadata"]["annotations"][key] = json!(value);
    }
    if !default_backend.is_empty() {
        fields["spec"]["defaultBackend"] =
            backend(default_backend).ok_or("default-backend should be in format servicename:serviceport")?;
    }
    fields["spec"]["ingressClassName"] = json!(Some(flags.string("class")).filter(|class| !class.is_empty()));
    submit(kubectl, ("networking.k8s.io/v1", "Ingress"), fields, "ingress:").await
}

/// The value of one `--rule`.
struct Rule<'a> {
    host: &'a str,
    /// An `HTTPIngressPath`.
    path: Value,
    /// `None` without TLS, and empty for TLS with the default certificate.
    secret: Option<&'a str>,
}

impl Rule<'_> {
    fn parse(text: &str) -> Option<Rule<'_>> {
        let (route, tls) = text.split_once(',').map_or((text, None), |(route, tls)| (route, Some(tls)));
        let (host, route) = route.split_at(route.find('/')?);
        let (path, service) = route.split_once('=')?;
        let (path, path_type) = path.strip_suffix('*').map_or((path, "Exact"), |prefix| (prefix, "Prefix"));
        let path = json!({"path": path, "pathType": path_type, "backend": backend(service)?});
        Some(Rule { host, path, secret: tls.map(|tls| tls.split_once('=').unwrap_or_default().1) })
    }
}

fn backend(text: &str) -> Option<Value> {
    let [name, port] = text.split(':').collect::<Vec<_>>()[..] else { return None };
    let field = if int_or_string(port).is_number() { "number" } else { "name" };
    let service = json!({"service": {"name": name, "port": {field: int_or_string(port)}}});
    (!name.is_empty() && !port.is_empty()).then_some(service)
}

/// Groups the paths by host, and the hosts by secret. The first secret of a host is used.
fn ingress_spec(rules: &[Rule<'_>]) -> Value {
    let of_host = |host: &str| {
        let paths: Vec<&Value> =
            rules.iter().filter(|rule| rule.host == host).map(|rule| &rule.path).collect();
        json!({"host": host, "http": {"paths": paths}})
    };
    let by_host: Value = distinct(rules.iter().map(|rule| rule.host)).into_iter().map(of_host).collect();
    let mut secured: Vec<(&str, &str)> = Vec::new();
    for (host, secret) in rules.iter().filter_map(|rule| Some((rule.host, rule.secret?))) {
        if (host, secret) != ("", "") && secured.iter().all(|(other, _)| *other != host) {
            secured.push((host, secret));
        }
    }
    let of_secret = |secret: &str| {
        let hosts = secured.iter().filter(|(host, other)| *other == secret && !host.is_empty());
        json!({"hosts": hosts.map(|(host, _)| *host).collect::<Value>(), "secretName": secret})
    };
    let by_secret: Value =
        distinct(secured.iter().map(|(_, secret)| *secret)).into_iter().map(of_secret).collect();
    json!({"rules": by_host, "tls": by_secret})
}
