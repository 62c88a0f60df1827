//! Runs the setup of a lab, and that of each task.

use std::sync::Arc;

use labkit_checks::Check;
use labkit_cluster::Gaps;
use labkit_course::Lab;
use labkit_run::state::Run;
use labkit_steps::{run_step, run_unlisted};
use labkit_text::{Text, text};

/// Runs the lab's setup. A step that fails is reported as a bug of the lab.
pub async fn run_setup(run: &Arc<Run>, lab: &Lab, bugs: &mut Vec<String>) {
    // The recorder needs the bodies of external requests, and so do checks, which ignore dry runs.
    run.cluster.world().trace().keep_bodies();
    run.begin_task();
    let events: Vec<_> = lab.checks().flat_map(Check::events).collect();
    if !events.is_empty() {
        run.keep_events(events);
    }
    let prefixes =
        lab.answer_ids().into_iter().filter_map(|id| lab.answer_form(id)?.followed_prefix()).collect();
    run.object_names.follow(&run.cluster, prefixes);
    for (index, step) in lab.setup.iter().enumerate() {
        if let Err(error) = Gaps::silent().collect(run_step(run, step, true, None)).await {
            bugs.push(format!("setup step {}: {}: {}", index + 1, step.verb().0, error.en));
        }
    }
    if lab.mode().has_tasks() {
        bugs.extend(run_task_setup(run, lab, 0).await.map(|failure| failure.en));
    }
}

/// Runs the setup of a task, and returns its first failure, which the student's earlier work may have caused. The report
/// does not list these steps, because they would reveal the task's solution.
pub async fn run_task_setup(run: &Arc<Run>, lab: &Lab, index: usize) -> Option<Text> {
    let (id, steps) = (&lab.tasks[index].id, &lab.tasks[index].setup);
    run.as_setup(async {
        if index > 0 && !steps.is_empty() {
            run.recover().await;
        }
        let first_revision = if index == 0 { 0 } else { run.etcd_revision() + 1 };
        let mut failure = None;
        for step in steps {
            if let (Err(error), None) = (run_unlisted(run, step).await, &failure) {
                let verb = step.verb().0;
                failure = Some(text!("the setup of task {id} failed: {verb}: {error}"));
            }
        }
        run.store.note_setup(first_revision..=run.etcd_revision());
        failure
    })
    .await
}
