//! `fullDisk`: fills the disk of an etcd member or of a machine.

use labkit_cluster::Fault;

use crate::run::verbs::{FaultVerb, text_verb};

text_verb! {
    /// `fullDisk: etcd/etcd1`
    FullDisk, {"type": "string", "minLength": 1}
}

impl FaultVerb for FullDisk {
    fn fault(&self) -> Fault {
        Fault::FullDisk(self.0.clone())
    }
}
