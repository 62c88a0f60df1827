//! Aggregation: API groups that other servers serve. Counterpart: `k8s.io/kube-aggregator`.
//!
//! - `registration`: creates APIServices for the groups of this server.
//! - `endpoint`: resolves an APIService to a port of a pod.
//! - `availability`: checks the other servers and reads their resources.
//! - `proxy`: forwards requests. `connection`: checks the other server's certificate, and names the user.
//!
//! Invariants: requests for groups of this server are never forwarded. A server that serves only built-in kinds does
//! not read APIServices; they are created at the first request for them.

pub(crate) mod availability;
pub(crate) mod connection;
pub(crate) mod endpoint;
pub(crate) mod proxy;
pub(crate) mod registration;

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, LazyLock};

use bytes::Bytes;
use labkit_api::Object;
use labkit_kinds::groups::apiregistration::api_services;
use labkit_kinds::{conditions, groups};
use parking_lot::Mutex;
use serde_json::Value;
use tokio::sync::OnceCell;

use self::connection::Trust;

/// A group and version that an aggregated API server serves.
#[derive(Debug, Clone)]
pub(crate) struct AggregatedApi {
    pub group: &'static str,
    pub version: &'static str,
    pub service: ServiceReference,
    pub trust: Trust,
    pub is_available: bool,
    /// `APIResourceList` from the server's last discovery response.
    pub resources: Option<Arc<Value>>,
    /// The server's OpenAPI v3 document, if it has one.
    pub open_api: Option<Bytes>,
    priority: (i64, i64),
}

/// A port of a service.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct ServiceReference {
    pub namespace: String,
    pub name: String,
    pub port: i64,
}

/// State of aggregation on one server.
#[derive(Debug, Default)]
pub(crate) struct Aggregation {
    /// Set after the APIServices of this server's own groups were created.
    pub registered: OnceCell<()>,
    state: Mutex<State>,
}

#[derive(Debug, Default)]
struct State {
    /// Discovery responses by the name of the APIService.
    resources: BTreeMap<String, Arc<Value>>,
    /// OpenAPI v3 documents by the name of the APIService.
    open_api: BTreeMap<String, Bytes>,
    /// Incremented with every change of `resources`.
    generation: u64,
    is_controlled: bool,
}

impl Aggregation {
    /// Returns true for the first caller, which must then run the controller.
    pub fn try_start_controller(&self) -> bool {
        !std::mem::replace(&mut self.state.lock().is_controlled, true)
    }

    pub fn generation(&self) -> u64 {
        self.state.lock().generation
    }

    fn has_resources(&self, name: &str, resources: &Value) -> bool {
        self.state.lock().resources.get(name).is_some_and(|known| **known == *resources)
    }

    fn store_resources(&self, name: &str, resources: Value, open_api: Option<Bytes>) {
        let mut state = self.state.lock();
        state.resources.insert(name.to_owned(), Arc::new(resources));
        state.open_api.remove(name);
        state.open_api.extend(open_api.map(|document| (name.to_owned(), document)));
        state.generation += 1;
    }

    /// Converts an APIService. Returns `None` if it has no `service`, or if this server serves the group itself.
    pub fn aggregated_api(&self, api_service: &Object) -> Option<AggregatedApi> {
        let text = |name: &str| api_service.str_at(&["spec", name]).unwrap_or_default();
        let (group, version) = (text("group"), text("version"));
        let service = ServiceReference::of(api_service)?;
        if group.is_empty() || groups::is_served(group, version) {
            return None;
        }
        let priority = |name: &str| api_service.i64_at(&["spec", name]).unwrap_or_default();
        let state = self.state.lock();
        Some(AggregatedApi {
            group: intern(group),
            version: intern(version),
            service,
            trust: Trust::of(api_service),
            is_available: conditions::is_true(api_service, api_services::AVAILABLE),
            resources: state.resources.get(&api_service.metadata.name).cloned(),
            open_api: state.open_api.get(&api_service.metadata.name).cloned(),
            priority: (priority("groupPriorityMinimum"), priority("versionPriority")),
        })
    }
}

impl AggregatedApi {
    /// Sort key for groups and versions in discovery.
    pub fn sort_key(&self) -> (Reverse<i64>, &'static str, Reverse<i64>, &'static str) {
        (Reverse(self.priority.0), self.group, Reverse(self.priority.1), self.version)
    }
}

impl ServiceReference {
    pub fn of(api_service: &Object) -> Option<ServiceReference> {
        let service = api_service.at(&["spec", "service"])?;
        let text = |name: &str| service[name].as_str().unwrap_or_default().to_owned();
        let port = service["port"].as_i64().unwrap_or(443);
        Some(ServiceReference { namespace: text("namespace"), name: text("name"), port })
    }
}

/// Interns the name of a group or version. It is never freed.
fn intern(name: &str) -> &'static str {
    static NAMES: LazyLock<Mutex<BTreeSet<&'static str>>> = LazyLock::new(Mutex::default);
    let mut names = NAMES.lock();
    if let Some(known) = names.get(name) {
        return known;
    }
    let made: &'static str = name.to_owned().leak();
    names.insert(made);
    made
}
