//! Summarizes the messages of a run for diagrams and timelines.
//!
//! - `tier`: ranks messages by relevance.
//! - `collapse`: groups repeated messages.
//! - `label`: creates short labels.

mod collapse;
mod label;
mod tier;

use crate::page::{Message, RunPage};

/// A message, or a group of repeated messages.
#[derive(Debug, Clone)]
pub struct MessageGroup<'a> {
    /// The earliest message.
    pub first: &'a Message,
    /// Ids of all messages.
    pub ids: Vec<u64>,
    /// Text of the messages. Parts that differ are replaced by `…`.
    pub text: String,
    /// Short text for an arrow.
    pub label: String,
    pub message_type: MessageType,
}

/// Type of a message. It determines the shape of the arrow.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum MessageType {
    Request,
    Reply,
    /// An error response, or a lost message.
    Failure,
    /// A watch event. The sender expects no response.
    Notice,
    /// An event inside a component.
    Event,
}

/// The selected messages of a run.
#[derive(Debug)]
pub struct Summary<'a> {
    /// Groups in order of time.
    pub groups: Vec<MessageGroup<'a>>,
    /// Number of messages in the groups.
    pub shown: usize,
    /// Number of messages in the run, without heartbeats.
    pub messages: usize,
}

/// Limits for a summary.
#[derive(Debug, Clone, Copy)]
pub struct SummaryLimits {
    pub groups_max: usize,
    /// Less relevant tiers are left out even if they would fit.
    pub tier_max: u8,
}

/// Summarizes a run. Adds complete tiers, most relevant first, as long as the result fits.
pub fn summarize(run: &RunPage, limits: SummaryLimits) -> Summary<'_> {
    let of_interest: Vec<&Message> = run.messages.iter().filter(|message| !message.noise).collect();
    let change_times = change_times(run);
    let tiers = tier::tiers(run, &change_times);
    let with = |tier: u8| {
        let shown: Vec<&Message> = of_interest
            .iter()
            .copied()
            .filter(|message| tiers.get(&message.id).is_some_and(|of| *of <= tier))
            .collect();
        collapse::collapse(&shown, &change_times)
    };
    let mut groups = with(0);
    for tier in 1..=limits.tier_max {
        let more = with(tier);
        if more.len() > limits.groups_max {
            break;
        }
        groups = more;
    }
    groups.truncate(limits.groups_max);
    let shown = groups.iter().map(|group| group.ids.len()).sum();
    Summary { groups, shown, messages: of_interest.len() + run.left_out }
}

/// Times at which the cluster was changed by a fault, its removal or a step.
fn change_times(run: &RunPage) -> Vec<u64> {
    let faults = run.faults.iter().flat_map(|fault| [Some(fault.at_ms), fault.healed_ms]).flatten();
    let mut change_times: Vec<u64> = faults.chain(run.actions.iter().map(|action| action.at_ms)).collect();
    change_times.sort_unstable();
    change_times
}

/// Type of a message, derived from its fields.
fn message_type(message: &Message) -> MessageType {
    if message.from == message.to {
        return MessageType::Event;
    }
    let lost = message.fields.get("error").is_some_and(|error| !error.is_null());
    match message.fields.get("code").and_then(serde_json::Value::as_u64) {
        _ if lost => MessageType::Failure,
        Some(code) if code >= 400 => MessageType::Failure,
        Some(_) => MessageType::Reply,
        None if message.kind.ends_with("Response") => MessageType::Reply,
        None if ["ADDED", "MODIFIED", "DELETED", "BOOKMARK"].contains(&message.kind.as_str()) => {
            MessageType::Notice
        }
        None => MessageType::Request,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::sample;

    #[test]
    fn a_long_summary_leaves_out_whole_tiers() {
        let run = sample::lab(crate::Language::En).run.unwrap();
        let labels = |groups_max| {
            let summary = summarize(&run, SummaryLimits { groups_max, tier_max: 3 });
            summary.groups.iter().map(|group| group.label.clone()).collect::<Vec<_>>()
        };
        assert_eq!(labels(40).len(), 7);
        assert_eq!(labels(6), ["Put seq", "Vote term=2; #1", "BecomeLeader term=2", "Put seq"]);
    }
}
