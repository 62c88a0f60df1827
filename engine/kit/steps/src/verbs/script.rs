//! `script`: runs a shell script from the lab's folder. The check of the same name uses it too.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use base64::prelude::{BASE64_STANDARD, Engine as _};
use futures::future::BoxFuture;
use k8s_openapi::api::core::v1::Service;
use labkit_cluster::CommandOutput;
use labkit_cluster::client::{Input, Output, Session};
use labkit_notation::object_name::ObjectName;
use labkit_notation::objects::ObjectRef;
use labkit_notation::template::plain_text;
use labkit_run::state::{Run, ScriptedEditor};
use labkit_run::{StepFailure, StepResult, Validator};
use labkit_text::{Text, text};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::step_verb::{RequestTarget, StepContext, StepVerb};

/// The longest time for which a script may run.
const MINUTES_MAX: u64 = 10;
/// The time in which a script that keeps running does its setup.
const HEAD_START: Duration = Duration::from_secs(3 * 60);
/// The size of the end of each stream that is kept.
const OUTPUT_BYTES_MAX: usize = 64 << 10;

const ROOT_KUBECONFIG: &str = "/root/.kube/config";
/// Exists only while a script runs on a node without `ROOT_KUBECONFIG`.
const SCRIPT_KUBECONFIG: &str = "/tmp/labkit-script.conf";

/// `script: {file: verify.sh}`
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
pub struct Script {
    /// A shell script in the lab's folder. It has no templates.
    #[schemars(length(min = 1))]
    pub file: String,
    /// Where the script runs: `node/worker1`, `pod/web` or `deployment/web -c proxy`. The default is the first node of
    /// the control plane, or else the first worker.
    #[serde(rename = "in", default, skip_serializing_if = "Option::is_none")]
    pub place: Option<String>,
    /// Environment variables, in addition to one for each variant.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub env: BTreeMap<String, Value>,
    /// Whether the step succeeds even if the script fails or does not end. A check cannot have this field.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub may_fail: bool,
    /// Whether the script goes on beside the student, as one that ends with `kubectl port-forward` must. The step waits
    /// for it for at most three minutes. A check cannot have this field.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub keeps_running: bool,
    /// The content of the file in base64. labkit fills it in.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub base64: Option<String>,
}

/// Where a script runs.
enum Place {
    Node(String),
    Container { of: ObjectRef, name: Option<String> },
}

impl Script {
    pub const TIME_MAX: Duration = Duration::from_secs(MINUTES_MAX * 60);

    /// Runs the script on its node or in its container. Fails if it cannot start, or does not end.
    pub async fn execute(&self, run: &Run) -> Result<CommandOutput, Text> {
        let command = self.command_line()?;
        let nodes = run.cluster.simulation().map(|simulation| simulation.spec().node_names());
        match self.place(&nodes.unwrap_or_default())? {
            Place::Node(node) => run_on_node(run, self, &node, command).await,
            Place::Container { of, name } => {
                self.within_limit(run_in_container(run, &of, name, command)).await
            }
        }
    }

    async fn within_limit<T>(&self, work: impl Future<Output = T>) -> Result<T, Text> {
        if self.keeps_running {
            return Ok(work.await);
        }
        let ended = tokio::time::timeout(Script::TIME_MAX, work).await;
        ended.map_err(|_| text!("the script had not ended after {MINUTES_MAX} minutes, so labkit stopped it"))
    }

    /// Like [`Script::execute`], but returns `None` if the script is left running.
    async fn start(&self, run: &Arc<Run>) -> Option<Result<CommandOutput, Text>> {
        if !self.keeps_running {
            return Some(self.execute(run).await);
        }
        let script = self.clone();
        let own_run = run.clone();
        let running = run.component().spawn(async move { script.execute(&own_run).await });
        tokio::time::timeout(HEAD_START, running).await.ok()?.ok()
    }

    pub fn runs_in_pod(&self) -> bool {
        matches!(self.place(&[]), Ok(Place::Container { .. }))
    }

    /// Reports the mistakes that a step and a check have in common.
    pub fn validate_fields(&self, at: &str, validator: &mut Validator<'_>) {
        let nodes = validator.node_names();
        let at_place = if self.place.is_some() { format!("{at}/in") } else { at.to_owned() };
        match self.place(&nodes) {
            Ok(Place::Node(node)) => validator.one_of(&at_place, &text!("node"), &node, &nodes),
            Ok(Place::Container { of, .. }) => validator.workload(&at_place, &of),
            Err(problem) => validator.report(&at_place, problem),
        }
    }

    /// Parses `in`. The default is the first of `nodes`, which begin with those of the control plane.
    fn place(&self, nodes: &[String]) -> Result<Place, Text> {
        let Some(place) = &self.place else {
            let missing = || text!("a script needs a node; add `nodes: {{count: 1}}` to the lab's cluster");
            return nodes.first().cloned().map(Place::Node).ok_or_else(missing);
        };
        let ObjectName { objects, container, .. } = ObjectName::of_container(place)?;
        match &objects.name {
            None => Err(text!("name one node, pod or workload, such as `node/worker1` or `deployment/web`")),
            Some(node) if objects.kind == "Node" => Ok(Place::Node(node.clone())),
            Some(_) => Ok(Place::Container { of: objects, name: container }),
        }
    }

