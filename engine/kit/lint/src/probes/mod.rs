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

use labkit_replay::Forks;

use crate::subject::Subject;

/// Runs all probes. The subject collects their findings.
pub(crate) fn run(subject: &Subject<'_>, forks: Forks<'_>) {
    // The pause comes first, because it takes longest.
    let probes: [fn(&Subject<'_>); _] =
        [pause::probe, fakes::probe, shortcuts::probe, guesses::probe, variations::probe];
    subject.map(forks, &probes, |probe| probe(subject));
}
