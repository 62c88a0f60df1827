//! InterPodAffinity: places pods near other pods, or apart from them. Terms of pods that already run count, too.
//! Counterpart: `plugins/interpodaffinity`.

mod filter;
mod score;
#[cfg(test)]
mod tests;

use std::collections::BTreeMap;

use crate::cache::NodeInfo;

pub(super) struct InterPodAffinity;

const NAME: &str = "InterPodAffinity";

/// Amounts per domain: topology key, then value.
#[derive(Debug, Default)]
struct Domains {
    amounts: BTreeMap<String, BTreeMap<String, i64>>,
}

impl Domains {
    /// Adds an amount to the node's domain, if it has one. Domains with the amount 0 are removed.
    fn add(&mut self, topology_key: &str, node: &NodeInfo, amount: i64) {
        let Some(domain) = node.label(topology_key) else { return };
        let domains = self.amounts.entry(topology_key.to_owned()).or_default();
        let sum = domains.entry(domain.to_owned()).or_default();
        *sum += amount;
        if *sum == 0 {
            domains.remove(domain);
        }
        if domains.is_empty() {
            self.amounts.remove(topology_key);
        }
    }

    fn of(&self, topology_key: &str, node: &NodeInfo) -> i64 {
        let domains = self.amounts.get(topology_key).zip(node.label(topology_key));
        domains.and_then(|(domains, domain)| domains.get(domain)).copied().unwrap_or(0)
    }

    fn is_empty(&self) -> bool {
        self.amounts.is_empty()
    }
}
