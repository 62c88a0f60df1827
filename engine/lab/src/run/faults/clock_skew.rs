//! `clockSkew`: skews the clock of a component or machine.

use jiff::SignedDuration;
use labkit_cluster::Fault;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::run::verbs::FaultVerb;
use crate::syntax::duration::Offset;

/// `clockSkew: {target: etcd/etcd2, by: 10m}`
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
pub struct ClockSkew {
    /// The component or machine.
    pub target: String,
    /// The difference from the correct time: 10m is ahead, -30s is behind.
    pub by: Offset,
}

impl FaultVerb for ClockSkew {
    fn fault(&self) -> Fault {
        let by = SignedDuration::try_from(self.by.by.0).expect("lab durations are limited to hours");
        Fault::ClockSkew { target: self.target.clone(), by: if self.by.is_back { -by } else { by } }
    }
}
