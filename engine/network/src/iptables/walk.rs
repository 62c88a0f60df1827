//! Passes packets through the rules of one node. Counterpart: netfilter.

use std::collections::BTreeMap;
use std::net::Ipv4Addr;
use std::sync::Arc;

use jiff::Timestamp;
use labkit_sim::seed::{Rng, Seed};
use rand::Rng as _;
use serde::{Deserialize, Serialize};

use super::{Match, Rule, TableName, Tables, Target};
use crate::packet::Packet;

/// The rules of a node, and what the kernel remembers for them. A clone is a copy: passing a packet through it predicts
/// what the node will do with its next packet.
#[derive(Debug, Clone)]
pub struct Netfilter {
    /// Address of the node.
    address: Ipv4Addr,
    tables: Arc<Tables>,
    /// The lists of `-m recent`: when each source was recorded last.
    recent: BTreeMap<String, BTreeMap<Ipv4Addr, Timestamp>>,
    rng: Rng,
}

/// Where a packet comes from.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Origin {
    /// A process on the node's own network.
    Host,
    /// A pod of the node, or another machine.
    Interface,
}

/// A rule that applied to a packet.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct RuleStep {
    pub table: String,
    pub chain: String,
    /// The rule as `iptables-save` prints it.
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

/// A packet on its way.
struct Passage {
    packet: Packet,
    is_marked: bool,
    steps: Vec<RuleStep>,
    now: Timestamp,
}

impl Netfilter {
    /// Creates the state of a node without rules.
    pub fn new(seed: Seed, node: &str, address: Ipv4Addr) -> Netfilter {
        let rng = seed.stream(&format!("netfilter/{node}"));
        Netfilter { address, tables: Arc::default(), recent: BTreeMap::new(), rng }
    }

    pub fn tables(&self) -> &Tables {
        &self.tables
    }

    /// Replaces all rules at once, as `iptables-restore` does.
    pub fn restore(&mut self, tables: Arc<Tables>) {
        self.tables = tables;
    }

    /// Removes all rules and lists, as a reboot does.
    pub fn reset(&mut self) {
        (self.tables, self.recent) = (Arc::default(), BTreeMap::new());
    }

    /// Passes the first packet of a connection through the chains that the kernel calls for it.
    pub fn pass(&mut self, packet: Packet, origin: Origin, now: Timestamp) -> Walk {
        let tables = self.tables.clone();
        let mut passage = Passage { packet, is_marked: false, steps: Vec::new(), now };
        let first = if origin == Origin::Host { "OUTPUT" } else { "PREROUTING" };
        self.chain(&tables, TableName::Nat, first, &mut passage);
        let is_for_node = self.is_local(passage.packet.destination);
        let filter = match origin {
            Origin::Host => "OUTPUT",
            Origin::Interface if is_for_node => "INPUT",
            Origin::Interface => "FORWARD",
        };
        let outcome = self.chain(&tables, TableName::Filter, filter, &mut passage);
        let outcome = outcome.unwrap_or(Outcome::Passed);
        if outcome == Outcome::Passed && !is_for_node {
            self.chain(&tables, TableName::Nat, "POSTROUTING", &mut passage);
        }
        Walk { steps: passage.steps, outcome, packet: passage.packet }
    }

    fn is_local(&self, address: Ipv4Addr) -> bool {
        address == self.address || address.is_loopback()
    }

    /// Returns the outcome that a rule of the chain determined, or `None` if the caller continues.
    fn chain(
        &mut self,
        tables: &Tables,
        table: TableName,
        chain: &str,
        passage: &mut Passage,
    ) -> Option<Outcome> {
        for rule in tables.table(table).rules(chain) {
            let Some(target) = &rule.target else { continue };
            if !self.applies(rule, passage) {
                continue;
            }
            if *target == Target::Return {
                return None;
            }
            let before = passage.steps.len();
            let (table_name, chain) = (table.to_string(), chain.to_owned());
            passage.steps.push(RuleStep { table: table_name, chain, rule: rule.to_string() });
            match target {
                Target::Jump(next) => {
                    let outcome = self.chain(tables, table, next, passage);
                    if outcome.is_some() {
                        return outcome;
                    }
                    if passage.steps.len() == before + 1 {
                        passage.steps.pop();
                    }
                }
                Target::Dnat(address, port) => {
                    (passage.packet.destination, passage.packet.port) = (*address, *port);
                    return Some(Outcome::Passed);
                }
                Target::Masquerade => {
                    passage.packet.source = self.address;
                    return Some(Outcome::Passed);
                }
                Target::Mark => passage.is_marked = true,
                Target::ClearMark => passage.is_marked = false,
                Target::Accept | Target::Return => return Some(Outcome::Passed),
                Target::Reject => return Some(Outcome::Refused),
                Target::Drop => return Some(Outcome::Dropped),
            }
        }
        None
    }

    fn applies(&mut self, rule: &Rule, passage: &Passage) -> bool {
        rule.matches.iter().all(|one| self.matches(one, passage))
    }

    fn matches(&mut self, one: &Match, passage: &Passage) -> bool {
        let packet = &passage.packet;
        match one {
            Match::Source { range, is_negated } => range.contains(packet.source) != *is_negated,
            Match::Destination(range) => range.contains(packet.destination),
            Match::Protocol(protocol, port) => {
                *protocol == packet.protocol && port.is_none_or(|port| port == packet.port)
            }
            Match::AnyPort(protocol, ports) => *protocol == packet.protocol && ports.contains(&packet.port),
            Match::Comment(_) => true,
            Match::LocalDestination => self.is_local(packet.destination),
            Match::LocalSource => self.is_local(packet.source),
            Match::Marked(wanted) => passage.is_marked == *wanted,
            Match::State(state) => *state == "NEW",
            Match::Random { of } => self.rng.gen_range(0..*of) == 0,
            Match::Recent { list, seconds } => {
                let recorded = self.recent.get(list).and_then(|list| list.get(&packet.source));
                recorded.is_some_and(|at| passage.now.duration_since(*at).as_secs() < i64::from(*seconds))
            }
            Match::RecordRecent { list } => {
                self.recent.entry(list.clone()).or_default().insert(packet.source, passage.now);
                true
            }
        }
    }
}
