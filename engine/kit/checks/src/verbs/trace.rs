//! `trace`: checks that messages were sent in a given order.

use std::collections::{BTreeSet, VecDeque};
use std::sync::Arc;
use std::time::Duration;

use futures::future::BoxFuture;
use labkit_cluster::TimelineEntry;
use labkit_cluster::client::HttpRequest;
use labkit_cluster::timeline::timeline_of;
use labkit_notation::objects::ObjectRef;
use labkit_reports::clients::GRADER;
use labkit_reports::request_info::is_dry_run;
use labkit_run::findings::{Datum, Fact, Finding, datum_of_pattern};
use labkit_run::state::{FoldKey, Run};
use labkit_run::{CheckResult, Validator};
use labkit_sim::{Record, RecordId};
use labkit_text::text;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::json;

use super::during::{During, limited};
use crate::check_verb::{CheckVerb, Input, Sort};
use crate::message_pattern::MessagePattern;

/// `trace: {order: [{from: scheduler/0, kind: POST, text: /binding}, {to: kubelet/worker1, kind: MODIFIED}]}`
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
pub struct TraceCheck {
    /// The messages, in order. Other messages may come in between. Dry runs and their responses are ignored.
    #[schemars(length(min = 1))]
    pub order: Vec<MessagePattern>,
    /// Considers only the messages that are sent in this situation.
    #[serde(default, rename = "while", skip_serializing_if = "Option::is_none")]
    pub during: Option<During>,
}

/// Time within which the API server adds the user of a token to a request's record.
const AUTHENTICATION_MAX: Duration = Duration::from_secs(5);

/// The search for the messages of a check.
#[derive(Debug, Clone, Default)]
struct Search {
    matched: Vec<TimelineEntry>,
    /// The last message since the last match that differs from the next pattern only in its content.
    nearest: Option<Record>,
    /// Dry runs and the grader's requests. Their direct effects are ignored as well.
    ignored: BTreeSet<RecordId>,
}

/// The messages of a task so far.
#[derive(Debug, Default)]
struct Messages {
    searched: Search,
    /// Records whose user may not be known yet. Each evaluation reads them again.
    recent: VecDeque<Record>,
}

impl Search {
    /// Whether a record differs from the `next` pattern only in its content. A pattern that names no party stands for a
    /// message between the parties of the last match, such as its response.
    fn is_near(&self, next: &MessagePattern, record: &Record) -> bool {
        let is_between_same_parties = |last: &TimelineEntry| {
            let takes_part = |party: &str| last.from == party || last.to == party;
            takes_part(&record.from) && takes_part(&record.to)
        };
        let names_party = next.from.is_some() || next.to.is_some();
        next.kind.is_some()
            && next.matches_envelope(record)
            && !record.payload.is_routine()
            && (names_party || self.matched.last().is_some_and(is_between_same_parties))
    }
}

impl TraceCheck {
    /// Reads the next record of the trace. If a pattern names a user, records wait until their user is known.
    fn add(&self, messages: &mut Messages, record: &Record) {
        if !self.names_user() {
            self.advance(&mut messages.searched, record);
            return;
        }
        let authenticated = messages.recent.partition_point(|old| old.at + AUTHENTICATION_MAX < record.at);
        for old in messages.recent.drain(..authenticated) {
            self.advance(&mut messages.searched, &old);
        }
        messages.recent.push_back(record.clone());
    }

    fn names_user(&self) -> bool {
        self.order
            .iter()
            .filter_map(|pattern| pattern.fields.as_ref())
            .any(|fields| fields.get("user").is_some())
    }

    /// Whether a matching message was sent outside the situation in `while`. The situation is expensive to determine, so
    /// the patterns are tested first.
    fn is_outside_situation(&self, run: &Run, record: &Record) -> bool {
        let Some(during) = &self.during else { return false };
        self.order.iter().any(|pattern| pattern.matching_entry(record).is_some())
            && !during.held_at(run, record.id)
    }

