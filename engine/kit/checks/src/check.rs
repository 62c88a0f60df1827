//! A check of a lab, with the list of all verbs. Each verb has its own file and one line in the list.

use std::collections::BTreeMap;
use std::time::Duration;

use bytes::Bytes;
use labkit_notation::duration::LabDuration;
use labkit_notation::objects::{ObjectRef, collect_events};
use labkit_notation::template::contains_template;
use labkit_run::state::Run;
use labkit_run::{Hide, Secrets, verbs};
use labkit_text::Text;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::check_verb::{CheckVerb, Input, Sort};
use crate::some::UsedAliases;
use crate::verbs::during::During;
use crate::verbs::{
    answer, applied, can, cel, changed, condition, etcd, event, exec, load, logs, outcomes, reach, requests,
    trace, unchanged, wrote,
};
use crate::{combined, says, trial, when};

/// The period that `throughout` and `sometime` cover: the whole task.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub enum Period {
    Task,
}

verbs! {
    /// A check has its points and exactly one verb. Most goals need one of these six: `runs: deployment/web`,
    /// `has: {of: configmap/prices, fields: {data: {tea: "4"}}}`, `reach: {from: pod/client, to: service/web}`,
    /// `exec: {in: pod/web, command: test -f /data/ok}`, `changed: {of: pod/web, how: deleted}` and
    /// `answer: {form: {type: number}, equals: "3"}`. The reference of lab.yaml lists the others.
    pub struct Check ("check") does CheckVerb {
        /// A short name, unique in its task.
        #[serde(default, skip_serializing_if = "String::is_empty")]
        #[schemars(regex(pattern = "^[a-z0-9]([a-z0-9-]*[a-z0-9])?$"))]
        pub id: String,
        /// A short description of the goal. The default is the check itself, such as `runs: deployment/web`.
        #[serde(default, skip_serializing_if = "is_blank")]
        pub title: Text,
        /// Aliases for objects whose names the student chooses: `{claim: pvc -A}`. This check and the later ones of its task
        /// can use ${claim} as an object, and ${claim.name} and ${claim.namespace} in any text.
        #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
        pub some: BTreeMap<String, ObjectRef>,
        /// The object for `runs`, `pods`, `has` and `when`, in this check and its parts, if they name none.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub of: Option<ObjectRef>,
        /// Steps that run in a copy of the cluster, in which the check is then evaluated. The words replacePods, hang,
        /// leak and loseNode act on the check's object.
        #[serde(default, skip_serializing_if = "Vec::is_empty")]
        pub when: Vec<when::WhenStep>,
        /// The points awarded if the check passes. A check with 0 points is a rule, which others name in `after`.
        #[serde(default)]
        #[schemars(range(min = 0, max = 1000))]
        pub points: u32,
        /// Makes this a hidden check. It counts in grading, but students learn only the number of such checks and their
        /// points until the grades are released.
        #[serde(default, skip_serializing_if = "std::ops::Not::not")]
        pub withheld: bool,
        /// Checks that must pass first. If one of them fails, this check is skipped. A check of an earlier task is
        /// written as TASK/CHECK.
        #[serde(default, skip_serializing_if = "Vec::is_empty")]
        pub after: Vec<String>,
        /// The check passes for submissions with one of these values in played.labVersion. Use this for a new rule about
        /// reads, which earlier versions of the lab did not record.
        #[serde(default, skip_serializing_if = "Vec::is_empty")]
        pub waived_for: Vec<String>,
        /// Awards points for each condition that holds, even if others fail.
        #[serde(default, skip_serializing_if = "std::ops::Not::not")]
        pub partial: bool,
        /// Whether the check has to keep holding when the cluster is left alone. That is the default for checks of objects
        /// and pods. Set it to false for a state that is meant to pass: it then has to hold only once after the last
        /// step, within its `eventually`.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub at_rest: Option<bool>,
        /// The check gets this much time to become true, even if the cluster comes to rest earlier.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub eventually: Option<LabDuration>,
        /// The check must hold continuously for this duration. For an outcome, it begins when the outcome first holds.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub always: Option<LabDuration>,
        /// The check must not hold at any point within this duration.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub never: Option<LabDuration>,
        /// The check must hold from the start of the task to its end.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub throughout: Option<Period>,
        /// The check must hold at some moment of the task. What happens afterwards does not matter.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub sometime: Option<Period>,
        /// Limits `sometime` or `throughout` to the moments in this situation.
        #[serde(default, rename = "while", skip_serializing_if = "Option::is_none")]
        pub during: Option<During>,
        /// Also accepts the value from the student's own run, if it is close to the value in the graded run. Use this
        /// for answers that vary slightly between runs, such as a revision or a measured time. Such points are marked
        /// as self-reported.
        #[serde(default, skip_serializing_if = "std::ops::Not::not")]
        pub live: bool,
        /// Sentences about what the check has found if it fails. The first one that applies precedes the facts. A
        /// sentence does not apply if one of its expressions fails.
        #[serde(default, deserialize_with = "says::deserialize", skip_serializing_if = "Vec::is_empty")]
        pub says: Vec<says::Sentence>,
        /// What a student does not see if the check fails, because finding it is the task. The cause is hidden, too.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub hide: Option<Hide>,
        /// Advice for a student whose check has failed.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub hint: Option<Text>,
        /// Whether the check gets no time to settle, whatever its verb. Only the loader sets it.
        #[serde(default, skip_serializing)]
        #[schemars(skip)]
        pub is_immediate: bool,
        /// The verb in the lab's file, if the loader has replaced it. Only digests depend on it.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        #[schemars(skip)]
        pub converted_from: Option<serde_json::Value>,
        /// The values of variants that a report must not show.
        #[serde(skip)]
        pub secrets: Secrets,
        /// Whether the evidence in the report has whole objects instead of their names, for `lint` to read.
        #[serde(skip)]
        pub reports_objects: bool,
        /// Whether the check's task is a puzzle.
        #[serde(skip)]
        pub hides_cause: bool,
        /// Whether the cluster gets time to react to the last step before the check's verdict.
        #[serde(skip)]
        pub settles: bool,
        #[serde(skip)]
        pub has_generated_title: bool,
        #[serde(skip)]
        pub aliases: Option<UsedAliases>,
    }
    verbs {
        /// A workload has finished its rollout, and all its pods are ready.
        "runs" runs: outcomes::Runs,
        /// All pods of a workload, or a number of them, are in a state.
        "pods" pods: outcomes::Pods,
        /// Objects exist, and match a pattern.
        "has" has: outcomes::Has,
        /// The objects of a partial manifest exist, and have its fields.
        "matches" matches: outcomes::Matches,
        /// Objects no longer exist.
        "gone" gone: outcomes::Gone,
        /// A file on a node, in a container or in the submission exists, and has certain lines, a text, a certificate or manifests.
        "file" file: outcomes::FileCheck,
        /// A Helm release is installed with a chart, a version and values.
        "release" release: outcomes::ReleaseCheck,
        /// A user has no permissions beyond a list.
        "canOnly" can_only: outcomes::CanOnly,
        /// A component is stopped, killed, paused or without power. A name such as etcd stands for any of its replicas.
        "down" down: outcomes::Down,
        /// A component is running. A name such as etcd stands for all of its replicas.
        "up" up: outcomes::Up,
        /// All of these checks hold. They need no id, title or points.
        "all" all: combined::All,
        /// At least one of these checks holds.
        "any" any: combined::Any,
        /// Checks a condition of an object, such as Ready or Available.
        "condition" condition: condition::ConditionCheck,
        /// Evaluates a CEL expression, which must be true.
        "cel" cel: cel::CelCheck,
        /// Counts the changes of objects or keys since the start of the task.
        "changed" changed: changed::ChangedCheck,
        /// Checks that objects are as they were at the start of the task.
        "unchanged" unchanged: unchanged::UnchangedCheck,
        /// `applied: all`: the cluster has refused none of the manifests that the student has submitted.
        /// `applied: namespaces`: they define each new namespace that they use.
        "applied" applied: applied::Applied,
        /// Runs steps in a copy of the cluster, and checks what follows.
        "trial" trial: trial::TrialCheck,
        /// Checks the log of a container.
        "logs" logs: logs::LogsCheck,
        /// Checks that a pod or a node can reach a URL or a port, or that the connection is blocked.
        "reach" reach: reach::ReachCheck,
        /// Runs a command in a container or on a node, and checks its exit code and output.
        "exec" exec: exec::ExecCheck,
        /// Runs a shell script from the lab's folder in a copy of the cluster. It must exit with 0 when that
        /// copy is at rest. Otherwise the student sees its last line.
        "script" script: labkit_steps::Script,
        /// Checks the members, leader, term and keys of etcd.
        "etcd" etcd: etcd::EtcdCheck,
        /// Checks that the cluster recorded an Event.
        "event" event: event::EventCheck,
        /// Checks that messages were sent in a given order.
        "trace" trace: trace::TraceCheck,
        /// Counts the API requests since the start of the task.
        "requests" requests: requests::RequestsCheck,
        /// Counts the API writes of a component.
        "wrote" wrote: wrote::WroteCheck,
        /// Checks the permissions of a user or service account.
        "can" can: can::CanCheck,
        /// Checks the writes of a load generator.
        "load" load: load::LoadCheck,
        /// Compares the student's answer with the result of the run.
        "answer" answer: answer::AnswerCheck,
    }
}

