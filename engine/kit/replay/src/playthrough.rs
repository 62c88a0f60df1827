//! Plays a script in virtual time, and asks the judge at the end of each task. It can wait before any task, and go on with
//! other work from there.

use std::sync::Arc;
use std::time::Duration;

use jiff::Timestamp;
use labkit_checks::{Judgement, Task, Watches, judge_after_windows, judge_at_rest, judge_now, verdicts};
use labkit_course::PlayedTask;
use labkit_reports::report::{CheckReport, Report};
use labkit_run::state::Run;
use labkit_sim::{Pace, Staged, World};
use serde_json::Value;
use tokio::time::{Instant, timeout_at};

use crate::grade::STEPS_TIME;
use crate::graded_run::{GradedRun, Keep};
use crate::judge::{
    EndOfTask, JudgedTask, checks_for_copy, is_confirmed_by_copy, is_unfinished, look_ahead_in_fork,
    look_ahead_in_replay, needs_look_ahead,
};
use crate::observation::Observation;
use crate::replay::{Replay, Script};
use crate::report::{add_timeline, complete_report, empty};
use crate::undated::implied_date;

/// The virtual time that the checks get after the deadline for steps.
const CHECKS_TIME: Duration = Duration::from_secs(4 * 3600);

/// Extra time for a task that was completed live: background work takes slightly longer or shorter in each run.
const REPLAY_GRACE: Duration = Duration::from_secs(5);

/// A graded run in progress. Each task is a stage of its own, so a run that has waited is the same as one that has not.
pub(crate) struct Playthrough {
    state: State,
    staged: Staged,
}

/// Where the judge finds the exact verdicts at rest.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum LookAhead {
    InReplay,
    /// Saves the replay and most copies of the cluster, and gives the same verdicts. The findings lack the hints for their layout.
    InFork,
}

/// The result of one replay.
pub(crate) struct ReplayResult {
    pub graded: GradedRun,
    /// The [implied date](implied_date) of work that has not recorded one.
    pub implied_date: Option<Timestamp>,
}

struct State {
    replay: Replay,
    keep: Keep,
    look_ahead: LookAhead,
    observation: Option<Observation>,
    /// The end of the time for the whole run.
    deadline: Instant,
    has_timed_out: bool,
    /// The number of steps and tasks that are done.
    done: usize,
    judged: Vec<JudgedTask>,
    /// Set if the last task has yet to come to rest.
    last_task: Option<LastTask>,
    bugs: Vec<String>,
}

/// Gets the number of steps and tasks that are done, and their total.
type Progress<'a> = &'a (dyn Fn(usize, usize) + Sync);

impl Playthrough {
    /// Boots a cluster, and sets up the first task. An error is a bug of labkit or of the lab.
    pub fn boot(script: &Arc<Script>, keep: Keep, look_ahead: LookAhead) -> Result<Playthrough, String> {
        // The live run's random seed is used again, so that generated names refer to the same objects.
        let seed = script.submission.played.as_ref().map_or(script.options.seed, |played| played.chance);
        let staged = Staged::new(Pace::Virtual, seed, seed);
        let state = staged.run(State::boot(staged.world(), script, keep, look_ahead))?;
        Ok(Playthrough { state, staged })
    }

    pub fn script(&self) -> &Script {
        &self.state.replay.script
    }

    /// The index of the task that is set up.
    pub fn task(&self) -> usize {
        self.state.judged.len()
    }

    /// Goes on with a script that has the same start for the task that is set up.
    pub fn replace_script(&mut self, script: Arc<Script>) {
        self.state.replay.replace_script(script);
    }

    /// Plays and judges the task that is set up, and sets up the next one. Returns whether there is one.
    pub fn advance(&mut self, progress: Progress<'_>) -> bool {
        let state = &mut self.state;
        self.staged.run(async {
            let advanced = timeout_at(state.deadline, state.advance(progress)).await;
            state.has_timed_out = advanced.is_err();
            advanced.unwrap_or(false)
        })
    }

