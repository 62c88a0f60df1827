//! `etcd`: checks members, leader, term and keys.

use std::sync::Arc;

use futures::future::BoxFuture;
use labkit_cluster::etcd::{MemberStatus, RangeRequest};
use labkit_notation::document::did_you_mean;
use labkit_notation::objects::ObjectRef;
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
use serde::{Deserialize, Serialize, Serializer};
use serde_json::json;

use crate::check_verb::{CheckVerb, Input, Sort};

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

    fn sort(&self) -> Sort {
        Sort::Event
    }

    fn needed(&self) -> Vec<ObjectRef> {
        Vec::new()
    }

    fn evaluate<'a>(&'a self, run: &'a Arc<Run>) -> BoxFuture<'a, CheckResult> {
        Box::pin(async move {
            let state = EtcdState::read(run);
            let mut results = self.judge_members(&state);
            for keys in &self.keys {
                results.push(keys.evaluate(run).await);
            }
            CheckResult::all(results).with_evidence(json!(state))
        })
    }
}

/// The members of etcd now, and their leader and term at the start of the task. It is also the check's evidence.
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct EtcdState {
    leader: Option<String>,
    /// The highest term of a running member.
    term: u64,
    leader_before: Option<String>,
    term_before: u64,
    #[serde(serialize_with = "serialize_members")]
    members: Vec<MemberStatus>,
}

#[derive(Serialize)]
struct MemberEvidence<'a> {
    name: &'a str,
    running: bool,
    term: u64,
}

fn serialize_members<S: Serializer>(members: &[MemberStatus], serializer: S) -> Result<S::Ok, S::Error> {
    serializer.collect_seq(members.iter().map(|member| MemberEvidence {
        name: &member.name,
        running: is_running(member),
        term: member.term,
    }))
}

fn is_running(member: &MemberStatus) -> bool {
    member.state == ComponentState::Running
}

impl EtcdState {
    fn read(run: &Run) -> EtcdState {
        let task_start = run.task_start();
        let members = run.simulation().etcd().members();
        let terms = members.iter().filter(|member| is_running(member)).map(|member| member.term);
        EtcdState {
            leader: run.simulation().etcd().leader(),
            term: terms.max().unwrap_or(0),
            leader_before: task_start.leader,
            term_before: task_start.term,
            members,
        }
    }

    fn leader_fact(&self) -> Fact {
        Fact::new(text!("leader", context = "of etcd"), self.leader.as_ref().map(Datum::plain))
    }
}

impl EtcdCheck {
    /// Returns a result for each condition other than `keys`.
    fn judge_members(&self, state: &EtcdState) -> Vec<CheckResult> {
        let mut results = Vec::new();
        if let Some(wanted_count) = self.members {
            let count = state.members.iter().filter(|member| is_running(member)).count();
            let fact = Fact::new(text!("running members"), count).wanting(json!(wanted_count));
            results.push(result_about_etcd(count as u64 == wanted_count, fact));
        }
        if self.in_sync {
            results.push(judge_sync(&state.members));
        }
        if let Some(needs_leader) = self.leader {
            let fact = state.leader_fact().wanting(needs_leader.then(|| text!("any member")));
            results.push(result_about_etcd(state.leader.is_some() == needs_leader, fact));
        }
        if let Some(must_change) = self.leader_changed {
            let shown = Datum::from(state.leader_before.as_ref().map(Datum::plain)).text();
            let wanted_leader = if must_change { text!("anything but {shown}") } else { shown };
            let has_changed = state.leader.is_some() && state.leader != state.leader_before;
            results.push(result_about_etcd(
                has_changed == must_change,
                state.leader_fact().wanting(wanted_leader),
            ));
        }
        if let Some(must_grow) = self.term_grew {
            let wanted_term = if must_grow {
                wanted(None, Some(state.term_before + 1), None)
            } else {
                json!(state.term_before).into()
            };
            let fact = Fact::new(text!("term", context = "of etcd"), json!(state.term)).wanting(wanted_term);
            results.push(result_about_etcd((state.term > state.term_before) == must_grow, fact));
        }
        results
    }
}

fn result_about_etcd(holds: bool, fact: Fact) -> CheckResult {
    CheckResult::one(holds, Finding::about("etcd", vec![fact]).with_command("labkit status".to_owned()))
}

/// Fails for the first member that is not a running voter with the latest revision.
fn judge_sync(members: &[MemberStatus]) -> CheckResult {
    let latest_revision = members.iter().map(|member| member.revision).max();
    for member in members {
        let problem = if !is_running(member) {
            text!("not running")
        } else if member.role == "learner" {
            text!("a learner")
        } else if member.leader.is_none() {
            text!("knows no leader")
        } else if Some(member.revision) < latest_revision {
            text!("lacks the latest writes")
        } else {
            continue;
        };
        let fact = Fact::new(&*member.name, problem).wanting(text!("a voter with all data"));
        return result_about_etcd(false, fact);
    }
    CheckResult::passed()
}

/// Names a key of the student that looks like a mistyped `wanted`.
fn similar_key(run: &Run, wanted: &str) -> Option<Fact> {
    let stored = run.simulation().etcd().peek("")?;
    let students_keys =
        stored.iter().filter(|kv| !run.store.is_given(kv) && !kv.key.starts_with(REGISTRY.as_bytes()));
    let keys: Vec<_> = students_keys.map(|kv| String::from_utf8_lossy(&kv.key)).collect();
    // Any two keys of one letter differ by only one letter.
    if wanted.len() == 1 {
        return None;
    }
    let similar = did_you_mean(wanted, keys.iter().map(AsRef::as_ref))?;
    Some(Fact::new(text!("similar"), similar))
}

impl KeysCheck {
    /// The key or the prefix.
    fn name(&self) -> &str {
        self.key.as_ref().or(self.prefix.as_ref()).expect("the schema requires one of them")
    }

    /// `atLeast`, which is 1 for an entry without any number.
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
        let first_value = found.kvs.first().map(|kv| String::from_utf8_lossy(&kv.value).into_owned());
        let is_count_right = within(count, self.count, self.at_least(), None);
        let mut facts = Vec::new();
        if self.key.is_some() {
            facts.push(self.value_fact(first_value.as_deref()));
            if !is_count_right && count == 0 {
                facts.extend(similar_key(run, self.name()));
            }
        } else {
            facts.push(Fact::new("", json!(count)).wanting(wanted(self.count, self.at_least(), None)));
            if count > 0 {
                let keys = found.kvs.iter().map(|kv| String::from_utf8_lossy(&kv.key));
                facts.push(Fact::new(text!("names"), listed(keys)));
            }
            if let Some(wanted_value) = self.value.as_deref() {
                facts.push(Fact::new(text!("first value"), first_value.as_deref()).wanting(wanted_value));
            }
        }
        let is_value_right = self.value.is_none() || self.value == first_value;
        CheckResult::one(is_count_right && is_value_right, self.finding(facts))
    }

    /// States the value of a single key, which is `None` if the key does not exist.
    fn value_fact(&self, found: Option<&str>) -> Fact {
        let wanted_value = match self.value.as_deref() {
            Some(value) => Some(Datum::from(value)),
            None if self.count == Some(0) => None,
            None => Some(text!("any value").into()),
        };
        Fact::new("", found).wanting(wanted_value)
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
