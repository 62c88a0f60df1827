//! The names by which a user can refer to a kind, which are those of kubectl, and the keys of its objects in etcd.

use std::sync::LazyLock;

use labkit_api::json::Json;
use labkit_cluster::Cluster;
use labkit_kinds::groups::KINDS;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::objects::Id;

pub(crate) const REGISTRY: &str = "/registry/";

/// A built-in or custom kind.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Kind {
    pub name: String,
    pub group: String,
    pub plural: String,
    /// The short names, and the singular of a custom kind.
    aliases: Vec<String>,
    pub is_namespaced: bool,
    /// The prefix of its keys in etcd, such as `/registry/minions/` for nodes.
    pub folder: String,
}

impl Kind {
    /// Returns the built-in kinds that are stored in etcd.
    pub fn built_in() -> &'static [Kind] {
        static BUILT_IN: LazyLock<Vec<Kind>> = LazyLock::new(|| {
            let stored = KINDS.iter().filter(|kind| kind.is_stored());
            let kinds = stored.map(|kind| Kind {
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
        let kind = Kind::built_in().iter().find(|kind| kind.name == "CustomResourceDefinition");
        &kind.expect("it is a built-in kind").folder
    }

    /// Reads the custom kinds of a cluster. This sends no request, so it works while the API server is down.
    pub fn custom(cluster: &Cluster) -> Vec<Kind> {
        let definitions = cluster.etcd().peek(Kind::definitions_folder()).into_iter().flatten();
        definitions.filter_map(|stored| Kind::of_definition(&stored.value)).collect()
    }

    /// Reads a stored CustomResourceDefinition. Returns `None` if it is not JSON, as when it is encrypted.
    pub fn of_definition(stored: &[u8]) -> Option<Kind> {
        let definition: Value = serde_json::from_slice(stored).ok()?;
        let names = &definition["spec"]["names"];
        let group = definition["spec"]["group"].text();
        let plural = names["plural"].text();
        let short_names = names["shortNames"].items().iter().map(Json::text);
        Some(Kind {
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

    pub(crate) fn id(&self, namespace: &str, name: &str) -> Id {
        let namespace = if self.is_namespaced { namespace } else { "" };
        let key = format!("{}{name}", self.prefix(namespace));
        Id { kind: self.name.clone(), namespace: namespace.to_owned(), name: name.to_owned(), key }
    }

    /// Returns the id of the object with a key, if it has this kind.
    pub(crate) fn id_of(&self, key: &str) -> Option<Id> {
        let rest = key.strip_prefix(&self.folder)?;
        let (namespace, name) = if self.is_namespaced { rest.split_once('/')? } else { ("", rest) };
        Some(self.id(namespace, name))
    }

    /// The empty namespace stands for all.
    pub(crate) fn prefix(&self, namespace: &str) -> String {
        let slash = if self.is_namespaced && !namespace.is_empty() { "/" } else { "" };
        format!("{}{}{slash}", self.folder, if self.is_namespaced { namespace } else { "" })
    }
}

/// Returns `apps` for `v1.apps`.
fn without_version(qualifier: &str) -> Option<&str> {
    let (version, group) = qualifier.strip_prefix('v')?.split_once('.')?;
    version.starts_with(|first: char| first.is_ascii_digit()).then_some(group)
}
