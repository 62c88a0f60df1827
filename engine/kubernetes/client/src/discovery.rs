//! Finds the resources that are not built in. Counterpart: client-go's discovery client.

use labkit_api::{GroupVersionKind, Resource, Scope};
use serde::Deserialize;
use serde::de::DeserializeOwned;
use serde_json::Value;

use crate::client::{Client, Error, parse};

/// The part of an `APIGroupList` that is needed. A check of a custom kind reads it in each evaluation.
#[derive(Default, Deserialize)]
struct GroupList {
    groups: Vec<Group>,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Group {
    name: String,
    preferred_version: Option<Version>,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Version {
    group_version: String,
}

/// Returns the preferred version of each API group that has none of the resources `built_in`.
pub async fn custom_versions(client: &Client, built_in: &[Resource]) -> Result<Vec<String>, Error> {
    let list: GroupList = document(client, "/apis").await?;
    let is_custom = |group: &Group| built_in.iter().all(|resource| group.name != resource.gvk.group);
    let custom = list.groups.into_iter().filter(is_custom);
    Ok(custom.filter_map(|group| Some(group.preferred_version?.group_version)).collect())
}

/// Returns the first resource in these API versions whose entry in the discovery document matches.
pub async fn find(
    client: &Client,
    versions: &[String],
    is_meant: &(dyn Fn(&Value) -> bool + Sync),
) -> Result<Option<Resource>, Error> {
    for version in versions.iter().filter(|version| version.contains('/')) {
        let list: Value = document(client, &format!("/apis/{version}")).await?;
        let whole = |entry: &&Value| !entry["name"].as_str().unwrap_or_default().contains('/');
        let mut entries = list["resources"].as_array().into_iter().flatten().filter(whole);
        if let Some(entry) = entries.find(|entry| is_meant(entry)) {
            let text = |field: &str| entry[field].as_str().unwrap_or_default().to_owned();
            let scope = if entry["namespaced"] == true { Scope::Namespaced } else { Scope::Cluster };
            let gvk = GroupVersionKind::parse(version, &text("kind"));
            return Ok(Some(Resource { gvk, plural: text("name"), scope }));
        }
    }
    Ok(None)
}

/// Returns an empty document if the path is not served.
async fn document<T: DeserializeOwned + Default>(client: &Client, path: &str) -> Result<T, Error> {
    match client.raw(http::Method::GET, path, None).await? {
        (200, body) => parse(&body),
        _ => Ok(T::default()),
    }
}
