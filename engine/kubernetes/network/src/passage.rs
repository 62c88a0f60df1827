//! A packet on its way through the rules of one node, and what the kernel remembers from one packet to the next.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Display;
use std::net::Ipv4Addr;

use jiff::Timestamp;
use labkit_sim::seed::{Rng, index_below};
use rand::Rng as _;
use serde::{Deserialize, Serialize};

use crate::packet::Packet;

/// Where a packet comes from.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Origin {
    /// A process on the node's own network.
    Host,
    /// A pod of the node, or another machine.
    Interface,
}

/// The points at which the kernel calls chains.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Hook {
    Prerouting,
    Input,
    Forward,
    Output,
    Postrouting,
}

/// A rule that applied to a packet.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct RuleStep {
    /// `nat` or `filter` of iptables, `nft`, or `ipvs`.
    pub table: String,
    /// The chain, or the virtual server of IPVS.
    pub chain: String,
    /// The rule as `iptables-save`, `nft list` or `ipvsadm -Ln` prints it.
    pub rule: String,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Outcome {
    Passed,
    Refused,
    Dropped,
}

/// The path of a packet through the rules of one node.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Walk {
    /// Rules that applied. A jump to a chain where no rule applies is left out.
    pub steps: Vec<RuleStep>,
    pub outcome: Outcome,
    /// The packet with its new destination and source.
    pub packet: Packet,
}

/// The lists of session affinity, by name: when each source was recorded last.
pub(crate) type RecentSources = BTreeMap<String, BTreeMap<Ipv4Addr, Timestamp>>;

/// A packet on its way.
pub(crate) struct Passage<'a> {
    pub packet: Packet,
    /// Whether the packet is marked for a new source address.
    pub is_marked: bool,
    pub has_new_destination: bool,
    pub lists_rules: bool,
    pub steps: Vec<RuleStep>,
    pub now: Timestamp,
    /// Address of the node.
    pub node: Ipv4Addr,
    /// Addresses of services that the node has as its own, for IPVS.
    pub bound: &'a BTreeSet<Ipv4Addr>,
    pub recent: &'a mut RecentSources,
    pub rng: &'a mut Rng,
    /// The number of the endpoint that a service selects, instead of a random one or the next one.
    pub endpoint: Option<usize>,
}

impl Hook {
    /// Returns the name of the built-in chain of iptables.
    pub fn chain(self) -> &'static str {
        match self {
            Hook::Prerouting => "PREROUTING",
            Hook::Input => "INPUT",
            Hook::Forward => "FORWARD",
            Hook::Output => "OUTPUT",
            Hook::Postrouting => "POSTROUTING",
        }
    }
}

impl Passage<'_> {
    /// Whether the address belongs to the node itself.
    pub fn is_local(&self, address: Ipv4Addr) -> bool {
        address == self.node || address.is_loopback() || self.bound.contains(&address)
    }

    /// Selects one of a service's endpoints.
    pub fn select<'e, T>(&mut self, endpoints: &'e [T]) -> &'e T {
        let count = endpoints.len();
        &endpoints[self.endpoint.map_or_else(|| index_below(self.rng, count), |number| number % count)]
    }

    /// Whether a rule selects its endpoint, which is the first of the `remaining` ones.
    pub fn selects_one_of(&mut self, remaining: u32) -> bool {
        match self.endpoint {
            Some(number) => remaining as usize == number + 1,
            None => self.rng.gen_range(0..remaining) == 0,
        }
    }

    pub fn add_step(&mut self, table: impl Display, chain: &str, rule: impl Display) {
        if self.lists_rules {
            self.steps.push(RuleStep {
                table: table.to_string(),
                chain: chain.to_owned(),
                rule: rule.to_string(),
            });
        }
    }

    pub fn redirect(&mut self, address: Ipv4Addr, port: u16) {
        (self.packet.destination, self.packet.port, self.has_new_destination) = (address, port, true);
    }

    /// Whether the source was recorded in this list less than `seconds` ago.
    pub fn is_recent(&self, list: &str, seconds: u32) -> bool {
        let recorded = self.recent.get(list).and_then(|list| list.get(&self.packet.source));
        recorded.is_some_and(|at| self.now.duration_since(*at).as_secs() < i64::from(seconds))
    }

    pub fn record_source(&mut self, list: &str) {
        self.recent.entry(list.to_owned()).or_default().insert(self.packet.source, self.now);
    }
}
