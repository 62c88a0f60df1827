//! `labkit explain packet`: shows the rules and policies that a packet meets.

use labkit_cluster::network::policy::PolicyStep;
use labkit_cluster::network::{Packet, Protocol, RuleStep, ipvs, nftables};
use labkit_cluster::{PacketOutcome, PacketReport};
use labkit_live::protocol::{Client, requests};
use labkit_screen::{Exit, Failure, Outcome, Screen, Style};
use labkit_text::{Text, text};

use crate::arguments::without_kind;

/// `from` is a pod, and `to` a service, a node or an address with its port.
pub async fn run(screen: &Screen, lab: &dyn Client, from: &str, to: &str, udp: bool) -> Outcome {
    let target = to.rsplit_once(':').and_then(|(host, port)| Some((host, port.parse().ok()?)));
    let Some((host, port)) = target.filter(|(host, _)| !host.is_empty()) else {
        let message = text!("{to} has no port");
        return Err(Failure::usage(message).next("labkit explain packet client web:80"));
    };
    let protocol = if udp { Protocol::Udp } else { Protocol::Tcp };
    let host = without_kind(host, &["Service", "Node"]);
    let request =
        |from: &str| requests::ExplainPacket { from: from.to_owned(), host: host.to_owned(), port, protocol };
    let pod = without_kind(from, &["Pod"]);
    // In `pods/web`, the first part is the kind only if no such namespace has the pod.
    let report = match lab.ask(request(from)).await {
        Err(_) if pod != from => lab.ask(request(pod)).await?,
        report => report?,
    };
    if screen.json {
        screen.print_json(&report);
    } else {
        print(screen, &report);
    }
    Ok(if report.outcome == PacketOutcome::Accepted { Exit::Passed } else { Exit::Failed })
}

fn print(screen: &Screen, report: &PacketReport) {
    let PacketReport { from, sent, arrived, .. } = report;
    let head = format!("{from} ({}) → {}", sent.source, destination(sent));
    screen.print(screen.paint(Style::Bold, &head));
    for hop in &report.hops {
        screen.print("");
        screen.print(screen.paint(Style::Cyan, &hop.node));
        if hop.rules.is_empty() && hop.policies.is_empty() {
            let none = text!("no rule applies");
            screen.print(format!("  {}", screen.paint(Style::Dim, &none)));
        }
        for RuleStep { table, chain, rule } in &hop.rules {
            let line = match table.as_str() {
                ipvs::TABLE => format!("{chain} {rule}"),
                nftables::TABLE => format!("{chain}: {rule}"),
                _ => format!("-A {chain} {rule}"),
            };
            screen.print(format!("  {table:<6} {}", line.trim_end()));
        }
        if let Some(entry) = &hop.conntrack {
            screen.print(format!("  conntrack {entry}"));
        }
        for step in &hop.policies {
            screen.print_indented("  ", policy(step));
        }
    }
    screen.print("");
    if arrived != sent {
        let to = destination(arrived);
        let source = arrived.source;
        screen.print_prose(text!("The packet now goes from {source} to {to}."));
    }
    let style = if report.outcome == PacketOutcome::Accepted { Style::Green } else { Style::Red };
    screen.print_prose(screen.paint(style, outcome(report)));
}

fn destination(packet: &Packet) -> String {
    format!("{}:{}/{}", packet.destination, packet.port, packet.protocol)
}

fn policy(step: &PolicyStep) -> Text {
    let PolicyStep { direction, pod, policies, is_allowed } = step;
    let policies = policies.join(", ");
    if *is_allowed {
        text!("{direction} policy for {pod}: allowed by {policies}")
    } else {
        text!("{direction} policy for {pod}: not allowed by {policies}")
    }
}

fn outcome(report: &PacketReport) -> Text {
    let address = report.arrived.destination;
    let port = report.arrived.port;
    match report.outcome {
        PacketOutcome::Accepted => text!("{address} accepts the connection."),
        PacketOutcome::PortClosed => {
            text!("Connection refused: nothing is listening on port {port} of {address}.")
        }
        PacketOutcome::Rejected => text!("Connection refused: the service has no ready endpoints."),
        PacketOutcome::PortRejected => {
            text!("Connection refused: the service at {address} has no port {port}.")
        }
        PacketOutcome::DroppedByRule => text!("No response: a rule drops the packet."),
        PacketOutcome::DroppedByPolicy => text!("No response: a network policy drops the packet."),
        PacketOutcome::NoRoute => text!("No route to host: the address {address} is not in use."),
        PacketOutcome::Lost => {
            text!("No response: no rule routes {address} to a pod, so the packet leaves the cluster.")
        }
    }
}
