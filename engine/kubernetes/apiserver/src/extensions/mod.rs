//! The kinds beyond the built-in ones: those of CustomResourceDefinitions, and groups of aggregated API servers.
//! Counterparts: the look-ups of `customresource_handler.go`, `kube-aggregator/pkg/apiserver`.
//!
//! Invariant: a server that serves only built-in kinds reads neither definitions nor APIServices.

pub(crate) mod aggregation;
mod definition_controller;
pub(crate) mod served_kinds;

use std::sync::Arc;
use std::time::Duration;

use labkit_sim::effects;
use parking_lot::Mutex;

use self::aggregation::{AggregatedApi, Aggregation, availability, registration};
use self::served_kinds::{ServedCustomKind, ServedKinds, served_versions};

use labkit_api::resource_path;
use labkit_kinds::groups;
use labkit_kinds::groups::apiextensions::custom_resource_definitions as definitions;
use labkit_kinds::groups::apiregistration::api_services;

use crate::registry::Registry;

/// How long a request waits for the first list of definitions, and for new definitions to be established. After that it is
/// served without them.
const DEFINITIONS_TIMEOUT: Duration = Duration::from_secs(3);

#[derive(Debug)]
pub(crate) struct Extensions {
    pub registry: Arc<Registry>,
    pub aggregation: Aggregation,
    state: Mutex<State>,
}

#[derive(Debug, Default)]
struct State {
    /// Versions of the definitions, APIServices and discovery responses that `served` was built from.
    versions: [(u64, u64); 3],
    served: Option<Arc<ServedKinds>>,
    /// Whether the controller still has to establish a definition.
    is_establishing: bool,
    has_controller: bool,
}

impl Extensions {
    pub fn new(registry: Arc<Registry>) -> Extensions {
        Extensions { registry, aggregation: Aggregation::default(), state: Mutex::default() }
    }

    /// Returns the kinds for a request path. The first request that may concern custom resources starts the cache of
    /// definitions.
    pub async fn served_kinds(self: &Arc<Self>, path: &str) -> Arc<ServedKinds> {
        if is_built_in_path(path) {
            return ServedKinds::built_in();
        }
        Box::pin(self.extended_kinds(path)).await
    }

    async fn extended_kinds(self: &Arc<Self>, path: &str) -> Arc<ServedKinds> {
        let registry = &self.registry;
        let cache = registry.start_cache(&definitions::KIND);
        if self.try_start_controller() {
            registry.component.spawn(effects::unobserved(definition_controller::run(self.clone())));
        }
        let synced = async {
            cache.wait_for_sync().await;
            if !is_below(path, definitions::KIND.group) {
                registry.start_cache(&api_services::KIND).wait_for_sync().await;
                // A client that creates a definition and then an object of its kind does not have to wait in between.
                loop {
                    let changed = cache.changed();
                    self.refresh();
                    if !self.state.lock().is_establishing {
                        break;
                    }
                    changed.await;
                }
            }
        };
        if !is_below(path, definitions::KIND.group) && self.aggregation.try_start_controller() {
            registry.component.spawn(effects::unobserved(availability::run(self.clone())));
        }
        // If etcd does not answer, the request is served without them.
        let _ = tokio::time::timeout(DEFINITIONS_TIMEOUT, synced).await;
        if is_below(path, api_services::KIND.group) {
            // If this fails, the next request tries again.
            let _ = registration::register(self).await;
        }
        self.refresh()
    }

    /// Returns true for the first caller, which must then run the controller of definitions.
    fn try_start_controller(&self) -> bool {
        !std::mem::replace(&mut self.state.lock().has_controller, true)
    }

    /// Returns the current kinds, rebuilt if definitions or APIServices changed. Ends the watches of kinds that changed
    /// or were removed.
    pub fn refresh(&self) -> Arc<ServedKinds> {
        let registry = &self.registry;
        let (cache, api_services) = (registry.cache(&definitions::KIND), registry.cache(&api_services::KIND));
        let versions = [cache.generation(), api_services.generation(), (self.aggregation.generation(), 0)];
        let mut state = self.state.lock();
        if let Some(served) = state.served.as_ref().filter(|_| state.versions == versions) {
            return served.clone();
        }
        let (entries, ..) = cache.snapshot("");
        state.is_establishing =
            entries.iter().any(|entry| definition_controller::will_establish(&entry.object()));
        let custom_kinds: Vec<ServedCustomKind> =
            entries.iter().flat_map(|entry| served_versions(&entry.object())).collect();
        let (api_services, ..) = api_services.snapshot("");
        let apis: Vec<AggregatedApi> = api_services
            .iter()
            .filter_map(|entry| self.aggregation.aggregated_api(&entry.object()))
            .collect();
        let is_plain = custom_kinds.is_empty() && apis.is_empty();
        let next =
            if is_plain { ServedKinds::built_in() } else { Arc::new(ServedKinds::new(custom_kinds, apis)) };
        if let Some(last) = &state.served {
            let present: Vec<_> = next.prefixes().collect();
            for (prefix, _) in last.prefixes().filter(|own| !present.contains(own)) {
                registry.drop_cache(prefix);
            }
        }
        (state.versions, state.served) = (versions, Some(next.clone()));
        next
    }
}

fn is_below(path: &str, group: &str) -> bool {
    path.strip_prefix("/apis/").and_then(|rest| rest.strip_prefix(group)).is_some()
}

/// Whether a path concerns built-in kinds only, apart from definitions and APIServices.
fn is_built_in_path(path: &str) -> bool {
    let mut segments = resource_path::segments(path);
    match (segments.next(), segments.next(), segments.next()) {
        (Some("apis"), Some(group), Some(version)) => {
            groups::is_served(group, version)
                && group != definitions::KIND.group
                && group != api_services::KIND.group
        }
        (Some("apis"), ..) | (Some("openapi"), ..) | (None, ..) => false,
        _ => true,
    }
}

#[cfg(test)]
mod tests {
    use super::is_built_in_path;

    #[test]
    fn only_paths_of_other_kinds_start_the_definition_cache() {
        for path in ["/api/v1/pods", "/api", "/apis/apps/v1/deployments", "/healthz", "/version"] {
            assert!(is_built_in_path(path), "{path}");
        }
        let others = [
            "/apis",
            "/apis/apps",
            "/apis/example.com/v1/gadgets",
            "/openapi/v3",
            "/apis/apiextensions.k8s.io/v1/customresourcedefinitions",
        ];
        for path in others {
            assert!(!is_built_in_path(path), "{path}");
        }
    }
}
