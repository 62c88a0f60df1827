//! `shutDown`: shuts a machine down after its pods have terminated.

use labkit_cluster::Fault;

use crate::run::verbs::{FaultVerb, text_verb};

text_verb! {
    /// `shutDown: node/worker2`
    ShutDown, {"type": "string", "minLength": 1}
}

impl FaultVerb for ShutDown {
    fn fault(&self) -> Fault {
        Fault::ShutDown(self.0.clone())
    }
}