    /// The arguments of `env`.
    fn command_line(&self) -> Result<Vec<String>, Text> {
        let bytes = self.base64.as_ref().and_then(|encoded| BASE64_STANDARD.decode(encoded).ok());
        let Some(source) = bytes.and_then(|bytes| String::from_utf8(bytes).ok()) else {
            return Err(text!("the content of the script {file} is not valid", file = self.file));
        };
        let variables = self.env.iter().map(|(name, value)| format!("{name}={}", plain_text(value)));
        Ok(variables.chain(["sh".to_owned(), "-c".to_owned(), source, self.file.clone()]).collect())
    }
}

/// Returns the last line of the output of a script. The error output counts only if there is no other.
pub fn last_line(output: &CommandOutput) -> Option<&str> {
    [&output.stdout, &output.stderr]
        .into_iter()
        .find_map(|stream| stream.trim().lines().last())
        .map(str::trim)
}

/// Runs `env` with these arguments on a node. A node without a kubeconfig gets one for that time.
async fn run_on_node(
    run: &Run,
    script: &Script,
    node: &str,
    arguments: Vec<String>,
) -> Result<CommandOutput, Text> {
    let machine = run.simulation().machine(node).ok_or_else(|| text!("there is no node {node}"))?;
    let kubeconfig =
        if machine.read_file(ROOT_KUBECONFIG).is_ok() { None } else { kubeconfig_for_nodes(run).await };
    let mut command = vec!["env".to_owned()];
    if let Some(kubeconfig) = &kubeconfig {
        machine.write_file(SCRIPT_KUBECONFIG, kubeconfig)?;
        command.push(format!("KUBECONFIG={SCRIPT_KUBECONFIG}"));
    }
    command.extend(arguments);
    let ended = script.within_limit(output_on_node(run, node, command)).await;
    if kubeconfig.is_some() {
        // The script may have removed it.
        let _ = machine.remove_file(SCRIPT_KUBECONFIG);
    }
    ended?
}

/// The administrator's kubeconfig, with the address of the Service `kubernetes`.
async fn kubeconfig_for_nodes(run: &Run) -> Option<String> {
    let kubeconfig = run.simulation().kubeconfig()?;
    let service = run.read(&ObjectRef::parse("service/kubernetes").ok()?).await.ok()?;
    let address = Service::deserialize(&*service).ok()?.spec?.cluster_ip?;
    Some(kubeconfig.replace("https://127.0.0.1:6443", &format!("https://{address}")))
}

async fn output_on_node(run: &Run, node: &str, command: Vec<String>) -> Result<CommandOutput, Text> {
    let Session { input, mut output } = run.open_on_node(node, command, ScriptedEditor::of(&[]))?;
    // The script may have exited already.
    let _ = input.send(Input::StdinEnd).await;
    let mut stdout = Vec::new();
    let mut stderr = Vec::new();
    while let Some(message) = output.recv().await {
        match message {
            Output::Stdout(bytes) => keep_end(&mut stdout, &bytes),
            Output::Stderr(bytes) => keep_end(&mut stderr, &bytes),
            Output::End(end) => {
                let stdout = String::from_utf8_lossy(&stdout).into_owned();
                let stderr = String::from_utf8_lossy(&stderr).into_owned();
                return Ok(CommandOutput { code: end?, stdout, stderr });
            }
        }
    }
    Err(text!("the node {node} was powered off"))
}

fn keep_end(stream: &mut Vec<u8>, bytes: &[u8]) {
    stream.extend_from_slice(bytes);
    stream.drain(..stream.len().saturating_sub(OUTPUT_BYTES_MAX));
}

/// Runs `env` with these arguments through `kubectl exec`.
async fn run_in_container(
    run: &Run,
    of: &ObjectRef,
    name: Option<String>,
    arguments: Vec<String>,
) -> CommandOutput {
    let target = format!("{}/{}", of.kind.to_lowercase(), of.name.as_deref().unwrap_or_default());
    let mut words = vec!["exec".to_owned(), "--quiet".to_owned(), target];
    words.extend(of.namespace.iter().map(|namespace| format!("--namespace={namespace}")));
    words.extend(name.map(|name| format!("--container={name}")));
    words.extend(["--".to_owned(), "env".to_owned()]);
    words.extend(arguments);
    let mut output = run.run_kubectl((words, b""), None).await;
    let kubectl_message = format!("command terminated with exit code {}\n", output.code);
    output.stderr = output.stderr.trim_end_matches(&kubectl_message).to_owned();
    output
}

impl StepVerb for Script {
    fn is_portable(&self) -> bool {
        self.runs_in_pod()
    }

    fn run<'a>(&'a self, run: &'a Arc<Run>, _: StepContext<'a>) -> BoxFuture<'a, StepResult> {
        Box::pin(async move {
            let ended = match self.start(run).await {
                None => return Ok(String::new()),
                Some(Err(_)) if self.may_fail => return Ok(String::new()),
                Some(ended) => ended?,
            };
            let output = ended.stdout.trim_end().to_owned();
            if ended.code == 0 || self.may_fail {
                return Ok(output);
            }
            let error = match last_line(&ended) {
                Some(line) => Text::plain(line),
                None => text!("exit code {code}", code = ended.code),
            };
            Err(StepFailure { output, error })
        })
    }

    fn command(&self) -> String {
        format!("sh {}", self.file)
    }

    fn validate(&self, at: &str, _: StepContext<'_>, validator: &mut Validator<'_>) {
        self.validate_fields(at, validator);
    }

    fn request_target(&self) -> RequestTarget {
        RequestTarget::Node
    }
}
