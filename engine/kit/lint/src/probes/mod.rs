//! Tries what students do and a solution does not. Each probe changes the solution's steps in one task.
//!
//! - `pause`: a break of two hours, which must cost no points.
//! - `fakes`: dry runs, reads, a patched status, and objects with nothing but the right name, which must earn no points.
//! - `shortcuts`: ways around the work, which must not earn the task.
//! - `guesses`: answers that a student could find without knowing them.
//! - `variations`: other ways to do the same work, which must keep all points.
//!
//! `dry_run` has the requests of a step.
//!
//! Invariant: a probe that is in doubt reports nothing, because authors stop reading a list with false findings.

mod dry_run;
mod fakes;
mod guesses;
mod pause;
mod shortcuts;
#[cfg(test)]
mod tests;
mod variations;

use crate::executor::{self, Executor};
use crate::subject::Subject;

/// Runs all probes. Each subject collects its findings.
pub(crate) fn run(subjects: &[Subject<'_>], executor: Executor<'_>) {
    // Pauses come first, because they take longest.
    let kinds: [fn(&Subject<'_>); 2] = [pause::probe, probe_work];
    let jobs: Vec<_> =
        kinds.iter().flat_map(|probe| subjects.iter().map(move |subject| (probe, subject))).collect();
    executor::map(executor, &jobs, |(probe, subject)| probe(subject));
}

/// Runs the probes that compare their outcome with that of the solution, and with that of no work.
fn probe_work(subject: &Subject<'_>) {
    fakes::probe(subject);
    shortcuts::probe(subject);
    guesses::probe(subject);
    variations::probe(subject);
}
