//! `fastForward`: advances the clock.

use std::sync::Arc;
use std::time::Duration;

use futures::future::BoxFuture;
use labkit_sim::date_shift::{Part, parts};

use crate::run::state::Run;
use crate::run::verbs::{StepContext, StepResult, StepVerb};
use crate::syntax::duration::SkippedTime;

/// How much longer the machines run after their first suspension, so that Events expire as in any long pause.
const EXPIRY_TIME: Duration = Duration::from_secs(65 * 60);

impl SkippedTime {
    /// Whether this time is too long to be simulated in full.
    pub fn suspends_machines(self) -> bool {
        parts(self.0).len() > 1
    }

    /// Returns how long the machines run in this time.
    pub fn simulated(self) -> Duration {
        self.parts().iter().map(|part| part.awake).sum()
    }

    fn parts(self) -> Vec<Part> {
        let mut parts = parts(self.0);
        if let [first, _, ..] = parts.as_mut_slice() {
            first.suspended -= EXPIRY_TIME;
            first.awake += EXPIRY_TIME;
        }
        parts
    }
}

impl StepVerb for SkippedTime {
    fn run<'a>(&'a self, run: &'a Arc<Run>, _: StepContext<'a>) -> BoxFuture<'a, StepResult> {
        Box::pin(async move {
            let world = run.cluster.world();
            // The later steps of released work have times that do not include `EXPIRY_TIME`.
            let parts = if world.predates_sleep() { parts(self.0) } else { self.parts() };
            world.clock().fast_forward_in_parts(&parts).await;
            Ok(String::new())
        })
    }

    fn command(&self) -> String {
        format!("labkit clock +{self}")
    }
}
