//! `when`: steps that turn any check into a trial.

use std::borrow::Cow;

use labkit_notation::objects::ObjectRef;
use labkit_steps::{DISRUPTIONS, Step};
use schemars::{JsonSchema, Schema, SchemaGenerator, json_schema};
use serde::de::Error as _;
use serde::{Deserialize, Deserializer, Serialize};
use serde_json::{Value, json};

#[derive(Debug, Clone, PartialEq, Serialize)]
pub struct WhenStep(pub Step);

impl WhenStep {
    pub(super) fn object_mut(&mut self) -> Option<&mut ObjectRef> {
        match &mut self.0 {
            Step { replace_pods: Some(step), .. } => Some(&mut step.0),
            Step { hang: Some(step), .. } => Some(&mut step.0),
            Step { leak: Some(step), .. } => Some(&mut step.0),
            Step { lose_node: Some(step), .. } => Some(&mut step.0),
            _ => None,
        }
    }
}

impl<'de> Deserialize<'de> for WhenStep {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<WhenStep, D::Error> {
        let step = match Value::deserialize(deserializer)? {
            Value::String(verb) => json!({verb: ObjectRef::default()}),
            step => step,
        };
        serde_json::from_value(step).map(WhenStep).map_err(D::Error::custom)
    }
}

impl JsonSchema for WhenStep {
    fn schema_name() -> Cow<'static, str> {
        "WhenStep".into()
    }

    fn json_schema(generator: &mut SchemaGenerator) -> Schema {
        json_schema!({"anyOf": [{"type": "string", "enum": DISRUPTIONS}, generator.subschema_for::<Step>()]})
    }
}
