//! Watches the kinds that quotas limit. A watch starts when the first quota needs it. Counterpart: `QuotaMonitor`.

use std::collections::BTreeMap;

use futures::StreamExt;
use futures::stream::FuturesUnordered;
use labkit_api::quota::GroupResource;
use labkit_api::{Object, Resource, Scope};
use labkit_client::{Change, Informer, Store};
use parking_lot::Mutex;
use tokio::sync::mpsc::{self, UnboundedReceiver, UnboundedSender};
use tokio::time::Instant;

use super::DISCOVERY_PERIOD;
use crate::context::Context;
use crate::discovery::discover;
use crate::worker::{ReconcileError, for_each_change};

/// Verbs that a kind needs to be limited.
const VERBS: &[&str] = &["create", "list", "watch", "delete"];

/// Group and plural name.
type KindName = (String, String);

/// An informer that has been started for a kind.
type Started = (KindName, Informer<Object>);

pub(super) struct Monitors {
    context: Context,
    informers: Mutex<BTreeMap<KindName, Informer<Object>>>,
    /// The kinds that the API server served at the last discovery.
    served: tokio::sync::Mutex<Option<(Instant, Vec<Resource>)>>,
    started: UnboundedSender<Started>,
    /// Taken by [`Monitors::run`].
    new: Mutex<Option<UnboundedReceiver<Started>>>,
}

impl Monitors {
    pub fn new(context: &Context) -> Monitors {
        let (started, new) = mpsc::unbounded_channel();
        Monitors {
            context: context.clone(),
            informers: Mutex::default(),
            served: tokio::sync::Mutex::default(),
            started,
            new: Mutex::new(Some(new)),
        }
    }

    /// Calls `handle` for each change that can change the usage of a quota. Never returns.
    pub async fn run(&self, handle: impl Fn(GroupResource<'_>, Change<Object>)) {
        let new = self.new.lock().take();
        let mut new = new.expect("run is called once");
        let mut watches = FuturesUnordered::new();
        loop {
            tokio::select! {
                biased;
                Some(((group, plural), informer)) = new.recv() => {
                    let handle = &handle;
                    watches.push(async move {
                        for_each_change(informer.subscribe(), |change| {
                            if changes_usage(&change) {
                                handle((&group, &plural), change);
                            }
                        })
                        .await;
                    });
                }
                Some(()) = watches.next(), if !watches.is_empty() => {}
            }
        }
    }

    /// Returns the objects of a kind, or `None` if the kind is not served.
    pub async fn objects(&self, kind: GroupResource<'_>) -> Result<Option<Store<Object>>, ReconcileError> {
        let name = (kind.0.to_owned(), kind.1.to_owned());
        let known = self.informers.lock().get(&name).cloned();
        let informer = match known {
            Some(informer) => informer,
            None => {
                let Some(resource) = self.resource(kind).await? else { return Ok(None) };
                let informer = self.context.informers.dynamic(&resource);
                let mut informers = self.informers.lock();
                if informers.insert(name.clone(), informer.clone()).is_none() {
                    let _ = self.started.send((name, informer.clone()));
                }
                informer
            }
        };
        informer.synced().await;
        Ok(Some(informer.store()))
    }

    async fn resource(&self, kind: GroupResource<'_>) -> Result<Option<Resource>, ReconcileError> {
        let find = |served: &[Resource]| {
            let is_kind = |resource: &&Resource| (&*resource.gvk.group, &*resource.plural) == kind;
            served.iter().find(is_kind).cloned()
        };
        let mut served = self.served.lock().await;
        if let Some((since, kinds)) = &*served {
            let found = find(kinds);
            if found.is_some() || since.elapsed() < DISCOVERY_PERIOD / 2 {
                return Ok(found);
            }
        }
        let kinds = discover(&self.context.client).await?.kinds.into_iter();
        let countable = kinds.filter(|kind| kind.resource.scope == Scope::Namespaced && kind.supports(VERBS));
        let kinds: Vec<Resource> = countable.map(|kind| kind.resource).collect();
        let found = find(&kinds);
        *served = Some((Instant::now(), kinds));
        Ok(found)
    }
}

/// Whether the change can change the usage of a quota. Most updates, such as those of a pod's conditions, cannot.
fn changes_usage(change: &Change<Object>) -> bool {
    let (Some(old), Some(new)) = (&change.old, &change.new) else { return true };
    old.rest.get("spec") != new.rest.get("spec")
        || old.metadata.deletion_timestamp != new.metadata.deletion_timestamp
        || ["phase", "allocatedResources"]
            .iter()
            .any(|field| old.at(&["status", field]) != new.at(&["status", field]))
}
