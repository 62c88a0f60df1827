//! `delay`: delays messages.

use labkit_cluster::Fault;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::run::verbs::FaultVerb;
use crate::syntax::duration::LabDuration;

/// `delay: {link: "etcd1 | etcd2, etcd3", by: 200ms}`
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
pub struct Delay {
    /// The groups between which messages are delayed: etcd1 | etcd2, etcd3.
    pub link: String,
    /// The additional delay.
    pub by: LabDuration,
}

impl FaultVerb for Delay {
    fn fault(&self) -> Fault {
        Fault::Delay { link: self.link.clone(), by: self.by.0 }
    }
}
