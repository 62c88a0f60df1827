//! The dashboard's view of objects: the API server's own tables, and single objects as YAML.

use labkit_notation::document::to_yaml;
use labkit_screen::Failure;
use labkit_text::text;
use serde::Deserialize;
use serde_json::Value;

use crate::protocol::replies::{ObjectRow, Objects};
use crate::protocol::requests;
use crate::session::Session;

/// Maximum number of rows in a table.
const ROWS_MAX: usize = 300;

/// Not every read is harmless: the API server stores the default objects of some resources when they are first read.
const RESOURCES: [(&str, &[&str]); 5] = [
    (
        "/api/v1",
        &[
            "nodes",
            "namespaces",
            "pods",
            "services",
            "configmaps",
            "persistentvolumeclaims",
            "persistentvolumes",
            "events",
        ],
    ),
    ("/apis/apps/v1", &["deployments", "replicasets", "statefulsets", "daemonsets"]),
    ("/apis/batch/v1", &["jobs", "cronjobs"]),
    ("/apis/networking.k8s.io/v1", &["ingresses", "networkpolicies"]),
    ("/apis/storage.k8s.io/v1", &["storageclasses"]),
];

const TABLE: &str = "application/json;as=Table;v=v1;g=meta.k8s.io";

/// The fields that are read of a `meta.k8s.io/v1` Table. A real API server writes null for an empty list.
#[derive(Default, Deserialize)]
#[serde(default, rename_all = "camelCase")]
struct Table {
    metadata: Metadata,
    column_definitions: Option<Vec<Column>>,
    rows: Option<Vec<Row>>,
}

#[derive(Default, Deserialize)]
#[serde(default)]
struct Column {
    name: String,
    /// Only `kubectl get -o wide` shows a column with a priority above 0.
    priority: i64,
}

#[derive(Default, Deserialize)]
#[serde(default)]
struct Row {
    cells: Vec<Value>,
    object: Option<RowObject>,
}

#[derive(Default, Deserialize)]
#[serde(default)]
struct RowObject {
    metadata: Metadata,
}

/// The metadata of an object, or of a list.
#[derive(Default, Deserialize)]
#[serde(default)]
struct Metadata {
    namespace: Option<String>,
    name: String,
    #[serde(rename = "continue")]
    continue_token: String,
}

/// Returns the table of a resource in one namespace or in all, or one object.
pub(super) async fn read(session: &Session, request: &requests::Objects) -> Result<Objects, Failure> {
    let requests::Objects { resource, namespace, name } = request;
    let path = path(resource, namespace.as_deref(), name.as_deref())?;
    // The read would add to the messages that the student delivers one by one.
    if session.is_simulated() && session.cluster().holds_messages() {
        return Err(Failure::failed(text!("objects cannot be read while Raft messages are being held")));
    }
    let accept = if name.is_some() { "application/json" } else { TABLE };
    let (code, mut body) = session.read_as_dashboard(&path, accept).await.map_err(Failure::failed)?;
    if code != 200 {
        return Err(Failure::failed(body["message"].as_str().unwrap_or_default()));
    }
    if name.is_none() {
        return Ok(shown_table(Table::deserialize(&body).unwrap_or_default()));
    }
    if let Some(metadata) = body["metadata"].as_object_mut() {
        metadata.shift_remove("managedFields");
    }
    Ok(Objects::Object { yaml: to_yaml(&body) })
}

fn path(plural: &str, namespace: Option<&str>, name: Option<&str>) -> Result<String, Failure> {
    let (version, _) = RESOURCES
        .iter()
        .find(|(_, plurals)| plurals.contains(&plural))
        .ok_or_else(|| Failure::usage(text!("the dashboard does not show {plural}")))?;
    let mut names = namespace.into_iter().chain(name);
    if let Some(part) = names.find(|part| part.contains(['/', '?', '#', '%'])) {
        return Err(Failure::usage(text!("{part} is not a valid name")));
    }
    let scope = namespace.map(|namespace| format!("/namespaces/{namespace}")).unwrap_or_default();
    let end = name.map_or_else(|| format!("?limit={ROWS_MAX}"), |name| format!("/{name}"));
    Ok(format!("{version}{scope}/{plural}{end}"))
}

/// Keeps the columns of `kubectl get`, and the node of a pod.
fn shown_table(table: Table) -> Objects {
    let mut indexes = Vec::new();
    let mut columns = Vec::new();
    for (index, column) in table.column_definitions.into_iter().flatten().enumerate() {
        if column.priority == 0 || column.name == "Node" {
            indexes.push(index);
            columns.push(column.name);
        }
    }
    let mut rows = Vec::new();
    for row in table.rows.into_iter().flatten() {
        let Metadata { namespace, name, .. } = row.object.unwrap_or_default().metadata;
        let cells =
            indexes.iter().map(|index| row.cells.get(*index).cloned().unwrap_or(Value::Null)).collect();
        rows.push(ObjectRow { namespace, name, cells });
    }
    Objects::Table { columns, rows, is_complete: table.metadata.continue_token.is_empty() }
}
