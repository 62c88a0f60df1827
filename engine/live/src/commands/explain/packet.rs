//! `labkit explain packet`: shows the rules and policies that a packet meets.

use labkit_cluster::network::policy::PolicyStep;
use labkit_cluster::network::{Packet, Protocol, RuleStep, ipvs, nftables};
use labkit_cluster::{PacketOutcome, PacketReport};
use labkit_lab::{Text, text};

use crate::failure::{Exit, Failure, Outcome};
use crate::protocol::{Client, requests};
use crate::screen::{Screen, Style};

/// `from` is a pod, and `to` a service, a node or an address with its port.
pub async fn run(screen: &Screen, lab: &dyn Client, from: &str, to: &str, udp: bool) -> Outcome {
    let target = to.rsplit_once(':').and_then(|(host, port)| Some((host, port.parse().ok()?)));
    let Some((host, port)) = target.filter(|(host, _)| !host.is_empty()) else {
        let message = text!("{to} has no port", "{to}에 포트가 없습니다");
        return Err(Failure::usage(message).next("labkit explain packet client web:80"));
    };
    let protocol = if udp { Protocol::Udp } else { Protocol::Tcp };
    let request = requests::ExplainPacket { from: from.to_owned(), host: host.to_owned(), port, protocol };
    let report = lab.ask(request).await?;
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
            let none = text!("no rule applies", "적용되는 규칙이 없습니다");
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
        let (to, source) = (destination(arrived), arrived.source);
        screen.print_prose(text!(
            "The packet now goes from {source} to {to}.",
            "패킷의 출발지는 {source}, 목적지는 {to}(으)로 바뀌었습니다."
        ));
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
        text!(
            "{direction} policy for {pod}: allowed by {policies}",
            "정책 {direction} {pod}: {policies}에서 허용"
        )
    } else {
        text!(
            "{direction} policy for {pod}: not allowed by {policies}",
            "정책 {direction} {pod}: {policies}에 허용하는 규칙이 없음"
        )
    }
}

fn outcome(report: &PacketReport) -> Text {
    let (address, port) = (report.arrived.destination, report.arrived.port);
    match report.outcome {
        PacketOutcome::Accepted => {
            text!("{address} accepts the connection.", "{address}에서 연결을 받습니다.")
        }
        PacketOutcome::PortClosed => text!(
            "Connection refused: nothing is listening on port {port} of {address}.",
            "연결 거부: {address}의 포트 {port}에서 기다리는 프로세스가 없습니다."
        ),
        PacketOutcome::Rejected => text!(
            "Connection refused: the service has no ready endpoints.",
            "연결 거부: 서비스에 준비된 엔드포인트가 없습니다."
        ),
        PacketOutcome::PortRejected => text!(
            "Connection refused: the service at {address} has no port {port}.",
            "연결 거부: 주소가 {address}인 서비스에는 포트 {port}이(가) 없습니다."
        ),
        PacketOutcome::DroppedByRule => {
            text!("No response: a rule drops the packet.", "응답 없음: 규칙이 패킷을 버립니다.")
        }
        PacketOutcome::DroppedByPolicy => text!(
            "No response: a network policy drops the packet.",
            "응답 없음: 네트워크 정책이 패킷을 버립니다."
        ),
        PacketOutcome::NoRoute => text!(
            "No route to host: the address {address} is not in use.",
            "호스트에 도달할 수 없음: 주소가 {address}인 Pod나 노드가 없습니다."
        ),
        PacketOutcome::Lost => text!(
            "No response: no rule routes {address} to a pod, so the packet leaves the cluster.",
            "응답 없음: {address}을(를) Pod로 연결하는 규칙이 없어 패킷이 클러스터 밖으로 나갑니다."
        ),
    }
}
