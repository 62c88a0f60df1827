//! The parts of a server that the handlers of all requests share.

use std::sync::Arc;

use crate::admission::plugin::Admission;
use crate::auth::access_control::AccessControl;
use crate::extensions::Extensions;
use crate::outbound::kubelets::Kubelets;
use crate::refusals::Refusals;
use crate::registry::Registry;

#[derive(Debug)]
pub(crate) struct Shared {
    pub registry: Arc<Registry>,
    pub access_control: AccessControl,
    pub admission: Admission,
    pub extensions: Arc<Extensions>,
    pub kubelets: Arc<dyn Kubelets>,
    pub refusals: Refusals,
    /// The version that `/version` reports.
    pub version: String,
}
