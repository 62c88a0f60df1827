//! Groups repeated messages.
//!
//! Messages may repeat in rounds, such as put, append to etcd2, append to etcd3, put, append, append, and so on. Each
//! message of the first round then becomes a group that contains the same messages of the later rounds. All rounds must
//! start with the same message, but the order of the others may differ. A fault, a step or a long wait ends a group, so
//! that the groups stay in the order of the events.

use std::collections::BTreeMap;

use labkit_cluster::TimelineEntry;

use super::label::label;
use super::summary::{MessageGroup, kind_of};

/// The characters after which a text is split into parts.
const SEPARATORS: [char; 3] = [' ', '/', '='];

/// Maximum number of messages in a round.
const ROUND_MAX: usize = 16;

/// Maximum time between two rounds of the same group.
const WAIT_MS: u64 = 1_000;

/// Properties that repeated messages have in common. Numbers in the label are ignored.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
struct Key<'a> {
    from: &'a str,
    to: &'a str,
    kind: &'a str,
    shape: String,
    changes_before: usize,
}

/// Groups the repeated messages. `change_times` has the sorted times of faults and steps.
pub(super) fn collapse<'a>(messages: &[&'a TimelineEntry], change_times: &[u64]) -> Vec<MessageGroup<'a>> {
    let keys: Vec<Key<'a>> = messages.iter().map(|message| key(message, change_times)).collect();
    let mut groups = Vec::new();
    let mut at = 0;
    while at < messages.len() {
        let run = at..at + longest_repetition(&keys[at..], &messages[at..]);
        groups.extend(group_rounds(&messages[run.clone()], &keys[run.clone()]));
        at = run.end;
    }
    groups
}

fn key<'a>(message: &'a TimelineEntry, change_times: &[u64]) -> Key<'a> {
    Key {
        from: &message.from,
        to: &message.to,
        kind: &message.kind,
        shape: shape(&label(message)),
        changes_before: change_times.partition_point(|change| *change <= message.at_ms),
    }
}

/// Returns how many messages at the start belong to the round whose repetitions cover the most. That is 1 if no round
/// repeats.
fn longest_repetition(keys: &[Key<'_>], messages: &[&TimelineEntry]) -> usize {
    let mut longest = 1;
    for round_length in 1..=ROUND_MAX.min(keys.len() / 2) {
        let rounds = count_rounds(keys, messages, round_length);
        if rounds > 1 {
            longest = longest.max(round_length * rounds);
        }
    }
    longest
}

/// Returns how often the first `round_length` messages occur in a row.
fn count_rounds(keys: &[Key<'_>], messages: &[&TimelineEntry], round_length: usize) -> usize {
    let first_round = sorted(&keys[..round_length]);
    let mut count = 1;
    for round in keys.chunks_exact(round_length).skip(1) {
        let start = count * round_length;
        let follows_soon = messages[start].at_ms <= messages[start - 1].at_ms + WAIT_MS;
        if !follows_soon || round[0] != keys[0] || sorted(round) != first_round {
            break;
        }
        count += 1;
    }
    count
}

fn sorted<'a>(keys: &'a [Key<'a>]) -> Vec<&'a Key<'a>> {
    let mut sorted: Vec<&Key<'_>> = keys.iter().collect();
    sorted.sort();
    sorted
}

/// Groups the messages of several rounds, in the order of the first round.
fn group_rounds<'a>(messages: &[&'a TimelineEntry], keys: &[Key<'a>]) -> Vec<MessageGroup<'a>> {
    let mut groups: Vec<MessageGroup<'a>> = Vec::new();
    let mut index_of: BTreeMap<&Key<'a>, usize> = BTreeMap::new();
    for (message, key) in messages.iter().zip(keys) {
        if let Some(index) = index_of.get(key) {
            let group = &mut groups[*index];
            group.ids.push(message.id);
            group.text = common(&group.text, &message.text);
            group.label = common(&group.label, &label(message));
        } else {
            index_of.insert(key, groups.len());
            groups.push(single(message));
        }
    }
    groups
}

/// Returns a group of one message.
pub(super) fn single(message: &TimelineEntry) -> MessageGroup<'_> {
    MessageGroup {
        first: message,
        ids: vec![message.id],
        text: message.text.clone(),
        label: label(message),
        kind: kind_of(message),
    }
}

/// Splits a text after spaces, `/` and `=`.
fn parts(text: &str) -> impl Iterator<Item = &str> {
    text.split_inclusive(SEPARATORS)
}

/// Replaces all parts with digits: `put seq/17` and `put seq/18` have the same shape.
fn shape(text: &str) -> String {
    parts(text).map(|part| if part.contains(|c: char| c.is_ascii_digit()) { "#" } else { part }).collect()
}

/// Keeps the parts that are the same in both texts and replaces the others by `…`.
fn common(one: &str, other: &str) -> String {
    let mut common = String::new();
    for (part, other_part) in parts(one).zip(parts(other)) {
        if part == other_part {
            common.push_str(part);
        } else {
            common.push('…');
            let separator = part.chars().next_back().filter(|last| SEPARATORS.contains(last));
            common.extend(separator);
        }
    }
    common
}

impl MessageGroup<'_> {
    /// `×240`, or empty for a single message.
    pub fn count(&self) -> String {
        if self.ids.len() == 1 { String::new() } else { format!("×{}", self.ids.len()) }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::picture::summary::message;

    #[track_caller]
    fn check(messages: &[(&str, &str, &str)], change_times: &[u64], expected: &[&str]) {
        let messages: Vec<TimelineEntry> =
            (1..).zip(messages).map(|(id, (from, to, text))| message(id, from, to, text)).collect();
        let groups = collapse(&messages.iter().collect::<Vec<_>>(), change_times);
        let line =
            |group: &MessageGroup<'_>| format!("{} {}", group.label, group.count()).trim_end().to_owned();
        let labels: Vec<String> = groups.iter().map(line).collect();
        assert_eq!(labels, expected);
    }

    #[test]
    fn repeated_messages_are_grouped() {
        check(&[("a", "b", "put"), ("a", "b", "put"), ("a", "b", "put")], &[], &["put ×3"]);
    }

    #[test]
    fn repeated_rounds_are_grouped() {
        let round = [("w", "e1", "put seq/1"), ("e1", "e2", "append"), ("e1", "e3", "append")];
        let next = [("w", "e1", "put seq/2"), ("e1", "e3", "append"), ("e1", "e2", "append")];
        check(&[round, next].concat(), &[], &["put seq/… ×2", "append ×2", "append ×2"]);
    }

    #[test]
    fn rounds_must_start_with_the_same_message() {
        let (plan, bind) = (("s", "s", "plan"), ("s", "a", "bind"));
        check(&[plan, bind, plan, plan, bind, bind], &[], &["plan", "bind", "plan ×2", "bind ×2"]);
    }

    #[test]
    fn later_repetitions_form_a_new_group() {
        check(
            &[("a", "b", "put"), ("a", "b", "put"), ("b", "c", "vote"), ("a", "b", "put")],
            &[],
            &["put ×2", "vote", "put"],
        );
    }

    #[test]
    fn a_change_to_the_cluster_ends_a_group() {
        check(&[("a", "b", "put"), ("a", "b", "put"), ("a", "b", "put")], &[25], &["put ×2", "put"]);
    }
}
