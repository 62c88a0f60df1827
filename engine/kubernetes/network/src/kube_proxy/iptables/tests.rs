//! The text of the rules. The chains' names are those of upstream's tests, which use the same services.

use super::*;
use crate::iptables::TableName;
use crate::kube_proxy::service_port::examples::{NODE, endpoint, port};
use crate::packet::parse_range;

fn tables(ports: &[ServicePort]) -> Tables {
    super::tables(ports, NODE)
}

/// Compares the rules of a table that name the service or a chain of it.
#[track_caller]
fn check(port: &ServicePort, table: TableName, expected: &[&str]) {
    let text = tables(std::slice::from_ref(port)).save(table);
    let found: Vec<&str> =
        text.lines().filter(|line| line.contains(&port.name) || line.contains("EXT-")).collect();
    assert_eq!(found.iter().filter(|line| line.starts_with("-A")).copied().collect::<Vec<_>>(), expected);
}

#[test]
fn the_cluster_ip_leads_to_a_random_endpoint() {
    check(
        &port(4, vec![endpoint(4, false), endpoint(5, false)]),
        TableName::Nat,
        &[
            "-A KUBE-SEP-C6EBXVWJJZMIWKLZ -s 10.180.0.5/32 -m comment --comment \"ns4/svc4:p80\" -j KUBE-MARK-MASQ",
            "-A KUBE-SEP-C6EBXVWJJZMIWKLZ -p tcp -m comment --comment \"ns4/svc4:p80\" -m tcp -j DNAT --to-destination 10.180.0.5:80",
            "-A KUBE-SEP-UKSFD7AGPMPPLUHC -s 10.180.0.4/32 -m comment --comment \"ns4/svc4:p80\" -j KUBE-MARK-MASQ",
            "-A KUBE-SEP-UKSFD7AGPMPPLUHC -p tcp -m comment --comment \"ns4/svc4:p80\" -m tcp -j DNAT --to-destination 10.180.0.4:80",
            "-A KUBE-SERVICES -d 172.30.0.44/32 -p tcp -m comment --comment \"ns4/svc4:p80 cluster IP\" -m tcp --dport 80 -j KUBE-SVC-4SW47YFZTEDKD3PK",
            "-A KUBE-SVC-4SW47YFZTEDKD3PK ! -s 10.244.0.0/16 -d 172.30.0.44/32 -p tcp -m comment --comment \"ns4/svc4:p80 cluster IP\" -m tcp --dport 80 -j KUBE-MARK-MASQ",
            "-A KUBE-SVC-4SW47YFZTEDKD3PK -m comment --comment \"ns4/svc4:p80 -> 10.180.0.4:80\" -m statistic --mode random --probability 0.50000000000 -j KUBE-SEP-UKSFD7AGPMPPLUHC",
            "-A KUBE-SVC-4SW47YFZTEDKD3PK -m comment --comment \"ns4/svc4:p80 -> 10.180.0.5:80\" -j KUBE-SEP-C6EBXVWJJZMIWKLZ",
        ],
    );
}

#[test]
fn a_service_without_endpoints_refuses_connections() {
    let port = ServicePort { node_port: Some(30080), ..port(6, Vec::new()) };
    check(&port, TableName::Nat, &[]);
    check(
        &port,
        TableName::Filter,
        &[
            "-A KUBE-EXTERNAL-SERVICES -p tcp -m comment --comment \"ns6/svc6:p80 has no endpoints\" -m addrtype --dst-type LOCAL -m tcp --dport 30080 -j REJECT --reject-with icmp-port-unreachable",
            "-A KUBE-SERVICES -d 172.30.0.46/32 -p tcp -m comment --comment \"ns6/svc6:p80 has no endpoints\" -m tcp --dport 80 -j REJECT --reject-with icmp-port-unreachable",
        ],
    );
}

