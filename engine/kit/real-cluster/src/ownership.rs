//! Which objects belong to a run: those that its requests have created, and their descendants. The run's record has their
//! UIDs, so an object that somebody else creates under the same name is not among them.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use jiff::SignedDuration;
use labkit_api::json::Json;
use parking_lot::Mutex;
use serde_json::Value;

use crate::api::{ApiServer, parse};
use crate::creators::Account;
use crate::error::ClusterError;
use crate::kinds::{folder_of, key_in};
use crate::mirror::{Mirror, Mirrored};
use crate::outage::Outage;
use crate::reservation::{Record, Reservation};
use crate::rules::{DEFAULT, Inventory, is_open_cluster_kind};
use crate::target::Target;

const STORE_INTERVAL: Duration = Duration::from_millis(500);

/// How long after the last sign of life of a dead run its requests may still have arrived.
const AFTERMATH: SignedDuration = SignedDuration::from_secs(10);

pub(crate) struct Ownership {
    pub api: ApiServer,
    pub mirror: Arc<Mirror>,
    pub reservation: Arc<Reservation>,
    /// The service accounts that the run's pods have had, if the record [trusts permissions](Record::trusts_permissions).
    accounts: Mutex<BTreeSet<Account>>,
    /// The UIDs of the new objects that none of these accounts could create.
    cleared: Mutex<BTreeSet<String>>,
    /// The UIDs of the run's namespaces that have objects of the cluster's owner, and so stay.
    spared: Mutex<BTreeSet<String>>,
}

impl Ownership {
    pub fn new(api: ApiServer, mirror: Arc<Mirror>, reservation: Arc<Reservation>) -> Ownership {
        Ownership {
            api,
            mirror,
            reservation,
            accounts: Mutex::default(),
            cleared: Mutex::default(),
            spared: Mutex::default(),
        }
    }

    /// Returns the objects of the run.
    pub fn objects(&self) -> Vec<Arc<Mirrored>> {
        self.new_objects().0
    }

    /// Returns the objects that others have created during the run, in `default` or without a namespace.
    pub fn objects_of_others(&self) -> Vec<Arc<Mirrored>> {
        self.new_objects().1
    }

    pub fn inventory(&self) -> Inventory {
        let keys = |objects: Vec<Arc<Mirrored>>| objects.iter().map(|object| object.key.clone()).collect();
        let (of_run, of_others) = self.new_objects();
        let before = self.reservation.read(|record| record.before.clone());
        Inventory { before, of_run: keys(of_run), of_others: keys(of_others) }
    }

    fn new_objects(&self) -> (Vec<Arc<Mirrored>>, Vec<Arc<Mirrored>>) {
        self.reservation.read(|record| {
            let (mut of_run, mut of_others) =
                self.mirror.partition_by_descent(&(&record.uids - &self.spared.lock()));
            of_run.retain(|object| !record.before.contains(&object.key));
            of_others.retain(|object| is_within_reach(object) && !record.before.contains(&object.key));
            (of_run, of_others)
        })
    }

    /// Creates one of labkit's own objects for the time of the run.
    pub async fn create(&self, collection: &str, object: &Value) -> Result<(), ClusterError> {
        let target = Target::parse(collection).expect("labkit's own paths are valid");
        let key = format!("{}{}", target.key(), object["metadata"]["name"].text());
        self.begin_request(&key).await?;
        match self.api.create(collection, object).await {
            Ok(body) => self.end_request(&key, parse::<Value>(&body)?["metadata"]["uid"].as_str()).await,
            Err(error) => {
                if matches!(&error, ClusterError::Refused(status) if status.code < 500) {
                    self.end_request(&key, None).await?;
                }
                Err(error)
            }
        }
    }

    /// Records that a request may create the object with a key. With `generateName`, the key ends in `*`.
    pub async fn begin_request(&self, key: &str) -> Result<(), ClusterError> {
        self.reservation.update(|record| record.requested.extend([key.to_owned()])).await
    }

    /// Records the UID of the object that a request has created, or that it has created none.
    pub async fn end_request(&self, key: &str, uid: Option<&str>) -> Result<(), ClusterError> {
        let stored = self.reservation.update(|record| {
            record.requested.remove(key);
            record.uids.extend(uid.map(str::to_owned));
        });
        stored.await
    }

