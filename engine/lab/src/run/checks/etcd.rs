//! `etcd`: checks members, leader, term and keys.

use std::sync::Arc;

use futures::future::BoxFuture;
use labkit_cluster::etcd::RangeRequest;
use labkit_sim::ComponentState;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use super::count::{expected, within};
use crate::files::variants::Secrets;
use crate::run::clients::GRADER;
use crate::run::state::Run;
use crate::run::verbs::{CheckResult, CheckVerb, Input};
use crate::text::{Text, text};

/// `etcd: {members: 3, leader: true, termGrew: true}`: all conditions must hold.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
#[schemars(extend("minProperties" = 1))]
pub struct EtcdCheck {
    /// The number of running members.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub members: Option<u64>,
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

    fn evaluate<'a>(&'a self, run: &'a Arc<Run>, secrets: &'a Secrets) -> BoxFuture<'a, CheckResult> {
        Box::pin(async move {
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
                let description = text!("{expected} members running");
                conditions.push(CheckResult::one(
                    running == expected,
                    description,
                    text!("{running} running"),
                ));
            }
            if let Some(expected) = self.leader {
                let description = if expected { text!("a leader") } else { leader_text(None) };
                conditions.push(CheckResult::one(
                    leader.is_some() == expected,
                    description,
                    leader_text(leader.as_deref()),
                ));
            }
            if let Some(expected) = self.leader_changed {
                let changed = leader.is_some() && leader != began.leader;
                let description = if expected {
                    text!("a different leader than before")
                } else {
                    text!("the same leader as before")
                };
                let before = began.leader.as_deref().unwrap_or("-");
                let now = leader_text(leader.as_deref());
                let actual = text!("{now}, previously {before}");
                conditions.push(CheckResult::one(changed == expected, description, actual));
            }
            if let Some(expected) = self.term_grew {
                let grew = term > began.term;
                let before = began.term;
                let description =
                    if expected { text!("a term above {before}") } else { text!("term {before}") };
                conditions.push(CheckResult::one(grew == expected, description, text!("term {term}")));
            }
            for keys in &self.keys {
                conditions.push(keys.evaluate(run, secrets).await);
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

fn leader_text(leader: Option<&str>) -> Text {
    match leader {
        Some(leader) => text!("leader {leader}"),
        None => text!("no leader"),
    }
}

impl KeysCheck {
    async fn evaluate(&self, run: &Arc<Run>, secrets: &Secrets) -> CheckResult {
        let name = self.key.clone().or_else(|| self.prefix.clone()).unwrap_or_default();
        let (key, prefix) = (secrets.written(&name), secrets.written(&name));
        let (request, what) = match self.key {
            Some(_) => (RangeRequest::key(name), text!("key {key}")),
            None => (RangeRequest::prefix(name), text!("keys under {prefix}")),
        };
        let at_least = self.at_least.or(self.count.is_none().then_some(1));
        let mut description = expected(self.count, at_least, None, &what);
        if let Some(value) = &self.value {
            description = text!("{what} = {value}");
        }
        match run.cluster.etcd_client(GRADER).range(request).await {
            Err(error) => CheckResult::failed(description, error.to_string()),
            Ok(found) => {
                let count = u64::try_from(found.count).unwrap_or_default();
                let first = found.kvs.first().map(|kv| String::from_utf8_lossy(&kv.value).into_owned());
                let holds = within(count, self.count, at_least, None)
                    && (self.value.is_none() || self.value == first);
                let actual = match (&self.value, first.map(|value| secrets.found(&value))) {
                    (Some(_), Some(value)) => text!("{what} = {value}"),
                    _ if holds => text!("{count} found"),
                    // No key is named: finding it may be the task, and the report then omits the expected value.
                    _ if self.key.is_some() && count == 0 => text!("a key is missing"),
                    _ if self.key.is_some() => text!("a key should not exist"),
                    _ if self.count.is_some_and(|wanted| count > wanted) => text!("too many keys: {count}"),
                    _ => text!("too few keys: {count}"),
                };
                CheckResult::one(holds, description, actual)
            }
        }
    }
}
