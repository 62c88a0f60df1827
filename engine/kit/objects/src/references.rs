//! The ConfigMaps, Secrets and claims that the parts of a pod refer to.
//! Counterpart: `VisitPodSecretNames` and `VisitPodConfigmapNames` in `pkg/api/v1/pod`.

use std::fmt;

use k8s_openapi::api::core::v1::{Container, EnvFromSource, EnvVar, KeyToPath, PodSpec, Volume};

use crate::optional::OrEmpty;
use crate::pod::containers_in;

pub const CONFIG_MAP: &str = "ConfigMap";
pub const SECRET: &str = "Secret";
pub const CLAIM: &str = "PersistentVolumeClaim";

/// An object in the pod's namespace.
#[derive(Debug, Clone, Copy)]
pub struct Reference<'a> {
    pub kind: &'static str,
    pub name: &'a str,
    /// The pod starts even if the object or a key is missing.
    pub is_optional: bool,
    /// The key that a variable reads.
    pub key: Option<&'a str>,
    /// The keys that a volume mounts, unless it mounts all.
    items: &'a [KeyToPath],
}

impl<'a> Reference<'a> {
    pub fn new(kind: &'static str, name: &'a str, optional: Option<bool>) -> Reference<'a> {
        Reference { kind, name, is_optional: optional == Some(true), key: None, items: &[] }
    }

    pub fn of_variable(variable: &'a EnvVar) -> Option<Reference<'a>> {
        let source = variable.value_from.as_ref()?;
        if let Some(map) = &source.config_map_key_ref {
            return Some(Reference {
                key: Some(&map.key),
                ..Reference::new(CONFIG_MAP, &map.name, map.optional)
            });
        }
        let secret = source.secret_key_ref.as_ref()?;
        Some(Reference { key: Some(&secret.key), ..Reference::new(SECRET, &secret.name, secret.optional) })
    }

    pub fn of_source(source: &'a EnvFromSource) -> Option<Reference<'a>> {
        if let Some(map) = &source.config_map_ref {
            return Some(Reference::new(CONFIG_MAP, &map.name, map.optional));
        }
        let secret = source.secret_ref.as_ref()?;
        Some(Reference::new(SECRET, &secret.name, secret.optional))
    }

    /// The objects that the variables of a container come from.
    pub fn of_environment(container: &'a Container) -> impl Iterator<Item = Reference<'a>> {
        let of_single = container.env.iter().flatten().filter_map(Reference::of_variable);
        of_single.chain(container.env_from.iter().flatten().filter_map(Reference::of_source))
    }

    /// The object behind a volume that is not projected.
    pub fn of_plain_volume(volume: &'a Volume) -> Option<Reference<'a>> {
        if let Some(map) = &volume.config_map {
            return Some(Reference::new(CONFIG_MAP, &map.name, map.optional).with_items(&map.items));
        }
        if let Some(secret) = &volume.secret {
            let name = secret.secret_name.as_deref()?;
            return Some(Reference::new(SECRET, name, secret.optional).with_items(&secret.items));
        }
        Some(Reference::new(CLAIM, &volume.persistent_volume_claim.as_ref()?.claim_name, None))
    }

    /// A projected volume can have several.
    pub fn of_volume(volume: &'a Volume) -> Vec<Reference<'a>> {
        let mut references = Vec::from_iter(Reference::of_plain_volume(volume));
        for projection in volume.projected.iter().flat_map(|projected| projected.sources.or_empty()) {
            if let Some(map) = &projection.config_map {
                references.push(Reference::new(CONFIG_MAP, &map.name, map.optional).with_items(&map.items));
            }
            if let Some(secret) = &projection.secret {
                references
                    .push(Reference::new(SECRET, &secret.name, secret.optional).with_items(&secret.items));
            }
        }
        references
    }

    /// They are optional, because the kubelet tries to pull an image without a Secret that is missing.
    pub fn of_pull_secrets(spec: &'a PodSpec) -> impl Iterator<Item = Reference<'a>> {
        spec.image_pull_secrets
            .iter()
            .flatten()
            .map(|secret| Reference::new(SECRET, &secret.name, Some(true)))
    }

    /// The objects that a pod takes its variables, its volumes and its images from.
    pub fn of_pod(spec: &'a PodSpec) -> impl Iterator<Item = Reference<'a>> {
        let of_variables =
            containers_in(spec).flat_map(|(container, _)| Reference::of_environment(container));
        let of_volumes = spec.volumes.iter().flatten().flat_map(Reference::of_volume);
        of_variables.chain(of_volumes).chain(Reference::of_pull_secrets(spec))
    }

    /// Returns the keys that the object must have.
    pub fn keys(self) -> impl Iterator<Item = &'a str> {
        self.items.iter().map(|item| item.key.as_str()).chain(self.key)
    }

    fn with_items(self, items: &'a Option<Vec<KeyToPath>>) -> Reference<'a> {
        Reference { items: items.or_empty(), ..self }
    }
}

impl fmt::Display for Reference<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}/{}", self.kind.to_lowercase(), self.name)
    }
}
