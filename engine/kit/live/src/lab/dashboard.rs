//! The dashboard's view of objects: the API server's own tables, and single objects as YAML.

use labkit_notation::document::to_yaml;
use labkit_screen::Failure;
use labkit_text::text;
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
        return Ok(table(&body));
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
    if let Some(part) =
        [namespace, name].into_iter().flatten().find(|part| part.contains(['/', '?', '#', '%']))
    {
        return Err(Failure::usage(text!("{part} is not a valid name")));
    }
    let scope = namespace.map(|namespace| format!("/namespaces/{namespace}")).unwrap_or_default();
    let end = name.map_or_else(|| format!("?limit={ROWS_MAX}"), |name| format!("/{name}"));
    Ok(format!("{version}{scope}/{plural}{end}"))
}

/// Keeps the columns of `kubectl get`, and the node of a pod.
fn table(table: &Value) -> Objects {
    let text = |value: &Value| value.as_str().map(str::to_owned);
    let items = |list: &Value| list.as_array().cloned().unwrap_or_default();
    let columns = items(&table["columnDefinitions"]).into_iter().enumerate();
    let shown = columns
        .filter(|(_, column)| column["priority"].as_i64().unwrap_or(0) == 0 || column["name"] == "Node");
    let (indexes, columns): (Vec<usize>, Vec<String>) =
        shown.map(|(index, column)| (index, text(&column["name"]).unwrap_or_default())).unzip();
    let rows = items(&table["rows"]).into_iter().map(|row| {
        let metadata = &row["object"]["metadata"];
        ObjectRow {
            namespace: text(&metadata["namespace"]),
            name: text(&metadata["name"]).unwrap_or_default(),
            cells: indexes.iter().map(|index| row["cells"][index].clone()).collect(),
        }
    });
    let is_complete = table["metadata"]["continue"].as_str().is_none_or(str::is_empty);
    Objects::Table { columns, rows: rows.collect(), is_complete }
}
