//! One run at a time on a cluster. A ConfigMap is both the lock and the record of what the run may remove. It exists from
//! before the run's first write until the cluster is clean again, so the next run can clean up after one that was killed.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use http::StatusCode;
use jiff::Timestamp;
use k8s_openapi::api::core::v1::ConfigMap;
use parking_lot::Mutex;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use tokio::time::Instant;

use crate::api::{ApiServer, JSON_PATCH};
use crate::error::ClusterError;
use crate::kinds::{folder_of, key_in};
use crate::outage::Outage;
use crate::rules::{DEFAULT, STUDENT};

/// The namespace of labkit's own records, and their collection.
pub(crate) const NAMESPACE: &str = "labkit-system";
pub(crate) const RECORDS: &str = "/api/v1/namespaces/labkit-system/configmaps";

const NAME: &str = "run";
const HOLDER: &str = "holder";
const RECORD: &str = "record";
const RENEWALS: &str = "renewals";

const RENEWAL_INTERVAL: Duration = Duration::from_secs(3);
/// A reservation that has not changed for this long belongs to a run that has died.
const EXPIRY: Duration = Duration::from_secs(15);
const POLL_INTERVAL: Duration = Duration::from_secs(1);

/// What was there before a run, and what it has created. The aliases are the names that release 0.3.0 has stored.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub(crate) struct Record {
    /// The keys of the objects in `default`, and of those without a namespace.
    pub before: BTreeSet<String>,
    /// The objects that the run has created, and their descendants. The contents of its namespaces can be missing.
    pub uids: BTreeSet<String>,
    /// The keys of the objects whose creation has been requested, until the answer shows the UID.
    #[serde(alias = "created")]
    pub requested: BTreeSet<String>,
    /// Whether a new object counts as the run's if one of its pods has the permission to create it. This is the last resort
    /// for grading on a server that cannot name the creator.
    #[serde(alias = "ownsDefault")]
    pub trusts_permissions: bool,
    /// The labels of `default` that the run changes, with their earlier values.
    pub labels_of_default: BTreeMap<String, Option<String>>,
    /// For a run that has died, the server's time of its last sign of life.
    #[serde(skip)]
    pub died_at: Option<Timestamp>,
    /// Whether the stored record of such a run could not be read. Nothing is then known to be the run's.
    #[serde(skip)]
    pub is_lost: bool,
}

/// The lock on a cluster, with a copy of its record.
pub(crate) struct Reservation {
    api: ApiServer,
    holder: String,
    record: Mutex<Record>,
    /// The text that was stored last. Its lock keeps an older text from arriving after a newer one.
    stored: tokio::sync::Mutex<String>,
}

/// The result of an attempt to reserve a cluster.
pub(crate) enum Attempt {
    /// Its record is empty, or that of a run that has died.
    Reserved(Arc<Reservation>),
    InUse {
        holder: String,
    },
}

