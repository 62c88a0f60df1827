//! `fastForward`: advances the clock.

use std::sync::Arc;

use futures::future::BoxFuture;
use labkit_notation::duration::SkippedTime;
use labkit_run::StepResult;
use labkit_run::state::Run;
use labkit_sim::Difference;
use labkit_sim::date_shift::parts;

use crate::step_verb::{StepContext, StepVerb};

impl StepVerb for SkippedTime {
    fn run<'a>(&'a self, run: &'a Arc<Run>, _: StepContext<'a>) -> BoxFuture<'a, StepResult> {
        Box::pin(async move {
            let world = run.cluster.world();
            let includes_expiry = world.edition().has(Difference::ExpiryTimeInDateJumps);
            let parts = if includes_expiry { self.parts() } else { parts(self.0) };
            world.clock().fast_forward_in_parts(&parts).await;
            Ok(String::new())
        })
    }

    fn command(&self) -> String {
        format!("labkit clock +{self}")
    }
}
