//! Rounds times: to the kubelet's periods, and to the API's precision.

use std::time::Duration;

use jiff::Timestamp;
use k8s_openapi::apimachinery::pkg::apis::meta::v1::Time;
use tokio::time::Instant;

/// Returns the end of the current period.
pub(super) fn next_tick(began: Instant, period: Duration) -> Instant {
    let periods = began.elapsed().as_nanos() / period.as_nanos().max(1) + 1;
    began + period * u32::try_from(periods).unwrap_or(u32::MAX)
}

/// Truncates a time to whole seconds, the API's precision, so that a sent status equals the one that the API returns.
pub(super) fn whole_seconds(at: Timestamp) -> Time {
    Time(Timestamp::from_second(at.as_second()).unwrap_or(at))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test(start_paused = true)]
    async fn the_next_tick_is_the_end_of_the_period() {
        let began = Instant::now();
        tokio::time::sleep(Duration::from_millis(12_300)).await;
        assert_eq!(next_tick(began, Duration::from_secs(10)), began + Duration::from_secs(20));
    }
}
