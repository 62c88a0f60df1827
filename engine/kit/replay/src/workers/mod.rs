//! Runs jobs in workers, which are copies of this process. A worker has everything that is in memory, including a running
//! world, and its changes affect nobody else. Only its result comes back, as JSON.
//!
//! Only a process with one thread can be copied. Any other process does its jobs itself, one after the other. So does one
//! whose worker has failed.
//!
//! - `process`: copies the process.

#[cfg_attr(not(unix), path = "no_process.rs")]
mod process;

use serde::Serialize;
use serde::de::DeserializeOwned;

use process::{Fork, Worker, first_to_answer, fork};

/// The number of jobs that run at a time, and where their progress is reported.
#[derive(Clone, Copy)]
pub struct Workers<'a> {
    pub count: usize,
    /// Gets the number of finished jobs and of all jobs.
    pub progress: &'a dyn Fn(usize, usize),
}

impl Workers<'_> {
    /// One job at a time, without reports.
    pub const ONE: Workers<'static> = Workers { count: 1, progress: &|_, _| {} };

    /// Returns the result of `work` for each job, in the order of the jobs.
    pub fn map<J, T: Serialize + DeserializeOwned>(self, jobs: &[J], work: impl Fn(&J) -> T) -> Vec<T> {
        self.map_prepared(jobs, |_| {}, work)
    }

    /// Like [`Workers::map`]. Just before it is copied for a job, this process calls `prepare`.
    pub fn map_prepared<J, T: Serialize + DeserializeOwned>(
        self,
        jobs: &[J],
        prepare: impl Fn(&J),
        work: impl Fn(&J) -> T,
    ) -> Vec<T> {
        let mut waiting = jobs.iter().enumerate();
        let mut running: Vec<(usize, Worker)> = Vec::new();
        let mut results = Vec::new();
        while results.len() < jobs.len() {
            if running.len() < self.count
                && let Some((index, job)) = waiting.next()
            {
                prepare(job);
                match fork() {
                    Some(Fork::Copy(reply)) => reply.send(&work(job)),
                    Some(Fork::Original(worker)) => {
                        running.push((index, worker));
                        continue;
                    }
                    None => results.push((index, work(job))),
                }
            } else {
                let position = first_to_answer(running.iter().map(|(_, worker)| worker));
                let (index, worker) = running.swap_remove(position);
                results.push((index, worker.result().unwrap_or_else(|| work(&jobs[index]))));
            }
            (self.progress)(results.len(), jobs.len());
        }
        results.sort_by_key(|(index, _)| *index);
        results.into_iter().map(|(_, result)| result).collect()
    }
}

/// Runs one job.
pub(crate) fn in_worker<T: Serialize + DeserializeOwned>(work: impl Fn() -> T) -> T {
    Workers::ONE.map(&[()], |()| work()).remove(0)
}

/// Lets a world in virtual time go on in a worker until `work` has ended, while the world here stands still. Returns `None`
/// if there is no worker, or if it has failed.
pub(crate) async fn await_in_worker<T: Serialize + DeserializeOwned>(
    work: impl Future<Output = T>,
) -> Option<T> {
    match fork()? {
        Fork::Copy(reply) => reply.send(&work.await),
        Fork::Original(worker) => worker.result(),
    }
}
