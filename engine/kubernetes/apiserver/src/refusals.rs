//! The latest requests that the servers of a cluster have refused, with typed reasons, for `labkit why`. Upstream keeps
//! only the messages, in events and conditions.

use std::collections::BTreeMap;
use std::sync::{Arc, Weak};
use std::time::Duration;

use labkit_api::{ObjectKey, Status};
use labkit_sim::ComponentState;
use parking_lot::Mutex;

use crate::admission::refusal::Refusal;
use crate::auth::authn::service_account::POD_NAME;
use crate::auth::authorizer::Authorizer;
use crate::auth::authz::Attributes;
use crate::endpoints::shared::Shared;

/// When a map has this many entries, its older half is forgotten.
const ENTRIES_MAX: usize = 2000;

/// The refusals of all servers of a cluster. Clones share them.
#[derive(Debug, Clone, Default)]
pub struct Refusals(Arc<Mutex<State>>);

#[derive(Debug, Default)]
struct State {
    /// By the uid of the object's controller.
    creations: BTreeMap<String, Timed<RefusedCreation>>,
    /// The name of the disruption budget, by pod.
    evictions: BTreeMap<ObjectKey, Timed<String>>,
    /// By the user's name, and the pod that the user's token is bound to.
    denials: BTreeMap<(String, Option<String>), Timed<Attributes>>,
    servers: Vec<Weak<Shared>>,
}

/// A refusal with its time since the start of the simulation.
#[derive(Debug, Clone)]
pub struct Timed<T> {
    pub at: Duration,
    pub value: T,
}

/// An object that its controller could not create.
#[derive(Debug, Clone)]
pub struct RefusedCreation {
    pub status: Status,
    /// Missing if no admission plugin has refused, as for an object that is invalid.
    pub refusal: Option<Refusal>,
}

impl Refusals {
    /// Returns why the last object of this owner was not created.
    pub fn creation_for(&self, owner_uid: &str) -> Option<RefusedCreation> {
        self.0.lock().creations.get(owner_uid).map(|refused| refused.value.clone())
    }

    /// Returns the budget that has refused the last eviction of a pod.
    pub fn eviction_of(&self, pod: &ObjectKey) -> Option<Timed<String>> {
        self.0.lock().evictions.get(pod).cloned()
    }

    /// Returns the last request of a user that was forbidden. With `pod`, only the tokens of that pod count.
    pub fn denial_of(&self, user: &str, pod: Option<&str>) -> Option<Timed<Attributes>> {
        let state = self.0.lock();
        let of_user = state.denials.iter().filter(|((name, _), _)| name == user);
        let of_pod = of_user.filter(|((_, bound_to), _)| pod.is_none() || bound_to.as_deref() == pod);
        of_pod.map(|(_, denial)| denial).max_by_key(|denial| denial.at).cloned()
    }

    /// Returns the authorizer of a server that runs.
    pub fn authorizer(&self) -> Option<Authorizer> {
        let state = self.0.lock();
        let mut servers = state.servers.iter().filter_map(Weak::upgrade);
        servers.find(|server| server.registry.component.state() == ComponentState::Running).map(Authorizer)
    }

    pub(crate) fn add_server(&self, server: &Arc<Shared>) {
        let servers = &mut self.0.lock().servers;
        servers.retain(|earlier| earlier.strong_count() > 0);
        servers.push(Arc::downgrade(server));
    }

    pub(crate) fn note_creation(&self, owner_uid: String, at: Duration, refused: Option<RefusedCreation>) {
        let creations = &mut self.0.lock().creations;
        match refused {
            Some(value) => insert(creations, owner_uid, Timed { at, value }),
            None => drop(creations.remove(&owner_uid)),
        }
    }

    pub(crate) fn note_eviction(&self, pod: ObjectKey, at: Duration, budget: String) {
        insert(&mut self.0.lock().evictions, pod, Timed { at, value: budget });
    }

    pub(crate) fn note_denial(&self, at: Duration, request: Attributes) {
        let pod = request.user.extra.get(POD_NAME).and_then(|names| names.first()).cloned();
        let key = (request.user.name.clone(), pod);
        insert(&mut self.0.lock().denials, key, Timed { at, value: request });
    }
}

fn insert<K: Ord, V>(entries: &mut BTreeMap<K, Timed<V>>, key: K, entry: Timed<V>) {
    if entries.len() >= ENTRIES_MAX {
        let mut times: Vec<Duration> = entries.values().map(|entry| entry.at).collect();
        let median = *times.select_nth_unstable(ENTRIES_MAX / 2).1;
        entries.retain(|_, entry| entry.at > median);
    }
    entries.insert(key, entry);
}
