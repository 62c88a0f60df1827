//! `changed`: counts the writes that etcd has committed since the start of the task.

mod nearest;

use std::sync::Arc;
use std::time::Duration;

use futures::future::BoxFuture;
use labkit_api::json::is_terminating;
use labkit_notation::objects::ObjectRef;
use labkit_reports::request_info::is_client;
use labkit_run::cluster::Through;
use labkit_run::findings::bounds::within;
use labkit_run::pattern::compare;
use labkit_run::state::store::Write;
use labkit_run::state::{FoldKey, Run};
use labkit_run::{CheckResult, Validator};
use labkit_text::text;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use super::during::During;
use super::selection::{Selection, covers, differences};
use crate::check_verb::{CheckVerb, Input, Sort};
use nearest::{Mismatch, ObservedWrite};

/// `changed: {of: {kind: ConfigMap, name: prices}, field: data.coffee, through: api}`. Reads, dry runs, refused
/// requests and requests that change nothing store no write, so they are not counted.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
#[schemars(extend("x-one-of-fields" = {"what": "check", "fields": ["of", "key", "prefix"]}))]
pub struct ChangedCheck {
    /// The objects. A write counts if the object matches before or after it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub of: Option<Selection>,
    /// A key in etcd. Unless it holds an object, its only field is `value`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub key: Option<String>,
    /// All keys in etcd that begin with this text.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub prefix: Option<String>,
    /// The kind of write. By default, all kinds count.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub how: Option<How>,
    /// A field that must get another value, such as data.coffee.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub field: Option<String>,
    /// The fields that the object has before the write.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(with = "std::collections::BTreeMap<String, Value>")]
    pub from: Option<Value>,
    /// The fields that the object has after the write.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(with = "std::collections::BTreeMap<String, Value>")]
    pub to: Option<Value>,
    /// The way in which the write reaches etcd.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub through: Option<Through>,
    /// The beginning of the User-Agent of the request to the API server, in any letter case, such as curl.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub client: Option<String>,
    /// A client whose writes do not count, such as kubectl.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub except_client: Option<String>,
    /// Counts only the writes in this situation.
    #[serde(default, rename = "while", skip_serializing_if = "Option::is_none")]
    pub during: Option<During>,
    /// The exact number. If none of `is`, `atLeast` and `atMost` is set, at least one write must match.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub is: Option<u64>,
    /// The minimum number.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub at_least: Option<u64>,
    /// The maximum number.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub at_most: Option<u64>,
}

/// A kind of write.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub enum How {
    Created,
    Updated,
    /// The write that begins the deletion of an object, and the one that ends it.
    Deleted,
}

/// The writes that a check has seen.
#[derive(Debug, Clone, Default)]
struct Tally {
    /// The number of writes that were read.
    writes_read: Option<usize>,
    count: u64,
    /// The time of the first write that was one too many.
    exceeded_at: Option<Duration>,
    /// The last write that counts.
    last: Option<ObservedWrite>,
    /// The write that does not count, but is nearest to one that does.
    nearest: Option<ObservedWrite>,
}

impl CheckVerb for ChangedCheck {
    /// A real cluster shows the changes of objects, but neither etcd's keys nor the clients that have written.
    fn is_portable(&self) -> bool {
        let names_client = self.client.is_some() || self.except_client.is_some();
        self.of.is_some() && !names_client && self.during.is_none() && self.through != Some(Through::Etcd)
    }

    fn selectors(&self) -> Vec<ObjectRef> {
        self.of.iter().map(Selection::selector).collect()
    }

    fn input(&self) -> Input {
        Input::Store
    }

    fn sort(&self) -> Sort {
        Sort::of_count(self.is, self.at_most)
    }

    fn needed(&self) -> Vec<ObjectRef> {
        let is_update = self.how == Some(How::Updated) || self.field.is_some();
        if is_update { self.selectors() } else { Vec::new() }
    }

    fn changes_only_with_steps(&self) -> bool {
        matches!(self.through, Some(Through::Api | Through::Etcd))
    }

    fn occurrence_key(&self) -> Option<FoldKey> {
        (self.is.is_none() && self.at_most.is_none()).then(|| FoldKey::of(self))
    }

    fn evaluate<'a>(&'a self, run: &'a Arc<Run>) -> BoxFuture<'a, CheckResult> {
        Box::pin(async move {
            let tally = self.update_tally(run);
            let has_no_bound = self.is.is_none() && self.at_least.is_none() && self.at_most.is_none();
            let at_least = if has_no_bound { Some(1) } else { self.at_least };
            let holds = within(tally.count, self.is, at_least, self.at_most);
            CheckResult::one(holds, self.finding(&tally))
        })
    }

    fn read_writes(&self, run: &Run) {
        self.update_tally(run);
    }

    fn is_prohibition(&self) -> bool {
        self.is == Some(0) || (self.at_most.is_some() && self.at_least.is_none())
    }

