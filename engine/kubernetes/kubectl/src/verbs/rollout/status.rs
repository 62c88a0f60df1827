//! `kubectl rollout status`.

use labkit_api::ObjectMeta;
use serde::Deserialize;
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

/// The fields of the three kinds that show their progress. The types of `k8s-openapi` would also parse the Pod template.
#[derive(Default, Deserialize)]
#[serde(default)]
struct Rollout {
    metadata: ObjectMeta,
    spec: Spec,
    status: Status,
}

#[derive(Default, Deserialize)]
#[serde(default, rename_all = "camelCase")]
struct Spec {
    replicas: i64,
    update_strategy: UpdateStrategy,
}

#[derive(Default, Deserialize)]
#[serde(default, rename_all = "camelCase")]
struct UpdateStrategy {
    r#type: String,
    rolling_update: Option<RollingUpdate>,
}

#[derive(Deserialize)]
struct RollingUpdate {
    partition: Option<i64>,
}

#[derive(Default, Deserialize)]
#[serde(default, rename_all = "camelCase")]
struct Status {
    observed_generation: i64,
    conditions: Vec<Condition>,
    replicas: i64,
    updated_replicas: i64,
    ready_replicas: i64,
    available_replicas: i64,
    current_replicas: i64,
    current_revision: String,
    update_revision: String,
    desired_number_scheduled: i64,
    updated_number_scheduled: i64,
    number_available: i64,
}

#[derive(Deserialize)]
struct Condition {
    #[serde(default)]
    reason: String,
}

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
    let rollout = Rollout::deserialize(object).map_err(|cause| error!("failed to convert: {cause}"))?;
    if workload != Workload::Deployment && rollout.spec.update_strategy.r#type != "RollingUpdate" {
        return Err("rollout status is only available for RollingUpdate strategy type".into());
    }
    let is_observed = rollout.metadata.generation <= rollout.status.observed_generation;
    let unobserved = |kind: &str| Waiting(format!("Waiting for {kind} spec update to be observed..."));
    Ok(match workload {
        Workload::Deployment if is_observed => of_deployment(rollout)?,
        Workload::DaemonSet if is_observed => of_daemon_set(rollout),
        Workload::StatefulSet if is_observed => of_stateful_set(rollout),
        Workload::Deployment => unobserved("deployment"),
        Workload::DaemonSet => unobserved("daemon set"),
        Workload::StatefulSet => unobserved("statefulset"),
    })
}

fn of_deployment(Rollout { metadata, spec, status }: Rollout) -> Result<Progress> {
    let name = metadata.name;
    if status.conditions.iter().any(|condition| condition.reason == "ProgressDeadlineExceeded") {
        return Err(error!("deployment {name:?} exceeded its progress deadline"));
    }
    let updated = status.updated_replicas;
    let reason = if updated < spec.replicas {
        format!("{updated} out of {} new replicas have been updated", spec.replicas)
    } else if updated < status.replicas {
        format!("{} old replicas are pending termination", status.replicas - updated)
    } else if status.available_replicas < updated {
        format!("{} of {updated} updated replicas are available", status.available_replicas)
    } else {
        return Ok(Done(format!("deployment {name:?} successfully rolled out")));
    };
    Ok(Waiting(format!("Waiting for deployment {name:?} rollout to finish: {reason}...")))
}

fn of_daemon_set(Rollout { metadata, status, .. }: Rollout) -> Progress {
    let name = metadata.name;
    let desired = status.desired_number_scheduled;
    let reason = if status.updated_number_scheduled < desired {
        format!("{} out of {desired} new pods have been updated", status.updated_number_scheduled)
    } else if status.number_available < desired {
        format!("{} of {desired} updated pods are available", status.number_available)
    } else {
        return Done(format!("daemon set {name:?} successfully rolled out"));
    };
    Waiting(format!("Waiting for daemon set {name:?} rollout to finish: {reason}..."))
}

fn of_stateful_set(Rollout { spec, status, .. }: Rollout) -> Progress {
    let updated = status.updated_replicas;
    let revision = status.update_revision;
    if status.ready_replicas < spec.replicas {
        return Waiting(format!("Waiting for {} pods to be ready...", spec.replicas - status.ready_replicas));
    }
    if let Some(rolling_update) = spec.update_strategy.rolling_update {
        let to_update = rolling_update.partition.map_or(0, |partition| spec.replicas - partition);
        if updated < to_update {
            return Waiting(format!(
                "Waiting for partitioned roll out to finish: {updated} out of {to_update} new pods have been updated..."
            ));
        }
        return Done(format!("partitioned roll out complete: {updated} new pods have been updated..."));
    }
    if status.current_revision != revision {
        return Waiting(format!(
            "waiting for statefulset rolling update to complete {updated} pods at revision {revision}..."
        ));
    }
    let current = status.current_replicas;
    Done(format!("statefulset rolling update complete {current} pods at revision {revision}..."))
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
