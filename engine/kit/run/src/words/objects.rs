//! Names objects and selections of objects, and states their health.

use labkit_api::json::Json;
use labkit_api::selector::{FieldRequirement, FieldSelector, LabelSelector, Operator, Requirement};
use labkit_notation::objects::ObjectRef;
use labkit_notation::template::plain_text;
use labkit_text::{Language, Text, text};
use serde_json::Value;

use super::bounds::there_are;
use super::values::fitting;
use super::{Words, broken_first, sentences, since};
use crate::secrets::MASK;

impl Words<'_> {
    /// Names an object of the cluster: `Pod web`, or `the task's Pod` if the name has a variant.
    pub fn object(&self, object: &Value) -> Text {
        if is_event(object) {
            let (reason, about) = (self.found(&plain_text(&object["reason"])), &object["involvedObject"]);
            return text!(
                "the Event {reason} about {about}",
                about = self.named(&about["kind"], &about["name"])
            );
        }
        self.named(&object["kind"], &object["metadata"]["name"])
    }

    fn named(&self, kind: &Value, name: &Value) -> Text {
        named(&plain_text(kind), &self.secrets.found(&plain_text(name)))
    }

    /// Names what a check refers to: `Pod web in the namespace shop`, or `Pods with the label app=web`.
    pub fn selection(&self, of: &ObjectRef, is_plural: bool) -> Text {
        let mut objects = match &of.name {
            Some(name) if self.secrets.written(&of.kind) != of.kind => self.written(name),
            Some(name) => named(&of.kind, &self.secrets.written(name)),
            None if is_plural => plural(&of.kind),
            None => Text::plain(&of.kind),
        };
        let labels = of.label_selector.as_deref().and_then(|labels| LabelSelector::parse(labels).ok());
        let fields = of.field_selector.as_deref().and_then(|fields| FieldSelector::parse(fields).ok());
        let labels = labels.iter().flat_map(LabelSelector::requirements).map(|one| self.label_clause(one));
        let fields = fields.iter().flat_map(FieldSelector::requirements).map(|one| self.field_clause(one));
        for clauses in labels.chain(fields) {
            objects = text!("{objects} {clauses}");
        }
        match of.namespace.as_deref() {
            None | Some("default") => objects,
            Some(namespace) => {
                text!("{objects} in the namespace {namespace}", namespace = self.written(namespace))
            }
        }
    }

    fn label_clause(&self, Requirement { key, operator, values }: &Requirement) -> Text {
        let key = self.written(key);
        let values = values.iter().map(|value| self.written(value));
        let value = values.reduce(|value, next| text!("{value} or {next}")).unwrap_or_default();
        match operator {
            Operator::Equals | Operator::DoubleEquals | Operator::In => text!("with the label {key}={value}"),
            Operator::NotEquals | Operator::NotIn => text!("without the label {key}={value}"),
            Operator::Exists => text!("with the label {key}"),
            Operator::DoesNotExist => text!("without the label {key}"),
            Operator::GreaterThan => text!("whose label {key} is above {value}"),
            Operator::LessThan => text!("whose label {key} is below {value}"),
        }
    }

    fn field_clause(&self, FieldRequirement { path, equals, value }: &FieldRequirement) -> Text {
        let (field, is_empty, value) =
            (path.rsplit('.').next().unwrap_or_default(), value.is_empty(), self.written(value));
        match (path.as_str(), *equals) {
            ("spec.nodeName", true) if is_empty => text!("without a node"),
            ("spec.nodeName", false) if is_empty => text!("with a node"),
            ("spec.nodeName", true) => text!("on the node {value}"),
            ("spec.nodeName", false) => text!("outside the node {value}"),
            ("status.phase", true) => text!("in the phase {value}"),
            ("involvedObject.name", true) => text!("about {value}"),
            (_, true) => text!("whose {field} is {value}"),
            (_, false) => text!("whose {field} is not {value}"),
        }
    }

    /// Says how many objects a selection has. It names the broken ones and counts the others, or else names them all.
    pub fn census(&self, of: &ObjectRef, objects: &[Value]) -> Text {
        if of.name.is_some() {
            return self.fact(&self.selection(of, false), "", objects.first());
        }
        let broken = Vec::from_iter(objects.iter().filter_map(|object| self.trouble(object)));
        if broken.is_empty() {
            return self.roll(of, objects);
        }
        let healthy = objects.len() - broken.len();
        sentences([
            broken_first(broken, healthy),
            text!("in all, {total}", total = self.total(of, objects.len())),
        ])
    }

    /// Says how many objects a selection has, and names them.
    pub fn roll(&self, of: &ObjectRef, objects: &[Value]) -> Text {
        let total = self.total(of, objects.len());
        if objects.is_empty() {
            return total;
        }
        let names = Vec::from_iter(objects.iter().map(|object| self.secrets.found(&brief(object))));
        text!("{total}: {names}", names = self.secrets.in_words(fitting(&names)))
    }

    pub(super) fn total(&self, of: &ObjectRef, count: usize) -> Text {
        there_are(Some(count as u64), None, None, |is_plural| self.selection(of, is_plural))
    }

    /// States what is wrong with an object, and since when. Returns `None` if it is healthy or has completed.
    pub fn trouble(&self, object: &Value) -> Option<Text> {
        let (metadata, status) = (&object["metadata"], &object["status"]);
        if let Some(deadline) = self.seconds_into_task(&metadata["deletionTimestamp"]) {
            let began = deadline - metadata["deletionGracePeriodSeconds"].as_i64().unwrap_or_default();
            return Some(since(text!("{owner} is being deleted", owner = self.object(object)), Some(began)));
        }
        let ready = status["conditions"].items().iter().find(|condition| condition["type"] == "Ready");
        if status["phase"] == "Succeeded" || ready.is_some_and(|ready| ready["status"] == "True") {
            return None;
        }
        let mut containers =
            status["initContainerStatuses"].items().iter().chain(status["containerStatuses"].items());
        let waiting = containers.find_map(|container| container["state"]["waiting"]["reason"].as_str());
        let phase = status["phase"].as_str().filter(|phase| matches!(*phase, "Pending" | "Failed" | "Lost"));
        let Some(state) = waiting.or(phase) else {
            return ready.map(|ready| self.condition(&self.object(object), ready));
        };
        let began = ready.map_or(&metadata["creationTimestamp"], |ready| &ready["lastTransitionTime"]);
        let sentence = text!("{owner} is not ready, with the status {state}", owner = self.object(object));
        Some(since(sentence, self.seconds_into_task(began)))
    }

    /// States a condition: `Node worker1 is not ready, with the reason KubeletNotReady (since 40s into the task)`.
    pub fn condition(&self, owner: &Text, condition: &Value) -> Text {
        let field = |name: &str| condition[name].as_str().unwrap_or_default();
        let sentence = match (field("type"), field("status")) {
            ("Ready", "True") => text!("{owner} is ready"),
            ("Ready", "False") => text!("{owner} is not ready"),
            ("Available", "True") => text!("{owner} is available"),
            ("Available", "False") => text!("{owner} is not available"),
            (name, status) => text!("the condition {name} of {owner} is {status}", name = self.found(name)),
        };
        let sentence = match field("reason") {
            "" => sentence,
            reason => text!("{sentence}, with the reason {reason}", reason = self.found(reason)),
        };
        since(sentence, self.seconds_into_task(&condition["lastTransitionTime"]))
    }
}

