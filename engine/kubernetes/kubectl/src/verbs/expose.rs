//! `kubectl expose`: creates a Service for the Pods of another object.

use labkit_api::json::Json;
use serde_json::{Value, json};

use crate::command::shared::{DRY_RUN, FILES, OUTPUT, RECORD, field_manager};
use crate::command::{Command, Flag, Flags, Operands, run};
use crate::context::{DryRun, Kubectl};
use crate::error::{Result, distinct, error};
use crate::generate::{
    OVERRIDES, SAVE_CONFIG, expressions_text, int_or_string, parse_labels, parse_number, typed,
    with_overrides, with_saved_config,
};
use crate::json::pod_spec_pointer;
use crate::output::Printer;
use crate::selection::{Item, Selection};

const TYPES: &[&str] = &["deployments", "pods", "replicasets", "replicationcontrollers", "services"];
const NAME_CHARACTERS_MAX: usize = 63;

pub(super) static COMMAND: Command = Command {
    name: "expose",
    summary: "Create a Service for a Deployment, ReplicaSet, Pod or Service",
    usage: "(-f FILENAME | TYPE NAME) [--port=PORT]",
    examples: "kubectl expose deployment web --port=80 --target-port=8080 --type=NodePort",
    flags: &[
        &[
            Flag::string("cluster-ip", "The address, or None for a headless Service."),
            Flag::string("external-ip", "An additional address that is routed to a node."),
            Flag::string("labels", "The labels of the Service. By default, those of the object.").letter('l'),
            Flag::string("load-balancer-ip", "The address of the load balancer."),
            Flag::string("name", "The name of the Service. By default, that of the object."),
            Flag::string("port", "The port of the Service. By default, the ports of the object."),
            Flag::string("protocol", "TCP, UDP or SCTP."),
            Flag::string("selector", "The labels of the Pods. By default, the selector of the object."),
            Flag::string("session-affinity", "None or ClientIP."),
            Flag::string("target-port", "The number or name of the container's port."),
            Flag::string("type", "ClusterIP, NodePort, LoadBalancer or ExternalName."),
        ],
        &[DRY_RUN, SAVE_CONFIG, field_manager("kubectl-expose")],
        OVERRIDES,
        FILES,
        &[RECORD],
        OUTPUT,
    ],
    operands: Operands::ObjectsOf(TYPES),
    run: run!(expose),
    ..Command::DEFAULT
};

async fn expose(kubectl: &Kubectl) -> Result {
    let printer = Printer::new(kubectl)?.typed();
    let selection =
        Selection { selector: String::new(), ..Selection::from_flags(kubectl, &kubectl.operands) };
    selection.resolve(kubectl).await?.for_each(|item| expose_item(kubectl, &printer, item)).await
}

async fn expose_item(kubectl: &Kubectl, printer: &Printer<'_>, item: Item) -> Result {
    if !TYPES.contains(&item.resource.plural.as_str()) {
        return Err(error!("cannot expose a {}", item.group_kind()));
    }
    let mut service = with_overrides(kubectl, typed(&service(&kubectl.flags, &item.object)?)?)?;
    kubectl.record(&mut service);
    if kubectl.dry_run() == DryRun::Client {
        service["metadata"]["namespace"] = json!(kubectl.flags.string("namespace"));
    } else {
        let path = format!("/api/v1/namespaces/{}/services", kubectl.namespace()?);
        service = kubectl.post(path, &with_saved_config(kubectl, service)?).write_options().json().await?;
    }
    printer.print(&typed(&service)?, "exposed").await
}

