//! `event`: checks that the cluster recorded an Event.

use std::sync::Arc;

use futures::future::BoxFuture;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use crate::files::variants::Secrets;
use crate::run::state::{Run, objects_of};
use crate::run::verbs::{CheckResult, CheckVerb, Input, Validator};
use crate::syntax::objects::ObjectRef;
use crate::text::{Text, text};

/// `event: {reason: NodeNotReady, regarding: {kind: Node, name: worker2}}`
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
pub struct EventCheck {
    /// The event's reason, such as FailedScheduling.
    pub reason: String,
    /// The object that the event is about.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub regarding: Option<ObjectRef>,
    /// Text that the event's message must contain.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub message_contains: Option<String>,
    /// The component that reported the event, such as default-scheduler.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub source: Option<String>,
}

impl CheckVerb for EventCheck {
    fn input(&self) -> Input {
        Input::State
    }

    fn events(&self) -> Option<ObjectRef> {
        Some(ObjectRef { field_selector: Some(format!("reason={}", self.reason)), ..ObjectRef::all_events() })
    }

    fn evaluate<'a>(&'a self, run: &'a Arc<Run>, secrets: &'a Secrets) -> BoxFuture<'a, CheckResult> {
        Box::pin(async move {
            let expected = self.description();
            match run.read(&ObjectRef::all_events()).await {
                Err(error) => CheckResult::failed(expected, error),
                Ok(events) => {
                    let events = objects_of(&events);
                    let matching: Vec<&Value> = events.iter().filter(|event| self.matches(event)).collect();
                    let same_reason: Vec<String> = events
                        .iter()
                        .filter(|e| e["reason"] == self.reason)
                        .filter_map(|e| Some(secrets.found(e["message"].as_str()?)))
                        .take(3)
                        .collect();
                    let actual = match (matching.first(), same_reason.as_slice()) {
                        (Some(event), _) => {
                            Text::plain(secrets.found(event["message"].as_str().unwrap_or_default()))
                        }
                        (None, []) => {
                            text!("none of the {total} events has this reason", total = events.len())
                        }
                        (None, messages) => text!(
                            "events with this reason do not match: {messages}",
                            messages = messages.join(" / ")
                        ),
                    };
                    let evidence = json!({"events": matching.iter().take(3).map(|event| event["message"].clone()).collect::<Vec<_>>()});
                    CheckResult::one(!matching.is_empty(), expected, actual).with_evidence(evidence)
                }
            }
        })
    }

    fn validate(&self, at: &str, validator: &mut Validator<'_>) {
        match &self.regarding {
            Some(regarding) => validator.object(&format!("{at}/regarding"), regarding),
            None => validator.api_server(at),
        }
    }
}

impl EventCheck {
    fn matches(&self, event: &Value) -> bool {
        let about = &event["involvedObject"];
        let regards = |object: &ObjectRef| {
            about["kind"] == object.kind
                && object.name.as_ref().is_none_or(|name| about["name"] == *name)
                && object.namespace.as_ref().is_none_or(|namespace| about["namespace"] == *namespace)
        };
        let contains =
            |text: &String| event["message"].as_str().is_some_and(|message| message.contains(text.as_str()));
        let component = |source: &String| {
            event["source"]["component"] == *source || event["reportingComponent"] == *source
        };
        event["reason"] == self.reason
            && self.regarding.as_ref().is_none_or(regards)
            && self.message_contains.as_ref().is_none_or(contains)
            && self.source.as_ref().is_none_or(component)
    }

    fn description(&self) -> Text {
        let mut text = text!("an event {reason}", reason = self.reason);
        if let Some(regarding) = &self.regarding {
            text = text!("{text} about {object}", object = regarding.description());
        }
        if let Some(contains) = &self.message_contains {
            text = text!("{text} with a message containing \"{contains}\"");
        }
        text
    }
}
