//! Notifies waiting checks and conditions about changes in the cluster. Requests of the grader and Raft replication are
//! ignored, so that a check cannot trigger itself. In an idle cluster, lease renewals and the like count only now and then.

use std::collections::BTreeSet;
use std::time::Duration;

use labkit_cluster::client::{HttpRequest, HttpResponse};
use labkit_reports::clients::{GRADER, is_from_student};
use labkit_sim::watch;
use labkit_sim::{Component, Record, RecordId, World};

use crate::cluster::LabCluster;

/// Time to wait after a message. Further messages within this time belong to the same change.
const SETTLE_TIME: Duration = Duration::from_millis(1);

/// A cluster is idle if it has had only routine messages for this long. They then count once in this time, for the few checks
/// that read leases or depend on the time.
const IDLE_TIME: Duration = Duration::from_secs(10);

/// Maximum number of the grader's trace records to remember. Older records cause no new messages.
const GRADER_RECORDS_MAX: usize = 20_000;

/// Counts the changes in the cluster and notifies waiting tasks.
#[derive(Debug, Clone)]
pub(super) struct ChangeNotifier {
    changes: watch::Sender<u64>,
    /// The count at the last change that was more than the routine of an idle cluster.
    last_activity: watch::Sender<u64>,
}

impl ChangeNotifier {
    pub fn start(grader: &Component) -> ChangeNotifier {
        let notifier =
            ChangeNotifier { changes: watch::Sender::new(0), last_activity: watch::Sender::new(0) };
        let world = grader.world().clone();
        let seen = world.trace().last_id();
        grader.spawn(notifier.clone().follow_trace(world, seen));
        notifier
    }

    /// Counts the changes that the records after `seen` show.
    async fn follow_trace(self, world: World, mut seen: RecordId) {
        let trace = world.trace();
        let clock = world.clock();
        let mut grader_records = BTreeSet::new();
        let mut active_at = clock.elapsed();
        let mut counted_at = Duration::ZERO;
        loop {
            // A skipped renewal counts like one that is sent, so that sleep does not delay a check.
            let is_renewal = tokio::select! {
                biased;
                () = world.sleep().renewals().next_skipped() => true,
                _ = trace.after(seen) => false,
            };
            if is_renewal && !counts(clock.elapsed() + SETTLE_TIME, active_at, counted_at) {
                continue;
            }
            tokio::select! {
                biased;
                () = clock.frozen() => {}
                () = tokio::time::sleep(SETTLE_TIME) => {}
            }

            let mut is_changed = is_renewal;
            let now = clock.elapsed();
            for record in trace.since(seen) {
                seen = record.id;
                if is_caused_by_grader(&record, &grader_records) {
                    grader_records.insert(record.id);
                } else if !is_replication(&record) {
                    is_changed = true;
                    if !is_routine(&record) {
                        active_at = now;
                    }
                }
            }
            if grader_records.len() > GRADER_RECORDS_MAX {
                let oldest_kept = seen.saturating_sub(GRADER_RECORDS_MAX as u64 / 2);
                grader_records = grader_records.split_off(&oldest_kept);
            }

            if is_changed && counts(now, active_at, counted_at) {
                counted_at = now;
                if now < active_at + IDLE_TIME {
                    self.notify();
                } else {
                    self.changes.send_modify(|count| *count += 1);
                }
            }
        }
    }

    /// Counts the writes to a real cluster, whose components send no message through the trace.
    pub fn follow_writes(&self, cluster: &dyn LabCluster) {
        let notifier = self.clone();
        cluster.observe_writes("changes", Box::new(move |_, _| notifier.notify()));
    }

    /// Reports a change that causes no message, such as a killed process.
    pub fn notify(&self) {
        self.changes.send_modify(|count| *count += 1);
        self.last_activity.send_replace(self.count());
    }

    pub fn count(&self) -> u64 {
        *self.changes.borrow()
    }

    /// Waits until the number of changes exceeds `count`.
    pub async fn wait_for_change(&self, count: u64) {
        let mut changes = self.changes.subscribe();
        changes.wait_for(|changes| *changes > count).await.map(drop).expect("the notifier holds the sender");
    }

    pub async fn wait_for_activity(&self, count: u64) {
        let mut activity = self.last_activity.subscribe();
        activity.wait_for(|last| *last > count).await.map(drop).expect("the notifier holds the sender");
    }
}

/// Whether a message counts as a change, given the times of the last activity and of the last change.
fn counts(now: Duration, active_at: Duration, counted_at: Duration) -> bool {
    now < active_at + IDLE_TIME || now >= counted_at + IDLE_TIME
}

fn is_caused_by_grader(record: &Record, grader_records: &BTreeSet<RecordId>) -> bool {
    &*record.from == GRADER
        || &*record.to == GRADER
        || record.cause.is_some_and(|cause| grader_records.contains(&cause))
}

fn is_replication(record: &Record) -> bool {
    matches!(record.payload.kind(), "AppendEntries" | "AppendEntriesResponse")
}

/// Whether an idle cluster has such messages. Of a write through the API, the request counts and etcd's part does not.
fn is_routine(record: &Record) -> bool {
    let is_between = |one: &str, other: &str| one.starts_with("apiServer/") && other.starts_with("etcd");
    record.payload.is_routine()
        || matches!(record.payload.kind(), "Propose" | "ReadIndex" | "ReadIndexResponse")
        || is_between(&record.from, &record.to)
        || is_between(&record.to, &record.from)
        || record.payload_as::<HttpResponse>().is_some_and(|response| response.method == "GET")
        || record
            .payload_as::<HttpRequest>()
            .is_some_and(|request| request.method == "GET" && !is_from_student(record, request))
}