    /// Ends the requests that never got an answer. Each has created the object that has its key now, unless that is too young.
    pub async fn end_open_requests(&self) -> Result<(), ClusterError> {
        if self.reservation.read(|record| record.requested.is_empty()) {
            return Ok(());
        }
        self.mirror.refresh().await?;
        let objects = self.mirror.with_prefix("");
        let stored = self.reservation.update(|record| {
            let requested = std::mem::take(&mut record.requested);
            for object in objects {
                let was_requested = requested.contains(&object.key)
                    || generated_key(&object).is_some_and(|key| requested.contains(&key));
                if was_requested && !is_after_death(&object, record) {
                    record.uids.insert(object.uid().to_owned());
                }
            }
        });
        stored.await
    }

    /// Adds the descendants to the record. Once an owner has been deleted, a later run could not find them.
    pub async fn store(&self) -> Result<(), ClusterError> {
        let mut uids = self.possible_creations_of_pods().await?;
        let objects = self.objects();
        let namespaces: BTreeSet<&str> = objects
            .iter()
            .filter(|object| object.kind.is("", "namespaces"))
            .map(|object| object.name())
            .collect();
        // Skip what a later run finds through its namespace or its subject, to keep the record small.
        for object in &objects {
            let is_contained = object.namespace().is_some_and(|namespace| namespaces.contains(namespace));
            if !is_contained && !object.kind.is("", "events") {
                uids.push(object.uid().to_owned());
            }
        }
        self.reservation.update(|record| record.uids.extend(uids)).await
    }

    /// Keeps the record up to date. It never returns.
    pub async fn keep_stored(self: Arc<Self>, outage: Outage) {
        loop {
            tokio::time::sleep(STORE_INTERVAL).await;
            if let Err(error) = self.store().await {
                outage.report(error);
            }
        }
    }

    /// Returns the UIDs of the new objects without an owner that a pod of the run has the permission to create.
    async fn possible_creations_of_pods(&self) -> Result<Vec<String>, ClusterError> {
        if !self.reservation.read(|record| record.trusts_permissions) {
            return Ok(Vec::new());
        }
        let (of_run, mut candidates) = self.new_objects();
        self.accounts.lock().extend(of_run.iter().filter_map(|object| Account::of_pod(object)));
        let accounts = self.accounts.lock().clone();
        candidates.retain(|object| {
            let kind = &object.kind;
            (kind.is_namespaced || is_open_cluster_kind(&kind.gvk.group, &kind.plural))
                && object.metadata.owner_references.is_none()
                && !self.cleared.lock().contains(object.uid())
                && !self.reservation.read(|record| is_after_death(object, record))
        });
        let mut uids = Vec::new();
        for object in candidates {
            if self.may_any_create(&accounts, &object).await? {
                uids.push(object.uid().to_owned());
            } else {
                self.cleared.lock().insert(object.uid().to_owned());
            }
        }
        Ok(uids)
    }

    async fn may_any_create(
        &self,
        accounts: &BTreeSet<Account>,
        object: &Mirrored,
    ) -> Result<bool, ClusterError> {
        for account in accounts {
            if account.may_create(&self.api, object).await? {
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// Keeps the namespace of an object, unless the run has created that object.
    pub fn spare_namespace_of(&self, object: &Mirrored) {
        if self.reservation.read(|record| record.uids.contains(object.uid())) {
            return;
        }
        if let Some(namespace) = object.namespace().and_then(|name| self.namespace(name)) {
            self.spared.lock().insert(namespace.uid().to_owned());
        }
    }

    fn namespace(&self, name: &str) -> Option<Arc<Mirrored>> {
        self.mirror.get(&key_in(&folder_of("", "namespaces"), None, name))
    }

    /// Whether a namespace is the run's, so that its objects need no entries in the record.
    pub fn has_namespace(&self, name: &str) -> bool {
        self.namespace(name)
            .is_some_and(|namespace| self.reservation.read(|record| record.uids.contains(namespace.uid())))
    }
}

/// Whether an object is in `default` or has no namespace. Steps could change such an object, unless the guard refused them.
pub(crate) fn is_within_reach(object: &Mirrored) -> bool {
    object.namespace().is_none_or(|name| name == DEFAULT)
}

fn generated_key(object: &Mirrored) -> Option<String> {
    let prefix = object.metadata.generate_name.as_ref()?;
    Some(key_in(&object.kind.folder, object.namespace(), &format!("{prefix}*")))
}

fn is_after_death(object: &Mirrored, record: &Record) -> bool {
    record.died_at.zip(object.created_at()).is_some_and(|(died, created)| created > died + AFTERMATH)
}