    fn broken_at(&self, run: &Run) -> Option<Duration> {
        self.update_tally(run).exceeded_at
    }

    fn validate(&self, at: &str, validator: &mut Validator<'_>) {
        if let Some(of) = &self.of {
            of.validate(&format!("{at}/of"), validator);
            if matches!(of.kind.as_str(), "Lease" | "Event")
                && self.through.is_none_or(|through| through == Through::Component)
            {
                validator.report(
                    at,
                    text!("only a student's changes of Leases and Events are counted; add `through: api`"),
                );
            }
        }
        for (field, pattern) in [("from", &self.from), ("to", &self.to)] {
            if let Some(pattern) = pattern {
                validator.pattern(&format!("{at}/{field}"), pattern);
            }
        }
        if let Some(during) = &self.during {
            during.validate(&format!("{at}/while"), validator);
        }
    }
}

impl ChangedCheck {
    /// Adds the new writes to those that the check has seen.
    fn update_tally(&self, run: &Run) -> Tally {
        run.trace_folds().update(self, |tally: &mut Tally, start| {
            let writes = run.store.writes();
            for write in writes.after(tally.writes_read.unwrap_or(start.writes)) {
                self.add(run, write, tally);
            }
            tally.writes_read = Some(writes.count());
            tally.clone()
        })
    }

    /// Counts a write, or keeps it as the nearest miss.
    fn add(&self, run: &Run, write: &Write, tally: &mut Tally) {
        let Some(observed) = self.observe(run, write) else { return };
        if observed.mismatches.is_empty() {
            if self.is.or(self.at_most) == Some(tally.count) {
                tally.exceeded_at = Some(write.at);
            }
            tally.count += 1;
            tally.last = Some(observed);
        } else if let Some(nearness) = observed.nearness()
            && Some(nearness) >= tally.nearest.as_ref().and_then(ObservedWrite::nearness)
        {
            tally.nearest = Some(observed);
        }
    }

    /// Compares a write with the check's conditions. Returns `None` if it is to another key or object.
    fn observe(&self, run: &Run, write: &Write) -> Option<ObservedWrite> {
        let key = String::from_utf8_lossy(write.key());
        if self.key.as_ref().is_some_and(|wanted| *wanted != key)
            || self.prefix.as_ref().is_some_and(|prefix| !key.starts_with(prefix))
        {
            return None;
        }
        // A version that does not exist is null.
        let decode =
            |stored: &Option<_>| stored.as_ref().map_or_else(Arc::default, |kv| run.store.decode(kv));
        let before = decode(&write.before);
        let after = decode(&write.after);
        if self.of.as_ref().is_some_and(|of| !of.matches(&before) && !of.matches(&after)) {
            return None;
        }
        let how = kind_of_write(&before, &after);
        let is_in_situation = self.during.as_ref().is_none_or(|during| during.held_at(run, write.record + 1));
        let conditions = [
            (Mismatch::How, self.how.is_none_or(|wanted| wanted == how)),
            (Mismatch::Through, self.through.is_none_or(|wanted| wanted == write.through)),
            (Mismatch::Client, self.accepts_client(write.client.as_deref())),
            (Mismatch::Field, self.changes_field(&before, &after)),
            (Mismatch::From, has_fields(self.from.as_ref(), &before)),
            (Mismatch::To, has_fields(self.to.as_ref(), &after)),
            (Mismatch::Situation, is_in_situation),
        ];
        let unmet = conditions.into_iter().filter(|(_, holds)| !holds);
        Some(ObservedWrite {
            key: key.into_owned(),
            before,
            after,
            how,
            through: write.through,
            client: write.client.clone(),
            mismatches: unmet.map(|(mismatch, _)| mismatch).collect(),
        })
    }

    /// The fields of which a write must change one.
    fn fields(&self) -> impl Iterator<Item = &String> {
        self.field.iter().chain(self.of.iter().flat_map(|of| &of.fields))
    }

    fn accepts_client(&self, user_agent: Option<&str>) -> bool {
        let is_used = |client: &str| user_agent.is_some_and(|user_agent| is_client(user_agent, client));
        self.client.as_deref().is_none_or(is_used) && !self.except_client.as_deref().is_some_and(is_used)
    }

    /// Whether a write changes one of the check's fields, if it names any.
    fn changes_field(&self, before: &Value, after: &Value) -> bool {
        let mut fields = self.fields().peekable();
        if fields.peek().is_none() {
            return true;
        }
        let paths = differences(before, after);
        fields.any(|field| paths.keys().any(|path| covers(field, path) || covers(path, field)))
    }
}

fn has_fields(pattern: Option<&Value>, object: &Value) -> bool {
    pattern.is_none_or(|pattern| !object.is_null() && compare(pattern, object).is_match())
}

fn kind_of_write(before: &Value, after: &Value) -> How {
    if before.is_null() {
        How::Created
    } else if after.is_null() || (is_terminating(after) && !is_terminating(before)) {
        How::Deleted
    } else {
        How::Updated
    }
}
