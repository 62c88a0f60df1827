//! Injects the faults of a task at their time or condition, and heals them later.

use std::sync::Arc;
use std::time::Duration;

use labkit_run::state::Run;
use labkit_text::{Text, text};

use super::FaultSpec;

/// Maximum time to wait for a fault's condition.
const TRIGGER_TIMEOUT: Duration = Duration::from_secs(600);

/// Injects the faults of a task in the background.
pub fn schedule_faults(run: &Arc<Run>, faults: &[FaultSpec]) {
    for fault in faults.iter().cloned() {
        let run = run.clone();
        run.component().clone().spawn(async move {
            if let Err(error) = wait_for_trigger(&run, &fault).await {
                run.record_failed_fault(&fault.id, fault.verb_name(), error);
            } else if inject(&run, &fault).await.is_ok() {
                schedule_healing(&run, &fault);
            }
        });
    }
}

async fn wait_for_trigger(run: &Run, fault: &FaultSpec) -> Result<(), Text> {
    if let Some(condition) = &fault.when {
        let held = run.wait_for_condition(condition, TRIGGER_TIMEOUT).await;
        let source = condition.cel.source();
        held.map_err(|why| text!("its condition was never met: {source} ({why})"))?;
    }
    if let Some(at) = fault.at {
        // If there is also a condition, `at` is a delay after the condition holds.
        let wait =
            if fault.when.is_some() { at.0 } else { (run.task_start().at + at.0).saturating_sub(run.now()) };
        tokio::time::sleep(wait).await;
    }
    Ok(())
}

/// Injects a fault immediately. Returns its resolved target.
pub(crate) async fn inject(run: &Arc<Run>, fault: &FaultSpec) -> Result<String, Text> {
    let (name, verb) = fault.verb();
    let target = run.inject(&fault.id, name, &verb.fault()).await?;
    let run = run.clone();
    let id = fault.id.clone();
    run.component().clone().spawn(async move { run.record_restart(&id).await });
    Ok(target)
}

/// Schedules an injected fault to be healed, if `for` or `healAt` is set.
pub(crate) fn schedule_healing(run: &Arc<Run>, fault: &FaultSpec) {
    let after = match (fault.lasts, fault.heal_at) {
        (Some(lasts), _) => lasts.0,
        (None, Some(at)) => (run.task_start().at + at.0).saturating_sub(run.now()),
        (None, None) => return,
    };
    let run = run.clone();
    let id = fault.id.clone();
    run.component().clone().spawn(async move {
        tokio::time::sleep(after).await;
        // This fails if the fault was healed manually in the meantime.
        let _ = run.heal(&id).await;
    });
}