fn is_blank(text: &Text) -> bool {
    *text == Text::default()
}

/// The time window in which a check is evaluated.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Timing {
    AtTheEnd,
    Eventually(LabDuration),
    Always(LabDuration),
    Never(LabDuration),
    Throughout,
    Sometime,
}

impl Check {
    /// The rule of time for the check. It is that of its verb, unless the author has stated another one.
    pub fn sort(&self) -> Sort {
        match (self.at_rest, self.timing()) {
            (Some(true), _) => Sort::State,
            (Some(false), _) | (None, Timing::Sometime) => Sort::Event,
            (None, _) => self.as_verb().sort(),
        }
    }

    /// Whether a failed check is shown as work that remains to be done. A wrong answer, a violated `throughout` check
    /// and a forbidden change are shown as failed.
    pub fn can_still_pass(&self) -> bool {
        self.answer.is_none() && !self.is_rule()
    }

    /// Whether the check passes until the student does something that the task forbids.
    pub fn is_rule(&self) -> bool {
        match self.timing() {
            Timing::Throughout => true,
            Timing::Sometime => false,
            _ => self.as_verb().is_prohibition(),
        }
    }

    /// Whether something must happen during the task, as opposed to a state at its end.
    pub fn requires_action(&self) -> bool {
        self.timing() == Timing::Sometime || (self.as_verb().occurrence_key().is_some() && !self.is_rule())
    }

