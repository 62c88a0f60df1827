//! `trial`: tries a behaviour in a second cluster. `trial_run` carries it out.

use std::sync::Arc;

use futures::future::BoxFuture;
use labkit_notation::objects::ObjectRef;
use labkit_run::CheckResult;
use labkit_run::program_cases::{Baseline, Case, ProgramFault};
use labkit_run::state::Run;
use labkit_steps::Step;
use labkit_text::Text;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::check::Check;
use crate::check_verb::{CheckVerb, Input, Sort};
use crate::trial_run;

/// `trial: {does: We deleted a pod., steps: [...], checks: [...]}`. It runs in a second cluster, so it may destroy
/// things. It runs only after the checks in `after` have passed, and may take 15 minutes of the lab's time.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
pub struct TrialCheck {
    /// A sentence that tells the student what the steps do.
    pub does: Text,
    /// The cluster in which the trial runs.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub on: Option<Ground>,
    /// The files of the student's nodes that a fresh cluster gets.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub files: Vec<NodeFile>,
    /// The program that the trial tests. Each run then has a new cluster, which gets only the program's source.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub program: Option<String>,
    /// Steps that prepare the cluster. The student does not see them, and a program starts after them.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub setup: Vec<Step>,
    /// The faults that the program must withstand. The trial is repeated for each moment at which each of them can happen.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub faults: Vec<ProgramFault>,
    /// Names of inputs with a `choice`. The trial is repeated without faults for each combination of their choices.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub combine: Vec<String>,
    /// After the checks, the program is restarted, and must send no write for a minute.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub quiet: bool,
    /// The steps. They can inject faults, and use the student's answers as ${answers.ID}.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub steps: Vec<Step>,
    /// A step that fails does not fail the trial. Use this to test that a request is refused.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub may_fail: bool,
    /// The checks, which need no points. All of them must pass. For them, the task begins before the first step.
    #[schemars(length(min = 1))]
    pub checks: Vec<Check>,
    /// Set if the trial uses inputs. The other fields then have the first values.
    #[serde(skip)]
    pub inputs: Option<Inputs>,
}

/// Makes the trial for a case.
#[derive(Clone)]
pub struct Inputs {
    /// Differs whenever the trials differ.
    pub description: Arc<str>,
    /// The number of combinations of the inputs in `combine`.
    pub combinations: usize,
    pub draw: Arc<dyn Fn(&Case) -> TrialCheck + Send + Sync>,
}

impl std::fmt::Debug for Inputs {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str(&self.description)
    }
}

impl PartialEq for Inputs {
    fn eq(&self, other: &Inputs) -> bool {
        self.description == other.description
    }
}

/// The cluster of a trial.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub enum Ground {
    /// A copy of the student's cluster, with its objects and the files of its nodes. Containers start again, stopped
    /// components stay stopped, and other faults are not copied. This is the default.
    Copy,
    /// A new cluster without the lab's setup.
    Fresh,
}

/// A file or a directory on a node.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
pub struct NodeFile {
    /// The node's name.
    pub node: String,
    /// The absolute path.
    #[schemars(regex(pattern = "^/"))]
    pub path: String,
}

impl TrialCheck {
    /// Returns the runs that follow the undisturbed one, the simplest first.
    pub fn cases(&self, baseline: &Baseline, seeds: u64) -> Vec<Case> {
        let count = self.inputs.as_ref().map_or(1, |inputs| inputs.combinations);
        let combined = (1..count).map(|combination| Case { combination, ..Case::default() });
        combined.chain(baseline.cases(&self.faults, seeds, self.inputs.is_some())).collect()
    }

    /// Returns the trial with the inputs of a case, ready to run.
    pub fn prepared(&self, case: &Case) -> TrialCheck {
        let mut trial = match &self.inputs {
            Some(inputs) if case.seed > 0 || case.combination > 0 => (inputs.draw)(case),
            _ => self.clone(),
        };
        for (first, drawn) in self.checks.iter().zip(&mut trial.checks) {
            drawn.hide_nothing();
            first.pass_on_hiding(drawn);
        }
        trial
    }

    /// Lets the findings show the hidden values that the student has written.
    pub(crate) fn reveal_students_words(&mut self, run: &Run) {
        for check in &mut self.checks {
            check.secrets = check.secrets.with_known_words(&check.secrets.written_by_student(run));
        }
    }

    pub fn is_fresh(&self) -> bool {
        self.on == Some(Ground::Fresh) || self.program.is_some()
    }
}

impl CheckVerb for TrialCheck {
    fn is_portable(&self) -> bool {
        !self.is_fresh()
    }

    fn input(&self) -> Input {
        Input::Containers
    }

    fn sort(&self) -> Sort {
        // The checks in the trial have their own sorts.
        Sort::Event
    }

    fn needed(&self) -> Vec<ObjectRef> {
        self.selectors()
    }

    fn evaluate<'a>(&'a self, run: &'a Arc<Run>) -> BoxFuture<'a, CheckResult> {
        Box::pin(trial_run::evaluate(run, self))
    }

    /// A trial that creates objects may select those, which the student's cluster never has.
    fn selectors(&self) -> Vec<ObjectRef> {
        let mut selectors = Vec::new();
        if self.is_fresh() {
            return selectors;
        }
        for step in self.setup.iter().chain(&self.steps) {
            match step {
                Step { delete: Some(delete), .. } => selectors.push(delete.selected()),
                Step { replace_pods: Some(pods), .. } => selectors.push(pods.0.clone()),
                Step { hang: Some(pods), .. } => selectors.push(pods.0.clone()),
                Step { leak: Some(pods), .. } => selectors.push(pods.0.clone()),
                Step { lose_node: Some(pods), .. } => selectors.push(pods.0.clone()),
                Step { wait: Some(_), .. } | Step { fault: Some(_), .. } => {}
                _ => return selectors,
            }
        }
        let of_checks = self.checks.iter().flat_map(Check::selectors);
        selectors.extend(of_checks.filter(|of| !of.is_event() && of.field_selector.is_none()));
        selectors
    }

    fn place_in(&self, manifest: &serde_json::Value) -> Option<String> {
        self.checks.iter().find_map(|check| check.as_verb().place_in(manifest))
    }
}
