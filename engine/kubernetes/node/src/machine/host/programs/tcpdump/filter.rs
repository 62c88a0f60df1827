//! The expressions that select packets. Counterpart: `pcap-filter`.

use std::net::{Ipv4Addr, SocketAddrV4};

use ipnet::Ipv4Net;
use labkit_network::parse_range;

use super::super::packets::{Content, Packet, SERVICES};

/// Maximum number of words in an expression, which also limits its depth.
const WORDS_MAX: usize = 100;
const SYNTAX_ERROR: &str = "can't parse filter expression: syntax error";

pub(super) enum Filter {
    All,
    Protocol(String),
    /// Whether the source and the destination count, and what one of them must be.
    End([bool; 2], Test),
    Not(Box<Filter>),
    And(Box<Filter>, Box<Filter>),
    Or(Box<Filter>, Box<Filter>),
}

pub(super) enum Test {
    Host(Ipv4Addr),
    Net(Ipv4Net),
    Port(u16),
}

/// Returns the address of a host name.
type Hosts<'a> = &'a dyn Fn(&str) -> Option<Ipv4Addr>;

impl Filter {
    pub fn parse(text: &str, hosts: Hosts<'_>) -> Result<Filter, String> {
        let text = text.replace('(', " ( ").replace(')', " ) ").replace('!', " not ");
        let mut words: Vec<&str> = text.split_whitespace().rev().collect();
        if words.is_empty() {
            return Ok(Filter::All);
        }
        if words.len() > WORDS_MAX {
            return Err("expression too complex".to_owned());
        }
        let filter = expression(&mut words, hosts)?;
        if words.is_empty() { Ok(filter) } else { Err(SYNTAX_ERROR.to_owned()) }
    }

    pub fn matches(&self, packet: &Packet) -> bool {
        match self {
            Filter::All => true,
            Filter::Protocol(name) => match packet.content {
                Content::Connect | Content::Data(_) => name == "tcp",
                Content::Datagram(_) => name == "udp",
                Content::Ping => name == "icmp",
            },
            Filter::End([source, destination], test) => {
                (*source && test.matches(packet.source)) || (*destination && test.matches(packet.destination))
            }
            Filter::Not(inner) => !inner.matches(packet),
            Filter::And(left, right) => left.matches(packet) && right.matches(packet),
            Filter::Or(left, right) => left.matches(packet) || right.matches(packet),
        }
    }
}

impl Test {
    fn matches(&self, end: SocketAddrV4) -> bool {
        match self {
            Test::Host(address) => address == end.ip(),
            Test::Net(range) => range.contains(end.ip()),
            Test::Port(port) => *port != 0 && *port == end.port(),
        }
    }
}

/// Parses terms with `and` and `or`, which bind equally. `words` has the next word at its end.
fn expression(words: &mut Vec<&str>, hosts: Hosts<'_>) -> Result<Filter, String> {
    let mut filter = term(words, hosts)?;
    while let Some(word) = words.pop_if(|word| matches!(*word, "and" | "&&" | "or" | "||")) {
        let (left, right) = (Box::new(filter), Box::new(term(words, hosts)?));
        filter =
            if matches!(word, "and" | "&&") { Filter::And(left, right) } else { Filter::Or(left, right) };
    }
    Ok(filter)
}

fn term(words: &mut Vec<&str>, hosts: Hosts<'_>) -> Result<Filter, String> {
    let word = words.pop().ok_or(SYNTAX_ERROR)?;
    let (ends, kind) = match word {
        "not" => return Ok(Filter::Not(Box::new(term(words, hosts)?))),
        "(" => {
            let inner = expression(words, hosts)?;
            return if words.pop() == Some(")") { Ok(inner) } else { Err(SYNTAX_ERROR.to_owned()) };
        }
        "tcp" | "udp" | "icmp" => {
            let protocol = Filter::Protocol(word.to_owned());
            return Ok(match words.last() {
                Some(&("port" | "src" | "dst")) => {
                    Filter::And(Box::new(protocol), Box::new(term(words, hosts)?))
                }
                _ => protocol,
            });
        }
        "src" | "dst" => {
            let kind = words.pop_if(|word| matches!(*word, "host" | "net" | "port"));
            ([word == "src", word == "dst"], kind.unwrap_or("host"))
        }
        "host" | "net" | "port" => ([true, true], word),
        _ => return Err(SYNTAX_ERROR.to_owned()),
    };
    let value = words.pop().ok_or(SYNTAX_ERROR)?;
    let service = || SERVICES.iter().find(|(name, _)| *name == value).map(|(_, port)| *port);
    let test = match kind {
        "host" => value.parse().ok().or_else(|| hosts(value)).map(Test::Host),
        "net" => parse_range(value).map(Test::Net),
        _ => value.parse().ok().or_else(service).map(Test::Port),
    };
    Ok(Filter::End(ends, test.ok_or_else(|| format!("unknown {kind} '{value}'"))?))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[track_caller]
    fn check(filter: &str, expected: Result<bool, &str>) {
        let packet = Packet {
            source: "10.0.0.11:40000".parse().unwrap(),
            destination: "10.0.0.1:6443".parse().unwrap(),
            content: Content::Data(None),
            length: 1,
            interface: "eth0",
            is_outgoing: true,
            programs: None,
        };
        let filter = Filter::parse(filter, &|name| (name == "master").then_some(Ipv4Addr::new(10, 0, 0, 1)));
        assert_eq!(filter.map(|filter| filter.matches(&packet)), expected.map_err(str::to_owned));
    }

    #[test]
    fn filters_select_by_ends_and_protocol() {
        check("", Ok(true));
        check("port 6443 and host 10.0.0.11", Ok(true));
        check("src port 6443", Ok(false));
        check("tcp dst port 6443 and dst master", Ok(true));
        check("udp port 6443", Ok(false));
        check("!(port domain or icmp) and net 10.0.0.0/24", Ok(true));
        check("tcp or udp and port 53", Ok(false));
    }

    #[test]
    fn invalid_filters_are_refused() {
        for filter in ["port", "(tcp", "tcp udp", "port 1 and", "vlan"] {
            check(filter, Err(SYNTAX_ERROR));
        }
        check("port 70000", Err("unknown port '70000'"));
        check("host web", Err("unknown host 'web'"));
        check(&"(".repeat(1000), Err("expression too complex"));
    }
}
