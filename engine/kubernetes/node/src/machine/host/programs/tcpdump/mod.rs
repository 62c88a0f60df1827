//! `tcpdump`: prints the messages that the machine sends and receives from now on.

mod filter;

use std::collections::BTreeMap;
use std::net::{Ipv4Addr, SocketAddrV4};

use self::filter::Filter;
use super::outcome::{ProgramResult, failure};
use super::packets::{Content, Packet, packet, port_name};
use crate::machine::Machine;
use labkit_shell::{Call, OptionError, OptionSpec, Options, ProcessContext};

const USAGE: &str = "Usage: tcpdump [-ln] [-c COUNT] [-i any|eth0|lo|cni0] [EXPRESSION]";
/// Lines are never buffered, so `-l` has no effect.
const OPTIONS: &[OptionSpec] =
    &[("c", "", true), ("i", "interface", true), ("l", "", false), ("n", "", false)];
/// Maximum number of directions of connections whose sequence numbers are kept.
const FLOWS_MAX: usize = 10_000;

pub(super) async fn run(machine: &Machine, call: &Call<'_>) -> ProgramResult {
    let (arguments, context, io) = (call.arguments(), call.context, &call.io);
    let options = Options::parse("tcpdump", OPTIONS, arguments).or_else(|error| match error {
        OptionError::Unknown(option) => failure(1, format!("tcpdump: invalid option {option}\n{USAGE}")),
        OptionError::ValueMissing(option) => {
            failure(1, format!("tcpdump: option {option} requires an argument"))
        }
    })?;
    let interface = options.value("i").unwrap_or("eth0");
    if !matches!(interface, "any" | "eth0" | "lo" | "cni0") {
        return failure(1, format!("tcpdump: {interface}: No such device exists"));
    }
    let count = options.value("c").map(|text| match text.parse::<usize>() {
        Ok(count) if count > 0 => Ok(count),
        _ => failure(1, format!("tcpdump: invalid packet count {text}")),
    });
    let count = count.transpose()?;
    let hosts = hosts(context);
    let address_of = |name: &str| hosts.iter().find(|(_, known)| known == name).map(|(address, _)| *address);
    let filter = Filter::parse(&options.operands.join(" "), &address_of);
    let filter = filter.or_else(|why| failure(1, format!("tcpdump: {why}")))?;
    let names = (!options.has("n")).then_some(hosts);
    let mut printer = Printer { names, shows_interface: interface == "any", sent: BTreeMap::new() };
    let (trace, clock) = (machine.world().trace(), machine.world().clock());
    let (mut seen, mut captured) = (trace.last_id(), 0);
    let link = if interface == "any" { "LINUX_SLL2 (Linux cooked v2)" } else { "EN10MB (Ethernet)" };
    io.stderr
        .write(format!("listening on {interface}, link-type {link}, snapshot length 262144 bytes\n"))
        .await?;
    loop {
        let last = trace.after(seen).await;
        for record in trace.since(std::mem::replace(&mut seen, last)) {
            seen = seen.max(record.id);
            let Some(packet) = packet(machine, &record) else { continue };
            if !(["any", packet.interface].contains(&interface) && filter.matches(&packet)) {
                continue;
            }
            let time = clock.date_at(record.at).strftime("%H:%M:%S%.6f").to_string();
            io.stdout.write(format!("{time} {}\n", printer.line(&packet))).await?;
            captured += 1;
            if count == Some(captured) {
                let packets = if captured == 1 { "packet" } else { "packets" };
                io.stderr.write(format!("{captured} {packets} captured\n")).await?;
                return Ok(0);
            }
        }
    }
}

/// Returns the first name of each line in `/etc/hosts`.
fn hosts(context: &ProcessContext) -> Vec<(Ipv4Addr, String)> {
    let text = context.files.read("/etc/hosts").unwrap_or_default();
    let entry = |line: &str| {
        let mut words = line.split_whitespace();
        Some((words.next()?.parse().ok()?, words.next()?.to_owned()))
    };
    String::from_utf8_lossy(&text).lines().filter_map(entry).collect()
}

struct Printer {
    /// The names of addresses, or `None` to print only numbers.
    names: Option<Vec<(Ipv4Addr, String)>>,
    shows_interface: bool,
    /// The bytes from each source to each destination so far.
    sent: BTreeMap<(SocketAddrV4, SocketAddrV4), usize>,
}

impl Printer {
    fn line(&mut self, packet: &Packet) -> String {
        let Packet { source, destination, length, interface, .. } = *packet;
        let content = match &packet.content {
            Content::Connect => "Flags [S], length 0".to_owned(),
            Content::Data(http) => {
                if self.sent.len() == FLOWS_MAX {
                    self.sent.clear();
                }
                let acknowledged = self.sent.get(&(destination, source)).map_or(1, |sent| sent + 1);
                let sent = self.sent.entry((source, destination)).or_default();
                let first = *sent + 1;
                *sent += length;
                let http = http.as_ref().map(|line| format!(": HTTP: {line}")).unwrap_or_default();
                format!(
                    "Flags [P.], seq {first}:{}, ack {acknowledged}, length {length}{http}",
                    first + length
                )
            }
            Content::Datagram(Some(question)) => format!("{question} ({length})"),
            Content::Datagram(None) => format!("UDP, length {length}"),
            Content::Ping => format!("ICMP echo request, length {length}"),
        };
        let direction = if packet.is_outgoing && interface == "eth0" { "Out" } else { "In" };
        let place =
            if self.shows_interface { format!("{interface:<5} {direction:<3} ") } else { String::new() };
        format!("{place}IP {} > {}: {content}", self.end(source), self.end(destination))
    }

    fn end(&self, end: SocketAddrV4) -> String {
        let known = self.names.iter().flatten().find(|(address, _)| address == end.ip());
        let host = known.map_or(end.ip().to_string(), |(_, name)| name.clone());
        match end.port() {
            0 => host,
            port if self.names.is_some() => format!("{host}.{}", port_name(port)),
            port => format!("{host}.{port}"),
        }
    }
}
