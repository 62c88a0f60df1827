//! Remembers which real cluster has the objects of a lab. The record outlives the lab's process, so that `labkit stop` can
//! clean up after one that was killed.

use std::fs;
use std::path::PathBuf;

use labkit_files::{Access, replace};
use labkit_screen::{Failure, cannot_write};
use serde::{Deserialize, Serialize};

use crate::storage::lab_state::LabState;
use crate::storage::state::State;

#[derive(Debug, Clone, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct ClusterRecord {
    pub context: String,
    /// The student's files that define the context, with absolute paths.
    pub kubeconfigs: Vec<PathBuf>,
    /// The process that runs the lab, or has run it.
    pub pid: u32,
    /// The student's objects that stay. It is set once those of the lab are removed.
    pub kept: Option<Vec<String>>,
}

impl LabState {
    /// Returns `None` if the lab has not run on a real cluster, or if its record cannot be read.
    pub fn cluster_record(&self) -> Option<ClusterRecord> {
        serde_json::from_slice(&fs::read(self.cluster_record_file()).ok()?).ok()
    }

    pub fn store_cluster_record(&self, record: &ClusterRecord) -> Result<(), Failure> {
        let path = self.cluster_record_file();
        let bytes = serde_json::to_vec(record).map_err(std::io::Error::other);
        bytes
            .and_then(|bytes| replace(&path, bytes, Access::Private))
            .map_err(|error| cannot_write(&path, &error))
    }

    /// Deletes the record, and the lab's folder if that leaves it empty. The record may be gone already.
    pub fn forget_cluster(&self) {
        let _ = fs::remove_file(self.cluster_record_file());
        let _ = fs::remove_dir(&self.dir);
    }

    /// Whether the lab is running on a real cluster now.
    pub fn is_on_real_cluster(&self) -> bool {
        self.is_running() && self.cluster_record().is_some_and(|record| Some(record.pid) == self.process_id())
    }

    /// Returns the record of an earlier process that has left the lab's objects in a real cluster.
    pub fn abandoned_cluster(&self) -> Option<ClusterRecord> {
        self.cluster_record().filter(|record| record.kept.is_none() && !self.is_on_real_cluster())
    }

    fn cluster_record_file(&self) -> PathBuf {
        self.dir.join("cluster.json")
    }
}

impl State {
    /// Returns the labs that have an [abandoned cluster](LabState::abandoned_cluster).
    pub fn with_abandoned_cluster(&self) -> Vec<LabState> {
        self.labs().filter(|lab| lab.abandoned_cluster().is_some()).collect()
    }
}
