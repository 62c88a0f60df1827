//! The rules of a node's kernel as data. Their text is that of `iptables-save`.
//!
//! - `rule`: [`Rule`], [`Match`] and [`Target`], and their text.
//! - `walk`: passes a packet through the rules, one after the other.
//!
//! Not implemented: matches and targets that kube-proxy does not use, counters, and IPv6.

mod rule;
mod walk;

use std::collections::BTreeMap;
use std::fmt;

pub use rule::{Match, Rule, Target};

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum TableName {
    Filter,
    Nat,
}

/// A table: its chains with their rules.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Table {
    chains: BTreeMap<String, Vec<Rule>>,
}

/// Both tables of a node.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Tables {
    pub nat: Table,
    pub filter: Table,
}

impl TableName {
    /// Returns the chains that the kernel itself calls.
    fn built_in_chains(self) -> &'static [&'static str] {
        match self {
            TableName::Filter => &["INPUT", "FORWARD", "OUTPUT"],
            TableName::Nat => &["PREROUTING", "INPUT", "OUTPUT", "POSTROUTING"],
        }
    }
}

impl fmt::Display for TableName {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            TableName::Filter => "filter",
            TableName::Nat => "nat",
        })
    }
}

impl Table {
    /// Creates a chain, if it does not exist yet.
    pub fn add_chain(&mut self, chain: &str) {
        self.chains.entry(chain.to_owned()).or_default();
    }

    /// Appends a rule to a chain.
    pub fn append(&mut self, chain: &str, rule: Rule) {
        self.chains.entry(chain.to_owned()).or_default().push(rule);
    }

    pub fn has_chain(&self, chain: &str) -> bool {
        self.chains.contains_key(chain)
    }

    fn rules(&self, chain: &str) -> &[Rule] {
        self.chains.get(chain).map_or(&[], Vec::as_slice)
    }
}

impl Tables {
    pub fn table(&self, name: TableName) -> &Table {
        match name {
            TableName::Filter => &self.filter,
            TableName::Nat => &self.nat,
        }
    }

    /// Returns what `iptables-save -t <name>` prints, without the comments that contain the time.
    pub fn save(&self, name: TableName) -> String {
        let table = self.table(name);
        let built_in = name.built_in_chains();
        let own = table.chains.keys().map(String::as_str).filter(|chain| !built_in.contains(chain));
        let own: Vec<&str> = own.collect();
        let mut text = format!("*{name}\n");
        text.extend(built_in.iter().map(|chain| format!(":{chain} ACCEPT [0:0]\n")));
        text.extend(own.iter().map(|chain| format!(":{chain} - [0:0]\n")));
        for chain in built_in.iter().chain(&own) {
            text.extend(table.rules(chain).iter().map(|rule| format!("-A {chain} {rule}\n")));
        }
        text + "COMMIT\n"
    }
}
