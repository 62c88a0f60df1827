//! Runs independent jobs, such as graded runs. This crate starts no threads, so its caller decides where they run.

use std::sync::OnceLock;
use std::sync::atomic::{AtomicUsize, Ordering};

/// Calls a job once with each number below a count, in any order and on any threads, and waits for all calls.
pub type Executor<'a> = &'a (dyn Fn(usize, &(dyn Fn(usize) + Sync)) + Sync);

/// Runs all jobs on the current thread.
pub fn in_order(count: usize, job: &(dyn Fn(usize) + Sync)) {
    (0..count).for_each(job);
}

/// Wraps an executor, and calls `report` with the number of finished jobs and of all jobs whenever one has finished.
pub fn reporting<'a>(
    executor: Executor<'a>,
    report: impl Fn(usize, usize) + Sync + 'a,
) -> impl Fn(usize, &(dyn Fn(usize) + Sync)) + Sync + 'a {
    move |count: usize, job: &(dyn Fn(usize) + Sync)| {
        let done = AtomicUsize::new(0);
        executor(count, &|index| {
            job(index);
            report(done.fetch_add(1, Ordering::Relaxed) + 1, count);
        });
    }
}

/// Returns the result of `work` for each item, in the order of the items.
pub fn map<T: Sync, R: Send + Sync>(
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
