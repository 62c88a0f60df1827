//! The file that the scheduler's `--config` names. Its connection and its election are turned into flags, and the
//! scheduler parses the rest.

use labkit_gaps::Gap;
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value, json};

use super::launch::Launch;
use crate::spec::Flags;

#[derive(Deserialize)]
#[serde(rename_all = "camelCase", expecting = "a KubeSchedulerConfiguration")]
struct File {
    client_connection: Option<ClientConnection>,
    leader_election: Option<LeaderElection>,
    #[serde(flatten)]
    rest: Map<String, Value>,
}

#[derive(Default, Deserialize, Serialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
struct ClientConnection {
    kubeconfig: Option<String>,
    accept_content_types: Option<String>,
    content_type: Option<String>,
    qps: Option<f32>,
    burst: Option<i32>,
}

#[derive(Default, Deserialize, Serialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
struct LeaderElection {
    leader_elect: Option<bool>,
    lease_duration: Option<String>,
    renew_deadline: Option<String>,
    retry_period: Option<String>,
    resource_lock: Option<String>,
    resource_name: Option<String>,
    resource_namespace: Option<String>,
}

/// Replaces the path in `flags` by the configuration. Returns lines for the log.
pub(super) fn read(launch: &mut Launch, flags: &mut Flags) -> Result<Vec<String>, String> {
    // The manifest of a lab has the text of the configuration in place of a path.
    let Some(path) = flags.get("config").filter(|value| value.starts_with('/')).cloned() else {
        return Ok(Vec::new());
    };
    let file: File =
        serde_yaml::from_str(&launch.read(&path)?).map_err(|error| format!("{path}: {error}"))?;
    let mut connection = file.client_connection.unwrap_or_default();
    let mut election = file.leader_election.unwrap_or_default();
    // The file takes precedence over `--kubeconfig`, but not over `--leader-elect`.
    if let Some(kubeconfig) = connection.kubeconfig.take().filter(|path| !path.is_empty()) {
        launch.flags.insert("kubeconfig".to_owned(), kubeconfig);
    }
    if let Some(elects) = election.leader_elect.take() {
        flags.entry("leader-elect".to_owned()).or_insert_with(|| elects.to_string());
    }
    flags.insert("config".to_owned(), Value::Object(file.rest).to_string());

    let mut notices = Vec::new();
    for (section, unused) in [("clientConnection", json!(connection)), ("leaderElection", json!(election))] {
        for (name, _) in unused.as_object().into_iter().flatten().filter(|(_, value)| !value.is_null()) {
            notices.push(Gap::ignored_field(&format!("{section}.{name}"), &path).message());
        }
    }
    Ok(notices)
}
