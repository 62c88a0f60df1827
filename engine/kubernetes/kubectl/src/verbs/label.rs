//! `kubectl label` and `kubectl annotate`, which change a map in the metadata of objects.

use std::collections::BTreeMap;

use labkit_api::json::Json;
use labkit_api::validation::is_valid_label_value;
use serde_json::{Value, json};

use crate::change_cause::CHANGE_CAUSE;
use crate::changes::{self, NO_RESOURCES};
use crate::command::shared::{
    ALL, ALL_NAMESPACES, DRY_RUN, FIELD_SELECTOR, FILES, LOCAL, OUTPUT, RECORD, SELECTOR, field_manager,
};
use crate::command::{Command, Flag, Operands};
use crate::context::Kubectl;
use crate::error::{Error, Result, error};
use crate::output::Printer;
use crate::patches::merge_diff;
use crate::selection::{Item, Selection};
use crate::server::PatchType;

const FLAGS: &[Flag] = &[
    Flag::bool("list", "Print the keys and values instead of changing them."),
    Flag::bool("overwrite", "Allow changes to existing values."),
    Flag::string("resource-version", "Change the object only if this is its current resource version."),
    ALL,
    ALL_NAMESPACES,
    DRY_RUN,
    FIELD_SELECTOR,
    LOCAL,
    RECORD,
    SELECTOR,
];

pub(super) static LABEL: Command = Command {
    name: "label",
    summary: "Add, change or remove labels",
    examples: "kubectl label pod web tier=front\nkubectl label pod web tier-",
    flags: &[FLAGS, &[field_manager("kubectl-label")], FILES, OUTPUT],
    run: Some(|kubectl| Box::pin(change(kubectl, Map::Labels))),
    ..SHARED
};

pub(super) static ANNOTATE: Command = Command {
    name: "annotate",
    summary: "Add, change or remove annotations",
    examples: "kubectl annotate pod web owner='Team A'\nkubectl annotate pod web owner-",
    flags: &[FLAGS, &[field_manager("kubectl-annotate")], FILES, OUTPUT],
    run: Some(|kubectl| Box::pin(change(kubectl, Map::Annotations))),
    ..SHARED
};

const SHARED: Command = Command {
    usage: "(-f FILENAME | TYPE NAME) (KEY=VALUE | KEY-)...",
    operands: Operands::Objects,
    ..Command::DEFAULT
};

#[derive(Clone, Copy, PartialEq)]
enum Map {
    Labels,
    Annotations,
}

impl Map {
    fn field(self) -> &'static str {
        if self == Map::Labels { "labels" } else { "annotations" }
    }
}

/// The changes on a command line.
struct Update<'a> {
    map: Map,
    values: BTreeMap<&'a str, &'a str>,
    removed: Vec<&'a str>,
}

async fn change(kubectl: &Kubectl, map: Map) -> Result {
    let (flags, noun) = (&kubectl.flags, map.field().trim_end_matches('s'));
    let (operands, changes) = changes::split(&kubectl.operands, noun, changes::is_change)?;
    let (update, printer) = (Update::parse(map, changes)?, Printer::new(kubectl)?);
    if flags.bool("list") && flags.is_set("output") {
        return Err(error!("--list and --output may not be specified together"));
    }
    changes::check_flags(kubectl)?;
    let selection = Selection { latest: !flags.bool("local"), ..Selection::from_flags(kubectl, operands) };
    let example = if map == Map::Labels {
        "-f pod.yaml or --filename=pod.json"
    } else {
        "-f rsrc.yaml or --filename=rsrc.json"
    };
    match (selection.local, operands.is_empty(), !selection.has_manifests()) {
        (true, false, _) => {
            return Err(error!("can only use local files by {example} when --local=true is set"));
        }
        (true, true, true) => return Err(error!("one or more files must be specified as {example}")),
        (false, true, true) => return Err(NO_RESOURCES.into()),
        _ if changes.is_empty() && !flags.bool("list") => {
            return Err(error!("at least one {noun} update is required"));
        }
        _ => {}
    }
    let objects = selection.resolve(kubectl).await?;
    let is_single = objects.is_single;
    if !is_single && !flags.string("resource-version").is_empty() {
        return Err(error!("--resource-version may only be used with a single resource"));
    }
    if flags.bool("list") {
        return objects.for_each(|item| list(kubectl, &update, is_single, item)).await;
    }
    objects.for_each(|item| change_item(kubectl, &printer, &update, item)).await
}

