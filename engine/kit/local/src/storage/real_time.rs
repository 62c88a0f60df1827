//! The clock of this machine, for what happens outside a simulated world: how long a person was away, or a disk took.

use std::time::Instant;

use jiff::Timestamp;

#[expect(clippy::disallowed_methods, reason = "no component of a world reads this clock")]
pub fn now() -> Instant {
    Instant::now()
}

#[expect(clippy::disallowed_methods, reason = "no component of a world reads this clock")]
pub fn date() -> Timestamp {
    Timestamp::now()
}
