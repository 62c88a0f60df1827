//! `kubectl events`. Counterpart: `pkg/cmd/events`.

use jiff::Timestamp;
use labkit_api::json::Json;
use serde_json::{Value, json};

use crate::command::shared::{ALL_NAMESPACES, CHUNK_SIZE, OUTPUT};
use crate::command::{Command, Flag, run};
use crate::context::Kubectl;
use crate::error::{Result, error};
use crate::output::{Columns, Printer, age, escape_terminal};
use crate::server::{Request, resource};

pub(super) static COMMAND: Command = Command {
    name: "events",
    summary: "List events, the oldest first",
    examples: "kubectl events\nkubectl events --for pod/web --watch\nkubectl events -A --types=Warning",
    flags: &[
        &[
            Flag::string("for", "Show only the events of this object, given as TYPE/NAME."),
            Flag::bool("no-headers", "Omit the header of the table."),
            Flag::slice("types", "Show only events of these types: Normal, Warning."),
            Flag::bool("watch", "After listing the events, print each new one.").letter('w'),
        ],
        &[ALL_NAMESPACES, CHUNK_SIZE],
        OUTPUT,
    ],
    run: run!(events),
    ..Command::DEFAULT
};

async fn events(kubectl: &Kubectl) -> Result {
    let flags = &kubectl.flags;
    let namespace = if flags.bool("all-namespaces") { "" } else { kubectl.namespace()? };
    let request = kubectl.get(resource::named("v1", "Event", "events").path(namespace, None));
    let request = request.param("fieldSelector", field_selector(kubectl).await?);
    let printer = Printer::new(kubectl)?.typed();
    let printer = (printer.prints_objects() || !flags.string("output").is_empty()).then_some(printer);
    let types: Vec<String> = flags.strings("types").iter().map(|kind| kind.to_lowercase()).collect();
    if types.iter().any(|kind| kind != "normal" && kind != "warning") {
        return Err(error!("valid --types are Normal or Warning"));
    }
    let is_shown = |event: &Value| types.is_empty() || types.contains(&event["type"].text().to_lowercase());
    if flags.bool("watch") {
        return kubectl.until_interrupted(watch(kubectl, request, printer, is_shown)).await;
    }

    let mut events = request.list(flags.int("chunk-size")).await?;
    events.retain(is_shown);
    events.sort_by_cached_key(last_seen);
    if events.is_empty() {
        let place = if namespace.is_empty() { String::new() } else { format!(" in {namespace} namespace") };
        kubectl.eprintln(format!("No events found{place}.")).await;
    } else if let Some(printer) = printer {
        let events: Value = events.into_iter().map(as_struct).collect();
        printer
            .print(&json!({"kind": "EventList", "apiVersion": "v1", "metadata": {}, "items": events}), "")
            .await?;
    } else {
        let rows: String = events.iter().map(|event| row(kubectl, event)).collect();
        kubectl.print(Columns::table().align(&(header(kubectl) + &rows))).await;
    }
    Ok(())
}

async fn watch(
    kubectl: &Kubectl,
    request: Request<'_>,
    printer: Option<Printer<'_>>,
    is_shown: impl Fn(&Value) -> bool,
) -> Result {
    let mut watch = request.param("limit", kubectl.flags.int("chunk-size")).watch().await?;
    let (mut columns, mut header) = (Columns::table(), header(kubectl));
    while let Some(change) = watch.next().await? {
        match &printer {
            // An event is deleted when it expires.
            _ if change.kind == "DELETED" || !is_shown(&change.object) => {}
            Some(printer) => printer.print(&as_struct(change.object), "").await?,
            None => {
                let lines = std::mem::take(&mut header) + &row(kubectl, &change.object);
                kubectl.print(columns.align(&lines)).await;
            }
        }
    }
    Ok(())
}

async fn field_selector(kubectl: &Kubectl) -> Result<String> {
    match kubectl.flags.string("for").split('/').collect::<Vec<_>>()[..] {
        [""] => Ok(String::new()),
        [_] | [_, ""] => Err(error!("--for must be in resource/name form")),
        [kind, name] => {
            let gvk = kubectl.bare_resource(kind).await?.gvk;
            let (kind, version) = (&gvk.kind, gvk.api_version());
            Ok(format!(
                "involvedObject.kind={kind},involvedObject.apiVersion={version},involvedObject.name={name}"
            ))
        }
        _ => Err(error!("arguments in resource/name form may not have more than one slash")),
    }
}

/// Adds the empty fields that Go's struct for an event always has.
fn as_struct(mut event: Value) -> Value {
    let empty = json!({
        "source": {}, "firstTimestamp": null, "lastTimestamp": null, "eventTime": null, "reportingComponent": "",
        "reportingInstance": "",
    });
    for (name, value) in empty.entries() {
        if event[name].is_null() {
            event[name] = value.clone();
        }
    }
    event
}

fn last_seen(event: &Value) -> Option<Timestamp> {
    let times = [&event["series"]["lastObservedTime"], &event["lastTimestamp"], &event["eventTime"]];
    times.into_iter().find_map(|time| time.text().parse().ok())
}

fn header(kubectl: &Kubectl) -> String {
    if kubectl.flags.bool("no-headers") {
        return String::new();
    }
    let namespace = if kubectl.flags.bool("all-namespaces") { "NAMESPACE\t" } else { "" };
    format!("{namespace}LAST SEEN\tTYPE\tREASON\tOBJECT\tMESSAGE\n")
}

fn row(kubectl: &Kubectl, event: &Value) -> String {
    let first = age(
        kubectl.host.server_now(),
        &event[if event["eventTime"].is_null() { "firstTimestamp" } else { "eventTime" }],
    );
    let repeated =
        |last, count: &Value| format!("{} (x{count} over {first})", age(kubectl.host.server_now(), last));
    let seen = match &event["series"] {
        series if series.is_object() => repeated(&series["lastObservedTime"], &series["count"]),
        _ if event["count"].integer() > 1 => repeated(&event["lastTimestamp"], &event["count"]),
        _ => first.clone(),
    };
    let object =
        format!("{}/{}", event["involvedObject"]["kind"].text(), event["involvedObject"]["name"].text());
    let mut cells = Vec::from_iter(kubectl.flags.bool("all-namespaces").then_some(event.namespace()));
    cells.extend([
        &seen,
        event["type"].text(),
        event["reason"].text(),
        &object,
        event["message"].text().trim(),
    ]);
    escape_terminal(&cells.join("\t")) + "\n"
}
