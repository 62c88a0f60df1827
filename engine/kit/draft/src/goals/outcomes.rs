//! Proposes goals for the state of objects at the end of a task: running workloads, finished Jobs, deleted objects.

use labkit_api::json::Json;
use labkit_lint::effect::{Change, Effect, is_same, kubectl_name};
use labkit_notation::objects::ObjectRef;
use labkit_objects::kinds::{Budget, Claim, Job, Node};
use labkit_text::text;
use serde_json::{Value, json};

use super::{Goal, SolvedTask};
use crate::cluster::repository;
use crate::objects::{Object, Origin, find, short_kind};

/// Marks a Job that `kubectl create job --from` has given to its CronJob.
const INSTANTIATE: &str = "cronjob.kubernetes.io/instantiate";

pub(super) fn propose(task: SolvedTask<'_>) -> Vec<Goal> {
    let mut goals = Vec::new();
    for object in task.objects {
        match object.kind.as_str() {
            "CronJob" => goals.extend(started_job(object, task.effect)),
            "Job" => goals.extend(end_of_job(object)),
            "Node" => goals.extend(drained(object, task.objects)),
            "PersistentVolumeClaim" => goals.extend(bound(object, task.objects)),
            "PodDisruptionBudget" => goals.extend(covered_pods(object)),
            _ if object.keeps_running() => {
                goals.push(runs(object, object.origin != Origin::Created && !task.is_lenient()));
                goals.extend(succeeds(object));
                goals.extend(rollback(object, task.effect));
            }
            _ => {}
        }
    }
    let deletions: Vec<&Change> = task.effect.changes.iter().filter(|change| change.is_deletion()).collect();
    for deleted in deletions.iter().map(|change| &change.before) {
        let is_its_namespace =
            |other: &&Change| other.kind() == "Namespace" && other.before.name() == deleted.namespace();
        if !deletions.iter().any(is_its_namespace) {
            goals.push(gone(deleted));
            goals.extend(orphans(deleted));
        }
    }
    goals
}

/// Makes the goal for a bare pod optional if no other goal involves the pod. Beside a workload, it is probably a client
/// for trying things out.
pub(super) fn make_helper_pods_optional(goals: &mut [Goal], objects: &[Object]) {
    if !objects
        .iter()
        .any(|object| object.pod_spec().is_some() && object.kind != "Pod" && object.has_free_values)
    {
        return;
    }
    for pod in objects.iter().filter(|object| object.kind == "Pod" && object.has_free_values) {
        let mut involving: Vec<&mut Goal> = goals.iter_mut().filter(|goal| goal.uses_alias_of(pod)).collect();
        if let [only] = &mut involving[..] {
            only.is_optional = true;
        }
    }
}

/// Proposes that a workload runs. Another image would be a way around most repairs.
pub(super) fn runs(workload: &Object, keeps_image: bool) -> Goal {
    let title = text!("{object} runs", object = workload.title());
    let image = workload.containers().first().and_then(|container| container.image.as_deref());
    let runs = match image {
        Some(image) if keeps_image => {
            json!({"of": workload.reference(), "image": repository(image)})
        }
        _ => workload.reference(),
    };
    Goal::new(workload, "runs", title, json!({"runs": runs}))
}

/// Proposes that a pod completes, unless it always restarts.
fn succeeds(pod: &Object) -> Option<Goal> {
    if pod.pod_spec()?.restart_policy.as_deref() == Some("Always") {
        return None;
    }
    let title = text!("{object} completes", object = pod.title());
    Some(Goal::new(pod, "completes", title, json!({"pods": {"of": pod.reference(), "are": "Succeeded"}})))
}

/// Proposes that a Job completes, and that it fails if any of its pods has.
fn end_of_job(job: &Object) -> Vec<Goal> {
    let object = job.title();
    let completes = json!({"condition": {"of": job.reference(), "type": "Complete"}});
    let mut goals = vec![Goal::new(job, "completes", text!("{object} completes"), completes)];
    if job.stored.typed::<Job>().is_some_and(|job| job.status().failed.is_some()) {
        let fails = json!({"eventually": "5m", "condition": {"of": job.reference(), "type": "Failed"}});
        goals.push(Goal::new(job, "fails", text!("{object} fails"), fails));
    }
    goals
}

/// Proposes that a Job was started by hand from a CronJob.
fn started_job(cron_job: &Object, effect: &Effect) -> Option<Goal> {
    if !created_by(cron_job, effect).any(|job| job.annotation(INSTANTIATE).is_some()) {
        return None;
    }
    let owners = json!([{"name": cron_job.name_in_checks()}]);
    let has = json!({
        "of": format!("jobs -n {}", cron_job.namespace_in_checks()),
        "count": {"atLeast": 1},
        "fields": {"metadata": {"annotations": {INSTANTIATE: "manual"}, "ownerReferences": owners}},
    });
    let title = text!("A Job was started from CronJob {owner}", owner = cron_job.name);
    Some(Goal::new(cron_job, "started", title, json!({"has": has})))
}

