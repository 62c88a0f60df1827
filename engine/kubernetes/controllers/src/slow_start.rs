//! Creates pods in growing batches. Counterpart: `slowStartBatch`.

use std::future::Future;

use futures::future::join_all;

use crate::worker::ReconcileError;

/// Calls `create_one` `count` times in batches of 1, 2, 4 and so on. Stops after a batch with an error, so that a
/// persistent error causes few requests. Returns the number of successful calls.
pub(crate) async fn create<F>(count: usize, create_one: impl Fn() -> F) -> (usize, Result<(), ReconcileError>)
where
    F: Future<Output = Result<(), ReconcileError>>,
{
    let (mut succeeded, mut batch) = (0, 1);
    while succeeded < count {
        let size = batch.min(count - succeeded);
        let outcomes = join_all((0..size).map(|_| create_one())).await;
        succeeded += outcomes.iter().filter(|outcome| outcome.is_ok()).count();
        if let Err(failed) = outcomes.into_iter().collect::<Result<(), ReconcileError>>() {
            return (succeeded, Err(failed));
        }
        batch *= 2;
    }
    (succeeded, Ok(()))
}

#[cfg(test)]
mod tests {
    use std::cell::RefCell;

    use super::*;

    #[tokio::test]
    async fn creation_stops_at_the_first_batch_with_an_error() {
        let calls = RefCell::new(0);
        let calls_failing = |fail_from: usize| {
            let calls = &calls;
            move || async move {
                *calls.borrow_mut() += 1;
                if *calls.borrow() > fail_from {
                    Err(ReconcileError::Message("quota".into()))
                } else {
                    Ok(())
                }
            }
        };
        let (created, outcome) = create(10, calls_failing(usize::MAX)).await;
        assert!(outcome.is_ok());
        assert_eq!((created, calls.replace(0)), (10, 10));
        let (created, outcome) = create(10, calls_failing(0)).await;
        assert!(outcome.is_err());
        assert_eq!((created, calls.replace(0)), (0, 1), "one request was enough to see that nothing works");
        let (created, _) = create(10, calls_failing(4)).await;
        assert_eq!((created, calls.replace(0)), (4, 7), "1 + 2 went well, 1 of 4 too");
    }
}
