//! Runs jobs in forks, which are copies of this process. A fork has everything that is in memory, including a running
//! world, and its changes affect nobody else. Only its result comes back, as JSON.
//!
//! Only a process with one thread can be copied. Any other process does its jobs itself, one after the other. So does one
//! whose fork has failed.
//!
//! - `process`: copies the process.

#[cfg_attr(not(unix), path = "no_process.rs")]
mod process;

use serde::Serialize;
use serde::de::DeserializeOwned;

use process::{Fork, Side, first_to_answer, fork};

/// The number of jobs that run at a time, and where their progress is reported.
#[derive(Clone, Copy)]
pub struct Forks<'a> {
    pub count: usize,
    /// Gets the number of finished jobs and of all jobs.
    pub progress: &'a dyn Fn(usize, usize),
}

impl Forks<'_> {
    /// One job at a time, without reports.
    pub const ONE: Forks<'static> = Forks { count: 1, progress: &|_, _| {} };

    /// Returns the result of `work` for each job, in the order of the jobs.
    pub fn map<J, T: Serialize + DeserializeOwned>(self, jobs: &[J], work: impl Fn(&J) -> T) -> Vec<T> {
        self.map_prepared(jobs, |_| {}, work)
    }

    /// Like [`Forks::map`]. Just before it is copied for a job, this process calls `prepare`.
    pub fn map_prepared<J, T: Serialize + DeserializeOwned>(
        self,
        jobs: &[J],
        prepare: impl Fn(&J),
        work: impl Fn(&J) -> T,
    ) -> Vec<T> {
        let mut waiting = jobs.iter().enumerate();
        let mut running: Vec<(usize, Fork)> = Vec::new();
        let mut results = Vec::new();
        while results.len() < jobs.len() {
            if running.len() < self.count
                && let Some((index, job)) = waiting.next()
            {
                prepare(job);
                match fork() {
                    Some(Side::Copy(reply)) => reply.send(&work(job)),
                    Some(Side::Original(child)) => {
                        running.push((index, child));
                        continue;
                    }
                    None => results.push((index, work(job))),
                }
            } else {
                let position = first_to_answer(running.iter().map(|(_, child)| child));
                let (index, child) = running.swap_remove(position);
                results.push((index, child.result().unwrap_or_else(|| work(&jobs[index]))));
            }
            (self.progress)(results.len(), jobs.len());
        }
        results.sort_by_key(|(index, _)| *index);
        results.into_iter().map(|(_, result)| result).collect()
    }
}

/// Runs one job.
pub(crate) fn in_fork<T: Serialize + DeserializeOwned>(work: impl Fn() -> T) -> T {
    Forks::ONE.map(&[()], |()| work()).remove(0)
}

/// Lets a world in virtual time go on in a fork until `work` has ended, while the world here stands still. Returns `None`
/// if there is no fork, or if it has failed.
pub(crate) async fn await_in_fork<T: Serialize + DeserializeOwned>(
    work: impl Future<Output = T>,
) -> Option<T> {
    match fork()? {
        Side::Copy(reply) => reply.send(&work.await),
        Side::Original(child) => child.result(),
    }
}
