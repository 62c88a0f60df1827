//! `fault`: injects a fault immediately.

use std::sync::Arc;

use futures::future::BoxFuture;
use labkit_cluster::EtcdMembers;
use labkit_run::state::Run;
use labkit_run::{DocumentKind, StepResult, Validator};
use labkit_text::text;

use crate::faults::{FaultSpec, schedule};
use crate::step_verb::{StepContext, StepVerb};

impl StepVerb for FaultSpec {
    fn run<'a>(&'a self, run: &'a Arc<Run>, _: StepContext<'a>) -> BoxFuture<'a, StepResult> {
        Box::pin(async move {
            let target = schedule::inject(run, self).await?;
            schedule::schedule_healing(run, self);
            Ok(format!("{} {target}", self.verb_name()))
        })
    }

    fn command(&self) -> String {
        format!("labkit fault {}", self.as_verb().arguments().unwrap_or_else(|| self.description()))
    }

    fn validate(&self, at: &str, _: StepContext<'_>, validator: &mut Validator<'_>) {
        if validator.document_kind == DocumentKind::Submission && validator.names.faults.contains(&self.id) {
            let id = &self.id;
            let message = text!("the lab already has a fault `{id}`; choose another id");
            validator.report(&format!("{at}/id"), message);
        }
        if self.at.is_some() || self.when.is_some() {
            let message = text!(
                "a `fault` step takes effect immediately; `at` and `when` apply only to a task's faults"
            );
            validator.report(at, message);
        }
        self.validate_times(at, validator);
        // A student's fault with a wrong target is a step that has failed.
        if validator.document_kind == DocumentKind::Lab {
            self.validate_target(at, EtcdMembers::Unknown, validator);
        }
    }
}
