//! Tests `labkit why` on incidents that a student causes.

mod health;
mod past;
mod stuck;

use labkit_commands::arguments::LabSelector;
use labkit_commands::why::{self, WhyArguments};
use labkit_live::protocol::requests;
use labkit_screen::{Exit, Screen};
use labkit_text::Language;
use serde_json::{Value, json};

use crate::student::Student;

const CLUSTER: &str = "\
cluster: {etcd: {members: 1}, apiServer: {}, controllerManager: {}, scheduler: {}, nodes: {count: 1}, unknownImages: standIn}
";

const TASK: &str = "    checks: [{id: a, title: A, points: 1, answer: {id: a, equals: '1'}}]\n";

fn lab(setup: &str, task: &str) -> String {
    format!("{CLUSTER}setup: [{setup}]\ntasks:\n  - id: {task}\n{TASK}")
}

/// `words` are the object, and then maybe `--history` or `--ko`.
async fn check(student: &Student, words: &str, exit: Exit, texts: &[&str]) -> String {
    let (object, flag) = words.split_once(' ').unwrap_or((words, ""));
    let object = Some(object.to_owned()).filter(|object| !object.is_empty());
    let history = flag == "--history";
    let selector = LabSelector { name: None };
    let arguments = WhyArguments { object, object_name: None, namespace: None, history, selector };
    let language = if flag == "--ko" { Language::Ko } else { Language::En };
    let screen = Screen { language, ..student.screen.clone() };
    student.check(why::run(&screen, &student.lab, &arguments), exit, texts).await
}

/// Sends a request as the student's kubectl does, and lets the cluster react. `path` is below the namespace `default`.
async fn send(student: &Student, method: &str, path: &str, body: Value) -> Value {
    let group = if path.starts_with("deployments") { "apis/apps/v1" } else { "api/v1" };
    let client = student.lab.session().cluster().kubectl("kubectl").unwrap();
    let path = format!("/{group}/namespaces/default/{path}");
    let (code, reply) =
        client.raw(method.parse().unwrap(), &path, Some(body).filter(Value::is_object)).await.unwrap();
    let reply: Value = serde_json::from_slice(&reply).unwrap();
    assert!(code < 300, "{reply}");
    wait(student, 5).await;
    reply
}

async fn wait(student: &Student, seconds: u64) {
    student.send(requests::Clock { forward_ms: seconds * 1000 }).await;
}

async fn first_pod(student: &Student) -> String {
    let pods = send(student, "GET", "pods", Value::Null).await;
    pods["items"][0]["metadata"]["name"].as_str().unwrap().to_owned()
}

fn deployment(image: &str, replicas: u32) -> Value {
    let labels = json!({"app": "web"});
    let template =
        json!({"metadata": {"labels": labels}, "spec": {"containers": [{"name": "web", "image": image}]}});
    let spec = json!({"replicas": replicas, "selector": {"matchLabels": labels}, "template": template});
    json!({"apiVersion": "apps/v1", "kind": "Deployment", "metadata": {"name": "web"}, "spec": spec})
}

/// Returns a step that creates a workload. `pod` has the fields of its pods' spec.
fn workload(kind: &str, name: &str, pod: &str) -> String {
    let labels = format!("{{app: {name}}}");
    format!(
        "{{create: {{manifest: {{apiVersion: apps/v1, kind: {kind}, metadata: {{name: {name}}}, spec: {{\
        selector: {{matchLabels: {labels}}}, template: {{metadata: {{labels: {labels}}}, spec: {{{pod}}}}}}}}}}}}}"
    )
}

/// Returns a step that creates a pod. `spec` has the fields of its spec.
fn pod(name: &str, spec: &str) -> String {
    format!(
        "{{create: {{manifest: {{apiVersion: v1, kind: Pod, metadata: {{name: {name}}}, spec: {{{spec}}}}}}}}}"
    )
}

fn lab_with_network(setup: &str) -> String {
    lab(setup, "look").replace("nodes:", "network: {}, nodes:")
}
