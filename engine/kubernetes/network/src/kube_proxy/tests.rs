//! The modes side by side: what happens to packets, and the text of IPVS and nftables.

use jiff::{SignedDuration, Timestamp};
use labkit_sim::seed::Seed;

use super::service_port::examples::{NODE, endpoint, port};
use super::*;
use crate::iptables::TableName;
use crate::nftables::Listed;
use crate::packet::Packet;
use crate::passage::{Origin, Outcome, Walk};

const MODES: [ProxyMode; 3] = [ProxyMode::Iptables, ProxyMode::Ipvs, ProxyMode::Nftables];
const NOW: Timestamp = Timestamp::UNIX_EPOCH;
const POD: &str = "10.244.1.9";
const OUTSIDE: &str = "198.51.100.7";

fn kernel(mode: ProxyMode, port: &ServicePort) -> Kernel {
    let kernel = Kernel::new(Seed(1), "worker1", NODE);
    let ranges = vec![parse_range("172.30.0.0/16").unwrap()];
    kernel.restore(rules(mode, std::slice::from_ref(port), NODE, ranges));
    kernel
}

fn send(kernel: &Kernel, source: &str, to: &str) -> Walk {
    let (source, to): (Ipv4Addr, std::net::SocketAddrV4) = (source.parse().unwrap(), to.parse().unwrap());
    let packet = Packet { protocol: Protocol::Tcp, source, destination: *to.ip(), port: to.port() };
    kernel.pass(packet, if source == NODE { Origin::Host } else { Origin::Interface }, NOW, true)
}

/// Compares what happens to a packet in the modes iptables, ipvs and nftables.
#[track_caller]
fn check(port: &ServicePort, source: &str, to: &str, expected: [&str; 3]) {
    let found = MODES.map(|mode| match send(&kernel(mode, port), source, to) {
        Walk { outcome: Outcome::Passed, packet, .. } => {
            format!("{} > {}", packet.source, packet.destination)
        }
        Walk { outcome, .. } => format!("{outcome:?}"),
    });
    assert_eq!(found, expected);
}

fn balanced(is_local: bool) -> ServicePort {
    ServicePort {
        node_port: Some(30080),
        load_balancer_ips: vec![Ipv4Addr::new(192, 0, 2, 1)],
        ..port(4, vec![endpoint(4, is_local)])
    }
}

#[test]
fn clients_are_masqueraded_unless_they_are_other_pods() {
    let (port, masqueraded) = (balanced(true), ["10.0.0.11 > 10.180.0.4"; 3]);
    check(&port, POD, "172.30.0.44:80", ["10.244.1.9 > 10.180.0.4"; 3]);
    check(&port, OUTSIDE, "172.30.0.44:80", masqueraded);
    check(&port, OUTSIDE, "10.0.0.11:30080", masqueraded);
    check(&port, OUTSIDE, "192.0.2.1:80", masqueraded);
    check(&port, "10.0.0.11", "172.30.0.44:80", masqueraded);
    let mut own = port;
    own.endpoints[0].address = POD.parse().unwrap();
    check(&own, POD, "172.30.0.44:80", ["10.0.0.11 > 10.244.1.9"; 3]);
}

#[test]
fn the_policy_local_keeps_the_source() {
    let local = |is_local| ServicePort { is_external_local: true, ..balanced(is_local) };
    let kept = "198.51.100.7 > 10.180.0.4";
    for to in ["10.0.0.11:30080", "192.0.2.1:80"] {
        check(&local(true), OUTSIDE, to, [kept; 3]);
        check(&local(false), OUTSIDE, to, ["Dropped", kept, "Dropped"]);
        check(&local(false), POD, to, ["10.244.1.9 > 10.180.0.4"; 3]);
    }
    let internal = ServicePort { is_internal_local: true, ..port(4, vec![endpoint(4, false)]) };
    check(&internal, POD, "172.30.0.44:80", ["Dropped", "Refused", "Dropped"]);
}

#[test]
fn the_modes_differ_for_addresses_without_a_service() {
    let idle = ServicePort { endpoints: Vec::new(), ..balanced(true) };
    for to in ["172.30.0.44:80", "10.0.0.11:30080", "192.0.2.1:80"] {
        check(&idle, POD, to, ["Refused"; 3]);
    }
    check(&idle, POD, "172.30.0.44:81", ["10.244.1.9 > 172.30.0.44", "Refused", "Refused"]);
    check(&idle, POD, "172.30.9.9:80", ["10.244.1.9 > 172.30.9.9", "10.244.1.9 > 172.30.9.9", "Dropped"]);
    let unchanged = "10.0.0.11 > 127.0.0.1";
    check(&balanced(true), "10.0.0.11", "127.0.0.1:30080", ["10.0.0.11 > 10.180.0.4", unchanged, unchanged]);
}

