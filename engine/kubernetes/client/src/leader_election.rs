//! Leader election: a Lease is the lock that decides which of several replicas is active. Counterpart: client-go's
//! `tools/leaderelection`.
//!
//! A replica relies only on its own clock: a lease has expired when its record has not changed for the lease's
//! duration. The times in the record do not matter.

use std::time::Duration;

use jiff::Timestamp;
use k8s_openapi::api::coordination::v1::{Lease, LeaseSpec};
use k8s_openapi::apimachinery::pkg::apis::meta::v1::{MicroTime, ObjectMeta};
use rand::Rng as _;
use tokio::time::Instant;

use crate::client::{Client, Error};
use crate::events::{EventRecorder, EventType, reference};
use crate::metrics::Metric;
use crate::renewal::RenewalSchedule;
use crate::typed::Api;

/// A candidate waits between 1.0 and 2.2 retry periods, so that candidates do not retry at the same time.
const JITTER_FACTOR: f64 = 1.2;

static STATUS: Metric = Metric::gauge(
    "leader_election_master_status",
    &["name"],
    "1 if this process holds the lease, otherwise 0.",
);

/// Configuration of a leader election.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct LeaderElection {
    pub namespace: String,
    pub name: String,
    /// The `holderIdentity` in the lease: a host name with a unique suffix.
    pub identity: String,
    /// Time that other candidates wait after the last observed renewal. 15 s by default.
    pub lease_duration: Duration,
    /// Time without a successful renewal after which the leader gives up. 10 s by default.
    pub renew_deadline: Duration,
    /// Interval between attempts. 2 s by default.
    pub retry_period: Duration,
}

impl LeaderElection {
    /// Returns the defaults of kube-controller-manager and kube-scheduler.
    pub fn new(namespace: &str, name: &str, identity: &str) -> LeaderElection {
        LeaderElection {
            namespace: namespace.to_owned(),
            name: name.to_owned(),
            identity: identity.to_owned(),
            lease_duration: Duration::from_secs(15),
            renew_deadline: Duration::from_secs(10),
            retry_period: Duration::from_secs(2),
        }
    }
}

/// A candidate. Call [`Elector::acquire`], be active while [`Elector::hold`] runs, and stop when it returns.
#[derive(Debug)]
pub struct Elector {
    election: LeaderElection,
    leases: Api<Lease>,
    recorder: EventRecorder,
    /// The last observed lease, and the time at which it was first observed in this state.
    observed: Option<(Lease, Instant)>,
    /// The time of the last response with the lease, since the start of the world.
    read_at: Duration,
    schedule: RenewalSchedule,
}

impl Elector {
    /// Creates a candidate. `component` is the source of its events, such as `kube-controller-manager`.
    pub fn new(client: &Client, component: &str, election: LeaderElection) -> Elector {
        let client = client.with_user_agent("leader-election").with_timeout(election.renew_deadline / 2);
        let recorder = EventRecorder::new(&client, component, None);
        let schedule = RenewalSchedule::new(client.world(), &election.namespace, &election.name);
        Elector {
            election,
            leases: client.api(),
            recorder,
            observed: None,
            read_at: Duration::ZERO,
            schedule,
        }
    }

