//! Prints the tables that the server sends, with the columns that flags add.

use labkit_api::Resource;
use labkit_api::canonical::go_text;
use labkit_api::json::Json;
use serde_json::{Value, json};

use super::sort::sort;
use crate::context::Kubectl;
use crate::error::Result;
use crate::json::group_kind;
use crate::output::{Columns, age, escape_terminal, objects_in};
use crate::selection::Item;

/// Moves the responses for one type into one table, and applies `--sort-by`.
pub(super) fn merge(kubectl: &Kubectl, items: &mut [Item]) -> Result<Value> {
    let (mut merged, mut rows) = (json!({}), Vec::new());
    for item in items {
        let mut table = into_table(kubectl, item.object.take());
        if let Value::Array(more) = table["rows"].take() {
            rows.extend(more);
        }
        if merged["columnDefinitions"].is_null() {
            merged = table;
        }
    }
    if rows.len() > 1 {
        sort(kubectl, &mut rows, |row| &row["object"])?;
    }
    merged["rows"] = rows.into();
    Ok(merged)
}

/// An object or a list becomes a table with the columns Name and Age.
pub(super) fn into_table(kubectl: &Kubectl, response: Value) -> Value {
    if response["kind"] == "Table" && response["apiVersion"].text().starts_with("meta.k8s.io/") {
        return response;
    }
    let row = |object: &Value| json!({"cells": [object.name(), age(kubectl.host.server_now(), &object["metadata"]["creationTimestamp"])], "object": object});
    let columns = json!([{"name": "Name", "type": "string", "format": "name"}, {"name": "Age"}]);
    json!({"columnDefinitions": columns, "rows": objects_in(&response).iter().map(row).collect::<Value>()})
}

/// Prints the pages or the watch events of one type under one header.
pub(super) struct TablePrinter<'a> {
    pub columns: Columns,
    kubectl: &'a Kubectl,
    /// The text before each name: `deployment.apps/`, or nothing.
    kind: String,
    has_namespace: bool,
    label_columns: Vec<String>,
    /// The server sends the definitions only with the first event of a watch.
    definitions: Vec<Value>,
    needs_header: bool,
}

impl<'a> TablePrinter<'a> {
    pub fn new(kubectl: &'a Kubectl, resource: &Resource, has_namespace: bool, has_kind: bool) -> Self {
        let has_kind = has_kind || kubectl.flags.bool("show-kind");
        TablePrinter {
            columns: Columns::table(),
            kubectl,
            kind: if has_kind {
                format!("{}/", group_kind(&resource.gvk).to_lowercase())
            } else {
                String::new()
            },
            has_namespace,
            label_columns: kubectl.flags.strings("label-columns"),
            definitions: Vec::new(),
            needs_header: !kubectl.flags.bool("no-headers"),
        }
    }

    /// Remembers the columns of a table without printing it.
    pub fn skip(&mut self, table: &Value) {
        if let definitions @ [_, ..] = table["columnDefinitions"].items() {
            self.definitions = definitions.to_vec();
        }
    }

    /// Returns the rows, with tabs between their cells. `event` is the type of a watch event that is shown.
    pub fn lines(&mut self, table: &Value, event: Option<&str>) -> String {
        self.skip(table);
        let mut text = String::new();
        for row in table["rows"].items() {
            if std::mem::take(&mut self.needs_header) {
                text += event.map_or("", |_| "EVENT\t");
                text += &(self.header().join("\t").to_uppercase() + "\n");
            }
            // The padding keeps the column from growing when the first MODIFIED arrives.
            text.extend(event.map(|event| format!("{event:8}\t")));
            text += &(self.cells(row).join("\t") + "\n");
        }
        text
    }

    fn visible(&self) -> impl Iterator<Item = (usize, &Value)> {
        let is_wide = self.kubectl.flags.string("output") == "wide";
        self.definitions
            .iter()
            .enumerate()
            .filter(move |(_, column)| is_wide || column["priority"].integer() == 0)
    }

    fn header(&self) -> Vec<&str> {
        let mut names = Vec::from_iter(self.has_namespace.then_some("Namespace"));
        names.extend(self.visible().map(|(_, column)| column["name"].text()));
        names.extend(self.label_columns.iter().filter_map(|label| label.rsplit('/').next()));
        names.extend(self.kubectl.flags.bool("show-labels").then_some("Labels"));
        names
    }

    fn cells(&self, row: &Value) -> Vec<String> {
        let labels = &row["object"]["metadata"]["labels"];
        let is_name = |column: &Value| column["format"] == "name" && column["type"] == "string";
        let name_column = self.definitions.iter().position(is_name);
        let mut cells = Vec::from_iter(self.has_namespace.then(|| row["object"].namespace().to_owned()));
        for (at, _) in self.visible() {
            let kind = if name_column == Some(at) { self.kind.as_str() } else { "" };
            cells.push(format!("{kind}{}", cell(&row["cells"][at])));
        }
        cells.extend(self.label_columns.iter().map(|label| labels[label].text().to_owned()));
        if self.kubectl.flags.bool("show-labels") {
            let pairs = labels.entries().into_iter().map(|(key, value)| format!("{key}={}", value.text()));
            let pairs: Vec<String> = pairs.collect();
            cells.push(if pairs.is_empty() { "<none>".to_owned() } else { pairs.join(",") });
        }
        cells
    }
}

/// Returns the first line of a cell.
fn cell(value: &Value) -> String {
    let text = if value.is_null() { String::new() } else { go_text(value) };
    match text.split_once(['\x0c', '\n', '\r']) {
        Some((line, _)) => escape_terminal(line) + "...",
        None => escape_terminal(&text),
    }
}
