//! `raft`: holds Raft messages and delivers them one at a time.

use std::borrow::Cow;
use std::sync::Arc;

use futures::future::BoxFuture;
use labkit_cluster::{RaftMember, RaftView, SlowMotionError};
use labkit_run::StepResult;
use labkit_run::state::Run;
use labkit_text::{Text, text};
use schemars::{JsonSchema, Schema, SchemaGenerator, json_schema};
use serde::{Deserialize, Deserializer, Serialize, Serializer};

use crate::step_verb::{StepContext, StepVerb};

/// Maximum number of messages that one step delivers.
const DELIVERED_MAX: u32 = 1000;

/// `raft: hold`, `raft: {deliver: 1}` or `raft: release`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Raft {
    /// Stops the delivery of messages between members.
    Hold,
    /// Delivers this number of messages.
    Deliver(u32),
    /// Resumes normal delivery.
    Release,
}

#[derive(Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
struct Deliver {
    /// The number of held messages to deliver, oldest first.
    #[schemars(range(min = 1, max = 1000))]
    deliver: u32,
}

impl Raft {
    pub async fn perform(self, run: &Run) -> Result<RaftView, Text> {
        run.simulation().wake().await;
        let done = match self {
            Raft::Hold => run.simulation().hold_messages().and_then(|()| run.simulation().raft_view()),
            Raft::Deliver(count) => run.simulation().deliver_messages(count.min(DELIVERED_MAX)).await,
            Raft::Release => match run.simulation().release_messages().await {
                Ok(()) => run.simulation().raft_view(),
                Err(error) => Err(error),
            },
        };
        run.note_holding();
        done.map_err(|error| match error {
            SlowMotionError::NotHeld => {
                text!("{reason}; hold them with `raft: hold` or `labkit raft hold`", reason = error.text())
            }
            _ => error.text(),
        })
    }
}

impl StepVerb for Raft {
    fn run<'a>(&'a self, run: &'a Arc<Run>, _: StepContext<'a>) -> BoxFuture<'a, StepResult> {
        Box::pin(async move { Ok(output(&self.perform(run).await?)) })
    }

    fn command(&self) -> String {
        match self {
            Raft::Hold => "labkit raft hold".to_owned(),
            Raft::Deliver(1) => "labkit raft deliver".to_owned(),
            Raft::Deliver(count) => format!("labkit raft deliver {count}"),
            Raft::Release => "labkit raft release".to_owned(),
        }
    }
}

/// Output of the step: each delivered message, followed by the state of the members.
fn output(view: &RaftView) -> String {
    let mut lines = Vec::new();
    for step in &view.delivered {
        let message = &step.message;
        lines.push(format!("{} -> {}: {} {}", message.from, message.to, message.kind, message.described()));
        lines.extend(step.members.iter().map(member_line));
    }
    if view.delivered.is_empty() {
        lines.extend(view.members.iter().map(member_line));
    }
    if view.held {
        lines.push(format!("in flight: {}", view.waiting.len()));
    }
    lines.join("\n")
}

fn member_line(member: &RaftMember) -> String {
    let RaftMember { name, role, term, last_index, commit_index, applied_index } = member;
    format!("  {name} {role} term={term} last={last_index} commit={commit_index} applied={applied_index}")
}

impl Serialize for Raft {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        match self {
            Raft::Hold => "hold".serialize(serializer),
            Raft::Release => "release".serialize(serializer),
            Raft::Deliver(deliver) => Deliver { deliver: *deliver }.serialize(serializer),
        }
    }
}

impl<'de> Deserialize<'de> for Raft {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Raft, D::Error> {
        let value = serde_json::Value::deserialize(deserializer)?;
        match value.as_str() {
            Some("hold") => Ok(Raft::Hold),
            Some("release") => Ok(Raft::Release),
            Some(other) => Err(serde::de::Error::custom(format!(
                "expected hold, release or {{deliver: 1}}, found {other:?}"
            ))),
            None => match serde_json::from_value(value) {
                Ok(Deliver { deliver: 0 }) => Err(serde::de::Error::custom("`deliver` must be at least 1")),
                Ok(Deliver { deliver }) => Ok(Raft::Deliver(deliver)),
                Err(error) => Err(serde::de::Error::custom(error)),
            },
        }
    }
}

impl JsonSchema for Raft {
    fn schema_name() -> Cow<'static, str> {
        "Raft".into()
    }

    fn json_schema(generator: &mut SchemaGenerator) -> Schema {
        let deliver = generator.subschema_for::<Deliver>();
        json_schema!({"anyOf": [{"type": "string", "enum": ["hold", "release"]}, deliver]})
    }
}