#[test]
fn an_external_address_of_a_local_service_leads_to_the_nodes_own_endpoints() {
    let local = ServicePort {
        node_port: Some(3001),
        is_external_local: true,
        ..port(2, vec![endpoint(2, true), endpoint(3, false)])
    };
    let text = tables(std::slice::from_ref(&local)).save(TableName::Nat);
    for line in [
        "-A KUBE-NODEPORTS -p tcp -m comment --comment \"ns2/svc2:p80\" -m tcp --dport 3001 -j KUBE-EXT-GNZBNJ2PO5MGZ6GT",
        "-A KUBE-EXT-GNZBNJ2PO5MGZ6GT -s 10.244.0.0/16 -m comment --comment \"pod traffic for ns2/svc2:p80 external destinations\" -j KUBE-SVC-GNZBNJ2PO5MGZ6GT",
        "-A KUBE-EXT-GNZBNJ2PO5MGZ6GT -m comment --comment \"masquerade LOCAL traffic for ns2/svc2:p80 external destinations\" -m addrtype --src-type LOCAL -j KUBE-MARK-MASQ",
        "-A KUBE-EXT-GNZBNJ2PO5MGZ6GT -j KUBE-SVL-GNZBNJ2PO5MGZ6GT",
        "-A KUBE-SVL-GNZBNJ2PO5MGZ6GT -m comment --comment \"ns2/svc2:p80 -> 10.180.0.2:80\" -j KUBE-SEP-RS4RBKLTHTF2IUXJ",
    ] {
        assert!(text.lines().any(|found| found == line), "{line}\nis not in\n{text}");
    }
    let elsewhere = ServicePort { endpoints: vec![endpoint(3, false)], ..local };
    let text = tables(&[elsewhere]).save(TableName::Filter);
    assert!(text.contains(
        "ns2/svc2:p80 has no local endpoints\" -m addrtype --dst-type LOCAL -m tcp --dport 3001 -j DROP"
    ));
}

#[test]
fn session_affinity_checks_recent_clients_first() {
    let sticky = ServicePort {
        affinity_seconds: Some(10_800),
        ..port(4, vec![endpoint(4, false), endpoint(5, false)])
    };
    let text = tables(&[sticky]).save(TableName::Nat);
    let recent = "--name KUBE-SEP-UKSFD7AGPMPPLUHC --mask 255.255.255.255 --rsource";
    let check = format!("-m recent --rcheck --seconds 10800 --reap {recent} -j KUBE-SEP-UKSFD7AGPMPPLUHC");
    let set = format!("-m recent --set {recent} -m tcp -j DNAT --to-destination 10.180.0.4:80");
    assert!(text.contains(&check) && text.contains(&set), "{text}");
}

#[test]
fn endpoints_that_are_being_deleted_are_the_last_resort() {
    let ending = Endpoint { is_ready: false, is_serving_until_its_end: true, ..endpoint(4, false) };
    let text = |endpoints| tables(&[port(4, endpoints)]).save(TableName::Nat);
    assert!(text(vec![ending.clone()]).contains("--to-destination 10.180.0.4:80"));
    assert!(!text(vec![ending, endpoint(5, false)]).contains("--to-destination 10.180.0.4:80"));
}

#[test]
fn a_load_balancer_has_a_firewall_and_a_health_check() {
    let balanced = ServicePort {
        load_balancer_ips: vec![Ipv4Addr::new(5, 6, 7, 8)],
        source_ranges: vec![parse_range("203.0.113.0/25").unwrap()],
        health_check_node_port: Some(30000),
        ..port(5, vec![endpoint(3, false)])
    };
    check(
        &balanced,
        TableName::Filter,
        &[
            "-A KUBE-NODEPORTS -p tcp -m comment --comment \"ns5/svc5:p80 health check node port\" -m tcp --dport 30000 -j ACCEPT",
            "-A KUBE-PROXY-FIREWALL -d 5.6.7.8/32 -p tcp -m comment --comment \"ns5/svc5:p80 traffic not accepted by KUBE-FW-NUKIZ6OKUXPJNT4C\" -m tcp --dport 80 -j DROP",
        ],
    );
}
