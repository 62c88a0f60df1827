//! One rule of a chain, and its text in the format of `iptables-save`.

use std::fmt::{self, Write as _};
use std::net::Ipv4Addr;

use ipnet::Ipv4Net;

use crate::packet::{Pattern, Protocol};

/// The bit of a packet's mark that requests a new source address.
const MASQUERADE_MARK: &str = "0x4000/0x4000";

/// A rule applies if all its matches do. Without a target it only counts packets.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Rule {
    pub matches: Vec<Match>,
    pub target: Option<Target>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Match {
    /// `-s`, or `! -s`.
    Source {
        range: Ipv4Net,
        is_negated: bool,
    },
    /// `-d`.
    Destination(Ipv4Net),
    /// `-p`, and `--dport` if there is a port.
    Protocol(Protocol, Option<u16>),
    /// `-p`, and one of several ports.
    AnyPort(Protocol, Vec<u16>),
    /// `-p`, without the protocol's module.
    OnlyProtocol(Protocol),
    /// The packet is in an ipset. `fields` are those of the packet that are looked up, such as `dst,dst`.
    Set {
        name: &'static str,
        fields: &'static str,
        entries: Vec<Pattern>,
    },
    Comment(String),
    /// The destination is an address of the node itself.
    LocalDestination,
    /// The source is an address of the node itself.
    LocalSource,
    /// The source is neither a pod nor the node itself.
    ExternalSource {
        pods: Ipv4Net,
    },
    /// The packet is marked for a new source address, or it is not.
    Marked(bool),
    /// The connection has this state. Only new connections are evaluated.
    State(&'static str),
    /// Matches with the probability 1/`of`.
    Random {
        of: u32,
    },
    /// The source was recorded in this list less than `seconds` ago.
    Recent {
        list: String,
        seconds: u32,
    },
    /// Records the source in this list. Always matches.
    RecordRecent {
        list: String,
    },
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Target {
    Jump(String),
    Return,
    Accept,
    Drop,
    /// Answers with ICMP `port unreachable`, so that the client's connection is refused.
    Reject,
    /// Replaces the destination.
    Dnat(Ipv4Addr, u16),
    /// Sets the mark that requests a new source address.
    Mark,
    ClearMark,
    /// Replaces the source by the node's address, and the source port by a random one if `is_random`.
    Masquerade {
        is_random: bool,
    },
}

impl Rule {
    pub fn new(matches: impl IntoIterator<Item = Match>, target: Target) -> Rule {
        Rule { matches: matches.into_iter().collect(), target: Some(target) }
    }
}

impl fmt::Display for Rule {
    /// Addresses and the protocol come first, as in `iptables-save`, then the other matches in their order.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut text = String::new();
        let mut first = |wanted: &dyn Fn(&Match) -> Option<String>| {
            text.extend(self.matches.iter().filter_map(wanted));
        };
        first(&|one| match one {
            Match::Source { range, is_negated } => {
                Some(format!("{}-s {range} ", if *is_negated { "! " } else { "" }))
            }
            _ => None,
        });
        first(&|one| match one {
            Match::Destination(range) => Some(format!("-d {range} ")),
            _ => None,
        });
        first(&|one| match one {
            Match::Protocol(protocol, _) | Match::AnyPort(protocol, _) | Match::OnlyProtocol(protocol) => {
                Some(format!("-p {protocol} "))
            }
            _ => None,
        });
        for one in &self.matches {
            if let Some(option) = option(one) {
                write!(text, "-m {option} ")?;
            }
        }
        if let Some(target) = &self.target {
            write!(text, "-j {target}")?;
        }
        f.write_str(text.trim_end())
    }
}

/// Returns the text of a match that belongs to a module (`-m`).
fn option(one: &Match) -> Option<String> {
    Some(match one {
        Match::Source { .. } | Match::Destination(_) | Match::OnlyProtocol(_) => return None,
        Match::Set { name, fields, .. } => format!("set --match-set {name} {fields}"),
        Match::ExternalSource { .. } => "physdev ! --physdev-is-in -m addrtype ! --src-type LOCAL".to_owned(),
        Match::Protocol(protocol, None) => protocol.to_string(),
        Match::Protocol(protocol, Some(port)) => format!("{protocol} --dport {port}"),
        Match::AnyPort(_, ports) => {
            let ports: Vec<String> = ports.iter().map(u16::to_string).collect();
            format!("multiport --dports {}", ports.join(","))
        }
        Match::Comment(text) => format!("comment --comment {}", quoted(text)),
        Match::LocalDestination => "addrtype --dst-type LOCAL".to_owned(),
        Match::LocalSource => "addrtype --src-type LOCAL".to_owned(),
        Match::Marked(true) => format!("mark --mark {MASQUERADE_MARK}"),
        Match::Marked(false) => format!("mark ! --mark {MASQUERADE_MARK}"),
        Match::State(state) => format!("conntrack --ctstate {state}"),
        Match::Random { of } => format!("statistic --mode random --probability {}", probability(*of)),
        Match::Recent { list, seconds } => format!(
            "recent --rcheck --seconds {seconds} --reap --name {list} --mask 255.255.255.255 --rsource"
        ),
        Match::RecordRecent { list } => {
            format!("recent --set --name {list} --mask 255.255.255.255 --rsource")
        }
    })
}

/// Returns the probability 1/`of` as the kernel stores it: in units of 2^-31.
fn probability(of: u32) -> String {
    let unit = f64::from(1_u32 << 31);
    format!("{:.11}", (unit / f64::from(of)).round() / unit)
}

/// Quotes a text that contains other characters than letters, digits, `-` and `_`.
fn quoted(text: &str) -> String {
    let is_plain = |letter: char| letter.is_ascii_alphanumeric() || matches!(letter, '-' | '_');
    if text.chars().all(is_plain) { text.to_owned() } else { format!("\"{}\"", text.replace('"', "\\\"")) }
}

impl fmt::Display for Target {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Target::Jump(chain) => f.write_str(chain),
            Target::Return => f.write_str("RETURN"),
            Target::Accept => f.write_str("ACCEPT"),
            Target::Drop => f.write_str("DROP"),
            Target::Reject => f.write_str("REJECT --reject-with icmp-port-unreachable"),
            Target::Dnat(address, port) => write!(f, "DNAT --to-destination {address}:{port}"),
            Target::Mark => f.write_str("MARK --set-xmark 0x4000/0x4000"),
            Target::ClearMark => f.write_str("MARK --set-xmark 0x4000/0x0"),
            Target::Masquerade { is_random: true } => f.write_str("MASQUERADE --random-fully"),
            Target::Masquerade { is_random: false } => f.write_str("MASQUERADE"),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn probabilities_have_the_kernels_precision() {
        let expected = ["0.50000000000", "0.33333333349", "0.25000000000", "0.20000000019"];
        assert_eq!([2, 3, 4, 5].map(probability), expected);
    }
}
