//! `heal`: heals a fault.

use std::sync::Arc;

use futures::future::BoxFuture;
use labkit_run::state::Run;
use labkit_run::{StepResult, text_verb};

use crate::step_verb::{StepContext, StepVerb};

text_verb! {
    /// `heal: crash`
    Heal, {"type": "string", "minLength": 1}
}

impl StepVerb for Heal {
    fn run<'a>(&'a self, run: &'a Arc<Run>, _: StepContext<'a>) -> BoxFuture<'a, StepResult> {
        Box::pin(async move { Ok(format!("healed {}", run.heal(&self.0).await?)) })
    }

    fn command(&self) -> String {
        format!("labkit fault heal {}", self.0)
    }
}
