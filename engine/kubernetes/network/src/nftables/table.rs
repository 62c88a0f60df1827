//! The sets, maps, chains and rules of a table.

use std::net::SocketAddrV4;

use ipnet::Ipv4Net;

use crate::packet::{Pattern, Protocol};
use crate::passage::Hook;

/// Sets and chains are in the order of their creation, in which `nft` lists them.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(crate) struct Table {
    pub sets: Vec<Set>,
    pub chains: Vec<Chain>,
}

/// A set, or a map if its elements have verdicts.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Set {
    pub name: String,
    pub key: Key,
    pub is_map: bool,
    pub comment: Option<&'static str>,
    /// Set if rules add the elements, which expire after this time.
    pub timeout_seconds: Option<u32>,
    pub elements: Vec<Element>,
}

/// The fields of a packet that are looked up in a set.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Key {
    Source,
    Destination,
    /// Protocol and port.
    Port,
    DestinationAndPort,
    /// Source, destination, protocol and port.
    Connection,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Element {
    pub pattern: Pattern,
    pub comment: Option<String>,
    pub verdict: Option<Verdict>,
}

#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(crate) struct Chain {
    pub name: String,
    pub base: Option<BaseChain>,
    pub comment: Option<&'static str>,
    pub rules: Vec<Rule>,
}

/// When the kernel calls a chain. A lower priority comes first.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct BaseChain {
    pub is_nat: bool,
    pub hook: Hook,
    pub priority: i32,
}

/// The statements are evaluated from left to right, until one does not match.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Rule {
    pub statements: Vec<Statement>,
    pub comment: Option<&'static str>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum Statement {
    /// Always matches, because only new connections are evaluated.
    IsNew,
    HasNewDestination,
    IsMarked,
    IsFromNode,
    Source {
        ranges: Vec<Ipv4Net>,
        is_negated: bool,
    },
    Destination(Vec<Ipv4Net>),
    InSet(Key, String),
    /// Takes the verdict from a map.
    VerdictMap(Key, &'static str),
    /// Adds the source to a set.
    Update(String),
    Mark,
    ClearMark,
    Masquerade,
    Protocol(Protocol),
    Dnat(SocketAddrV4),
    RandomDnat(Vec<SocketAddrV4>),
    /// Goes to one of these chains.
    RandomGoto(Vec<String>),
    Reject,
    Verdict(Verdict),
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum Verdict {
    Jump(&'static str),
    /// Like a jump, but the packet does not return to this chain.
    Goto(String),
    Drop,
}

impl Table {
    pub fn set(&self, name: &str) -> Option<&Set> {
        self.sets.iter().find(|set| set.name == name)
    }

    pub fn chain(&self, name: &str) -> Option<&Chain> {
        self.chains.iter().find(|chain| chain.name == name)
    }
}
