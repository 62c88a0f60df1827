//! The kinds that an API server serves, from its aggregated discovery.

use http::{HeaderValue, Method, header};
use kube::core::discovery::v2::{APIGroupDiscoveryList, APIResourceDiscovery};
use labkit_api::GroupVersionKind;
use labkit_kinds::stored::StoredKind;
use labkit_run::state::store::REGISTRY;

use crate::api::{ApiServer, escaped, parse, request};
use crate::error::ClusterError;

const AGGREGATED: &str = "application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList";

/// A kind in its preferred version.
#[derive(Debug, Clone)]
pub(crate) struct Kind {
    pub gvk: GroupVersionKind,
    pub plural: String,
    pub subresources: Vec<String>,
    pub is_namespaced: bool,
    /// Whether its objects are stored, as opposed to computed like reviews and metrics.
    pub is_stored: bool,
    /// The prefix that its keys have in the simulation's etcd, by which checks find its objects.
    pub folder: String,
}

impl Kind {
    pub fn is(&self, group: &str, plural: &str) -> bool {
        self.gvk.group == group && self.plural == plural
    }

    /// The path of all its objects.
    pub fn collection(&self) -> String {
        format!("{}/{}", self.root(), self.plural)
    }

    pub fn path(&self, namespace: Option<&str>, name: &str) -> String {
        let scope = namespace.map_or_else(String::new, |namespace| format!("/namespaces/{namespace}"));
        format!("{}{scope}/{}/{}", self.root(), self.plural, escaped(name))
    }

    fn root(&self) -> String {
        let prefix = if self.gvk.group.is_empty() { "api" } else { "apis" };
        format!("/{prefix}/{}", self.gvk.api_version())
    }
}

/// The prefix of the keys of a resource.
pub(crate) fn folder_of(group: &str, plural: &str) -> String {
    // Events are served in two groups.
    let group = if group == "events.k8s.io" { "" } else { group };
    let built_in = StoredKind::built_in().iter().find(|kind| kind.group == group && kind.plural == plural);
    built_in.map_or_else(|| format!("{REGISTRY}{group}/{plural}/"), |kind| kind.folder.clone())
}

pub(crate) fn key_in(folder: &str, namespace: Option<&str>, name: &str) -> String {
    match namespace {
        Some(namespace) => format!("{folder}{namespace}/{name}"),
        None => format!("{folder}{name}"),
    }
}

/// Returns each kind once for each group, the core group first.
pub(crate) async fn discover(api: &ApiServer) -> Result<Vec<Kind>, ClusterError> {
    let mut kinds: Vec<Kind> = Vec::new();
    for root in ["/api", "/apis"] {
        let mut request = request(Method::GET, root);
        request.headers_mut().insert(header::ACCEPT, HeaderValue::from_static(AGGREGATED));
        let groups: APIGroupDiscoveryList = parse(&api.call(request).await?)?;
        for group in groups.items {
            let name = group.metadata.and_then(|metadata| metadata.name).unwrap_or_default();
            // The preferred version comes first.
            for version in group.versions {
                let number = version.version.unwrap_or_default();
                for kind in version.resources.into_iter().filter_map(|entry| kind_of(&name, &number, entry)) {
                    if !kinds.iter().any(|known| known.is(&name, &kind.plural)) {
                        kinds.push(kind);
                    }
                }
            }
        }
    }
    Ok(kinds)
}

fn kind_of(group: &str, version: &str, entry: APIResourceDiscovery) -> Option<Kind> {
    let plural = entry.resource?;
    let kind = entry.response_kind?.kind?;
    Some(Kind {
        gvk: GroupVersionKind { group: group.to_owned(), version: version.to_owned(), kind },
        subresources: entry.subresources.into_iter().filter_map(|entry| entry.subresource).collect(),
        is_namespaced: entry.scope.as_deref() == Some("Namespaced"),
        is_stored: entry.verbs.iter().any(|verb| verb == "watch"),
        folder: folder_of(group, &plural),
        plural,
    })
}
