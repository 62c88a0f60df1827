//! `kubectl rollout status`.

use labkit_api::json::Json;
use serde_json::Value;

use super::revisions::deployment_revision;
use super::{SUBCOMMAND, Workload, for_each};
use crate::command::shared::{FILES, SELECTOR};
use crate::command::{Command, Flag, run};
use crate::context::Kubectl;
use crate::error::{Result, TIMED_OUT, error};
use crate::selection::Item;

pub(super) static COMMAND: Command = Command {
    name: "status",
    summary: "Wait until a rollout is complete, and show its progress",
    examples: "kubectl rollout status deployment web --timeout=1m",
    flags: &[
        &[
            Flag::int("revision", "Fail if the Deployment has another revision than this one."),
            Flag::duration("timeout", "How long to wait."),
            Flag::bool("watch", "Wait until the rollout is complete.").letter('w').default("true"),
            SELECTOR,
        ],
        FILES,
    ],
    run: run!(status),
    ..SUBCOMMAND
};

#[derive(Debug, PartialEq)]
enum Progress {
    Waiting(String),
    Done(String),
}

use Progress::{Done, Waiting};

async fn status(kubectl: &Kubectl) -> Result {
    let follow_one = |item| async move {
        let result = kubectl.within(kubectl.flags.duration("timeout"), follow(kubectl, item)).await;
        result.unwrap_or_else(|| Err(TIMED_OUT.into()))
    };
    for_each(kubectl, follow_one).await
}

async fn follow(kubectl: &Kubectl, item: Item) -> Result {
    let Some(workload) = Workload::of(&item) else {
        return Err(error!("no status viewer has been implemented for {}", item.group_kind()));
    };
    let mut observer = kubectl.observe(&item.resource, &item.namespace, &item.name);
    loop {
        let object = observer.next().await?.ok_or("object has been deleted")?;
        let progress = progress(workload, &object, kubectl.flags.int("revision"))?;
        let (Waiting(line) | Done(line)) = &progress;
        kubectl.println(line).await;
        if matches!(progress, Done(_)) || !kubectl.flags.bool("watch") {
            return Ok(());
        }
    }
}

fn progress(workload: Workload, object: &Value, revision: i64) -> Result<Progress> {
    let running = deployment_revision(object);
    if workload == Workload::Deployment && revision > 0 && revision != running {
        return Err(error!(
            "desired revision ({revision}) is different from the running revision ({running})"
        ));
    }
    if workload != Workload::Deployment && object["spec"]["updateStrategy"]["type"] != "RollingUpdate" {
        return Err("rollout status is only available for RollingUpdate strategy type".into());
    }
    let is_observed =
        object["metadata"]["generation"].integer() <= object["status"]["observedGeneration"].integer();
    let unobserved = |kind: &str| Waiting(format!("Waiting for {kind} spec update to be observed..."));
    Ok(match workload {
        Workload::Deployment if is_observed => of_deployment(object)?,
        Workload::DaemonSet if is_observed => of_daemon_set(object),
        Workload::StatefulSet if is_observed => of_stateful_set(object),
        Workload::Deployment => unobserved("deployment"),
        Workload::DaemonSet => unobserved("daemon set"),
        Workload::StatefulSet => unobserved("statefulset"),
    })
}

fn of_deployment(deployment: &Value) -> Result<Progress> {
    let (name, status, desired) =
        (deployment.name(), &deployment["status"], deployment["spec"]["replicas"].integer());
    if status["conditions"].items().iter().any(|condition| condition["reason"] == "ProgressDeadlineExceeded")
    {
        return Err(error!("deployment {name:?} exceeded its progress deadline"));
    }
    let [all, updated, available] =
        ["replicas", "updatedReplicas", "availableReplicas"].map(|field| status[field].integer());
    let reason = if updated < desired {
        format!("{updated} out of {desired} new replicas have been updated")
    } else if updated < all {
        format!("{} old replicas are pending termination", all - updated)
    } else if available < updated {
        format!("{available} of {updated} updated replicas are available")
    } else {
        return Ok(Done(format!("deployment {name:?} successfully rolled out")));
    };
    Ok(Waiting(format!("Waiting for deployment {name:?} rollout to finish: {reason}...")))
}

fn of_daemon_set(set: &Value) -> Progress {
    let fields = ["desiredNumberScheduled", "updatedNumberScheduled", "numberAvailable"];
    let (name, [desired, updated, available]) =
        (set.name(), fields.map(|field| set["status"][field].integer()));
    let reason = if updated < desired {
        format!("{updated} out of {desired} new pods have been updated")
    } else if available < desired {
        format!("{available} of {desired} updated pods are available")
    } else {
        return Done(format!("daemon set {name:?} successfully rolled out"));
    };
    Waiting(format!("Waiting for daemon set {name:?} rollout to finish: {reason}..."))
}

fn of_stateful_set(set: &Value) -> Progress {
    let (status, desired) = (&set["status"], set["spec"]["replicas"].integer());
    let [ready, updated, current] =
        ["readyReplicas", "updatedReplicas", "currentReplicas"].map(|field| status[field].integer());
    let (rolling, revision) =
        (&set["spec"]["updateStrategy"]["rollingUpdate"], status["updateRevision"].text());
    let to_update = desired - rolling["partition"].integer();
    if ready < desired {
        Waiting(format!("Waiting for {} pods to be ready...", desired - ready))
    } else if !rolling["partition"].is_null() && updated < to_update {
        Waiting(format!(
            "Waiting for partitioned roll out to finish: {updated} out of {to_update} new pods have been updated..."
        ))
    } else if !rolling.is_null() {
        Done(format!("partitioned roll out complete: {updated} new pods have been updated..."))
    } else if status["currentRevision"] != revision {
        Waiting(format!(
            "waiting for statefulset rolling update to complete {updated} pods at revision {revision}..."
        ))
    } else {
        Done(format!("statefulset rolling update complete {current} pods at revision {revision}..."))
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[track_caller]
    fn check(workload: Workload, partition: Option<i64>, status: Value, expected: &str) {
        let rolling = partition.map(|partition| json!({"partition": partition}));
        let spec =
            json!({"replicas": 3, "updateStrategy": {"type": "RollingUpdate", "rollingUpdate": rolling}});
        let object = json!({"metadata": {"name": "web"}, "spec": spec, "status": status});
        let Ok(Waiting(line)) = progress(workload, &object, 0) else { panic!("the rollout has ended") };
        assert!(line.contains(expected), "{line}");
    }

    /// These states do not last long enough for a comparison with kubectl.
    #[test]
    fn a_rollout_in_progress_is_not_complete() {
        use Workload::{DaemonSet, Deployment, StatefulSet};
        check(Deployment, None, json!({"observedGeneration": -1}), "deployment spec update to be observed");
        check(Deployment, None, json!({"replicas": 4, "updatedReplicas": 3}), ": 1 old replicas are pending");
        check(DaemonSet, None, json!({"desiredNumberScheduled": 2}), ": 0 out of 2 new pods");
        check(
            DaemonSet,
            None,
            json!({"desiredNumberScheduled": 2, "updatedNumberScheduled": 2}),
            ": 0 of 2 updated",
        );
        check(StatefulSet, None, json!({"readyReplicas": 1}), "for 2 pods to be ready");
        check(
            StatefulSet,
            Some(1),
            json!({"readyReplicas": 3, "updatedReplicas": 1}),
            ": 1 out of 2 new pods",
        );
        check(StatefulSet, None, json!({"readyReplicas": 3, "updateRevision": "b"}), "0 pods at revision b");
    }
}
