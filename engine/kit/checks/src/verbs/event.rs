//! `event`: checks that the cluster recorded an Event.

use std::sync::Arc;

use futures::future::BoxFuture;
use labkit_api::json::Json;
use labkit_notation::objects::ObjectRef;
use labkit_run::findings::bounds::{like, wanted};
use labkit_run::findings::{Fact, Finding};
use labkit_run::state::{Run, objects_of};
use labkit_run::{CheckResult, Validator};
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
    fn is_portable(&self) -> bool {
        true
    }

    fn input(&self) -> Input {
        Input::State
    }

    fn events(&self) -> Option<ObjectRef> {
        Some(ObjectRef { field_selector: Some(format!("reason={}", self.reason)), ..ObjectRef::all_events() })
    }

    fn evaluate<'a>(&'a self, run: &'a Arc<Run>) -> BoxFuture<'a, CheckResult> {
        Box::pin(async move {
            let events = match run.read(&ObjectRef::all_events()).await {
                Ok(events) => events,
                Err(error) => return CheckResult::failed(error),
            };
            let events = objects_of(&events);
            let matching: Vec<&Value> = events.iter().filter(|event| self.matches(event)).collect();
            let mut facts =
                vec![Fact::new("", matching.len()).wanting(like(&wanted(None, None, None), &self.pattern()))];
            let nearest =
                matching.first().copied().or(events.iter().rfind(|event| event["reason"] == self.reason));
            if let Some(event) = nearest {
                let about = &event["involvedObject"];
                let object = format!("{}/{}", about["kind"].text().to_lowercase(), about["name"].text());
                facts.push(Fact::new(format!("{} {object}", self.reason), event["message"].clone()));
            }
            let finding = Finding::about("events", facts).with_command("kubectl get events -A".to_owned());
            let messages: Vec<&Value> = matching.iter().take(3).map(|event| &event["message"]).collect();
            CheckResult::one(!matching.is_empty(), finding).with_evidence(json!({"events": messages}))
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

    /// The check as a lab file has it.
    fn pattern(&self) -> Value {
        let mut pattern = json!(self);
        if let Some(regarding) = &self.regarding {
            pattern["regarding"] = regarding.to_string().into();
        }
        pattern
    }
}
