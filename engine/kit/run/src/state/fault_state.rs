//! The state of a fault in a run.

use std::time::Duration;

use labkit_cluster::InjectedFault;
use labkit_notation::duration::millis;
use labkit_reports::report::{FaultReport, is_translated};
use labkit_text::Text;

/// A fault that was injected, or that could not be injected.
#[derive(Debug)]
pub(super) struct FaultState {
    pub verb: &'static str,
    pub target: String,
    pub at: Duration,
    /// Id of the last message before the fault.
    pub after: u64,
    /// When the fault was healed, and the id of the last message before that.
    pub healed: Option<(Duration, u64)>,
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
            healed_ms: self.healed.map(|(at, _)| millis(at)),
            healed_after: self.healed.map_or(0, |(_, after)| after),
            error: self.error.clone().map(String::from),
            localized_error: self.error.clone().filter(is_translated),
        }
    }
}