    /// Plays the remaining tasks, and writes the report. Also returns the world, which takes some time to drop.
    pub fn finish(mut self, variants: Value, progress: Progress<'_>) -> (ReplayResult, Staged) {
        while self.advance(progress) {}
        (self.staged.run(self.state.finish(variants)), self.staged)
    }
}

impl State {
    async fn boot(
        world: &World,
        script: &Arc<Script>,
        keep: Keep,
        look_ahead: LookAhead,
    ) -> Result<State, String> {
        let run = script.boot(world).await.map_err(|error| format!("boot: {error}"))?;
        let observation = match keep {
            Keep::Observation => Some(Observation::begin(run.simulation())),
            Keep::Picture => Some(Observation::default()),
            Keep::Report | Keep::History => None,
        };
        let deadline = Instant::now() + time_max(script);
        let mut bugs = Vec::new();
        let begun = timeout_at(deadline, Replay::begin(script, &run, &mut bugs)).await;
        Ok(State {
            replay: begun.map_err(|_| timed_out(script))?,
            keep,
            look_ahead,
            observation,
            deadline,
            has_timed_out: false,
            done: 0,
            judged: Vec::new(),
            last_task: None,
            bugs,
        })
    }

    async fn advance(&mut self, progress: Progress<'_>) -> bool {
        let script = self.replay.script.clone();
        let run = self.replay.run.clone();
        let total = script.submission.steps.len() + script.lab.tasks.len();
        let mut done = self.done;
        let mut report_progress = || {
            done = total.min(done + 1);
            progress(done, total);
        };
        let Some(index) = self.replay.play_task(&mut report_progress).await else { return false };
        let checks = self.judge(&run, &script, index).await;
        run.gaps.read_objects(run.simulation());
        run.note_verdicts(index, &script.lab.tasks[index].id, &checks);
        self.judged.push(JudgedTask { checks, until: run.now() });
        report_progress();
        let has_next = self.replay.set_up_task(&mut report_progress).await.is_some();
        self.done = done;
        has_next
    }

    /// Returns the verdicts of the task that has just ended.
    async fn judge(&mut self, run: &Arc<Run>, script: &Arc<Script>, index: usize) -> Vec<CheckReport> {
        let task = &script.lab.tasks[index];
        let watches = std::mem::take(&mut self.replay.watches);
        let mut present = judge_present(run, script, index, &watches).await;
        if let Some(known) = script.options.live_verdicts.get(&index)
            && verdicts(task, present.clone(), run.audience()).iter().map(|check| &check.verdict).eq(known)
        {
            for judged in &mut present {
                judged.is_final |= !judged.passed;
            }
        }
        if !needs_look_ahead(run, task, &present) {
            return verdicts(task, present, run.audience());
        }
        if can_rest_in_place(run, script, index, &present) {
            self.last_task = Some(LastTask { index, watches, present: present.clone() });
            return verdicts(task, present, run.audience());
        }
        let for_copy = checks_for_copy(run, task, &present).await;
        let in_fork = match self.look_ahead {
            LookAhead::InFork => look_ahead_in_fork(run, task, &watches, &present).await,
            LookAhead::InReplay => None,
        };
        // A copy of the cluster can only confirm the present verdicts, so it is not needed if a fork has done that.
        let unchanged = verdicts(task, present.clone(), run.audience());
        let is_confirmed = in_fork.as_ref().is_some_and(|at_rest| has_same_verdicts(at_rest, &unchanged));
        if let Some(checks) = for_copy
            && (is_confirmed || is_confirmed_by_copy(run, checks).await)
        {
            return unchanged;
        }
        if let Some(checks) = in_fork {
            return checks;
        }
        let end_of_task = EndOfTask {
            script: script.clone(),
            earlier: self.judged.clone(),
            present: present.clone(),
            is_fully_recorded: true,
        };
        let at_rest = look_ahead_in_replay(run, end_of_task).await;
        if at_rest.is_none() {
            self.bugs.push(format!("task {}: looking ahead has failed", task.id));
        }
        verdicts(task, at_rest.unwrap_or(present), run.audience())
    }

