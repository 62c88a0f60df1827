//! Helm's tables, whose cells are padded with spaces and separated by tabs.

use labkit_api::json::Json;
use serde_json::Value;

use crate::context::Helm;
use crate::error::Result;

/// Prints objects in the format of `--output`. Each column has a heading and the name of its field.
pub(super) async fn print(helm: &Helm, columns: &[(&str, &str)], objects: Vec<Value>) -> Result {
    let objects = Value::from(objects);
    if let Some(encoded) = helm.encode(&objects) {
        return helm.print(encoded).await;
    }
    let mut rows: Vec<Vec<String>> = Vec::new();
    if !helm.flags.is_on("no-headers") {
        rows.push(columns.iter().map(|(heading, _)| (*heading).to_owned()).collect());
    }
    for object in objects.items() {
        rows.push(columns.iter().map(|(_, field)| cell(&object[field])).collect());
    }
    let width = |column: usize| rows.iter().map(|row| row[column].chars().count()).max().unwrap_or(0);
    let widths: Vec<usize> = (0..columns.len()).map(width).collect();
    let pad =
        |(cell, width): (&String, &usize)| format!("{cell}{}", " ".repeat(width - cell.chars().count()));
    let line = |row: &Vec<String>| row.iter().zip(&widths).map(pad).collect::<Vec<_>>().join("\t") + "\n";
    helm.print(rows.iter().map(line).collect::<String>()).await
}

pub(super) fn cell(value: &Value) -> String {
    value.as_str().map_or_else(|| value.to_string(), |text| text.replace('\n', " "))
}
