//! Runs independent jobs, such as graded runs. This crate starts no threads, so its caller decides where they run.

use std::sync::OnceLock;

/// Calls a job once with each number below a count, in any order and on any threads, and waits for all calls.
pub type Executor<'a> = &'a (dyn Fn(usize, &(dyn Fn(usize) + Sync)) + Sync);

/// Runs all jobs on the current thread.
pub fn in_order(count: usize, job: &(dyn Fn(usize) + Sync)) {
    (0..count).for_each(job);
}

/// Returns the result of `work` for each item, in the order of the items.
pub(crate) fn map<T: Sync, R: Send + Sync>(
    executor: Executor<'_>,
    items: &[T],
    work: impl Fn(&T) -> R + Sync,
) -> Vec<R> {
    let results: Vec<OnceLock<R>> = items.iter().map(|_| OnceLock::new()).collect();
    executor(items.len(), &|index| {
        results[index].get_or_init(|| work(&items[index]));
    });
    results.into_iter().map(|result| result.into_inner().expect("the executor has run every job")).collect()
}
