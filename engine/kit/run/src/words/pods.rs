//! States what pods do. Like `kubectl get`, it names the symptom. The cause is for the student to find.

use labkit_api::json::{Json, is_terminating};
use labkit_notation::objects::ObjectRef;
use labkit_reports::picture::{is_ready, pod_status};
use labkit_text::{Text, text};
use serde_json::Value;

use super::Words;
use crate::secrets::MASK;

impl Words<'_> {
    /// For example `the pods of Deployment web`.
    pub fn pods_of(&self, of: &ObjectRef) -> Text {
        let owner = self.selection(of, true);
        if of.kind == "Pod" { owner } else { text!("the pods of {owner}") }
    }

    pub fn each_pod_of(&self, of: &ObjectRef) -> Text {
        if of.kind == "Pod" {
            return text!("each {pod}", pod = self.selection(of, false));
        }
        text!("each pod of {owner}", owner = self.selection(of, true))
    }

    /// Says that a selection has no pods at all.
    pub fn no_pods(&self, of: &ObjectRef) -> Text {
        let owner = self.selection(of, true);
        match (of.kind.as_str(), &of.name) {
            ("Pod", Some(_)) => text!("{owner} is being deleted"),
            ("Pod", None) => self.total(of, 0),
            (_, None) => text!("there are no {things}", things = text!("pods of {owner}")),
            ("Service", _) => text!("{owner} selects no pods"),
            _ => text!("{owner} has no pods"),
        }
    }

    /// States some of the pods of a selection, such as `2 pods ready`.
    pub fn has_pods(&self, of: &ObjectRef, pods: &Text) -> Text {
        let owner = self.selection(of, true);
        match (of.kind.as_str(), &of.name) {
            ("Pod", _) | (_, None) => text!("among the {owner}, labkit counts {pods}"),
            ("Service", _) => text!("{owner} selects {what}", what = pods),
            _ => text!("{owner} has {pods}"),
        }
    }

    pub fn pod_state(&self, pod: &Value) -> Text {
        let owner = self.object(pod);
        let state = self.found(&pod_status(pod));
        match pod["spec"]["nodeName"].as_str() {
            _ if is_terminating(pod) => text!("{owner} is being deleted"),
            Some(node) => text!("{owner} on {node} has the status {state}"),
            None => text!("{owner} is not assigned to a node"),
        }
    }

    /// Says that a pod is not ready, and where to look.
    pub fn unready(&self, pod: &Value) -> Text {
        let owner = self.object(pod);
        let symptom = match &*pod_status(pod) {
            _ if is_ready(pod) => {
                return text!("the status of {owner} says that it is ready, but no node runs it");
            }
            "CrashLoopBackOff" | "Error" => return self.with_command(self.pod_state(pod), "logs", pod),
            "NotReady" => text!("{owner} is running, but not ready"),
            _ => self.pod_state(pod),
        };
        self.with_command(symptom, "describe pod", pod)
    }

    /// Says that the API server refuses the pods of a workload, if it does.
    pub fn creation_failure(&self, workload: &Value) -> Option<Text> {
        let conditions = workload["status"]["conditions"].items();
        conditions
            .iter()
            .find(|condition| condition["type"] == "ReplicaFailure" && condition["status"] == "True")?;
        let symptom = text!("{owner} cannot create its pods", owner = self.object(workload));
        Some(self.with_command_line(symptom, "get events", &namespace_flag(workload)))
    }

    /// Adds a command that takes the object's name, such as `logs`.
    pub(super) fn with_command(&self, symptom: Text, verb: &str, object: &Value) -> Text {
        let name = object["metadata"]["name"].text();
        self.with_command_line(symptom, verb, &format!(" {name}{}", namespace_flag(object)))
    }

    fn with_command_line(&self, symptom: Text, verb: &str, arguments: &str) -> Text {
        if self.is_in_trial {
            return symptom;
        }
        let is_secret = self.secrets.found(arguments).contains(MASK);
        let command =
            if is_secret { format!("kubectl {verb}") } else { format!("kubectl {verb}{arguments}") };
        text!("{symptom}. If that lasts, `{command}` shows why")
    }
}

fn namespace_flag(object: &Value) -> String {
    match object["metadata"]["namespace"].text() {
        "" | "default" => String::new(),
        namespace => format!(" -n {namespace}"),
    }
}
