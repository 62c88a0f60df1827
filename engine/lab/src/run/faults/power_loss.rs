//! `powerLoss`: kills an etcd member, which loses its unsynced writes.

use labkit_cluster::Fault;

use crate::run::verbs::{FaultVerb, text_verb};

text_verb! {
    /// `powerLoss: etcd/etcd1`
    PowerLoss, {"type": "string", "minLength": 1}
}

impl FaultVerb for PowerLoss {
    fn fault(&self) -> Fault {
        Fault::PowerLoss(self.0.clone())
    }
}
