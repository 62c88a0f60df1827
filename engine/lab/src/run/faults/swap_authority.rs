//! `swapAuthority`: replaces a certificate authority.

use labkit_cluster::Fault;

use crate::run::verbs::{FaultVerb, text_verb};

text_verb! {
    /// `swapAuthority: ca`
    SwapAuthority, {"type": "string", "minLength": 1}
}

impl FaultVerb for SwapAuthority {
    fn fault(&self) -> Fault {
        Fault::SwapAuthority(self.0.clone())
    }
}
