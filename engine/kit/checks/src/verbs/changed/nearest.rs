//! The write that is nearest to what a `changed` check asks for, and how it differs.

use std::sync::Arc;

use labkit_notation::objects::ObjectRef;
use labkit_run::cluster::Through;
use labkit_run::findings::{Datum, Fact, Finding, bounds, facts_of_differences, listed};
use labkit_run::pattern::compare;
use labkit_text::{Text, text};
use serde_json::Value;

use super::{ChangedCheck, How, Tally};
use crate::verbs::selection::{covers, differences};

/// A write to something that the check selects.
#[derive(Debug, Clone)]
pub(super) struct ObservedWrite {
    pub key: String,
    pub before: Arc<Value>,
    pub after: Arc<Value>,
    pub how: How,
    pub through: Through,
    pub client: Option<Arc<str>>,
    /// The write counts if there are none.
    pub mismatches: Vec<Mismatch>,
}

/// A field of the check that a write does not meet.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Mismatch {
    How,
    Field,
    From,
    To,
    Through,
    Client,
    Situation,
}

impl ObservedWrite {
    /// Orders writes by how well they explain a failure. The student's own come first. One of a component matters only if
    /// it has the right content.
    pub(super) fn nearness(&self) -> Option<(bool, std::cmp::Reverse<usize>)> {
        let is_students = self.through != Through::Component;
        let has_content = self
            .mismatches
            .iter()
            .all(|mismatch| matches!(mismatch, Mismatch::Through | Mismatch::Client | Mismatch::Situation));
        (is_students || has_content).then_some((is_students, std::cmp::Reverse(self.mismatches.len())))
    }

    fn object(&self) -> &Value {
        if self.after.is_null() { &self.before } else { &self.after }
    }
}

impl ChangedCheck {
    pub(super) fn finding(&self, tally: &Tally) -> Finding {
        let label = match self.how {
            Some(How::Created) => text!("creations that count"),
            Some(How::Deleted) => text!("deletions that count"),
            Some(How::Updated) | None => text!("changes that count"),
        };
        // The number of forbidden writes can be the answer to a question.
        let count = match tally.count {
            1.. if self.is == Some(0) => bounds::wanted(None, Some(1), None),
            count => Datum::Raw(count.into()),
        };
        let mut facts =
            vec![Fact::new(label, count).wanting(bounds::wanted(self.is, self.at_least, self.at_most))];
        let required = match self.is.or(self.at_least) {
            Some(required) => required,
            None if self.at_most.is_some() => 0,
            None => 1,
        };
        let is_too_few = tally.count < required;
        // If the only required write is missing, the other facts say more than the count.
        let lacks_one = is_too_few && required == 1;
        let write = match (&tally.nearest, &tally.last) {
            (Some(nearest), _) if lacks_one => return self.nearest_write(nearest),
            (Some(nearest), _) if is_too_few => Some(self.nearest_write(nearest)),
            (None, _) if is_too_few => {
                let requirements = self.requirements();
                if lacks_one && !requirements.is_empty() {
                    facts.clear();
                }
                facts.extend(requirements);
                None
            }
            (_, last) => last.as_ref().map(|last| {
                let name = text!("last write: {write}", write = self.describe(last));
                Finding::about(name, vec![Fact::new(text!("sent"), describe_route(last.through))])
            }),
        };
        Finding::about(self.subject(), facts).and(write.unwrap_or_default())
    }

    fn subject(&self) -> Text {
        match (&self.of, &self.key, &self.prefix) {
            (Some(of), ..) => Text::plain(of.reference().to_string()),
            (_, Some(key), _) => text!("key {key}"),
            (.., prefix) => text!("keys {prefix}*", prefix = prefix.as_deref().unwrap_or("")),
        }
    }

    /// What a write needs, for a student who has made none.
    fn requirements(&self) -> Vec<Fact> {
        let content = self.to.iter().map(|to| (text!("a write of"), Datum::from(to.clone())));
        let fields = self.fields().map(|field| (text!("a change of"), Datum::plain(format!(".{field}"))));
        content
            .chain(fields)
            .map(|(label, wanted)| Fact::new(label, Datum::Nothing).wanting(wanted))
            .collect()
    }

    fn nearest_write(&self, write: &ObservedWrite) -> Finding {
        let facts = write.mismatches.iter().flat_map(|mismatch| self.facts_of(write, *mismatch)).collect();
        Finding::about(text!("nearest write: {write}", write = self.describe(write)), facts)
    }

    fn describe(&self, write: &ObservedWrite) -> Text {
        let name = match self.of {
            Some(_) => Text::plain(ObjectRef::of(write.object()).to_string()),
            None => text!("key {key}", key = write.key),
        };
        match write.how {
            How::Created => text!("{name} was created"),
            How::Updated => text!("{name} was changed"),
            How::Deleted => text!("{name} was deleted"),
        }
    }

    fn facts_of(&self, write: &ObservedWrite, mismatch: Mismatch) -> Vec<Fact> {
        let of_pattern = |pattern: &Option<Value>, object: &Value| {
            // An object that did not exist has none of the fields.
            let fields = if object.is_null() { &Value::Object(Default::default()) } else { object };
            let differences: Vec<_> =
                pattern.iter().flat_map(|pattern| compare(pattern, fields).differences).collect();
            facts_of_differences(write.object(), &differences)
        };
        let fact = match mismatch {
            Mismatch::To if write.after.is_null() => {
                Fact::new("", text!("deleted", context = "object")).wanting(self.to.clone())
            }
            Mismatch::To => return of_pattern(&self.to, &write.after),
            Mismatch::From => {
                let before = |fact: Fact| Fact { label: text!("{label} before", label = fact.label), ..fact };
                return of_pattern(&self.from, &write.before).into_iter().map(before).collect();
            }
            Mismatch::How => Fact::new(text!("kind of write"), describe_kind(write.how))
                .wanting(self.how.map(describe_kind)),
            Mismatch::Field => Fact::new(text!("changed fields"), listed(changed_paths(write)))
                .wanting(listed(self.fields().map(|field| format!(".{field}")))),
            Mismatch::Through => Fact::new(text!("sent"), describe_route(write.through))
                .wanting(self.through.map(describe_route)),
            Mismatch::Client => {
                let other = self.except_client.as_ref().map(|shown| text!("anything but {shown}"));
                let wanted = self.client.as_ref().map(Text::plain).or(other);
                Fact::new(text!("client"), write.client.as_ref().map(Datum::plain)).wanting(wanted)
            }
            Mismatch::Situation => Fact::new(text!("moment"), text!("at another time"))
                .wanting(self.during.as_ref().map(|during| during.clause())),
        };
        vec![fact]
    }
}

fn describe_kind(how: How) -> Text {
    match how {
        How::Created => text!("creation"),
        How::Updated => text!("update", context = "kind of write"),
        How::Deleted => text!("deletion"),
    }
}

fn describe_route(through: Through) -> Text {
    match through {
        Through::Api => text!("by you, through the API server"),
        Through::Etcd => text!("by you, directly to etcd"),
        Through::Component => text!("by a component"),
    }
}

/// The fields that the author of a write has changed. The API server changes some of the metadata itself.
fn changed_paths(write: &ObservedWrite) -> Vec<String> {
    let is_authors = |path: &String| !covers("metadata", path) || covers("metadata.labels", path);
    differences(&write.before, &write.after)
        .into_values()
        .filter(is_authors)
        .map(|path| format!(".{path}"))
        .collect()
}
