//! Passes a packet through the chains of a table.

use std::net::SocketAddrV4;

use ipnet::Ipv4Net;

use super::table::{Chain, Element, Rule, Statement, Table, Verdict};
use crate::passage::{Hook, Outcome, Passage};

/// The name of nftables in a [`RuleStep`](crate::RuleStep).
pub const TABLE: &str = "nft";

/// What follows a rule that applied.
enum Next {
    Rule,
    Verdict(Verdict),
    End(Outcome),
}

impl Table {
    /// Passes a packet through the base chains of a hook, until one of them stops it.
    pub fn walk(&self, hook: Hook, passage: &mut Passage<'_>) -> Outcome {
        let is_called = |chain: &&Chain| chain.base.is_some_and(|base| base.hook == hook);
        let mut called: Vec<&Chain> = self.chains.iter().filter(is_called).collect();
        called.sort_by_key(|chain| chain.base.map(|base| base.priority));
        let mut outcomes = called.into_iter().filter_map(|chain| self.walk_chain(&chain.name, passage));
        outcomes.find(|outcome| *outcome != Outcome::Passed).unwrap_or(Outcome::Passed)
    }

    /// Returns the outcome that a rule of the chain determined, or `None` if the caller continues.
    fn walk_chain(&self, chain: &str, passage: &mut Passage<'_>) -> Option<Outcome> {
        for rule in &self.chain(chain)?.rules {
            let Some((next, element)) = self.apply(rule, passage) else { continue };
            let before = passage.steps.len();
            // The rule alone does not show where a map sends the packet.
            let found = element.map(|element| format!(" # {element}")).unwrap_or_default();
            passage.add_step(TABLE, chain, format_args!("{rule}{found}"));
            match next {
                Next::Rule => {}
                Next::End(outcome) => return Some(outcome),
                Next::Verdict(Verdict::Drop) => return Some(Outcome::Dropped),
                Next::Verdict(Verdict::Goto(next)) => return self.walk_chain(&next, passage),
                Next::Verdict(Verdict::Jump(next)) => {
                    let outcome = self.walk_chain(next, passage);
                    if outcome.is_some() {
                        return outcome;
                    }
                    if passage.steps.len() == before + 1 {
                        passage.steps.pop();
                    }
                }
            }
        }
        None
    }

    /// Evaluates a rule. Returns `None` if it does not apply, and otherwise also the element of a map that it used.
    fn apply(&self, rule: &Rule, passage: &mut Passage<'_>) -> Option<(Next, Option<&Element>)> {
        let redirect = |passage: &mut Passage<'_>, to: &SocketAddrV4| {
            passage.redirect(*to.ip(), to.port());
            Next::End(Outcome::Passed)
        };
        let (mut next, mut used) = (Next::Rule, None);
        for statement in &rule.statements {
            match statement {
                Statement::VerdictMap(_, map) => {
                    let element = self.find(map, passage)?;
                    (next, used) = (Next::Verdict(element.verdict.clone()?), Some(element));
                }
                Statement::Update(set) => passage.record_source(set),
                Statement::Mark => passage.is_marked = true,
                Statement::ClearMark => passage.is_marked = false,
                Statement::Masquerade => {
                    (passage.packet.source, next) = (passage.node, Next::End(Outcome::Passed))
                }
                Statement::Dnat(to) => next = redirect(passage, to),
                Statement::RandomDnat(all) => {
                    let to = passage.select(all);
                    next = redirect(passage, to);
                }
                Statement::RandomGoto(all) => {
                    next = Next::Verdict(Verdict::Goto(passage.select(all).clone()));
                }
                Statement::Reject => next = Next::End(Outcome::Refused),
                Statement::Verdict(verdict) => next = Next::Verdict(verdict.clone()),
                condition if self.matches(condition, passage) => {}
                _ => return None,
            }
        }
        Some((next, used))
    }

    fn matches(&self, condition: &Statement, passage: &Passage<'_>) -> bool {
        let packet = &passage.packet;
        let contain = |ranges: &[Ipv4Net], address| ranges.iter().any(|range| range.contains(&address));
        match condition {
            Statement::HasNewDestination => passage.has_new_destination,
            Statement::IsMarked => passage.is_marked,
            Statement::IsFromNode => passage.is_local(packet.source),
            Statement::Source { ranges, is_negated } => contain(ranges, packet.source) != *is_negated,
            Statement::Destination(ranges) => contain(ranges, packet.destination),
            Statement::Protocol(protocol) => *protocol == packet.protocol,
            Statement::InSet(_, name) => match self.set(name).and_then(|set| set.timeout_seconds) {
                Some(seconds) => passage.is_recent(name, seconds),
                None => self.find(name, passage).is_some(),
            },
            other => *other == Statement::IsNew,
        }
    }

    fn find(&self, set: &str, passage: &Passage<'_>) -> Option<&Element> {
        self.set(set)?.elements.iter().find(|element| element.pattern.matches(&passage.packet))
    }
}