    /// Waits until this replica is the leader.
    pub async fn acquire(&mut self) {
        let lease = format!("{}/{}", self.election.namespace, self.election.name);
        labkit_sim::log_info(0, || format!("attempting to acquire leader lease {lease}..."));
        self.report_status(false);
        while self.is_held_in_sleep() || !self.try_acquire_or_renew().await {
            let jitter =
                labkit_sim::current_component().map_or(0.0, |own| own.random(|rng| rng.r#gen::<f64>()));
            tokio::time::sleep(self.election.retry_period.mul_f64(1.0 + JITTER_FACTOR * jitter)).await;
        }
        labkit_sim::log_info(0, || format!("successfully acquired lease {lease}"));
        self.report_status(true);
        self.event("became leader").await;
    }

    /// Renews the lease. Returns when the renewals have failed for the renew deadline, because another replica may lead
    /// by then.
    pub async fn hold(&mut self) {
        let (deadline, period) = (self.election.renew_deadline, self.election.retry_period);
        loop {
            let renewed = tokio::time::timeout(deadline, async {
                while !self.try_acquire_or_renew().await {
                    tokio::time::sleep(period).await;
                }
            });
            if renewed.await.is_err() {
                labkit_sim::log_error(|| {
                    let LeaderElection { namespace, name, .. } = &self.election;
                    format!("failed to renew lease {namespace}/{name}: context deadline exceeded")
                });
                self.report_status(false);
                // The caller must stop now. It would go on working while the event waits for the API server.
                labkit_sim::spawn(self.event("stopped leading"));
                return;
            }
            self.schedule.wait(period).await;
            while let Some(date) = self.schedule.skip() {
                self.observe_renewal(date);
                self.schedule.wait(period).await;
            }
            if let Some((lease, _)) = &mut self.observed {
                self.schedule.prepare(lease).await;
            }
        }
    }

    /// Whether another replica keeps the lease with renewals that it skips. A candidate then needs no request either.
    fn is_held_in_sleep(&mut self) -> bool {
        let Some(date) = self.schedule.skipped_by_holder(self.read_at) else { return false };
        self.observe_renewal(date);
        self.is_valid() && !self.is_leader()
    }

    /// Like [`Elector::observe`], for a skipped renewal.
    fn observe_renewal(&mut self, date: Timestamp) {
        if let Some((Lease { spec: Some(spec), .. }, since)) = &mut self.observed
            && spec.renew_time != Some(MicroTime(date))
        {
            spec.renew_time = Some(MicroTime(date));
            *since = Instant::now();
        }
    }

    async fn try_acquire_or_renew(&mut self) -> bool {
        if self.is_leader() && self.is_valid() && self.update().await.is_ok() {
            return true;
        }
        match self.leases.get(&self.election.namespace, &self.election.name).await {
            Err(error) if error.is_not_found() => return self.create().await.is_ok(),
            Err(error) => {
                labkit_sim::log_error(|| {
                    let LeaderElection { namespace, name, .. } = &self.election;
                    format!("error retrieving resource lock {namespace}/{name}: {error}")
                });
                return false;
            }
            Ok(lease) => self.observe(lease),
        }
        let held = self.spec().holder_identity.as_deref().is_some_and(|holder| !holder.is_empty());
        if held && self.is_valid() && !self.is_leader() {
            return false;
        }
        self.update().await.is_ok()
    }

    async fn create(&mut self) -> Result<(), Error> {
        let metadata = ObjectMeta {
            name: Some(self.election.name.clone()),
            namespace: Some(self.election.namespace.clone()),
            ..Default::default()
        };
        let spec = Some(next_record(&self.election, None, self.now()));
        let created = self.leases.create(&Lease { metadata, spec }).await?;
        self.observe(created);
        Ok(())
    }

    async fn update(&mut self) -> Result<(), Error> {
        let Some((mut lease, _)) = self.observed.clone() else { return self.create().await };
        lease.spec = Some(next_record(&self.election, lease.spec.as_ref(), self.now()));
        let updated = self.leases.replace(&lease).await?;
        self.schedule.confirm(&updated);
        self.observe(updated);
        Ok(())
    }

    /// Stores an observed lease. An unchanged record does not extend it.
    fn observe(&mut self, lease: Lease) {
        let since = match &self.observed {
            Some((seen, since)) if seen.spec == lease.spec => *since,
            _ => Instant::now(),
        };
        self.observed = Some((lease, since));
        self.read_at = self.leases.client().world().clock().elapsed();
    }

    fn spec(&self) -> LeaseSpec {
        self.observed.as_ref().and_then(|(lease, _)| lease.spec.clone()).unwrap_or_default()
    }

    fn is_leader(&self) -> bool {
        self.spec().holder_identity.as_deref() == Some(&*self.election.identity)
    }

    fn is_valid(&self) -> bool {
        let seconds =
            u64::try_from(self.spec().lease_duration_seconds.unwrap_or_default()).unwrap_or_default();
        self.observed.as_ref().is_some_and(|(_, since)| since.elapsed() < Duration::from_secs(seconds))
    }

    fn report_status(&self, is_leader: bool) {
        self.leases.client().metrics().set(&STATUS, &[&self.election.name], u8::from(is_leader).into());
    }

    fn now(&self) -> Timestamp {
        self.leases.client().world().clock().now()
    }

    fn event(&self, what: &str) -> impl Future<Output = ()> + use<> {
        let lease = self.observed.as_ref().map(|(lease, _)| reference(lease));
        let (recorder, message) = (self.recorder.clone(), format!("{} {what}", self.election.identity));
        async move {
            let Some(lease) = lease else { return };
            recorder.event(&lease, EventType::Normal, "LeaderElection", &message).await;
        }
    }
}

/// Returns the lease's next record. A renewal keeps the acquire time, and a takeover counts as a transition.
fn next_record(election: &LeaderElection, current: Option<&LeaseSpec>, now: Timestamp) -> LeaseSpec {
    let renewed = current.filter(|current| current.holder_identity.as_deref() == Some(&*election.identity));
    let transitions = current.and_then(|current| current.lease_transitions).unwrap_or_default();
    let seconds = i32::try_from(election.lease_duration.as_secs()).unwrap_or(i32::MAX);
    LeaseSpec {
        holder_identity: Some(election.identity.clone()),
        lease_duration_seconds: Some(seconds),
        acquire_time: renewed.and_then(|own| own.acquire_time.clone()).or(Some(MicroTime(now))),
        renew_time: Some(MicroTime(now)),
        lease_transitions: Some(if current.is_some() && renewed.is_none() {
            transitions + 1
        } else {
            transitions
        }),
        ..Default::default()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[track_caller]
    fn check(current: Option<&LeaseSpec>, acquired: i64, renewed: i64, transitions: i32) {
        let election = LeaderElection::new("kube-system", "kube-scheduler", "b");
        let at = |second| MicroTime(Timestamp::from_second(second).unwrap());
        let next = next_record(&election, current, at(100).0);
        assert_eq!(next.holder_identity.as_deref(), Some("b"));
        assert_eq!(next.acquire_time, Some(at(acquired)));
        assert_eq!(next.renew_time, Some(at(renewed)));
        assert_eq!(next.lease_transitions, Some(transitions));
    }

    #[test]
    fn a_takeover_counts_as_a_transition_and_a_renewal_does_not() {
        let held_by = |identity: &str| LeaseSpec {
            holder_identity: Some(identity.to_owned()),
            acquire_time: Some(MicroTime(Timestamp::from_second(7).unwrap())),
            lease_transitions: Some(3),
            ..Default::default()
        };
        check(None, 100, 100, 0);
        check(Some(&held_by("b")), 7, 100, 3);
        check(Some(&held_by("a")), 100, 100, 4);
    }
}
