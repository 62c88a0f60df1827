//! Keeps controllers that wait for a date on time when a lab skips days, during which their timers stand still.

use labkit_api::ObjectKey;
use labkit_client::{Kind, Store, WorkQueue};

use crate::context::Context;
use crate::objects::key;

/// Queues all objects whenever the date jumps, except in the work of releases that did not.
pub(crate) async fn requeue_after_date_shifts<K: Kind>(
    context: &Context,
    objects: &Store<K>,
    queue: &WorkQueue<ObjectKey>,
) {
    while !context.client.world().predates_sleep() {
        context.client.world().clock().date_shifted().await;
        for object in objects.list() {
            queue.add(key(&*object), None);
        }
    }
}
