//! The revisions of a workload: the ReplicaSets of a Deployment, or the ControllerRevisions of the other kinds.

use std::collections::BTreeMap;

use labkit_api::LabelSelector;
use labkit_api::json::Json;
use serde_json::Value;

use super::Workload;
use crate::context::Kubectl;
use crate::error::{Error, Result, error};
use crate::json::is_controlled_by;
use crate::selection::Item;
use crate::server::{PatchType, resource};
use crate::verbs::patch::patch_locally;

pub(super) struct History {
    pub workload: Workload,
    /// The current state of the workload.
    pub current: Value,
    pub revisions: BTreeMap<i64, Revision>,
}

pub(super) struct Revision {
    /// The ReplicaSet or ControllerRevision.
    pub record: Value,
    /// An object with the revision's `spec.template`: the ReplicaSet, or the workload after a rollback.
    pub object: Value,
}

impl History {
    pub async fn load(kubectl: &Kubectl, item: &Item, workload: Workload) -> Result<History> {
        let current = kubectl.get(item.path()).json().await?;
        let records = match workload {
            Workload::Deployment => resource::named("apps/v1", "ReplicaSet", "replicasets"),
            _ => resource::named("apps/v1", "ControllerRevision", "controllerrevisions"),
        };
        let selector = LabelSelector::from_value(&current["spec"]["selector"])?;
        let request = kubectl.get(records.path(&item.namespace, None)).param("labelSelector", selector);
        let records = request.list(0).await.map_err(|error| match workload {
            Workload::Deployment => {
                error!("failed to retrieve replica sets from deployment {}: {error}", item.name)
            }
            _ => error!("unable to find history controlled by {} {}: {error}", item.kind(), item.name),
        })?;
        let mut revisions = BTreeMap::new();
        for record in records {
            if is_controlled_by(&record, &current) {
                let (number, object) = match workload {
                    Workload::Deployment => (deployment_revision(&record), record.clone()),
                    _ => {
                        let object = patch_locally(current.clone(), PatchType::Strategic, &record["data"])?;
                        (record["revision"].integer(), object)
                    }
                };
                revisions.insert(number, Revision { record, object });
            }
        }
        Ok(History { workload, current, revisions })
    }
}

/// Returns the revision of a Deployment or ReplicaSet, or 0.
pub(super) fn deployment_revision(object: &Value) -> i64 {
    object["metadata"]["annotations"]["deployment.kubernetes.io/revision"].text().parse().unwrap_or_default()
}

/// Returns kubectl's error for a kind without revisions. `tool` and `subject` are its words for the subcommand.
pub(super) fn no_revisions(item: &Item, tool: &str, subject: &str) -> Error {
    let (kind, gvk) = (item.group_kind(), &item.resource.gvk);
    if ["CronJob.batch", "Job.batch", "Pod", "ReplicaSet.apps", "ReplicationController"]
        .contains(&kind.as_str())
    {
        return error!("no {tool} has been implemented for {kind:?}");
    }
    error!(
        "error retrieving {subject} for {kind:?}, no visitor method exists for {{{} {}}}",
        gvk.group, gvk.kind
    )
}
