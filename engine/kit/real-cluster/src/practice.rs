//! A student's own cluster, for the time of a live lab. Unlike grading, such a lab outlasts failures of the cluster.

use std::collections::BTreeSet;
use std::path::PathBuf;
use std::sync::Arc;

use kube::config::Kubeconfig;
use labkit_cluster::etcd::KeyWrite;
use labkit_run::cluster::{Author, LabCluster};
use labkit_sim::World;
use parking_lot::Mutex;

use crate::api::ApiServer;
use crate::cluster::{Notice, Purpose, RealCluster};
use crate::error::ClusterError;
use crate::guard::Guard;
use crate::kinds::{folder_of, key_in};
use crate::mirror::Mirrored;
use crate::rules::DEFAULT;

pub struct PracticeCluster {
    cluster: Arc<RealCluster>,
    kubeconfig: Kubeconfig,
    failures: Mutex<Failures>,
    /// The keys of the objects that persons have created since the start.
    created: Arc<Mutex<BTreeSet<String>>>,
}

#[derive(Default)]
struct Failures {
    count: u64,
    last: Option<ClusterError>,
    /// The count at the last time that all objects were read again.
    caught_up: u64,
}

impl PracticeCluster {
    /// Reserves the claimed cluster of a context in these kubeconfig files, after cleaning up for a run that has died.
    pub async fn open(
        world: &World,
        files: &[PathBuf],
        context: &str,
        notify: &(dyn Fn(Notice) + Sync),
    ) -> Result<PracticeCluster, ClusterError> {
        let kubeconfig = only_context(read_all(files)?, context)?;
        let api = ApiServer::of_kubeconfig(kubeconfig.clone(), context).await?;
        let cluster = RealCluster::open_at(api, world, context, Purpose::Practice, notify).await?;
        let created = Arc::new(Mutex::new(BTreeSet::new()));
        let keys = created.clone();
        let note_creation = move |write: &KeyWrite, author: &dyn Fn() -> Author| {
            if let (None, Some(object)) = (&write.before, &write.after)
                && author().is_person
            {
                keys.lock().insert(String::from_utf8_lossy(&object.key).into_owned());
            }
        };
        cluster.observe_writes("practice", Box::new(note_creation));
        Ok(PracticeCluster { cluster, kubeconfig, failures: Mutex::default(), created })
    }

    pub fn cluster(&self) -> &Arc<RealCluster> {
        &self.cluster
    }

    /// Returns a kubeconfig for the student's clients. It has only this context, and includes its credentials.
    pub fn kubeconfig(&self) -> String {
        serde_json::to_string_pretty(&self.kubeconfig).expect("a kubeconfig is plain data")
    }

    /// Fails unless the cluster answers, and is still reserved for this lab. After a failure, this reads all objects again.
    /// Returns the number of failures so far.
    pub async fn confirm(&self) -> Result<u64, ClusterError> {
        let count = self.count_failures();
        self.cluster.guard.reservation.confirm().await?;
        if self.failures.lock().caught_up < count {
            self.cluster.guard.mirror.refresh().await?;
            self.failures.lock().caught_up = count;
        }
        Ok(count)
    }

    /// Returns the last failure, if there have been more than `count`.
    pub fn failure_after(&self, count: u64) -> Option<ClusterError> {
        if self.count_failures() > count { self.failures.lock().last.clone() } else { None }
    }

    /// A failure can be taken only once, but it concerns every evaluation that is under way.
    fn count_failures(&self) -> u64 {
        let mut failures = self.failures.lock();
        if let Some(error) = self.cluster.take_failure() {
            failures.count += 1;
            failures.last = Some(error);
        }
        failures.count
    }

    /// Removes what the lab has made, and frees the cluster. Returns the names of the student's new objects, which stay
    /// with their namespaces.
    pub async fn close(&self) -> Result<Vec<String>, ClusterError> {
        let Guard { mirror, ownership, .. } = &*self.cluster.guard;
        mirror.refresh().await?;
        let created = self.created.lock().clone();
        for object in
            created.iter().filter_map(|key| mirror.get(key)).filter(|object| !is_side_effect(object))
        {
            ownership.spare_namespace_of(&object);
        }
        self.cluster.close().await?;
        let is_in_new_namespace = |object: &Mirrored| {
            let key = |namespace| key_in(&folder_of("", "namespaces"), None, namespace);
            object.namespace().is_some_and(|namespace| created.contains(&key(namespace)))
        };
        let objects = created.iter().filter_map(|key| mirror.get(key));
        let named = objects.filter(|object| !is_side_effect(object) && !is_in_new_namespace(object));
        Ok(named.map(|object| object.to_string()).collect())
    }
}

/// Whether the cluster creates such objects by itself, and removes them again.
fn is_side_effect(object: &Mirrored) -> bool {
    object.kind.is("", "events") || object.kind.is("networking.k8s.io", "ipaddresses")
}

/// Like kubectl, this skips the files that do not exist.
fn read_all(files: &[PathBuf]) -> Result<Kubeconfig, ClusterError> {
    let mut existing = files.iter().filter(|file| file.exists());
    let merged =
        existing.try_fold(Kubeconfig::default(), |all, file| all.merge(Kubeconfig::read_from(file)?));
    merged.map_err(|error| ClusterError::Kubeconfig(error.to_string()))
}

/// Keeps a context with its cluster and its user, and makes it the current one. Labs assume the namespace `default`.
fn only_context(mut kubeconfig: Kubeconfig, name: &str) -> Result<Kubeconfig, ClusterError> {
    let known = kubeconfig.contexts.iter().map(|named| named.name.clone()).collect();
    kubeconfig.contexts.retain(|named| named.name == name);
    let Some(context) = kubeconfig.contexts.first_mut().and_then(|named| named.context.as_mut()) else {
        return Err(ClusterError::UnknownContext { known });
    };
    context.namespace = Some(DEFAULT.to_owned());
    kubeconfig.clusters.retain(|named| named.name == context.cluster);
    kubeconfig.auth_infos.retain(|named| Some(&named.name) == context.user.as_ref());
    kubeconfig.current_context = Some(name.to_owned());
    Ok(kubeconfig)
}
