//! token-cleaner-controller: deletes bootstrap tokens when they expire.

use k8s_openapi::api::core::v1::Secret;
use labkit_api::ObjectKey;
use labkit_client::{DeleteOptions, Store, WorkQueue};

use super::{is_token, time_left};
use crate::context::Context;
use crate::objects::is_being_deleted;
use crate::worker::{ReconcileError, for_each_change, run_workers};

pub(crate) async fn run(context: Context) {
    let secrets = context.informers.secrets().clone();
    let (queue, store) = (context.queue("token_cleaner"), secrets.store());
    let changes = for_each_change(secrets.subscribe(), |change| {
        if change.new.as_deref().is_some_and(is_token) {
            queue.add(change.key, change.cause);
        }
    });
    futures::future::join(changes, run_workers(&queue, 1, |key| reconcile(&context, &store, &queue, key)))
        .await;
}

async fn reconcile(
    context: &Context,
    store: &Store<Secret>,
    queue: &WorkQueue<ObjectKey>,
    key: ObjectKey,
) -> Result<(), ReconcileError> {
    let token = store.get(&key).filter(|secret| is_token(secret) && !is_being_deleted(&**secret));
    let Some(token) = token else { return Ok(()) };
    let Some(left) = time_left(&token, context.now()) else { return Ok(()) };
    if !left.is_zero() {
        queue.add_after(key, left);
        return Ok(());
    }
    let options = DeleteOptions { uid: token.metadata.uid.clone(), ..DeleteOptions::default() };
    match context.client.api::<Secret>().delete(&key.namespace, &key.name, &options).await {
        Err(error) if !error.is_not_found() && !error.is_conflict() => Err(error.into()),
        _ => Ok(()),
    }
}