impl Reservation {
    /// Takes a cluster that is free, or whose run has died. `holder` must be unique.
    pub async fn attempt(api: &ApiServer, holder: &str) -> Result<Attempt, ClusterError> {
        let reserved = |record| {
            let reservation = Reservation {
                api: api.clone(),
                holder: holder.to_owned(),
                record: Mutex::new(record),
                stored: tokio::sync::Mutex::default(),
            };
            Ok(Attempt::Reserved(Arc::new(reservation)))
        };
        let data = json!({HOLDER: holder, RECORD: "{}", RENEWALS: "0"});
        let new = json!({"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": NAME}, "data": data});
        loop {
            match api.create(RECORDS, &new).await {
                Ok(_) => return reserved(Record::default()),
                Err(error) if !error.has_code(StatusCode::CONFLICT) => return Err(error),
                Err(_) => {}
            }
            let Some(first) = api.find::<ConfigMap>(&path()).await? else { continue };
            if !stays_unchanged(api, &first).await? {
                return Ok(Attempt::InUse { holder: field(&first, HOLDER).to_owned() });
            }
            let takeover = json!([
                {"op": "test", "path": "/metadata/resourceVersion", "value": first.metadata.resource_version},
                {"op": "add", "path": format!("/data/{HOLDER}"), "value": holder},
            ]);
            match api.patch(&path(), JSON_PATCH, &takeover).await {
                Ok(_) => return reserved(record_of_dead_run(&first)),
                // Another run has been quicker.
                Err(error) if is_failed_precondition(&error) => {}
                Err(error) => return Err(error),
            }
        }
    }

    pub fn read<T>(&self, read: impl FnOnce(&Record) -> T) -> T {
        read(&self.record.lock())
    }

    /// Changes the record, and stores it in the cluster if it differs.
    pub async fn update(&self, change: impl FnOnce(&mut Record)) -> Result<(), ClusterError> {
        change(&mut self.record.lock());
        let mut stored = self.stored.lock().await;
        let text = self.read(|record| json!(record).to_string());
        if text != *stored {
            // A write that fails may still have arrived.
            stored.clear();
            self.set(RECORD, text.clone()).await?;
            *stored = text;
        }
        Ok(())
    }

    /// Keeps the reservation alive. This also notices an API server or an etcd that has stopped answering.
    pub async fn renew(self: Arc<Self>, outage: Outage) {
        for count in 1..u64::MAX {
            tokio::time::sleep(RENEWAL_INTERVAL).await;
            if let Err(error) = self.set(RENEWALS, count.to_string()).await {
                outage.report(error);
            }
        }
    }

    /// Fails if another run has taken the cluster, whose objects this one must then leave alone.
    pub async fn confirm(&self) -> Result<(), ClusterError> {
        self.set(HOLDER, self.holder.clone()).await
    }

    pub async fn release(&self) -> Result<(), ClusterError> {
        self.confirm().await?;
        self.api.delete(&path(), &json!({})).await
    }

    /// Sets a field of the ConfigMap, provided that this run still holds it.
    async fn set(&self, name: &str, value: String) -> Result<(), ClusterError> {
        let patch = json!([
            {"op": "test", "path": format!("/data/{HOLDER}"), "value": self.holder},
            {"op": "add", "path": format!("/data/{name}"), "value": Value::from(value)},
        ]);
        match self.api.patch(&path(), JSON_PATCH, &patch).await {
            Err(error) if is_failed_precondition(&error) => {
                let current = self.api.find::<ConfigMap>(&path()).await?;
                let holder = current.as_ref().map_or("labkit", |current| field(current, HOLDER));
                Err(ClusterError::InUse { holder: holder.to_owned() })
            }
            patched => patched.map(drop),
        }
    }
}

/// Watches a reservation until it expires. Returns false as soon as it is renewed or deleted.
async fn stays_unchanged(api: &ApiServer, first: &ConfigMap) -> Result<bool, ClusterError> {
    let deadline = Instant::now() + EXPIRY;
    while Instant::now() < deadline {
        tokio::time::sleep(POLL_INTERVAL).await;
        let current = api.find::<ConfigMap>(&path()).await?;
        if current.is_none_or(|current| current.metadata.resource_version != first.metadata.resource_version)
        {
            return Ok(false);
        }
    }
    Ok(true)
}

fn record_of_dead_run(stored: &ConfigMap) -> Record {
    let writes = stored.metadata.managed_fields.iter().flatten();
    let died_at = writes.filter_map(|entry| entry.time.as_ref()).map(|time| time.0).max();
    let Ok(mut record) = serde_json::from_str::<Record>(field(stored, RECORD)) else {
        return Record { died_at, is_lost: true, ..Record::default() };
    };
    // Release 0.3.0 has not recorded the binding that opens `default` to the student.
    if record.trusts_permissions {
        let bindings = folder_of("rbac.authorization.k8s.io", "rolebindings");
        record.requested.insert(key_in(&bindings, Some(DEFAULT), STUDENT));
    }
    Record { died_at, ..record }
}

/// Whether the `test` of a patch has failed, or its object is gone.
fn is_failed_precondition(error: &ClusterError) -> bool {
    error.has_code(StatusCode::UNPROCESSABLE_ENTITY) || error.has_code(StatusCode::NOT_FOUND)
}

fn field<'a>(stored: &'a ConfigMap, name: &str) -> &'a str {
    stored.data.as_ref().and_then(|data| data.get(name)).map_or("", String::as_str)
}

fn path() -> String {
    format!("{RECORDS}/{NAME}")
}
