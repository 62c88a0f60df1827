//! One run of a trial against a command: a process on this computer, in the place of a program's source. The caller boots the
//! cluster in real time, and connects the command to it.
//!
//! - `compared`: a trial without a lab, which compares a run with the undisturbed one. `end_state`: that comparison.

pub(crate) mod compared;
mod end_state;

use std::sync::Arc;
use std::time::Duration;

use labkit_checks::trial_run::{Outcome, play_in, result_of};
use labkit_checks::{Check, Judgement, ProgramUnderTest, Task, TrialCheck, baseline, verdicts};
use labkit_cluster::programs::{Program, ProgramSpec};
use labkit_cluster::{Cluster, TimelineEntry};
use labkit_live::open_with_messages;
use labkit_live::session::OpenedTrial;
use labkit_reports::report::{CheckReport, TaskReport, Verdict};
use labkit_run::program_cases::{Baseline, Case};
use labkit_run::state::Audience;
use labkit_run::state::Run;
use labkit_run::{CheckResult, findings};
use labkit_text::{Text, text};

/// While a command is idle, the clock jumps by this much at a time.
const SKIP_STEP: Duration = Duration::from_secs(1);
/// The real time between two jumps, in which the command can react.
const SKIP_PAUSE: Duration = Duration::from_millis(5);

/// The program that a command stands for.
#[derive(Debug, Clone)]
pub struct Subject {
    pub name: String,
    pub spec: ProgramSpec,
    /// A command that has changed nothing for this long has finished its work.
    pub patience: Duration,
}

/// A run that has ended.
#[derive(Debug, Clone)]
pub struct Attempt {
    result: CheckResult,
    baseline: Baseline,
    /// The objects after each step of a [`Scenario`].
    states: Vec<end_state::EndState>,
    /// Set if the run has failed: the run, and the messages of all components.
    pub opened: Option<(OpenedTrial, Vec<TimelineEntry>)>,
}

/// The result of a trial, over all of its runs.
#[derive(Debug)]
pub enum Finding {
    /// The run that has failed, or else the undisturbed one.
    Decided(Box<Attempt>),
    Undecided(Text),
    /// It waits for another trial, which has not passed.
    NotTried,
    /// The command sends no request that the trial's fault can hit.
    NothingToTest,
}

impl Subject {
    fn program(&self) -> Program {
        Program { spec: self.spec.clone(), source: Arc::default() }
    }

    /// Runs one case of a check's trial.
    pub async fn attempt(&self, cluster: Cluster, check: &Check, case: &Case) -> Attempt {
        let trial = check.trial.as_ref().expect("the check has a trial").prepared(case);
        let run = Run::of_trial(cluster);
        let program = self.program();
        let tested = ProgramUnderTest { run: &run, name: &self.name, program: &program, case };
        let skipping = run.component().spawn(skip_idle_time(run.simulation().clone(), self.patience));
        let outcome = play_in(&run, &trial, Some(tested)).await;
        skipping.abort();
        Attempt::of(&run, &trial, check, outcome).await
    }
}

/// Fast-forwards the clock whenever the command has finished its work, so that checks reach their deadlines at once.
/// It never returns.
async fn skip_idle_time(cluster: Cluster, patience: Duration) {
    loop {
        cluster.command_silent_for(patience).await;
        let before = cluster.fingerprint();
        while cluster.fingerprint() == before {
            cluster.world().clock().fast_forward(SKIP_STEP).await;
            tokio::time::sleep(SKIP_PAUSE).await;
        }
    }
}

impl Attempt {
    async fn of(run: &Run, trial: &TrialCheck, check: &Check, outcome: Outcome) -> Attempt {
        let result = result_of(trial, outcome.clone());
        let opened =
            if result.holds() { None } else { Some(open_with_messages(outcome, &check.secrets).await) };
        Attempt { result, baseline: baseline(run, trial), states: Vec::new(), opened }
    }

    pub fn has_passed(&self) -> bool {
        self.result.holds()
    }

    /// Returns the further runs of a trial whose undisturbed run this is.
    pub fn cases(&self, trial: &TrialCheck, seeds: u64) -> Vec<Case> {
        trial.cases(&self.baseline, seeds)
    }

    pub fn case_of_seed(&self, trial: &TrialCheck, seed: u64) -> Case {
        self.baseline.random_case(&trial.faults, seed)
    }
}

impl Finding {
    pub fn is_problem(&self) -> bool {
        !self.has_passed() && !matches!(self, Finding::NothingToTest)
    }

    pub fn has_passed(&self) -> bool {
        matches!(self, Finding::Decided(attempt) if attempt.has_passed())
    }
}

/// Turns the findings for the checks of a task into verdicts and points.
pub fn report_task(task: &Task, findings: &[&Finding]) -> TaskReport {
    let judgement = |finding: &&Finding| {
        let failure = |note: Text| CheckResult::one(false, findings::Finding::of_note(note));
        let result = match finding {
            Finding::Decided(attempt) => attempt.result.clone(),
            Finding::Undecided(why) => failure(why.clone()),
            Finding::NothingToTest => failure(text!(
                "This trial tested nothing, because the operator sends no request that its fault can hit."
            )),
            Finding::NotTried => failure(Text::default()),
        };
        let passed = result.holds();
        Judgement {
            result,
            passed,
            at: Duration::ZERO,
            violated_after: None,
            is_explained: true,
            is_final: true,
        }
    };
    let checks = verdicts(task, findings.iter().map(judgement).collect(), Audience::Student);
    let for_command = |(check, finding): (CheckReport, &&Finding)| {
        let verdict = if matches!(finding, Finding::Decided(_)) { check.verdict } else { Verdict::Skipped };
        // The lab's hints are about JavaScript.
        CheckReport { verdict, hint: None, ..check }
    };
    let checks = checks.into_iter().zip(findings).map(for_command).collect();
    TaskReport { id: task.id.clone(), title: task.title.clone(), checks }
}
