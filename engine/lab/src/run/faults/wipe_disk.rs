//! `wipeDisk`: erases the disk of an etcd member.

use labkit_cluster::Fault;

use crate::run::verbs::{FaultVerb, text_verb};

text_verb! {
    /// `wipeDisk: etcd/etcd2`
    WipeDisk, {"type": "string", "minLength": 1}
}

impl FaultVerb for WipeDisk {
    fn fault(&self) -> Fault {
        Fault::WipeDisk(self.0.clone())
    }
}