    fn judge(&self, search: Search) -> CheckResult {
        let Search { matched, nearest, .. } = search;
        let total = u32::try_from(self.order.len()).unwrap_or(u32::MAX);
        let held = u32::try_from(matched.len()).unwrap_or(total);
        let label = |number: usize| text!("message {number} of {total}");

        let mut facts = Vec::new();
        if let Some(last) = matched.last() {
            facts.push(Fact::new(label(matched.len()), Datum::plain(line_of(last))));
        }
        if let Some(next) = self.order.get(matched.len()) {
            let wanted = datum_of_pattern(&json!(next));
            facts.push(Fact::new(label(matched.len() + 1), text!("no such message")).wanting(wanted));
        }
        for entry in timeline_of(&nearest) {
            facts.push(Fact::new(text!("the nearest one"), Datum::plain(line_of(&entry))));
        }
        let finding = Finding::about(limited(text!("messages in this task"), self.during.as_ref()), facts);

        let met: Vec<_> = matched
            .iter()
            .map(|entry| json!({"id": entry.id, "atMs": entry.at_ms, "line": line_of(entry)}))
            .collect();
        CheckResult {
            unconfirmed: None,
            held,
            total,
            finding,
            error: None,
            evidence: json!({"met": met}).into(),
        }
    }

    /// Returns the state of the search with the recent records included.
    fn search(&self, messages: &Messages) -> Search {
        let mut search = messages.searched.clone();
        for record in &messages.recent {
            self.advance(&mut search, record);
        }
        search
    }

    /// Compares a record with the first pattern that has no match yet.
    fn advance(&self, search: &mut Search, record: &Record) {
        let Some(next) = self.order.get(search.matched.len()) else { return };
        if &*record.from == GRADER || record.payload_as::<HttpRequest>().is_some_and(is_dry_run) {
            search.ignored.insert(record.id);
            return;
        }
        if &*record.to == GRADER || record.cause.is_some_and(|cause| search.ignored.contains(&cause)) {
            return;
        }
        if let Some(entry) = next.matching_entry(record) {
            search.matched.push(entry);
            search.nearest = None;
        } else if search.is_near(next, record) {
            search.nearest = Some(record.clone());
        }
    }
}

impl CheckVerb for TraceCheck {
    fn input(&self) -> Input {
        Input::AllMessages
    }

    fn sort(&self) -> Sort {
        Sort::Event
    }

    fn needed(&self) -> Vec<ObjectRef> {
        Vec::new()
    }

    fn validate(&self, at: &str, validator: &mut Validator<'_>) {
        if let Some(during) = &self.during {
            during.validate(&format!("{at}/while"), validator);
        }
    }

    fn patterns(&self) -> &[MessagePattern] {
        &self.order
    }

    fn occurrence_key(&self) -> Option<FoldKey> {
        Some(FoldKey::of(self))
    }

    fn evaluate<'a>(&'a self, run: &'a Arc<Run>) -> BoxFuture<'a, CheckResult> {
        Box::pin(async move {
            let add = |messages: &mut Messages, record: &Record| {
                if !self.is_outside_situation(run, record) {
                    self.add(messages, record);
                }
            };
            self.judge(run.trace_folds().fold(self, add, |messages| self.search(messages)))
        })
    }
}

fn line_of(entry: &TimelineEntry) -> String {
    format!("{} → {}: {}", entry.from, entry.to, entry.text)
}

#[cfg(test)]
mod tests {
    use labkit_cluster::client::Caller;

    use super::*;

    #[test]
    fn a_request_matches_if_its_user_becomes_known_after_an_evaluation() {
        let check: TraceCheck = serde_yaml::from_str("order: [{fields: {user: robot}}]").unwrap();
        let record = |id: RecordId, caller: &Caller| {
            let request = http::Request::get("/api").extension(caller.clone()).body(Default::default());
            let payload = Arc::new(HttpRequest::of(&request.unwrap(), "system:anonymous"));
            let from = "curl".into();
            let to = "apiServer/0".into();
            Record { id, at: Duration::from_secs(60 * id), from, to, cause: None, payload }
        };
        let mut messages = Messages::default();
        let caller = Caller::default();
        check.add(&mut messages, &record(1, &caller));
        assert!(check.search(&messages).matched.is_empty());
        caller.set_user("robot");
        assert_eq!(check.search(&messages).matched.len(), 1);
        check.add(&mut messages, &record(2, &Caller::default()));
        assert_eq!((check.search(&messages).matched.len(), messages.recent.len()), (1, 1));
    }
}
