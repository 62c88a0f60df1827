//! Discovers the kinds that the API server serves. Counterpart: `ServerPreferredResources`.

use std::collections::BTreeMap;

use http::Method;
use labkit_api::{GroupVersionKind, Resource, Scope};
use labkit_client::Client;
use serde::Deserialize;
use serde::de::DeserializeOwned;

use crate::worker::ReconcileError;

/// A served kind and its verbs.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct ServedKind {
    pub resource: Resource,
    pub verbs: Vec<String>,
}

impl ServedKind {
    pub fn supports(&self, verbs: &[&str]) -> bool {
        verbs.iter().all(|verb| self.verbs.iter().any(|own| own == verb))
    }
}

#[derive(Deserialize)]
struct Versions {
    versions: Vec<String>,
}

#[derive(Deserialize)]
struct Groups {
    #[serde(default)]
    groups: Vec<Group>,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Group {
    preferred_version: GroupVersion,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct GroupVersions {
    versions: Vec<GroupVersion>,
    preferred_version: GroupVersion,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct GroupVersion {
    group_version: String,
}

#[derive(Default, Deserialize)]
struct Resources {
    #[serde(default)]
    resources: Vec<Entry>,
}

/// A served resource, or a subresource such as `deployments/scale`.
#[derive(Deserialize)]
struct Entry {
    name: String,
    kind: String,
    namespaced: bool,
    #[serde(default)]
    verbs: Vec<String>,
}

impl Entry {
    fn resource(self, api_version: &str) -> Resource {
        let gvk = GroupVersionKind::parse(api_version, &self.kind);
        let scope = if self.namespaced { Scope::Namespaced } else { Scope::Cluster };
        Resource { gvk, plural: self.name, scope }
    }
}

/// The result of a discovery.
#[derive(Debug, Default)]
pub(crate) struct DiscoveryResult {
    /// All kinds in their preferred versions, ordered by group and plural name. Subresources are omitted.
    pub kinds: Vec<ServedKind>,
    /// Groups of aggregated API servers that do not respond, such as `metrics.k8s.io/v1beta1`, with the error.
    pub failing: BTreeMap<String, String>,
}

impl DiscoveryResult {
    /// Returns upstream's error message for an incomplete discovery.
    pub fn failure(&self) -> Option<String> {
        if self.failing.is_empty() {
            return None;
        }
        let failures: Vec<String> =
            self.failing.iter().map(|(group, why)| format!("{group}: {why}")).collect();
        Some(format!("unable to retrieve the complete list of server APIs: {}", failures.join(", ")))
    }
}

/// Reads the list of groups, then the kinds of each group.
pub(crate) async fn discover(client: &Client) -> Result<DiscoveryResult, ReconcileError> {
    let core: Versions = read(client, "/api").await?;
    let groups: Groups = read(client, "/apis").await?;
    let mut roots: Vec<(String, String)> =
        core.versions.into_iter().map(|version| (format!("/api/{version}"), version)).collect();
    for group in groups.groups {
        let version = group.preferred_version.group_version;
        roots.push((format!("/apis/{version}"), version));
    }
    let mut kinds = BTreeMap::new();
    let mut failing = BTreeMap::new();
    for (path, api_version) in roots {
        let (code, body) = client.raw(Method::GET, &path, None).await?;
        if code == 503 {
            failing.insert(api_version.clone(), format!("stale GroupVersion discovery: {api_version}"));
            continue;
        }
        let list: Resources = parse(&path, code, &body)?;
        for mut entry in list.resources.into_iter().filter(|entry| !entry.name.contains('/')) {
            let verbs = std::mem::take(&mut entry.verbs);
            let resource = entry.resource(&api_version);
            let order = (resource.gvk.group.clone(), resource.plural.clone());
            kinds.entry(order).or_insert(ServedKind { resource, verbs });
        }
    }
    Ok(DiscoveryResult { kinds: kinds.into_values().collect(), failing })
}

/// Returns the versions of a group, the preferred one first. Returns none if the group is not served.
pub(crate) async fn versions(client: &Client, group: &str) -> Result<Vec<String>, ReconcileError> {
    if group.is_empty() {
        return Ok(vec!["v1".to_owned()]);
    }
    let path = format!("/apis/{group}");
    let Some(found) = read_if_served::<GroupVersions>(client, &path).await? else { return Ok(Vec::new()) };
    let preferred = found.preferred_version.group_version;
    let others = found.versions.into_iter().map(|version| version.group_version);
    let others = others.filter(|version| *version != preferred).collect::<Vec<_>>();
    Ok([vec![preferred], others].concat())
}

/// Finds a kind in one version, such as `apps/v1`. Also returns whether it has the subresource `scale`.
pub(crate) async fn find_kind(
    client: &Client,
    api_version: &str,
    kind: &str,
) -> Result<Option<(Resource, bool)>, ReconcileError> {
    let root = if api_version.contains('/') { "/apis" } else { "/api" };
    let path = format!("{root}/{api_version}");
    let served = read_if_served::<Resources>(client, &path).await?.unwrap_or_default().resources;
    let has = |name: &str| served.iter().any(|entry| entry.name == name);
    let is_wanted = |entry: &&Entry| entry.kind == kind && !entry.name.contains('/');
    let Some(plural) = served.iter().find(is_wanted).map(|entry| entry.name.clone()) else {
        return Ok(None);
    };
    let has_scale = has(&format!("{plural}/scale"));
    let found = served.into_iter().find(|entry| entry.name == plural);
    Ok(found.map(|entry| (entry.resource(api_version), has_scale)))
}

async fn read_if_served<T: DeserializeOwned>(
    client: &Client,
    path: &str,
) -> Result<Option<T>, ReconcileError> {
    let (code, body) = client.raw(Method::GET, path, None).await?;
    if code == 404 { Ok(None) } else { parse(path, code, &body).map(Some) }
}

async fn read<T: DeserializeOwned>(client: &Client, path: &str) -> Result<T, ReconcileError> {
    let (code, body) = client.raw(Method::GET, path, None).await?;
    parse(path, code, &body)
}

fn parse<T: DeserializeOwned>(path: &str, code: u16, body: &[u8]) -> Result<T, ReconcileError> {
    if code != 200 {
        return Err(ReconcileError::Message(format!("discovery of {path} returned {code}")));
    }
    serde_json::from_slice(body)
        .map_err(|error| ReconcileError::Message(format!("discovery of {path}: {error}")))
}
