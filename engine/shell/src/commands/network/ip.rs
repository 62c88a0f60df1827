//! `ip`: shows the addresses, links and routes of a container. Nothing can be changed.

use std::net::Ipv4Addr;

use crate::call::{Call, CommandResult};

/// Exit code for a change that the kernel refuses.
const REFUSED: i32 = 2;
const LOOPBACK: &str = "\
1: lo: <LOOPBACK,UP,LOWER_UP> mtu 65536 qdisc noqueue state UNKNOWN qlen 1000
    link/loopback 00:00:00:00:00:00 brd 00:00:00:00:00:00
";
const LOOPBACK_ADDRESS: &str =
    "    inet 127.0.0.1/8 scope host lo\n       valid_lft forever preferred_lft forever\n";
/// The interface that has the addresses of services in kube-proxy's mode `ipvs`.
const IPVS_LINK: &str = "\
3: kube-ipvs0: <BROADCAST,NOARP> mtu 1500 qdisc noop state DOWN
    link/ether 02:00:00:00:00:03 brd ff:ff:ff:ff:ff:ff
";

pub(crate) async fn run(call: &Call<'_>) -> CommandResult {
    let words =
        call.arguments().iter().map(String::as_str).filter(|word| !matches!(*word, "-4" | "-f" | "inet"));
    let words: Vec<&str> = words.collect();
    let Some((object, rest)) = words.split_first() else {
        return call.fail(1, "Usage: ip [-4] address|link|route [show]\n").await;
    };
    if !matches!(rest, [] | ["show" | "list" | "ls", ..]) {
        return call.fail(REFUSED, "ip: RTNETLINK answers: Operation not permitted\n").await;
    }
    let name = call.context.host_name();
    let address =
        call.context.resolve(name).await.first().map_or(Ipv4Addr::LOCALHOST, |(address, _)| *address);
    let [a, b, c, d] = address.octets();
    let link = format!(
        "2: eth0@if{}: <BROADCAST,MULTICAST,UP,LOWER_UP,M-DOWN> mtu 1500 qdisc noqueue state UP\n    link/ether \
         0a:58:{a:02x}:{b:02x}:{c:02x}:{d:02x} brd ff:ff:ff:ff:ff:ff\n",
        u16::from(d) + 3
    );
    let bound = call.context.sockets.ipvs_addresses();
    let dummy = if bound.is_empty() { "" } else { IPVS_LINK };
    let mut dummy_addresses = dummy.to_owned();
    dummy_addresses.extend(bound.iter().map(|address| {
        format!(
            "    inet {address}/32 scope global kube-ipvs0\n       valid_lft forever preferred_lft forever\n"
        )
    }));
    let text = match *object {
        "a" | "ad" | "addr" | "address" => format!(
            "{LOOPBACK}{LOOPBACK_ADDRESS}{link}    inet {address}/24 brd {a}.{b}.{c}.255 scope global eth0\n       \
             valid_lft forever preferred_lft forever\n{dummy_addresses}"
        ),
        "l" | "link" => format!("{LOOPBACK}{link}{dummy}"),
        "r" | "ro" | "route" => {
            format!(
                "default via {a}.{b}.{c}.1 dev eth0\n{a}.{b}.{c}.0/24 dev eth0 scope link  src {address}\n"
            )
        }
        other => {
            return call.fail(1, format!("ip: labkit does not simulate the object '{other}'\n")).await;
        }
    };
    call.print(text).await?;
    Ok(0)
}
