//! Decides when a cluster [sleeps](labkit_sim::sleep): while its heartbeats and Lease renewals are certain to succeed, and
//! nobody observes them. Workloads run as usual, so a crash loop or a CronJob does not keep a cluster awake.

mod leases;

use std::sync::{Arc, Weak};
use std::time::Duration;

use labkit_etcd::Etcd;
use labkit_sim::{ComponentState, Difference, World};

use crate::cluster::{Cluster, Inner};
use crate::target::Target;

/// How long a cluster stays awake after a disturbance. At the defaults, every Lease is renewed in this time.
const SETTLE_TIME: Duration = Duration::from_secs(15);

/// The same without [`Difference::EarlySleep`]. Such work replays message by message, except in long breaks.
const LONG_SETTLE_TIME: Duration = Duration::from_secs(3600);

/// With these flags, an API server shows each request to an observer.
const OBSERVER_FLAGS: [&str; 4] =
    ["audit-policy-file", "authorization-config", "authorization-webhook-config-file", "v"];

/// The keys of admission webhooks and policies begin with these.
const ADMISSION_PREFIXES: [&str; 2] = ["/registry/mutating", "/registry/validating"];

impl Cluster {
    /// Lets the cluster sleep whenever it has settled, unless its spec forbids that. Call it once.
    pub fn allow_sleep(&self) {
        if self.spec().sleep == Some(false) || self.inner.etcd.is_none() {
            return;
        }
        leases::connect(self);
        let world = self.world();
        world.sleep().wake();
        let component = world.component("sleep");
        component.spawn(sleep_when_settled(world.clone(), Arc::downgrade(&self.inner)));
        component.spawn(wake_at_date_shifts(world.clone()));
    }

    /// Wakes the cluster, and waits until etcd has the skipped renewals. Call it before anything that can make a heartbeat
    /// or a renewal fail.
    pub async fn wake(&self) {
        self.world().sleep().wake();
        self.world().sleep().catch_up().await;
    }

    fn is_settled(&self) -> bool {
        !self.world().network().has_rules()
            && !self.world().clock().is_skewed()
            && !self.inner.balancer.faults.has_rules()
            && self.inner.balancer.is_healthy()
            && members_agree(self.etcd())
            && !self.reports_requests()
            && !may_admit_leases(self.etcd())
    }

    fn reports_requests(&self) -> bool {
        let Some(spec) = &self.spec().api_server else { return false };
        (0..spec.replicas).any(|index| {
            let of_manifest = self.inner.control_plane.flags(&Target::ApiServer(index));
            let flags = of_manifest.as_ref().unwrap_or(&spec.flags);
            OBSERVER_FLAGS.iter().any(|flag| flags.contains_key(*flag))
        })
    }
}

async fn sleep_when_settled(world: World, cluster: Weak<Inner>) {
    let sleep = world.sleep();
    let mut wait = SETTLE_TIME;
    loop {
        tokio::time::sleep(wait).await;
        let sleeps_early = world.edition().has(Difference::EarlySleep);
        let settle_time = if sleeps_early { SETTLE_TIME } else { LONG_SETTLE_TIME };
        wait = (sleep.disturbed_at() + settle_time).saturating_sub(world.clock().elapsed());
        if !wait.is_zero() {
            continue;
        }
        if cluster.upgrade().is_some_and(|inner| Cluster { inner }.is_settled()) {
            sleep.fall_asleep();
            sleep.awake().await;
        }
        wait = SETTLE_TIME;
    }
}

/// Certificates may have expired after a shift.
async fn wake_at_date_shifts(world: World) {
    loop {
        world.clock().date_shifted().await;
        world.sleep().wake();
    }
}

/// Whether etcd has a leader, which all members follow unless they are down.
fn members_agree(etcd: &Etcd) -> bool {
    let Some(leader) = etcd.leader() else { return false };
    etcd.members().iter().all(|member| match member.state {
        ComponentState::Running => member.leader.as_ref() == Some(&leader),
        ComponentState::Paused => false,
        ComponentState::Killed => true,
    })
}

/// Whether an admission webhook or policy may match the API group of Leases.
fn may_admit_leases(etcd: &Etcd) -> bool {
    ADMISSION_PREFIXES.iter().filter_map(|prefix| etcd.peek(prefix)).flatten().any(|kv| {
        let object = String::from_utf8_lossy(&kv.value);
        object.contains("coordination.k8s.io") || object.contains(r#""apiGroups":["*"]"#)
    })
}
