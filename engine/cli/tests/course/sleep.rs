//! A solution with long pauses gets the same verdicts whether or not its cluster sleeps.

use std::time::Duration;

use labkit_course::{LabFolder, Submission};
use labkit_notation::duration::SkippedTime;
use labkit_replay::{GradeOptions, grade};
use labkit_sim::Seed;
use labkit_steps::Step;

/// The sum of the pauses. It spans two compactions, and the longest time for which a holder skips renewals.
const PAUSES: Duration = Duration::from_secs(12 * 60);

/// Long enough for a cluster to fall asleep, and no multiple of a period.
const PAUSE_MIN: Duration = Duration::from_millis(31_337);

/// A pause can cost points, for example in a race against a timeout. It must then cost the same ones.
pub fn check(lab: &LabFolder) {
    let options = GradeOptions { seed: 1, trusted: true, ..GradeOptions::default() };
    let lab = lab.clone().with_variants_of(options.seed);
    let submission = with_pauses(&lab.solution);
    let [asleep, awake] = [true, false].map(|sleep| {
        let mut lab = lab.clone();
        lab.lab.cluster.sleep = Some(sleep);
        assert_eq!(lab.draw_variants(Seed(options.seed)).0.cluster.sleep, Some(sleep));
        grade(&lab, &submission, &options)
    });
    assert_eq!(asleep.bugs, awake.bugs);
    assert_eq!(asleep.failed(), awake.failed());
    for (asleep, awake) in asleep.steps.iter().zip(&awake.steps) {
        assert_eq!(asleep.error.is_some(), awake.error.is_some(), "{asleep:?}\n{awake:?}");
    }
}

/// Adds a pause before every step.
fn with_pauses(solution: &Submission) -> Submission {
    let count = u32::try_from(solution.steps.len()).unwrap().max(1);
    let pause = Some(SkippedTime(PAUSE_MIN.max(PAUSES / count)));
    let steps = solution.steps.iter().flat_map(|step| {
        [Step { task: step.task.clone(), fast_forward: pause, ..Step::default() }, step.clone()]
    });
    Submission { steps: steps.collect(), ..solution.clone() }
}
