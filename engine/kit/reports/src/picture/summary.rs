//! Selects and groups the most relevant messages of a run.

use labkit_cluster::TimelineEntry;

use super::FrameKind;
use super::collapse::collapse;
use super::excerpt::Excerpt;
use super::tier::{Tier, tiers};
use crate::message_fields::MessageFields;

/// Maximum number of messages that are grouped, for each group that fits.
const MESSAGES_PER_GROUP_MAX: usize = 20;

/// A message, or a group of repeated messages.
#[derive(Debug, Clone)]
pub struct MessageGroup<'a> {
    /// The earliest message.
    pub first: &'a TimelineEntry,
    /// Ids of all messages.
    pub ids: Vec<u64>,
    /// Text of the messages. Parts that differ are replaced by `…`.
    pub text: String,
    /// Short text for an arrow.
    pub label: String,
    pub kind: FrameKind,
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

/// Adds complete tiers up to `tier_max`, most relevant first, as long as the result has at most `groups_max` groups.
pub(super) fn summarize<'a>(
    excerpt: &Excerpt,
    messages: &[&'a TimelineEntry],
    is_selected: impl Fn(&TimelineEntry) -> bool,
    groups_max: usize,
    tier_max: Tier,
) -> Vec<MessageGroup<'a>> {
    let steps = excerpt.events.iter().filter(|(_, frame)| frame.kind != FrameKind::Change);
    let step_times: Vec<u64> = steps.map(|(_, frame)| frame.at_ms).collect();
    let tiers = tiers(messages, excerpt.start, excerpt.has_api);
    let messages_max = groups_max * MESSAGES_PER_GROUP_MAX;
    let mut groups: Vec<MessageGroup<'a>> = Vec::new();
    for tier in Tier::ALL.into_iter().take_while(|tier| *tier <= tier_max) {
        let shown =
            messages.iter().copied().filter(|message| tiers[&message.id] <= tier && is_selected(message));
        let shown: Vec<&TimelineEntry> = shown.take(messages_max).collect();
        let mut with_tier = collapse(&shown, &step_times);
        if with_tier.len() > groups_max || shown.len() == messages_max {
            if groups.is_empty() || (tier == Tier::Reaction && groups.len() < groups_max / 3) {
                // The beginning of a tier is better than an almost empty diagram.
                with_tier.retain(|group| tiers[&group.first.id] == tier);
                groups.extend(with_tier.into_iter().take(groups_max - groups.len()));
                groups.sort_by_key(|group| group.first.id);
            }
            return groups;
        }
        groups = with_tier;
    }
    groups
}

/// Kind of a message, derived from its fields.
pub(super) fn kind_of(message: &TimelineEntry) -> FrameKind {
    const WATCH_EVENTS: [&str; 5] = ["ADDED", "MODIFIED", "DELETED", "BOOKMARK", "WatchResponse"];
    if message.from == message.to {
        return FrameKind::Event;
    }
    if message.fields.has_error() {
        return FrameKind::Failure;
    }
    match message.fields.status_code() {
        Some(400..) => FrameKind::Failure,
        Some(_) => FrameKind::Reply,
        None if WATCH_EVENTS.contains(&message.kind.as_str()) => FrameKind::Notice,
        None if message.kind.ends_with("Response") => FrameKind::Reply,
        None => FrameKind::Request,
    }
}

/// Creates a message for tests. `text` is its kind, followed by the key of a `Txn` or the target of a request.
#[cfg(test)]
pub(super) fn message(id: u64, from: &str, to: &str, text: &str) -> TimelineEntry {
    let (kind, subject) = text.split_once(' ').unwrap_or((text, ""));
    let field = if kind == "Txn" { "key" } else { "target" };
    TimelineEntry {
        id,
        at_ms: id * 10,
        from: from.to_owned(),
        to: to.to_owned(),
        kind: kind.to_owned(),
        text: text.to_owned(),
        cause: None,
        fields: if subject.starts_with('/') {
            serde_json::json!({field: subject})
        } else {
            serde_json::json!({})
        },
        noise: false,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_long_summary_leaves_out_whole_tiers() {
        let messages = [
            message(1, "etcdctl", "etcd1", "Put a"),
            message(2, "etcd1", "etcd2", "AppendEntries"),
            message(3, "etcd2", "etcd1", "Vote"),
            message(4, "etcd2", "etcd2", "BecomeLeader"),
        ];
        let excerpt = Excerpt { messages: messages.to_vec(), ..Excerpt::default() };
        let labels =
            |most| excerpt.summary(most).groups.into_iter().map(|group| group.label).collect::<Vec<_>>();
        assert_eq!(labels(4).len(), 4);
        assert_eq!(labels(3), ["Put a", "Vote", "BecomeLeader"]);
        assert_eq!(labels(1), ["Put a"]);
    }
}
