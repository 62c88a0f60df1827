//! `kubectl certificate`: approves or denies certificate signing requests.

use labkit_api::json::Json;
use serde_json::json;

use crate::command::shared::{FILES, OUTPUT};
use crate::command::{Command, Flag, Operands, run};
use crate::context::Kubectl;
use crate::error::{Result, error};
use crate::output::Printer;
use crate::selection::{Item, Selection};

const TYPE: &str = "certificatesigningrequests";
/// How often an update is repeated after a conflict.
const RETRIES_MAX: usize = 10;

pub(super) static COMMAND: Command = Command {
    name: "certificate",
    summary: "Approve or deny certificate signing requests",
    subcommands: &[
        &Command {
            name: "approve",
            summary: "Approve a certificate signing request",
            run: run!(approve),
            ..DECISION
        },
        &Command { name: "deny", summary: "Deny a certificate signing request", run: run!(deny), ..DECISION },
    ],
    ..Command::DEFAULT
};

const DECISION: Command = Command {
    usage: "(-f FILENAME | NAME...)",
    flags: &[
        &[Flag::bool("force", "Update the request even if it already has this decision.")],
        FILES,
        OUTPUT,
    ],
    operands: Operands::Names(TYPE),
    ..Command::DEFAULT
};

struct Decision {
    verb: &'static str,
    condition: &'static str,
    reason: &'static str,
}

async fn approve(kubectl: &Kubectl) -> Result {
    decide(kubectl, Decision { verb: "approve", condition: "Approved", reason: "KubectlApprove" }).await
}

async fn deny(kubectl: &Kubectl) -> Result {
    decide(kubectl, Decision { verb: "deny", condition: "Denied", reason: "KubectlDeny" }).await
}

async fn decide(kubectl: &Kubectl, decision: Decision) -> Result {
    let printer = Printer::new(kubectl)?;
    let operands = Selection::named(TYPE, &kubectl.operands).operands;
    let selection = Selection { latest: true, ..Selection::from_flags(kubectl, &operands) };
    if operands.is_empty() && !selection.has_manifests() {
        return Err(error!("one or more CSRs must be specified as <name> or -f <filename>"));
    }
    selection.resolve(kubectl).await?.for_each(|item| decide_one(kubectl, &printer, &decision, item)).await
}

async fn decide_one(kubectl: &Kubectl, printer: &Printer<'_>, decision: &Decision, item: Item) -> Result {
    if item.resource.plural != TYPE {
        let kind = item.group_kind();
        return Err(error!(
            "can only handle CertificateSigningRequest.certificates.k8s.io objects, got {kind}"
        ));
    }
    for attempt in 0.. {
        match add_condition(kubectl, decision, &item).await {
            Err(error) if error.is("Conflict") && attempt < RETRIES_MAX => {}
            Err(error) => return Err(error),
            Ok(()) => break,
        }
    }
    printer.print(&item.object, &decision.condition.to_lowercase()).await
}

async fn add_condition(
    kubectl: &Kubectl,
    Decision { verb, condition, reason }: &Decision,
    item: &Item,
) -> Result {
    let mut request = kubectl.get(item.path()).json().await?;
    let mut conditions = request["status"]["conditions"].items().to_vec();
    let earlier = conditions
        .iter()
        .map(|found| found["type"].text())
        .find(|kind| ["Approved", "Denied"].contains(kind));
    match earlier {
        Some(other) if other != *condition => {
            return Err(error!("certificate signing request {:?} is already {other}", item.name));
        }
        Some(_) if !kubectl.flags.bool("force") => return Ok(()),
        Some(_) => {}
        None => conditions.push(json!({
            "type": condition, "status": "True", "reason": reason,
            "message": format!("This CSR was {} by kubectl certificate {verb}.", condition.to_lowercase()),
            "lastUpdateTime": kubectl.host.now().strftime("%FT%TZ").to_string(),
        })),
    }
    request["status"]["conditions"] = conditions.into();
    kubectl.put(format!("{}/approval", item.path()), &request).json().await.map(drop)
}
