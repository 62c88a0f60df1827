//! Turns an excerpt into a picture: selects its messages, and attaches each change to the frame that caused it.

use std::collections::BTreeSet;

use labkit_cluster::TimelineEntry;
use labkit_notation::document::list_of;
use labkit_sim::RecordId;
use labkit_text::{Text, text};

use super::excerpt::{Excerpt, Position, Stage};
use super::label::cut;
use super::selection::{Selection, is_named};
use super::summary::{MessageGroup, Summary, summarize};
use super::tier::Tier;
use super::{Frame, FrameKind, Picture, apply, collapse};
use crate::message_fields::MessageFields;

/// A change belongs to the frame before it if it follows within this time.
const SAME_MOMENT_MS: u64 = 50;

impl Excerpt {
    /// Returns the selected part of the run, with at most `messages_max` frames for messages and as many other frames.
    pub fn picture(&self, selection: &Selection, messages_max: usize) -> Result<Picture, Text> {
        self.validate(selection)?;
        let matched = selection.check.as_ref().and_then(|check| self.matched.get(check));
        let (start, end) = self.range(selection, matched);
        let in_range =
            self.messages.iter().filter(|message| (start..end).contains(&(message.id, Stage::Message)));
        let in_range: Vec<&TimelineEntry> = in_range.collect();
        let is_selected = |message: &TimelineEntry| {
            selection.includes(&message.from)
                && selection.includes(&message.to)
                && matched.is_none_or(|ids| ids.contains(&message.id))
        };
        let groups = match matched {
            Some(_) => in_range
                .iter()
                .copied()
                .filter(|message| is_selected(message))
                .map(collapse::single)
                .collect(),
            None => summarize(self, &in_range, is_selected, messages_max, Tier::LAST_PICTURED),
        };
        let shown = groups.iter().map(|group| group.ids.len()).sum();
        let mut picture = Picture { shown, messages: in_range.len() + self.omitted, ..Picture::default() };
        let mut frames: Vec<(Position, Frame)> = groups.iter().map(message_frame).collect();
        for (position, frame) in self.events.iter().take_while(|(position, _)| *position < end) {
            if *position < start {
                apply(&mut picture.scene, frame.set.clone());
            } else {
                frames.push((*position, frame.clone()));
            }
        }
        frames.sort_by_key(|(position, _)| *position);
        picture.frames = merge_changes(frames.into_iter().map(|(_, frame)| frame).collect(), messages_max);
        Ok(picture)
    }

    /// Returns at most `groups_max` groups of messages, of any tier.
    pub fn summary(&self, groups_max: usize) -> Summary<'_> {
        let (_, (end, _)) = self.range(&Selection::default(), None);
        let messages: Vec<&TimelineEntry> =
            self.messages.iter().filter(|message| message.id <= end).collect();
        let groups = summarize(self, &messages, |_| true, groups_max, Tier::Background);
        let shown = groups.iter().map(|group| group.ids.len()).sum();
        Summary { groups, shown, messages: messages.len() + self.omitted }
    }

    /// Fails if the selection names a task, a check or a component that the run does not have.
    fn validate(&self, selection: &Selection) -> Result<(), Text> {
        let tasks: Vec<&str> = self.tasks.iter().map(|task| task.id.as_str()).collect();
        let checks: Vec<&str> = self.matched.keys().map(String::as_str).collect();
        selection.validate(&tasks, &checks)?;
        let endpoints =
            || self.messages.iter().flat_map(|message| [message.from.as_str(), message.to.as_str()]);
        for name in &selection.components {
            if !endpoints().any(|end| is_named(end, name)) {
                let known = list_of(endpoints().collect::<BTreeSet<_>>());
                return Err(text!("the run has no messages of `{name}`; available: {known}"));
            }
        }
        Ok(())
    }

    /// Returns the start and the end of the selected task, or of the time of the matched messages.
    fn range(&self, selection: &Selection, matched: Option<&Vec<RecordId>>) -> (Position, Position) {
        let selected = self.tasks.iter().position(|task| Some(&task.id) == selection.task.as_ref());
        let next = match selected {
            Some(index) => Some(index + 1),
            None if matched.is_none() => self.hidden_task,
            None => None,
        };
        let next_task = next.and_then(|index| self.tasks.get(index));
        let start = (selected.map_or(self.start, |index| self.tasks[index].after_setup), Stage::Step);
        let end = (next_task.map_or(RecordId::MAX, |task| task.before_setup), Stage::Step);
        let Some((&first, &last)) = matched.and_then(|ids| ids.first().zip(ids.last())) else {
            return (start, end);
        };
        let last = self.last_at_same_time(last).unwrap_or(last);
        (start.max((first, Stage::Message)), end.min((last, Stage::Step)))
    }

    /// Returns the last message that was sent in the same millisecond as another one.
    fn last_at_same_time(&self, id: RecordId) -> Option<RecordId> {
        let at_ms = self.messages.iter().find(|message| message.id == id)?.at_ms;
        let last = self.messages.iter().rfind(|message| message.at_ms == at_ms)?;
        Some(last.id)
    }
}

fn message_frame(group: &MessageGroup<'_>) -> (Position, Frame) {
    let message = group.first;
    let frame = Frame {
        at_ms: message.at_ms,
        kind: group.kind,
        from: cut(&message.from),
        to: cut(&message.to),
        agent: agent_of(message).map_or_else(String::new, cut),
        text: group.label.clone(),
        repeats: group.ids.len() - 1,
        ..Frame::default()
    };
    ((message.id, Stage::Message), frame)
}

/// Returns the program within a controller manager or a node that takes part in a message.
fn agent_of(message: &TimelineEntry) -> Option<&str> {
    let has_agents = |name: &str| name.starts_with("controllerManager/") || name.starts_with("node/");
    if !has_agents(&message.from) && !has_agents(&message.to) {
        return None;
    }
    message.fields.user_agent().filter(|agent| !agent.starts_with("controllerManager"))
}

/// Merges changes into the frames before them, until at most `others_max` frames without a message remain.
fn merge_changes(mut frames: Vec<Frame>, others_max: usize) -> Vec<Frame> {
    // Half of the frames may show faults and commands. Of the later ones, only the changes are kept.
    let steps = frames.iter_mut().filter(|frame| !frame.kind.is_message() && frame.kind != FrameKind::Change);
    for frame in steps.skip(others_max / 2) {
        *frame = Frame { at_ms: frame.at_ms, set: std::mem::take(&mut frame.set), ..Frame::default() };
    }
    // The time within which changes are merged doubles until few enough frames are left.
    let mut within_ms = SAME_MOMENT_MS;
    loop {
        frames.dedup_by(|next, frame| {
            let is_merged =
                next.kind == FrameKind::Change && next.at_ms.saturating_sub(frame.at_ms) <= within_ms;
            if is_merged {
                frame.set.append(&mut next.set);
            }
            is_merged
        });
        if frames.iter().filter(|frame| !frame.kind.is_message()).count() <= others_max.max(2) {
            return frames;
        }
        within_ms = within_ms.saturating_mul(2);
    }
}
