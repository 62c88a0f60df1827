//! `etcdctl lock` and `etcdctl elect`, which run in the background until a step stops them.

use std::sync::Arc;

use labkit_cluster::etcd::ctl::{Contender, CtlOutput};
use labkit_reports::clients::ETCDCTL;
use labkit_run::state::Run;
use labkit_run::{StepFailure, StepResult};
use labkit_sim::{ComponentState, Disk};
use labkit_text::text;
use tokio::sync::oneshot;

/// Disk of the machine that runs etcdctl.
pub(super) fn files(run: &Run) -> Disk {
    run.cluster.world().disk(ETCDCTL)
}

/// Component name of the process, used in links and in the trace.
fn component_name(id: &str) -> String {
    format!("etcdctl/{id}")
}

/// File in which the process stores its lock key, so that it can be deleted later.
fn key_file(id: &str) -> String {
    format!("run/{id}")
}

/// Starts `lock` or `elect`. Returns when the process holds the lock, or knows that it has to wait.
pub(super) async fn start(
    run: &Arc<Run>,
    id: Option<&str>,
    words: &[&str],
) -> Result<CtlOutput, StepFailure> {
    let id = id.ok_or_else(|| text!("lock and elect need an id"))?.to_owned();
    let name = component_name(&id);
    let world = run.cluster.world();
    if world.find(&name).is_some_and(|process| process.state() != ComponentState::Killed) {
        return Err(text!("{target} is already running", target = name).into());
    }
    let client = run.simulation().etcd_client(&name);
    let files = files(run);
    let words: Vec<String> = words.iter().map(|word| (*word).to_owned()).collect();
    let (sender, receiver) = oneshot::channel();
    let process = world.component(&name);
    // Sending fails only if the step was cancelled. The process goes on without it.
    process.spawn(async move {
        let words: Vec<&str> = words.iter().map(String::as_str).collect();
        let contender = match Contender::start(&client, &words).await {
            Ok(contender) => contender,
            Err(failure) => {
                drop(sender.send(failure));
                return;
            }
        };
        contender.save_key(&files, &key_file(&id));
        drop(labkit_sim::spawn(contender.clone().keep_alive()));
        if contender.is_first {
            drop(sender.send(contender.win().await));
        } else {
            drop(sender.send(CtlOutput::printed("(waiting in the queue)")));
            contender.win().await;
        }
    });
    let output = receiver.await.map_err(|_| text!("etcdctl was stopped before it returned a result"))?;
    if output.code != 0 {
        process.kill().await;
    }
    Ok(output)
}

/// Stops the process as with Ctrl-C: its lock is released immediately.
pub(super) async fn stop(run: &Run, id: &str) -> StepResult {
    let name = component_name(id);
    match run.cluster.world().find(&name) {
        Some(process) if process.state() != ComponentState::Killed => process.kill().await,
        _ => return Err(text!("there is no {name}").into()),
    };
    let client = run.simulation().etcd_client(&name);
    let given_up = Contender::give_up(&client, &files(run), &key_file(id)).await;
    given_up.map_err(|error| error.to_string())?;
    Ok(format!("stopped {name}"))
}