#[test]
fn source_ranges_restrict_only_the_address_of_the_load_balancer() {
    let port = ServicePort { source_ranges: vec![parse_range("198.51.100.0/24").unwrap()], ..balanced(true) };
    check(&port, OUTSIDE, "192.0.2.1:80", ["10.0.0.11 > 10.180.0.4"; 3]);
    check(&port, POD, "192.0.2.1:80", ["Dropped"; 3]);
    check(&port, "10.0.0.11", "192.0.2.1:80", ["Dropped"; 3]);
    check(&port, POD, "10.0.0.11:30080", ["10.0.0.11 > 10.180.0.4"; 3]);
}

#[test]
fn session_affinity_keeps_a_client_at_its_endpoint() {
    let port = port(4, (4..9).map(|last| endpoint(last, false)).collect());
    let sticky = ServicePort { affinity_seconds: Some(10_800), ..port.clone() };
    for mode in MODES {
        let used = |port| {
            let kernel = kernel(mode, port);
            let reached = (0..50).map(|_| send(&kernel, POD, "172.30.0.44:80").packet.destination);
            reached.collect::<std::collections::BTreeSet<_>>().len()
        };
        assert_eq!((used(&port), used(&sticky)), (5, 1), "{mode:?}");
    }
}

#[test]
fn ipvs_takes_turns_and_counts_connections() {
    let port = port(4, vec![endpoint(4, false), endpoint(5, false)]);
    let kernel = kernel(ProxyMode::Ipvs, &port);
    let next = || {
        kernel.restore(rules(ProxyMode::Ipvs, std::slice::from_ref(&port), NODE, Vec::new()));
        send(&kernel, POD, "172.30.0.44:80").packet.destination.octets()[3]
    };
    assert_eq!([next(), next(), next()], [4, 5, 4]);
    let listed = |now| -> Vec<String> {
        kernel.list_ipvs(None, now).unwrap().lines().skip(3).map(|line| line.trim_end().to_owned()).collect()
    };
    let expected = [
        "TCP  172.30.0.44:80 rr",
        "  -> 10.180.0.4:80                Masq    1      0          2",
        "  -> 10.180.0.5:80                Masq    1      0          1",
    ];
    assert_eq!(listed(NOW), expected);
    assert!(listed(NOW + SignedDuration::from_mins(2))[1].ends_with(" 0"));
    let rule = "-A KUBE-SERVICES ! -s 10.244.0.0/16 -m comment --comment \"Kubernetes service cluster ip + port for \
                masquerade purpose\" -m set --match-set KUBE-CLUSTER-IP dst,dst -j KUBE-MARK-MASQ\n";
    assert!(kernel.save(TableName::Nat).contains(rule));
}

/// The names of the chains are those of upstream's tests, which use the same services.
#[test]
fn nftables_lists_chains_maps_and_sets() {
    let lines = |kernel: &Kernel, listed| -> Vec<String> {
        let text = kernel.list_nftables(listed, NOW + SignedDuration::from_secs(30)).unwrap();
        text.lines().filter_map(|line| line.strip_prefix("\t\t")).map(str::to_owned).collect()
    };
    let plain = kernel(ProxyMode::Nftables, &port(4, vec![endpoint(4, false), endpoint(5, false)]));
    assert_eq!(
        lines(&plain, Listed::Chain("service-LAUZTJTB-ns4/svc4/tcp/p80")),
        ["meta l4proto tcp dnat ip to numgen random mod 2 map { 0 : 10.180.0.4 . 80, 1 : 10.180.0.5 . 80 }"]
    );
    assert_eq!(
        lines(&plain, Listed::Map("service-ips"))[2],
        "elements = { 172.30.0.44 . tcp . 80 : goto service-LAUZTJTB-ns4/svc4/tcp/p80 }"
    );
    assert_eq!(plain.list_nftables(Listed::Set("service-ips"), NOW), None);
    let sticky = ServicePort { affinity_seconds: Some(10_800), ..port(5, vec![endpoint(3, false)]) };
    let sticky = kernel(ProxyMode::Nftables, &sticky);
    send(&sticky, POD, "172.30.0.45:80");
    assert_eq!(
        lines(&sticky, Listed::Set("affinity-GTK6MW7G-ns5/svc5/tcp/p80__10.180.0.3/80"))[3..],
        ["timeout 3h", "elements = { 10.244.1.9 expires 2h59m30s }"]
    );
}