/// Proposes that a Deployment has had other images before its present ones. Only its ReplicaSets show them.
fn rollback(deployment: &Object, effect: &Effect) -> Vec<Goal> {
    let mut goals = Vec::new();
    for revision in created_by(deployment, effect).filter(|owned| owned.id.kind == "ReplicaSet") {
        let Some(pod_spec) = revision.pod_spec() else { continue };
        for image in pod_spec.containers.iter().filter_map(|container| container.image.as_ref()) {
            if deployment.containers().iter().any(|container| container.image.as_ref() == Some(image)) {
                continue;
            }
            let has = json!({
                "of": format!("replicasets -n {}", deployment.namespace_in_checks()),
                "count": {"atLeast": 1},
                "fields": {"spec": {"template": {"spec": {"containers": [{"image": image}]}}}},
            });
            let title = text!("{object} has run each image in turn", object = deployment.title());
            goals.push(Goal::new(deployment, "revisions", title, json!({"has": has})));
        }
    }
    if let Some(earlier) = goals.first() {
        let image = deployment.containers().first().and_then(|container| container.image.as_ref());
        let runs = json!({"runs": {"of": deployment.reference(), "image": image}});
        goals.push(Goal { conditions: vec![runs], ..earlier.clone() });
    }
    goals
}

/// Proposes that the pods of each workload have left a cordoned node.
fn drained(node: &Object, objects: &[Object]) -> Vec<Goal> {
    if !node.stored.typed::<Node>().is_some_and(Node::is_cordoned) {
        return Vec::new();
    }
    let has_left = |workload: &Object| {
        let pods = json!({"of": workload.reference(), "on": node.name, "count": 0});
        Goal::new(node, "drained", text!("{object} is drained", object = node.title()), json!({"pods": pods}))
    };
    objects.iter().filter(|object| object.keeps_running()).map(has_left).collect()
}

/// Proposes that a claim is bound, and to which volume if the lab has written that.
fn bound(claim: &Object, objects: &[Object]) -> Option<Goal> {
    let volume_name = claim.stored.typed::<Claim>()?.spec().volume_name.as_ref()?;
    let mut fields = json!({"status": {"phase": "Bound"}});
    let mut title = text!("{object} is bound", object = claim.title());
    if let Some(volume) = find(objects, "PersistentVolume", "", volume_name) {
        fields["spec"] = json!({"volumeName": volume.name_in_checks()});
        title = text!("{object} is bound to {volume}", object = claim.title(), volume = volume.title());
    }
    let goal = Goal::new(claim, "bound", title, json!({"has": {"of": claim.reference(), "fields": fields}}));
    Some(goal.replacing(claim, "/spec/volumeName").replacing(claim, "/spec/selector"))
}

/// Proposes that a disruption budget counts the right number of pods, whichever labels it selects.
fn covered_pods(budget: &Object) -> Option<Goal> {
    let count = budget.stored.typed::<Budget>()?.resource.status.as_ref()?.expected_pods;
    let title = text!("{object} covers the required pods", object = budget.title());
    let has = json!({"of": budget.reference(), "fields": {"status": {"expectedPods": count}}});
    Some(Goal::new(budget, "covers", title, json!({"has": has})))
}

fn gone(deleted: &Value) -> Goal {
    let kind = ObjectRef::of(deleted).kind;
    let title = text!("{object} is deleted", object = format!("{kind} {}", deleted.name()));
    let id = format!("{}-{}-gone", deleted.name(), short_kind(&kind));
    Goal::without_subject(&id, title, json!({"gone": kubectl_name(deleted)}))
}

/// Proposes that the pods of a deleted workload keep running, as after `--cascade=orphan`.
fn orphans(deleted: &Value) -> Option<Goal> {
    let (key, value) = deleted.pointer("/spec/selector/matchLabels")?.as_object()?.iter().next()?;
    let of = format!("pods -l {key}={} -n {}", value.text(), deleted.namespace());
    let title = text!("The pods of {object} keep running", object = deleted.name());
    let id = format!("{}-pods-stay", deleted.name());
    Some(Goal::without_subject(&id, title, json!({"pods": {"of": of, "are": "Ready"}})).into_guard())
}

/// The new objects that have an owner, such as the ReplicaSets of a Deployment.
fn created_by(owner: &Object, effect: &Effect) -> impl Iterator<Item = labkit_objects::Object> {
    let new =
        effect.after.iter().filter(|object| !effect.before.iter().any(|earlier| is_same(earlier, object)));
    new.cloned().map(labkit_objects::Object::of_json).filter(|object| object.is_owned_by(&owner.stored))
}
