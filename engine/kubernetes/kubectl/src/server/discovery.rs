//! The resources that a server has, and the names that select them. Counterpart: client-go's `restmapper`.
//!
//! The two documents of aggregated discovery are requested once per command, and are never stored on disk.

use std::sync::Arc;

use bytes::Bytes;
use labkit_api::json::Json;
use labkit_api::{GroupVersionKind, Resource, Scope};
use parking_lot::Mutex;
use serde_json::Value;

use super::response;
use crate::context::Kubectl;
use crate::error::{Error, Result, distinct, error};

const AGGREGATED: &str =
    "application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList,application/json";

/// The last two documents, and their content. Parsing them takes longer than the rest of most commands in the simulation.
static LAST: Mutex<Option<([Bytes; 2], Arc<Discovery>)>> = Mutex::new(None);

/// Built-in resources, for commands that need no discovery: `resource::pods().path(namespace, Some(name))`.
pub(crate) mod resource {
    use super::{GroupVersionKind, Resource, Scope};

    /// Describes a namespaced resource. For other resources, pass an empty namespace to `Resource::path`.
    pub(crate) fn named(api_version: &str, kind: &str, plural: &str) -> Resource {
        let gvk = GroupVersionKind::parse(api_version, kind);
        Resource { gvk, plural: plural.to_owned(), scope: Scope::Namespaced }
    }

    pub(crate) fn pods() -> Resource {
        named("v1", "Pod", "pods")
    }
}

/// A resource in one version of its group.
#[derive(Debug, Clone)]
pub(crate) struct ApiResource {
    pub resource: Resource,
    pub singular: String,
    pub short_names: Vec<String>,
    pub categories: Vec<String>,
    pub verbs: Vec<String>,
    /// Names such as `status` and `scale`.
    pub subresources: Vec<String>,
}

/// The contents of `/api` and `/apis`, in the server's order of preference.
#[derive(Debug, Default)]
pub(crate) struct Discovery {
    /// All group versions: `v1`, `apps/v1`.
    pub versions: Vec<String>,
    /// The group versions whose aggregated server is not available.
    pub stale: Vec<String>,
    pub resources: Vec<ApiResource>,
}

impl Kubectl {
    pub async fn discovery(&self) -> Result<&Discovery> {
        Ok(self.discovered.get_or_try_init(|| self.discover()).await?)
    }

    /// Requests the documents again.
    pub async fn discover(&self) -> Result<Arc<Discovery>> {
        let document = |path| self.get(path).accept(AGGREGATED).bytes();
        let documents = [document("/api").await?, document("/apis").await?];
        let mut last = LAST.lock();
        if let Some((known, discovery)) = &*last
            && *known == documents
        {
            return Ok(discovery.clone());
        }
        let mut discovery = Discovery::default();
        for document in &documents {
            discovery.add(&response::parse(document)?)?;
        }
        let discovery = Arc::new(discovery);
        *last = Some((documents, discovery.clone()));
        Ok(discovery)
    }

    /// Returns the resource for a type on a command line: `po`, `Pod`, `deployments.apps` or `deployments.v1.apps`.
    pub async fn resource(&self, name: &str) -> Result<Resource> {
        let discovery = self.discovery().await?;
        let Some(found) = discovery.find(name) else {
            let name = name.split('.').next().unwrap_or_default();
            return Err(error!("the server doesn't have a resource type {name:?}"));
        };
        if found.short_names.iter().any(|short| short == name) {
            for other in discovery.preferred() {
                if other.resource != found.resource && other.short_names.iter().any(|short| short == name) {
                    let other = other.resource.qualified();
                    self.warn(format!(
                        "short name {name:?} could also match lower priority resource {other}"
                    ))
                    .await;
                }
            }
        }
        Ok(found.resource.clone())
    }

    /// Like [`Kubectl::resource`], for the commands that report an unknown type without `error: `.
    pub async fn bare_resource(&self, name: &str) -> Result<Resource> {
        self.discovery().await?;
        self.resource(name).await.map_err(|error| Error::Exit { text: error.to_string(), code: 1 })
    }

