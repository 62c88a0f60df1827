//! `corruptByte`: changes a byte in the log of an etcd member.

use labkit_cluster::Fault;

use crate::run::verbs::{FaultVerb, text_verb};

text_verb! {
    /// `corruptByte: etcd/etcd1`
    CorruptByte, {"type": "string", "minLength": 1}
}

impl FaultVerb for CorruptByte {
    fn fault(&self) -> Fault {
        Fault::CorruptByte(self.0.clone())
    }
}
