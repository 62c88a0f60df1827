//! Finds the resources that are not built in. Counterpart: client-go's discovery client.

use labkit_api::{GroupVersionKind, Resource, Scope};
use serde_json::Value;

use crate::client::{Client, Error, parse};

/// Returns the preferred version of each API group that has none of the resources `built_in`.
pub async fn custom_versions(client: &Client, built_in: &[Resource]) -> Result<Vec<String>, Error> {
    let groups = document(client, "/apis").await?;
    let is_custom = |group: &&Value| built_in.iter().all(|resource| group["name"] != resource.gvk.group);
    let custom = groups["groups"].as_array().into_iter().flatten().filter(is_custom);
    Ok(custom
        .filter_map(|group| Some(group["preferredVersion"]["groupVersion"].as_str()?.to_owned()))
        .collect())
}

/// Returns the first resource in these API versions whose entry in the discovery document matches.
pub async fn find(
    client: &Client,
    versions: &[String],
    is_meant: &(dyn Fn(&Value) -> bool + Sync),
) -> Result<Option<Resource>, Error> {
    for version in versions.iter().filter(|version| version.contains('/')) {
        let list = document(client, &format!("/apis/{version}")).await?;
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

/// Returns null if the path is not served.
async fn document(client: &Client, path: &str) -> Result<Value, Error> {
    match client.raw(http::Method::GET, path, None).await? {
        (200, body) => parse(&body),
        _ => Ok(Value::Null),
    }
}
