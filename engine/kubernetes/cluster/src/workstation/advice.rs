//! Explains why the workstation does not reach a name or an address, and what to do instead.

use std::net::Ipv4Addr;

use labkit_network::parse_range;
use labkit_shell::{Unreached, is_on_internet};
use labkit_text::{Text, text};

use super::SERVICES;
use crate::cluster::Inner;
use crate::layout::{API_SERVER_PORT, OUTSIDE_ADDRESS, kubernetes_service_range, pod_range};

pub(super) fn advice(inner: &Inner, unreached: Unreached<'_>) -> Option<Text> {
    match unreached {
        Unreached::Name(name) if is_on_internet(name) => Some(no_internet()),
        Unreached::Name(name) => Some(on_name(inner, name)),
        Unreached::Address(address, port) if address.is_loopback() => on_own_port(inner, port),
        Unreached::Address(address, port) => on_address(inner, address, port),
    }
}

fn no_internet() -> Text {
    text!("the workstation has no internet access. Open the address in your browser instead")
}

fn on_name(inner: &Inner, name: &str) -> Text {
    let mut labels = name.split('.');
    let (service, namespace) = (labels.next().unwrap_or_default(), labels.next());
    let keys = inner.etcd.as_ref().and_then(|etcd| etcd.peek(SERVICES)).unwrap_or_default();
    let found = keys.iter().find_map(|stored| {
        let key = String::from_utf8_lossy(&stored.key);
        let (own_namespace, own) = key.strip_prefix(SERVICES)?.split_once('/')?;
        (own == service && namespace.is_none_or(|given| given == own_namespace))
            .then(|| own_namespace.to_owned())
    });
    match found {
        Some(namespace) => {
            let command = format!("kubectl port-forward -n {namespace} service/{service} 8080:PORT &");
            text!(
                "only pods can resolve the name of a Service, so run your command in one: `kubectl exec POD -- COMMAND`. Or run `{command}` with the Service's port as PORT, and then use localhost:8080"
            )
        }
        None => text!(
            "the workstation has no DNS server. It knows only the names in /etc/hosts, such as those of the nodes"
        ),
    }
}

fn on_address(inner: &Inner, address: Ipv4Addr, port: u16) -> Option<Text> {
    let is_in = |range: &str| parse_range(range).is_some_and(|range| range.contains(&address));
    // A ping has no port.
    let port = if port == 0 { "PORT".to_owned() } else { port.to_string() };
    if inner.api_server_at(address).is_some() || inner.machine_at(address).is_some() {
        None
    } else if is_in(pod_range(&inner.spec)) {
        let command = format!("kubectl port-forward POD 8080:{port} &");
        Some(text!(
            "{address} is a pod IP, which only nodes and pods reach. Use ssh NODE, or run `{command}`, and then use localhost:8080"
        ))
    } else if is_in(&kubernetes_service_range(&inner.spec)) {
        let command = format!("kubectl port-forward service/NAME 8080:{port} &");
        Some(text!(
            "{address} is a cluster IP, which works only inside the cluster. Run `{command}`, and then use localhost:8080"
        ))
    } else {
        is_on_internet(&address.to_string()).then(no_internet)
    }
}

fn on_own_port(inner: &Inner, port: u16) -> Option<Text> {
    let node = inner.machines.iter().rev().find(|(_, node)| node.kernel().node_ports().contains_key(&port));
    Some(match node {
        _ if [0, API_SERVER_PORT].contains(&port) => return None,
        _ if inner.workstation.ports.find(OUTSIDE_ADDRESS, port, true).is_some() => {
            text!("port {port} of the workstation accepts only HTTP without TLS")
        }
        Some((node, _)) => text!("a node port is open only on the nodes. Use {node}:{port}"),
        None => text!(
            "nothing listens on port {port} of the workstation. kubectl port-forward and kubectl proxy must keep running, in a second terminal or with & at the end"
        ),
    })
}