    /// Returns the resource of a kind. The error is `no matches for kind "Pod" in version "v2"`.
    pub async fn resource_of(&self, gvk: &GroupVersionKind) -> Result<Resource> {
        let found = self.discovery().await?.of_kind(gvk).map(|found| found.resource.clone());
        found.ok_or_else(|| error!("no matches for kind {:?} in version {:?}", gvk.kind, gvk.api_version()))
    }
}

impl Discovery {
    fn add(&mut self, document: &Value) -> Result {
        if document["kind"] != "APIGroupDiscoveryList" {
            return Err(Error::unsupported("servers without aggregated discovery"));
        }
        for group in document["items"].items() {
            for version in group["versions"].items() {
                let gvk = GroupVersionKind::new(group.name(), version["version"].text(), "");
                if version["freshness"] == "Stale" {
                    self.stale.push(gvk.api_version());
                    continue;
                }
                self.versions.push(gvk.api_version());
                let entries = version["resources"].items().iter();
                self.resources.extend(entries.filter_map(|entry| ApiResource::parse(&gvk, entry)));
            }
        }
        Ok(())
    }

    /// Returns each resource once, in the most preferred version that has it.
    pub fn preferred(&self) -> Vec<&ApiResource> {
        let mut seen = std::collections::BTreeSet::new();
        self.resources.iter().filter(|found| seen.insert(found.resource.qualified())).collect()
    }

    /// Finds a kind. An empty version stands for the preferred one.
    pub fn of_kind(&self, wanted: &GroupVersionKind) -> Option<&ApiResource> {
        self.resources.iter().find(|found| {
            let gvk = &found.resource.gvk;
            (&gvk.group, &gvk.kind) == (&wanted.group, &wanted.kind)
                && (wanted.version.is_empty() || gvk.version == wanted.version)
        })
    }

    /// Finds a type like [`Kubectl::resource`], but without warnings.
    pub fn find(&self, name: &str) -> Option<&ApiResource> {
        let name = name.to_lowercase();
        let (name, qualifier) = name.split_once('.').unwrap_or((&name, ""));
        let among = |is_in_group: &dyn Fn(&GroupVersionKind) -> bool| {
            let mut resources = self.resources.iter().filter(|found| is_in_group(&found.resource.gvk));
            let by_name = resources.clone().find(|found| {
                let Resource { plural, gvk, .. } = &found.resource;
                plural == name || found.singular == name || gvk.kind.eq_ignore_ascii_case(name)
            });
            by_name.or_else(|| resources.find(|found| found.short_names.iter().any(|short| short == name)))
        };
        if qualifier.is_empty() {
            return among(&|_| true);
        }
        among(&|gvk| qualifier.split_once('.') == Some((&gvk.version, &gvk.group)))
            .or_else(|| among(&|gvk| gvk.group == qualifier))
            .or_else(|| among(&|gvk| gvk.group.starts_with(qualifier)))
    }

    /// Returns the qualified names of the resources in a category such as `all`.
    pub fn category(&self, name: &str) -> Vec<String> {
        let members =
            self.resources.iter().filter(|found| found.categories.iter().any(|other| other == name));
        distinct(members.map(|found| found.resource.qualified()))
    }
}

impl ApiResource {
    /// Returns `None` for an entry that exists only for its subresources.
    fn parse(group_version: &GroupVersionKind, entry: &Value) -> Option<ApiResource> {
        let texts = |field: &str| entry[field].items().iter().map(|item| item.text().to_owned()).collect();
        let kind = entry["responseKind"]["kind"].as_str().filter(|kind| !kind.is_empty())?;
        let subresources = entry["subresources"].items().iter();
        Some(ApiResource {
            resource: Resource {
                gvk: GroupVersionKind { kind: kind.to_owned(), ..group_version.clone() },
                plural: entry["resource"].text().to_owned(),
                scope: if entry["scope"] == "Namespaced" { Scope::Namespaced } else { Scope::Cluster },
            },
            singular: entry["singularResource"].text().to_owned(),
            short_names: texts("shortNames"),
            categories: texts("categories"),
            verbs: texts("verbs"),
            subresources: subresources.map(|entry| entry["subresource"].text().to_owned()).collect(),
        })
    }
}
