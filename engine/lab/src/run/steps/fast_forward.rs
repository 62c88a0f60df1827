//! `fastForward`: advances the clock.

use std::sync::Arc;

use futures::future::BoxFuture;

use crate::run::state::Run;
use crate::run::verbs::{StepContext, StepResult, StepVerb};
use crate::syntax::duration::SkippedTime;

impl StepVerb for SkippedTime {
    fn run<'a>(&'a self, run: &'a Arc<Run>, _: StepContext<'a>) -> BoxFuture<'a, StepResult> {
        Box::pin(async move {
            run.cluster.world().clock().fast_forward(self.0).await;
            Ok(String::new())
        })
    }

    fn command(&self) -> String {
        format!("labkit clock +{self}")
    }
}
