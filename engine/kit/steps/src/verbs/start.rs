//! `start`: starts a stopped component.

use std::sync::Arc;

use futures::future::BoxFuture;
use labkit_run::state::Run;
use labkit_run::{StepResult, text_verb};

use crate::step_verb::{StepContext, StepVerb};

text_verb! {
    /// `start: scheduler/0`
    Start, {"type": "string", "minLength": 1}
}

impl StepVerb for Start {
    fn run<'a>(&'a self, run: &'a Arc<Run>, _: StepContext<'a>) -> BoxFuture<'a, StepResult> {
        Box::pin(async move {
            let started = run.start(&self.0).await?;
            Ok(format!("started {started}"))
        })
    }

    fn command(&self) -> String {
        format!("labkit fault start {}", self.0)
    }
}
