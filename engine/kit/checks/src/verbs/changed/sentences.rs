//! States the write that a `changed` check asks for, and the writes that it has seen.

use labkit_run::pattern::compare;
use labkit_run::state::store::Through;
use labkit_run::words::{Words, sentences};
use labkit_text::{Text, text};
use serde_json::{Value, json};

use super::{ChangedCheck, How, Seen, Sighting};
use crate::verbs::selection::covers;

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

    pub(super) fn describe(&self, seen: &Seen, words: Words<'_>) -> Text {
        match (&seen.last, &seen.near) {
            // The number of forbidden writes can be the answer to a question.
            (Some(last), _) if seen.count == 1 || self.is == Some(0) => self.statement(last, words),
            (Some(last), _) => {
                let deed = self.statement(last, words);
                text!("this has happened {count} times; last, {last}", count = seen.count, last = deed)
            }
            (None, Some(near)) => self.near_miss(near, words),
            (None, None) => {
                let instead = self.other_content(seen, words).or_else(|| self.other_field(seen, words));
                sentences([self.absence(words)].into_iter().chain(instead))
            }
        }
    }

    /// Says why a write with the right content does not count.
    fn near_miss(&self, near: &Sighting, words: Words<'_>) -> Text {
        let deed = self.statement(near, words);
        match (self.through, near.through) {
            (Some(Through::Api | Through::Etcd), Through::Component) => {
                return text!("{deed}, but by a component, and not by you");
            }
            (Some(Through::Component), Through::Api | Through::Etcd) => {
                return text!("{deed}, but by you, and not by a component");
            }
            (Some(Through::Api), Through::Etcd) => return text!("{deed}, but not through the API server"),
            (Some(Through::Etcd), Through::Api) => return text!("{deed}, but not directly in etcd"),
            _ => {}
        }
        match (&self.during, &self.client, &near.client) {
            (Some(during), ..) if self.accepts_client(near.client.as_deref()) => {
                text!("{deed}, but not {situation}", situation = during.clause())
            }
            (_, Some(client), _) => text!("{deed}, but not with {client}", client = words.written(client)),
            (.., Some(client)) => {
                text!("{deed}, but with {client}, which does not count", client = words.found(client))
            }
            _ => deed,
        }
    }

    fn other_field(&self, seen: &Seen, words: Words<'_>) -> Option<Text> {
        let (sighting, path) = seen.elsewhere.as_ref()?;
        Some(text!("your last write changed {field}", field = words.field(&self.name(sighting, words), path)))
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

    fn statement(&self, sighting: &Sighting, words: Words<'_>) -> Text {
        let name = self.name(sighting, words);
        match sighting.how {
            How::Created => text!("{name} was created"),
            How::Updated => text!("{name} was changed"),
            How::Deleted => text!("{name} was deleted"),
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
