//! Boots the cluster of a lab, runs its setup, and sets up and begins each task.

use std::ops::Range;
use std::sync::Arc;
use std::time::Duration;

use jiff::Timestamp;
use labkit_checks::{Check, Task, Watches, WorkAhead, begin_checks};
use labkit_cluster::{BootError, Cluster, ClusterSpec, Gaps};
use labkit_course::Lab;
use labkit_notation::objects::ObjectRef;
use labkit_run::state::Run;
use labkit_sim::World;
use labkit_steps::faults::schedule::schedule_faults;
use labkit_steps::{Templates, await_reaction, run_step, run_unlisted};
use labkit_text::{Text, text};

/// The start dates that a recording can ask for, in seconds since 1970: the years 1971 to 2199.
const START_SECONDS: Range<i64> = 31_536_000..7_258_118_400;

/// The longest boot that a replay waits for.
const BOOT_MAX: Duration = Duration::from_secs(300);

/// What a run follows from its setup on, because a check of any task may ask for it.
#[derive(PartialEq)]
pub(crate) struct Followed {
    events: Vec<ObjectRef>,
    key_prefixes: Vec<String>,
}

impl Followed {
    pub fn of(lab: &Lab) -> Followed {
        let forms = lab.answer_ids().into_iter().filter_map(|id| lab.answer_form(id));
        Followed {
            events: lab.checks().flat_map(Check::events).collect(),
            key_prefixes: forms.filter_map(|form| form.followed_prefix()).collect(),
        }
    }
}

/// Boots a cluster at the date of a live lab. A live lab also opens its ports, so this also waits until `boot` has passed.
pub async fn boot_at(
    world: &World,
    spec: &ClusterSpec,
    date: Option<Timestamp>,
    boot: Option<Duration>,
) -> Result<Cluster, BootError> {
    if let Some(date) = date.filter(|date| START_SECONDS.contains(&date.as_second())) {
        world.clock().set_start_date(date);
    }
    let cluster = Cluster::boot(world, spec).await?;
    let left = boot.map_or(Duration::ZERO, |boot| boot.min(BOOT_MAX).saturating_sub(world.clock().elapsed()));
    if !left.is_zero() {
        tokio::time::sleep(left).await;
    }
    Ok(cluster)
}

/// Runs the lab's setup. A step that fails is reported as a bug of the lab.
pub async fn run_setup(run: &Arc<Run>, lab: &Lab, bugs: &mut Vec<String>) {
    // The recorder needs the bodies of external requests, and so do checks, which ignore dry runs.
    run.cluster.world().trace().keep_bodies();
    run.begin_task();
    let Followed { events, key_prefixes } = Followed::of(lab);
    if !events.is_empty() {
        run.keep_events(events);
    }
    run.object_names.follow(&*run.cluster, key_prefixes);
    for (index, step) in lab.setup.iter().enumerate() {
        if let Err(error) = Gaps::silent().collect(run_step(run, step, Templates::Evaluated, None)).await {
            bugs.push(format!("setup step {}: {}: {}", index + 1, step.verb_name(), error.en));
        }
    }
    if lab.mode().has_tasks() {
        bugs.extend(run_task_setup(run, lab, 0).await.map(|failure| failure.en));
    }
}

/// Runs the setup of a task, and returns its first failure, which the student's earlier work may have caused. The report
/// does not list these steps, because they would reveal the task's solution.
pub async fn run_task_setup(run: &Arc<Run>, lab: &Lab, index: usize) -> Option<Text> {
    let id = &lab.tasks[index].id;
    let steps = &lab.tasks[index].setup;
    run.as_setup(async {
        if index > 0 && !steps.is_empty() {
            run.recover().await;
        }
        let first_revision = if index == 0 { 0 } else { run.cluster.revision() + 1 };
        let mut failure = None;
        for step in steps {
            let result = run_unlisted(run, step).await;
            if failure.is_none()
                && let Err(error) = result
            {
                let verb = step.verb_name();
                failure = Some(text!("the setup of task {id} failed: {verb}: {error}"));
            }
        }
        // A real cluster binds the setup's pods and claims a moment later, which must not count as a change in the task.
        if run.cluster.simulation().is_none() {
            await_reaction(run).await;
        }
        run.store.note_setup(first_revision..=run.cluster.revision());
        failure
    })
    .await
}

/// Begins a task whose setup has run: its checks start to watch, and its faults are scheduled. Its checks read each message
/// within `unread_time_max`.
pub fn begin_task(run: &Arc<Run>, task: &Task, work_ahead: WorkAhead, unread_time_max: Duration) -> Watches {
    let achieved = work_ahead.into_achieved();
    run.begin_task();
    let mut watches = begin_checks(run, task, unread_time_max);
    watches.extend(achieved);
    schedule_faults(run, &task.faults);
    watches
}
