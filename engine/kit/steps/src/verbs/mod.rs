//! Steps are the actions of a lab's setup or of a submission. Each verb has its own file and one line in the list.

mod answer;
mod apply;
mod create;
mod delete;
mod disruptions;
mod etcd_request;
mod etcdctl;
mod exec;
mod fast_forward;
mod fault;
mod heal;
mod kubectl;
mod load;
mod lock_and_elect;
mod manifest;
mod node;
mod patch;
mod program;
mod raft;
mod replace;
mod request;
mod scale;
mod script;
mod start;
mod stop;
mod versions;
mod wait;

use std::collections::BTreeMap;
use std::sync::Arc;

use futures::future::BoxFuture;
use labkit_notation::cel::Cel;
use labkit_notation::duration::{LabDuration, SkippedTime};
use labkit_notation::manifests::Origin;
use labkit_notation::template::{expressions, plain_text};
use labkit_reports::report::StepOutcome;
use labkit_run::state::Run;
use labkit_run::{StepResult, verbs};
use labkit_sim::effects;
use serde_json::{Value, json};

use crate::faults::FaultSpec;
use crate::step_effects::StepEffects;
use crate::step_verb::{StepContext, StepVerb};

pub use answer::AnswerStep;
pub use apply::Apply;
pub use delete::Delete;
pub use etcd_request::EtcdRequest;
pub use etcdctl::Etcdctl;
pub use exec::{ExecStep, InputStep, SessionPart};
pub use heal::Heal;
pub use kubectl::Kubectl;
pub use labkit_notation::identity::Identity;
pub use load::LoadStep;
pub use manifest::{Manifest, documents};
pub use node::NodeCommand;
pub use patch::Patch;
pub use program::{ProgramStep, SourceEdit};
pub use raft::Raft;
pub use request::{Request, RequestMethod, RequestPatch};
pub use scale::Scale;
pub use script::{Script, last_line};
pub use start::Start;
pub use stop::Stop;
pub use wait::Wait;

verbs! {
    /// A step has exactly one verb.
    pub struct Step ("step") does StepVerb {
        /// The name by which later steps and expressions refer to the step: `load.writer` is the load of the step
        /// `writer`.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        #[schemars(regex(pattern = "^[a-z][a-z0-9-]*$"))]
        pub id: Option<String>,
        /// The task that the step belongs to. By default it is the task of the previous step, or the first task.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub task: Option<String>,
        /// The user that the step acts as, like `kubectl --as`: bob, or {user: bob, groups: [dev]}. Only for steps that
        /// correspond to kubectl commands.
        #[serde(default, rename = "as", skip_serializing_if = "Option::is_none")]
        pub identity: Option<Identity>,
        /// The earliest time at which the step runs, measured from the start of its task. `labkit submit` writes it, so
        /// that a replay has the same timing.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        #[serde(deserialize_with = "labkit_notation::duration::optional_recorded")]
        #[schemars(with = "Option<SkippedTime>")]
        pub at: Option<LabDuration>,
        /// Whether the step was accepted or refused in the live lab. `labkit submit` writes it, so that the report can
        /// name the first step with another result. It earns no points.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub outcome: Option<StepOutcome>,
        /// The student did this after finishing the task, and before opening the next one. `labkit submit` writes it, so
        /// that the step cannot change the task's result.
        #[serde(default, skip_serializing_if = "std::ops::Not::not")]
        pub after_task: bool,
        /// Runs the step only if the variants have these values: {cause: taint} or {cause: [taint, quota]}. Students
        /// cannot use this field.
        #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
        pub only: BTreeMap<String, Value>,
        #[serde(skip)]
        pub effects: StepEffects,
    }
    verbs {
        /// Applies objects like `kubectl apply -f`, using a three-way merge that includes the last applied
        /// configuration.
        "apply" apply: apply::Apply,
        /// Creates objects like `kubectl create -f`.
        "create" create: create::Create,
        /// Replaces objects like `kubectl replace -f`.
        "replace" replace: replace::Replace,
        /// Patches an object like `kubectl patch`.
        "patch" patch: Patch,
        /// Deletes an object, or all objects that match a selector, like `kubectl delete`.
        "delete" delete: Delete,
        /// Scales a Deployment or ReplicaSet like `kubectl scale`.
        "scale" scale: Scale,
        /// Sends a request to the API server.
        "request" request: request::Request,
        /// Runs the built-in kubectl with these arguments: create deployment web --image=nginx. The lines after the first
        /// are its standard input, for example a manifest for apply -f -.
        "kubectl" kubectl: Kubectl,
        /// Runs etcdctl with these arguments: put foo bar. For txn, the lines after the first are its standard input.
        /// lock and elect run in the background until `stop: etcdctl/ID`, where ID is the step's id. snapshot restore
        /// restores all members at once from a file written by snapshot save; stop them first. lease grant also accepts
        /// --id=HEX, the id of the new lease.
        "etcdctl" etcdctl: etcdctl::Etcdctl,
        /// Runs a command on a node, like `labkit node`. `labkit submit` writes these steps.
        "node" node: node::NodeCommand,
        /// Runs a shell script from the lab's folder, with the variants in its environment. A submission cannot use it.
        "script" script: Script,
        /// Starts a program, or replaces its running version, like `labkit load`.
        "program" program: ProgramStep,
        /// Injects a fault.
        "fault" fault: FaultSpec,
        /// Heals the fault with this id, for example by starting a killed process again.
        "heal" heal: heal::Heal,
        /// Stops a component, such as scheduler/0 or scheduler/leader; a load, as load/ID; or an etcdctl lock or elect,
        /// as etcdctl/ID.
        "stop" stop: stop::Stop,
        /// Starts a stopped component.
        "start" start: start::Start,
        /// Deletes the pods of a workload, and waits up to 90 seconds for new ones to become ready.
        "replacePods" replace_pods: disruptions::ReplacePods,
        /// Makes the containers of a workload hang until they restart. They accept connections, but answer no request.
        "hang" hang: disruptions::Hang,
        /// Makes the containers of a workload take memory until they reach their limit, or until their node is full.
        "leak" leak: disruptions::Leak,
        /// Powers off the node that has the most pods of a workload.
        "loseNode" lose_node: disruptions::LoseNode,
        /// Waits for a duration or a condition.
        "wait" wait: Wait,
        /// Advances the clock by this duration immediately: 40s, 366d. If the duration exceeds one day, all machines
        /// are suspended for most of it.
        "fastForward" fast_forward: SkippedTime,
        /// Starts a load generator, which writes to etcd in the background and records the result of every write.
        "load" load: LoadStep,
        /// Delivers Raft messages one at a time. hold stops the delivery between etcd members. {deliver: 1} delivers
        /// the oldest message and prints term, last index, commit index and applied index of each member. release
        /// resumes normal delivery. While messages are held, steps do not wait for responses from the cluster.
        "raft" raft: Raft,
        /// Answers one of the lab's questions.
        "answer" answer: AnswerStep,
        /// Runs a command in a container like `kubectl exec`, or attaches to it like `kubectl attach`.
        "exec" exec: ExecStep,
        /// Sends input to the session of an earlier `exec` step. `labkit submit` writes these steps.
        "input" input: InputStep,
        /// Sends a request to etcd, such as a transaction. `labkit submit` writes these steps.
        "etcdRequest" etcd_request: EtcdRequest,
    }
}

