//! How much of a skipped time is simulated. The machines are suspended for the rest.

use std::time::Duration;

use labkit_sim::date_shift::{Part, parts};

use crate::duration::SkippedTime;

/// How much longer the machines run after their first suspension, so that Events expire as in any long pause.
const EXPIRY_TIME: Duration = Duration::from_secs(65 * 60);

impl SkippedTime {
    /// Whether this time is too long to be simulated in full.
    pub fn suspends_machines(self) -> bool {
        parts(self.0).len() > 1
    }

    /// Returns how long the machines run in this time.
    pub fn simulated(self) -> Duration {
        self.parts().iter().map(|part| part.awake).sum()
    }

    pub fn parts(self) -> Vec<Part> {
        let mut parts = parts(self.0);
        if let [first, _, ..] = parts.as_mut_slice() {
            first.suspended -= EXPIRY_TIME;
            first.awake += EXPIRY_TIME;
        }
        parts
    }
}
