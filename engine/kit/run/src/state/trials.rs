//!
//! A trial is a check that tries steps on a copy of the cluster, or on a new cluster with the student's program. It is
//! expensive, so it runs again only if the cluster has changed.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use labkit_cluster::programs::Program;
use labkit_cluster::{ClusterImage, ClusterSpec};
use labkit_text::Text;
use parking_lot::Mutex;
use serde_json::Value;

use crate::check_result::CheckResult;
use crate::program_cases::{Case, GRADING_SEEDS, LIVE_SEEDS};

/// The longest time for which a live lab puts off a failed trial, although the cluster has changed by itself.
const PAUSE_MAX: Duration = Duration::from_secs(900);

/// The initial state of a trial.
#[derive(Debug, Clone)]
pub struct TrialStart {
    pub origin: Origin,
    pub answers: BTreeMap<String, Value>,
}

/// What a trial gets from the student.
#[derive(Debug, Clone)]
pub enum Origin {
    Cluster(Box<ClusterImage>),
    Program { spec: Box<ClusterSpec>, name: String, program: Program, case: Case },
}

impl TrialStart {
    pub fn program(&self) -> Option<&Program> {
        match &self.origin {
            Origin::Cluster(_) => None,
            Origin::Program { program, .. } => Some(program),
        }
    }

    /// Returns the seed of the run, if a live lab does not try it.
    pub fn grading_seed(&self) -> Option<u64> {
        match &self.origin {
            Origin::Program { case, .. } if case.seed > LIVE_SEEDS => Some(case.seed),
            _ => None,
        }
    }
}

/// A finished run of a trial.
#[derive(Debug, Clone)]
pub struct TrialRun {
    pub start: Arc<TrialStart>,
    /// Identifies the state of the cluster from which the trial started.
    pub fingerprint: u64,
    pub result: CheckResult,
    pub at: Duration,
}

/// The state of all trials of a lab.
#[derive(Debug, Default)]
pub struct Trials(Mutex<State>);

#[derive(Debug, Default)]
struct State {
    /// By the trial's definition.
    runs: BTreeMap<String, TrialRun>,
    /// `None` outside of a live lab.
    actions: Option<Actions>,
    is_grading: bool,
    /// Why the last source of each program did not load.
    rejections: BTreeMap<String, Text>,
    /// In a replay: the last version of each program that the submission loads.
    last_versions: BTreeMap<String, Program>,
    /// Set once a replay needs only sources: the versions that it has loaded without starting them.
    unstarted: Option<BTreeMap<String, Program>>,
}

/// The student's actions so far.
#[derive(Debug, Clone, Copy)]
struct Actions {
    count: u64,
    /// The time at which the count last changed.
    last_at: Duration,
}

impl Trials {
    pub fn last(&self, trial: &str) -> Option<TrialRun> {
        self.0.lock().runs.get(trial).cloned()
    }

    pub fn add(&self, trial: String, run: TrialRun) {
        self.0.lock().runs.insert(trial, run);
    }

    pub fn forget(&self, trial: &str) {
        self.0.lock().runs.remove(trial);
    }

    /// Makes the trials of programs use the larger number of seeds that grading tries.
    pub fn add_grading_seeds(&self) {
        self.0.lock().is_grading = true;
    }

    /// The number of random runs in the trial of a program.
    pub fn seeds(&self) -> u64 {
        if self.0.lock().is_grading { GRADING_SEEDS } else { LIVE_SEEDS }
    }

    pub fn set_last_version(&self, name: &str, program: Program) {
        self.0.lock().last_versions.insert(name.to_owned(), program);
    }

    pub fn last_version(&self, name: &str) -> Option<Program> {
        self.0.lock().last_versions.get(name).cloned()
    }

    /// Lets a replay only record the programs that it loads from now on, without starting them.
    pub fn stop_starting_programs(&self) {
        self.0.lock().unstarted.get_or_insert_default();
    }

    pub fn starts_programs(&self) -> bool {
        self.0.lock().unstarted.is_none()
    }

    pub fn set_unstarted(&self, name: &str, program: Program) {
        self.0.lock().unstarted.get_or_insert_default().insert(name.to_owned(), program);
    }

    pub fn unstarted(&self, name: &str) -> Option<Program> {
        self.0.lock().unstarted.as_ref()?.get(name).cloned()
    }

    /// Records why the source of a program did not load.
    pub fn note_rejection(&self, program: &str, error: &Text) {
        self.0.lock().rejections.insert(program.to_owned(), error.clone());
    }

    pub fn rejection(&self, program: &str) -> Option<Text> {
        self.0.lock().rejections.get(program).cloned()
    }

    /// Notes how many actions the student has taken. With `None`, no trial is put off.
    pub fn note_actions(&self, count: Option<u64>, now: Duration) {
        let actions = &mut self.0.lock().actions;
        if actions.map(|actions| actions.count) != count {
            *actions = count.map(|count| Actions { count, last_at: now });
        }
    }

    /// Whether a failed trial is too recent to run again, whatever has changed.
    ///
    /// Some clusters change all the time, such as one with a crashing pod. So the pauses double until
    /// the student acts again.
    pub fn is_put_off(&self, run: &TrialRun, now: Duration) -> bool {
        let Some(actions) = self.0.lock().actions else { return false };
        if run.result.holds() || run.at <= actions.last_at {
            return false;
        }
        let pause = (run.at - actions.last_at).min(PAUSE_MAX);
        now < run.at + pause
    }
}
