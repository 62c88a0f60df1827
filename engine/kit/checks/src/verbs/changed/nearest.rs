//! The finding of a `changed` check. If too few writes count, it shows the one that has come closest, and how that differs.

use std::cmp::Reverse;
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

/// How well a write that does not count explains a failure. A greater one is better, and earlier fields weigh more.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Nearness {
    is_from_student: bool,
    mismatch_count: Reverse<usize>,
}

impl ObservedWrite {
    /// Returns `None` for a write that explains nothing: that of a component, unless it has the right content.
    pub(super) fn nearness(&self) -> Option<Nearness> {
        let is_from_student = self.through != Through::Component;
        let is_circumstance = |mismatch: &Mismatch| {
            matches!(mismatch, Mismatch::Through | Mismatch::Client | Mismatch::Situation)
        };
        if !is_from_student && !self.mismatches.iter().all(is_circumstance) {
            return None;
        }
        Some(Nearness { is_from_student, mismatch_count: Reverse(self.mismatches.len()) })
    }

    fn object(&self) -> &Value {
        if self.after.is_null() { &self.before } else { &self.after }
    }
}

impl ChangedCheck {
    pub(super) fn finding(&self, tally: &Tally) -> Finding {
        let mut facts = vec![self.count_fact(tally.count)];
        let required = self.required_count();
        if tally.count >= required {
            let last_write = tally.last.as_ref().map(|write| self.last_write(write));
            return Finding::about(self.subject(), facts).and(last_write.unwrap_or_default());
        }
        // If the only required write is missing, the other facts say more than the count.
        let lacks_only_write = required == 1;
        let nearest_write = match &tally.nearest {
            Some(write) if lacks_only_write => return self.nearest_write(write),
            Some(write) => self.nearest_write(write),
            None => {
                let requirements = self.requirements();
                if lacks_only_write && !requirements.is_empty() {
                    facts.clear();
                }
                facts.extend(requirements);
                Finding::default()
            }
        };
        Finding::about(self.subject(), facts).and(nearest_write)
    }

    /// The fewest writes with which the check passes.
    fn required_count(&self) -> u64 {
        match self.is.or(self.at_least) {
            Some(required) => required,
            None if self.at_most.is_some() => 0,
            None => 1,
        }
    }

    fn count_fact(&self, count: u64) -> Fact {
        let label = match self.how {
            Some(How::Created) => text!("creations that count"),
            Some(How::Deleted) => text!("deletions that count"),
            Some(How::Updated) | None => text!("changes that count"),
        };
        // The number of forbidden writes can be the answer to a question, so it is given as "at least 1".
        let is_secret = count > 0 && self.is == Some(0);
        let found = if is_secret { bounds::wanted(None, Some(1), None) } else { Datum::Raw(count.into()) };
        Fact::new(label, found).wanting(bounds::wanted(self.is, self.at_least, self.at_most))
    }

    fn last_write(&self, write: &ObservedWrite) -> Finding {
        let name = text!("last write: {write}", write = self.describe(write));
        Finding::about(name, vec![Fact::new(text!("sent"), describe_route(write.through))])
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

    /// States how a write differs from one condition of the check.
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
        .map(|difference| difference.path.to_string())
        .filter(is_authors)
        .map(|path| format!(".{path}"))
        .collect()
}
