//! Variables for CEL expressions about a run. Only the variables that an expression uses are computed.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use labkit_api::json::Fields;
use labkit_cluster::etcd::MemberStatus;
use labkit_expr::Expression;
use labkit_notation::cel::{Cel, Condition, VARIABLES, not_a_boolean};
use labkit_reports::key_history::key_history;
use labkit_sim::ComponentState;
use labkit_text::{Text, text};
use serde::Serialize;
use serde_json::{Map, Value, json};
use tokio::time::Instant;

use super::Run;

/// Polling interval for conditions on `elapsed`, which change without any event.
const TICK: Duration = Duration::from_millis(100);

/// The fields in the variable `etcd` that every write changes.
const PROGRESS_FIELDS: [&str; 4] = ["lastIndex", "commitIndex", "appliedIndex", "revision"];

/// The values of an expression's variables, by name.
pub type Variables = BTreeMap<String, Value>;

/// [`Variables`] whose objects are shared with earlier reads. They are copied only if the expression must be evaluated.
#[derive(Debug)]
pub struct SharedVariables(BTreeMap<String, Arc<Value>>);

impl SharedVariables {
    pub fn copied(&self) -> Variables {
        self.0.iter().map(|(name, value)| (name.clone(), Value::clone(value))).collect()
    }
}

impl PartialEq for SharedVariables {
    fn eq(&self, other: &SharedVariables) -> bool {
        let is_same = |(one, other): (&Arc<Value>, &Arc<Value>)| Arc::ptr_eq(one, other) || one.equals(other);
        self.0.keys().eq(other.0.keys()) && self.0.values().zip(other.0.values()).all(is_same)
    }
}

/// Whether an expression reads only what a real cluster has, too.
pub fn is_portable(condition: &Condition) -> bool {
    let is_known = |name: &String| {
        condition.objects.contains_key(name) || ["answers", "elapsed"].contains(&name.as_str())
    };
    let is_simulated = |name: &String| !is_known(name) && VARIABLES.contains(&name.as_str());
    condition.history.is_empty() && !condition.cel.expression().variables().iter().any(is_simulated)
}

/// Whether an expression may read a field of `etcd` that every write changes.
fn reads_progress(condition: &Condition) -> bool {
    PROGRESS_FIELDS.iter().any(|field| condition.cel.source().contains(field))
}

impl Run {
    /// Computes the variables that an expression uses.
    pub async fn variables(&self, condition: &Condition) -> Result<SharedVariables, Text> {
        self.variables_shared_with(condition, &condition.cel).await
    }

    /// Like [`Run::variables`], and includes the fields that another expression reads of these variables.
    pub async fn variables_shared_with(
        &self,
        condition: &Condition,
        other: &Cel,
    ) -> Result<SharedVariables, Text> {
        if self.cluster.simulation().is_none() && !is_portable(condition) {
            return Err(text!("this expression needs the simulation"));
        }
        let mut variables = BTreeMap::new();
        for name in condition.cel.expression().variables() {
            if let Some(key) = condition.history.get(name) {
                variables.insert(name.clone(), key_history(self.simulation(), key).await?.into());
                continue;
            }
            if let Some(objects) = condition.objects.get(name) {
                variables.insert(name.clone(), self.read(objects).await?);
                continue;
            }
            let value = match name.as_str() {
                "answers" => json!(self.answers()),
                "elapsed" => json!(self.since_task_began(self.now())),
                "etcd" => {
                    if reads_progress(condition) {
                        self.cluster.world().sleep().catch_up().await;
                    }
                    self.etcd_value(&[condition.cel.expression(), other.expression()])
                }
                "faults" => self.faults_value(),
                "load" => self.load_table(),
                "requests" => json!(self.simulation().request_reports().all()),
                _ => continue,
            };
            variables.insert(name.clone(), value.into());
        }
        Ok(SharedVariables(variables))
    }

    /// Returns what a condition reads, if that is only the faults and the roles of etcd's members.
    pub fn deciding_state(&self, condition: &Condition) -> Option<Vec<Bytes>> {
        if !condition.objects.is_empty() || !condition.history.is_empty() {
            return None;
        }
        let mut state = Vec::new();
        for name in condition.cel.expression().variables() {
            let value = match name.as_str() {
                "etcd" if !reads_progress(condition) => {
                    self.simulation().etcd().members().iter().map(role_of).collect()
                }
                "faults" => self.faults_value(),
                _ => return None,
            };
            state.push(Bytes::from(value.to_string()));
        }
        Some(state)
    }

    pub async fn evaluate(&self, condition: &Condition) -> Result<Value, Text> {
        evaluate(condition, &self.variables(condition).await?)
    }

    /// Waits until a condition holds. After `at_most`, returns the reason why it does not.
    pub async fn wait_for_condition(&self, condition: &Condition, at_most: Duration) -> Result<(), Text> {
        let deadline = Instant::now() + at_most;
        let depends_on_time = condition.depends_on_time();
        let mut last = None;
        loop {
            let seen = self.changes.count();
            // Evaluate the expression again only if its variables have changed.
            let variables = self.variables(condition).await;
            let verdict = match last.take() {
                Some((before, verdict)) if before == variables => verdict,
                _ => match &variables {
                    Ok(variables) => evaluate_to_bool(condition, variables),
                    Err(error) => Err(error.clone()),
                },
            };
            if verdict == Ok(true) {
                return Ok(());
            }
            if Instant::now() >= deadline {
                return Err(verdict.err().unwrap_or_else(|| text!("the condition is false")));
            }
            last = Some((variables, verdict));
            if depends_on_time {
                self.wait_for_change_or_tick(seen, deadline).await;
            } else {
                self.wait_for_change_until(seen, deadline).await;
            }
        }
    }

