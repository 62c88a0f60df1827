//! `kubectl set selector`, `serviceaccount` and `subject`, which change the objects that an object refers to.

use std::collections::BTreeSet;

use labkit_api::json::Json;
use serde_json::{Value, json};

use super::{FLAGS, FOR_WORKLOADS, Setter, pod_spec, select};
use crate::command::shared::{self, FILES, OUTPUT, RECORD};
use crate::command::{Command, Flag, Operands, run};
use crate::context::Kubectl;
use crate::error::{Error, Result, error};
use crate::generate::{SUBJECTS, expressions_text, parse_selector, subjects};

pub(super) static SELECTOR: Command = Command {
    name: "selector",
    summary: "Replace the selector of a Service",
    usage: "(-f FILENAME | TYPE NAME) KEY=VALUE[,KEY=VALUE...]",
    examples: "kubectl set selector service web app=web,version=green",
    flags: &[
        &[Flag::string(
            "resource-version",
            "Change the Service only if this is its current resource version.",
        )],
        FLAGS,
        FILES,
        &[RECORD],
        OUTPUT,
    ],
    operands: Operands::ObjectsOf(&["services"]),
    run: run!(selector),
    ..Command::DEFAULT
};

async fn selector(kubectl: &Kubectl) -> Result {
    let (text, operands) = kubectl.operands.split_last().ok_or("one selector is required")?;
    let (selector, version) = (parse_selector(text)?, kubectl.flags.string("resource-version"));
    let mut items = select(kubectl, operands).await?;
    // The patch must contain the version even if it is the current one.
    for item in items.iter_mut().filter(|_| !version.is_empty()) {
        item.object["metadata"].remove("resourceVersion");
    }
    let edit = |object: &mut Value, _: &mut Vec<Error>| {
        if object["kind"] != "Service" {
            return Err(error!("setting a selector is only supported for Services"));
        }
        if !selector["matchExpressions"].items().is_empty() {
            let expressions = expressions_text(&selector, [""; 3]);
            return Err(error!("match expression {expressions} not supported on this object"));
        }
        object["spec"]["selector"] = selector["matchLabels"].clone();
        if !version.is_empty() {
            object["metadata"]["resourceVersion"] = json!(version);
        }
        Ok(())
    };
    Setter { property: "selector", failure: "", sends_empty_patch: true }.run(kubectl, items, edit).await
}

pub(super) static SERVICE_ACCOUNT: Command = Command {
    name: "serviceaccount",
    aliases: &["sa"],
    summary: "Change the ServiceAccount of a Pod template",
    usage: "(-f FILENAME | TYPE NAME) SERVICE_ACCOUNT",
    flags: &[FLAGS, &[RECORD], FILES, OUTPUT],
    run: run!(service_account),
    ..FOR_WORKLOADS
};

async fn service_account(kubectl: &Kubectl) -> Result {
    let (name, operands) = kubectl.operands.split_last().ok_or("serviceaccount is required")?;
    let edit = |object: &mut Value, _: &mut Vec<Error>| {
        pod_spec(object)?["serviceAccountName"] = json!(name);
        Ok(())
    };
    let setter =
        Setter { property: "serviceaccount", failure: "ServiceAccountName", sends_empty_patch: true };
    setter.run(kubectl, select(kubectl, operands).await?, edit).await
}

pub(super) static SUBJECT: Command = Command {
    name: "subject",
    summary: "Add users, groups or service accounts to a binding",
    usage: "(-f FILENAME | TYPE NAME) [--user=NAME] [--group=NAME] [--serviceaccount=NAMESPACE:NAME]",
    flags: &[SUBJECTS, FLAGS, &[shared::SELECTOR], FILES, OUTPUT],
    operands: Operands::ObjectsOf(&["clusterrolebindings", "rolebindings"]),
    run: run!(subject),
    ..Command::DEFAULT
};

async fn subject(kubectl: &Kubectl) -> Result {
    let items = select(kubectl, &kubectl.operands).await?;
    let values = |flag: &str| Vec::from_iter(BTreeSet::from_iter(kubectl.flags.strings(flag)));
    let added = subjects(values, kubectl.namespace().unwrap_or("default"))?;
    if added.is_empty() {
        return Err(error!("you must specify at least one value of user, group or serviceaccount"));
    }
    if items.iter().any(|item| item.kind() == "ClusterRoleBinding") {
        subjects(values, "").map_err(|cause| error!("{cause}, namespace must be specified"))?;
    }
    let edit = |object: &mut Value, _: &mut Vec<Error>| {
        if !["RoleBinding", "ClusterRoleBinding"].contains(&object["kind"].text()) {
            return Err(error!("setting subjects is only supported for RoleBinding/ClusterRoleBinding"));
        }
        let old = object["subjects"].items();
        object["subjects"] =
            old.iter().chain(added.iter().filter(|new| !old.contains(new))).cloned().collect();
        Ok(())
    };
    let setter =
        Setter { property: "subjects", failure: "subjects to rolebinding:", sends_empty_patch: false };
    setter.run(kubectl, items, edit).await
}
