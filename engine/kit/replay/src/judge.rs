//! The judge: gives a task its final verdicts, in a live lab and in grading alike. They are those of the cluster when it
//! has been left alone until it is at rest.
//!
//! The judge looks ahead in another world, so the student's cluster and its date stay as they are. A copy of the cluster is
//! quick, but forgets what is in memory, so it can only confirm that a state lasts. Any other verdict comes from a replay
//! of the work, which is exact, and costs more the longer the work is. An author's tools use a copy of the whole process
//! in place of that replay.

use std::sync::Arc;
use std::time::Duration;

use futures::FutureExt;
use labkit_checks::{Check, Judgement, Task, Watches, judge_at_rest, judge_now, last_in_copy, verdicts};
use labkit_cluster::Cluster;
use labkit_reports::report::CheckReport;
use labkit_run::state::Run;
use labkit_sim::World;

use crate::forks;
use crate::replay::{Replay, Script};

/// A task with its final verdicts.
#[derive(Debug, Clone)]
pub struct JudgedTask {
    pub checks: Vec<CheckReport>,
    /// A replay goes on no earlier than this, because work without times has waited for the checks.
    pub until: Duration,
}

/// The end of a task.
#[derive(Debug, Clone)]
pub struct EndOfTask {
    pub script: Arc<Script>,
    /// All tasks before this one.
    pub earlier: Vec<JudgedTask>,
    /// The verdicts at this moment.
    pub present: Vec<Judgement>,
    /// Whether the script has everything that the student has done to the cluster.
    pub is_fully_recorded: bool,
}

/// Whether the verdicts of a task can differ from those of this moment.
pub fn needs_look_ahead(run: &Run, task: &Task, present: &[Judgement]) -> bool {
    let undecided = undecided(task, present);
    // A task about held Raft messages is about that moment. Holding them must not make a state last.
    if run.holds_messages() {
        return undecided.iter().any(|(check, _)| check.must_last() && check.is_visible_in_copy());
    }
    task.is_in_progress(run) || !undecided.is_empty()
}

/// Whether a task has to wait for something before it can pass.
pub(crate) fn is_unfinished(run: &Run, task: &Task, present: &[Judgement]) -> bool {
    task.is_in_progress(run) || undecided(task, present).iter().any(|(_, judged)| !judged.passed)
}

/// Returns the checks whose verdict time alone can change.
fn undecided<'a>(task: &'a Task, present: &'a [Judgement]) -> Vec<(&'a Check, &'a Judgement)> {
    task.checks.iter().zip(present).filter(|(check, judged)| check.is_undecided(judged)).collect()
}

/// Returns the final verdicts of the current task of `run`, or `None` if labkit has failed to look ahead.
pub async fn look_ahead(run: &Arc<Run>, end_of_task: EndOfTask) -> Option<Vec<Judgement>> {
    let task = &end_of_task.script.lab.tasks[end_of_task.earlier.len()];
    if let Some(checks) = checks_for_copy(run, task, &end_of_task.present).await
        && is_confirmed_by_copy(run, checks).await
    {
        return Some(end_of_task.present);
    }
    look_ahead_in_replay(run, end_of_task).await
}

/// Leaves the cluster alone in a copy of this process. Returns `None` if there can be no copy, or if it runs into a bug.
pub(crate) async fn look_ahead_in_fork(
    run: &Arc<Run>,
    task: &Task,
    watches: &Watches,
    present: &[Judgement],
) -> Option<Vec<CheckReport>> {
    let at_rest = async {
        let world = run.cluster.world();
        let known_bugs = world.bugs().len();
        let judged = judge_at_rest(run, task, watches, present.to_vec()).await;
        (world.bugs().len() == known_bugs).then(|| verdicts(task, judged, run.audience()))
    };
    forks::await_in_fork(at_rest).await.flatten()
}

pub(crate) async fn look_ahead_in_replay(run: &Arc<Run>, end_of_task: EndOfTask) -> Option<Vec<Judgement>> {
    let world = run.cluster.world();
    let now = run.now();
    let has_diverged = run.divergence().is_some();
    let in_replay = move |world| judge_in_replay(world, end_of_task, now, has_diverged).boxed();
    world.aside(world.seed().0, in_replay).await.flatten()
}

/// Returns the undecided checks, if a copy of the cluster can confirm all of them.
pub(crate) async fn checks_for_copy(
    run: &Arc<Run>,
    task: &Task,
    present: &[Judgement],
) -> Option<Vec<Check>> {
    if is_unfinished(run, task, present) {
        return None;
    }
    let mut checks = Vec::new();
    for (check, _) in undecided(task, present) {
        // A copy cannot tell the student's objects from those of the lab.
        checks.push(check.with_objects_of(run).await?);
    }
    // A copy has neither the faults nor the history of its original.
    (!run.has_active_fault() && checks.iter().all(Check::is_visible_in_copy)).then_some(checks)
}

/// Whether these checks hold in a copy of the cluster, and keep holding.
pub(crate) async fn is_confirmed_by_copy(run: &Arc<Run>, checks: Vec<Check>) -> bool {
    let Some(image) = run.simulation().image() else { return false };
    let in_copy = move |world: World| async move {
        let cluster = Cluster::boot_copy(&world, &image).await;
        cluster.allow_sleep();
        let copy = Run::of_trial(cluster);
        copy.begin_task();
        last_in_copy(&copy, &checks).await
    };
    let world = run.cluster.world();
    // With the same seed, the copy would generate the names and uids that its objects already have.
    world.aside(world.seed().derive("rest").0, |world| in_copy(world).boxed()).await == Some(true)
}

/// Repeats the work in `world` up to the end of the task, and judges it at rest there. Returns `None` if the replay does not
/// boot, or runs into a bug. `now` and `has_diverged` describe the original run.
async fn judge_in_replay(
    world: World,
    end_of_task: EndOfTask,
    now: Duration,
    has_diverged: bool,
) -> Option<Vec<Judgement>> {
    let EndOfTask { script, earlier, mut present, is_fully_recorded } = end_of_task;
    let run = script.boot(&world).await.ok()?;
    // The original run has reported the failures of the setup.
    let mut replay = Replay::begin(&script, &run, &mut Vec::new()).await;
    for judged in &earlier {
        let index = replay.play_task(&mut || {}).await?;
        run.sleep_until(judged.until).await;
        run.note_verdicts(index, &script.lab.tasks[index].id, &judged.checks);
        replay.watches.clear();
    }
    let index = replay.play_task(&mut || {}).await?;
    run.sleep_until(now).await;
    let task = &script.lab.tasks[index];
    // A replay that has diverged cannot refute a state that only the original has, so such a pass is final.
    if !is_fully_recorded || (run.divergence().is_some() && !has_diverged) {
        for (original, replayed) in present.iter_mut().zip(judge_now(&run, task, &replay.watches).await) {
            original.is_final |= original.passed && !replayed.passed;
        }
    }
    let known_bugs = world.bugs().len();
    let judged = judge_at_rest(&run, task, &replay.watches, present).await;
    (world.bugs().len() == known_bugs).then_some(judged)
}
