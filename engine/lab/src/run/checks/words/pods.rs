//! States what pods do. Like `kubectl get`, it names the symptom. The cause is for the student to find.

use labkit_api::json::Json;
use labkit_results::picture::{is_ready, pod_status};
use labkit_syntax::objects::ObjectRef;
use serde_json::Value;

use super::Words;
use crate::files::variants::MASK;
use crate::run::state::workloads::is_terminating;
use crate::text::{Text, text};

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

    pub fn number_of_pods(&self, of: &ObjectRef, count: usize) -> Text {
        let owner = self.selection(of, true);
        let pods = text!("{count} pod" | "{count} pods");
        match (of.kind.as_str(), &of.name) {
            ("Pod", Some(_)) if count == 0 => text!("{owner} is being deleted"),
            ("Pod", _) => self.total(of, count),
            (_, None) => text!("labkit counts {pods}"),
            ("Service", _) => text!("{owner} selects {what}", what = pods),
            _ => text!("{owner} has {pods}"),
        }
    }

    pub fn pod_state(&self, pod: &Value) -> Text {
        let owner = self.object(pod);
        let state = self.found(&pod_status(pod));
        match pod["spec"]["nodeName"].as_str() {
            _ if is_terminating(pod) => text!("{owner} is being deleted"),
            Some(node) => text!("{owner} on {node} has the status {state}", node = self.found(node)),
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
        Some(self.with_command(symptom, "describe replicaset", workload))
    }

    fn with_command(&self, symptom: Text, verb: &str, object: &Value) -> Text {
        let name = object["metadata"]["name"].text();
        let mut command = match object["metadata"]["namespace"].text() {
            "default" => format!("kubectl {verb} {name}"),
            namespace => format!("kubectl {verb} {name} -n {namespace}"),
        };
        if self.secrets.found(&command).contains(MASK) {
            command = format!("kubectl {verb}");
        }
        text!("{symptom}. If that lasts, `{command}` shows why")
    }
}
