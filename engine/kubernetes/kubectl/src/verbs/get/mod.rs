//! `kubectl get`. Counterpart: `pkg/cmd/get`.
//!
//! - `table`: the server's tables. `custom_columns`: `-o custom-columns`. `sort`: `--sort-by`. `watch`: `--watch`.

mod custom_columns;
mod sort;
mod table;
mod watch;

use labkit_api::Scope;
use labkit_api::json::Json;
use serde_json::Value;

use self::custom_columns::CustomColumns;
use self::table::TablePrinter;
use crate::command::shared::{
    ALL_NAMESPACES, CHUNK_SIZE, FIELD_SELECTOR, FILES, OUTPUT, SELECTOR, SUBRESOURCE,
};
use crate::command::{Command, Flag, Operands, run};
use crate::context::Kubectl;
use crate::error::{Error, Result, error};
use crate::output::{Printer, is_list, list_of};
use crate::selection::{Item, Selection};
use crate::server::TABLE;

pub(super) static COMMAND: Command = Command {
    name: "get",
    summary: "List objects, or show them in a format such as YAML",
    usage: "(TYPE[,TYPE...] [NAME...] | TYPE/NAME... | -f FILENAME)",
    examples: "kubectl get pods -o wide\n\
        kubectl get deployment web -o yaml\n\
        kubectl get pods,services -A -l app=web\n\
        kubectl get pods --watch\n\
        kubectl get pod web -o jsonpath='{.status.podIP}'\n\
        kubectl get pods -o custom-columns=POD:.metadata.name,NODE:.spec.nodeName",
    flags: &[
        &[
            Flag::string(
                "output",
                "The output format: wide, json, yaml, name, custom-columns=..., jsonpath=... or go-template=...",
            )
            .letter('o'),
            Flag::bool("ignore-not-found", "Succeed if a named object does not exist."),
            Flag::slice("label-columns", "Add a column for each of these labels.").letter('L'),
            Flag::bool("no-headers", "Omit the header of a table."),
            Flag::bool("output-watch-events", "Show the type of each event of a watch."),
            Flag::string("raw", "Request this path from the server and print the response."),
            Flag::bool("server-print", "Let the server choose the columns.").default("true"),
            Flag::bool("show-kind", "Put the kind before each name."),
            Flag::bool("show-labels", "Add a column with all labels."),
            Flag::string("sort-by", "Sort by the field at this JSONPath, for example .metadata.name."),
            Flag::bool("watch", "After listing the objects, print each change.").letter('w'),
            Flag::bool("watch-only", "Print each change, without listing the objects first."),
        ],
        &[ALL_NAMESPACES, CHUNK_SIZE, FIELD_SELECTOR, SELECTOR, SUBRESOURCE],
        FILES,
        OUTPUT,
    ],
    operands: Operands::Objects,
    run: run!(get),
    ..Command::DEFAULT
};

/// The end of the messages for a missing type.
pub(super) const SUGGESTION: &str =
    "Use \"kubectl api-resources\" for a complete list of supported resources.";

