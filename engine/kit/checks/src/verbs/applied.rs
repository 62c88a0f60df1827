//! `applied`: the cluster has accepted all of a student's manifests, or they define their namespaces.

use std::sync::Arc;

use futures::future::BoxFuture;
use labkit_notation::objects::ObjectRef;
use labkit_reports::report::{StepKind, StepReport};
use labkit_run::CheckResult;
use labkit_run::findings::Finding;
use labkit_run::state::Run;
use labkit_steps::Apply;
use labkit_text::{Text, text};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::check_verb::{CheckVerb, Input, Sort};

/// Maximum number of notes in a finding.
const NOTES_MAX: usize = 3;

#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub enum Applied {
    All,
    Namespaces,
}

impl Applied {
    fn problem(&self, step: &StepReport) -> Option<Text> {
        match self {
            Applied::All => step.error_text().map(|error| text!("the cluster has refused {error}")),
            Applied::Namespaces => {
                let namespace = Apply::created_namespace(&step.output)?;
                Some(text!("no manifest defines the namespace {namespace}, so labkit has created it"))
            }
        }
    }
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
        let manifests = steps.iter().filter(|step| step.kind == StepKind::Manifest);
        let mut notes = if *self == Applied::All { run.unapplied() } else { Vec::new() };
        notes.extend(manifests.filter_map(|step| self.problem(step)));
        let printable = |note: &Text| note.map(|note| note.replace(char::is_control, "\u{fffd}"));
        let notes = Vec::from_iter(notes.iter().take(NOTES_MAX).map(printable));
        let finding = (!notes.is_empty()).then(|| Finding { notes, ..Finding::default() });
        Box::pin(async { CheckResult::of_outcome(Ok(finding)) })
    }
}
