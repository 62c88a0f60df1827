//! `etcd`: checks members, leader, term and keys.

use std::sync::Arc;

use futures::future::BoxFuture;
use labkit_cluster::etcd::{MemberStatus, RangeRequest};
use labkit_notation::document::did_you_mean;
use labkit_notation::shell_words::shell_quoted;
use labkit_reports::clients::GRADER;
use labkit_run::CheckResult;
use labkit_run::findings::bounds::{wanted, within};
use labkit_run::findings::{Datum, Fact, Finding, listed};
use labkit_run::state::Run;
use labkit_run::state::store::REGISTRY;
use labkit_sim::ComponentState;
use labkit_text::text;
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

    fn evaluate<'a>(&'a self, run: &'a Arc<Run>) -> BoxFuture<'a, CheckResult> {
        Box::pin(async move {
            let began = run.task_start();
            let members = run.simulation().etcd().members();
            let leader = run.simulation().etcd().leader();
            let running = || members.iter().filter(|member| member.state == ComponentState::Running);
            let term = running().map(|member| member.term).max().unwrap_or(0);
            let leader_fact =
                || Fact::new(text!("leader", context = "of etcd"), leader.as_ref().map(Datum::plain));
            let mut conditions = Vec::new();
            if let Some(wanted) = self.members {
                let count = running().count();
                let fact = Fact::new(text!("running members"), count).wanting(json!(wanted));
                conditions.push(condition(count as u64 == wanted, fact));
            }
            if self.in_sync {
                conditions.push(in_sync(&members));
            }
            if let Some(has_leader) = self.leader {
                let wanted = has_leader.then(|| text!("any member"));
                conditions.push(condition(leader.is_some() == has_leader, leader_fact().wanting(wanted)));
            }
            if let Some(is_other) = self.leader_changed {
                let shown = Datum::from(began.leader.as_ref().map(Datum::plain)).text();
                let wanted = if is_other { text!("anything but {shown}") } else { shown };
                let has_changed = leader.is_some() && leader != began.leader;
                conditions.push(condition(has_changed == is_other, leader_fact().wanting(wanted)));
            }
            if let Some(is_higher) = self.term_grew {
                let wanted = if is_higher {
                    wanted(None, Some(began.term + 1), None)
                } else {
                    json!(began.term).into()
                };
                let fact = Fact::new(text!("term", context = "of etcd"), json!(term)).wanting(wanted);
                conditions.push(condition((term > began.term) == is_higher, fact));
            }
            for keys in &self.keys {
                conditions.push(keys.evaluate(run).await);
            }
            let evidence = json!({
                "leader": leader,
                "term": term,
                "leaderBefore": began.leader,
                "termBefore": began.term,
                "members": members.iter().map(member_evidence).collect::<Vec<Value>>(),
            });
            CheckResult::all(conditions).with_evidence(evidence)
        })
    }
}

fn member_evidence(member: &MemberStatus) -> Value {
    json!({"name": member.name, "running": member.state == ComponentState::Running, "term": member.term})
}

fn condition(holds: bool, fact: Fact) -> CheckResult {
    CheckResult::one(holds, Finding::about("etcd", vec![fact]).with_command("labkit status".to_owned()))
}

fn in_sync(members: &[MemberStatus]) -> CheckResult {
    let latest = members.iter().map(|member| member.revision).max();
    let problem = members.iter().find_map(|member| {
        let found = match member.role {
            _ if member.state != ComponentState::Running => text!("not running"),
            "learner" => text!("a learner"),
            _ if member.leader.is_none() => text!("knows no leader"),
            _ if Some(member.revision) < latest => text!("lacks the latest writes"),
            _ => return None,
        };
        Some(Fact::new(&*member.name, found).wanting(text!("a voter with all data")))
    });
    problem.map_or_else(CheckResult::passed, |fact| condition(false, fact))
}

/// Names a key of the student that looks like a mistyped `wanted`.
fn similar_key(run: &Run, wanted: &str) -> Option<Fact> {
    let stored = run.simulation().etcd().peek("")?;
    let students =
        stored.iter().filter(|kv| !run.store.is_given(kv) && !kv.key.starts_with(REGISTRY.as_bytes()));
    let keys: Vec<_> = students.map(|kv| String::from_utf8_lossy(&kv.key)).collect();
    // Any two keys of one letter differ by only one letter.
    if wanted.len() == 1 {
        return None;
    }
    let similar = did_you_mean(wanted, keys.iter().map(AsRef::as_ref))?;
    Some(Fact::new(text!("similar"), similar))
}

impl KeysCheck {
    fn name(&self) -> &str {
        self.key.as_ref().or(self.prefix.as_ref()).expect("the schema requires one of them")
    }

    fn at_least(&self) -> Option<u64> {
        self.at_least.or(self.count.is_none().then_some(1))
    }

    async fn evaluate(&self, run: &Arc<Run>) -> CheckResult {
        let name = self.name().to_owned();
        let request = if self.key.is_some() { RangeRequest::key(name) } else { RangeRequest::prefix(name) };
        let found = match run.simulation().etcd_client(GRADER).range(request).await {
            Ok(found) => found,
            Err(_) if run.simulation().etcd().leader().is_none() => {
                return CheckResult::unmet(Finding::of_note(text!(
                    "etcd has no leader, so its keys cannot be read"
                )));
            }
            Err(error) => return CheckResult::failed(error.to_string()),
        };
        let count = u64::try_from(found.count).unwrap_or_default();
        let first = found.kvs.first().map(|kv| String::from_utf8_lossy(&kv.value).into_owned());
        let is_count_right = within(count, self.count, self.at_least(), None);
        let mut facts = Vec::new();
        if self.key.is_some() {
            let any_value = (self.count != Some(0)).then(|| text!("any value").into());
            let wanted = self.value.as_deref().map(Datum::from).or(any_value);
            facts.push(Fact::new("", first.as_deref()).wanting(wanted));
            if !is_count_right && count == 0 {
                facts.extend(similar_key(run, self.name()));
            }
        } else {
            facts.push(Fact::new("", json!(count)).wanting(wanted(self.count, self.at_least(), None)));
            let keys = found.kvs.iter().map(|kv| String::from_utf8_lossy(&kv.key));
            if count > 0 {
                facts.push(Fact::new(text!("names"), listed(keys)));
            }
            if let Some(wanted) = self.value.as_deref() {
                facts.push(Fact::new(text!("first value"), first.as_deref()).wanting(wanted));
            }
        }
        CheckResult::one(is_count_right && (self.value.is_none() || self.value == first), self.finding(facts))
    }

    fn finding(&self, facts: Vec<Fact>) -> Finding {
        let command = format!("etcdctl get {}", shell_quoted(self.name()));
        match &self.key {
            Some(key) => Finding::about(text!("key {key}"), facts).with_command(command),
            None => Finding::about(text!("keys {prefix}*", prefix = self.name()), facts)
                .with_command(format!("{command} --prefix --keys-only")),
        }
    }
}
