//! `wait`: waits for a duration or a condition.

use std::borrow::Cow;
use std::sync::Arc;

use futures::future::BoxFuture;
use labkit_notation::cel::Condition;
use labkit_notation::duration::LabDuration;
use labkit_notation::objects::ObjectRef;
use labkit_run::state::Run;
use labkit_run::{StepResult, Validator};
use labkit_text::{Text, text};
use schemars::{JsonSchema, Schema, SchemaGenerator, json_schema};
use serde::{Deserialize, Deserializer, Serialize, Serializer};

use crate::step_verb::{StepContext, StepVerb};

/// `wait: 10s`, or `wait: {until: "etcd.leader.name != ''", atMost: 30s}`.
#[derive(Debug, Clone, PartialEq)]
pub enum Wait {
    For(LabDuration),
    Until { condition: Condition, at_most: LabDuration },
}

#[derive(Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
struct WaitUntil {
    /// The condition.
    until: Condition,
    /// The maximum time to wait. If the condition does not hold by then, the step fails.
    #[serde(default = "default_at_most")]
    at_most: LabDuration,
}

fn default_at_most() -> LabDuration {
    LabDuration::seconds(60)
}

impl StepVerb for Wait {
    fn is_portable(&self) -> bool {
        match self {
            Wait::For(_) => true,
            Wait::Until { condition, .. } => labkit_run::state::is_portable(condition),
        }
    }

    fn run<'a>(&'a self, run: &'a Arc<Run>, _: StepContext<'a>) -> BoxFuture<'a, StepResult> {
        Box::pin(async move {
            match self {
                Wait::For(span) => tokio::time::sleep(span.0).await,
                Wait::Until { condition, at_most } => {
                    let source = condition.cel.source();
                    let held = run.wait_for_condition(condition, at_most.0).await;
                    held.map_err(|why| text!("timed out after {at_most} waiting for {source} ({why})"))?;
                }
            }
            Ok(String::new())
        })
    }

    fn command(&self) -> String {
        match self {
            Wait::For(span) => format!("sleep {span}"),
            Wait::Until { condition, .. } => format!("# wait until {}", condition.cel.source()),
        }
    }

    fn account(&self, _: Option<&ObjectRef>) -> Text {
        match self {
            Wait::For(time) => text!("We waited {time}."),
            Wait::Until { .. } => text!("We waited for the cluster."),
        }
    }

    fn validate(&self, at: &str, _: StepContext<'_>, validator: &mut Validator<'_>) {
        if let Wait::Until { condition, .. } = self {
            validator.condition(&format!("{at}/until"), condition);
        }
    }
}

impl Serialize for Wait {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        match self {
            Wait::For(span) => span.serialize(serializer),
            Wait::Until { condition, at_most } => {
                WaitUntil { until: condition.clone(), at_most: *at_most }.serialize(serializer)
            }
        }
    }
}

impl<'de> Deserialize<'de> for Wait {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Wait, D::Error> {
        let value = serde_json::Value::deserialize(deserializer)?;
        let parsed = if value.is_string() {
            serde_json::from_value(value).map(Wait::For)
        } else {
            serde_json::from_value(value)
                .map(|WaitUntil { until, at_most }| Wait::Until { condition: until, at_most })
        };
        parsed.map_err(serde::de::Error::custom)
    }
}

impl JsonSchema for Wait {
    fn schema_name() -> Cow<'static, str> {
        "Wait".into()
    }

    fn json_schema(generator: &mut SchemaGenerator) -> Schema {
        let span = generator.subschema_for::<LabDuration>();
        let until = generator.subschema_for::<WaitUntil>();
        json_schema!({"anyOf": [span, until]})
    }
}
