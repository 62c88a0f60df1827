//! Ends a lab that has not been used for a long time. Measured in real time, because the lab's clock can be
//! fast-forwarded.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use labkit_sim::{RecordId, World};
use labkit_text::Text;
use parking_lot::{Mutex, MutexGuard};

use super::interruptions::Clocks;
use crate::storage::real_time;

/// How long a lab runs without being used.
const IDLE_MAX: Duration = Duration::from_secs(12 * 3600);

const CHECK_INTERVAL: Duration = Duration::from_secs(60);

/// The requests of terminals and pages. Clones share them.
#[derive(Clone)]
pub(super) struct Activity(Arc<Mutex<Requests>>);

struct Requests {
    count: u64,
    last: Clocks,
}

impl Activity {
    pub fn new() -> Activity {
        Activity(Arc::new(Mutex::new(Requests { count: 0, last: Clocks::now() })))
    }

    /// Counts a request. Returns a warning if the computer has slept since the last one.
    pub fn note_request(&self) -> Option<Text> {
        let mut requests = self.requests();
        let now = Clocks::now();
        requests.count += 1;
        now.sleep_since(std::mem::replace(&mut requests.last, now))
    }

    fn requests(&self) -> MutexGuard<'_, Requests> {
        self.0.lock()
    }
}

/// Returns when the lab has not been used for [`IDLE_MAX`].
pub(super) async fn wait_until_idle(world: &World, activity: &Activity) {
    let mut since = real_time::now();
    let mut last_request_count = 0;
    let mut last_record = 0;
    loop {
        tokio::time::sleep(CHECK_INTERVAL).await;
        let request_count = activity.requests().count;
        let was_used = request_count != last_request_count || used_since(world, last_record);
        last_request_count = request_count;
        last_record = world.trace().last_id();
        if was_used {
            since = real_time::now();
        } else if real_time::now().duration_since(since) > IDLE_MAX {
            return;
        }
    }
}

/// Whether a client outside the lab has sent a message since the given record.
fn used_since(world: &World, record: RecordId) -> bool {
    let records = world.trace().since(record);
    let senders: BTreeSet<_> = records.iter().map(|record| &record.from).collect();
    senders.into_iter().any(|sender| world.find(sender).is_none())
}
