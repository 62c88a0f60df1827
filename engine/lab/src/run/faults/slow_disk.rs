//! `slowDisk`: makes disk syncs slower.

use labkit_cluster::Fault;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::run::verbs::FaultVerb;
use crate::syntax::duration::LabDuration;

/// `slowDisk: {target: etcd/leader, by: 500ms}`
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
pub struct SlowDisk {
    /// The member with the slow disk.
    pub target: String,
    /// The duration of each sync.
    pub by: LabDuration,
}

impl FaultVerb for SlowDisk {
    fn fault(&self) -> Fault {
        Fault::SlowDisk { target: self.target.clone(), by: self.by.0 }
    }
}
