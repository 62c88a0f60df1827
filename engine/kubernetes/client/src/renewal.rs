//! The schedule on which a holder renews its Lease, and the renewals that it skips in a
//! [sleeping world](labkit_sim::sleep).

use std::time::Duration;

use jiff::Timestamp;
use k8s_openapi::api::coordination::v1::Lease;
use labkit_sim::{Pace, World};
use tokio::time::Instant;

/// A holder sends a renewal at least this often, so that it notices a certificate that has expired.
const CONFIRMATION_PERIOD: Duration = Duration::from_secs(600);

/// The renewals of one Lease by its holder.
#[derive(Debug)]
pub struct RenewalSchedule {
    world: World,
    /// `NAMESPACE/NAME`.
    lease: String,
    /// When the last renewal was due.
    due: Option<Instant>,
    /// The last renewal that was sent, if it has succeeded.
    confirmed: Option<Confirmed>,
}

#[derive(Debug, Clone, Copy)]
struct Confirmed {
    at: Duration,
    revision: i64,
}

impl RenewalSchedule {
    pub fn new(world: &World, namespace: &str, name: &str) -> RenewalSchedule {
        let lease = format!("{namespace}/{name}");
        RenewalSchedule { world: world.clone(), lease, due: None, confirmed: None }
    }

    /// Waits until the next renewal is due. Real timers are late, and real requests take time. These delays must not add
    /// up, or a live cluster would count fewer revisions than its replay.
    pub async fn wait(&mut self, period: Duration) {
        if self.world.clock().pace() != Pace::Wall {
            return tokio::time::sleep(period).await;
        }
        let start = match self.due {
            Some(due) if due.elapsed() < period / 2 && !self.world.network().has_rules() => due,
            _ => Instant::now(),
        };
        // In virtual time, a timer ends at a whole millisecond.
        let due = start + Duration::from_nanos_u128(period.as_nanos().next_multiple_of(1_000_000));
        self.due = Some(due);
        tokio::time::sleep_until(due).await;
    }

    /// Skips the renewal that is due, if it is known to succeed. Returns its date.
    pub fn skip(&self) -> Option<Timestamp> {
        let Confirmed { at, revision } = self.confirmed?;
        let clock = self.world.clock();
        let sleep = self.world.sleep();
        if !sleep.is_undisturbed_since(at) || clock.elapsed() >= at + CONFIRMATION_PERIOD {
            return None;
        }
        // A Lease stores microseconds.
        let date = Timestamp::from_microsecond(clock.now().as_microsecond()).ok()?;
        sleep.renewals().skip(&self.lease, revision, date).then_some(date)
    }

    /// Prepares the holder's copy for a renewal that is sent: skipped renewals have changed the resource version.
    pub async fn prepare(&mut self, lease: &mut Lease) {
        let Some(confirmed) = self.confirmed.take() else { return };
        self.world.sleep().catch_up().await;
        if let Some(revision) = self.world.sleep().renewals().revision_after(&self.lease, confirmed.revision)
        {
            lease.metadata.resource_version = Some(revision.to_string());
        }
    }

    /// Records the response to a successful renewal.
    pub fn confirm(&mut self, lease: &Lease) {
        let revision = lease.metadata.resource_version.as_ref().and_then(|version| version.parse().ok());
        self.confirmed = revision.map(|revision| Confirmed { at: self.world.clock().elapsed(), revision });
    }

    /// Returns the date of the last renewal by any holder, if it was skipped, and a read that succeeded at the time
    /// `read_at` would succeed again.
    pub(crate) fn skipped_by_holder(&self, read_at: Duration) -> Option<Timestamp> {
        let sleep = self.world.sleep();
        if sleep.is_undisturbed_since(read_at) { sleep.renewals().last_skipped(&self.lease) } else { None }
    }
}