fn named(kind: &str, masked_name: &str) -> Text {
    if masked_name.contains(MASK) {
        text!("the task's {kind}")
    } else {
        format!("{kind} {masked_name}").into()
    }
}

/// Only English inflects the name of a kind.
fn plural(kind: &str) -> Text {
    let english = match kind.strip_suffix("icy") {
        Some(stem) => format!("{stem}icies"),
        None if kind.ends_with("ss") => format!("{kind}es"),
        None => format!("{}s", kind.trim_end_matches('s')),
    };
    let write = |language: Language| if language == Language::En { english.clone() } else { kind.to_owned() };
    Text::from_fn(Language::with_catalogue(), write)
}

/// For example `web-1 (Running, worker2)`. The name of an Event is generated and does not help a reader.
fn brief(object: &Value) -> String {
    if is_event(object) {
        let about = |field: &str| plain_text(&object["involvedObject"][field]);
        return format!("{} ({} {})", plain_text(&object["reason"]), about("kind"), about("name"));
    }
    let name = plain_text(&object["metadata"]["name"]);
    let details = [object["status"]["phase"].as_str(), object["spec"]["nodeName"].as_str()];
    let details = Vec::from_iter(details.into_iter().flatten());
    if details.is_empty() { name } else { format!("{name} ({})", details.join(", ")) }
}

pub fn is_event(value: &Value) -> bool {
    value["reason"].is_string() && value["involvedObject"]["name"].is_string()
}

pub fn is_condition(value: &Value) -> bool {
    value["type"].is_string() && value["status"].is_string()
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::secrets::Secrets;

    #[test]
    fn the_broken_object_comes_first_and_the_healthy_ones_are_counted() {
        let pod = |name: &str, ready: &str, state: Value| {
            json!({"kind": "Pod", "metadata": {"name": name}, "status": {
                "phase": "Running", "containerStatuses": [{"state": state}],
                "conditions": [{"type": "Ready", "status": ready, "lastTransitionTime": "1970-01-01T00:01:20Z"}],
            }})
        };
        let mut pods = vec![pod("good", "True", json!({})); 30];
        pods.push(pod("bad", "False", json!({"waiting": {"reason": "CrashLoopBackOff"}})));
        let of = serde_json::from_value(json!({"kind": "Pod", "labelSelector": "app=web"})).unwrap();
        assert_eq!(
            Words::without_run(&Secrets::default()).census(&of, &pods).en,
            "Pod bad is not ready, with the status CrashLoopBackOff (since 1m20s into the task); 30 others are \
             fine; in all, there are 31 Pods with the label app=web"
        );
    }
}
