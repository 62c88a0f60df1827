//! Detects that the lab did not run for a while.
//!
//! - While a computer sleeps, its timers stand still, and so does the lab. Only the lab's date falls behind.
//! - While a process is suspended, its timers keep running. When it continues, all of them fire at once: leases expire
//!   and leaders change, which a replay would not show. The daemon therefore restores the lab.

use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, LazyLock};
use std::time::{Duration, Instant};

use jiff::Timestamp;
use labkit_screen::layout::{format_duration, millis};
use labkit_sim::Clock;
use labkit_text::{Text, text};

use crate::storage::real_time;

/// Shortest sleep that is reported. Time synchronization may move the date by less.
const SLEEP_MIN: Duration = Duration::from_secs(60);

/// Interval of the timer that detects a suspension, and the delay that it tolerates after SIGCONT.
const TICK: Duration = Duration::from_secs(1);

/// Tolerated delay without SIGCONT, which a paused container or virtual machine does not get.
const DELAY_MAX: Duration = Duration::from_secs(60);

/// Set by SIGCONT.
static HAS_CONTINUED: LazyLock<Arc<AtomicBool>> = LazyLock::new(|| {
    let flag = Arc::default();
    signal_hook::flag::register(signal_hook::consts::SIGCONT, Arc::clone(&flag))
        .expect("SIGCONT can be handled");
    flag
});

/// A reading of both clocks of this computer.
#[derive(Debug, Clone, Copy)]
pub(super) struct Clocks {
    date: Timestamp,
    timer: Instant,
}

impl Clocks {
    pub fn now() -> Clocks {
        Clocks { date: real_time::date(), timer: real_time::now() }
    }

    /// Returns a warning if the computer has slept since an earlier reading.
    pub fn sleep_since(self, earlier: Clocks) -> Option<Text> {
        let passed = Duration::try_from(self.date.duration_since(earlier.date)).ok()?;
        let slept = passed.checked_sub(self.timer - earlier.timer).filter(|slept| *slept >= SLEEP_MIN)?;
        let slept = format_duration(millis(slept));
        Some(text!(
            "this computer was asleep for {slept}. The lab was paused meanwhile and has lost nothing, but its date has fallen behind, so kubectl shows higher ages"
        ))
    }
}

/// Waits until the process continues after a suspension, and returns how long that was.
pub(super) async fn wait_for_suspension(clock: &Clock) -> Duration {
    let has_continued = &**HAS_CONTINUED;
    loop {
        // The lab's own timer is not late while its time is paused or fast-forwarded.
        clock.forwarding_ended().await;
        let due = tokio::time::Instant::now() + TICK;
        tokio::time::sleep_until(due).await;
        let delay = due.elapsed();
        let has_continued = has_continued.swap(false, Ordering::Relaxed);
        if delay > DELAY_MAX || (has_continued && delay > TICK) {
            return delay;
        }
    }
}

pub(super) fn suspension_warning(suspended: Duration) -> Text {
    let suspended = format_duration(millis(suspended));
    text!(
        "the lab's process was suspended for {suspended}. The lab was restored to the moment before that, with all your work. Restart any watches and shells that were open"
    )
}

#[cfg(test)]
mod tests {
    use jiff::SignedDuration;

    use super::*;

    #[track_caller]
    fn check(date_seconds: i64, timer_seconds: u64, expected: Option<&str>) {
        let before = Clocks::now();
        let date = before.date + SignedDuration::from_secs(date_seconds);
        let warning =
            Clocks { date, timer: before.timer + Duration::from_secs(timer_seconds) }.sleep_since(before);
        assert_eq!(warning.as_ref().and_then(|warning| warning.en.split([' ', '.']).nth(5)), expected);
    }

    #[test]
    fn a_date_that_advances_more_than_the_timers_is_a_sleep() {
        check(7300, 100, Some("2h00m00s"));
        check(7300, 7298, None);
        check(-3600, 100, None);
    }
}