fn service(flags: &Flags, object: &Value) -> Result<Value> {
    let selector = match flags.string("selector") {
        "" => selector(object).map_err(|cause| {
            error!("couldn't retrieve selectors via --selector flag or introspection: {cause}")
        })?,
        text => parse_labels(text)?,
    };
    let ports = ports(flags, object)?;
    let labels = match flags.string("labels") {
        "" => object["metadata"]["labels"].clone(),
        text => parse_labels(text)?,
    };
    let name = match flags.string("name") {
        "" => object.name().chars().take(NAME_CHARACTERS_MAX).collect(),
        name => name.to_owned(),
    };
    let (service_type, affinity) = (flags.string("type"), flags.string("session-affinity"));
    if !["", "None", "ClientIP"].contains(&affinity) {
        return Err(error!("unknown session affinity: {affinity}"));
    }
    let spec = json!({
        "selector": selector,
        "ports": ports,
        "type": service_type,
        "sessionAffinity": affinity,
        "clusterIP": flags.string("cluster-ip"),
        "externalIPs": Some([flags.string("external-ip")]).filter(|addresses| *addresses != [""]),
        "loadBalancerIP": (service_type == "LoadBalancer").then(|| flags.string("load-balancer-ip")),
    });
    Ok(
        json!({"apiVersion": "v1", "kind": "Service", "metadata": {"name": name, "labels": labels}, "spec": spec}),
    )
}

/// Returns the labels by which an object selects its Pods.
fn selector(object: &Value) -> Result<Value> {
    let selector = &object["spec"]["selector"];
    let (labels, if_empty) = match object["kind"].text() {
        "Pod" => (&object["metadata"]["labels"], "the pod has no labels and cannot be exposed"),
        "Deployment" => {
            (&selector["matchLabels"], "invalid deployment: no selectors, therefore cannot be exposed")
        }
        "ReplicaSet" => {
            (&selector["matchLabels"], "invalid replicaset: no selectors, therefore cannot be exposed")
        }
        _ => (selector, "the service has no pod selector set"),
    };
    if labels.entries().is_empty() {
        return Err(if_empty.into());
    }
    if !selector["matchExpressions"].items().is_empty() {
        let expressions = expressions_text(selector, ["Key:", "Operator:", "Values:"]);
        return Err(error!("couldn't convert expressions - \"{expressions}\" to map-based selector format"));
    }
    Ok(labels.clone())
}

/// Returns the numbers and protocols of the ports of a Service, or of all containers.
fn declared_ports(object: &Value) -> Vec<(i64, &str)> {
    let (ports, field): (Vec<&Value>, _) =
        match pod_spec_pointer(object).and_then(|path| object.pointer(path)) {
            Some(spec) => (
                spec["containers"].items().iter().flat_map(|container| container["ports"].items()).collect(),
                "containerPort",
            ),
            None => (object["spec"]["ports"].items().iter().collect(), "port"),
        };
    ports
        .into_iter()
        .map(|port| (port[field].integer(), port["protocol"].as_str().unwrap_or("TCP")))
        .collect()
}

fn ports(flags: &Flags, object: &Value) -> Result<Vec<Value>> {
    let declared = declared_ports(object);
    let numbers: Vec<i64> = match flags.string("port") {
        "" => distinct(declared.iter().map(|(number, _)| *number)),
        text => text.split(',').map(|number| parse_number("Atoi", number)).collect::<Result<_>>()?,
    };
    if numbers.is_empty() && flags.string("cluster-ip") != "None" {
        return Err(error!("couldn't find port via --port flag or introspection"));
    }
    let mut ports = Vec::new();
    for (number, position) in numbers.iter().zip(1..) {
        let mut protocols: Vec<&str> = match flags.string("protocol") {
            "" => {
                declared.iter().filter(|(other, _)| other == number).map(|(_, protocol)| *protocol).collect()
            }
            protocol => vec![protocol],
        };
        if protocols.is_empty() {
            protocols.push("TCP");
        }
        let target = match flags.string("target-port") {
            "" => json!(number),
            text => int_or_string(text),
        };
        for protocol in &protocols {
            let name = match (numbers.len(), protocols.len()) {
                (1, 1) => String::new(),
                (_, 1) => format!("port-{position}"),
                _ => format!("port-{position}-{}", protocol.to_lowercase()),
            };
            ports.push(json!({"name": name, "protocol": protocol, "port": number, "targetPort": target}));
        }
    }
    Ok(ports)
}
