//! Raft in slow motion: holds the messages between etcd members and delivers them one at a time. The members themselves
//! are not changed. The clock must not advance meanwhile. In virtual pace it does not advance by itself, but a live lab
//! must stop it.

use labkit_etcd::MemberStatus;
use labkit_sim::{HeldMessage, Rule};
use labkit_text::{Text, text};
use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::cluster::Cluster;

/// The reason why messages were not held, released or delivered.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("{}", self.text().en)]
pub enum SlowMotionError {
    HeldAlready,
    NotHeld,
    NothingOnTheWay,
    ExternalEtcd,
}

impl SlowMotionError {
    /// The message in every language.
    pub fn text(&self) -> Text {
        match self {
            Self::HeldAlready => text!("the messages between the members are held already"),
            Self::NotHeld => text!("the messages between the members are not held"),
            Self::NothingOnTheWay => {
                text!("no message is on the way: the members wait for a request, or for time to pass")
            }
            Self::ExternalEtcd => text!("the messages of an external etcd cannot be held"),
        }
    }
}

/// A message between two etcd members.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct RaftMessage {
    pub from: String,
    pub to: String,
    /// Type of the message: `AppendEntries`, `Vote` and so on.
    pub kind: String,
    /// Fields by name, as in the trace: `term`, `prevIndex`, `entries`, `commit` and so on.
    pub fields: Value,
}

/// The Raft state of an etcd member.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct RaftMember {
    pub name: String,
    /// `leader`, `follower`, `candidate`, `learner` or `down`.
    pub role: String,
    pub term: u64,
    pub last_index: u64,
    pub commit_index: u64,
    pub applied_index: u64,
}

/// A delivered message, and the state of the members after it.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct RaftStep {
    pub message: RaftMessage,
    pub members: Vec<RaftMember>,
}

/// The state of the members and their messages.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct RaftView {
    pub held: bool,
    /// Messages delivered by the last call.
    pub delivered: Vec<RaftStep>,
    /// Held messages, in the order of their delivery.
    pub waiting: Vec<RaftMessage>,
    pub members: Vec<RaftMember>,
}

impl From<HeldMessage> for RaftMessage {
    fn from(held: HeldMessage) -> RaftMessage {
        let HeldMessage { from, to, kind, fields, .. } = held;
        RaftMessage { from, to, kind, fields }
    }
}

impl RaftMessage {
    /// Returns the fields as text: `term=2 prevIndex=5 entries=1 commit=5`. A heartbeat is marked first, so that the
    /// mark is visible in a narrow terminal.
    pub fn described(&self) -> String {
        let fields = self.fields.as_object().into_iter().flatten();
        let fields = fields.filter(|(name, _)| *name != "heartbeat");
        let fields = fields.map(|(name, value)| match value {
            Value::String(text) => format!("{name}={text}"),
            value => format!("{name}={value}"),
        });
        let is_heartbeat = self.fields.get("heartbeat") == Some(&Value::Bool(true));
        let mark = is_heartbeat.then(|| "heartbeat=true".to_owned());
        mark.into_iter().chain(fields).collect::<Vec<_>>().join(" ")
    }
}

impl Cluster {
    /// Holds all further messages between etcd members.
    pub fn hold_messages(&self) -> Result<(), SlowMotionError> {
        let etcd = self.inner.etcd.as_ref().ok_or(SlowMotionError::ExternalEtcd)?;
        let mut rule = self.hold_rule();
        if rule.is_some() {
            return Err(SlowMotionError::HeldAlready);
        }
        let among = etcd.members().into_iter().map(|member| member.name).collect();
        *rule = Some(self.world().network().add(Rule::Hold { among }));
        Ok(())
    }

    /// Delivers the held messages and stops holding further ones.
    pub async fn release_messages(&self) -> Result<(), SlowMotionError> {
        let rule = self.hold_rule().take().ok_or(SlowMotionError::NotHeld)?;
        self.world().network().remove(rule);
        self.world().settle().await;
        Ok(())
    }

    /// Delivers up to `count` held messages, oldest first. After each message, waits until the members have processed
    /// it.
    pub async fn deliver_messages(&self, count: u32) -> Result<RaftView, SlowMotionError> {
        if !self.holds_messages() {
            return Err(SlowMotionError::NotHeld);
        }
        self.world().settle().await;
        let mut delivered = Vec::new();
        for _ in 0..count {
            let Some(held) = self.world().network().deliver_next() else { break };
            self.world().settle().await;
            delivered.push(RaftStep { message: held.into(), members: self.raft_members() });
        }
        if delivered.is_empty() {
            return Err(SlowMotionError::NothingOnTheWay);
        }
        Ok(RaftView { delivered, ..self.raft_view()? })
    }

    pub fn holds_messages(&self) -> bool {
        self.hold_rule().is_some()
    }

    /// Returns the state of the members and the held messages.
    pub fn raft_view(&self) -> Result<RaftView, SlowMotionError> {
        if self.inner.etcd.is_none() {
            return Err(SlowMotionError::ExternalEtcd);
        }
        let waiting = self.world().network().held().into_iter().map(RaftMessage::from).collect();
        let members = self.raft_members();
        Ok(RaftView { held: self.holds_messages(), delivered: Vec::new(), waiting, members })
    }

    fn raft_members(&self) -> Vec<RaftMember> {
        let shown = |member: MemberStatus| RaftMember {
            name: member.name,
            role: member.role.to_owned(),
            term: member.term,
            last_index: member.raft_index,
            commit_index: member.commit_index,
            applied_index: member.applied_index,
        };
        self.etcd().members().into_iter().map(shown).collect()
    }

    fn hold_rule(&self) -> parking_lot::MutexGuard<'_, Option<labkit_sim::RuleId>> {
        self.inner.held.lock()
    }
}
