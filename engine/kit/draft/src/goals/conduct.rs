//! Proposes what the work of an assignment does, beyond running: whether its requests are answered, which account its pods
//! use, where they are placed, and whether their data survives them.

use labkit_api::json::Json;
use labkit_course::PODS_WORK;
use labkit_lint::effect::kind_of;
use labkit_lint::effect::workloads::pod_pointer;
use labkit_text::text;
use serde_json::json;

use super::{Goal, SolvedTask};
use crate::nodes::{Labels, worker_name};
use crate::objects::{Object, Origin, find};

/// The Job that a trial starts from a CronJob.
const TRIAL_JOB: &str = "trial";

pub(super) fn propose(task: SolvedTask<'_>) -> Vec<Goal> {
    let applied =
        |id, title, what| Goal::without_subject(id, title, json!({"applied": what})).into_guard().into_fact();
    let mut goals = vec![
        applied("applied", text!("The cluster accepts all manifests"), "all"),
        applied("namespaces", text!("The manifests define the namespaces that they use"), "namespaces"),
    ];
    // The other goals are about the solution's kinds of workloads, and students may choose others. A CronJob always has a new pod.
    let has_workload =
        task.objects.iter().any(|object| object.origin != Origin::Given && object.keeps_running());
    if has_workload && task.objects.iter().all(|object| object.kind != "CronJob") {
        let working = json!({"pods": {"of": "pods -A", "are": "Working"}});
        goals.push(
            Goal::without_subject(PODS_WORK, text!("All pods run or complete"), working)
                .into_guard()
                .into_fact(),
        );
    }
    for workload in task.objects.iter().filter(|object| object.pod_spec().is_some()) {
        let is_written = workload.origin != Origin::Given;
        if workload.kind == "CronJob" {
            goals.extend(is_written.then(|| job_completes(workload)));
            continue;
        }
        goals.extend(account(workload, task.objects));
        if is_written {
            goals.push(is_answered(workload));
            goals.extend(is_persistent(workload));
            goals.extend(placement(workload, task));
        }
    }
    goals
}

fn is_answered(client: &Object) -> Goal {
    let title = text!("The requests of {object} are answered", object = client.title());
    Goal::new(client, "is-answered", title, json!({"pods": {"of": client.reference(), "are": "Answered"}}))
}

/// Only a pod with a claim can keep data. A StatefulSet adds the claims of its templates to its pods.
fn is_persistent(workload: &Object) -> Option<Goal> {
    let mut volumes = workload.pod_spec()?.volumes.iter().flatten();
    if workload.kind != "StatefulSet" && volumes.all(|volume| volume.persistent_volume_claim.is_none()) {
        return None;
    }
    let title = text!("The data of {object} survives its pods", object = workload.title());
    let pods = json!({"pods": {"of": workload.reference(), "are": "Persistent"}});
    Some(Goal::new(workload, "is-persistent", title, pods).into_fact())
}

fn job_completes(cron_job: &Object) -> Goal {
    let namespace = cron_job.namespace_in_checks();
    let start = format!("create job {TRIAL_JOB} --from=cronjob/{} -n {namespace}", cron_job.name_in_checks());
    let title = text!("A Job of {object} completes", object = cron_job.title());
    let completes =
        json!({"condition": {"of": format!("job/{TRIAL_JOB} -n {namespace}"), "type": "Complete"}});
    Goal { when: vec![json!({"kubectl": start})], ..Goal::new(cron_job, "job-completes", title, completes) }
}

/// Proposes that a workload uses an account that students create.
fn account(workload: &Object, objects: &[Object]) -> Option<Goal> {
    let name = workload.pod_spec()?.service_account_name.as_ref()?;
    let account =
        find(objects, "ServiceAccount", &workload.namespace, name).filter(|account| account.has_alias)?;
    let fields = json!({"metadata": {"namespace": account.namespace_in_checks()}, "spec": {"serviceAccountName": account.name_in_checks()}});
    let title = text!("{object} uses {account}", object = workload.title(), account = account.title());
    let goal = Goal::new(
        workload,
        "account",
        title,
        json!({"pods": {"of": workload.reference(), "fields": fields}}),
    );
    let pod = pod_pointer(&workload.stored.json)?;
    let fields = ["serviceAccountName", "serviceAccount"];
    Some(fields.iter().fold(goal, |goal, field| goal.replacing(workload, format!("{pod}/spec/{field}"))))
}

/// Proposes that the pods of a workload are on the workers with the labels that its first pod's worker has.
fn placement(workload: &Object, task: SolvedTask<'_>) -> Option<Goal> {
    let spec = workload.pod_spec()?;
    spec.node_selector.as_ref().map(drop).or(spec.affinity.as_ref()?.node_affinity.as_ref().map(drop))?;
    let pod = task.effect.after.iter().find(|pod| {
        let labels = pod["metadata"]["labels"].string_map();
        kind_of(pod) == "Pod"
            && pod.namespace() == workload.namespace
            && workload
                .stored
                .pod_labels()
                .is_some_and(|own| own.iter().all(|(key, value)| labels.get(key) == Some(value)))
    })?;
    let workers: Vec<(String, &Labels)> = task
        .bench
        .workers
        .iter()
        .enumerate()
        .map(|(index, worker)| (worker_name(index), &worker.labels))
        .collect();
    let (_, labels) =
        workers.iter().find(|(name, labels)| pod["spec"]["nodeName"] == *name && !labels.is_empty())?;
    let nodes: Vec<&str> =
        workers.iter().filter(|(_, other)| other == labels).map(|(name, _)| name.as_str()).collect();
    let labels: Vec<String> = labels.iter().map(|(key, value)| format!("{key}={value}")).collect();
    let title = text!(
        "The pods of {object} are on nodes with {labels}",
        object = workload.title(),
        labels = labels.join(",")
    );
    let pods = json!({"pods": {"of": workload.reference(), "on": nodes.join(",")}});
    Some(Goal::new(workload, "placed", title, pods).into_fact())
}
