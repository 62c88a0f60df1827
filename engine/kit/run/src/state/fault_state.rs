//! The state of a fault in a run.

use std::time::Duration;

use labkit_cluster::InjectedFault;
use labkit_notation::duration::millis;
use labkit_reports::report::{FaultReport, is_translated};
use labkit_text::Text;

use super::Moment;

/// A fault that was injected, or that could not be injected.
#[derive(Debug)]
pub(super) struct FaultState {
    pub verb: &'static str,
    pub target: String,
    pub at: Duration,
    /// Id of the last message before the fault.
    pub after: u64,
    pub healed: Option<Moment>,
    /// The handle with which the fault is healed. Healing takes it.
    pub injected: Option<InjectedFault>,
    pub error: Option<Text>,
}

impl FaultState {
    pub fn report(&self, id: &str) -> FaultReport {
        FaultReport {
            id: id.to_owned(),
            verb: self.verb.to_owned(),
            target: self.target.clone(),
            at_ms: millis(self.at),
            after: self.after,
            healed_ms: self.healed.map(|healed| millis(healed.at)),
            healed_after: self.healed.map_or(0, |healed| healed.after),
            error: self.error.clone().map(String::from),
            localized_error: self.error.clone().filter(is_translated),
        }
    }
}
