//! Keeps controllers that wait for a date on time when a lab skips days, during which their timers stand still.

use labkit_api::ObjectKey;
use labkit_client::{Kind, Store, WorkQueue};
use labkit_sim::Difference;

use crate::context::Context;
use crate::objects::key;

/// Queues all objects whenever the date jumps.
pub(crate) async fn requeue_after_date_shifts<K: Kind>(
    context: &Context,
    objects: &Store<K>,
    queue: &WorkQueue<ObjectKey>,
) {
    while context.client.world().edition().has(Difference::RequeueAfterDateJumps) {
        context.client.world().clock().date_shifted().await;
        for object in objects.list() {
            queue.add(key(&*object), None);
        }
    }
}
