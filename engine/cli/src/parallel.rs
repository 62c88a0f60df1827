//! Works on several labs at once. A world runs on one thread and shares nothing with others, so the results do not
//! depend on the number of cores.

use std::thread;

use parking_lot::Mutex;

/// Stack of a worker, as large as that of the main thread.
pub const STACK_BYTES: usize = 8 << 20;

/// Returns the number of cores that this process may use.
pub fn cores() -> usize {
    thread::available_parallelism().map_or(1, usize::from)
}

/// Calls `work` for each item, on all cores. Returns the results in the order of the items. Items are taken from the
/// iterator one at a time, when a core is free.
pub fn map<T, R: Send>(
    items: impl ExactSizeIterator<Item = T> + Send,
    work: impl Fn(T) -> R + Sync,
) -> Vec<R> {
    map_on(cores(), items, work)
}

/// Like [`map`], on a number of threads. They may wait for something else than a core.
pub fn map_on<T, R: Send>(
    threads: usize,
    items: impl ExactSizeIterator<Item = T> + Send,
    work: impl Fn(T) -> R + Sync,
) -> Vec<R> {
    let others = threads.min(items.len()).saturating_sub(1);
    let items = Mutex::new(items.enumerate());
    let worker = || {
        let next = || items.lock().next();
        std::iter::from_fn(next).map(|(index, item)| (index, work(item))).collect::<Vec<_>>()
    };
    let mut results = thread::scope(|scope| {
        // If the system refuses a thread, the others do its work.
        let spawn = |_| thread::Builder::new().stack_size(STACK_BYTES).spawn_scoped(scope, worker).ok();
        let others: Vec<_> = (0..others).filter_map(spawn).collect();
        let mut results = worker();
        for other in others {
            results.extend(other.join().unwrap_or_else(|panic| std::panic::resume_unwind(panic)));
        }
        results
    });
    results.sort_unstable_by_key(|(index, _)| *index);
    results.into_iter().map(|(_, result)| result).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn results_have_the_order_of_the_items() {
        // The first items take longest.
        let sum = |item: u64| (0..(200 - item) * 1000).fold(item, |sum, _| std::hint::black_box(sum));
        assert_eq!(map((0..200_u32).map(u64::from), sum), (0..200).collect::<Vec<_>>());
        assert_eq!(map(std::iter::empty(), sum), Vec::<u64>::new());
    }
}