async fn get(kubectl: &Kubectl) -> Result {
    let flags = &kubectl.flags;
    if !flags.string("raw").is_empty() {
        return super::raw::get(kubectl).await;
    }
    kubectl.namespace()?;
    let (output, is_watch) = (flags.string("output"), flags.bool("watch") || flags.bool("watch-only"));
    if !is_watch && kubectl.operands.is_empty() && !kubectl.has_manifests() {
        kubectl.eprintln(format!("You must specify the type of resource to get. {SUGGESTION}\n")).await;
        return Err(kubectl.usage_error(
            "Required resource not specified.\nUse \"kubectl explain <resource>\" for a detailed description of \
             that resource (e.g. kubectl explain pods).",
        ));
    }
    if flags.bool("show-labels") && !["", "wide"].contains(&output) {
        return Err(error!("--show-labels option cannot be used with {output} printer"));
    }
    if flags.bool("output-watch-events") && !is_watch {
        return Err(error!("--output-watch-events option can only be used with --watch or --watch-only"));
    }

    let is_table = output == "wide" || (output.is_empty() && flags.string("template").is_empty());
    let is_sorted = !flags.string("sort-by").is_empty();
    let mut selection = Selection::from_flags(kubectl, &kubectl.operands);
    (selection.all, selection.latest, selection.keeps_lists) = (true, true, is_table || is_watch);
    if is_table && flags.bool("server-print") {
        selection.accept = TABLE;
        selection.params.extend(is_sorted.then(|| ("includeObject", "Object".to_owned())));
    }
    if is_watch {
        return watch::run(kubectl, selection, is_table).await;
    }
    if is_sorted {
        selection.chunk_size = 0;
    }
    let mut objects = selection.resolve(kubectl).await?;
    let (items, mut errors) = objects.partial().await;
    errors.retain(|error| !(flags.bool("ignore-not-found") && error.is_not_found()));
    let is_silent = items.is_empty() && flags.bool("ignore-not-found");
    if is_table {
        print_tables(kubectl, items, !errors.is_empty()).await?;
    } else if !is_silent && (errors.is_empty() || !objects.is_single) {
        let printer = ObjectPrinter::new(kubectl)?;
        errors.extend(print_objects(kubectl, printer, items, objects.is_single).await.err());
    }
    Error::all(errors)
}

/// Prints one table for each run of items of the same type.
async fn print_tables(kubectl: &Kubectl, mut items: Vec<Item>, has_errors: bool) -> Result {
    let flags = &kubectl.flags;
    items.retain(|item| !is_list(&item.object) || !item.object["items"].items().is_empty());
    let has_several_kinds = items.iter().any(|item| item.resource != items[0].resource);
    let mut tables = Vec::new();
    for run in items.chunk_by_mut(|first, second| first.resource == second.resource) {
        let table = table::merge(kubectl, run)?;
        let resource = &run[0].resource;
        let has_namespace = flags.bool("all-namespaces") && resource.scope == Scope::Namespaced;
        let mut printer = TablePrinter::new(kubectl, resource, has_namespace, has_several_kinds);
        let lines = printer.lines(&table, None);
        tables.extend((!lines.is_empty()).then(|| printer.columns.align(&lines)));
    }
    if tables.is_empty() && !has_errors && !flags.bool("ignore-not-found") {
        let is_namespaced = items.iter().all(|item| item.resource.scope == Scope::Namespaced);
        return kubectl.report_no_resources(is_namespaced).await;
    }
    kubectl.print(tables.join(if flags.bool("no-headers") { "" } else { "\n" })).await;
    Ok(())
}

async fn print_objects(
    kubectl: &Kubectl,
    mut printer: ObjectPrinter<'_>,
    items: Vec<Item>,
    is_single: bool,
) -> Result {
    let mut objects: Vec<Value> = items.into_iter().map(|item| item.object).collect();
    if is_single && objects.len() == 1 {
        return printer.print(&objects[0]).await;
    }
    sort::sort(kubectl, &mut objects, |object| object)?;
    printer.print(&list_of(objects)).await
}

/// Prints in any format that is not a table of the server.
enum ObjectPrinter<'a> {
    Shared(Printer<'a>),
    Columns(CustomColumns<'a>),
}

impl<'a> ObjectPrinter<'a> {
    fn new(kubectl: &'a Kubectl) -> Result<ObjectPrinter<'a>> {
        if let Some(columns) = CustomColumns::new(kubectl)? {
            return Ok(ObjectPrinter::Columns(columns));
        }
        let own_formats = ["custom-columns", "custom-columns-file", "wide"];
        Printer::with_format(kubectl, kubectl.flags.string("output"), &own_formats).map(ObjectPrinter::Shared)
    }

    async fn print(&mut self, object: &Value) -> Result {
        match self {
            ObjectPrinter::Shared(printer) => printer.print(object, "").await,
            ObjectPrinter::Columns(columns) => columns.print(object).await,
        }
    }
}