async fn list(kubectl: &Kubectl, update: &Update<'_>, is_single: bool, item: Item) -> Result {
    let (field, gvk) = (update.map.field(), &item.resource.gvk);
    let entries = update.apply(&item.object, kubectl.flags.bool("overwrite"))?;
    if !is_single {
        kubectl.println(format!("Listing {field} for {}.{}/{}:", gvk.kind, gvk.group, item.name)).await;
    }
    for (key, value) in entries.entries() {
        kubectl.println(format!("{}{key}={}", if is_single { "" } else { " " }, value.text())).await;
    }
    Ok(())
}

async fn change_item(kubectl: &Kubectl, printer: &Printer<'_>, update: &Update<'_>, item: Item) -> Result {
    let (is_label, is_offline) = (update.map == Map::Labels, changes::is_offline(kubectl));
    let entries = &item.object["metadata"][update.map.field()];
    let missing: Vec<_> = update.removed.iter().filter(|key| entries.get(key).is_none()).collect();
    for key in missing.iter().filter(|_| is_label && !is_offline) {
        kubectl.println(format!("label {key:?} not found.")).await;
    }
    let mut changed = item.object.clone();
    changed["metadata"][update.map.field()] = update.apply(&item.object, kubectl.flags.bool("overwrite"))?;
    kubectl.record(&mut changed);
    let mut patch = merge_diff(&item.object, &changed);
    if let version = kubectl.flags.string("resource-version")
        && !version.is_empty()
    {
        changed["metadata"]["resourceVersion"] = json!(version);
        patch["metadata"]["resourceVersion"] = json!(version);
    }
    let adds = update.values.iter().any(|(key, value)| entries[key] != *value);
    let operation = match (adds, missing.len() < update.removed.len()) {
        _ if !is_label => "annotated",
        (true, true) => "modified",
        (true, false) => "labeled",
        (false, true) => "unlabeled",
        (false, false) => "not labeled",
    };
    if !is_offline && operation != "not labeled" {
        let patched = kubectl.patch(item.path(), PatchType::Merge, &patch).write_options().json().await?;
        // Like the real command, `label` prints its own copy, which has the old resource version.
        if !is_label {
            changed = patched;
        }
    }
    printer.print(&changed, operation).await
}

impl Update<'_> {
    fn parse(map: Map, changes: &[String]) -> Result<Update<'_>> {
        let (mut values, mut removed) = (BTreeMap::new(), Vec::new());
        for change in changes {
            let Some((key, value)) = change.split_once('=') else {
                removed.extend(change.strip_suffix('-'));
                continue;
            };
            let problems = if map == Map::Labels { is_valid_label_value(value) } else { Vec::new() };
            if map == Map::Labels && value.contains('=') {
                return Err(error!("invalid label spec: {change}"));
            }
            if !problems.is_empty() {
                return Err(error!("invalid label value: {change:?}: {}", problems.join(";")));
            }
            values.insert(key, value);
        }
        let both: Vec<&str> = removed.iter().copied().filter(|key| values.contains_key(key)).collect();
        match map {
            _ if both.is_empty() => Ok(Update { map, values, removed }),
            Map::Labels => Err(error!("can not both modify and remove a label in the same command")),
            Map::Annotations => Err(error!(
                "can not both modify and remove the following annotation(s) in the same command: {}",
                both.join(", ")
            )),
        }
    }

    /// Returns the changed map of an object.
    fn apply(&self, object: &Value, overwrites: bool) -> Result<Value> {
        let mut entries = object["metadata"][self.map.field()].as_object().cloned().unwrap_or_default();
        let mut conflicts = Vec::new();
        for (key, value) in &self.values {
            let old = entries.insert((*key).to_owned(), json!(value)).filter(|old| old != value);
            if let Some(old) =
                old.filter(|_| !overwrites && (self.map, *key) != (Map::Annotations, CHANGE_CAUSE))
            {
                conflicts.push(format!("'{key}' already has a value ({})", old.text()));
            }
        }
        if self.map == Map::Labels {
            Error::all(
                conflicts.iter().map(|conflict| error!("{conflict}, and --overwrite is false")).collect(),
            )?;
        } else if !conflicts.is_empty() {
            let conflicts = conflicts.join("; ");
            return Err(error!(
                "--overwrite is false but found the following declared annotation(s): {conflicts}"
            ));
        }
        entries.retain(|key, _| !self.removed.contains(&key.as_str()));
        Ok(Value::Object(entries))
    }
}
