//! `kubectl rollout history`.

use serde_json::Value;

use super::revisions::{History, Revision, no_revisions};
use super::{SUBCOMMAND, Workload, select};
use crate::change_cause::CHANGE_CAUSE;
use crate::command::shared::{FILES, OUTPUT, SELECTOR};
use crate::command::{Command, Flag, run};
use crate::context::Kubectl;
use crate::error::Result;
use crate::generate::typed;
use crate::output::{Columns, Printer};
use crate::selection::Item;
use crate::verbs::describe::pod_template;

pub(super) static COMMAND: Command = Command {
    name: "history",
    summary: "List the revisions of a workload",
    examples: "kubectl rollout history deployment web\nkubectl rollout history deployment web --revision=2",
    flags: &[&[Flag::int("revision", "Show the Pod template of this revision."), SELECTOR], FILES, OUTPUT],
    run: run!(history),
    ..SUBCOMMAND
};

async fn history(kubectl: &Kubectl) -> Result {
    let printer = Printer::new(kubectl)?.typed();
    select(kubectl).await?.for_each(|item| show(kubectl, &printer, item)).await
}

async fn show(kubectl: &Kubectl, printer: &Printer<'_>, item: Item) -> Result {
    let workload = Workload::of(&item).ok_or_else(|| no_revisions(&item, "history viewer", "history"))?;
    let mut revisions = History::load(kubectl, &item, workload).await?.revisions;
    let wanted = kubectl.flags.int("revision");
    if wanted > 0 {
        revisions.retain(|number, _| *number == wanted);
        if revisions.is_empty() {
            return Err("unable to find the specified revision".into());
        }
    }
    if kubectl.flags.is_set("output") {
        for revision in revisions.values() {
            printer.print(&typed(&revision.object)?, "").await?;
        }
        return Ok(());
    }
    let text = match revisions.get(&wanted) {
        Some(revision) if wanted > 0 => {
            format!("with revision #{wanted}\n{}", pod_template(&template(workload, revision)))
        }
        _ if revisions.is_empty() => "\nNo rollout history found.".to_owned(),
        _ => {
            let row =
                |(number, revision)| format!("{number}\t{}\n", change_cause(revision).unwrap_or("<none>"));
            let rows: String = revisions.iter().map(row).collect();
            format!("\n{}", Columns::new(0, 2).align(&format!("REVISION\tCHANGE-CAUSE\n{rows}")))
        }
    };
    printer.print(&item.object, &text).await
}

fn change_cause(revision: &Revision) -> Option<&str> {
    let sources = [&revision.record, &revision.record["spec"]["template"]];
    sources.into_iter().find_map(|source| {
        source["metadata"]["annotations"][CHANGE_CAUSE].as_str().filter(|cause| !cause.is_empty())
    })
}

/// Returns the Pod template. That of a Deployment also shows the change cause.
fn template(workload: Workload, revision: &Revision) -> Value {
    let mut template = revision.object["spec"]["template"].clone();
    if let (Workload::Deployment, Some(cause)) = (workload, change_cause(revision)) {
        template["metadata"]["annotations"][CHANGE_CAUSE] = cause.into();
    }
    template
}