    /// The objects that the check reads in the student's cluster. For an alias, the name is a template.
    pub fn objects(&self) -> Vec<&ObjectRef> {
        self.as_verb().objects()
    }

    /// Everything that the check selects in the student's cluster.
    pub fn selectors(&self) -> Vec<ObjectRef> {
        let mut selectors = self.as_verb().selectors();
        if self.aliases.is_some() {
            selectors.retain(|objects| !contains_template(&serde_json::json!(objects)));
        }
        selectors.extend(self.some.values().cloned());
        selectors
    }

    /// The points that the instructor can award for a written answer.
    pub fn instructor_points(&self) -> u32 {
        self.answer.as_ref().and_then(|answer| answer.instructor_points).unwrap_or(0)
    }

    /// The ids in `after` that belong to the check's own task.
    pub(crate) fn after_in_task(&self) -> impl Iterator<Item = &String> {
        self.after.iter().filter(|name| !name.contains('/'))
    }

    /// How often to evaluate a check whose result can change without a message in the cluster, as a log or a file can.
    pub fn poll_interval(&self) -> Option<Duration> {
        match self.as_verb().input() {
            Input::Clock => Some(Duration::from_millis(100)),
            Input::Containers => Some(Duration::from_secs(1)),
            Input::State | Input::Store | Input::ComponentMessages | Input::AllMessages => None,
        }
    }

    /// See [`CheckVerb::deciding_state`].
    pub(crate) fn deciding_state(&self, run: &Run) -> Option<Vec<Bytes>> {
        if self.during.is_some() || self.aliases.is_some() {
            return None;
        }
        self.as_verb().deciding_state(run)
    }

    /// Whether the check looks at the messages of its task.
    pub(crate) fn reads_trace(&self) -> bool {
        matches!(self.as_verb().input(), Input::ComponentMessages | Input::AllMessages)
    }

    /// Whether the check looks for messages that the student's requests may be among.
    pub fn expects_messages(&self) -> bool {
        self.as_verb().input() == Input::AllMessages
    }

    /// Whether an expression of the check, or of a check in it, reads a variable such as `answers`.
    pub fn reads_variable(&self, variable: &str) -> bool {
        let answer = self.answer.iter().flat_map(|answer| answer.equals.iter().chain(&answer.one_of));
        let mut conditions = self.cel.iter().map(|check| &check.0).chain(answer);
        conditions.any(|condition| condition.cel.expression().variables().iter().any(|name| name == variable))
            || self.inner().iter().any(|check| check.reads_variable(variable))
    }

    /// Lets the findings of the check show everything, as they do after an exam.
    pub fn hide_nothing(&mut self) {
        self.secrets = Secrets::default();
        self.hide = None;
        self.hides_cause = false;
        self.inner_mut().iter_mut().for_each(Check::hide_nothing);
    }

    /// Hides in the findings of an inner check what this one hides.
    pub(crate) fn pass_on_hiding(&self, inner: &mut Check) {
        inner.secrets = self.secrets.clone();
        inner.hide = inner.hide.max(self.hide);
        inner.hides_cause = self.hides_cause;
    }

    /// The `file` checks about the submission itself: this check, or its parts.
    pub fn of_submitted_files(&self) -> Vec<&outcomes::FileCheck> {
        let own = self.file.iter().filter(|file| file.place.is_none());
        own.chain(self.parts().iter().flat_map(Check::of_submitted_files)).collect()
    }

    /// Returns references to all Events that the check looks at. Most verbs can refer to objects of this kind.
    pub fn events(&self) -> Vec<ObjectRef> {
        let mut events: Vec<ObjectRef> = self.as_verb().events().into_iter().collect();
        events.extend(self.parts().iter().flat_map(Check::events));
        if self.trial.is_none() && self.parts().is_empty() {
            collect_events(&serde_json::json!(self), &mut events);
        }
        events
    }

    pub fn timing(&self) -> Timing {
        if let Some(span) = self.eventually {
            Timing::Eventually(span)
        } else if let Some(span) = self.always {
            Timing::Always(span)
        } else if let Some(span) = self.never {
            Timing::Never(span)
        } else if self.throughout.is_some() {
            Timing::Throughout
        } else if self.sometime.is_some() {
            Timing::Sometime
        } else {
            Timing::AtTheEnd
        }
    }
}
