//! `etcd`: checks members, leader, term and keys.

use std::sync::Arc;

use futures::future::BoxFuture;
use labkit_cluster::etcd::{MemberStatus, RangeRequest};
use labkit_notation::document::did_you_mean;
use labkit_reports::clients::GRADER;
use labkit_run::state::Run;
use labkit_run::state::store::REGISTRY;
use labkit_run::words::bounds::{there_are, within};
use labkit_run::words::{Words, sentences};
use labkit_run::{CheckResult, Secrets};
use labkit_sim::ComponentState;
use labkit_text::{Text, text};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use crate::check_verb::{CheckVerb, Input};

/// `etcd: {members: 3, leader: true, termGrew: true}`: all conditions must hold.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
#[schemars(extend("minProperties" = 1))]
pub struct EtcdCheck {
    /// The number of running members.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub members: Option<u64>,
    /// Every member is running, votes, and has the latest revision.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub in_sync: bool,
    /// Whether there is a leader that a majority follows.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub leader: Option<bool>,
    /// Whether the leader differs from the one at the start of the task.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub leader_changed: Option<bool>,
    /// Whether the term is higher than at the start of the task. Any increase counts, because a split vote can raise
    /// the term more than once.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub term_grew: Option<bool>,
    /// Conditions on keys in etcd.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub keys: Vec<KeysCheck>,
}

/// `{key: /registry/pods/default/web}`, `{prefix: /registry/pods/, count: 3}` or `{key: foo, value: bar}`
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
#[schemars(extend("x-one-of-fields" = {"what": "`keys` entry", "fields": ["key", "prefix"]}))]
pub struct KeysCheck {
    /// A single key.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub key: Option<String>,
    /// All keys with this prefix.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub prefix: Option<String>,
    /// The exact number of keys. If neither this field nor `atLeast` is set, at least one key must exist.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub count: Option<u64>,
    /// The minimum number of keys.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub at_least: Option<u64>,
    /// The value of the key.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub value: Option<String>,
}

impl CheckVerb for EtcdCheck {
    fn input(&self) -> Input {
        Input::State
    }

    fn goal(&self, words: Words<'_>) -> Option<Text> {
        if self.leader_changed.or(self.term_grew).is_some() {
            return None;
        }
        let goals = [
            self.members.map(members_text),
            self.in_sync.then(in_sync_text),
            self.leader.map(has_leader_text),
        ];
        Some(sentences(goals.into_iter().flatten().chain(self.keys.iter().map(|keys| keys.goal(words)))))
    }

    fn evaluate<'a>(&'a self, run: &'a Arc<Run>, secrets: &'a Secrets) -> BoxFuture<'a, CheckResult> {
        Box::pin(async move {
            let words = run.words(secrets);
            let began = run.task_start();
            let members = run.cluster.etcd().members();
            let leader = run.cluster.etcd().leader();
            let term =
                members.iter().filter(|member| member.state == ComponentState::Running).map(|m| m.term).max();
            let term = term.unwrap_or_default();
            let mut conditions = Vec::new();
            if let Some(expected) = self.members {
                let running =
                    members.iter().filter(|member| member.state == ComponentState::Running).count() as u64;
                // `inSync` names them itself.
                let down =
                    members.iter().filter(|member| member.state != ComponentState::Running && !self.in_sync);
                let down = down.map(|member| {
                    text!("{owner} is not running", owner = text!("etcd member {name}", name = member.name))
                });
                let actual = sentences(down.chain([members_text(running)]));
                conditions.push(CheckResult::one(running == expected, members_text(expected), actual));
            }
            conditions.extend(self.in_sync.then(|| in_sync(&members)));
            if let Some(expected) = self.leader {
                let description = has_leader_text(expected);
                conditions.push(CheckResult::one(
                    leader.is_some() == expected,
                    description,
                    leader_text(leader.as_deref()),
                ));
            }
            if let Some(expected) = self.leader_changed {
                let changed = leader.is_some() && leader != began.leader;
                let description = if expected {
                    text!("etcd has another leader than when the task began")
                } else {
                    text!("etcd has the same leader as when the task began")
                };
                let before = match &began.leader {
                    Some(leader) => text!("when the task began, the leader was {leader}"),
                    None => text!("when the task began, there was no leader"),
                };
                let actual = sentences([leader_text(leader.as_deref()), before]);
                conditions.push(CheckResult::one(changed == expected, description, actual));
            }
            if let Some(expected) = self.term_grew {
                let grew = term > began.term;
                let before = began.term;
                let description =
                    if expected { text!("the term of etcd is above {before}") } else { term_text(before) };
                conditions.push(CheckResult::one(grew == expected, description, term_text(term)));
            }
            for keys in &self.keys {
                conditions.push(keys.evaluate(run, words).await);
            }
            let evidence = json!({
                "leader": leader, "term": term, "leaderBefore": began.leader, "termBefore": began.term,
                "members": members.iter().map(|member| json!({
                    "name": member.name, "running": member.state == ComponentState::Running, "term": member.term
                })).collect::<Vec<Value>>(),
            });
            CheckResult::all(conditions).with_evidence(evidence)
        })
    }
}

