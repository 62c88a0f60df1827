//! The scaled object: finds its resource, reads its subresource `scale` and updates it. Counterpart: client-go's `scale`.

use std::collections::BTreeMap;

use k8s_openapi::api::autoscaling::v2::CrossVersionObjectReference;
use labkit_api::{GroupVersionKind, Object, Resource};
use labkit_client::{Client, Error};
use parking_lot::Mutex;

use crate::discovery;

/// Number of attempts to update a scale that others change, too. Counterpart: `retry.DefaultRetry`.
const ATTEMPTS: usize = 5;

/// Reads and updates scales. It remembers the resources of kinds, so that it runs discovery once per kind.
#[derive(Debug)]
pub(super) struct Scales {
    client: Client,
    /// By group and kind. A reference may name a version that is no longer served.
    resources: Mutex<BTreeMap<(String, String), Resource>>,
}

/// The scale of an object.
#[derive(Debug, Clone)]
pub(super) struct Scale {
    resource: Resource,
    object: Object,
}

impl Scale {
    pub fn replicas(&self) -> i32 {
        let replicas = self.object.i64_at(&["spec", "replicas"]).unwrap_or_default();
        i32::try_from(replicas).unwrap_or(i32::MAX)
    }

    /// The selector of the pods, or an empty text.
    pub fn selector(&self) -> &str {
        self.object.str_at(&["status", "selector"]).unwrap_or_default()
    }
}

impl Scales {
    pub fn new(client: Client) -> Scales {
        Scales { client, resources: Mutex::default() }
    }

    pub async fn get(&self, namespace: &str, target: &CrossVersionObjectReference) -> Result<Scale, String> {
        let version = target.api_version.as_deref().unwrap_or_default();
        let group = GroupVersionKind::parse(version, &target.kind).group;
        let place = (group, target.kind.clone());
        let known = self.resources.lock().get(&place).cloned();
        let resource = match known {
            Some(resource) => resource,
            None => {
                let found = self.find(&place.0, &place.1).await?;
                self.resources.lock().insert(place.clone(), found.clone());
                found
            }
        };
        match self.client.get_subresource(&resource, namespace, &target.name, "scale").await {
            Ok(object) => Ok(Scale { resource, object }),
            Err(error) => {
                // The definition of a custom resource may have changed.
                self.resources.lock().remove(&place);
                Err(error.to_string())
            }
        }
    }

    /// Updates the number of replicas.
    pub async fn set(&self, mut scale: Scale, replicas: i32) -> Result<(), Error> {
        let mut attempt = 1;
        loop {
            scale.object.set_at(&["spec", "replicas"], replicas.into());
            let updated = self.client.replace_subresource(&scale.resource, "scale", &scale.object).await;
            match updated {
                Err(error) if error.is_conflict() && attempt < ATTEMPTS => {
                    let metadata = &scale.object.metadata;
                    let (namespace, name) = (metadata.namespace.clone(), metadata.name.clone());
                    let latest = self.client.get_subresource(&scale.resource, &namespace, &name, "scale");
                    scale.object = latest.await?;
                    attempt += 1;
                }
                updated => return updated.map(drop),
            }
        }
    }

    async fn find(&self, group: &str, kind: &str) -> Result<Resource, String> {
        let versions = discovery::versions(&self.client, group).await.map_err(|error| error.to_string())?;
        for version in versions {
            let found = discovery::find_kind(&self.client, &version, kind).await;
            match found.map_err(|error| error.to_string())? {
                Some((resource, true)) => return Ok(resource),
                Some((resource, false)) => {
                    return Err(format!(
                        "could not find scale subresource for {}/{}, Resource={} in discovery information",
                        resource.gvk.group, resource.gvk.version, resource.plural
                    ));
                }
                None => {}
            }
        }
        Err(format!("no matches for kind {kind:?} in group {group:?}"))
    }
}
