//! `event`: checks that the cluster recorded an Event.

use std::sync::Arc;

use futures::future::BoxFuture;
use labkit_notation::objects::ObjectRef;
use labkit_run::state::{Run, objects_of};
use labkit_run::words::{Words, sentences};
use labkit_run::{CheckResult, Secrets, Validator};
use labkit_text::{Text, text};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use crate::check_verb::{CheckVerb, Input};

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
            let words = run.words(secrets);
            let event = self.description(words);
            let expected = text!("the cluster has recorded an {event}");
            match run.read(&ObjectRef::all_events()).await {
                Err(error) => CheckResult::failed(expected, error),
                Ok(events) => {
                    let events = objects_of(&events);
                    let matching: Vec<&Value> = events.iter().filter(|event| self.matches(event)).collect();
                    let says = |event: &Value| {
                        let message = words.quoted(event["message"].as_str().unwrap_or_default());
                        text!("{event} says {message}", event = words.object(event))
                    };
                    let actual = match matching.first() {
                        Some(first) => says(first),
                        None => {
                            let similar =
                                events.iter().rfind(|other| other["reason"] == self.reason).map(says);
                            sentences(
                                [text!("the cluster has recorded no {event}")].into_iter().chain(similar),
                            )
                        }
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

    fn description(&self, words: Words<'_>) -> Text {
        let mut event = text!("Event {reason}", reason = words.written(&self.reason));
        if let Some(regarding) = &self.regarding {
            let about = words.selection(regarding, regarding.name.is_none());
            event = text!("{event} about {about}");
        }
        if let Some(source) = &self.source {
            event = text!("{message} from {from}", message = event, from = words.written(source));
        }
        if let Some(part) = &self.message_contains {
            event = text!("{message} that mentions \"{part}\"", message = event, part = words.written(part));
        }
        event
    }
}
