//! The ConfigMaps, Secrets and claims that the parts of a pod refer to.

use std::fmt;

use k8s_openapi::api::core::v1::{Container, EnvFromSource, EnvVar, Volume};
use labkit_notation::objects::ObjectRef;

pub(super) const CONFIG_MAP: &str = "ConfigMap";
pub(super) const SECRET: &str = "Secret";
pub(super) const CLAIM: &str = "PersistentVolumeClaim";

/// An object in the pod's namespace.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Reference<'a> {
    pub kind: &'static str,
    pub name: &'a str,
}

impl<'a> Reference<'a> {
    /// Without a name, `object` stands for any object of its kind.
    pub fn is(self, object: &ObjectRef) -> bool {
        self.kind == object.kind && object.name.as_deref().is_none_or(|name| name == self.name)
    }

    pub fn of_variable(variable: &'a EnvVar) -> Option<Reference<'a>> {
        let source = variable.value_from.as_ref()?;
        let config_map = source.config_map_key_ref.as_ref().map(|key| config_map(&key.name));
        config_map.or(source.secret_key_ref.as_ref().map(|key| secret(&key.name)))
    }

    pub fn of_source(source: &'a EnvFromSource) -> Option<Reference<'a>> {
        let config_map = source.config_map_ref.as_ref().map(|source| config_map(&source.name));
        config_map.or(source.secret_ref.as_ref().map(|source| secret(&source.name)))
    }

    /// The objects that the variables of a container come from.
    pub fn of_environment(container: &'a Container) -> impl Iterator<Item = Reference<'a>> {
        let of_single = container.env.iter().flatten().filter_map(Reference::of_variable);
        of_single.chain(container.env_from.iter().flatten().filter_map(Reference::of_source))
    }

    /// A projected volume can have several.
    pub fn of_volume(volume: &'a Volume) -> Vec<Reference<'a>> {
        let mut references = Vec::new();
        references.extend(volume.config_map.as_ref().map(|source| config_map(&source.name)));
        references
            .extend(volume.secret.as_ref().and_then(|source| source.secret_name.as_deref()).map(secret));
        let claim = volume.persistent_volume_claim.as_ref();
        references.extend(claim.map(|source| Reference { kind: CLAIM, name: &source.claim_name }));
        for projection in volume.projected.iter().flat_map(|projected| &projected.sources).flatten() {
            references.extend(projection.config_map.as_ref().map(|source| config_map(&source.name)));
            references.extend(projection.secret.as_ref().map(|source| secret(&source.name)));
        }
        references
    }
}

fn config_map(name: &str) -> Reference<'_> {
    Reference { kind: CONFIG_MAP, name }
}

pub(super) fn secret(name: &str) -> Reference<'_> {
    Reference { kind: SECRET, name }
}

impl fmt::Display for Reference<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}/{}", self.kind.to_lowercase(), self.name)
    }
}
