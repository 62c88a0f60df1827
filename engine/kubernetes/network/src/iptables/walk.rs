//! Passes a packet through the chains of iptables.

use super::{Match, TableName, Tables, Target};
use crate::passage::{Outcome, Passage};

impl Tables {
    /// Returns the outcome that a rule of the chain determined, or `None` if the caller continues.
    pub(crate) fn walk(&self, table: TableName, chain: &str, passage: &mut Passage<'_>) -> Option<Outcome> {
        for rule in self.table(table).rules(chain) {
            let Some(target) = &rule.target else { continue };
            if !rule.matches.iter().all(|one| matches(one, passage)) {
                continue;
            }
            if *target == Target::Return {
                return None;
            }
            let before = passage.steps.len();
            passage.add_step(table, chain, rule);
            match target {
                Target::Jump(next) => {
                    let outcome = self.walk(table, next, passage);
                    if outcome.is_some() {
                        return outcome;
                    }
                    if passage.steps.len() == before + 1 {
                        passage.steps.pop();
                    }
                }
                Target::Dnat(address, port) => {
                    passage.redirect(*address, *port);
                    return Some(Outcome::Passed);
                }
                Target::Masquerade { .. } => {
                    passage.packet.source = passage.node;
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
}

fn matches(one: &Match, passage: &mut Passage<'_>) -> bool {
    let packet = passage.packet;
    match one {
        Match::Source { range, is_negated } => range.contains(&packet.source) != *is_negated,
        Match::Destination(range) => range.contains(&packet.destination),
        Match::Protocol(protocol, port) => {
            *protocol == packet.protocol && port.is_none_or(|port| port == packet.port)
        }
        Match::AnyPort(protocol, ports) => *protocol == packet.protocol && ports.contains(&packet.port),
        Match::OnlyProtocol(protocol) => *protocol == packet.protocol,
        Match::Set { entries, .. } => entries.iter().any(|entry| entry.matches(&packet)),
        Match::Comment(_) => true,
        Match::LocalDestination => passage.is_local(packet.destination),
        Match::LocalSource => passage.is_local(packet.source),
        Match::ExternalSource { pods } => !pods.contains(&packet.source) && !passage.is_local(packet.source),
        Match::Marked(wanted) => passage.is_marked == *wanted,
        Match::State(state) => *state == "NEW",
        Match::Random { of } => passage.selects_one_of(*of),
        Match::Recent { list, seconds } => passage.is_recent(list, *seconds),
        Match::RecordRecent { list } => {
            passage.record_source(list);
            true
        }
    }
}
