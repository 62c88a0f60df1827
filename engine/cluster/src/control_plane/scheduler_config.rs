//! The file that the scheduler's `--config` names. Its connection and its election are turned into flags, and the
//! scheduler parses the rest.

use serde_json::{Map, Value};

use super::launch::Launch;
use crate::spec::Flags;

/// Replaces the path in `flags` by the configuration. Returns lines for the log.
pub(super) fn read(launch: &mut Launch, flags: &mut Flags) -> Result<Vec<String>, String> {
    // The manifest of a lab has the text of the configuration in place of a path.
    let Some(path) = flags.get("config").filter(|value| value.starts_with('/')).cloned() else {
        return Ok(Vec::new());
    };
    let mut config: Map<String, Value> =
        serde_yaml::from_str(&launch.read(&path)?).map_err(|error| format!("{path}: {error}"))?;
    let mut notices = Vec::new();
    for section in ["clientConnection", "leaderElection"] {
        let fields: Option<Map<String, Value>> =
            serde_json::from_value(config.remove(section).unwrap_or_default())
                .map_err(|error| format!("{path}: {section}: {error}"))?;
        for (name, value) in fields.into_iter().flatten() {
            match (section, name.as_str(), value) {
                // The file takes precedence over `--kubeconfig`, but not over `--leader-elect`.
                ("clientConnection", "kubeconfig", Value::String(kubeconfig)) => {
                    launch.flags.insert(name, kubeconfig);
                }
                ("leaderElection", "leaderElect", elects) => {
                    flags.entry("leader-elect".to_owned()).or_insert_with(|| elects.to_string());
                }
                _ => notices.push(format!("labkit: the field {section}.{name} of {path} has no effect")),
            }
        }
    }
    flags.insert("config".to_owned(), Value::Object(config).to_string());
    Ok(notices)
}
