//! `pause`: suspends a process.

use labkit_cluster::Fault;

use crate::run::verbs::{FaultVerb, text_verb};

text_verb! {
    /// `pause: etcd/etcd2`
    Pause, {"type": "string", "minLength": 1}
}

impl FaultVerb for Pause {
    fn fault(&self) -> Fault {
        Fault::Pause(self.0.clone())
    }
}
