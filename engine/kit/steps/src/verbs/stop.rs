//! `stop`: stops a component, a load, or an etcdctl process in the background.

use std::sync::Arc;

use futures::future::BoxFuture;
use labkit_run::state::Run;
use labkit_run::{StepResult, text_verb};

use super::lock_and_elect;
use crate::step_verb::{StepContext, StepVerb};

text_verb! {
    /// `stop: scheduler/0`
    Stop, {"type": "string", "minLength": 1}
}

impl StepVerb for Stop {
    fn run<'a>(&'a self, run: &'a Arc<Run>, _: StepContext<'a>) -> BoxFuture<'a, StepResult> {
        Box::pin(async move {
            if let Some(load) = self.0.strip_prefix("load/") {
                run.stop_load(load)?;
                return Ok(format!("stopped {}", self.0));
            }
            if let Some(id) = self.0.strip_prefix("etcdctl/") {
                return lock_and_elect::stop(run, id).await;
            }
            let stopped = run.stop(&self.0).await?;
            Ok(format!("stopped {stopped}"))
        })
    }

    fn command(&self) -> String {
        format!("labkit fault stop {}", self.0)
    }
}
