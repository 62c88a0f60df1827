//! `kubectl rollout undo`: copies the Pod template of an earlier revision into the workload.

use labkit_api::json::Json;
use labkit_api::patch::LAST_APPLIED;
use serde_json::{Map, Value, json};

use super::revisions::{History, Revision, no_revisions};
use super::{SUBCOMMAND, Workload, select};
use crate::command::shared::{DRY_RUN, FILES, OUTPUT, SELECTOR};
use crate::command::{Command, Flag, run};
use crate::context::{DryRun, Kubectl};
use crate::error::{Result, error};
use crate::output::Printer;
use crate::selection::Item;
use crate::server::PatchType;
use crate::verbs::describe::pod_template;

/// The annotations of a Deployment that a rollback keeps. It takes all others from the ReplicaSet.
const KEPT_ANNOTATIONS: [&str; 6] = [
    LAST_APPLIED,
    "deployment.kubernetes.io/desired-replicas",
    "deployment.kubernetes.io/max-replicas",
    "deployment.kubernetes.io/revision",
    "deployment.kubernetes.io/revision-history",
    "deprecated.deployment.rollback.to",
];

pub(super) static COMMAND: Command = Command {
    name: "undo",
    summary: "Roll back to an earlier revision",
    examples: "kubectl rollout undo deployment web\nkubectl rollout undo deployment web --to-revision=2",
    flags: &[
        &[
            Flag::int("to-revision", "The revision to roll back to. 0 is the previous one."),
            DRY_RUN,
            SELECTOR,
        ],
        FILES,
        OUTPUT,
    ],
    run: run!(undo),
    ..SUBCOMMAND
};

async fn undo(kubectl: &Kubectl) -> Result {
    let printer = &Printer::new(kubectl)?.typed();
    let undo_one =
        |item: Item| async move { printer.print(&item.object, &roll_back(kubectl, &item).await?).await };
    select(kubectl).await?.for_each(undo_one).await
}

/// Returns the text after the name of the workload.
async fn roll_back(kubectl: &Kubectl, item: &Item) -> Result<String> {
    if !item.object["metadata"]["annotations"][LAST_APPLIED].is_null() {
        let warning = format!(
            "resource {}/{} was previously managed with 'kubectl apply'. Rolling back will not update the \
             {LAST_APPLIED} annotation, which may cause unexpected behavior on future 'kubectl apply' operations. \
             Consider using 'kubectl apply' with your previous configuration file instead.",
            item.resource.plural, item.name
        );
        kubectl.warn(warning).await;
    }
    let workload = Workload::of(item).ok_or_else(|| no_revisions(item, "rollbacker", "rollbacker"))?;
    let (history, number) = (History::load(kubectl, item, workload).await?, kubectl.flags.int("to-revision"));
    let revision = target(&history, number)?;
    let (mut template, is_deployment) =
        (revision.object["spec"]["template"].clone(), workload == Workload::Deployment);
    if kubectl.dry_run() == DryRun::Client {
        return Ok(format!(
            "{}{}",
            if is_deployment { "" } else { "will roll back to " },
            pod_template(&template)
        ));
    }
    if history.current["spec"]["paused"] == true {
        return Err("you cannot rollback a paused deployment; resume it first with 'kubectl rollout resume' and try again".into());
    }
    if is_deployment {
        template["metadata"]["labels"].remove("pod-template-hash");
    }
    if template == history.current["spec"]["template"] {
        return Ok(format!("skipped rollback (current template already matches revision {number})"));
    }
    let request = match is_deployment {
        true => kubectl.patch(
            item.path(),
            PatchType::Json,
            &deployment_patch(&history.current, revision, template),
        ),
        false => kubectl.patch(item.path(), PatchType::Strategic, &revision.record["data"]),
    };
    request
        .write_options()
        .json()
        .await
        .map_err(|error| error!("failed restoring revision {number}: {error}"))?;
    Ok("rolled back".to_owned())
}

fn target(history: &History, number: i64) -> Result<&Revision> {
    let found =
        if number == 0 { history.revisions.values().nth_back(1) } else { history.revisions.get(&number) };
    found.ok_or_else(|| match (number, history.workload) {
        (0, Workload::Deployment) => {
            error!("no rollout history found for deployment {:?}", history.current.name())
        }
        (0, _) => error!("no last revision to roll back to"),
        _ => error!("unable to find specified revision {number} in history"),
    })
}

fn deployment_patch(deployment: &Value, revision: &Revision, template: Value) -> Value {
    let mut annotations = Map::new();
    for (source, is_kept) in [(deployment, true), (&revision.record, false)] {
        let entries = source["metadata"]["annotations"].entries().into_iter();
        let entries = entries.filter(|(key, _)| KEPT_ANNOTATIONS.contains(key) == is_kept);
        annotations.extend(entries.map(|(key, value)| (key.to_owned(), value.clone())));
    }
    json!([
        {"op": "replace", "path": "/spec/template", "value": template},
        {"op": "replace", "path": "/metadata/annotations", "value": annotations},
    ])
}
