//! `kubectl taint`: adds and removes the taints of nodes.

use labkit_api::json::Json;
use labkit_api::validation::{is_qualified_name, is_valid_label_value};
use serde_json::{Value, json};

use crate::changes;
use crate::command::shared::{ALL, DRY_RUN, OUTPUT, SELECTOR, VALIDATE, field_manager};
use crate::command::{Command, Flag, Operands, run};
use crate::context::Kubectl;
use crate::error::{Error, Result, error};
use crate::generate::typed;
use crate::output::{Printer, dry_run_suffix};
use crate::patches::strategic_diff;
use crate::selection::{Item, Selection};
use crate::server::PatchType;

pub(super) static COMMAND: Command = Command {
    name: "taint",
    summary: "Add, change or remove the taints of nodes",
    usage: "node NAME (KEY[=VALUE]:EFFECT | KEY[:EFFECT]-)...",
    examples: "kubectl taint node worker1 dedicated=db:NoSchedule\nkubectl taint node worker1 dedicated-",
    flags: &[
        &[Flag::bool("overwrite", "Allow changes to existing taints."), field_manager("kubectl-taint")],
        &[ALL, DRY_RUN, SELECTOR, VALIDATE],
        OUTPUT,
    ],
    operands: Operands::ObjectsOf(&["nodes"]),
    run: run!(taint),
    ..Command::DEFAULT
};

/// A taint on the command line. An empty effect matches all effects.
struct Taint<'a> {
    key: &'a str,
    value: &'a str,
    effect: &'a str,
}

/// The changes on a command line.
#[derive(Default)]
struct Update<'a> {
    added: Vec<Taint<'a>>,
    removed: Vec<Taint<'a>>,
}

async fn taint(kubectl: &Kubectl) -> Result {
    let is_change = |operand: &str| operand.contains(['=', ':']) || operand.ends_with('-');
    let (operands, changes) = changes::split(&kubectl.operands, "taint", is_change)?;
    let Some(type_name) = operands.first().map(|name| name.to_lowercase()) else {
        return Err(error!("one or more resources must be specified as <resource> <name>"));
    };
    if changes.is_empty() {
        return Err(error!("at least one taint update is required"));
    }
    let update = Update::parse(changes).map_err(|cause| kubectl.usage_error(cause))?;
    let found =
        kubectl.discovery().await?.find(&type_name).ok_or_else(|| Error::unknown_type(&type_name, ""))?;
    if found.resource.gvk.kind != "Node" {
        return Err(error!("invalid resource type {type_name}, only node types are supported"));
    }
    update.check_conflicts()?;
    let mut selection = Selection::from_flags(kubectl, operands);
    match (selection.all, !selection.selector.is_empty()) {
        (true, true) => {
            return Err(error!("setting 'all' parameter with a non empty selector is prohibited"));
        }
        (false, false) if operands.len() < 2 => {
            return Err(error!(
                "at least one resource name must be specified since 'all' parameter is not set"
            ));
        }
        (false, false) => {}
        _ => selection.operands.truncate(1),
    }
    let printer = Printer::new(kubectl)?.typed();
    selection.resolve(kubectl).await?.for_each(|item| taint_node(kubectl, &printer, &update, item)).await
}

