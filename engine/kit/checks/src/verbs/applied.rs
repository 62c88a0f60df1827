//! `applied`: the cluster has accepted all of a student's manifests.

use std::sync::Arc;

use futures::future::BoxFuture;
use labkit_notation::objects::ObjectRef;
use labkit_reports::report::StepKind;
use labkit_run::CheckResult;
use labkit_run::findings::Finding;
use labkit_run::state::Run;
use labkit_text::text;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::check_verb::{CheckVerb, Input, Sort};

/// Maximum number of refusals in a finding.
const NOTES_MAX: usize = 3;

#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub enum Applied {
    All,
}

impl CheckVerb for Applied {
    fn is_portable(&self) -> bool {
        true
    }

    fn input(&self) -> Input {
        Input::State
    }

    fn sort(&self) -> Sort {
        Sort::State
    }

    fn changes_only_with_steps(&self) -> bool {
        true
    }

    fn needed(&self) -> Vec<ObjectRef> {
        Vec::new()
    }

    fn evaluate<'a>(&'a self, run: &'a Arc<Run>) -> BoxFuture<'a, CheckResult> {
        let steps = run.steps();
        let errors =
            steps.iter().filter(|step| step.kind == StepKind::Manifest).filter_map(|step| step.error_text());
        let notes: Vec<_> =
            errors.map(|error| text!("the cluster has refused {error}")).take(NOTES_MAX).collect();
        let finding = (!notes.is_empty()).then(|| Finding { notes, ..Finding::default() });
        Box::pin(async { CheckResult::of_outcome(Ok(finding)) })
    }
}