impl Step {
    /// Creates a step that answers a question.
    pub fn answer(id: &str, value: Value) -> Step {
        Step { answer: Some(AnswerStep { id: id.to_owned(), value }), ..Step::default() }
    }

    /// Whether the step runs with these variants.
    pub fn applies_to(&self, variants: &BTreeMap<String, Value>) -> bool {
        self.conditions().all(|(name, allowed)| {
            variants.get(name).is_some_and(|value| allowed.contains(&plain_text(value)))
        })
    }

    /// The variants in `only`, each with its values as text.
    pub fn conditions(&self) -> impl Iterator<Item = (&String, Vec<String>)> {
        self.only.iter().map(|(name, value)| match value {
            Value::Array(values) => (name, values.iter().map(plain_text).collect()),
            value => (name, vec![plain_text(value)]),
        })
    }

    /// The step's object and its place, if the step is from a folder of manifests.
    pub fn found_object(&self) -> Option<(&Value, &Origin)> {
        let Apply(manifest) = self.apply.as_ref()?;
        Some((manifest.manifest.as_ref()?, manifest.origin.as_deref()?))
    }

    /// Whether an expression in the step may read this field of a variable, such as `faults.crash`.
    pub fn reads(&self, variable: &str, field: &str) -> bool {
        let mut templates = Vec::new();
        expressions(&json!(self), "", &mut templates);
        let mut used: Vec<_> = templates.iter().filter_map(|(_, source)| Cel::compile(source).ok()).collect();
        if let Some(Wait::Until { condition, .. }) = &self.wait {
            used.push(condition.cel.clone());
        }
        used.iter().any(|cel| cel.expression().reads(variable, field))
    }

    /// Returns the step's verb if it needs the simulation.
    pub fn simulated_part(&self) -> Option<&'static str> {
        let (name, verb) = self.verb();
        if verb.is_portable() { None } else { Some(name) }
    }

    pub fn context(&self) -> StepContext<'_> {
        StepContext { id: self.id.as_deref(), identity: self.identity.as_ref() }
    }

    /// Runs the step's verb.
    pub fn run<'a>(&'a self, run: &'a Arc<Run>) -> BoxFuture<'a, StepResult> {
        let verb = self.as_verb();
        Box::pin(async move {
            run.cluster.world().sleep().catch_up().await;
            let Some(effects) = self.effects.begin_run() else { return verb.run(run, self.context()).await };
            let result = effects::observed(Some(effects.clone()), verb.run(run, self.context())).await;
            // Later steps may write the same files.
            effects.compare_files();
            result
        })
    }

    /// Equivalent command line, including the identity.
    pub fn command(&self) -> String {
        let mut command = self.as_verb().command();
        if let Some(Identity(identity)) = &self.identity {
            command.push_str(&format!(" --as={}", identity.user));
            for group in &identity.groups {
                command.push_str(&format!(" --as-group={group}"));
            }
        }
        command
    }

    /// Whether a lab that allows these verbs accepts the step in a submission.
    pub fn is_allowed<T: AsRef<str>>(&self, allowed: &[T]) -> bool {
        let allowed: Vec<&str> = allowed.iter().map(AsRef::as_ref).collect();
        let (name, verb) = self.verb();
        self.script.is_none() && (allowed.contains(&name) || verb.is_equivalent_to(&allowed))
    }
}

/// The steps for which students have no command. In `when`, each can be a word, and then acts on the check's object.
pub const DISRUPTIONS: [&str; 4] = ["replacePods", "hang", "leak", "loseNode"];

/// Names the task of every step, so that removing one step does not move the next one to another task.
pub fn with_tasks(steps: &[Step]) -> Vec<Step> {
    let mut task = None;
    let mut named = Vec::new();
    for step in steps {
        if step.task.is_some() {
            task = step.task.clone();
        }
        named.push(Step { task: task.clone(), ..step.clone() });
    }
    named
}
