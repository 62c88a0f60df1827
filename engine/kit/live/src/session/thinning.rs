//! Limits the trace and the collected writes of a live lab. Most messages are heartbeats and lease renewals, which would
//! fill the memory and displace the student's own work from the timeline.

use std::sync::Arc;
use std::time::Duration;

use labkit_checks::LIVE_READ_INTERVAL;
use labkit_cluster::client::HttpResponse;
use labkit_cluster::etcd::records::is_commit_update;
use labkit_reports::clients::GRADER;
use labkit_run::state::Run;
use labkit_sim::Record;

/// The trace has all messages of this time, so that checks read each of them.
const COMPLETE: Duration = LIVE_READ_INTERVAL.saturating_mul(3);

/// Periodically drops old routine messages and writes. The trace and the writes share one timer, because another
/// would reorder simultaneous events in recorded work.
pub(super) async fn thin_out(run: Arc<Run>) {
    let world = run.cluster.world();
    loop {
        tokio::time::sleep(LIVE_READ_INTERVAL).await;
        world.trace().thin_out(world.clock().elapsed().saturating_sub(COMPLETE), keeps);
        run.store.release_writes();
    }
}

fn keeps(record: &Record, is_cause_dropped: bool) -> bool {
    // Faults find the last leader by these, even after a long outage of the API server.
    let shows_leader = record
        .payload_as::<HttpResponse>()
        .is_some_and(|response| &*response.user_agent == "leader-election");
    let is_graders = &*record.from == GRADER || &*record.to == GRADER;
    shows_leader
        || !(is_cause_dropped || is_graders || record.payload.is_routine() || is_commit_update(record))
}
