//! `wrongNames`: replaces the certificate of a server with one issued for other names.

use labkit_cluster::Fault;

use crate::run::verbs::{FaultVerb, text_verb};

text_verb! {
    /// `wrongNames: apiserver`
    WrongNames, {"type": "string", "minLength": 1}
}

impl FaultVerb for WrongNames {
    fn fault(&self) -> Fault {
        Fault::WrongNames(self.0.clone())
    }
}
