//! `event`: checks that the cluster recorded an Event.

use std::sync::Arc;

use futures::future::BoxFuture;

use labkit_notation::objects::ObjectRef;
use labkit_run::findings::bounds::{like, wanted};
use labkit_run::findings::{Fact, Finding};
use labkit_run::state::{Run, objects_of};
use labkit_run::{CheckResult, Validator};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use crate::check_verb::{CheckVerb, Input, Sort};

/// The most messages in the evidence.
const MESSAGES_MAX: usize = 3;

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

/// The fields of an Event that the check reads.
#[derive(Default, Deserialize)]
#[serde(default, rename_all = "camelCase")]
struct Event<'a> {
    reason: Option<&'a str>,
    message: Option<&'a str>,
    #[serde(borrow)]
    involved_object: InvolvedObject<'a>,
    #[serde(borrow)]
    source: Option<EventSource<'a>>,
    reporting_component: Option<&'a str>,
}

#[derive(Default, Deserialize)]
struct InvolvedObject<'a> {
    kind: Option<&'a str>,
    namespace: Option<&'a str>,
    name: Option<&'a str>,
}

#[derive(Deserialize)]
struct EventSource<'a> {
    component: Option<&'a str>,
}

impl CheckVerb for EventCheck {
    fn is_portable(&self) -> bool {
        true
    }

    fn input(&self) -> Input {
        Input::State
    }

    fn sort(&self) -> Sort {
        Sort::Event
    }

    fn needed(&self) -> Vec<ObjectRef> {
        Vec::new()
    }

    fn events(&self) -> Option<ObjectRef> {
        Some(ObjectRef { field_selector: Some(format!("reason={}", self.reason)), ..ObjectRef::all_events() })
    }

    fn evaluate<'a>(&'a self, run: &'a Arc<Run>) -> BoxFuture<'a, CheckResult> {
        Box::pin(async move {
            match run.read(&ObjectRef::all_events()).await {
                Ok(events) => self.judge(objects_of(&events)),
                Err(error) => CheckResult::failed(error),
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
    fn judge(&self, events: &[Value]) -> CheckResult {
        let mut with_reason: Vec<Event<'_>> =
            events.iter().filter_map(|event| Event::deserialize(event).ok()).collect();
        with_reason.retain(|event| event.reason == Some(self.reason.as_str()));
        let matching: Vec<&Event<'_>> = with_reason.iter().filter(|event| self.matches(event)).collect();

        let at_least_one = wanted(None, Some(1), None);
        let mut facts = vec![Fact::new("", matching.len()).wanting(like(&at_least_one, &self.pattern()))];
        // Without a match, the last Event with the same reason is the nearest one.
        if let Some(event) = matching.first().copied().or(with_reason.last()) {
            let kind = event.involved_object.kind.unwrap_or("").to_lowercase();
            let name = event.involved_object.name.unwrap_or("");
            facts.push(Fact::new(format!("{} {kind}/{name}", self.reason), json!(event.message)));
        }
        let finding = Finding::about("events", facts).with_command("kubectl get events -A".to_owned());
        let messages: Vec<Option<&str>> =
            matching.iter().take(MESSAGES_MAX).map(|event| event.message).collect();
        CheckResult::one(!matching.is_empty(), finding).with_evidence(json!({"events": messages}))
    }

    /// Compares the fields other than the reason.
    fn matches(&self, event: &Event<'_>) -> bool {
        let involved = &event.involved_object;
        let regards = |object: &ObjectRef| {
            involved.kind == Some(object.kind.as_str())
                && object.name.as_deref().is_none_or(|name| involved.name == Some(name))
                && object.namespace.as_deref().is_none_or(|namespace| involved.namespace == Some(namespace))
        };
        let contains = |text: &str| event.message.is_some_and(|message| message.contains(text));
        let components =
            [event.source.as_ref().and_then(|source| source.component), event.reporting_component];
        self.regarding.as_ref().is_none_or(regards)
            && self.message_contains.as_deref().is_none_or(contains)
            && self.source.as_deref().is_none_or(|source| components.contains(&Some(source)))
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
