//! resourcequota-controller: writes the current usage into the status of ResourceQuotas. Counterpart:
//! `pkg/controller/resourcequota`.
//!
//! - `monitors`: watches the kinds that quotas limit.
//! - [`labkit_api::quota`] counts the objects. Admission uses the same functions.

mod monitors;

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use k8s_openapi::api::core::v1::{ResourceQuota, ResourceQuotaStatus};
use k8s_openapi::apimachinery::pkg::api::resource::Quantity as Amount;
use labkit_api::quota::{Usage, counted_kind, usage_of_objects};
use labkit_api::{Object, ObjectKey, Quantity, Time};
use labkit_client::{Encode, Store, WorkQueue};
use parking_lot::Mutex;

use self::monitors::Monitors;
use crate::context::Context;
use crate::objects::key;
use crate::worker::{ReconcileError, for_each_change, run_workers};

/// Interval between checks whether a missing kind is served now. Counterpart: the period of `Sync`.
const DISCOVERY_PERIOD: Duration = Duration::from_secs(30);

/// All quotas are counted again after this number of discovery periods.
const PERIODS_PER_RESYNC: u32 = 10;

pub(crate) async fn run(context: Context) {
    let informer = context.informers.resource_quotas().clone();
    let queue = context.queue("resourcequota_primary");
    let controller = ResourceQuotas {
        quotas: informer.store(),
        monitors: Monitors::new(&context),
        incomplete: Mutex::default(),
        queue,
        context,
    };
    let quota_changes =
        for_each_change(informer.subscribe(), |change| controller.queue.add(change.key, change.cause));
    let object_changes = controller.monitors.run(|kind, change| {
        for quota in controller.quotas.list_in(&change.key.namespace) {
            if amounts(&quota).0.keys().any(|name| counted_kind(name) == Some(kind)) {
                controller.queue.add(key(&*quota), change.cause);
            }
        }
    });
    let reconciles = async {
        informer.synced().await;
        let workers = controller.context.config.concurrent_resource_quota_syncs;
        run_workers(&controller.queue, workers, |key| controller.reconcile(key)).await
    };
    futures::join!(quota_changes, object_changes, controller.resync(), reconciles);
}

struct ResourceQuotas {
    context: Context,
    quotas: Store<ResourceQuota>,
    monitors: Monitors,
    /// Quotas that limit a kind that is not served.
    incomplete: Mutex<BTreeSet<ObjectKey>>,
    queue: WorkQueue<ObjectKey>,
}

impl ResourceQuotas {
    async fn resync(&self) {
        for period in (1..=PERIODS_PER_RESYNC).cycle() {
            tokio::time::sleep(DISCOVERY_PERIOD).await;
            if period == PERIODS_PER_RESYNC {
                self.quotas.list().iter().for_each(|quota| self.queue.add(key(&**quota), None));
            } else {
                let incomplete = self.incomplete.lock().clone();
                incomplete.into_iter().for_each(|quota| self.queue.add(quota, None));
            }
        }
    }

    async fn reconcile(&self, key: ObjectKey) -> Result<(), ReconcileError> {
        let Some(quota) = self.quotas.get(&key) else {
            self.set_incomplete(&key, false);
            return Ok(());
        };
        let (hard, [present_hard, present_used]) = amounts(&quota);
        let used = self.usage(&key, &quota, &hard).await?;
        if hard == present_hard && used == present_used {
            return Ok(());
        }
        let list = |usage: Usage| -> BTreeMap<String, Amount> {
            usage.into_iter().map(|(name, amount)| (name, Amount(amount.to_string()))).collect()
        };
        let status = ResourceQuotaStatus { hard: Some(list(hard)), used: Some(list(used)) };
        let next = ResourceQuota { status: Some(status), ..ResourceQuota::clone(&quota) };
        self.context.client.api::<ResourceQuota>().replace_status(&next).await?;
        Ok(())
    }

    /// Returns the usage of each limited resource. Omits the resources whose kind is not served.
    async fn usage(
        &self,
        key: &ObjectKey,
        quota: &ResourceQuota,
        hard: &Usage,
    ) -> Result<Usage, ReconcileError> {
        let now = Time(self.context.now());
        let quota = Object::from_value(quota.to_value()).expect("a typed object is an object");
        let kinds: BTreeSet<_> = hard.keys().filter_map(|name| counted_kind(name)).collect();
        let mut used = Usage::new();
        let mut is_complete = true;
        for kind in kinds {
            let Some(objects) = self.monitors.objects(kind).await? else {
                is_complete = false;
                continue;
            };
            let objects = objects.list_in(&key.namespace);
            let of_kind = usage_of_objects(&quota, kind, objects.into_iter(), now);
            for name in hard.keys().filter(|name| counted_kind(name) == Some(kind)) {
                let amount: Quantity = of_kind.get(name).copied().unwrap_or_default();
                used.insert(name.clone(), amount);
            }
        }
        self.set_incomplete(key, !is_complete);
        Ok(used)
    }

    fn set_incomplete(&self, quota: &ObjectKey, is_incomplete: bool) {
        let mut incomplete = self.incomplete.lock();
        if is_incomplete {
            incomplete.insert(quota.clone());
        } else {
            incomplete.remove(quota);
        }
    }
}

/// Returns the limits, and the limits and the usage in the status.
fn amounts(quota: &ResourceQuota) -> (Usage, [Usage; 2]) {
    let parse = |list: Option<&BTreeMap<String, Amount>>| -> Usage {
        let amounts = list.into_iter().flatten();
        amounts.filter_map(|(name, amount)| Some((name.clone(), Quantity::parse(&amount.0).ok()?))).collect()
    };
    let (spec, status) = (quota.spec.as_ref(), quota.status.as_ref());
    let hard = parse(spec.and_then(|spec| spec.hard.as_ref()));
    let present_hard = parse(status.and_then(|status| status.hard.as_ref()));
    (hard, [present_hard, parse(status.and_then(|status| status.used.as_ref()))])
}
