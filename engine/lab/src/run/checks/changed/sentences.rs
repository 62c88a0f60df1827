//! States the write that a `changed` check asks for, and the writes that it has seen.

use std::time::Duration;

use labkit_api::duration::format_duration;
use serde_json::{Value, json};

use super::{ChangedCheck, How, Seen, Sighting};
use crate::run::checks::pattern::compare;
use crate::run::checks::selection::covers;
use crate::run::checks::words::{Words, sentences};
use crate::run::state::Run;
use crate::run::state::store::Through;
use crate::text::{Text, text};

impl ChangedCheck {
    /// labkit has words for one write of the student.
    pub(super) fn title(&self, words: Words<'_>) -> Option<Text> {
        let is_counted = self.is.or(self.at_least).or(self.at_most).is_some();
        if is_counted
            || self.from.is_some()
            || self.except_client.is_some()
            || self.through == Some(Through::Component)
        {
            return None;
        }
        let name = self.subject(words);
        let deed = match (&self.to, self.how, &self.field) {
            (Some(to), ..) => setting(&name, to, words)?,
            (None, Some(How::Created), _) => text!("You created {name}"),
            (None, Some(How::Deleted), _) => text!("You deleted {name}"),
            (None, _, Some(field)) => text!("You changed {name}", name = words.field(&name, field)),
            (None, _, None) => text!("You changed {name}"),
        };
        let deed = match (&self.client, self.through) {
            (Some(client), _) => text!("{deed} with {client}", client = words.written(client)),
            (None, Some(Through::Etcd)) if self.of.is_some() => text!("{deed} directly in etcd"),
            _ => deed,
        };
        Some(self.during.iter().fold(deed, |deed, during| during.limit(deed)))
    }

    pub(super) fn describe(&self, run: &Run, seen: &Seen, words: Words<'_>) -> Text {
        let sentence = |sighting: &Sighting| self.sentence(sighting, run.task_start().at, words);
        match (&seen.last, &seen.near, &self.during) {
            (Some(last), ..) if seen.count == 1 => sentence(last),
            (Some(last), ..) => {
                text!(
                    "this has happened {count} times; last, {last}",
                    count = seen.count,
                    last = sentence(last)
                )
            }
            (None, Some(near), Some(during)) if self.through.is_none_or(|own| own == near.through) => {
                sentences([sentence(near), during.limit(text!("however, that was not"))])
            }
            (None, Some(near), _) => sentence(near),
            (None, None, _) => {
                sentences([self.absence(words)].into_iter().chain(self.other_content(seen, words)))
            }
        }
    }

    /// States what the student has written instead.
    fn other_content(&self, seen: &Seen, words: Words<'_>) -> Option<Text> {
        let other = seen.other.as_ref()?;
        let (mut differences, _) = compare(self.to.as_ref()?, &other.object);
        // The components write the status later.
        differences.retain(|difference| !covers("status", &difference.path));
        let found = words.differences(&self.name(other, words), &other.object, &differences);
        (!differences.is_empty()).then(|| text!("in your last write, {found}"))
    }

    fn name(&self, sighting: &Sighting, words: Words<'_>) -> Text {
        match self.of {
            Some(_) => words.object(&sighting.object),
            None => text!("the key {key}", key = words.found(&sighting.key)),
        }
    }

    fn subject(&self, words: Words<'_>) -> Text {
        match (&self.of, &self.key, &self.prefix) {
            (Some(of), ..) => words.selection(&of.reference(), true),
            (_, Some(key), _) => text!("the key {key}", key = words.written(key)),
            (.., prefix) => {
                text!("a key below {prefix}", prefix = words.written(prefix.as_deref().unwrap_or_default()))
            }
        }
    }

    fn absence(&self, words: Words<'_>) -> Text {
        let name = self.subject(words);
        let is_special = self.from.is_some() || self.to.is_some();
        match (self.how, &self.field) {
            (Some(How::Created), _) if is_special => text!("nobody has created {name} as the task describes"),
            (Some(How::Created), _) => text!("nobody has created {name} since the task began"),
            (Some(How::Deleted), _) if is_special => text!("nobody has deleted {name} as the task describes"),
            (Some(How::Deleted), _) => text!("nobody has deleted {name} since the task began"),
            _ if self.through == Some(Through::Component) => {
                text!("no component has made this change to {name} since the task began")
            }
            _ if is_special => text!("nobody has changed {name} as the task describes"),
            (_, Some(field)) => {
                text!("nobody has changed {name} since the task began", name = words.field(&name, field))
            }
            (_, None) => text!("nobody has changed {name} since the task began"),
        }
    }

    fn sentence(&self, sighting: &Sighting, task_start: Duration, words: Words<'_>) -> Text {
        let name = self.name(sighting, words);
        let time = format_duration(Duration::from_secs(sighting.at.saturating_sub(task_start).as_secs()));
        let way = match sighting.through {
            Through::Api => match &sighting.client {
                Some(client) if self.client.is_some() || self.except_client.is_some() => {
                    text!("with {client}", client = words.found(client))
                }
                _ => text!("through the API server"),
            },
            Through::Etcd => text!("directly in etcd"),
            Through::Component => text!("by Kubernetes itself"),
        };
        match sighting.how {
            How::Created => text!("{name} was created {way}, {time} into the task"),
            How::Updated => text!("{name} was changed {way}, {time} into the task"),
            How::Deleted => text!("{name} was deleted {way}, {time} into the task"),
        }
    }
}

/// States a write of a key's value or of a number of replicas.
fn setting(name: &Text, to: &Value, words: Words<'_>) -> Option<Text> {
    if let Some(value) = to["value"].as_str() {
        return Some(text!("You set {name} to {value}", value = words.written(value)));
    }
    let replicas = to["spec"]["replicas"].as_u64()?;
    (*to == json!({"spec": {"replicas": replicas}})).then(|| text!("You scaled {name} to {replicas}"))
}
