//! `--watch` and `--watch-only`.

use labkit_api::canonical::sorted;
use labkit_api::json::Json;
use serde_json::{Value, json};

use super::ObjectPrinter;
use super::table::{TablePrinter, into_table, merge};
use crate::context::Kubectl;
use crate::error::{Result, error};
use crate::output::{go_json, objects_in};
use crate::selection::{Item, Selection};
use crate::server::{Request, WatchEvent};

enum Output<'a> {
    Table(TablePrinter<'a>),
    Objects(ObjectPrinter<'a>),
}

pub(super) async fn run(kubectl: &Kubectl, selection: Selection, is_table: bool) -> Result {
    let flags = &kubectl.flags;
    let is_watch_only = flags.bool("watch-only");
    if !flags.string("sort-by").is_empty() {
        let (flag, scope) =
            if flags.bool("watch") { ("watch", " for watch events received") } else { ("watch-only", "") };
        kubectl.eprintln(format!("warning: --{flag} requested, --sort-by will be ignored{scope}")).await;
    }
    if !selection.subresource.is_empty() {
        return Err(error!("--subresource cannot be used with --watch or --watch-only"));
    }
    let objects = Selection { single_type: true, ..selection.clone() }.resolve(kubectl).await?;
    let is_by_name = objects.is_by_name;
    let items = match objects.all().await {
        Err(error) if error.is_not_found() && flags.bool("ignore-not-found") => return Ok(()),
        items => items?,
    };
    let Some(first) = items.first() else { return Err(error!("no objects passed to get")) };
    if items.iter().any(|item| item.resource != first.resource) {
        return Err(error!(
            "watch is only supported on individual resources and resource collections - more than 1 resource was found"
        ));
    }
    let request = watch_request(kubectl, &selection, first, is_by_name);
    let mut output = if is_table {
        Output::Table(TablePrinter::new(kubectl, &first.resource, flags.bool("all-namespaces"), false))
    } else {
        Output::Objects(ObjectPrinter::new(kubectl)?)
    };
    let has_several_names = is_by_name && items.len() > 1;
    if !is_watch_only {
        output.print_list(kubectl, items).await?;
    }
    if has_several_names {
        return Err(error!("you may only watch a single resource or type of resource at a time"));
    }

    let mut watch = request.watch().await?;
    let follow = async {
        // The watch of a named object starts with its current state, which is not a change.
        let mut is_change = !is_by_name;
        while let Some(event) = watch.next().await? {
            match &mut output {
                output if is_change => output.print(kubectl, event).await?,
                Output::Table(printer) => printer.skip(&event.object),
                Output::Objects(_) => {}
            }
            is_change = true;
        }
        Ok(())
    };
    kubectl.until_interrupted(follow).await
}

fn watch_request<'a>(
    kubectl: &'a Kubectl,
    selection: &Selection,
    item: &Item,
    is_by_name: bool,
) -> Request<'a> {
    let accept = if selection.accept.is_empty() { "application/json" } else { selection.accept };
    let request = kubectl.get(item.collection_path()).accept(accept);
    let request = selection.params.iter().fold(request, |request, (name, value)| request.param(name, value));
    if is_by_name {
        return request
            .param("fieldSelector", format!("metadata.name={}", item.name))
            .param("resourceVersion", 0);
    }
    request
        .param("labelSelector", &selection.selector)
        .param("fieldSelector", &selection.field_selector)
        .param("resourceVersion", item.object["metadata"]["resourceVersion"].text())
}

impl Output<'_> {
    /// Prints the objects that exist when the watch starts, with all their rows aligned.
    async fn print_list(&mut self, kubectl: &Kubectl, mut pages: Vec<Item>) -> Result {
        let event = kubectl.flags.bool("output-watch-events").then_some("ADDED");
        if let Output::Table(printer) = self {
            let lines = printer.lines(&merge(kubectl, &mut pages)?, event);
            kubectl.print(printer.columns.align(&lines)).await;
            return Ok(());
        }
        let objects: Vec<Value> = pages.iter().flat_map(|page| objects_in(&page.object)).cloned().collect();
        if let Output::Objects(ObjectPrinter::Columns(columns)) = self
            && !objects.is_empty()
        {
            let wrap =
                |object| if event.is_some() { json!({"type": event, "object": object}) } else { object };
            return columns.print(&json!({"items": objects.into_iter().map(wrap).collect::<Value>()})).await;
        }
        for object in objects {
            let printed = self.print(kubectl, WatchEvent { kind: "ADDED".to_owned(), object }).await;
            printed.map_err(|cause| error!("unable to output the provided object: {cause}"))?;
        }
        Ok(())
    }

    async fn print(&mut self, kubectl: &Kubectl, WatchEvent { kind, object }: WatchEvent) -> Result {
        let event = kubectl.flags.bool("output-watch-events").then_some(kind.as_str());
        match (self, event, kubectl.flags.string("output")) {
            (Output::Table(printer), ..) => {
                let lines = printer.lines(&into_table(kubectl, object), event);
                kubectl.print(printer.columns.align(&lines)).await;
            }
            (Output::Objects(printer), None, _) | (Output::Objects(printer), _, "name") => {
                printer.print(&object).await?;
            }
            (_, _, "json") => {
                kubectl.println(go_json(&json!({"type": kind, "object": sorted(&object)}))).await
            }
            (Output::Objects(printer), ..) => printer.print(&json!({"type": kind, "object": object})).await?,
        }
        Ok(())
    }
}
