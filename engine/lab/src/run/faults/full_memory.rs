//! `fullMemory`: exhausts a machine's memory.

use labkit_cluster::Fault;

use crate::run::verbs::{FaultVerb, text_verb};

text_verb! {
    /// `fullMemory: node/worker2`
    FullMemory, {"type": "string", "minLength": 1}
}

impl FaultVerb for FullMemory {
    fn fault(&self) -> Fault {
        Fault::FullMemory(self.0.clone())
    }
}
