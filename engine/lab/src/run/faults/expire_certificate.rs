//! `expireCertificate`: replaces a certificate with one that has expired.

use labkit_cluster::Fault;

use crate::run::verbs::{FaultVerb, text_verb};

text_verb! {
    /// `expireCertificate: apiserver`
    ExpireCertificate, {"type": "string", "minLength": 1}
}

impl FaultVerb for ExpireCertificate {
    fn fault(&self) -> Fault {
        Fault::ExpireCertificate(self.0.clone())
    }
}
