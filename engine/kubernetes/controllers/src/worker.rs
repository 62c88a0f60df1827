//! The workers that reconcile queued keys. Counterpart: `worker` and `processNextWorkItem` of upstream's controllers.

use std::any::Any;
use std::convert::Infallible;
use std::fmt::Debug;
use std::panic::Location;
use std::time::Duration;

use futures::future::BoxFuture;
use futures::stream::FuturesUnordered;
use futures::{FutureExt, StreamExt};
use labkit_api::ObjectKey;
use labkit_api::duration::format_duration;
use labkit_client::{Change, Changes, WorkQueue};
use labkit_sim::{caused_by, log_info_at};
use tokio::time::Instant;

use crate::pace::{Pace, REQUEST_INTERVAL};

/// Delay between taking a key from the queue and its reconcile, about as long as in a real process. The watch event of
/// the last write can arrive in the meantime, so that the reconcile does not use an outdated cache.
const PICK_UP_DELAY: Duration = Duration::from_millis(1);

/// A key may be reconciled this many times in quick succession. Then it waits [`REQUEST_INTERVAL`] each time.
const ROUNDS_MAX: u32 = 200;

/// The error of a reconcile. The key is retried after a back-off.
#[derive(Debug, thiserror::Error)]
pub(crate) enum ReconcileError {
    #[error(transparent)]
    Request(#[from] labkit_client::Error),
    #[error("{0}")]
    Message(String),
}

/// Treats a write to an object that no longer exists as a success.
pub(crate) fn ignore_not_found<T>(result: Result<T, labkit_client::Error>) -> Result<(), ReconcileError> {
    match result {
        Err(error) if !error.is_not_found() => Err(error.into()),
        _ => Ok(()),
    }
}

/// Whether a create request failed because its namespace is terminating.
pub(crate) fn is_namespace_terminating(error: &labkit_client::Error) -> bool {
    let causes = error.status().and_then(|status| status.details.as_ref()).map(|details| &details.causes);
    causes.is_some_and(|causes| causes.iter().any(|cause| cause.reason == "NamespaceTerminating"))
}

/// Reconciles keys from `queue` with up to `workers` concurrent calls. Never reconciles the same key concurrently.
/// Retries a failed key after its back-off. The log names the caller's file.
#[track_caller]
pub(crate) fn run_workers<K, F>(
    queue: &WorkQueue<K>,
    workers: usize,
    reconcile: impl Fn(K) -> F + Send + Sync,
) -> impl Future<Output = Infallible> + Send
where
    K: Ord + Clone + Debug + Send + Sync + 'static,
    F: Future<Output = Result<(), ReconcileError>> + Send,
{
    let controller = Location::caller();
    async move { run_boxed(queue, workers, controller, &|key| reconcile(key).boxed()).await }
}

/// The type of a reconcile's future is hidden here, so that this function is compiled once for each type of key and not
/// for each controller.
async fn run_boxed<'a, K: Ord + Clone + Debug + Send + Sync + 'static>(
    queue: &WorkQueue<K>,
    workers: usize,
    controller: &'static Location<'static>,
    reconcile: &'a (dyn Fn(K) -> BoxFuture<'a, Result<(), ReconcileError>> + Send + Sync + 'a),
) -> Infallible {
    let mut running = FuturesUnordered::new();
    let mut pace = Pace::new(ROUNDS_MAX, REQUEST_INTERVAL);
    loop {
        tokio::select! {
            biased;
            Some((key, outcome)) = running.next(), if !running.is_empty() => {
                match outcome {
                    Ok(()) => queue.forget(&key),
                    Err(_) => queue.add_rate_limited(K::clone(&key)),
                }
                queue.done(&key);
            }
            (key, cause) = queue.next(), if running.len() < workers => {
                let delay = if pace.take_round(K::clone(&key)) { PICK_UP_DELAY } else { REQUEST_INTERVAL };
                running.push(async move {
                    tokio::time::sleep(delay).await;
                    let began = Instant::now();
                    let outcome = caused_by(cause, reconcile(key.clone())).await;
                    log_outcome(controller, &key, began.elapsed(), &outcome);
                    (key, outcome)
                });
            }
        }
    }
}

fn log_outcome<K: Debug + 'static>(
    controller: &Location<'_>,
    key: &K,
    took: Duration,
    outcome: &Result<(), ReconcileError>,
) {
    log_info_at(controller, 2, || {
        let name = (key as &dyn Any).downcast_ref().map(ObjectKey::to_string);
        let (name, took) = (name.unwrap_or_else(|| format!("{key:?}")), format_duration(took));
        match outcome {
            Ok(()) => format!("\"Finished syncing\" key={name:?} duration={took:?}"),
            Err(error) => format!("\"Sync failed, retrying\" key={name:?} err={:?}", error.to_string()),
        }
    });
}

/// Calls `handle` for every change. The handler queues the keys to reconcile.
pub(crate) async fn for_each_change<K: Send + Sync + 'static>(
    mut changes: Changes<K>,
    mut handle: impl FnMut(Change<K>),
) {
    while let Some(change) = changes.recv().await {
        handle(change);
    }
}