async fn taint_node(kubectl: &Kubectl, printer: &Printer<'_>, update: &Update<'_>, item: Item) -> Result {
    let (old, overwrites) = (typed(&item.object)?, kubectl.flags.bool("overwrite"));
    let (mut taints, mut existing) = (old["spec"]["taints"].items().to_vec(), Vec::new());
    existing
        .extend(update.added.iter().filter(|taint| taint.remove_from(&mut taints)).map(|taint| taint.key));
    if !overwrites && !existing.is_empty() {
        let (name, keys) = (&item.name, existing.join(","));
        return Err(error!(
            "node {name} already has {keys} taint(s) with same effect(s) and --overwrite is false"
        ));
    }
    let missing = update.removed.iter().filter(|taint| !taint.remove_from(&mut taints));
    Error::all(missing.map(Taint::not_found).collect())?;
    let added = update
        .added
        .iter()
        .map(|taint| json!({"key": taint.key, "value": taint.value, "effect": taint.effect}));
    let mut node = old.clone();
    node["spec"]["taints"] = added.chain(taints).collect();
    node = typed(&node)?;
    if !changes::is_offline(kubectl) {
        let request = kubectl.patch(item.path(), PatchType::Strategic, &strategic_diff(&old, &node));
        node = typed(&request.write_options().json().await?)?;
    }
    let operation = match (update.added.is_empty(), update.removed.is_empty()) {
        (true, _) if !overwrites => "untainted",
        (_, true) if !overwrites => "tainted",
        _ => "modified",
    };
    // The real command does not mention a dry run.
    kubectl.print(printer.format(&node, operation)?.replace(dry_run_suffix(kubectl.dry_run()), "")).await;
    Ok(())
}

impl Update<'_> {
    fn parse(changes: &[String]) -> Result<Update<'_>> {
        let mut update = Update::default();
        for change in changes {
            if let Some(text) = change.strip_suffix('-') {
                update.removed.push(Taint::parse(text)?);
                continue;
            }
            let taint @ Taint { key, value, effect } = Taint::parse(change)?;
            if effect.is_empty() {
                return Err(error!("invalid taint spec: {change}"));
            }
            if update.added.iter().any(|other| other.matches(key, effect)) {
                return Err(error!(
                    "duplicated taints with the same key and effect: {{{key} {value} {effect} <nil>}}"
                ));
            }
            update.added.push(taint);
        }
        Ok(update)
    }

    fn check_conflicts(&self) -> Result {
        let is_added =
            |removed: &&Taint<'_>| self.added.iter().any(|added| removed.matches(added.key, added.effect));
        let both =
            self.removed.iter().filter(is_added).map(|taint| format!("{}={}", taint.key, taint.effect));
        match both.collect::<Vec<_>>().join(", ").as_str() {
            "" => Ok(()),
            both => Err(error!(
                "can not both modify and remove the following taint(s) in the same command: {both}"
            )),
        }
    }
}

impl Taint<'_> {
    /// Parses `KEY`, `KEY:EFFECT` or `KEY=VALUE:EFFECT`.
    fn parse(text: &str) -> Result<Taint<'_>> {
        let ((key, value), effect) = match text.split(':').collect::<Vec<_>>()[..] {
            [key] => ((key, ""), ""),
            [_, effect] if !["NoSchedule", "PreferNoSchedule", "NoExecute"].contains(&effect) => {
                return Err(error!("invalid taint effect: {effect}, unsupported taint effect"));
            }
            [pair, effect] if pair.matches('=').count() < 2 => {
                (pair.split_once('=').unwrap_or((pair, "")), effect)
            }
            _ => return Err(error!("invalid taint spec: {text}")),
        };
        match [is_valid_label_value(value), is_qualified_name(key)]
            .iter()
            .find(|problems| !problems.is_empty())
        {
            Some(problems) => Err(error!("invalid taint spec: {text}, {}", problems.join("; "))),
            None => Ok(Taint { key, value, effect }),
        }
    }

    fn matches(&self, key: &str, effect: &str) -> bool {
        self.key == key && (self.effect.is_empty() || self.effect == effect)
    }

    /// Removes the matching taints of a node, and returns whether there were any.
    fn remove_from(&self, taints: &mut Vec<Value>) -> bool {
        let count = taints.len();
        taints.retain(|taint| !self.matches(taint["key"].text(), taint["effect"].text()));
        taints.len() < count
    }

    fn not_found(&self) -> Error {
        error!("taint {:?} not found", format!("{}:{}", self.key, self.effect).trim_end_matches(':'))
    }
}