    async fn finish(self, variants: Value) -> ReplayResult {
        let State { replay, keep, observation, has_timed_out, judged, last_task, bugs, .. } = self;
        let script = replay.script.clone();
        let run = replay.run.clone();
        let mut report = empty(&script.lab, script.options.seed, &script.options.submission);
        report.bugs = bugs;
        for (task, judged) in report.tasks.iter_mut().zip(judged) {
            task.checks = judged.checks;
        }
        replay.complete(&mut report);
        if has_timed_out {
            report.bugs.push(timed_out(&script));
        }
        complete_report(&run, &mut report, variants);
        report.divergence = run.divergence();
        report.gaps = run.gaps.reports();
        if !script.options.skips_timeline {
            add_timeline(&run, &mut report);
        }
        let observation = observation.map(|observation| observation.end(run.simulation()));
        let mut graded = GradedRun::heal_and_read(&run, report, keep).await;
        graded.observation = observation.unwrap_or_default();
        let implied_date = implied_date(&run, &script.submission).await;
        if let Some(last_task) = last_task {
            last_task.judge_in_place(&run, &script, &mut graded.report).await;
        }
        ReplayResult { graded, implied_date }
    }
}

fn has_same_verdicts(checks: &[CheckReport], others: &[CheckReport]) -> bool {
    checks.iter().zip(others).all(|(check, other)| check.verdict == other.verdict)
}

fn time_max(script: &Script) -> Duration {
    script.until.max(STEPS_TIME).saturating_add(CHECKS_TIME)
}

fn timed_out(script: &Script) -> String {
    format!("the run exceeded {:?} of virtual time", time_max(script))
}

/// A task that comes to rest in the graded cluster itself, after the report has all that it needs from that cluster.
struct LastTask {
    index: usize,
    watches: Watches,
    present: Vec<Judgement>,
}

impl LastTask {
    async fn judge_in_place(self, run: &Arc<Run>, script: &Script, report: &mut Report) {
        let world = run.cluster.world();
        let known_bugs = world.bugs().len();
        let task = &script.lab.tasks[self.index];
        let judged = judge_at_rest(run, task, &self.watches, self.present).await;
        report.tasks[self.index].checks = verdicts(task, judged, run.audience());
        report.points = report.checks().map(|(_, check)| check.points).sum();
        report.bugs.extend(world.bugs().split_off(known_bugs));
    }
}

/// Whether a task can come to rest in the graded cluster, which saves a second one. Only the last task can. It must have no
/// faults, which the end of a run heals, and must not be one whose state the live lab has confirmed in a copy.
fn can_rest_in_place(run: &Run, script: &Script, index: usize, present: &[Judgement]) -> bool {
    let task = &script.lab.tasks[index];
    let has_faults = run.has_active_fault() || task.is_in_progress(run);
    let has_used_copy = script.tasks[index].played.is_some() && !is_unfinished(run, task, present);
    index + 1 == script.tasks.len() && !has_faults && !has_used_copy
}

/// Returns the verdicts of a task at its end, before the cluster is left to come to rest.
async fn judge_present(run: &Arc<Run>, script: &Script, index: usize, watches: &Watches) -> Vec<Judgement> {
    let task = &script.lab.tasks[index];
    match &script.tasks[index].played {
        // Work without times waits for its checks, as a student would before the next task.
        None => judge_after_windows(run, task, watches).await,
        Some(PlayedTask { done: true, .. }) => judge_with_grace(run, task, watches).await,
        Some(_) => judge_now(run, task, watches).await,
    }
}

/// Evaluates a task until it passes, for at most [`REPLAY_GRACE`].
async fn judge_with_grace(run: &Arc<Run>, task: &Task, watches: &Watches) -> Vec<Judgement> {
    let deadline = Instant::now() + REPLAY_GRACE;
    loop {
        let present = judge_now(run, task, watches).await;
        let is_done = !task.is_in_progress(run) && present.iter().all(|judged| judged.passed);
        if is_done || Instant::now() >= deadline {
            return present;
        }
        run.wait_for_change_or_tick(run.change_count(), deadline).await;
    }
}