    /// Waits until the number of changes exceeds `seen`, or until the deadline.
    pub async fn wait_for_change_until(&self, seen: u64, deadline: Instant) {
        tokio::select! {
            biased;
            () = self.changes.wait_for_change(seen) => {}
            () = tokio::time::sleep_until(deadline) => {}
        }
    }

    /// Like [`Run::wait_for_change_until`], but waits for at most one tick. It is for conditions that depend on the time.
    pub async fn wait_for_change_or_tick(&self, seen: u64, deadline: Instant) {
        self.wait_for_change_until(seen, deadline.min(Instant::now() + TICK)).await;
    }

    fn since_task_began(&self, at: Duration) -> f64 {
        let millis = at.saturating_sub(self.task_start().at).as_millis();
        millis as f64 / 1000.0
    }

    /// The `etcd` variable, with only the fields that the expressions read.
    fn etcd_value(&self, expressions: &[&Expression]) -> Value {
        let etcd = self.simulation().etcd();
        let members = etcd.members();
        let leader = etcd.leader();
        let task_start = self.task_start();
        let running = || members.iter().filter(|member| member.state == ComponentState::Running);
        let is_read = |field: &str| expressions.iter().any(|expression| expression.reads("etcd", field));
        json!(EtcdVariable {
            leader: is_read("leader").then(|| LeaderVariable::of(leader, &members)),
            members: is_read("members").then(|| members.iter().map(MemberVariable::of).collect()),
            term: is_read("term").then(|| running().map(|member| member.term).max().unwrap_or(0)),
            revision: is_read("revision").then(|| running().map(|member| member.revision).max().unwrap_or(0)),
            term_at_task_start: is_read("termAtTaskStart").then_some(task_start.term),
            leader_at_task_start: is_read("leaderAtTaskStart").then(|| task_start.leader.unwrap_or_default()),
        })
    }

    /// The `faults` variable, which has the injected faults by id.
    fn faults_value(&self) -> Value {
        let seconds_into_task = |millis: u64| self.since_task_began(Duration::from_millis(millis));
        let mut faults = Map::new();
        for fault in self.fault_reports().into_iter().filter(|fault| fault.error.is_none()) {
            let variable = FaultVariable {
                target: &fault.target,
                name: fault.target.rsplit('/').next().unwrap_or_default(),
                at: seconds_into_task(fault.at_ms),
                healed_at: fault.healed_ms.map(seconds_into_task),
            };
            faults.insert(fault.id, json!(variable));
        }
        Value::Object(faults)
    }
}

/// The variable `etcd`. Unread fields are left out, so that their changes cause no new evaluation.
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct EtcdVariable<'a> {
    #[serde(skip_serializing_if = "Option::is_none")]
    leader: Option<LeaderVariable>,
    #[serde(skip_serializing_if = "Option::is_none")]
    members: Option<Vec<MemberVariable<'a>>>,
    #[serde(skip_serializing_if = "Option::is_none")]
    term: Option<u64>,
    #[serde(skip_serializing_if = "Option::is_none")]
    revision: Option<i64>,
    #[serde(skip_serializing_if = "Option::is_none")]
    term_at_task_start: Option<u64>,
    #[serde(skip_serializing_if = "Option::is_none")]
    leader_at_task_start: Option<String>,
}

/// `etcd.leader`. Both fields are empty if there is no leader.
#[derive(Serialize)]
struct LeaderVariable {
    name: String,
    id: String,
}

impl LeaderVariable {
    fn of(name: Option<String>, members: &[MemberStatus]) -> LeaderVariable {
        let member = members.iter().find(|member| Some(&member.name) == name.as_ref());
        let id = member.map(|member| hexadecimal(member.id));
        LeaderVariable { name: name.unwrap_or_default(), id: id.unwrap_or_default() }
    }
}

/// An item of `etcd.members`.
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct MemberVariable<'a> {
    name: &'a str,
    id: String,
    running: bool,
    is_leader: bool,
    role: &'static str,
    term: u64,
    last_index: u64,
    commit_index: u64,
    applied_index: u64,
    revision: i64,
}

impl MemberVariable<'_> {
    fn of(member: &MemberStatus) -> MemberVariable<'_> {
        MemberVariable {
            name: &member.name,
            id: hexadecimal(member.id),
            running: member.state == ComponentState::Running,
            is_leader: member.is_leader,
            role: member.role,
            term: member.term,
            last_index: member.raft_index,
            commit_index: member.commit_index,
            applied_index: member.applied_index,
            revision: member.revision,
        }
    }
}

/// An entry of `faults`. Its times are in seconds since the start of the task.
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct FaultVariable<'a> {
    target: &'a str,
    /// The target without its kind, as used by etcdctl and kubectl.
    name: &'a str,
    at: f64,
    healed_at: Option<f64>,
}

/// The fields of a member that a write does not change. They are only compared, so they need no names.
fn role_of(member: &MemberStatus) -> Value {
    let is_running = member.state == ComponentState::Running;
    json!([member.name, member.id, is_running, member.is_leader, member.role, member.term])
}

fn evaluate(condition: &Condition, variables: &SharedVariables) -> Result<Value, Text> {
    condition.cel.eval(&variables.copied()).map_err(|error| Text::plain(error.to_string()))
}

/// Evaluates a condition. Fails if the result is not a boolean.
fn evaluate_to_bool(condition: &Condition, variables: &SharedVariables) -> Result<bool, Text> {
    match evaluate(condition, variables)? {
        Value::Bool(holds) => Ok(holds),
        other => Err(not_a_boolean(&other)),
    }
}

/// Formats an id like etcdctl.
fn hexadecimal(id: u64) -> String {
    format!("{id:x}")
}
