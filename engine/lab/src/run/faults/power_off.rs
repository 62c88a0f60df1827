//! `powerOff`: cuts a machine's power.

use labkit_cluster::Fault;

use crate::run::verbs::{FaultVerb, text_verb};

text_verb! {
    /// `powerOff: node/worker2`
    PowerOff, {"type": "string", "minLength": 1}
}

impl FaultVerb for PowerOff {
    fn fault(&self) -> Fault {
        Fault::PowerOff(self.0.clone())
    }
}
