//! `fault`: injects a fault immediately.

use std::sync::Arc;

use futures::future::BoxFuture;

use crate::run::faults::{FaultSpec, schedule};
use crate::run::state::Run;
use crate::run::verbs::{StepContext, StepResult, StepVerb, Validator};
use crate::text::{Text, text};

impl StepVerb for FaultSpec {
    fn run<'a>(&'a self, run: &'a Arc<Run>, _: StepContext<'a>) -> BoxFuture<'a, StepResult> {
        Box::pin(async move {
            let target = schedule::inject(run, self).await?;
            schedule::schedule_healing(run, self);
            Ok(format!("{} {target}", self.verb().0))
        })
    }

    fn command(&self) -> String {
        format!("labkit fault {}", self.description())
    }

    fn validate(&self, at: &str, _: StepContext<'_>, validator: &mut Validator<'_>) {
        if validator.in_submission && validator.names.faults.contains(&self.id) {
            let id = &self.id;
            let message = text!(
                "the lab already has a fault `{id}`; choose another id",
                "`{id}`은(는) 실습의 장애가 쓰는 id입니다. 다른 id를 쓰세요"
            );
            validator.report(&format!("{at}/id"), message);
        }
        if self.at.is_some() || self.when.is_some() {
            let message = Text::new(
                "a `fault` step takes effect immediately; `at` and `when` apply only to a task's faults",
                "단계로 쓴 장애는 그 단계를 실행할 때 일어납니다. `at`과 `when`은 과제의 장애에만 쓸 수 있습니다",
            );
            validator.report(at, message);
        }
        self.validate_times(at, validator);
    }
}
