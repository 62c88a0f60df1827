//! The kinds whose objects are in etcd: the names by which a user can refer to them, which are kubectl's, and their keys.

use std::sync::LazyLock;

use labkit_api::Resource;
use labkit_api::json::Json;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::groups::KINDS;

/// The prefix of all keys that the API server writes.
pub const REGISTRY: &str = "/registry/";

/// Returns the resources of all stored built-in kinds.
pub fn resources() -> &'static [Resource] {
    static RESOURCES: LazyLock<Vec<Resource>> =
        LazyLock::new(|| KINDS.iter().filter(|kind| kind.is_stored()).map(|kind| kind.resource()).collect());
    &RESOURCES
}

/// A built-in or custom kind.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct StoredKind {
    pub name: String,
    pub group: String,
    pub plural: String,
    /// The short names, and the singular of a custom kind.
    aliases: Vec<String>,
    pub is_namespaced: bool,
    /// The prefix of its keys in etcd, such as `/registry/minions/` for nodes.
    pub folder: String,
}

impl StoredKind {
    /// Returns the built-in kinds that are stored in etcd.
    pub fn built_in() -> &'static [StoredKind] {
        static BUILT_IN: LazyLock<Vec<StoredKind>> = LazyLock::new(|| {
            let stored = KINDS.iter().filter(|kind| kind.is_stored());
            let kinds = stored.map(|kind| StoredKind {
                name: kind.kind.to_owned(),
                group: kind.group.to_owned(),
                plural: kind.plural.to_owned(),
                aliases: kind.short_names.iter().map(|name| (*name).to_owned()).collect(),
                is_namespaced: kind.is_namespaced(),
                folder: format!("{REGISTRY}{}/", kind.prefix),
            });
            kinds.collect()
        });
        &BUILT_IN
    }

    /// Returns the prefix of the CustomResourceDefinitions in etcd.
    pub fn definitions_folder() -> &'static str {
        let kind = StoredKind::built_in().iter().find(|kind| kind.name == "CustomResourceDefinition");
        &kind.expect("it is a built-in kind").folder
    }

    /// Reads a stored CustomResourceDefinition. Returns `None` if it is not JSON, as when it is encrypted.
    pub fn of_definition(stored: &[u8]) -> Option<StoredKind> {
        let definition: Value = serde_json::from_slice(stored).ok()?;
        let names = &definition["spec"]["names"];
        let group = definition["spec"]["group"].text();
        let plural = names["plural"].text();
        let short_names = names["shortNames"].items().iter().map(Json::text);
        Some(StoredKind {
            name: names["kind"].text().to_owned(),
            group: group.to_owned(),
            plural: plural.to_owned(),
            aliases: short_names.chain(names["singular"].as_str()).map(str::to_owned).collect(),
            is_namespaced: definition["spec"]["scope"].text() == "Namespaced",
            folder: format!("{REGISTRY}{group}/{plural}/"),
        })
    }

    /// Accepts `Deployment`, `deployments`, `deploy`, `deployment.apps` and `deployments.v1.apps`.
    pub fn is_named(&self, typed: &str) -> bool {
        let typed = typed.to_lowercase();
        let (name, group) = typed.split_once('.').unwrap_or((&typed, ""));
        let has_name = self.name.eq_ignore_ascii_case(name)
            || self.plural == name
            || self.aliases.iter().any(|alias| alias == name);
        has_name && (self.group.starts_with(group) || without_version(group) == Some(self.group.as_str()))
    }

    /// The empty namespace stands for all.
    pub fn prefix(&self, namespace: &str) -> String {
        let slash = if self.is_namespaced && !namespace.is_empty() { "/" } else { "" };
        format!("{}{}{slash}", self.folder, if self.is_namespaced { namespace } else { "" })
    }
}

/// Returns `apps` for `v1.apps`.
fn without_version(qualifier: &str) -> Option<&str> {
    let (version, group) = qualifier.strip_prefix('v')?.split_once('.')?;
    version.starts_with(|first: char| first.is_ascii_digit()).then_some(group)
}
