//! Notifies waiting checks and conditions about changes in the cluster. Requests of the grader and Raft replication are
//! ignored, so that a check cannot trigger itself. In an idle cluster, lease renewals and the like count only now and then.

use std::collections::BTreeSet;
use std::time::Duration;

use labkit_cluster::client::{HttpRequest, HttpResponse};
use labkit_reports::clients::{GRADER, is_from_student};
use labkit_sim::watch;
use labkit_sim::{Component, Record, RecordId, Trace, World};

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

    /// Counts the changes that the records after `last_read` show.
    async fn follow_trace(self, world: World, last_read: RecordId) {
        let trace = world.trace();
        let clock = world.clock();
        let mut reader = TraceReader { last_read, grader_records: BTreeSet::new() };
        let mut throttle = Throttle { active_at: clock.elapsed(), counted_at: Duration::ZERO };
        loop {
            // A skipped renewal counts like one that is sent, so that sleep does not delay a check.
            let is_renewal = tokio::select! {
                biased;
                () = world.sleep().renewals().next_skipped() => true,
                _ = trace.after(reader.last_read) => false,
            };
            if is_renewal && !throttle.allows(clock.elapsed() + SETTLE_TIME) {
                continue;
            }
            tokio::select! {
                biased;
                () = clock.frozen() => {}
                () = tokio::time::sleep(SETTLE_TIME) => {}
            }

            let now = clock.elapsed();
            let traffic = reader.read_new(trace);
            if traffic == Traffic::Activity {
                throttle.active_at = now;
            }
            if (is_renewal || traffic != Traffic::None) && throttle.allows(now) {
                throttle.counted_at = now;
                if throttle.is_idle(now) {
                    self.changes.send_modify(|count| *count += 1);
                } else {
                    self.notify();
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

    /// Like [`ChangeNotifier::wait_for_change`], but ignores the routine of an idle cluster.
    pub async fn wait_for_activity(&self, count: u64) {
        let mut activity = self.last_activity.subscribe();
        activity.wait_for(|last| *last > count).await.map(drop).expect("the notifier holds the sender");
    }
}

/// Limits the changes of an idle cluster to one per [`IDLE_TIME`].
struct Throttle {
    /// The time of the last message that was not routine.
    active_at: Duration,
    /// The time of the last counted change.
    counted_at: Duration,
}

impl Throttle {
    fn is_idle(&self, now: Duration) -> bool {
        now >= self.active_at + IDLE_TIME
    }

    fn allows(&self, now: Duration) -> bool {
        !self.is_idle(now) || now >= self.counted_at + IDLE_TIME
    }
}

/// The most significant kind of message among some records.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Traffic {
    /// Only replication, and messages that the grader has caused.
    None,
    Routine,
    Activity,
}

/// Reads each record of the trace once.
struct TraceReader {
    last_read: RecordId,
    /// The recent records that the grader has caused, directly or not.
    grader_records: BTreeSet<RecordId>,
}

impl TraceReader {
    /// Classifies the records since the last call.
    fn read_new(&mut self, trace: &Trace) -> Traffic {
        let mut traffic = Traffic::None;
        for record in trace.since(self.last_read) {
            self.last_read = record.id;
            if is_caused_by_grader(&record, &self.grader_records) {
                self.grader_records.insert(record.id);
            } else if !is_replication(&record) {
                traffic = traffic.max(if is_routine(&record) { Traffic::Routine } else { Traffic::Activity });
            }
        }
        if self.grader_records.len() > GRADER_RECORDS_MAX {
            let oldest_kept = self.last_read.saturating_sub(GRADER_RECORDS_MAX as u64 / 2);
            self.grader_records = self.grader_records.split_off(&oldest_kept);
        }
        traffic
    }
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