fn in_sync(members: &[MemberStatus]) -> CheckResult {
    let latest = members.iter().map(|member| member.revision).max();
    let problem = members.iter().find_map(|member| {
        let owner = text!("etcd member {name}", name = member.name);
        match member.role {
            _ if member.state != ComponentState::Running => Some(text!("{owner} is not running")),
            "learner" => Some(text!("{owner} is still a learner")),
            _ if member.leader.is_none() => Some(text!("{owner} knows no leader")),
            _ => (Some(member.revision) < latest).then(|| text!("{owner} lacks the latest writes")),
        }
    });
    CheckResult::one(problem.is_none(), in_sync_text(), problem.unwrap_or_else(in_sync_text))
}

fn in_sync_text() -> Text {
    text!("all etcd members vote and have the same data")
}

fn has_leader_text(has_leader: bool) -> Text {
    if has_leader { text!("etcd has a leader") } else { leader_text(None) }
}

fn members_text(count: u64) -> Text {
    text!("{count} etcd member is running" | "{count} etcd members are running")
}

fn term_text(term: u64) -> Text {
    text!("the term of etcd is {term}")
}

fn leader_text(leader: Option<&str>) -> Text {
    match leader {
        Some(leader) => text!("the leader of etcd is {leader}"),
        None => text!("etcd has no leader"),
    }
}

/// Names a key of the student that looks like a mistyped `wanted`.
fn similar_key(run: &Run, wanted: &str, words: Words<'_>) -> Option<Text> {
    let stored = run.cluster.etcd().peek("")?;
    let own = stored.iter().filter(|kv| !run.store.is_given(kv) && !kv.key.starts_with(REGISTRY.as_bytes()));
    let keys = Vec::from_iter(own.map(|kv| String::from_utf8_lossy(&kv.key)));
    let key = did_you_mean(wanted, keys.iter().map(AsRef::as_ref))?;
    Some(text!("you have created the similar key {key}", key = words.quoted(key)))
}

impl KeysCheck {
    fn name(&self) -> &str {
        self.key.as_ref().or(self.prefix.as_ref()).expect("the schema requires one of them")
    }

    fn at_least(&self) -> Option<u64> {
        self.at_least.or(self.count.is_none().then_some(1))
    }

    fn value_text(&self, value: &str, words: Words<'_>) -> Text {
        let key = words.written(self.name());
        let subject = match self.key {
            Some(_) => text!("the value of the key {key}"),
            None => text!("the value of the first key under {key}"),
        };
        words.statement(&subject, Some(&json!(value)))
    }

    fn goal(&self, words: Words<'_>) -> Text {
        let key = words.written(self.name());
        match &self.value {
            Some(value) => self.value_text(value, words),
            None if self.key.is_some() && self.count == Some(0) => text!("etcd has no key {key}"),
            None if self.key.is_some() => text!("etcd has the key {key}"),
            None => there_are(self.count, self.at_least(), None, |is_plural| {
                if is_plural { text!("keys under {key}") } else { text!("key under {key}") }
            }),
        }
    }

    async fn evaluate(&self, run: &Arc<Run>, words: Words<'_>) -> CheckResult {
        let name = self.name().to_owned();
        let request = if self.key.is_some() { RangeRequest::key(name) } else { RangeRequest::prefix(name) };
        let description = self.goal(words);
        match run.cluster.etcd_client(GRADER).range(request).await {
            Err(_) if run.cluster.etcd().leader().is_none() => {
                CheckResult::one(false, description, text!("etcd has no leader, so its keys cannot be read"))
            }
            Err(error) => CheckResult::failed(description, error.to_string()),
            Ok(found) => {
                let count = u64::try_from(found.count).unwrap_or_default();
                let first = found.kvs.first().map(|kv| String::from_utf8_lossy(&kv.value).into_owned());
                let holds = within(count, self.count, self.at_least(), None)
                    && (self.value.is_none() || self.value == first);
                let actual = match first.filter(|_| self.value.is_some()) {
                    Some(value) => self.value_text(&value, words),
                    None if holds => description.clone(),
                    // No key is named: finding it may be the task, and the report then omits the expected value.
                    None if self.key.is_some() && count == 0 => {
                        let missing = text!("a key that the task asks for is not in etcd");
                        sentences([missing].into_iter().chain(similar_key(run, self.name(), words)))
                    }
                    None if self.key.is_some() => text!("etcd has a key that must not exist"),
                    None if count == 0 => text!("the keys that the task asks for are not in etcd"),
                    None => {
                        let keys = found.kvs.iter().map(|kv| String::from_utf8_lossy(&kv.key));
                        let names = words.listed(keys);
                        text!("etcd has {count} such key: {names}" | "etcd has {count} such keys: {names}")
                    }
                };
                CheckResult::one(holds, description, actual)
            }
        }
    }
}
